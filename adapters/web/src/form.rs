//! A button with what it asks for, or in its place the roles that may press it.

use askama::Template;
use askama::filters::HtmlSafe;
use bronzeward_client::api::routes::Endpoint;
use bronzeward_client::wording;
use bronzeward_words::Role;

use crate::visit::Visit;

/// With fields it is a fold under its label; without, a button.
#[derive(Template)]
#[template(path = "parts/form.html")]
pub struct Form {
    action: String,
    label: String,
    button: String,
    about: String,
    /// Who may, where the person may not.
    reserved: Option<String>,
    hidden: Vec<(&'static str, String)>,
    inputs: Vec<Input>,
    choices: Vec<Choice>,
    main: bool,
}

impl HtmlSafe for Form {}

struct Input {
    name: String,
    label: String,
    required: bool,
}

struct Choice {
    value: String,
    label: String,
}

impl Visit {
    /// A form that is posted to `action`, for those who may call the route `E`.
    pub fn form<E: Endpoint>(&self, action: impl Into<String>, label: &str) -> Form {
        self.form_for(E::ROUTE.access.roles(), action, label)
    }

    /// The same where a route takes less from some of its roles.
    pub fn form_for(&self, roles: &[Role], action: impl Into<String>, label: &str) -> Form {
        let who: Vec<_> = roles.iter().map(|role| wording::somebody(*role)).collect();
        let epoch = self
            .identity
            .as_ref()
            .map(|identity| identity.epoch.to_string());
        Form {
            action: action.into(),
            label: label.to_owned(),
            button: label.to_owned(),
            about: String::new(),
            reserved: (!self.holds(roles)).then(|| who.join(" or ")),
            hidden: vec![
                ("key", format!("{:032x}", self.key)),
                ("epoch", epoch.unwrap_or_default()),
                ("back", self.uri.path().to_owned()),
            ],
            inputs: Vec::new(),
            choices: Vec::new(),
            main: false,
        }
    }
}

impl Form {
    /// What pressing it does.
    pub fn about(self, text: &str) -> Self {
        Self {
            about: text.to_owned(),
            ..self
        }
    }

    /// It is what the page is there for.
    pub fn main(self) -> Self {
        Self { main: true, ..self }
    }

    pub fn with(mut self, name: &'static str, value: impl ToString) -> Self {
        self.hidden.push((name, value.to_string()));
        self
    }

    pub fn with_each(self, name: &'static str, values: impl IntoIterator<Item: ToString>) -> Self {
        values
            .into_iter()
            .fold(self, |form, value| form.with(name, value))
    }

    pub fn asks(self, name: &str, label: &str) -> Self {
        self.input(name, label, true)
    }

    pub fn offers(self, name: &str, label: &str) -> Self {
        self.input(name, label, false)
    }

    /// For a judgement, or what cannot be undone.
    pub fn confirmed_by(self, word: &str) -> Self {
        self.with("confirms", word)
            .asks("confirm", &format!("Type {word} to confirm"))
    }

    /// Boxes to tick, by value and label. The ticked ones come back as `chosen`.
    pub fn choosing(self, button: &str, among: impl Iterator<Item = (String, String)>) -> Self {
        let choices = among
            .map(|(value, label)| Choice { value, label })
            .collect();
        Self {
            button: button.to_owned(),
            choices,
            ..self
        }
    }

    fn input(mut self, name: &str, label: &str, required: bool) -> Self {
        self.inputs.push(Input {
            name: name.to_owned(),
            label: label.to_owned(),
            required,
        });
        self
    }

    fn folds(&self) -> bool {
        !self.inputs.is_empty() || !self.choices.is_empty()
    }
}

//! The small parts of pages: times, links, tags and differences.

use askama::Template;
use askama::filters::HtmlSafe;
use bronzeward_client::api::Timestamp;
use bronzeward_client::api::bodies::machine::Machine;
use bronzeward_client::api::bodies::plan::{ChangeEffect, Plan, PlanChange};
use bronzeward_client::wording;
use bronzeward_words::{OperationState, PlanMode, PlanState, WaitingCondition as For};
use chrono::{DateTime, Utc};

pub fn address(path: &str, query: &[(&str, &str)]) -> String {
    let mut encoded = form_urlencoded::Serializer::new(String::new());
    format!("{path}?{}", encoded.extend_pairs(query).finish())
}

pub fn capital(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).collect()
}

#[derive(Template)]
#[template(path = "parts/time.html")]
pub struct Time {
    at: DateTime<Utc>,
    /// From now, in place of the clock's time.
    distance: Option<String>,
}

pub fn instant(at: &Timestamp) -> DateTime<Utc> {
    at.0.parse().unwrap_or_default()
}

/// Whether a page that waits for this time should look often.
pub fn is_near(at: DateTime<Utc>) -> bool {
    (at - Utc::now()).num_seconds().abs() < 20
}

pub fn time(at: &Timestamp) -> Time {
    clock(&instant(at))
}

pub fn clock(at: &DateTime<Utc>) -> Time {
    Time {
        at: *at,
        distance: None,
    }
}

pub fn from_now(at: &Timestamp) -> Time {
    distance(instant(at))
}

pub fn distance(at: DateTime<Utc>) -> Time {
    let seconds = (at - Utc::now()).num_seconds();
    let length = match seconds.abs() {
        short @ ..120 => format!("{short} s"),
        some @ ..7200 => format!("{} min", some / 60),
        long @ ..172_800 => format!("{} h", long / 3600),
        longer => format!("{} days", longer / 86_400),
    };
    let distance = match seconds > 0 {
        true => format!("in {length}"),
        false => format!("{length} ago"),
    };
    Time {
        distance: Some(distance),
        ..clock(&at)
    }
}

/// A text that leads somewhere if it has an address.
#[derive(Clone, Template)]
#[template(path = "parts/link.html")]
pub struct Link {
    pub address: Option<String>,
    pub text: String,
    /// The style sheet shortens it, so that it is copied whole.
    pub identifier: bool,
}

impl Link {
    pub fn to(address: &str, text: &str) -> Self {
        Self {
            address: Some(address.to_owned()),
            ..Self::plain(text)
        }
    }

    pub fn plain(text: &str) -> Self {
        Self {
            address: None,
            text: text.to_owned(),
            identifier: false,
        }
    }
}

#[derive(Template)]
#[template(
    ext = "html",
    source = "{% for piece in self.0 %}{{ piece }}{% endfor %}"
)]
pub struct Prose(pub Vec<Link>);

/// Machines by name; many of them are folded.
#[derive(Template)]
#[template(path = "parts/several.html")]
pub struct Several(pub Vec<Link>);

impl Several {
    pub fn sorted(mut links: Vec<Link>) -> Self {
        links.sort_by(|one, other| one.text.cmp(&other.text));
        Self(links)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tone {
    Bad,
    Waits,
    Plain,
    Good,
}

impl Tone {
    pub fn class(self) -> &'static str {
        match self {
            Self::Bad => "bad",
            Self::Waits => "waits",
            Self::Plain => "plain",
            Self::Good => "good",
        }
    }

    pub fn tag(self, text: &str) -> Tag {
        Tag {
            tone: self,
            text: text.to_owned(),
        }
    }
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Template)]
#[template(
    ext = "html",
    source = r#"<span class="tag {{ tone.class() }}">{{ text }}</span>"#
)]
pub struct Tag {
    pub tone: Tone,
    pub text: String,
}

pub fn effect(plan: &Plan, change: &PlanChange) -> Tag {
    if plan.mode == Some(PlanMode::Staged) {
        return Tone::Waits.tag(wording::mode(PlanMode::Staged));
    }
    let tone = match change.effect {
        ChangeEffect::Live => Tone::Good,
        ChangeEffect::Restart | ChangeEffect::Reboot => Tone::Waits,
        ChangeEffect::Refused => Tone::Bad,
    };
    tone.tag(&wording::effect(change))
}

pub fn machine(machine: &Machine) -> Tag {
    let tone = match machine.waiting_for.as_ref().map(|waits| waits.condition) {
        Some(For::Frozen | For::Reboot | For::Recovery | For::ChangedOutside) => Tone::Waits,
        Some(_) => Tone::Bad,
        None if machine.applied.is_some() && !machine.pending_convergence => Tone::Good,
        None => Tone::Plain,
    };
    tone.tag(wording::machine_state(machine))
}

pub fn plan(plan: &Plan) -> Tag {
    if let Some(waits) = &plan.waiting_for {
        let tone = match waits.condition {
            For::EarlierFailure => Tone::Bad,
            For::NewerRelease => Tone::Plain,
            _ => Tone::Waits,
        };
        return tone.tag(wording::condition(waits.condition));
    }
    let tone = match plan.state {
        PlanState::Proposed | PlanState::Approved => Tone::Waits,
        PlanState::Committed | PlanState::Revoked | PlanState::Cancelled | PlanState::Expired => {
            Tone::Plain
        }
    };
    tone.tag(wording::plan_state(plan.state))
}

pub fn operation(state: &OperationState) -> Tag {
    use OperationState as Is;
    let tone = match state {
        Is::Succeeded | Is::Completed => Tone::Good,
        Is::Failed | Is::Rejected | Is::Unresolved => Tone::Bad,
        Is::Queued | Is::Running | Is::Committed | Is::Sending | Is::Verifying | Is::Staged => {
            Tone::Waits
        }
        Is::Cancelled => Tone::Plain,
    };
    tone.tag(wording::operation_state(*state))
}

/// A field's name, which breaks at its dots.
#[derive(Template)]
#[template(path = "parts/field.html")]
pub struct Field(String);

pub fn field(name: impl ToString) -> Field {
    Field(name.to_string())
}

/// A unified difference.
#[derive(Template)]
#[template(path = "parts/diff.html")]
pub struct Diff<'a>(pub &'a str);

impl HtmlSafe for Field {}
impl HtmlSafe for Time {}
impl HtmlSafe for Link {}
impl HtmlSafe for Prose {}
impl HtmlSafe for Several {}
impl HtmlSafe for Tag {}
impl HtmlSafe for Diff<'_> {}

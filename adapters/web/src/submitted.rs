//! A form as it comes back, and the write that it stands for.

use std::str::FromStr;

use axum::body::Bytes;
use axum::extract::{FromRequest, Request};
use axum::http::Uri;
use axum::response::Redirect;
use bronzeward_client::api::bodies::common::Facts;
use bronzeward_client::api::routes::Endpoint;
use bronzeward_client::api::{Text, form};
use bronzeward_client::{ClientError, IdempotencyKey, Unkeyed, Write};

use crate::failure::{Failure, Result};
use crate::names::Names;
use crate::visit::Visit;
use bronzeward_words::id::MachineId;

/// The fields of a form or a query.
#[derive(Clone)]
pub struct Fields(Vec<(String, String)>);

impl Fields {
    fn parse(bytes: &[u8]) -> Self {
        Self(form_urlencoded::parse(bytes).into_owned().collect())
    }

    pub fn of_query(uri: &Uri) -> Self {
        Self::parse(uri.query().unwrap_or_default().as_bytes())
    }

    pub fn pairs(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0
            .iter()
            .map(|(name, value)| (name.as_str(), value.trim()))
    }

    /// Empty where it is missing.
    pub fn one(&self, name: &str) -> &str {
        self.pairs()
            .find(|pair| pair.0 == name)
            .map_or("", |pair| pair.1)
    }

    pub fn parsed<T: FromStr>(&self, name: &str) -> Result<T> {
        self.one(name).parse().map_err(|_| malformed(name))
    }

    pub fn each<T: FromStr>(&self, name: &str) -> Result<Vec<T>> {
        let named = self.pairs().filter(|pair| pair.0 == name);
        named
            .map(|pair| pair.1.parse().map_err(|_| malformed(name)))
            .collect()
    }

    /// A path of this site to go to, whatever the field says.
    pub fn local(&self, name: &str) -> &str {
        let path = self.one(name);
        let plain = path
            .bytes()
            .all(|byte| byte.is_ascii_graphic() && byte != b'\\');
        match plain && path.starts_with('/') && !path.starts_with("//") {
            true => path,
            false => "/",
        }
    }
}

pub fn malformed(field: &str) -> Box<Failure> {
    Failure::invalid(&format!("The field \"{field}\" is missing or malformed."))
}

pub struct Submitted {
    pub visit: Visit,
    pub fields: Fields,
}

impl Submitted {
    /// Under the key and in the epoch of the page that had the form. `part` tells apart the
    /// requests of one form.
    pub fn write<E: Endpoint>(&self, part: &str) -> Result<Write> {
        let page = IdempotencyKey::parse(self.fields.one("key"));
        let key = page.and_then(|page| IdempotencyKey::parse(&format!("{page}-{}-{part}", E::ID)));
        let mut write = Write::new(key.map_err(|_| malformed("key"))?);
        if E::ROUTE.if_match {
            write = write.if_match(self.fields.one("etag"));
        }
        Ok(match self.fields.one("epoch") {
            "" => write,
            epoch => write.expecting(epoch),
        })
    }

    /// `refused` is the heading of the error page.
    pub async fn send<E: Endpoint>(
        &self,
        route: E,
        body: E::Request,
        refused: &str,
    ) -> Result<E::Answer> {
        self.send_part("", route, body)
            .await
            .map_err(|failure| failure.of(refused))
    }

    pub async fn send_part<E: Endpoint>(
        &self,
        part: &str,
        route: E,
        body: E::Request,
    ) -> Result<E::Answer> {
        let write = self.write::<E>(part)?;
        let answer = self.visit.api.send(route, (&write, &body)).await;
        Ok(answer.map_err(|error| self.refusal(error))?.body)
    }

    /// For a route that takes no key, so that a reload would be a request of its own.
    pub async fn send_once<E: Endpoint>(&self, route: E, body: &E::Request) -> Result<E::Answer> {
        let request = match self.fields.one("epoch") {
            "" => Unkeyed::new(body),
            epoch => Unkeyed::new(body).expecting(epoch),
        };
        let answer = self.visit.api.send(route, request).await;
        Ok(answer.map_err(|error| self.refusal(error))?.body)
    }

    pub fn refusal(&self, error: ClientError) -> Box<Failure> {
        Box::<Failure>::from(error).leading(self.fields.local("back"), "Back to the page")
    }

    pub fn back(&self) -> Result<Redirect> {
        Ok(Redirect::to(self.fields.local("back")))
    }

    /// Ends a form of several requests, of which these were refused.
    pub async fn ended(
        &self,
        refused: Vec<(MachineId, Box<Failure>)>,
        what: &str,
    ) -> Result<Redirect> {
        if refused.is_empty() {
            return self.back();
        }
        let names = Names::read(&self.visit).await.unwrap_or_default();
        let each = refused
            .iter()
            .map(|(id, failure)| (names.link(id), failure.why.clone()));
        let each = each.collect();
        let (_, mut first) = refused.into_iter().next().ok_or_else(Failure::internal)?;
        first.refused = each;
        Err(first.of(what))
    }

    pub fn reason(&self) -> Result<Text<form::Reason>> {
        let reason = Text::new(self.fields.one("reason"));
        reason.ok_or_else(|| Failure::invalid("The reason must have 1 to 1,024 bytes."))
    }

    pub fn optional_reason(&self) -> Result<Option<Text<form::Reason>>> {
        let given = !self.fields.one("reason").is_empty();
        given.then(|| self.reason()).transpose()
    }

    /// The reason as what a person states with a judgement.
    pub fn facts(&self) -> Result<Facts> {
        let stated = self.optional_reason()?.into_iter();
        Ok(Facts(
            stated
                .map(|text| ("explanation".to_owned(), text.as_str().to_owned()))
                .collect(),
        ))
    }
}

impl<S: Send + Sync> FromRequest<S> for Submitted {
    type Rejection = Box<Failure>;

    async fn from_request(mut request: Request, state: &S) -> Result<Self> {
        let visit = request
            .extensions_mut()
            .remove()
            .ok_or_else(Failure::internal)?;
        let body = Bytes::from_request(request, state).await;
        let body = body.map_err(|_| Failure::invalid("The form is cut short or over 2 MiB."))?;
        let fields = Fields::parse(&body);
        if fields.one("confirm") != fields.one("confirms") {
            return Err(Failure::invalid(
                "What you typed to confirm is not what the form asks for.",
            ));
        }
        Ok(Self { visit, fields })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_way_back_never_leaves_the_site() {
        let back = |to: &str| {
            Fields::parse(format!("to={to}").as_bytes())
                .local("to")
                .to_owned()
        };
        assert_eq!(back("/log%3Fon=a"), "/log?on=a");
        for foreign in [
            "",
            "//a.example",
            "/%5Ca.example",
            "/%09/a.example",
            "https://a.example",
        ] {
            assert_eq!(back(foreign), "/");
        }
    }
}

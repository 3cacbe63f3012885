//! The error page: what did not happen, why, what to do next, and the code.

use askama::Template;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use bronzeward_client::{ClientError, wording};

use crate::frame::Page;
use crate::show::{self, Link};

pub type Result<T, E = Box<Failure>> = std::result::Result<T, E>;

#[derive(Template)]
#[template(path = "failure.html")]
pub struct Failure {
    status: StatusCode,
    what: String,
    pub why: String,
    pub next: String,
    code: String,
    request: Option<String>,
    /// Of several requests, each one that was refused.
    pub refused: Vec<(Link, String)>,
    way_on: Link,
}

impl Failure {
    pub fn new(status: StatusCode, code: &str, why: &str, next: &str) -> Box<Self> {
        Box::new(Self {
            status,
            what: "This page cannot be shown".to_owned(),
            why: why.to_owned(),
            next: next.to_owned(),
            code: code.to_owned(),
            request: None,
            refused: Vec::new(),
            way_on: Link::to("/", "See what waits"),
        })
    }

    pub fn of(mut self: Box<Self>, what: &str) -> Box<Self> {
        what.clone_into(&mut self.what);
        self
    }

    pub fn leading(mut self: Box<Self>, address: &str, text: &str) -> Box<Self> {
        self.way_on = Link::to(address, text);
        self
    }

    /// Whether the API gave no answer, or could not work one out.
    pub fn is_unanswered(&self) -> bool {
        self.status.is_server_error()
    }

    pub fn is(&self, code: &str) -> bool {
        self.code == code
    }

    /// For a write without a key. `refused` is the heading where it is known not to be done.
    pub fn unrepeatable(mut self: Box<Self>, refused: &str) -> Box<Self> {
        if !self.is_unanswered() {
            return self.of(refused);
        }
        "Do not send it again before you have looked at the page.".clone_into(&mut self.next);
        self.of("It is not known whether this was done")
    }

    pub fn not_found() -> Box<Self> {
        let next = "Check that the link is complete.";
        Self::new(
            StatusCode::NOT_FOUND,
            "not-found",
            "Nothing has this address.",
            next,
        )
    }

    pub fn invalid(why: &str) -> Box<Self> {
        let next = "Go back and correct it.";
        Self::new(StatusCode::BAD_REQUEST, "invalid-request", why, next).of("Nothing was done")
    }

    pub fn internal() -> Box<Self> {
        let why = "The server could not make the page.";
        Self::new(
            StatusCode::INTERNAL_SERVER_ERROR,
            "internal",
            why,
            "Try again.",
        )
    }

    pub fn foreign_origin() -> Box<Self> {
        let why = "The form came from another site than the one that web.address names.";
        let next = "Open Bronzeward at its own address and send the form from there.";
        Self::new(StatusCode::FORBIDDEN, "foreign-origin", why, next).of("Nothing was done")
    }

    /// `back` is where the person was.
    pub fn signed_out(back: &str) -> Box<Self> {
        let why = "Your sign-in has ended, so nothing was done.";
        Self::new(
            StatusCode::UNAUTHORIZED,
            "unauthenticated",
            why,
            "Sign in and try again.",
        )
        .of("You are signed out")
        .leading(&show::address("/sign-in", &[("to", back)]), "Sign in")
    }
}

impl From<ClientError> for Box<Failure> {
    fn from(error: ClientError) -> Self {
        let Some(problem) = error.problem() else {
            let why =
                "The API gave no answer that could be read. What you sent may have been done.";
            let next = "Reload this page. That asks again and does nothing twice.";
            return Failure::new(StatusCode::BAD_GATEWAY, "no-answer", why, next);
        };
        let status = StatusCode::from_u16(problem.status).unwrap_or(StatusCode::BAD_GATEWAY);
        let advice = wording::problem(problem);
        let code = problem.code().unwrap_or("unknown");
        let mut failure = Failure::new(status, code, &advice.why, &advice.next);
        failure.request = Some(problem.instance.clone());
        match status {
            StatusCode::UNAUTHORIZED => failure.leading("/sign-in", "Sign in"),
            _ => failure,
        }
    }
}

impl IntoResponse for Box<Failure> {
    fn into_response(self) -> Response {
        match Page::new(&self.what, &*self) {
            Ok(page) => (self.status, page.still()).into_response(),
            Err(_) => self.status.into_response(),
        }
    }
}

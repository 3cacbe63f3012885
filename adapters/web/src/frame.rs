//! What stands around every answer: the check of its origin, its headers, and a page's frame.

use std::sync::Arc;

use askama::Template;
use axum::extract::{Request, State};
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::Next;
use axum::response::{Html, IntoResponse, Response};
use bronzeward_words::id::OperationId;

use crate::Site;
use crate::failure::{Failure, Result};
use crate::visit::Visit;

const HEADERS: [(&str, &str); 4] = [
    (
        "content-security-policy",
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
         connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'; \
         require-trusted-types-for 'script'; trusted-types page",
    ),
    // Under `no-referrer` a browser sends our own forms with `Origin: null`.
    ("referrer-policy", "same-origin"),
    ("x-content-type-options", "nosniff"),
    ("cache-control", "no-store"),
];

const SECTIONS: [(&str, &str); 6] = [
    ("/", "Waiting"),
    ("/machines", "Machines"),
    ("/changes", "Changes"),
    ("/differences", "Outside"),
    ("/sources", "Sources"),
    ("/log", "Log"),
];

/// What a screen puts into the frame.
#[derive(Clone)]
pub struct Page {
    title: String,
    html: String,
    /// After how many seconds the script reads the page again.
    every: Option<u8>,
    follows: Option<OperationId>,
}

impl Page {
    pub fn new(title: &str, content: &impl Template) -> Result<Self> {
        Ok(Self {
            title: title.to_owned(),
            html: content.render().map_err(|_| Failure::internal())?,
            every: Some(15),
            follows: None,
        })
    }

    /// It is not read again.
    pub fn still(self) -> Self {
        Self {
            every: None,
            ..self
        }
    }

    /// It is read every second while something is about to happen that has no events yet.
    pub fn expecting(self, soon: bool) -> Self {
        Self {
            every: soon.then_some(1).or(self.every),
            ..self
        }
    }

    /// It is read again at each event of this operation.
    pub fn following(self, follows: Option<OperationId>) -> Self {
        Self { follows, ..self }
    }
}

impl IntoResponse for Page {
    fn into_response(self) -> Response {
        axum::Extension(self).into_response()
    }
}

#[derive(Template)]
#[template(path = "frame.html")]
struct Frame<'a> {
    page: Page,
    visit: Option<Visit>,
    notice: Option<&'a str>,
}

/// Spells out characters that have no width or turn a text round: with them a value would read
/// otherwise than it is sent.
fn legible(html: String) -> String {
    let unseen = [
        '\u{61c}'..='\u{61c}',
        '\u{200b}'..='\u{200f}',
        '\u{202a}'..='\u{202e}',
        '\u{2060}'..='\u{2069}',
        '\u{feff}'..='\u{feff}',
    ];
    unseen
        .into_iter()
        .flatten()
        .fold(html, |html, letter| match html.contains(letter) {
            true => html.replace(letter, &letter.escape_unicode().to_string()),
            false => html,
        })
}

pub async fn around(State(site): State<Arc<Site>>, request: Request, next: Next) -> Response {
    let origin = request.headers().get(header::ORIGIN);
    let ours = origin.is_some_and(|origin| *origin == site.settings.address);
    let mut response = match request.method().is_safe() || ours {
        true => next.run(request).await,
        false => Failure::foreign_origin().into_response(),
    };
    if let Some(page) = response.extensions_mut().remove() {
        let (mut parts, _) = response.into_parts();
        parts.headers.remove(header::CONTENT_LENGTH);
        let frame = Frame {
            page,
            visit: parts.extensions.remove(),
            notice: site.settings.notice.as_deref(),
        };
        response = match frame.render() {
            Ok(html) => (parts, Html(legible(html))).into_response(),
            Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
        };
    }
    for (name, value) in HEADERS {
        response
            .headers_mut()
            .insert(name, HeaderValue::from_static(value));
    }
    response
}

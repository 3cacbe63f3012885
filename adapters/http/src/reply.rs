//! What a handler answers: the body and the status that its route says, and no other.

use std::marker::PhantomData;

use axum::response::{IntoResponse, Response};
use bronzeward_api::routes::{Endpoint, ReadOperation};
use bronzeward_core::problem::Problem;
use bronzeward_core::revision::Etag;
use bronzeward_engine::request::{Answer, Refused, Rendered};
use bronzeward_words::id::{OperationId, RequestId};
use http::header::{CONTENT_TYPE, ETAG, LOCATION};
use http::{HeaderMap, HeaderName, HeaderValue, StatusCode};
use serde::Serialize;

use crate::problem::{document, status_and_title};

const REPLAYED: HeaderName = HeaderName::from_static("idempotent-replayed");

/// What a handler of the route `E` returns.
pub type Handled<E> = Result<Answered<E>, Refused>;

/// An answer of the route `E`.
pub struct Answered<E> {
    response: Response,
    of: PhantomData<fn() -> E>,
}

impl<E: Endpoint> Answered<E> {
    fn new(response: Response) -> Self {
        Self {
            response,
            of: PhantomData,
        }
    }

    /// The events of a route that a client may follow.
    pub fn stream(events: impl IntoResponse) -> Self {
        Self::new(events.into_response())
    }

    /// An answer whose status or type the route's declaration does not give: a check that kept
    /// nothing, a view of any kind, one that is unavailable.
    pub fn other(status: StatusCode, body: &impl Serialize) -> Self {
        let json = [(CONTENT_TYPE, HeaderValue::from_static("application/json"))];
        Self::new((status, json, text(body)).into_response())
    }

    /// What a transaction rendered, now or earlier.
    pub fn stored(answer: Answer) -> Self {
        let Rendered {
            status,
            location,
            etag,
            body,
            operation: _,
        } = answer.rendered;
        let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let json = if status.is_success() {
            "application/json"
        } else {
            "application/problem+json"
        };
        let mut response = (status, body).into_response();
        let headers = response.headers_mut();
        headers.insert(CONTENT_TYPE, HeaderValue::from_static(json));
        set(headers, LOCATION, location.as_deref());
        set(headers, ETAG, etag.as_deref());
        if answer.replayed {
            headers.insert(REPLAYED, HeaderValue::from_static("true"));
        }
        Self::new(response)
    }

    pub fn into_response(self) -> Response {
        self.response
    }
}

/// The answer of a read.
pub fn ok<E: Endpoint>(body: &E::Answer) -> Answered<E> {
    Answered::other(E::ROUTE.success.status, body)
}

/// The same with the ETag of what was read.
pub fn ok_with_etag<E: Endpoint>(body: &E::Answer, etag: Etag) -> Answered<E> {
    let mut answered = ok::<E>(body);
    // An ETag prints with its quotes.
    set(
        answered.response.headers_mut(),
        ETAG,
        Some(&etag.to_string()),
    );
    answered
}

/// Makes the answer of a write of the route `E`, to be stored and replayed.
pub struct Reply<E> {
    request: RequestId,
    etag: Option<Etag>,
    of: PhantomData<fn() -> E>,
}

impl<E> Clone for Reply<E> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<E> Copy for Reply<E> {}

impl<E: Endpoint> Reply<E> {
    pub fn to(request: RequestId) -> Self {
        Self {
            request,
            etag: None,
            of: PhantomData,
        }
    }

    /// With the ETag of what was written.
    pub fn tagged(self, etag: Etag) -> Self {
        let etag = Some(etag);
        Self { etag, ..self }
    }

    /// A row that has no wire form is the server's fault and is answered as such: the write
    /// cannot be refused any more.
    pub fn with(self, body: Result<E::Answer, Refused>) -> Rendered {
        match body {
            Ok(body) => Rendered {
                etag: self.etag.map(|etag| etag.to_string()),
                ..rendered(E::ROUTE.success.status, &body)
            },
            Err(refused) => {
                let document = document(&refused.problem, self.request.to_string());
                rendered(StatusCode::INTERNAL_SERVER_ERROR, &document)
            }
        }
    }

    /// With a Location: the path at which the route `at` reads what was made.
    pub fn at(self, at: impl Endpoint, body: Result<E::Answer, Refused>) -> Rendered {
        Rendered {
            location: body.is_ok().then(|| at.path()),
            ..self.with(body)
        }
    }

    /// For work that goes on as an operation, which the Location names.
    pub fn accepted(self, operation: OperationId, body: Result<E::Answer, Refused>) -> Rendered {
        Rendered {
            operation: body.is_ok().then_some(operation),
            ..self.at(ReadOperation { operation }, body)
        }
    }
}

/// A refusal that is stored and replayed as an answer is.
pub fn refusal(request: RequestId, problem: &Problem) -> Rendered {
    let (status, _) = status_and_title(problem.code);
    rendered(status, &document(problem, request.to_string()))
}

fn rendered(status: StatusCode, body: &impl Serialize) -> Rendered {
    Rendered {
        status: status.as_u16(),
        location: None,
        etag: None,
        body: text(body),
        operation: None,
    }
}

/// A body's JSON text. Wire bodies are maps, lists and texts: they always serialise.
fn text(body: &impl Serialize) -> String {
    serde_json::to_string(body).unwrap_or_default()
}

fn set(headers: &mut HeaderMap, name: HeaderName, value: Option<&str>) {
    if let Some(value) = value.and_then(|value| HeaderValue::from_str(value).ok()) {
        headers.insert(name, value);
    }
}

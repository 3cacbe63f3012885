//! What every answer carries: the request's identifier, `no-store`, and the epoch of the
//! read that decided it; and problems as documents.
//!
//! A handler reports the reads it makes to [`EpochReads`]; the last one counts.

use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};

use axum::body::{Body, Bytes, HttpBody};
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::Response;
use bronzeward_core::problem::{Member, ProblemCode};
pub use bronzeward_engine::request::EpochRead;
use bronzeward_words::id::RequestId;
use http::header::{CACHE_CONTROL, CONNECTION, CONTENT_TYPE, RETRY_AFTER, WWW_AUTHENTICATE};
use http::{HeaderMap, HeaderName, HeaderValue};
use http_body::{Frame, SizeHint};

use crate::problem::{Refused, document};

pub const LIVENESS: &str = "/livez";

const REQUEST_ID: HeaderName = HeaderName::from_static("bronzeward-request-id");
const EPOCH: HeaderName = HeaderName::from_static("bronzeward-epoch");
const RECOVERY_MODE: HeaderName = HeaderName::from_static("bronzeward-recovery-mode");

/// The reads a request made, of which the last decided its answer. In the request's
/// extensions.
#[derive(Clone, Debug, Default)]
pub struct EpochReads(Arc<Mutex<Option<EpochRead>>>);

impl EpochReads {
    /// Reports a read. A committed recovery entry or exit reports what it left.
    pub fn report(&self, read: EpochRead) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(read);
    }

    fn last(&self) -> Option<EpochRead> {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Where request identifiers come from: 128 random bits a call, of the composition
/// root's entropy.
#[derive(Clone)]
pub struct RequestIds(Arc<dyn Fn() -> u128 + Send + Sync>);

impl RequestIds {
    pub fn new(bits: impl Fn() -> u128 + Send + Sync + 'static) -> Self {
        Self(Arc::new(bits))
    }
}

/// The outermost layer: gives the request its identifier and completes the answer.
/// The liveness probe passes untouched.
pub async fn finish(State(ids): State<RequestIds>, mut request: Request, next: Next) -> Response {
    if request.uri().path() == LIVENESS {
        return next.run(request).await;
    }
    let id = RequestId::from_bits((ids.0)());
    let reads = EpochReads::default();
    request.extensions_mut().insert(id);
    request.extensions_mut().insert(reads.clone());
    let (parts, body) = request.into_parts();
    let (body, taken) = Watched::over(body);
    let response = next.run(Request::from_parts(parts, body)).await;
    let mut response = complete(id, reads.last(), response);
    // What is left of the body would be read as the next request.
    if !taken.load(Ordering::Relaxed) {
        let close = HeaderValue::from_static("close");
        response.headers_mut().insert(CONNECTION, close);
    }
    response
}

/// A request's body that tells whether it was read to its end.
struct Watched {
    body: Body,
    taken: Arc<AtomicBool>,
}

impl Watched {
    fn over(body: Body) -> (Body, Arc<AtomicBool>) {
        let taken = Arc::new(AtomicBool::new(body.is_end_stream()));
        let watched = Self {
            body,
            taken: Arc::clone(&taken),
        };
        (Body::new(watched), taken)
    }
}

impl HttpBody for Watched {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let frame = Pin::new(&mut self.body).poll_frame(context);
        if matches!(frame, Poll::Ready(None)) || self.body.is_end_stream() {
            self.taken.store(true, Ordering::Relaxed);
        }
        frame
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

fn complete(id: RequestId, read: Option<EpochRead>, mut response: Response) -> Response {
    let refused = response.extensions_mut().remove::<Refused>();
    let code = refused.as_ref().map(|refused| refused.problem.code);
    if let Some(refused) = refused {
        write_problem(&mut response, &refused, id);
    }
    let headers = response.headers_mut();
    set(headers, REQUEST_ID, &id.to_string());
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    // A caller who is nobody learns no epoch.
    let nobody = matches!(
        code,
        Some(ProblemCode::Unauthenticated | ProblemCode::IdentityRevoked)
    );
    if let Some(read) = read.filter(|_| !nobody) {
        set(headers, EPOCH, &read.epoch.to_string());
        if read.recovery_mode {
            headers.insert(RECOVERY_MODE, HeaderValue::from_static("true"));
        }
    }
    response
}

fn write_problem(response: &mut Response, refused: &Refused, id: RequestId) {
    let document = document(&refused.problem, id.to_string());
    // A map of texts and numbers always serialises; an empty body would say the status.
    let body = serde_json::to_vec(&document).unwrap_or_default();
    *response.body_mut() = Body::from(body);
    let headers = response.headers_mut();
    headers.remove(http::header::CONTENT_LENGTH);
    headers.insert(
        CONTENT_TYPE,
        HeaderValue::from_static("application/problem+json"),
    );
    if let Some(Member::Number(seconds)) = refused.problem.members.get("retryAfter") {
        headers.insert(RETRY_AFTER, HeaderValue::from(*seconds));
    }
    if let Some(challenge) = &refused.challenge {
        set(headers, WWW_AUTHENTICATE, &challenge.header());
    }
}

fn set(headers: &mut HeaderMap, name: HeaderName, value: &str) {
    // Identifiers and challenges are ASCII; nothing else is set here.
    if let Ok(value) = HeaderValue::from_str(value) {
        headers.insert(name, value);
    }
}

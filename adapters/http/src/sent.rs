//! The body of a request with the manners of observed state: plain JSON, bounded in size and time.

use std::time::Duration;

use axum::body::{Body, HttpBody as _};
use bronzeward_api::routes::Route;
use bronzeward_api::{BodyError, SentInput};
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_words::observed::InputLimit;
use http::HeaderMap;
use http::header::CONTENT_ENCODING;
use http_body_util::{BodyExt as _, Limited};
use tokio::sync::Semaphore;
use tokio::time::timeout;

use crate::{body, headers};

/// For a whole body.
pub const TIME: Duration = Duration::from_secs(10);
/// What is still taken, and thrown away, of a body that was refused.
const DISCARDED_BYTES: usize = 16 * 1024 * 1024;

/// The places of the inputs whose bodies a process reads at once.
pub struct Readers(Semaphore);

impl Default for Readers {
    fn default() -> Self {
        Self(Semaphore::new(4))
    }
}

impl Readers {
    /// An input, read while it has a place.
    pub async fn input(&self, route: &Route, sent: Sent<'_>) -> Result<SentInput, Problem> {
        sent.announced(route)?;
        let place = self.0.try_acquire().map_err(|_| {
            Problem::new(ProblemCode::TooManyRequests)
                .say("This server is reading as many inputs as it reads at once.")
                .naming("limit", InputLimit::Readers)
                .with("retryAfter", 1)
        })?;
        let bytes = sent.received(route).await?;
        drop(place);
        SentInput::read(bytes).map_err(|error| body::refusal(&error))
    }
}

/// A body that has not been read, with its request's headers.
pub struct Sent<'r> {
    headers: &'r HeaderMap,
    body: Body,
}

impl<'r> Sent<'r> {
    pub fn new(headers: &'r HeaderMap, body: Body) -> Self {
        Self { headers, body }
    }

    /// The body of a command or a query.
    pub async fn typed<T>(self, route: &Route) -> Result<T, Problem>
    where
        T: serde::de::DeserializeOwned + bronzeward_api::Checked,
    {
        self.announced(route)?;
        let bytes = self.received(route).await?;
        bronzeward_api::parse_body(&bytes).map_err(|error| body::refusal(&error))
    }

    /// What can be refused by the headers alone.
    fn announced(&self, route: &Route) -> Result<(), Problem> {
        let encoded = self.headers.contains_key(CONTENT_ENCODING);
        if encoded || headers::json_content(self.headers).is_err() {
            return Err(Problem::new(ProblemCode::UnsupportedMediaType)
                .say("Content-Type is application/json, in UTF-8, without a Content-Encoding."));
        }
        let length = usize::try_from(self.body.size_hint().lower());
        if !length.is_ok_and(|length| length <= route.body_bytes) {
            return Err(too_large(route));
        }
        Ok(())
    }

    async fn received(mut self, route: &Route) -> Result<Vec<u8>, Problem> {
        let refusal = |rule| body::refusal(&BodyError::new("", rule));
        let whole = async {
            let mut bytes = Vec::new();
            while let Some(frame) = self.body.frame().await {
                let frame = frame.map_err(|_| refusal("body-not-received"))?;
                let data = frame.into_data().unwrap_or_default();
                if bytes.len() + data.len() > route.body_bytes {
                    return Err(too_large(route));
                }
                bytes.extend_from_slice(&data);
            }
            Ok(bytes)
        };
        let Ok(received) = timeout(TIME, whole).await else {
            self.body = Body::empty();
            return Err(refusal("body-too-slow"));
        };
        received
    }
}

/// A refusal does not wait for the body, but the rest of it is still taken: a sender whose
/// connection is closed while it writes never reads why.
impl Drop for Sent<'_> {
    fn drop(&mut self) {
        let body = std::mem::take(&mut self.body);
        if let Ok(runtime) = tokio::runtime::Handle::try_current()
            && !body.is_end_stream()
        {
            let mut rest = Limited::new(body, DISCARDED_BYTES);
            let discard = async move { while let Some(Ok(_)) = rest.frame().await {} };
            runtime.spawn(timeout(TIME, discard));
        }
    }
}

fn too_large(route: &Route) -> Problem {
    let problem = Problem::new(ProblemCode::ContentTooLarge).say("A body has at most ");
    problem.name(route.body_bytes).say(" bytes.")
}

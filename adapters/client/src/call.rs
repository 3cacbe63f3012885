//! One request and its answer: the only place that builds and reads HTTP.

use bronzeward_api::bodies::observed::UnavailableView;
use bronzeward_api::bodies::problem::{Problem, TYPE_PREFIX};
use bronzeward_api::routes::{Access, Endpoint};
use reqwest::header::{AUTHORIZATION, ETAG, HeaderMap, HeaderValue, LOCATION};
use reqwest::{RequestBuilder, StatusCode, Url};
use serde::de::DeserializeOwned;

use crate::{Answer, Arrived, Brings, Client, ClientError};

type Called<T> = Result<Answer<T>, ClientError>;

impl Client {
    /// Sends a request to `route` with what it brings: `()`, a page's [`Paging`](crate::Paging),
    /// a [`Write`](crate::Write), a write with its body, or an
    /// [`Unkeyed`](crate::Unkeyed) body.
    pub async fn send<E: Endpoint>(&self, route: E, with: impl Brings<E>) -> Called<E::Answer> {
        let mut request = self
            .http
            .request(E::ROUTE.method.http(), self.address(&route.path()));
        if E::ROUTE.access != Access::Anonymous {
            request = self.signed(request)?;
        }
        let (status, headers, body) = self
            .arrived(E::ROUTE.method.as_str(), with.onto(request)?)
            .await?;
        read(status, &headers, &body)
    }

    pub(crate) fn signed(&self, request: RequestBuilder) -> Result<RequestBuilder, ClientError> {
        let Some(token) = &self.token else {
            return Ok(request);
        };
        let mut value = header(&format!("Bearer {}", token.0))?;
        value.set_sensitive(true);
        Ok(request.header(AUTHORIZATION, value))
    }

    /// Sends a request and takes its whole answer, which whoever watches sees first.
    pub(crate) async fn arrived(
        &self,
        method: &str,
        request: RequestBuilder,
    ) -> Result<(StatusCode, HeaderMap, Vec<u8>), ClientError> {
        let response = request.send().await.map_err(ClientError::transport)?;
        let status = response.status();
        let headers = response.headers().clone();
        let url = response.url().clone();
        let body = response.bytes().await.map_err(ClientError::transport)?;
        let body = body.to_vec();
        if let Some(watch) = &self.watch {
            let path = match url.query() {
                Some(query) => format!("{}?{query}", url.path()),
                None => url.path().to_owned(),
            };
            watch(&Arrived {
                method,
                path: &path,
                status: status.as_u16(),
                headers: &headers,
                body: &body,
            });
        }
        Ok((status, headers, body))
    }

    /// A path with its query, below the base. Identifiers and names stand in a URL as they are.
    pub(crate) fn address(&self, path: &str) -> Url {
        let mut url = self.base.clone();
        let (path, query) = path.split_once('?').unwrap_or((path, ""));
        url.set_query(Some(query).filter(|query| !query.is_empty()));
        let path = format!("{}{path}", url.path().trim_end_matches('/'));
        url.set_path(&path);
        url
    }
}

pub(crate) fn header(value: &str) -> Result<HeaderValue, ClientError> {
    HeaderValue::from_str(value).map_err(|_| ClientError::Header)
}

fn text(headers: &HeaderMap, name: &str) -> Option<String> {
    headers.get(name)?.to_str().ok().map(str::to_owned)
}

/// A view that cannot be worked out, as the problem that it amounts to, with its `reason`.
fn unavailable(status: StatusCode, headers: &HeaderMap, body: &[u8]) -> Option<Problem> {
    let view: UnavailableView = serde_json::from_slice(body).ok()?;
    let reason = view.context.reason.as_str();
    Some(Problem {
        kind: format!("{TYPE_PREFIX}dependency-unavailable"),
        title: "Observed state is unavailable".to_owned(),
        status: status.as_u16(),
        detail: Some(format!("The reason is {reason}.")),
        instance: text(headers, "Bronzeward-Request-ID").unwrap_or_default(),
        members: [("reason".to_owned(), reason.into())].into_iter().collect(),
    })
}

pub(crate) fn read<T: DeserializeOwned>(
    status: StatusCode,
    headers: &HeaderMap,
    body: &[u8],
) -> Called<T> {
    let epoch = text(headers, "Bronzeward-Epoch");
    let not_understood = ClientError::NotUnderstood {
        status: status.as_u16(),
    };
    if !status.is_success() {
        let problem = serde_json::from_slice::<Problem>(body).ok();
        return match problem.or_else(|| unavailable(status, headers, body)) {
            Some(problem) => Err(ClientError::Problem {
                problem: Box::new(problem),
                epoch,
            }),
            None => Err(not_understood),
        };
    }
    // An answer without a body is read as nothing.
    let body = if body.is_empty() { &b"null"[..] } else { body };
    // serde's own message would quote the body.
    let body = serde_json::from_slice(body).map_err(|_| not_understood)?;
    Ok(Answer {
        body,
        status: status.as_u16(),
        etag: text(headers, ETAG.as_str()),
        location: text(headers, LOCATION.as_str()),
        epoch,
        recovery_mode: text(headers, "Bronzeward-Recovery-Mode").as_deref() == Some("true"),
        request_id: text(headers, "Bronzeward-Request-ID"),
        replayed: text(headers, "Idempotent-Replayed").as_deref() == Some("true"),
    })
}

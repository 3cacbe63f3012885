//! What the log and the metrics learn of a request: its route's pattern, never its path or query.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use axum::extract::{MatchedPath, Request};
use axum::middleware::Next;
use axum::response::Response;
use bronzeward_core::problem::ProblemCode;
use bronzeward_words::Role;
use bronzeward_words::id::{PrincipalId, RequestId};
use tracing::field::Empty;
use tracing::{Instrument as _, Span};

use crate::problem::Refused;

/// Gives every line of a request its identifier, and tells how it was answered.
pub(crate) async fn told(request: Request, next: Next) -> Response {
    let Some(id) = request.extensions().get::<RequestId>().copied() else {
        return next.run(request).await;
    };
    let matched = request.extensions().get::<MatchedPath>().cloned();
    let route = matched.as_ref().map_or("unknown", MatchedPath::as_str);
    // A caller may make methods up, and each would be a series.
    let mut known = ["GET", "HEAD", "POST", "PUT", "DELETE"].into_iter();
    let method = known
        .find(|name| request.method() == *name)
        .unwrap_or("other");
    let parent = request.headers().get("traceparent");
    let trace_id = parent.and_then(|header| trace_id(header.to_str().ok()?));
    // Of this level, so that a log of errors alone has it too.
    let span = tracing::error_span!("request", request = %id, method, route, trace_id, principal = Empty, role = Empty);
    let began = Instant::now();
    let response = next.run(request).instrument(span.clone()).await;
    let (status, took) = (response.status(), began.elapsed());
    let seconds = took.as_secs_f64();
    tracing::info!(target: "call", of = "api", route, method, status = status.as_str(), seconds);
    span.in_scope(|| line(method, route, &response, took));
    response
}

fn line(method: &str, route: &str, response: &Response, took: Duration) {
    let refused = response.extensions().get::<Refused>();
    let code = refused.map(|refused| refused.problem.code);
    // Anybody can ask for these as often as they like.
    let stranger = route == "/readyz" || code == Some(ProblemCode::Unauthenticated);
    let read = response.status().is_success() && matches!(method, "GET" | "HEAD");
    let (status, code) = (
        response.status().as_u16(),
        code.map(tracing::field::display),
    );
    let duration_ms = u64::try_from(took.as_millis()).unwrap_or(u64::MAX);
    if stranger || read {
        tracing::debug!(status, code, duration_ms, "a request was answered");
    } else if status >= 500 {
        tracing::warn!(status, code, duration_ms, "a request was answered");
    } else {
        tracing::info!(status, code, duration_ms, "a request was answered");
    }
}

/// Says on the request's further lines who acts.
pub(crate) fn acting(principal: PrincipalId, role: Option<Role>) {
    let (principal, role) = (principal.as_str(), role.map(Role::as_str));
    Span::current()
        .record("principal", principal)
        .record("role", role);
}

/// Counts a refused credential, and logs each reason once a second at most.
pub(crate) fn refused(reason: &'static str) {
    static LOGGED: Mutex<BTreeMap<&str, Instant>> = Mutex::new(BTreeMap::new());
    tracing::info!(target: "call", of = "credential", reason);
    let mut logged = LOGGED.lock().unwrap_or_else(PoisonError::into_inner);
    if logged
        .get(reason)
        .is_none_or(|last| last.elapsed().as_secs() > 0)
    {
        logged.insert(reason, Instant::now());
        tracing::info!(defect = reason, "credential refused");
    }
}

/// The trace that a `traceparent` names (W3C Trace Context, 3.2).
fn trace_id(header: &str) -> Option<&str> {
    let mut parts = header.split('-');
    let mut hex = |length: usize| {
        let digit = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
        parts
            .next()
            .filter(|part| part.len() == length && part.bytes().all(digit))
    };
    let (version, trace, parent, _flags) = (hex(2)?, hex(32)?, hex(16)?, hex(2)?);
    let named = |id: &str| id.bytes().any(|byte| byte != b'0');
    let whole = version != "00" || parts.next().is_none();
    (version != "ff" && whole && named(trace) && named(parent)).then_some(trace)
}

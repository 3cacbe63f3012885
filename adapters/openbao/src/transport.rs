//! One call to the provider: token, deadline, bounded answer, and no text of an error.
//!
//! No write is repeated here, since it may have been done.

use std::fmt::{Arguments, Display};
use std::time::Instant;

use bronzeward_engine::ports::provider::{Failure, TokenState};
use bytes::Bytes;
use reqwest::header::{DATE, HeaderValue};
use reqwest::{Method, Response};
use serde::Serialize;
use zeroize::Zeroizing;

use crate::answer;
use crate::login::Credential;
use crate::nodes::{Call, Repeat};
use crate::settings::{Endpoint, is_path};

/// The provider's own limit for a request body.
const REQUEST_LIMIT: usize = 33_554_432;

/// Above the answer to a decryption of the largest ciphertext that can be sent.
const ANSWER_LIMIT: usize = 40 << 20;

/// One identity's way to the provider.
#[derive(Clone)]
pub(crate) struct Transport {
    endpoint: Endpoint,
    identity: &'static str,
    credential: Credential,
}

/// An answer, whatever its status.
pub(crate) struct Reply {
    pub(crate) status: u16,
    /// The `Date` header, if there is exactly one and it is text.
    pub(crate) date: Option<String>,
    pub(crate) body: Zeroizing<Vec<u8>>,
}

/// What is asked for, below `/v1/`. A query is never part of the path, which may be a record's.
struct Route<'a> {
    method: Method,
    path: &'a str,
    query: Option<String>,
    body: Option<Bytes>,
    repeat: Repeat,
}

impl<'a> Route<'a> {
    fn read(path: &'a str) -> Self {
        Route {
            method: Method::GET,
            path,
            query: None,
            body: None,
            repeat: Repeat::Freely,
        }
    }

    /// Whether it is exactly what would be asked for: a dot segment or an empty one would be
    /// cleaned away or redirected, here or by the provider. Only a directory ends in a slash.
    fn is_exact(&self) -> bool {
        match self.method.as_str() {
            "LIST" => self.path.strip_suffix('/').is_some_and(is_path),
            _ => is_path(self.path),
        }
    }
}

impl Transport {
    pub(crate) fn new(endpoint: &Endpoint, identity: &'static str, credential: Credential) -> Self {
        Transport {
            endpoint: endpoint.clone(),
            identity,
            credential,
        }
    }

    /// A path below the mount of KV.
    pub(crate) fn kv(&self, path: Arguments<'_>) -> String {
        below(&self.endpoint.mounts.kv, path)
    }

    /// A path below the mount of Transit.
    pub(crate) fn transit(&self, path: Arguments<'_>) -> String {
        below(&self.endpoint.mounts.transit, path)
    }

    pub(crate) async fn get(&self, call: &'static str, path: &str) -> Result<Reply, Failure> {
        self.call(call, Route::read(path)).await
    }

    /// Reads one version of a KV secret.
    pub(crate) async fn get_version(
        &self,
        call: &'static str,
        path: &str,
        version: u64,
    ) -> Result<Reply, Failure> {
        let query = Some(format!("version={version}"));
        let route = Route {
            query,
            ..Route::read(path)
        };
        self.call(call, route).await
    }

    /// Lists a directory, whose path ends in a slash.
    pub(crate) async fn list(&self, call: &'static str, path: &str) -> Result<Reply, Failure> {
        let method = Method::from_bytes(b"LIST").map_err(|_| Failure::Refused)?;
        let route = Route {
            method,
            ..Route::read(path)
        };
        self.call(call, route).await
    }

    /// Has something computed, which leaves nothing behind.
    pub(crate) async fn post<B: Serialize>(
        &self,
        call: &'static str,
        path: &str,
        body: &B,
        size: usize,
    ) -> Result<Reply, Failure> {
        self.sent(call, path, body, size, Repeat::Freely).await
    }

    /// Writes, once.
    pub(crate) async fn create<B: Serialize>(
        &self,
        call: &'static str,
        path: &str,
        body: &B,
        size: usize,
    ) -> Result<Reply, Failure> {
        self.sent(call, path, body, size, Repeat::Never).await
    }

    async fn sent<B: Serialize>(
        &self,
        call: &'static str,
        path: &str,
        body: &B,
        size: usize,
        repeat: Repeat,
    ) -> Result<Reply, Failure> {
        let body = written(body, size).ok_or(Failure::TooLarge)?;
        let route = Route {
            method: Method::POST,
            // The buffer is wiped when the last part of it has been written.
            body: Some(Bytes::from_owner(body)),
            repeat,
            ..Route::read(path)
        };
        self.call(call, route).await
    }

    async fn call(&self, call: &'static str, route: Route<'_>) -> Result<Reply, Failure> {
        let began = Instant::now();
        let mut outcome = self.send(&route).await;
        if let Ok((reply, token)) = &outcome
            && reply.status == 403
        {
            // Told apart for whoever reads the log: a dead token needs a new one, a
            // refused one another policy.
            let state = self.probe(token.clone()).await;
            if state == TokenState::Dead && self.credential.replaces(token).await {
                // Nothing is done under a token that the provider does not know.
                outcome = self.send(&route).await;
            } else {
                let token = match state {
                    TokenState::Valid => "valid",
                    TokenState::Dead => "dead",
                    TokenState::Undecided(_) => "unknown",
                };
                let identity = self.identity;
                tracing::warn!(identity, call, token, "the provider denied this");
            }
        }
        let identity = self.identity;
        let ended = match &outcome {
            Ok((reply, _)) if reply.status == 200 => "ok",
            Ok((reply, _)) => answer::failure(reply).code(),
            Err(failure) => failure.code(),
        };
        let ended = ended.trim_start_matches("provider-");
        let seconds = began.elapsed().as_secs_f64();
        tracing::info!(target: "call", of = "provider", identity, outcome = ended, seconds);
        match &outcome {
            Err(failure) => {
                let failure = failure.code();
                tracing::warn!(identity, call, failure, "no answer of the provider");
            }
            Ok((reply, _)) if !matches!(reply.status, 200 | 403 | 404) => {
                let (status, failure) = (reply.status, answer::failure(reply).code());
                tracing::warn!(
                    identity,
                    call,
                    status,
                    failure,
                    "the provider did not do this"
                );
            }
            Ok(_) => {}
        }
        outcome.map(|(reply, _)| reply)
    }

    /// The one call that no policy grants and whose refusal tells a token's validity.
    pub(crate) async fn probe_token(&self) -> TokenState {
        let nodes = &self.endpoint.nodes;
        match self.credential.token(nodes, self.identity).await {
            Ok(token) => self.probe(token).await,
            Err(failure) => TokenState::Undecided(failure),
        }
    }

    /// That call's answer. Its refusal is expected, so it is neither logged nor counted.
    pub(crate) async fn look_up_self(&self) -> Result<Reply, Failure> {
        let route = Route::read("auth/token/lookup-self");
        let (reply, token) = self.send(&route).await?;
        if answer::token_state(&reply) == TokenState::Dead && self.credential.replaces(&token).await
        {
            return Ok(self.send(&route).await?.0);
        }
        Ok(reply)
    }

    async fn probe(&self, token: HeaderValue) -> TokenState {
        let route = Route::read("auth/token/lookup-self");
        match self.under(token, &route).await {
            Ok(reply) => answer::token_state(&reply),
            Err(failure) => TokenState::Undecided(failure),
        }
    }

    /// With the token under which it was sent.
    async fn send(&self, route: &Route<'_>) -> Result<(Reply, HeaderValue), Failure> {
        let nodes = &self.endpoint.nodes;
        let token = self.credential.token(nodes, self.identity).await?;
        let reply = self.under(token.clone(), route).await?;
        Ok((reply, token))
    }

    async fn under(&self, token: HeaderValue, route: &Route<'_>) -> Result<Reply, Failure> {
        if !route.is_exact() {
            return Err(Failure::Refused);
        }
        let call = Call {
            method: route.method.clone(),
            path: route.path,
            query: route.query.as_deref(),
            token: Some(token),
            body: route.body.clone(),
            repeat: route.repeat,
        };
        self.endpoint.nodes.ask(call).await
    }
}

fn below(mount: &str, path: impl Display) -> String {
    format!("{mount}/{path}")
}

/// The body's JSON in a buffer that is large enough from the start, so that no copy of a
/// value is left behind by growing. None beyond the provider's limit.
fn written<B: Serialize>(body: &B, size: usize) -> Option<Zeroizing<Vec<u8>>> {
    let mut buffer = Zeroizing::new(Vec::with_capacity(size));
    serde_json::to_writer(&mut *buffer, body).ok()?;
    (buffer.len() <= REQUEST_LIMIT).then_some(buffer)
}

pub(crate) async fn read(mut response: Response) -> Result<Reply, Failure> {
    let status = response.status().as_u16();
    let mut dates = response.headers().get_all(DATE).iter();
    let date = match (dates.next(), dates.next()) {
        (Some(only), None) => only.to_str().ok().map(str::to_owned),
        _ => None,
    };
    let expected = response
        .content_length()
        .unwrap_or(0)
        .min(ANSWER_LIMIT as u64);
    let mut body = Zeroizing::new(Vec::with_capacity(expected as usize));
    loop {
        match response.chunk().await {
            Ok(Some(chunk)) if body.len() + chunk.len() <= ANSWER_LIMIT => {
                body.extend_from_slice(&chunk);
            }
            Ok(Some(_)) => return Err(Failure::Unreadable),
            Ok(None) => return Ok(Reply { status, date, body }),
            Err(_) => return Err(Failure::Unreachable),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::settings::Settings;

    fn transport(address: &str) -> Transport {
        let endpoint = Endpoint::new(&Settings::new(address)).unwrap();
        let nowhere = std::path::PathBuf::from("/nonexistent");
        Transport::new(&endpoint, "test", nowhere.into())
    }

    /// No path that the provider would answer by a redirect is ever sent.
    #[test]
    fn a_path_is_sent_exactly_as_it_is_or_not_at_all() {
        let list = |path| Route {
            method: Method::from_bytes(b"LIST").unwrap(),
            ..Route::read(path)
        };
        for path in [
            "secret/metadata/gen/cl_a/ing_b/val_c",
            "transit/keys/bw-digest.v2",
        ] {
            assert!(Route::read(path).is_exact(), "{path}");
            assert!(!list(path).is_exact(), "{path}");
        }
        assert!(list("secret/metadata/gen/").is_exact());
        for path in [
            "",
            "/",
            "a//b",
            "/a",
            "a/../b",
            "a/./b",
            "a/.",
            "a/..",
            "..",
            "a/%2e%2e/b",
            "a/%2f",
            "a b",
            "a/",
            "a?version=0",
            "a\u{e9}",
            "a\\b",
            "a#b",
            "a/\n",
            "a//",
        ] {
            assert!(!Route::read(path).is_exact(), "{path:?}");
        }
    }

    #[tokio::test]
    async fn a_token_file_that_cannot_be_used_stops_the_call_before_anything_is_sent() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let transport = transport(&format!("http://{}", listener.local_addr().unwrap()));
        let outcome = transport.get("test", "secret/data/x").await;
        assert_eq!(outcome.err(), Some(Failure::Credential));
        assert!(listener.accept().is_err());
    }
}

//! Where an identity's token comes from: a file that somebody renews, or a login.
//!
//! A login needs no policy, so a token is replaced by logging in again at two thirds of its lease,
//! and not renewed.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use bronzeward_engine::ports::provider::Failure;
use bronzeward_files::Modes;
use bytes::Bytes;
use reqwest::Method;
use reqwest::header::HeaderValue;
use serde::{Deserialize, Serialize};
use tokio::sync::Mutex;
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::nodes::{Call, Nodes, Repeat};
use crate::token;
use crate::transit::Wiped;

/// Far above any service account's token.
const LONGEST: usize = 64 << 10;

/// How an identity proves itself to the provider.
#[derive(Clone)]
pub enum Credential {
    /// A file with a token, read at every call.
    File(PathBuf, Modes),
    Login(Login),
}

/// A login whose token this process keeps, and shows to nobody.
#[derive(Clone)]
pub struct Login {
    /// Where the method is mounted below `auth/`.
    pub(crate) mount: String,
    pub(crate) proof: Proof,
    held: Arc<Mutex<Option<Held>>>,
}

/// What is sent for a token. The files are read at each login.
#[derive(Clone, Debug)]
pub enum Proof {
    /// The token of the pod's service account.
    Kubernetes { role: String, token_file: PathBuf },
    AppRole {
        role_id: String,
        secret_id_file: PathBuf,
        modes: Modes,
    },
}

struct Held {
    token: HeaderValue,
    since: Instant,
    /// Zero never ends.
    lease: Duration,
}

#[derive(Debug, PartialEq, Eq)]
enum Age {
    Young,
    /// It still counts, and another is due.
    Due,
    Over,
}

fn age(since: Duration, lease: Duration) -> Age {
    match since {
        _ if lease.is_zero() => Age::Young,
        since if since >= lease => Age::Over,
        since if since >= lease * 2 / 3 => Age::Due,
        _ => Age::Young,
    }
}

#[derive(Serialize)]
#[serde(untagged)]
enum Request<'a> {
    Kubernetes {
        role: &'a str,
        jwt: &'a str,
    },
    AppRole {
        role_id: &'a str,
        secret_id: &'a str,
    },
}

#[derive(Deserialize)]
struct Answer {
    auth: Auth,
}

#[derive(Deserialize)]
struct Auth {
    client_token: Wiped,
    lease_duration: u64,
}

impl From<PathBuf> for Credential {
    fn from(file: PathBuf) -> Self {
        Self::File(file, Modes::Closed)
    }
}

impl Credential {
    pub fn login(mount: impl Into<String>, proof: Proof) -> Self {
        Self::Login(Login {
            mount: mount.into(),
            proof,
            held: Arc::default(),
        })
    }

    pub(crate) async fn token(
        &self,
        nodes: &Nodes,
        identity: &'static str,
    ) -> Result<HeaderValue, Failure> {
        let unused = |bad: token::BadToken| {
            let reason = bad.reason();
            tracing::error!(identity, reason, "the token file is not used");
            Failure::Credential
        };
        match self {
            Self::File(file, modes) => token::read(file, *modes).map_err(unused),
            Self::Login(login) => login.token(nodes, identity).await,
        }
    }

    /// Whether the next call has another token than this one, which the provider does not know.
    pub(crate) async fn replaces(&self, dead: &HeaderValue) -> bool {
        let Self::Login(login) = self else {
            return false;
        };
        let mut held = login.held.lock().await;
        held.take_if(|held| held.token == dead);
        true
    }
}

impl Login {
    async fn token(&self, nodes: &Nodes, identity: &'static str) -> Result<HeaderValue, Failure> {
        // Others of this identity wait here for the one that logs in.
        let mut held = self.held.lock().await;
        let last = held.as_ref().map(|held| {
            let age = age(held.since.elapsed(), held.lease);
            (held.token.clone(), age)
        });
        match last {
            Some((token, Age::Young)) => Ok(token),
            Some((token, Age::Due)) => match self.log_in(nodes, identity).await {
                Ok(next) => Ok(held.insert(next).token.clone()),
                Err(_) => Ok(token),
            },
            Some((_, Age::Over)) | None => {
                let next = self.log_in(nodes, identity).await?;
                Ok(held.insert(next).token.clone())
            }
        }
    }

    async fn log_in(&self, nodes: &Nodes, identity: &'static str) -> Result<Held, Failure> {
        let since = Instant::now();
        let outcome = match self.body() {
            Some(body) => self.ask(nodes, body).await,
            None => Err(Failure::Credential),
        };
        let (token, lease) = outcome.inspect_err(|failure| {
            let failure = failure.code();
            tracing::error!(identity, failure, "the login at the provider failed");
        })?;
        tracing::info!(
            identity,
            lease = lease.as_secs(),
            "logged in at the provider"
        );
        Ok(Held {
            token,
            since,
            lease,
        })
    }

    fn body(&self) -> Option<Bytes> {
        let secret = match &self.proof {
            Proof::Kubernetes { token_file, .. } => read(token_file)?,
            Proof::AppRole {
                secret_id_file,
                modes,
                ..
            } => {
                let header = token::read(secret_id_file, *modes).ok()?;
                let text = header.to_str().ok()?.to_owned();
                Zeroizing::new(text)
            }
        };
        let request = match &self.proof {
            Proof::Kubernetes { role, .. } => Request::Kubernetes { role, jwt: &secret },
            Proof::AppRole { role_id, .. } => Request::AppRole {
                role_id,
                secret_id: &secret,
            },
        };
        let mut body = Zeroizing::new(Vec::with_capacity(secret.len() * 2 + 1024));
        serde_json::to_writer(&mut *body, &request).ok()?;
        Some(Bytes::from_owner(body))
    }

    async fn ask(&self, nodes: &Nodes, body: Bytes) -> Result<(HeaderValue, Duration), Failure> {
        let path = format!("auth/{}/login", self.mount);
        let call = Call {
            method: Method::POST,
            path: &path,
            query: None,
            token: None,
            body: Some(body),
            repeat: Repeat::Freely,
        };
        let reply = nodes.ask(call).await?;
        match reply.status {
            200 => {}
            400 | 403 | 404 => return Err(Failure::Credential),
            _ => return Err(crate::answer::failure(&reply)),
        }
        let answer: Answer =
            serde_json::from_slice(&reply.body).map_err(|_| Failure::Unreadable)?;
        let token = HeaderValue::from_str(&answer.auth.client_token.0);
        let mut token = token.map_err(|_| Failure::Unreadable)?;
        token.set_sensitive(true);
        Ok((token, Duration::from_secs(answer.auth.lease_duration)))
    }
}

/// Kubernetes gives the file the mode that the pod needs, and replaces it behind a link.
fn read(file: &Path) -> Option<Zeroizing<String>> {
    let text = Zeroizing::new(std::fs::read_to_string(file).ok()?);
    let token = text.trim();
    let fits = !token.is_empty() && token.len() <= LONGEST;
    fits.then(|| Zeroizing::new(token.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_token_is_due_at_two_thirds_of_the_lease() {
        let of = |since, lease| age(Duration::from_secs(since), Duration::from_secs(lease));
        assert_eq!(of(39, 60), Age::Young);
        assert_eq!(of(40, 60), Age::Due);
        assert_eq!(of(59, 60), Age::Due);
        assert_eq!(of(60, 60), Age::Over);
        assert_eq!(of(1_000_000, 0), Age::Young);
    }
}

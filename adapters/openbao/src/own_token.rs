//! What the provider says of an identity's own token.

use bronzeward_engine::ports::provider::TokenState;
use serde::Deserialize;

use crate::login::Credential;
use crate::settings::Endpoint;
use crate::transport::Transport;

#[derive(Clone)]
pub struct OwnToken(pub(crate) Transport);

#[derive(Deserialize)]
struct Answer {
    data: Life,
}

#[derive(Deserialize)]
struct Life {
    ttl: i64,
}

impl OwnToken {
    pub fn new(endpoint: &Endpoint, identity: &'static str, credential: Credential) -> Self {
        Self(Transport::new(endpoint, identity, credential))
    }

    /// A login whose token is dead logs in again, as for any call.
    pub async fn state(&self) -> TokenState {
        match self.0.look_up_self().await {
            Ok(reply) => crate::answer::token_state(&reply),
            Err(failure) => TokenState::Undecided(failure),
        }
    }

    /// None for a token that never ends, or that may not look itself up.
    pub async fn seconds_left(&self) -> Option<i64> {
        let reply = self.0.look_up_self().await.ok()?;
        let answer: Answer = serde_json::from_slice(&reply.body).ok()?;
        (answer.data.ttl > 0).then_some(answer.data.ttl)
    }
}

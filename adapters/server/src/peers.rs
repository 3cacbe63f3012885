//! Whether OpenBao and the identity provider answer, and when this process's tokens end.

use std::sync::Arc;
use std::time::Duration;

use bronzeward_api::bodies::server::Peers;
use bronzeward_engine::ports::provider::TokenState;
use bronzeward_openbao::OwnToken;
use bronzeward_words::rules::Rules;
use tokio::time::timeout;

use crate::config::provider::Identity;
use crate::config::{Config, Provider};
use crate::paced::Paced;
use crate::parts::Humans;
use crate::run::{ServeError, credential, endpoint};

const DEADLINE: Duration = Duration::from_secs(3);

/// Tokens last for days, and each question is a line in OpenBao's audit log.
const TOKEN_INTERVALS: u32 = 20;

pub(crate) const SERVING: [(Identity, &str); 4] = [
    (Identity::Ingestion, "ingestion"),
    (Identity::Compiler, "compiler"),
    (Identity::Executor, "executor"),
    METADATA,
];
pub(crate) const METADATA: (Identity, &str) = (Identity::Metadata, "metadata");

/// By identity, in seconds since 1970.
pub(crate) type TokenEnds = Paced<Vec<(&'static str, i64)>>;

pub(crate) fn token(
    provider: &Provider,
    (identity, name): (Identity, &'static str),
) -> Result<OwnToken, ServeError> {
    let credential = credential(provider, identity)?;
    Ok(OwnToken::new(&endpoint(provider)?, name, credential))
}

pub(crate) fn peers<R: Rules>(
    config: &Config,
    humans: Arc<Humans<R>>,
) -> Result<Paced<Peers>, ServeError> {
    let provider = config.provider.as_ref();
    let own = provider.map(|named| token(named, METADATA)).transpose()?;
    Ok(Paced::new(config.operations.interval.0, move || {
        let (own, humans) = (own.clone(), Arc::clone(&humans));
        async move {
            let (provider, identity_provider) =
                tokio::join!(of_provider(own), of_identity_provider(&humans));
            Peers {
                provider: provider.to_owned(),
                identity_provider: identity_provider.to_owned(),
            }
        }
    }))
}

async fn of_provider(own: Option<OwnToken>) -> &'static str {
    let Some(own) = own else {
        return "not-configured";
    };
    match timeout(DEADLINE, own.state()).await {
        Ok(TokenState::Valid) => "ok",
        Ok(TokenState::Dead) => "credential",
        Ok(TokenState::Undecided(failure)) => failure.code().trim_start_matches("provider-"),
        Err(_) => "timed-out",
    }
}

async fn of_identity_provider<R: Rules>(humans: &Humans<R>) -> &'static str {
    match timeout(DEADLINE, humans.0.reach()).await {
        Ok(Ok(())) => "ok",
        Ok(Err(outage)) => outage.as_str(),
        Err(_) => "timed-out",
    }
}

/// Of tokens in files. One from a login is replaced by the server, so its end is nobody's concern.
pub(crate) fn token_ends(config: &Config) -> Result<TokenEnds, ServeError> {
    let mut tokens = Vec::new();
    if let Some(provider) = config
        .provider
        .as_ref()
        .filter(|named| named.auth.is_none())
    {
        for identity in SERVING {
            tokens.push((identity.1, token(provider, identity)?));
        }
    }
    let interval = config.operations.interval.0 * TOKEN_INTERVALS;
    Ok(Paced::new(interval, move || {
        let tokens = tokens.clone();
        async move {
            let until = tokio::time::Instant::now() + DEADLINE;
            let mut ends = Vec::new();
            for (identity, token) in tokens {
                if let Ok(Some(left)) = tokio::time::timeout_at(until, token.seconds_left()).await {
                    ends.push((
                        identity,
                        chrono::Utc::now().timestamp().saturating_add(left),
                    ));
                }
            }
            ends
        }
    }))
}

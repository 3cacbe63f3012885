//! The identity provider: its addresses, and the tokens that it gives.

use std::time::Duration;

use bronzeward_client::Token;
use chrono::Utc;
use oauth2::basic::{BasicClient, BasicTokenResponse};
use oauth2::{
    AuthUrl, AuthorizationCode, ClientId, ClientSecret, CsrfToken, EndpointNotSet, EndpointSet,
    PkceCodeChallenge, PkceCodeVerifier, RedirectUrl, RefreshToken, RequestTokenError, Scope,
    TokenResponse as _, TokenUrl,
};
use reqwest::Url;
use serde::{Deserialize, Serialize};
use tokio::sync::OnceCell;

use super::RETURN_PATH;
use crate::Settings;

/// The life of a token whose provider names none.
const ASSUMED_LIFE: Duration = Duration::from_secs(300);

type Flow = BasicClient<EndpointSet, EndpointNotSet, EndpointNotSet, EndpointNotSet, EndpointSet>;

/// Asked at the first sign-in, so that a server starts while its provider is away.
#[derive(Default)]
pub struct Provider(OnceCell<Discovered>);

#[derive(Deserialize)]
struct Discovered {
    issuer: String,
    authorization_endpoint: AuthUrl,
    token_endpoint: TokenUrl,
    end_session_endpoint: Option<Url>,
    revocation_endpoint: Option<Url>,
}

/// The provider's own words end here: they can quote a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoToken {
    Unreachable,
    Discovery,
    Refused,
}

/// What the cookie holds. Times are seconds since 1970.
#[derive(Clone, Serialize, Deserialize)]
pub struct Tokens {
    access: String,
    refresh: Option<RefreshToken>,
    renew_at: i64,
    ends_at: i64,
}

impl Tokens {
    fn of(answer: &BasicTokenResponse, earlier: Option<&RefreshToken>) -> Self {
        let life = answer.expires_in().unwrap_or(ASSUMED_LIFE).as_secs();
        let life = i64::from(u32::try_from(life).unwrap_or(u32::MAX));
        let ends_at = Utc::now().timestamp() + life;
        Self {
            access: answer.access_token().secret().clone(),
            refresh: answer.refresh_token().or(earlier).cloned(),
            renew_at: ends_at - (life / 2).min(60),
            ends_at,
        }
    }

    pub fn bearer(&self) -> Token {
        Token::new(&self.access)
    }

    pub fn renewable(&self) -> bool {
        self.refresh.is_some()
    }

    pub fn due(&self) -> bool {
        Utc::now().timestamp() >= self.renew_at
    }

    pub fn ended(&self) -> bool {
        Utc::now().timestamp() >= self.ends_at
    }
}

impl Provider {
    /// Where a person signs in.
    pub async fn entrance(
        &self,
        settings: &Settings,
        challenge: PkceCodeChallenge,
    ) -> Result<(Url, CsrfToken), NoToken> {
        let flow = self.flow(settings).await?;
        let mut request = flow
            .authorize_url(CsrfToken::new_random)
            .add_scopes(settings.scopes.iter().cloned().map(Scope::new))
            .set_pkce_challenge(challenge);
        for (name, value) in &settings.parameters {
            request = request.add_extra_param(name, value);
        }
        Ok(request.url())
    }

    pub async fn redeem(
        &self,
        settings: &Settings,
        code: &str,
        verifier: PkceCodeVerifier,
    ) -> Result<Tokens, NoToken> {
        let flow = self.flow(settings).await?;
        let request = flow.exchange_code(AuthorizationCode::new(code.to_owned()));
        let answer = request
            .set_pkce_verifier(verifier)
            .request_async(&settings.provider);
        Ok(Tokens::of(&answer.await.map_err(classify)?, None))
    }

    pub async fn renew(&self, settings: &Settings, tokens: &Tokens) -> Result<Tokens, NoToken> {
        let refresh = tokens.refresh.as_ref().ok_or(NoToken::Refused)?;
        let flow = self.flow(settings).await?;
        let answer = flow
            .exchange_refresh_token(refresh)
            .request_async(&settings.provider);
        Ok(Tokens::of(&answer.await.map_err(classify)?, Some(refresh)))
    }

    /// Asks that a copy of the cookie is not renewed any more. Not every provider can do that.
    pub async fn revoke(&self, settings: &Settings, tokens: &Tokens) -> Option<()> {
        let address = self
            .discovered(settings)
            .await
            .ok()?
            .revocation_endpoint
            .clone()?;
        let token = ("token", tokens.refresh.as_ref()?.secret());
        let request = settings.provider.post(address);
        let encoded =
            |text: &str| String::from_iter(form_urlencoded::byte_serialize(text.as_bytes()));
        let request = match &settings.client_secret {
            Some(secret) => request
                .basic_auth(encoded(&settings.client_id), Some(encoded(secret)))
                .form(&[token]),
            None => request.form(&[token, ("client_id", &settings.client_id)]),
        };
        request.send().await.ok().map(drop)
    }

    /// Where a person signs out of the provider itself.
    pub async fn exit(&self, settings: &Settings) -> Option<Url> {
        let mut address = self
            .discovered(settings)
            .await
            .ok()?
            .end_session_endpoint
            .clone()?;
        address
            .query_pairs_mut()
            .append_pair("client_id", &settings.client_id)
            .append_pair(
                "post_logout_redirect_uri",
                &format!("{}/", settings.address),
            );
        Some(address)
    }

    async fn flow(&self, settings: &Settings) -> Result<Flow, NoToken> {
        let found = self.discovered(settings).await?;
        let back = RedirectUrl::new(format!("{}{RETURN_PATH}", settings.address));
        let flow = BasicClient::new(ClientId::new(settings.client_id.clone()))
            .set_auth_uri(found.authorization_endpoint.clone())
            .set_token_uri(found.token_endpoint.clone())
            .set_redirect_uri(back.map_err(|_| NoToken::Discovery)?);
        Ok(match &settings.client_secret {
            Some(secret) => flow.set_client_secret(ClientSecret::new(secret.clone())),
            None => flow,
        })
    }

    async fn discovered(&self, settings: &Settings) -> Result<&Discovered, NoToken> {
        self.0.get_or_try_init(|| discover(settings)).await
    }
}

async fn discover(settings: &Settings) -> Result<Discovered, NoToken> {
    let answer = settings.provider.get(&settings.discovery_url).send().await;
    let answer = answer.map_err(|_| NoToken::Unreachable)?;
    let found: Discovered = answer.json().await.map_err(|_| NoToken::Discovery)?;
    // Plain HTTP goes only where the configuration itself has it.
    let named = [&settings.issuer, &settings.discovery_url].map(|text| Url::parse(text).ok());
    let protected = |address: &Url| {
        address.scheme() == "https"
            || named
                .iter()
                .flatten()
                .any(|one| one.origin() == address.origin())
    };
    let sound = [
        found.authorization_endpoint.url(),
        found.token_endpoint.url(),
    ]
    .into_iter()
    .chain(&found.end_session_endpoint)
    .chain(&found.revocation_endpoint)
    .all(protected);
    (sound && found.issuer == settings.issuer)
        .then_some(found)
        .ok_or(NoToken::Discovery)
}

fn classify<E: std::error::Error, T: oauth2::ErrorResponse>(
    error: RequestTokenError<E, T>,
) -> NoToken {
    match error {
        RequestTokenError::ServerResponse(_) => NoToken::Refused,
        _ => NoToken::Unreachable,
    }
}

//! Where a request's token comes from, and how a person's is renewed.

use bronzeward_client::Token;
use bronzeward_client::api::bodies::sign_in::{self, SignIn};
use chrono::Utc;
use oauth2::basic::{BasicClient, BasicTokenResponse};
use oauth2::{AccessToken, ClientId, RefreshToken, RequestTokenError, TokenResponse, TokenUrl};
use reqwest::Method;
use serde::{Deserialize, Serialize};

use super::{Got, Session};
use crate::failure::{Done, Exit, Failure};
use crate::home;

/// Where tokens are renewed and given back.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Issuer {
    pub client: ClientId,
    pub token_url: TokenUrl,
    pub revocation_url: Option<String>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Tokens {
    pub issuer: Issuer,
    access: AccessToken,
    pub refresh: Option<RefreshToken>,
    /// Seconds since 1970.
    renew_at: i64,
}

pub fn signed_out(why: &str) -> Failure {
    Failure::new(why)
        .next("bronzectl login")
        .exit(Exit::NotSignedIn)
}

pub fn provider_is_silent() -> Failure {
    Failure::new("The identity provider does not answer, or its answer is not understood.")
        .next("Try again. If it has a private certificate authority, name that with --ca-file.")
        .exit(Exit::NoAnswer)
}

impl Session {
    pub(super) fn token(&self) -> Done<Token> {
        let set = std::env::var("BRONZECTL_TOKEN")
            .ok()
            .filter(|token| !token.is_empty());
        let text = match (&self.options.token_file, set, &self.context.token_file) {
            // systemd and Kubernetes hand out files that a group may read.
            (Some(file), ..) | (None, None, Some(file)) => home::private(file, 0o027)?,
            (None, Some(token), _) => token,
            (None, None, None) => self.renewed()?.access.into_secret(),
        };
        match crate::value::unmarked(&text).trim() {
            "" => Err(signed_out("The token is empty.")),
            token => Ok(Token::new(token)),
        }
    }

    pub fn tokens(&self) -> Done<Tokens> {
        let path = self.state.tokens();
        if !path.exists() {
            return Err(signed_out("You are not signed in."));
        }
        serde_json::from_str(&home::private(&path, 0o077)?)
            .map_err(|_| signed_out("The stored sign-in is damaged."))
    }

    pub fn keep(
        &self,
        issuer: Issuer,
        answer: &BasicTokenResponse,
        before: Option<RefreshToken>,
    ) -> Done<Tokens> {
        let lasts = answer.expires_in().map_or(60, |length| length.as_secs());
        let tokens = Tokens {
            issuer,
            access: answer.access_token().clone(),
            refresh: answer.refresh_token().cloned().or(before),
            renew_at: Utc::now()
                .timestamp()
                .saturating_add_unsigned(lasts - (lasts / 2).min(30)),
        };
        home::replace(&self.state.tokens(), &serde_json::json!(tokens).to_string())?;
        Ok(tokens)
    }

    fn renewed(&self) -> Done<Tokens> {
        let fresh = |tokens: &Tokens| Utc::now().timestamp() < tokens.renew_at;
        let tokens = self.tokens()?;
        if fresh(&tokens) {
            return Ok(tokens);
        }
        let _alone = self.state.lock()?;
        let tokens = self.tokens()?;
        let Some(refresh) = tokens.refresh.as_ref().filter(|_| !fresh(&tokens)) else {
            return Ok(tokens);
        };
        let http = self.http(&tokens.issuer.token_url)?;
        let client = BasicClient::new(tokens.issuer.client.clone())
            .set_token_uri(tokens.issuer.token_url.clone());
        let answer = self
            .runtime
            .block_on(client.exchange_refresh_token(refresh).request_async(&http));
        match answer {
            Ok(answer) => self.keep(tokens.issuer, &answer, tokens.refresh),
            Err(RequestTokenError::ServerResponse(_)) => Err(signed_out("Your sign-in has ended.")),
            Err(_) => Err(provider_is_silent()),
        }
    }

    /// What the server tells strangers about signing in.
    pub fn sign_in(&self) -> Done<SignIn> {
        let answer =
            self.runtime.block_on(
                self.anonymous()?
                    .ask(Method::GET, sign_in::PATH, None, None),
            )?;
        Ok(Got::of(answer.body, None)?.body)
    }

    /// The address of one of the server's pages, if it has pages.
    pub fn page(&self, path: &str) -> Option<String> {
        let about = self.sign_in().ok()?;
        about
            .web_client_id
            .map(|_| format!("{}{path}", about.resource.trim_end_matches('/')))
    }
}

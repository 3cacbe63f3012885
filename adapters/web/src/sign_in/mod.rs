//! Signing in by authorization code with PKCE. The server remembers nothing of it: what it needs
//! later is in a sealed cookie.

mod cookie;
mod provider;

use std::sync::Arc;

use askama::Template;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::Redirect;
use oauth2::{PkceCodeChallenge, PkceCodeVerifier};
use serde::{Deserialize, Serialize};

use crate::Site;
use crate::failure::{Failure, Result};
use crate::frame::Page;
use crate::submitted::Fields;
use cookie::Sealed;
use provider::NoToken;
pub use provider::{Provider, Tokens};

pub const RETURN_PATH: &str = "/signed-in";

#[derive(Serialize, Deserialize)]
struct Begun {
    verifier: PkceCodeVerifier,
    to: String,
}

fn session(site: &Site) -> Sealed<'_> {
    Sealed {
        key: &site.settings.cookie_key,
        name: "__Host-bw".to_owned(),
        seconds: None,
    }
}

/// It is named after its `state`, so it opens for that one alone, and two tabs can sign in at once.
fn begun<'a>(site: &'a Site, state: &str) -> Sealed<'a> {
    Sealed {
        name: format!("__Host-bw-{state}"),
        seconds: Some(600),
        ..session(site)
    }
}

pub async fn begin(State(site): State<Arc<Site>>, uri: Uri) -> Result<(HeaderMap, Redirect)> {
    let to = Fields::of_query(&uri).local("to").to_owned();
    let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
    let (address, state) = site.provider.entrance(&site.settings, challenge).await?;
    let cookie = begun(&site, state.secret()).set(&Begun { verifier, to });
    Ok((
        cookie.ok_or_else(Failure::not_found)?,
        Redirect::to(address.as_str()),
    ))
}

pub async fn finish(
    State(site): State<Arc<Site>>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<(HeaderMap, Redirect)> {
    let query = Fields::of_query(&uri);
    let cookie = begun(&site, query.one("state"));
    let Some(Begun { verifier, to }) = cookie.open(&headers) else {
        let why =
            "This browser began no such sign-in in the last ten minutes, or keeps no cookies.";
        return Err(failed(why, "Sign in again."));
    };
    if query.one("code").is_empty() {
        return Err(NoToken::Refused.into());
    }
    let tokens = site
        .provider
        .redeem(&site.settings, query.one("code"), verifier)
        .await?;
    let mut cookies = keep(&site, &tokens)?;
    for (name, value) in &cookie.remove() {
        cookies.append(name, value.clone());
    }
    Ok((cookies, Redirect::to(&to)))
}

/// The tokens of a request, with the cookie to set where they were renewed.
pub async fn resume(site: &Site, headers: &HeaderMap) -> Result<Option<(Tokens, HeaderMap)>> {
    let Some(tokens) = session(site).open::<Tokens>(headers) else {
        return Ok(None);
    };
    // A provider may end a sign-in whose refresh token is used twice. So only the script renews
    // early, which asks from one tab at a time, and its stream of events never does.
    let early = tokens.due() && headers.contains_key("bronzeward-renew");
    let stream = headers
        .get("accept")
        .is_some_and(|kind| kind == "text/event-stream");
    if early || (tokens.ended() && !stream) {
        match site.provider.renew(&site.settings, &tokens).await {
            Ok(renewed) => return keep(site, &renewed).map(|cookie| Some((renewed, cookie))),
            Err(why) if tokens.ended() && why != NoToken::Refused => return Err(why.into()),
            Err(_) => {}
        }
    }
    Ok((!tokens.ended()).then(|| (tokens, HeaderMap::new())))
}

#[derive(Template)]
#[template(path = "signed_out.html")]
struct SignedOut {
    exit: Option<reqwest::Url>,
}

/// A page with a link to the provider, since `form-action` would stop a redirect there.
pub async fn end(State(site): State<Arc<Site>>, headers: HeaderMap) -> Result<(HeaderMap, Page)> {
    if let Some(tokens) = session(&site).open(&headers) {
        site.provider.revoke(&site.settings, &tokens).await;
    }
    let exit = site.provider.exit(&site.settings).await;
    Ok((
        session(&site).remove(),
        Page::new("Signed out", &SignedOut { exit })?.still(),
    ))
}

fn keep(site: &Site, tokens: &Tokens) -> Result<HeaderMap> {
    session(site).set(tokens).ok_or_else(|| {
        let why = "Your tokens are longer than the 5,500 bytes that the cookies can hold.";
        failed(
            why,
            "Have the identity provider put fewer groups into them.",
        )
    })
}

fn failed(why: &str, next: &str) -> Box<Failure> {
    Failure::new(StatusCode::UNAUTHORIZED, "sign-in-failed", why, next)
        .of("You were not signed in")
        .leading("/sign-in", "Sign in")
}

impl From<NoToken> for Box<Failure> {
    fn from(why: NoToken) -> Self {
        tracing::warn!(event = "sign-in-failed", class = ?why);
        match why {
            NoToken::Unreachable => failed(
                "The identity provider does not answer.",
                "Try again in a moment.",
            ),
            NoToken::Discovery => failed(
                "The identity provider's discovery document is unreadable, names another issuer, \
                 or has an address without TLS.",
                "Have an operator check auth.oidc in the server's configuration.",
            ),
            NoToken::Refused => failed(
                "The identity provider refused the sign-in.",
                "Sign in again. If that fails too, have an operator compare web.clientId and its \
                 secret with the provider's.",
            ),
        }
    }
}

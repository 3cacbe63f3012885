//! What is served beside the API where people sign in: the sign-in metadata, and the pages.

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;

use axum::extract::Request;
use axum::http::header::{HeaderValue, WWW_AUTHENTICATE};
use axum::response::Response;
use axum::routing::get;
use axum::{Json, Router};
use bronzeward_api::bodies::sign_in::{PATH, SignIn};
use bronzeward_files::Modes;
use bronzeward_words::rules::Rules;
use ring::hmac;
use tower::ServiceExt as _;

use crate::config::{Config, Web};
use crate::run::{ServeError, part};

/// No cursor's signed bytes begin like this, so no cursor tells the cookie's key.
const COOKIE_LABEL: &[u8] = b"bronzeward cookie 1\0";

/// First segments of the paths that the pages never get.
const NO_PAGES: [&str; 5] = ["api", "graphql", "livez", "readyz", ".well-known"];

/// All that the server's port answers: `api` itself where nobody signs in.
pub(crate) fn beside<R: Rules>(
    api: Router,
    config: &Config,
    bound: SocketAddr,
    provider: &bronzeward_oidc::Provider<R>,
    cursor_key: &[u8; 32],
) -> Result<Router, ServeError> {
    let Some(address) = config.public_address(bound).filter(|_| config.signs_in()) else {
        return Ok(api);
    };
    let (issuer, sign_in) = (&config.auth.oidc.issuer, &config.auth.sign_in);
    let pages = config.web.as_ref().map(|web| {
        let (discovery_url, provider) = provider.for_signing_in();
        let settings = bronzeward_web::Settings {
            address: address.clone(),
            api: format!("http://{}", from_inside(bound)),
            issuer: issuer.clone(),
            discovery_url,
            client_id: web.client_id.clone(),
            client_secret: client_secret(web)?,
            scopes: sign_in.scopes.clone(),
            parameters: sign_in.parameters.clone(),
            notice: web.notice.clone(),
            cookie_key: cookie_key(cursor_key),
            provider,
        };
        bronzeward_web::router(settings).map_err(|_| part("web", "gives no client of the API"))
    });
    let metadata = SignIn {
        resource: address,
        authorization_servers: vec![issuer.clone()],
        scopes_supported: sign_in.scopes.clone(),
        bearer_methods_supported: vec!["header".to_owned()],
        cli_client_id: sign_in.cli_client_id.clone(),
        web_client_id: config.web.as_ref().map(|web| web.client_id.clone()),
        parameters: sign_in.parameters.clone(),
    };
    Ok(joined(api, pages.transpose()?, metadata))
}

fn joined(api: Router, pages: Option<Router>, metadata: SignIn) -> Router {
    // Otherwise each request would build its route anew.
    let finished = |router: Router| -> Router { router.with_state(()) };
    let (api, pages) = (finished(api), pages.map(finished));
    let named: Arc<str> = format!("resource_metadata=\"{}{PATH}\"", metadata.resource).into();
    let rest = move |request: Request| async move {
        let first = request.uri().path().split('/').nth(1).unwrap_or_default();
        let answering = pages.filter(|_| !NO_PAGES.contains(&first)).unwrap_or(api);
        let Ok(response) = answering.oneshot(request).await;
        challenging(response, &named)
    };
    Router::new()
        .route(PATH, get(Json(metadata)))
        .fallback(rest)
}

/// Adds a parameter to the challenge of a 401 (RFC 9728 §5.1).
fn challenging(mut response: Response, parameter: &str) -> Response {
    if let Some(challenge) = response.headers_mut().get_mut(WWW_AUTHENTICATE) {
        let gap = if challenge == "Bearer" { " " } else { ", " };
        let longer = [challenge.as_bytes(), gap.as_bytes(), parameter.as_bytes()].concat();
        if let Ok(longer) = HeaderValue::from_bytes(&longer) {
            *challenge = longer;
        }
    }
    response
}

/// Where this process reaches its own listener.
pub(crate) fn from_inside(bound: SocketAddr) -> SocketAddr {
    match bound {
        _ if !bound.ip().is_unspecified() => bound,
        SocketAddr::V4(_) => (Ipv4Addr::LOCALHOST, bound.port()).into(),
        SocketAddr::V6(_) => (Ipv6Addr::LOCALHOST, bound.port()).into(),
    }
}

fn cookie_key(cursor_key: &[u8; 32]) -> [u8; 32] {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, cursor_key), COOKIE_LABEL);
    std::array::from_fn(|index| tag.as_ref()[index])
}

pub(crate) fn client_secret(web: &Web) -> Result<Option<String>, ServeError> {
    let Some(file) = &web.client_secret_file else {
        return Ok(None);
    };
    let place = "web.clientSecretFile";
    let read =
        bronzeward_files::read(file, Modes::Closed).map_err(|bad| part(place, bad.rule()))?;
    match str::from_utf8(&read).map(str::trim) {
        Ok("") | Err(_) => Err(part(place, "holds the client's secret as text")),
        Ok(secret) => Ok(Some(secret.to_owned())),
    }
}

//! The pages, rendered from what the public API answers to the token of who asks.

mod behind;
mod failure;
mod form;
mod frame;
mod names;
mod screens;
mod show;
mod sign_in;
mod submitted;
mod visit;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::http::header::CONTENT_TYPE;
use axum::middleware::from_fn_with_state;
use axum::routing::{get, post};
use bronzeward_client::{Client, ClientError};

/// What the pages need of the server that serves them.
pub struct Settings {
    /// The origin at which browsers reach the pages, without a slash at its end.
    pub address: String,
    /// The origin at which this process reaches its own API.
    pub api: String,
    pub issuer: String,
    pub discovery_url: String,
    pub client_id: String,
    pub client_secret: Option<String>,
    pub scopes: Vec<String>,
    /// Added to the authorization request, as `audience`.
    pub parameters: BTreeMap<String, String>,
    /// Stands on every page.
    pub notice: Option<String>,
    pub cookie_key: [u8; 32],
    /// Trusts the identity provider's authorities and follows no redirect.
    pub provider: reqwest::Client,
}

struct Site {
    settings: Settings,
    api: Client,
    provider: sign_in::Provider,
    compared: behind::Compared,
}

/// Answers every path; one that it does not know has a page that says so.
pub fn router(settings: Settings) -> Result<Router, ClientError> {
    // A proxy of the environment would see people's tokens.
    let own = reqwest::Client::builder()
        .no_proxy()
        .timeout(Duration::from_secs(60));
    let own = own.build().map_err(|_| ClientError::BaseAddress)?;
    let site = Arc::new(Site {
        api: Client::over(own, &settings.api)?,
        provider: sign_in::Provider::default(),
        compared: behind::Compared::default(),
        settings,
    });
    let asset = |kind: &'static str, text: &'static str| {
        get(move || async move { ([(CONTENT_TYPE, kind)], text) })
    };
    Ok(screens::routes()
        .layer(from_fn_with_state(site.clone(), visit::admit))
        .route("/sign-in", get(sign_in::begin))
        .route(sign_in::RETURN_PATH, get(sign_in::finish))
        .route("/sign-out", post(sign_in::end))
        .route("/page.css", asset("text/css", STYLE))
        .route(
            "/page.js",
            asset("text/javascript", include_str!("../assets/page.js")),
        )
        .route(
            "/icon.svg",
            asset("image/svg+xml", include_str!("../assets/icon.svg")),
        )
        .layer(from_fn_with_state(site.clone(), frame::around))
        .with_state(site))
}

const STYLE: &str = concat!(
    include_str!("../assets/frame.css"),
    include_str!("../assets/parts.css")
);

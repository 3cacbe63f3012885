//! The pages, rendered from what the public API answers to the token of who asks.

use std::collections::BTreeMap;
use std::sync::Arc;

use bronzeward_client::{Client, ClientError};

/// What the server tells the pages.
pub struct Settings {
    /// The origin at which people reach them.
    pub address: String,
    pub api: String,
    pub issuer: String,
    pub discovery_url: String,
    pub client_id: String,
    pub client_secret: Option<String>,
    pub scopes: Vec<String>,
    pub parameters: BTreeMap<String, String>,
    pub notice: Option<String>,
    pub cookie_key: [u8; 32],
    /// Trusts the identity provider's authorities.
    pub provider: reqwest::Client,
    pub stopping: Arc<dyn Fn() -> bool + Send + Sync>,
}

pub fn router(settings: Settings) -> Result<axum::Router, ClientError> {
    Client::new(&settings.api).map(|_| axum::Router::new())
}

//! Where people sign in for a server: its metadata as a protected resource (RFC 9728).
//!
//! It is no route of the table, since a server has it only where its configuration names a client.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// Asked without a credential. A server without sign-in answers 401, as for any unknown path.
pub const PATH: &str = "/.well-known/oauth-protected-resource";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignIn {
    /// The server's address as people reach it.
    pub resource: String,
    /// The issuer, as a list of one.
    pub authorization_servers: Vec<String>,
    /// What a client asks for.
    pub scopes_supported: Vec<String>,
    pub bearer_methods_supported: Vec<String>,
    /// The public client of `bronzectl`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cli_client_id: Option<String>,
    /// The client of the pages, which are then served at `resource`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub web_client_id: Option<String>,
    /// What else the provider wants in an authorization request, as `audience`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub parameters: BTreeMap<String, String>,
}

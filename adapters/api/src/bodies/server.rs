//! What the process that answered is and runs with: no secret, address, path or configured
//! name, since any role may read it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::routes::{Access, Start, endpoints};

#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum Feature {
    Execution,
    Ingestion,
    Publication,
    Observed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum StartMode {
    Normal,
    Recovery,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct IngestionClaim {
    pub lease_seconds: u64,
    pub absolute_expiry_seconds: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PlanDefaults {
    pub expires_in_seconds: u64,
    pub max_observation_age_seconds: u64,
    pub check_validity_seconds: u64,
    pub transport_deadline_seconds: u64,
    pub verification_deadline_seconds: u64,
    pub max_attempts: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Server {
    pub version: String,
    pub api_revision: u32,
    pub features: Vec<Feature>,
    pub start_mode: StartMode,
    pub max_token_lifetime_seconds: u64,
    pub settle_floor_seconds: u64,
    pub max_transport_deadline_seconds: u64,
    pub ingestion_claim: Option<IngestionClaim>,
    pub plan_defaults: PlanDefaults,
    /// Absent from the answers of earlier versions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub peers: Option<Peers>,
    /// Absent where the server keeps no apps.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub apps: Option<ServerApps>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ServerApps {
    /// The public half of the hosts' `age` key, to which an app's secret variables are encrypted.
    pub recipient: String,
}

/// How those answered lately without whom a process is still ready: `ok`, or a word for what is
/// wrong.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Peers {
    pub provider: String,
    pub identity_provider: String,
}

endpoints! { probes:
    /// Whether the process answers at all. It says nothing else.
    Liveness = Get "/livez" -> 204 (), undescribed, open_to(Access::Anonymous), start(Start::Any);

    /// Whether requests can be served now, or the names of what is missing.
    Readiness = Get "/readyz" -> 204 (), undescribed, open_to(Access::Anonymous), start(Start::Any);

    /// The document that describes this API.
    ReadOpenApi = Get "/api/v1/openapi.json" -> 200 Value, undescribed, open_to(Access::Credential);
}

endpoints! { routes:
    /// The process that answers.
    ReadServer = Get "/api/v1/server" -> 200 Server;
}

//! Clusters. Read by any role, created by an author.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::Page;
use crate::bodies::drift::AnnouncedWork;
use crate::json::{BodyError, Checked};
use crate::routes::{ORDER, endpoints};
use crate::value::{Text, Timestamp, form};
use bronzeward_words::Action;
use bronzeward_words::id::ClusterId;

/// A Talos minor: of a cluster the one that its fragments are written for, of a machine's renderer
/// the one that the machine runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Contract {
    #[serde(rename = "v1.12")]
    V1_12,
    #[serde(rename = "v1.13")]
    V1_13,
    #[serde(rename = "v1.14")]
    V1_14,
}

impl Contract {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::V1_12 => "v1.12",
            Self::V1_13 => "v1.13",
            Self::V1_14 => "v1.14",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ClusterStatus {
    Active,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CreateCluster {
    pub name: Text<form::ClusterName>,
    pub endpoint: Text<form::ClusterEndpoint>,
    pub contract: Contract,
    pub talos_cluster_id: Text<form::TalosClusterId>,
    /// Control planes or load balancers through which its machines are called.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 8))]
    pub talos_endpoints: Option<Vec<Text<form::Forwarder>>>,
}

impl Checked for CreateCluster {
    fn check(&self) -> Result<(), BodyError> {
        few(self.talos_endpoints.as_deref().unwrap_or_default())
    }
}

/// Each one that is silent is waited for.
fn few(endpoints: &[Text<form::Forwarder>]) -> Result<(), BodyError> {
    match endpoints.len() {
        0..=8 => Ok(()),
        _ => Err(BodyError::new("/talosEndpoints", "list-length")),
    }
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ReplaceTalosEndpoints {
    /// Without any, those of the cluster's talosconfig are used.
    #[schemars(length(max = 8))]
    pub talos_endpoints: Vec<Text<form::Forwarder>>,
}

impl Checked for ReplaceTalosEndpoints {
    fn check(&self) -> Result<(), BodyError> {
        few(&self.talos_endpoints)
    }
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RaiseContract {
    pub contract: Contract,
}

impl Checked for RaiseContract {}

/// The Talos cluster that a record really stands for.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ReplaceTalosCluster {
    pub talos_cluster_id: Text<form::TalosClusterId>,
}

impl Checked for ReplaceTalosCluster {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Cluster {
    pub id: ClusterId,
    pub name: String,
    pub endpoint: String,
    pub contract: Contract,
    pub talos_cluster_id: String,
    /// Absent where those of its talosconfig are used.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub talos_endpoints: Vec<String>,
    pub status: ClusterStatus,
    pub created_at: Timestamp,
    /// When the client certificate of its Talos access ends, as a machine was last read with it. A
    /// list does not have it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub talos_access_expires_at: Option<Timestamp>,
    /// While it lasts. A list does not have it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub announced_work: Option<AnnouncedWork>,
}

endpoints! { routes:
    ListClusters = Get "/api/v1/clusters" -> 200 Page<Cluster>, paged(&[ORDER]);

    ReadCluster { cluster: ClusterId } = Get "/api/v1/clusters/{cluster}" -> 200 Cluster;

    CreateCluster = Post "/api/v1/clusters" (CreateCluster) -> 201 Cluster,
        does(Action::CLUSTER_CREATED), located;

    /// Corrects which Talos cluster a record stands for.
    ReplaceTalosCluster { cluster: ClusterId }
        = Post "/api/v1/clusters/{cluster}/talos-clusters" (ReplaceTalosCluster) -> 200 Cluster,
        does(Action::TALOS_CLUSTER_REPLACED);

    /// Says through which control planes the cluster's machines are called.
    ReplaceTalosEndpoints { cluster: ClusterId }
        = Post "/api/v1/clusters/{cluster}/talos-endpoints" (ReplaceTalosEndpoints) -> 200 Cluster,
        does(Action::TALOS_ENDPOINTS_REPLACED);

    /// Records that the cluster's fragments are written for a later Talos minor.
    RaiseContract { cluster: ClusterId }
        = Post "/api/v1/clusters/{cluster}/contracts" (RaiseContract) -> 200 Cluster,
        does(Action::CONTRACT_RAISED);
}

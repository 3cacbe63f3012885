//! Releases and their per-machine review data.

use bronzeward_words::{Action, HeadKind};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::cluster::Contract;
use crate::bodies::common::{Acting, Page};
use crate::json::Checked;
use crate::routes::{BY_CLUSTER, ORDER, Start, endpoints};
use crate::value::{Text, Timestamp, form};
use bronzeward_words::Encoding;
use bronzeward_words::Platform;
use bronzeward_words::id::{
    ActId, ClusterId, DraftId, FragmentRevisionId, HeadId, MachineId, ObservationId, OperationId,
    ReleaseId, RevisionId,
};

/// The build that composed a configuration; of a whole release, the newest of its machines'.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Renderer {
    pub contract: Contract,
    pub machinery_version: String,
    pub machinery_checksum: String,
    pub kubernetes_version: String,
}

/// A head and the revision the release left it at; null: removed.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ReleaseSource {
    pub kind: HeadKind,
    pub head: HeadId,
    pub revision: Option<RevisionId>,
    pub head_revision: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ReleaseMachine {
    pub machine: MachineId,
    pub mode: Platform,
    pub publication_observation: ObservationId,
    /// False for a machine whose node did not answer the publication. Its configuration is for the
    /// Talos minor that it last ran, and nothing is sent before it was read.
    #[serde(default = "yes")]
    pub observed: bool,
    /// Of the Talos minor that the machine runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub renderer: Option<Renderer>,
    /// The path of the review route.
    pub review: String,
}

fn yes() -> bool {
    true
}

/// A machine that the release does not cover: no renderer worker was for the Talos minor that it
/// runs. Its configuration stays that of an earlier release.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct LeftOut {
    pub machine: MachineId,
    /// As `v1.14`.
    pub minor: String,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Release {
    pub id: ReleaseId,
    pub cluster: ClusterId,
    pub draft: DraftId,
    pub draft_revision: u64,
    pub operation: OperationId,
    pub published_by: Acting,
    pub published_at: Timestamp,
    pub renderer: Renderer,
    pub sources: Vec<ReleaseSource>,
    pub machines: Vec<ReleaseMachine>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<LeftOut>,
}

/// Where a reference stood. `digest` is the SHA-256 of the stored sanitized text.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ProvenanceSource {
    pub revision: RevisionId,
    pub digest: String,
    pub path: String,
    pub occurrence: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Overriding {
    pub revision: FragmentRevisionId,
    pub digest: String,
}

/// One occurrence of a reference; exactly one of `output` and `overriddenBy`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Provenance {
    pub reference: String,
    pub version: u64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encoding: Option<Encoding>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub member: Option<u64>,
    pub source: ProvenanceSource,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub overridden_by: Option<Overriding>,
}

/// The redacted configuration, null with a notice where it could not be redacted.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ReleaseReview {
    pub release: ReleaseId,
    pub machine: MachineId,
    pub mode: Platform,
    pub configuration: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice: Option<String>,
    pub provenance: Vec<Provenance>,
}

/// Lets the rest of a release go on. `operation` is the failure that was looked at: after
/// another one nothing goes on.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ContinueRelease {
    pub operation: OperationId,
    pub reason: Text<form::Reason>,
}

impl Checked for ContinueRelease {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ReleaseContinuation {
    pub release: ReleaseId,
    pub operation: OperationId,
    /// Whose operation failed; its timeline has the entry.
    pub machine: MachineId,
    pub by: Acting,
    pub reason: String,
    pub act: ActId,
    pub at: Timestamp,
}

endpoints! { routes:
    ListReleases = Get "/api/v1/releases" -> 200 Page<Release>, paged(&[BY_CLUSTER, ORDER]);

    ReadRelease { release: ReleaseId } = Get "/api/v1/releases/{release}" -> 200 Release;

    /// One machine's redacted configuration in a release.
    ReadReleaseReview { release: ReleaseId, machine: MachineId }
        = Get "/api/v1/releases/{release}/machines/{machine}/review" -> 200 ReleaseReview;

    /// Lets the rest of a release go on after an operation of it has failed.
    ContinueRelease { release: ReleaseId }
        = Post "/api/v1/releases/{release}/continuations" (ContinueRelease)
        -> 201 ReleaseContinuation,
        does(Action::RELEASE_CONTINUED), start(Start::Normal);
}

//! Machines, their Talos endpoint, freezes and observations.

use bronzeward_words::Platform;
use bronzeward_words::Purpose;
use bronzeward_words::{Action, AppliedSource};
use bronzeward_words::{DriftCause, PlanKind};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::{Acting, Page};
use crate::bodies::drift::KubernetesUpgrade;
use crate::bodies::plan::WaitingFor;
use crate::bodies::timeline::TimelinePage;
use crate::json::{BodyError, Checked};
use crate::routes::{BY_CLUSTER, ORDER, Parameter, Start, endpoints};
use crate::value::{Text, Timestamp, form};
use bronzeward_words::id::{
    ActId, ClusterId, DraftId, MachineId, ObservationId, OperationId, PlanId, ReleaseId,
};

/// Exactly one of `smbiosUuid` and `talosNodeId` is the machine's key.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CreateMachine {
    pub cluster: ClusterId,
    /// Without one the machine gets its node's host name when the node is first read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Text<form::MachineName>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub smbios_uuid: Option<Text<form::SmbiosUuid>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub talos_node_id: Option<Text<form::TalosNodeId>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub serial: Option<Text<form::Serial>>,
    pub platform: Platform,
    pub talos_endpoint: Text<form::TalosEndpoint>,
    /// Whether the node is dialled itself, and not called through its cluster's Talos endpoints.
    /// By default it is, unless the cluster has `talosEndpoints`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub direct: Option<bool>,
}

impl Checked for CreateMachine {
    fn check(&self) -> Result<(), BodyError> {
        match (&self.smbios_uuid, &self.talos_node_id) {
            (Some(_), None) | (None, Some(_)) => Ok(()),
            (Some(_), Some(_)) | (None, None) => Err(BodyError::new("", "one-identity-key")),
        }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ReplaceTalosEndpoint {
    pub talos_endpoint: Text<form::TalosEndpoint>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Text<form::Reason>>,
    /// Whether the node is dialled itself; by default as before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub direct: Option<bool>,
}

impl Checked for ReplaceTalosEndpoint {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReplaceMachineName {
    pub name: Text<form::MachineName>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Text<form::Reason>>,
}

impl Checked for ReplaceMachineName {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Hardware {
    pub smbios_uuid: Option<String>,
    pub talos_node_id: Option<String>,
    pub serial: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Applied {
    pub release: ReleaseId,
    pub source: AppliedSource,
    /// The reading that shows the machine installed again since: nothing is sent until an adoption.
    #[serde(rename = "closedBy", default, skip_serializing_if = "Option::is_none")]
    pub closed_by: Option<ObservationId>,
}

/// The latest observation that read a configuration, and the release among Applied
/// and Desired whose artifact it matched.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Observed {
    pub observation: ObservationId,
    pub release: Option<ReleaseId>,
    /// The text meant what Applied did, in another spelling. That is no drift.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text_differs: Option<bool>,
    pub at: Timestamp,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct OpenDrift {
    pub revision: u64,
    pub observation: ObservationId,
    pub last_observation: ObservationId,
    pub late_landing: Option<OperationId>,
    /// Absent until the text that was last read has been compared with Applied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<DriftCause>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kubernetes: Option<KubernetesUpgrade>,
    /// The kind of plan to end the drift with, where its cause says so.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recommended: Option<PlanKind>,
}

/// The recovery state of a machine's scope.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum ScopeState {
    Normal,
    PreRestoreUnaccounted,
    Unresolved,
    Blocked,
    Ready,
    Released,
}

/// The freeze in force.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct MachineFreeze {
    pub act: ActId,
    pub by: Acting,
    pub at: Timestamp,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Machine {
    pub id: MachineId,
    pub cluster: ClusterId,
    /// Unique among the machines of its cluster that are not decommissioned.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub hardware: Hardware,
    pub platform: Platform,
    pub talos_endpoint: String,
    /// Whether the node is dialled itself, and not called through its cluster's Talos endpoints.
    #[serde(default = "as_before_forwarding")]
    pub direct: bool,
    /// When a reading last showed this machine.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_read_at: Option<Timestamp>,
    pub desired: Option<ReleaseId>,
    pub applied: Option<Applied>,
    pub observed: Option<Observed>,
    pub pending_convergence: bool,
    pub frozen: bool,
    /// Who froze the machine, and why.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub freeze: Option<MachineFreeze>,
    /// What holds the machine back, whatever is planned for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_for: Option<WaitingFor>,
    pub scope_state: ScopeState,
    pub open_drift: Option<OpenDrift>,
    pub created_at: Timestamp,
}

/// Answers that earlier versions stored are replayed as they are.
const fn as_before_forwarding() -> bool {
    true
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Freeze {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Text<form::Reason>>,
}

impl Checked for Freeze {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Unfreeze {
    pub reason: Text<form::Reason>,
}

impl Checked for Unfreeze {}

/// The fact a freeze or an unfreeze recorded.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct FreezeFact {
    pub id: String,
    pub machine: MachineId,
    pub by: Acting,
    pub at: Timestamp,
    pub reason: Option<String>,
}

/// Writes a machine off that can never be observed again. Its records stay.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DecommissionMachine {
    pub reason: Text<form::Reason>,
    /// The machine of the same cluster that takes its place.
    #[serde(
        rename = "replacedBy",
        default,
        skip_serializing_if = "Option::is_none"
    )]
    pub replaced_by: Option<MachineId>,
}

impl Checked for DecommissionMachine {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Decommission {
    pub machine: MachineId,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaced_by: Option<MachineId>,
    /// The draft that gives that machine the assignment, if there was one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draft: Option<DraftId>,
    pub by: Acting,
    pub reason: String,
    pub act: ActId,
    pub at: Timestamp,
}

/// The identity of the Talos access version used; never its path or value.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AccessVersion {
    pub version: u64,
    pub created_time: String,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ObservedIdentity {
    pub smbios_uuid: Option<String>,
    pub talos_node_id: Option<String>,
    pub talos_cluster_id: Option<String>,
}

/// The node's own version of its configuration resource; it restarts at 1 on reboot.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ResourceVersion {
    pub version: String,
    pub created: Timestamp,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Health {
    pub stage: String,
    pub ready: bool,
}

/// What a control plane said of its cluster's etcd.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Etcd {
    /// Their identifiers, as `talosctl etcd members` prints them.
    pub members: Vec<String>,
    pub learner: bool,
    pub alarm: bool,
}

/// A value that could not be read, and a code that says why.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Unread {
    pub what: String,
    pub code: String,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Observation {
    pub id: ObservationId,
    pub machine: MachineId,
    pub purpose: Purpose,
    pub basis: u64,
    pub revision: u64,
    pub started_at: Timestamp,
    pub at: Timestamp,
    pub endpoint: String,
    /// The server that read the machine, by the name that its configuration gives it.
    pub controller: String,
    pub plan: Option<PlanId>,
    pub operation: Option<OperationId>,
    pub publication_generation: Option<u64>,
    pub access: Option<AccessVersion>,
    pub identity: Option<ObservedIdentity>,
    pub running_version: Option<String>,
    pub configuration_read: bool,
    pub resource: Option<ResourceVersion>,
    pub health: Option<Health>,
    /// Read around a change of a control plane.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub etcd: Option<Etcd>,
    pub unread: Vec<Unread>,
}

endpoints! { routes:
    ListMachines = Get "/api/v1/machines" -> 200 Page<Machine>,
        paged(&[BY_CLUSTER, Parameter::MachineName("name"), Parameter::Time("notReadSince"), ORDER]);

    ReadMachine { machine: MachineId } = Get "/api/v1/machines/{machine}" -> 200 Machine;

    ListObservations { machine: MachineId }
        = Get "/api/v1/machines/{machine}/observations" -> 200 Page<Observation>, paged(&[ORDER]);

    /// A machine's timeline, with the cursor of its newest entry.
    ReadTimeline { machine: MachineId }
        = Get "/api/v1/machines/{machine}/timeline" -> 200 TimelinePage, paged(&[ORDER]);

    CreateMachine = Post "/api/v1/machines" (CreateMachine) -> 201 Machine,
        does(Action::MACHINE_CREATED), located;

    ReplaceTalosEndpoint { machine: MachineId }
        = Post "/api/v1/machines/{machine}/talos-endpoints" (ReplaceTalosEndpoint) -> 201 Machine,
        does(Action::ENDPOINT_CHANGED), located;

    ReplaceMachineName { machine: MachineId }
        = Post "/api/v1/machines/{machine}/names" (ReplaceMachineName) -> 201 Machine,
        does(Action::MACHINE_RENAMED), located;

    /// Nothing new is sent to the machine until it is unfrozen.
    FreezeMachine { machine: MachineId }
        = Post "/api/v1/machines/{machine}/freezes" (Freeze) -> 201 FreezeFact,
        does(Action::MACHINE_FROZEN);

    UnfreezeMachine { machine: MachineId }
        = Post "/api/v1/machines/{machine}/unfreezes" (Unfreeze) -> 201 FreezeFact,
        does(Action::MACHINE_UNFROZEN), start(Start::Normal);

    /// Writes a machine off that is gone.
    DecommissionMachine { machine: MachineId }
        = Post "/api/v1/machines/{machine}/decommissions" (DecommissionMachine) -> 201 Decommission,
        does(Action::MACHINE_DECOMMISSIONED);
}

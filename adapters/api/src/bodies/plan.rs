//! Plans and their cancellation.

use bronzeward_words::PlanState;
use bronzeward_words::{Action, PlanKind, PreflightCause};
pub use bronzeward_words::{PlanMode, WaitingCondition};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::cluster::Contract;
use crate::bodies::common::{Acting, Page};
use crate::bodies::drift::DriftWarning;
use crate::json::{BodyError, Checked};
use crate::routes::{BY_CLUSTER, BY_MACHINE, BY_RELEASE, ORDER, Parameter, Start, endpoints};
use crate::value::{Text, Timestamp, Whole, form};
use bronzeward_words::Platform;
use bronzeward_words::id::{
    ActId, ApprovalId, AssignmentRevisionId, ClusterId, EpochId, ImportBaseRevisionId, MachineId,
    OperationId, PlanId, PrincipalId, ReleaseId,
};
use bronzeward_words::{Layer, Role};

/// A duration of a plan in whole seconds, up to seven days.
pub type PlanSeconds = Whole<1, 604800>;
pub type PlanAttempts = Whole<1, 10>;

/// A value left out is the deployment's default. An adopt plan takes no mode,
/// deadline or attempt limit.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend(
    "if" = {"properties": {"operation": {"const": "apply-config"}}},
    "then" = {"required": ["mode"], "properties": {"mode": {"type": "string"}}},
))]
pub struct CreatePlan {
    pub release_id: ReleaseId,
    pub machine: MachineId,
    pub operation: PlanKind,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<PlanMode>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_in_seconds: Option<PlanSeconds>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_observation_age_seconds: Option<PlanSeconds>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check_validity_seconds: Option<PlanSeconds>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transport_deadline_seconds: Option<PlanSeconds>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verification_deadline_seconds: Option<PlanSeconds>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_attempts: Option<PlanAttempts>,
    /// Of the mode `try`: after how long the node takes back what was not confirmed; 180 by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub try_timeout_seconds: Option<PlanSeconds>,
    /// Changes a control plane even where etcd has two members, and so stops without either.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_two_etcd_members: Option<bool>,
}

impl Checked for CreatePlan {
    fn check(&self) -> Result<(), BodyError> {
        if self.try_timeout_seconds.is_some() && self.mode != Some(PlanMode::Try) {
            return Err(BodyError::new("/tryTimeoutSeconds", "only-of-mode-try"));
        }
        match self.operation {
            PlanKind::ApplyConfig if self.mode.is_none() => {
                Err(BodyError::new("/mode", "missing-member"))
            }
            PlanKind::ApplyConfig => Ok(()),
            PlanKind::Adopt => {
                let sent = [
                    (self.mode.is_some(), "/mode"),
                    (
                        self.transport_deadline_seconds.is_some(),
                        "/transportDeadlineSeconds",
                    ),
                    (
                        self.verification_deadline_seconds.is_some(),
                        "/verificationDeadlineSeconds",
                    ),
                    (self.max_attempts.is_some(), "/maxAttempts"),
                    (
                        self.allow_two_etcd_members.is_some(),
                        "/allowTwoEtcdMembers",
                    ),
                ];
                match sent.iter().find(|(sent, _)| *sent) {
                    Some((_, pointer)) => Err(BodyError::new(*pointer, "not-of-an-adopt-plan")),
                    None => Ok(()),
                }
            }
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ApprovalPolicy {
    OneApprover,
}

/// From what the machine runs to the plan's release; `unified` or `withheld: true`. `from` is
/// Applied's release, null in an adopt plan.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PlanDiff {
    pub from: Option<ReleaseId>,
    pub to: ReleaseId,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unified: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub withheld: Option<bool>,
    /// The machine's file is also written anew: its form changes, beside what the diff shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rewritten: Option<bool>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ChangeSourceKind {
    Fragment,
    ImportBase,
    Profile,
    Assignment,
}

/// The source that, taken back, takes the change back. A profile or an assignment is named
/// where it no longer selects the fragment that had set the value.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ChangeSource {
    pub kind: ChangeSourceKind,
    pub name: Option<String>,
    pub layer: Option<Layer>,
    pub revision: Option<String>,
}

/// What a change does on the running machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ChangeEffect {
    Live,
    Restart,
    Reboot,
    Refused,
}

/// One leaf that changes. `was` and `now` are null where it is absent; a withheld value has
/// a token in its place, and differs where it stands here.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PlanChange {
    pub path: String,
    /// `v1alpha1`, or a kind with its name.
    pub document: String,
    pub was: Option<String>,
    pub now: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub was_withheld: Option<bool>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub now_withheld: Option<bool>,
    pub source: Option<ChangeSource>,
    pub effect: ChangeEffect,
    /// Of `restart`: the service.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
}

/// The paths that want a reboot. Talos takes `required` ones in the mode `staged` only;
/// `later` ones it takes at once and follows after its next reboot.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PlanReboot {
    pub required: Vec<String>,
    pub later: Vec<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AdoptBaseline {
    pub import_base_revision: ImportBaseRevisionId,
    pub pending_convergence: bool,
}

/// The validation by the publication that compiled this configuration, which may be an earlier one.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Validation {
    pub result: String,
    pub at: Timestamp,
    pub contract: Contract,
    pub kubernetes_version: String,
    pub machinery_version: String,
    pub platform_mode: Platform,
}

/// Never available: the API holds no Talos credential.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct DryRun {
    pub available: bool,
    pub reason: String,
}

/// `baseline` is an adopt plan's. Plans made by earlier versions have no `changes`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PlanEvidence {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub diff: Option<PlanDiff>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub baseline: Option<AdoptBaseline>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub changes: Option<Vec<PlanChange>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reboot: Option<PlanReboot>,
    /// `staged` where a change wants a reboot, else `try` where one could cut the node off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub suggested_mode: Option<PlanMode>,
    /// The machine shows a configuration that nobody has seen, and the plan overwrites it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unseen_overwrite: Option<bool>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub drift_warning: Option<DriftWarning>,
    pub validation: Validation,
    pub dry_run: DryRun,
}

/// What a plan or a machine waits for.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct WaitingFor {
    pub condition: WaitingCondition,
    pub since: Timestamp,
    /// The record that the condition is about: an act, an approval, an epoch, a machine, an
    /// observation, an operation, a plan or a release.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// The same, where it is an operation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operation: Option<OperationId>,
    /// Who ends it; nobody has to where none is named.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role: Option<Role>,
    /// Of `control-plane-health`: what the machine in `record` showed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub why: Option<PreflightCause>,
}

/// Why a revoked adopt plan was refused for good, and what to do. No value is in it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PlanRefusal {
    pub at: Timestamp,
    pub detail: String,
    /// The places of the import at which the machine has something else.
    pub paths: Vec<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Plan {
    pub id: PlanId,
    pub revision: u64,
    pub state: PlanState,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_for: Option<WaitingFor>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<PlanRefusal>,
    pub committed_operation: Option<OperationId>,
    pub release: ReleaseId,
    pub machine: MachineId,
    pub cluster: ClusterId,
    pub operation: PlanKind,
    pub mode: Option<PlanMode>,
    pub approval: Option<ApprovalId>,
    pub assignment_revision: Option<AssignmentRevisionId>,
    pub desired_release: Option<ReleaseId>,
    pub baseline_revision: Option<u64>,
    /// The opening entry's revision of the drift record the plan binds.
    pub drift_record: Option<u64>,
    pub route: String,
    pub rollout_limit: u64,
    pub approval_policy: ApprovalPolicy,
    pub epoch: EpochId,
    pub timeline_revision: u64,
    pub max_observation_age_seconds: u64,
    pub check_validity_seconds: u64,
    pub transport_deadline_seconds: Option<u64>,
    pub verification_deadline_seconds: Option<u64>,
    pub max_attempts: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub try_timeout_seconds: Option<u64>,
    /// Stands in plans that send to a control plane, and in no others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_two_etcd_members: Option<bool>,
    pub evidence: PlanEvidence,
    pub created_by: Acting,
    pub created_at: Timestamp,
    pub expires_at: Timestamp,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CancelPlan {
    pub reason: Text<form::Reason>,
}

impl Checked for CancelPlan {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PlanCancellation {
    pub plan: PlanId,
    pub machine: MachineId,
    pub cancelled_by: PrincipalId,
    pub role: Role,
    pub reason: String,
    pub act: ActId,
    pub epoch: EpochId,
    pub at: Timestamp,
}

endpoints! { routes:
    ListPlans = Get "/api/v1/plans" -> 200 Page<Plan>, paged(&[
        Parameter::OneOf("state", PlanState::WORDS), BY_MACHINE, BY_CLUSTER, BY_RELEASE, ORDER
    ]);

    ReadPlan { plan: PlanId } = Get "/api/v1/plans/{plan}" -> 200 Plan;

    CreatePlan = Post "/api/v1/plans" (CreatePlan) -> 201 Plan,
        does(Action::PLAN_CREATED), located, start(Start::Normal);

    CancelPlan { plan: PlanId }
        = Post "/api/v1/plans/{plan}/cancellations" (CancelPlan) -> 200 PlanCancellation,
        does(Action::PLAN_CANCELLED);
}

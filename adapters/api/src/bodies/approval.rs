//! Approvals and their revocation.

use bronzeward_words::{Action, SelfApprovalReason};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::{Acting, Nothing};
use crate::bodies::plan::PlanReboot;
use crate::json::Checked;
use crate::routes::{Start, endpoints};
use crate::value::{Text, Timestamp, form};
use bronzeward_words::Role;
use bronzeward_words::id::{ActId, ApprovalId, EpochId, MachineId, PlanId, PrincipalId};

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct SelfApproval {
    pub marked: bool,
    pub reasons: Vec<SelfApprovalReason>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Approval {
    pub id: ApprovalId,
    pub plan: PlanId,
    pub approver: Acting,
    pub epoch: EpochId,
    pub self_approval: SelfApproval,
    pub unseen_overwrite: bool,
    /// What of the approved plan wants a reboot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reboot: Option<PlanReboot>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RevokeApproval {
    pub reason: Text<form::Reason>,
}

impl Checked for RevokeApproval {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ApprovalRevocation {
    pub approval: ApprovalId,
    pub plan: PlanId,
    pub machine: MachineId,
    pub revoked_by: PrincipalId,
    pub role: Role,
    pub reason: String,
    pub act: ActId,
    pub epoch: EpochId,
    pub at: Timestamp,
}

endpoints! { routes:
    ReadApproval { approval: ApprovalId } = Get "/api/v1/approvals/{approval}" -> 200 Approval;

    ApprovePlan { plan: PlanId } = Post "/api/v1/plans/{plan}/approvals" (Nothing) -> 201 Approval,
        does(Action::PLAN_APPROVED), located, start(Start::Normal);

    RevokeApproval { approval: ApprovalId }
        = Post "/api/v1/approvals/{approval}/revocations" (RevokeApproval)
        -> 201 ApprovalRevocation,
        does(Action::APPROVAL_REVOKED);
}

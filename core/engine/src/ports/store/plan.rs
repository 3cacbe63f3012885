//! Plans, their approvals, and what both rest on.
//!
//! A binding and an approval never change; a plan's state is the one mutable row. How a plan reads
//! at a time is in core's `plan`.

use std::collections::BTreeMap;
use std::sync::Arc;

use bronzeward_core::plan::{
    AnyPlan, Approval, Approved, Binding, Cancelled, Committed, Expired, Plan, Proposed, Revoked,
    RevokedBy,
};
use bronzeward_core::principal::Signed;
use bronzeward_core::principal::authority::Contained;
use bronzeward_core::problem::Member;
use bronzeward_core::release::RendererRecord;
use bronzeward_core::revision::{Revision, TimelineRevision};
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{
    ActId, ApprovalId, AssignmentId, ClusterId, DraftId, ImportBaseRevisionId, MachineId,
    OperationId, PlanId, PrincipalId, ReleaseId,
};

use crate::ports::store::{Find, Insert, List, Lock, Read, Reply, Save};
use crate::rows::{ApprovalRow, PlanStateRow};

pub use bronzeward_core::plan::ReleaseMachineFacts;

/// What planning reads of a release; releases are immutable, so no lock is taken.
#[derive(Clone, Debug)]
pub struct PlannedRelease {
    pub id: ReleaseId,
    pub cluster: bronzeward_words::id::ClusterId,
    pub renderer: RendererRecord,
    /// None where the release does not cover the machine.
    pub machine: Option<PlannedMachine>,
}

/// A release's record of one machine.
#[derive(Clone, Debug)]
pub struct PlannedMachine {
    pub facts: ReleaseMachineFacts,
    /// The head it was compiled from, whether or not it then had a revision.
    pub assignment_head: Option<AssignmentId>,
    pub platform: String,
    pub validation: String,
    pub validated_at: DbTime,
    /// The redacted whole configuration; none where review data was withheld.
    pub review: Option<String>,
}

/// A plan as stored. `approval` is the state row's, which a revoked or expired plan keeps.
#[derive(Clone, Debug)]
pub struct PlanRow {
    pub plan: AnyPlan,
    pub approval: Option<ApprovalId>,
    /// When the identity of that approval was revoked.
    pub approver_revoked_at: Option<DbTime>,
    /// The plan-time evidence in the API's spelling; it holds no digest.
    pub evidence: Member,
}

/// What an approval's mark is derived from.
#[derive(Clone, Debug)]
pub struct ReleaseOrigins {
    pub publisher: PrincipalId,
    pub draft: DraftId,
    pub contained: Vec<Contained>,
}

/// Which plans a list holds, as they are stored; how they read is decided after.
#[derive(Clone, Debug, Default)]
pub struct PlanFilter {
    pub machine: Option<MachineId>,
    pub cluster: Option<ClusterId>,
    pub release: Option<ReleaseId>,
    /// Stored states that may read as the one asked for; empty for any.
    pub states: Vec<&'static str>,
}

pub struct OriginsOf(pub ReleaseId);

pub trait PlanReads:
    Read<PlanId, PlanRow>
    + Read<MachineOfPlan, MachineId>
    + Find<ApprovedAt, PlanRow>
    + List<PlanFilter, PlanId, PlanRow>
    + Read<ApprovalId, Approval>
    + Read<OriginsOf, ReleaseOrigins>
{
    /// A release as planning needs it, with its record of `machine`.
    fn planned_release(
        &mut self,
        release: ReleaseId,
        machine: MachineId,
    ) -> impl Reply<Option<PlannedRelease>>;

    /// The plans an identity approved that are approved and unexpired at `at`, or
    /// committed to an operation that is not terminal, by machine.
    fn live_plans_approved_by(
        &mut self,
        approver: PrincipalId,
        at: DbTime,
    ) -> impl Reply<BTreeMap<MachineId, Vec<PlanId>>>;
}

/// An approval's revocation; the plan's state is saved beside it where it moves.
/// `Unique("approval_revocation_pkey")` for a second one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewApprovalRevocation {
    pub approval: ApprovalId,
    pub plan: PlanId,
    pub machine: MachineId,
    /// Of its timeline entry.
    pub revision: TimelineRevision,
    pub by: Signed,
    pub reason: String,
    pub epoch: bronzeward_words::id::EpochId,
    pub act: ActId,
    pub at: DbTime,
}

/// A plan's cancellation. By it a committed plan reads as cancelled; another's state is saved
/// beside it. `Unique("plan_cancellation_pkey")` for a second one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewCancellation {
    pub plan: PlanId,
    pub machine: MachineId,
    /// Of its timeline entry.
    pub revision: TimelineRevision,
    pub by: Signed,
    pub reason: String,
    pub epoch: bronzeward_words::id::EpochId,
    pub act: ActId,
    pub at: DbTime,
}

/// The machine that a plan is for. It never changes, so that it can be locked next.
pub struct MachineOfPlan(pub PlanId);

/// The plans stored as approved that have not expired at this time.
pub struct ApprovedAt(pub DbTime);

/// A plan as it was made; its state begins as `proposed` at revision 1.
#[derive(Clone, Debug)]
pub struct PlanRecord {
    pub binding: Arc<Binding>,
    /// The one that the release was compiled from for the machine.
    pub import_base: ImportBaseRevisionId,
    pub evidence: Member,
    pub act: ActId,
}

/// `Unique("approval_plan_epoch_key")` for a second approval of a plan in one epoch.
#[derive(Clone, Debug)]
pub struct ApprovalRecord {
    pub approval: Approval,
    pub machine: MachineId,
    pub act: ActId,
}

/// A plan's next state.
pub struct PlanChange {
    pub state: &'static str,
    pub reason: Option<&'static str>,
    /// A revoked or expired plan keeps the approval that it had; a cancelled one loses it.
    pub approval: Option<Option<ApprovalId>>,
    pub operation: Option<OperationId>,
    pub revision: Revision,
}

impl PlanChange {
    pub fn to(plan: &AnyPlan) -> Self {
        let named = Some(plan.approval().map(|approval| approval.id));
        let (reason, approval, operation) = match plan {
            AnyPlan::Revoked(plan) => (Some(plan.state().by.as_str()), None, None),
            AnyPlan::Expired(_) => (None, None, None),
            AnyPlan::Committed(plan) => (None, named, Some(plan.state().operation)),
            AnyPlan::Proposed(_) | AnyPlan::Approved(_) | AnyPlan::Cancelled(_) => {
                (None, named, None)
            }
        };
        Self {
            state: plan.state_name(),
            reason,
            approval,
            operation,
            revision: plan.revision(),
        }
    }
}

impl PlanRow {
    /// From its rows; none for a combination that the schema does not have. `approval` is the one
    /// that the state names, with the time at which its approver was revoked.
    pub fn of(
        record: PlanRecord,
        state: &PlanStateRow,
        approval: Option<(Approval, Option<DbTime>)>,
        cancelled: bool,
    ) -> Option<Self> {
        let (binding, revision) = (record.binding, state.revision);
        let (approval, revoked_at) = approval.unzip();
        let plan = match (state.state.as_str(), approval) {
            ("proposed", None) => AnyPlan::Proposed(Plan::from_row(binding, revision, Proposed)),
            ("approved", Some(approval)) => {
                AnyPlan::Approved(Plan::from_row(binding, revision, Approved { approval }))
            }
            ("committed", Some(approval)) => {
                let committed = Committed {
                    operation: state.operation?,
                    approval,
                    cancelled,
                };
                AnyPlan::Committed(Plan::from_row(binding, revision, committed))
            }
            ("revoked", _) => {
                let by = RevokedBy::parse(state.reason.as_deref()?)?;
                AnyPlan::Revoked(Plan::from_row(binding, revision, Revoked { by }))
            }
            ("cancelled", None) => AnyPlan::Cancelled(Plan::from_row(binding, revision, Cancelled)),
            ("expired", _) => AnyPlan::Expired(Plan::from_row(binding, revision, Expired)),
            _ => return None,
        };
        Some(Self {
            plan,
            approval: state.approval,
            approver_revoked_at: revoked_at.flatten(),
            evidence: record.evidence,
        })
    }
}

pub trait PlanWrites:
    Lock<PlanId, PlanStateRow>
    + Insert<PlanRecord>
    + Save<PlanId, PlanChange>
    + Insert<NewCancellation>
    + Lock<ApprovalId, ApprovalRow>
    + Insert<ApprovalRecord>
    + Insert<NewApprovalRevocation>
{
}

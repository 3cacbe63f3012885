//! The rows of operations of every kind: how one begins, is found and changes.
//!
//! Every write is on a row held FOR UPDATE or inserted by the same transaction.

use bronzeward_core::fence::Fence;
use bronzeward_core::operation::{Common, OperationState};
use bronzeward_core::principal::Signed;
use bronzeward_core::problem::{Member, Problem};
use bronzeward_core::release::BoundDraft;
use bronzeward_core::revision::{Revision, TimelineRevision};
use bronzeward_core::time::DbTime;
use bronzeward_observed::decision::Run;
use bronzeward_words::OperationKind;
use bronzeward_words::id::{
    ClusterId, DraftId, EpochId, ImportBaseRevisionId, IngestionId, MachineId, OperationId, PlanId,
    ReleaseId,
};

use crate::ports::store::{Find, Insert, List, Lock, Read, Save};
use crate::rows::OperationRow;

/// A job to be recorded. Its first event is appended beside it.
#[derive(Clone, Debug)]
pub struct NewJob {
    pub id: OperationId,
    pub cluster: ClusterId,
    pub bound: BoundDraft,
    pub work: NewWork,
    pub by: Signed,
    pub epoch: EpochId,
}

/// What kind of job, with what only that kind has.
#[derive(Clone, Debug)]
pub enum NewWork {
    /// Queued; nobody owns it yet.
    Publish,
    /// Running under its staging claim's fence and lease.
    Ingest {
        machine: MachineId,
        claim: IngestionId,
        fence: Fence,
        lease_until: DbTime,
    },
}

#[derive(Clone, Debug)]
pub enum JobEnd {
    Published(ReleaseId),
    Ingested(ImportBaseRevisionId),
    /// The problem is stored as the operation's error.
    Failed(Problem),
}

/// What a list of operations holds; every given member must match.
#[derive(Clone, Debug, Default)]
pub struct OperationFilter {
    pub plan: Option<PlanId>,
    pub machine: Option<MachineId>,
    pub state: Option<String>,
    pub kind: Option<String>,
    pub cluster: Option<ClusterId>,
    /// Those that carry out a plan of the release.
    pub release: Option<ReleaseId>,
}

impl NewJob {
    /// `Unique("operation_active_ingest")` or `Unique("operation_active_publish")` refuses the row
    /// where the draft revision has an active job of that kind.
    pub fn row(&self, at: DbTime) -> OperationRow {
        let queued = OperationRow {
            draft: Some((self.bound.draft, self.bound.revision)),
            created_by: Some(self.by),
            ..OperationRow::queued(self.id, self.cluster, self.epoch, at)
        };
        match self.work.clone() {
            NewWork::Publish => queued,
            NewWork::Ingest {
                machine,
                claim,
                fence,
                lease_until,
            } => OperationRow {
                kind: OperationKind::Ingest,
                state: "running".to_owned(),
                machine: Some(machine),
                claim: Some(claim),
                fence: Some(fence),
                lease_until: Some(lease_until),
                ..queued
            },
        }
    }
}

impl OperationRow {
    /// The row with the fewest values: a publication that nobody owns.
    pub(super) fn queued(id: OperationId, cluster: ClusterId, epoch: EpochId, at: DbTime) -> Self {
        Self {
            id,
            kind: OperationKind::Publish,
            state: "queued".to_owned(),
            fence: None,
            lease_until: None,
            cluster,
            machine: None,
            plan: None,
            draft: None,
            claim: None,
            classified: None,
            last_event: 0,
            result_release: None,
            result_import_base: None,
            error: None,
            created_by: None,
            epoch,
            created_at: at,
        }
    }

    /// A commitment's. `Unique("operation_plan_key")`, `Unique("operation_scope_holder")` or
    /// `Unique("operation_rollout_holder")` refuses it where the check before it was dropped.
    pub fn committed(new: &Common, epoch: EpochId) -> Self {
        Self {
            kind: new.kind,
            state: OperationState::Committed.as_str().to_owned(),
            fence: Some(new.fence.clone()),
            lease_until: Some(new.lease_until),
            machine: Some(new.machine),
            plan: Some(new.plan),
            ..Self::queued(new.id, new.cluster, epoch, new.created_at)
        }
    }

    /// A run's, where its vertex is a machine or a cluster. It has no plan and no owner, and the
    /// indexes of scope and rollout refuse it as they do a commitment's. Whoever inserts it names
    /// the runner in `created_by`.
    pub fn of_run(run: &Run) -> Option<Self> {
        let subject = &run.terms.subject;
        Some(Self {
            kind: OperationKind::Action,
            state: run.operation_state().as_str().to_owned(),
            machine: subject.machine,
            ..Self::queued(run.id, subject.cluster?, run.epoch, run.taken_at)
        })
    }
}

/// What has one operation at most.
#[derive(Clone, Copy)]
pub enum OperationOf {
    Plan(PlanId),
    Claim(IngestionId),
    /// The machine's that is in a holding state and not retired.
    Scope(MachineId),
    /// The same, unless it is a run's.
    PlanOn(MachineId),
    /// The cluster's that is in a holding state and not retired.
    Rollout(ClusterId),
    /// The publication that is queued or runs, at any revision of the draft.
    Draft(DraftId),
    /// The oldest publication that is queued or whose lease has lapsed. It is locked and looked at
    /// again before it is claimed.
    Queue,
}

/// Operations that have not ended.
#[derive(Clone, Copy)]
pub enum Unended {
    /// Publications and ingestions.
    Jobs,
    /// The one ingestion that a draft revision may have.
    Ingestion(DraftId, Revision),
    /// Those of plans, unless their machine is retired.
    OfPlans,
    /// Those of any kind that hold a machine's scope or a cluster's rollout.
    Holding,
}

/// What a write changes of an operation; `None` stays as it is.
#[derive(Default)]
pub struct OperationChange {
    pub state: Option<&'static str>,
    pub fence: Option<Fence>,
    pub lease_until: Option<DbTime>,
    pub classified: Option<Option<(TimelineRevision, i64)>>,
    pub result: Option<(Option<ReleaseId>, Option<ImportBaseRevisionId>)>,
    pub error: Option<Option<Member>>,
}

impl OperationChange {
    pub fn extend(until: DbTime) -> Self {
        Self {
            lease_until: Some(until),
            ..Self::default()
        }
    }

    /// A job runs: it is claimed, extended, or follows its staging claim.
    pub fn own(fence: &Fence, until: DbTime) -> Self {
        Self {
            state: Some("running"),
            fence: Some(fence.clone()),
            ..Self::extend(until)
        }
    }

    /// A job ends. Its last event is appended beside it.
    pub fn finish(end: &JobEnd) -> Self {
        let (state, result, error) = match end {
            JobEnd::Published(release) => ("succeeded", (Some(*release), None), None),
            JobEnd::Ingested(base) => ("succeeded", (None, Some(*base)), None),
            JobEnd::Failed(why) => ("failed", (None, None), Some(why.to_member())),
        };
        Self {
            state: Some(state),
            result: Some(result),
            error: Some(error),
            ..Self::default()
        }
    }

    /// A plan's operation moves to a state; a classification does not survive that.
    pub fn to(state: OperationState) -> Self {
        Self {
            state: Some(state.as_str()),
            classified: Some(None),
            ..Self::default()
        }
    }

    /// An unresolved operation is safe to retry.
    pub fn classify(revision: TimelineRevision, fence: &Fence) -> Self {
        Self {
            classified: Some(Some((revision, fence.generation.0))),
            ..Self::default()
        }
    }

    pub fn take_over(fence: &Fence, until: DbTime) -> Self {
        Self {
            fence: Some(fence.clone()),
            lease_until: Some(until),
            ..Self::to(OperationState::Unresolved)
        }
    }
}

pub trait JobReads:
    Read<OperationId, OperationRow>
    + Read<OperationOf, OperationId>
    + Find<Unended, OperationRow>
    + List<OperationFilter, OperationId, OperationRow>
{
}

pub trait JobWrites:
    Lock<OperationId, OperationRow> + Insert<OperationRow> + Save<OperationId, OperationChange>
{
}

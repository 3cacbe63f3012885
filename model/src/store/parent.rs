//! Foreign keys: the row that one names must stand, and is locked FOR KEY SHARE.

use bronzeward_core::revision::TimelineRevision;
use bronzeward_engine::ports::store::LockMode;
use bronzeward_words::id::{
    ActId, ApprovalId, AttemptId, ClusterId, DraftId, HeadId, IngestionId, MachineId,
    ObservationId, OperationId, PreviewId, PrincipalId, ReleaseId,
};

use crate::pg::session::Session;
use crate::pg::{Eye, Relation, RowId, Tables};
use crate::store::kept::Out;

/// What a foreign key names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Parent {
    Null,
    /// A row that others lock too. Nobody locks the rows below.
    Locked(RowId),
    Cluster(ClusterId),
    Preview(PreviewId),
    Release(ReleaseId),
    MachineOfRelease((ReleaseId, MachineId)),
    Start(ObservationId),
    Observation(ObservationId),
    Attempt(AttemptId),
    Check(MachineId, TimelineRevision),
    Mark(MachineId, TimelineRevision),
    /// Looked for at the commit.
    Act(ActId),
}

macro_rules! parents {
    ($($id:ty: $parent:expr,)+) => {$(
        impl From<$id> for Parent {
            fn from(id: $id) -> Self {
                let parent: fn($id) -> Self = $parent;
                parent(id)
            }
        }
    )+};
}

parents! {
    PrincipalId: |id| Self::Locked((Relation::Principal, id.bits())),
    MachineId: |id| Self::Locked((Relation::Machine, id.bits())),
    DraftId: |id| Self::Locked((Relation::Draft, id.bits())),
    IngestionId: |id| Self::Locked((Relation::Claim, id.bits())),
    OperationId: |id| Self::Locked((Relation::Operation, id.bits())),
    ApprovalId: |id| Self::Locked((Relation::Approval, id.bits())),
    HeadId: |id| Self::Locked((Relation::Head, head_bits(&id))),
    ClusterId: Self::Cluster,
    PreviewId: Self::Preview,
    ReleaseId: Self::Release,
    (ReleaseId, MachineId): Self::MachineOfRelease,
    ObservationId: Self::Observation,
    AttemptId: Self::Attempt,
    ActId: Self::Act,
}

impl<P: Into<Parent>> From<Option<P>> for Parent {
    fn from(named: Option<P>) -> Self {
        named.map_or(Self::Null, P::into)
    }
}

/// A head's place among the locks.
pub(crate) fn head_bits(id: &HeadId) -> u128 {
    match id {
        HeadId::Assignment(id) => id.bits(),
        HeadId::Fragment(id) => id.bits(),
        HeadId::Profile(id) => id.bits(),
    }
}

impl Parent {
    fn stands(self, tables: &Tables, eye: Eye) -> bool {
        match self {
            Self::Null => true,
            Self::Locked(row) => tables.stands(eye, row),
            Self::Cluster(id) => tables.machine.clusters.get(eye, &id).is_some(),
            Self::Preview(id) => tables.preview.previews.get(eye, &id).is_some(),
            Self::Release(id) => tables.release.releases.get(eye, &id).is_some(),
            Self::MachineOfRelease(key) => tables.release.release_machines.get(eye, &key).is_some(),
            Self::Start(id) => tables.node_observation.starts.get(eye, &id).is_some(),
            Self::Observation(id) => tables.node_observation.observations.get(eye, &id).is_some(),
            Self::Attempt(id) => tables.operation.attempts.get(eye, &id).is_some(),
            Self::Check(of, at) => tables.operation.checks.get(eye, &(of, at.0)).is_some(),
            Self::Mark(of, at) => tables.recovery.scope_marks.get(eye, &(of, at.0)).is_some(),
            Self::Act(id) => tables.request.act_order.get(eye, &id).is_some(),
        }
    }
}

impl Session {
    /// Follows a foreign key, within a statement that has begun.
    pub(crate) async fn follow(&mut self, name: &'static str, parent: Parent) -> Out<()> {
        if let Parent::Act(_) = parent {
            let check =
                move |tables: &Tables, eye| parent.stands(tables, eye).then_some(()).ok_or(name);
            return self.write(|db, me, _| db.defer(me, check));
        }
        self.check(name, self.look(|tables, eye| parent.stands(tables, eye)))?;
        match parent {
            Parent::Locked((relation, bits)) => {
                self.lock_row(relation, bits, LockMode::KeyShare).await
            }
            _ => Ok(()),
        }
    }
}

//! The adoption record.

use std::sync::Arc;

use bronzeward_core::drift::Resolution;
use bronzeward_core::fence::Fence;
use bronzeward_core::operation::OperationState;
use bronzeward_core::plan::Binding;
use bronzeward_core::release::Applied;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_words::OperationKind;
use bronzeward_words::id::{ObservationId, OperationId};

use crate::ports::store::{DriftEnd, Insert};
use crate::rows::OperationRow;

/// An adoption to be recorded under its machine's lock: the operation, the record, Applied and
/// Desired, and the drift record closed. `Unique("operation_plan_key")` where the plan has an
/// operation.
#[derive(Clone, Debug)]
pub struct NewAdoption {
    pub operation: OperationId,
    /// The first ownership; the operation is created in `completed` and keeps it.
    pub fence: Fence,
    /// An adopt plan's.
    pub binding: Arc<Binding>,
    /// Of the adoption record's own timeline entry.
    pub revision: TimelineRevision,
    /// Desired becomes the plan's release, which may be another one.
    pub applied: Applied,
    pub observation: ObservationId,
    /// The bound drift record and the revision of the entry that closes it.
    pub closed: Option<(TimelineRevision, TimelineRevision)>,
    pub at: DbTime,
}

impl NewAdoption {
    pub fn operation_row(&self) -> OperationRow {
        let (bound, fence) = (&self.binding, &self.fence);
        OperationRow {
            kind: OperationKind::Adopt,
            state: OperationState::Completed.as_str().to_owned(),
            fence: Some(fence.clone()),
            machine: Some(bound.machine),
            plan: Some(bound.id),
            ..OperationRow::queued(self.operation, bound.cluster, fence.epoch, self.at)
        }
    }

    pub fn drift_end(&self) -> Option<DriftEnd> {
        self.closed.map(|(opened, revision)| DriftEnd {
            opened,
            resolution: Resolution::Adopted,
            revision,
            at: self.at,
        })
    }
}

pub trait AdoptionWrites: Insert<NewAdoption> {}

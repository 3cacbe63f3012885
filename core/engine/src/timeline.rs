//! What a process appends to a machine's timeline by itself.
//!
//! The entries of an act are appended by its frame, in `request/acting.rs`.

use bronzeward_core::principal::{By, Controller};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{EpochId, MachineId, PlanId};

use crate::ports::store::{NewEntry, StoreError, StoreTx};

/// Appends a machine's entries of one transaction.
pub(crate) struct Log<'a, T> {
    pub(crate) rows: &'a mut T,
    pub(crate) machine: MachineId,
    /// The plan on whose behalf they are written.
    pub(crate) plan: Option<PlanId>,
    pub(crate) by: By,
    pub(crate) epoch: EpochId,
    pub(crate) at: DbTime,
}

impl<'a, T: StoreTx> Log<'a, T> {
    /// Entries by a controller, in its epoch, of a machine that is held.
    pub(crate) fn new(rows: &'a mut T, machine: MachineId, by: &Controller, at: DbTime) -> Self {
        Self {
            rows,
            machine,
            plan: None,
            by: By::Controller(by.clone()),
            epoch: by.epoch,
            at,
        }
    }

    pub(crate) fn about(mut self, plan: impl Into<Option<PlanId>>) -> Self {
        self.plan = plan.into();
        self
    }

    pub(crate) async fn append(&mut self, data: &Data) -> Result<TimelineRevision, StoreError> {
        let mut entry = NewEntry::of(data, self.by.clone(), self.epoch, None, self.at);
        entry.plan = self.plan;
        self.rows.append_entry(self.machine, &entry).await
    }
}

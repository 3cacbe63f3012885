//! The adoption record: an operation created in `completed`, Applied and
//! Desired, the record, and the bound drift record closed.

use bronzeward_core::plan::Terms;
use bronzeward_engine::ports::store::{AdoptionWrites, Insert, NewAdoption, Set, StoreError};
use bronzeward_engine::rows::{AppliedRow, MachineStateRow};
use bronzeward_words::id::PlanId;

use crate::change::watched;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::store::kept::{Out, kept};

tables! {
    AdoptionTables in adoption {
        adoptions: PlanId => NewAdoption,
    }
}

watched!(NewAdoption, PlanId, Adoption);

kept!(NewAdoption as "adoption_record", |_: PlanId, row| {
    parents {
        observation_id: row.observation,
        operation_id: row.operation,
        machine_id: row.binding.machine,
    }
});

impl Insert<NewAdoption> for Session {
    async fn insert(&mut self, new: &NewAdoption) -> Out<()> {
        let bound = &new.binding;
        let Terms::Adopt(_) = bound.terms else {
            return Err(StoreError::Fault);
        };
        self.insert(&new.operation_row()).await?;
        self.add("insert adoption record", bound.id, new.clone())
            .await?;
        let desire = |row: &mut MachineStateRow| row.desired = Some(bound.release);
        self.update("adopt as desired", bound.machine, desire)
            .await?;
        let applied = AppliedRow::of(&new.applied, new.operation);
        self.set(bound.machine, applied).await?;
        match new.drift_end() {
            Some(end) => self.set(bound.machine, end).await,
            None => Ok(()),
        }
    }
}

impl AdoptionWrites for Session {}

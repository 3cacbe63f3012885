//! The adoption record: an operation created in `completed`, Applied and
//! Desired, the record, and the bound drift record closed.

use bronzeward_core::plan::Adopt;
use bronzeward_core::plan::Terms;
use bronzeward_engine::ports::store::{AdoptionWrites, Insert, NewAdoption, Set};
use bronzeward_engine::rows::AppliedRow;
use diesel::prelude::*;

use crate::convert::{Out, fault, one};
use crate::schema::machine_state;
use crate::store::PgTx;
use crate::stored::insert;
use crate::stored::raw::Encode;

impl Insert<NewAdoption> for PgTx {
    async fn insert(&mut self, new: &NewAdoption) -> Out<()> {
        let bound = &new.binding;
        let Terms::Adopt(Adopt { import_base, .. }) = bound.terms else {
            return Err(fault());
        };
        self.insert(&new.operation_row()).await?;
        insert!(self, adoption_record {
            plan_id: bound.id,
            operation_id: new.operation,
            machine_id: bound.machine,
            revision: new.revision,
            release_id: bound.release,
            import_base_revision_id: import_base,
            baseline_digest: new.applied.digest,
            observation_id: new.observation,
            (controller, epoch): (&new.fence.owner, new.fence.epoch),
            at: new.at,
        })?;
        let desired = diesel::update(machine_state::table.find(bound.machine.raw()))
            .set(machine_state::desired_release.eq(bound.release.raw()));
        one(self.execute(desired).await?)?;
        let applied = AppliedRow::of(&new.applied, new.operation);
        self.set(bound.machine, applied).await?;
        match new.drift_end() {
            Some(end) => self.set(bound.machine, end).await,
            None => Ok(()),
        }
    }
}

impl AdoptionWrites for PgTx {}

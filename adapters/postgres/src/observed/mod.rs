//! Observed state: its one row, and what its other tables share.

mod collection;
mod decision;
mod input;
mod modules;
mod run;

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_engine::ports::store::{
    DesiredIn, Find, Lock, LockMode, ObservedReads, ObservedState, ObservedWrites, Read, Set,
    TheObserved,
};
use bronzeward_observed::collection::Place;
use bronzeward_observed::decision::{Pause, Terms};
use bronzeward_observed::modules::{ModuleSet, Outline};
use bronzeward_observed::value::Value;
use bronzeward_observed::vertex::Properties;
use bronzeward_words::id::MachineId;
use bronzeward_words::observed::{Coverage, FailureCode};
use diesel::prelude::*;
use sha2::{Digest, Sha256};

use crate::convert::{Out, one};
use crate::load_locked;
use crate::schema::observed_state;
use crate::store::{Access, PgRows, PgTx};
use crate::stored::spelling::{documents, parts};
use crate::stored::{Assigned, Stored, stored};

impl<M: Access> ObservedReads for PgRows<M> {}

impl ObservedWrites for PgTx {}

/// What stands in an index for names that may be too long for one.
fn digest(names: &[&str]) -> Vec<u8> {
    let mut hash = Sha256::new();
    for name in names {
        hash.update((name.len() as u64).to_be_bytes());
        hash.update(name);
    }
    hash.finalize().to_vec()
}

documents!(
    ModuleSet,
    Outline,
    Terms,
    Properties,
    BTreeMap<String, Value>,
    BTreeMap<String, Coverage>,
    BTreeMap<String, FailureCode>,
    [String; 3],
);

parts!(Place {
    read_at: i64,
    sequence: i64
});

parts!(Pause { workspace: bool, actions: BTreeSet<String> });

stored!(ObservedState in observed_state {
    modules: modules_id,
    observation_revision,
    control_revision,
    pause: (paused, paused_actions),
    last_decision,
    decisions,
    latest_at,
});

impl<M: Access> Read<TheObserved, ObservedState> for PgRows<M> {
    async fn read(&mut self, _: TheObserved) -> Out<Option<ObservedState>> {
        self.row(observed_state::table.select(ObservedState::COLUMNS))
            .await
    }
}

impl Lock<TheObserved, ObservedState> for PgTx {
    async fn lock_rows(
        &mut self,
        keys: &BTreeSet<TheObserved>,
        mode: Option<LockMode>,
    ) -> Out<Vec<ObservedState>> {
        if keys.is_empty() {
            return Ok(Vec::new());
        }
        let query = observed_state::table.select(ObservedState::COLUMNS);
        load_locked!(self.rows, query, mode)
    }
}

impl Set<TheObserved, ObservedState> for PgTx {
    async fn set(&mut self, _: TheObserved, state: ObservedState) -> Out<()> {
        let update = diesel::update(observed_state::table).set(state.assigned());
        one(self.execute(update).await?)
    }
}

impl<M: Access> Find<DesiredIn, (MachineId, String)> for PgRows<M> {
    async fn find(&mut self, of: &DesiredIn) -> Out<Vec<(MachineId, String)>> {
        use crate::schema::release_machine::dsl;
        let query = dsl::release_machine
            .filter(dsl::release_id.eq(of.0.to_string()))
            .filter(dsl::desired.is_not_null())
            .order(dsl::machine_id)
            .select((dsl::machine_id, dsl::desired.assume_not_null()));
        self.rows(query).await
    }
}

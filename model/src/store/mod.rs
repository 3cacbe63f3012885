//! The store port on the simulated database, a file for each feature with its tables.
//!
//! Each call is the statements that the adapter sends for it: one scheduling point, then locks
//! in the adapter's order, unique indexes and foreign keys as the schema has them, and the effect.
//! What a write depends on comes in as a guard.

pub mod adoption;
pub mod continuation;
mod control_plane;
pub mod dependency;
pub mod draft;
pub mod drift;
pub mod freeze;
mod guard;
pub mod head;
mod head_writes;
pub mod ingestion;
pub mod job;
mod kept;
mod locks;
pub mod machine;
pub mod node_observation;
pub mod observed;
pub mod operation;
mod page;
mod parent;
pub mod plan;
pub mod preview;
pub mod principal;
pub mod recovery;
pub mod release;
mod release_check;
mod release_records;
pub mod request;
mod sighting;
mod standing;
mod statement;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
pub mod timeline;
pub mod token;

use bronzeward_core::recovery::Installation;
use bronzeward_engine::ports::store::{ObservedState, Snapshot, StoreReads, StoreTx, StoreWrites};
use bronzeward_words::id::EpochId;

use crate::pg::session::Session;
use crate::sched::ProcessId;
use crate::sim::State;
use crate::store::dependency::founded;
use crate::store::kept::Out;
use crate::store::request::CursorKey;

/// The bits of the identifier that sorts before every other: identifiers are in the order of
/// their text, where digits stand before letters (and the last place ends in two zeros).
pub(crate) const LEAST: u128 = {
    let (mut bits, mut place) = (0, 0);
    while place < 25 {
        bits = (bits << 5) | 26;
        place += 1;
    }
    (bits << 3) | (28 >> 2)
};

/// Leaves an empty database as `bronzeward migrate` does: the installation's row with its
/// first epoch, and the key that cursors are sealed with.
pub fn found(state: &mut State, epoch: EpochId, cursor_key: [u8; 32]) -> Out<()> {
    let now = state.sched.now();
    let db = &mut state.db;
    let id = db.begin(ProcessId::WORLD, now);
    let installation = Installation {
        epoch,
        recovery_mode: false,
    };
    db.put(id, |t| &mut t.request.installation, (), installation);
    let key = CursorKey(cursor_key);
    db.put(id, |t| &mut t.request.cursor_key, (), key);
    db.put(id, |t| &mut t.dependency.monitor, (), founded(now));
    db.put(id, |t| &mut t.observed.state, (), ObservedState::default());
    state.commit(id)
}

impl StoreReads for Session {}

impl StoreWrites for Session {}

impl Snapshot for Session {
    async fn close(self) {}
}

impl StoreTx for Session {
    /// Each call is carried out before it returns.
    async fn settle(&mut self) -> Out<()> {
        Ok(())
    }

    async fn commit(mut self) -> Out<()> {
        self.send_commit().await
    }

    async fn rollback(mut self) {
        self.send_rollback().await;
    }
}

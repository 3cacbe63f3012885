//! The store port on the simulated database, a family a file, as `adapters/postgres` has them.
//!
//! Each call is the statements that the adapter sends for it: one scheduling point, then locks
//! in the adapter's order, unique indexes and foreign keys as the schema has them, and the effect.
//! What a write depends on comes in as a guard.

pub mod authoring;
pub mod execution;
mod guard;
mod kept;
pub mod observed;
mod page;
mod parent;
mod statement;
#[cfg(test)]
mod testing;

use bronzeward_engine::ports::store::Snapshot;
use bronzeward_engine::ports::store::{StoreReads, StoreTx, StoreWrites};

use crate::pg::session::Session;
use crate::store::kept::Out;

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

#[cfg(test)]
mod tests {
    use bronzeward_words::id::MachineId;

    use super::LEAST;

    #[test]
    fn the_least_identifier_sorts_before_the_ends_of_the_numbers_and_their_middle() {
        let least = MachineId::from_bits(LEAST);
        for place in 0..128 {
            for bits in [1 << place, !(1 << place), u128::MAX << place, 0, u128::MAX] {
                assert!(MachineId::from_bits(bits) >= least);
            }
        }
    }
}

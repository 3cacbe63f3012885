//! Freezing and unfreezing a machine.

use bronzeward_engine::ports::store::{FreezeWrites, Frozen, Insert, NewFreeze, NewUnfreeze};
use bronzeward_engine::rows::MachineRow;
use bronzeward_words::id::MachineId;

use crate::pg::Row;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::store::kept::{Out, kept};

tables! {
    FreezeTables in freeze {
        freezes: (MachineId, i64) => Frozen,
    }
}

impl Row<(MachineId, i64)> for Frozen {}

kept!(Frozen as "scope_freeze", |_: (MachineId, i64), row| { parents { act_id: row.act } });

impl Insert<NewFreeze> for Session {
    async fn insert(&mut self, new: &NewFreeze) -> Out<()> {
        self.frozen(new.0, true).await
    }
}

impl Insert<NewUnfreeze> for Session {
    async fn insert(&mut self, new: &NewUnfreeze) -> Out<()> {
        self.frozen(new.0, false).await
    }
}

impl Session {
    async fn frozen(&mut self, fact: Frozen, to: bool) -> Out<()> {
        let key = (fact.machine, fact.revision.0);
        self.add("insert freeze fact", key, fact).await?;
        let next = |row: &mut MachineRow| row.frozen = to;
        self.update("set frozen", key.0, next).await.map(drop)
    }
}

impl FreezeWrites for Session {}

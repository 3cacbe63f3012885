//! A machine's freeze and its facts.

use bronzeward_engine::ports::store::{FreezeWrites, Insert, NewFreeze, NewUnfreeze};
use diesel::prelude::*;

use crate::convert::{Out, one};
use crate::store::PgTx;
use crate::stored::{fact, revise};

impl Insert<NewFreeze> for PgTx {
    async fn insert(&mut self, NewFreeze(new, reason): &NewFreeze) -> Out<()> {
        one(revise!(self, machine[new.machine] { frozen: true })?)?;
        fact!(self, new, scope_freeze {
            (machine_id, revision): (new.machine, new.revision),
            reason: reason,
        })
    }
}

impl Insert<NewUnfreeze> for PgTx {
    async fn insert(&mut self, NewUnfreeze(new, reason): &NewUnfreeze) -> Out<()> {
        one(revise!(self, machine[new.machine] { frozen: false })?)?;
        fact!(self, new, scope_unfreeze {
            (machine_id, revision): (new.machine, new.revision),
            reason: reason,
        })
    }
}

impl FreezeWrites for PgTx {}

//! How a transaction ends: by COMMIT, by ROLLBACK, or with its process.

use std::sync::Arc;

use bronzeward_engine::ports::store::StoreError;

use super::{Kind, Leaf, Link, Session, Wait, answered};

impl Session {
    /// COMMIT: its answer may be lost, whether it arrived or not.
    pub(crate) async fn send_commit(&mut self) -> Result<(), StoreError> {
        let id = self.id()?;
        if self.told {
            self.send_rollback().await;
            return Err(StoreError::Fault);
        }
        self.link = Link::Committing;
        answered(&self.sim).await;
        let sim = Arc::clone(&self.sim);
        let mut state = sim.state();
        state.trace(self.process, "commit");
        if !state.db.is_open(id) {
            self.link = Link::Ended;
            return Err(StoreError::CommitUnknown);
        }
        if state.loses_commit(self.process) {
            self.link = Link::Ended;
            let arrived = state.rng.bool();
            let late = state.rng.bool();
            state.end_transaction(id, arrived, late);
            return Err(StoreError::CommitUnknown);
        }
        self.link = Link::Ended;
        state.commit(id)
    }

    pub(crate) async fn send_rollback(&mut self) {
        let Ok(id) = self.id() else { return };
        Leaf::new(&self.sim, Wait::Point).await;
        if self.link == Link::Up {
            self.link = Link::Ended;
            let mut state = self.sim.state();
            state.trace(self.process, "rollback");
            state.end_transaction(id, false, false);
        }
    }
}

impl Drop for Session {
    /// A process that ends with a transaction open leaves the server to find out; a COMMIT on
    /// its way may arrive all the same.
    fn drop(&mut self) {
        let Kind::Transaction(id) = self.kind else {
            return;
        };
        let sim = Arc::clone(&self.sim);
        let mut state = sim.state();
        match self.link {
            Link::Ended | Link::Lost => {}
            Link::Up => {
                let late = state.rng.bool();
                state.end_transaction(id, false, late);
            }
            Link::Committing => {
                let (arrived, late) = (state.rng.bool(), state.rng.bool());
                state.end_transaction(id, arrived, late);
            }
        }
    }
}

//! Keeps the leases of operations that nobody works on: they wait for a person, or for the next
//! pass.
//!
//! A pass would do it too late: it reads first, for as long as there are plans.

use bronzeward_core::operation::OperationState;
use futures::future::join;

use super::Controller;
use crate::operation::lease::beat;
use crate::operation::scene::Owned;
use crate::ports::Timer;
use crate::ports::store::{Find, Snapshot, Store, StoreError, Unended};
use crate::rows::OperationRow;
use crate::world::World;

impl<W: World> Controller<W> {
    pub(crate) async fn keep_waiting(&self) {
        loop {
            // Counted from the beginning of a round, however long its statements take.
            let next = self.parts.timer.sleep(self.settings.heartbeat());
            join(next, self.keep_all()).await;
        }
    }

    async fn keep_all(&self) {
        if !self.executes() {
            return;
        }
        let Ok(waiting) = self.waiting().await else {
            tracing::warn!(
                event = "leases-unread",
                "leases to be extended could not be read"
            );
            return;
        };
        for owned in waiting {
            // One that is lost by now is somebody else's, and the next pass finds that.
            let _seen_by_the_pass = beat(&self.parts.db, &owned, self.settings.lease).await;
        }
    }

    async fn waiting(&self) -> Result<Vec<Owned>, StoreError> {
        let mut snapshot = self.parts.db.store().snapshot().await?;
        let open = snapshot.find(&Unended::OfPlans).await;
        snapshot.close().await;
        Ok(open?.iter().filter_map(|row| self.kept(row)).collect())
    }

    fn kept(&self, row: &OperationRow) -> Option<Owned> {
        match OperationState::parse(&row.state)? {
            OperationState::Committed
            | OperationState::Verifying
            | OperationState::Staged
            | OperationState::Unresolved => self.owned(row),
            // One whose answer could not be recorded is taken over once its lease has lapsed.
            OperationState::Sending
            | OperationState::Completed
            | OperationState::Rejected
            | OperationState::Failed
            | OperationState::Cancelled => None,
        }
    }

    /// The operation as this process works on it, where it is the owner.
    pub(crate) fn owned(&self, row: &OperationRow) -> Option<Owned> {
        let fence = row.fence.clone()?;
        let own = fence.owner == self.parts.db.process().owner;
        own.then_some(Owned {
            operation: row.id,
            plan: row.plan?,
            machine: row.machine?,
            cluster: row.cluster,
            fence,
        })
    }
}

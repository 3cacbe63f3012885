//! Says so when no process's monitor gets on.

use std::collections::BTreeSet;

use bronzeward_core::dependency::status::AlertKind;
use bronzeward_words::rules::Rule;

use super::Monitor;
use super::record::why;
use crate::ports::store::{
    AlertRow, DependencyAlert, DependencyReads, Insert, LockMode, MonitorStep, RequestReads, Set,
    Snapshot, Store, StoreError, TheMonitor,
};
use crate::tx::{Failure, Kind, lock_by, transact};
use crate::world::World;

impl<W: World> Monitor<W> {
    /// Raises an alert where nothing was recorded for too long; true where it did.
    pub async fn look(&self) -> bool {
        // Without a lock: whoever holds the monitor's row may be what stands still.
        match self.stands_still().await {
            Ok(true) => {}
            Ok(false) => return false,
            Err(_) => {
                tracing::warn!(
                    event = "dependency-watch-failed",
                    "whether the dependency monitor gets on could not be read"
                );
                return false;
            }
        }
        let told = self.tell_of_stall().await;
        if let Err(failure) = &told
            && !matches!(failure, Failure::Refused(()))
        {
            tracing::warn!(
                event = "dependency-stall-unrecorded",
                why = why(failure),
                "the dependency monitor stands still, and that could not be recorded"
            );
        }
        if told.is_ok() {
            self.log().await;
        }
        told.is_ok()
    }

    async fn stands_still(&self) -> Result<bool, StoreError> {
        let mut snapshot = self.db.store().snapshot().await?;
        let read = async {
            let now = snapshot.clock().await?;
            let progress = snapshot.monitor_progress().await?;
            Ok(progress.stalled(now, self.settings.bound()))
        }
        .await;
        snapshot.close().await;
        read
    }

    /// Another process may have told of it, or got on, since this one looked.
    async fn tell_of_stall(&self) -> Result<(), Failure<()>> {
        let ended = transact(self.db.store(), Kind::Job, async |tx| {
            let mode = lock_by(&self.db.rules(), Rule::MonitorLocked, LockMode::Update);
            let (tx, progress) = tx.lock_monitor(mode, self.holder()).await?;
            let (mut open, at) = tx.open_at().await?;
            if !progress.stalled(at, self.settings.bound()) {
                return Err(().into());
            }
            let rows = open.rows();
            let alert = DependencyAlert {
                row: AlertRow {
                    id: self.db.mint(),
                    kind: AlertKind::MonitorStalled,
                    subject: None,
                    epoch: rows.installation().await?.epoch,
                    at,
                },
                releases: BTreeSet::new(),
            };
            rows.insert(&alert).await?;
            rows.set(TheMonitor, MonitorStep::Stalled(at)).await?;
            open.done(())
        });
        ended.await.map(|_| ())
    }
}

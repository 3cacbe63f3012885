//! Writes a line for each alert, in the order of their numbers, at least once.
//!
//! A process that dies between an alert's commit and its line leaves both to the next one: the
//! database keeps the number of the last alert that has a line.

use super::Monitor;
use super::record::why;
use crate::ports::store::{DependencyReads, LockMode, MonitorStep, Set, TheMonitor};
use crate::ports::{Alert, AlertSink};
use crate::tx::{Failure, Kind, transact};
use crate::world::World;

impl<W: World> Monitor<W> {
    /// Writes the lines that are due, unless another process does.
    pub(super) async fn log(&self) {
        loop {
            match self.batch().await {
                Ok(true) => {}
                Ok(false) | Err(Failure::Refused(())) => return,
                Err(failure) => {
                    tracing::warn!(
                        event = "dependency-alerts-not-logged",
                        why = why(&failure),
                        "alerts may be logged again"
                    );
                    return;
                }
            }
        }
    }

    /// Some of them; true where more may follow. The lines are written under a lock that only
    /// loggers take, so that a slow log delays nobody else. Alerts are read without one: each
    /// took its number under the monitor's lock and kept that to its commit, so that whoever
    /// sees a number sees every earlier one.
    async fn batch(&self) -> Result<bool, Failure<()>> {
        let ended = transact(self.db.store(), Kind::Heartbeat, async |tx| {
            let most = self.holder();
            let (mut tx, taken) = tx.try_lock_alert_log(most).await?;
            if !taken {
                return Err(().into());
            }
            let logged = tx.peek().monitor_progress().await?.logged;
            let batch = self.settings.batch;
            let alerts = tx.peek().unlogged_alerts(logged, batch).await?;
            let Some(last) = alerts.last().map(|(number, _)| *number) else {
                return Err(().into());
            };
            let full = alerts.len() == usize::from(batch);
            for (_, alert) in alerts {
                self.alerts.raise(Alert::Dependency(Box::new(alert)));
            }
            let (tx, _) = tx.lock_monitor(LockMode::Update, most).await?;
            let mut open = tx.open();
            let step = MonitorStep::Logged(last);
            open.rows().set(TheMonitor, step).await?;
            open.done(full)
        });
        Ok(ended.await?.into_inner())
    }
}

//! The drift pass: which machines are due to be read, and one machine's reading.
//!
//! A pass of the controller takes a bounded number of them, the longest unread first. Any number
//! of controllers may do so: two that look at one moment may read a machine twice, which records
//! one reading more and changes nothing.

use bronzeward_core::drift::due;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_words::Purpose;
use bronzeward_words::id::{MachineId, ObservationId};

use crate::drift::alert;
use crate::node_observation::{Detected, Wanted};
use crate::operation::gather::not_observed;
use crate::operation::{Controller, Stop};
use crate::ports::node::Asked;
use crate::ports::store::{Snapshot, Store, StoreError};
use crate::ports::{Alert, AlertSink};
use crate::world::World;

/// How many machines one pass reads at most.
const AT_ONCE: u16 = 32;

impl<W: World> Controller<W> {
    /// The machines to read now: with an Applied, held by no plan's operation, and due.
    pub(crate) async fn unread_for_drift<S: Snapshot>(
        &self,
        snapshot: &mut S,
        now: DbTime,
    ) -> Result<Vec<MachineId>, StoreError> {
        let interval = Span::from(self.settings.drift_interval);
        let reads = snapshot.drift_reads(now - interval, AT_ONCE).await?;
        Ok(reads
            .into_iter()
            .filter(|read| due(interval, read.machine, read.last, now))
            .map(|read| read.machine)
            .collect())
    }

    /// One reading, by the machine's current endpoint, with what it makes of the record.
    pub(crate) async fn read_for_drift(&self, machine: MachineId) -> Result<(), Stop> {
        let id = self.parts.db.mint();
        let wanted = Wanted::of_machine(id, machine, Purpose::Drift, Asked::EVERYTHING);
        let detected = self.parts.observer.detect(&wanted).await;
        let Detected {
            observation, alert, ..
        } = detected.map_err(not_observed)?;
        match observation.digest() {
            Some(_) => self.raise(alert).await,
            None => {
                let due = self.alert_after(observation.started.id).await;
                let due = due.map_err(|_| Stop::Later("the database was lost"))?;
                due.into_iter().for_each(|due| self.parts.alerts.raise(due));
            }
        }
        Ok(())
    }

    /// Raises an alert, one of drift when it is due or where that cannot be found out.
    pub(super) async fn raise(&self, mut alert: Option<Alert>) {
        if let Some(Alert::DigestMismatch { observation, .. }) = alert {
            alert = self.alert_after(observation).await.unwrap_or(alert);
        }
        if let Some(alert) = alert {
            self.parts.alerts.raise(alert);
        }
    }

    async fn alert_after(&self, reading: ObservationId) -> Result<Option<Alert>, StoreError> {
        let (db, delay) = (&self.parts.db, self.settings.drift_alert_delay);
        let mut snapshot = db.store().snapshot().await?;
        let due = Box::pin(alert::due(db.rules(), &mut snapshot, delay, reading)).await;
        snapshot.close().await;
        due
    }
}

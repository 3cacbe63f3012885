//! Records an answer with the alert that it raises, and that a pass is over.

use std::collections::BTreeSet;

use bronzeward_core::dependency::status::{AlertKind, Seen, Status, named};
use bronzeward_core::time::DbTime;
use bronzeward_words::id::ReleaseId;
use bronzeward_words::rules::{Rule, Rules};

use super::Monitor;
use crate::ports::store::{
    AlertRow, AlertSubject, Dependency, DependencyAlert, DependencyRow, DependentsOf, LockMode,
    MonitorStep, Page, Set, Store, StoreError, StoreTx, TheMonitor,
};
use crate::tx::level::Start;
use crate::tx::{Abort, Ended, Failure, Kind, OpenTx, Tx, lock_by, transact};
use crate::world::{RawSession, RawTx, World};

impl<W: World> Monitor<W> {
    /// Records what the provider said; true where that raised an alert.
    pub(super) async fn record(
        &self,
        on: &RawSession<W>,
        row: &DependencyRow,
        seen: &Seen,
    ) -> Result<bool, ()> {
        let recorded = match self.db.rules().when(Rule::RecordedByHolder, on) {
            Some(on) => self.recorded(on, row, seen).await,
            None => self.recorded(self.db.store(), row, seen).await,
        };
        recorded.map_err(|failure| {
            tracing::warn!(
                event = "dependency-not-recorded",
                dependency = %row.id,
                why = why(&failure),
                "what the provider said of a version could not be recorded"
            );
        })
    }

    async fn recorded<S: Store<Tx = RawTx<W>>>(
        &self,
        on: &S,
        row: &DependencyRow,
        seen: &Seen,
    ) -> Result<bool, Failure<()>> {
        // Once: a failure ends the session, and with it the hold that a repetition needs.
        let ended = transact(on, Kind::Heartbeat, async |tx| {
            self.body(tx, row, seen).await
        });
        Ok(ended.await?.into_inner())
    }

    async fn body(
        &self,
        tx: Tx<RawTx<W>, Start>,
        row: &DependencyRow,
        seen: &Seen,
    ) -> Result<Ended<RawTx<W>, bool>, Abort<()>> {
        let rules = self.db.rules();
        let mode = lock_by(&rules, Rule::StatusLocked, LockMode::Update);
        let (tx, held) = tx.lock_dependency(row.id, mode).await?;
        let before = held.ok_or(())?;
        let mode = lock_by(&rules, Rule::MonitorLocked, LockMode::Update);
        // Its session has the limits of whoever holds this row.
        let (tx, _) = tx.lock_monitor(mode, None).await?;
        let (mut open, at) = self.opened(tx).await?;
        let lasting = self.settings.lasting.into();
        let (mut status, due) = before.status.record(&rules, seen, at, lasting);
        let alerted = match due {
            Some(kind) => self.alert(&mut open, &before, kind, &mut status).await?,
            None => false,
        };
        let rows = open.rows();
        rows.set(row.id, status.clone()).await?;
        if let Some(step) = rules.when(Rule::ProgressByVersion, MonitorStep::Recorded(at)) {
            rows.set(TheMonitor, step).await?;
        }
        open.done(alerted)
    }

    /// The time after the last lock.
    async fn opened<L>(
        &self,
        tx: Tx<RawTx<W>, L>,
    ) -> Result<(OpenTx<RawTx<W>>, DbTime), StoreError> {
        let (mut open, at) = tx.open_at().await?;
        let at = open.time(&self.db.rules(), at).await?;
        Ok((open, at))
    }

    /// Raises an alert about a version; false where it would name nobody anew.
    async fn alert<T: StoreTx>(
        &self,
        open: &mut OpenTx<T>,
        before: &DependencyRow,
        kind: AlertKind,
        status: &mut Status,
    ) -> Result<bool, StoreError> {
        let rows = open.rows();
        let scheduled = match kind {
            AlertKind::DeletionScheduled => status.scheduled.clone(),
            _ => None,
        };
        let told = match &scheduled {
            Some(time) => rows.told_of_deletion(before.id, time).await?,
            None => BTreeSet::new(),
        };
        let dependents = dependents(rows, &before.dependency).await?;
        let Some(releases) = named(&self.db.rules(), kind, dependents, &told) else {
            return Ok(false);
        };
        if scheduled.is_some() {
            status.warned.clone_from(&scheduled);
        }
        let alert = DependencyAlert {
            row: AlertRow {
                id: self.db.mint(),
                kind,
                subject: Some(AlertSubject {
                    id: before.id,
                    dependency: before.dependency.clone(),
                    class: status.class,
                    reason: status.reason,
                    scheduled,
                    observed_from: status.observed_from,
                    answered: status.answered,
                }),
                epoch: rows.installation().await?.epoch,
                at: status.recorded_at,
            },
            releases,
        };
        rows.insert(&alert).await?;
        Ok(true)
    }

    /// Records that every version was seen to; false where that failed.
    pub(super) async fn passed(&self) -> bool {
        let most = self.holder();
        let ended = transact(self.db.store(), Kind::Job, async |tx| {
            let mode = lock_by(&self.db.rules(), Rule::MonitorLocked, LockMode::Update);
            let (tx, _) = tx.lock_monitor(mode, most).await?;
            let (mut open, at) = self.opened(tx).await?;
            open.rows().set(TheMonitor, MonitorStep::Passed(at)).await?;
            open.done::<_, ()>(())
        });
        ended.await.is_ok()
    }
}

/// Every release that depends on a version.
async fn dependents<T: StoreTx>(
    rows: &mut T,
    of: &Dependency,
) -> Result<BTreeSet<ReleaseId>, StoreError> {
    let mut all = BTreeSet::new();
    loop {
        let page = Page {
            after: all.last().copied(),
            ..Page::first(u16::MAX)
        };
        let found = rows.list(&DependentsOf(of.clone()), &page).await?;
        all.extend(found.items);
        if !found.more {
            return Ok(all);
        }
    }
}

/// What may be logged of a transaction that did nothing.
pub(super) const fn why<R>(failure: &Failure<R>) -> &'static str {
    match failure {
        Failure::Refused(_) => "it is not there any more",
        Failure::Deadlock => "a deadlock",
        Failure::Unavailable => "the session was lost",
        Failure::Unknown => "a commit's outcome is unknown",
        Failure::Unique(_) | Failure::Integrity(_) | Failure::Fault => "the transaction failed",
    }
}

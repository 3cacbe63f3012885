//! Statuses, alerts and the monitor's row, as they are written.

use bronzeward_core::dependency::status::Status;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::AlertRow;
use bronzeward_engine::ports::store::{
    DependencyAlert, Insert, InsertWith, MonitorStep, Seed, Set, TheMonitor,
};
use bronzeward_words::id::DependencyId;
use diesel::prelude::*;
use diesel::sql_types::Timestamptz;

use crate::convert::{Out, one};
use crate::dependency::About;
use crate::schema::{dependency_monitor, dependency_status};
use crate::store::PgTx;
use crate::stored::listed::Cells;
use crate::stored::raw::Encode;
use crate::stored::{Assigned, insert};
use crate::time::Stamp;

diesel::define_sql_function! {
    /// The later of two times.
    fn greatest(one: Timestamptz, other: Timestamptz) -> Timestamptz;
}

/// Rows are inserted in the order given, so publications that wait for each other's do so in one
/// order.
impl InsertWith<Vec<Seed>, DbTime> for PgTx {
    async fn insert_with(&mut self, seeds: &Vec<Seed>, at: &DbTime) -> Out<()> {
        let mut rows = Vec::with_capacity(seeds.len());
        for row in Seed::rows(seeds, *at) {
            let mut cells = Cells::default();
            row.put(&mut cells);
            cells.put(
                dependency_status::provider,
                if row.kv { "kv" } else { "transit" },
            );
            rows.push(cells);
        }
        self.insert_cells("dependency_status", rows, "ON CONFLICT DO NOTHING")
            .await
    }
}

impl Set<DependencyId, Status> for PgTx {
    async fn set(&mut self, of: DependencyId, status: Status) -> Out<()> {
        let row = diesel::update(dependency_status::table.find(of.raw()));
        one(self.execute(row.set(status.assigned())).await?)
    }
}

impl Insert<DependencyAlert> for PgTx {
    async fn insert(&mut self, alert: &DependencyAlert) -> Out<()> {
        let of = alert.row.subject.as_ref();
        let about = About {
            dependency: of.map(|of| of.dependency.clone()),
            class: of.map(|of| of.class),
            reason: of.and_then(|of| of.reason),
            scheduled: of.and_then(|of| of.scheduled.clone()),
            observed_from: of.map(|of| of.observed_from),
            answered: of.and_then(|of| of.answered),
        };
        // The number and the writer are the triggers' to fill in.
        insert!(self, dependency_alert {
            [AlertRow]: alert.row,
            dependency_id: of.map(|of| of.id),
            [About]: about,
        })?;
        insert!(self, dependency_alert_release for release in &alert.releases => {
            alert_id: alert.row.id,
            release_id: release,
        })
    }
}

impl Set<TheMonitor, MonitorStep> for PgTx {
    async fn set(&mut self, _: TheMonitor, step: MonitorStep) -> Out<()> {
        use dependency_monitor::dsl;
        let row = diesel::update(dsl::dependency_monitor);
        let written = match step {
            MonitorStep::Recorded(at) => {
                let progress = dsl::progress.eq(greatest(dsl::progress, Stamp(at)));
                self.execute(row.set(progress)).await
            }
            MonitorStep::Passed(at) => {
                let progress = dsl::progress.eq(greatest(dsl::progress, Stamp(at)));
                let passed = dsl::last_pass_at.eq(Some(Stamp(at)));
                self.execute(row.set((progress, passed))).await
            }
            MonitorStep::Stalled(at) => {
                let stalled = dsl::last_stall_at.eq(Some(Stamp(at)));
                self.execute(row.set(stalled)).await
            }
            MonitorStep::Logged(number) => {
                let logged = dsl::last_logged_seq.eq(number);
                self.execute(row.set(logged)).await
            }
        };
        one(written?)
    }
}

//! Versions that releases depend on as they were last classified, the alerts about them, and the
//! monitor's row.

use std::collections::BTreeSet;

use bronzeward_core::dependency::status::{Progress, Status};
use bronzeward_core::release::StatusRow;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AlertRow, AlertsOf, Dependency, DependencyAlert, DependencyReads, DependencyRow,
    DependencyWrites, DependentsOf, Find, InClasses, Insert, InsertWith, List, Lock, LockMode,
    MonitorStep, Page, Paged, Seed, Set, StoreError, TheMonitor, VersionsOf,
};
use bronzeward_words::id::{DependencyAlertId, DependencyId, ReleaseId};

use crate::change::watched;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::pg::{Eye, Relation, Row, Tables, Taken, TxId};
use crate::store::kept::{Out, kept, read_by};
use crate::store::page::paged;
use crate::store::parent::Parent;
use crate::store::release::MachineOfRelease;

tables! {
    DependencyTables in dependency {
        statuses: DependencyId => DependencyRow,
        /// Versions by what tells them apart.
        versions: Dependency => DependencyId,
        /// Alerts by number, and their numbers.
        alerts: i64 => Alerted,
        alert_numbers: DependencyAlertId => Numbered,
        monitor: () => Progress,
    }
}

/// An alert with its number.
#[derive(Clone, Debug)]
pub struct Alerted {
    pub number: i64,
    pub alert: DependencyAlert,
}

/// An alert's number.
#[derive(Clone, Copy, Debug)]
pub struct Numbered(i64);

impl Row<DependencyAlertId> for Numbered {}
impl Row<Dependency> for DependencyId {}
watched!(DependencyRow, DependencyId, Status);
watched!(Alerted, i64, DependencyAlert);
watched!(Progress, (), Monitor);

kept!(Numbered as "dependency_alert", |_: DependencyAlertId, _| {});
kept!(Progress as "dependency_monitor", |_: (), _| { lock Monitor(0) });

kept!(DependencyRow as "dependency_status", |id: DependencyId, row| {
    lock Status(id.bits())
    checks { "dependency_status_times": row.status.recorded_at >= row.status.observed_from }
});

read_by!(DependencyId => DependencyRow, "read dependency");

/// The monitor's row of an installation that begins.
pub(crate) fn founded(now: DbTime) -> Progress {
    Progress {
        at: now,
        last_pass: None,
        last_stall: None,
        logged: 0,
    }
}

/// Whether a machine of a release needs a version.
pub(crate) fn depends(of: &MachineOfRelease, on: &Dependency) -> bool {
    let new = &of.new;
    let key = (&new.key.name, new.key.version) == (&on.object, on.version)
        && new.key.created.to_string() == on.created;
    let mut reproduction = new.reproduction.iter();
    let mut effective = new.effective.iter();
    key || reproduction.any(|record| record.dependency == *on)
        || effective.any(|(_, dependency)| dependency == on)
}

fn dependents(tables: &Tables, eye: Eye, on: &Dependency) -> BTreeSet<ReleaseId> {
    let machines = tables.release.release_machines.values(eye);
    let of = machines.filter(|machine| depends(machine, on));
    of.map(|machine| machine.release).collect()
}

/// Keys of one page in the order of the key.
fn after<K>(page: &Page<K>) -> (std::ops::Bound<&K>, std::ops::Bound<&K>) {
    let low = page
        .after
        .as_ref()
        .map_or(std::ops::Bound::Unbounded, std::ops::Bound::Excluded);
    (low, std::ops::Bound::Unbounded)
}

/// The status rows of objects, by identifier.
fn of_objects(tables: &Tables, eye: Eye, objects: &BTreeSet<String>) -> Vec<DependencyId> {
    let mut ids: Vec<DependencyId> = Vec::new();
    for object in objects {
        let first = Dependency {
            object: object.clone(),
            version: i64::MIN,
            created: String::new(),
        };
        let versions = tables.dependency.versions.range(eye, first..);
        let versions = versions.take_while(|(key, _)| key.object == *object);
        ids.extend(versions.map(|(_, id)| *id));
    }
    ids.sort();
    ids
}

/// Whether a version's row is there, another under its identifier, or another of its number
/// where a number is one version's.
fn seeded(tables: &Tables, me: TxId, seed: &DependencyRow) -> Taken {
    let (versions, statuses) = (&tables.dependency.versions, &tables.dependency.statuses);
    let named = match statuses.key_taken(me, &seed.id) {
        Taken::Free => versions.key_taken(me, &seed.dependency),
        found => found,
    };
    match named {
        Taken::Free if seed.kv => statuses.taken(me, None, 0, |row: &DependencyRow| {
            row.kv
                && row.dependency.version == seed.dependency.version
                && row.dependency.object == seed.dependency.object
        }),
        found => found,
    }
}

impl Session {
    pub(crate) async fn statuses(
        &mut self,
        what: &'static str,
        objects: &BTreeSet<String>,
        mode: Option<LockMode>,
    ) -> Out<Vec<StatusRow>> {
        self.statement(what).await?;
        let ids = self.look(|tables, eye| of_objects(tables, eye, objects));
        let rows = self.select_for(ids, mode).await?;
        Ok(rows.into_iter().map(DependencyRow::compared).collect())
    }
}

impl Find<VersionsOf, StatusRow> for Session {
    async fn find(&mut self, of: &VersionsOf) -> Out<Vec<StatusRow>> {
        self.statuses("read statuses", &of.0, None).await
    }
}

impl Lock<DependencyId, DependencyRow> for Session {
    async fn lock_rows(
        &mut self,
        ids: &BTreeSet<DependencyId>,
        mode: Option<LockMode>,
    ) -> Out<Vec<DependencyRow>> {
        self.locked("lock dependency", ids, mode).await
    }
}

impl List<InClasses, DependencyId, DependencyRow> for Session {
    async fn list(
        &mut self,
        InClasses(classes): &InClasses,
        page: &Page<DependencyId>,
    ) -> Out<Paged<DependencyRow>> {
        self.query("list dependencies", |tables, eye| {
            let rows = tables.dependency.statuses.range(eye, after(page));
            let rows = rows.map(|(_, row)| row);
            let rows = rows.filter(|row| classes.is_empty() || classes.contains(&row.status.class));
            paged(rows.cloned(), page)
        })
        .await
    }
}

impl List<DependentsOf, ReleaseId, ReleaseId> for Session {
    async fn list(&mut self, of: &DependentsOf, page: &Page<ReleaseId>) -> Out<Paged<ReleaseId>> {
        self.query("read dependents", |tables, eye| {
            let all = dependents(tables, eye, &of.0);
            paged(all.range(after(page)).copied(), page)
        })
        .await
    }
}

impl List<AlertsOf, DependencyAlertId, AlertRow> for Session {
    async fn list(
        &mut self,
        &AlertsOf(of): &AlertsOf,
        page: &Page<DependencyAlertId>,
    ) -> Out<Paged<AlertRow>> {
        self.query("list alerts", |tables, eye| {
            let numbers = &tables.dependency.alert_numbers;
            let number = |of| numbers.get(eye, &of).map_or(i64::MAX, |found| found.0);
            let from = page.after.map_or(0, number);
            let rows = tables.dependency.alerts.iter(eye);
            let rows = rows.filter(|(number, _)| **number > from);
            let rows = rows.map(|(_, alerted)| &alerted.alert.row);
            let about = |row: &&AlertRow| {
                let subject = row.subject.as_ref().map(|subject| subject.id);
                of.is_none() || subject == of
            };
            paged(rows.filter(about).cloned(), page)
        })
        .await
    }
}

impl DependencyReads for Session {
    async fn unlogged_alerts(&mut self, from: i64, most: u16) -> Out<Vec<(i64, DependencyAlert)>> {
        self.query("read unlogged alerts", |tables, eye| {
            let rows = tables.dependency.alerts.iter(eye);
            let rows = rows.filter(|(number, _)| **number > from);
            let rows = rows.take(usize::from(most));
            rows.map(|(number, alerted)| (*number, alerted.alert.clone()))
                .collect()
        })
        .await
    }

    async fn told_of_deletion(
        &mut self,
        of: DependencyId,
        scheduled: &str,
    ) -> Out<BTreeSet<ReleaseId>> {
        self.query("read who was told", |tables, eye| {
            let alerts = tables.dependency.alerts.values(eye);
            let told = alerts.filter(|alerted| {
                let subject = alerted.alert.row.subject.as_ref();
                subject.is_some_and(|subject| {
                    subject.id == of && subject.scheduled.as_deref() == Some(scheduled)
                })
            });
            told.flat_map(|alerted| alerted.alert.releases.iter().copied())
                .collect()
        })
        .await
    }

    async fn monitor_progress(&mut self) -> Out<Progress> {
        let row = self.query("read monitor", |tables, eye| {
            tables.dependency.monitor.get(eye, &()).copied()
        });
        row.await?.ok_or(StoreError::Fault)
    }
}

impl InsertWith<Vec<Seed>, DbTime> for Session {
    async fn insert_with(&mut self, seeds: &Vec<Seed>, at: &DbTime) -> Out<()> {
        for row in Seed::rows(seeds, *at) {
            self.statement("seed status").await?;
            if !self.meets(|tables, me| seeded(tables, me, &row)).await? {
                self.passes(&row)?;
                self.put(row.dependency.clone(), row.id)?;
                self.put(row.id, row)?;
            }
        }
        Ok(())
    }
}

impl Set<DependencyId, Status> for Session {
    async fn set(&mut self, of: DependencyId, status: Status) -> Out<()> {
        let next = |row: &mut DependencyRow| row.status = status.clone();
        self.update("record status", of, next).await.map(drop)
    }
}

impl Insert<DependencyAlert> for Session {
    async fn insert(&mut self, new: &DependencyAlert) -> Out<()> {
        self.statement("insert alert").await?;
        // The trigger takes the number under the monitor's row.
        if !self.dropped("dependency_alert_number") {
            self.lock_row(Relation::Monitor, 0, LockMode::Update)
                .await?;
        }
        let (number, alert) = (self.next_number()?, new.clone());
        self.add_row(new.row.id, Numbered(number)).await?;
        self.put(number, Alerted { number, alert })?;
        if !new.releases.is_empty() {
            self.statement("name releases").await?;
        }
        for release in &new.releases {
            let name = "dependency_alert_release_release_id_fkey";
            self.follow(name, Parent::Release(*release)).await?;
        }
        Ok(())
    }
}

impl Set<TheMonitor, MonitorStep> for Session {
    async fn set(&mut self, _: TheMonitor, step: MonitorStep) -> Out<()> {
        // Locked first: a trigger compares the next version with the one that it replaces.
        let mut found: Progress = self.update("advance monitor", (), |_| ()).await?;
        let before = found;
        match step {
            MonitorStep::Recorded(at) => found.at = found.at.max(at),
            MonitorStep::Passed(at) => {
                found.at = found.at.max(at);
                found.last_pass = Some(at);
            }
            MonitorStep::Stalled(at) => found.last_stall = Some(at),
            MonitorStep::Logged(number) => found.logged = number,
        }
        let on = found.logged >= before.logged;
        self.check("dependency_monitor_moves_on", on)?;
        self.put((), found)
    }
}

impl DependencyWrites for Session {}

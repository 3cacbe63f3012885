//! What is recorded of the versions that releases depend on, and who is told: an alert that is
//! missing, one too many, or one that leaves a release out.

use std::collections::BTreeSet;

use bronzeward_core::dependency::Class;
use bronzeward_core::dependency::status::{AlertKind, Progress, Status};
use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::ports::Alert;
use bronzeward_engine::ports::store::{Dependency, DependencyAlert, DependencyRow};
use bronzeward_words::id::{DependencyAlertId, ReleaseId};

use super::case::{Case, SEEN};
use super::{Verdict, violation};
use crate::change::{Change, Changed};
use crate::server::WATCHING;
use crate::store::dependency::{Alerted, depends};

#[derive(Clone, Debug, Default)]
pub struct Dependencies {
    /// Alerts that have a line in a log.
    told: BTreeSet<DependencyAlertId>,
    /// When a monitor last recorded a version.
    recorded: Option<DbTime>,
}

/// The releases that need a version, as the commit leaves them.
fn dependents(case: &Case<'_>, on: &Dependency) -> BTreeSet<ReleaseId> {
    let machines = case.tables.release.release_machines.values(SEEN);
    let of = machines.filter(|machine| depends(machine, on));
    of.map(|machine| machine.release).collect()
}

impl Dependencies {
    pub fn told(&mut self, alert: &Alert) {
        if let Alert::Dependency(alert) = alert {
            self.told.insert(alert.row.id);
        }
    }

    /// What was recorded since the backup is gone; the lines are not.
    pub fn restored(&mut self) {
        self.recorded = None;
    }

    pub fn look(&mut self, case: &Case<'_>) -> Verdict {
        for change in case.changes {
            match change {
                Change::Status(changed) => self.status(case, changed)?,
                Change::DependencyAlert(changed) => self.alert(case, changed)?,
                Change::Monitor(changed) => self.monitor(case, changed)?,
                _ => {}
            }
        }
        Ok(())
    }

    fn status(&mut self, case: &Case<'_>, changed: &Changed<DependencyRow>) -> Verdict {
        let (Some(before), Some(after)) = (&changed.before, &changed.after) else {
            return Ok(());
        };
        self.recorded = Some(after.status.recorded_at);
        if after.status.observed_from < before.status.observed_from {
            let said = format!("{}", after.id);
            return violation("an older answer follows no newer one", said);
        }
        let raised: Vec<&DependencyAlert> = case
            .changes
            .iter()
            .filter_map(|change| match change {
                Change::DependencyAlert(changed) => changed.after.as_deref(),
                _ => None,
            })
            .map(|alerted| &alerted.alert)
            .filter(|alert| {
                let subject = alert.row.subject.as_ref();
                subject.is_some_and(|subject| subject.id == after.id)
            })
            .collect();
        let kinds: Vec<AlertKind> = raised.iter().map(|alert| alert.row.kind).collect();
        let said = || format!("{}: {kinds:?}", after.id);
        let wanted = entered(&before.status, &after.status)
            .or_else(|| lasts(&before.status, &after.status).then_some(AlertKind::Persistent));
        match (wanted, kinds.as_slice()) {
            (Some(wanted), [kind]) if *kind == wanted => {}
            (None, [] | [AlertKind::DeletionScheduled]) => {}
            _ => return violation("a change is told once", said()),
        }
        let all = dependents(case, &after.dependency);
        for alert in &raised {
            if alert.row.kind != AlertKind::DeletionScheduled && alert.releases != all {
                return violation("an alert names every release that it is about", said());
            }
        }
        scheduled(case, after, &raised, &all)
    }

    fn alert(&self, case: &Case<'_>, changed: &Changed<Alerted>) -> Verdict {
        let Some(after) = &changed.after else {
            return Ok(());
        };
        let monitor = case.tables.dependency.monitor.get(SEEN, &());
        if monitor.is_some_and(|monitor| after.number <= monitor.logged) {
            let said = format!("{}", after.alert.row.id);
            return violation("the log passes no alert", said);
        }
        if after.alert.row.kind != AlertKind::MonitorStalled {
            return Ok(());
        }
        let since = self.recorded.map(|recorded| case.now - recorded);
        match since.is_some_and(|since| since < WATCHING.bound()) {
            false => Ok(()),
            true => violation("a monitor that records is not called stalled", "it is"),
        }
    }

    fn monitor(&self, case: &Case<'_>, changed: &Changed<Progress>) -> Verdict {
        let (Some(before), Some(after)) = (&changed.before, &changed.after) else {
            return Ok(());
        };
        if after.at < before.at {
            return violation("the monitor's progress never goes back", "it does");
        }
        if let (Some(last), Some(now)) = (before.last_stall, after.last_stall)
            && now != last
            && now - last < WATCHING.bound()
        {
            return violation("a stall is told once", "it is told again");
        }
        let alerts = &case.tables.dependency.alerts;
        let passed = alerts.iter(SEEN);
        let passed = passed.filter(|(number, _)| **number > before.logged);
        let mut passed = passed.take_while(|(number, _)| **number <= after.logged);
        match passed.find(|(_, alerted)| !self.told.contains(&alerted.alert.row.id)) {
            None => Ok(()),
            Some((number, _)) => violation("the log passes no alert", format!("number {number}")),
        }
    }
}

/// The alert that a change of class is worth.
fn entered(before: &Status, after: &Status) -> Option<AlertKind> {
    if before.class == after.class {
        return None;
    }
    match (before.class, after.class) {
        (_, Class::Lost) => Some(AlertKind::Lost),
        (_, Class::Blocked) => Some(AlertKind::Blocked),
        (Class::Retained | Class::Blocked, Class::Unknown) => Some(AlertKind::Regression),
        _ => None,
    }
}

/// Whether an unknown class has lasted, and nobody was told for as long.
fn lasts(before: &Status, after: &Status) -> bool {
    let most = Span::from(WATCHING.lasting);
    let at = after.recorded_at;
    let long = after.unknown_since.is_some_and(|since| at - since >= most);
    long && before.lasting_alert.is_none_or(|last| at - last >= most)
}

/// Of a scheduled deletion every release is told, once.
fn scheduled(
    case: &Case<'_>,
    after: &DependencyRow,
    raised: &[&DependencyAlert],
    all: &BTreeSet<ReleaseId>,
) -> Verdict {
    let (Class::Retained, Some(time)) = (after.status.class, &after.status.scheduled) else {
        return Ok(());
    };
    let alerts = case.tables.dependency.alerts.values(SEEN);
    let of_time = alerts.filter(|alerted| {
        let subject = alerted.alert.row.subject.as_ref();
        subject.is_some_and(|subject| {
            subject.id == after.id && subject.scheduled.as_ref() == Some(time)
        })
    });
    let mut told = BTreeSet::new();
    for alerted in of_time {
        for release in &alerted.alert.releases {
            let again = !told.insert(*release);
            let now = raised.iter().any(|one| one.row.id == alerted.alert.row.id);
            if again && now {
                let said = format!("{release}");
                return violation("a release is told once of a deletion", said);
            }
        }
    }
    match all.iter().find(|release| !told.contains(release)) {
        None => Ok(()),
        Some(release) => violation(
            "every release is told of a deletion",
            format!("{release}: {time}"),
        ),
    }
}

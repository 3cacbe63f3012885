//! Versions that releases depend on, the alerts about them and the monitor's row, as they are
//! read.
//!
//! How they are written is in `write.rs`, the sessions of the monitor are in `session.rs`.

mod session;
mod write;

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::dependency::status::{AlertKind, Progress, Status};
use bronzeward_core::dependency::{Class, Reason};
use bronzeward_core::release::StatusRow;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AlertRow, AlertSubject, AlertsOf, Dependency, DependencyAlert, DependencyReads, DependencyRow,
    DependencyWrites, DependentsOf, Find, InClasses, List, Lock, LockMode, Page, Paged, Read,
    VersionsOf,
};
use bronzeward_words::id::{DependencyAlertId, DependencyId, ReleaseId};
use diesel::prelude::*;

use crate::convert::{Out, fault, id};
use crate::load_locked;
use crate::schema::{
    dependency_alert, dependency_alert_release, dependency_effective, dependency_encryption,
    dependency_monitor, dependency_reproduction, dependency_status, release,
};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Decode, Encode, raws};
use crate::stored::spelling::spelled;
use crate::stored::{Loaded, Stored, loaded, narrow, stored};

spelled! {
    Class as String, |it| it.name().to_owned(), |text| Self::parse(&text);
    Reason as String, |it| it.name().to_owned(), |text| Self::parse(&text);
    AlertKind as String, |it| it.name().to_owned(), |text| Self::parse(&text);
}

stored!(Status in dependency_status {
    class,
    reason,
    first_retained: first_retained_at,
    unknown_since,
    lasting_alert: persistent_alert_at,
    scheduled: scheduled_deletion,
    warned: warned_deletion,
    observed_from,
    recorded_at,
    answered: answer_date,
});
stored!(DependencyRow in dependency_status {
    id,
    dependency: (provider_object, version, created),
    status: [Status],
} beside (kv: bool));
loaded!(Progress in dependency_monitor {
    at: progress,
    last_pass: last_pass_at,
    last_stall: last_stall_at,
    logged: last_logged_seq,
});
stored!(AlertRow in dependency_alert {
    id,
    kind,
    epoch,
    at,
} beside (subject: Option<AlertSubject>));

/// An alert's subject: NULL throughout for an alert of the monitor itself.
pub(crate) struct About {
    dependency: Option<Dependency>,
    class: Option<Class>,
    reason: Option<Reason>,
    scheduled: Option<String>,
    observed_from: Option<DbTime>,
    answered: Option<DbTime>,
}

stored!(About in dependency_alert {
    dependency: (provider_object, version, created),
    class,
    reason,
    scheduled: scheduled_deletion,
    observed_from,
    answered: answer_date,
});
impl Decode<(Loaded<AlertRow>, Option<String>, Loaded<About>)> for AlertRow {
    fn decode((own, of, about): (Loaded<AlertRow>, Option<String>, Loaded<About>)) -> Out<Self> {
        let about = About::decode(about)?;
        let subject = match Decode::decode(of)? {
            None => None,
            Some(id) => Some(AlertSubject {
                id,
                dependency: about.dependency.ok_or_else(fault)?,
                class: about.class.ok_or_else(fault)?,
                reason: about.reason,
                scheduled: about.scheduled,
                observed_from: about.observed_from.ok_or_else(fault)?,
                answered: about.answered,
            }),
        };
        Self::decode((own, subject))
    }
}

/// Every version, selected as a [`DependencyRow`].
macro_rules! versions {
    () => {
        dependency_status::table
            .select((DependencyRow::COLUMNS, dependency_status::provider.eq("kv")))
    };
}

/// The releases of one table of dependencies that name a version.
macro_rules! naming {
    ($table:ident, $of:expr) => {
        $table::table
            .filter($table::provider_object.eq($of.object.clone()))
            .filter($table::version.eq($of.version))
            .filter($table::created.eq($of.created.clone()))
            .select($table::release_id)
    };
}

impl<M: Access> PgRows<M> {
    /// The rows of provider objects by identifier.
    pub(crate) async fn status_rows(
        &mut self,
        objects: &BTreeSet<String>,
        mode: Option<LockMode>,
    ) -> Out<Vec<StatusRow>> {
        let query = versions!()
            .filter(dependency_status::provider_object.eq_any(raws(objects)))
            .order(dependency_status::id);
        let rows: Vec<DependencyRow> = load_locked!(self.rows, query, mode)?;
        Ok(rows.into_iter().map(DependencyRow::compared).collect())
    }

    /// The releases that alerts name.
    async fn named(&mut self, alerts: &[String]) -> Out<BTreeMap<String, BTreeSet<ReleaseId>>> {
        use dependency_alert_release::dsl;
        let query = dsl::dependency_alert_release
            .filter(dsl::alert_id.eq_any(alerts.to_vec()))
            .select((dsl::alert_id, dsl::release_id));
        let pairs: Vec<(String, String)> = self.load(query).await?;
        let mut named: BTreeMap<String, BTreeSet<ReleaseId>> = BTreeMap::new();
        for (alert, release) in pairs {
            named.entry(alert).or_default().insert(id(&release)?);
        }
        Ok(named)
    }

    pub(crate) async fn monitor_row(&mut self, mode: Option<LockMode>) -> Out<Progress> {
        let query = dependency_monitor::table.select(Progress::COLUMNS);
        load_locked!(self.row, query, mode)?.ok_or_else(fault)
    }
}

impl<M: Access> Read<DependencyId, DependencyRow> for PgRows<M> {
    async fn read(&mut self, of: DependencyId) -> Out<Option<DependencyRow>> {
        let query = versions!().filter(dependency_status::id.eq(of.raw()));
        self.row(query).await
    }
}

impl Lock<DependencyId, DependencyRow> for PgTx {
    async fn lock_rows(
        &mut self,
        of: &BTreeSet<DependencyId>,
        mode: Option<LockMode>,
    ) -> Out<Vec<DependencyRow>> {
        let query = versions!()
            .filter(dependency_status::id.eq_any(raws(of)))
            .order(dependency_status::id);
        load_locked!(self.rows, query, mode)
    }
}

impl<M: Access> Find<VersionsOf, StatusRow> for PgRows<M> {
    async fn find(&mut self, of: &VersionsOf) -> Out<Vec<StatusRow>> {
        self.status_rows(&of.0, None).await
    }
}

impl<M: Access> List<InClasses, DependencyId, DependencyRow> for PgRows<M> {
    async fn list(
        &mut self,
        classes: &InClasses,
        page: &Page<DependencyId>,
    ) -> Out<Paged<DependencyRow>> {
        let mut query = versions!().into_boxed();
        if let Some(after) = page.after {
            query = query.filter(dependency_status::id.gt(after.raw()));
        }
        if !classes.0.is_empty() {
            query = query.filter(dependency_status::class.eq_any(raws(&classes.0)));
        }
        self.page(query.order(dependency_status::id), page).await
    }
}

impl<M: Access> List<DependentsOf, ReleaseId, ReleaseId> for PgRows<M> {
    async fn list(&mut self, of: &DependentsOf, page: &Page<ReleaseId>) -> Out<Paged<ReleaseId>> {
        let named = release::id
            .eq_any(naming!(dependency_effective, of.0))
            .or(release::id.eq_any(naming!(dependency_reproduction, of.0)))
            .or(release::id.eq_any(naming!(dependency_encryption, of.0)));
        let mut query = release::table
            .filter(named)
            .select(release::id)
            .into_boxed();
        if let Some(after) = page.after {
            query = query.filter(release::id.gt(after.raw()));
        }
        self.page(query.order(release::id), page).await
    }
}

impl<M: Access> List<AlertsOf, DependencyAlertId, AlertRow> for PgRows<M> {
    async fn list(
        &mut self,
        of: &AlertsOf,
        page: &Page<DependencyAlertId>,
    ) -> Out<Paged<AlertRow>> {
        let columns = (
            AlertRow::COLUMNS,
            dependency_alert::dependency_id,
            About::COLUMNS,
        );
        let mut query = dependency_alert::table.select(columns).into_boxed();
        if let Some(after) = page.after {
            let row = dependency_alert::table.find(after.raw());
            let seq: Option<i64> = self.row(row.select(dependency_alert::seq)).await?;
            // An alert is never deleted, so a missing one is of another state of the database;
            // nothing follows it.
            query = query.filter(dependency_alert::seq.gt(seq.unwrap_or(i64::MAX)));
        }
        narrow!(
            query,
            dependency_alert {
                dependency_id: of.0
            }
        );
        self.page(query.order(dependency_alert::seq), page).await
    }
}

impl<M: Access> DependencyReads for PgRows<M> {
    async fn unlogged_alerts(&mut self, after: i64, most: u16) -> Out<Vec<(i64, DependencyAlert)>> {
        let query = dependency_alert::table
            .filter(dependency_alert::seq.gt(after))
            .order(dependency_alert::seq)
            .limit(i64::from(most))
            .select((
                dependency_alert::seq,
                (
                    AlertRow::COLUMNS,
                    dependency_alert::dependency_id,
                    About::COLUMNS,
                ),
            ));
        let rows: Vec<(i64, AlertRow)> = self.rows(query).await?;
        let alerts = raws(rows.iter().map(|(_, row)| row.id));
        let mut named = self.named(&alerts).await?;
        let rows = rows.into_iter().map(|(number, row)| {
            let releases = named.remove(row.id.as_str()).unwrap_or_default();
            (number, DependencyAlert { row, releases })
        });
        Ok(rows.collect())
    }

    async fn told_of_deletion(
        &mut self,
        of: DependencyId,
        scheduled: &str,
    ) -> Out<BTreeSet<ReleaseId>> {
        use dependency_alert::dsl;
        let told = dsl::dependency_alert
            .filter(dsl::dependency_id.eq(of.to_string()))
            .filter(dsl::scheduled_deletion.eq(scheduled.to_owned()))
            .select(dsl::id);
        let told: Vec<String> = self.load(told).await?;
        let named = self.named(&told).await?;
        Ok(named.into_values().flatten().collect())
    }

    async fn monitor_progress(&mut self) -> Out<Progress> {
        self.monitor_row(None).await
    }
}

impl DependencyWrites for PgTx {}

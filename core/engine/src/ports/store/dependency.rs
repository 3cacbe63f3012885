//! Versions that releases depend on as they were last classified, alerts about them, and the
//! sessions on which they are classified.

use std::collections::BTreeSet;
use std::time::Duration;

use bronzeward_core::dependency::status::{AlertKind, Progress, Status};
use bronzeward_core::dependency::{Class, Reason};
use bronzeward_core::release::StatusRow;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{DependencyAlertId, DependencyId, EpochId, ReleaseId};

use crate::ports::store::{
    Dependency, Find, Insert, InsertWith, List, Lock, Read, Reply, Seed, Set, Store,
};

/// A version with its latest status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DependencyRow {
    pub id: DependencyId,
    /// A secret's version, or else a key's.
    pub kv: bool,
    pub dependency: Dependency,
    pub status: Status,
}

/// The version that an alert is about, as it was when the alert was raised.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AlertSubject {
    pub id: DependencyId,
    pub dependency: Dependency,
    pub class: Class,
    pub reason: Option<Reason>,
    /// The deletion time that the alert tells.
    pub scheduled: Option<String>,
    pub observed_from: DbTime,
    pub answered: Option<DbTime>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AlertRow {
    pub id: DependencyAlertId,
    pub kind: AlertKind,
    /// None of a monitor that stands still.
    pub subject: Option<AlertSubject>,
    pub epoch: EpochId,
    pub at: DbTime,
}

/// An alert with the releases that it names. Its number is taken under the lock of the monitor's
/// row, so numbers become visible in their order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DependencyAlert {
    pub row: AlertRow,
    pub releases: BTreeSet<ReleaseId>,
}

/// What is recorded of the monitor itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MonitorStep {
    /// A version was classified.
    Recorded(DbTime),
    /// A pass went through every version.
    Passed(DbTime),
    /// An alert told of a stall.
    Stalled(DbTime),
    /// Every alert up to this number has a line in a log.
    Logged(i64),
}

pub trait DependencyReads:
    Read<DependencyId, DependencyRow>
    + Find<VersionsOf, StatusRow>
    + List<InClasses, DependencyId, DependencyRow>
    + List<DependentsOf, ReleaseId, ReleaseId>
    + List<AlertsOf, DependencyAlertId, AlertRow>
{
    /// The first `most` alerts after a number, each with its own.
    fn unlogged_alerts(&mut self, after: i64, most: u16)
    -> impl Reply<Vec<(i64, DependencyAlert)>>;

    /// The releases that were told of a version's deletion at this time.
    fn told_of_deletion(
        &mut self,
        of: DependencyId,
        scheduled: &str,
    ) -> impl Reply<BTreeSet<ReleaseId>>;

    fn monitor_progress(&mut self) -> impl Reply<Progress>;
}

/// How long a session may stand still before the server ends it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Patience {
    /// Between two transactions.
    pub idle: Duration,
    /// Within one; `None`, as for every other session, only where a rule is dropped.
    pub open: Option<Duration>,
}

/// A store that gives sessions out whole.
pub trait Sessions: Store {
    type Session: DependencySession<Tx = Self::Tx>;

    fn session(&self, patience: Patience) -> impl Reply<Self::Session>;
}

/// One session with the database. Every transaction begun here runs on it, and none begins once
/// it has ended: by the server, by a failure, or with this value. What it holds goes with it.
pub trait DependencySession: Store {
    /// Holds a version for this session, unless another session does.
    fn try_hold(&self, dependency: DependencyId) -> impl Reply<bool>;

    /// Gives a held version back.
    fn let_go(&self, dependency: DependencyId) -> impl Reply<()>;
}

/// The monitor's one row. Its progress never goes back, whatever the clock does.
pub struct TheMonitor;

/// The versions of some classes, or all where none is named.
pub struct InClasses(pub Vec<Class>);

/// Every version and creation time of these objects of the provider.
pub struct VersionsOf(pub BTreeSet<String>);

/// The releases that depend on a version.
pub struct DependentsOf(pub Dependency);

/// One version's alerts, or all, in the order in which they were recorded.
pub struct AlertsOf(pub Option<DependencyId>);

impl DependencyRow {
    /// What a publication compares of it.
    pub fn compared(self) -> StatusRow {
        StatusRow {
            id: self.id,
            object: self.dependency.object,
            version: self.dependency.version,
            created: self.dependency.created,
            class: self.status.class,
            recorded_at: self.status.recorded_at,
        }
    }
}

pub trait DependencyWrites:
    Lock<DependencyId, DependencyRow>
    + InsertWith<Vec<Seed>, DbTime>
    + Set<DependencyId, Status>
    + Insert<DependencyAlert>
    + Set<TheMonitor, MonitorStep>
{
}

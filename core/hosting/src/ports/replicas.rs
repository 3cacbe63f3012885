//! The replicator: it makes files of a database's changes, and a database of such files.
//!
//! It knows no bucket. Its files lie in the stay's spool, and stay as they are until the agent
//! discards them.

use std::future::Future;

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_custody::{Level, Moment, Span};

use super::Place;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Packed {
    pub span: Span,
    pub file: LocalFile,
    pub bytes: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Verify {
    /// Each file's checksum.
    pub files: bool,
    /// SQLite's integrity check of the result.
    pub database: bool,
}

/// A row of the app's table `bw_alarm`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alarm {
    pub name: String,
    pub due: Moment,
    pub path: String,
    /// Seconds between two calls for as long as the row is not moved.
    pub every_s: Option<u64>,
}

pub trait Replicas: Send + Sync + 'static {
    /// The files of level 0 beyond `after`, in order, which reach to the last commit before this
    /// call. Unless it was resumed, the first since the spool was emptied is number 1 and has every
    /// page. Asked again with the same `after`, it gives the same files again, and maybe more.
    ///
    /// There are none while the database is missing or empty. One that is no SQLite file, or not
    /// in WAL mode, is `Unfit` and is left as it is.
    fn capture(
        &self,
        place: Place,
        database: &str,
        after: u64,
    ) -> impl Future<Output = Result<Vec<Packed>, Fault>> + Send;

    /// Takes the database for what the files up to `position` hold, and makes the next one, which
    /// has no page and which `capture` gives. It does nothing, and says so, where the database is
    /// missing or differs from a `mark` that is given.
    fn resume(
        &self,
        place: Place,
        database: &str,
        position: u64,
        mark: Option<&str>,
    ) -> impl Future<Output = Result<bool, Fault>> + Send;

    /// A digest of the database that its files make; empty where it does not know them all.
    fn mark(&self, place: Place) -> impl Future<Output = Result<String, Fault>> + Send;

    /// Every page as of some file that `capture` has given or will give.
    fn full(
        &self,
        place: Place,
        database: &str,
    ) -> impl Future<Output = Result<Packed, Fault>> + Send;

    /// One file of this level for some that follow each other.
    fn merge(
        &self,
        place: Place,
        level: Level,
        files: &[Packed],
    ) -> impl Future<Output = Result<Packed, Fault>> + Send;

    /// Those that are due at `now`; none where there is no such table.
    fn alarms(
        &self,
        place: Place,
        database: &str,
        now: Moment,
    ) -> impl Future<Output = Result<Vec<Alarm>, Fault>> + Send;

    /// Lets go of the database. Nothing of this stay's spool is used afterwards.
    fn release(&self, place: Place) -> impl Future<Output = ()> + Send;

    /// Makes the database of these files, the first of which has every page; later ones may overlap.
    /// A refusal is `Unfit` and leaves no database.
    fn unpack(
        &self,
        place: Place,
        database: &str,
        files: &[LocalFile],
        verify: Verify,
    ) -> impl Future<Output = Result<(), Fault>> + Send;
}

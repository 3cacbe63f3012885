//! The agent's data folder.

use std::future::Future;
use std::time::Duration;

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_custody::Tag;
use bronzeward_words::id::AppId;

use super::Place;

/// An app's folder without its database's files, packed and encrypted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Archive {
    pub bytes: u64,
    /// Of the tar: equal for equal content.
    pub digest: String,
    /// Of names, sizes and times, as they were before the files were read.
    pub glance: String,
}

/// When no archive is wanted.
#[derive(Clone, Copy, Debug)]
pub enum Unless<'a> {
    Never,
    /// The folder has this archive's `glance`, or else its `digest`.
    LooksLike(&'a Archive),
    /// It has this archive's `digest`.
    Holds(&'a Archive),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sizes {
    /// With its log; zero where there is none.
    pub database: u64,
    pub folder: u64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Space {
    pub free: u64,
    pub total: u64,
}

/// `database` is the settings' member: a path below the program's folder.
pub trait AppFolder: Send + Sync + 'static {
    /// Another one after each start of the machine.
    fn boot(&self) -> &str;

    fn space(&self) -> impl Future<Output = Result<Space, Fault>> + Send;

    /// Those that have a stay's folder here.
    fn apps(&self) -> impl Future<Output = Result<Vec<AppId>, Fault>> + Send;

    /// Takes the app's lock, unless this agent has it. It does not wait.
    fn lock(&self, app: AppId) -> impl Future<Output = Result<(), Fault>> + Send;

    fn unlock(&self, app: AppId);

    /// The highest revision of its custody that this host has seen; zero for none.
    fn revision(&self, app: AppId) -> impl Future<Output = Result<u64, Fault>> + Send;

    /// It outlasts the app's stays and a power cut. A lower one than it has changes nothing.
    fn remember(&self, app: AppId, revision: u64)
    -> impl Future<Output = Result<(), Fault>> + Send;

    /// Makes the stay's folders where they are missing, and empties its spool. Anything below the
    /// app's folder that no agent made is `Unfit`, with its path, and is left alone.
    fn prepare(&self, place: Place) -> impl Future<Output = Result<(), Fault>> + Send;

    fn tag(&self, place: Place) -> impl Future<Output = Result<Option<Tag>, Fault>> + Send;

    /// Replaces it in one step, or removes it.
    fn set_tag(
        &self,
        place: Place,
        tag: Option<&Tag>,
    ) -> impl Future<Output = Result<(), Fault>> + Send;

    /// An empty file is none.
    fn has_database(
        &self,
        place: Place,
        database: &str,
    ) -> impl Future<Output = Result<bool, Fault>> + Send;

    /// Leaves the program's folder empty. With `aside`, all that it held is kept under that
    /// tenure's number; what is kept under it already stays.
    fn empty(
        &self,
        place: Place,
        aside: Option<u64>,
    ) -> impl Future<Output = Result<(), Fault>> + Send;

    /// Where a file of this name, which has no slash, lies in the stay's spool.
    fn spooled(&self, place: Place, name: &str) -> LocalFile;

    /// Removes a file of a spool, if it is there.
    fn discard(&self, file: &LocalFile) -> impl Future<Output = ()> + Send;

    /// A folder that cannot be archived, for its size or a file's kind, is `Unfit`.
    fn measure(
        &self,
        place: Place,
        database: &str,
    ) -> impl Future<Output = Result<Sizes, Fault>> + Send;

    /// `Unfit` as [`Self::measure`].
    fn pack(
        &self,
        place: Place,
        database: &str,
        into: &LocalFile,
        unless: Unless<'_>,
    ) -> impl Future<Output = Result<Option<Archive>, Fault>> + Send;

    /// The archive becomes the program's folder, whole or not at all.
    fn unpack(
        &self,
        place: Place,
        archive: &LocalFile,
    ) -> impl Future<Output = Result<(), Fault>> + Send;

    /// Moves the stay's folder aside, if it is there.
    fn put_aside(&self, place: Place) -> impl Future<Output = Result<(), Fault>> + Send;

    /// Of every stay, on a host that was given up.
    fn put_all_aside(&self) -> impl Future<Output = Result<(), Fault>> + Send;

    /// Removes what has been aside for longer.
    fn forget_aside(&self, after: Duration) -> impl Future<Output = Result<(), Fault>> + Send;
}

//! Versioned buckets, one trait for each set of rights.
//!
//! A request that changes something takes the moment `at` which it was decided, and is signed as of
//! that moment: a process that stood still in between finds its address expired. No adapter sends a
//! request twice.

use std::future::Future;
use std::sync::Arc;

use bronzeward_custody::{Moment, Region, Version};

use super::Fault;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Etag(pub String);

#[derive(Clone)]
pub struct Found {
    pub bytes: Arc<[u8]>,
    pub etag: Etag,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Condition {
    None,
    /// There is no such object, or its newest version is a deletion marker.
    Absent,
    Matches(Etag),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Written {
    Stored(Etag),
    /// The condition did not hold.
    Refused,
}

/// A part of a listing. Stores differ in its order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Page<T> {
    pub items: Vec<T>,
    /// What to ask with for the next; `None` on the last.
    pub next: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Named {
    pub key: String,
    pub etag: Etag,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Versioned {
    pub key: String,
    pub version: Version,
    /// It is the newest of its key.
    pub latest: bool,
    /// A deletion marker.
    pub marker: bool,
    pub bytes: u64,
}

/// The path of a file on this host, too large to be held in memory.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LocalFile(pub String);

/// All pages of a listing, or none.
pub async fn whole<T, F>(mut page: impl FnMut(Option<String>) -> F) -> Result<Vec<T>, Fault>
where
    F: Future<Output = Result<Page<T>, Fault>>,
{
    let (mut all, mut after) = (Vec::new(), None);
    loop {
        let Page { items, next } = page(after).await?;
        all.extend(items);
        after = next;
        if after.is_none() {
            return Ok(all);
        }
    }
}

/// The control bucket.
pub trait ControlObjects: Send + Sync + 'static {
    fn read(&self, key: &str) -> impl Future<Output = Result<Option<Found>, Fault>> + Send;

    fn write(
        &self,
        key: &str,
        bytes: Vec<u8>,
        condition: Condition,
        at: Moment,
    ) -> impl Future<Output = Result<Written, Fault>> + Send;

    fn remove(&self, key: &str, at: Moment) -> impl Future<Output = Result<(), Fault>> + Send;

    /// The objects below a prefix, at any depth.
    fn list(
        &self,
        prefix: &str,
        after: Option<String>,
    ) -> impl Future<Output = Result<Page<Named>, Fault>> + Send;

    /// The store's own time, cut to a whole second.
    fn time(&self) -> impl Future<Output = Result<Moment, Fault>> + Send;
}

/// The bucket of an agent's own region.
pub trait RegionObjects: Send + Sync + 'static {
    fn put(
        &self,
        key: &str,
        file: &LocalFile,
        at: Moment,
    ) -> impl Future<Output = Result<Version, Fault>> + Send;

    /// Makes the file that version, or the newest, and says its size. One that is not there is
    /// `Unfit`.
    fn fetch(
        &self,
        key: &str,
        version: Option<&Version>,
        into: &LocalFile,
    ) -> impl Future<Output = Result<u64, Fault>> + Send;

    /// Each version and each deletion marker below a prefix.
    fn versions(
        &self,
        prefix: &str,
        after: Option<String>,
    ) -> impl Future<Output = Result<Page<Versioned>, Fault>> + Send;

    /// The prefixes one level below this one, whole and with their last slash.
    fn folders(
        &self,
        prefix: &str,
        after: Option<String>,
    ) -> impl Future<Output = Result<Page<String>, Fault>> + Send;

    /// Within the store. A version that is not there is `Unfit`.
    fn copy(
        &self,
        key: &str,
        version: &Version,
        to: &str,
        at: Moment,
    ) -> impl Future<Output = Result<(), Fault>> + Send;

    /// That version for good, also if it is not there. Without one, a marker is added.
    fn delete(
        &self,
        key: &str,
        version: Option<&Version>,
        at: Moment,
    ) -> impl Future<Output = Result<(), Fault>> + Send;

    /// Of a small object.
    fn read(&self, key: &str) -> impl Future<Output = Result<Option<Found>, Fault>> + Send;

    /// A small object, on the condition [`Condition::Absent`].
    fn create(
        &self,
        key: &str,
        bytes: Vec<u8>,
        at: Moment,
    ) -> impl Future<Output = Result<Written, Fault>> + Send;
}

/// The lanes in the buckets of other regions. One for which there are no credentials is `Unfit`.
pub trait LaneObjects: Send + Sync + 'static {
    /// Without a file, an empty object.
    fn push(
        &self,
        region: &Region,
        key: &str,
        file: Option<&LocalFile>,
        at: Moment,
    ) -> impl Future<Output = Result<Version, Fault>> + Send;

    fn withdraw(
        &self,
        region: &Region,
        key: &str,
        version: &Version,
        at: Moment,
    ) -> impl Future<Output = Result<(), Fault>> + Send;
}

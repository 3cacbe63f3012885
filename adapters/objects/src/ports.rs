//! The three ports, each over the buckets of its rights.

use std::collections::BTreeMap;

use bronzeward_apps::ports::{
    Condition, ControlObjects, Fault, Found, LaneObjects, LocalFile, Named, Page, RegionObjects,
    Versioned, Written,
};
use bronzeward_custody::{Moment, Region, Timing, Version, keys};
use bronzeward_files::Modes;
use bronzeward_words::id::HostId;

use crate::request::Bucket;
use crate::{BucketKeys, Misconfigured};

#[derive(Clone)]
pub struct ControlBucket(Bucket);

/// The bucket of an agent's own region.
#[derive(Clone)]
pub struct RegionBucket(Bucket);

/// The buckets of the other regions.
#[derive(Clone, Default)]
pub struct LaneBuckets(BTreeMap<Region, Bucket>);

impl ControlBucket {
    /// Reads the files that the keys name, and sends nothing.
    pub fn open(keys: &BucketKeys, timing: &Timing, modes: Modes) -> Result<Self, Misconfigured> {
        Bucket::open(keys, timing, modes).map(Self)
    }

    /// With pages of that many names at most.
    pub fn paged_by(self, names: u16) -> Self {
        Self(self.0.paged_by(names))
    }

    /// Tries the store within the rights of that host, or of the server. What it lacks is `Unfit`.
    pub async fn check(&self, host: Option<HostId>) -> Result<(), Fault> {
        let below = host.map_or("checks/".into(), |host| format!("{}{host}/", keys::HOSTS));
        self.0.check(&below).await
    }
}

impl ControlObjects for ControlBucket {
    async fn read(&self, key: &str) -> Result<Option<Found>, Fault> {
        let found = self.0.read(key, None).await;
        found.map_err(|failure| self.0.fault(key, failure))
    }

    async fn write(
        &self,
        key: &str,
        bytes: Vec<u8>,
        condition: Condition,
        at: Moment,
    ) -> Result<Written, Fault> {
        let written = self.0.write(key, bytes, &condition, at).await;
        written.map_err(|failure| self.0.fault(key, failure))
    }

    async fn remove(&self, key: &str, at: Moment) -> Result<(), Fault> {
        let removed = self.0.delete(key, None, at).await;
        removed.map_err(|failure| self.0.fault(key, failure))
    }

    async fn list(&self, prefix: &str, after: Option<String>) -> Result<Page<Named>, Fault> {
        let page = self.0.list(prefix, after.as_deref()).await;
        page.map_err(|failure| self.0.fault(prefix, failure))
    }

    async fn time(&self) -> Result<Moment, Fault> {
        let time = self.0.time(keys::PROTOCOL).await;
        time.map_err(|failure| self.0.fault("asked for its time", failure))
    }
}

impl RegionBucket {
    /// Reads the files that the keys name, and sends nothing.
    pub fn open(keys: &BucketKeys, timing: &Timing, modes: Modes) -> Result<Self, Misconfigured> {
        Bucket::open(keys, timing, modes).map(Self)
    }

    /// With pages of that many names at most.
    pub fn paged_by(self, names: u16) -> Self {
        Self(self.0.paged_by(names))
    }

    /// Tries the store. What it lacks is `Unfit`.
    pub async fn check(&self) -> Result<(), Fault> {
        // The bucket's lifecycle rule takes from there what a killed check leaves.
        self.0.check("parked/").await
    }
}

impl RegionObjects for RegionBucket {
    async fn put(&self, key: &str, file: &LocalFile, at: Moment) -> Result<Version, Fault> {
        let version = self.0.upload(key, Some(file), at).await;
        version.map_err(|failure| self.0.fault(key, failure))
    }

    async fn fetch(
        &self,
        key: &str,
        version: Option<&Version>,
        into: &LocalFile,
    ) -> Result<u64, Fault> {
        let size = self.0.download(key, version, into).await;
        size.map_err(|failure| self.0.fault(key, failure))
    }

    async fn versions(
        &self,
        prefix: &str,
        after: Option<String>,
    ) -> Result<Page<Versioned>, Fault> {
        let page = self.0.versions(prefix, after.as_deref()).await;
        page.map_err(|failure| self.0.fault(prefix, failure))
    }

    async fn folders(&self, prefix: &str, after: Option<String>) -> Result<Page<String>, Fault> {
        let page = self.0.folders(prefix, after.as_deref()).await;
        page.map_err(|failure| self.0.fault(prefix, failure))
    }

    async fn copy(&self, key: &str, version: &Version, to: &str, at: Moment) -> Result<(), Fault> {
        let copied = self.0.copy(key, version, to, at).await;
        copied.map_err(|failure| self.0.fault(key, failure))
    }

    async fn delete(&self, key: &str, version: Option<&Version>, at: Moment) -> Result<(), Fault> {
        let deleted = self.0.delete(key, version, at).await;
        deleted.map_err(|failure| self.0.fault(key, failure))
    }

    async fn read(&self, key: &str) -> Result<Option<Found>, Fault> {
        let found = self.0.read(key, None).await;
        found.map_err(|failure| self.0.fault(key, failure))
    }

    async fn create(&self, key: &str, bytes: Vec<u8>, at: Moment) -> Result<Written, Fault> {
        let written = self.0.write(key, bytes, &Condition::Absent, at).await;
        written.map_err(|failure| self.0.fault(key, failure))
    }
}

impl LaneBuckets {
    /// Reads the files that the keys name, and sends nothing.
    pub fn add(
        &mut self,
        region: Region,
        keys: &BucketKeys,
        timing: &Timing,
        modes: Modes,
    ) -> Result<(), Misconfigured> {
        self.0.insert(region, Bucket::open(keys, timing, modes)?);
        Ok(())
    }

    /// Pushes an object into that region and withdraws it. A store that lets this host copy it, and
    /// not read it, is `Unfit`.
    pub async fn check(&self, region: &Region) -> Result<(), Fault> {
        self.of(region)?.check_lanes().await
    }

    fn of(&self, region: &Region) -> Result<&Bucket, Fault> {
        let none = || Fault::Unfit(format!("this host has no credentials for region {region}"));
        self.0.get(region).ok_or_else(none)
    }
}

impl LaneObjects for LaneBuckets {
    async fn push(
        &self,
        region: &Region,
        key: &str,
        file: Option<&LocalFile>,
        at: Moment,
    ) -> Result<Version, Fault> {
        let bucket = self.of(region)?;
        let version = bucket.upload(key, file, at).await;
        version.map_err(|failure| bucket.fault(key, failure))
    }

    async fn withdraw(
        &self,
        region: &Region,
        key: &str,
        version: &Version,
        at: Moment,
    ) -> Result<(), Fault> {
        let bucket = self.of(region)?;
        let deleted = bucket.delete(key, Some(version), at).await;
        deleted.map_err(|failure| bucket.fault(key, failure))
    }
}

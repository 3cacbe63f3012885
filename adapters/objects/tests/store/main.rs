//! The adapter on the real store, and on peers that misbehave.

mod check;
mod configuration;
mod conformance;
mod custody;
mod peers;
mod rights;

use std::path::Path;

use bronzeward_apps::ports::RegionObjects;
use bronzeward_apps::ports::{Fault, LocalFile, Runtime, Versioned, whole};
use bronzeward_custody::{Moment, Region};
use bronzeward_harness::objects::{Access, Buckets};
use bronzeward_objects::{
    BucketKeys, ControlBucket, LaneBuckets, Modes, RegionBucket, SystemRuntime, Timing,
};
use bronzeward_words::id::HostId;

/// Buckets with a host in each region.
struct World {
    buckets: Buckets,
    dub: HostId,
    lon: HostId,
}

impl World {
    fn new() -> Self {
        let (dub, lon) = (SystemRuntime.mint(), SystemRuntime.mint());
        let buckets = Buckets::fresh(&[(dub, "ie"), (lon, "uk")]).unwrap();
        Self { buckets, dub, lon }
    }

    async fn everything(&self, of: &str) -> Vec<Versioned> {
        let bucket = region(&self.buckets.admin(of));
        whole(|after| bucket.versions("", after)).await.unwrap()
    }
}

fn now() -> Moment {
    SystemRuntime.now()
}

fn keys(access: &Access) -> BucketKeys {
    serde_json::from_str(&access.yaml()).unwrap()
}

fn control(access: &Access) -> ControlBucket {
    ControlBucket::open(&keys(access), &Timing::default(), Modes::Closed).unwrap()
}

fn region(access: &Access) -> RegionBucket {
    RegionBucket::open(&keys(access), &Timing::default(), Modes::Closed).unwrap()
}

fn lanes(into: &str, access: &Access) -> LaneBuckets {
    let (mut lanes, into) = (LaneBuckets::default(), Region(into.into()));
    let added = lanes.add(into, &keys(access), &Timing::default(), Modes::Closed);
    added.map(|()| lanes).unwrap()
}

/// One that only its owner may read.
fn file(folder: &Path, content: impl AsRef<[u8]>) -> LocalFile {
    let file = tempfile::NamedTempFile::new_in(folder).unwrap();
    let (_, path) = file.keep().unwrap();
    std::fs::write(&path, content).unwrap();
    LocalFile(path.to_str().unwrap().into())
}

fn credentials(key: &str, secret: &str) -> String {
    format!("aws_access_key_id = {key}\naws_secret_access_key = {secret}\n")
}

#[track_caller]
fn assert_unfit<T>(answer: Result<T, Fault>, words: &str) {
    match answer.map(drop) {
        Err(Fault::Unfit(say)) if say.contains(words) => {}
        other => panic!("{other:?} is not unfit with \"{words}\""),
    }
}

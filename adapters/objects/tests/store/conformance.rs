//! The list of cases that the simulated store runs too, and what only a real one can show.

use std::time::Duration;

use bronzeward_apps::ports::{LocalFile, RegionObjects};
use bronzeward_custody::{Moment, Region};
use bronzeward_object_cases::{Case, Subject, run};
use bronzeward_objects::{ControlBucket, LaneBuckets, RegionBucket, Timing};
use futures::FutureExt;
use futures::future::join_all;
use tempfile::TempDir;

use crate::{World, assert_unfit, control, file, lanes, now, region};

struct Real(ControlBucket, RegionBucket, LaneBuckets, TempDir);

impl Subject for Real {
    type Control = ControlBucket;
    type Region = RegionBucket;
    type Lanes = LaneBuckets;

    fn control(&self) -> &ControlBucket {
        &self.0
    }

    fn region(&self) -> &RegionBucket {
        &self.1
    }

    fn lanes(&self) -> &LaneBuckets {
        &self.2
    }

    fn region_name(&self) -> Region {
        Region("ie".into())
    }

    fn now(&self) -> Moment {
        now()
    }

    fn signed_for(&self) -> Duration {
        Timing::default().signed_for
    }

    fn file(&self, content: u8) -> LocalFile {
        file(self.3.path(), [content])
    }

    fn content(&self, file: &LocalFile) -> Option<u8> {
        let [content] = std::fs::read(&file.0).ok()?.try_into().ok()?;
        Some(content)
    }
}

async fn conforms(page: u16) {
    let World { buckets, dub, lon } = World::new();
    let real = Real(
        control(&buckets.control(dub)).paged_by(page),
        region(&buckets.region(dub, "ie")).paged_by(page),
        lanes("ie", &buckets.region(lon, "ie")),
        TempDir::new().unwrap(),
    );
    let tried = Case::ALL.iter().map(async |case| {
        let running = std::panic::AssertUnwindSafe(run(*case, &real));
        running.catch_unwind().await.err().map(|_| *case)
    });
    let failed = Vec::from_iter(join_all(tried).await.into_iter().flatten());
    assert_eq!(failed, []);
}

#[tokio::test]
async fn the_real_store_passes_every_case_in_pages_of_one() {
    conforms(1).await;
}

#[tokio::test]
async fn the_real_store_passes_every_case_in_whole_pages() {
    conforms(1000).await;
}

#[tokio::test]
async fn a_file_of_many_pieces_comes_back_the_same_and_outlives_its_original_as_a_copy() {
    let (World { buckets, dub, .. }, folder) = (World::new(), TempDir::new().unwrap());
    let bucket = region(&buckets.region(dub, "ie"));
    let content: Vec<u8> = (0..=250).collect::<Vec<u8>>().repeat(40_001);
    let (sent, back) = (file(folder.path(), &content), file(folder.path(), "old"));
    let (key, copy) = ("apps/a b/ä+%&", "parked/a b/ä+%&@1");
    let version = bucket.put(key, &sent, now()).await.unwrap();
    let listed = bucket.versions("apps/a b/", None).await.unwrap().items;
    assert_eq!(
        (listed[0].key.as_str(), &listed[0].version),
        (key, &version)
    );
    bucket.copy(key, &version, copy, now()).await.unwrap();
    bucket.delete(key, Some(&version), now()).await.unwrap();
    let size = bucket.fetch(copy, None, &back).await.unwrap();
    assert_eq!(size, content.len() as u64);
    assert!(std::fs::read(&back.0).unwrap() == content);

    let nowhere = LocalFile(format!("{}/none/file", folder.path().display()));
    assert_unfit(bucket.put(key, &nowhere, now()).await, "cannot be read");
    assert_unfit(
        bucket.fetch(copy, None, &nowhere).await,
        "cannot be written",
    );
    assert_unfit(bucket.delete("apps/a/../b", None, now()).await, "..");
}

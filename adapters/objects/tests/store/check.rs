//! What the check of a store says, and that it leaves nothing.

use bronzeward_apps::ports::ControlObjects;
use bronzeward_custody::Region;
use bronzeward_harness::objects::{Access, CONTROL};
use tempfile::TempDir;

use crate::{World, assert_unfit, control, credentials, file, lanes, region};

#[tokio::test]
async fn a_good_store_passes_within_the_rights_of_who_asks_and_keeps_nothing() {
    let world = World::new();
    let (buckets, dub) = (&world.buckets, world.dub);
    control(&buckets.server()).check(None).await.unwrap();
    let own = control(&buckets.control(dub));
    own.check(Some(dub)).await.unwrap();
    region(&buckets.region(dub, "ie")).check().await.unwrap();
    let lanes = lanes("uk", &buckets.region(dub, "uk"));
    lanes.check(&Region("uk".into())).await.unwrap();
    for of in [CONTROL, "ie", "uk"] {
        assert_eq!(world.everything(of).await, []);
    }
}

#[tokio::test]
async fn a_bucket_without_versioning_fails_and_keeps_nothing() {
    let world = World::new();
    let (buckets, lack) = (&world.buckets, "does not have versioning on");
    buckets.unversioned(CONTROL).unwrap();
    buckets.versioning("ie", false).unwrap();
    buckets.unversioned("uk").unwrap();
    assert_unfit(control(&buckets.server()).check(None).await, lack);
    assert_unfit(region(&buckets.region(world.dub, "ie")).check().await, lack);
    let lanes = lanes("uk", &buckets.region(world.dub, "uk"));
    assert_unfit(lanes.check(&Region("uk".into())).await, lack);
    for of in [CONTROL, "ie", "uk"] {
        assert_eq!(world.everything(of).await, [], "{of}");
    }
}

#[tokio::test]
async fn wrong_credentials_fail_until_their_file_is_mended() {
    let (World { buckets, dub, lon }, folder) = (World::new(), TempDir::new().unwrap());
    let right = std::fs::read_to_string(buckets.server().credentials).unwrap();
    let key = right.split_whitespace().nth(2).unwrap();
    let path = file(folder.path(), credentials("unknown", "wrong")).0;
    let bucket = control(&Access {
        credentials: path.clone().into(),
        ..buckets.server()
    });
    assert_unfit(bucket.check(None).await, "does not accept the credentials");
    std::fs::write(&path, credentials(key, "wrong")).unwrap();
    assert_unfit(bucket.check(None).await, "does not accept the credentials");
    std::fs::write(&path, "").unwrap();
    assert_unfit(bucket.check(None).await, "must be in a file that has");
    let as_windows_saves = right
        .replace('\n', "\r\n")
        .replace("aws_access", "AWS_ACCESS");
    std::fs::write(&path, format!("\u{feff}{as_windows_saves}")).unwrap();
    bucket.check(None).await.unwrap();
    let commented = right.replace('\n', "  # since May\n");
    let commented = format!("# aws_access_key_id = former\n; ours\n[default]\n{commented}");
    std::fs::write(&path, commented).unwrap();
    bucket.check(None).await.unwrap();

    let of_another_host = control(&buckets.control(lon)).check(Some(dub)).await;
    assert_unfit(of_another_host, "does not allow this");
    let of_lanes = region(&buckets.region(lon, "ie")).check().await;
    assert_unfit(of_lanes, "does not allow this");
}

#[tokio::test]
async fn a_bucket_that_does_not_exist_is_not_taken_for_an_empty_one() {
    let World { buckets, .. } = World::new();
    let bucket = control(&buckets.server());
    buckets.lose(CONTROL).unwrap();
    assert_unfit(bucket.read("custody/a.json").await, "does not exist");
    assert_unfit(bucket.list("custody/", None).await, "does not exist");
}

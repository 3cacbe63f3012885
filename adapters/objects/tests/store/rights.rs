//! What the store lets a host's credentials, and the server's, do.

use bronzeward_apps::ports::{Fault, RegionObjects};
use bronzeward_harness::objects::{Access, CONTROL};

use crate::{World, assert_unfit, now, region};

/// Which of reading, writing, deleting and listing succeed at a key that exists.
async fn may(world: &World, with: &Access, of: &str, key: &str) -> String {
    let admin = world.buckets.admin(of);
    let credentials = with.credentials.clone();
    let tried = region(&Access {
        credentials,
        ..admin.clone()
    });
    let admin = region(&admin);
    admin.create(key, vec![1], now()).await.unwrap();
    let version = admin.versions(key, None).await.unwrap().items.remove(0);
    let mut allowed = String::new();
    let mut note = |letter, answer: Result<(), Fault>| match answer {
        Ok(()) => allowed.push(letter),
        refused => assert_unfit(refused, "does not allow this"),
    };
    note('r', tried.read(key).await.map(drop));
    let beside = format!("{key}2");
    note('w', tried.create(&beside, vec![1], now()).await.map(drop));
    note('d', tried.delete(key, Some(&version.version), now()).await);
    let folder = &key[..key.rfind('/').map_or(0, |slash| slash + 1)];
    note('l', tried.versions(folder, None).await.map(drop));
    let kept = admin.read(key).await.unwrap().is_some();
    let made = admin.read(&beside).await.unwrap().is_some();
    assert_eq!(
        (made, kept),
        (allowed.contains('w'), !allowed.contains('d'))
    );
    allowed
}

// covers-part: MOV-AGT-2 (the store refuses a host each read, write, deletion and listing beyond its rights; SeaweedFS does not ask who may read the source of a copy)
#[tokio::test]
async fn a_host_is_refused_all_but_its_rights_and_the_server_all_but_the_control_bucket() {
    let world = World::new();
    let (buckets, dub, lon) = (&world.buckets, world.dub, world.lon);
    let (control, server) = (buckets.control(dub), buckets.server());
    let (own, other) = (buckets.region(dub, "ie"), buckets.region(dub, "uk"));
    for (with, of, key, expected) in [
        (&control, CONTROL, "custody/app.json", "rwdl"),
        (&control, CONTROL, &format!("hosts/{dub}.json"), "rwdl"),
        (&control, CONTROL, &format!("hosts/{dub}/apps/a"), "rwdl"),
        (&control, CONTROL, &format!("hosts/{lon}.json"), "rl"),
        (&control, CONTROL, &format!("hosts/{lon}/apps/a"), "rl"),
        (&control, CONTROL, &format!("power/{dub}.json"), "rl"),
        (&control, CONTROL, "settings/a.json", "rl"),
        (&control, CONTROL, "protocol.json", "rl"),
        (&control, "uk", "lanes/a/k", ""),
        (&own, "ie", "apps/b/k", "rwdl"),
        (&own, "ie", "lanes/b/k", "rwdl"),
        (&own, "ie", "parked/b/k", "rwdl"),
        (&own, "ie", "other/b/k", ""),
        (&own, "uk", "apps/b/k", ""),
        (&other, "uk", "lanes/c/k", "wdl"),
        (&other, "uk", "apps/c/k", ""),
        (&other, "uk", "parked/c/k", ""),
        (&other, "uk", "k", ""),
        (&server, CONTROL, "power/d.json", "rwdl"),
        (&server, "ie", "apps/d/k", ""),
        (&server, "uk", "lanes/d/k", ""),
    ] {
        assert_eq!(may(&world, with, of, key).await, expected, "{of}: {key}");
    }
}

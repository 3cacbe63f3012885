//! What the store lets a host's credentials, and the server's, do.

use std::time::Duration;

use bronzeward_apps::ports::{Fault, RegionObjects};
use bronzeward_custody::Region;
use bronzeward_harness::objects::{Access, CONTROL, POLICY};
use bronzeward_harness::tool;
use rusty_s3::{Bucket, Credentials, S3Action, UrlStyle};

use crate::{World, assert_unfit, lanes, now, region};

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

// covers: MOV-AGT-2 (SeaweedFS, set up as the guide says, refuses a host each read, write, copy, deletion and listing of objects beyond its rights)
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

/// The status of a copy from any bucket, which the adapter never asks for.
async fn copy(with: &Access, source: &str, to: &str) -> u16 {
    let text = std::fs::read_to_string(&with.credentials).unwrap();
    let words: Vec<_> = text.split_whitespace().collect();
    let key = Credentials::new(words[2], words[5]);
    let endpoint = with.endpoint.parse::<reqwest::Url>().unwrap();
    let bucket = Bucket::new(endpoint, UrlStyle::Path, with.bucket.clone(), "us-east-1").unwrap();
    let mut request = bucket.put_object(Some(&key), to);
    request.headers_mut().insert("x-amz-copy-source", source);
    let client = reqwest::Client::builder().no_proxy().build().unwrap();
    let request = client.put(request.sign(Duration::from_secs(600)));
    let answer = request.header("x-amz-copy-source", source).send().await;
    answer.unwrap().status().as_u16()
}

// covers-part: MOV-AGT-2 (the copies, which the guide's bucket policy refuses)
#[tokio::test]
async fn a_host_copies_another_regions_object_only_where_the_guides_policy_is_missing() {
    let guide = std::fs::read_to_string(tool::checkout().join("docs/operator/apps.md"));
    assert!(guide.unwrap().contains(POLICY));
    let world = World::new();
    let (buckets, dub) = (&world.buckets, world.dub);
    let (own, other) = (buckets.region(dub, "ie"), buckets.region(dub, "uk"));
    let control = buckets.control(dub);
    let uk = region(&buckets.admin("uk"));
    uk.create("apps/a/k", vec![1], now()).await.unwrap();
    let plain = format!("/{}/apps/a/k", other.bucket);
    let copies = [
        (&own, plain.clone(), "parked/k"),
        (&own, plain[1..].to_owned(), "parked/k"),
        (&own, format!("/{}/..{plain}", own.bucket), "parked/k"),
        (&own, format!("/{}/%2E%2e{plain}", own.bucket), "parked/k"),
        (&control, plain.clone(), "custody/k"),
        (&other, plain, "lanes/k"),
    ];
    for (with, source, to) in &copies {
        assert_eq!(copy(with, source, to).await, 403, "{source} to {to}");
    }
    for (of, objects) in [(CONTROL, 0), ("ie", 0), ("uk", 1)] {
        assert_eq!(world.everything(of).await.len(), objects, "{of}");
        buckets.without_policy(of).unwrap();
    }
    for (with, source, to) in &copies {
        assert_eq!(copy(with, source, to).await, 200, "{source} to {to}");
    }
}

#[tokio::test]
async fn the_check_of_another_region_names_a_missing_policy_and_keeps_nothing() {
    let world = World::new();
    let uk = Region("uk".into());
    let of_a_host = lanes("uk", &world.buckets.region(world.dub, "uk"));
    of_a_host.check(&uk).await.unwrap();
    world.buckets.without_policy("uk").unwrap();
    assert_unfit(of_a_host.check(&uk).await, "copy what it may not read");
    let of_a_reader = lanes("uk", &world.buckets.admin("uk"));
    of_a_reader.check(&uk).await.unwrap();
    assert_eq!(world.everything("uk").await, []);
}

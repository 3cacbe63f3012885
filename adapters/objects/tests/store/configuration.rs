//! The keys of a bucket and the lengths of time.

use std::os::unix::fs::PermissionsExt;
use std::time::Duration;

use bronzeward_objects::{BucketKeys, ControlBucket, Modes, Timing, TimingKeys};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{credentials, file};

/// The lengths, or the key that is refused.
fn timing(block: Value) -> Result<Timing, String> {
    let keys: TimingKeys =
        serde_path_to_error::deserialize(block).map_err(|error| error.path().to_string())?;
    keys.timing().map_err(|refused| refused.key.into())
}

#[test]
fn each_length_has_its_key_and_its_default() {
    assert_eq!(timing(json!({})), Ok(Timing::default()));
    let said = json!({
        "signedFor": "2s", "requestMost": "3s", "clocks": "0s", "window": "30s", "opening": "1s",
        "readyWithin": "5s", "settle": "900ms", "stopGrace": "800ms", "restartWait": "100ms",
        "sync": "110ms", "poll": "120ms", "rest": "500ms", "freshFor": "6s",
        "unreadyWarning": "1m", "unreadyAbort": "2m", "wayBackMost": "3m", "folderInterval": "7s",
        "fullFileInterval": "1h", "patrolInterval": "2h", "asideFor": "3h",
    });
    let (millis, seconds) = (Duration::from_millis, Duration::from_secs);
    let expected = Timing {
        signed_for: seconds(2),
        request_most: seconds(3),
        clocks: seconds(0),
        window: seconds(30),
        opening: seconds(1),
        ready_within: seconds(5),
        settle: millis(900),
        stop_grace: millis(800),
        restart_wait: millis(100),
        sync: millis(110),
        poll: millis(120),
        rest: millis(500),
        fresh_for: seconds(6),
        unready_warning: seconds(60),
        unready_abort: seconds(120),
        way_back_most: seconds(180),
        folder_interval: seconds(7),
        full_file_interval: seconds(3600),
        patrol_interval: seconds(7200),
        aside_for: seconds(10800),
    };
    assert_eq!(timing(said.clone()), Ok(expected));
    for key in said.as_object().unwrap().keys() {
        let zero = (key != "clocks").then_some(json!("0s"));
        let nonsense = [
            json!(5),
            json!("5"),
            json!("1.5s"),
            json!("-1s"),
            json!("9000h"),
        ];
        for value in nonsense.into_iter().chain(zero) {
            assert_eq!(timing(json!({key: value})), Err(key.clone()));
        }
    }
}

#[test]
fn lengths_that_contradict_each_other_are_refused() {
    for (key, value) in [
        ("signedFor", "1s"),
        ("window", "55s"),
        ("poll", "6s"),
        ("x", "1s"),
    ] {
        assert_eq!(timing(json!({key: value})), Err(key.into()));
    }
}

#[test]
fn a_bucket_is_refused_by_the_key_that_is_wrong() {
    let folder = TempDir::new().unwrap();
    let file = |text: &str| file(folder.path(), text).0;
    let (good, open) = (credentials("k", "s"), file(&credentials("k", "s")));
    std::fs::set_permissions(&open, PermissionsExt::from_mode(0o644)).unwrap();
    let refused = |changes: Value| {
        let mut block =
            json!({"endpoint": "https://s3.example", "bucket": "apps", "credentials": file(&good)});
        let members = block.as_object_mut().unwrap();
        members.extend(changes.as_object().unwrap().clone());
        let keys: BucketKeys = serde_json::from_value(block).unwrap();
        let opened = ControlBucket::open(&keys, &Timing::default(), Modes::Closed);
        opened.err().map(|refused| refused.key)
    };
    assert_eq!(refused(json!({"signingRegion": "eu-west-1"})), None);
    assert_eq!(refused(json!({"endpoint": "http://[::1]:9000/s3"})), None);
    let plain = json!({"endpoint": "http://s3.example", "plainHttp": true});
    assert_eq!(refused(plain), None);
    for (key, value) in [
        ("endpoint", "s3.example"),
        ("endpoint", "ftp://s3.example"),
        ("endpoint", "http://s3.example"),
        ("endpoint", "https://user:secret@s3.example"),
        ("endpoint", "https://s3.example/?a=b"),
        ("bucket", ""),
        ("bucket", "apps/uk"),
        ("signingRegion", "eu/1"),
        ("credentials", "/nonexistent"),
        ("credentials", &open),
        ("credentials", &file("k:s")),
        ("credentials", &file(&good.repeat(2))),
        ("caFile", "/nonexistent"),
        ("caFile", &file("no certificate")),
    ] {
        assert_eq!(refused(json!({key: value})), Some(key), "{value}");
    }
}

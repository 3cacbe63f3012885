//! Identity files, and the check of a machine.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use age::secrecy::ExposeSecret;
use bronzeward_harness::run_dir::RunDir;
use bronzeward_host::{Key, check};

use crate::bench::{Bench, EXECUTABLE, IDENTITY, unfit};

fn save(path: &Path, text: &str, mode: u32) {
    fs::write(path, text).unwrap();
    fs::set_permissions(path, Permissions::from_mode(mode)).unwrap();
}

fn as_keygen_writes_it() -> String {
    let (public, secret) = (IDENTITY.to_public(), IDENTITY.to_string());
    format!(
        "# created: 2026-01-02T03:04:05Z\n# public key: {public}\n{}\n",
        secret.expose_secret()
    )
}

#[test]
fn a_key_loads_as_people_save_it_and_a_refusal_names_place_and_rule() {
    let (dir, text) = (RunDir::new("host").unwrap(), as_keygen_writes_it());
    let path = dir.path().join("app.key");
    unfit(
        Key::load(&path).map(drop),
        "app.key must be a file that can be read",
    );
    let saved = [
        text.clone(),
        text.trim_end().into(),
        format!("\u{feff}{}\r\n", text.replace('\n', " \r\n")),
        format!("{text}{}", *Key::generate()),
    ];
    for text in saved {
        save(&path, &text, 0o600);
        assert_eq!(
            Key::load(&path).unwrap().recipient(),
            IDENTITY.to_public().to_string()
        );
    }
    for (text, mode, words) in [
        (&text[..], 0o644, "closed to all but its owner"),
        (
            &text[..text.len() - 3],
            0o600,
            "line 3 is neither a comment nor an age identity",
        ),
        ("# nothing\n", 0o600, "holds no age identity"),
    ] {
        save(&path, text, mode);
        assert!(!unfit(Key::load(&path).map(drop), words).contains("AGE-SECRET"));
    }
}

#[tokio::test]
async fn the_check_passes_beside_an_agent_and_names_each_thing_that_is_missing() {
    let bench = Bench::new().await;
    let (data, key) = (bench.folder.path(), bench.dir.path().join("app.key"));
    save(&key, &as_keygen_writes_it(), 0o400);
    let checked = check(data, &key, EXECUTABLE.as_ref()).await;
    assert_eq!((checked.namespaces, checked.folder), (Ok(()), Ok(())));
    assert_eq!(checked.key, Ok(IDENTITY.to_public().to_string()));
    assert_eq!(fs::read_dir(data).unwrap().count(), 2, "it leaves no file");

    let checked = check(&key.join("data"), data, "true".as_ref()).await;
    assert!(checked.namespaces.is_err());
    unfit(checked.folder, "app.key/data cannot be made");
    unfit(checked.key, "is a regular file");
}

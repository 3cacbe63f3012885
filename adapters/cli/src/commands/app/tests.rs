//! Settings files as people save them.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bronzeward_words::apps::AppSettings;
use serde_json::{Value, json};

use super::settings::SettingsFile;
use crate::failure::Done;

const SECRET: &str = "Zq7-planted";
const FILE: &str = "\
program:
  path: /opt/notes
  sha256: 1111111111111111111111111111111111111111111111111111111111111111
  arguments: [serve, '--http=127.0.0.1:$(PORT)', 010]
database: data/notes.db
readyPath: /health
listen: 8090
environment:
  LEVEL: 3
secrets:
  TOKEN: Zq7-planted
  PEM: |
    one
    two
reach: ['db.example:5432']
restart: anywhere
";

fn read(text: &str) -> Done<SettingsFile> {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("notes.yaml");
    std::fs::write(&path, text).unwrap();
    SettingsFile::read(&path)
}

/// What is sent, with the secrets as the hosts' key opens them.
fn opened(text: &str) -> Value {
    let key = age::pq::Identity::generate();
    let recipient = key.to_public().to_string();
    let sent: AppSettings = read(text).unwrap().encrypted(&recipient).unwrap();
    assert_eq!(sent.misfits(&recipient), []);
    let mut body = json!(sent);
    assert!(!body.to_string().contains(SECRET));
    if let Some(secrets) = sent.secrets {
        let plain = age::decrypt(&key, &STANDARD.decode(secrets.file).unwrap()).unwrap();
        body["secrets"] = serde_json::from_slice(&plain).unwrap();
    }
    body
}

#[test]
fn yaml_and_json_with_any_line_ends_give_the_same_settings_and_only_the_key_opens_the_secrets() {
    let wanted = json!({
        "program": {
            "path": "/opt/notes", "sha256": "1".repeat(64),
            "arguments": ["serve", "--http=127.0.0.1:$(PORT)", "010"],
        },
        "database": "data/notes.db", "readyPath": "/health", "listen": 8090,
        "environment": {"LEVEL": "3"}, "secrets": {"TOKEN": SECRET, "PEM": "one\ntwo\n"},
        "reach": ["db.example:5432"], "restart": "anywhere",
    });
    let tabbed = format!("{wanted:#}").replace("  ", "\t");
    let quoted = FILE.replace("8090", "\"8090\" # a comment");
    for text in [FILE, &wanted.to_string(), &tabbed, &quoted] {
        assert_eq!(opened(text), wanted);
        let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        assert_eq!(opened(&windows), wanted);
    }
    let least = opened(FILE.split("environment").next().unwrap());
    assert_eq!(least.get("secrets"), None);
    assert_eq!(least["restart"], "manual");
}

#[test]
fn a_mistake_is_named_by_its_line_and_its_rule_and_never_by_what_stands_there() {
    for (from, to, said) in [
        (FILE, "", "1: it has no settings"),
        ("8090", SECRET, "7: `listen` must be a port's number alone"),
        ("8090", "':8090'", "7: `listen` must be a port's number"),
        ("8090", "'80'", "7: `listen` must be from 1024 to 65535"),
        ("  path", "\tpath", "2: a tab stands here"),
        ("  sha256", "\tsha256", "3: a tab stands here"),
        (" 8090", "\t8090", "7: a tab stands here"),
        (SECRET, "@Zq7\tplanted", "11: this is neither YAML nor JSON"),
        ("8090", "80", "7: `listen` must be from 1024 to 65535"),
        (
            "/opt/notes",
            SECRET,
            "2: `program.path` must be an absolute",
        ),
        ("db.example:5432", SECRET, "15: `reach.0` must be host:port"),
        ("anywhere", SECRET, "16: `restart` must be manual or"),
        ("readyPath: /health\n", "", "1: `readyPath` is missing"),
        (
            "restart",
            SECRET,
            "16: the keys here are program, database,",
        ),
        ("arguments", SECRET, "4: the keys here are path, sha256,"),
        ("TOKEN", SECRET, "11: a variable must be named by letters"),
        ("TOKEN", "PORT", "11: a variable must be named by letters"),
        (
            "TOKEN",
            "LEVEL",
            "11: this variable stands in `environment`",
        ),
        ("TOKEN", "PEM", "12: this key stands twice"),
        (SECRET, "!Zq7-planted", "11: a text belongs here"),
        (SECRET, "[Zq7-planted]", "11: a text belongs here"),
        (SECRET, "@Zq7-planted", "11: this is neither YAML nor JSON"),
        ("reach", "---\nreach", "16: settings are one document"),
    ] {
        let why = read(&FILE.replace(from, to)).err().expect(said).why;
        let (_, after) = why.split_once("notes.yaml:").unwrap();
        assert!(after.starts_with(said), "{why}");
        assert!(!after.contains("Zq7") && !after.contains('@'), "{why}");
    }
}

#[test]
#[expect(deprecated, reason = "operators have such keys")]
fn a_classic_recipient_is_taken_too_and_a_text_that_is_none_is_refused() {
    let key = age::x25519::Identity::generate();
    let encrypted = |recipient: &str| read(FILE).unwrap().encrypted(recipient);
    let secrets = encrypted(&key.to_public().to_string()).unwrap().secrets;
    let file = STANDARD.decode(secrets.unwrap().file).unwrap();
    let plain = String::from_utf8(age::decrypt(&key, &file).unwrap()).unwrap();
    assert!(plain.contains(SECRET));
    assert!(encrypted("age1nobody").is_err());
}

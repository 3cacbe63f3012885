//! The systemd unit that is shipped, and the configuration beside it.

use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::io::Write as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use bronzeward_server::commands::Cli;
use clap::Parser as _;

fn shipped(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../packaging/systemd");
    folder.join(name)
}

/// The unit's lines as section, key and value.
fn unit() -> Vec<(String, String, String)> {
    let text = fs::read_to_string(shipped("bronzeward.service")).unwrap();
    let mut section = String::new();
    let mut lines = Vec::new();
    for line in text.lines() {
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        if let Some(name) = line.strip_prefix('[').and_then(|l| l.strip_suffix(']')) {
            name.clone_into(&mut section);
            continue;
        }
        let (key, value) = line.split_once('=').expect("a line is a key and a value");
        lines.push((section.clone(), key.to_owned(), value.to_owned()));
    }
    lines
}

fn values(key: &str) -> Vec<String> {
    let lines = unit().into_iter().filter(|(_, one, _)| one == key);
    lines.map(|(_, _, value)| value).collect()
}

fn credentials() -> BTreeSet<String> {
    let named = values("LoadCredential");
    let names = named.iter().filter_map(|value| value.split_once(':'));
    names.map(|(name, _)| name.to_owned()).collect()
}

#[test]
fn the_unit_says_each_thing_once_and_starts_a_command_that_there_is() {
    let mut seen = BTreeSet::new();
    for (section, key, _) in unit() {
        assert!(["Unit", "Service", "Install"].contains(&section.as_str()));
        let repeated = !seen.insert((section, key.clone()));
        let is_a_list = ["LoadCredential", "SystemCallFilter"].contains(&key.as_str());
        assert!(!repeated || is_a_list, "{key} stands twice");
    }
    let command = values("ExecStart");
    assert!(Cli::try_parse_from(command[0].split(' ')).is_ok());
}

/// The guide's configuration for the runner's unit, under what systemd would give it.
#[test]
fn the_runners_unit_starts_a_runner_that_finds_its_token_among_the_credentials() {
    let unit = fs::read_to_string(shipped("bronzeward-runner@.service")).unwrap();
    let unit = unit.replace("%i", "resizer");
    let value = |key| {
        unit.lines()
            .find_map(|line| line.strip_prefix(key))
            .unwrap()
    };
    let guide = fs::read_to_string(shipped("../../docs/operator/observed.md")).unwrap();
    let (_, section) = guide
        .split_once("## Runner and reader as services")
        .unwrap();
    let config = section
        .split("```")
        .nth(1)
        .unwrap()
        .trim_start_matches("yaml");
    let mut words: Vec<&str> = value("ExecStart=").split(' ').skip(1).collect();
    let (credential, token) = value("LoadCredential=").split_once(':').unwrap();
    assert!(section.contains(words.pop().unwrap()) && section.contains(token));

    // A work folder that cannot be made ends it behind its token, before it asks anybody.
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("resizer.yaml");
    let state = format!("/var/lib/{}", value("StateDirectory="));
    assert!(config.contains(&state));
    let config = config.replace("bronzeward.example", "127.0.0.1:0");
    fs::write(&file, config.replace(&state, "resizer.yaml")).unwrap();
    let said = || {
        let mut runner = Command::new(env!("CARGO_BIN_EXE_bronzeward"));
        let runner = runner.args(&words).arg(&file);
        let ended = runner.env("CREDENTIALS_DIRECTORY", folder.path()).output();
        String::from_utf8(ended.unwrap().stderr).unwrap()
    };
    assert!(said().contains("runner: tokenFile: "), "{}", said());
    let token = folder.path().join(credential);
    fs::write(&token, "planted").unwrap();
    fs::set_permissions(token, Permissions::from_mode(0o400)).unwrap();
    assert!(said().contains("runner: work: "), "{}", said());
}

#[test]
fn the_units_filter_lets_the_renderer_be_confined() {
    let filter = values("SystemCallFilter");
    for call in [
        "seccomp",
        "landlock_create_ruleset",
        "landlock_add_rule",
        "landlock_restrict_self",
    ] {
        assert!(filter[0].split(' ').any(|one| one == call), "{call}");
    }
}

/// Runs the shipped program on the shipped configuration with credentials as systemd lays them.
/// The token is none, so that nothing is asked of anybody.
fn started(credentials: &Path) -> String {
    let mut child = Command::new(env!("CARGO_BIN_EXE_bronzeward"))
        .args(["check-token", "--config"])
        .arg(shipped("config.yaml"))
        .env("CREDENTIALS_DIRECTORY", credentials)
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    // A program that refuses its configuration reads no token.
    let _unread = child.stdin.take().unwrap().write_all(b"opaque");
    String::from_utf8(child.wait_with_output().unwrap().stderr).unwrap()
}

#[test]
fn the_shipped_configuration_finds_its_secrets_among_the_units_credentials() {
    let folder = tempfile::tempdir().unwrap();
    for name in credentials() {
        let file = folder.path().join(name);
        fs::write(&file, "planted").unwrap();
        fs::set_permissions(file, Permissions::from_mode(0o400)).unwrap();
    }
    let said = started(folder.path());
    assert!(said.contains("token refused: malformed"), "{said}");
    fs::remove_file(folder.path().join("executor")).unwrap();
    let said = started(folder.path());
    assert!(said.contains("provider.executorTokenFile"), "{said}");
    let text = fs::read_to_string(shipped("config.yaml")).unwrap();
    for name in credentials() {
        let path = format!("${{CREDENTIALS_DIRECTORY}}/{name}\n");
        assert!(text.contains(&path), "{name} is given and not used");
    }
}

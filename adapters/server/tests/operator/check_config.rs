//! `bronzeward check-config` on files with many faults, with one, and with none.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;

use crate::bronzeward;

const WHOLE: &str = "
listen: 0.0.0.0:8080
database: {dsn: 'postgres://bronzeward@db.example/bronzeward', connections: 4}
auth:
  oidc: {issuer: 'https://idp.example', audience: bronzeward, groupsClaim: groups}
  roles: {viewer: [a, b, c]}
  signIn: {cliClientId: bronzectl}
web: {address: 'https://bronzeward.example', clientId: pages, clientSecretFile: a}
renderer: {worker: /bin/sh, confinement: required}
ingestion: {instance: one, lease: 15s}
execution: {instance: one, maxTransportDeadline: 2m, settleFloor: 30s}
provider:
  address: https://openbao.example
  keys: {baseline: a, staging: b, digest: c, artifact: d}
  ingestionTokenFile: a
  compilerTokenFile: b
  executorTokenFile: c
  metadataTokenFile: d
";

/// A part of the whole file, what stands there instead, and how its fault is told.
const FAULTS: &str = "
    connections: 4 | connections: planted | database.connections rule: is a whole number
    bronzeward@ | bronzeward:planted@ | database.dsn rule: a password
    groupsClaim: groups | displayClaim: planted | auth.oidc.groupsClaim rule: is required
    [a, b, c] | [a, [planted], c] | auth.roles.viewer[1] rule: is text
    https://idp | http://planted | auth.oidc.issuer
    bronzectl} | x, parameters: {client_secret: planted}} | auth.signIn.parameters
    https://bronzeward | http://planted | web.address rule: is https
    clientSecretFile: a | clientSecretFile: planted | web.clientSecretFile rule: is closed
    /bin/sh | /planted | renderer.worker rule: names a program
    required} | planted} | renderer.confinement
    lease: 15s | lease: 2s | ingestion rule: heartbeat is shorter
    2m, | planted, | execution.maxTransportDeadline rule: is a whole number with
    settleFloor: 30s | settledFloor: planted | execution.settledFloor rule: is a key
    {baseline: a, staging: b, digest: c, artifact: d} | planted | provider.keys
    TokenFile: b | TokenFile: planted | provider.compilerTokenFile rule: is closed
    TokenFile: c | TokenFile: ${CREDENTIALS_DIRECTORY}/planted | provider.executorTokenFile rule: needs";

/// The file has exactly the faults whose lines begin like this.
fn has(text: &str, wanted: &[&str]) {
    let folder = tempfile::tempdir().unwrap();
    for name in ["a", "b", "c", "d", "planted"] {
        let (file, mode) = (
            folder.path().join(name),
            if name == "planted" { 0o644 } else { 0o440 },
        );
        fs::write(&file, "s.planted").unwrap();
        fs::set_permissions(file, Permissions::from_mode(mode)).unwrap();
    }
    let file = folder.path().join("config.yaml");
    fs::write(&file, text).unwrap();
    let ran = bronzeward(&["check-config", "--config"])
        .arg(file)
        .output()
        .unwrap();
    let said = String::from_utf8([ran.stdout, ran.stderr].concat()).unwrap();
    assert!(!said.contains("planted"), "{said}");
    let lines = said.lines().filter_map(|line| line.strip_prefix("fail"));
    let lines: Vec<_> = lines
        .map(|line| Vec::from_iter(line.split_whitespace()).join(" "))
        .collect();
    assert_eq!(lines.len(), wanted.len(), "{said}");
    for fault in wanted {
        assert!(
            lines.iter().any(|line| line.starts_with(fault)),
            "{fault}: {said}"
        );
    }
    assert_eq!(ran.status.code(), Some((!wanted.is_empty()).into()));
}

// covers: OPS-RUN-1 (check-config lists every fault of a file at once, by place and without a value)
#[test]
fn every_fault_is_listed_once_by_its_place_and_no_value_is_shown() {
    has(WHOLE, &[]);
    let (mut text, mut all) = (WHOLE.to_owned(), Vec::new());
    for fault in FAULTS.lines().skip(1) {
        let [good, bad, told] = Vec::from_iter(fault.trim().split(" | "))
            .try_into()
            .unwrap();
        has(&WHOLE.replace(good, bad), &[told]);
        text = text.replace(good, bad);
        all.push(told);
    }
    has(&text, &all);
}

#[test]
fn a_file_that_is_hardly_a_configuration_is_told_what_it_lacks() {
    has("", &["file"]);
    has("{}", &["listen", "database", "auth"]);
    has("log: {}\nlisten: planted: x\n", &["line 2"]);
    has(
        &format!("{WHOLE}log: {{format: {{json: planted}}}}"),
        &["log.format"],
    );
}

#[test]
fn pages_need_an_origin_unless_the_server_listens_on_loopback() {
    let without = WHOLE.replace("address: 'https://bronzeward.example', ", "");
    has(&without, &["web.address"]);
    has(&without.replace("0.0.0.0", "127.0.0.1"), &[]);
    for other in [
        "a.example/planted",
        "planted@a.example",
        "a.example?planted",
    ] {
        has(
            &WHOLE.replace("bronzeward.example", other),
            &["web.address"],
        );
    }
}

#[test]
fn a_file_that_the_service_could_not_read_is_warned_of() {
    let folder = tempfile::tempdir().unwrap();
    let (file, secrets) = (
        folder.path().join("config.yaml"),
        folder.path().join("secrets"),
    );
    fs::write(&file, WHOLE.split("  signIn").next().unwrap()).unwrap();
    for (mode, credentials, warned) in [
        (0o600, &*secrets, true),
        (0o644, &*secrets, false),
        (0o600, folder.path(), false),
    ] {
        fs::set_permissions(&file, Permissions::from_mode(mode)).unwrap();
        let mut command = bronzeward(&["check-config", "--config"]);
        command.arg(&file).env("CREDENTIALS_DIRECTORY", credentials);
        let said = String::from_utf8(bronzeward_harness::process::run(command).unwrap()).unwrap();
        assert_eq!(said.contains("warn  file"), warned, "{said}");
    }
}

//! The program that ships, without a store: its configuration, and what its check says.

use std::fs;
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use bronzeward_agent::config::Config;
use bronzeward_harness::run_dir::RunDir;
use bronzeward_harness::{Without, tool};
use bronzeward_words::rules::Rule;

const AGENT: &str = env!("CARGO_BIN_EXE_bronzeward-agent");
const REFERENCE: &str = include_str!("../../../docs/reference/agent.md");

const LEAST: &str = "\
host: hst_aaaaaaaaaaaaaaaaaaaaaaaaaa
name: lon-1
region: uk
data: data
key: app.key
objects:
  control: {endpoint: 'http://STORE', bucket: control, credentials: control}
  regions:
    uk: {endpoint: 'http://STORE', bucket: apps-uk, credentials: uk}
    ie: {endpoint: 'http://STORE', bucket: apps-ie, credentials: ie}
";

/// With a store that takes connections and answers nothing.
struct Written {
    folder: RunDir,
    file: PathBuf,
    _store: TcpListener,
}

fn written(text: &str) -> Written {
    let folder = RunDir::new("agent").unwrap();
    let file = folder.path().join("agent.yaml");
    let store = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = store.local_addr().unwrap().to_string();
    fs::write(&file, text.replace("STORE", &address)).unwrap();
    Written {
        folder,
        file,
        _store: store,
    }
}

impl Written {
    fn output(&self, subcommand: &str) -> (Option<i32>, String) {
        let mut agent = Command::new(AGENT);
        agent.env_clear().arg(subcommand).arg("--config");
        let output = agent.arg(&self.file).output().unwrap();
        let printed = String::from_utf8([output.stdout, output.stderr].concat());
        (output.status.code(), printed.unwrap())
    }
}

#[test]
fn each_key_is_read_also_from_a_file_with_a_byte_order_mark_and_carriage_returns() {
    let more = "address: 127.0.0.7\nworker: bin/worker\nmetrics: 127.0.0.8:9465\nfilesMost: 3MiB\n\
        diskSpare: 5GiB\ndiskFullest: 70\napps: {settle: 7s}\nlog: {format: text}\n";
    let all = format!("{LEAST}{more}");
    let saved = written(&format!("\u{feff}{}", all.replace('\n', "\r\n")));
    let (config, folder) = (Config::read(&saved.file).unwrap(), saved.folder.path());
    assert_eq!((&*config.name, &*config.region), ("lon-1", "uk"));
    assert_eq!(config.data, folder.join("data"));
    assert_eq!(config.worker, folder.join("bin/worker"));
    assert_eq!(config.objects.regions["ie"].credentials, folder.join("ie"));
    assert_eq!(config.address.to_string(), "127.0.0.7");
    assert_eq!(config.metrics.unwrap().port(), 9465);
    let sizes = (config.files_most, config.disk_spare, config.disk_fullest);
    assert_eq!(sizes, (3 << 20, 5 << 30, 70));
    assert_eq!(config.timing.settle, Duration::from_secs(7));
    for line in all.lines().filter(|line| !line.starts_with(' ')) {
        let key = line.split(':').next().unwrap();
        assert!(REFERENCE.contains(&format!("`{key}`")), "{key}");
    }
}

#[test]
fn the_example_of_the_reference_is_read_with_the_defaults_that_it_names() {
    let example = REFERENCE.split("```").nth(1).unwrap();
    let config = Config::read(&written(&example["yaml".len()..]).file).unwrap();
    let sizes = (config.files_most, config.disk_spare, config.disk_fullest);
    assert_eq!((sizes, config.metrics), ((256 << 20, 2 << 30, 85), None));
    let least = Config::read(&written(LEAST).file).unwrap();
    assert!(least.address.is_loopback());
}

#[test]
fn a_refusal_names_the_key_and_the_rule_and_never_the_value() {
    let added = [
        ("colour: PLANTED", "colour: is a key that this version"),
        ("log: {secret:PLANTED}", "log.secret: is a key"),
        ("address: PLANTED", "address: is an IP address without"),
        ("metrics: PLANTED", "metrics: is an IP address with a"),
        ("filesMost: PLANTED", "filesMost: is a whole number with"),
        ("filesMost: 0MiB", "filesMost: is from"),
        ("diskFullest: PLANTED", "diskFullest: is a whole number"),
        ("diskFullest: 101", "diskFullest: is from 1 to 100"),
        ("apps: {sync: PLANTED}", "apps.sync: is a whole number"),
        ("apps: {sync: 5}", "apps.sync: is text; a length"),
        ("apps: {signedFor: 1s}", "apps.signedFor: is from 2s"),
        ("name: PLANTED", "line 11: is YAML"),
    ];
    let replaced = [
        ("hst_aaaa", "PLANTED", "host: is the identifier"),
        ("lon-1", "PLANTED", "name: is 1 to 63"),
        ("region: uk", "region: fr", "objects.regions: has the"),
        ("key: app.key", "", "key: is required"),
        ("data: data", "data: ''", "data: is a path"),
        (": app.key", ": ${CREDENTIALS_DIRECTORY}/k", "key: needs"),
        ("STORE", "a:PLANTED@STORE", "objects.control.endpoint: "),
        ("apps-ie", "apps-uk", "objects.regions.uk.bucket: is no"),
        (", bucket: apps-ie", "", "objects.regions.ie.bucket: is req"),
        (
            "credentials: uk",
            "credentials: {key: PLANTED}",
            "objects.regions.uk.credentials: is text",
        ),
        (LEAST, "- PLANTED", "file: is YAML"),
    ];
    let added = added.map(|(line, said)| (format!("{LEAST}{line}\n"), said));
    let replaced = replaced.map(|(old, new, said)| (LEAST.replacen(old, new, 1), said));
    for (text, expected) in added.into_iter().chain(replaced) {
        let (code, said) = written(&text).output("run");
        assert_eq!(code, Some(1), "{said}");
        let begins = said.starts_with(&format!("bronzeward-agent: {expected}"));
        assert!(begins && !said.contains("PLANTED"), "{expected}: {said}");
    }
}

// covers-part: MOV-OPS-2 (the agent's check names each thing that a host lacks)
#[test]
fn the_check_names_each_thing_that_is_missing_and_a_run_does_not_begin() {
    let bare = written(&format!("{LEAST}worker: none\napps: {{requestMost: 1s}}\n"));
    let credentials = "aws_access_key_id = PLANTED\naws_secret_access_key = PLANTED\n";
    for (name, mode) in [("data", 0o600), ("control", 0o600), ("uk", 0o644)] {
        let file = bare.folder.path().join(name);
        fs::write(&file, credentials).unwrap();
        fs::set_permissions(file, fs::Permissions::from_mode(mode)).unwrap();
    }
    let (code, said) = bare.output("check");
    let found = |result: &str| -> Vec<&str> {
        let lines = said.lines().filter_map(|line| line.strip_prefix(result));
        (lines.filter_map(|rest| rest.split_whitespace().next())).collect()
    };
    let here = [
        "data",
        "key",
        "worker",
        "objects.regions.ie.credentials",
        "objects.regions.uk.credentials",
    ];
    assert_eq!(found("fail"), [&here[..], &["objects.control"]].concat());
    assert_eq!(found("ok"), ["namespaces", "address"]);
    assert!(code == Some(1) && !said.contains("PLANTED"), "{said}");

    let (code, said) = bare.output("run");
    let named = said.lines().filter_map(|line| line.split(": ").nth(1));
    assert_eq!((code, Vec::from_iter(named)), (Some(1), here.to_vec()));

    let worker = tool::program("replica-worker").unwrap();
    let (_, said) = written(&format!("{LEAST}worker: {worker:?}\n")).output("check");
    assert!(said.contains("ok    data") && said.contains("ok    worker"));
}

#[test]
fn the_program_holds_no_way_to_drop_a_rule() {
    // Joined here, so that this test's own text is not what is found.
    let name = ["bronzeward", "without"].join("_");
    let can_drop = |program: PathBuf| {
        let mut grep = Command::new("grep");
        let status = grep.args(["-qaF", &name]).arg(program).status();
        status.unwrap().code()
    };
    assert_eq!(can_drop(AGENT.into()), Some(1));
    assert!(Without::rule(Rule::TagLast).drops(Rule::TagLast));
    assert_eq!(can_drop(std::env::current_exe().unwrap()), Some(0));
}

//! What the runner does without a server. With one, it is tested in `fixtures/product`.

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use bronzeward_client::api::bodies::observed::Run;
use bronzeward_words::observed::Take;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use tempfile::TempDir;

use crate::config::{Config, KEYS};
use crate::folder::WorkFolder;
use crate::job::{Host, Job};
use crate::script::runnable;

const RUN: &str = "op_aaaaaaaaaaaaaaaaaaaaaaaaaa";
const KEY: &str = "$(touch key) {{ params.zone }}";
const LEAST: &str =
    "server: https://bronzeward.test\ntokenFile: token\ntake: reads\nwork: /var/w\n";

fn config(text: &str) -> Result<Config, String> {
    Config::parse(text, Path::new("/etc/runner"), None).map_err(|refused| refused.to_string())
}

#[test]
fn a_configuration_is_read_as_people_save_it_and_each_key_has_its_own_value() {
    let least = config(&format!("\u{feff}{}", LEAST.replace('\n', "\r\n"))).unwrap();
    assert_eq!(least.interval, Duration::from_secs(5));
    assert!(least.serves("any"));
    let more = "modules: [cloud]\nsecrets: ${CREDENTIALS_DIRECTORY}\ncaFile: ca.pem\ninterval: 2m";
    let credentials = Some(Path::new("/run/c"));
    let all = Config::parse(&format!("{LEAST}{more}"), Path::new("/etc/r"), credentials).unwrap();
    assert!(all.serves("cloud") && !all.serves("cloudy"));
    let expected = Config {
        server: "https://bronzeward.test".parse().unwrap(),
        token_file: "/etc/r/token".into(),
        take: Take::Reads,
        modules: Some(vec!["cloud".into()]),
        secrets: Some("/run/c".into()),
        work: "/var/w".into(),
        ca_file: Some("/etc/r/ca.pem".into()),
        interval: Duration::from_secs(120),
    };
    assert_eq!(all, expected);
}

#[test]
fn every_fault_of_a_configuration_is_named_at_once_and_no_value_is() {
    let text = "server: https://me:planted@b.test\ntake: planted\nmodules: []\ninterval: 0s\n\
                secrets: ${CREDENTIALS_DIRECTORY}/planted\ncaFile: 4\ntoken: planted";
    let refused = config(text).unwrap_err();
    for key in KEYS.into_iter().chain(["token"]) {
        assert!(refused.contains(&format!("{key}: is")), "{key}: {refused}");
    }
    assert!(!refused.contains("planted"));
    let twice = config(&format!("{LEAST}take: actions")).unwrap_err();
    assert!(twice.starts_with("line 5: "), "{twice}");
}

#[test]
fn the_reference_has_every_key() {
    let page = include_str!("../../../docs/reference/modules.md");
    let (_, section) = page.split_once("## The runner").unwrap();
    for key in KEYS {
        assert!(section.contains(&format!("\n| `{key}` |")), "{key}");
    }
}

#[test]
fn a_script_is_run_from_its_interpreters_line_and_what_is_no_script_stays() {
    let mended = |text: &str| runnable(text.as_bytes()).map(|one| String::from_utf8(one).unwrap());
    let saved = "\u{feff}# cloud/runtimes/resize\r\n#!/bin/sh -e\r\nfalse\r\n";
    let expected = "#!/bin/sh -e\n# cloud/runtimes/resize\nfalse\n";
    assert_eq!(mended(saved).unwrap(), expected);
    let meant = "#!/bin/sh\necho 'a\r\n'\n";
    assert_eq!(mended(meant).unwrap(), meant);
    assert_eq!(mended("cat <<E\n#!/bin/sh\nE\n"), None);
    assert_eq!(mended("#! a comment\n"), None);
}

fn file(path: &str, text: &str) -> Value {
    let sha256 = format!("{:x}", Sha256::digest(text));
    json!({"path": path, "sha256": sha256, "executable": false, "text": text})
}

/// A run with these members in place of those of one that does nothing.
fn run(members: Value) -> Run {
    let id = |prefix: &str| RUN.replace("op", prefix);
    let decision = json!({
        "id": id("dcn"), "status": "queued", "revision": 3, "action": "m:actions/a.toml",
        "desired": {"type": "machine", "id": id("mch"), "name": "worker-2"},
        "producer": "m:actions/p.toml", "collection": "server", "key": KEY, "scope": "prod",
        "configuration": id("ocf"), "material": "sha256:0", "comparisons": [],
        "finality": {"producer": "m:actions/e.toml", "collection": "end",
                     "settle_timeout": 1, "timeout": 2, "max_age": 3},
        "mode": "approval", "effective_mode": "approval", "held": [],
        "approval": {"state": "approved"}, "scope_closure": "not_asserted",
        "execution": {"status": "queued", "overdue": false, "missing": []},
    });
    let mut run = json!({
        "id": RUN, "status": "queued", "decision": decision, "takenAt": "2026-01-01T00:00:00Z",
        "originResource": {"name": "worker-2"}, "commands": [["true"]], "env": {},
        "params": {"zone": "a<b"}, "input": {"force": true},
        "read": {"producer": "m:actions/e.toml", "collection": "end", "commands": [],
                 "env": {}, "params": {}, "input": {}},
    });
    for (name, value) in members.as_object().unwrap() {
        run[name] = value.clone();
    }
    serde_json::from_value(run).unwrap()
}

/// A host with the secrets `cloud.token`, `flat.one` and `open`, which everybody can read.
fn host() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    fs::create_dir(folder.path().join("cloud")).unwrap();
    for (name, mode) in [("cloud/token", 0o600), ("flat.one", 0o400), ("open", 0o644)] {
        let file = folder.path().join(name);
        fs::write(&file, format!("planted-{name}\r\n")).unwrap();
        fs::set_permissions(file, Permissions::from_mode(mode)).unwrap();
    }
    folder
}

fn job(host: &TempDir, run: &Run, path: &str) -> Result<Job, String> {
    let host = Host {
        path: path.into(),
        home: Some("/var/runner".into()),
        secrets: Some(host.path()),
    };
    Job::new(run, &run.work, host).map_err(|refused| refused.to_string())
}

#[test]
fn commands_get_their_arguments_and_exactly_their_variables() {
    let (host, words) = (host(), ["{{ origin_resource.name }} {{ params.zone }}"]);
    let run = run(json!({
        "commands": [["env"], ["./bin/x", words[0], "{% if input.force %}-f{% endif %}"]],
        "files": [file("bin/x", "# bin/x\n#!/bin/sh\n"), file("data", "# a\n#!/b\n")],
        "env": {"A": "<${secrets.cloud.token}|${secrets.flat.one}> $B", "BRONZEWARD_RUN": "mine"},
    }));
    let work = WorkFolder::open(host.path(), Take::Actions).unwrap();
    let job = job(&host, &run, "/usr/bin:/bin").unwrap();
    let mut commands = job.prepare(&run, &work).unwrap().commands;
    assert_eq!(
        Vec::from_iter(commands[1].get_args()),
        ["worker-2 a<b", "-f"]
    );
    let printed = commands[0].stdin(Stdio::null()).output().unwrap().stdout;
    let expected = format!(
        "A=<planted-cloud/token|planted-flat.one> $B\nBRONZEWARD_KEY={KEY}\n\
         BRONZEWARD_RUN={RUN}\nHOME=/var/runner\nPATH=/usr/bin:/bin\n"
    );
    assert_eq!(String::from_utf8(printed).unwrap(), expected);

    let read = |name| fs::read_to_string(work.files(run.id).join(name)).unwrap();
    assert_eq!(
        [read("bin/x"), read("data")],
        ["#!/bin/sh\n# bin/x\n", "# a\n#!/b\n"]
    );
    let told: Value = serde_json::from_str(&read("run.json")).unwrap();
    let members = ["key", "run", "ended", "exit_code"].map(|name| told.get(name));
    assert_eq!(json!(members), json!([KEY, RUN, false, null]));

    let echoed = json!([{"planted-flat.one": "Bearer planted-cloud/token", "n": 4}]);
    let struck = json!([{"<secret>": "Bearer <secret>", "n": 4}]);
    assert_eq!(job.given.struck(echoed), struck);
}

#[test]
fn whatever_a_run_lacks_is_named_before_anything_is_written() {
    let host = host();
    let mut altered = file("x", "true");
    altered["text"] = json!("false");
    let env = |text: &str| json!({"env": {"A": text}});
    let refusals = [
        (json!({"files": [altered]}), "x: is as its hash says"),
        (json!({"files": [file("a/../../x", "")]}), "a/../../x: lies"),
        (json!({"files": [file("/x", "")]}), "/x: lies inside"),
        (json!({"files": [file("run.json", "")]}), "run.json: lies"),
        (json!({"commands": [["./x"]]}), "./x: is a program"),
        (
            json!({"commands": [["true"], ["no-such"]]}),
            "no-such: is a",
        ),
        (json!({"commands": [["true"], []]}), "exec[1]: names"),
        (json!({"commands": [["echo", "{{ key }}"]]}), "exec[0][1]: "),
        (
            json!({"commands": [["echo", "{{ params.x }}"]]}),
            "exec[0][1]",
        ),
        (json!({"engine": "docker"}), "runtime.engine: "),
        (
            env("${secrets.cloud.key}"),
            "secrets.cloud.key: can be read",
        ),
        (env("${secrets.open}"), "secrets.open: is closed"),
        (env("${secrets.cloud/token}"), "env: names a secret"),
        (env("${secrets...open}"), "env: names a secret"),
    ];
    for (members, expected) in refusals {
        let refused = job(&host, &run(members), "/usr/bin:/bin").err();
        let refused = refused.unwrap_or_default();
        assert!(refused.starts_with(expected), "{expected}: {refused}");
        assert!(!refused.contains("planted"));
    }
}

#[test]
fn under_nix_each_command_is_one_of_the_flakes_shell() {
    let host = host();
    let run = run(json!({"engine": "nix", "flake": ".#cloud", "commands": [["tofu", "apply"]]}));
    let path = host.path().to_str().unwrap();
    assert!(job(&host, &run, path).err().unwrap().starts_with("nix: "));
    std::os::unix::fs::symlink("/bin/true", host.path().join("nix")).unwrap();
    let work = WorkFolder::open(host.path(), Take::Actions).unwrap();
    let prepared = job(&host, &run, path).unwrap().prepare(&run, &work);
    let command = prepared.unwrap().commands.remove(0);
    assert_eq!(command.get_program(), "nix");
    let words = Vec::from_iter(command.get_args().skip(2));
    assert_eq!(words, ["develop", ".#cloud", "--command", "tofu", "apply"]);
}

#[test]
fn a_work_folder_is_one_runners_and_one_readers_and_keeps_its_marks() {
    let (host, run) = (host(), RUN.parse().unwrap());
    let work = WorkFolder::open(host.path(), Take::Actions).unwrap();
    let second = WorkFolder::open(host.path(), Take::Actions).err().unwrap();
    assert_eq!(second.to_string(), "work: is no other runner's");
    let reader = WorkFolder::open(host.path(), Take::Reads).unwrap();
    for code in [None, Some(3)] {
        work.mark(run, code).unwrap();
        assert_eq!(work.marked(), [(run, code)]);
    }
    assert_eq!(reader.marked(), []);
    work.unmark(run);
    assert_eq!(work.marked(), []);
}

/// Each file below `folder` by its path from `top`, without the blank lines at its end.
fn files_below(top: &Path, folder: &Path, found: &mut BTreeMap<String, String>) {
    for path in folder.read_dir().unwrap().map(|one| one.unwrap().path()) {
        if path.is_dir() {
            files_below(top, &path, found);
        } else {
            let name = path.strip_prefix(top).unwrap().display().to_string();
            found.insert(name, fs::read_to_string(path).unwrap().trim_end().into());
        }
    }
}

// covers-part: OBS-DEF-1 (the module that the operator's guide prints is the one that tests and demo bring in)
#[test]
fn the_guide_prints_the_example_module_as_its_files_are() {
    let guide = include_str!("../../../docs/operator/observed.md");
    let mut printed = BTreeMap::new();
    for block in guide.split("```").skip(1).step_by(2) {
        let block = block.replace("\n// cloud/", "\n# cloud/");
        for (path, text) in block
            .split("\n# ")
            .skip(1)
            .flat_map(|one| one.split_once('\n'))
        {
            printed.insert(path.to_owned(), text.trim_end().to_owned());
        }
    }
    let top = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fixtures/observed/modules");
    let mut kept = BTreeMap::new();
    files_below(&top, &top, &mut kept);
    assert_eq!(printed, kept);
}

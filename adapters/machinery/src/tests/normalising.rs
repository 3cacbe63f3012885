//! The evaluator of normalisers: what it gives, its limits, and what follows when it ends.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::{Duration, Instant};

use bronzeward_engine::ports::normaliser::{
    Evaluation, Normaliser, NormaliserError, NormaliserFlaw,
};
use rustix::process::{Pid, Signal, WaitId, WaitIdOptions, kill_process, waitid};

use super::confinement::{FORBIDDEN, report, unconfined};
use super::{beside_others, testworker, text, worker};
use crate::normaliser::{PAUSE, late};
use crate::{MachineryNormaliser, NormaliserSettings};

const INVENTORY: &str = "local p = std.extVar('payload');
{ server: [
  { key: s.uuid, name: s.name, values: { size: s.size, cores: s.cores } } for s in p.servers
] }";

/// The published limits, but for the wall time, which a busy machine stretches.
fn patient(program: &Path) -> NormaliserSettings {
    NormaliserSettings {
        wall_time: Duration::from_secs(120),
        ..NormaliserSettings::new(program)
    }
}

fn servers(count: usize) -> String {
    let server = |n| {
        let uuid = format!("4c4c4544-0000-4000-8000-{n:012}");
        format!(r#"{{"uuid":"{uuid}","name":"worker-{n}","size":"small","cores":4}}"#)
    };
    let servers: Vec<String> = (0..count).map(server).collect();
    format!(r#"{{"servers":[{}]}}"#, servers.join(","))
}

type Members = BTreeMap<String, Option<String>>;

async fn result(
    evaluator: &MachineryNormaliser,
    normaliser: &str,
    payload: &str,
) -> Result<Option<Members>, NormaliserError> {
    let evaluation = Evaluation {
        normaliser: normaliser.to_owned(),
        payload: text(payload),
        params: r#"{"zone":"north"}"#.to_owned(),
        lookups: r#"{"prices":{"small":0.5}}"#.to_owned(),
        context: r#"{"producer_id":"cloud:actions/inventory.toml","scope":"prod"}"#.to_owned(),
    };
    let evaluated = evaluator.normalise(&evaluation).await?;
    assert_eq!(Ok(&evaluated.stamp), evaluator.stamp().await.as_ref());
    Ok(evaluated.collections.map(|all| {
        let open = |(name, json)| (name, Option::map(json, exposed));
        all.into_iter().map(open).collect()
    }))
}

fn exposed(json: bronzeward_machineconfig::secret::Plaintext) -> String {
    json.expose().to_owned()
}

fn members(members: &[(&str, Option<&str>)]) -> Result<Option<Members>, NormaliserError> {
    let own = |(name, json): &(&str, Option<&str>)| ((*name).to_owned(), json.map(str::to_owned));
    Ok(Some(members.iter().map(own).collect()))
}

async fn works(evaluator: &MachineryNormaliser) {
    let row = r#"[{"key":"4c4c4544-0000-4000-8000-000000000000","name":"worker-0","values":{"cores":4,"size":"small"}}]"#;
    assert_eq!(
        result(evaluator, INVENTORY, &servers(1)).await,
        members(&[("server", Some(row))])
    );
}

async fn process(evaluator: &MachineryNormaliser) -> u32 {
    evaluator.stamp().await.expect("started");
    evaluator.idle_worker().expect("idle")
}

fn exists(process: u32) -> bool {
    Path::new(&format!("/proc/{process}")).exists()
}

/// Returns once the signal has had its effect on the whole process.
fn signal(process: u32, signal: Signal) {
    let pid = Pid::from_raw(process.try_into().expect("a number")).expect("not zero");
    kill_process(pid, signal).expect("signalled");
    let seen = WaitIdOptions::EXITED | WaitIdOptions::STOPPED | WaitIdOptions::NOWAIT;
    waitid(WaitId::Pid(pid), seen).expect("our child");
}

// covers: OBS-NRM-5 (a normaliser gives the same rows by std.extVar and as a function, and the same bytes every time)
#[tokio::test]
async fn variables_and_parameters_give_the_same_bytes_in_every_process() {
    let _beside = beside_others().await;
    let rows = "{ server: [{ key: s.name, values: { zone: params.zone, scope: context.scope,
        price: lookups.prices[s.size] } } for s in payload.servers] }";
    let names = ["payload", "params", "lookups", "context"];
    let locals = names.map(|name| format!("local {name} = std.extVar('{name}');"));
    let both = [
        format!("{} {rows}", locals.concat()),
        format!("function({}) {rows}", names.join(", ")),
    ];
    let row = r#"[{"key":"worker-0","values":{"price":0.5,"scope":"prod","zone":"north"}}]"#;
    for _ in 0..5 {
        let evaluator = MachineryNormaliser::new(patient(&worker()));
        for normaliser in &both {
            let given = result(&evaluator, normaliser, &servers(1)).await;
            assert_eq!(given, members(&[("server", Some(row))]));
        }
        evaluator.stop().await;
    }
}

// covers-part: OBS-NRM-1 (the evaluator ends a normaliser that loops, recurses or grows, leaves no process, and evaluates the next input)
#[tokio::test]
async fn a_normaliser_without_bounds_fails_and_the_next_one_is_evaluated() {
    let _beside = beside_others().await;
    let evaluator = MachineryNormaliser::new(patient(&worker()));
    let hasty = MachineryNormaliser::new(NormaliserSettings {
        cpu_time: Duration::from_millis(200),
        ..patient(&worker())
    });
    let loops = "local f(n) = if n == 0 then 0 else f(n - 1) + f(n - 1); {a: f(60)}";
    let doubles =
        "{a: std.length(std.foldl(function(s, _) std.repeat(s, 2), std.range(1, 40), 'x'))}";
    let list = "{a: std.makeArray(1e9, function(i) i)}";
    for (evaluator, normaliser) in [(&hasty, loops), (&evaluator, doubles), (&evaluator, list)] {
        let before = process(evaluator).await;
        let given = result(evaluator, normaliser, "{}").await;
        assert_eq!(given, Err(NormaliserError::Overran), "{normaliser}");
        assert!(!exists(before));
        works(evaluator).await;
    }

    let before = process(&evaluator).await;
    let recurses = "local f(n) = 1 + f(n + 1); {a: f(0), b: []}";
    let given = result(&evaluator, recurses, "{}").await;
    assert_eq!(given, members(&[("a", None), ("b", Some("[]"))]));
    let mib = format!(r#""{}""#, "x".repeat(1 << 20));
    let five = "function(payload) {a: [payload for _ in std.range(1, 5)]}";
    assert_eq!(result(&evaluator, five, &mib).await, Ok(None));
    let request = result(&evaluator, "{}", &" ".repeat(2 << 20)).await;
    assert_eq!(request, Err(NormaliserError::Overran));
    works(&evaluator).await;
    assert_eq!(process(&evaluator).await, before);

    hasty.stop().await;
    evaluator.stop().await;
    assert!(!exists(before));
    let stopped = result(&evaluator, "{}", "{}").await;
    assert_eq!(stopped, Err(NormaliserError::Unavailable));
}

// covers-part: OBS-NRM-6 (the largest input is evaluated in 1 GiB of address space)
#[tokio::test]
async fn the_largest_input_passes_in_one_gib_of_address_space() {
    let _beside = beside_others().await;
    let evaluator = MachineryNormaliser::new(patient(&worker()));
    let first = process(&evaluator).await;
    let limits = std::fs::read_to_string(format!("/proc/{first}/limits")).expect("limits");
    let words: Vec<&str> = limits.split_whitespace().collect();
    assert!(
        words
            .join(" ")
            .contains("address space 1073741824 1073741824")
    );
    let payload = servers(11_140);
    assert!(
        (1_020 << 10..1 << 20).contains(&payload.len()),
        "{}",
        payload.len()
    );
    // Twice, since the second finds the heap as the first has left it.
    for _ in 0..2 {
        let given = result(&evaluator, INVENTORY, &payload).await;
        let rows = given.expect("evaluated").expect("usable").remove("server");
        let rows = rows.flatten().expect("not failed");
        assert_eq!(rows.matches(r#""key""#).count(), 11_140);
    }
    assert_eq!(process(&evaluator).await, first);
    evaluator.stop().await;
}

// covers-part: OBS-NRM-6 (an evaluation that got no CPU in its wall time is told apart from one that overran)
#[tokio::test]
async fn an_evaluation_that_gets_no_cpu_is_busy_and_passes_when_asked_again() {
    let _beside = beside_others().await;
    let evaluator = MachineryNormaliser::new(NormaliserSettings {
        wall_time: Duration::from_secs(1),
        ..NormaliserSettings::new(worker())
    });
    let stamp = evaluator.stamp().await;
    let stopped = process(&evaluator).await;
    signal(stopped, Signal::STOP);
    let asking = result(&evaluator, INVENTORY, "{}");
    let (given, meanwhile) = tokio::join!(biased; asking, async {
        (evaluator.stamp().await, exists(stopped))
    });
    assert_eq!(meanwhile, (stamp, true), "the stamp waits for nothing");
    assert_eq!(given, Err(NormaliserError::Busy));
    assert!(!exists(stopped));
    works(&evaluator).await;
    evaluator.stop().await;
}

#[test]
fn a_loop_that_had_nearly_all_its_cpu_time_overran() {
    let limits = NormaliserSettings::new("worker");
    let published = Duration::from_secs(5);
    assert_eq!((limits.cpu_time, limits.wall_time), (published, published));
    let after = |millis| late(Duration::from_millis(millis), limits.cpu_time);
    assert_eq!(after(4_499), NormaliserError::Busy);
    assert_eq!(after(4_500), NormaliserError::Overran);
}

// covers: OBS-NRM-2 (the process that evaluates normalisers can open no file, socket or process, and has nothing of the server's environment)
#[tokio::test]
async fn the_evaluator_is_refused_what_an_unconfined_process_may_do() {
    let _beside = beside_others().await;
    assert!(unconfined()["environment"].contains("PATH="));
    let evaluator = MachineryNormaliser::new(patient(&testworker()));
    let probed = result(&evaluator, "# fault: probe", "{}").await;
    let probed = probed.expect("answered").expect("usable").remove("probe");
    let confined = report(&probed.flatten().expect("probed"));
    for name in FORBIDDEN {
        assert_eq!(confined[name], "refused", "{name}");
    }
    assert_eq!(confined["descriptors"], "0,1,2,3");
    assert_eq!(
        confined["environment"],
        "GOMEMLIMIT=167772160 GOTRACEBACK=none"
    );
    let reads = "{a: importstr '/etc/passwd', b: std.extVar('GOTRACEBACK')}";
    let given = result(&evaluator, reads, "{}").await;
    assert_eq!(given, members(&[("a", None), ("b", None)]));
    evaluator.stop().await;
}

#[tokio::test]
async fn neither_a_trace_nor_an_error_is_printed() {
    let _beside = beside_others().await;
    let evaluator = MachineryNormaliser::new(patient(&worker()));
    let tells = "function(payload) {a: std.trace(payload, []), b: error payload}";
    let given = result(&evaluator, tells, r#""hunter2""#).await;
    assert_eq!(given, members(&[("a", Some("[]")), ("b", None)]));
    evaluator.stop().await;
    assert_eq!(evaluator.printed(), b"");
}

#[tokio::test]
async fn a_check_names_the_lines_of_a_syntax_error_and_of_imports() {
    let _beside = beside_others().await;
    let evaluator = MachineryNormaliser::new(patient(&worker()));
    assert_eq!(evaluator.check(INVENTORY).await, Ok(vec![]));
    let syntax = vec![NormaliserFlaw::Syntax { line: 2 }];
    assert_eq!(evaluator.check("{\n a: ,\n}").await, Ok(syntax));
    let imports = [1, 3].map(|line| NormaliserFlaw::Import { line });
    let found = evaluator.check("local a = import 'a';\n// import 'b'\nimportstr 'c'");
    assert_eq!(found.await, Ok(imports.to_vec()));
    evaluator.stop().await;
}

#[tokio::test]
async fn the_stamp_is_that_of_the_last_program_that_started() {
    let _beside = beside_others().await;
    let tests = std::env::current_exe().expect("this program has a path");
    let path = tests.with_file_name(format!("evaluator-{}", std::process::id()));
    let install = |program: &Path| {
        let _ = std::fs::remove_file(&path);
        let program = program.canonicalize().expect("it is there");
        std::os::unix::fs::symlink(program, &path).expect("linked");
    };
    let evaluator = MachineryNormaliser::new(patient(&path));
    let before_the_failure = Instant::now();
    assert_eq!(evaluator.stamp().await, Err(NormaliserError::Unavailable));
    install(&worker());
    let first = loop {
        match evaluator.stamp().await {
            Ok(stamp) => break stamp,
            Err(why) => assert_eq!(why, NormaliserError::Unavailable),
        }
        assert!(before_the_failure.elapsed() < 30 * PAUSE, "never started");
        tokio::time::sleep(PAUSE / 20).await;
    };
    // Every read of a view asks, and must not start a process each time.
    assert!(before_the_failure.elapsed() >= PAUSE);

    install(&worker().with_file_name("renderer-worker-v1.12"));
    assert_eq!(evaluator.stamp().await.as_ref(), Ok(&first));
    signal(process(&evaluator).await, Signal::KILL);
    let second = evaluator.stamp().await.expect("started");
    assert_ne!(second, first);
    works(&evaluator).await;

    std::fs::remove_file(&path).expect("removed");
    signal(process(&evaluator).await, Signal::KILL);
    assert_eq!(evaluator.stamp().await, Ok(second));
    let given = result(&evaluator, "{}", "{}").await;
    assert_eq!(given, Err(NormaliserError::Unavailable));
    evaluator.stop().await;
}

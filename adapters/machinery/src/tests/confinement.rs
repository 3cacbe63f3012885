//! What a worker may do: a probe inside tries each thing, once confined and once not.

use std::collections::BTreeMap;
use std::process::Command;
use std::sync::Arc;

use bronzeward_engine::ports::renderer::Renderer;
use landlock::ABI;
use prost::Message;

use super::{alone, beside_others, fault, faulty, started, testworker};
use crate::confine::Cage;
use crate::process::{Printed, Worker};
use crate::{Confinement, MachineryRenderer, Settings, StartError, wire};

pub(super) fn report(text: &str) -> BTreeMap<String, String> {
    text.lines()
        .filter_map(|line| line.split_once(' '))
        .map(|(name, verdict)| (name.to_owned(), verdict.to_owned()))
        .collect()
}

pub(super) const FORBIDDEN: [&str; 14] = [
    "socket-inet",
    "socket-unix",
    "socketpair",
    "create-file",
    "make-folder",
    "list-folder",
    "read-file",
    "write-device",
    "read-process",
    "memory-file",
    "start-process",
    "signal-parent",
    "name-host",
    "io-uring",
];

/// The control: the probe's report without confinement, in which everything is allowed.
pub(super) fn unconfined() -> BTreeMap<String, String> {
    let control = Command::new(testworker())
        .arg("probe")
        .output()
        .expect("the probe runs unconfined");
    let control = report(&String::from_utf8_lossy(&control.stdout));
    for name in FORBIDDEN {
        // A kernel or container may refuse io_uring to everybody.
        if name != "io-uring" {
            assert_eq!(control[name], "allowed", "{name} without confinement");
        }
    }
    control
}

#[tokio::test]
async fn a_confined_worker_is_refused_everything_and_has_its_own_descriptors_only() {
    let _beside = beside_others().await;
    unconfined();
    let renderer = started(faulty(1)).await;
    assert!(renderer.confined().wholly());
    let confined = renderer
        .compose(&fault("probe"), &[])
        .await
        .expect("probed");
    let confined = report(confined.expose());
    for name in FORBIDDEN {
        assert_eq!(confined[name], "refused", "{name}");
    }
    assert_eq!(confined["descriptors"], "0,1,2,3");
    assert_eq!(confined["arguments"], "0");
    let environment: Vec<&str> = confined["environment"].split(' ').collect();
    assert_eq!(environment, ["GOMEMLIMIT=150994944", "GOTRACEBACK=none"]);
    renderer.stop().await;
}

#[tokio::test]
async fn a_worker_dumps_no_core_and_stands_in_the_root_folder() {
    let _beside = beside_others().await;
    let renderer = started(faulty(1)).await;
    let pid = renderer.idle_workers()[0];
    let limits = std::fs::read_to_string(format!("/proc/{pid}/limits")).expect("limits");
    let limit = |name: &str| {
        let line = limits.lines().find(|line| line.starts_with(name));
        line.and_then(|line| {
            line[name.len()..]
                .split_whitespace()
                .next()
                .map(str::to_owned)
        })
    };
    assert_eq!(limit("Max core file size").as_deref(), Some("0"));
    assert_eq!(limit("Max file size").as_deref(), Some("0"));
    assert_eq!(limit("Max open files").as_deref(), Some("64"));
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).expect("status");
    assert!(status.contains("NoNewPrivs:\t1") && status.contains("Seccomp:\t2"));
    // Its folder and memory are readable to root alone: it is not dumpable.
    if let Ok(folder) = std::fs::read_link(format!("/proc/{pid}/cwd")) {
        assert_eq!(folder.to_str(), Some("/"));
    }
    renderer.stop().await;
}

#[tokio::test]
async fn a_missing_worker_or_another_program_is_said_at_start() {
    let _alone = alone().await;
    let missing = MachineryRenderer::start(Settings::new("/nonexistent/worker")).await;
    assert!(matches!(missing, Err(StartError::Missing(_))));
    let other = MachineryRenderer::start(Settings {
        confinement: Confinement::BestEffort,
        ..Settings::new("/bin/true")
    });
    assert!(matches!(
        other.await,
        Err(StartError::NotAWorker | StartError::Spawn(_))
    ));
}

/// What a worker may do that was started in this cage.
async fn probed(cage: Cage) -> BTreeMap<String, String> {
    let settings = faulty(1);
    let printed = Arc::new(Printed::default());
    let mut worker = Worker::start(&settings, &Arc::new(cage), &printed).expect("started");
    let compose = wire::Compose {
        base: "# fault: probe\n".to_owned(),
        ..Default::default()
    };
    let request = wire::Request {
        deadline_ms: 1500,
        act: Some(wire::request::Act::Compose(compose)),
    };
    let frame = request.encode_to_vec();
    let answer = worker.exchange(&frame, settings.deadline, settings.memory);
    let answer = wire::Response::decode(answer.await.expect("answered").as_slice());
    worker.end().await;
    match answer.expect("understood").outcome {
        Some(wire::response::Outcome::Text(text)) => report(&text),
        _ => panic!("the probe answers a text"),
    }
}

#[tokio::test]
async fn the_first_version_of_landlock_refuses_a_worker_as_much_as_the_newest() {
    let _beside = beside_others().await;
    let cage = Cage::under(&testworker(), Confinement::Required, ABI::V1);
    let confined = probed(cage.expect("the kernel has it")).await;
    for name in FORBIDDEN {
        assert_eq!(confined[name], "refused", "{name}");
    }
}

#[tokio::test]
async fn a_workers_memory_is_read_after_it_hid_itself() {
    let _beside = beside_others().await;
    let settings = faulty(1);
    let cage = Cage::prepare(&settings.worker, settings.confinement).expect("prepared");
    let printed = Arc::new(Printed::default());
    let mut worker = Worker::start(&settings, &Arc::new(cage), &printed).expect("started");
    let before = worker.resident().expect("told");
    let describe = wire::Request {
        deadline_ms: 1500,
        act: Some(wire::request::Act::Describe(wire::Describe {})),
    };
    let frame = describe.encode_to_vec();
    let answer = worker.exchange(&frame, settings.deadline, settings.memory);
    assert!(answer.await.is_ok());
    assert!(before > 0 && worker.resident().is_some_and(|now| now > 1 << 20));
    worker.end().await;
}

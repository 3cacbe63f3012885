//! Workers die, hang and are let go, and can reach nothing but their stay.

use std::fs;
use std::path::Path;
use std::process::Stdio;

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_harness::settings::pace;
use bronzeward_harness::tool;
use bronzeward_hosting::ports::{Packed, Replicas};
use bronzeward_replica::Replicator;
use rustix::fs::{CWD, FileType, Mode, mknodat};
use rustix::process::Signal;

use crate::stay::{ALL, App, DATABASE, Stay, unfit};

async fn until(holds: impl Fn() -> bool) {
    for _ in 0..1000 {
        if holds() {
            return;
        }
        pace().await;
    }
    panic!("it never came to hold");
}

/// A file that keeps whoever opens it waiting.
fn endless(stay: &Stay) -> LocalFile {
    let path = stay.spool().join("endless");
    mknodat(CWD, &path, FileType::Fifo, Mode::RWXU, 0).unwrap();
    LocalFile(path.to_str().unwrap().into())
}

#[tokio::test]
async fn what_was_committed_and_checkpointed_while_no_worker_lived_is_captured() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    app.write(40).await;
    stay.capture().await;
    app.write(1).await;
    stay.capture().await;

    stay.signal_worker(Signal::KILL);
    // The log keeps its old frames up to the last captured one and beyond, and begins again.
    app.run("UPDATE notes SET body = randomblob(3000) WHERE id = 7")
        .await;
    assert_eq!(app.run("PRAGMA wal_checkpoint(RESTART)").await[0][0], 0);
    app.write(1).await;
    stay.capture().await;
    assert_eq!(stay.capture_after(0).await.unwrap(), stay.files);
    assert_eq!(stay.stored_notes().await, app.notes().await);
}

#[tokio::test]
async fn numbers_go_on_after_a_killed_worker_whose_files_were_discarded() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    for _ in 0..2 {
        app.write(1).await;
        fs::remove_file(&stay.capture().await[0].file.0).unwrap();
    }
    fs::write(stay.spool().join("packed/0.9.1.part"), "half").unwrap();
    stay.signal_worker(Signal::KILL);
    let full = stay.full().await;
    assert_eq!((full.span.max, stay.capture().await.len()), (3, 1));
    assert_eq!(stay.spooled().len(), 3);
    assert_eq!(
        stay.restored(&[full]).await.notes().await,
        app.notes().await
    );
}

#[tokio::test]
async fn a_merge_that_lasts_and_another_apps_frozen_worker_hold_no_capture_up() {
    let mut stay = Stay::new();
    let mut other = stay.beside();
    let (mut app, _other) = (stay.app().await, other.app().await);
    other.capture().await;
    other.signal_worker(Signal::STOP);
    // Its other threads run on until one has taken the signal.
    let status = format!("/proc/{}/status", other.worker().unwrap().as_raw_nonzero());
    until(|| fs::read_to_string(&status).unwrap().contains("State:\tT")).await;
    let slow = [Packed {
        file: endless(&stay),
        ..stay.capture().await.remove(0)
    }];
    app.write(1).await;
    let (replicas, place) = (stay.replicas.clone(), stay.place);
    tokio::select! {
        biased;
        _ = replicas.merge(place, 1, &slow) => panic!("the merge has ended"),
        _ = other.capture() => panic!("a frozen worker has answered"),
        new = stay.capture() => assert_eq!(new.len(), 1),
    }
    replicas.release(other.place).await;
    assert!(other.worker().is_none() && stay.worker().is_some());
}

#[tokio::test]
async fn a_capture_that_was_dropped_loses_nothing() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    for _ in 0..5 {
        app.write(1).await;
        tokio::select! {
            biased;
            _ = stay.capture_after(0) => panic!("it did not wait"),
            () = std::future::ready(()) => {}
        }
    }
    stay.capture().await;
    assert_eq!(stay.stored_notes().await, app.notes().await);
}

#[tokio::test]
async fn an_unpacking_that_was_dropped_ends_its_worker() {
    let stay = Stay::new();
    let files = [endless(&stay)];
    tokio::select! {
        _ = stay.replicas.unpack(stay.place, DATABASE, &files, ALL) => panic!("it has ended"),
        () = until(|| !stay.spooled().is_empty()) => {}
    }
    until(|| stay.worker().is_none()).await;
    assert!(!stay.database().exists());
}

#[tokio::test]
async fn a_released_database_is_its_apps_alone_and_has_lost_nothing() {
    let mut stay = Stay::new();
    let mut app = stay.app().await;
    stay.capture().await;
    app.write(3).await;
    let notes = app.notes().await;
    app.end().await;
    stay.replicas.release(stay.place).await;
    assert_eq!(stay.worker(), None);
    let mut app = App::on(&stay.database());
    assert_eq!(
        app.run("PRAGMA journal_mode = DELETE").await[0][0],
        "delete"
    );
    assert_eq!(app.notes().await, notes);
}

#[tokio::test]
async fn a_worker_is_a_child_of_its_agent_without_its_environment_or_another_stays_files() {
    let mut stay = Stay::new();
    let mut other = stay.beside();
    let _apps = (stay.app().await, other.app().await);
    stay.capture().await;
    let process = format!("/proc/{}", stay.worker().unwrap().as_raw_nonzero());
    assert_eq!(fs::read(format!("{process}/environ")).unwrap(), b"");
    let status = fs::read_to_string(format!("{process}/status")).unwrap();
    assert!(status.contains(&format!("PPid:\t{}\n", std::process::id())));

    let files = other.capture().await;
    other.merge(1, &files).await;
    let say = "a file of the stay cannot be used: permission denied";
    let merged = stay.replicas.merge(stay.place, 1, &files).await;
    assert_eq!(merged, Err(Fault::Away(say.into())));
}

#[tokio::test]
async fn a_worker_ends_when_its_pipe_closes() {
    let mut worker = tokio::process::Command::new(tool::program("replica-worker").unwrap());
    let mut worker = worker.stdin(Stdio::piped()).spawn().unwrap();
    drop(worker.stdin.take());
    assert!(worker.wait().await.unwrap().success());
}

#[tokio::test]
async fn the_check_names_a_worker_that_is_missing() {
    let stay = Stay::new();
    assert_eq!(stay.replicas.check().await, Ok(()));
    let missing = stay.path().join("worker");
    let replicas = Replicator::new(&missing, Path::new("data"));
    let missing = missing.display();
    let say = format!("the replica worker {missing} cannot be started: entity not found");
    assert_eq!(replicas.check().await, unfit(&say));
}

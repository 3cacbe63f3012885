//! What is left of a program after a stop or its agent's death, and what the machine shows of it.

use std::fs::{self, File};
use std::io::{BufRead, BufReader, Write};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use bronzeward_custody::{NotProved, Seen};
use bronzeward_harness::process::start_time;
use bronzeward_harness::run_dir::RunDir;
use bronzeward_hosting::ports::{AppFolder, Programs};
use bronzeward_words::rules::Enforced;
use rustix::process::{Pid, Signal, geteuid, kill_process};
use serde_json::{Value, json};

use crate::bench::{self, Bench, DATABASE, EXECUTABLE, LONG, NOTHING, until};

const NOBODY: u32 = 65534;

/// The program `one-launch`, whose `notes` answers.
struct Agent(Child);

impl Agent {
    fn start(dir: &Path, faults: &str, tied: bool, user: Option<u32>) -> Agent {
        let (mut settings, mut command) = (bench::notes(dir, faults), Command::new(EXECUTABLE));
        if let Some(user) = user {
            // The checkout may be closed to that user.
            let [agent, notes] = [EXECUTABLE, &settings.program.path].map(|program| {
                let copy = dir.join(Path::new(program).file_name().unwrap());
                // By another process: a file that a child of this one has open cannot be run.
                assert!(
                    Command::new("install")
                        .arg(program)
                        .arg(&copy)
                        .status()
                        .unwrap()
                        .success()
                );
                copy
            });
            std::os::unix::fs::chown(dir, Some(user), Some(user)).unwrap();
            settings.program.path = notes.to_str().unwrap().into();
            command = Command::new(agent);
            command.uid(user).gid(user);
        }
        command
            .current_dir(dir)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::piped());
        let (mut agent, place) = (Agent(command.spawn().unwrap()), bench::place(1, 2));
        let order = json!([dir.join("data"), place.app, place.stay, settings, tied]);
        agent.tell(&format!("{order}\nsee"));
        agent
    }

    fn tell(&mut self, line: &str) -> Seen {
        writeln!(self.0.stdin.as_ref().unwrap(), "{line}").unwrap();
        let lines = BufReader::new(self.0.stderr.as_mut().unwrap()).lines();
        let mut lines = lines.map(Result::unwrap);
        let (locked, processes, holders) = serde_json::from_str(&lines.next().unwrap())
            .unwrap_or_else(|_| panic!("{:?}", lines.collect::<Vec<_>>()));
        Seen {
            locked,
            processes,
            holders,
        }
    }
}

impl Drop for Agent {
    fn drop(&mut self) {
        self.0.kill().unwrap();
        self.0.wait().unwrap();
    }
}

/// The processes that work in a folder below this one, by another sign than the adapter's.
fn working_in(dir: &Path) -> usize {
    let folder = dir.canonicalize().unwrap().join("data");
    let processes = fs::read_dir("/proc").unwrap().flatten();
    let folders = processes.filter_map(|process| fs::read_link(process.path().join("cwd")).ok());
    folders.filter(|cwd| cwd.starts_with(&folder)).count()
}

fn record(dir: &Path) -> (std::path::PathBuf, Value) {
    let path = dir
        .join("data")
        .join(bench::place(1, 2).path())
        .join("launch.json");
    let record = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    (path, record)
}

/// Ends an untied namespace where a test fails before it has done so.
struct Untied(Value);

impl Drop for Untied {
    fn drop(&mut self) {
        let first = self.0["first"].as_u64().unwrap() as u32;
        if start_time(first) == self.0["started"].as_u64() {
            let _ = kill_process(Pid::from_raw(first as i32).unwrap(), Signal::KILL);
        }
    }
}

// covers-part: MOV-STP-1 (a stop leaves no descendant that had left session, parent and files, also for an ordinary user)
#[tokio::test]
async fn a_stop_ends_a_daemonised_descendant_which_writes_on_where_only_the_program_is_ended() {
    let users = [Some(None), geteuid().is_root().then_some(Some(NOBODY))];
    for user in users.into_iter().flatten() {
        let dir = RunDir::new("host").unwrap();
        let written = || bench::journal(dir.path(), "descendant").len();
        let mut agent = Agent::start(dir.path(), "descendant", true, user);
        until("the descendant writes", async || written() > 0).await;
        assert_eq!(working_in(dir.path()), 2);
        assert_eq!(agent.tell("stop whole"), NOTHING);
        assert_eq!(working_in(dir.path()), 0);
        drop(agent);

        let mut agent = Agent::start(dir.path(), "descendant", true, user);
        let (seen, before) = (agent.tell("stop"), written());
        assert_eq!(
            seen.shows_it_stopped(&Enforced),
            Err(NotProved::Processes(2))
        );
        until("it writes after the stop", async || written() > before + 1).await;
        assert_eq!(working_in(dir.path()), 1);
        assert_eq!(agent.tell("stop whole"), NOTHING);
    }
}

#[tokio::test]
async fn a_program_and_its_descendant_end_with_their_killed_agent() {
    let dir = RunDir::new("host").unwrap();
    let agent = Agent::start(dir.path(), "descendant,ignores-sigterm", true, None);
    assert_eq!(working_in(dir.path()), 2);
    drop(agent);
    until("nothing runs", async || working_in(dir.path()) == 0).await;
    let next = Bench::open(dir).await;
    until("the next agent sees so", async || {
        next.see().await == NOTHING
    })
    .await;
}

// covers-part: MOV-STP-2 (a new agent process sees the processes and open files that the old one saw, and ends them)
#[tokio::test]
async fn an_untied_program_outlives_its_agent_and_the_next_agent_sees_the_same_and_stops_it() {
    let dir = RunDir::new("host").unwrap();
    let mut agent = Agent::start(dir.path(), "", false, None);
    let _untied = Untied(record(dir.path()).1);
    let seen = agent.tell("see");
    assert_eq!(
        seen,
        Seen {
            locked: true,
            processes: 2,
            holders: 1
        }
    );
    drop(agent);

    let next = Bench::open(dir).await;
    let mut client = bench::Client::to(next.port()).await;
    assert_eq!(client.ask("POST /rows", "with no agent").await.status, 201);
    assert_eq!(next.see().await, seen);
    assert!(!next.programs.runs(next.place).await);
    next.programs.stop(next.place, LONG, true).await;
    assert_eq!(next.see().await, NOTHING);
    assert_eq!(working_in(next.dir.path()), 0);
    assert!(
        !next.at("db/notes.db-wal").exists(),
        "it was killed and not told to end"
    );
}

#[tokio::test]
async fn a_record_of_another_boot_or_of_a_number_that_came_back_finds_and_ends_nobody() {
    let dir = RunDir::new("host").unwrap();
    let agent = Agent::start(dir.path(), "", false, None);
    let (path, record) = record(dir.path());
    let _untied = Untied(record.clone());
    drop(agent);
    let next = Bench::open(dir).await;
    for (member, other) in [("boot", json!("an earlier one")), ("started", json!(1))] {
        let mut earlier = record.clone();
        earlier[member] = other;
        fs::write(&path, earlier.to_string()).unwrap();
        assert_eq!(next.see().await.processes, 0, "{member}");
        next.programs.stop(next.place, Duration::ZERO, true).await;
        assert_eq!(working_in(next.dir.path()), 1, "{member}");
    }
    fs::write(&path, "{").unwrap();
    bench::unfit(next.programs.see(next.place, None).await, "launch.json");

    fs::write(&path, record.to_string()).unwrap();
    next.serve("").await;
    assert_eq!(
        working_in(next.dir.path()),
        1,
        "a launch ends the earlier one"
    );
}

#[tokio::test]
async fn a_program_that_ignores_the_signal_is_killed_after_its_grace() {
    let (bench, grace) = (Bench::new().await, Duration::from_millis(200));
    for whole in [true, false] {
        bench.serve("ignores-sigterm").await;
        let began = Instant::now();
        bench.programs.stop(bench.place, grace, whole).await;
        assert!(began.elapsed() >= grace);
        assert_eq!(bench.see().await, NOTHING);
        assert!(!bench.programs.runs(bench.place).await);
    }
}

#[tokio::test]
async fn a_stop_that_nobody_waits_for_is_finished_before_the_next_look_and_spares_other_stays() {
    let (bench, other) = (Bench::new().await, bench::place(3, 4));
    let settings = bench.notes("");
    bench.folder.lock(other.app).await.unwrap();
    bench.folder.prepare(other).await.unwrap();
    let launch = bronzeward_hosting::ports::Launch {
        settings: &settings,
        trial: false,
        tied: true,
    };
    bench.programs.launch(other, launch).await.unwrap();
    bench.serve("ignores-sigterm").await;

    let stop = bench
        .programs
        .stop(bench.place, Duration::from_millis(200), true);
    assert!(bench::begun_and_dropped(stop).await);
    assert_eq!(bench.see().await, NOTHING);
    assert_eq!(bench.programs.see(other, None).await.unwrap().processes, 2);
}

#[tokio::test]
async fn whoever_has_a_file_of_the_database_open_is_seen_but_for_the_agents_own_worker() {
    let bench = Bench::new().await;
    for ending in ["", "-wal", "-shm"] {
        let path = format!("{DATABASE}{ending}");
        bench.write(&path, "");
        let file = File::open(bench.at(&path)).unwrap();
        assert_eq!(
            bench.see().await.shows_it_stopped(&Enforced),
            Err(NotProved::Holders(1))
        );
        assert_eq!(
            bench.programs.see(bench.place, None).await.unwrap(),
            NOTHING
        );

        let worker = Command::new("cat")
            .stdin(Stdio::piped())
            .stdout(file)
            .spawn();
        let mut worker = worker.unwrap();
        assert_eq!(bench.see().await, NOTHING);
        worker.wait().unwrap();
    }
    bench.folder.unlock(bench.place.app);
    assert!(!bench.see().await.locked);
}

//! A stay in a folder of its own, and an app that does with a database what a test tells it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_harness::tool;
use bronzeward_hosting::ports::{Packed, Place, Replicas, Verify};
use bronzeward_replica::Replicator;
use bronzeward_words::id::{AppId, StayId};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, ChildStdout, Command};

/// With signs that mean something in SQLite's addresses.
pub const DATABASE: &str = "data/my notes?#%.db";

pub const ALL: Verify = Verify {
    files: true,
    database: true,
};

/// Answers each line, a statement, with its rows.
const APP: &str = "
import json, sqlite3, sys, zlib
database = sqlite3.connect(sys.argv[1], isolation_level=None, timeout=30)
database.create_function('crc', 1, zlib.crc32)
database.execute('PRAGMA synchronous = OFF')
for line in sys.stdin:
    print(json.dumps(database.execute(line).fetchall()), flush=True)
";

pub struct App {
    child: Child,
    output: BufReader<ChildStdout>,
}

impl App {
    pub fn on(database: &Path) -> App {
        fs::create_dir_all(database.parent().unwrap()).unwrap();
        let mut python = Command::new("python3");
        python.args(["-I", "-S", "-c", APP]).arg(database);
        python.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = python.kill_on_drop(true).spawn().unwrap();
        let output = BufReader::new(child.stdout.take().unwrap());
        App { child, output }
    }

    /// On a new database in WAL mode, with the table `notes`.
    pub async fn new(database: &Path) -> App {
        let mut app = App::on(database);
        app.run("PRAGMA journal_mode = WAL").await;
        app.run("CREATE TABLE notes (id INTEGER PRIMARY KEY, body BLOB)")
            .await;
        app
    }

    pub async fn run(&mut self, statement: &str) -> Value {
        let (input, mut rows) = (self.child.stdin.as_mut().unwrap(), String::new());
        let line = format!("{}\n", statement.replace('\n', " "));
        input.write_all(line.as_bytes()).await.unwrap();
        self.output.read_line(&mut rows).await.unwrap();
        serde_json::from_str(&rows).expect(statement)
    }

    /// So many commits, each of a row that fills most of a page.
    pub async fn write(&mut self, rows: usize) {
        for _ in 0..rows {
            self.run("INSERT INTO notes (body) VALUES (randomblob(3000))")
                .await;
        }
    }

    /// How many notes there are, and a checksum of them.
    pub async fn notes(&mut self) -> Value {
        let notes = self.run("SELECT count(*), sum(crc(body) * id) FROM notes");
        json!(notes.await[0])
    }

    pub async fn end(mut self) {
        drop(self.child.stdin.take());
        assert!(self.child.wait().await.unwrap().success());
    }

    pub async fn kill(mut self) {
        self.child.kill().await.unwrap();
    }
}

pub struct Stay {
    pub replicas: Replicator,
    pub place: Place,
    data: Arc<TempDir>,
    /// All that `capture` has given.
    pub files: Vec<Packed>,
}

impl Stay {
    pub fn new() -> Stay {
        let data = tempfile::tempdir().unwrap();
        let worker = tool::program("replica-worker").unwrap();
        Stay::of(Replicator::new(&worker, data.path()), Arc::new(data))
    }

    /// Another app's, with the same agent.
    pub fn beside(&self) -> Stay {
        Stay::of(self.replicas.clone(), Arc::clone(&self.data))
    }

    fn of(replicas: Replicator, data: Arc<TempDir>) -> Stay {
        let others = fs::read_dir(data.path().join("apps")).map_or(0, Iterator::count) as u128;
        let place = Place {
            app: AppId::from_bits(others),
            stay: StayId::from_bits(others),
        };
        fs::create_dir_all(data.path().join(place.spool())).unwrap();
        Stay {
            replicas,
            place,
            data,
            files: Vec::new(),
        }
    }

    pub fn path(&self) -> PathBuf {
        self.data.path().join(self.place.path())
    }

    pub fn spool(&self) -> PathBuf {
        self.data.path().join(self.place.spool())
    }

    pub fn database(&self) -> PathBuf {
        self.beside_database("")
    }

    pub fn beside_database(&self, suffix: &str) -> PathBuf {
        let folder = self.data.path().join(self.place.folder());
        folder.join(format!("{DATABASE}{suffix}"))
    }

    pub async fn app(&self) -> App {
        App::new(&self.database()).await
    }

    pub async fn capture_after(&self, after: u64) -> Result<Vec<Packed>, Fault> {
        self.replicas.capture(self.place, DATABASE, after).await
    }

    /// The new files, which are held to follow the earlier ones.
    pub async fn capture(&mut self) -> Vec<Packed> {
        let new = self.capture_after(self.files.len() as u64).await.unwrap();
        for file in &new {
            let (span, number) = (file.span, self.files.len() as u64 + 1);
            assert_eq!((span.level, span.min, span.max), (0, number, number));
            assert_eq!(fs::metadata(&file.file.0).unwrap().len(), file.bytes);
            self.files.push(file.clone());
        }
        new
    }

    pub async fn full(&self) -> Packed {
        self.replicas.full(self.place, DATABASE).await.unwrap()
    }

    pub async fn merge(&self, level: u8, files: &[Packed]) -> Packed {
        self.replicas.merge(self.place, level, files).await.unwrap()
    }

    /// Fetches files with these contents, and unpacks them.
    pub async fn unpack(&self, contents: &[Vec<u8>], verify: Verify) -> Result<(), Fault> {
        let fetch = |(number, content)| {
            let file = format!("{}/fetched-{number}", self.place.spool());
            fs::write(self.data.path().join(&file), content).unwrap();
            LocalFile(file)
        };
        let files: Vec<_> = contents.iter().enumerate().map(fetch).collect();
        (self.replicas.unpack(self.place, DATABASE, &files, verify)).await
    }

    /// Another stay, which has begun from these files.
    pub async fn restored(&self, files: &[Packed]) -> Stay {
        let other = self.beside();
        other.unpack(&contents(files), ALL).await.unwrap();
        other
    }

    pub async fn notes(&self) -> Value {
        App::on(&self.database()).notes().await
    }

    /// What a start from all captured files finds.
    pub async fn stored_notes(&self) -> Value {
        self.restored(&self.files).await.notes().await
    }

    /// The process that has this stay's folder as its only argument.
    pub fn worker(&self) -> Option<Pid> {
        let ending = format!("replica-worker\0{}\0", self.path().display());
        fs::read_dir("/proc").unwrap().find_map(|entry| {
            let entry = entry.ok()?;
            let pid = Pid::from_raw(entry.file_name().to_str()?.parse().ok()?)?;
            let words = fs::read_to_string(entry.path().join("cmdline")).ok()?;
            words.ends_with(&ending).then_some(pid)
        })
    }

    pub fn signal_worker(&self, signal: Signal) {
        kill_process(self.worker().unwrap(), signal).unwrap();
    }

    /// Names of the files in the worker's part of the spool.
    pub fn spooled(&self) -> Vec<String> {
        let entries = fs::read_dir(self.spool().join("packed"))
            .into_iter()
            .flatten();
        let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
        names.collect()
    }
}

pub fn contents(files: &[Packed]) -> Vec<Vec<u8>> {
    let read = |file: &Packed| fs::read(&file.file.0).unwrap();
    files.iter().map(read).collect()
}

pub fn unfit<T>(say: &str) -> Result<T, Fault> {
    Err(Fault::Unfit(say.into()))
}

//! A data folder with one stay, the program `notes`, and a client for it.

use std::fmt::Debug;
use std::fs;
use std::net::{Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use bronzeward_apps::ports::Fault;
use bronzeward_custody::Seen;
use bronzeward_harness::run_dir::RunDir;
use bronzeward_harness::{settings, tool};
use bronzeward_host::{DataFolder, Host, Key, Launcher};
use bronzeward_hosting::ports::{Answer, AppFolder, Launch, Place, Programs};
use bronzeward_words::apps::{AppProgram, AppSettings, Restart};
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{AppId, StayId};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;

pub const EXECUTABLE: &str = env!("CARGO_BIN_EXE_one-launch");
pub const DATABASE: &str = "db/notes.db";
pub const FILES_MOST: u64 = 300_000;
pub const LONG: Duration = Duration::from_secs(30);
pub const NOTHING: Seen = Seen {
    locked: true,
    processes: 0,
    holders: 0,
};

/// Of the kind that `age-keygen` makes unless it is asked for another.
#[allow(deprecated)]
pub static IDENTITY: LazyLock<age::x25519::Identity> =
    LazyLock::new(age::x25519::Identity::generate);

static NOTES: LazyLock<AppProgram> = LazyLock::new(|| program(&tool::program("notes").unwrap()));

pub fn key() -> Key {
    use age::secrecy::ExposeSecret;
    Key::parse(IDENTITY.to_string().expose_secret().as_bytes()).unwrap()
}

pub fn other_key() -> Key {
    Key::parse(Key::generate().as_bytes()).unwrap()
}

pub fn place(app: u128, stay: u128) -> Place {
    Place {
        app: AppId::from_bits(app),
        stay: StayId::from_bits(stay),
    }
}

pub fn program(path: &Path) -> AppProgram {
    AppProgram {
        path: path.to_str().unwrap().into(),
        sha256: Digest::of(&fs::read(path).unwrap()).hex(),
        arguments: Vec::new(),
    }
}

/// Its journal is in `dir`.
pub fn notes(dir: &Path, faults: &str) -> AppSettings {
    let journal = dir.join("journal");
    let variables = [
        ("NOTES_DATABASE", DATABASE),
        ("NOTES_FAULTS", faults),
        ("NOTES_JOURNAL", journal.to_str().unwrap()),
    ];
    AppSettings {
        program: NOTES.clone(),
        database: DATABASE.into(),
        ready_path: "/ready".into(),
        listen: 1024,
        environment: variables
            .map(|(name, text)| (name.into(), text.into()))
            .into(),
        secrets: None,
        reach: Vec::new(),
        restart: Restart::Manual,
    }
}

/// Its lines that hold this text.
pub fn journal(dir: &Path, text: &str) -> Vec<String> {
    let journal = fs::read_to_string(dir.join("journal")).unwrap_or_default();
    journal
        .lines()
        .filter(|line| line.contains(text))
        .map(Into::into)
        .collect()
}

pub async fn until(what: &str, mut holds: impl AsyncFnMut() -> bool) {
    let began = Instant::now();
    while !holds().await {
        assert!(began.elapsed() < LONG, "it never came to this: {what}");
        settings::pace().await;
    }
}

#[track_caller]
pub fn unfit<T: Debug>(result: Result<T, Fault>, words: &str) -> String {
    match result {
        Err(Fault::Unfit(say)) if say.contains(words) => say,
        other => panic!("{other:?} is no refusal with the words {words:?}"),
    }
}

pub struct Bench {
    pub folder: DataFolder,
    pub programs: Launcher,
    pub place: Place,
    pub dir: RunDir,
}

impl Bench {
    pub async fn new() -> Bench {
        let bench = Bench::open(RunDir::new("host").unwrap()).await;
        bench.folder.prepare(bench.place).await.unwrap();
        bench
    }

    /// As an agent that starts on what another has left.
    pub async fn open(dir: RunDir) -> Bench {
        let data = dir.path().join("data");
        let folder = DataFolder::open(&data, "a boot".into(), key(), FILES_MOST).unwrap();
        let host = Host {
            name: "lon-1".into(),
            region: "uk".into(),
            address: Ipv4Addr::LOCALHOST.into(),
            executable: EXECUTABLE.into(),
        };
        let (programs, place) = (Launcher::new(&folder, host), place(1, 2));
        folder.lock(place.app).await.unwrap();
        Bench {
            folder,
            programs,
            place,
            dir,
        }
    }

    /// Below the program's folder.
    pub fn at(&self, path: &str) -> PathBuf {
        self.folder.path().join(self.place.folder()).join(path)
    }

    pub fn write(&self, path: &str, content: impl AsRef<[u8]>) {
        fs::create_dir_all(self.at(path).parent().unwrap()).unwrap();
        fs::write(self.at(path), content).unwrap();
    }

    pub fn notes(&self, faults: &str) -> AppSettings {
        notes(self.dir.path(), faults)
    }

    pub fn journal(&self, text: &str) -> Vec<String> {
        journal(self.dir.path(), text)
    }

    pub async fn launch(&self, settings: &AppSettings) -> Result<(), Fault> {
        let launch = Launch {
            settings,
            trial: false,
            tied: true,
        };
        self.programs.launch(self.place, launch).await
    }

    pub async fn answers(&self) {
        let own = async || self.programs.ask(self.place, "/ready").await == Answer::Own;
        until("the program answers", own).await;
    }

    /// As an agent does, it launches again where another has taken the port before the program.
    pub async fn serve(&self, faults: &str) {
        let (settings, mut launches) = (self.notes(faults), 1);
        self.launch(&settings).await.unwrap();
        let own = async || {
            if !self.programs.runs(self.place).await {
                launches += 1;
                assert!(launches <= 2, "the program ends before it answers");
                self.launch(&settings).await.unwrap();
            }
            self.programs.ask(self.place, "/ready").await == Answer::Own
        };
        until("the program answers", own).await;
    }

    /// The one that the last launch was given.
    pub fn port(&self) -> u16 {
        let launched = self.journal("launched").pop().unwrap();
        launched.rsplit(' ').next().unwrap().parse().unwrap()
    }

    pub async fn see(&self) -> Seen {
        self.programs.see(self.place, Some(DATABASE)).await.unwrap()
    }

    /// At a free port.
    pub async fn listen(&self, app: AppId) -> u16 {
        loop {
            let port = occupied().1;
            if self.programs.listen(app, port.into()).await.is_ok() {
                return port;
            }
        }
    }
}

pub fn occupied() -> (TcpListener, u16) {
    let socket = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let port = socket.local_addr().unwrap().port();
    (socket, port)
}

/// One connection, so that a test knows which request shares it with which.
pub struct Client(pub BufReader<TcpStream>);

pub struct Reply {
    pub status: u16,
    pub head: String,
    pub body: Vec<u8>,
}

impl Client {
    pub async fn to(port: u16) -> Client {
        let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await;
        Client(BufReader::new(stream.unwrap()))
    }

    /// `request` is a method and a path.
    pub async fn ask(&mut self, request: &str, body: &str) -> Reply {
        let length = body.len();
        let text = format!("{request} HTTP/1.1\r\nHost: notes\r\nContent-Length: {length}\r\n\r\n");
        self.send(&(text + body)).await
    }

    pub async fn send(&mut self, text: &str) -> Reply {
        self.0.write_all(text.as_bytes()).await.unwrap();
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            head += &self.line().await.to_lowercase();
        }
        let mut body = Vec::new();
        if let Some(length) = head
            .lines()
            .find_map(|line| line.strip_prefix("content-length: "))
        {
            body = self.bytes(length.parse().unwrap()).await;
        }
        while head.contains("transfer-encoding: chunked") {
            let length = usize::from_str_radix(self.line().await.trim(), 16).unwrap();
            body.extend(&self.bytes(length + 2).await[..length]);
            if length == 0 {
                break;
            }
        }
        Reply {
            status: head[9..12].parse().unwrap(),
            head,
            body,
        }
    }

    pub async fn line(&mut self) -> String {
        let mut line = String::new();
        let read = tokio::time::timeout(LONG, self.0.read_line(&mut line)).await;
        assert!(read.unwrap().unwrap() > 0, "the connection has ended");
        line
    }

    async fn bytes(&mut self, length: usize) -> Vec<u8> {
        let mut bytes = vec![0; length];
        self.0.read_exact(&mut bytes).await.unwrap();
        bytes
    }

    pub async fn has_ended(mut self) -> bool {
        matches!(
            tokio::time::timeout(LONG, self.0.read_u8()).await,
            Ok(Err(_))
        )
    }
}

pub async fn json(port: u16, path: &str) -> serde_json::Value {
    let reply = Client::to(port).await.ask(&format!("GET {path}"), "").await;
    serde_json::from_slice(&reply.body).unwrap()
}

/// Says whether it was still under way after its first poll.
pub async fn begun_and_dropped(future: impl Future) -> bool {
    let mut future = std::pin::pin!(future);
    std::future::poll_fn(|context| future.as_mut().poll(context).is_pending().into()).await
}

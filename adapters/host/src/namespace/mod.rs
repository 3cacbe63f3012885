//! A user and process namespace for one launch, as its agent makes it and speaks to it.
//!
//! A process with threads cannot enter a user namespace, so the agent runs its own executable again,
//! as the *maker*. That runs it once more, as the namespace's first process, which is told over a
//! socket what to launch. Nothing of an app's settings is in their arguments or their environment.

mod inside;
mod processes;
mod record;

use std::collections::BTreeMap;
use std::io;
use std::os::fd::{AsFd, OwnedFd};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use bronzeward_apps::ports::Fault;
use rustix::io::Errno;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;
use tokio::process::{Child, Command};
use zeroize::{Zeroize, Zeroizing};

pub use inside::enter;
pub use processes::{holders, listeners};
pub use record::{Record, kernel_boot};

/// The file that this process runs, also after an upgrade has put another in its place.
pub const OWN_EXECUTABLE: &str = "/proc/self/exe";

const AS_MAKER: &str = "--make-namespace";
const AS_FIRST: &str = "--first-of-namespace";
const NAME: &str = "bronzeward-namespace";

const ANSWER_WITHIN: Duration = Duration::from_secs(20);

// No Debug: it holds opened secrets.
#[derive(Serialize, Deserialize)]
pub struct Order {
    pub path: String,
    pub arguments: Vec<String>,
    pub environment: BTreeMap<String, String>,
    pub folder: PathBuf,
    pub tied: bool,
}

impl Drop for Order {
    fn drop(&mut self) {
        self.environment.values_mut().for_each(Zeroize::zeroize);
    }
}

/// A line from the maker or the first process.
#[derive(Serialize, Deserialize)]
enum Report {
    /// With its number outside the namespace.
    First(i32),
    Runs,
    /// With the number of the system's error.
    Refused(i32),
    Ended(Ending),
}

#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Ending {
    pub status: Option<i32>,
    pub signal: Option<i32>,
}

/// Dropping it ends the namespace, unless its program was launched untied.
pub struct Namespace {
    pub record: Record,
    socket: BufReader<UnixStream>,
    maker: Child,
}

impl Namespace {
    pub async fn make(executable: &Path) -> Result<Namespace, Fault> {
        let (mut socket, maker) = start(executable).map_err(|error| {
            Fault::Away(format!(
                "the agent cannot run its executable: {}",
                error.kind()
            ))
        })?;
        match answer(&mut socket).await? {
            Report::First(first) => Ok(Namespace {
                record: Record::of(first)?,
                socket,
                maker,
            }),
            Report::Refused(code) => Err(refused(
                "the agent's user cannot make a user and process namespace",
                code,
            )),
            Report::Runs | Report::Ended(_) => Err(silent()),
        }
    }

    pub async fn launch(&mut self, order: &Order) -> Result<(), Fault> {
        let line = Zeroizing::new(serde_json::to_vec(order).map_err(|_| silent())?);
        for piece in [&line[..], b"\n"] {
            self.socket.write_all(piece).await.map_err(|_| silent())?;
        }
        match answer(&mut self.socket).await? {
            Report::Runs => Ok(()),
            Report::Refused(code) => Err(refused("the program cannot be run", code)),
            Report::First(_) | Report::Ended(_) => Err(silent()),
        }
    }

    /// Waits for the end of the program's own process.
    pub async fn ending(&mut self) -> Ending {
        match report(&mut self.socket).await {
            Some(Report::Ended(ending)) => ending,
            _ => Ending::default(),
        }
    }

    /// Keeps the tie for as long as the namespace has a process.
    pub async fn hold(mut self) {
        while report(&mut self.socket).await.is_some() {}
        let _ = self.maker.wait().await;
    }
}

fn start(executable: &Path) -> io::Result<(BufReader<UnixStream>, Child)> {
    let (own, theirs) = std::os::unix::net::UnixStream::pair()?;
    own.set_nonblocking(true)?;
    let maker = Command::new(executable)
        .arg0(NAME)
        .arg(AS_MAKER)
        .env_clear()
        .current_dir("/")
        .stdin(OwnedFd::from(theirs))
        // The agent's standard error is its log.
        .stderr(Stdio::from(io::stdout().as_fd().try_clone_to_owned()?))
        // A terminal's signals are for the agent, which closes its apps in order.
        .process_group(0)
        .spawn()?;
    Ok((BufReader::new(UnixStream::from_std(own)?), maker))
}

async fn answer(socket: &mut BufReader<UnixStream>) -> Result<Report, Fault> {
    let report = tokio::time::timeout(ANSWER_WITHIN, report(socket)).await;
    report.ok().flatten().ok_or_else(silent)
}

async fn report(socket: &mut BufReader<UnixStream>) -> Option<Report> {
    let mut line = String::new();
    socket.read_line(&mut line).await.ok()?;
    serde_json::from_str(&line).ok()
}

fn refused(what: &str, code: i32) -> Fault {
    let say = format!("{what}: {}", io::Error::from_raw_os_error(code));
    match Errno::from_raw_os_error(code) {
        Errno::AGAIN | Errno::NOMEM | Errno::MFILE | Errno::NFILE => Fault::Away(say),
        _ => Fault::Unfit(say),
    }
}

fn silent() -> Fault {
    Fault::Away("the first process of a new namespace does not answer".into())
}

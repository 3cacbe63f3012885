//! One worker process, and the task that starts it, talks to it, and kills and reaps it.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bronzeward_apps::ports::Fault;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, Command};
use tokio::sync::{mpsc, oneshot, watch};

use crate::wire::{Answer, Numbered, Request};

/// Several times what the largest database that can move takes to pack on a slow host.
const ANSWER_WITHIN: Duration = Duration::from_secs(20 * 60);
/// The status of a worker that the kernel would not confine.
const UNCONFINED: i32 = 3;

type Asked = (Request, oneshot::Sender<Answer>);

/// Why a worker answers no more.
#[derive(Clone)]
pub(crate) struct Ended(pub(crate) Fault);

/// Dropping it ends the process.
pub(crate) struct Worker {
    requests: mpsc::UnboundedSender<Asked>,
    stop: watch::Sender<bool>,
    ended: watch::Receiver<Option<Ended>>,
}

impl Worker {
    /// The process can open nothing outside `stay`, and begins only when the `last` one is gone.
    pub(crate) fn start(
        program: &Path,
        stay: Option<PathBuf>,
        last: Option<Arc<Worker>>,
    ) -> Worker {
        let (requests, mut asked) = mpsc::unbounded_channel();
        let (stop, mut stopped) = watch::channel(false);
        let (end, ended) = watch::channel(None);
        let program = program.to_owned();
        tokio::spawn(async move {
            if let Some(last) = last {
                last.gone().await;
            }
            let fault = match spawn(&program, stay.as_deref()) {
                Ok(mut child) => {
                    tokio::select! {
                        biased;
                        _ = stopped.wait_for(|stopped| *stopped) => {}
                        _ = converse(&mut child, &mut asked) => {}
                    }
                    reap(child).await
                }
                Err(error) => unstarted(&program, &error),
            };
            end.send_replace(Some(Ended(fault)));
        });
        Worker {
            requests,
            stop,
            ended,
        }
    }

    pub(crate) fn serves(&self) -> bool {
        !self.was_stopped() && self.ended.borrow().is_none() && !self.requests.is_closed()
    }

    pub(crate) fn was_stopped(&self) -> bool {
        *self.stop.borrow()
    }

    pub(crate) async fn ask(&self, request: Request) -> Result<Answer, Ended> {
        let (answer, answered) = oneshot::channel();
        // If it is not taken, the wait for its answer ends at once.
        let _ = self.requests.send((request, answer));
        match tokio::time::timeout(ANSWER_WITHIN, answered).await {
            Ok(Ok(answer)) => return Ok(answer),
            Ok(Err(_)) => {}
            Err(_) => self.stop(),
        }
        Err(self.gone().await)
    }

    /// Kills it: whatever it does may be cut off at any point.
    pub(crate) fn stop(&self) {
        self.stop.send_replace(true);
    }

    /// Stops it when the value is dropped.
    pub(crate) fn stopping(&self) -> impl Drop + Send {
        struct Stopping<'a>(&'a Worker);
        impl Drop for Stopping<'_> {
            fn drop(&mut self) {
                self.0.stop();
            }
        }
        Stopping(self)
    }

    pub(crate) async fn gone(&self) -> Ended {
        let mut ended = self.ended.clone();
        let ended = ended.wait_for(Option::is_some).await;
        let ended = ended.ok().and_then(|ended| ended.clone());
        ended.unwrap_or_else(|| Ended(Fault::Away("the agent is ending".into())))
    }
}

fn spawn(program: &Path, stay: Option<&Path>) -> io::Result<Child> {
    Command::new(program)
        .args(stay)
        .env_clear()
        .current_dir("/")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        // A dying Go program can quote anything.
        .stderr(Stdio::null())
        // A terminal's interrupt is for the agent, which still needs its workers to close its apps.
        .process_group(0)
        .kill_on_drop(true)
        .spawn()
}

fn unstarted(program: &Path, error: &io::Error) -> Fault {
    let (program, kind) = (program.display(), error.kind());
    let say = format!("the replica worker {program} cannot be started: {kind}");
    match kind {
        io::ErrorKind::NotFound | io::ErrorKind::PermissionDenied => Fault::Unfit(say),
        _ => Fault::Away(say),
    }
}

/// Ends when the worker does, or says something that is no answer.
async fn converse(child: &mut Child, asked: &mut mpsc::UnboundedReceiver<Asked>) -> Option<()> {
    let (mut input, output) = (child.stdin.take()?, child.stdout.take()?);
    let waiting = Mutex::new(BTreeMap::new());
    let waiting = || waiting.lock().unwrap_or_else(PoisonError::into_inner);
    let asking = async {
        for id in 1.. {
            let (request, answer) = asked.recv().await?;
            let mut line = serde_json::to_vec(&Numbered { id, request }).ok()?;
            line.push(b'\n');
            waiting().insert(id, answer);
            input.write_all(&line).await.ok()?;
        }
        None
    };
    let hearing = async {
        let mut lines = BufReader::new(output).lines();
        while let Some(line) = lines.next_line().await.ok()? {
            let answer: Answer = serde_json::from_str(&line).ok()?;
            let asker = waiting().remove(&answer.id)?;
            if let Err(unheard) = asker.send(answer) {
                unheard.discard();
            }
        }
        None
    };
    tokio::select! {
        ended = asking => ended,
        ended = hearing => ended,
    }
}

async fn reap(mut child: Child) -> Fault {
    // An error means that it has ended already.
    let _ = child.start_kill();
    match child.wait().await {
        Ok(status) if status.code() == Some(UNCONFINED) => Fault::Unfit(
            "the replica worker cannot confine itself: it needs seccomp and its stay's folder"
                .into(),
        ),
        Ok(status) => Fault::Away(format!("the replica worker has ended ({status})")),
        Err(_) => Fault::Away("the replica worker has ended".into()),
    }
}

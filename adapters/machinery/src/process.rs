//! One worker process: started confined, asked over its socket, killed and reaped.
//!
//! A request goes through the socket and nowhere else: the process has no argument, an
//! environment of two Go settings, `/` as its folder, and a standard error whose content is
//! counted and dropped.

use std::fs::File;
use std::io;
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::fs::FileExt;
use std::os::unix::net::UnixStream as StdUnixStream;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
#[cfg(test)]
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use bronzeward_engine::ports::renderer::Unavailable;
use rustix::process::{Resource, Rlimit, setrlimit};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;
use tokio::process::{Child, ChildStderr, Command};
use tokio::task::JoinHandle;
use tokio::time::{Instant, MissedTickBehavior, interval_at, sleep_until};
use zeroize::Zeroizing;

use crate::confine::Cage;
use crate::settings::Settings;

/// Where the worker finds its end of the socket pair.
const SOCKET: i32 = 3;
/// Descriptors a worker may have open, its own runtime's included.
const DESCRIPTORS: u64 = 64;
/// How often a busy worker's memory or CPU time is looked at. It can take up some tens of
/// megabytes more than its limit in between.
const TICK: Duration = Duration::from_millis(10);
/// The largest answer. The worker's own limits keep below it.
const FRAME_BYTES: u32 = 128 << 20;

/// The memory that a worker is started with, in bytes.
#[derive(Clone, Copy)]
pub(crate) struct Memory {
    /// Go collects before it holds more.
    pub(crate) heap: u64,
    /// The kernel maps no more.
    pub(crate) address_space: Option<u64>,
}

pub(crate) struct Worker {
    child: Child,
    socket: UnixStream,
    stderr: JoinHandle<()>,
    pid: u32,
    /// The record of its memory, opened before the worker hides itself at its first request:
    /// where /proc hides processes it could not be opened after that.
    memory: Option<Arc<File>>,
}

impl Worker {
    pub(crate) fn start(
        settings: &Settings,
        cage: &Arc<Cage>,
        printed: &Arc<Printed>,
    ) -> io::Result<Worker> {
        // Go collects before it reaches the limit we kill at.
        let memory = Memory {
            heap: settings.memory / 4 * 3,
            address_space: None,
        };
        Self::start_with(&settings.worker, memory, cage, printed)
    }

    pub(crate) fn start_with(
        program: &Path,
        memory: Memory,
        cage: &Arc<Cage>,
        printed: &Arc<Printed>,
    ) -> io::Result<Worker> {
        let (ours, theirs) = StdUnixStream::pair()?;
        ours.set_nonblocking(true)?;
        let mut child = command(program, memory, cage, theirs.into()).spawn()?;
        let pid = child
            .id()
            .ok_or_else(|| io::Error::from(io::ErrorKind::NotFound))?;
        let memory = File::open(format!("/proc/{pid}/status")).ok().map(Arc::new);
        let stderr = child.stderr.take();
        let printed = Arc::clone(printed);
        Ok(Worker {
            child,
            socket: UnixStream::from_std(ours)?,
            stderr: tokio::spawn(async move {
                if let Some(stderr) = stderr {
                    printed.drain(stderr).await;
                }
            }),
            pid,
            memory,
        })
    }

    /// What it has in memory, in bytes. Go maps far more than it uses. None where the kernel
    /// does not say.
    pub(crate) fn resident(&self) -> Option<u64> {
        resident(self.memory.as_ref()?)
    }

    /// None where the kernel does not tell the CPU time of the process.
    #[allow(unsafe_code)]
    pub(crate) fn cpu_clock(&self) -> Option<CpuClock> {
        let mut clock = 0;
        let pid = libc::pid_t::try_from(self.pid).ok()?;
        // SAFETY: the call writes one number, which lives until it returns.
        let failed = unsafe { libc::clock_getcpuclockid(pid, &raw mut clock) };
        (failed == 0).then_some(CpuClock(clock))
    }

    pub(crate) fn pid(&self) -> u32 {
        self.pid
    }

    /// True while the process has not ended; an ended one is reaped by this.
    pub(crate) fn lives(&mut self) -> bool {
        matches!(self.child.try_wait(), Ok(None))
    }

    /// Sends one frame and reads one. After any error the worker's state is unknown and
    /// it must be [ended](Worker::end).
    pub(crate) async fn exchange(
        &mut self,
        frame: &[u8],
        deadline: Duration,
        memory: u64,
    ) -> Result<Zeroizing<Vec<u8>>, Unavailable> {
        let record = self.memory.clone();
        let over = move || {
            let bytes = resident(record.as_ref()?)?;
            (bytes > memory).then_some(Unavailable::Memory)
        };
        self.exchange_unless(frame, deadline, over).await
    }

    /// The same with another limit than that of memory: `over` is asked at every tick.
    pub(crate) async fn exchange_unless(
        &mut self,
        frame: &[u8],
        deadline: Duration,
        over: impl Fn() -> Option<Unavailable>,
    ) -> Result<Zeroizing<Vec<u8>>, Unavailable> {
        let overrun = Instant::now() + deadline;
        let conversation = converse(&mut self.socket, frame);
        tokio::pin!(conversation);
        let mut tick = interval_at(Instant::now() + TICK, TICK);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            // Biased: an answer that is there counts, however late it is looked at.
            tokio::select! {
                biased;
                answer = &mut conversation => return answer,
                () = sleep_until(overrun) => return Err(Unavailable::Deadline),
                _ = tick.tick() => {
                    if let Some(why) = over() {
                        return Err(why);
                    }
                }
            }
        }
    }

    /// Kills and reaps the process and closes everything that led to it.
    pub(crate) async fn end(mut self) {
        // An error means that it has ended already; waiting reaps it either way.
        let _ = self.child.start_kill();
        let _ = self.child.wait().await;
        drop(self.socket);
        let _ = self.stderr.await;
    }
}

/// The CPU time of all threads of one process.
#[derive(Clone, Copy)]
pub(crate) struct CpuClock(libc::clockid_t);

impl CpuClock {
    /// None once the process is reaped.
    #[allow(unsafe_code)]
    pub(crate) fn read(self) -> Option<Duration> {
        let mut time = libc::timespec {
            tv_sec: 0,
            tv_nsec: 0,
        };
        // SAFETY: the call writes one `timespec`, which lives until it returns.
        if unsafe { libc::clock_gettime(self.0, &raw mut time) } != 0 {
            return None;
        }
        let seconds = time.tv_sec.try_into().ok()?;
        Some(Duration::new(seconds, time.tv_nsec.try_into().ok()?))
    }
}

#[allow(unsafe_code)]
fn command(program: &Path, memory: Memory, cage: &Arc<Cage>, socket: OwnedFd) -> Command {
    let mut command = std::process::Command::new(program);
    command
        .env_clear()
        .env("GOMEMLIMIT", memory.heap.to_string())
        // A crash prints no stack.
        .env("GOTRACEBACK", "none")
        .current_dir("/")
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .process_group(0);
    let cage = Arc::clone(cage);
    // SAFETY: the closure runs in the child between fork and exec. It makes system
    // calls on values built before the fork and allocates nothing; `cage` and `socket`
    // live in the command, which outlives the spawn.
    unsafe {
        command.pre_exec(move || {
            place_socket(&socket)?;
            limit(Resource::Core, 0)?;
            limit(Resource::Fsize, 0)?;
            limit(Resource::Nofile, DESCRIPTORS)?;
            if let Some(bytes) = memory.address_space {
                limit(Resource::As, bytes)?;
            }
            cage.enter()
        });
    }
    let mut command = Command::from(command);
    command.kill_on_drop(true);
    command
}

fn limit(resource: Resource, most: u64) -> io::Result<()> {
    let limit = Rlimit {
        current: Some(most),
        maximum: Some(most),
    };
    Ok(setrlimit(resource, limit)?)
}

/// Puts the socket at its place and marks every other descriptor to be closed by exec:
/// not closed here, since the standard library still has one to report a failure by.
#[allow(unsafe_code)]
fn place_socket(socket: &OwnedFd) -> io::Result<()> {
    let socket = socket.as_raw_fd();
    // SAFETY: system calls on plain numbers, after fork, in the only thread there is.
    let failed = unsafe {
        let placed = if socket == SOCKET {
            libc::fcntl(SOCKET, libc::F_SETFD, 0)
        } else {
            libc::dup2(socket, SOCKET)
        };
        placed < 0
            || libc::syscall(
                libc::SYS_close_range,
                SOCKET + 1,
                u32::MAX,
                libc::CLOSE_RANGE_CLOEXEC,
            ) < 0
    };
    if failed {
        return Err(io::Error::last_os_error());
    }
    Ok(())
}

async fn converse(
    socket: &mut UnixStream,
    frame: &[u8],
) -> Result<Zeroizing<Vec<u8>>, Unavailable> {
    let gone = |_: io::Error| Unavailable::Crashed;
    let length = u32::try_from(frame.len()).map_err(|_| Unavailable::Protocol)?;
    socket
        .write_all(&length.to_be_bytes())
        .await
        .map_err(gone)?;
    socket.write_all(frame).await.map_err(gone)?;
    let length = socket.read_u32().await.map_err(gone)?;
    if length > FRAME_BYTES {
        return Err(Unavailable::Protocol);
    }
    let mut answer = Zeroizing::new(vec![0; length as usize]);
    socket.read_exact(&mut answer).await.map_err(gone)?;
    Ok(answer)
}

/// What workers print on standard error. A dying Go program can quote anything, so not
/// one byte of it is kept.
#[derive(Default)]
pub(crate) struct Printed {
    bytes: AtomicU64,
    /// Tests look for values in it.
    #[cfg(test)]
    kept: Mutex<Vec<u8>>,
}

impl Printed {
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }

    #[cfg(test)]
    pub(crate) fn kept(&self) -> Vec<u8> {
        let kept = self.kept.lock();
        kept.unwrap_or_else(PoisonError::into_inner).clone()
    }

    async fn drain(&self, mut stderr: ChildStderr) {
        let mut buffer = Zeroizing::new([0; 4096]);
        while let Ok(read @ 1..) = stderr.read(&mut *buffer).await {
            self.bytes.fetch_add(read as u64, Ordering::Relaxed);
            #[cfg(test)]
            self.kept
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .extend_from_slice(&buffer[..read]);
        }
    }
}

fn resident(status: &File) -> Option<u64> {
    let mut text = [0; 4096];
    let length = status.read_at(&mut text, 0).ok()?;
    let text = std::str::from_utf8(&text[..length]).ok()?;
    let line = text.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    let kilobytes: u64 = line.trim().strip_suffix("kB")?.trim().parse().ok()?;
    Some(kilobytes * 1024)
}

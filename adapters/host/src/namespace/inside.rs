//! The agent's executable as the maker of a namespace, and as its first process.

use std::fs;
use std::io::{self, BufRead, BufReader, Write};
use std::os::fd::AsFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio, exit};

use rustix::io::Errno;
use rustix::process::{Pid, Signal, WaitOptions, getegid, geteuid, getpid, kill_process, wait};
use rustix::thread::UnshareFlags;
use tokio::io::AsyncReadExt;
use tokio::signal::unix::{SignalKind, signal};

use super::processes::own_number;
use super::{AS_FIRST, AS_MAKER, Ending, NAME, OWN_EXECUTABLE, Order, Report};

/// For the first line of `main`, before any thread is started. It returns unless an agent started
/// this process for a namespace.
pub fn enter() {
    let role = match std::env::args_os().nth(1) {
        Some(first) if first == AS_MAKER => make,
        Some(first) if first == AS_FIRST && getpid().is_init() => be_first,
        _ => return,
    };
    let Ok(socket) = io::stdin().as_fd().try_clone_to_owned() else {
        exit(1);
    };
    let socket = UnixStream::from(socket);
    if let Err(error) = role(&socket) {
        let code = error.raw_os_error().unwrap_or(Errno::INVAL.raw_os_error());
        tell(&socket, &Report::Refused(code));
        exit(1);
    }
    exit(0);
}

/// An agent that is gone is noticed by reading.
fn tell(mut socket: &UnixStream, report: &Report) {
    if let Ok(line) = serde_json::to_string(report) {
        let _ = socket.write_all((line + "\n").as_bytes());
    }
}

/// It stays to reap the first process, which not every machine's own first process would do.
fn make(_: &UnixStream) -> io::Result<()> {
    let (user, group) = (geteuid().as_raw(), getegid().as_raw());
    // Its successor is `unsafe` for the sake of a flag that is not given here.
    #[allow(deprecated)]
    rustix::thread::unshare(UnshareFlags::NEWUSER | UnshareFlags::NEWPID)?;
    fs::write("/proc/self/setgroups", "deny")?;
    fs::write("/proc/self/uid_map", format!("{user} {user} 1"))?;
    fs::write("/proc/self/gid_map", format!("{group} {group} 1"))?;
    Command::new(OWN_EXECUTABLE)
        .arg0(NAME)
        .arg(AS_FIRST)
        .status()?;
    Ok(())
}

/// When it returns, the kernel ends every other process of the namespace. It starts no thread, so
/// that the program is number 2 there.
fn be_first(socket: &UnixStream) -> io::Result<()> {
    rustix::process::setsid()?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_io()
        .build()?;
    runtime.block_on(async {
        let mut told_to_end = signal(SignalKind::terminate())?;
        let mut child_ended = signal(SignalKind::child())?;
        tell(socket, &Report::First(own_number()?));
        let (program, tied) = launch(socket)?;
        tell(socket, &Report::Runs);

        socket.set_nonblocking(true)?;
        let mut agent = tokio::net::UnixStream::from_std(socket.try_clone()?)?;
        let mut program = Some(program);
        while reap(socket, &mut program) {
            tokio::select! {
                _ = child_ended.recv() => {}
                _ = told_to_end.recv() => {
                    if let Some(program) = program {
                        let _ = kill_process(program, Signal::TERM);
                    }
                }
                _ = agent.read_u8(), if tied => break,
            }
        }
        Ok(())
    })
}

/// Gives the program's number, and whether it ends with the agent.
fn launch(socket: &UnixStream) -> io::Result<(Pid, bool)> {
    let mut line = zeroize::Zeroizing::new(String::new());
    BufReader::new(socket).read_line(&mut line)?;
    let order: Order = serde_json::from_str(&line)?;
    let program = Command::new(&order.path)
        .args(&order.arguments)
        .env_clear()
        .envs(&order.environment)
        .current_dir(&order.folder)
        .stdin(Stdio::null())
        .process_group(0)
        .spawn()?;
    Ok((Pid::from_child(&program), order.tied))
}

/// Says whether any child is left. Every orphan of the namespace becomes one.
fn reap(socket: &UnixStream, program: &mut Option<Pid>) -> bool {
    loop {
        match wait(WaitOptions::NOHANG) {
            Ok(Some((ended, how))) if Some(ended) == *program => {
                *program = None;
                let (status, signal) = (how.exit_status(), how.terminating_signal());
                tell(socket, &Report::Ended(Ending { status, signal }));
            }
            Ok(Some(_)) | Err(Errno::INTR) => {}
            Ok(None) => return true,
            Err(_) => return false,
        }
    }
}

//! Running commands, and knowing when everything that they started has ended.
//!
//! The runner is the subreaper of its descendants: one whose parent ends becomes its child. So it
//! carries out one run at a time, and nothing else in its process may start or await a child.

use std::collections::HashSet;
use std::fs;
use std::io::{self, Write as _};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use rustix::io::Errno;
use rustix::process::{Pid, Signal, WaitOptions, WaitStatus, getpid, kill_process, wait};

use crate::folder::Output;

/// Between two looks at commands that have a deadline.
const LOOK: Duration = Duration::from_millis(10);

/// A shell's codes.
const NOT_RUNNABLE: i32 = 126;
const NOT_FOUND: i32 = 127;
const SIGNALLED: i32 = 128;

pub fn adopt_orphans() -> io::Result<()> {
    Ok(rustix::process::set_child_subreaper(Some(getpid()))?)
}

/// Runs the commands in order up to the first that fails, and gives the last one's exit code once
/// all their descendants have ended. At the deadline these are killed, and there is no code.
pub fn run(commands: Vec<Command>, output: &Output, deadline: Option<Instant>) -> Option<i32> {
    let mut family = Family {
        strangers: children(),
        deadline,
        killed: false,
    };
    let mut code = Some(0);
    for command in commands {
        code = match spawn(command, output) {
            Ok(child) => family.wait_for(child),
            Err(error) => {
                let _disk_is_full = writeln!(&output.stderr, "bronzeward runner: {error}");
                let absent = error.kind() == io::ErrorKind::NotFound;
                Some(if absent { NOT_FOUND } else { NOT_RUNNABLE })
            }
        };
        if code != Some(0) {
            break;
        }
    }
    while family.has_members() && family.next_end().is_some() {}
    code.filter(|_| !family.killed)
}

fn spawn(mut command: Command, output: &Output) -> io::Result<Pid> {
    command
        .stdin(Stdio::null())
        .stdout(output.stdout.try_clone()?)
        .stderr(output.stderr.try_clone()?);
    command.spawn().map(|child| Pid::from_child(&child))
}

struct Family {
    /// Children from before the commands, as the `tee` of a shell that became the runner.
    strangers: HashSet<Pid>,
    deadline: Option<Instant>,
    killed: bool,
}

impl Family {
    fn wait_for(&mut self, child: Pid) -> Option<i32> {
        let (_, status) = std::iter::from_fn(|| self.next_end()).find(|(pid, _)| *pid == child)?;
        let signalled = status.terminating_signal().map(|signal| SIGNALLED + signal);
        status.exit_status().or(signalled)
    }

    /// Without strangers the kernel says when nobody is left.
    fn has_members(&self) -> bool {
        self.strangers.is_empty() || !children().is_subset(&self.strangers)
    }

    /// The next child that ends; none where there is no child.
    fn next_end(&mut self) -> Option<(Pid, WaitStatus)> {
        let options = match self.deadline {
            Some(_) => WaitOptions::NOHANG,
            None => WaitOptions::empty(),
        };
        loop {
            match wait(options) {
                Ok(Some((pid, status))) => {
                    self.strangers.remove(&pid);
                    return Some((pid, status));
                }
                Ok(None) | Err(Errno::INTR) => {}
                Err(_) => return None,
            }
            if self.deadline.is_some_and(|end| Instant::now() >= end) {
                self.killed = true;
                // A child's number stays its own until it is awaited here.
                for child in children().difference(&self.strangers) {
                    let _has_ended = kill_process(*child, Signal::KILL);
                }
            }
            std::thread::sleep(LOOK);
        }
    }
}

/// This process's children, also those that have ended and were not awaited.
fn children() -> HashSet<Pid> {
    let own = getpid().as_raw_nonzero().to_string();
    let child = |entry: fs::DirEntry| {
        let pid = Pid::from_raw(entry.file_name().to_str()?.parse().ok()?)?;
        let stat = fs::read(entry.path().join("stat")).ok()?;
        let stat = String::from_utf8_lossy(&stat);
        // Behind the name, which may hold anything, stand the state and the parent.
        let parent = stat.rsplit_once(')')?.1.split_whitespace().nth(1)?;
        (parent == own).then_some(pid)
    };
    let processes = fs::read_dir("/proc").into_iter().flatten().flatten();
    processes.filter_map(child).collect()
}

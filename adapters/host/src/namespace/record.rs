//! What a stay keeps of a launch, by which any agent finds its processes and ends them.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use bronzeward_apps::ports::Fault;
use rustix::process::Signal;
use serde::{Deserialize, Serialize};

use super::processes::Process;
use crate::disk::cannot;

/// For a process that was killed: it ends once the disk has answered it.
const GONE_WITHIN: Duration = Duration::from_secs(10);

/// Another one after each start of the machine.
pub fn kernel_boot() -> Result<String, Fault> {
    let path = Path::new("/proc/sys/kernel/random/boot_id");
    let text = fs::read_to_string(path).map_err(cannot("read", path))?;
    Ok(text.trim().to_owned())
}

/// A namespace's name is given out again as soon as it has ended, so it counts only while the first
/// process lives. That one ends last: the kernel lets it wait for all others.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Record {
    boot: String,
    first: i32,
    started: u64,
    namespace: String,
}

impl Record {
    pub fn of(first: i32) -> Result<Record, Fault> {
        let unseen = || Fault::Away("/proc does not show a new namespace's first process".into());
        let process = Process::find(first)?.ok_or_else(unseen)?;
        Ok(Record {
            boot: kernel_boot()?,
            first,
            started: process.started,
            namespace: process.namespace().ok_or_else(unseen)?,
        })
    }

    fn first(&self) -> Result<Option<Process>, Fault> {
        if self.boot != kernel_boot()? {
            return Ok(None);
        }
        Ok(Process::find(self.first)?.filter(|first| first.started == self.started))
    }

    /// Of the namespace and those below it, beginning with its first.
    pub fn processes(&self) -> Result<Vec<Process>, Fault> {
        let Some(first) = self.first()? else {
            return Ok(Vec::new());
        };
        let mut others = Process::all()?;
        others.retain(|other| other.number != first.number);
        let inside = |other: &mut Process| other.namespace().as_ref() == Some(&self.namespace);
        let mut found = vec![first];
        found.extend(others.extract_if(.., inside));
        let mut next = 0;
        while let Some(&Process { number, .. }) = found.get(next) {
            found.extend(others.extract_if(.., |other| other.parent == number));
            next += 1;
        }
        // Had it ended meanwhile, its name and its number might be another's by now.
        Ok(if first.lives()? { found } else { Vec::new() })
    }

    /// It waits. Without `whole` only the program's own process is ended.
    pub fn stop(&self, grace: Duration, whole: bool) -> Result<(), Fault> {
        let processes = self.processes()?;
        let Some(first) = processes.first() else {
            return Ok(());
        };
        // The kernel gives no number below 300 a second time.
        let is_program =
            |one: &&Process| one.parent == first.number && one.inner_number() == Some(2);
        if let Some(program) = processes.iter().find(is_program) {
            first.signal(Signal::TERM);
            if !within(grace, || Ok(!program.lives()?))? && !whole {
                program.signal(Signal::KILL);
                within(GONE_WITHIN, || Ok(!program.lives()?))?;
            }
        }
        if whole || self.processes()?.len() == 1 {
            self.kill()?;
        }
        Ok(())
    }

    /// It waits until every process is gone.
    pub fn kill(&self) -> Result<(), Fault> {
        if let Some(first) = self.first()? {
            first.signal(Signal::KILL);
            if !within(GONE_WITHIN, || Ok(!first.lives()?))? {
                return Err(Fault::Away(
                    "a process of the last launch does not end".into(),
                ));
            }
        }
        Ok(())
    }
}

fn within(most: Duration, holds: impl Fn() -> Result<bool, Fault>) -> Result<bool, Fault> {
    let began = Instant::now();
    while !holds()? {
        if began.elapsed() >= most {
            return Ok(false);
        }
        std::thread::sleep(Duration::from_millis(5));
    }
    Ok(true)
}

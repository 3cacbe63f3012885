//! The work folder: a folder for each run, and a mark for each whose end the server was not told.

use std::fs::{self, DirBuilder, File, OpenOptions, TryLockError};
use std::io::{self, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use bronzeward_words::id::OperationId;
use bronzeward_words::observed::Take;

use crate::Refused;

const MARKS: &str = "unreported";
const STDOUT: &str = "stdout";
const STDERR: &str = "stderr";

/// `actions` or `reads` below the configured folder. It is one runner's while this value lives.
pub struct WorkFolder {
    path: PathBuf,
    _lock: File,
}

/// Where a run's commands print. Both files are locked for as long as any process has them open,
/// which a runner sees after its own restart.
pub struct Output {
    pub stdout: File,
    pub stderr: File,
}

impl WorkFolder {
    pub fn open(work: &Path, take: Take) -> Result<Self, Refused> {
        let path = work.join(take.as_str());
        let unusable = || Refused::at("work", "is a folder that the runner can write");
        let lock = make(&path.join(MARKS)).and_then(|()| File::create(path.join("lock")));
        let lock = lock.map_err(|_| unusable())?;
        match lock.try_lock() {
            Ok(()) => Ok(Self { path, _lock: lock }),
            Err(TryLockError::WouldBlock) => Err(Refused::at("work", "is no other runner's")),
            Err(TryLockError::Error(_)) => Err(unusable()),
        }
    }

    pub fn of(&self, run: OperationId) -> PathBuf {
        self.path.join(run.as_str())
    }

    /// Where a run's commands begin.
    pub fn files(&self, run: OperationId) -> PathBuf {
        self.of(run).join("files")
    }

    pub fn stdout(&self, run: OperationId) -> PathBuf {
        self.of(run).join(STDOUT)
    }

    /// An empty folder for a run, in place of that of an earlier reading.
    pub fn begin(&self, run: OperationId) -> io::Result<Output> {
        self.remove(run);
        make(&self.files(run))?;
        let locked = |name| {
            let file = create(&self.of(run).join(name), 0o600)?;
            file.lock().map(|()| file)
        };
        Ok(Output {
            stdout: locked(STDOUT)?,
            stderr: locked(STDERR)?,
        })
    }

    pub fn remove(&self, run: OperationId) {
        let _was_not_there = fs::remove_dir_all(self.of(run));
    }

    /// Whether a process that an earlier runner started still has the run's output open.
    pub fn is_in_use(&self, run: OperationId) -> bool {
        [STDOUT, STDERR].into_iter().any(|name| {
            let file = File::open(self.of(run).join(name));
            file.is_ok_and(|file| matches!(file.try_lock(), Err(TryLockError::WouldBlock)))
        })
    }

    /// Keeps what the server is to be told of a run, also over a loss of power.
    pub fn mark(&self, run: OperationId, exit_code: Option<i32>) -> io::Result<()> {
        let (marks, next) = (self.path.join(MARKS), self.path.join("next-mark"));
        let mut file = File::create(&next)?;
        if let Some(code) = exit_code {
            writeln!(file, "{code}")?;
        }
        file.sync_all()?;
        fs::rename(next, marks.join(run.as_str()))?;
        File::open(marks)?.sync_all()
    }

    /// A mark that stays has the server told once more, which changes nothing.
    pub fn unmark(&self, run: OperationId) {
        let _stays = fs::remove_file(self.path.join(MARKS).join(run.as_str()));
    }

    pub fn marked(&self) -> Vec<(OperationId, Option<i32>)> {
        let read = |entry: fs::DirEntry| {
            let run = entry.file_name().to_str()?.parse().ok()?;
            let code = fs::read_to_string(entry.path()).unwrap_or_default();
            Some((run, code.trim().parse().ok()))
        };
        let marks = fs::read_dir(self.path.join(MARKS)).into_iter();
        marks.flatten().flatten().filter_map(read).collect()
    }
}

/// A new file, with the folders that lead to it.
pub fn write(path: &Path, content: &[u8], executable: bool) -> io::Result<()> {
    path.parent().map_or(Ok(()), make)?;
    create(path, if executable { 0o700 } else { 0o600 })?.write_all(content)
}

fn create(path: &Path, mode: u32) -> io::Result<File> {
    let mut options = OpenOptions::new();
    options.append(true).create_new(true).mode(mode).open(path)
}

fn make(folder: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(folder)
}

//! A lock on a file, which the kernel gives up when its holder dies.

use std::fs::{self, File, OpenOptions, TryLockError};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::PathBuf;

use bronzeward_apps::ports::Fault;

use crate::disk::cannot;

pub struct Lock {
    path: PathBuf,
    file: File,
}

impl Lock {
    /// None where another has it.
    pub fn take(path: PathBuf) -> Result<Option<Lock>, Fault> {
        let mut options = OpenOptions::new();
        options.write(true).create(true).truncate(false).mode(0o600);
        let file = options.open(&path).map_err(cannot("opened", &path))?;
        match file.try_lock() {
            Ok(()) => Ok(Some(Lock { path, file })),
            Err(TryLockError::WouldBlock) => Ok(None),
            Err(TryLockError::Error(error)) => Err(cannot("locked", &path)(error)),
        }
    }

    /// A lock on a file that was removed or replaced keeps nobody out.
    pub fn holds(&self) -> bool {
        match (self.file.metadata(), fs::metadata(&self.path)) {
            (Ok(own), Ok(named)) => (own.dev(), own.ino()) == (named.dev(), named.ino()),
            _ => false,
        }
    }
}

impl Drop for Lock {
    /// Closing would not do while a child that is being started still has a copy of the file.
    fn drop(&mut self) {
        let _ = self.file.unlock();
    }
}

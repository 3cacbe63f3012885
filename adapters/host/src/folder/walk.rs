//! What of a program's folder belongs into its archive.

use std::fs::{self, Metadata};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::path::{Path, PathBuf};

use bronzeward_apps::ports::Fault;
use sha2::{Digest, Sha256};

use super::layout::database_files;
use crate::disk::{self, cannot};

pub struct Listing<'a> {
    pub folder: &'a Path,
    /// Below the folder, sorted by path.
    pub entries: Vec<(PathBuf, Metadata)>,
    /// Of the files' contents.
    pub bytes: u64,
    pub glance: String,
    pub most: u64,
}

/// Counts what a tar will take, so that empty files without number are too much as well.
pub struct Budget {
    most: u64,
    spent: u64,
}

impl Budget {
    pub fn of(most: u64) -> Budget {
        Budget { most, spent: 0 }
    }

    pub fn spend(&mut self, path: &Path, bytes: u64) -> Result<(), Fault> {
        self.spent = self.spent.saturating_add(512 + bytes);
        if self.spent <= self.most {
            return Ok(());
        }
        let Budget { most, spent } = self;
        let why = format!("brings the app's folder to {spent} bytes, and filesMost is {most}");
        Err(disk::unfit(path, &why))
    }
}

pub fn list<'a>(folder: &'a Path, database: &str, most: u64) -> Result<Listing<'a>, Fault> {
    // A folder that is missing must not be stored as an empty one.
    fs::metadata(folder).map_err(cannot("read", folder))?;
    let (left_out, mut budget) = (database_files(database), Budget::of(most));
    let (mut entries, mut bytes, mut glance) = (Vec::new(), 0, Sha256::new());
    let mut next: Vec<PathBuf> = disk::names(folder)?.iter().rev().map(Into::into).collect();
    while let Some(path) = next.pop() {
        let Some(found) = disk::look(&folder.join(&path))? else {
            continue;
        };
        refuse_kind(&path, &found)?;
        if found.is_file() && left_out.contains(&path) {
            continue;
        }
        glance.update(path.as_os_str().as_bytes());
        glance.update(format!("\0{}\0", found.mode()));
        if found.is_dir() {
            // Its times change with the database's files, and are not looked at.
            budget.spend(&path, 0)?;
            let names = disk::names(&folder.join(&path))?;
            next.extend(names.iter().rev().map(|name| path.join(name)));
        } else {
            budget.spend(&path, found.len())?;
            bytes += found.len();
            glance.update(format!("{:?}", stamp(&found)));
        }
        entries.push((path, found));
    }
    let glance = format!("{:x}", glance.finalize());
    Ok(Listing {
        folder,
        entries,
        bytes,
        glance,
        most,
    })
}

/// A program can set a file's time of modification back, and not that of its last change.
fn stamp(file: &Metadata) -> (u64, u64, i64, i64) {
    (file.ino(), file.len(), file.ctime(), file.ctime_nsec())
}

fn refuse_kind(path: &Path, found: &Metadata) -> Result<(), Fault> {
    let is = match found.file_type() {
        kind if kind.is_file() || kind.is_dir() => return Ok(()),
        kind if kind.is_symlink() => "a link",
        kind if kind.is_socket() => "a socket",
        kind if kind.is_fifo() => "a pipe",
        _ => "a device",
    };
    let why = format!("is {is}: an app's folder may hold only regular files and folders");
    Err(disk::unfit(path, &why))
}

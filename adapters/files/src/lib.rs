//! Files that hold a secret: a token or a password.
//!
//! Kubernetes lays them as links into a folder that it swaps, systemd gives access by an ACL,
//! and the agents of secret stores write them for a group. So links are followed, and the file
//! that was opened is judged: whoever may read it beside its owner was named by somebody, and
//! nobody but its owner can change it. No error holds a path or a part of the content.

use std::fs::File;
use std::io::Read;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use rustix::fs::{Mode, OFlags};
use zeroize::Zeroizing;

/// Far above any token or password; a larger file is neither.
pub const LIMIT: u64 = 4096;

/// Why a file is not taken for a secret's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.rule())]
pub enum Refusal {
    Unreadable,
    /// A folder, a pipe, a device.
    NotAFile,
    /// It belongs neither to root nor to this process's user.
    Owner,
    OpenToAll,
    /// The group may change it. Reading it is what a group is for.
    OpenToGroup,
    TooLong,
}

impl Refusal {
    /// The rule that the file breaks, to stand behind its place.
    pub const fn rule(self) -> &'static str {
        match self {
            Refusal::Unreadable => "can be read by the user that the server runs as",
            Refusal::NotAFile => "is a regular file or a link to one",
            Refusal::Owner => "belongs to root or to the user that the server runs as",
            Refusal::OpenToAll => {
                "is closed to all but its owner and its group (mode 0600 or 0440)"
            }
            Refusal::OpenToGroup => "is written by its owner alone (mode 0600 or 0440)",
            Refusal::TooLong => "holds 4096 bytes at most",
        }
    }

    /// The word for a log.
    pub const fn code(self) -> &'static str {
        match self {
            Refusal::Unreadable => "unreadable",
            Refusal::NotAFile => "not-a-file",
            Refusal::Owner => "other-owner",
            Refusal::OpenToAll => "open-to-all",
            Refusal::OpenToGroup => "writable-by-group",
            Refusal::TooLong => "too-long",
        }
    }
}

/// Whether a file's owner and mode decide about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Modes {
    Closed,
    /// For a platform that lays files open and keeps others away by other means.
    Any,
}

impl Modes {
    fn admit(self, fault: Option<Refusal>) -> Result<(), Refusal> {
        fault.filter(|_| self == Modes::Closed).map_or(Ok(()), Err)
    }
}

/// A secret file's content, and what is wrong with the file all the same.
pub struct Judged {
    pub secret: Zeroizing<Vec<u8>>,
    pub fault: Option<Refusal>,
}

/// The content of a file that only those may read who should.
pub fn read(path: &Path, modes: Modes) -> Result<Zeroizing<Vec<u8>>, Refusal> {
    let judged = read_judged(path)?;
    modes.admit(judged.fault).map(|()| judged.secret)
}

/// Whether a file is one for a secret as far as its kind and mode say. Who asks need not be the
/// user that reads it: an operator's tools run as somebody else.
pub fn check(path: &Path, modes: Modes) -> Result<(), Refusal> {
    let metadata = std::fs::metadata(path).map_err(|_| Refusal::Unreadable)?;
    if !metadata.is_file() {
        return Err(Refusal::NotAFile);
    }
    modes.admit(fault(metadata.mode()))
}

/// As [`read`], for a file that earlier versions took whatever its owner and mode: these are
/// told and not refused.
pub fn read_judged(path: &Path) -> Result<Judged, Refusal> {
    let (file, fault) = open(path)?;
    let mut secret = Zeroizing::new(Vec::with_capacity(LIMIT as usize + 1));
    file.take(LIMIT + 1)
        .read_to_end(&mut secret)
        .map_err(|_| Refusal::Unreadable)?;
    if secret.len() as u64 > LIMIT {
        return Err(Refusal::TooLong);
    }
    Ok(Judged { secret, fault })
}

/// A pipe does not block here: it is opened without waiting and then refused by its kind.
fn open(path: &Path) -> Result<(File, Option<Refusal>), Refusal> {
    let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let opened = rustix::fs::open(path, flags, Mode::empty()).map_err(|_| Refusal::Unreadable)?;
    let file = File::from(opened);
    let metadata = file.metadata().map_err(|_| Refusal::Unreadable)?;
    if !metadata.is_file() {
        return Err(Refusal::NotAFile);
    }
    let own = rustix::process::geteuid().as_raw();
    let fault = fault(metadata.mode()).or(owner_fault(metadata.uid(), own));
    Ok((file, fault))
}

/// Whoever owns a file can change it. Root reads what belongs to the service's user.
fn owner_fault(owner: u32, own: u32) -> Option<Refusal> {
    (own != 0 && owner != 0 && owner != own).then_some(Refusal::Owner)
}

fn fault(mode: u32) -> Option<Refusal> {
    if mode & 0o007 != 0 {
        Some(Refusal::OpenToAll)
    } else if mode & 0o030 != 0 {
        Some(Refusal::OpenToGroup)
    } else {
        None
    }
}

#[cfg(test)]
mod tests;

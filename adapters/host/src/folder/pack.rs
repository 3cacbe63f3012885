//! A folder becomes an archive in one stream: tar, zstd, `age`.

use std::fs::File;
use std::io::{self, BufWriter, Read, Write};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use bronzeward_apps::ports::Fault;
use bronzeward_hosting::ports::Archive;
use rustix::fs::{Mode, OFlags};
use sha2::{Digest, Sha256};
use tar::{Builder, EntryType, Header};

use super::walk::{Budget, Listing};
use crate::disk::{self, cannot};
use crate::key::Key;

const PIECE: usize = 1 << 16;

/// A program that runs may shorten or remove a file between the listing and the reading.
pub fn while_it_changes<T>(pack: impl Fn() -> Result<T, Fault>) -> Result<T, Fault> {
    let again = |fault| match fault {
        Fault::Away(_) => pack(),
        Fault::Unfit(_) => Err(fault),
    };
    pack().or_else(again).or_else(again)
}

pub fn digest(listing: &Listing<'_>) -> Result<String, Fault> {
    write_tar(listing, &mut io::sink())
}

/// A failure leaves no file.
pub fn archive(listing: &Listing<'_>, key: &Key, into: &Path) -> Result<Archive, Fault> {
    let write = || {
        let failed = cannot("written", into);
        // Whoever still sends an earlier file of this name goes on with that one.
        disk::remove(into)?;
        let encrypted = disk::create(into).and_then(|file| key.encrypting(file));
        let compressed = encrypted.and_then(|encrypted| zstd::Encoder::new(encrypted, 3));
        let mut compressed = compressed.map_err(failed)?;
        let digest = write_tar(listing, &mut compressed)?;
        let file = compressed.finish().and_then(|encrypted| encrypted.finish());
        Ok(Archive {
            bytes: file.and_then(|file| file.metadata()).map_err(failed)?.len(),
            digest,
            glance: listing.glance.clone(),
        })
    };
    write().inspect_err(|_| drop(disk::remove(into)))
}

/// Gives its digest.
fn write_tar(listing: &Listing<'_>, into: &mut dyn Write) -> Result<String, Fault> {
    let mut hashing = Hashing {
        into,
        hash: Sha256::new(),
    };
    let mut tar = Builder::new(BufWriter::with_capacity(PIECE, &mut hashing));
    let mut budget = Budget::of(listing.most);
    for (path, listed) in &listing.entries {
        let failed = cannot("archived", path);
        if listed.is_dir() {
            let mut header = header(EntryType::Directory, listed.mode(), 0);
            budget.spend(path, 0)?;
            tar.append_data(&mut header, path, io::empty())
                .map_err(failed)?;
            continue;
        }
        let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
        let opened = rustix::fs::open(listing.folder.join(path), flags, Mode::empty());
        let Some(file) = disk::if_there(opened.map_err(Into::into)).map_err(failed)? else {
            continue;
        };
        let file = File::from(file);
        let found = file.metadata().map_err(failed)?;
        budget.spend(path, found.len())?;
        let mut header = header(EntryType::Regular, found.mode(), found.len());
        let mut content = file.take(found.len());
        tar.append_data(&mut header, path, &mut content)
            .map_err(failed)?;
        if content.limit() > 0 || !found.is_file() {
            let path = disk::named(path);
            return Err(Fault::Away(format!("{path} changed while it was archived")));
        }
    }
    let ended = tar.into_inner().and_then(|mut rest| rest.flush());
    ended.map_err(cannot("archived", listing.folder))?;
    Ok(format!("{:x}", hashing.hash.finalize()))
}

fn header(kind: EntryType, mode: u32, bytes: u64) -> Header {
    let mut header = Header::new_gnu();
    header.set_entry_type(kind);
    header.set_mode(mode & 0o777);
    header.set_size(bytes);
    header.set_uid(0);
    header.set_gid(0);
    header.set_mtime(0);
    header
}

struct Hashing<'a> {
    into: &'a mut dyn Write,
    hash: Sha256,
}

impl Write for Hashing<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.into.write_all(bytes)?;
        self.hash.update(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.into.flush()
    }
}

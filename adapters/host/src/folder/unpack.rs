//! An archive becomes a program's folder, whole or not at all.

use std::fs::{self, File, Permissions};
use std::io::{self, BufReader, ErrorKind, Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use bronzeward_apps::ports::Fault;
use rustix::fs::{CWD, RenameFlags};
use tar::EntryType;

use super::layout::is_plain;
use crate::disk::{self, cannot};
use crate::key::Key;

pub fn replace(folder: &Path, spare: &Path, archive: &Path, key: &Key) -> Result<(), Fault> {
    disk::remove(spare)?;
    disk::make_folder(spare)?;
    let replaced = unpack(archive, key, spare)
        .and_then(|()| exchange(spare, folder).map_err(cannot("replaced", folder)));
    // The next `prepare` tries again, and says what is in the way.
    let _ = disk::remove(spare);
    replaced
}

fn exchange(new: &Path, old: &Path) -> io::Result<()> {
    // Not every file system can exchange, and an empty folder is replaced without that.
    match fs::rename(new, old) {
        Err(error) if error.kind() == ErrorKind::DirectoryNotEmpty => Ok(
            rustix::fs::renameat_with(CWD, new, CWD, old, RenameFlags::EXCHANGE)?,
        ),
        other => other,
    }
}

fn unpack(archive: &Path, key: &Key, into: &Path) -> Result<(), Fault> {
    let file = File::open(archive).map_err(cannot("read", archive))?;
    let plain = key.decrypting(BufReader::new(file));
    let plain = plain.ok_or(Fault::Unfit(
        "this host's key does not open the archive".into(),
    ))?;
    let mut tar = tar::Archive::new(zstd::Decoder::new(plain).map_err(damaged)?);
    let (mut folders, mut piece) = (Vec::new(), vec![0; 1 << 16]);
    for entry in tar.entries().map_err(damaged)? {
        let mut entry = entry.map_err(damaged)?;
        let path = entry.path().map_err(damaged)?.into_owned();
        let mode = Permissions::from_mode(entry.header().mode().map_err(damaged)? & 0o777);
        if !is_plain(&path) || path.as_os_str().is_empty() {
            return Err(disk::unfit(
                &path,
                "in the archive is no path below the app's folder",
            ));
        }
        let (target, failed) = (into.join(&path), cannot("unpacked", &path));
        match entry.header().entry_type() {
            EntryType::Directory => {
                disk::make_folder(&target)?;
                folders.push((target, mode));
            }
            EntryType::Regular => {
                disk::make_folder(target.parent().unwrap_or(into))?;
                let mut file = disk::create(&target).map_err(failed)?;
                while let bytes @ 1.. = entry.read(&mut piece).map_err(damaged)? {
                    file.write_all(&piece[..bytes]).map_err(failed)?;
                }
                file.set_permissions(mode).map_err(failed)?;
            }
            _ => {
                let why = "in the archive is neither a regular file nor a folder";
                return Err(disk::unfit(&path, why));
            }
        }
    }
    // Only its last piece shows that an `age` file is whole.
    io::copy(&mut tar.into_inner(), &mut io::sink()).map_err(damaged)?;
    for (folder, mode) in folders.into_iter().rev() {
        fs::set_permissions(&folder, mode).map_err(cannot("unpacked", &folder))?;
    }
    Ok(())
}

fn damaged(_: io::Error) -> Fault {
    Fault::Unfit("the archive is damaged".into())
}

//! Small steps on files, each with a fault that names its path.

use std::ffi::OsString;
use std::fs::{self, DirBuilder, File, Metadata, OpenOptions, Permissions};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::Path;

use bronzeward_apps::ports::Fault;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// A program chooses its files' names, so that one may hold a line's end.
pub fn named(path: &Path) -> String {
    path.to_string_lossy().escape_debug().to_string()
}

pub fn unfit(path: &Path, why: &str) -> Fault {
    Fault::Unfit(format!("{} {why}", named(path)))
}

/// Only the kind of an error is told: a library's text may quote what it read.
pub fn cannot<'a>(be: &'a str, path: &'a Path) -> impl Fn(io::Error) -> Fault + Copy + 'a {
    move |error| {
        use ErrorKind::{AlreadyExists, NotADirectory, PermissionDenied, ReadOnlyFilesystem};
        let say = format!("{} cannot be {be}: {}", named(path), error.kind());
        match error.kind() {
            AlreadyExists | NotADirectory | PermissionDenied | ReadOnlyFilesystem => {
                Fault::Unfit(say)
            }
            _ => Fault::Away(say),
        }
    }
}

pub fn if_there<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}

/// Of a link itself.
pub fn look(path: &Path) -> Result<Option<Metadata>, Fault> {
    if_there(fs::symlink_metadata(path)).map_err(cannot("read", path))
}

/// In order; none where the folder is missing.
pub fn names(folder: &Path) -> Result<Vec<OsString>, Fault> {
    let read = || {
        fs::read_dir(folder)?
            .map(|entry| Ok(entry?.file_name()))
            .collect()
    };
    let names = if_there(read()).map_err(cannot("listed", folder))?;
    let mut names: Vec<OsString> = names.unwrap_or_default();
    names.sort();
    Ok(names)
}

pub fn make_folder(path: &Path) -> Result<(), Fault> {
    let made = DirBuilder::new().recursive(true).mode(0o700).create(path);
    made.map_err(cannot("made", path))
}

pub fn create(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    options
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(path)
}

/// Also folders that a program has closed to its own user. Links are not followed.
pub fn remove(path: &Path) -> Result<(), Fault> {
    let Some(found) = look(path)? else {
        return Ok(());
    };
    let failed = cannot("removed", path);
    if !found.is_dir() {
        return if_there(fs::remove_file(path)).map(drop).map_err(failed);
    }
    if found.permissions().mode() & 0o700 != 0o700 {
        fs::set_permissions(path, Permissions::from_mode(0o700)).map_err(failed)?;
    }
    for name in names(path)? {
        remove(&path.join(name))?;
    }
    fs::remove_dir(path).map_err(failed)
}

/// Makes the name of a file, or its absence, outlast a power cut.
pub fn settle_name(path: &Path) -> Result<(), Fault> {
    let folder = path.parent().unwrap_or(path);
    let synced = File::open(folder).and_then(|folder| folder.sync_all());
    if_there(synced)
        .map(drop)
        .map_err(cannot("written", folder))
}

/// After a power cut the file is the old one or the new one. It is written with the ending `.new`.
pub fn write_record(path: &Path, record: &impl Serialize) -> Result<(), Fault> {
    let new = path.with_extension("new");
    let write = || {
        let mut file = create(&new)?;
        file.write_all(&serde_json::to_vec(record)?)?;
        file.sync_all()?;
        fs::rename(&new, path)
    };
    write().map_err(cannot("written", path))?;
    settle_name(path)
}

pub fn read_record<T: DeserializeOwned>(path: &Path) -> Result<Option<T>, Fault> {
    let bytes = if_there(fs::read(path)).map_err(cannot("read", path))?;
    let record = bytes
        .map(|bytes| serde_json::from_slice(&bytes))
        .transpose();
    record.map_err(|_| unfit(path, "is not as an agent writes it"))
}

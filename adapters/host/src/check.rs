//! Whether a machine has what an agent needs of it.

use std::io::Write;
use std::path::Path;

use bronzeward_apps::ports::Fault;

use crate::disk::{self, cannot};
use crate::key::Key;
use crate::namespace::Namespace;

#[derive(Debug)]
pub struct Checked {
    pub namespaces: Result<(), Fault>,
    pub folder: Result<(), Fault>,
    /// Its recipient.
    pub key: Result<String, Fault>,
}

/// It takes no lock, and may run beside an agent.
pub async fn check(data: &Path, key: &Path, executable: &Path) -> Checked {
    Checked {
        namespaces: Namespace::make(executable).await.map(drop),
        folder: writable(data),
        key: Key::load(key).map(|key| key.recipient().to_owned()),
    }
}

fn writable(data: &Path) -> Result<(), Fault> {
    disk::make_folder(data)?;
    let path = data.join(format!("check-{}", std::process::id()));
    let written = disk::create(&path).and_then(|mut file| file.write_all(b"\n"));
    let removed = disk::remove(&path);
    written.map_err(cannot("written", data)).and(removed)
}

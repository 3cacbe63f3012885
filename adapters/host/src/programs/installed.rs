//! Whether a program's file is the one that its settings name.

use std::collections::BTreeMap;
use std::fs::{self, File, Metadata};
use std::io::{self, BufReader};
use std::os::unix::fs::MetadataExt;
use std::sync::Mutex;
use std::time::{SystemTime, UNIX_EPOCH};

use bronzeward_apps::ports::Fault;
use bronzeward_words::apps::AppProgram;
use rustix::fs::Access;
use sha2::{Digest, Sha256};

use crate::held;

/// Device, inode, size, and the time of the last change, which no user can set.
type Stamp = (u64, u64, u64, i64, i64);

/// Of the files that were read, by their paths.
#[derive(Default)]
pub struct Digests(Mutex<BTreeMap<String, (Stamp, String)>>);

impl Digests {
    /// Its path is a setting, and is in no fault.
    pub fn check(&self, program: &AppProgram) -> Result<(), Fault> {
        let unfit = |why: &str| Fault::Unfit(format!("the program's file {why}"));
        let found = fs::metadata(&program.path).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => unfit("is not installed on this host"),
            kind => unfit(&format!("cannot be read: {kind}")),
        })?;
        if !found.is_file() || rustix::fs::access(&program.path, Access::EXEC_OK).is_err() {
            return Err(unfit("cannot be run by the agent's user"));
        }
        let digest = self.digest(&program.path, stamp(&found));
        let digest = digest.map_err(|error| unfit(&format!("cannot be read: {}", error.kind())))?;
        match digest {
            Some(digest) if digest == program.sha256 => Ok(()),
            Some(_) => Err(unfit("has another digest than the settings name")),
            None => Err(Fault::Away(
                "the program's file changed while it was read".into(),
            )),
        }
    }

    fn digest(&self, path: &str, before: Stamp) -> io::Result<Option<String>> {
        if let Some((_, digest)) = held(&self.0).get(path).filter(|known| known.0 == before) {
            return Ok(Some(digest.clone()));
        }
        // A second change within one tick of the file system's clock would leave the stamp as it is.
        let now = SystemTime::now()
            .duration_since(UNIX_EPOCH)
            .unwrap_or_default();
        let at_rest = now.as_secs().cast_signed() > before.3 + 1;
        let mut hash = Sha256::new();
        io::copy(
            &mut BufReader::with_capacity(1 << 16, File::open(path)?),
            &mut hash,
        )?;
        if stamp(&fs::metadata(path)?) != before {
            return Ok(None);
        }
        let digest = format!("{:x}", hash.finalize());
        if at_rest {
            held(&self.0).insert(path.to_owned(), (before, digest.clone()));
        }
        Ok(Some(digest))
    }
}

fn stamp(file: &Metadata) -> Stamp {
    (
        file.dev(),
        file.ino(),
        file.len(),
        file.ctime(),
        file.ctime_nsec(),
    )
}

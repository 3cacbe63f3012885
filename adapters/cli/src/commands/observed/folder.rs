//! Reads a folder of modules from the disk, as it is to be sent.

use std::fs::{self, File, Metadata};
use std::io::Read;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use bronzeward_client::api::bodies::observed::ModuleFailure;
use bronzeward_words::observed::ModuleRule;

use crate::failure::{Done, Failure};
use crate::folder::files::called;

/// What the server takes of all modules together. A folder that is named by mistake is not read whole.
const MOST_BYTES: u64 = 3 << 20;
/// Folders of other programs, and what file managers leave behind; in lower case.
const LITTER: [&str; 5] = [
    "__macosx",
    "__pycache__",
    "desktop.ini",
    "thumbs.db",
    "zone.identifier",
];
/// What editors and merges leave beside a file.
const COPIES: [&str; 8] = [
    "~", ".bak", ".orig", ".rej", ".save", ".swo", ".swp", ".tmp",
];

pub struct Found {
    /// Below the folder, with slashes.
    pub path: String,
    pub content: Vec<u8>,
    pub executable: bool,
}

impl Found {
    /// Why a script cannot be a runner's command as it is.
    pub fn would_not_start(&self) -> Option<&'static str> {
        let first = self.content.split(|byte| *byte == b'\n').next()?;
        let marked = first.strip_prefix("\u{feff}".as_bytes());
        match marked.unwrap_or(first) {
            line if !line.starts_with(b"#!") => None,
            _ if marked.is_some() => Some("a script with a byte order mark does not start"),
            line if line.ends_with(b"\r") => Some("a script with CRLF line ends does not start"),
            _ if !self.executable => Some("this script is not executable"),
            _ => None,
        }
    }
}

#[derive(Default)]
pub struct Folder {
    pub files: Vec<Found>,
    /// What only the disk shows.
    pub failures: Vec<ModuleFailure>,
    /// Hidden files and copies inside the modules, which somebody may have meant to send.
    pub left_out: Vec<String>,
    bytes: u64,
}

impl Folder {
    pub fn read(root: &Path) -> Done<Self> {
        if root.join("module.toml").exists() {
            return Err(Failure::new(format!("{} is one module.", root.display()))
                .next("Name the folder that has all modules, and bronzeward.toml."));
        }
        let mut folder = Self::default();
        folder.enter(root, "")?;
        // Any other folder would take the place of all modules, and put its files on the server.
        let defines = |path: &str| path == "bronzeward.toml" || path.ends_with("/module.toml");
        if folder.failures.is_empty() && !folder.files.iter().any(|file| defines(&file.path)) {
            return Err(Failure::new(format!(
                "{} has no bronzeward.toml, and no folder with a module.toml.",
                root.display()
            )));
        }
        Ok(folder)
    }

    pub fn is_too_large(&self) -> bool {
        self.bytes > MOST_BYTES
    }

    fn enter(&mut self, folder: &Path, prefix: &str) -> Done {
        let entries = fs::read_dir(folder).and_then(|all| all.map(|one| Ok(one?.path())).collect());
        let mut entries: Vec<_> = entries.map_err(|error| Failure::file(folder, &error))?;
        entries.sort();
        for entry in entries {
            let name = called(&entry);
            let (path, lower) = (format!("{prefix}{name}"), name.to_ascii_lowercase());
            if self.is_too_large() || LITTER.iter().any(|end| lower.ends_with(end)) {
                continue;
            }
            if name.starts_with(['.', '#']) || COPIES.iter().any(|end| lower.ends_with(end)) {
                let meant = !prefix.is_empty() && !name.starts_with(".git");
                self.left_out.extend(meant.then_some(path));
                continue;
            }
            let about =
                fs::symlink_metadata(&entry).map_err(|error| Failure::file(&entry, &error))?;
            if entry
                .file_name()
                .is_some_and(|name| name.to_str().is_none())
            {
                self.refuse(path, ModuleRule::Path, "its name is not UTF-8");
            } else if about.is_symlink() {
                self.refuse(path, ModuleRule::Path, "it is a link; put a copy here");
            } else if about.is_dir() {
                self.enter(&entry, &format!("{path}/"))?;
            } else if about.is_file() {
                self.take(&entry, path, &about)?;
            } else {
                self.refuse(path, ModuleRule::Path, "it is neither a file nor a folder");
            }
        }
        Ok(())
    }

    fn take(&mut self, file: &Path, path: String, about: &Metadata) -> Done {
        let mut content = Vec::new();
        File::open(file)
            .and_then(|open| open.take(MOST_BYTES + 1).read_to_end(&mut content))
            .map_err(|error| Failure::file(file, &error))?;
        self.bytes += content.len() as u64;
        match self.is_too_large() {
            true => self.refuse(path, ModuleRule::Size, "with it the modules pass 3 MiB"),
            false => self.files.push(Found {
                path,
                content,
                executable: about.permissions().mode() & 0o111 != 0,
            }),
        }
        Ok(())
    }

    fn refuse(&mut self, path: String, rule: ModuleRule, message: &str) {
        self.failures.push(ModuleFailure {
            path,
            line: 1,
            rule,
            message: message.to_owned(),
        });
    }
}

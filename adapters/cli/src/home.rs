//! The files that `bronzectl` keeps: contexts, and for each its tokens and what it last saw.

use std::collections::BTreeMap;
use std::fs::{DirBuilder, File};
use std::io::{ErrorKind, Write};
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Path, PathBuf};

use bronzeward_words::id::{ClusterId, DraftId};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::failure::{Done, Exit, Failure};

#[derive(Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    pub current: Option<String>,
    pub contexts: BTreeMap<String, Context>,
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Context {
    pub server: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ca_file: Option<PathBuf>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token_file: Option<PathBuf>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub plain_http: bool,
}

impl Config {
    fn path() -> PathBuf {
        folder("XDG_CONFIG_HOME", ".config").join("config.yaml")
    }

    pub fn read() -> Done<Self> {
        let path = Self::path();
        match std::fs::read_to_string(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Self::default()),
            Err(error) => Err(Failure::file(&path, &error)),
            Ok(text) => serde_saphyr::from_str(&text).map_err(|error| {
                let line = error.location().map_or(1, |at| at.line());
                Failure::new(format!("{}, line {line}, is not understood.", path.display()))
                    .next("The file has `current` and `contexts`; a context has server, cluster, caFile, tokenFile and plainHttp.")
            }),
        }
    }

    pub fn write(&self) -> Done {
        let text =
            serde_saphyr::to_string(self).map_err(|_| Failure::new("A path is not UTF-8."))?;
        replace(&Self::path(), &text)
    }

    pub fn named(&mut self, name: &str) -> Done<&mut Context> {
        self.contexts
            .get_mut(name)
            .ok_or_else(|| Failure::new("No context has this name.").next("bronzectl context list"))
    }
}

/// What a context last saw and made.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Memory {
    pub epoch: Option<String>,
    pub drafts: BTreeMap<ClusterId, DraftId>,
}

/// The files of one context at one server, so that no token is sent to another server.
pub struct State(PathBuf);

impl State {
    pub fn of(context: &str, server: &str) -> Self {
        Self(folder("XDG_STATE_HOME", ".local/state").join(digest(&format!("{context}\n{server}"))))
    }

    pub fn tokens(&self) -> PathBuf {
        self.0.with_extension("tokens")
    }

    /// Keeps other commands from renewing the same tokens: a refresh token may be good once.
    pub fn lock(&self) -> Done<File> {
        let path = self.0.parent().unwrap_or(&self.0);
        File::open(path)
            .and_then(|folder| folder.lock().map(|()| folder))
            .map_err(|error| Failure::file(path, &error))
    }

    pub fn memory(&self) -> Memory {
        let text = std::fs::read(self.0.with_extension("json")).unwrap_or_default();
        serde_json::from_slice(&text).unwrap_or_default()
    }

    pub fn remember(&self, change: impl FnOnce(&mut Memory)) -> Done {
        let mut memory = self.memory();
        change(&mut memory);
        replace(
            &self.0.with_extension("json"),
            &serde_json::json!(memory).to_string(),
        )
    }
}

/// Twenty hexadecimal digits that stand for a text.
pub fn digest(text: &str) -> String {
    Sha256::digest(text)
        .iter()
        .take(10)
        .map(|byte| format!("{byte:02x}"))
        .collect()
}

fn folder(variable: &str, below_home: &str) -> PathBuf {
    let set = std::env::var_os(variable)
        .map(PathBuf::from)
        .filter(|path| path.is_absolute());
    set.unwrap_or_else(|| {
        std::env::home_dir()
            .unwrap_or_else(|| "/".into())
            .join(below_home)
    })
    .join("bronzectl")
}

/// Writes a whole file or nothing, for its owner alone.
pub fn replace(path: &Path, text: &str) -> Done {
    let folder = path.parent().unwrap_or(path);
    let write = || -> std::io::Result<()> {
        DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(folder)?;
        let mut file = tempfile::NamedTempFile::new_in(folder)?;
        file.write_all(text.as_bytes())?;
        file.persist(path)?;
        Ok(())
    };
    write().map_err(|error| Failure::file(path, &error))
}

/// Reads a file with a token, unless its mode has one of the `forbidden` bits.
pub fn private(path: &Path, forbidden: u32) -> Done<String> {
    // A path that leads nowhere may be a token in the wrong place.
    let unread = |error: std::io::Error| {
        Failure::new(format!(
            "The token file cannot be read: {}.",
            crate::failure::cause(&error)
        ))
        .exit(Exit::NotSignedIn)
    };
    let file = File::open(path).map_err(unread)?;
    if file.metadata().map_err(unread)?.mode() & forbidden != 0 {
        let path = crate::value::quoted(&path.to_string_lossy());
        return Err(Failure::new("Other users have access to the token file.")
            .next(format!("chmod 600 {path}"))
            .exit(Exit::NotSignedIn));
    }
    std::io::read_to_string(file).map_err(unread)
}

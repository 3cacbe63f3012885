//! What a worker is asked and what it answers, each as one line of JSON.

use std::path::PathBuf;

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_custody::{Level, Moment, Span};
use bronzeward_hosting::ports::{Alarm, Packed};
use serde::{Deserialize, Serialize};

#[derive(Clone, Serialize)]
#[serde(tag = "do", rename_all = "lowercase")]
pub(crate) enum Request {
    Check,
    Capture {
        database: PathBuf,
        spool: PathBuf,
        after: u64,
    },
    Resume {
        database: PathBuf,
        spool: PathBuf,
        after: u64,
        mark: Option<String>,
    },
    Mark,
    Full {
        database: PathBuf,
        spool: PathBuf,
    },
    Merge {
        spool: PathBuf,
        level: Level,
        files: Vec<PathBuf>,
    },
    Alarms {
        database: PathBuf,
        now_ms: i64,
    },
    Unpack {
        database: PathBuf,
        spool: PathBuf,
        files: Vec<PathBuf>,
        verify_files: bool,
        verify_database: bool,
    },
}

/// Answers come in any order, each with its request's number.
#[derive(Serialize)]
pub(crate) struct Numbered {
    pub(crate) id: u64,
    #[serde(flatten)]
    pub(crate) request: Request,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Answer {
    pub(crate) id: u64,
    files: Vec<File>,
    alarms: Vec<Row>,
    pub(crate) mark: String,
    pub(crate) resumed: bool,
    unfit: Option<String>,
    away: Option<String>,
}

#[derive(Deserialize)]
struct File {
    level: Level,
    min: u64,
    max: u64,
    path: String,
    bytes: u64,
}

#[derive(Deserialize)]
struct Row {
    name: String,
    due_ms: i64,
    path: String,
    every_s: Option<u64>,
}

impl Answer {
    pub(crate) fn accepted(mut self) -> Result<Answer, Fault> {
        match (self.unfit.take(), self.away.take()) {
            (Some(say), _) => Err(Fault::Unfit(say)),
            (None, Some(say)) => Err(Fault::Away(say)),
            (None, None) => Ok(self),
        }
    }

    pub(crate) fn files(self) -> Vec<Packed> {
        let packed = |file: File| Packed {
            span: Span {
                level: file.level,
                min: file.min,
                max: file.max,
            },
            file: LocalFile(file.path),
            bytes: file.bytes,
        };
        self.files.into_iter().map(packed).collect()
    }

    pub(crate) fn file(self) -> Result<Packed, Fault> {
        let none = || Fault::Away("the replica worker named no file".into());
        self.files().pop().ok_or_else(none)
    }

    pub(crate) fn alarms(self) -> Vec<Alarm> {
        let alarm = |row: Row| Alarm {
            name: row.name,
            due: Moment(row.due_ms),
            path: row.path,
            every_s: row.every_s,
        };
        self.alarms.into_iter().map(alarm).collect()
    }

    /// Removes the files that nobody will hear of. Those of level 0 are given again.
    pub(crate) fn discard(self) {
        for file in self.files.iter().filter(|file| file.level != 0) {
            let _ = std::fs::remove_file(&file.path);
        }
    }
}

//! Events of jobs and the members each carries.

use crate::fence::Generation;
use crate::problem::{Member, Problem, ProblemCode};
use bronzeward_words::JobEventKind;
use bronzeward_words::id::{ImportBaseRevisionId, ReleaseId};

/// An event of a job; its members are the wire's `data`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    Queued,
    Claimed {
        generation: Generation,
    },
    Started,
    Staged,
    TakenOver {
        generation: Generation,
    },
    ResumeFailed {
        code: ProblemCode,
    },
    Paused {
        generation: Generation,
    },
    Marked {
        generation: Generation,
        paths: usize,
    },
    MarkRefused {
        generation: Generation,
        problem: Problem,
    },
    Continued {
        generation: Generation,
    },
    /// The Talos access version an ingestion read and the endpoint it dialled.
    TalosAccess {
        access: crate::node_observation::AccessVersion,
        endpoint: crate::machine::Endpoint,
    },
    Published {
        release: ReleaseId,
    },
    Ingested {
        import_base: ImportBaseRevisionId,
    },
    Failed {
        code: ProblemCode,
        cause: Option<&'static str>,
    },
}

impl Event {
    pub const fn kind(&self) -> JobEventKind {
        match self {
            Event::Queued => JobEventKind::Queued,
            Event::Claimed { .. } => JobEventKind::Claimed,
            Event::Started => JobEventKind::Started,
            Event::Staged => JobEventKind::Staged,
            Event::TakenOver { .. } => JobEventKind::TakenOver,
            Event::ResumeFailed { .. } => JobEventKind::ResumeFailed,
            Event::Paused { .. } => JobEventKind::Paused,
            Event::Marked { .. } => JobEventKind::Marked,
            Event::MarkRefused { .. } => JobEventKind::MarkRefused,
            Event::Continued { .. } => JobEventKind::Continued,
            Event::TalosAccess { .. } => JobEventKind::TalosAccess,
            Event::Published { .. } | Event::Ingested { .. } => JobEventKind::Succeeded,
            Event::Failed { .. } => JobEventKind::Failed,
        }
    }

    pub const fn is_terminal(&self) -> bool {
        match self {
            Event::Published { .. } | Event::Ingested { .. } | Event::Failed { .. } => true,
            Event::Queued
            | Event::Claimed { .. }
            | Event::Started
            | Event::Staged
            | Event::TakenOver { .. }
            | Event::ResumeFailed { .. }
            | Event::Paused { .. }
            | Event::Marked { .. }
            | Event::MarkRefused { .. }
            | Event::Continued { .. }
            | Event::TalosAccess { .. } => false,
        }
    }

    /// The cause a takeover with nothing to decrypt names.
    pub const NOTHING_TO_DECRYPT: &'static str = "nothing-to-decrypt";
}

impl Event {
    /// The event's `data`: its members beside the type, as they are stored and served.
    pub fn members(&self) -> Member {
        let generation = |generation: &Generation| ("generation", Member::Number(generation.0));
        match self {
            Event::Queued | Event::Started | Event::Staged => Member::object([]),
            Event::Claimed { generation: at }
            | Event::TakenOver { generation: at }
            | Event::Paused { generation: at }
            | Event::Continued { generation: at } => Member::object([generation(at)]),
            Event::ResumeFailed { code } => Member::object([("code", Member::text(code))]),
            Event::Marked {
                generation: at,
                paths,
            } => {
                let paths = i64::try_from(*paths).unwrap_or(i64::MAX);
                Member::object([generation(at), ("paths", Member::Number(paths))])
            }
            Event::MarkRefused {
                generation: at,
                problem,
            } => Member::object([generation(at), ("problem", problem.to_member())]),
            Event::TalosAccess { access, endpoint } => Member::object([
                ("path", Member::text(&access.path)),
                ("version", Member::Number(access.version)),
                ("createdTime", Member::text(&access.created)),
                ("endpoint", Member::text(endpoint)),
            ]),
            Event::Published { release } => Member::object([("release", Member::text(release))]),
            Event::Ingested { import_base } => {
                Member::object([("importBaseRevision", Member::text(import_base))])
            }
            Event::Failed { code, cause: None } => Member::object([("code", Member::text(code))]),
            Event::Failed {
                code,
                cause: Some(cause),
            } => Member::object([("code", Member::text(code)), ("cause", Member::text(cause))]),
        }
    }
}

//! The files of a lineage: their names, which a start needs, and which are superfluous.

use std::cmp::Reverse;
use std::fmt;

use bronzeward_words::rules::{Rule, Rules};

use crate::window::MIB;

/// 0 for changes as they were taken, 1 to 3 for merged ones, 9 for every page.
pub type Level = u8;

/// The transactions from `min` to `max`; the first is 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Span {
    pub level: Level,
    pub min: u64,
    pub max: u64,
}

impl Span {
    pub const FULL: Level = 9;
    /// So many files of the levels 0, 1 and 2 make one of the next.
    pub const MERGED: [usize; 3] = [30, 10, 12];

    /// Whether a start needs nothing of `self` once `other` is stored.
    pub fn is_within(self, other: Span) -> bool {
        let covered = other.min <= self.min && self.max <= other.max;
        let later_full = other.level == Span::FULL && other.max > self.max;
        covered && (other.level > self.level || later_full)
    }
}

/// Whether a start would be much quicker from a new full file than from these, of so many bytes.
pub fn is_long(files: &[(Span, u64)]) -> bool {
    const FILES_MOST: usize = 100;
    const SMALL: u64 = 16 * MIB;
    let root = files.iter().filter(|(span, _)| span.min == 1);
    let root = root.map(|(_, bytes)| *bytes).max().unwrap_or(0);
    let all: u64 = files.iter().map(|(_, bytes)| bytes).sum();
    files.len() > FILES_MOST || all - root > (root / 2).max(SMALL)
}

/// One object of a lineage, or of a lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Piece {
    Database(Span),
    /// Of the folder, numbered.
    Archive(u32),
}

impl Piece {
    /// From its key below the prefix.
    pub fn parse(name: &str) -> Option<Piece> {
        let (folder, file) = name.split_once('/')?;
        let piece = match folder {
            "files" => Piece::Archive(file.strip_suffix(".age")?.parse().ok()?),
            level => {
                let (min, max) = file.strip_suffix(".ltx")?.split_once('-')?;
                Piece::Database(Span {
                    level: level.parse().ok()?,
                    min: u64::from_str_radix(min, 16).ok()?,
                    max: u64::from_str_radix(max, 16).ok()?,
                })
            }
        };
        (piece.to_string() == name).then_some(piece)
    }

    pub fn is_replaced_by(self, other: Piece) -> bool {
        match (self, other) {
            (Piece::Database(span), Piece::Database(other)) => span.is_within(other),
            (Piece::Archive(number), Piece::Archive(other)) => number < other,
            _ => false,
        }
    }
}

impl fmt::Display for Piece {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Piece::Database(Span { level, min, max }) => {
                write!(f, "{level:04}/{min:016x}-{max:016x}.ltx")
            }
            Piece::Archive(number) => write!(f, "files/{number:08}.age"),
        }
    }
}

/// What a start unpacks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plan {
    /// In order; none where the app never had a transaction.
    pub files: Vec<Span>,
    pub position: u64,
    pub archive: Option<u32>,
}

/// The changes after `reaches` have not landed, or are lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Incomplete {
    pub reaches: u64,
}

impl Plan {
    /// `closed_at` is the position of a lineage whose tenure was closed.
    pub fn of(
        rules: &impl Rules,
        pieces: &[Piece],
        closed_at: Option<u64>,
    ) -> Result<Plan, Incomplete> {
        let mut spans = Vec::new();
        let mut plan = Plan::default();
        for piece in pieces {
            match *piece {
                Piece::Database(span) => spans.push(span),
                Piece::Archive(number) => plan.archive = plan.archive.max(Some(number)),
            }
        }
        let full = spans.iter().filter(|span| span.level == Span::FULL);
        let full = rules.when(Rule::PlanNewestFull, full.max_by_key(|span| span.max));
        let first = spans.iter().find(|span| (span.level, span.min) == (0, 1));
        let mut next = full.flatten().or(first);
        while let Some(span) = next {
            plan.files.push(*span);
            plan.position = span.max;
            let follows = |later: &&Span| {
                let overlaps = later.min <= span.max && rules.adds(Rule::PlanOverlaps);
                (later.min == span.max + 1 || overlaps) && later.max > span.max
            };
            let following = spans.iter().filter(follows);
            next = following.max_by_key(|span| (span.max, Reverse(span.min), span.level));
        }
        let rootless = plan.files.is_empty() && !spans.is_empty();
        let beyond = spans.iter().any(|span| span.min > plan.position + 1);
        let exact = closed_at.is_none_or(|position| position == plan.position);
        let whole = !rootless
            && rules.holds(Rule::PlanRefusesGap, !beyond)
            && rules.holds(Rule::ListPosition, exact)
            && (!spans.is_empty() || rules.adds(Rule::FirstTransaction));
        match whole {
            true => Ok(plan),
            false => Err(Incomplete {
                reaches: plan.position,
            }),
        }
    }
}

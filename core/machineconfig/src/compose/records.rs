//! What a compilation tells of its references: provenance and dependencies. Every path in them is
//! already redacted.

use std::collections::BTreeSet;

use crate::redact::message::View;
use crate::refusal::Origin;
use crate::secret::reference::Version;
use crate::text::path::ShownPath;
use bronzeward_words::Encoding;
use bronzeward_words::ReferenceKind;
use bronzeward_words::canonical::Digest;

/// What became of one reference occurrence, or of one member of its mapping.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It reached these leaves of the output, an alias more than one.
    Effective(Vec<ShownPath>),
    /// The fragment, by its position, that overrode it.
    Overridden(usize),
    /// Nothing was composed.
    NotComposed,
}

/// One provenance record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    pub version: Version,
    pub encoding: Option<Encoding>,
    /// For a mapping, the member's position in key order.
    pub member: Option<usize>,
    pub origin: Origin,
    /// SHA-256 of the source's text.
    pub source_digest: Digest,
    pub path: ShownPath,
    /// The occurrence's position among its source's occurrences.
    pub position: usize,
    pub fate: Fate,
    /// Handed to publication and not stored: the kind it was compiled as, and for a
    /// mapping how many members there are.
    pub kind: ReferenceKind,
    pub members: usize,
}

/// One reproduction dependency: a reference that compiling again would need.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reproduction {
    pub version: Version,
    pub origin: Origin,
    pub source_digest: Digest,
    pub path: ShownPath,
    pub position: usize,
}

/// The redacted configuration, or why there is none to show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Review {
    Shown(String),
    /// A rendering that could still show a value is not kept.
    Withheld,
    NotComposed,
}

/// Everything that may be shown of a compilation, published or refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    pub provenance: Vec<Record>,
    pub effective: BTreeSet<Version>,
    pub reproduction: Vec<Reproduction>,
    pub compose: View,
    pub validate: View,
    pub review: Review,
    /// The documents of a review that is shown, as JSON.
    pub values: Vec<serde_json::Value>,
}

impl Default for Report {
    fn default() -> Report {
        Report {
            provenance: Vec::new(),
            effective: BTreeSet::new(),
            reproduction: Vec::new(),
            compose: View::Skipped,
            validate: View::Skipped,
            review: Review::NotComposed,
            values: Vec::new(),
        }
    }
}

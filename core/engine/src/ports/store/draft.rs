//! Drafts and their entries.
//!
//! The revisions that entries propose, and heads, are in `store/head.rs`.

use bronzeward_core::principal::Actor;
use bronzeward_core::revision::{Etag, EtagToken};
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ClusterId, DraftId, EpochId, ReleaseId, RevisionId};

use crate::ports::store::{Find, InsertWith, List, Lock, Read, Save, Set};
use crate::rows::{DraftRow, DraftStateRow};

#[derive(Clone, Debug)]
pub struct NewDraft {
    pub id: DraftId,
    pub cluster: ClusterId,
    pub title: String,
    pub etag: Etag,
    pub by: Actor,
    pub epoch: EpochId,
}

/// What an entry proposes for: a name, or a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum EntryKind {
    ImportBase,
    Fragment,
    Profile,
    Assignment,
}

impl EntryKind {
    pub fn parse(text: &str) -> Option<Self> {
        let all = [
            Self::ImportBase,
            Self::Fragment,
            Self::Profile,
            Self::Assignment,
        ];
        all.into_iter().find(|kind| kind.as_str() == text)
    }

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::ImportBase => "import-base",
            Self::Fragment => "fragment",
            Self::Profile => "profile",
            Self::Assignment => "assignment",
        }
    }
}

/// One entry of a draft, in the order drafts are answered: import bases by machine, then
/// fragments, profiles and assignments by name or machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EntryOfDraft {
    pub kind: EntryKind,
    /// The name, or the machine's identifier.
    pub subject: String,
    /// The head and the head revision it was edited from; none when it introduces the name.
    pub base: Option<(bronzeward_words::id::HeadId, i64)>,
    /// None proposes the removal.
    pub revision: Option<RevisionId>,
}

impl EntryOfDraft {
    /// Whether it proposes anything: a name introduced and removed again in one draft does
    /// not.
    pub fn proposes(&self) -> bool {
        self.base.is_some() || self.revision.is_some()
    }
}

impl NewDraft {
    pub fn row(&self, at: DbTime) -> DraftRow {
        DraftRow {
            id: self.id,
            cluster: self.cluster,
            title: self.title.clone(),
            state: DraftStateRow::Open,
            etag: self.etag,
            created_by: self.by.into(),
            created_at: at,
        }
    }
}

/// The drafts of one cluster, or all.
pub struct DraftsOf(pub Option<ClusterId>);

/// A draft's entries, in their order.
pub struct EntriesOf(pub DraftId);

/// The same of several drafts, draft by draft.
pub struct EntriesOfEach(pub std::collections::BTreeSet<DraftId>);

/// A draft's next revision under a fresh token, and its next state if it has one.
pub struct DraftChange {
    pub token: EtagToken,
    pub state: Option<DraftStateRow>,
}

impl DraftChange {
    pub const fn advance(token: EtagToken) -> Self {
        Self { token, state: None }
    }

    pub const fn discard(token: EtagToken) -> Self {
        let state = Some(DraftStateRow::Discarded);
        Self { token, state }
    }

    pub const fn publish(release: ReleaseId, token: EtagToken) -> Self {
        let state = Some(DraftStateRow::Published(release));
        Self { token, state }
    }
}

pub trait DraftReads:
    Read<DraftId, DraftRow>
    + List<DraftsOf, DraftId, DraftRow>
    + Find<EntriesOf, EntryOfDraft>
    + Find<EntriesOfEach, (DraftId, EntryOfDraft)>
{
}

pub trait DraftWrites:
    Lock<DraftId, DraftRow>
    + InsertWith<NewDraft, DbTime>
    + Save<DraftId, DraftChange>
    + Set<DraftId, EntryOfDraft>
{
}

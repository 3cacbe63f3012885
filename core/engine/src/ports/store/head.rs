//! Source revisions and their heads: import bases, fragments, profiles, assignments, and the
//! references of texts.
//!
//! The draft transaction inserts revisions; only a publication moves a head.

use std::collections::BTreeSet;

use bronzeward_core::head::{AssignmentAt, AssignmentContent, ProfileContent};
use bronzeward_core::principal::Signed;
use bronzeward_core::revision::{Etag, EtagToken};
use bronzeward_core::time::DbTime;
use bronzeward_machineconfig::secret::envelope::{Baseline, Kept};
use bronzeward_machineconfig::secret::reference;
use bronzeward_machineconfig::secret::reference::{Declaration, Declarations};
use bronzeward_machineconfig::secret::sanitized::Sanitized;
use bronzeward_words::canonical::DigestKey;
use bronzeward_words::id::{
    AssignmentRevisionId, ClusterId, DraftId, EpochId, FragmentRevisionId, HeadId,
    ImportBaseRevisionId, IngestionId, MachineId, ProfileRevisionId, RevisionId,
};
use bronzeward_words::name::Name;
use bronzeward_words::{HeadKind, Layer};

use crate::ports::store::{Find, Insert, InsertWith, List, Read, Save};
use crate::rows::HeadRow;

/// Who wrote a revision, for which draft, when.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Authorship {
    pub cluster: ClusterId,
    pub draft: DraftId,
    pub by: Signed,
    pub epoch: EpochId,
    pub at: DbTime,
}

#[derive(Clone, Debug)]
pub struct NewFragment {
    pub id: FragmentRevisionId,
    pub name: Name,
    pub layer: Layer,
    pub claim: IngestionId,
    pub written: Authorship,
}

#[derive(Clone)]
pub struct NewImportBase {
    pub id: ImportBaseRevisionId,
    pub machine: MachineId,
    /// A drift adoption's; an import's otherwise.
    pub adoption: bool,
    pub baseline: Baseline,
    pub claim: IngestionId,
    pub written: Authorship,
}

#[derive(Clone, Debug)]
pub struct NewProfile {
    pub id: ProfileRevisionId,
    pub name: Name,
    pub content: ProfileContent,
    pub written: Authorship,
}

#[derive(Clone, Debug)]
pub struct NewAssignment {
    pub id: AssignmentRevisionId,
    pub machine: MachineId,
    pub content: AssignmentContent,
    pub written: Authorship,
}

/// A revision's declared reference and where its value is kept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReferenceRow {
    pub name: reference::Name,
    pub declaration: Declaration,
    pub kept: Kept,
}

/// A fragment revision as it is served and compiled.
#[derive(Clone)]
pub struct FragmentRevisionRow {
    pub id: FragmentRevisionId,
    pub cluster: ClusterId,
    pub name: Name,
    pub layer: Layer,
    pub document: String,
    pub declarations: Declarations,
    pub author: Signed,
    pub created_at: DbTime,
}

/// What of an import base revision is compiled.
pub struct BaseText {
    pub id: ImportBaseRevisionId,
    pub document: String,
    pub declarations: Declarations,
}

/// An import base revision as it is compared: its baseline is read by nobody.
#[derive(Clone)]
pub struct ImportBaseRow {
    pub id: ImportBaseRevisionId,
    pub cluster: ClusterId,
    pub machine: MachineId,
    pub document: String,
    pub declarations: Declarations,
    pub configuration_digest: [u8; 32],
    /// The configuration in the machinery's own encoding; the document itself where an earlier
    /// version stored it, or where there is none.
    pub canonical: String,
    /// Of that encoding with its values; none where there is none.
    pub canonical_digest: Option<[u8; 32]>,
    pub author: Signed,
    pub created_at: DbTime,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProfileRevisionRow {
    pub id: ProfileRevisionId,
    pub cluster: ClusterId,
    pub name: Name,
    pub content: ProfileContent,
    pub author: Signed,
    pub created_at: DbTime,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AssignmentRevisionRow {
    pub id: AssignmentRevisionId,
    pub cluster: ClusterId,
    pub machine: MachineId,
    pub content: AssignmentContent,
    pub author: Signed,
    pub created_at: DbTime,
}

/// A head that a publication introduces. `Unique("head_name_key")` where another one was first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewHead {
    pub id: HeadId,
    pub cluster: ClusterId,
    pub kind: HeadKind,
    pub subject: String,
    pub layer: Option<Layer>,
    pub revision: RevisionId,
    pub etag: Etag,
}

impl NewHead {
    pub fn row(&self, at: DbTime) -> HeadRow {
        HeadRow {
            id: self.id,
            cluster: self.cluster,
            subject: self.subject.clone(),
            layer: self.layer,
            revision: Some(self.revision),
            etag: self.etag,
            created_at: at,
        }
    }
}

/// A head moves to a revision, or to none, one head revision on.
pub struct HeadMove {
    pub revision: Option<RevisionId>,
    /// A fragment's new layer; a head without a revision keeps its last.
    pub layer: Option<Layer>,
    pub token: EtagToken,
}

/// The references of a revision that this transaction inserted.
pub struct NewReferences {
    pub revision: RevisionId,
    pub cluster: ClusterId,
    pub rows: Vec<ReferenceRow>,
}

/// The heads of a kind, of one cluster or of all.
pub struct HeadsOf(pub HeadKind, pub Option<ClusterId>);

/// The heads of a kind by subject: names, or machine identifiers.
pub struct HeadsNamed(pub ClusterId, pub HeadKind, pub BTreeSet<String>);

/// A machine's assignment head, if it ever had one.
pub struct AssignmentOf(pub MachineId);

/// The revisions of a head's name, published or not.
pub struct RevisionsOf(pub HeadRow);

/// Which references are asked for; they come by name.
pub enum ReferenceFilter {
    Of(BTreeSet<RevisionId>),
    Named(ClusterId, BTreeSet<reference::Name>),
    /// Those whose value has one of these keyed digests.
    Digests(ClusterId, BTreeSet<[u8; 32]>),
}

/// The versions of digest keys that a cluster's references were made under.
pub struct DigestKeysOf(pub ClusterId);

pub trait HeadReads:
    Read<HeadId, HeadRow>
    + Read<AssignmentOf, AssignmentAt>
    + Find<HeadsNamed, HeadRow>
    + List<HeadsOf, HeadId, HeadRow>
    + List<RevisionsOf, RevisionId, RevisionId>
    + Read<ImportBaseRevisionId, ImportBaseRow>
    + Find<BTreeSet<ImportBaseRevisionId>, BaseText>
    + Find<BTreeSet<FragmentRevisionId>, FragmentRevisionRow>
    + Find<BTreeSet<ProfileRevisionId>, ProfileRevisionRow>
    + Find<BTreeSet<AssignmentRevisionId>, AssignmentRevisionRow>
    + Find<ReferenceFilter, ReferenceRow>
    + Find<DigestKeysOf, DigestKey>
{
}

pub trait HeadWrites:
    InsertWith<Vec<NewHead>, DbTime>
    + Save<HeadId, HeadMove>
    + InsertWith<NewImportBase, Sanitized>
    + InsertWith<NewFragment, Sanitized>
    + Insert<NewProfile>
    + Insert<NewAssignment>
    + Insert<NewReferences>
{
}

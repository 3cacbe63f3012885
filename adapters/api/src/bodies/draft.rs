//! Drafts and their entries.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::{Nothing, Page};
use crate::bodies::head::{Declarations, TakenSecret};
use crate::bodies::operation::Operation;
use crate::json::Checked;
use crate::routes::{BY_CLUSTER, ORDER, endpoints};
use crate::value::{InputText, Text, form};
use bronzeward_words::id::{
    AssignmentId, AssignmentRevisionId, ClusterId, DraftId, FragmentId, FragmentRevisionId,
    ImportBaseRevisionId, IngestionId, MachineId, ProfileId, ProfileRevisionId,
};
use bronzeward_words::name::Name;
use bronzeward_words::{Action, Layer};

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateDraft {
    pub cluster: ClusterId,
    pub title: Text<form::Title>,
}

impl Checked for CreateDraft {}

/// A fragment's proposed text. Its secrets go to OpenBao before the text is stored.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PutFragment {
    pub layer: Layer,
    pub document: InputText,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub marks: Option<Vec<InputText>>,
    /// Places that hold no secret, whatever they look like, written as marks are. They open
    /// no field that Talos itself marks secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "notSecret")]
    pub not_secret: Option<Vec<InputText>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub declarations: Option<Declarations>,
}

impl Checked for PutFragment {}

/// The fragment revisions a profile pins, in order.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PutProfile {
    pub fragments: Vec<FragmentRevisionId>,
}

impl Checked for PutProfile {}

/// The profiles a machine selects, then its fragments per layer, by name.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PutAssignment {
    pub profiles: Vec<Text<form::SourceName>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fragments: Option<BTreeMap<Layer, Vec<Text<form::SourceName>>>>,
}

impl Checked for PutAssignment {}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum DraftState {
    Open,
    Published,
    Discarded,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ImportBaseEntry {
    pub machine: MachineId,
    pub revision: ImportBaseRevisionId,
}

/// `head` and `base` are null for a name the draft introduces, `revision` and
/// `document` for a removal. A list of drafts has no documents.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct FragmentEntry {
    pub name: String,
    pub head: Option<FragmentId>,
    pub base: Option<u64>,
    pub revision: Option<FragmentRevisionId>,
    pub document: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ProfileEntry {
    pub name: String,
    pub head: Option<ProfileId>,
    pub base: Option<u64>,
    pub revision: Option<ProfileRevisionId>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct AssignmentEntry {
    pub machine: MachineId,
    pub head: Option<AssignmentId>,
    pub base: Option<u64>,
    pub revision: Option<AssignmentRevisionId>,
}

/// One proposed change.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum DraftEntry {
    ImportBase(ImportBaseEntry),
    Fragment(FragmentEntry),
    Profile(ProfileEntry),
    Assignment(AssignmentEntry),
}

/// Entries in order: import bases by machine, then fragments, profiles and
/// assignments by name or machine.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Draft {
    pub id: DraftId,
    pub cluster: ClusterId,
    pub title: String,
    pub state: DraftState,
    pub revision: u64,
    pub entries: Vec<DraftEntry>,
}

/// The answer to a change of one entry; `ingestion` only where text was ingested,
/// `renewed` only where profiles pinned the fragment: they are proposed anew with it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct DraftUpdate {
    pub draft: DraftId,
    pub entry: DraftEntry,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ingestion: Option<IngestionId>,
    /// The secrets that were taken out of the text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secrets: Option<Vec<TakenSecret>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub renewed: Option<Vec<ProfileEntry>>,
}

endpoints! { routes:
    ListDrafts = Get "/api/v1/drafts" -> 200 Page<Draft>, paged(&[BY_CLUSTER, ORDER]);

    ReadDraft { draft: DraftId } = Get "/api/v1/drafts/{draft}" -> 200 Draft, etag;

    CreateDraft = Post "/api/v1/drafts" (CreateDraft) -> 201 Draft,
        does(Action::DRAFT_CREATED), etag, located;

    PutDraftFragment { draft: DraftId, name: Name }
        = Put "/api/v1/drafts/{draft}/fragments/{name}" (PutFragment) -> 200 DraftUpdate,
        does(Action::DRAFT_UPDATED), if_match, etag, keyed;

    // A malformed name is refused before a draft that does not exist: parameters are read in the
    // order of the fields.
    RemoveDraftFragment { name: Name, draft: DraftId }
        = Delete "/api/v1/drafts/{draft}/fragments/{name}" -> 200 DraftUpdate,
        does(Action::DRAFT_UPDATED), if_match, etag;

    PutDraftProfile { draft: DraftId, name: Name }
        = Put "/api/v1/drafts/{draft}/profiles/{name}" (PutProfile) -> 200 DraftUpdate,
        does(Action::DRAFT_UPDATED), if_match, etag;

    RemoveDraftProfile { name: Name, draft: DraftId }
        = Delete "/api/v1/drafts/{draft}/profiles/{name}" -> 200 DraftUpdate,
        does(Action::DRAFT_UPDATED), if_match, etag;

    PutDraftAssignment { draft: DraftId, machine: MachineId }
        = Put "/api/v1/drafts/{draft}/assignments/{machine}" (PutAssignment) -> 200 DraftUpdate,
        does(Action::DRAFT_UPDATED), if_match, etag;

    RemoveDraftAssignment { draft: DraftId, machine: MachineId }
        = Delete "/api/v1/drafts/{draft}/assignments/{machine}" -> 200 DraftUpdate,
        does(Action::DRAFT_UPDATED), if_match, etag;

    DiscardDraft { draft: DraftId } = Post "/api/v1/drafts/{draft}/discard" (Nothing) -> 200 Draft,
        does(Action::DRAFT_DISCARDED), if_match, etag;

    /// Proposes every profile anew whose pins no longer stand.
    RenewPins { draft: DraftId } = Post "/api/v1/drafts/{draft}/renewals" (Nothing) -> 200 Draft,
        does(Action::DRAFT_UPDATED), if_match, etag;

    PublishDraft { draft: DraftId }
        = Post "/api/v1/drafts/{draft}/publications" (Nothing) -> 202 Operation,
        does(Action::PUBLICATION_REQUESTED), if_match, located;
}

//! Rows as lock calls return them: typed, flat, and without a decision.
//!
//! A feature's further rows live beside its store traits. Conversions from the
//! database's spelling are the adapter's; an unknown spelling is its fault to report.

use bronzeward_core::fence::Fence;
use bronzeward_core::machine::{Endpoint, IdentityKey, TalosClusterId};
use bronzeward_core::principal::Principal;
pub use bronzeward_core::principal::Signed;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::revision::{BaselineRevision, Etag, Revision, TimelineRevision};
use bronzeward_core::time::DbTime;
use bronzeward_machineconfig::secret::taken::Taken;
use bronzeward_words::id::HeadId;
use bronzeward_words::id::RevisionId;
use bronzeward_words::id::{
    ApprovalId, ClusterId, DraftId, EpochId, ImportBaseRevisionId, IngestionId, MachineId,
    OperationId, PlanId, ReleaseId, TokenId,
};
use bronzeward_words::name::MachineName;
use bronzeward_words::{AppliedSource, OperationKind, Review};
use bronzeward_words::{IngestionKind, Layer, Platform, Staging};

/// A machine with its state row and what of its cluster every act needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MachineRow {
    pub id: MachineId,
    pub cluster: ClusterId,
    pub name: Option<MachineName>,
    pub talos_cluster: TalosClusterId,
    pub key: IdentityKey,
    pub serial: Option<String>,
    pub platform: Platform,
    pub endpoint: Endpoint,
    pub frozen: bool,
    pub scope: ScopeState,
    /// The revision of the latest entry of the machine's timeline; 0 while it has none.
    pub timeline: TimelineRevision,
    pub created_at: DbTime,
    pub state: MachineStateRow,
}

/// Desired, Applied and the baseline revision.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MachineStateRow {
    pub desired: Option<ReleaseId>,
    pub applied: Option<AppliedRow>,
    pub revision: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AppliedRow {
    pub release: ReleaseId,
    pub digest: [u8; 32],
    pub source: AppliedSource,
    pub operation: OperationId,
    pub baseline: BaselineRevision,
}

/// A head. `subject` is a name, or a machine's identifier for an assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeadRow {
    pub id: HeadId,
    pub cluster: ClusterId,
    pub subject: String,
    pub layer: Option<Layer>,
    /// None once a publication removed it.
    pub revision: Option<RevisionId>,
    /// The head revision and its token.
    pub etag: Etag,
    pub created_at: DbTime,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DraftStateRow {
    Open,
    Published(ReleaseId),
    Discarded,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DraftRow {
    pub id: DraftId,
    pub cluster: ClusterId,
    pub title: String,
    pub state: DraftStateRow,
    pub etag: Etag,
    pub created_by: Signed,
    pub created_at: DbTime,
}

/// A staging claim as stored; how a read treats it is `core::ingestion`'s.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClaimRow {
    pub id: IngestionId,
    pub kind: IngestionKind,
    pub mode: Staging,
    /// `machine` or `document`.
    pub source: String,
    /// `held`, `paused`, `resumed`, `released` or `abandoned`.
    pub state: String,
    /// None when no review was requested.
    pub review: Option<Review>,
    pub cluster: ClusterId,
    pub draft: DraftId,
    pub machine: Option<MachineId>,
    pub by: Signed,
    pub idempotency_key: Option<String>,
    pub fence: Fence,
    /// The epoch the claim was created in.
    pub epoch: EpochId,
    pub lease_until: DbTime,
    pub expires_at: DbTime,
    pub created_at: DbTime,
    /// The envelope's ciphertext and the SHA-256 of its plaintext.
    pub payload: Option<(String, [u8; 32])>,
    /// What the ingestion took out of its text; none while it runs, and of earlier versions.
    pub taken: Option<Vec<Taken>>,
}

/// A principal and, for a service identity, its unrevoked token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PrincipalRow {
    pub principal: Principal,
    pub token: Option<TokenId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApprovalRow {
    pub id: ApprovalId,
    pub revoked: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlanStateRow {
    pub plan: PlanId,
    pub state: String,
    pub reason: Option<String>,
    pub approval: Option<ApprovalId>,
    pub operation: Option<OperationId>,
    pub revision: Revision,
}

/// An operation of any kind as stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OperationRow {
    pub id: OperationId,
    pub kind: OperationKind,
    pub state: String,
    /// None while a publish operation is queued for the first time.
    pub fence: Option<Fence>,
    pub lease_until: Option<DbTime>,
    pub cluster: ClusterId,
    pub machine: Option<MachineId>,
    pub plan: Option<PlanId>,
    pub draft: Option<(DraftId, Revision)>,
    pub claim: Option<IngestionId>,
    /// The revision and generation of a safe-to-retry classification in force.
    pub classified: Option<(TimelineRevision, i64)>,
    pub last_event: i64,
    pub result_release: Option<ReleaseId>,
    pub result_import_base: Option<ImportBaseRevisionId>,
    /// The stored problem of a failed publish or ingest operation, as JSON text.
    pub error: Option<String>,
    pub created_by: Option<Signed>,
    pub epoch: EpochId,
    pub created_at: DbTime,
}

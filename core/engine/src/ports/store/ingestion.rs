//! Staging claims: the one ownership of an ingestion.
//!
//! Every write is on a claim held FOR UPDATE.

use std::collections::BTreeSet;

use bronzeward_core::fence::Fence;
use bronzeward_core::principal::Signed;
use bronzeward_core::request::IdempotencyKey;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_machineconfig::secret::taken::Taken;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{ClusterId, DraftId, IngestionId, MachineId, OperationId, PrincipalId};
use bronzeward_words::{IngestionKind, IngestionSource, IngestionState, Review, Staging};

use crate::ports::provider::Ciphertext;
use crate::ports::store::{Find, Insert, List, Lock, Read, Save};
use crate::rows::ClaimRow;

/// A claim as its start commits it: held at generation 1, in the fence's epoch.
/// `Unique("ingestion_live_key")` where the request has a live claim already.
#[derive(Clone, Debug)]
pub struct NewClaim {
    pub id: IngestionId,
    pub kind: IngestionKind,
    pub mode: Staging,
    pub source: IngestionSource,
    pub review: Option<Review>,
    pub cluster: ClusterId,
    pub draft: DraftId,
    pub machine: Option<MachineId>,
    /// The open drift record that an adoption ingests for.
    pub drift: Option<TimelineRevision>,
    pub by: Signed,
    /// A draft entry's request.
    pub key: Option<IdempotencyKey>,
    pub fence: Fence,
    pub lease_until: DbTime,
    pub expires_at: DbTime,
    pub created_at: DbTime,
}

/// What a list of claims holds; every given member must match. `state` is the state a read
/// at `now` treats a claim as.
#[derive(Clone, Copy, Debug)]
pub struct ClaimFilter {
    pub state: Option<IngestionState>,
    pub machine: Option<MachineId>,
    pub cluster: Option<ClusterId>,
    pub now: DbTime,
}

impl NewClaim {
    pub fn row(&self) -> ClaimRow {
        ClaimRow {
            id: self.id,
            kind: self.kind,
            mode: self.mode,
            source: self.source.as_str().to_owned(),
            state: IngestionState::Held.as_str().to_owned(),
            review: self.review,
            cluster: self.cluster,
            draft: self.draft,
            machine: self.machine,
            by: self.by,
            idempotency_key: self.key.as_ref().map(|key| key.as_str().to_owned()),
            fence: self.fence.clone(),
            epoch: self.fence.epoch,
            lease_until: self.lease_until,
            expires_at: self.expires_at,
            created_at: self.created_at,
            payload: None,
            taken: None,
        }
    }
}

/// The claim of a principal's key that has not ended, whatever its times.
pub struct ClaimOfKey(pub PrincipalId, pub IdempotencyKey);

/// Claims that have not ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum LiveClaims {
    All,
    /// Past their absolute expiry, or transient and past their lease: a sweep abandons them.
    Due,
}

/// What a write changes of a claim; `None` stays as it is.
#[derive(Default)]
pub struct ClaimChange {
    pub state: Option<IngestionState>,
    pub review: Option<Option<Review>>,
    pub fence: Option<Fence>,
    pub lease_until: Option<DbTime>,
    pub payload: Option<Option<(String, [u8; 32])>>,
    pub taken: Option<Option<Vec<Taken>>>,
}

impl ClaimChange {
    pub fn extend(until: DbTime) -> Self {
        Self {
            lease_until: Some(until),
            ..Self::default()
        }
    }

    /// Keeps the envelope's ciphertext beside the digest of its plaintext.
    pub fn stage(payload: &Ciphertext, digest: Digest) -> Self {
        Self {
            payload: Some(Some((payload.as_str().to_owned(), digest.0))),
            ..Self::default()
        }
    }

    pub fn take_over(fence: &Fence, until: DbTime) -> Self {
        Self {
            state: Some(IngestionState::Resumed),
            fence: Some(fence.clone()),
            ..Self::extend(until)
        }
    }

    /// Ends the owner's lease. The envelope is staged before.
    pub fn pause(until: DbTime) -> Self {
        Self {
            state: Some(IngestionState::Paused),
            ..Self::extend(until)
        }
    }

    /// A mark or a continuation gives a paused claim its next owner.
    pub fn take_paused(fence: &Fence, until: DbTime, review: Option<Review>) -> Self {
        Self {
            state: Some(IngestionState::Held),
            review: Some(review),
            ..Self::take_over(fence, until)
        }
    }

    pub fn abandon() -> Self {
        Self {
            state: Some(IngestionState::Abandoned),
            payload: Some(None),
            taken: Some(None),
            ..Self::default()
        }
    }

    /// With what was taken out of its text.
    pub fn release(taken: &[Taken]) -> Self {
        Self {
            state: Some(IngestionState::Released),
            taken: Some(Some(taken.to_vec())),
            ..Self::abandon()
        }
    }
}

pub trait IngestionReads:
    Read<IngestionId, (ClaimRow, Option<OperationId>)>
    + Read<ClaimOfKey, IngestionId>
    + Find<BTreeSet<IngestionId>, ClaimRow>
    + Find<LiveClaims, IngestionId>
    + List<ClaimFilter, IngestionId, (ClaimRow, Option<OperationId>)>
{
}

pub trait IngestionWrites:
    Lock<IngestionId, ClaimRow> + Insert<NewClaim> + Save<IngestionId, ClaimChange>
{
}

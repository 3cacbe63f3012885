//! Idempotency records and acts: what every request's transaction reads and writes.

use std::future::Future;

use bronzeward_core::act::ActEntry;
use bronzeward_core::recovery::Installation;
use bronzeward_core::request::{Fingerprint, IdempotencyKey};
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ActId, EpochId, OperationId, PrincipalId, RequestId};
use bronzeward_words::{CallerKind, Role};

use crate::ports::store::{Insert, InsertWith, List, Read, Reply, Snapshot, StoreError};

/// A committed request's stored answer. `body` is the JSON text that was sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IdempotencyRecord {
    pub fingerprint: Fingerprint,
    pub method: String,
    /// The route's template.
    pub route: String,
    pub epoch: EpochId,
    pub request: RequestId,
    pub act: ActId,
    pub status: u16,
    pub location: Option<String>,
    pub etag: Option<String>,
    pub body: String,
    pub operation: Option<OperationId>,
}

/// A principal's idempotency key.
pub struct RequestKey(pub PrincipalId, pub IdempotencyKey);

/// A stored answer under its key.
#[derive(Clone, Debug)]
pub struct Idempotent {
    pub principal: PrincipalId,
    pub key: IdempotencyKey,
    pub record: IdempotencyRecord,
    pub at: DbTime,
}

/// An act as stored. `role` is none for an act of the operator's own tool.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActRow {
    pub id: ActId,
    pub principal: PrincipalId,
    pub kind: CallerKind,
    pub role: Option<Role>,
    pub action: String,
    pub subjects: Vec<String>,
    pub request: Option<RequestId>,
    pub epoch: EpochId,
    pub at: DbTime,
}

/// What a list of acts holds; every given member must match. Acts come in recording order or its
/// reverse; a page of the first ends before nothing that commits later.
#[derive(Clone, Debug, Default)]
pub struct ActFilter {
    pub principal: Option<PrincipalId>,
    pub action: Option<String>,
    /// Acts of this time and later ones.
    pub since: Option<DbTime>,
}

impl ActRow {
    pub fn of(entry: &ActEntry, at: DbTime) -> Self {
        Self {
            id: entry.id,
            principal: entry.actor.principal,
            kind: entry.actor.kind,
            // Only the operator's own tool acts without a request.
            role: entry.request.map(|_| entry.actor.role),
            action: entry.action.as_str().to_owned(),
            subjects: entry.subjects.clone(),
            request: entry.request,
            epoch: entry.epoch,
            at,
        }
    }
}

/// The installation's state and the database's time, as they were read with a credential's owner.
#[derive(Clone, Copy, Debug)]
pub struct Moment {
    pub installation: Installation,
    pub now: DbTime,
}

impl Moment {
    pub(super) async fn closing(mut snapshot: impl Snapshot) -> Result<Self, StoreError> {
        let now = snapshot.clock().await?;
        let installation = snapshot.installation().await?;
        snapshot.close().await;
        Ok(Self { installation, now })
    }
}

pub trait RequestReads:
    Read<RequestKey, IdempotencyRecord> + List<ActFilter, ActId, ActRow>
{
    /// The installation's row, unlocked.
    fn installation(&mut self) -> impl Reply<Installation>;

    /// The database's time now. A transaction that records no act reads it after its last lock.
    fn clock(&mut self) -> impl Reply<DbTime>;

    /// The key cursors are sealed with.
    fn cursor_key(&mut self) -> impl Future<Output = Result<[u8; 32], StoreError>> + Send;
}

pub trait RequestWrites: Insert<Idempotent> + InsertWith<ActEntry, DbTime> {}

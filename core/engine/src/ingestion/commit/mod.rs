//! The transactions of an ingestion's run, each under its claim's fence.
//!
//! They lock the claim before they write it, so that a time that passes during a wait is seen, and
//! the draft transaction does so last: heartbeats go on while it writes.

mod import;

use std::collections::BTreeSet;

use bronzeward_core::fence::Fence;
use bronzeward_core::ingestion::{AnyClaim, ClaimRefusal};
use bronzeward_core::operation::job::Event;
use bronzeward_core::principal::{By, Controller, Signed};
use bronzeward_core::problem::Problem;
use bronzeward_core::release::BoundDraft;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_machineconfig::secret::envelope::Envelope;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{EpochId, IngestionId, MachineId, OperationId};
use bronzeward_words::rules::{Rule, Rules};

use crate::ingestion::ownership::{claim_of, event, fail_operation, owned, running};
use crate::ingestion::start::Issued;
use crate::lease::Beat;
use crate::ports::provider::Ciphertext;
use crate::ports::store::{
    ClaimChange, LockMode, OperationChange, Read, ReferenceRow, RequestReads, Save, Snapshot,
    Store, StoreTx, TimelineWrites,
};
use crate::tx::level::{Before, Claims, Start};
use crate::tx::{Abort, Failure, Kind, OpenTx, Refusal, Tx, lock_by, transact};
use crate::world::{Db, World};

/// A run's identity to its transactions: the claim it owns and the fence it was issued.
#[derive(Clone, Debug)]
pub struct Owned {
    pub claim: IngestionId,
    /// None for a draft entry's claim.
    pub operation: Option<OperationId>,
    pub fence: Fence,
}

impl From<Issued> for Owned {
    fn from(issued: Issued) -> Self {
        Self {
            claim: issued.claim,
            operation: Some(issued.operation),
            fence: issued.fence,
        }
    }
}

/// What an import's draft transaction writes, beside its envelope.
#[derive(Clone, Copy, Debug)]
pub struct ImportTarget {
    pub machine: MachineId,
    pub bound: BoundDraft,
    pub by: Signed,
    pub adoption: bool,
}

/// Why a draft transaction wrote nothing.
#[derive(Clone, Debug)]
pub enum Unwritten {
    /// The run no longer owns its claim.
    Claim(ClaimRefusal),
    /// The draft refuses it: the ingestion fails with this problem.
    Draft(Problem),
}

impl Refusal for Unwritten {}
impl Refusal for ClaimRefusal {}

/// A claim and its operation, held and opened at the database's time.
pub(super) struct Under<T> {
    pub open: OpenTx<T>,
    pub claim: AnyClaim,
    pub current: EpochId,
    pub now: DbTime,
}

pub(super) type Run<V> = Result<V, Failure<ClaimRefusal>>;

impl Owned {
    pub(super) fn by(&self) -> By {
        By::Controller(Controller::owning(&self.fence))
    }

    /// Locks installation state, claim and operation, and opens.
    pub(super) async fn lock<T: StoreTx, R: Rules>(
        &self,
        rules: &R,
        tx: Tx<T, Start>,
    ) -> Result<Under<T>, Abort<ClaimRefusal>> {
        let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
        self.lock_own(rules, tx, installation.epoch).await
    }

    /// Locks claim and operation, and opens.
    async fn lock_own<T: StoreTx, R: Rules, L: Before<Claims>>(
        &self,
        rules: &R,
        tx: Tx<T, L>,
        current: EpochId,
    ) -> Result<Under<T>, Abort<ClaimRefusal>> {
        let first = lock_by(rules, Rule::FencedRowLockedFirst, LockMode::NoKeyUpdate);
        let (tx, mut claims) = tx.lock_claims(&BTreeSet::from([self.claim]), first).await?;
        let operations = self.operation.into_iter().collect();
        let (tx, _) = tx.lock_operations(&operations, first).await?;
        let (open, now) = tx.open_at().await?;
        let row = claims.pop().ok_or(ClaimRefusal::Ended)?;
        let claim = claim_of(&row, self.operation)?;
        Ok(Under {
            open,
            claim,
            current,
            now,
        })
    }

    /// A heartbeat: both leases from the time the rows are held. Never retried.
    ///
    /// The installation is read without its lock: whoever waits to change it would hold up every
    /// heartbeat until the longest transaction has ended. A recovery entry ends each claim under
    /// the claim's own row, so nothing is extended past one.
    pub async fn extend<W: World>(&self, db: &Db<W>, lease: Span) -> Run<()> {
        let rules = db.rules();
        transact(db.store(), Kind::Heartbeat, async |mut tx| {
            let installation = tx.peek().installation().await?;
            let mut under = self.lock_own(&rules, tx, installation.epoch).await?;
            let extended =
                match under
                    .claim
                    .extend(&rules, &self.fence, under.current, under.now, lease)
                {
                    Ok(claim) => claim,
                    Err(refused) => return Err(refused.reason.into()),
                };
            let until = extended.common().lease_until;
            let guard = owned(&rules, &self.fence, under.current);
            let rows = under.open.rows();
            rows.save(self.claim, &guard, ClaimChange::extend(until))
                .await?
                .or(ClaimRefusal::Ended)?;
            if let Some(operation) = self.operation {
                rows.save(
                    operation,
                    &running(),
                    OperationChange::own(&self.fence, until),
                )
                .await?
                .or(ClaimRefusal::Ended)?;
            }
            under.open.done(())
        })
        .await
        .map(crate::tx::Committed::into_inner)
    }

    /// One heartbeat, as the run hears of it.
    pub(crate) async fn beat<W: World>(&self, db: &Db<W>, lease: Span) -> Beat {
        let refused = match self.extend(db, lease).await {
            Ok(()) => return Beat::Kept,
            Err(Failure::Refused(refused)) => refused,
            Err(_) => {
                tracing::warn!(ingestion = %self.claim, "a heartbeat failed");
                return Beat::Failed;
            }
        };
        // The draft transaction releases the claim and a review pauses it, and a heartbeat that
        // waited for their locks can be answered before their COMMIT is.
        let given_up = matches!(refused, ClaimRefusal::Ended | ClaimRefusal::Paused);
        match given_up && self.gave_up(db).await {
            true => Beat::Ended,
            false => Beat::Lost,
        }
    }

    /// Whether this run has released or paused its claim: nobody else can have.
    async fn gave_up<W: World>(&self, db: &Db<W>) -> bool {
        let Ok(mut snapshot) = db.store().snapshot().await else {
            return false;
        };
        let found = snapshot.read(self.claim).await;
        snapshot.close().await;
        let found = found.ok().flatten();
        found.is_some_and(|(claim, _)| {
            matches!(claim.state.as_str(), "released" | "paused") && claim.fence == self.fence
        })
    }

    /// Records an event of a run that still owns its claim.
    pub async fn record<W: World>(&self, db: &Db<W>, what: &Event) -> Run<()> {
        let rules = db.rules();
        transact(db.store(), Kind::Job, async |tx| {
            let mut under = self.lock(&rules, tx).await?;
            // An extension of nothing: it asks whether the run still owns the claim.
            let owns =
                under
                    .claim
                    .extend(&rules, &self.fence, under.current, under.now, Span::ZERO);
            if let Err(refused) = owns {
                return Err(refused.reason.into());
            }
            if let Some(operation) = self.operation {
                let entry = event(what, self.by(), under.current, None, under.now);
                under.open.rows().append_event(operation, &entry).await?;
            }
            under.open.done(())
        })
        .await
        .map(crate::tx::Committed::into_inner)
    }

    /// Stores the envelope's ciphertext, with its event.
    pub async fn stage<W: World>(
        &self,
        db: &Db<W>,
        payload: &Ciphertext,
        digest: Digest,
    ) -> Run<()> {
        let rules = db.rules();
        transact(db.store(), Kind::Job, async |tx| {
            let mut under = self.lock(&rules, tx).await?;
            let stored = under
                .claim
                .store_payload(&rules, &self.fence, under.current, under.now);
            if let Err(refused) = stored {
                return Err(refused.reason.into());
            }
            let guard = owned(&rules, &self.fence, under.current);
            let rows = under.open.rows();
            rows.save(self.claim, &guard, ClaimChange::stage(payload, digest))
                .await?
                .or(ClaimRefusal::Ended)?;
            if let Some(operation) = self.operation {
                let entry = event(&Event::Staged, self.by(), under.current, None, under.now);
                under.open.rows().append_event(operation, &entry).await?;
            }
            under.open.done(())
        })
        .await
        .map(crate::tx::Committed::into_inner)
    }

    /// The owner's refusal: the claim abandoned and its operation failed with `problem`, in
    /// one transaction.
    pub async fn refuse<W: World>(&self, db: &Db<W>, problem: &Problem) -> Run<()> {
        let rules = db.rules();
        transact(db.store(), Kind::Job, async |tx| {
            let mut under = self.lock(&rules, tx).await?;
            let refused = under
                .claim
                .refuse(&rules, &self.fence, under.current, under.now);
            if let Err(refused) = refused {
                return Err(refused.reason.into());
            }
            let guard = owned(&rules, &self.fence, under.current);
            let rows = under.open.rows();
            rows.save(self.claim, &guard, ClaimChange::abandon())
                .await?
                .or(ClaimRefusal::Ended)?;
            if let Some(operation) = self.operation {
                let failed = Event::Failed {
                    code: problem.code,
                    cause: None,
                };
                let entry = event(&failed, self.by(), under.current, None, under.now);
                fail_operation(rows, operation, problem, &entry).await?;
            }
            under.open.done(())
        })
        .await
        .map(crate::tx::Committed::into_inner)
    }
}

/// An envelope's references as rows, by name.
pub(crate) fn references(envelope: &Envelope) -> Vec<ReferenceRow> {
    let declared = &envelope.sanitized.declarations().references;
    declared
        .iter()
        .filter_map(|(name, declaration)| {
            let kept = envelope.generations.get(name)?;
            Some(ReferenceRow {
                name: name.clone(),
                declaration: *declaration,
                kept: kept.clone(),
            })
        })
        .collect()
}

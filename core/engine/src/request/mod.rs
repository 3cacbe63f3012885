//! The one wrapper around a mutating request's transaction.
//!
//! It opens the transaction with key lock, installation lock, the key's lookup and the epoch
//! comparison, runs the act's body, and closes it with the idempotency record and the act. A COMMIT
//! whose answer was lost is resolved here by reading.

pub(crate) mod acting;
pub mod fingerprints;
mod replay;

use std::future::Future;
use std::sync::atomic::{AtomicBool, Ordering};

use bronzeward_core::act::ActDraft;
use bronzeward_core::principal::Actor;
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::recovery::Installation;
use bronzeward_core::request::{Fingerprint, IdempotencyKey, Lookup, look_up};
use bronzeward_words::id::{EpochId, OperationId, RequestId};
use bronzeward_words::rules::Rule;

use crate::ports::store::{
    IdempotencyRecord, Idempotent, Insert, InsertWith, LockMode, Read, RequestKey,
};
use crate::request::fingerprints::Recomputed;
use crate::tx::level::{InstallationState, Start};
use crate::tx::{Abort, ActsTx, Failure, Held, Kind, Tx, lock_by, transact};
use crate::world::{Db, RawTx, World};

/// A request that passed every check that needs no transaction: authenticated,
/// its role checked, its headers and body accepted, its principal known.
#[derive(Clone, Debug)]
pub struct Admitted {
    pub actor: Actor,
    pub key: IdempotencyKey,
    pub fingerprint: Fingerprint,
    /// On a keyed route, the fingerprint under the version that the key's record names,
    /// where that is not the current one.
    pub recomputed: Option<Recomputed>,
    pub expected_epoch: Option<EpochId>,
    pub request: RequestId,
    /// Method and route template, as the record keeps them.
    pub method: &'static str,
    pub route: &'static str,
}

/// The installation state an answer's epoch headers report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EpochRead {
    pub epoch: EpochId,
    pub recovery_mode: bool,
}

impl From<&Installation> for EpochRead {
    fn from(row: &Installation) -> Self {
        Self {
            epoch: row.epoch,
            recovery_mode: row.recovery_mode,
        }
    }
}

/// An answer as it is stored and replayed: the edge renders it inside the transaction,
/// from what the body wrote. `body` is the JSON text; it never holds a secret value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rendered {
    pub status: u16,
    pub location: Option<String>,
    pub etag: Option<String>,
    pub body: String,
    pub operation: Option<OperationId>,
}

/// What a request answers once its effect is committed, now or earlier.
#[derive(Clone, Debug)]
pub struct Answer {
    pub rendered: Rendered,
    pub replayed: bool,
    pub read: EpochRead,
}

/// A refusal, with the installation state that decided it where one was read.
#[derive(Clone, Debug)]
pub struct Refused {
    pub problem: Problem,
    pub read: Option<EpochRead>,
}

impl From<Problem> for Refused {
    fn from(problem: Problem) -> Self {
        Self {
            problem,
            read: None,
        }
    }
}

/// Why a request's transaction did not end in an answer.
#[derive(Clone, Debug)]
pub enum NotDone {
    Refused(Refused),
    /// A unique index refused the effect; the act says what that means.
    Unique(&'static str),
}

impl From<Refused> for NotDone {
    fn from(refused: Refused) -> Self {
        Self::Refused(refused)
    }
}

impl NotDone {
    /// The refusal, where no index of the act's own was expected to refuse.
    pub fn refused(self) -> Refused {
        match self {
            Self::Refused(refused) => refused,
            Self::Unique(_) => {
                Problem::internal("The request broke a constraint. Nothing was committed.").into()
            }
        }
    }
}

/// A body's end: its transaction under the act-order lock, what to answer and what to record.
pub struct Settled<T> {
    pub acts: ActsTx<T>,
    pub rendered: Rendered,
    pub act: ActDraft,
}

/// What a body returns; it refuses with `?`.
pub type BodyResult<T> = Result<Settled<T>, Abort<Problem>>;

/// Inside the wrapper: the body's own refusal, or a stored record found under the lock.
#[derive(Debug)]
enum Inner {
    Problem(Problem),
    Found(Box<IdempotencyRecord>),
}

/// A refusal inside the transaction with the installation state it held.
type InnerRefusal = (Inner, EpochRead);

/// Runs mutating requests against one database.
///
/// The database is all it has: every act of [`crate::tx`] is a method of this type or takes a
/// [`Db`], so none can call a provider or a node while its transaction is open.
/// The pattern names every field, and a field of another port would stop it from compiling:
///
/// ```
/// use bronzeward_engine::request::Requests;
/// use bronzeward_engine::world::{Db, World};
///
/// fn all_it_has<'w, W: World>(requests: &Requests<'w, W>) -> &'w Db<W> {
///     let Requests { db } = requests;
///     db
/// }
/// ```
///
/// A provider or a node cannot be handed in beside it:
///
/// ```compile_fail,E0560
/// // covers: PA-TX-11 (no transaction calls a provider or a node: such code does not compile)
/// use bronzeward_engine::request::Requests;
/// use bronzeward_engine::world::{Db, World};
///
/// fn more<'w, W: World>(db: &'w Db<W>, secrets: &'w W::Ingestion) -> Requests<'w, W> {
///     Requests { db, ingestion: secrets }
/// }
/// ```
pub struct Requests<'w, W: World> {
    pub db: &'w Db<W>,
}

impl<W: World> Requests<'_, W> {
    /// Runs `body` under the key's lock with the installation state locked in `mode`.
    /// A record found under the key answers instead, and nothing executes.
    pub(crate) async fn run<F, Fut>(
        &self,
        admitted: &Admitted,
        mode: Option<LockMode>,
        body: F,
    ) -> Result<Answer, NotDone>
    where
        F: FnOnce(Tx<RawTx<W>, InstallationState>, Held<Installation>) -> Fut + Clone + Send + Sync,
        Fut: Future<Output = BodyResult<RawTx<W>>> + Send,
    {
        self.run_leaving(admitted, mode, |read| read, body).await
    }

    /// [`Self::run`] for an act that changes the installation's state: its answer, its record
    /// and its act are of the state it leaves in place.
    pub(crate) async fn run_leaving<F, Fut>(
        &self,
        admitted: &Admitted,
        mode: Option<LockMode>,
        leaves: impl Fn(EpochRead) -> EpochRead + Copy + Send + Sync,
        body: F,
    ) -> Result<Answer, NotDone>
    where
        F: FnOnce(Tx<RawTx<W>, InstallationState>, Held<Installation>) -> Fut + Clone + Send + Sync,
        Fut: Future<Output = BodyResult<RawTx<W>>> + Send,
    {
        // A repetition would hold every other request up, only to find its record.
        if mode == Some(LockMode::Update)
            && let Some(answer) = self.first_lookup(admitted).await?
        {
            return Ok(answer);
        }
        let looked_up = AtomicBool::new(false);
        let outcome = transact(self.db.store(), Kind::Request, async |tx| {
            self.in_transaction(admitted, mode, leaves, body.clone(), tx, &looked_up)
                .await
        })
        .await;
        match outcome {
            Ok(committed) => Ok(committed.into_inner()),
            Err(Failure::Refused((Inner::Problem(problem), read))) => Err(Refused {
                problem,
                read: Some(read),
            }
            .into()),
            Err(Failure::Refused((Inner::Found(record), read))) => {
                Ok(self.answer_found(admitted, *record, read)?)
            }
            Err(Failure::Unique(index)) => Err(NotDone::Unique(index)),
            Err(Failure::Unknown) => Ok(self.resolve_unknown(admitted).await?),
            // It may be a repetition of what was committed.
            Err(Failure::Unavailable) if !looked_up.load(Ordering::Relaxed) => {
                Err(unreadable().into())
            }
            Err(failure) => Err(Refused::from(request_problem(&failure)).into()),
        }
    }

    async fn in_transaction<F, Fut>(
        &self,
        admitted: &Admitted,
        mode: Option<LockMode>,
        leaves: impl Fn(EpochRead) -> EpochRead + Send,
        body: F,
        tx: Tx<RawTx<W>, Start>,
        looked_up: &AtomicBool,
    ) -> Result<crate::tx::Ended<RawTx<W>, Answer>, Abort<InnerRefusal>>
    where
        F: FnOnce(Tx<RawTx<W>, InstallationState>, Held<Installation>) -> Fut + Send,
        Fut: Future<Output = BodyResult<RawTx<W>>> + Send,
    {
        let principal = admitted.actor.principal;
        let key = RequestKey(principal, admitted.key.clone());
        let ((tx, installation), record) =
            if lock_by(&self.db.rules(), Rule::IdempotencyKeyLock, LockMode::Update).is_some() {
                tx.lock_request(key, mode).await?
            } else {
                let (mut tx, installation) = tx.lock_installation(mode).await?;
                let record = tx.peek().read(key).await?;
                ((tx, installation), record)
            };
        let read = EpochRead::from(&*installation);
        if let Some(record) = record {
            return Err(Abort::Refused((Inner::Found(Box::new(record)), read)));
        }
        looked_up.store(true, Ordering::Relaxed);
        if let Lookup::EpochMismatch { current } =
            look_up(&self.db.rules(), None, read.epoch, admitted.expected_epoch)
        {
            let problem = epoch_mismatch(current);
            return Err(Abort::Refused((Inner::Problem(problem), read)));
        }
        let ended = body(tx, installation).await;
        let Settled {
            mut acts,
            rendered,
            act,
        } = ended.map_err(|abort| abort.map(|problem| (Inner::Problem(problem), read)))?;
        let at = acts.at();
        let read = leaves(read);
        let entry = act.by(
            admitted.actor,
            Some(admitted.key.clone()),
            Some(admitted.request),
            read.epoch,
        );
        let record = IdempotencyRecord {
            fingerprint: admitted.fingerprint.clone(),
            method: admitted.method.to_owned(),
            route: admitted.route.to_owned(),
            epoch: read.epoch,
            request: admitted.request,
            act: entry.id,
            status: rendered.status,
            location: rendered.location.clone(),
            etag: rendered.etag.clone(),
            body: rendered.body.clone(),
            operation: rendered.operation,
        };
        acts.rows().insert_with(&entry, &at).await?;
        acts.rows()
            .insert(&Idempotent {
                principal,
                key: admitted.key.clone(),
                record: record.clone(),
                at,
            })
            .await?;
        acts.done(Answer {
            rendered,
            replayed: false,
            read,
        })
    }
}

/// 503 for a read that failed.
pub(crate) fn unreadable() -> Refused {
    Problem::dependency_unavailable("The database could not be read.").into()
}

/// 412, naming the current epoch.
pub(crate) fn epoch_mismatch(current: EpochId) -> Problem {
    Problem::new(ProblemCode::EpochMismatch)
        .say("The expected epoch is not the current one.")
        .naming("epoch", current)
}

/// What a request's own transaction answers when it ended without its effect.
pub fn request_problem<R>(failure: &Failure<R>) -> Problem {
    match failure {
        Failure::Deadlock => Problem::new(ProblemCode::TransientConflict)
            .say("The transaction was a deadlock's victim too often. Nothing was committed."),
        Failure::Unavailable => {
            Problem::dependency_unavailable("The database was lost. Nothing was committed.")
        }
        Failure::Unknown => Problem::internal("The outcome is unknown. Retry under the same key."),
        Failure::Refused(_) | Failure::Unique(_) | Failure::Integrity(_) | Failure::Fault => {
            Problem::internal("The server failed. Nothing was committed.")
        }
    }
}

/// What a transaction that a route runs before its own answers when it ended without its effect.
pub fn before_request_problem<R>(failure: &Failure<R>) -> Problem {
    match failure {
        Failure::Deadlock => Problem::internal("The server failed. Nothing was committed."),
        Failure::Refused(_)
        | Failure::Unavailable
        | Failure::Unknown
        | Failure::Unique(_)
        | Failure::Integrity(_)
        | Failure::Fault => request_problem(failure),
    }
}

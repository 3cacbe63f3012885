//! The one place that begins, retries, commits and rolls back transactions.
//!
//! A body is lent its transaction. Whichever way it ends, the transaction is back here then, so a
//! `?` in a body refuses and nothing of it is kept.

use std::future::Future;
use std::sync::Arc;

use bronzeward_core::problem::Problem;
use futures::lock::{Mutex, OwnedMutexGuard};

use super::Tx;
use super::level::Start;
use crate::ports::store::{Store, StoreError, StoreTx};

/// A transaction as a body has it: dropped, it is [`transact`]'s again.
pub(super) type Lent<T> = OwnedMutexGuard<T>;

/// Whose transaction this is, which decides how often a deadlock is retried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A request's own transaction.
    Request,
    /// A transaction a route runs before the request's own.
    BeforeRequest,
    /// A key's lookup repeated under its lock.
    Lookup,
    /// A publication's commit.
    Publication,
    /// A transaction of a job or of the controller.
    Job,
    /// The staging claim's heartbeat and the sweep: never retried.
    Heartbeat,
}

impl Kind {
    /// How many attempts a deadlock may cost in all.
    const fn attempts(self) -> u32 {
        match self {
            Self::Request | Self::BeforeRequest | Self::Lookup | Self::Publication | Self::Job => 4,
            Self::Heartbeat => 1,
        }
    }
}

/// Why a body ended without a value.
#[derive(Debug)]
pub enum Abort<R> {
    Refused(R),
    Store(StoreError),
}

impl<R> Abort<R> {
    /// The same end of a body that refuses in other words.
    pub fn map<O>(self, words: impl FnOnce(R) -> O) -> Abort<O> {
        match self {
            Self::Refused(refusal) => Abort::Refused(words(refusal)),
            Self::Store(error) => Abort::Store(error),
        }
    }
}

impl<R> From<StoreError> for Abort<R> {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

/// What a body may refuse with by `?`.
pub trait Refusal {}

impl Refusal for Problem {}
impl Refusal for () {}

impl<R: Refusal> From<R> for Abort<R> {
    fn from(refusal: R) -> Self {
        Self::Refused(refusal)
    }
}

impl From<Box<Problem>> for Abort<Problem> {
    fn from(problem: Box<Problem>) -> Self {
        Self::Refused(*problem)
    }
}

/// A body's successful end: the transaction still open, and its value.
#[must_use]
pub struct Ended<T, V> {
    lent: Lent<T>,
    value: V,
}

impl<T, V> Ended<T, V> {
    pub(super) fn new(lent: Lent<T>, value: V) -> Self {
        Self { lent, value }
    }

    pub(crate) fn map<O>(self, other: impl FnOnce(V) -> O) -> Ended<T, O> {
        Ended::new(self.lent, other(self.value))
    }

    fn give_back(self) -> V {
        drop(self.lent);
        self.value
    }
}

/// A value whose transaction committed. Only [`transact`] makes one, so a function that
/// takes `Committed<Attempt>` cannot run before that attempt's commit.
#[derive(Debug)]
#[must_use]
pub struct Committed<V>(V);

impl<V> Committed<V> {
    pub fn get(&self) -> &V {
        &self.0
    }

    pub fn into_inner(self) -> V {
        self.0
    }
}

/// How a transaction ended without its effect, or without knowing it.
#[derive(Debug)]
pub enum Failure<R> {
    /// The body refused; nothing committed.
    Refused(R),
    /// Deadlock retries are exhausted; nothing committed.
    Deadlock,
    /// The database could not be reached, or was lost before COMMIT; nothing committed.
    Unavailable,
    /// COMMIT was sent and its answer lost: resolved by reading, never assumed.
    Unknown,
    /// A unique index refused; nothing committed.
    Unique(&'static str),
    /// Another constraint or trigger refused; nothing committed.
    Integrity(&'static str),
    /// A fault; nothing committed.
    Fault,
}

impl<R> Failure<R> {
    pub(crate) fn from_store(error: StoreError) -> Self {
        match error {
            StoreError::Deadlock => Self::Deadlock,
            StoreError::Unavailable => Self::Unavailable,
            StoreError::CommitUnknown => Self::Unknown,
            StoreError::Unique(name) => Self::Unique(name),
            StoreError::Integrity(name) => Self::Integrity(name),
            StoreError::Fault => Self::Fault,
        }
    }
}

/// Runs `body` in a transaction and commits it. A deadlock runs the whole body again, as
/// often as `kind` allows; `Clone` makes that replay safe by type. A lost COMMIT answer is
/// returned as [`Failure::Unknown`], except for a publication's commit, whose body begins by
/// looking for its own effect and is therefore run again.
pub async fn transact<S, V, R, F, Fut>(
    store: &S,
    kind: Kind,
    body: F,
) -> Result<Committed<V>, Failure<R>>
where
    S: Store,
    F: FnOnce(Tx<S::Tx, Start>) -> Fut + Clone + Send,
    Fut: Future<Output = Result<Ended<S::Tx, V>, Abort<R>>> + Send,
{
    let mut unknown_left = u32::from(kind == Kind::Publication);
    let mut attempts_left = kind.attempts();
    loop {
        attempts_left -= 1;
        let error = match attempt(store, body.clone()).await {
            Ok(value) => return Ok(Committed(value)),
            Err(Abort::Refused(refusal)) => return Err(Failure::Refused(refusal)),
            Err(Abort::Store(error)) => error,
        };
        match error {
            StoreError::Deadlock if attempts_left > 0 => {}
            StoreError::CommitUnknown if unknown_left > 0 => {
                unknown_left -= 1;
                attempts_left = attempts_left.max(1);
            }
            error => return Err(Failure::from_store(error)),
        }
    }
}

async fn attempt<S, V, R, F, Fut>(store: &S, body: F) -> Result<V, Abort<R>>
where
    S: Store,
    F: FnOnce(Tx<S::Tx, Start>) -> Fut + Send,
    Fut: Future<Output = Result<Ended<S::Tx, V>, Abort<R>>> + Send,
{
    let home = Arc::new(Mutex::new(store.begin_deferring().await?));
    let lent = home.try_lock_owned().ok_or(StoreError::Fault)?;
    let ended = body(Tx::start(lent)).await.map(Ended::give_back);
    // A body that has ended holds nothing of it any more.
    let mut tx = Arc::into_inner(home).ok_or(StoreError::Fault)?.into_inner();
    // A call that failed comes before a refusal that followed it.
    let ended = match ended {
        Err(Abort::Refused(refusal)) => Err(match tx.settle().await {
            Ok(()) => Abort::Refused(refusal),
            Err(error) => Abort::Store(error),
        }),
        ended => ended,
    };
    match ended {
        Ok(value) => {
            tx.commit().await?;
            Ok(value)
        }
        // There is no connection left to roll back on.
        Err(Abort::Store(StoreError::Unavailable)) => Err(StoreError::Unavailable.into()),
        Err(abort) => {
            tx.rollback().await;
            Err(abort)
        }
    }
}

//! The store port: PostgreSQL in production, a simulated database in the simulator.
//!
//! Records are read and written by the verbs of `verbs.rs`. A feature's traits `…Reads` and
//! `…Writes` list which record has which, and name the questions that are no record. Nothing is
//! decided behind this port: what a write may depend on comes in as a [`Guard`].

mod adoption;
mod app;
mod continuation;
mod control_plane;
mod dependency;
mod draft;
mod drift;
mod freeze;
mod guard;
mod head;
mod ingestion;
mod job;
mod locks;
mod machine;
mod node_observation;
mod observed;
mod operation;
mod page;
mod plan;
mod preview;
mod principal;
mod records;
mod recovery;
mod release;
mod request;
mod standing;
mod timeline;
mod token;
mod verbs;

use std::future::Future;

use bronzeward_core::principal::Principal;
use bronzeward_core::principal::token::Token;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::TokenId;

pub use adoption::*;
pub use app::*;
pub use continuation::*;
pub use control_plane::*;
pub use dependency::*;
pub use draft::*;
pub use drift::*;
pub use freeze::*;
pub use guard::*;
pub use head::*;
pub use ingestion::*;
pub use job::*;
pub use locks::*;
pub use machine::*;
pub use node_observation::*;
pub use observed::*;
pub use operation::*;
pub use page::*;
pub use plan::*;
pub use preview::*;
pub use principal::*;
pub use records::*;
pub use recovery::*;
pub use release::*;
pub use request::*;
pub use standing::*;
pub use timeline::*;
pub use token::*;
pub use verbs::*;

/// How a statement or a commit failed. No text of the database is carried: it can
/// quote values. The adapter logs the SQLSTATE.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// The database chose this transaction as a deadlock's victim.
    #[error("deadlock")]
    Deadlock,
    /// No connection could be had, or it was lost before COMMIT was sent: nothing committed.
    #[error("database unavailable")]
    Unavailable,
    /// The connection was lost after COMMIT was sent: the outcome is unknown.
    #[error("commit outcome unknown")]
    CommitUnknown,
    /// A unique index refused the row; names the index.
    #[error("unique index {0}")]
    Unique(&'static str),
    /// A check, trigger, foreign key or deferred constraint refused; names it where known.
    #[error("integrity constraint {0}")]
    Integrity(&'static str),
    /// Anything else: a fault of the server or of this program.
    #[error("database fault")]
    Fault,
}

/// Where transactions and snapshots begin.
pub trait Store: Send + Sync + 'static {
    type Tx: StoreTx;
    type Snapshot: Snapshot;

    /// A read-committed transaction.
    fn begin(&self) -> impl Reply<Self::Tx>;

    /// [`Self::begin`] for who ends the transaction at its first failure. A call that answers
    /// nothing may then return before it is carried out. It still is, before the next one; its
    /// failure is that of a later call, of [`StoreTx::settle`] or of the commit.
    fn begin_deferring(&self) -> impl Reply<Self::Tx> {
        self.begin()
    }

    /// A read-only REPEATABLE READ transaction: one state of the database.
    fn snapshot(&self) -> impl Reply<Self::Snapshot>;

    /// The database's time, for a caller that reads nothing else with it. A store with a
    /// shorter way than a snapshot takes that.
    fn clock(&self) -> impl Reply<DbTime> {
        async {
            let mut snapshot = self.snapshot().await?;
            let now = snapshot.clock().await;
            snapshot.close().await;
            now
        }
    }

    /// The human of this issuer and subject, with the moment of the reading. As with the clock, a
    /// store may have a shorter way.
    fn person(&self, issuer: &str, subject: &str) -> impl Reply<(Option<Principal>, Moment)> {
        async {
            let mut snapshot = self.snapshot().await?;
            let person = snapshot.read(PrincipalBy::human(issuer, subject)).await?;
            Ok((person, Moment::closing(snapshot).await?))
        }
    }

    /// The same for a service identity's token and its owner.
    fn bearer(&self, token: TokenId) -> impl Reply<Option<(Token, Principal, Moment)>> {
        async move {
            let mut snapshot = self.snapshot().await?;
            let found = snapshot.read(token).await?;
            let moment = Moment::closing(snapshot).await?;
            Ok(found.map(|(token, owner)| (token, owner, moment)))
        }
    }
}

/// One state of the database, read only.
pub trait Snapshot: StoreReads + Send + 'static {
    /// Ends it, so that the connection can be used again.
    fn close(self) -> impl Future<Output = ()> + Send;
}

/// One open transaction. Dropping it open leaves nothing of it behind.
pub trait StoreTx: StoreReads + StoreWrites + 'static {
    /// Waits until every call so far is carried out.
    fn settle(&mut self) -> impl Reply<()>;

    /// Sends COMMIT. Refused as a fault when a statement of this transaction failed,
    /// since the database would answer such a COMMIT with a silent ROLLBACK.
    fn commit(self) -> impl Reply<()>;

    /// Sends ROLLBACK, so that the connection can be used again.
    fn rollback(self) -> impl Future<Output = ()> + Send;
}

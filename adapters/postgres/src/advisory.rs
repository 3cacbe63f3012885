//! Advisory locks: one table of classes, so that no two uses meet by accident.
//!
//! A lock is a pair `(class, key)`, as `pg_locks` shows it (`classid`, `objid`). A key made
//! of a name is a hash: two names that collide wait for each other, which costs time and
//! decides nothing.

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::StoreError;
use diesel::sql_types::{Bool, Integer, Timestamptz};
use sha2::{Digest, Sha256};

use crate::session::{Session, error};
use crate::time::Stamp;
use crate::tx::Transaction;

/// What a lock protects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Class {
    /// One migration run at a time.
    Migration,
    /// Taken before the installation's row: shared by requests, exclusive by an act that
    /// must wait for all of them. PostgreSQL lets new readers of a row pass who waits to
    /// change it; here nobody passes.
    Installation,
    /// A principal's idempotency key.
    IdempotencyKey,
    /// Acts become visible in recording order.
    ActOrder,
    /// One logger of dependency alerts at a time.
    AlertLog,
    /// One classification of a dependency at a time; held by a session.
    Dependency,
    /// One writer of hosts, apps and moves at a time.
    Apps,
}

impl Class {
    pub const ALL: [Class; 7] = [
        Class::Migration,
        Class::Installation,
        Class::IdempotencyKey,
        Class::ActOrder,
        Class::AlertLog,
        Class::Dependency,
        Class::Apps,
    ];

    pub const fn number(self) -> i32 {
        match self {
            Self::Migration => 1,
            Self::Installation => 2,
            Self::IdempotencyKey => 3,
            Self::ActOrder => 4,
            Self::AlertLog => 5,
            Self::Dependency => 6,
            Self::Apps => 7,
        }
    }
}

/// A class with a key in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AdvisoryLock {
    class: Class,
    key: i32,
}

impl AdvisoryLock {
    /// The only lock of its class.
    pub const fn of(class: Class) -> Self {
        Self { class, key: 0 }
    }

    /// The lock of a name; its parts are hashed with their lengths.
    pub fn named(class: Class, parts: &[&str]) -> Self {
        let mut hash = Sha256::new();
        for part in parts {
            hash.update((part.len() as u64).to_be_bytes());
            hash.update(part.as_bytes());
        }
        let digest = hash.finalize();
        let key = i32::from_be_bytes([digest[0], digest[1], digest[2], digest[3]]);
        Self { class, key }
    }
}

/// How a transaction holds an advisory lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hold {
    Exclusive,
    Shared,
}

#[derive(diesel::QueryableByName)]
struct Taken {
    #[diesel(sql_type = Bool)]
    taken: bool,
}

#[derive(diesel::QueryableByName)]
struct Since {
    #[diesel(sql_type = Timestamptz)]
    at: Stamp,
}

impl Transaction {
    /// Waits for the lock and holds it to the transaction's end.
    pub async fn lock(&mut self, lock: AdvisoryLock, hold: Hold) -> Result<(), StoreError> {
        let sql = match hold {
            Hold::Exclusive => "SELECT pg_advisory_xact_lock($1, $2)",
            Hold::Shared => "SELECT pg_advisory_xact_lock_shared($1, $2)",
        };
        let query = diesel::sql_query(sql)
            .bind::<Integer, _>(lock.class.number())
            .bind::<Integer, _>(lock.key);
        self.post(query).await
    }

    /// Takes `first` for itself alone, then `second`. What stands behind FROM is called first.
    pub(crate) async fn lock_both(
        &mut self,
        first: AdvisoryLock,
        second: AdvisoryLock,
        hold: Hold,
    ) -> Result<(), StoreError> {
        let sql = match hold {
            Hold::Exclusive => {
                "SELECT pg_advisory_xact_lock($3, $4) FROM pg_advisory_xact_lock ($1, $2)"
            }
            Hold::Shared => {
                "SELECT pg_advisory_xact_lock_shared($3, $4) FROM pg_advisory_xact_lock ($1, $2)"
            }
        };
        let query = diesel::sql_query(sql)
            .bind::<Integer, _>(first.class.number())
            .bind::<Integer, _>(first.key)
            .bind::<Integer, _>(second.class.number())
            .bind::<Integer, _>(second.key);
        self.post(query).await
    }

    /// Takes the lock for itself alone, and gives the time after the wait.
    pub(crate) async fn lock_at(&mut self, lock: AdvisoryLock) -> Result<DbTime, StoreError> {
        let sql = "SELECT clock_timestamp() AS at FROM pg_advisory_xact_lock ($1, $2)";
        let query = diesel::sql_query(sql)
            .bind::<Integer, _>(lock.class.number())
            .bind::<Integer, _>(lock.key);
        self.one(query).await.map(|row: Since| row.at.0)
    }

    /// Takes the lock to the transaction's end if nobody holds it.
    pub async fn try_lock(&mut self, lock: AdvisoryLock) -> Result<bool, StoreError> {
        let query = diesel::sql_query("SELECT pg_try_advisory_xact_lock($1, $2) AS taken")
            .bind::<Integer, _>(lock.class.number())
            .bind::<Integer, _>(lock.key);
        self.one(query).await.map(|row: Taken| row.taken)
    }
}

impl Session {
    /// Takes the lock for the session if nobody holds it; it goes with the session.
    pub async fn try_lock(&mut self, lock: AdvisoryLock) -> Result<bool, StoreError> {
        self.advisory("SELECT pg_try_advisory_lock($1, $2) AS taken", lock)
            .await
    }

    /// Gives the session's lock back; false when it did not hold it.
    pub async fn unlock(&mut self, lock: AdvisoryLock) -> Result<bool, StoreError> {
        self.advisory("SELECT pg_advisory_unlock($1, $2) AS taken", lock)
            .await
    }

    async fn advisory(&mut self, sql: &str, lock: AdvisoryLock) -> Result<bool, StoreError> {
        let query = diesel::sql_query(sql.to_owned())
            .bind::<Integer, _>(lock.class.number())
            .bind::<Integer, _>(lock.key);
        let rows: Vec<Taken> = self.load(query).await?;
        match rows.first() {
            Some(row) => Ok(row.taken),
            None => Err(error::fault("an advisory lock gave no answer")),
        }
    }
}

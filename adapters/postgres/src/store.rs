//! The store port on PostgreSQL: a pool of sessions, and transactions over them.

use std::marker::PhantomData;

use bronzeward_core::principal::Principal;
use bronzeward_core::principal::token::Token;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    Moment, Snapshot, Store, StoreError, StoreReads, StoreTx, StoreWrites,
};
use bronzeward_words::id::TokenId;
use diesel::pg::Pg;
use diesel::query_builder::QueryFragment;
use futures::future::BoxFuture;

use crate::convert::{Out, fault};
use crate::session::Pool;
use crate::session::statement::Load;
use crate::time::{Stamp, clock_timestamp};
use crate::tx::{Mode, Transaction};

/// What a transaction may do.
pub trait Access: Send + 'static {}

/// Read committed, writing.
#[derive(Debug)]
pub enum Writing {}
impl Access for Writing {}

/// Repeatable read, read only.
#[derive(Debug)]
pub enum Reading {}
impl Access for Reading {}

/// One open transaction; each read is written once for both accesses.
pub struct PgRows<M> {
    pub(crate) tx: Transaction,
    access: PhantomData<fn() -> M>,
}

pub type PgTx = PgRows<Writing>;
pub type PgSnapshot = PgRows<Reading>;

/// The statements of [`Transaction`].
impl<M: Access> PgRows<M> {
    pub(crate) fn load<U: Send + 'static, Q: Load<U>>(
        &mut self,
        query: Q,
    ) -> BoxFuture<'_, Out<Vec<U>>> {
        self.tx.load(query)
    }

    pub(crate) fn optional<U: Send + 'static, Q: Load<U>>(
        &mut self,
        query: Q,
    ) -> BoxFuture<'_, Out<Option<U>>> {
        self.tx.optional(query)
    }

    pub(crate) fn one<U: Send + 'static, Q: Load<U>>(&mut self, query: Q) -> BoxFuture<'_, Out<U>> {
        self.tx.one(query)
    }

    pub(crate) fn execute(&mut self, query: impl QueryFragment<Pg>) -> BoxFuture<'_, Out<usize>> {
        self.tx.execute(query)
    }

    pub(crate) fn post(&mut self, query: impl QueryFragment<Pg>) -> BoxFuture<'_, Out<()>> {
        self.tx.post(query)
    }

    pub(crate) fn post_one(&mut self, query: impl QueryFragment<Pg>) -> BoxFuture<'_, Out<()>> {
        self.tx.post_one(query)
    }
}

/// Where the engine's transactions begin.
#[derive(Clone)]
pub struct PgStore {
    pool: Pool,
}

impl PgStore {
    pub fn new(pool: Pool) -> Self {
        Self { pool }
    }

    pub fn pool(&self) -> &Pool {
        &self.pool
    }
}

impl<M> PgRows<M> {
    /// On a transaction that was begun with this access.
    pub(crate) fn on(tx: Transaction) -> Self {
        let access = PhantomData;
        Self { tx, access }
    }
}

impl Store for PgStore {
    type Tx = PgTx;
    type Snapshot = PgSnapshot;

    async fn begin(&self) -> Result<PgTx, StoreError> {
        self.pool.begin(Mode::Write).await.map(PgRows::on)
    }

    async fn begin_deferring(&self) -> Result<PgTx, StoreError> {
        self.pool.begin_deferring(Mode::Write).await.map(PgRows::on)
    }

    async fn snapshot(&self) -> Result<PgSnapshot, StoreError> {
        let begun = self.pool.begin_deferring(Mode::Snapshot).await;
        begun.map(PgRows::on)
    }

    async fn clock(&self) -> Result<DbTime, StoreError> {
        let query = diesel::select(clock_timestamp());
        let read: BoxFuture<'_, Out<Vec<Stamp>>> = Box::pin(self.pool.read_alone(query));
        Ok(read.await?.pop().ok_or_else(fault)?.0)
    }

    async fn person(&self, issuer: &str, subject: &str) -> Out<(Option<Principal>, Moment)> {
        let mut rows = self.pool.person(issuer, subject).await?;
        rows.pop().ok_or_else(fault)
    }

    async fn bearer(&self, token: TokenId) -> Out<Option<(Token, Principal, Moment)>> {
        Ok(self.pool.bearer(token).await?.pop())
    }
}

impl<M: Access> StoreReads for PgRows<M> {}

impl StoreWrites for PgTx {}

impl StoreTx for PgTx {
    async fn settle(&mut self) -> Result<(), StoreError> {
        self.tx.settle().await
    }

    async fn commit(self) -> Result<(), StoreError> {
        self.tx.commit().await
    }

    async fn rollback(self) {
        self.tx.rollback().await;
    }
}

impl Snapshot for PgSnapshot {
    async fn close(self) {
        self.tx.rollback().await;
    }
}

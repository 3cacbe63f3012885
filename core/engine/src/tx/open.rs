//! A transaction after its row locks: open for loads and writes, then under the act-order lock.

use bronzeward_core::time::DbTime;
use bronzeward_words::rules::{Rule, Rules};

use super::transact::Lent;
use super::{Abort, Ended, lock_by};
use crate::ports::store::{LockMode, StoreError, StoreTx};

/// A transaction whose row locks are taken. One lock remains: the act order.
#[must_use]
pub struct OpenTx<T> {
    pub(super) raw: Lent<T>,
}

impl<T: StoreTx> OpenTx<T> {
    /// Loads and writes. A failed statement poisons the transaction: its commit is refused.
    pub fn rows(&mut self) -> &mut T {
        &mut self.raw
    }

    /// The act-order lock, the last wait of a request's transaction; a request compares and
    /// records no other time than this one.
    pub async fn lock_acts(
        mut self,
        rules: &impl Rules,
    ) -> Result<(ActsTx<T>, DbTime), StoreError> {
        let lock = lock_by(rules, Rule::ActOrderLock, LockMode::Update);
        let at = self.raw.lock_acts(lock.is_some()).await?;
        let at = self.time(rules, at).await?;
        Ok((ActsTx { raw: self.raw, at }, at))
    }

    /// The time that decides: the one read after the last lock, not that of the beginning.
    pub(crate) async fn time(
        &mut self,
        rules: &impl Rules,
        after_locks: DbTime,
    ) -> Result<DbTime, StoreError> {
        match rules.when(Rule::TimeAfterLastLock, after_locks) {
            Some(at) => Ok(at),
            None => self.raw.began().await,
        }
    }

    /// Ends the body; [`transact`] commits.
    pub fn done<V, R>(self, value: V) -> Result<Ended<T, V>, Abort<R>> {
        Ok(Ended::new(self.raw, value))
    }
}

/// A transaction that holds the act-order lock: only writes and the act follow.
#[must_use]
pub struct ActsTx<T> {
    raw: Lent<T>,
    at: DbTime,
}

impl<T: StoreTx> ActsTx<T> {
    pub fn rows(&mut self) -> &mut T {
        &mut self.raw
    }

    /// The time read after the act-order lock.
    pub fn at(&self) -> DbTime {
        self.at
    }

    pub fn done<V, R>(self, value: V) -> Result<Ended<T, V>, Abort<R>> {
        Ok(Ended::new(self.raw, value))
    }
}

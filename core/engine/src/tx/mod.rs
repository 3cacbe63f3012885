//! Transactions with a typed lock order, and what acts do in them.
//!
//! [`transact`] begins, retries and commits; nothing else commits. A body receives `Tx<_, Start>`,
//! takes its locks level by level, opens the transaction for loads and writes, and ends with
//! `done`, or with an error, which rolls everything back. It awaits nothing but the store, so that
//! no lock is held while a provider or a node answers. A job's own transaction writes before it
//! locks the job.

pub mod level;
mod open;
mod transact;

use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::ops::Deref;
use std::time::Duration;

use bronzeward_core::dependency::status::Progress;
use bronzeward_core::recovery::Installation;
use bronzeward_core::request::IdempotencyKey;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{
    ApprovalId, ClusterId, DependencyId, DraftId, IngestionId, MachineId, OperationId, PlanId,
    PrincipalId,
};
use bronzeward_words::rules::{Rule, Rules};

pub use open::{ActsTx, OpenTx};
pub use transact::{Abort, Committed, Ended, Failure, Kind, Refusal, transact};

use transact::Lent;

use crate::ports::store::{
    AppWrites, DependencyRow, IdempotencyRecord, LockMode, ObservedState, RequestKey, Select,
    StoreError, StoreTx, TheObserved,
};
use crate::rows::{
    ApprovalRow, ClaimRow, DraftRow, HeadRow, MachineRow, OperationRow, PlanStateRow, PrincipalRow,
};
use bronzeward_words::id::HeadId;
use level::{
    AlertLog, Approvals, Apps, Before, Claims, Dependencies, Draft, Heads, InstallationState, Key,
    Machines, Monitor, Observed, Operations, PlanStates, Principals, Rollout, Start,
};

/// A transaction in its locking phase, at level `L` of the lock order.
#[must_use]
pub struct Tx<T, L> {
    raw: Lent<T>,
    level: PhantomData<fn() -> L>,
}

/// A row read under a lock this transaction holds to its end.
#[derive(Debug)]
pub struct Held<R> {
    row: R,
}

impl<R> Deref for Held<R> {
    type Target = R;
    fn deref(&self) -> &R {
        &self.row
    }
}

impl<R> Held<R> {
    pub fn into_row(self) -> R {
        self.row
    }
}

type Keyed<T> = (Tx<T, InstallationState>, Held<Installation>);

fn held<R>(rows: Vec<R>) -> Vec<Held<R>> {
    rows.into_iter().map(|row| Held { row }).collect()
}

/// The lock mode a rule asks for, or none when that rule is dropped.
pub fn lock_by(rules: &impl Rules, rule: Rule, mode: LockMode) -> Option<LockMode> {
    rules.when(rule, mode)
}

impl<T: StoreTx> Tx<T, Start> {
    fn start(raw: Lent<T>) -> Self {
        Self {
            raw,
            level: PhantomData,
        }
    }
}

impl<T: StoreTx, L> Tx<T, L> {
    fn down<N>(self) -> Tx<T, N> {
        Tx {
            raw: self.raw,
            level: PhantomData,
        }
    }

    /// Ends the locking phase: loads, decisions and writes follow.
    pub fn open(self) -> OpenTx<T> {
        OpenTx { raw: self.raw }
    }

    /// Ends the locking phase with the database's time after the last lock,
    /// for a transaction that records no act.
    pub async fn open_at(mut self) -> Result<(OpenTx<T>, DbTime), StoreError> {
        let at = self.raw.clock().await?;
        Ok((self.open(), at))
    }

    /// What must be discovered before a later level can be locked: the heads that a draft's entry
    /// names, the approval that another replaces. It is read again under its level before it is
    /// relied on.
    pub fn peek(&mut self) -> &mut T {
        &mut self.raw
    }
}

impl<T: StoreTx> Tx<T, Draft> {
    /// Loads and writes before the last lock: the row by which a worker owns what it does here.
    /// Its lease is extended by other transactions, which wait for none of this one's work then.
    pub fn rows(&mut self) -> &mut T {
        &mut self.raw
    }
}

impl<T: StoreTx, L> Tx<T, L> {
    pub async fn lock_key(
        mut self,
        principal: PrincipalId,
        key: &IdempotencyKey,
    ) -> Result<Tx<T, Key>, StoreError>
    where
        L: Before<Key>,
    {
        self.raw.lock_key(principal, key).await?;
        Ok(self.down())
    }

    pub async fn lock_installation(
        mut self,
        mode: impl Into<Option<LockMode>>,
    ) -> Result<(Tx<T, InstallationState>, Held<Installation>), StoreError>
    where
        L: Before<InstallationState>,
    {
        let row = self.raw.lock_installation(mode.into()).await?;
        Ok((self.down(), Held { row }))
    }

    /// A request's key, then the installation, and the key's record.
    pub async fn lock_request(
        mut self,
        key: RequestKey,
        mode: Option<LockMode>,
    ) -> Result<(Keyed<T>, Option<IdempotencyRecord>), StoreError>
    where
        L: Before<Key>,
    {
        let (row, record) = self.raw.lock_request(key, mode).await?;
        Ok(((self.down(), Held { row }), record))
    }

    pub async fn lock_machines(
        mut self,
        select: &Select,
        row_mode: impl Into<Option<LockMode>>,
        state_mode: Option<LockMode>,
    ) -> Result<(Tx<T, Machines>, Vec<Held<MachineRow>>), StoreError>
    where
        L: Before<Machines>,
    {
        let rows = self
            .raw
            .lock_machines(select, row_mode.into(), state_mode)
            .await?;
        Ok((self.down(), held(rows)))
    }

    /// One machine with its state, both in `mode`; `None` where it does not exist.
    pub async fn lock_machine(
        self,
        machine: MachineId,
        mode: impl Into<Option<LockMode>>,
    ) -> Result<(Tx<T, Machines>, Option<Held<MachineRow>>), StoreError>
    where
        L: Before<Machines>,
    {
        let mode = mode.into();
        let select = Select::Ids(BTreeSet::from([machine]));
        let (tx, mut rows) = self.lock_machines(&select, mode, mode).await?;
        Ok((tx, rows.pop()))
    }

    /// One machine FOR UPDATE: whatever changes on it changes under this lock.
    pub async fn hold_machine(
        self,
        rules: &impl Rules,
        machine: MachineId,
    ) -> Result<(Tx<T, Machines>, Option<Held<MachineRow>>), StoreError>
    where
        L: Before<Machines>,
    {
        let mode = lock_by(rules, Rule::MachineRowLock, LockMode::Update);
        self.lock_machine(machine, mode).await
    }

    /// The one row under which everything of observed state changes.
    pub async fn lock_observed(mut self) -> Result<(Tx<T, Observed>, ObservedState), StoreError>
    where
        L: Before<Observed>,
    {
        let (key, mode) = (BTreeSet::from([TheObserved]), Some(LockMode::Update));
        let row = self.raw.lock_rows(&key, mode).await?.pop();
        Ok((self.down(), row.ok_or(StoreError::Fault)?))
    }

    /// The one lock under which hosts, apps and moves change.
    pub async fn lock_apps(mut self) -> Result<Tx<T, Apps>, StoreError>
    where
        T: AppWrites,
        L: Before<Apps>,
    {
        self.raw.lock_apps().await?;
        Ok(self.down())
    }

    pub async fn lock_heads(
        mut self,
        heads: &BTreeMap<HeadId, Option<LockMode>>,
    ) -> Result<(Tx<T, Heads>, Vec<Held<HeadRow>>), StoreError>
    where
        L: Before<Heads>,
    {
        let rows = self.raw.lock_heads(heads).await?;
        Ok((self.down(), held(rows)))
    }

    pub async fn lock_draft(
        mut self,
        draft: DraftId,
        mode: LockMode,
    ) -> Result<(Tx<T, Draft>, Option<Held<DraftRow>>), StoreError>
    where
        L: Before<Draft>,
    {
        let row = self
            .raw
            .lock_rows(&BTreeSet::from([draft]), Some(mode))
            .await?
            .pop();
        Ok((self.down(), row.map(|row| Held { row })))
    }

    pub async fn lock_claims(
        mut self,
        claims: &BTreeSet<IngestionId>,
        mode: impl Into<Option<LockMode>>,
    ) -> Result<(Tx<T, Claims>, Vec<Held<ClaimRow>>), StoreError>
    where
        L: Before<Claims>,
    {
        let rows = self.raw.lock_rows(claims, mode.into()).await?;
        Ok((self.down(), held(rows)))
    }

    pub async fn lock_principals(
        mut self,
        principals: &BTreeMap<PrincipalId, Option<LockMode>>,
    ) -> Result<(Tx<T, Principals>, Vec<Held<PrincipalRow>>), StoreError>
    where
        L: Before<Principals>,
    {
        let rows = self.raw.lock_principals(principals).await?;
        Ok((self.down(), held(rows)))
    }

    /// One principal, of which nothing is read.
    pub async fn hold_principal(
        mut self,
        principal: PrincipalId,
        mode: Option<LockMode>,
    ) -> Result<Tx<T, Principals>, StoreError>
    where
        L: Before<Principals>,
    {
        self.raw.hold_principal(principal, mode).await?;
        Ok(self.down())
    }

    pub async fn lock_approvals(
        mut self,
        approvals: &BTreeSet<ApprovalId>,
        mode: impl Into<Option<LockMode>>,
    ) -> Result<(Tx<T, Approvals>, Vec<Held<ApprovalRow>>), StoreError>
    where
        L: Before<Approvals>,
    {
        let rows = self.raw.lock_rows(approvals, mode.into()).await?;
        Ok((self.down(), held(rows)))
    }

    pub async fn lock_plan_states(
        mut self,
        plans: &BTreeSet<PlanId>,
        mode: impl Into<Option<LockMode>>,
    ) -> Result<(Tx<T, PlanStates>, Vec<Held<PlanStateRow>>), StoreError>
    where
        L: Before<PlanStates>,
    {
        let rows = self.raw.lock_rows(plans, mode.into()).await?;
        Ok((self.down(), held(rows)))
    }

    pub async fn lock_operations(
        mut self,
        operations: &BTreeSet<OperationId>,
        mode: impl Into<Option<LockMode>>,
    ) -> Result<(Tx<T, Operations>, Vec<Held<OperationRow>>), StoreError>
    where
        L: Before<Operations>,
    {
        let rows = self.raw.lock_rows(operations, mode.into()).await?;
        Ok((self.down(), held(rows)))
    }

    pub async fn lock_rollout(mut self, cluster: ClusterId) -> Result<Tx<T, Rollout>, StoreError>
    where
        L: Before<Rollout>,
    {
        self.raw.lock_rollout(cluster).await?;
        Ok(self.down())
    }

    pub async fn lock_dependency(
        mut self,
        dependency: DependencyId,
        mode: impl Into<Option<LockMode>>,
    ) -> Result<(Tx<T, Dependencies>, Option<Held<DependencyRow>>), StoreError>
    where
        L: Before<Dependencies>,
    {
        let row = self
            .raw
            .lock_rows(&BTreeSet::from([dependency]), mode.into())
            .await?
            .pop();
        Ok((self.down(), row.map(|row| Held { row })))
    }

    /// The lock of whoever writes alerts to a log; false where another transaction holds it.
    pub async fn try_lock_alert_log(
        mut self,
        most: Option<Duration>,
    ) -> Result<(Tx<T, AlertLog>, bool), StoreError>
    where
        L: Before<AlertLog>,
    {
        let taken = self.raw.try_lock_alert_log(most).await?;
        Ok((self.down(), taken))
    }

    pub async fn lock_monitor(
        mut self,
        mode: impl Into<Option<LockMode>>,
        most: Option<Duration>,
    ) -> Result<(Tx<T, Monitor>, Held<Progress>), StoreError>
    where
        L: Before<Monitor>,
    {
        let row = self.raw.lock_monitor(mode.into(), most).await?;
        Ok((self.down(), Held { row }))
    }
}

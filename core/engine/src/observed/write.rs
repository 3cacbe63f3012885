//! Locking one decision, and writing its move with all that follows from it.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::principal::authority::actor_stands;
use bronzeward_core::principal::{By, Controller};
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::Installation;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::Data;
use bronzeward_observed::decision::{Record, Run};
use bronzeward_words::id::{ActId, DecisionId, EpochId, MachineId, PrincipalId};
use bronzeward_words::rules::{Rule, Rules};

use super::Transactions;
use super::context::Context;
use super::facts::{records, service_name};
use crate::plan::approval::identity_revoked;
use crate::ports::store::{
    Decided, Guard, LockMode, NewEntry, ObservedState, OperationChange, ProofBody, Read, RunNamed,
    Select, StoreError, StoreReads, StoreTx, TheObserved,
};
use crate::rows::OperationRow;
use crate::tx::level::{InstallationState, Observed};
use crate::tx::{Abort, OpenTx, Tx, lock_by};
use crate::world::{RawTx, World};

/// Who moves a decision, and when.
pub(super) struct Mover {
    by: By,
    epoch: EpochId,
    act: Option<ActId>,
    at: DbTime,
}

impl From<&Decided> for Mover {
    fn from(decided: &Decided) -> Self {
        Self {
            by: By::Signed(decided.by),
            epoch: decided.epoch,
            act: Some(decided.act),
            at: decided.at,
        }
    }
}

/// A decision under the locks that a change of anything it rests on would wait for.
pub(super) struct Locked<W: World> {
    pub open: OpenTx<RawTx<W>>,
    pub context: Context<W::Rules>,
    pub record: Record,
    /// Of the principal that asks, if that is a service identity.
    pub name: Option<String>,
}

pub(super) fn no_decision() -> Problem {
    Problem::not_found("No such decision.")
}

pub(super) async fn record_of(
    rows: &mut impl StoreReads,
    id: DecisionId,
) -> Result<Option<Record>, StoreError> {
    let decision = rows.read(id).await?;
    Ok(records(rows, Vec::from_iter(decision)).await?.pop())
}

/// The machines whose timelines may get entries, then the feature's row.
pub(super) async fn lock<T: StoreTx>(
    rules: &impl Rules,
    tx: Tx<T, InstallationState>,
    machines: BTreeSet<MachineId>,
) -> Result<(Tx<T, Observed>, ObservedState), StoreError> {
    if machines.is_empty() {
        return tx.lock_observed().await;
    }
    let mode = lock_by(rules, Rule::MachineRowLock, LockMode::Update);
    let (tx, _) = tx.lock_machines(&Select::Ids(machines), mode, mode).await?;
    tx.lock_observed().await
}

impl<W: World> Transactions<W> {
    pub(super) fn controller(&self, context: &Context<W::Rules>) -> Mover {
        let process = self.db.process();
        Mover {
            by: By::Controller(Controller::unowned(process.owner, process.epoch)),
            epoch: context.installation.epoch,
            act: None,
            at: context.now,
        }
    }

    /// Takes the locks in the order of a configuration's dispatch. Its facts are read here, so that
    /// nobody waits for them behind the act-order lock.
    pub(super) async fn lock_decision(
        &self,
        (mut tx, installation): (Tx<RawTx<W>, InstallationState>, Installation),
        id: DecisionId,
        actor: PrincipalId,
    ) -> Result<Locked<W>, Abort<Problem>> {
        let rules = self.db.rules();
        let peeked = tx.peek().read(id).await?.ok_or_else(no_decision)?;
        let subject = peeked.terms.subject;
        let (mut tx, state) = lock(&rules, tx, subject.machine.into_iter().collect()).await?;
        let record = record_of(tx.peek(), id).await?.ok_or_else(no_decision)?;
        let shared = lock_by(&rules, Rule::ApproverShared, LockMode::Share);
        let approver = record.decision.approval.person().map(|id| (id, shared));
        let mut principals = BTreeMap::from_iter(approver);
        principals.insert(actor, Some(LockMode::Share));
        let (tx, principals) = tx.lock_principals(&principals).await?;
        let own = principals.iter().find(|row| row.principal.id == actor);
        let own = &own.ok_or(StoreError::Fault)?.principal;
        actor_stands(&rules, own.revoked_at.is_some()).map_err(|_| identity_revoked())?;
        let operation = record.decision.run.into_iter().collect();
        let (tx, _) = tx.lock_operations(&operation, LockMode::Update).await?;
        let mut open = match subject
            .cluster
            .and_then(|id| rules.when(Rule::RolloutLock, id))
        {
            Some(cluster) => tx.lock_rollout(cluster).await?.open(),
            None => tx.open(),
        };
        let mut context = self.context_of(open.rows(), installation, state).await?;
        context.facts(open.rows(), &record, None).await?;
        Ok(Locked {
            open,
            context,
            record,
            name: service_name(own).map(str::to_owned),
        })
    }
}

impl<R> Context<R> {
    pub async fn save_state(&mut self, rows: &mut impl StoreTx) -> Result<(), StoreError> {
        self.state.latest_at = self.state.latest_at.max(Some(self.now));
        rows.set(TheObserved, self.state.clone()).await
    }
}

/// Writes a decision that is new or was `before`, its run, its operation and its machine's entry.
pub(super) async fn write(
    rows: &mut impl StoreTx,
    mover: &Mover,
    before: Option<&Record>,
    after: &Record,
) -> Result<(), StoreError> {
    let decision = &after.decision;
    if let Some(run) = &after.run {
        write_run(rows, mover, before.and_then(|old| old.run.as_ref()), run).await?;
        if run.outcome.is_some() && decision.closed_at.is_some() {
            rows.set(RunNamed(run.id), ProofBody(None)).await?;
        }
    }
    let before = before.map(|old| &old.decision);
    match before {
        Some(old) if old == decision => {}
        Some(_) => rows.set(decision.id, decision.clone()).await?,
        None => rows.insert(decision).await?,
    }
    let moved = before.is_none_or(|old| old.revision != decision.revision);
    if let Some(machine) = decision.terms.subject.machine.filter(|_| moved) {
        let data = Data::Decision {
            decision: decision.id,
            action: decision.terms.action.clone(),
            from: before.map(|old| old.state),
            to: decision.state,
            run: after.run.as_ref().map(|run| run.id),
        };
        let entry = NewEntry::of(&data, mover.by.clone(), mover.epoch, mover.act, mover.at);
        rows.append_entry(machine, &entry).await?;
    }
    Ok(())
}

async fn write_run(
    rows: &mut impl StoreTx,
    mover: &Mover,
    before: Option<&Run>,
    run: &Run,
) -> Result<(), StoreError> {
    let operation = OperationRow::of_run(run);
    let Some(before) = before else {
        if let Some(mut operation) = operation {
            let By::Signed(runner) = mover.by else {
                return Err(StoreError::Fault);
            };
            operation.created_by = Some(runner);
            rows.insert(&operation).await?;
        }
        return rows.insert(run).await;
    };
    let state = run.operation_state();
    if operation.is_some() && before.operation_state() != state {
        let change = OperationChange::to(state);
        let written = rows.save(run.id, &Guard::new(), change).await?;
        written.or(StoreError::Fault)?;
    }
    if before != run {
        rows.set(RunNamed(run.id), run.clone()).await?;
    }
    Ok(())
}

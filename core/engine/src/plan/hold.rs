//! What an act on a plan holds, and the write of the plan's state.

use std::collections::BTreeSet;

use bronzeward_core::plan::AnyPlan;
use bronzeward_core::problem::Problem;
use bronzeward_core::revision::Revision;
use bronzeward_words::id::PlanId;
use bronzeward_words::rules::{Rule, Rules};

use crate::ports::store::{
    Condition, Guard, LockMode, MachineOfPlan, PlanChange, PlanRow, StoreTx, Written,
};
use crate::rows::MachineRow;
use crate::tx::level::{Before, InstallationState, Machines, PlanStates};
use crate::tx::{Abort, OpenTx, Tx, lock_by};

/// The machine of a plan, held: a plan's state moves under its lock only.
pub(crate) async fn hold_planned<R: Rules, T: StoreTx>(
    rules: &R,
    mut tx: Tx<T, InstallationState>,
    plan: PlanId,
    missing: impl Fn() -> Problem,
) -> Result<(Tx<T, Machines>, MachineRow), Abort<Problem>> {
    let machine = tx
        .peek()
        .read(MachineOfPlan(plan))
        .await?
        .ok_or_else(&missing)?;
    let (tx, machine) = tx.hold_machine(rules, machine).await?;
    Ok((tx, machine.ok_or_else(missing)?.into_row()))
}

/// A plan with its state held, which is the last that an act on it locks.
pub(crate) async fn hold_state<R: Rules, T: StoreTx, L: Before<PlanStates>>(
    rules: &R,
    tx: Tx<T, L>,
    plan: PlanId,
    missing: impl Fn() -> Problem,
) -> Result<(OpenTx<T>, PlanRow), Abort<Problem>> {
    let mode = lock_by(rules, Rule::PlanStateLock, LockMode::Update);
    let (tx, _) = tx.lock_plan_states(&BTreeSet::from([plan]), mode).await?;
    let mut open = tx.open();
    let row = open.rows().read(plan).await?.ok_or_else(missing)?;
    Ok((open, row))
}

/// Writes a plan's state where it is still at the revision that was read.
pub(crate) async fn write_state<R: Rules, T: StoreTx>(
    rules: &R,
    rows: &mut T,
    plan: &AnyPlan,
    before: Revision,
) -> Result<(), Abort<Problem>> {
    let unmoved = Condition::Revision(before.0);
    let guard = Guard::new().when(rules, Rule::RevisionUnchanged, unmoved);
    match rows
        .save(plan.binding().id, &guard, PlanChange::to(plan))
        .await?
    {
        Written::Written => Ok(()),
        Written::Stale => Err(Problem::conflict("The plan's state moved.").into()),
    }
}

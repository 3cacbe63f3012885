//! A recovery-admin's decision that an operation which never sent anything is cancelled.
//!
//! It is the only end a human decides: completing or failing one by decision does not exist,
//! since absence of evidence classifies nothing.

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::operation::classify::Cancellation;
use bronzeward_core::operation::{Operation, OperationState, Unresolved};
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::timeline::Data;
use bronzeward_words::id::OperationId;
use bronzeward_words::rules::Rules;

use crate::operation::scene::{held, hold_machine_of, no_operation};
use crate::ports::store::{
    Condition, EntryRow, Guard, LastObservation, LockMode, OperationChange, Read, Save, StoreError,
    Written,
};
use crate::principal::actor::standing_actor;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::rows::OperationRow;
use crate::world::World;

/// What the state's entry gives as its cause.
const RESOLVED: &str = "resolution";

/// A resolution as it is answered. The operation has no attempt.
#[derive(Clone, Debug)]
pub struct Resolved {
    pub operation: OperationRow,
    pub entry: EntryRow,
}

impl<W: World> Requests<'_, W> {
    /// Cancels an unresolved operation with no recorded attempt. Its scope and its cluster's
    /// slot are free then, so the caller wakes dispatch.
    pub async fn resolve_operation(
        &self,
        admitted: &Admitted,
        id: OperationId,
        reason: &str,
        render: impl Fn(&Resolved) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (db, rules, act) = (self.db, self.db.rules(), self.db.mint());
        let outcome = self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let epoch = installation.epoch;
            if !db.admits(epoch) {
                return Err(superseded().into());
            }
            let (tx, machine) = hold_machine_of(&rules, tx, id).await?;
            let tx = standing_actor(&rules, tx, admitted).await?;
            let (mut open, _, operation) = held(tx, id).await?;
            let (operation, _) = operation.ok_or_else(no_operation)?;
            let plan = operation.common().plan;
            let (unresolved, proof) = resolvable(&rules, operation)?;
            let seen = open.rows().read(LastObservation::Any(machine.id)).await?;
            let act = ActDraft::new(act, Action::OPERATION_RESOLVED)
                .on(id)
                .on(machine.id);
            let mut acting = self.acting(open, admitted, epoch, &act).await?;
            let _cancelled = unresolved.cancel(proof, machine.timeline.next());
            let (from, to) = (OperationState::Unresolved, OperationState::Cancelled);
            let guard = Guard::new().and(Condition::StateIn(vec![from.as_str()]));
            if acting
                .rows()
                .save(id, &guard, OperationChange::to(to))
                .await?
                == Written::Stale
            {
                return Err(not_unresolved().into());
            }
            // The evidence relied on: no attempt, and the machine's latest reading.
            let data = Data::OperationState {
                operation: id,
                from: Some(from),
                to,
                cause: Some(RESOLVED),
                observation: seen.map(|seen| seen.started.id),
                reason: Some(reason.to_owned()),
            };
            let entry = acting.entry(&data).about(plan);
            let (_, entry) = acting.append(machine.id, entry).await?;
            let operation = acting.rows().read(id).await?;
            let operation = operation.ok_or(StoreError::Fault)?;
            Ok(acting.settle(render(&Resolved { operation, entry })))
        });
        outcome.await.map_err(NotDone::refused)
    }
}

/// The operation and the decision's value, where both the state and the rule allow it.
fn resolvable<R: Rules>(
    rules: &R,
    operation: Operation,
) -> Result<(Unresolved, Cancellation), Box<Problem>> {
    let unresolved = match operation {
        Operation::Unresolved(unresolved) => unresolved,
        Operation::Committed(_)
        | Operation::Sending(_)
        | Operation::Verifying(_)
        | Operation::Staged(_)
        | Operation::Completed(_)
        | Operation::Rejected(_)
        | Operation::Failed(_)
        | Operation::Cancelled(_) => return Err(Box::new(not_unresolved())),
    };
    match Cancellation::by_decision(rules, &unresolved.common.attempts) {
        Some(proof) => Ok((unresolved, proof)),
        None => Err(Box::new(Problem::conflict(
            "An attempt of the operation is recorded; only evidence ends it.",
        ))),
    }
}

fn not_unresolved() -> Problem {
    Problem::conflict("The operation is not unresolved.")
}

/// 503: a recovery entry has replaced this process's epoch.
fn superseded() -> Problem {
    Problem::new(ProblemCode::EpochSuperseded)
        .say("This process is of an earlier epoch and resolves no operation.")
}

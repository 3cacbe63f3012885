//! The decision that a lost answer's request can no longer land, by a request.
//!
//! It is a judgement: it stands in for the answer and completes nothing.

use std::collections::BTreeMap;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::node_observation::Observation;
use bronzeward_core::operation::attempt::{
    AccountingFacts, Attempt, NotAccountable, ResponseClass, accountable,
};
use bronzeward_core::problem::Problem;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{AttemptId, MachineId, ObservationId, OperationId};

use crate::operation::scene::{held, hold_machine_of, no_operation};
use crate::plan::without_execution;
use crate::ports::store::{
    EntryRow, Insert, LockMode, NewAccounting, OperationExtras, OperationReads, Read, StoreError,
    StoreReads,
};
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::rows::OperationRow;
use crate::world::World;

/// The member of `facts` that accounts for a changed resource.
const EXPLANATION: &str = "explanation";

/// Whether the facts account for a changed resource.
pub(crate) fn explained(facts: &BTreeMap<String, String>) -> bool {
    facts
        .get(EXPLANATION)
        .is_some_and(|words| !words.trim().is_empty())
}

/// An accounting as it is answered.
#[derive(Clone, Debug)]
pub struct Accounted {
    pub operation: OperationRow,
    pub extras: OperationExtras,
    pub entry: EntryRow,
}

/// What a request gives for its decision.
#[derive(Clone, Debug)]
pub struct AccountingInput {
    pub operation: OperationId,
    pub attempt: AttemptId,
    pub start: ObservationId,
    pub end: ObservationId,
    pub facts: BTreeMap<String, String>,
}

impl<W: World> Requests<'_, W> {
    /// Accounts for an attempt whose answer was lost. `settle_floor` is the deployment's; a process
    /// that is not told it cannot say what has settled.
    pub async fn account_attempt(
        &self,
        admitted: &Admitted,
        input: &AccountingInput,
        settle_floor: impl Into<Option<Span>>,
        render: impl Fn(&Accounted) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, act) = (self.db.rules(), self.db.mint());
        let settle_floor: Option<Span> = settle_floor.into();
        self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let settle_floor = settle_floor.ok_or_else(without_execution)?;
            let (tx, machine) = hold_machine_of(&rules, tx, input.operation).await?;
            let (mut open, now, operation) = held(tx, input.operation).await?;
            let (operation, _) = operation.ok_or_else(no_operation)?;
            let common = operation.common();
            let attempt = common.attempts.iter().find(|one| one.id == input.attempt);
            let attempt = attempt.ok_or_else(|| Problem::not_found("No such attempt."))?;
            let read = facts(open.rows(), machine.id, input, attempt).await?;
            let read = read.ok_or_else(|| Problem::not_found("No such observation."))?;
            let facts = read.decide(attempt, input, settle_floor, now);
            accountable(&rules, &facts).map_err(not_accountable)?;
            let act = ActDraft::new(act, Action::ATTEMPT_ACCOUNTED)
                .on(input.operation)
                .on(input.attempt)
                .on(machine.id);
            let epoch = installation.epoch;
            let mut acting = self.acting(open, admitted, epoch, &act).await?;
            let accounting = NewAccounting {
                attempt: input.attempt,
                machine: machine.id,
                revision: machine.timeline.next(),
                start: input.start,
                end: input.end,
                facts: input.facts.clone(),
                by: acting.decided.by,
                epoch,
                act: act.id,
                at: acting.decided.at,
            };
            acting.rows().insert(&accounting).await?;
            let data = Data::Accounting {
                attempt: Some((input.operation, input.attempt)),
                start: input.start,
                end: input.end,
                facts: input.facts.clone(),
            };
            let entry = acting.entry(&data).about(common.plan);
            let (_, entry) = acting.append(machine.id, entry).await?;
            let rows = acting.rows();
            let operation = rows.read(input.operation).await?;
            let mut extras = rows.operation_extras(&[input.operation]).await?;
            let accounted = Accounted {
                operation: operation.ok_or(StoreError::Fault)?,
                extras: extras.remove(&input.operation).unwrap_or_default(),
                entry,
            };
            Ok(acting.settle(render(&accounted)))
        })
        .await
        .map_err(NotDone::refused)
    }
}

/// What the decision is compared with, as it was recorded.
struct Recorded {
    stopped_at: Option<DbTime>,
    first_read: Option<DbTime>,
    start: Observation,
    end: Observation,
}

/// None where an observation is not one of this machine's.
async fn facts<T: StoreReads>(
    rows: &mut T,
    machine: MachineId,
    input: &AccountingInput,
    attempt: &Attempt,
) -> Result<Option<Recorded>, StoreError> {
    let start = rows.read(input.start).await?;
    let end = rows.read(input.end).await?;
    let ours = |seen: &Observation| seen.started.machine == machine;
    let (Some(start), Some(end)) = (start.filter(ours), end.filter(ours)) else {
        return Ok(None);
    };
    let moved = rows
        .ownership_moved_after(attempt.operation, attempt.revision)
        .await?;
    let answered = attempt
        .response
        .filter(|response| response.class == ResponseClass::Transport)
        .map(|response| response.at);
    let first_read = rows
        .first_read_after(machine, attempt.transport_deadline)
        .await?;
    Ok(Some(Recorded {
        // Its owner's own word that it waits no more, or the loss of its ownership.
        stopped_at: answered.or(moved),
        first_read,
        start,
        end,
    }))
}

impl Recorded {
    fn decide<'a>(
        &'a self,
        attempt: &Attempt,
        input: &AccountingInput,
        settle_floor: Span,
        now: DbTime,
    ) -> AccountingFacts<'a> {
        AccountingFacts {
            transport_deadline: attempt.transport_deadline,
            stopped_at: self.stopped_at,
            first_read_after_deadline: self.first_read,
            settle_floor,
            start: &self.start,
            end: &self.end,
            explained: explained(&input.facts),
            accounted: attempt.accounted_at().is_some(),
            now,
        }
    }
}

/// Why a lost answer cannot be accounted for yet, in words.
pub(crate) fn not_accountable(refusal: NotAccountable) -> Problem {
    Problem::conflict(match refusal {
        NotAccountable::AlreadyAccounted => "The attempt is accounted for.",
        NotAccountable::ExecutorNotStopped => "The attempt's executor may still run.",
        NotAccountable::NotRecoveryObservations => "Both observations are recovery observations.",
        NotAccountable::StartTooEarly => {
            "The first observation began before the attempt's deadline or its executor's stop."
        }
        NotAccountable::EndTooEarly => {
            "The second observation began before the settle floor after the first had passed."
        }
        NotAccountable::SettleFloor => "The settle floor has not passed.",
        NotAccountable::Unread => "An observation read no configuration or no identity.",
        NotAccountable::Unexplained => {
            "The configuration's resource changed between the observations, unexplained."
        }
    })
}

//! The record of an answer, by the owner that sent the request.

use bronzeward_core::operation::attempt::{NodeWarnings, Response};
use bronzeward_core::operation::{AfterResponse, Operation, OperationState};
use bronzeward_core::timeline::Data;
use bronzeward_words::id::AttemptId;
use bronzeward_words::rules::{Rule, Rules as _};

use crate::operation::scene::{Owned, Refused, held, own_move};
use crate::ports::node::ApplyAnswer;
use crate::ports::store::{Insert, LockMode, OperationChange, ResponseRecord, Save};
use crate::timeline::Log;
use crate::tx::{Failure, Kind, transact};
use crate::world::{Db, World};

/// What is recorded of a node's reply.
#[derive(Clone, Debug)]
pub struct Heard {
    pub answer: ApplyAnswer,
    pub warnings: Option<NodeWarnings>,
}

impl From<ApplyAnswer> for Heard {
    fn from(answer: ApplyAnswer) -> Self {
        let warnings = None;
        Self { answer, warnings }
    }
}

/// Records the answer to the attempt under way and moves the operation by it. A superseded
/// owner's answer is refused: it stays unrecorded.
pub async fn record_response<W: World>(
    db: &Db<W>,
    owned: &Owned,
    id: AttemptId,
    heard: impl Into<Heard>,
) -> Result<OperationState, Failure<Refused>> {
    let Heard { answer, warnings } = heard.into();
    let rules = db.rules();
    let committed = transact(db.store(), Kind::Job, async |tx| {
        let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
        let (tx, machine) = tx.hold_machine(&rules, owned.machine).await?;
        let (mut open, at, operation) = held(tx, owned.operation).await?;
        let (Some(machine), Some(Operation::Sending(sending))) =
            (machine, operation.map(|(operation, _)| operation))
        else {
            return Err(Refused::NotOwner.into());
        };
        let common = &sending.common;
        let epoch = installation.epoch;
        let owns = common.fence.admits(&rules, &owned.fence, epoch).is_ok();
        let last = common.attempts.last().cloned();
        let attempt = last.filter(|last| last.id == id).ok_or(Refused::NotOwner)?;
        if !rules.holds(Rule::ResponseByOwner, owns) {
            return Err(Refused::NotOwner.into());
        }
        let response = Response {
            class: answer.class,
            code: answer.code.as_str(),
            revision: machine.timeline.next(),
            at,
        };
        let (to, cause) = match sending.respond(&rules, response) {
            AfterResponse::Verifying(_) => (OperationState::Verifying, None),
            AfterResponse::Rejected(_) => (OperationState::Rejected, None),
            AfterResponse::Unresolved(_, cause) => {
                (OperationState::Unresolved, Some(cause.as_str()))
            }
        };
        let (rule, from) = (Rule::ResponseByOwner, OperationState::Sending);
        let guard = own_move(&rules, rule, &owned.fence, epoch, from);
        let rows = open.rows();
        rows.save(owned.operation, &guard, OperationChange::to(to))
            .await?
            .or(Refused::NotOwner)?;
        rows.insert(&ResponseRecord::of(&attempt, &response, &owned.fence))
            .await?;
        let mut log = Log::owned(rows, owned, epoch, at);
        let data = Data::Response {
            operation: owned.operation,
            attempt: id,
            class: response.class,
            code: response.code,
            warnings: warnings.clone(),
        };
        log.append(&data).await?;
        log.append(&Data::OperationState {
            operation: owned.operation,
            from: Some(from),
            to,
            cause,
            observation: None,
            reason: None,
        })
        .await?;
        open.done(to)
    })
    .await?;
    Ok(committed.into_inner())
}

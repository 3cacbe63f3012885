//! Answers that reach another owner, come twice, or never.

use bronzeward_core::operation::attempt::ResponseClass;
use bronzeward_words::Purpose;

use super::{Sent, answer, judge, observe, sent, taken_over};
use crate::witness::stage::{Stage, Step};

/// The answer comes to a process whose row shows another start of its instance.
pub(super) fn answered_to_another(stage: &mut Stage) -> Step {
    let sent = sent(stage)?;
    of_another_start(stage, &sent)?;
    answer(stage, &sent, ResponseClass::Answered)
}

/// The row of an operation shows another start of its instance.
pub(super) fn of_another_start(stage: &mut Stage, sent: &Sent) -> Step {
    let other = sent.desk.db.process().owner;
    stage.alter(
        |tables| &mut tables.operation.operations,
        sent.owned.operation,
        |operation| {
            if let Some(fence) = &mut operation.row.fence {
                fence.owner = other;
            }
        },
    )
}

/// An operation whose row says that it still waits for an answer which is recorded.
pub(super) fn answered_again(stage: &mut Stage) -> Step {
    let sent = sent(stage)?;
    answer(stage, &sent, ResponseClass::Answered)?;
    stage.alter(
        |tables| &mut tables.operation.operations,
        sent.owned.operation,
        |operation| operation.row.state = "sending".to_owned(),
    )?;
    answer(stage, &sent, ResponseClass::Answered)
}

/// Nothing is known of the request, and the node shows what it was before.
pub(super) fn unanswered(stage: &mut Stage) -> Step {
    let mut sent = sent(stage)?;
    taken_over(stage, &mut sent)?;
    observe(stage, &sent, Purpose::Recovery)?;
    judge(stage, &sent)
}

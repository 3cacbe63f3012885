//! What a recovery-admin asks of a plan's operation: a takeover, an accounting.

use bronzeward_api::bodies::operation::{OperationEntry, ResolutionState};
use bronzeward_api::routes::{self, Endpoint};
use bronzeward_core::fence::Generation;
use bronzeward_core::problem::Problem;
use bronzeward_engine::operation::accounting::{Accounted, AccountingInput};
use bronzeward_engine::operation::takeover::TakenOver;
use bronzeward_engine::ports::store::{EntryRow, OperationExtras};
use bronzeward_engine::request::Rendered;
use bronzeward_engine::rows::OperationRow;
use bronzeward_engine::world::World;

use crate::call::Call;
use crate::handlers::{machine, operation, served};
use crate::reply::{Handled, Reply};

served! {
    TakeOverOperation => take_over,
    AccountAttempt => account,
    ResolveOperation => resolve,
}

/// The operation as the act left it, and the entry that the act wrote.
fn answered<E: Endpoint<Answer = OperationEntry>>(
    reply: Reply<E>,
    operation: &OperationRow,
    extras: &OperationExtras,
    entry: &EntryRow,
) -> Rendered {
    let both = operation::body(operation, extras).and_then(|operation| {
        Ok(OperationEntry {
            operation,
            entry: machine::entry(entry)?,
        })
    });
    let operation = operation.id;
    reply.at(routes::ReadOperation { operation }, both)
}

/// For the serving process's controller; 503 from a process without one.
async fn take_over<W: World>(
    mut call: Call<'_, W, routes::TakeOverOperation>,
) -> Handled<routes::TakeOverOperation> {
    let id = call.at.operation;
    let write = call.write().await?;
    let sent = &write.body;
    let seen = i64::try_from(sent.generation.value()).map(Generation);
    let seen = seen.map_err(|_| Problem::invalid_request("The generation is out of range."))?;
    let reply = call.reply();
    let answer = call
        .requests()
        .take_over_operation(
            &write.admitted,
            id,
            seen,
            sent.reason.as_str(),
            call.app.controller_lease,
            |taken: &TakenOver| answered(reply, &taken.operation, &taken.extras, &taken.entry),
        )
        .await?;
    Ok(call.answer(answer))
}

/// The decision that a lost answer's request can no longer land.
async fn account<W: World>(
    mut call: Call<'_, W, routes::AccountAttempt>,
) -> Handled<routes::AccountAttempt> {
    let (operation, attempt) = (call.at.operation, call.at.attempt);
    let write = call.write().await?;
    let sent = &write.body;
    let input = AccountingInput {
        operation,
        attempt,
        start: sent.start,
        end: sent.end,
        facts: sent.facts.0.clone(),
    };
    let reply = call.reply();
    let answer = call
        .requests()
        .account_attempt(
            &write.admitted,
            &input,
            call.app.served.settle_floor,
            |accounted: &Accounted| {
                answered(
                    reply,
                    &accounted.operation,
                    &accounted.extras,
                    &accounted.entry,
                )
            },
        )
        .await?;
    Ok(call.answer(answer))
}

/// Cancels an unresolved operation that never sent anything: the one end that a person decides.
async fn resolve<W: World>(
    mut call: Call<'_, W, routes::ResolveOperation>,
) -> Handled<routes::ResolveOperation> {
    let id = call.at.operation;
    let write = call.write().await?;
    let ResolutionState::Cancelled = write.body.to;
    let reason = write.body.reason.as_str();
    let reply = call.reply();
    let answer = call
        .requests()
        .resolve_operation(&write.admitted, id, reason, |resolved| {
            let none = OperationExtras::default();
            answered(reply, &resolved.operation, &none, &resolved.entry)
        })
        .await?;
    Ok(call.answer(answer))
}

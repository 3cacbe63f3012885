//! What stops a machine from being changed: a freeze, and writing the machine off.

use bronzeward_api::bodies::machine::{Decommission, FreezeFact as Wire};
use bronzeward_api::routes;
use bronzeward_engine::machine::freeze::FreezeFact;
use bronzeward_engine::world::World;

use super::wire;
use crate::call::Call;
use crate::handlers::served;
use crate::reply::Handled;

served! {
    FreezeMachine => freeze,
    UnfreezeMachine => unfreeze,
    DecommissionMachine => decommission,
}

fn body(answer: &FreezeFact) -> Wire {
    Wire {
        id: answer.fact.act.to_string(),
        machine: answer.fact.machine,
        by: wire::acting(answer.fact.by),
        at: wire::time(answer.fact.at),
        reason: answer.reason.clone(),
    }
}

async fn freeze<W: World>(
    mut call: Call<'_, W, routes::FreezeMachine>,
) -> Handled<routes::FreezeMachine> {
    let machine = call.at.machine;
    let write = call.write().await?;
    let reason = write.body.reason.as_ref().map(|text| text.as_str());
    let reply = call.reply();
    let answer = call
        .requests()
        .freeze_machine(&write.admitted, machine, reason, |fact| {
            reply.with(Ok(body(fact)))
        })
        .await?;
    Ok(call.answer(answer))
}

async fn unfreeze<W: World>(
    mut call: Call<'_, W, routes::UnfreezeMachine>,
) -> Handled<routes::UnfreezeMachine> {
    let machine = call.at.machine;
    let write = call.write().await?;
    let reason = write.body.reason.as_str();
    let reply = call.reply();
    let answer = call
        .requests()
        .unfreeze_machine(&write.admitted, machine, reason, |fact| {
            reply.with(Ok(body(fact)))
        })
        .await?;
    Ok(call.answer(answer))
}

async fn decommission<W: World>(
    mut call: Call<'_, W, routes::DecommissionMachine>,
) -> Handled<routes::DecommissionMachine> {
    let machine = call.at.machine;
    let write = call.write().await?;
    let reason = write.body.reason.as_str();
    let reply = call.reply();
    let answer = call
        .app
        .recoverer
        .decommission(
            &write.admitted,
            machine,
            write.body.replaced_by,
            reason,
            |done| {
                let body = Decommission {
                    machine: done.machine,
                    replaced_by: done.replaced_by,
                    draft: done.draft,
                    by: wire::acting(done.decided.by),
                    reason: done.reason.clone(),
                    act: done.decided.act,
                    at: wire::time(done.decided.at),
                };
                reply.with(Ok(body))
            },
        )
        .await?;
    Ok(call.answer(answer))
}

//! Approving and rejecting a decision, and pauses.

use bronzeward_api::bodies::observed as wire;
use bronzeward_api::routes::{self, Endpoint};
use bronzeward_core::principal::authority;
use bronzeward_engine::observed::PauseAsked;
use bronzeward_engine::world::World;
use bronzeward_observed::decision::Shown;
use bronzeward_words::Action;
use bronzeward_words::id::{DecisionId, ModuleSetId};

use super::item;
use crate::call::Call;
use crate::handlers::served;
use crate::reply::Handled;

served! {
    ApproveDecision => approve,
    RejectDecision => reject,
    PauseObservations => pause,
}

async fn approve<W: World>(
    call: Call<'_, W, routes::ApproveDecision>,
) -> Handled<routes::ApproveDecision> {
    judge(call.at.decision, true, call).await
}

async fn reject<W: World>(
    call: Call<'_, W, routes::RejectDecision>,
) -> Handled<routes::RejectDecision> {
    judge(call.at.decision, false, call).await
}

async fn judge<W: World, E>(id: DecisionId, approved: bool, mut call: Call<'_, W, E>) -> Handled<E>
where
    E: Endpoint<Request = wire::Shown, Answer = wire::Decision>,
{
    let (caller, body) = call.command().await?;
    let shown = Shown {
        // A malformed identifier is as unknown as one that nothing has.
        configuration: ModuleSetId::parse(&body.configuration).unwrap_or(ModuleSetId::from_bits(0)),
        material: body.material,
        revision: body.expected_revision,
    };
    let transactions = call.app.observed.transactions().await;
    let (judged, read) = transactions.judge(&caller, id, &shown, approved).await?;
    Ok(call.done(E::ROUTE.action, read, &item::decision(&judged)))
}

async fn pause<W: World>(
    mut call: Call<'_, W, routes::PauseObservations>,
) -> Handled<routes::PauseObservations> {
    let (mut caller, body) = call.command().await?;
    let act = match body.paused {
        true => Action::OBSERVATIONS_PAUSED,
        false => Action::OBSERVATIONS_RESUMED,
    };
    let (rules, who) = (call.app.db.rules(), &call.who);
    let role = authority::authorise(&rules, who.kind, &who.roles, act.roles, act.human_only);
    caller.actor.role = role.map_err(|forbidden| forbidden.problem())?;
    let asked = PauseAsked {
        expected_revision: body.expected_revision,
        paused: body.paused,
        action: body.action,
    };
    let transactions = call.app.observed.transactions().await;
    let (controls, read) = transactions.pause(&caller, &asked).await?;
    let controls = wire::Controls {
        control_revision: controls.control_revision,
        pause: item::pause(&controls.pause),
    };
    Ok(call.done(Some(act), read, &controls))
}

//! What people ask of hosts, apps and moves.

use bronzeward_api::bodies::instruction::Instruction;
use bronzeward_api::routes::{self, Endpoint};
use bronzeward_core::problem::Problem;
use bronzeward_engine::app::{AppWorld, Asked, MoveAsked, Recorded};
use bronzeward_engine::request::{Admitted, Refused, Rendered};
use bronzeward_words::apps::Cutover;

use super::bodies;
use crate::call::Call;
use crate::handlers::served;
use crate::reply::Handled;

served! {
    EnrolHost => enrol,
    ReportHostLost => report_lost,
    CreateApp => create,
    ChangeAppSettings => change_settings,
    RescueApp => rescue,
    ClearApp => clear,
    DeleteApp => delete,
    RequestMove => request_move,
    ApproveMove => approve,
    AbortMove => abort,
}

fn other() -> Refused {
    Problem::internal("The act recorded something else than its route answers.").into()
}

async fn answered<W: AppWorld, E: Endpoint + Sync>(
    call: &Call<'_, W, E>,
    admitted: &Admitted,
    asked: Asked<'_>,
    render: &(dyn Fn(Recorded) -> Rendered + Sync),
) -> Handled<E> {
    let (requests, deployment) = (call.requests(), call.app.apps.as_ref());
    let answer = requests.instruct(admitted, deployment, asked, render);
    Ok(call.answer(answer.await?))
}

async fn instructed<W: AppWorld, E: Endpoint<Answer = Instruction> + Sync>(
    call: &Call<'_, W, E>,
    admitted: &Admitted,
    asked: Asked<'_>,
) -> Handled<E> {
    let reply = call.reply();
    let render = |recorded| match recorded {
        Recorded::Instruction(it) => reply.with(Ok(bodies::instruction(*it))),
        _ => reply.with(Err(other())),
    };
    answered(call, admitted, asked, &render).await
}

async fn enrol<W: AppWorld>(
    mut call: Call<'_, W, routes::EnrolHost>,
) -> Handled<routes::EnrolHost> {
    let write = call.write().await?;
    let asked = Asked::Enrol {
        name: &write.body.name,
        region: &write.body.region,
        machine: write.body.machine,
    };
    let reply = call.reply();
    let render = |recorded| match recorded {
        Recorded::Host(it) => reply.at(routes::ReadHost { host: it.row.id }, Ok(bodies::host(*it))),
        _ => reply.with(Err(other())),
    };
    answered(&call, &write.admitted, asked, &render).await
}

async fn report_lost<W: AppWorld>(
    mut call: Call<'_, W, routes::ReportHostLost>,
) -> Handled<routes::ReportHostLost> {
    let write = call.write().await?;
    let asked = Asked::Lost(call.at.host, &write.body.stakes);
    instructed(&call, &write.admitted, asked).await
}

async fn create<W: AppWorld>(
    mut call: Call<'_, W, routes::CreateApp>,
) -> Handled<routes::CreateApp> {
    let write = call.write().await?;
    let asked = Asked::Create {
        name: &write.body.name,
        host: write.body.host,
        settings: &write.body.settings,
    };
    let reply = call.reply();
    let render = |recorded| match recorded {
        Recorded::App(it) => reply.at(routes::ReadApp { app: it.row.id }, Ok(bodies::app(*it))),
        _ => reply.with(Err(other())),
    };
    answered(&call, &write.admitted, asked, &render).await
}

async fn change_settings<W: AppWorld>(
    mut call: Call<'_, W, routes::ChangeAppSettings>,
) -> Handled<routes::ChangeAppSettings> {
    let write = call.write().await?;
    let asked = Asked::Settings(call.at.app, &write.body);
    let reply = call.reply();
    let render = |recorded| match recorded {
        Recorded::Settings(it) => reply.at(
            routes::ReadAppSettings {
                app: it.app,
                settings: it.id,
            },
            Ok(bodies::settings(*it)),
        ),
        _ => reply.with(Err(other())),
    };
    answered(&call, &write.admitted, asked, &render).await
}

async fn rescue<W: AppWorld>(
    mut call: Call<'_, W, routes::RescueApp>,
) -> Handled<routes::RescueApp> {
    let write = call.write().await?;
    let asked = Asked::Rescue(call.at.app, write.body.host);
    instructed(&call, &write.admitted, asked).await
}

async fn clear<W: AppWorld>(mut call: Call<'_, W, routes::ClearApp>) -> Handled<routes::ClearApp> {
    let write = call.write_nothing().await?;
    let asked = Asked::Clear(call.at.app);
    instructed(&call, &write.admitted, asked).await
}

async fn delete<W: AppWorld>(
    mut call: Call<'_, W, routes::DeleteApp>,
) -> Handled<routes::DeleteApp> {
    let write = call.write().await?;
    let asked = Asked::Delete(call.at.app, &write.body.name);
    instructed(&call, &write.admitted, asked).await
}

async fn request_move<W: AppWorld>(
    mut call: Call<'_, W, routes::RequestMove>,
) -> Handled<routes::RequestMove> {
    let write = call.write().await?;
    let asked = Asked::Move(MoveAsked {
        app: call.at.app,
        to: &write.body.to,
        cutover: write.body.cutover.unwrap_or(Cutover::Manual),
        window_s: write.body.window,
        roles: &call.who.roles,
    });
    let reply = call.reply();
    let render = |recorded| match recorded {
        Recorded::Move(it) => reply.at(routes::ReadMove { id: it.id }, Ok(bodies::moving(*it))),
        _ => reply.with(Err(other())),
    };
    answered(&call, &write.admitted, asked, &render).await
}

async fn approve<W: AppWorld>(
    mut call: Call<'_, W, routes::ApproveMove>,
) -> Handled<routes::ApproveMove> {
    let write = call.write().await?;
    let asked = Asked::Approve(call.at.id, &write.body.inputs);
    instructed(&call, &write.admitted, asked).await
}

async fn abort<W: AppWorld>(
    mut call: Call<'_, W, routes::AbortMove>,
) -> Handled<routes::AbortMove> {
    let write = call.write().await?;
    let asked = Asked::Abort(call.at.id, write.body.reason.as_str());
    instructed(&call, &write.admitted, asked).await
}

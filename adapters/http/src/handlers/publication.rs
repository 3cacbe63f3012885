//! The request to publish a draft.

use bronzeward_api::routes;
use bronzeward_core::problem::Problem;
use bronzeward_engine::ports::store::OperationExtras;
use bronzeward_engine::world::World;

use crate::call::Call;
use crate::handlers::{operation, served};
use crate::reply::Handled;

served! {
    PublishDraft => create,
}

async fn create<W: World>(
    mut call: Call<'_, W, routes::PublishDraft>,
) -> Handled<routes::PublishDraft> {
    let draft = call.at.draft;
    let write = call.write().await?;
    // A process without a provider runs no publish worker.
    if call.app.ingestion.is_none() {
        let words = "This process has no secret provider, and publishes nothing.";
        return Err(Problem::dependency_unavailable(words).into());
    }
    let reply = call.reply();
    let answer = call
        .requests()
        .publish_draft(&write.admitted, draft, write.if_match, |operation| {
            let body = operation::body(operation, &OperationExtras::default());
            reply.accepted(operation.id, body)
        })
        .await?;
    Ok(call.answer(answer))
}

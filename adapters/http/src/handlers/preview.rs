//! Previews of drafts.

use bronzeward_api::bodies::preview::{Preview, PreviewState};
use bronzeward_api::routes;
use bronzeward_core::problem::Problem;
use bronzeward_engine::ports::store::PreviewRow;
use bronzeward_engine::release::preview::{self, Progress};
use bronzeward_engine::request::Refused;
use bronzeward_engine::world::World;

use super::wire;
use crate::call::{Call, closing, missing};
use crate::handlers::served;
use crate::problem::{document, value};
use crate::reply::{Handled, ok};

served! {
    PreviewDraft => create,
    ReadPreview => read,
}

fn body(row: &PreviewRow, progress: &Progress) -> Result<Preview, Refused> {
    let (state, result, error) = match progress {
        Progress::Running => (PreviewState::Running, None, None),
        Progress::Succeeded(stored) => {
            let result = serde_json::from_value(value(stored))
                .map_err(|_| Problem::internal("A stored preview is not one."))?;
            (PreviewState::Succeeded, Some(result), None)
        }
        Progress::Failed(problem) => {
            let error = document(problem, row.id.to_string());
            (PreviewState::Failed, None, Some(error))
        }
    };
    Ok(Preview {
        id: row.id,
        draft: row.draft,
        draft_revision: wire::count(row.draft_revision.0),
        state,
        created_by: wire::acting(row.by),
        created_at: wire::time(row.at),
        deadline: wire::time(row.deadline),
        result,
        error,
    })
}

async fn create<W: World>(
    mut call: Call<'_, W, routes::PreviewDraft>,
) -> Handled<routes::PreviewDraft> {
    let write = call.write().await?;
    let Some(previewer) = &call.app.previewer else {
        let words = "This process has no secret provider, and compiles nothing.";
        return Err(Problem::dependency_unavailable(words).into());
    };
    let reply = call.reply();
    let answer = call
        .requests()
        .preview_draft(&write.admitted, call.at.draft, write.if_match, |row| {
            reply.at(
                routes::ReadPreview::new(row.id),
                body(row, &Progress::Running),
            )
        })
        .await?;
    // After a replay too: the process that was asked first may be gone.
    if let Ok(answered) = serde_json::from_str::<Preview>(&answer.rendered.body) {
        previewer.begin(answered.id);
    }
    Ok(call.answer(answer))
}

async fn read<W: World>(call: Call<'_, W, routes::ReadPreview>) -> Handled<routes::ReadPreview> {
    let (mut snapshot, _) = call.read().await?;
    let found = preview::read(&mut snapshot, call.at.preview).await;
    let (row, progress) = closing(snapshot, found).await?.ok_or_else(missing)?;
    Ok(ok(&body(&row, &progress)?))
}

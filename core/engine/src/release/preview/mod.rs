//! Previews: what a draft would change on each machine, found without publishing it.
//!
//! Nothing rests on a preview, so it has no owner and no lease. The process that was asked compiles
//! it, the first result counts, and one that gets none by its deadline has failed.

mod changes;

use std::sync::Arc;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::problem::{Member, Problem};
use bronzeward_core::release::BoundDraft;
use bronzeward_core::revision::Etag;
use bronzeward_core::time::Span;
use bronzeward_words::id::{DraftId, PreviewId};
use futures::lock::Mutex;

use super::request::publishable;
use super::{Stop, Worker, stop};
use crate::ports::Tasks;
use crate::ports::store::{
    Insert, LockMode, PreviewResultRow, PreviewRow, ResultOf, Snapshot, Store, StoreError,
    StoreReads,
};
use crate::principal::actor::standing_actor;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::tx::{Failure, Kind, transact};
use crate::world::World;

/// From a preview's request to its deadline.
const PATIENCE: Span = Span::seconds(600);

pub enum Progress {
    Running,
    Succeeded(Member),
    Failed(Problem),
}

impl<W: World> Requests<'_, W> {
    /// Records the request for a preview of a draft, at the revision that the request saw.
    pub async fn preview_draft(
        &self,
        admitted: &Admitted,
        draft: DraftId,
        if_match: Option<Etag>,
        render: impl Fn(&PreviewRow) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, id): (_, PreviewId) = (self.db.rules(), self.db.mint());
        let act = ActDraft::new(self.db.mint(), Action::PREVIEW_REQUESTED)
            .on(draft)
            .on(id);
        let outcome = self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let (tx, held) = tx.lock_draft(draft, LockMode::Share).await?;
            let held = held.ok_or_else(|| Problem::not_found("No such draft."))?;
            publishable(&rules, &held, if_match.as_ref())?;
            let open = standing_actor(&rules, tx, admitted).await?.open();
            let mut acting = self
                .acting(open, admitted, installation.epoch, &act)
                .await?;
            let row = PreviewRow {
                id,
                draft,
                draft_revision: held.etag.revision,
                by: acting.decided.by,
                at: acting.decided.at,
                deadline: acting.decided.at + PATIENCE,
            };
            acting.rows().insert(&row).await?;
            Ok(acting.settle(render(&row)))
        });
        outcome.await.map_err(NotDone::refused)
    }
}

pub async fn read<S: StoreReads>(
    rows: &mut S,
    id: PreviewId,
) -> Result<Option<(PreviewRow, Progress)>, StoreError> {
    let Some(row) = rows.read(id).await? else {
        return Ok(None);
    };
    let result = rows.read(ResultOf(id)).await?;
    let progress = match result.filter(|result| result.at <= row.deadline) {
        Some(result) if result.succeeded => Progress::Succeeded(result.body),
        Some(result) => {
            Progress::Failed(Problem::from_member(&result.body).ok_or(StoreError::Fault)?)
        }
        None if rows.clock().await? <= row.deadline => Progress::Running,
        None => Progress::Failed(Problem::dependency_unavailable(
            "The preview was not finished in time: its server has stopped or is busy. Ask again.",
        )),
    };
    Ok(Some((row, progress)))
}

/// Compiles the previews of a process one at a time, so that they leave room for publications.
pub struct Previewer<W: World> {
    worker: Arc<Worker<W>>,
    turn: Arc<Mutex<()>>,
}

impl<W: World> Previewer<W> {
    pub fn new(worker: Arc<Worker<W>>) -> Self {
        Self {
            worker,
            turn: Arc::default(),
        }
    }

    /// Compiles a preview beside the caller, unless it has ended when its turn comes.
    pub fn begin(&self, preview: PreviewId) {
        let (worker, turn) = (Arc::clone(&self.worker), Arc::clone(&self.turn));
        self.worker.tasks.spawn(async move {
            let _turn = turn.lock().await;
            if carry_out(&worker, preview).await.is_err() {
                tracing::warn!(event = "preview-left", %preview, "a preview was left without a result");
            }
        });
    }
}

async fn carry_out<W: World>(worker: &Worker<W>, preview: PreviewId) -> Result<(), Stop> {
    let store = worker.db.store();
    let mut rows = store.snapshot().await?;
    let found = read(&mut rows, preview).await;
    rows.close().await;
    let Some((row, Progress::Running)) = found? else {
        return Ok(());
    };
    let bound = BoundDraft {
        draft: row.draft,
        revision: row.draft_revision,
    };
    let (succeeded, body) = match changes::of_draft(worker, bound).await {
        Ok(changes) => (true, changes),
        Err(Stop::Refused(problem)) => (false, problem.to_member()),
        Err(Stop::Left(_)) => (false, crate::request::unreadable().problem.to_member()),
    };
    let at = worker.now().await?;
    let result = PreviewResultRow {
        preview,
        succeeded,
        body,
        at,
    };
    let written = transact::<_, _, (), _, _>(store, Kind::Job, async |tx| {
        let mut open = tx.open();
        open.rows().insert(&result).await?;
        open.done(())
    });
    match written.await {
        // The request was repeated at another process, which was faster.
        Ok(_) | Err(Failure::Unique(_)) => Ok(()),
        Err(failure) => Err(stop(&failure)),
    }
}

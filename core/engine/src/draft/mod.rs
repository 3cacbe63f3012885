//! Creating and discarding a draft.
//!
//! Its entries change in `draft/entry.rs` and in `ingestion/`.

pub mod entry;
pub mod renewals;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::revision::{Etag, Revision};
use bronzeward_words::id::{ClusterId, DraftId, OperationId};
use bronzeward_words::rules::{Rule, Rules};

use crate::ports::store::{
    Condition, DraftChange, EntriesOf, EntryOfDraft, Find, Guard, InsertWith, LockMode, NewDraft,
    OperationOf, Read, Save, Written,
};
use crate::principal::actor::held_actor;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests, Settled};
use crate::rows::{DraftRow, DraftStateRow};
use crate::world::World;

impl<W: World> Requests<'_, W> {
    /// Opens a draft of a cluster.
    pub async fn create_draft(
        &self,
        admitted: &Admitted,
        cluster: ClusterId,
        title: &str,
        render: impl Fn(&DraftRow, &[EntryOfDraft]) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let id: DraftId = self.db.mint();
        let act = self.db.mint();
        let etag = Etag::new(Revision::FIRST, self.db.mint_token());
        self.run(
            admitted,
            Some(LockMode::Share),
            async |mut tx, installation| {
                if tx.peek().read(cluster).await?.is_none() {
                    let problem = Problem::not_found("No such cluster.");
                    return Err(problem.naming("cluster", cluster).into());
                }
                let new = NewDraft {
                    id,
                    cluster,
                    title: title.to_owned(),
                    etag,
                    by: admitted.actor,
                    epoch: installation.epoch,
                };
                let rules = self.db.rules();
                let tx = held_actor(&rules, tx, admitted).await?;
                let (mut acts, at) = tx.open().lock_acts(&rules).await?;
                acts.rows().insert_with(&new, &at).await?;
                let rendered = render(
                    &DraftRow {
                        id,
                        cluster,
                        title: new.title,
                        state: DraftStateRow::Open,
                        etag,
                        created_by: admitted.actor.into(),
                        created_at: at,
                    },
                    &[],
                );
                Ok(Settled {
                    acts,
                    rendered,
                    act: ActDraft::new(act, Action::DRAFT_CREATED).on(id).on(cluster),
                })
            },
        )
        .await
        .map_err(NotDone::refused)
    }

    /// Discards an open draft at the revision the request saw.
    pub async fn discard_draft(
        &self,
        admitted: &Admitted,
        draft: DraftId,
        if_match: Option<Etag>,
        render: impl Fn(&DraftRow, &[EntryOfDraft]) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let act = self.db.mint();
        let rules = self.db.rules();
        let token = self.db.mint_token();
        self.run(
            admitted,
            Some(LockMode::Share),
            async |tx, _installation| {
                let (mut tx, row) = tx.lock_draft(draft, LockMode::Update).await?;
                let row = row.ok_or_else(|| Problem::not_found("No such draft."))?;
                let active = tx.peek().read(OperationOf::Draft(draft)).await?;
                editable(&rules, &row, active, if_match.as_ref())?;
                let mut open = held_actor(&rules, tx, admitted).await?.open();
                let guard = unmoved(&rules, &row);
                if open
                    .rows()
                    .save(draft, &guard, DraftChange::discard(token))
                    .await?
                    == Written::Stale
                {
                    return Err(moved().into());
                }
                let entries = open.rows().find(&EntriesOf(draft)).await?;
                let mut row = row.into_row();
                row.state = DraftStateRow::Discarded;
                row.etag = Etag::new(row.etag.revision.next(), token);
                let (acts, _) = open.lock_acts(&rules).await?;
                Ok(Settled {
                    acts,
                    rendered: render(&row, &entries),
                    act: ActDraft::new(act, Action::DRAFT_DISCARDED).on(draft),
                })
            },
        )
        .await
        .map_err(NotDone::refused)
    }
}

/// Whether a draft held FOR UPDATE accepts an edit of the revision the request saw: open,
/// no publication queued or running, and unmoved, in this order.
pub(crate) fn editable<R: Rules>(
    rules: &R,
    draft: &DraftRow,
    active: Option<OperationId>,
    if_match: Option<&Etag>,
) -> Result<(), Problem> {
    let open = match draft.state {
        DraftStateRow::Open => true,
        DraftStateRow::Published(_) | DraftStateRow::Discarded => false,
    };
    if !rules.holds(Rule::DraftOpen, open) {
        let problem = Problem::conflict("The draft is not open.").naming("draft", draft.id);
        return Err(match draft.state {
            DraftStateRow::Published(release) => problem.naming("release", release),
            DraftStateRow::Open | DraftStateRow::Discarded => problem,
        });
    }
    if !rules.holds(Rule::DraftNotPublishing, active.is_none()) {
        let problem = Problem::conflict("A publication of the draft is queued or running.");
        return Err(match active {
            Some(operation) => problem.naming("operation", operation),
            None => problem,
        });
    }
    let matches = if_match.is_some_and(|presented| draft.etag.matches(rules, presented));
    if rules.holds(Rule::SecondIfMatch, matches) {
        Ok(())
    } else {
        Err(moved())
    }
}

/// The guard of a draft's conditional write: still at the revision its lock showed.
pub(crate) fn unmoved<R: Rules>(rules: &R, draft: &DraftRow) -> Guard {
    Guard::new().when(
        rules,
        Rule::RevisionUnchanged,
        Condition::Revision(draft.etag.revision.0),
    )
}

/// 412: the record moved since the request's If-Match.
pub(crate) fn moved() -> Problem {
    Problem::new(ProblemCode::PreconditionFailed).say("If-Match is not the current ETag.")
}

//! Hands the assignment of a machine that is written off to the one that replaces it.
//!
//! It is proposed in a draft: only a publication moves a head.

use std::collections::BTreeSet;

use bronzeward_core::principal::Actor;
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::revision::{Etag, Revision};
use bronzeward_words::HeadKind;
use bronzeward_words::id::{AssignmentRevisionId, DraftId, MachineId, RevisionId};

use crate::ports::store::{
    Authorship, Decided, EntryKind, EntryOfDraft, HeadsNamed, NewAssignment, NewDraft, StoreError,
    StoreTx,
};
use crate::request::acting::Acting;
use crate::rows::MachineRow;
use crate::world::{Db, World};

/// The new machine, with what is minted for its draft.
pub(crate) struct Successor {
    machine: MachineId,
    draft: DraftId,
    etag: Etag,
    revision: AssignmentRevisionId,
}

impl Successor {
    pub fn new<W: World>(db: &Db<W>, machine: MachineId) -> Self {
        Self {
            machine,
            draft: db.mint(),
            etag: Etag::new(Revision::FIRST, db.mint_token()),
            revision: db.mint(),
        }
    }

    /// Whether it may replace `old`. `held` has its row, if it has one.
    pub fn check(&self, old: &MachineRow, held: &[MachineRow]) -> Result<(), Problem> {
        let problem = match held.iter().find(|row| row.id == self.machine) {
            None => Problem::not_found("No such machine."),
            Some(new)
                if new.id == old.id
                    || new.cluster != old.cluster
                    || new.scope == ScopeState::Retired =>
            {
                Problem::validation("successor").say(
                    "A machine is replaced by another one of its cluster that is not written off.",
                )
            }
            Some(_) => return Ok(()),
        };
        Err(problem.naming("replacedBy", self.machine))
    }

    /// Opens the draft, where `old` has an assignment. Both machines are held, so no publication
    /// moves their heads.
    pub async fn propose<T: StoreTx>(
        &self,
        acting: &mut Acting<T>,
        actor: Actor,
        old: &MachineRow,
    ) -> Result<Option<DraftId>, StoreError> {
        let Decided { by, epoch, at, .. } = acting.decided;
        let (rows, cluster, draft) = (acting.rows(), old.cluster, self.draft);
        let both = BTreeSet::from([old.id.to_string(), self.machine.to_string()]);
        let heads = rows
            .find(&HeadsNamed(cluster, HeadKind::Assignment, both))
            .await?;
        let head = |of: MachineId| heads.iter().find(|head| head.subject == of.as_str());
        let Some(RevisionId::Assignment(current)) = head(old.id).and_then(|head| head.revision)
        else {
            return Ok(None);
        };
        let current = rows.find(&BTreeSet::from([current])).await?.pop();
        let title = format!("{} replaces {}", self.machine, old.id);
        let opened = NewDraft {
            id: draft,
            cluster,
            title,
            etag: self.etag,
            by: actor,
            epoch,
        };
        rows.insert_with(&opened, &at).await?;
        let assignment = NewAssignment {
            id: self.revision,
            machine: self.machine,
            content: current.ok_or(StoreError::Fault)?.content,
            written: Authorship {
                cluster,
                draft,
                by,
                epoch,
                at,
            },
        };
        rows.insert(&assignment).await?;
        let entry = EntryOfDraft {
            kind: EntryKind::Assignment,
            subject: self.machine.to_string(),
            base: head(self.machine).map(|head| (head.id, head.etag.revision.0)),
            revision: Some(RevisionId::Assignment(self.revision)),
        };
        rows.set(draft, entry).await?;
        Ok(Some(draft))
    }
}

//! The transaction in which its owner pauses an ingestion, so that a person reviews it.

use bronzeward_core::ingestion::ClaimRefusal;
use bronzeward_core::operation::job::Event;
use bronzeward_core::problem::Problem;
use bronzeward_words::canonical::Digest;

use super::commit::{Owned, Run};
use super::ownership::{event, owned, running};
use crate::ports::provider::Ciphertext;
use crate::ports::store::{ClaimChange, OperationChange, Save, TimelineWrites};
use crate::tx::{Committed, Kind, transact};
use crate::world::{Db, World};

/// Which text a pause leaves for the reviewer.
#[derive(Clone, Copy)]
pub enum Pausing<'a> {
    /// This one, as its ciphertext and the digest of the envelope.
    Staged(&'a Ciphertext, Digest),
    /// The one that is staged already.
    Unchanged,
    /// That one too, since a mark was refused.
    Refused(&'a Problem),
}

impl Owned {
    /// Pauses the claim and ends its lease and its operation's: nobody owns either until a mark
    /// or a continuation takes them.
    pub async fn pause<W: World>(&self, db: &Db<W>, leaves: Pausing<'_>) -> Run<()> {
        let rules = db.rules();
        let generation = self.fence.generation;
        transact(db.store(), Kind::Job, async |tx| {
            let mut under = self.lock(&rules, tx).await?;
            let paused = under
                .claim
                .pause(&rules, &self.fence, under.current, under.now);
            let until = match paused {
                Ok(paused) => paused.common.lease_until,
                Err(refused) => return Err(refused.reason.into()),
            };
            let mut events = Vec::new();
            let guard = owned(&rules, &self.fence, under.current);
            let rows = under.open.rows();
            match leaves {
                Pausing::Staged(payload, digest) => {
                    rows.save(self.claim, &guard, ClaimChange::stage(payload, digest))
                        .await?
                        .or(ClaimRefusal::Ended)?;
                    events.push(Event::Staged);
                }
                Pausing::Unchanged => {}
                Pausing::Refused(problem) => events.push(Event::MarkRefused {
                    generation,
                    problem: problem.clone(),
                }),
            }
            events.push(Event::Paused { generation });
            rows.save(self.claim, &guard, ClaimChange::pause(until))
                .await?
                .or(ClaimRefusal::Ended)?;
            if let Some(operation) = self.operation {
                rows.save(
                    operation,
                    &running(),
                    OperationChange::own(&self.fence, until),
                )
                .await?
                .or(ClaimRefusal::Ended)?;
                for what in &events {
                    let entry = event(what, self.by(), under.current, None, under.now);
                    under.open.rows().append_event(operation, &entry).await?;
                }
            }
            under.open.done(())
        })
        .await
        .map(Committed::into_inner)
    }
}

//! A person's mark or continuation of a paused ingestion: what its request commits.
//!
//! The run that follows is in `ingestion/review.rs`.

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::fence::{Fence, Generation};
use bronzeward_core::ingestion::{Take, Timers};
use bronzeward_core::operation::job::Event;
use bronzeward_core::principal::By;
use bronzeward_core::problem::Problem;
use bronzeward_words::id::{ActId, IngestionId, OperationId};
use bronzeward_words::rules::Rule;

use super::ownership::{claim_conflict, claim_of, event, running, superseded};
use super::start::Issued;
use crate::ingestion::ownership::hold;
use crate::ports::store::{
    ClaimChange, Condition, Guard, LockMode, OperationChange, Read, Save, Snapshot, Store,
    TimelineWrites,
};
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests, Settled, unreadable};
use crate::tx::level::InstallationState;
use crate::tx::{Abort, ActsTx, Tx};
use crate::world::{RawTx, World};

/// What a reviewer asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reviewed {
    /// So many further places are secrets. Where they are is known to the run alone.
    Marked(usize),
    /// The text goes into the draft as it is shown.
    Continued,
}

impl Reviewed {
    const fn action(self) -> Action {
        match self {
            Self::Marked(_) => Action::INGESTION_MARKED,
            Self::Continued => Action::INGESTION_CONTINUED,
        }
    }

    const fn event(self, generation: Generation) -> Event {
        match self {
            Self::Marked(paths) => Event::Marked { generation, paths },
            Self::Continued => Event::Continued { generation },
        }
    }
}

/// The owner that a request makes of this process, in place of the generation it has seen.
struct Taker {
    seen: Generation,
    fence: Fence,
    timers: Timers,
}

impl<W: World> Requests<'_, W> {
    /// Takes a paused ingestion for this process. A second value only where this request took it.
    pub async fn take_paused(
        &self,
        admitted: &Admitted,
        ingestion: IngestionId,
        asked: Reviewed,
        timers: Timers,
        render: impl Fn(&Issued) -> Rendered + Clone + Send + Sync,
    ) -> Result<(Answer, Option<Issued>), Refused> {
        let (seen, operation) = self.seen(ingestion).await?;
        let process = self.db.process();
        let taker = Taker {
            seen,
            fence: Fence {
                owner: process.owner,
                generation: seen.next(),
                epoch: process.epoch.0,
            },
            timers,
        };
        let act = self.db.mint();
        let answer = self
            .run(admitted, Some(LockMode::Share), async |tx, installation| {
                let epoch = installation.epoch;
                let (acts, operation) = self
                    .take_in(admitted, ingestion, asked, &taker, act, tx, epoch)
                    .await?;
                let issued = Issued {
                    claim: ingestion,
                    operation,
                    fence: taker.fence.clone(),
                };
                Ok(Settled {
                    acts,
                    rendered: render(&issued),
                    act: ActDraft::new(act, asked.action())
                        .on(ingestion)
                        .on(operation),
                })
            })
            .await
            .map_err(NotDone::refused)?;
        let issued = operation.map(|operation| Issued {
            claim: ingestion,
            operation,
            fence: taker.fence,
        });
        let own = issued.filter(|_| !answer.replayed);
        Ok((answer, own))
    }

    /// The generation that the reviewer's request replaces, and the operation, which an
    /// ingestion keeps. An unknown ingestion is refused under the request's key.
    async fn seen(
        &self,
        ingestion: IngestionId,
    ) -> Result<(Generation, Option<OperationId>), Refused> {
        let snapshot = self.db.store().snapshot().await;
        let mut snapshot = snapshot.map_err(|_| unreadable())?;
        let found = snapshot.read(ingestion).await;
        snapshot.close().await;
        let found = found.map_err(|_| unreadable())?;
        let nothing = (Generation::FIRST, None);
        Ok(found.map_or(nothing, |(claim, operation)| {
            (claim.fence.generation, operation)
        }))
    }

    #[allow(clippy::too_many_arguments)]
    async fn take_in(
        &self,
        admitted: &Admitted,
        ingestion: IngestionId,
        asked: Reviewed,
        taker: &Taker,
        act: ActId,
        tx: Tx<RawTx<W>, InstallationState>,
        epoch: bronzeward_words::id::EpochId,
    ) -> Result<(ActsTx<RawTx<W>>, OperationId), Abort<Problem>> {
        let rules = self.db.rules();
        if !self.db.admits(epoch) {
            return Err(superseded().into());
        }
        let (tx, row, operation) = hold(tx, ingestion).await?;
        let (mut acts, at) = tx.open().lock_acts(&rules).await?;
        let take = Take {
            owner: taker.fence.owner.clone(),
            seen: taker.seen,
            current: epoch,
            now: at,
            lease: taker.timers.lease,
        };
        let continues = asked == Reviewed::Continued;
        let claim = claim_of(&row, operation)?.take_paused(&rules, &take, continues);
        let claim = match claim {
            Ok(claim) => claim.common,
            Err(refused) => return Err(claim_conflict(refused.reason).into()),
        };
        // A claim that pauses has an operation: a draft entry's is transient.
        let Some(operation) = operation else {
            let problem = Problem::conflict("The ingestion has no operation.");
            return Err(problem.into());
        };
        let seen = Condition::Generation(taker.seen);
        let guard = Guard::new()
            .when(
                &rules,
                Rule::ReviewNeedsPause,
                Condition::StateIn(vec!["paused"]),
            )
            .when(&rules, Rule::TakeoverGeneration, seen)
            .when(&rules, Rule::ClaimUnexpired, Condition::Unexpired);
        let (fence, until) = (&claim.fence, claim.lease_until);
        let rows = acts.rows();
        rows.save(
            ingestion,
            &guard,
            ClaimChange::take_paused(fence, until, claim.review),
        )
        .await?
        .or(Problem::conflict("The ingestion changed hands."))?;
        rows.save(operation, &running(), OperationChange::own(fence, until))
            .await?
            .or(Problem::conflict("The ingestion's operation has ended."))?;
        let by = By::Signed(admitted.actor.into());
        let entry = event(&asked.event(fence.generation), by, epoch, Some(act), at);
        acts.rows().append_event(operation, &entry).await?;
        Ok((acts, operation))
    }
}

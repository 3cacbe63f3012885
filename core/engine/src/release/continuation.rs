//! Letting a release go on after an operation of it had failed.
//!
//! One act lets every plan of the release go on that was approved before the failure.

use std::collections::BTreeSet;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::operation::preflight::{ContinueRefusal, continues};
use bronzeward_core::problem::Problem;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{OperationId, ReleaseId};

use crate::ports::store::{ContinuationReads, Insert, LockMode, NewContinuation, Read};
use crate::principal::actor::standing_actor;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::world::World;

impl<W: World> Requests<'_, W> {
    /// Lets a release go on after `failure`, the latest of it that failed. Another one that
    /// failed meanwhile is not passed over.
    pub async fn continue_release(
        &self,
        admitted: &Admitted,
        release: ReleaseId,
        failure: OperationId,
        reason: &str,
        render: impl Fn(&NewContinuation) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, act) = (self.db.rules(), self.db.mint());
        let of = BTreeSet::from([release]);
        let outcome = self.run(
            admitted,
            Some(LockMode::Share),
            async |mut tx, installation| {
                let latest = tx.peek().earlier_failures(&of).await?.remove(&release);
                let seen = match continues(latest, failure) {
                    Ok(seen) => seen,
                    Err(refusal) => {
                        let known = tx.peek().read(release).await?;
                        known.ok_or_else(|| Problem::not_found("No such release."))?;
                        return Err(refused(release, refusal).into());
                    }
                };
                let (tx, machine) = tx.hold_machine(&rules, seen.machine).await?;
                let machine = machine.ok_or_else(|| Problem::not_found("No such machine."))?;
                let tx = standing_actor(&rules, tx, admitted).await?;
                let mut open = tx.open();
                // Who let it go on meanwhile held the machine's row.
                let latest = open.rows().earlier_failures(&of).await?.remove(&release);
                continues(latest, failure).map_err(|refusal| refused(release, refusal))?;
                let act = ActDraft::new(act, Action::RELEASE_CONTINUED)
                    .on(release)
                    .on(failure)
                    .on(machine.id);
                let epoch = installation.epoch;
                let mut acting = self.acting(open, admitted, epoch, &act).await?;
                let new = NewContinuation {
                    release,
                    failure,
                    machine: machine.id,
                    revision: machine.timeline.next(),
                    by: acting.decided.by,
                    reason: reason.to_owned(),
                    epoch,
                    act: act.id,
                    at: acting.decided.at,
                };
                acting.rows().insert(&new).await?;
                let data = Data::Continuation {
                    release,
                    failure,
                    reason: new.reason.clone(),
                };
                acting.append(machine.id, acting.entry(&data)).await?;
                Ok(acting.settle(render(&new)))
            },
        );
        outcome.await.map_err(NotDone::refused)
    }
}

fn refused(release: ReleaseId, refusal: ContinueRefusal) -> Problem {
    let problem = match refusal {
        ContinueRefusal::NothingFailed => {
            Problem::conflict("No operation of the release failed: nothing waits for one.")
        }
        ContinueRefusal::AnotherFailed { latest } => {
            Problem::conflict("A later operation of the release failed; look at that one first.")
                .naming("operation", latest)
        }
        ContinueRefusal::AlreadyContinued => {
            Problem::conflict("The release goes on already after this operation.")
        }
    };
    problem.naming("release", release)
}

//! Closing the app: the program ends, its last writes are stored, and the custody is told.

use bronzeward_apps::Unchanged;
use bronzeward_apps::ports::Fault;
use bronzeward_custody::{Custody, Move, StopProof, Unstored, Way};
use bronzeward_words::apps::{AppAlert, CustodyKind};
use bronzeward_words::rules::{Rule, Rules};

use super::{Ended, Tenure};
use crate::ports::HostWorld;
use crate::race::first_of;

enum Closing {
    /// The custody is read again.
    GoesOn,
    /// What is left is for the keeper, and the disk has every write.
    Over,
}

impl<W: HostWorld> Tenure<'_, W> {
    pub(super) async fn close(&self, ended: &Ended) {
        if let Ended::Failed { tries, say } = ended {
            tracing::error!(app = %self.place.app, tenure = self.number, tries, "{say}");
        }
        while !self.keeper.agent.is_lost() {
            match self.close_further(ended).await {
                Ok(Closing::Over) => return,
                Ok(Closing::GoesOn) => {}
                Err(fault) => {
                    self.keeper.warn(&fault);
                    self.sleep(self.timing().poll).await;
                }
            }
        }
    }

    async fn close_further(&self, ended: &Ended) -> Result<Closing, Fault> {
        use CustodyKind::{Arriving, Deleting, Moving, Retreating, Serving, Stopping};
        let custody = self.keeper.read().await?;
        if custody.own_tenure(self.number).is_err() {
            return Ok(Closing::Over);
        }
        let at_trial = self.trial_in(&custody).is_some();
        // Else its trial was confirmed by a write whose answer was lost.
        let as_it_failed = at_trial || (self.is_home(&custody) && self.state().trial.is_none());
        match (custody.kind, &custody.moving, ended) {
            (Stopping, Some(moving), _) => self.hand_over(moving).await,
            (Retreating, Some(moving), _) => self.hand_back(moving).await,
            (Arriving, Some(moving), Ended::Failed { say, .. }) => {
                self.keeper
                    .change(|now, with| now.retreat(with, moving.id, say))
                    .await?;
                Ok(Closing::GoesOn)
            }
            (Deleting, ..) if self.state().installed => {
                // So that what is parked has the last writes, where that is possible.
                let _ = self.flush().await;
                Ok(Closing::Over)
            }
            (_, _, Ended::Failed { tries, say }) if as_it_failed && !self.state().given_up => {
                let host = self.stay.host;
                match self
                    .keeper
                    .change(|now, with| now.give_up(with, host, *tries, say))
                    .await
                {
                    Ok(_) | Err(Unchanged::Refused(_)) => self.state().given_up = true,
                    Err(unchanged) => return Err(unchanged.into()),
                }
                Ok(Closing::GoesOn)
            }
            (Serving | Moving, ..) if self.state().installed => self.close_in_place(&custody).await,
            _ => Ok(Closing::Over),
        }
    }

    async fn flush(&self) -> Result<(), Fault> {
        self.capture().await?;
        self.send_changes().await?;
        self.renew_archive(true).await
    }

    async fn prove(&self) -> Result<StopProof, Fault> {
        let rules = self.ports().rules;
        let proved = async {
            let seen = self.keeper.stop(self.place, Some(self.database())).await?;
            self.open().await?;
            if !self.state().flushed && rules.adds(Rule::StoredBeforeClosed) {
                self.flush().await?;
                self.state().flushed = true;
            }
            let proof = {
                let state = self.state();
                let unstored = Unstored {
                    changes: state.changes.len(),
                    folder: state.unsent_archive.is_some() || !state.flushed,
                };
                StopProof::take(&rules, seen, unstored, Some(state.position))
            };
            let proof = proof.map_err(|not| Fault::Away(not.to_string()))?;
            Ok(self.leave(proof).await)
        };
        let proved: Result<_, Fault> = proved.await;
        let say = proved.as_ref().err().map(Fault::to_string);
        self.keeper.trouble(AppAlert::StopNotProved, say);
        proved
    }

    /// Closed, it can begin anew from its stored copy without a loss, also after a power cut.
    async fn close_in_place(&self, custody: &Custody) -> Result<Closing, Fault> {
        let proof = match self.prove().await {
            Ok(proof) => proof,
            // Waiting would not end, or would keep an app off that is to run. Its disk serves.
            Err(Fault::Unfit(_)) => return Ok(Closing::Over),
            Err(_) if custody.failed.is_none() && !self.keeper.agent.is_ending() => {
                return Ok(Closing::Over);
            }
            Err(fault) => return Err(fault),
        };
        self.keeper
            .change(|now, with| now.close(with, self.number, &proof))
            .await?;
        Ok(Closing::Over)
    }

    async fn hand_over(&self, moving: &Move) -> Result<Closing, Fault> {
        if moving.is_overdue(self.now()) {
            self.keeper.change(|now, with| now.time_out(with)).await?;
            return Ok(Closing::GoesOn);
        }
        let handing = async {
            let (proof, of) = (self.prove().await?, (moving.id, self.number));
            let list = self.packing_list(moving, Way::There).await?;
            self.keeper
                .change(|now, with| now.hand_over(with, of, &proof, list.as_ref()))
                .await?;
            Ok(Closing::Over)
        };
        let deadline = async {
            while !moving.is_overdue(self.now()) {
                self.sleep(self.timing().poll).await;
            }
            Ok(Closing::GoesOn)
        };
        first_of([Box::pin(handing), Box::pin(deadline)]).await
    }

    async fn hand_back(&self, moving: &Move) -> Result<Closing, Fault> {
        let (proof, list) = if self.has_nothing_to_give() {
            (self.keeper.prove_stopped(self.place).await?, None)
        } else if self.state().installed {
            (
                self.prove().await?,
                self.packing_list(moving, Way::Back).await?,
            )
        } else {
            // The next tenure takes up what there is, and closes that.
            return Ok(Closing::Over);
        };
        let of = (moving.id, Some(self.number));
        self.keeper
            .change(|now, with| now.hand_back(with, of, &proof, list.as_ref()))
            .await?;
        Ok(Closing::Over)
    }
}

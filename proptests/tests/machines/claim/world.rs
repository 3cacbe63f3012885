//! Each command carried out by `core`, beside what the model expects of it.

use bronzeward_core::fence::{Fence, Generation};
use bronzeward_core::ingestion::{AnyClaim, ClaimRefusal, NextStep, Take, TakenOver};
use bronzeward_core::refused::Refused;
use bronzeward_core::time::Span;
use bronzeward_words::Review;
use bronzeward_words::rules::Rules;

use super::{Asked, Command, LEASE, Stage, World, that_hold};
use crate::check::{Held, ensure, same};
use crate::furniture::{at, epoch, owner};

/// A refusal must be one that the model has, and an act passes where it has none.
fn agree<T>(
    what: &str,
    code: Result<T, Refused<AnyClaim, ClaimRefusal>>,
    reasons: &[ClaimRefusal],
) -> Result<Option<T>, String> {
    match code {
        Ok(done) if reasons.is_empty() => Ok(Some(done)),
        Err(refused) if reasons.contains(&refused.reason) => Ok(None),
        Ok(_) => Err(format!("{what} passed, against {reasons:?}")),
        Err(refused) => Err(format!(
            "{what}: {:?} is none of {reasons:?}",
            refused.reason
        )),
    }
}

impl<R: Rules> World<R> {
    fn token(&self, ago: usize) -> Fence {
        let at = self.tokens.len().saturating_sub(1 + ago);
        self.tokens[at].clone()
    }

    fn take(&self, fresh: bool) -> Take {
        let generation = self.model.issued;
        Take {
            // Two processes by turns, so that an owner's string comes back.
            owner: owner((generation as u128) % 2),
            seen: Generation(if fresh { generation } else { generation - 1 }),
            current: epoch(self.epoch),
            now: at(self.now),
            lease: Span::seconds(LEASE),
        }
    }

    fn issued(&mut self, row: AnyClaim) {
        self.tokens.push(row.common().fence.clone());
        self.row = row;
    }

    pub(super) fn act(&mut self, command: Command) -> Held {
        match command {
            Command::Wait(seconds) => self.now += seconds,
            Command::Enter => self.epoch += 1,
            Command::Extend(ago) => self.extend(ago)?,
            Command::Store(ago) if self.model.encrypted => self.store(ago)?,
            Command::Store(_) => {}
            Command::Finish(ago) => self.finish(ago)?,
            Command::Refuse(ago) => self.refuse(ago)?,
            Command::TakeOver(fresh) => self.take_over(fresh)?,
            Command::Mark(fresh) => self.mark(fresh, false)?,
            Command::Continue(fresh) => self.mark(fresh, true)?,
            Command::Abandon => self.abandon()?,
            Command::Sweep => self.sweep()?,
        }
        Ok(())
    }

    fn extend(&mut self, ago: usize) -> Held {
        let (token, now, current) = (self.token(ago), at(self.now), epoch(self.epoch));
        let against = self.against(&token);
        let lease = Span::seconds(LEASE);
        let code = self
            .row
            .clone()
            .extend(&self.rules, &token, current, now, lease);
        if let Some(row) = agree("an extension", code, &against)? {
            self.row = row;
            self.model.lease_until = self.now + self.model.lease;
        }
        Ok(())
    }

    fn against(&self, token: &Fence) -> Vec<ClaimRefusal> {
        let held = &self.row.common().fence;
        self.model.against_owner(held, token, self.now, self.epoch)
    }

    fn store(&mut self, ago: usize) -> Held {
        let (token, now, current) = (self.token(ago), at(self.now), epoch(self.epoch));
        let against = self.against(&token);
        let code = self
            .row
            .clone()
            .store_payload(&self.rules, &token, current, now);
        if let Some(row) = agree("an envelope", code, &against)? {
            self.row = row;
            self.model.envelope = true;
        }
        Ok(())
    }

    fn finish(&mut self, ago: usize) -> Held {
        let (token, now, current) = (self.token(ago), at(self.now), epoch(self.epoch));
        let against = self.against(&token);
        let pending = self.model.review == Asked::Pending;
        let pauses = self.row.common().next_step(&self.rules) == NextStep::Pause;
        same("whether it pauses", pauses, pending)?;
        let row = self.row.clone();
        if pauses {
            let code = row.pause(&self.rules, &token, current, now);
            if let Some(row) = agree("a pause", code, &against)? {
                self.row = AnyClaim::Paused(row);
                self.model.stage = Stage::Waiting;
                self.model.lease_until = self.now;
                self.model.envelope = true;
            }
        } else {
            let code = row.release(&self.rules, &token, current, now);
            if let Some(row) = agree("a release", code, &against)? {
                self.row = AnyClaim::Released(row);
                self.model.end(true);
            }
        }
        Ok(())
    }

    fn refuse(&mut self, ago: usize) -> Held {
        let (token, now, current) = (self.token(ago), at(self.now), epoch(self.epoch));
        let against = self.against(&token);
        let code = self.row.clone().refuse(&self.rules, &token, current, now);
        if let Some(row) = agree("a refusal", code, &against)? {
            self.row = AnyClaim::Abandoned(row);
            self.model.end(false);
        }
        Ok(())
    }

    fn take_over(&mut self, fresh: bool) -> Held {
        let take = self.take(fresh);
        let against = self
            .model
            .against_takeover(take.seen.0, self.now, self.epoch);
        let code = self.row.clone().take_over(&self.rules, &take);
        match agree("a takeover", code, &against)? {
            None => {}
            Some(TakenOver::Abandoned(row)) => {
                ensure(!self.model.envelope, "an envelope was thrown away")?;
                self.row = AnyClaim::Abandoned(row);
                self.model.end(false);
            }
            Some(TakenOver::Resumed { claim, pauses }) => {
                ensure(self.model.envelope, "nothing is there to resume")?;
                let pending = self.model.review == Asked::Pending;
                same("whether it pauses", pauses, pending)?;
                self.issued(AnyClaim::Resumed(claim));
                self.model.issue(self.now, true);
            }
        }
        Ok(())
    }

    fn mark(&mut self, fresh: bool, continues: bool) -> Held {
        let take = self.take(fresh);
        let against = self.model.against_mark(take.seen.0, self.now, self.epoch);
        // Every other state has no such transition.
        let AnyClaim::Paused(claim) = self.row.clone() else {
            return Ok(());
        };
        let code = claim.take(&self.rules, &take, continues);
        if let Some(claim) = agree("a mark", code, &against)? {
            self.issued(AnyClaim::Held(claim));
            self.model.issue(self.now, false);
            if continues {
                self.model.review = Asked::Done;
            }
        }
        Ok(())
    }

    fn abandon(&mut self) -> Held {
        let ended = matches!(self.model.stage, Stage::Ended { .. });
        let against = that_hold([(ended || self.model.over(self.now), ClaimRefusal::Ended)]);
        let code = self.row.clone().abandon(&self.rules, at(self.now), true);
        if let Some(row) = agree("an abandonment", code, &against)? {
            self.row = AnyClaim::Abandoned(row);
            self.model.end(false);
        }
        Ok(())
    }

    fn sweep(&mut self) -> Held {
        let due = self.model.over(self.now);
        same("whether it is due", self.row.is_due(at(self.now)), due)?;
        if due {
            let code = self.row.clone().abandon(&self.rules, at(self.now), false);
            if let Some(row) = agree("a sweep", code, &[])? {
                self.row = AnyClaim::Abandoned(row);
            }
            self.model.end(false);
        }
        Ok(())
    }

    pub(super) fn compare(&self) -> Held {
        let (row, model) = (self.row.common(), &self.model);
        let reads = self.row.reads_as(&self.rules, at(self.now));
        same("how it reads", reads, model.reads_as(self.now))?;
        same("its generation", row.fence.generation.0, model.issued)?;
        same("its lease", row.lease_until, at(model.lease_until))?;
        same("its envelope", row.has_payload, model.envelope)?;
        let review = match model.review {
            Asked::No => None,
            Asked::Pending => Some(Review::Pending),
            Asked::Done => Some(Review::Continued),
        };
        same("its review", row.review, review)
    }
}

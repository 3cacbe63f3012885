//! The commands that decide an operation whose request is over.

use bronzeward_core::fence::Generation;
use bronzeward_core::operation::classify::{Cancellation, Classification, Evidence, classify};
use bronzeward_core::operation::{Operation, OperationState, Takeover, Taker};
use bronzeward_words::rules::Rules;

use super::World;
use super::model::{LEASE, Outcome};
use crate::check::{Held, ensure, same};
use crate::furniture::{accounting, at, epoch, owner};

impl<R: Rules> World<R> {
    pub(super) fn take_over(&mut self, pass: bool, fresh: bool) -> Held {
        let seen = self.model.generation - i64::from(!fresh);
        let revision = self.entry();
        let takeover = Takeover {
            // Two controllers by turns, so that an owner's string comes back.
            owner: owner(self.model.generation as u128 % 2),
            seen: Generation(seen),
            epoch: epoch(1),
            taker: match pass {
                true => Taker::Pass { now: at(self.now) },
                false => Taker::Decision,
            },
            lease_until: at(self.now + LEASE),
            revision,
        };
        let against = self.model.against_takeover(seen, pass.then_some(self.now));
        match self.row.clone().take_over(&self.rules, takeover) {
            Ok(unresolved) => {
                same("what speaks against a takeover", Vec::new(), against)?;
                self.tokens.push(unresolved.common.fence.clone());
                self.row = Operation::Unresolved(unresolved);
                self.model.taken(self.now, revision.0);
            }
            Err(refused) => ensure(
                against.contains(&refused.reason),
                &format!("a takeover: {:?} is none of {against:?}", refused.reason),
            )?,
        }
        Ok(())
    }

    pub(super) fn classify(&mut self) -> Held {
        let common = self.row.common();
        let code = classify(
            &self.rules,
            &Evidence {
                binding: &self.binding,
                before: None,
                attempts: &common.attempts,
                observations: &self.recorded,
                since: common.since,
                authorised: self.model.authorised(self.now),
                authority_gone: !self.model.authorised(self.now),
                gate_open: !self.scope.frozen,
                now: at(self.now),
            },
        );
        let asked = matches!(self.row, Operation::Verifying(_) | Operation::Unresolved(_));
        if !asked {
            return Ok(());
        }
        let outcome = match code {
            Classification::Completed(_) => Outcome::Completed,
            Classification::Staged(_) => unreachable!("the plan stages nothing"),
            Classification::Rejected(_) => Outcome::Rejected,
            Classification::Failed(_) => Outcome::Failed,
            Classification::SafeToRetry(_) => Outcome::SafeToRetry,
            Classification::Cancelled(_) => Outcome::Cancelled,
            Classification::Unresolved(_) => Outcome::Unresolved,
        };
        same("a classification", outcome, self.model.outcome(self.now))?;
        let revision = self.entry();
        let (row, to) = match (self.row.clone(), code) {
            (Operation::Verifying(it), Classification::Completed(proof)) => (
                Operation::Completed(it.complete(proof, revision)),
                OperationState::Completed,
            ),
            (Operation::Verifying(it), Classification::Failed(proof)) => (
                Operation::Failed(it.fail(proof, revision)),
                OperationState::Failed,
            ),
            (Operation::Unresolved(it), Classification::Completed(proof)) => (
                Operation::Completed(it.complete(proof, revision)),
                OperationState::Completed,
            ),
            (Operation::Unresolved(it), Classification::Failed(proof)) => (
                Operation::Failed(it.fail(proof, revision)),
                OperationState::Failed,
            ),
            (Operation::Unresolved(it), Classification::Rejected(proof)) => (
                Operation::Rejected(it.reject(proof, revision)),
                OperationState::Rejected,
            ),
            (Operation::Unresolved(it), Classification::Cancelled(proof)) => (
                Operation::Cancelled(it.cancel(proof, revision)),
                OperationState::Cancelled,
            ),
            (Operation::Unresolved(it), Classification::SafeToRetry(proof)) => {
                self.row = Operation::Unresolved(it.classify(proof, revision));
                self.model.safe = Some((revision.0, self.model.generation));
                self.model.latest = revision.0;
                return Ok(());
            }
            _ => return Ok(()),
        };
        self.row = row;
        self.model.moves(to, revision.0);
        Ok(())
    }

    pub(super) fn give_up(&mut self) -> Held {
        let Operation::Verifying(verifying) = self.row.clone() else {
            return Ok(());
        };
        let revision = self.entry();
        let code = verifying.give_up(at(self.now), revision);
        let passed = self
            .model
            .deadline()
            .is_some_and(|deadline| self.now >= deadline);
        same("whether it is given up", code.is_ok(), passed)?;
        if let Ok((unresolved, _)) = code {
            self.row = Operation::Unresolved(unresolved);
            self.model.moves(OperationState::Unresolved, revision.0);
        }
        Ok(())
    }

    /// The first lost answer of an unresolved operation, whose executor has stopped.
    pub(super) fn account(&mut self) {
        let open = self
            .model
            .sent
            .iter()
            .position(|sent| sent.accounted.is_none());
        let (Operation::Unresolved(unresolved), Some(open)) = (self.row.clone(), open) else {
            return;
        };
        let revision = self.entry();
        let mut common = unresolved.common;
        common.attempts[open].accounting = Some(accounting(revision, self.now));
        self.row = Operation::from_row(common, OperationState::Unresolved, unresolved.classified);
        self.model.sent[open].accounted = Some(revision.0);
    }

    pub(super) fn resolve(&mut self) -> Held {
        let Operation::Unresolved(unresolved) = self.row.clone() else {
            return Ok(());
        };
        let proof = Cancellation::by_decision(&self.rules, &unresolved.common.attempts);
        let may = self.model.sent.is_empty();
        same("whether it may be resolved", proof.is_some(), may)?;
        if let Some(proof) = proof {
            let revision = self.entry();
            self.row = Operation::Cancelled(unresolved.cancel(proof, revision));
            self.model.moves(OperationState::Cancelled, revision.0);
        }
        Ok(())
    }
}

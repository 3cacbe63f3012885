//! A person approves or rejects a decision exactly as it was shown.

use std::collections::BTreeSet;

use bronzeward_words::SelfApprovalReason;
use bronzeward_words::id::{ModuleSetId, PrincipalId};
use bronzeward_words::observed::{Conflict, DecisionState, Mode};
use bronzeward_words::rules::{Rule, Rules};

use super::{Approval, Facts, Record};

/// What the person saw.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shown {
    pub configuration: ModuleSetId,
    pub material: String,
    pub revision: i64,
}

fn conflicts(checks: impl IntoIterator<Item = (bool, Conflict)>) -> Result<(), BTreeSet<Conflict>> {
    let failed = checks.into_iter().filter(|(holds, _)| !holds);
    let failed: BTreeSet<Conflict> = failed.map(|(_, conflict)| conflict).collect();
    if failed.is_empty() {
        Ok(())
    } else {
        Err(failed)
    }
}

impl Record {
    fn as_shown(&self, shown: &Shown) -> [(bool, Conflict); 3] {
        let decision = &self.decision;
        [
            (shown.revision == decision.revision, Conflict::Revision),
            (
                shown.configuration == decision.terms.configuration,
                Conflict::Configuration,
            ),
            (shown.material == decision.material, Conflict::Material),
        ]
    }

    /// `same_finality` is whether the end of a run would be read now as under the modules that
    /// the person saw.
    pub fn approve(
        self,
        rules: &impl Rules,
        facts: &Facts,
        (shown, same_finality): (&Shown, bool),
        (by, self_approval): (PrincipalId, Vec<SelfApprovalReason>),
    ) -> Result<Self, BTreeSet<Conflict>> {
        let decision = &self.decision;
        let sight = facts.sight.as_ref();
        let anew = [
            (
                sight.is_none_or(|sight| sight.configuration == shown.configuration),
                Conflict::Configuration,
            ),
            (
                sight.is_none() || facts.terms_stand(rules, decision),
                Conflict::Material,
            ),
            (same_finality, Conflict::Finality),
        ];
        let exact = self.as_shown(shown).into_iter().chain(anew);
        let exact = exact.map(|(holds, why)| (rules.holds(Rule::MaterialAsApproved, holds), why));
        let waits = decision.state == DecisionState::AwaitingApproval && !decision.archived;
        let mode = facts.effective_mode(rules, decision.terms.mode);
        conflicts(exact.chain([
            (waits, Conflict::State),
            (facts.difference().is_some(), Conflict::Evidence),
            (!facts.is_paused(rules), Conflict::Paused),
            (mode != Mode::Observe, Conflict::Ceiling),
            (facts.is_defined(), Conflict::Definition),
        ]))?;
        let mut next = self.moved(DecisionState::Approved);
        next.decision.approval = Approval::Person {
            by,
            at: facts.now,
            epoch: facts.epoch,
            self_approval,
        };
        Ok(next)
    }

    /// It takes no evidence: a rejection only removes authority.
    pub fn reject(self, shown: &Shown) -> Result<Self, BTreeSet<Conflict>> {
        use DecisionState::{Approved, AwaitingApproval, Rejected};
        let decision = &self.decision;
        let waits = matches!(decision.state, AwaitingApproval | Approved) && !decision.archived;
        let checks = self.as_shown(shown).into_iter();
        conflicts(checks.chain([(waits, Conflict::State)]))?;
        let mut next = self.moved(Rejected);
        if next.decision.approval != Approval::None {
            next.decision.approval = Approval::Invalidated;
        }
        Ok(next)
    }
}

//! What a decision rests on at one moment, and what of it keeps the decision from going on.

use std::collections::BTreeSet;

use bronzeward_core::time::DbTime;
use bronzeward_words::id::{EpochId, ModuleSetId};
use bronzeward_words::observed::{DecisionState, Hold, Mode, RunCheck, VertexStatus};
use bronzeward_words::rules::{Rule, Rules};

use super::{Approval, Decision, Record, Terms};
use crate::collection::{Collection, Source};
use crate::compare::Finding;
use crate::modules::ModuleSet;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pause {
    pub workspace: bool,
    pub actions: BTreeSet<String>,
}

impl Pause {
    pub fn covers(&self, action: &str) -> bool {
        self.workspace || self.actions.contains(action)
    }
}

/// What an action sees of a vertex now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sight {
    pub status: VertexStatus,
    pub source: Option<Source>,
    pub configuration: ModuleSetId,
    pub authority_epoch: i64,
    /// The action has a trigger.
    pub triggers: bool,
    /// Where it also sees a difference.
    pub terms: Option<Terms>,
}

impl Sight {
    pub fn of(
        rules: &impl Rules,
        (configuration, modules): (ModuleSetId, &ModuleSet),
        action: &str,
        collection: &Collection,
        finding: &Finding,
    ) -> Self {
        let authority_epoch = rules.when(Rule::AuthorityEpoch, collection.authority_epoch);
        let authority_epoch = authority_epoch.unwrap_or_default();
        let trigger = modules.subscribers.get(action);
        let trigger = trigger.and_then(|subscriber| subscriber.trigger.as_ref());
        let terms = || {
            let trigger = trigger.filter(|_| finding.status == VertexStatus::Difference)?;
            let producer = modules.producers.get(&collection.producer)?;
            let ender = modules.producers.get(&trigger.finality.producer)?;
            Some(Terms {
                configuration,
                action: action.to_owned(),
                subject: finding.subject.clone()?,
                producer: collection.producer.clone(),
                collection: collection.name.clone(),
                key: finding.keys.first()?.clone(),
                scope: producer.recipe.scope.clone(),
                comparisons: finding.comparisons.clone(),
                recipe: producer.recipe_hash.clone(),
                finality: trigger.finality.clone(),
                finality_recipe: ender.recipe_hash.clone(),
                authority_epoch,
                mode: trigger.mode,
            })
        };
        Self {
            status: finding.status,
            source: finding.source.clone(),
            configuration,
            authority_epoch,
            triggers: trigger.is_some(),
            terms: terms(),
        }
    }
}

/// All of one snapshot, or read under the locks of one transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Facts {
    pub now: DbTime,
    pub epoch: EpochId,
    /// None where the action or the vertex is gone.
    pub sight: Option<Sight>,
    pub ceiling: Mode,
    pub paused: bool,
    pub approver_revoked: bool,
    /// Another action would run on the same logical scope without a person.
    pub competing: bool,
    /// An automatic run on the vertex began within `automaticOncePer`.
    pub ran_lately: bool,
    /// Each of these three by another run or operation than the decision's own.
    pub logical_scope_held: bool,
    pub machine_held: bool,
    pub rollout_held: bool,
    pub frozen: bool,
    /// Recovery mode is in effect, and the vertex is no machine that was released from it.
    pub recovering: bool,
    pub has_runner: bool,
    /// `readers` names somebody who is not the runner.
    pub has_reader: bool,
}

impl Facts {
    pub fn is_defined(&self) -> bool {
        self.sight.as_ref().is_some_and(|sight| sight.triggers)
    }

    /// The terms of the difference that is there now.
    pub fn difference(&self) -> Option<&Terms> {
        self.sight.as_ref()?.terms.as_ref()
    }

    pub fn effective_mode(&self, rules: &impl Rules, mode: Mode) -> Mode {
        mode.min(rules.when(Rule::CeilingHolds, self.ceiling).unwrap_or(mode))
    }

    pub(super) fn is_paused(&self, rules: &impl Rules) -> bool {
        !rules.holds(Rule::NotPaused, !self.paused)
    }

    /// Whether nothing that is known contradicts the decision's terms.
    pub(super) fn terms_stand(&self, rules: &impl Rules, decision: &Decision) -> bool {
        let stand = self.sight.as_ref().is_some_and(|sight| match &sight.terms {
            Some(terms) => terms.material() == decision.material,
            None => {
                sight.configuration == decision.terms.configuration
                    && sight.authority_epoch == decision.terms.authority_epoch
            }
        });
        rules.holds(Rule::MaterialAsApproved, stand)
    }

    pub(super) fn approval_stands(&self, rules: &impl Rules, approval: &Approval) -> bool {
        let current = |epoch| rules.holds(Rule::ApprovalOfThisEpoch, epoch == self.epoch);
        match approval {
            Approval::None | Approval::Invalidated => false,
            Approval::Person { epoch, .. } => {
                current(*epoch) && rules.holds(Rule::ApproverNotRevoked, !self.approver_revoked)
            }
            Approval::Automatic { epoch, .. } => current(*epoch) && !self.ran_lately,
        }
    }

    /// What keeps a run from being taken or started, each with the check that it fails.
    fn obstacles(&self, rules: &impl Rules, decision: &Decision) -> Vec<(Hold, RunCheck)> {
        let automatic = decision.approval.is_automatic();
        let needed = if automatic {
            Mode::Auto
        } else {
            Mode::Approval
        };
        let allowed = self.effective_mode(rules, decision.terms.mode) >= needed;
        let differs = rules.holds(Rule::RunOnDifference, self.difference().is_some());
        let alone = rules.holds(Rule::CompetingHeld, !(automatic && self.competing));
        let scope_free = rules.holds(Rule::LogicalScopeFree, !self.logical_scope_held)
            && rules.holds(Rule::ScopeFree, !self.machine_held);
        let rollout_free = rules.holds(Rule::RolloutFree, !self.rollout_held);
        let thawed = rules.holds(Rule::NotFrozen, !self.frozen);
        let released = rules.holds(Rule::ScopeReleased, !self.recovering);
        let watched = rules.holds(Rule::ReaderIsAnother, self.has_reader);
        let all = [
            (!self.is_paused(rules), Hold::Paused, RunCheck::Controls),
            (allowed, Hold::Ceiling, RunCheck::Controls),
            (differs, Hold::Evidence, RunCheck::Evidence),
            (alone, Hold::Competing, RunCheck::Approval),
            (scope_free, Hold::Scope, RunCheck::Scope),
            (rollout_free, Hold::Rollout, RunCheck::Scope),
            (thawed, Hold::Frozen, RunCheck::Gate),
            (released, Hold::Recovery, RunCheck::Gate),
            (watched, Hold::Reader, RunCheck::Reader),
        ];
        let failed = all.into_iter().filter(|(holds, ..)| !holds);
        failed.map(|(_, hold, check)| (hold, check)).collect()
    }
}

impl Record {
    /// Why it waits.
    pub fn held(&self, rules: &impl Rules, facts: &Facts) -> BTreeSet<Hold> {
        let mut held = BTreeSet::new();
        match self.decision.state {
            DecisionState::AwaitingApproval | DecisionState::Approved | DecisionState::Queued => {
                let obstacles = facts.obstacles(rules, &self.decision);
                held.extend(obstacles.into_iter().map(|(hold, _)| hold));
                held.extend((!facts.has_runner).then_some(Hold::Runner));
            }
            DecisionState::Possible => held.extend((!facts.has_reader).then_some(Hold::Reader)),
            DecisionState::Rejected | DecisionState::Finalized => {}
            DecisionState::ClosedAndRearmed => return held,
        }
        if !facts.is_defined() {
            held.remove(&Hold::Evidence);
            held.insert(Hold::Definition);
        }
        held
    }

    /// The checks that a run of it would fail now, while it is in `state`.
    pub fn failed_checks(
        &self,
        rules: &impl Rules,
        facts: &Facts,
        state: DecisionState,
    ) -> BTreeSet<RunCheck> {
        let decision = &self.decision;
        let obstacles = facts.obstacles(rules, decision).into_iter();
        let mut failed: BTreeSet<RunCheck> = obstacles.map(|(_, check)| check).collect();
        if !facts.terms_stand(rules, decision) {
            failed.insert(RunCheck::Terms);
        }
        let approved = decision.state == state && !decision.archived;
        if !approved || !facts.approval_stands(rules, &decision.approval) {
            failed.insert(RunCheck::Approval);
        }
        failed
    }
}

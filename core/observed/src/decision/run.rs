//! A run: taken, started, reported on by its runner, and ended by a proof alone.

use std::collections::BTreeSet;

use bronzeward_core::operation::OperationState;
use bronzeward_core::time::DbTime;

use bronzeward_words::id::{DecisionId, EpochId, OperationId, PrincipalId};
use bronzeward_words::observed::{DecisionState, ExecutionStatus, Outcome, RunCheck, Statement};
use bronzeward_words::rules::{Rule, Rules};

use super::{Facts, Record, Terms};
use crate::finality::Proof;
use crate::limits::Limits;
use crate::vertex::Properties;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// Also that of its operation, which it has where its vertex is a machine or a cluster.
    pub id: OperationId,
    pub decision: DecisionId,
    /// As they were approved.
    pub terms: Terms,
    /// The properties of its vertex when it was taken, for the templates of its commands.
    pub origin: Properties,
    pub automatic: bool,
    pub runner: PrincipalId,
    pub epoch: EpochId,
    pub taken_at: DbTime,
    pub started_at: Option<DbTime>,
    /// When its runner said so.
    pub ended_at: Option<DbTime>,
    pub exit_code: Option<i32>,
    pub overdue: bool,
    /// What the last verification did not state.
    pub missing: Vec<Statement>,
    pub outcome: Option<Outcome>,
    pub proof_read_at: Option<i64>,
    /// When it was given back, or its scope was closed.
    pub closed_at: Option<DbTime>,
}

impl Run {
    /// Whether it holds its logical scope.
    pub const fn is_open(&self) -> bool {
        self.closed_at.is_none()
    }

    /// Whether work of it may be going on.
    pub const fn is_at_work(&self) -> bool {
        self.is_open() && self.started_at.is_some() && self.outcome.is_none()
    }

    pub fn has_lapsed(&self, limits: &Limits, now: DbTime) -> bool {
        now >= self.taken_at + limits.start_within
    }

    pub const fn execution(&self) -> ExecutionStatus {
        match (self.outcome, self.started_at, self.closed_at) {
            (Some(_), _, _) => ExecutionStatus::Finalized,
            (None, Some(_), _) => ExecutionStatus::Possible,
            (None, None, None) => ExecutionStatus::Queued,
            (None, None, Some(_)) => ExecutionStatus::NotSent,
        }
    }

    pub const fn operation_state(&self) -> OperationState {
        match (self.is_open(), self.outcome) {
            (false, Some(Outcome::Converged)) => OperationState::Completed,
            (false, Some(Outcome::Diverged)) => OperationState::Failed,
            (false, None) => OperationState::Cancelled,
            (true, _) if self.overdue => OperationState::Unresolved,
            (true, _) if self.ended_at.is_some() => OperationState::Verifying,
            (true, _) if self.started_at.is_some() => OperationState::Sending,
            (true, _) => OperationState::Committed,
        }
    }
}

/// What a new run has beside its decision.
pub struct Taking {
    pub id: OperationId,
    pub runner: PrincipalId,
    pub origin: Properties,
    /// Each file of the action is as its hash says.
    pub files_intact: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EndRefused {
    /// Its runner has said so before, or it was given back.
    Ended,
    /// An exit code for commands that were never started.
    NotStarted,
}

impl Record {
    fn checked(
        &self,
        rules: &impl Rules,
        facts: &Facts,
        state: DecisionState,
        files_intact: bool,
    ) -> Result<(), BTreeSet<RunCheck>> {
        let mut failed = self.failed_checks(rules, facts, state);
        failed.extend((!files_intact).then_some(RunCheck::Terms));
        if failed.is_empty() {
            Ok(())
        } else {
            Err(failed)
        }
    }

    pub fn take(
        mut self,
        rules: &impl Rules,
        facts: &Facts,
        taking: Taking,
    ) -> Result<Self, BTreeSet<RunCheck>> {
        self.checked(rules, facts, DecisionState::Approved, taking.files_intact)?;
        self.decision.run = Some(taking.id);
        self.run = Some(Run {
            id: taking.id,
            decision: self.decision.id,
            terms: self.decision.terms.clone(),
            origin: taking.origin,
            automatic: self.decision.approval.is_automatic(),
            runner: taking.runner,
            epoch: facts.epoch,
            taken_at: facts.now,
            started_at: None,
            ended_at: None,
            exit_code: None,
            overdue: false,
            missing: Vec::new(),
            outcome: None,
            proof_read_at: None,
            closed_at: None,
        });
        Ok(self.moved(DecisionState::Queued))
    }

    /// Whether its run may still be started, if the checks hold.
    pub fn is_queued(&self) -> bool {
        let waits = |run: &Run| run.execution() == ExecutionStatus::Queued;
        self.run.as_ref().is_some_and(waits)
    }

    /// Of one that [is queued](Self::is_queued). A refusal obliges [`Self::give_back`].
    pub fn start(
        self,
        rules: &impl Rules,
        facts: &Facts,
        files_intact: bool,
    ) -> Result<Self, BTreeSet<RunCheck>> {
        self.checked(rules, facts, DecisionState::Queued, files_intact)?;
        let started = self.clone().moved(DecisionState::Possible);
        let started = started.with_run(|run| run.started_at = Some(facts.now));
        Ok(rules.when(Rule::StartCommitted, started).unwrap_or(self))
    }

    /// Of one that [is queued](Self::is_queued): nothing has happened.
    pub fn give_back(mut self, now: DbTime) -> Self {
        self.decision.run = None;
        self.moved(DecisionState::Approved)
            .with_run(|run| run.closed_at = Some(now))
    }

    /// The runner's word, which gives back a run that has not started and ends none that has.
    pub fn end(self, exit_code: Option<i32>, now: DbTime) -> Result<Self, EndRefused> {
        if self.is_queued() {
            return match exit_code {
                Some(_) => Err(EndRefused::NotStarted),
                None => Ok(self.give_back(now)),
            };
        }
        let unreported = |run: &Run| run.started_at.is_some() && run.ended_at.is_none();
        if !self.run.as_ref().is_some_and(unreported) {
            return Err(EndRefused::Ended);
        }
        Ok(self.with_run(|run| {
            run.ended_at = Some(now);
            run.exit_code = exit_code;
        }))
    }

    /// What a verification showed. It changes nothing of a run that is not at work.
    pub fn verified(self, shown: Result<Proof, Vec<Statement>>) -> Self {
        if !self.run.as_ref().is_some_and(Run::is_at_work) {
            return self;
        }
        match shown {
            Err(missing) => self.with_run(|run| run.missing = missing),
            Ok(proof) => self.moved(DecisionState::Finalized).with_run(|run| {
                run.missing.clear();
                run.outcome = Some(proof.outcome());
                run.proof_read_at = Some(proof.read_at());
            }),
        }
    }
}

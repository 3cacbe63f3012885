//! The checks before anything is sent: one function for a commitment, a first attempt and a retry,
//! answering everything that speaks against it.
//!
//! It decides on what was read under locks. What a race gets past it is refused by the indexes for
//! one operation a plan, a machine and a cluster, and by the owner's guard in the statement that
//! records an attempt.

mod causes;
mod evidence;
mod facts;
mod failure;
#[cfg(test)]
mod tests;

pub(crate) use causes::Causes;
pub use causes::NotAdmitted;
pub use facts::{
    ArtifactCheck, AttemptFrom, Current, Evidence, Facts, SafeToRetryEntry, Stage, Standing,
    UseTimeCheck,
};
pub use failure::{ContinueRefusal, EarlierFailure, continues};

use crate::fence::{Fence, Stale};
use crate::operation::attempt::Attempt;
use crate::plan::delivery::Mode;
use crate::plan::{AnyPlan, Binding, RevokedBy};
use crate::time::DbTime;
use bronzeward_words::PreflightCause;
use bronzeward_words::id::{EpochId, OperationId};
use bronzeward_words::rules::{Rule, Rules};

/// Proof that every check held. Only [`compare`] makes one.
#[derive(Debug)]
pub struct Admission {
    retry: bool,
    mode: Mode,
}

impl Admission {
    /// Whether an earlier attempt is recorded.
    pub const fn is_retry(&self) -> bool {
        self.retry
    }

    /// How the request that it admits is sent.
    pub const fn mode(&self) -> Mode {
        self.mode
    }

    /// An adoption's requirements are its own.
    pub(crate) const fn of_adoption() -> Self {
        Self {
            retry: false,
            mode: Mode::NoReboot,
        }
    }
}

/// Makes every check, so that a refusal names all that failed.
pub fn compare<R: Rules>(rules: &R, facts: &Facts<'_>) -> Result<Admission, NotAdmitted> {
    let mut causes = Causes::under(rules);
    causes.ask_all(Rule::PlanAuthorises, authority(rules, facts));
    causes.ask_all(Rule::BindingUnchanged, binding(rules, facts));
    causes.ask_all(Rule::EvidenceHolds, evidence::against(rules, facts));
    causes.ask_all(Rule::GateOpen, gate(rules, facts));
    let objections = evidence::of_control_planes(rules, facts);
    causes.add(objections.iter().map(|objection| objection.cause));
    let confirms = facts.confirmation().is_some();
    let retry = match facts.stage {
        Stage::Commitment {
            existing,
            scope_holder,
            rollout_holder,
            ..
        } => {
            causes.ask(
                Rule::NoOperationForPlan,
                existing.is_none(),
                PreflightCause::CarriedOutAlready,
            );
            causes.ask(
                Rule::ScopeFree,
                scope_holder.is_none(),
                PreflightCause::MachineBusy,
            );
            causes.ask(
                Rule::RolloutFree,
                rollout_holder.is_none(),
                PreflightCause::ClusterBusy,
            );
            causes.ask(
                Rule::EarlierFailureWaits,
                goes_on(facts),
                PreflightCause::EarlierFailure,
            );
            causes.ask(
                Rule::ControlPlanesFirst,
                in_turn(facts),
                PreflightCause::ControlPlanesFirst,
            );
            false
        }
        Stage::Attempt {
            state,
            held,
            token,
            attempts,
            ..
        } => {
            let owner = owner(rules, facts, state, held, token);
            causes.ask_all(Rule::AttemptByOwner, owner);
            causes.ask(
                Rule::NothingSinceClassified,
                since_classification(state, attempts),
                PreflightCause::RecordedSince,
            );
            causes.ask(
                Rule::AttemptsLeft,
                confirms || attempts_left(facts.binding, attempts.len()),
                PreflightCause::NoAttemptLeft,
            );
            !attempts.is_empty()
        }
    };
    let process = facts.process.admits(rules, facts.epoch);
    causes.add(process.err().map(|_| PreflightCause::EpochSuperseded));
    causes.refuse()?;
    let mode = match confirms {
        true => Mode::NoReboot,
        false => facts.binding.delivery.mode,
    };
    Ok(Admission { retry, mode })
}

/// Whether any artifact or credential may be read for the plan: it has its authority, the gate is
/// open, and the release goes on.
pub fn may_gather<R: Rules>(rules: &R, facts: &Facts<'_>) -> bool {
    rules.holds(Rule::PlanAuthorises, authority(rules, facts).is_empty())
        && rules.holds(Rule::GateOpen, gate(rules, facts).is_empty())
        && rules.holds(Rule::EarlierFailureWaits, goes_on(facts))
        && rules.holds(Rule::ControlPlanesFirst, in_turn(facts))
}

/// Whether no control plane is to get the release before the plan's machine does.
const fn in_turn(facts: &Facts<'_>) -> bool {
    match facts.stage {
        Stage::Commitment {
            control_plane_plan, ..
        } => facts.binding.delivery.control_plane || control_plane_plan.is_none(),
        Stage::Attempt { .. } => true,
    }
}

/// Whether no earlier failure of its release holds the plan back. A committed one goes on:
/// nothing else of its cluster can fail meanwhile.
fn goes_on(facts: &Facts<'_>) -> bool {
    match facts.stage {
        Stage::Commitment {
            earlier_failure: Some(failure),
            ..
        } => {
            let approval = facts.standing.plan.approval();
            approval.is_none_or(|approval| !failure.holds(facts.binding.created_at, approval))
        }
        Stage::Commitment { .. } | Stage::Attempt { .. } => true,
    }
}

/// Whether an operation of the binding has attempts left.
pub fn attempts_left(binding: &Binding, recorded: usize) -> bool {
    binding
        .deadlines()
        .is_some_and(|deadlines| recorded < usize::from(deadlines.max_attempts))
}

fn authority<R: Rules>(rules: &R, facts: &Facts<'_>) -> Vec<PreflightCause> {
    let operation = match facts.stage {
        Stage::Commitment { .. } => None,
        Stage::Attempt { operation, .. } => Some(operation),
    };
    let standing = facts.standing;
    standing.against(rules, operation, facts.epoch, facts.now)
}

impl Standing<'_> {
    /// What the plan lacks of its authority; nothing where it is approved in this epoch, unexpired,
    /// and neither cancelled nor revoked. `operation` is the one that an attempt is made for.
    pub fn against<R: Rules>(
        &self,
        rules: &R,
        operation: Option<OperationId>,
        epoch: EpochId,
        now: DbTime,
    ) -> Vec<PreflightCause> {
        let mut causes = Causes::under(rules);
        let mut cancelled = false;
        causes.add(match self.plan {
            AnyPlan::Approved(_) if operation.is_none() => None,
            AnyPlan::Committed(plan) if operation == Some(plan.state().operation) => {
                cancelled = plan.state().cancelled;
                None
            }
            AnyPlan::Revoked(plan) => Some(match plan.state().by {
                RevokedBy::Approval => PreflightCause::ApprovalRevoked,
                RevokedBy::Identity => PreflightCause::ApproverRevoked,
                RevokedBy::Refusal => PreflightCause::PlanInAnotherState,
            }),
            AnyPlan::Cancelled(_) => Some(PreflightCause::PlanCancelled),
            AnyPlan::Expired(_) => Some(PreflightCause::PlanExpired),
            AnyPlan::Proposed(_) | AnyPlan::Approved(_) | AnyPlan::Committed(_) => {
                Some(PreflightCause::PlanInAnotherState)
            }
        });
        let unexpired = now < self.plan.binding().expires_at;
        causes.ask(Rule::PlanUnexpired, unexpired, PreflightCause::PlanExpired);
        causes.ask(
            Rule::PlanNotCancelled,
            !cancelled,
            PreflightCause::PlanCancelled,
        );
        causes.ask(
            Rule::ApprovalNotRevoked,
            !self.approval_revoked,
            PreflightCause::ApprovalRevoked,
        );
        causes.ask(
            Rule::ApproverNotRevoked,
            !self.approver_revoked,
            PreflightCause::ApproverRevoked,
        );
        // A plan without an approval is in none of the states that go on.
        let approval = self.plan.approval();
        causes.ask(
            Rule::ApprovalOfThisEpoch,
            approval.is_none_or(|approval| approval.epoch == epoch),
            PreflightCause::ApprovalOfAnotherEpoch,
        );
        causes.found()
    }
}

/// What the plan binds and is another by now. Artifact, operation, mode and parameters are the
/// immutable release's and the binding's own; what can move is compared.
fn binding<R: Rules>(rules: &R, facts: &Facts<'_>) -> Vec<PreflightCause> {
    let bound = facts.binding;
    // A publication after the commitment leaves the operation alone.
    let commits = matches!(facts.stage, Stage::Commitment { .. });
    let compared = rules.holds(Rule::AttemptKeepsDesired, commits);
    let desired = !compared || facts.current.desired == bound.desired;
    let mut causes = Causes::under(rules);
    causes.ask(
        Rule::AssignmentUnchanged,
        facts.current.assignment == bound.assignment,
        PreflightCause::AssignmentChanged,
    );
    causes.ask(
        Rule::BaselineUnchanged,
        facts.current.baseline == bound.baseline,
        PreflightCause::AppliedChanged,
    );
    causes.ask(
        Rule::AppliedOfThisSystem,
        !facts.current.installed_again,
        PreflightCause::InstalledAgain,
    );
    causes.ask(
        Rule::DesiredUnchanged,
        desired,
        PreflightCause::DesiredChanged,
    );
    causes.found()
}

/// What closes the machine's gate for the plan.
fn gate<R: Rules>(rules: &R, facts: &Facts<'_>) -> Vec<PreflightCause> {
    facts.scope.gate(
        rules,
        facts.recovery_mode,
        facts.epoch,
        facts.binding.drift,
        false,
    )
}

/// Why the token does not own the operation, or nothing is sent from its state.
fn owner<R: Rules>(
    rules: &R,
    facts: &Facts<'_>,
    state: AttemptFrom<'_>,
    held: &Fence,
    token: &Fence,
) -> Vec<PreflightCause> {
    let mut causes = Causes::under(rules);
    match state {
        AttemptFrom::Committed => {}
        AttemptFrom::Unresolved { classified, .. } => causes.ask(
            Rule::SafeToRetryRecorded,
            classified.is_some_and(|entry| entry.generation == token.generation),
            PreflightCause::NotSafeToRetry,
        ),
        AttemptFrom::Verifying { .. } if facts.confirmation().is_some() => {}
        AttemptFrom::Verifying { .. } | AttemptFrom::Other => {
            causes.add([PreflightCause::StateSendsNothing])
        }
    }
    let stale = held.admits(rules, token, facts.epoch).err();
    causes.add(stale.map(|stale| match stale {
        Stale::Owner => PreflightCause::AnotherOwner,
        Stale::Generation | Stale::Lease => PreflightCause::TakenOver,
        Stale::Epoch => PreflightCause::OwnedInAnotherEpoch,
    }));
    causes.found()
}

/// Whether nothing was recorded since the operation was classified as safe to retry.
fn since_classification(state: AttemptFrom<'_>, attempts: &[Attempt]) -> bool {
    match state {
        AttemptFrom::Unresolved { classified, latest } if !attempts.is_empty() => {
            classified.is_none_or(|entry| latest <= entry.revision)
        }
        AttemptFrom::Unresolved { .. }
        | AttemptFrom::Committed
        | AttemptFrom::Verifying { .. }
        | AttemptFrom::Other => true,
    }
}

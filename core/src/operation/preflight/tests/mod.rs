//! Each check alone, and without the rule that asks for it.

mod commitment;
mod evidence;

use super::*;
use crate::fence::{Generation, Owner};
use crate::node_observation::tests::{access, controller, observation};
use crate::node_observation::{AccessVersion, Observation, Read};
use crate::operation::attempt::Attempt;
use crate::operation::attempt::ResponseClass;
use crate::operation::attempt::tests::{answered, attempt};
use crate::operation::control_plane::ControlPlane;
use crate::plan::ApprovalRevoked;
use crate::plan::tests::{BEFORE, approval, approved, at, binding, committed, epoch};
use crate::recovery::epoch::ProcessEpoch;
use crate::recovery::scope::{Scope, ScopeState};
use crate::revision::{BaselineRevision, TimelineRevision};
use bronzeward_without::Without;
use bronzeward_words::Purpose;
use bronzeward_words::id::{MachineId, PlanId, ReleaseId};
use bronzeward_words::rules::Enforced;

/// Everything the checks read, owned, so that a case changes one thing of it.
struct World {
    binding: Binding,
    now: i64,
    epoch: EpochId,
    process: EpochId,
    recovery_mode: bool,
    plan: AnyPlan,
    approval_revoked: bool,
    approver_revoked: bool,
    current: Current,
    observation: Observation,
    check: UseTimeCheck,
    access: AccessVersion,
    recorded: Vec<Observation>,
    control_planes: Vec<ControlPlane>,
    scope: Scope,
    existing: Option<OperationId>,
    scope_holder: Option<OperationId>,
    rollout_holder: Option<OperationId>,
    earlier_failure: Option<EarlierFailure>,
    held: Fence,
    token: Fence,
    attempts: Vec<Attempt>,
    classified: Option<SafeToRetryEntry>,
    latest: TimelineRevision,
    unresolved: bool,
}

fn operation() -> OperationId {
    OperationId::from_bits(1)
}

fn fence(generation: i64) -> Fence {
    Fence {
        owner: Owner::new("a", 1, 1).unwrap(),
        generation: Generation(generation),
        epoch: epoch(),
    }
}

fn commitment() -> World {
    let mut evidence = observation(Purpose::Evidence, 10, BEFORE);
    evidence.started.plan = Some(PlanId::from_bits(1));
    World {
        binding: binding(),
        now: 20,
        epoch: epoch(),
        process: epoch(),
        recovery_mode: false,
        plan: AnyPlan::Approved(approved()),
        approval_revoked: false,
        approver_revoked: false,
        current: Current {
            installed_again: false,
            assignment: None,
            desired: Some(ReleaseId::from_bits(1)),
            baseline: Some(BaselineRevision(1)),
        },
        observation: evidence,
        check: UseTimeCheck {
            plan: PlanId::from_bits(1),
            controller: controller(),
            revision: TimelineRevision(12),
            at: at(12),
            access: Read::Value(access(1)),
            artifact: ArtifactCheck::Matches,
        },
        access: access(1),
        recorded: Vec::new(),
        control_planes: Vec::new(),
        scope: Scope {
            machine: MachineId::from_bits(1),
            state: ScopeState::Normal,
            frozen: false,
            open_drift: None,
        },
        existing: None,
        scope_holder: None,
        rollout_holder: None,
        earlier_failure: None,
        held: fence(1),
        token: fence(1),
        attempts: Vec::new(),
        classified: None,
        latest: TimelineRevision(0),
        unresolved: false,
    }
}

fn first_attempt() -> World {
    World {
        plan: AnyPlan::Committed(committed(operation())),
        ..commitment()
    }
}

fn retry() -> World {
    World {
        attempts: vec![answered(attempt(1, 5), ResponseClass::Answered, 6)],
        unresolved: true,
        classified: Some(SafeToRetryEntry {
            revision: TimelineRevision(8),
            generation: Generation(1),
        }),
        latest: TimelineRevision(8),
        ..first_attempt()
    }
}

fn check<R: Rules>(rules: &R, world: &World, commits: bool) -> Result<bool, NotAdmitted> {
    let controller = controller();
    let stage = if commits {
        Stage::Commitment {
            existing: world.existing,
            scope_holder: world.scope_holder,
            rollout_holder: world.rollout_holder,
            control_plane_plan: None,
            earlier_failure: world.earlier_failure,
        }
    } else {
        Stage::Attempt {
            operation: operation(),
            state: if world.unresolved {
                AttemptFrom::Unresolved {
                    classified: world.classified.as_ref(),
                    latest: world.latest,
                }
            } else {
                AttemptFrom::Committed
            },
            held: &world.held,
            token: &world.token,
            attempts: &world.attempts,
        }
    };
    let facts = Facts {
        binding: &world.binding,
        control_planes: &world.control_planes,
        now: at(world.now),
        epoch: world.epoch,
        recovery_mode: world.recovery_mode,
        process: ProcessEpoch(world.process),
        controller: &controller,
        standing: Standing {
            plan: &world.plan,
            approval_revoked: world.approval_revoked,
            approver_revoked: world.approver_revoked,
        },
        current: world.current,
        evidence: Some(Evidence {
            observation: &world.observation,
            check: &world.check,
            access_used: &world.access,
            recorded: &world.recorded,
        }),
        scope: &world.scope,
        stage,
    };
    compare(rules, &facts).map(|admission| admission.is_retry())
}

fn refuses(world: &World, commits: bool, cause: PreflightCause, rules: &[Rule]) {
    let refused = check(&Enforced, world, commits).unwrap_err();
    assert_eq!(refused.failed, [cause], "{rules:?}");
    for rule in rules {
        let without: &'static [Rule] = vec![*rule].leak();
        let control = check(&Without::rules(without), world, commits);
        assert!(control.is_ok(), "{}: {control:?}", rule.name());
    }
}

#[test]
fn what_nothing_speaks_against_is_admitted() {
    assert_eq!(check(&Enforced, &commitment(), true), Ok(false));
    assert_eq!(check(&Enforced, &first_attempt(), false), Ok(false));
    assert_eq!(check(&Enforced, &retry(), false), Ok(true));
}

#[test]
fn an_attempt_is_recorded_by_its_owner_from_a_state_that_sends() {
    let superseded = World {
        held: fence(2),
        ..first_attempt()
    };
    refuses(
        &superseded,
        false,
        PreflightCause::TakenOver,
        &[Rule::FenceGeneration, Rule::AttemptByOwner],
    );
    let unclassified = World {
        classified: None,
        ..retry()
    };
    refuses(
        &unclassified,
        false,
        PreflightCause::NotSafeToRetry,
        &[Rule::SafeToRetryRecorded, Rule::AttemptByOwner],
    );
    let late_acceptance = World {
        latest: TimelineRevision(9),
        ..retry()
    };
    refuses(
        &late_acceptance,
        false,
        PreflightCause::RecordedSince,
        &[Rule::NothingSinceClassified],
    );
    let spent = World {
        attempts: (1..=3)
            .map(|number| answered(attempt(number, 5), ResponseClass::Answered, 6))
            .collect(),
        ..retry()
    };
    refuses(
        &spent,
        false,
        PreflightCause::NoAttemptLeft,
        &[Rule::AttemptsLeft],
    );
    let cancelled = World {
        plan: AnyPlan::Committed(committed(operation())).cancel().unwrap(),
        ..first_attempt()
    };
    refuses(
        &cancelled,
        false,
        PreflightCause::PlanCancelled,
        &[Rule::PlanNotCancelled, Rule::PlanAuthorises],
    );
    let mut expired = first_attempt();
    expired.now = 1_000;
    expired.binding.max_observation_age = crate::time::Span::seconds(10_000);
    expired.binding.check_validity = crate::time::Span::seconds(10_000);
    refuses(
        &expired,
        false,
        PreflightCause::PlanExpired,
        &[Rule::PlanUnexpired, Rule::PlanAuthorises],
    );
}

#[test]
fn a_refusal_names_everything_that_failed_in_the_order_of_the_checks() {
    let mut world = commitment();
    world.existing = Some(operation());
    world.approval_revoked = true;
    world.current.baseline = None;
    world.check.artifact = ArtifactCheck::Unavailable;
    world.rollout_holder = Some(operation());
    world.scope.frozen = true;
    world.scope.open_drift = Some(TimelineRevision(3));
    world.process = EpochId::from_bits(4);
    let refused = check(&Enforced, &world, true).unwrap_err();
    assert_eq!(
        refused.failed,
        [
            PreflightCause::CarriedOutAlready,
            PreflightCause::ApprovalRevoked,
            PreflightCause::AppliedChanged,
            PreflightCause::ArtifactNotOpened,
            PreflightCause::ClusterBusy,
            PreflightCause::MachineFrozen,
            PreflightCause::DriftOpen,
            PreflightCause::EpochSuperseded,
        ]
    );
    let only_process = World {
        process: EpochId::from_bits(4),
        ..commitment()
    };
    let refused = check(&Enforced, &only_process, true).unwrap_err();
    assert_eq!(refused.failed, [PreflightCause::EpochSuperseded]);
    assert!(refused.superseded());
    assert!(check(&Without::rules(&[Rule::ProcessEpoch]), &only_process, true).is_ok());
}

#[test]
fn a_plan_that_was_taken_back_says_by_what() {
    let refused = |plan| {
        let world = World {
            plan,
            ..commitment()
        };
        check(&Enforced, &world, true).unwrap_err().failed
    };
    let revoked = approved().revoke_approval(&Enforced, approval(1, epoch()).id);
    let ApprovalRevoked::Plan(revoked) = revoked else {
        panic!("the approval that the plan rests on");
    };
    assert_eq!(
        refused(AnyPlan::Revoked(revoked)),
        [PreflightCause::ApprovalRevoked]
    );
    let cancelled = AnyPlan::Approved(approved()).cancel().unwrap();
    assert_eq!(refused(cancelled), [PreflightCause::PlanCancelled]);
}

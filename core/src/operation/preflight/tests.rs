//! Each check alone, and without the rule that asks for it.

use super::*;
use crate::fence::{Generation, Owner};
use crate::head::AssignmentAt;
use crate::node_observation::tests::{access, controller, observation};
use crate::node_observation::{AccessVersion, Observation, Read};
use crate::operation::attempt::Attempt;
use crate::operation::attempt::ResponseClass;
use crate::operation::attempt::tests::{answered, attempt};
use crate::plan::tests::{ARTIFACT, BEFORE, approval, approved, at, binding, committed, epoch};
use crate::plan::{ApprovalRevoked, Plan};
use crate::recovery::epoch::ProcessEpoch;
use crate::recovery::scope::{Scope, ScopeState};
use crate::revision::Revision;
use crate::revision::{BaselineRevision, TimelineRevision};
use bronzeward_without::Without;
use bronzeward_words::Purpose;
use bronzeward_words::id::{AssignmentId, MachineId, PlanId, ReleaseId};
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
        control_planes: &[],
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

// covers-part: EaR-DIS-3 (the decisions, without a database)
#[test]
fn each_check_of_a_commitment_refuses_alone_and_its_rule_alone_lets_it_through() {
    let other = Some(OperationId::from_bits(9));
    let world = commitment;
    refuses(
        &World {
            existing: other,
            ..world()
        },
        true,
        PreflightCause::CarriedOutAlready,
        &[Rule::NoOperationForPlan],
    );
    refuses(
        &World {
            scope_holder: other,
            ..world()
        },
        true,
        PreflightCause::MachineBusy,
        &[Rule::ScopeFree],
    );
    refuses(
        &World {
            rollout_holder: other,
            ..world()
        },
        true,
        PreflightCause::ClusterBusy,
        &[Rule::RolloutFree],
    );
    let failed = EarlierFailure {
        operation: OperationId::from_bits(9),
        machine: MachineId::from_bits(9),
        at: at(15),
        continued: false,
    };
    refuses(
        &World {
            earlier_failure: Some(failed),
            ..world()
        },
        true,
        PreflightCause::EarlierFailure,
        &[Rule::EarlierFailureWaits],
    );
    let both = [Rule::PlanAuthorises];
    refuses(
        &World {
            approval_revoked: true,
            ..world()
        },
        true,
        PreflightCause::ApprovalRevoked,
        &[Rule::ApprovalNotRevoked, both[0]],
    );
    refuses(
        &World {
            approver_revoked: true,
            ..world()
        },
        true,
        PreflightCause::ApproverRevoked,
        &[Rule::ApproverNotRevoked, both[0]],
    );
    let older = Plan::proposed(binding())
        .approve(&Enforced, approval(1, EpochId::from_bits(7)), at(1))
        .unwrap();
    refuses(
        &World {
            plan: AnyPlan::Approved(older),
            ..world()
        },
        true,
        PreflightCause::ApprovalOfAnotherEpoch,
        &[Rule::ApprovalOfThisEpoch, both[0]],
    );
    refuses(
        &World {
            plan: AnyPlan::Proposed(Plan::proposed(binding())),
            ..world()
        },
        true,
        PreflightCause::PlanInAnotherState,
        &both,
    );
    let frozen = Scope {
        frozen: true,
        ..world().scope
    };
    refuses(
        &World {
            scope: frozen,
            ..world()
        },
        true,
        PreflightCause::MachineFrozen,
        &[Rule::NotFrozen, Rule::GateOpen],
    );
    let drifted = Scope {
        open_drift: Some(TimelineRevision(3)),
        ..world().scope
    };
    refuses(
        &World {
            scope: drifted,
            ..world()
        },
        true,
        PreflightCause::DriftOpen,
        &[Rule::DriftBound, Rule::GateOpen],
    );
    refuses(
        &World {
            recovery_mode: true,
            ..world()
        },
        true,
        PreflightCause::MachineNotReleased,
        &[Rule::ScopeReleased, Rule::GateOpen],
    );
    let drifted = observation(Purpose::Drift, 11, b"stranger");
    refuses(
        &World {
            recorded: vec![drifted],
            ..world()
        },
        true,
        PreflightCause::LaterReadingDiffers,
        &[Rule::NotContradicted, Rule::EvidenceHolds],
    );
}

#[test]
fn each_bound_value_that_moved_refuses_alone() {
    let with = |current: Current| World {
        current,
        ..commitment()
    };
    let current = commitment().current;
    let moved = [
        (
            Current {
                baseline: Some(BaselineRevision(2)),
                ..current
            },
            Rule::BaselineUnchanged,
            PreflightCause::AppliedChanged,
        ),
        (
            Current {
                desired: Some(ReleaseId::from_bits(2)),
                ..current
            },
            Rule::DesiredUnchanged,
            PreflightCause::DesiredChanged,
        ),
        (
            Current {
                assignment: Some(AssignmentAt {
                    head: AssignmentId::from_bits(1),
                    revision: Revision(1),
                }),
                ..current
            },
            Rule::AssignmentUnchanged,
            PreflightCause::AssignmentChanged,
        ),
    ];
    for (current, rule, cause) in moved {
        let rules = [rule, Rule::BindingUnchanged];
        refuses(&with(current), true, cause, &rules);
    }
    // A publication after the commitment leaves the operation alone.
    let published = World {
        current: Current {
            desired: Some(ReleaseId::from_bits(2)),
            ..current
        },
        ..first_attempt()
    };
    assert_eq!(check(&Enforced, &published, false), Ok(false));
    let control = check(
        &Without::rules(&[Rule::AttemptKeepsDesired]),
        &published,
        false,
    );
    assert_eq!(
        control.unwrap_err().failed,
        [PreflightCause::DesiredChanged]
    );
}

// covers: PA-TAL-4 (Talos access that is deleted and written again is another version)
#[test]
fn each_part_of_the_evidence_refuses_alone() {
    let change = |change: &dyn Fn(&mut World)| {
        let mut world = commitment();
        change(&mut world);
        world
    };
    let version = |text| Read::Value(crate::node_observation::RunningVersion::parse(text).unwrap());
    let cases: Vec<(World, Rule, PreflightCause)> = vec![
        (
            change(&|it| it.observation.started.plan = None),
            Rule::EvidenceIsOwn,
            PreflightCause::EvidenceOfAnother,
        ),
        (
            change(&|it| it.observation.started.purpose = Purpose::Drift),
            Rule::EvidenceIsOwn,
            PreflightCause::EvidenceOfAnother,
        ),
        (
            change(&|it| it.check.controller.owner = Owner::new("b", 1, 1).unwrap()),
            Rule::EvidenceIsOwn,
            PreflightCause::EvidenceOfAnother,
        ),
        (
            change(&|it| it.binding.max_observation_age = crate::time::Span::seconds(9)),
            Rule::EvidenceFresh,
            PreflightCause::ReadingTooOld,
        ),
        (
            change(&|it| it.binding.check_validity = crate::time::Span::seconds(7)),
            Rule::CheckValid,
            PreflightCause::ArtifactCheckTooOld,
        ),
        (
            change(&|it| it.check.artifact = ArtifactCheck::Differs),
            Rule::CheckValid,
            PreflightCause::ArtifactNotOpened,
        ),
        (
            change(&|it| it.check.artifact = ArtifactCheck::KeyChanged),
            Rule::CheckValid,
            PreflightCause::ArtifactNotOpened,
        ),
        (
            change(&|it| it.access = access(2)),
            Rule::AccessVersionUsed,
            PreflightCause::TalosAccessChanged,
        ),
        (
            change(&|it| it.access.created.push('0')),
            Rule::AccessVersionIdentity,
            PreflightCause::TalosAccessChanged,
        ),
        (
            change(&|it| {
                it.observation.started.endpoint =
                    crate::machine::Endpoint::parse("10.55.0.4").unwrap();
            }),
            Rule::RouteBound,
            PreflightCause::AnotherEndpoint,
        ),
        (
            change(&|it| {
                it.observation.values.identity =
                    Read::Value(crate::node_observation::tests::seen("node-b"));
            }),
            Rule::IdentityMatches,
            PreflightCause::AnotherMachine,
        ),
        (
            change(&|it| {
                it.observation.values.identity =
                    Read::Unread(crate::node_observation::Unread::Refused);
            }),
            Rule::IdentityMatches,
            PreflightCause::NodeNotRead,
        ),
        (
            change(&|it| it.observation.values.running_version = version("v1.14.0")),
            Rule::RunningMinor,
            PreflightCause::AnotherTalosMinor,
        ),
    ];
    for (world, rule, cause) in cases {
        refuses(&world, true, cause, &[rule, Rule::EvidenceHolds]);
        assert!(!check(&Enforced, &world, true).unwrap_err().on_digest());
    }
}

// covers-part: DS023 (a node that shows the artifact already admits a retry alone)
#[test]
fn another_digest_refuses_and_says_so_and_the_artifacts_is_taken_on_a_retry_only() {
    let stranger = World {
        observation: {
            let mut seen = commitment().observation;
            seen.values.configuration = observation(Purpose::Evidence, 10, b"x")
                .values
                .configuration;
            seen
        },
        ..commitment()
    };
    refuses(
        &stranger,
        true,
        PreflightCause::AnotherConfiguration,
        &[Rule::PreDispatchDigest],
    );
    assert!(check(&Enforced, &stranger, true).unwrap_err().on_digest());
    let landed = |world: World| {
        let mut world = world;
        world.observation.values.configuration = observation(Purpose::Evidence, 10, ARTIFACT)
            .values
            .configuration;
        world
    };
    refuses(
        &landed(first_attempt()),
        false,
        PreflightCause::ArtifactAlreadyThere,
        &[Rule::ArtifactDigestOnRetryOnly],
    );
    assert_eq!(check(&Enforced, &landed(retry()), false), Ok(true));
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
fn without_evidence_nothing_is_sent_and_a_revoked_plan_gathers_none() {
    let world = commitment();
    let controller = controller();
    let facts = Facts {
        binding: &world.binding,
        control_planes: &[],
        now: at(world.now),
        epoch: epoch(),
        recovery_mode: false,
        process: ProcessEpoch(epoch()),
        controller: &controller,
        standing: Standing {
            plan: &world.plan,
            approval_revoked: false,
            approver_revoked: false,
        },
        current: world.current,
        evidence: None,
        scope: &world.scope,
        stage: Stage::Commitment {
            existing: None,
            scope_holder: None,
            rollout_holder: None,
            control_plane_plan: None,
            earlier_failure: None,
        },
    };
    let refused = compare(&Enforced, &facts).unwrap_err();
    assert_eq!(refused.failed, [PreflightCause::NodeNotRead]);
    assert!(may_gather(&Enforced, &facts));
    let revoked = Facts {
        standing: Standing {
            approval_revoked: true,
            ..facts.standing
        },
        ..facts
    };
    assert!(!may_gather(&Enforced, &revoked));
    let failed = EarlierFailure {
        operation: operation(),
        machine: MachineId::from_bits(9),
        at: at(15),
        continued: false,
    };
    let waiting = Facts {
        stage: Stage::Commitment {
            existing: None,
            scope_holder: None,
            rollout_holder: None,
            control_plane_plan: None,
            earlier_failure: Some(failed),
        },
        ..facts
    };
    assert!(!may_gather(&Enforced, &waiting));
    let without = Without::rules(&[Rule::EarlierFailureWaits]);
    assert!(may_gather(&without, &waiting));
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

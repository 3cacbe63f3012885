use super::*;
use crate::node_observation::tests::{endpoint, identity};
use crate::plan::PlanDefaults;
use crate::plan::tests::{ARTIFACT, BEFORE, binding, epoch};
use crate::recovery::scope::ScopeState;
use crate::revision::{BaselineRevision, Revision};
use bronzeward_without::Without;
use bronzeward_words::AppliedSource;
use bronzeward_words::Role;
use bronzeward_words::id::{AssignmentId, ImportBaseRevisionId, PrincipalId};
use bronzeward_words::rules::Enforced;

fn covered() -> ReleaseMachineFacts {
    ReleaseMachineFacts {
        artifact_digest: ConfigDigest::of(ARTIFACT),
        machine_type: MachineType::Worker,
        key: binding().key,
        assignment: None,
        import_base: ImportBaseRevisionId::from_bits(1),
        import_base_digest: ConfigDigest::of(b"imported"),
    }
}

fn applied() -> Applied {
    Applied {
        release: ReleaseId::from_bits(9),
        digest: ConfigDigest::of(BEFORE),
        source: AppliedSource::Operation,
        baseline: BaselineRevision(4),
    }
}

fn scope(open_drift: Option<i64>) -> Scope {
    Scope {
        machine: MachineId::from_bits(1),
        state: ScopeState::Normal,
        frozen: false,
        open_drift: open_drift.map(TimelineRevision),
    }
}

const LIMITS: PlanLimits = PlanLimits {
    defaults: PlanDefaults::CONTRACT,
    max_transport: 120,
};

/// Everything a creation reads, owned, so that a case changes one thing of it.
struct World {
    identity: MachineIdentity,
    scope: Scope,
    renderer: RendererRecord,
    covered: Option<ReleaseMachineFacts>,
    applied: Option<Applied>,
    desired: Option<ReleaseId>,
    drift_digest: Option<ConfigDigest>,
    assignment_head: Option<(AssignmentAt, Option<AssignmentRevisionId>)>,
    limits: PlanLimits,
    control_plane: bool,
}

fn world() -> World {
    World {
        limits: LIMITS,
        control_plane: false,
        identity: identity(),
        scope: scope(None),
        renderer: binding().renderer,
        covered: Some(covered()),
        applied: Some(applied()),
        desired: Some(ReleaseId::from_bits(1)),
        drift_digest: None,
        assignment_head: None,
    }
}

fn made<R: Rules>(
    rules: &R,
    world: &World,
    kind: PlanKind,
    requested: Requested,
) -> Result<Binding, CreateRefusal> {
    let facts = CreateFacts {
        control_plane: world.control_plane,
        installed_again: false,
        cluster: ClusterId::from_bits(1),
        machine: MachineId::from_bits(1),
        identity: &world.identity,
        route: endpoint(),
        scope: &world.scope,
        release: ReleaseId::from_bits(1),
        renderer: &world.renderer,
        covered: world.covered.as_ref(),
        desired: world.desired,
        applied: world.applied.as_ref(),
        applied_base: None,
        drift_digest: world.drift_digest,
        assignment_head: world.assignment_head,
    };
    let by = Signed {
        principal: PrincipalId::from_bits(1),
        role: Role::Publisher,
    };
    create(rules, &facts, kind, &requested, &world.limits).map(|terms| {
        let now = DbTime::from_seconds(100);
        let plan = terms.bind(PlanId::from_bits(1), by, epoch(), TimelineRevision(1), now);
        Binding::clone(plan.binding())
    })
}

#[test]
fn an_apply_plan_expects_applied_and_takes_the_deployments_defaults() {
    let bound = made(
        &Enforced,
        &world(),
        PlanKind::ApplyConfig,
        Requested::default(),
    )
    .unwrap();
    assert_eq!(bound.pre_dispatch_digest, ConfigDigest::of(BEFORE));
    assert_eq!(bound.baseline, Some(BaselineRevision(4)));
    assert_eq!(bound.expires_at, DbTime::from_seconds(100 + 86_400));
    let deadlines = bound.deadlines().unwrap();
    assert_eq!(deadlines.transport, Span::seconds(60));
    assert_eq!(deadlines.max_attempts, 3);
}

#[test]
fn a_control_plane_that_the_release_makes_a_worker_still_waits_for_etcd() {
    for control_plane in [false, true] {
        let world = World {
            control_plane,
            ..world()
        };
        let bound = made(
            &Enforced,
            &world,
            PlanKind::ApplyConfig,
            Requested::default(),
        )
        .unwrap();
        assert_eq!(bound.delivery.control_plane, control_plane);
    }
}

#[test]
fn with_an_open_drift_record_the_plan_is_a_revert_of_what_was_observed() {
    let drifted = World {
        scope: scope(Some(7)),
        drift_digest: Some(ConfigDigest::of(b"drifted")),
        ..world()
    };
    let bound = made(
        &Enforced,
        &drifted,
        PlanKind::ApplyConfig,
        Requested::default(),
    )
    .unwrap();
    assert!(bound.is_revert());
    assert_eq!(bound.drift, Some(TimelineRevision(7)));
    assert_eq!(bound.pre_dispatch_digest, ConfigDigest::of(b"drifted"));
}

#[test]
fn an_adopt_plan_expects_the_import_base_and_any_machine_type() {
    let first = World {
        applied: None,
        covered: Some(ReleaseMachineFacts {
            machine_type: MachineType::ControlPlane,
            ..covered()
        }),
        desired: Some(ReleaseId::from_bits(5)),
        ..world()
    };
    let bound = made(&Enforced, &first, PlanKind::Adopt, Requested::default()).unwrap();
    assert_eq!(bound.pre_dispatch_digest, ConfigDigest::of(b"imported"));
    assert_eq!(bound.baseline, None);
    assert_eq!(bound.deadlines(), None);
    assert!(!bound.is_revert());
}

// covers-part: EaR-PLN-1 (each reason to refuse a new plan refuses alone)
#[test]
fn each_refusal_of_a_plan_refuses_alone() {
    let unaccounted = World {
        scope: Scope {
            state: ScopeState::PreRestoreUnaccounted,
            ..scope(None)
        },
        ..world()
    };
    let other_assignment = World {
        assignment_head: Some((
            AssignmentAt {
                head: AssignmentId::from_bits(1),
                revision: Revision(2),
            },
            Some(AssignmentRevisionId::from_bits(2)),
        )),
        ..world()
    };
    let undesired = World {
        desired: Some(ReleaseId::from_bits(5)),
        ..world()
    };
    let unapplied = World {
        applied: None,
        ..world()
    };
    let machine = MachineId::from_bits(1);
    let cases = [
        (
            unaccounted,
            PlanKind::ApplyConfig,
            CreateRefusal::Unaccounted(Unaccounted { machine }),
            Rule::ScopeAccountedFor,
        ),
        (
            other_assignment,
            PlanKind::ApplyConfig,
            CreateRefusal::AssignmentMoved,
            Rule::PlanAssignmentCurrent,
        ),
        (
            undesired,
            PlanKind::ApplyConfig,
            CreateRefusal::NotDesired {
                desired: Some(ReleaseId::from_bits(5)),
            },
            Rule::PlanReleaseIsDesired,
        ),
        (
            unapplied,
            PlanKind::ApplyConfig,
            CreateRefusal::NoApplied,
            Rule::PlanNeedsApplied,
        ),
        (
            world(),
            PlanKind::Adopt,
            CreateRefusal::NothingToAdopt,
            Rule::AdoptNeedsReason,
        ),
    ];
    for (world, kind, refusal, rule) in cases {
        let refused = made(&Enforced, &world, kind, Requested::default());
        assert_eq!(refused, Err(refusal));
        let rules: &'static [Rule] = vec![rule].leak();
        let control = made(&Without::rules(rules), &world, kind, Requested::default());
        assert!(control.is_ok(), "{}", rule.name());
    }
    let uncovered = World {
        covered: None,
        ..world()
    };
    assert_eq!(
        made(
            &Enforced,
            &uncovered,
            PlanKind::ApplyConfig,
            Requested::default()
        ),
        Err(CreateRefusal::NotCovered {
            release: ReleaseId::from_bits(1),
            machine
        })
    );
}

// covers-part: EaR-PLN-1 (a plan's durations stay in range and within the server's limits)
#[test]
fn durations_keep_their_ranges_and_the_deployments_bounds() {
    let ask = |requested: Requested, kind| in_range(&Enforced, &requested, kind);
    let none = Requested::default();
    assert_eq!(ask(none, PlanKind::ApplyConfig), Ok(()));
    for value in [1, 604_800] {
        let requested = Requested {
            expires_in: Some(value),
            ..none
        };
        assert_eq!(ask(requested, PlanKind::Adopt), Ok(()));
    }
    for value in [0, 604_801, -1] {
        let requested = Requested {
            check_validity: Some(value),
            ..none
        };
        assert!(ask(requested, PlanKind::ApplyConfig).is_err());
        assert!(
            in_range(
                &Without::rules(&[Rule::PlanDurationsInRange]),
                &requested,
                PlanKind::ApplyConfig
            )
            .is_ok()
        );
    }
    for attempts in [0, 11] {
        let requested = Requested {
            max_attempts: Some(attempts),
            ..none
        };
        assert!(ask(requested, PlanKind::ApplyConfig).is_err());
        assert!(
            in_range(
                &Without::rules(&[Rule::PlanDurationsInRange]),
                &requested,
                PlanKind::ApplyConfig
            )
            .is_ok()
        );
    }
    let transport = |seconds| Requested {
        transport_deadline: Some(seconds),
        ..none
    };
    assert!(ask(transport(5), PlanKind::Adopt).is_err());
    let member = "transportDeadlineSeconds";
    for (requested, rule) in [
        (transport(121), "is above the maximum transport deadline"),
        (
            Requested {
                verification_deadline: Some(60),
                ..transport(100)
            },
            "is above the verification deadline",
        ),
    ] {
        let refusal = CreateRefusal::Duration(DurationRefusal { member, rule });
        assert_eq!(
            made(&Enforced, &world(), PlanKind::ApplyConfig, requested),
            Err(refusal)
        );
        let control = Without::rules(&[Rule::PlanTransportBounded]);
        assert!(made(&control, &world(), PlanKind::ApplyConfig, requested).is_ok());
    }
}

#[test]
fn a_process_without_a_maximum_transport_deadline_plans_adoptions_alone() {
    let mut world = world();
    world.limits.max_transport = 0;
    for transport_deadline in [None, Some(5)] {
        let requested = Requested {
            transport_deadline,
            ..Requested::default()
        };
        let refused = made(&Enforced, &world, PlanKind::ApplyConfig, requested);
        assert_eq!(refused, Err(CreateRefusal::NoMaximum));
    }
    world.applied = None;
    assert!(made(&Enforced, &world, PlanKind::Adopt, Requested::default()).is_ok());
}

#[test]
fn the_default_transport_deadline_never_exceeds_the_maximum() {
    let limits = PlanLimits {
        max_transport: 40,
        ..LIMITS
    };
    let filled = deadlines(&Enforced, &Requested::default(), &limits).unwrap();
    assert_eq!(filled.transport, Span::seconds(40));
}

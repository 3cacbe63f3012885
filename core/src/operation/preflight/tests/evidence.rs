//! What was read of the node and of the artifact, part by part.

use bronzeward_without::Without;
use bronzeward_words::Purpose;
use bronzeward_words::id::MachineId;
use bronzeward_words::rules::Enforced;

use super::{World, check, commitment, first_attempt, operation, refuses, retry};
use crate::fence::Owner;
use crate::node_observation::Read;
use crate::node_observation::tests::{access, controller, observation};
use crate::operation::control_plane::{ControlPlane, Etcd};
use crate::operation::preflight::*;
use crate::plan::tests::{ARTIFACT, at, epoch};
use crate::recovery::epoch::ProcessEpoch;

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
fn a_later_reading_of_etcd_does_not_make_up_for_evidence_without_one() {
    let mut world = commitment();
    world.binding.delivery.control_plane = true;
    let mut healed = world.observation.clone();
    healed.values.etcd = Read::Value(Etcd {
        members: [1].into(),
        ..Etcd::default()
    });
    world.control_planes = vec![ControlPlane {
        machine: world.binding.machine,
        identity: world.binding.identity.clone(),
        reading: Some(healed.clone()),
    }];
    let cause = PreflightCause::ControlPlaneNotRead;
    refuses(&world, true, cause, &[Rule::ControlPlanesRead]);
    world.observation = healed;
    assert_eq!(check(&Enforced, &world, true), Ok(false));
}

//! What a commitment asks of the plan and of all that it binds.

use bronzeward_without::Without;
use bronzeward_words::Purpose;
use bronzeward_words::id::{AssignmentId, MachineId, ReleaseId};
use bronzeward_words::rules::Enforced;

use super::{World, check, commitment, first_attempt, refuses};
use crate::head::AssignmentAt;
use crate::node_observation::tests::observation;
use crate::operation::preflight::*;
use crate::plan::Plan;
use crate::plan::tests::{approval, at, binding};
use crate::recovery::scope::Scope;
use crate::revision::{BaselineRevision, Revision, TimelineRevision};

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

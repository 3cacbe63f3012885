use super::*;
use crate::plan::Plan;
use crate::plan::tests::{approved, at, binding, epoch};

/// Everything that can hold a machine or a plan back, all at once.
fn stuck() -> PlanFacts {
    let holder = Holder {
        operation: OperationId::from_bits(1),
        since: at(3),
        unresolved: true,
        staged: false,
    };
    PlanFacts {
        epoch: EpochId::from_bits(2),
        entered: Some(at(1)),
        newer: Some((ReleaseId::from_bits(2), at(2))),
        machine: MachineFacts {
            recovery: Some((EpochId::from_bits(2), at(1))),
            holder: Some(holder),
            freeze: Some((ActId::from_bits(1), at(4))),
            drift: Some((TimelineRevision(5), ObservationId::from_bits(1), at(5))),
            sighted: None,
            unseen: Some(Unseen {
                observation: ObservationId::from_bits(2),
                at: at(6),
                accessed: false,
            }),
        },
        cluster: Some(Holder {
            operation: OperationId::from_bits(2),
            ..holder
        }),
        control_plane_plan: Some(PlanId::from_bits(2)),
        objection: Some(Objection {
            cause: PreflightCause::EtcdAlarm,
            machine: MachineId::from_bits(3),
        }),
        failure: Some(EarlierFailure {
            operation: OperationId::from_bits(3),
            machine: MachineId::from_bits(2),
            at: at(500),
            continued: false,
        }),
    }
}

/// Ends what a plan waits for, as somebody would.
fn end(facts: &mut PlanFacts, condition: WaitingCondition) {
    match condition {
        WaitingCondition::Approval | WaitingCondition::EarlierEpoch => facts.epoch = epoch(),
        WaitingCondition::NewerRelease => facts.newer = None,
        WaitingCondition::Recovery => facts.machine.recovery = None,
        WaitingCondition::Frozen => facts.machine.freeze = None,
        WaitingCondition::ChangedOutside => facts.machine.drift = None,
        WaitingCondition::MachineBusy => facts.machine.holder = None,
        WaitingCondition::ClusterBusy | WaitingCondition::Reboot => facts.cluster = None,
        WaitingCondition::ControlPlanesFirst => facts.control_plane_plan = None,
        WaitingCondition::ControlPlaneHealth => facts.objection = None,
        WaitingCondition::EarlierFailure => facts.failure = None,
        WaitingCondition::NoAccess => {
            let unseen = facts.machine.unseen.as_mut();
            unseen.expect("a reading").accessed = true;
        }
        WaitingCondition::NotOfCluster
        | WaitingCondition::AnotherMachine
        | WaitingCondition::AnotherCluster
        | WaitingCondition::InstalledAgain => facts.machine.sighted = None,
        WaitingCondition::NoReading => facts.machine.unseen = None,
    }
}

#[test]
fn an_approved_plan_waits_for_one_thing_after_the_other_until_nothing_holds_it() {
    let (mut facts, plan) = (stuck(), AnyPlan::Approved(approved()));
    let mut seen = Vec::new();
    while let Some(waiting) = facts.waiting(&plan) {
        assert!(waiting.record.is_some());
        seen.push((waiting.condition.as_str(), waiting.role.map(Role::as_str)));
        end(&mut facts, waiting.condition);
    }
    let expected = [
        ("newer-release", Some("publisher")),
        ("earlier-epoch", Some("approver")),
        ("recovery", Some("recovery-admin")),
        ("frozen", Some("approver")),
        ("changed-outside", Some("author")),
        ("machine-busy", Some("recovery-admin")),
        ("cluster-busy", Some("recovery-admin")),
        ("earlier-failure", Some("approver")),
        ("control-planes-first", None),
        ("no-access", None),
        ("no-reading", None),
        ("control-plane-health", None),
    ];
    assert_eq!(seen, expected);
}

#[test]
fn a_plan_that_nobody_approved_waits_for_that_alone() {
    let plan = AnyPlan::Proposed(Plan::proposed(binding()));
    let mut facts = stuck();
    let waiting = facts.waiting(&plan).expect("a newer release");
    assert_eq!(waiting.condition, WaitingCondition::NewerRelease);
    facts.newer = None;
    let waiting = facts.waiting(&plan).expect("an approval");
    assert_eq!(waiting.condition, WaitingCondition::Approval);
    assert_eq!((waiting.since, waiting.record), (at(0), None));
}

#[test]
fn a_machine_waits_whatever_is_planned_and_not_for_an_operation_that_goes_on() {
    let mut machine = stuck().machine;
    machine.recovery = None;
    let waits = |machine: &MachineFacts| machine.waiting().map(|waiting| waiting.condition);
    assert_eq!(waits(&machine), Some(WaitingCondition::MachineBusy));
    let holder = machine.holder.as_mut();
    holder.expect("a holder").unresolved = false;
    assert_eq!(waits(&machine), Some(WaitingCondition::Frozen));
    machine.freeze = None;
    assert_eq!(waits(&machine), Some(WaitingCondition::ChangedOutside));
    // The plan that undoes the change does not wait for it.
    let facts = PlanFacts { machine, ..stuck() };
    assert_eq!(facts.machine.changed(Some(TimelineRevision(5))), None);
}

use super::*;
use bronzeward_without::Without;
use bronzeward_words::rules::Enforced;

const NOW: fn() -> EpochId = || EpochId::from_bits(2);

fn scope(state: ScopeState) -> Scope {
    Scope {
        machine: MachineId::from_bits(1),
        state,
        frozen: false,
        open_drift: None,
    }
}

fn evidence() -> MarkEvidence {
    MarkEvidence {
        observation: ObservationId::from_bits(1),
        identity_read: true,
        identity_matches: true,
        after_accounting: true,
        operation_moved_since: false,
        access_as_checked: true,
        access_checked: true,
        failed_dependencies: Vec::new(),
        operation_open: false,
    }
}

#[test]
fn the_gate_names_what_closes_it_and_each_rule_alone_opens_it() {
    let drift = |revision| Some(TimelineRevision(revision));
    let normal = scope(ScopeState::Normal);
    let cases = [
        (
            Scope {
                frozen: true,
                ..normal
            },
            false,
            None,
            PreflightCause::MachineFrozen,
            Rule::NotFrozen,
        ),
        (
            Scope {
                open_drift: drift(4),
                ..normal
            },
            false,
            None,
            PreflightCause::DriftOpen,
            Rule::DriftBound,
        ),
        (
            normal,
            false,
            drift(4),
            PreflightCause::DriftEnded,
            Rule::BoundDriftOpen,
        ),
        (
            normal,
            true,
            None,
            PreflightCause::MachineNotReleased,
            Rule::ScopeReleased,
        ),
        (
            scope(ScopeState::Released {
                epoch: EpochId::from_bits(1),
            }),
            true,
            None,
            PreflightCause::MachineNotReleased,
            Rule::ScopeReleased,
        ),
    ];
    for (scope, recovery, bound, closed, rule) in cases {
        assert_eq!(
            scope.gate(&Enforced, recovery, NOW(), bound, false),
            [closed]
        );
        let rules: &'static [Rule] = vec![rule].leak();
        assert_eq!(
            scope.gate(&Without::rules(rules), recovery, NOW(), bound, false),
            []
        );
    }
    assert_eq!(normal.gate(&Enforced, false, NOW(), None, false), []);
    let bound = Scope {
        open_drift: drift(4),
        ..normal
    };
    assert_eq!(bound.gate(&Enforced, false, NOW(), drift(4), false), []);
    let released = scope(ScopeState::Released { epoch: NOW() });
    assert_eq!(released.gate(&Enforced, true, NOW(), None, false), []);
}

#[test]
fn an_adoption_passes_a_freeze_and_nothing_else() {
    let frozen = Scope {
        frozen: true,
        ..scope(ScopeState::Normal)
    };
    assert_eq!(frozen.gate(&Enforced, false, NOW(), None, true), []);
    assert_eq!(
        frozen.gate(&Enforced, true, NOW(), None, true),
        [PreflightCause::MachineNotReleased]
    );
}

#[test]
fn only_a_machine_that_answers_nothing_is_written_off() {
    use crate::node_observation::tests::observation;
    use crate::node_observation::{Unread, Values};
    use bronzeward_words::Purpose;
    let answers = observation(Purpose::Recovery, 5, b"a");
    let mut silent = answers.clone();
    silent.values = Values::none(Unread::TalosAccessUnavailable);
    let blocked = scope(ScopeState::Blocked);
    assert_eq!(
        blocked.decommission(
            &Enforced,
            &crate::node_observation::tests::identity(),
            &silent
        ),
        Ok(ScopeState::Retired)
    );
    assert_eq!(
        blocked.decommission(
            &Enforced,
            &crate::node_observation::tests::identity(),
            &answers
        ),
        Err(DecommissionRefusal::Observable(answers.started.id))
    );
    let control = Without::rules(&[Rule::DecommissionUnobservable]);
    assert!(
        blocked
            .decommission(
                &control,
                &crate::node_observation::tests::identity(),
                &answers
            )
            .is_ok()
    );
    assert_eq!(
        scope(ScopeState::Retired).decommission(
            &Enforced,
            &crate::node_observation::tests::identity(),
            &silent
        ),
        Err(DecommissionRefusal::AlreadyRetired)
    );
}

#[test]
fn a_freeze_is_taken_once_and_undone_once() {
    let frozen = scope(ScopeState::Normal).freeze().unwrap();
    assert_eq!(frozen.freeze(), Err(ScopeRefusal::AlreadyFrozen));
    let thawed = frozen.unfreeze(&Enforced).unwrap();
    assert_eq!(thawed.unfreeze(&Enforced), Err(ScopeRefusal::NotFrozen));
    let unaccounted = Scope {
        frozen: true,
        ..scope(ScopeState::PreRestoreUnaccounted)
    };
    assert_eq!(
        unaccounted.unfreeze(&Enforced),
        Err(ScopeRefusal::Unaccounted)
    );
    assert!(
        unaccounted
            .unfreeze(&Without::rules(&[Rule::ScopeAccountedFor]))
            .is_ok()
    );
}

#[test]
fn a_mark_goes_where_its_evidence_points() {
    let blocked = scope(ScopeState::Blocked);
    let mark = |evidence: &MarkEvidence| blocked.mark(&Enforced, evidence).unwrap();
    assert_eq!(mark(&evidence()).to, ScopeState::Ready);
    let open = MarkEvidence {
        operation_open: true,
        ..evidence()
    };
    assert_eq!(mark(&open).to, ScopeState::Unresolved);
    let observation = Missing::Observation(ObservationId::from_bits(1));
    for (unusable, missing) in [
        (
            MarkEvidence {
                identity_read: false,
                ..evidence()
            },
            observation,
        ),
        (
            MarkEvidence {
                after_accounting: false,
                ..evidence()
            },
            observation,
        ),
        (
            MarkEvidence {
                operation_moved_since: true,
                ..evidence()
            },
            observation,
        ),
        (
            MarkEvidence {
                access_as_checked: false,
                ..evidence()
            },
            observation,
        ),
        (
            MarkEvidence {
                identity_matches: false,
                ..evidence()
            },
            Missing::Identity,
        ),
        (
            MarkEvidence {
                access_checked: false,
                ..evidence()
            },
            Missing::TalosAccess,
        ),
        (
            MarkEvidence {
                failed_dependencies: vec![DependencyId::from_bits(3)],
                ..evidence()
            },
            Missing::Dependency(DependencyId::from_bits(3)),
        ),
    ] {
        let marked = mark(&unusable);
        assert_eq!(marked.to, ScopeState::Blocked);
        assert_eq!(marked.missing, vec![missing]);
    }
    let late = MarkEvidence {
        after_accounting: false,
        ..evidence()
    };
    let control = blocked
        .mark(&Without::rules(&[Rule::MarkEvidence]), &late)
        .unwrap();
    assert_eq!(control.to, ScopeState::Ready);
}

#[test]
fn a_scope_is_marked_between_its_accounting_and_its_release_only() {
    for (state, refusal) in [
        (ScopeState::Normal, ScopeRefusal::NotMarkable),
        (
            ScopeState::Released { epoch: NOW() },
            ScopeRefusal::NotMarkable,
        ),
        (ScopeState::PreRestoreUnaccounted, ScopeRefusal::Unaccounted),
    ] {
        assert_eq!(scope(state).mark(&Enforced, &evidence()), Err(refusal));
    }
}

#[test]
fn only_a_ready_scope_is_released_and_for_the_release_its_mark_checked() {
    let release = |state, marked, desired| scope(state).release(&Enforced, NOW(), marked, desired);
    let rel = |bits| Some(ReleaseId::from_bits(bits));
    let released = ScopeState::Released { epoch: NOW() };
    assert_eq!(release(ScopeState::Ready, rel(1), rel(1)), Ok(released));
    assert_eq!(release(ScopeState::Ready, None, None), Ok(released));
    assert_eq!(
        release(ScopeState::Ready, rel(1), rel(2)),
        Err(ScopeRefusal::DesiredChanged)
    );
    assert_eq!(
        release(ScopeState::Blocked, None, None),
        Err(ScopeRefusal::NotReady)
    );
    assert_eq!(
        release(ScopeState::PreRestoreUnaccounted, None, None),
        Err(ScopeRefusal::Unaccounted)
    );
    let control = Without::rules(&[Rule::ReleaseNeedsReady]);
    assert!(
        scope(ScopeState::Blocked)
            .release(&control, NOW(), None, None)
            .is_ok()
    );
}

#[test]
fn an_entry_puts_every_scope_back_but_a_retired_one() {
    assert_eq!(
        ScopeState::Released { epoch: NOW() }.entered(),
        ScopeState::PreRestoreUnaccounted
    );
    assert_eq!(ScopeState::Retired.entered(), ScopeState::Retired);
    assert_eq!(
        scope(ScopeState::PreRestoreUnaccounted).account(true),
        Ok(ScopeState::Unresolved)
    );
    assert_eq!(
        scope(ScopeState::PreRestoreUnaccounted).account(false),
        Ok(ScopeState::Blocked)
    );
    assert_eq!(
        scope(ScopeState::Blocked).account(false),
        Err(ScopeRefusal::NotUnaccounted)
    );
}

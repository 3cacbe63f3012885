use super::*;
use crate::node_observation::tests::observation;
use crate::operation::attempt::Accounting;
use crate::operation::attempt::tests::attempt;
use crate::plan::tests::{ARTIFACT, BEFORE, at, signed};
use crate::revision::BaselineRevision;
use bronzeward_without::Without;
use bronzeward_words::AppliedSource;
use bronzeward_words::Role;
use bronzeward_words::id::ReleaseId;
use bronzeward_words::rules::Enforced;

fn applied() -> Applied {
    Applied {
        release: ReleaseId::from_bits(1),
        digest: ConfigDigest::of(BEFORE),
        source: AppliedSource::Operation,
        baseline: BaselineRevision(1),
    }
}

fn open() -> OpenDrift {
    OpenDrift {
        machine: MachineId::from_bits(1),
        revision: TimelineRevision(4),
        applied_digest: ConfigDigest::of(BEFORE),
        observed_digest: ConfigDigest::of(b"x"),
        shown_since: DbTime::from_seconds(0),
        observation: ObservationId::from_bits(1),
        last_observation: ObservationId::from_bits(1),
        late_landing: None,
    }
}

struct Case {
    observation: Observation,
    superseded: bool,
    held: bool,
    open: Option<OpenDrift>,
}

fn case(purpose: Purpose, configuration: &[u8]) -> Case {
    Case {
        observation: observation(purpose, 10, configuration),
        superseded: false,
        held: false,
        open: None,
    }
}

fn run<R: Rules>(rules: &R, case: &Case) -> Detection {
    let applied = applied();
    detect(
        rules,
        &Facts {
            observation: &case.observation,
            applied: Some(&applied),
            superseded: case.superseded,
            held_since_basis: case.held,
            open: case.open.as_ref(),
            accounted: None,
        },
    )
}

#[test]
fn machines_read_at_one_time_become_due_apart_within_a_tenth_of_the_interval() {
    let (interval, last) = (Span::seconds(300), at(0));
    let first_due = |bits: u128| {
        let machine = MachineId::from_bits(bits);
        (300..=330)
            .find(|seconds| due(interval, machine, last, at(*seconds)))
            .unwrap()
    };
    let times: std::collections::BTreeSet<i64> = (1..100).map(first_due).collect();
    assert!(times.len() > 20, "{times:?}");
    assert!((1..100).all(|bits| !due(interval, MachineId::from_bits(bits), last, at(299))));
    // A reading later, the same machine is due at another distance.
    let machine = MachineId::from_bits(1);
    let lengths: std::collections::BTreeSet<i64> = (0..20)
        .map(|last| jitter(interval, machine, at(last)).as_micros())
        .collect();
    assert!(lengths.len() > 10);
    assert!(due(Span::seconds(0), machine, last, last));
}

#[test]
fn a_differing_reading_opens_then_extends_and_a_matching_one_closes() {
    let differs = case(Purpose::Drift, b"x");
    assert!(matches!(run(&Enforced, &differs), Detection::Open { .. }));
    let again = Case {
        open: Some(open()),
        ..case(Purpose::Drift, b"y")
    };
    assert!(matches!(run(&Enforced, &again), Detection::Extend { .. }));
    let back = Case {
        open: Some(open()),
        ..case(Purpose::Drift, BEFORE)
    };
    assert_eq!(run(&Enforced, &back), Detection::Return);
    assert_eq!(
        run(&Enforced, &case(Purpose::Drift, BEFORE)),
        Detection::Nothing
    );
}

// covers-part: EaR-DRF-1 (each reason to open no record holds alone)
#[test]
fn each_reason_to_open_nothing_holds_alone() {
    let mut moved = case(Purpose::Drift, b"x");
    moved.observation.started.baseline = None;
    let cases = [
        (moved, Rule::DriftBaselineUnmoved),
        (
            Case {
                superseded: true,
                ..case(Purpose::Drift, b"x")
            },
            Rule::DriftNotSuperseded,
        ),
        (
            Case {
                held: true,
                ..case(Purpose::Drift, b"x")
            },
            Rule::DriftScopeFree,
        ),
        (
            Case {
                held: true,
                ..case(Purpose::Evidence, b"x")
            },
            Rule::DriftScopeFree,
        ),
    ];
    for (case, rule) in cases {
        assert_eq!(run(&Enforced, &case), Detection::Nothing);
        let rules: &'static [Rule] = vec![rule].leak();
        assert!(matches!(
            run(&Without::rules(rules), &case),
            Detection::Open { .. }
        ));
    }
    let back = Case {
        open: Some(open()),
        ..case(Purpose::Drift, BEFORE)
    };
    assert_eq!(
        run(&Without::rules(&[Rule::DriftReturns]), &back),
        Detection::Nothing
    );
    let again = Case {
        open: Some(open()),
        ..case(Purpose::Drift, b"y")
    };
    let control = run(&Without::rules(&[Rule::DriftOpensOnce]), &again);
    assert!(matches!(control, Detection::Open { .. }));
}

#[test]
fn recovery_and_publication_readings_and_unread_ones_detect_nothing() {
    for purpose in [Purpose::Recovery, Purpose::Publication] {
        assert_eq!(run(&Enforced, &case(purpose, b"x")), Detection::Nothing);
    }
    let mut unread = case(Purpose::Drift, b"x");
    unread.observation.values.configuration =
        crate::node_observation::Read::Unread(crate::node_observation::Unread::Refused);
    assert_eq!(run(&Enforced, &unread), Detection::Nothing);
    let failed = Case {
        held: true,
        ..case(Purpose::Completion, b"x")
    };
    assert!(matches!(run(&Enforced, &failed), Detection::Open { .. }));
}

#[test]
fn a_landing_after_its_accounting_is_linked_to_its_operation() {
    let mut decided = attempt(1, 5);
    decided.accounting = Some(Accounting {
        by: signed(Role::RecoveryAdmin),
        start: ObservationId::from_bits(1),
        end: ObservationId::from_bits(2),
        facts: std::collections::BTreeMap::new(),
        revision: TimelineRevision(8),
        at: at(8),
    });
    let attempts = [decided];
    let operation = OperationId::from_bits(1);
    let applied = applied();
    let landed = observation(Purpose::Drift, 10, ARTIFACT);
    let facts = Facts {
        observation: &landed,
        applied: Some(&applied),
        superseded: false,
        held_since_basis: false,
        open: None,
        accounted: Some(AccountedOperation {
            operation,
            artifact: ConfigDigest::of(ARTIFACT),
            attempts: &attempts,
        }),
    };
    let linked = |rules: &dyn Fn(&Facts<'_>) -> Detection| match rules(&facts) {
        Detection::Open { late_landing, .. } => late_landing,
        Detection::Nothing | Detection::Extend { .. } | Detection::Return => None,
    };
    assert_eq!(linked(&|facts| detect(&Enforced, facts)), Some(operation));
    let control = Without::rules(&[Rule::LateLandingLinked]);
    assert_eq!(linked(&|facts| detect(&control, facts)), None);
}

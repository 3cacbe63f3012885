use super::*;
use crate::fence::{Generation, Owner};
use crate::node_observation::tests::{access, endpoint, observation};
use crate::node_observation::{Read, Unread};
use bronzeward_without::Without;
use bronzeward_words::id::EpochId;
use bronzeward_words::rules::Enforced;

pub(crate) fn attempt(number: u8, revision: i64) -> Attempt {
    Attempt {
        id: AttemptId::from_bits(u128::from(number)),
        operation: OperationId::from_bits(1),
        machine: MachineId::from_bits(1),
        number,
        fence: Fence {
            owner: Owner::new("a", 1, 1).unwrap(),
            generation: Generation::FIRST,
            epoch: EpochId::from_bits(1),
        },
        route: endpoint(),
        evidence: ObservationId::from_bits(1),
        access: access(1),
        revision: TimelineRevision(revision),
        at: DbTime::from_seconds(revision),
        transport_deadline: DbTime::from_seconds(revision + 60),
        verification_deadline: DbTime::from_seconds(revision + 600),
        response: None,
        accounting: None,
    }
}

pub(crate) fn answered(mut attempt: Attempt, class: ResponseClass, revision: i64) -> Attempt {
    attempt.response = Some(Response {
        class,
        code: "ok",
        revision: TimelineRevision(revision),
        at: DbTime::from_seconds(revision),
    });
    attempt
}

// covers-part: EaR-RSP-1 (any answer of a node accounts for its attempt, silence does not)
#[test]
fn every_answer_of_the_node_accounts_and_silence_does_not() {
    for class in ResponseClass::ALL {
        assert_eq!(ResponseClass::parse(class.as_str()), Some(class));
        let accounted = answered(attempt(1, 1), class, 4).accounted_at();
        match class {
            ResponseClass::Transport => assert_eq!(accounted, None),
            ResponseClass::Accepted
            | ResponseClass::RefusedValidation
            | ResponseClass::RefusedImmediate
            | ResponseClass::Answered => assert_eq!(accounted, Some(TimelineRevision(4))),
        }
    }
    assert_eq!(attempt(1, 1).accounted_at(), None);
}

#[test]
fn one_unaccounted_attempt_leaves_them_all_unaccounted() {
    let first = answered(attempt(1, 1), ResponseClass::Answered, 4);
    let second = answered(attempt(2, 5), ResponseClass::Transport, 6);
    assert_eq!(all_accounted_at(&[first.clone(), second.clone()]), None);
    let second = answered(second, ResponseClass::Accepted, 9);
    assert_eq!(
        all_accounted_at(&[first, second]),
        Some(TimelineRevision(9))
    );
    assert_eq!(all_accounted_at(&[]), None);
}

// covers: EaR-ACC-1 (an accounting is refused while any one of its conditions fails)
#[test]
fn each_condition_of_an_accounting_refuses_alone() {
    // Deadline at 100, stop at 110, floor 30: start after 110, end 30 later.
    let start = observation(Purpose::Recovery, 120, b"a");
    let end = observation(Purpose::Recovery, 151, b"a");
    let facts = |start, end| AccountingFacts {
        transport_deadline: DbTime::from_seconds(100),
        stopped_at: Some(DbTime::from_seconds(110)),
        first_read_after_deadline: Some(DbTime::from_seconds(121)),
        settle_floor: Span::seconds(30),
        start,
        end,
        explained: false,
        accounted: false,
        now: DbTime::from_seconds(152),
    };
    assert_eq!(accountable(&Enforced, &facts(&start, &end)), Ok(()));
    let early = observation(Purpose::Recovery, 109, b"a");
    let hasty = observation(Purpose::Recovery, 150, b"a");
    let drift = observation(Purpose::Drift, 120, b"a");
    let mut blind = start.clone();
    blind.values.identity = Read::Unread(Unread::Refused);
    let mut rebooted = end.clone();
    if let Read::Value(read) = &mut rebooted.values.configuration {
        read.resource_created = "2026-09-26T10:00:00Z".into();
    }
    let running = AccountingFacts {
        stopped_at: None,
        ..facts(&start, &end)
    };
    let twice = AccountingFacts {
        accounted: true,
        ..facts(&start, &end)
    };
    let soon = AccountingFacts {
        now: DbTime::from_seconds(150),
        ..facts(&start, &end)
    };
    let cases = [
        (twice, NotAccountable::AlreadyAccounted, Rule::AccountedOnce),
        (
            running,
            NotAccountable::ExecutorNotStopped,
            Rule::ExecutorStopped,
        ),
        (
            facts(&early, &end),
            NotAccountable::StartTooEarly,
            Rule::StartAfterDeadline,
        ),
        (
            facts(&start, &hasty),
            NotAccountable::EndTooEarly,
            Rule::EndAfterFloor,
        ),
        (soon, NotAccountable::SettleFloor, Rule::SettleFloor),
        (
            facts(&blind, &end),
            NotAccountable::Unread,
            Rule::BracketsRead,
        ),
        (
            facts(&drift, &end),
            NotAccountable::NotRecoveryObservations,
            Rule::BracketsRead,
        ),
        (
            facts(&start, &rebooted),
            NotAccountable::Unexplained,
            Rule::VersionChangeExplained,
        ),
    ];
    for (facts, refusal, rule) in cases {
        assert_eq!(accountable(&Enforced, &facts), Err(refusal));
        let rules: &'static [Rule] = vec![rule].leak();
        assert_eq!(
            accountable(&Without::rules(rules), &facts),
            Ok(()),
            "{}",
            rule.name()
        );
    }
    let explained = AccountingFacts {
        explained: true,
        ..facts(&start, &rebooted)
    };
    assert_eq!(accountable(&Enforced, &explained), Ok(()));
}

//! The limits of admitting an input, with the numbers that a server has.

use bronzeward_core::time::{DbTime, Span};
use bronzeward_words::observed::{Coverage, InputLimit, Normalization};

use super::scene::{START, input};
use super::*;
use crate::input::{Input, InputRefused, Ledger, make_room, replay};
use crate::limits::Limits;

const NOW: DbTime = DbTime::from_seconds(START);
const MIB: i64 = 1 << 20;

fn pending(producer: &str, sequence: i64, body_bytes: i64) -> Input {
    Input {
        producer: producer.to_owned(),
        body_bytes,
        ..input("server", Coverage::Complete, START, sequence)
    }
}

fn applied(producer: &str, sequence: i64, body_bytes: i64) -> Input {
    Input {
        normalization: Normalization::Applied,
        ..pending(producer, sequence, body_bytes)
    }
}

/// The sequences of the bodies that are cleared, or the limit that refuses.
fn cleared(kept: &[Input], new: &Input) -> Result<Vec<i64>, InputLimit> {
    match make_room(&Limits::default(), kept, new) {
        Ok(cleared) => Ok(cleared.iter().map(|input| input.sequence).collect()),
        Err(InputRefused::Limit { limit, .. }) => Err(limit),
        Err(other) => panic!("{other:?}"),
    }
}

// covers-part: OBS-INP-6 (the 61st request in any minute is refused until the first is a minute old)
#[test]
fn sixty_requests_fit_into_any_minute_and_the_refusal_says_when_the_next_does() {
    let mut ledger = Ledger::new(INVENTORY);
    let mut count = |millis| ledger.count(&Limits::default(), NOW + Span::millis(millis));
    for request in 0..60 {
        assert_eq!(count(500 + request), Ok(()));
    }
    for (millis, retry_seconds) in [(600, 60), (30_500, 30), (60_499, 1)] {
        let limit = InputLimit::Rate;
        assert_eq!(
            count(millis),
            Err(InputRefused::Limit {
                limit,
                retry_seconds
            })
        );
    }
    assert_eq!(count(60_500), Ok(()));
    assert!(count(60_500).is_err());
}

// covers-part: OBS-INP-5 (a read up to 60 seconds ahead is taken, and no later one)
#[test]
fn a_read_too_far_ahead_takes_no_sequence() {
    let mut ledger = Ledger::new(INVENTORY);
    assert_eq!(
        ledger.number(&ALL, START + 61, None, NOW),
        Err(InputRefused::Ahead)
    );
    assert_eq!(ledger.number(&ALL, START + 60, None, NOW), Ok(1));
}

// covers-part: OBS-INP-3 (once a receipt is gone, nothing that was read no later is taken)
#[test]
fn the_1025th_input_retires_the_first_and_all_that_was_read_no_later() {
    let (limits, mut ledger) = (Limits::default(), Ledger::new(INVENTORY));
    let first_slot = ledger.next_slot(&limits);
    for sequence in 1..=1024 {
        assert_eq!(ledger.next_slot(&limits) == first_slot, sequence == 1);
        assert_eq!(ledger.number(&ALL, START, None, NOW), Ok(sequence));
    }
    assert_eq!(ledger.next_slot(&limits), first_slot);
    assert!(
        ledger
            .number(&ALL, START + 1, Some(&pending("a", 1, 1)), NOW)
            .is_err()
    );
    assert_eq!(
        ledger.number(&ALL, START + 1, Some(&applied("a", 1, 1)), NOW),
        Ok(1025)
    );
    assert_eq!(
        ledger.number(&ALL, START, None, NOW),
        Err(InputRefused::Retired)
    );
    let older = Input {
        read_at: START - 9,
        ..applied("a", 2, 1)
    };
    assert_eq!(ledger.number(&ALL, START + 1, Some(&older), NOW), Ok(1026));
    assert_eq!(ledger.retired_read_at, Some(START));
    assert_eq!(
        ledger.number(&without(Rule::ReadNotRetired), START, None, NOW),
        Ok(1027)
    );
}

#[test]
fn a_known_submission_answers_for_its_own_content_alone() {
    assert_eq!(replay(&ALL, true), Ok(()));
    assert_eq!(replay(&ALL, false), Err(InputRefused::OtherContent));
    assert_eq!(replay(&without(Rule::SubmissionContent), false), Ok(()));
}

// covers-part: OBS-INP-6 (the 17th pending input is refused, and no pending body is cleared to make room)
#[test]
fn what_is_pending_is_never_cleared_and_refuses_what_does_not_fit() {
    let waiting: Vec<Input> = (1..=16).map(|n| pending(&n.to_string(), n, 1)).collect();
    assert_eq!(cleared(&waiting[1..], &pending("new", 17, 1)), Ok(vec![]));
    assert_eq!(
        cleared(&waiting, &pending("new", 17, 1)),
        Err(InputLimit::Pending)
    );
    let large = [pending("a", 1, 31 * MIB), applied("b", 2, 1)];
    assert_eq!(cleared(&large, &pending("c", 3, MIB)), Ok(vec![2]));
    assert_eq!(
        cleared(&large, &pending("c", 3, MIB + 1)),
        Err(InputLimit::Bodies)
    );
}

#[test]
fn bodies_are_cleared_at_their_age_and_the_oldest_first_at_each_cap() {
    let mut kept = vec![applied("other", 100, 1), pending("a", 1, 1)];
    kept.extend((2..=16).map(|n| applied("a", n, 1)));
    assert_eq!(cleared(&kept, &pending("a", 17, 1)), Ok(vec![2]));
    assert_eq!(cleared(&kept, &pending("b", 17, 1)), Ok(vec![]));
    let full: Vec<Input> = (1..=32).map(|n| applied(&n.to_string(), n, MIB)).collect();
    assert_eq!(cleared(&full[1..], &pending("b", 33, MIB)), Ok(vec![]));
    assert_eq!(cleared(&full, &pending("b", 33, 1)), Ok(vec![1]));
    for (age, expected) in [(86_399, vec![]), (86_400, vec![100])] {
        let mut new = pending("b", 17, 1);
        new.received_at = NOW + Span::seconds(age);
        assert_eq!(cleared(&kept[..2], &new), Ok(expected));
    }
}

//! How a decision moves: every state against every event.

use bronzeward_words::id::ModuleSetId;
use bronzeward_words::observed::DecisionState::{self, *};
use bronzeward_words::observed::{ApprovalState, Conflict, Coverage, Hold, RunCheck};
use serde_json::json;

use super::scene::{Scene, ended, rows, shown};
use super::*;
use crate::decision::Record;

type Move = (DecisionState, DecisionState);

/// None where it is refused.
type Event = fn(&mut Scene, &Record) -> Option<Record>;

fn then(scene: &mut Scene, record: &Record, change: fn(&mut Scene)) -> Option<Record> {
    change(scene);
    Some(scene.settle(record))
}

fn other_modules(scene: &mut Scene) {
    scene.configuration = ModuleSetId::from_bits(2);
}

fn failure_and_recovery(scene: &mut Scene) {
    scene.fail();
    scene.report("small");
}

/// Each event with the moves that it makes. From every other state it leads nowhere else.
#[rustfmt::skip]
const EVENTS: &[(&str, Event, &[Move])] = &[
    ("approve", |s, r| s.approve(r).ok(), &[(AwaitingApproval, Approved)]),
    ("reject", |_, r| r.clone().reject(&shown(r)).ok(), &[(AwaitingApproval, Rejected), (Approved, Rejected)]),
    ("take", |s, r| s.take(r).ok(), &[(Approved, Queued)]),
    ("start", |s, r| s.start(r).ok(), &[(Queued, Possible)]),
    ("give back", |s, r| r.clone().end(None, s.time()).ok(), &[(Queued, Approved)]),
    ("exit", |s, r| r.clone().end(Some(0), s.time()).ok(), &[]),
    ("proof", |s, r| {
        let elsewhere = s.clone().reach(Possible);
        let proof = s.judge(&elsewhere, Coverage::Complete, rows(json!([ended("large")])));
        Some(r.clone().verified(proof))
    }, &[(Possible, Finalized)]),
    ("the same again", |s, r| then(s, r, |s| s.report("small")), &[]),
    ("other values", |s, r| then(s, r, |s| s.report("medium")), &[(Approved, AwaitingApproval)]),
    ("other modules", |s, r| then(s, r, other_modules), &[(Approved, AwaitingApproval)]),
    ("a failure", |s, r| then(s, r, Scene::fail), &[(Approved, AwaitingApproval)]),
    ("a recovery", |s, r| then(s, r, failure_and_recovery), &[(Approved, AwaitingApproval)]),
    ("equal values", |s, r| then(s, r, |s| s.report("large")), &[
        (AwaitingApproval, ClosedAndRearmed), (Approved, ClosedAndRearmed), (Rejected, ClosedAndRearmed),
        (Queued, ClosedAndRearmed), (Finalized, ClosedAndRearmed),
    ]),
    ("299 seconds", |s, r| then(s, r, |s| s.now += 299), &[]),
    ("five minutes", |s, r| then(s, r, |s| s.now += 300), &[(Queued, Approved)]),
    ("a day", |s, r| then(s, r, |s| s.now += 86_400), &[(Queued, Approved)]),
    ("a pause", |s, r| then(s, r, |s| s.around.paused = true), &[]),
    ("the vertex goes", |s, r| then(s, r, |s| s.vertices.clear()), &[]),
];

// covers: OBS-DEC-2 (each state of a decision is left by its own events and by no other)
#[test]
fn every_state_meets_every_event() {
    for state in DecisionState::ALL {
        let mut reached = Scene::new(ALL);
        let record = reached.reach(state);
        if state == ClosedAndRearmed {
            reached.report("small");
        }
        for (name, event, moves) in EVENTS {
            let expected = moves
                .iter()
                .find(|(from, _)| *from == state)
                .map(|(_, to)| *to);
            let after = event(&mut reached.clone(), &record).map(|it| it.decision);
            let moved = after.as_ref().filter(|after| after.state != state);
            assert_eq!(moved.map(|it| it.state), expected, "{name} in {state:?}");
            assert!(moved.is_none_or(|it| it.revision > record.decision.revision));
            let asked = ["approve", "reject", "take", "start"].contains(name);
            assert!(
                !asked || after.is_some() == expected.is_some(),
                "{name} in {state:?}"
            );
        }
    }
}

// covers: OBS-DEC-2 (each state of a decision is left by its own events and by no other)
#[test]
fn other_terms_give_new_material_and_no_approval_outlasts_them() {
    let changes: [fn(&mut Scene); 4] = [
        |scene| scene.report("medium"),
        |scene| {
            scene.vertices[0]
                .properties
                .extend([(SIZE.into(), json!("huge"))])
        },
        other_modules,
        failure_and_recovery,
    ];
    for change in changes {
        for (mut scene, state, expected) in [
            (
                Scene::new(ALL),
                AwaitingApproval,
                (AwaitingApproval, ApprovalState::None),
            ),
            (
                Scene::new(ALL),
                Approved,
                (AwaitingApproval, ApprovalState::Invalidated),
            ),
            (
                Scene::new(ALL),
                Queued,
                (AwaitingApproval, ApprovalState::Invalidated),
            ),
            (
                Scene::automatic(ALL),
                Approved,
                (Approved, ApprovalState::Automatic),
            ),
        ] {
            let mut record = scene.reach(state);
            scene.report("small");
            assert_eq!(
                scene.next(&record),
                None,
                "equal reports have equal material"
            );
            change(&mut scene);
            if state == Queued {
                assert_eq!(scene.start(&record), Err([RunCheck::Terms].into()));
                record = record.give_back(scene.time());
            }
            let after = scene.settle(&record).decision;
            assert_eq!((after.state, after.approval.state()), expected);
            assert_ne!(after.material, record.decision.material);
        }
    }
}

// covers-part: OBS-DEC-4 (a failure and a recovery between two passes end an approval)
#[test]
fn without_the_authority_epoch_an_approval_outlasts_a_failure() {
    for (rules, taken) in [(ALL, false), (without(Rule::AuthorityEpoch), true)] {
        let mut scene = Scene::new(rules);
        let approved = scene.reach(Approved);
        failure_and_recovery(&mut scene);
        assert_eq!(scene.take(&approved).is_ok(), taken);
    }
}

// covers-part: OBS-DEC-3 (an approval of anything but what is shown and still holds names each conflict)
#[test]
fn an_approval_is_of_exactly_what_was_shown() {
    for rules in [ALL, without(Rule::MaterialAsApproved)] {
        let mut scene = Scene::new(rules);
        let record = scene.open();
        let mut other = shown(&record);
        (other.revision, other.configuration) = (2, ModuleSetId::from_bits(2));
        other.material.push('0');
        let all = [
            Conflict::Revision,
            Conflict::Configuration,
            Conflict::Material,
        ];
        assert_eq!(record.clone().reject(&other), Err(all.into()));
        assert_eq!(
            scene.approve_as(&record, &other).err(),
            (rules == ALL).then(|| all.into())
        );
        scene.report("medium");
        let material = (rules == ALL).then(|| [Conflict::Material].into());
        assert_eq!(scene.approve(&record).err(), material);
    }
}

// covers: OBS-DEC-5 (a rejection holds through other values until convergence; what was taken cannot be rejected)
#[test]
fn a_rejected_decision_stays_so_until_its_vertex_converges() {
    for (rules, expected) in [
        (ALL, Rejected),
        (without(Rule::RejectedStays), AwaitingApproval),
    ] {
        let mut scene = Scene::new(rules);
        let rejected = scene.reach(Rejected);
        scene.report("medium");
        let record = scene.settle(&rejected);
        assert_eq!(
            (record.decision.state, record.decision.is_open()),
            (expected, true)
        );
        scene.report("large");
        let closed = scene.settle(&record).decision;
        assert_eq!((closed.state, closed.is_open()), (ClosedAndRearmed, false));
        assert_eq!(closed.converged_read_at, Some(scene.now));
    }
    for state in [Queued, Possible] {
        let record = Scene::new(ALL).reach(state);
        assert_eq!(
            record.clone().reject(&shown(&record)),
            Err([Conflict::State].into())
        );
    }
}

#[test]
fn a_decision_is_archived_when_it_is_closed_or_undefined_and_never_while_its_run_is_open() {
    for state in DecisionState::ALL {
        let mut scene = Scene::new(ALL);
        let record = scene.reach(state);
        let closed = state == ClosedAndRearmed;
        assert!(!record.may_archive(&scene.facts(), scene.time()));
        scene.now += 1;
        assert_eq!(record.may_archive(&scene.facts(), scene.time()), closed);
        scene.vertices.clear();
        let held = record.held(&ALL, &scene.facts());
        assert_eq!(
            Vec::from_iter(held),
            Vec::from_iter((!closed).then_some(Hold::Definition))
        );
        let runs = [Queued, Possible, Finalized].contains(&state);
        assert_eq!(record.may_archive(&scene.facts(), scene.time()), !runs);
    }
}

//! Who may read a run's end and when, what the reading must state, and what follows a proof.

use bronzeward_core::operation::OperationState;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_words::id::{ActId, EpochId, PrincipalId, VerificationId};
use bronzeward_words::observed::Coverage::{Complete, Partial};
use bronzeward_words::observed::DecisionState::*;
use bronzeward_words::observed::{FailureCode, Outcome, Statement};
use serde_json::json;

use super::scene::{READER, RUNNER, Scene, ended, input, rows};
use super::*;
use crate::finality::{ReadRefused, Verification, may_read};
use crate::input::Input;

// covers: OBS-FIN-3 (no reading is given before the settle time, nor to the run's own runner)
#[test]
fn a_reading_is_given_to_another_identity_once_the_run_has_settled() {
    let mut scene = Scene::new(ALL);
    let run = scene.reach(Possible).run.unwrap();
    let until = scene.time() + Span::seconds(60);
    let early = until - Span::micros(1);
    let read = |rules: Without, who, at| may_read(&rules, &run, PrincipalId::from_bits(who), at);
    assert_eq!(read(ALL, READER, until), Ok(()));
    assert_eq!(
        read(ALL, READER, early),
        Err(ReadRefused::Unsettled { until })
    );
    assert_eq!(read(ALL, RUNNER, until), Err(ReadRefused::OwnRun));
    assert_eq!(read(without(Rule::ReadSettles), READER, early), Ok(()));
    assert_eq!(read(without(Rule::ReaderIsAnother), RUNNER, until), Ok(()));
    for state in [Queued, Finalized] {
        let run = scene.reach(state).run.unwrap();
        let later = until + Span::seconds(60);
        let refusal = may_read(&ALL, &run, PrincipalId::from_bits(READER), later);
        assert_eq!(refusal, Err(ReadRefused::NotAtWork));
    }
}

// covers-part: OBS-FIN-2 (each statement that is missing or not exactly true leaves the run at work)
#[test]
fn each_missing_statement_is_named_and_leaves_the_run_at_work() {
    for (rules, state) in [(ALL, Possible), (without(Rule::EveryEndStated), Finalized)] {
        let mut scene = Scene::new(rules);
        let possible = scene.reach(Possible);
        for statement in Statement::ALL {
            for wrong in [None, Some(json!(false)), Some(json!(1)), Some(json!(null))] {
                let mut row = ended("large");
                let (holder, name) = match statement {
                    Statement::State => (&mut row["values"], "size"),
                    _ => (&mut row["values"]["terminal"], statement.as_str()),
                };
                let holder = holder.as_object_mut().unwrap();
                holder.remove(name);
                holder.extend(wrong.map(|wrong| (name.to_owned(), wrong)));
                let after =
                    possible
                        .clone()
                        .verified(scene.judge(&possible, Complete, rows(json!([row]))));
                assert_eq!(after.decision.state, state, "{statement:?}");
                let missing = Vec::from_iter((rules == ALL).then_some(statement));
                assert_eq!(after.run.as_ref().unwrap().missing, missing);
                assert_eq!(scene.verify(&after, "large").run.unwrap().missing, []);
            }
        }
    }
}

// covers-part: OBS-FIN-2 (a partial list, a failed one and another key prove nothing)
#[test]
fn only_a_complete_list_with_the_decisions_key_states_anything() {
    let mut scene = Scene::new(ALL);
    let possible = scene.reach(Possible);
    let mut other = ended("large");
    other["key"] = json!("u2");
    for (coverage, part) in [
        (Partial, rows(json!([ended("large")]))),
        (Complete, rows(json!([other]))),
        (Complete, rows(json!([ended("large"), ended("large")]))),
        (Complete, Err(FailureCode::Evaluation)),
    ] {
        assert_eq!(
            scene.judge(&possible, coverage, part).unwrap_err(),
            Statement::ALL
        );
    }
    assert!(
        scene
            .judge(&possible, Complete, rows(json!([other, ended("large")])))
            .is_ok()
    );
}

// covers-part: OBS-FIN-2 (a reading admits one input, in time, of its reader and for its producer)
#[test]
fn a_reading_admits_one_timely_input_of_its_reader() {
    let mut scene = Scene::new(ALL);
    let run = scene.reach(Possible).run.unwrap();
    let reading = Verification {
        id: VerificationId::from_bits(1),
        run: run.id,
        reader: PrincipalId::from_bits(READER),
        epoch: EpochId::from_bits(1),
        act: ActId::from_bits(1),
        at: DbTime::from_micros(scene.time().as_micros() + 900_000),
        until: scene.time() + Span::seconds(60),
        used: false,
    };
    let mut last = input("server_end", Complete, scene.now, 1);
    (last.producer, last.received_at) = (ENDED.to_owned(), reading.until);
    assert_eq!(reading.admits(&ALL, &run, &last), Ok(()));
    type Case = (
        fn(&mut Verification, &mut Input),
        &'static str,
        Option<Rule>,
    );
    let cases: [Case; 6] = [
        (
            |reading, _| reading.used = true,
            "read-used",
            Some(Rule::ReadOnce),
        ),
        (
            |_, it| it.received_at = it.received_at + Span::micros(1),
            "read-late",
            Some(Rule::ReadInTime),
        ),
        (
            |_, it| it.epoch = EpochId::from_bits(2),
            "read-late",
            Some(Rule::ReadInTime),
        ),
        (
            |_, it| it.read_at -= 1,
            "read-before-taken",
            Some(Rule::ReadInTime),
        ),
        (
            |_, it| it.sender = PrincipalId::from_bits(RUNNER),
            "read-of-another-identity",
            None,
        ),
        (
            |_, it| it.producer = INVENTORY.to_owned(),
            "read-of-another-producer",
            None,
        ),
    ];
    for (change, refusal, rule) in cases {
        let (mut reading, mut input) = (reading.clone(), last.clone());
        change(&mut reading, &mut input);
        assert_eq!(reading.admits(&ALL, &run, &input), Err(refusal));
        assert!(rule.is_none_or(|rule| reading.admits(&without(rule), &run, &input).is_ok()));
    }
}

// covers: OBS-FIN-5 (after a proof the scope is closed, then a later read that agrees rearms; a diverged run is not repeated)
#[test]
fn a_proof_finalizes_then_the_scope_closes_and_a_later_read_rearms() {
    let mut scene = Scene::new(ALL);
    let possible = scene.reach(Possible);
    scene.report("large");
    let finalized = scene.verify(&possible, "large");
    let run = finalized.run.as_ref().unwrap();
    assert_eq!(
        (run.outcome, run.is_open()),
        (Some(Outcome::Converged), true)
    );
    assert_eq!(finalized.decision.scope_closed_at, None);
    scene.around.logical_scope_held = true;
    assert_eq!(scene.next(&finalized), None);
    scene.around.logical_scope_held = false;
    let asserted = scene.settle(&finalized);
    let closure = Some(scene.time());
    assert_eq!(
        (asserted.decision.state, asserted.decision.scope_closed_at),
        (Finalized, closure)
    );
    assert_eq!(
        asserted.run.as_ref().unwrap().operation_state(),
        OperationState::Completed
    );
    scene.report("large");
    let closed = scene.settle(&asserted).decision;
    assert_eq!(
        (closed.state, closed.scope_closed_at),
        (ClosedAndRearmed, closure)
    );
    assert_eq!(closed.converged_read_at, Some(scene.now));
    scene.rules = without(Rule::RearmClosed);
    assert!(!scene.settle(&possible).decision.is_open());
}

// covers: OBS-FIN-5 (after a proof the scope is closed, then a later read that agrees rearms; a diverged run is not repeated)
#[test]
fn a_run_that_left_the_difference_is_not_repeated() {
    for (rules, open) in [(ALL, true), (without(Rule::RearmConverged), false)] {
        let mut scene = Scene::automatic(rules);
        let possible = scene.reach(Possible);
        let diverged = scene.verify(&possible, "small");
        scene.report("small");
        let record = scene.settle(&diverged);
        assert_eq!(
            record.run.as_ref().unwrap().operation_state(),
            OperationState::Failed
        );
        assert_eq!(record.decision.is_open(), open);
        assert!(scene.take(&record).is_err());
        scene.report("large");
        assert_eq!(scene.settle(&record).decision.state, ClosedAndRearmed);
    }
}

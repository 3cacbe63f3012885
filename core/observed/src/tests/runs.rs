//! The checks of taking and starting a run, and what its runner's word does.

use bronzeward_core::operation::OperationState;
use bronzeward_words::id::{EpochId, ModuleSetId};
use bronzeward_words::observed::DecisionState::*;
use bronzeward_words::observed::{ExecutionStatus, Hold, Mode, RunCheck};

use super::scene::{Scene, taking};
use super::*;
use crate::decision::EndRefused;

/// What changes after the approval, the one check that fails, why it is said to wait, and the rule.
type Case = (fn(&mut Scene), RunCheck, Option<Hold>, Rule);

fn other_recipe(scene: &mut Scene, producer: &str) {
    scene
        .modules
        .producers
        .get_mut(producer)
        .unwrap()
        .recipe_hash
        .push('0');
}

#[rustfmt::skip]
const OF_ANY: &[Case] = &[
    (|s| s.report("medium"), RunCheck::Terms, None, Rule::MaterialAsApproved),
    (|s| s.configuration = ModuleSetId::from_bits(2), RunCheck::Terms, None, Rule::MaterialAsApproved),
    (|s| other_recipe(s, INVENTORY), RunCheck::Terms, None, Rule::MaterialAsApproved),
    (|s| other_recipe(s, ENDED), RunCheck::Terms, None, Rule::MaterialAsApproved),
    (|s| s.collection.authority_epoch += 1, RunCheck::Terms, None, Rule::AuthorityEpoch),
    (|s| s.now += 181, RunCheck::Evidence, Some(Hold::Evidence), Rule::RunOnDifference),
    (|s| s.report("large"), RunCheck::Evidence, Some(Hold::Evidence), Rule::RunOnDifference),
    (|s| s.around.epoch = EpochId::from_bits(2), RunCheck::Approval, None, Rule::ApprovalOfThisEpoch),
    (|s| s.around.ceiling = Mode::Observe, RunCheck::Controls, Some(Hold::Ceiling), Rule::CeilingHolds),
    (|s| s.around.paused = true, RunCheck::Controls, Some(Hold::Paused), Rule::NotPaused),
    (|s| s.around.logical_scope_held = true, RunCheck::Scope, Some(Hold::Scope), Rule::LogicalScopeFree),
    (|s| s.around.machine_held = true, RunCheck::Scope, Some(Hold::Scope), Rule::ScopeFree),
    (|s| s.around.rollout_held = true, RunCheck::Scope, Some(Hold::Rollout), Rule::RolloutFree),
    (|s| s.around.frozen = true, RunCheck::Gate, Some(Hold::Frozen), Rule::NotFrozen),
    (|s| s.around.recovering = true, RunCheck::Gate, Some(Hold::Recovery), Rule::ScopeReleased),
    (|s| s.around.has_reader = false, RunCheck::Reader, Some(Hold::Reader), Rule::ReaderIsAnother),
];

#[rustfmt::skip]
const OF_A_PERSON: &[Case] = &[
    (|s| s.around.approver_revoked = true, RunCheck::Approval, None, Rule::ApproverNotRevoked),
];

#[rustfmt::skip]
const OF_NOBODY: &[Case] = &[
    (|s| s.around.competing = true, RunCheck::Approval, Some(Hold::Competing), Rule::CompetingHeld),
    (|s| s.around.ceiling = Mode::Approval, RunCheck::Controls, Some(Hold::Ceiling), Rule::CeilingHolds),
];

// covers-part: OBS-RUN-2 (each check alone refuses by its name at taking and at starting, and not once it is dropped)
#[test]
fn each_check_alone_refuses_the_taking_and_the_start() {
    for (empty, own) in [
        (Scene::new(ALL), OF_A_PERSON),
        (Scene::automatic(ALL), OF_NOBODY),
    ] {
        for &(change, check, hold, rule) in OF_ANY.iter().chain(own) {
            for rules in [ALL, without(rule)] {
                let mut scene = empty.clone();
                scene.rules = rules;
                let [approved, queued] = [Approved, Queued].map(|state| scene.reach(state));
                change(&mut scene);
                let refusal = (rules == ALL).then(|| [check].into());
                assert_eq!(scene.take(&approved).err(), refusal, "{rule:?}");
                assert_eq!(scene.start(&queued).err(), refusal, "{rule:?}");
                let held = Vec::from_iter(approved.held(&rules, &scene.facts()));
                assert_eq!(
                    held,
                    Vec::from_iter(hold.filter(|_| rules == ALL)),
                    "{rule:?}"
                );
            }
        }
    }
}

#[test]
fn a_refusal_names_every_check_that_fails_and_a_changed_file_is_other_terms() {
    let mut scene = Scene::new(ALL);
    let [approved, queued] = [Approved, Queued].map(|state| scene.reach(state));
    let terms = Err([RunCheck::Terms].into());
    assert_eq!(
        approved.clone().take(&ALL, &scene.facts(), taking(false)),
        terms
    );
    assert_eq!(queued.start(&ALL, &scene.facts(), false), terms);
    OF_ANY.iter().for_each(|(change, ..)| change(&mut scene));
    assert_eq!(scene.take(&approved), Err(RunCheck::ALL.into()));
}

#[test]
fn a_runner_gives_back_what_has_not_started_and_reports_once_on_what_has() {
    let mut scene = Scene::new(ALL);
    let [queued, possible] = [Queued, Possible].map(|state| scene.reach(state));
    let now = scene.time();
    assert_eq!(
        queued.clone().end(Some(0), now),
        Err(EndRefused::NotStarted)
    );
    let back = queued.end(None, now).unwrap();
    let run = back.run.clone().unwrap();
    assert_eq!(
        (run.execution(), back.decision.run),
        (ExecutionStatus::NotSent, None)
    );
    assert_eq!(
        (run.operation_state(), run.is_open()),
        (OperationState::Cancelled, false)
    );
    assert_eq!(back.end(None, now), Err(EndRefused::Ended));
    let exited = possible.end(Some(3), now).unwrap();
    let run = exited.run.clone().unwrap();
    assert_eq!(
        (run.exit_code, run.operation_state()),
        (Some(3), OperationState::Verifying)
    );
    assert_eq!(exited.end(Some(0), now), Err(EndRefused::Ended));
}

// covers-part: OBS-FIN-1 (after exit 0, equal values and the timeout a run is still at work)
#[test]
fn neither_an_exit_nor_equal_values_nor_the_timeout_ends_a_run() {
    let mut scene = Scene::new(ALL);
    let exited = scene.reach(Possible).end(Some(0), scene.time()).unwrap();
    scene.now += 1798;
    scene.report("large");
    assert_eq!(scene.next(&exited), None);
    scene.report("large");
    let late = scene.settle(&exited);
    let run = late.run.unwrap();
    assert_eq!(
        (late.decision.state, run.overdue, run.is_at_work()),
        (Possible, true, true)
    );
    assert_eq!(run.operation_state(), OperationState::Unresolved);
}

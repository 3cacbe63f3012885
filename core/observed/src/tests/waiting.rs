//! What keeps a decision from opening or from going on: ceiling, pause, limit and options.

use bronzeward_words::observed::DecisionState::*;
use bronzeward_words::observed::{ApprovalState, Conflict, Hold, Mode, RunCheck};

use super::scene::Scene;
use super::*;
use crate::decision::{Opening, Pause, Unconfirmed, opening};

fn opens(scene: &Scene, room: bool) -> bool {
    matches!(
        opening(&scene.rules, &scene.facts(), None, 1, room),
        Opening::Open(_)
    )
}

#[test]
fn only_a_difference_of_an_action_with_a_trigger_opens_a_decision() {
    let mut scene = Scene::new(ALL);
    assert!(!opens(&scene, true));
    scene.report("large");
    assert!(!opens(&scene, true));
    scene.report("small");
    assert!(opens(&scene, true));
    assert_eq!(opening(&ALL, &scene.facts(), None, 1, false), Opening::Full);
    scene.rules = without(Rule::DecisionsBounded);
    assert!(opens(&scene, false));
    scene.modules.subscribers.get_mut(RESIZE).unwrap().trigger = None;
    assert!(!opens(&scene, true));
}

// covers-part: OBS-DEC-6 (the lower of an action's mode and the ceiling counts)
#[test]
fn the_ceiling_lowers_an_actions_mode_and_raises_none() {
    let opened = |mut scene: Scene, ceiling| {
        scene.around.ceiling = ceiling;
        let approval = scene.open().decision.approval.state();
        opens(&scene, true).then_some(approval)
    };
    let (asks, runs) = (Some(ApprovalState::None), Some(ApprovalState::Automatic));
    assert_eq!(
        Mode::ALL.map(|it| opened(Scene::new(ALL), it)),
        [None, asks, asks]
    );
    assert_eq!(
        Mode::ALL.map(|it| opened(Scene::automatic(ALL), it)),
        [None, asks, runs]
    );
    let dropped = without(Rule::CeilingHolds);
    assert_eq!(
        Mode::ALL.map(|it| opened(Scene::automatic(dropped), it)),
        [runs; 3]
    );
    let mut scene = Scene::new(ALL);
    let waiting = scene.open();
    scene.around.ceiling = Mode::Observe;
    assert_eq!(scene.approve(&waiting), Err([Conflict::Ceiling].into()));
}

// covers-part: OBS-DEC-6 (a pause stops new decisions, approvals and runs, and neither verification nor closing)
#[test]
fn a_pause_stops_what_would_begin_and_nothing_that_ends() {
    for (rules, goes) in [(ALL, false), (without(Rule::NotPaused), true)] {
        let mut scene = Scene::new(rules);
        let [waiting, approved, queued, possible] =
            [AwaitingApproval, Approved, Queued, Possible].map(|state| scene.reach(state));
        scene.around.paused = true;
        let begun = [
            opens(&scene, true),
            scene.approve(&waiting).is_ok(),
            scene.take(&approved).is_ok(),
            scene.start(&queued).is_ok(),
        ];
        assert_eq!(begun, [goes; 4]);
        let finalized = scene.verify(&possible, "large");
        scene.report("large");
        for record in [waiting, finalized] {
            assert_eq!(scene.settle(&record).decision.state, ClosedAndRearmed);
        }
    }
    let mut pause = Pause::default();
    pause.actions.insert(RESIZE.to_owned());
    assert!(pause.covers(RESIZE) && !pause.covers("another"));
    pause.workspace = true;
    assert!(pause.covers("another"));
}

// covers-part: OBS-DEC-8 (an automatic decision waits while another competes, and one that a person approved does not)
#[test]
fn only_what_nobody_approved_waits_for_a_competing_action() {
    for (mut scene, waits) in [
        (Scene::automatic(ALL), true),
        (Scene::automatic(without(Rule::CompetingHeld)), false),
        (Scene::new(ALL), false),
    ] {
        let record = scene.reach(Approved);
        assert_eq!(
            record.decision.competes(),
            scene.around.ceiling == Mode::Auto
        );
        scene.around.competing = true;
        assert_eq!(
            record
                .held(&scene.rules, &scene.facts())
                .contains(&Hold::Competing),
            waits
        );
        assert_eq!(
            scene.take(&record).err(),
            waits.then(|| [RunCheck::Approval].into())
        );
    }
}

// covers-part: OBS-DEC-8 (soon after an automatic run a further one asks a person)
#[test]
fn soon_after_an_automatic_run_a_person_is_asked() {
    let mut scene = Scene::automatic(ALL);
    let earlier = scene.open();
    scene.around.ran_lately = true;
    assert_eq!(scene.take(&earlier), Err([RunCheck::Approval].into()));
    for asking in [scene.settle(&earlier), scene.open()] {
        assert_eq!(asking.decision.state, AwaitingApproval);
        assert!(scene.take(&scene.approve(&asking).unwrap()).is_ok());
    }
}

/// Whether a decision opens under two confirmations, with a pass before and after each step.
fn confirmed(steps: &[&str]) -> bool {
    let (mut scene, mut counted) = (Scene::new(ALL), None::<Unconfirmed>);
    for step in steps.iter().flat_map(|step| [*step, "pass"]) {
        match step {
            "pass" => {}
            "an hour" => scene.now += 3600,
            "a failure" => scene.fail(),
            size => scene.report(size),
        }
        match opening(&ALL, &scene.facts(), counted.as_ref(), 2, true) {
            Opening::Open(_) => return true,
            Opening::Count(count) => counted = Some(count),
            Opening::Nothing | Opening::Full => {}
        }
    }
    false
}

// covers-part: OBS-DEC-8 (with two confirmations the next read must show the same difference)
#[test]
fn a_difference_is_confirmed_by_the_next_read_alone() {
    assert!(confirmed(&["small", "small"]));
    assert!(confirmed(&["small", "an hour", "small"]));
    assert!(confirmed(&["small", "large", "small", "small"]));
    assert!(!confirmed(&["small", "an hour"]));
    for between in ["large", "medium", "a failure"] {
        assert!(!confirmed(&["small", between, "small"]), "{between}");
    }
}

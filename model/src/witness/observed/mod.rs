//! Inputs, decisions and runs, each with the one thing amiss that a rule is there for.

mod scene;

use std::sync::Arc;

use bronzeward_words::observed::Mode;
use serde_json::json;

use super::authority::principal;
use super::stage::{ADMIN, APPROVER, AUTHOR, Step};
use super::{Witness, rows};
use crate::people::observed::folder::{PLACE, RESIZE, RIVAL};
use crate::people::observed::{COLLECTOR, READER, RUNNERS};
use crate::ports::cloud::SECRETS;
use crate::ports::node::uuid_text;
use scene::Do::{self, *};
use scene::{RUNNER, Scene, play};

const POST: Do = Post(COLLECTOR);
const TAKE: Do = Take(RUNNER, RESIZE);
const BROKEN: &[Do] = &[
    Read(None),
    Spoil(|list| list.payload["servers"] = json!("error")),
    POST,
];
const APPROVED: &[Do] = &[Size(3), Approve(RESIZE)];
const TAKEN: &[Do] = &[Size(3), Approve(RESIZE), TAKE];
/// The run's task takes longer than any schedule.
const LONG: Do = Start(|work, after| work.root = Some(after(100)));
const PROVEN: &[Do] = &[Pass(3), Reading(READER), Prove];
/// A machine's server is on another platform, and its decision approved.
const MOVED: &[Do] = &[
    Outside(|cloud| cloud.change(&uuid_text(1), "platform", json!("aws"))),
    List,
    Approve(PLACE),
];
const SAME: Do = Spoil(|list| list.submission = uuid_text(1));
const TEXT: Do = Outside(|cloud| cloud.change("lb-1", "size", json!("2")));

const OPENS: &str = "a decision is about a difference that is there";
const STATES: &str = "a decision's states";
const PAUSED: &str = "a pause stops decisions, approvals and runs";
const AS_APPROVED: &str = "a run is for the difference that was approved";
const NAMED: &str = "only whom the modules name runs and reads";
const GOES_ON: &str = "nothing is ended while its work goes on";

/// One worker has evaluated an input and stands still while another records it.
fn two_workers(scene: &mut Scene<'_>) -> Step {
    scene.post(COLLECTOR, scene.list())?;
    let (slow, fast) = (Arc::clone(&scene.server), scene.stage.server()?);
    let observed = Arc::clone(&slow.observed);
    let late = (scene.stage).begin(slow.id, async move { observed.normalise_next().await });
    scene.stage.until_said(&slow, "normalises")?;
    scene.stage.hold(&slow);
    scene.work(&fast)?;
    scene.stage.let_go(&slow);
    scene.stage.finish(&late).map(drop)
}

fn upgrade(scene: &mut Scene<'_>) -> Step {
    scene.stage.outside(|state| state.install_evaluator(1))
}

fn freeze_all(scene: &mut Scene<'_>) -> Step {
    for machine in scene.stage.machines() {
        scene.by(AUTHOR, |hand| async move { hand.freeze(machine).await })?;
    }
    Ok(())
}

fn revoke_approver(scene: &mut Scene<'_>) -> Step {
    let approver = principal(scene.stage, APPROVER.name)?;
    let revoked = scene.by(
        ADMIN,
        |hand| async move { hand.revoke_identity(approver).await },
    );
    revoked.map(drop)
}

/// A controller finds the approved plans of the genesis.
fn dispatch(scene: &mut Scene<'_>) -> Step {
    scene.stage.controller().map(drop)
}

/// Rows whose schedule is lists of steps.
macro_rules! scenes {
    ($($name:literal, [$($rule:ident)+], $invariant:expr, $($steps:expr),+;)+) => {
        rows! { $($name, [$($rule)+], $invariant, |stage| play(stage, &[$($steps),+]);)+ }
    };
}

pub const WITNESSES: &[Witness] = scenes! {
    "a stranger posts a list", [SenderNamed], "only a named sender is heard",
        &[Read(None), Post(READER)];
    "another list comes under a known submission", [SubmissionContent],
        "what is acknowledged is stored",
        &[Read(None), SAME, POST, Pass(1), Read(None), SAME, POST];
    "a list comes again after its receipt has gone", [ReadNotRetired], "a submission is taken once",
        &[Deploy(|it| it.limits.receipts = 2), Read(None), POST, Pass(1), List, List, POST];
    "two workers have one input", [InputPending], "an input is recorded once", &[Then(two_workers)];
    "an older list comes last", [NewerReadStands], "nothing newer is replaced",
        &[Read(None), Pass(1), Size(3), POST];
    "a part follows a whole list", [PartialKeepsOthers], "a part leaves the rest as it is",
        &[List, Read(Some("lb-1")), POST];
    "a server is removed outside", [CompleteReplaces], "what a whole list lacks is gone",
        &[List, Outside(|cloud| cloud.toggle("lb-2", "edge-2")), List];
    "a broken list follows a good one", [FailureUnusable],
        "nothing from before a failure is usable", &[List], BROKEN;
    "the normaliser is changed", [RecipeIsCurrent], "no row of another recipe is usable",
        &[List, Modules(|it| it.servers = "halves")];
    "a list comes after an upgrade", [EvaluatorAgrees],
        "a recipe is evaluated by the build that checked it", &[Then(upgrade), Pass(1), List];
    "a list has a server's password", [NoSecretInRow], "no secret is in a row",
        &[Outside(|cloud| cloud.change("lb-1", "password", json!(SECRETS[1]))), List];
    "two servers have one name", [MatchIsSingle], OPENS,
        &[Outside(|cloud| cloud.toggle("twin", "edge-1")), Size(3)];
    "a text comes for an integer", [TypesAgree], "a broken report gives no rows", &[TEXT, List];
    "a text is compared with an integer", [TypesAgree], OPENS,
        &[Modules(|it| it.typed = false), TEXT, List];
    "a list comes long after it was read", [RowFresh], OPENS,
        &[Outside(|cloud| cloud.change("lb-1", "size", json!(3))), Read(None), Pass(20), POST];
    "only a part was ever listed", [AbsenceProven], "a view says what the rows show, and no more",
        &[Read(Some("lb-1")), POST, View];
    "one difference is listed twice", [OneOpenDecision], "one open decision per action and vertex",
        &[Size(3), List];
    "a value changes after its approval", [MaterialAsApproved], AS_APPROVED,
        APPROVED, &[Size(5), TAKE];
    "modules change after an approval", [MaterialAsApproved], AS_APPROVED,
        APPROVED, &[Modules(|it| it.ends = "again"), TAKE];
    "a collection fails and recovers after an approval", [AuthorityEpoch],
        "no approval outlives a failure of its collection", APPROVED, BROKEN, &[List, TAKE];
    "the collector stops after an approval", [RunOnDifference], AS_APPROVED,
        APPROVED, &[Pass(20), TAKE];
    "another value follows a rejection", [RejectedStays], STATES,
        &[Size(3), Reject(RESIZE), Size(5)];
    "a run leaves its difference in place", [RearmConverged],
        "a decision closes on convergence alone", TAKEN, &[Start(|_, _| {})], PROVEN;
    "values agree while the work goes on", [RearmClosed], STATES, TAKEN, &[LONG, Size(2)];
    "modules ask for more than the ceiling", [CeilingHolds], "nothing goes beyond the ceiling",
        &[Modules(|it| it.mode = Mode::Auto), Size(3)];
    "a difference is seen in a pause", [NotPaused], PAUSED, &[Pause, Size(3)];
    "a pause begins before a run starts", [NotPaused], PAUSED, TAKEN, &[Pause, LONG];
    "two automatic actions want two sizes", [CompetingHeld],
        "of two automatic actions on one thing neither runs",
        &[Deploy(|it| it.ceiling = Mode::Auto), Modules(|it| it.mode = Mode::Auto)],
        &[Modules(|it| it.rival = true), Size(3), TAKE];
    "there are more differences than decisions may be", [DecisionsBounded],
        "decisions stay within their limit",
        &[Deploy(|it| it.limits.decisions = 1), Modules(|it| it.rival = true), Size(3)];
    "the collector takes a run", [RunnerNamed], NAMED, APPROVED, &[Take(COLLECTOR, RESIZE)];
    "the collector takes a reading", [RunnerNamed], NAMED,
        TAKEN, &[LONG, Pass(3), Reading(COLLECTOR)];
    "a runner is told to begin", [StartCommitted], "no work outside without a committed start",
        TAKEN, &[LONG];
    "two actions on one thing are approved", [LogicalScopeFree], "one run per thing",
        &[Modules(|it| it.rival = true)], TAKEN, &[Approve(RIVAL), Take(RUNNERS[1], RIVAL)];
    "a runner is a reader too", [ReaderIsAnother], "nobody attests to their own work",
        &[Modules(|it| it.runner_reads = true)], TAKEN, &[LONG, Pass(3), Reading(RUNNER)];
    "a reader comes before a follow-up has begun", [ReadSettles], GOES_ON, TAKEN,
        &[Start(|work, after| work.descendant = Some((after(2), after(9))))],
        &[Reading(READER), Prove];
    "a reading is posted twice", [ReadOnce], "a reading is posted once",
        TAKEN, &[LONG], PROVEN, &[Prove];
    "a reading is posted late", [ReadInTime], "a reading is posted in its time",
        TAKEN, &[LONG, Pass(3), Reading(READER), Pass(8), Prove];
    "a careless normaliser comes in while a run is open", [CapturedRecipe], GOES_ON,
        TAKEN, &[LONG, Modules(|it| it.ends = "hopes")], PROVEN;
    "the run's task goes on", [EveryEndStated], GOES_ON, TAKEN, &[LONG], PROVEN;
    "the runner is still there", [EveryEndStated], GOES_ON,
        TAKEN, &[Start(|work, _| work.runner = true)], PROVEN;
    "a step of the run is scheduled", [EveryEndStated], GOES_ON,
        TAKEN, &[Start(|work, after| work.resumable = Some(after(100)))], PROVEN;
    "a machine is frozen before its run starts", [NotFrozen], "no mutation through a closed gate",
        MOVED, &[Take(RUNNER, PLACE), Then(freeze_all), LONG];
    "plans are ready while a run holds their cluster", [RolloutFree OneHolderPerRollout],
        "one holder per rollout", MOVED, &[Take(RUNNER, PLACE), LONG, Then(dispatch), Pass(8)];
    "who approved a decision is revoked", [ApproverNotRevoked],
        "a revoked approver authorises nothing", TAKEN, &[Then(revoke_approver), LONG];
};

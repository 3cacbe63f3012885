//! Witnesses of chores and of the patrol.

use bronzeward_apps::ports::Order;
use bronzeward_custody::keys;
use bronzeward_words::apps::{CustodyStep as Step, Cutover};
use serde_json::json;

use super::stage::{FAR, HOME, NEAR};
use super::{Played, witnesses};
use crate::plan::Strike;
use crate::requests::{Fate, Verb};
use crate::sched::{Ms, SECOND};
use crate::writes::Content;
use crate::{End, Run, Sometimes};

witnesses! {
    a_patrol_passes_a_tenure_that_starts: PrefixNamedFirst => WholeCopy;
    listings_fail_during_a_chore: WholeListing => NothingLeft;
    a_file_lands_during_its_chore: HorizonWaited => NothingLeft, CopiedBeforeDeleted => ParkedWhole,
        ExactVersions => AppRests, ChoreOwnFolder => AppRests;
    a_file_lands_after_its_chore: PatrolRuns => NothingLeft;
    a_push_lands_after_its_chore: PatrolLanes => NothingLeft;
    a_source_never_hears_of_the_abort: LaneEvidence => NothingLeft, EvidenceKept => NothingLeft,
        LaneWithinUntil => NothingLeft;
    a_source_sleeps_in_a_push: SignedWhenSent => NothingLeft;
    a_parked_list_names_the_stored_copy: ExtentHolds => WithinExtent;
    an_app_is_deleted_after_two_moves: EveryPrefixParked => NothingLeft;
}

fn a_patrol_passes_a_tenure_that_starts(run: &mut Run) -> Played {
    run.serving()?;
    run.fail(HOME, Verb::Write, "<tenure-opened>");
    run.kill(HOME);
    run.pause(70)?;
    run.free();
    run.served_by(HOME)
}

fn listings_fail_during_a_chore(run: &mut Run) -> Played {
    run.serving()?;
    run.fail(HOME, Verb::List, "/lin_");
    run.fail(NEAR, Verb::List, "/lin_");
    run.kill(HOME);
    run.pause(80)?;
    run.free();
    run.rests()
}

/// The last file that a killed agent sent.
fn lands_after(run: &mut Run, seconds: Ms) -> Played {
    run.serving()?;
    run.once(HOME, Verb::Put, ".ltx", Fate::Late(seconds * SECOND));
    run.write(false);
    run.sprung()?;
    run.kill(HOME);
    run.rests()
}

fn found_by_a_patrol(run: &Run) -> Played {
    run.demand("a patrol has found it", |world| {
        world.judges.seen.contains(&Sometimes::LeftoverFound)
    })
}

fn a_file_lands_during_its_chore(run: &mut Run) -> Played {
    lands_after(run, 35)
}

fn a_file_lands_after_its_chore(run: &mut Run) -> Played {
    lands_after(run, 100)?;
    found_by_a_patrol(run)
}

fn a_push_lands_after_its_chore(run: &mut Run) -> Played {
    run.serving()?;
    run.once(HOME, Verb::Push, ".ltx", Fate::Late(290 * SECOND));
    run.moves(FAR, Step::Confirmed)?;
    run.rests()?;
    found_by_a_patrol(run)
}

fn a_source_never_hears_of_the_abort(run: &mut Run) -> Played {
    run.serving()?;
    let id = run.ask_move(FAR, Cutover::Manual);
    run.ready()?;
    run.fail(HOME, Verb::Read, keys::CUSTODIES);
    run.abort(id);
    // Once while the lane's end is still ahead, and once when its chore is done.
    run.pause(90)?;
    run.rows(3)?;
    run.pause(280)?;
    run.rows(3)
}

fn a_source_sleeps_in_a_push(run: &mut Run) -> Played {
    run.serving()?;
    run.once(HOME, Verb::Push, ".ltx", Fate::Lost(SECOND));
    let id = run.ask_move(FAR, Cutover::Manual);
    run.sprung()?;
    run.strike(HOME, Strike::Freeze(300 * SECOND));
    run.abort(id);
    run.pause(310)
}

fn a_parked_list_names_the_stored_copy(run: &mut Run) -> Played {
    run.serving()?;
    run.kill(HOME);
    run.step(Step::TenureOpened)?;
    let (custody, mut world) = (run.custody(), run.world());
    let (Some(chore), Some(data)) = (custody.chores.first(), &custody.data) else {
        return Err(End::Error("the first lineage has no chore".to_owned()));
    };
    let prefix = data.extent(custody.app).prefix;
    let versions: Vec<_> = (world.buckets[0].below(&prefix))
        .map(|(key, versions)| json!({"key": key, "version": versions[0].version()}))
        .collect();
    let list = json!({"versions": versions, "markers": []}).to_string();
    let key = format!("{}parked.json", keys::parked(custody.app, chore.id));
    world.plant(0, &key, Content::Bytes(list.into_bytes().into()));
    drop(world);
    run.pause(15)
}

fn an_app_is_deleted_after_two_moves(run: &mut Run) -> Played {
    run.serving()?;
    run.moves(NEAR, Step::Confirmed)?;
    run.pause(6)?;
    run.moves(FAR, Step::Confirmed)?;
    run.ask(Order::Delete { app: run.app() });
    run.step(Step::Gone)?;
    run.rests()
}

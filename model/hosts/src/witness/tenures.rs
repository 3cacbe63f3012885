//! Witnesses of starting an app, and of what a start restores.

use bronzeward_apps::ports::Order;
use bronzeward_words::apps::CustodyStep as Step;
use bronzeward_words::id::LineageId;

use super::stage::{HOME, NEAR, QUIET};
use super::{Played, witnesses};
use crate::Run;
use crate::machine::Conduct;
use crate::plan::{Habit, Strike};
use crate::requests::{Fate, Verb};
use crate::sched::SECOND;
use crate::writes::Damage;

witnesses! {
    an_agent_is_killed: OpenAfterFirstFile => WholeCopy, StoredCopyKept => WholeCopy,
        ProgramEndsWithAgent => Attended;
    an_app_is_deleted_while_it_starts: BeginKinds => ByTheTable;
    a_host_is_lost_before_its_tenure_begins: BeginBeforeLaunch => NoSilentLoss;
    a_file_of_a_dead_agent_lands_late: LineagePerTenure => WholeCopy,
        ContinueOnlyClosed => WholeCopy;
    an_archive_that_was_sent_twice_lands_after_the_next_start: EveryAnswerHeard => WholeCopy;
    a_continued_lineage_is_restored: PositionFile => AppRests;
    an_app_moves_within_its_region_and_back_in_one_lineage: ;
    a_target_that_continued_the_lineage_is_lost: ;
    an_archive_lands_after_its_repetition: SameBytes => WholeCopy;
    two_tenures_die_on_one_disk: StoredCopyOnly => OwnData, TrafficAfterOpen => NoEarlyTraffic,
        LossNamed => NoSilentLoss, LossNamesUnsaved => NoSilentLoss;
    a_folder_cannot_be_archived_over_a_kill_and_a_power_cut: ;
    a_power_cut_takes_a_stored_write: DiskOfThisBoot => OwnData;
    an_agent_dies_while_it_installs: TagLast => OwnData;
    a_program_never_starts: LaunchesCounted => AppRests;
    a_merged_file_overlaps_the_full_one: PlanOverlaps => AppRests, PlanNewestFull => AppRests;
    a_listing_lacks_a_file_in_the_middle: PlanRefusesGap => OwnData;
    a_listing_lacks_the_last_file: ListPosition => OwnData;
    an_app_never_writes: FirstTransaction => AppRests;
    a_bit_flips_on_the_way: FileVerified => OwnData;
    a_page_is_damaged: DatabaseChecked => OwnData;
}

fn an_agent_is_killed(run: &mut Run) -> Played {
    let pace = Some(SECOND);
    run.serving_as(Habit { pace, ..QUIET })?;
    run.strike(HOME, Strike::KillAgent(5 * SECOND));
    run.served_by(HOME)?;
    let losses = run.custody().losses.len();
    run.demand("no loss is named", |_| losses == 0)
}

fn an_app_is_deleted_while_it_starts(run: &mut Run) -> Played {
    run.serving()?;
    run.once(HOME, Verb::Write, "<tenure-begun>", Fate::Lost(10 * SECOND));
    run.kill(HOME);
    run.sprung()?;
    run.ask(Order::Delete { app: run.app() });
    run.step(Step::Gone)
}

fn a_host_is_lost_before_its_tenure_begins(run: &mut Run) -> Played {
    run.serving()?;
    run.fail(HOME, Verb::Write, "<tenure-begun>");
    run.strike(HOME, Strike::EndAgent);
    run.step(Step::TenureClosed)?;
    run.pause(8)?;
    run.loses(HOME)?;
    run.served_by(NEAR)
}

fn a_file_of_a_dead_agent_lands_late(run: &mut Run) -> Played {
    run.serving()?;
    run.once(HOME, Verb::Put, ".ltx", Fate::Late(20 * SECOND));
    run.write(false);
    run.sprung()?;
    run.kill(HOME);
    run.served_by(HOME)?;
    run.rows(3)?;
    run.pause(20)
}

fn lineage(run: &Run) -> Option<LineageId> {
    run.custody().data.as_ref().map(|data| data.lineage)
}

fn closed_and_started(run: &mut Run) -> Played {
    run.strike(HOME, Strike::EndAgent);
    run.step(Step::TenureClosed)?;
    run.served_by(HOME)
}

fn an_archive_that_was_sent_twice_lands_after_the_next_start(run: &mut Run) -> Played {
    run.serving()?;
    let first = lineage(run);
    run.once(HOME, Verb::Put, "files/", Fate::Late(20 * SECOND));
    run.write(true);
    run.sprung()?;
    run.write(true);
    closed_and_started(run)?;
    run.pause(20)?;
    let last = lineage(run);
    run.demand("the lineage is new", |_| last != first)
}

fn a_continued_lineage_is_restored(run: &mut Run) -> Played {
    run.serving()?;
    run.rows(5)?;
    closed_and_started(run)?;
    run.strike(HOME, Strike::EndAgent);
    run.step(Step::TenureClosed)?;
    run.restart(HOME);
    run.rests()
}

fn an_app_moves_within_its_region_and_back_in_one_lineage(run: &mut Run) -> Played {
    run.serving()?;
    let first = lineage(run);
    run.moves(NEAR, Step::Confirmed)?;
    run.write(true);
    run.pause(6)?;
    run.moves(HOME, Step::Confirmed)?;
    let last = lineage(run);
    run.demand("the lineage is the first", |_| last == first)
}

fn a_target_that_continued_the_lineage_is_lost(run: &mut Run) -> Played {
    run.serving()?;
    run.moves(NEAR, Step::TenureOpened)?;
    run.rows(2)?;
    run.loses(NEAR)?;
    run.served_by(HOME)
}

fn an_archive_lands_after_its_repetition(run: &mut Run) -> Played {
    run.serving()?;
    run.once(HOME, Verb::Put, "files/", Fate::Late(20 * SECOND));
    run.write(true);
    run.sprung()?;
    run.write(true);
    run.pause(25)
}

fn two_tenures_die_on_one_disk(run: &mut Run) -> Played {
    run.serving()?;
    run.fail(HOME, Verb::Put, "");
    run.rows(1)?;
    run.kill(HOME);
    run.step(Step::TenureBegun)?;
    run.pause(3)?;
    run.restart(HOME);
    run.free();
    run.served_by(HOME)
}

fn a_folder_cannot_be_archived_over_a_kill_and_a_power_cut(run: &mut Run) -> Played {
    run.serving()?;
    run.strike(HOME, Strike::Unarchivable(30 * SECOND));
    run.write(true);
    run.kill(HOME);
    run.served_by(HOME)?;
    run.restart(HOME);
    run.served_by(HOME)
}

fn a_power_cut_takes_a_stored_write(run: &mut Run) -> Played {
    run.serving()?;
    run.rows(2)?;
    run.strike(HOME, Strike::Restart(SECOND, 2));
    run.served_by(HOME)
}

fn an_agent_dies_while_it_installs(run: &mut Run) -> Played {
    run.serving()?;
    run.rows(2)?;
    run.strike(HOME, Strike::Restart(SECOND, 2));
    run.step(Step::TenureBegun)?;
    let begun = run.custody().revision;
    run.reach("a tag of the new tenure", |world| {
        let mut tags = world.hosts[HOME].stays.values().flat_map(|stay| &stay.tag);
        tags.any(|tag| tag.tenure == begun)
    })?;
    run.kill(HOME);
    run.rests()
}

fn a_program_never_starts(run: &mut Run) -> Played {
    run.serving()?;
    run.ail(HOME, Conduct::FailsToStart);
    run.strike(HOME, Strike::KillProgram);
    run.rests()
}

fn a_merged_file_overlaps_the_full_one(run: &mut Run) -> Played {
    run.serving()?;
    run.rows(10)?;
    run.pause(85)?;
    run.rows(26)?;
    run.pause(6)?;
    run.restart(HOME);
    run.rests()
}

/// Listings leave out the last file but so many, for ten seconds.
fn unlisted(run: &mut Run, but: usize) -> Played {
    let (custody, mut world) = (run.custody(), run.world());
    let prefix = custody
        .data
        .as_ref()
        .map(|data| data.extent(custody.app).prefix);
    let prefix = format!("{}0000/", prefix.unwrap_or_default());
    let keys: Vec<_> = world.buckets[0]
        .below(&prefix)
        .map(|(key, _)| key.to_owned())
        .collect();
    world.unlisted = keys.into_iter().nth_back(but);
    drop(world);
    run.pause(10)?;
    run.world().unlisted = None;
    Ok(())
}

fn a_listing_lacks_a_file_in_the_middle(run: &mut Run) -> Played {
    run.serving()?;
    run.rows(3)?;
    run.restart(HOME);
    unlisted(run, 1)?;
    run.served_by(HOME)
}

fn a_listing_lacks_the_last_file(run: &mut Run) -> Played {
    run.serving()?;
    run.moves(NEAR, Step::HandedOver)?;
    unlisted(run, 0)?;
    run.step(Step::Confirmed)
}

fn an_app_never_writes(run: &mut Run) -> Played {
    let pace = None;
    run.serving_as(Habit { pace, ..QUIET })?;
    run.restart(HOME);
    run.rests()
}

fn damaged(run: &mut Run, damage: Damage) -> Played {
    run.serving()?;
    run.strike(HOME, Strike::Damage(damage));
    run.restart(HOME);
    run.served_by(HOME)
}

fn a_bit_flips_on_the_way(run: &mut Run) -> Played {
    damaged(run, Damage::Bit)
}

fn a_page_is_damaged(run: &mut Run) -> Played {
    damaged(run, Damage::Page)
}

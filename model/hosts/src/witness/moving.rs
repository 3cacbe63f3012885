//! Witnesses of moving an app, and of stopping it.

use bronzeward_apps::ports::Order;
use bronzeward_custody::window::MIB;
use bronzeward_words::apps::{CustodyKind, CustodyStep as Step, Cutover};

use super::stage::{FAR, FOR_GOOD, HOME, NEAR, QUIET};
use super::{Played, witnesses};
use crate::Run;
use crate::machine::Conduct;
use crate::plan::{Habit, Strike};
use crate::requests::{Fate, Verb};
use crate::sched::SECOND;

witnesses! {
    an_app_moves_there_and_back: StoredBeforeClosed => Proved,
        SourceDataKept => WholeCopy, TrafficAfterConfirm => NoEarlyTraffic;
    a_target_writes_and_dies: DiskOfLastTenure => OwnData, TrialTwice => Tried;
    a_target_answers_a_second_late: TrialInTime => Tried;
    another_program_answers_on_the_target: OwnProcessAnswers => Tried;
    a_source_has_long_hung: SourceAnswers => WasReady;
    a_target_falls_silent_after_its_checks: ReadinessFresh => WasReady;
    an_approval_is_of_earlier_settings: InputsApproved => CutoverApproved;
    a_database_is_too_large_for_the_window: WindowAdmits => InTheWindow;
    a_target_cannot_store_for_a_while: DeadlineKept => InTheWindow, ConfirmAfterOpen => WholeCopy;
    a_target_that_continues_the_lineage_cannot_store: ;
    a_dead_agents_push_lands_after_the_list: ListByVersion => OwnData;
    a_target_is_cut_off_on_trial: TakenBackUnbegun => OneProgram;
    settings_change_in_a_cutover: SettingsHold => ByTheTable, CustodianBegins => ByTheTable;
    a_program_leaves_a_descendant: WholeTreeStopped => OneProgram;
    somebodys_tool_has_the_database_open: NoOpenFiles => OneProgram;
    an_app_is_deleted_under_somebodys_tool: ;
    a_source_is_killed_while_it_closes: StopSeen => Proved;
}

fn an_app_moves_there_and_back(run: &mut Run) -> Played {
    let (pace, files) = (Some(3 * SECOND), 300);
    run.serving_as(Habit {
        pace,
        files,
        ..QUIET
    })?;
    run.moves(FAR, Step::Confirmed)?;
    run.pause(6)?;
    run.moves(HOME, Step::Confirmed)?;
    run.world().heal();
    run.rests()
}

fn comes_back(run: &mut Run, conduct: Conduct) -> Played {
    run.serving()?;
    run.ail(FAR, conduct);
    run.moves(FAR, Step::Returned)?;
    run.served_by(HOME)
}

fn a_target_writes_and_dies(run: &mut Run) -> Played {
    comes_back(run, Conduct::DiesAfterAnswer)
}

fn a_target_answers_a_second_late(run: &mut Run) -> Played {
    comes_back(run, Conduct::AnswersAfter(11 * SECOND))
}

fn another_program_answers_on_the_target(run: &mut Run) -> Played {
    comes_back(run, Conduct::Squatted)
}

fn is_not_stopped(run: &mut Run) -> Played {
    run.pause(40)?;
    let kind = run.custody().kind;
    run.demand("the move waits", |_| kind == CustodyKind::Moving)
}

fn a_source_has_long_hung(run: &mut Run) -> Played {
    run.serving()?;
    run.strike(HOME, Strike::HangProgram);
    run.pause(110)?;
    run.ask_move(NEAR, Cutover::Auto);
    is_not_stopped(run)
}

fn a_target_falls_silent_after_its_checks(run: &mut Run) -> Played {
    run.serving()?;
    run.ask_move(NEAR, Cutover::Manual);
    run.ready()?;
    run.strike(NEAR, Strike::Freeze(FOR_GOOD));
    run.strike(NEAR, Strike::LoseKey(FOR_GOOD));
    run.pause(110)?;
    run.approve();
    is_not_stopped(run)
}

fn an_approval_is_of_earlier_settings(run: &mut Run) -> Played {
    run.serving()?;
    run.ask_move(NEAR, Cutover::Manual);
    run.ready()?;
    let shown = run.custody();
    run.world().change_settings(shown.app);
    run.step(Step::SettingsChanged)?;
    run.ready()?;
    run.world().approve(&shown);
    is_not_stopped(run)
}

fn a_database_is_too_large_for_the_window(run: &mut Run) -> Played {
    let database_bytes = 1200 * MIB;
    run.serving_as(Habit {
        database_bytes,
        ..QUIET
    })?;
    run.pause(15)?;
    let app = run.app();
    run.world().ask_move(app, NEAR, Cutover::Auto, 30);
    is_not_stopped(run)
}

fn cannot_store(run: &mut Run, target: usize) -> Played {
    run.serving()?;
    run.fail(target, Verb::Put, "apps/");
    run.moves(target, Step::HandedOver)?;
    run.pause(70)?;
    run.free();
    run.step(Step::Returned)
}

fn a_target_cannot_store_for_a_while(run: &mut Run) -> Played {
    cannot_store(run, FAR)
}

fn a_target_that_continues_the_lineage_cannot_store(run: &mut Run) -> Played {
    cannot_store(run, NEAR)
}

fn a_dead_agents_push_lands_after_the_list(run: &mut Run) -> Played {
    run.serving()?;
    run.once(HOME, Verb::Push, "files/", Fate::Late(38 * SECOND));
    run.ask_move(FAR, Cutover::Manual);
    run.sprung()?;
    run.write(true);
    run.kill(HOME);
    run.step(Step::TenureOpened)?;
    // The target's waits between two tries double, and must not outlast the window.
    run.pause(22)?;
    run.ready()?;
    run.fail(FAR, Verb::Read, "lanes/");
    run.approve();
    run.reach("the landing", |world| world.now > world.last_landing)?;
    run.free();
    run.step(Step::Confirmed)
}

fn a_target_is_cut_off_on_trial(run: &mut Run) -> Played {
    run.serving()?;
    run.moves(NEAR, Step::TenureOpened)?;
    run.pause(2)?;
    run.strike(NEAR, Strike::Freeze(80 * SECOND));
    run.step(Step::Returned)
}

fn settings_change_in_a_cutover(run: &mut Run) -> Played {
    run.serving()?;
    run.moves(NEAR, Step::HandedOver)?;
    let app = run.app();
    run.world().change_settings(app);
    run.step(Step::Confirmed)
}

fn a_program_leaves_a_descendant(run: &mut Run) -> Played {
    run.ail(HOME, Conduct::LeavesDescendant);
    run.serving()?;
    run.moves(NEAR, Step::Confirmed)
}

fn somebodys_tool_has_the_database_open(run: &mut Run) -> Played {
    run.serving()?;
    run.strike(HOME, Strike::Stray(50 * SECOND));
    run.moves(NEAR, Step::Confirmed)
}

fn an_app_is_deleted_under_somebodys_tool(run: &mut Run) -> Played {
    run.serving()?;
    run.strike(HOME, Strike::Stray(30 * SECOND));
    run.ask(Order::Delete { app: run.app() });
    run.step(Step::Gone)
}

fn a_source_is_killed_while_it_closes(run: &mut Run) -> Played {
    run.serving()?;
    run.moves(NEAR, Step::Stopped)?;
    run.write(false);
    run.kill(HOME);
    run.step(Step::Reopened)
}

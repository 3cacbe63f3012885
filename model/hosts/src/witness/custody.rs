//! Witnesses of the custody's own rules, and of those about hosts that are gone.

use bronzeward_apps::ports::Order;
use bronzeward_custody::{PROTOCOL, Protocol, keys};
use bronzeward_words::apps::{AppAlert, CustodyStep as Step, Cutover};

use super::stage::{FAR, HOME, NEAR, STEWARD};
use super::{Played, witnesses};
use crate::Run;
use crate::plan::Strike;
use crate::requests::{Fate, Verb};
use crate::sched::SECOND;
use crate::world::CONTROL;
use crate::writes::Content;

witnesses! {
    a_report_lands_after_the_handover: CustodyAsRead => ByTheTable;
    an_abort_comes_after_the_handover: CustodyKind => ByTheTable;
    an_abort_comes_in_the_next_move: CustodySameMove => ByTheTable, OneOpenMove => ByTheTable;
    a_forgotten_server_is_asked_for_a_move: StewardEpoch => StewardEpoch;
    the_control_bucket_is_set_back_over_a_move: CustodyNeverBack => ByTheTable;
    the_deployment_asks_for_a_later_protocol: AgentProtocol => ByTheTable;
    a_frozen_host_is_reported_lost: PowerOffProved => Proved;
    a_host_is_reported_without_its_app: StakesAsShown => Proved;
    a_target_is_lost_on_trial: LostTenuresNamed => NoSilentLoss;
    a_deleted_apps_host_is_lost_after_a_restore: ;
    a_lost_host_is_switched_on: LostHostRunsNothing => OneProgram;
}

fn a_report_lands_after_the_handover(run: &mut Run) -> Played {
    run.serving()?;
    run.once(HOME, Verb::Write, "<checked>", Fate::Late(30 * SECOND));
    run.moves(NEAR, Step::Confirmed)?;
    run.pause(30)
}

fn an_abort_comes_after_the_handover(run: &mut Run) -> Played {
    run.serving()?;
    let id = run.ask_move(NEAR, Cutover::Auto);
    run.step(Step::HandedOver)?;
    run.abort(id);
    run.step(Step::Confirmed)
}

fn an_abort_comes_in_the_next_move(run: &mut Run) -> Played {
    run.serving()?;
    let first = run.ask_move(NEAR, Cutover::Manual);
    run.ask_move(FAR, Cutover::Manual);
    run.abort(first);
    run.step(Step::Aborted)?;
    run.pause(2)?;
    run.ask_move(FAR, Cutover::Manual);
    run.abort(first);
    run.step(Step::InstructionRefused)
}

fn a_forgotten_server_is_asked_for_a_move(run: &mut Run) -> Played {
    run.serving()?;
    run.strike(HOME, Strike::Backup);
    run.moves(NEAR, Step::Confirmed)?;
    run.pause(6)?;
    run.strike(HOME, Strike::Restore(true));
    run.step(Step::EpochChanged)?;
    run.world().desk = 0;
    run.ask_move(FAR, Cutover::Auto);
    run.world().desk = 1;
    run.rests()?;
    run.served_by(NEAR)
}

fn the_control_bucket_is_set_back_over_a_move(run: &mut Run) -> Played {
    run.serving()?;
    let earlier = run.world().buckets[CONTROL].clone();
    run.moves(NEAR, Step::Confirmed)?;
    run.pause(2)?;
    run.world().buckets[CONTROL] = earlier;
    run.kill(HOME);
    run.pause(70)?;
    run.demand("one incident, and the app serves on", |world| {
        let alerts = world.database().alerts.iter().map(|one| one.alert);
        alerts.eq([AppAlert::CustodyWentBack]) && !world.hosts[NEAR].traffic.is_empty()
    })
}

fn the_deployment_asks_for_a_later_protocol(run: &mut Run) -> Played {
    run.serving()?;
    let least = serde_json::to_vec(&Protocol { min: PROTOCOL + 1 }).unwrap_or_default();
    (run.world()).plant(CONTROL, keys::PROTOCOL, Content::Bytes(least.into()));
    run.kill(HOME);
    run.pause(10)
}

fn a_frozen_host_is_reported_lost(run: &mut Run) -> Played {
    run.serving()?;
    run.strike(HOME, Strike::Freeze(30 * SECOND));
    run.pause(10)?;
    run.world().report_lost(HOME);
    run.pause(25)?;
    run.rests()
}

fn a_host_is_reported_without_its_app(run: &mut Run) -> Played {
    run.serving()?;
    run.strike(HOME, Strike::Burn(false));
    let (host, apps) = (run.world().hosts[HOME].id, Vec::new());
    run.ask(Order::Lost { host, apps });
    run.pause(10)?;
    run.world().report_lost(HOME);
    run.served_by(NEAR)
}

fn a_target_is_lost_on_trial(run: &mut Run) -> Played {
    run.serving()?;
    run.moves(FAR, Step::TenureOpened)?;
    run.rows(2)?;
    run.loses(FAR)?;
    run.step(Step::Returned)
}

fn a_deleted_apps_host_is_lost_after_a_restore(run: &mut Run) -> Played {
    run.serving()?;
    run.ask(Order::Delete { app: run.app() });
    run.step(Step::Gone)?;
    run.strike(HOME, Strike::Burn(false));
    run.strike(HOME, Strike::Backup);
    run.strike(HOME, Strike::Restore(false));
    run.loses(HOME)?;
    run.rests()
}

fn a_lost_host_is_switched_on(run: &mut Run) -> Played {
    run.serving()?;
    run.fail(STEWARD, Verb::Write, "<host-lost>");
    run.loses(HOME)?;
    run.reach("the proof", |world| !world.judges.proved_off.is_empty())?;
    run.world().switch_on(HOME);
    run.pause(10)?;
    run.free();
    run.served_by(NEAR)
}

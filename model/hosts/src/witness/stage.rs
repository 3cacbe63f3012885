//! What a script does. It is about the world's first app, and its lengths are seconds.

use std::sync::Arc;

use bronzeward_apps::ports::Order;
use bronzeward_custody::Custody;
use bronzeward_custody::window::MIB;
use bronzeward_words::apps::{CustodyStep, Cutover, Restart};
use bronzeward_words::id::{AppId, MoveId};

use super::Played;
use crate::machine::Conduct;
use crate::plan::{Habit, Strike};
use crate::requests::{Fate, Trap, Verb};
use crate::sched::{Ms, SECOND};
use crate::world::{HOSTS, World};
use crate::{End, Run};

/// Where the app is made, its neighbour, and a host of the other region.
pub const HOME: usize = 0;
pub const NEAR: usize = 1;
pub const FAR: usize = 2;
pub const STEWARD: usize = HOSTS.len();

pub const FOR_GOOD: Ms = 100_000 * SECOND;

/// It writes when it starts, when it ends, and when the script says so.
pub const QUIET: Habit = Habit {
    pace: Some(FOR_GOOD),
    files: 0,
    database_bytes: MIB,
    restart: Restart::Anywhere,
};

impl Run {
    pub(super) fn pause(&mut self, seconds: Ms) -> Played {
        self.wait(seconds * SECOND)
    }

    pub(super) fn reach(&mut self, what: &str, wanted: impl Fn(&World) -> bool) -> Played {
        match self.until(400 * SECOND, wanted)? {
            true => Ok(()),
            false => Err(End::Error(format!("it never comes to this: {what}"))),
        }
    }

    pub(super) fn demand(&self, what: &str, holds: impl FnOnce(&World) -> bool) -> Played {
        match holds(&self.world()) {
            true => Ok(()),
            false => Err(End::Error(format!("it is not so: {what}"))),
        }
    }

    /// Until the custody takes this step once more.
    pub(super) fn step(&mut self, step: CustodyStep) -> Played {
        let from = self.world().apps[0].history.len();
        self.reach(step.as_str(), |world| {
            let taken = |of: &Arc<Custody>| of.log.last().is_some_and(|last| last.what == step);
            world.apps[0].history[from..].iter().any(taken)
        })
    }

    pub(super) fn app(&self) -> AppId {
        self.world().apps[0].id
    }

    pub(super) fn custody(&self) -> Arc<Custody> {
        let custody = self.world().apps[0].custody().cloned();
        custody.expect("a script begins with an app that serves")
    }

    pub(super) fn serving_as(&mut self, habit: Habit) -> Played {
        self.world().create(HOME, habit);
        self.reach("traffic", |world| !world.hosts[HOME].traffic.is_empty())?;
        self.pause(2)
    }

    pub(super) fn serving(&mut self) -> Played {
        self.serving_as(QUIET)
    }

    pub(super) fn strike(&self, host: usize, strike: Strike) {
        self.world().strike(host, strike);
    }

    pub(super) fn kill(&self, host: usize) {
        self.strike(host, Strike::KillAgent(SECOND));
    }

    pub(super) fn restart(&self, host: usize) {
        self.strike(host, Strike::Restart(SECOND, 0));
    }

    pub(super) fn ail(&self, host: usize, conduct: Conduct) {
        self.strike(host, Strike::Ail(conduct, FOR_GOOD));
    }

    fn trap(&self, sender: usize, verb: Verb, part: &str, fate: Fate, times: u32) {
        self.world().traps.push(Trap {
            sender: HOSTS.get(sender).map_or("steward", |(name, _)| name),
            verb,
            part: part.to_owned(),
            fate,
            times,
        });
    }

    /// The next such request.
    pub(super) fn once(&self, sender: usize, verb: Verb, part: &str, fate: Fate) {
        self.trap(sender, verb, part, fate, 1);
    }

    /// Until each trap of [`Self::once`] has had its request.
    pub(super) fn sprung(&mut self) -> Played {
        self.reach("the request", |world| {
            world.traps.iter().all(|trap| trap.times != 1)
        })
    }

    /// Each such request fails, until [`Self::free`].
    pub(super) fn fail(&self, sender: usize, verb: Verb, part: &str) {
        self.trap(sender, verb, part, Fate::FAILED, u32::MAX);
    }

    pub(super) fn free(&self) {
        self.world().traps.clear();
    }

    /// One write of the running program, at once.
    pub(super) fn write(&self, to_folder: bool) {
        let (app, mut world) = (self.app(), self.world());
        for host in 0..world.hosts.len() {
            if let Some(place) = world.hosts[host].program(app).map(|program| program.place) {
                world.write_to(host, place, to_folder);
            }
        }
    }

    /// Each becomes a file of its own.
    pub(super) fn rows(&mut self, count: usize) -> Played {
        (0..count).try_for_each(|_| {
            self.write(false);
            self.wait(1100)
        })
    }

    pub(super) fn ask(&self, order: Order) {
        self.world().ask(order, None);
    }

    pub(super) fn ask_move(&self, to: usize, cutover: Cutover) -> MoveId {
        let app = self.app();
        self.world().ask_move(app, to, cutover, 60)
    }

    pub(super) fn abort(&self, id: MoveId) {
        let app = self.app();
        self.world().abort(app, id);
    }

    pub(super) fn ready(&mut self) -> Played {
        self.reach("ready", |world| {
            let moving = world.apps[0].custody().and_then(|now| now.moving.as_ref());
            moving.is_some_and(|moving| moving.ready.is_some())
        })
    }

    pub(super) fn approve(&self) {
        let shown = self.custody();
        self.world().approve(&shown);
    }

    /// An automatic move, up to this step.
    pub(super) fn moves(&mut self, to: usize, step: CustodyStep) -> Played {
        self.ask_move(to, Cutover::Auto);
        self.step(step)
    }

    /// A burnt host is reported.
    pub(super) fn loses(&mut self, host: usize) -> Played {
        self.strike(host, Strike::Burn(false));
        self.pause(6)?;
        self.world().report_lost(host);
        Ok(())
    }

    /// Until the app has clients there.
    pub(super) fn served_by(&mut self, host: usize) -> Played {
        self.reach("traffic", |world| !world.hosts[host].traffic.is_empty())
    }
}

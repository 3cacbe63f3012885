//! How a cutover begins, and how it ends.

use bronzeward_apps::ports::Order;
use bronzeward_custody::window::{MIB, Measured};
use bronzeward_custody::{Custody, Move};
use bronzeward_words::apps::{CustodyStep as Step, Cutover};

use super::{Asked, Landing, demand};
use crate::sched::{Ms, SECOND};
use crate::world::{TIMING, World, ms};

/// The least that its tries take, by the sizes and the rates that its hosts have told.
fn least_length(moving: &Move) -> Option<Ms> {
    let (source, target) = (moving.source.as_ref()?, moving.target.as_ref()?);
    let takes = |rate: fn(&Measured) -> Option<u64>, unmeasured: u64| {
        let slower = [source.rates, target.rates].iter().filter_map(rate).min();
        (source.database_bytes * 1000 / slower.unwrap_or(unmeasured * MIB).max(1)) as Ms
    };
    let (sending, packing) = (takes(|of| of.bucket, 30), takes(|of| of.packing, 40));
    let trials = Ms::from(moving.tries.max(1)) * ms(TIMING.ready_within + TIMING.settle);
    Some(4 * SECOND + sending + 2 * packing + trials.max(sending) + ms(TIMING.opening))
}

impl World {
    pub(super) fn judge_move(
        &mut self,
        landing: &Landing,
        app: usize,
        before: &Custody,
        after: &Custody,
        what: Step,
    ) {
        match (what, &before.moving, &after.moving) {
            (Step::Stopped, _, Some(moving)) => self.judge_stop(landing, app, after, moving),
            (Step::Confirmed | Step::Reopened | Step::Returned, Some(moving), _) => {
                let tenure = self.apps[app].tenures.values().next_back();
                let (tried, open) = tenure.map_or((false, false), |of| (of.tried, of.opened));
                demand!(
                    self,
                    Tried,
                    tried,
                    "{what}, and it has not answered in time and again"
                );
                demand!(
                    self,
                    WholeCopy,
                    open,
                    "{what}, and its host has stored no copy"
                );
                let off = landing.signed.0 - moving.stopped_from.unwrap_or_default().0;
                let most = Ms::from(moving.window_s) * SECOND - ms(TIMING.opening);
                let in_time = what != Step::Confirmed || off <= most;
                demand!(
                    self,
                    InTheWindow,
                    in_time,
                    "confirmed after {off} ms, of {most}"
                );
            }
            (Step::Aborted, Some(moving), _) if before.instruction == after.instruction => {
                let quiet = self.healed.map_or(0, |since| self.now - since);
                let struck = quiet < ms(TIMING.unready_abort) / 2;
                demand!(self, AppRests, struck, "{} never gets ready", moving.id);
            }
            _ => {}
        }
    }

    fn judge_stop(&mut self, landing: &Landing, app: usize, custody: &Custody, moving: &Move) {
        let approves = |asked: &Asked| match asked.instruction.order {
            Order::Move { id, cutover, .. } => id == moving.id && cutover == Cutover::Auto,
            Order::Approve { id, .. } => {
                id == moving.id && asked.shown == Some((custody.settings, moving.tries))
            }
            _ => false,
        };
        let approved = self.judges.asked.values().any(approves);
        demand!(
            self,
            CutoverApproved,
            approved,
            "nobody approved {} as it is",
            moving.id
        );
        let (needs, window) = (least_length(moving), Ms::from(moving.window_s) * SECOND);
        let fits = needs.is_some_and(|needs| needs <= window);
        demand!(
            self,
            InTheWindow,
            fits,
            "it needs {needs:?} ms, and has {window}"
        );
        let oldest = landing.sent - ms(TIMING.fresh_for + TIMING.clocks);
        let lately = |at: Option<Ms>| at.is_some_and(|at| at >= oldest);
        let answered = lately(
            self.apps[app]
                .answered
                .get(&self.host(moving.from))
                .copied(),
        );
        demand!(
            self,
            WasReady,
            answered,
            "it has long not answered on the source"
        );
        let shown = lately(self.hosts[self.host(moving.to)].key_shown);
        demand!(
            self,
            WasReady,
            shown,
            "the target has long not shown that it has the key"
        );
    }
}

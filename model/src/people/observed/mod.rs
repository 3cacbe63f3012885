//! Who acts in a seed about observed state, each in a loop of their own.
//!
//! Collector, runners and readers go on in the healed world, without their faults: nothing ends
//! without them.

mod acts;
pub mod folder;
mod operators;
mod runners;
mod senders;

use std::sync::Arc;
use std::time::Duration;

use bronzeward_core::time::Span;
use bronzeward_engine::observed::Settings;
use bronzeward_observed::decision::Decision;
use bronzeward_observed::limits::Limits;
use bronzeward_words::observed::{DecisionState, Mode};

pub use runners::begin_work;

use super::hand::{Hand, Person};
use super::view::KEEPER;
use crate::hazard::Hazard;
use crate::pg::Eye;
use crate::run::Run;
use crate::sched::ProcessId;
use crate::sim::Sim;

const SEEN: Eye = Eye::COMMITTED;

const fn service(name: &'static str) -> Person {
    let groups = &["viewer"];
    Person { name, groups }
}

pub const COLLECTOR: Person = service("collector");
pub const RUNNERS: [Person; 2] = [service("resizer"), service("second")];
pub const READER: Person = service("witness");

/// A deployment whose limits are reached within a seed.
fn deployment(rng: &mut fastrand::Rng) -> Settings {
    let mut one_in = |times| rng.u32(0..times) == 0;
    Settings {
        ceiling: match (one_in(16), one_in(3)) {
            (true, _) => Mode::Observe,
            (_, true) => Mode::Approval,
            _ => Mode::Auto,
        },
        confirmations: 1 + i64::from(one_in(6)),
        automatic_once_per: one_in(4).then_some(Span::seconds(40)),
        interval: Duration::from_secs(4),
        limits: Limits {
            requests: 6,
            window: Span::seconds(8),
            pending: 3,
            receipts: 5,
            bodies: 4,
            body_bytes: 6_000,
            body_age: Span::seconds(15),
            decisions: if one_in(4) { 3 } else { 12 },
            start_within: Span::seconds(8),
        },
    }
}

/// They come where the seed is about observed state.
pub fn come(run: &mut Run, sim: &Arc<Sim>) {
    {
        let state = &mut *sim.state();
        if state.hazard != Hazard::Observed {
            return;
        }
        state.outside.cloud.furnish();
        state.outside.observing = deployment(&mut state.rng);
    }
    let hand = |name, groups| Hand::new(sim, Person { name, groups });
    let world = ProcessId::WORLD;
    run.spawn(world, Hand::new(sim, COLLECTOR).collects());
    for runner in RUNNERS {
        run.spawn(world, Hand::new(sim, runner).runs());
    }
    run.spawn(world, Hand::new(sim, READER).reads());
    run.spawn(world, hand(KEEPER, &["recovery-admin"]).reads_overdue());
    run.spawn(world, hand("pam", &["publisher"]).keeps_modules());
    run.spawn(world, hand("max", &["viewer"]).meddles());
    for approver in ["vic", "van"] {
        run.spawn(world, hand(approver, &["approver"]).decides());
    }
}

impl Hand {
    fn rests(&self) -> bool {
        self.sim.state().people_rest
    }

    /// What goes amiss once in so many times, and never in the healed world.
    fn slips(&self, times: u32) -> bool {
        !self.rests() && self.number(times) == 0
    }

    async fn idle(&self, most_seconds: i64) {
        let most = Span::seconds(most_seconds);
        self.sleep(Span::millis(100), most).await;
    }

    /// One of the decisions that are in these states.
    fn decision(&self, states: &[DecisionState]) -> Option<Decision> {
        self.pick(|view| {
            let all = view.0.observed.decisions.values(SEEN);
            all.filter(|of| states.contains(&of.state))
                .cloned()
                .collect()
        })
    }
}

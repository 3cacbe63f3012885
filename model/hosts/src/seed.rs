//! One seed from its first step to its rest, and the least of it that still fails.

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};

use bronzeward_without::Without;

use crate::plan::{Hazard, Plan, Weather};
use crate::world::World;
use crate::{End, Run, Sometimes};

#[derive(Clone, Copy, Debug, Default)]
pub struct Setting {
    pub rules: Without,
    /// Instead of the one that the seed has.
    pub hazard: Option<Hazard>,
    pub traced: bool,
}

impl Setting {
    pub fn replay(&self, seed: u64) -> String {
        let hazard = Plan::of(seed, self.hazard).hazard.name();
        let without = match self.rules.names() {
            names if names.is_empty() => names,
            names => format!(" --without {names}"),
        };
        format!("./dev sim --hazard {hazard} --seed {seed}{without}")
    }
}

#[derive(Debug, PartialEq, Eq)]
pub struct Ran {
    pub end: Result<(), End>,
    pub seen: BTreeSet<Sometimes>,
    pub steps: u64,
    pub trace: String,
}

pub(crate) fn played(mut run: Run, play: impl FnOnce(&mut Run) -> Result<(), End>) -> Ran {
    let end = catch_unwind(AssertUnwindSafe(|| play(&mut run)));
    let mut world = run.world();
    Ran {
        end: end.unwrap_or_else(|_| Err(End::Error("a panic".to_owned()))),
        seen: std::mem::take(&mut world.judges.seen),
        steps: run.steps,
        trace: world.trace.take().unwrap_or_default(),
    }
}

pub fn run(seed: u64, setting: &Setting) -> Ran {
    run_plan(seed, &Plan::of(seed, setting.hazard), setting)
}

pub fn run_plan(seed: u64, plan: &Plan, setting: &Setting) -> Ran {
    let run = Run::started(seed, setting.rules, plan.weather, setting.traced);
    for &(at, cued) in &plan.events {
        run.world().after(at, move |world| world.expect(cued));
    }
    run.world().after(1, World::attend);
    played(run, |run| {
        run.wait(plan.length)?;
        run.world().heal();
        run.rests()
    })
}

/// Leaves out events and kinds of faults for as long as the seed breaks the same invariant.
pub fn shrunk(seed: u64, setting: &Setting) -> Plan {
    let quiet = Setting {
        traced: false,
        ..*setting
    };
    let broken = |plan: &Plan| match run_plan(seed, plan, &quiet).end {
        Err(End::Violated(violation)) => Some(violation.invariant),
        _ => None,
    };
    let mut plan = Plan::of(seed, setting.hazard);
    let Some(invariant) = broken(&plan) else {
        return plan;
    };
    let calmer: [fn(&mut Weather); 6] = [
        |weather| weather.requests = 0,
        |weather| weather.disks = 0,
        |weather| weather.programs = 0,
        |weather| weather.skew = 0,
        |weather| weather.stewards = 1,
        |weather| weather.power_automatic = false,
    ];
    loop {
        let lesser = (0..calmer.len() + plan.events.len()).map(|choice| {
            let mut less = plan.clone();
            match calmer.get(choice) {
                Some(calm) => calm(&mut less.weather),
                None => drop(less.events.remove(choice - calmer.len())),
            }
            less
        });
        match { lesser }.find(|less| *less != plan && broken(less) == Some(invariant)) {
            Some(less) => plan = less,
            None => return plan,
        }
    }
}

//! Schedules written by hand in a calm world: each holds with every rule, and breaks an invariant
//! without one of its own.

mod custody;
mod moving;
mod parking;
mod stage;
mod tenures;

use bronzeward_without::Without;
use bronzeward_words::rules::Rule;

use crate::plan::Weather;
use crate::seed::{Ran, played};
use crate::{End, Invariant, Run};

type Played = Result<(), End>;

pub struct Witness {
    pub name: &'static str,
    /// Each is dropped alone, and breaks this.
    pub rules: &'static [(Rule, Invariant)],
    script: fn(&mut Run) -> Played,
}

/// Each script with its rules; its name is the script's. One without any keeps a defect from coming
/// back.
macro_rules! witnesses {
    ($($script:ident: $($rule:ident => $invariant:ident),*;)+) => {
        pub const WITNESSES: &[super::Witness] = &[$(super::Witness {
            name: stringify!($script),
            rules: &[$((bronzeward_words::rules::Rule::$rule, crate::Invariant::$invariant)),*],
            script: $script,
        }),+];
    };
}

use witnesses;

impl Witness {
    pub fn play(&self, rules: Without, traced: bool) -> Ran {
        self.play_with(0, rules, traced)
    }

    /// The seed decides no more than identifiers and milliseconds.
    pub fn play_with(&self, seed: u64, rules: Without, traced: bool) -> Ran {
        played(
            Run::started(seed, rules, Weather::CALM, traced),
            self.script,
        )
    }
}

pub fn every() -> impl Iterator<Item = &'static Witness> {
    let all = [
        custody::WITNESSES,
        tenures::WITNESSES,
        moving::WITNESSES,
        parking::WITNESSES,
    ];
    all.into_iter().flatten()
}

pub fn of(rule: Rule) -> Option<(&'static Witness, Invariant)> {
    every().find_map(|witness| {
        let (_, invariant) = witness.rules.iter().find(|(own, _)| *own == rule)?;
        Some((witness, *invariant))
    })
}

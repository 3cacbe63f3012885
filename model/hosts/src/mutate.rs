//! Each rule of apps dropped in turn: what notices it.
//!
//! Only a broken invariant is a detection; a panic proves nothing.

use std::fmt;

use bronzeward_without::Without;
use bronzeward_words::rules::{Carrier, Rule};

use crate::seed::Setting;
use crate::sweep::sweep;
use crate::{End, Invariant, witness};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It has no value to drop: a test beside the type must not compile.
    Type,
    Caught {
        witness: (&'static str, Invariant),
        /// The first that catches it too, if one of those that were run does.
        seed: Option<(u64, Invariant)>,
    },
    Missed(String),
}

impl fmt::Display for Fate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Fate::Type => f.write_str("TYPE"),
            Fate::Missed(why) => write!(f, "MISSED: {why}"),
            Fate::Caught { witness, seed } => {
                write!(f, "CAUGHT by {} (witness {})", witness.1, witness.0)?;
                seed.map_or(Ok(()), |(seed, by)| write!(f, " and by {by} (seed {seed})"))
            }
        }
    }
}

pub fn rules() -> impl Iterator<Item = Rule> {
    Rule::all().iter().copied().filter(|rule| rule.is_of_apps())
}

/// Its witness must catch it, by the invariant that it names; `seeds` may.
pub fn fate(rule: Rule, seeds: u64) -> Fate {
    if rule.carrier() == Carrier::Type {
        return Fate::Type;
    }
    let Some((witness, invariant)) = witness::of(rule) else {
        return Fate::Missed("it has no witness".to_owned());
    };
    let rules = Without::rule(rule);
    match witness.play(rules, false).end {
        Err(End::Violated(violation)) if violation.invariant == invariant => {}
        end => return Fate::Missed(format!("{} ends with {end:?}", witness.name)),
    }
    let setting = Setting {
        rules,
        ..Setting::default()
    };
    let mut failed = sweep(0..seeds, &setting, 1).failed.into_iter();
    Fate::Caught {
        witness: (witness.name, invariant),
        seed: failed.find_map(|(seed, end)| match end {
            End::Violated(violation) => Some((seed, violation.invariant)),
            End::Error(_) => None,
        }),
    }
}

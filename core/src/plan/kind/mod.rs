//! The kinds of plans: a file for each, and here all that tells them apart.

mod adopt;
mod apply_config;

pub use adopt::Adopt;

use super::{CreateFacts, CreateRefusal, Deadlines, ReleaseMachineFacts};
use bronzeward_words::PlanKind;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::rules::Rules;

/// What the plan does to its machine, with what only that kind binds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Terms {
    ApplyConfig(Deadlines),
    Adopt(Adopt),
}

impl Terms {
    /// The terms of a new plan, and the configuration that it expects on the node.
    pub(super) fn decide<R: Rules>(
        rules: &R,
        kind: PlanKind,
        facts: &CreateFacts<'_>,
        covered: &ReleaseMachineFacts,
        deadlines: Deadlines,
    ) -> Result<(Self, ConfigDigest), CreateRefusal> {
        match kind {
            PlanKind::ApplyConfig => apply_config::terms(rules, facts, covered, deadlines),
            PlanKind::Adopt => adopt::terms(rules, facts, covered),
        }
    }

    pub const fn kind(&self) -> PlanKind {
        match self {
            Self::ApplyConfig(_) => PlanKind::ApplyConfig,
            Self::Adopt(_) => PlanKind::Adopt,
        }
    }

    /// The bounds of its requests, for a kind that sends.
    pub const fn deadlines(&self) -> Option<Deadlines> {
        match self {
            Self::ApplyConfig(deadlines) => Some(*deadlines),
            Self::Adopt(_) => None,
        }
    }

    /// What it takes as Applied without sending it.
    pub const fn adopts(&self) -> Option<Adopt> {
        match self {
            Self::ApplyConfig(_) => None,
            Self::Adopt(adopt) => Some(*adopt),
        }
    }
}

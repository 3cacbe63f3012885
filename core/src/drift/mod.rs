//! Drift: what an observation makes of a machine's open drift record.
//!
//! A record is opened, extended or closed and an alert raised; nothing is frozen or applied
//! because of drift alone.

pub mod alert;
mod difference;

pub use difference::{Cause, TextDifference};

use crate::node_observation::Observation;
use crate::operation::attempt::Attempt;
use crate::release::Applied;
use crate::revision::TimelineRevision;
use crate::time::{DbTime, Span};
use bronzeward_words::Purpose;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{MachineId, ObservationId, OperationId};
use bronzeward_words::rules::{Rule, Rules};

/// Why a drift record was closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Resolution {
    Adopted,
    Reverted,
    Returned,
}

impl Resolution {
    pub const fn as_str(self) -> &'static str {
        match self {
            Resolution::Adopted => "adopted",
            Resolution::Reverted => "reverted",
            Resolution::Returned => "returned",
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        match text {
            "adopted" => Some(Resolution::Adopted),
            "reverted" => Some(Resolution::Reverted),
            "returned" => Some(Resolution::Returned),
            _ => None,
        }
    }
}

/// A machine's open drift record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OpenDrift {
    pub machine: MachineId,
    /// Its opening entry, by which plans bind it.
    pub revision: TimelineRevision,
    pub applied_digest: ConfigDigest,
    /// The digest last observed.
    pub observed_digest: ConfigDigest,
    /// Since when every reading has shown that digest.
    pub shown_since: DbTime,
    pub observation: ObservationId,
    pub last_observation: ObservationId,
    pub late_landing: Option<OperationId>,
}

/// What detection looks at, read under the machine's lock.
#[derive(Clone, Copy, Debug)]
pub struct Facts<'a> {
    pub observation: &'a Observation,
    /// Applied now.
    pub applied: Option<&'a Applied>,
    /// Whether a recorded observation with a higher basis read the digest.
    pub superseded: bool,
    /// Whether an operation holds the scope, or took it at or after the basis. The
    /// operation that a completion observation fails is not counted by its caller.
    pub held_since_basis: bool,
    pub open: Option<&'a OpenDrift>,
    /// The machine's latest operation with an attempt accounted by decision, its artifact's
    /// digest, and those attempts.
    pub accounted: Option<AccountedOperation<'a>>,
}

#[derive(Clone, Copy, Debug)]
pub struct AccountedOperation<'a> {
    pub operation: OperationId,
    pub artifact: ConfigDigest,
    pub attempts: &'a [Attempt],
}

/// What becomes of the record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use]
pub enum Detection {
    Nothing,
    Open {
        applied: ConfigDigest,
        observed: ConfigDigest,
        late_landing: Option<OperationId>,
    },
    /// A further differing observation is recorded on the open record.
    Extend {
        observed: ConfigDigest,
        late_landing: Option<OperationId>,
    },
    /// The machine shows Applied again.
    Return,
}

/// Whether observations of this purpose detect drift at all. Evidence does only for a
/// commitment refused on its digest, completion only where it fails an operation; their
/// callers ask only then.
pub const fn detects(purpose: Purpose) -> bool {
    match purpose {
        Purpose::Drift | Purpose::Restoration | Purpose::Evidence | Purpose::Completion => true,
        Purpose::Publication | Purpose::Recovery => false,
    }
}

/// Decides what an observation does to a machine's drift record.
pub fn detect<R: Rules>(rules: &R, facts: &Facts<'_>) -> Detection {
    let purpose = facts.observation.started.purpose;
    let (Some(applied), Some(observed)) = (facts.applied, facts.observation.digest()) else {
        return Detection::Nothing;
    };
    // Compared with the Applied that held when the read began.
    let unmoved = facts.observation.started.baseline == Some(applied.baseline);
    if !detects(purpose)
        || !rules.holds(Rule::DriftBaselineUnmoved, unmoved)
        || !rules.holds(Rule::DriftNotSuperseded, !facts.superseded)
    {
        return Detection::Nothing;
    }
    let differs = !facts.observation.runs(applied.digest);
    let late_landing = late_landing(rules, facts, observed);
    match (facts.open, differs) {
        (open, false) if rules.holds(Rule::DriftReturns, open.is_none()) => Detection::Nothing,
        (_, false) => Detection::Return,
        (open, true) => {
            let free = match purpose {
                Purpose::Drift | Purpose::Evidence => !facts.held_since_basis,
                Purpose::Restoration
                | Purpose::Completion
                | Purpose::Publication
                | Purpose::Recovery => true,
            };
            if !rules.holds(Rule::DriftScopeFree, free) {
                return Detection::Nothing;
            }
            if rules.holds(Rule::DriftOpensOnce, open.is_none()) {
                Detection::Open {
                    applied: applied.digest,
                    observed,
                    late_landing,
                }
            } else {
                Detection::Extend {
                    observed,
                    late_landing,
                }
            }
        }
    }
}

/// Whether a machine is due to be read for drift at `now`. `last` is when its latest such
/// reading began, or when the operation that set its Applied was made, if that was later: it
/// was read then too. Up to a tenth of the interval is added, of the machine's own, so that
/// machines that were adopted together drift apart; every controller finds the same.
pub fn due(interval: Span, machine: MachineId, last: DbTime, now: DbTime) -> bool {
    now >= last + interval + jitter(interval, machine, last)
}

fn jitter(interval: Span, machine: MachineId, last: DbTime) -> Span {
    let longest = interval.as_micros() / 10;
    let [low, high] = halves(machine.bits());
    // The finalizer of splitmix64: every bit of the seed reaches every bit of the result.
    let mut mixed = low ^ high ^ last.as_micros().cast_unsigned();
    mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    mixed ^= mixed >> 31;
    let within = mixed % longest.unsigned_abs().saturating_add(1);
    Span::micros(within.cast_signed())
}

fn halves(bits: u128) -> [u64; 2] {
    let bytes = bits.to_le_bytes();
    let half = |from: usize| {
        let mut eight = [0; 8];
        eight.copy_from_slice(&bytes[from..from + 8]);
        u64::from_le_bytes(eight)
    };
    [half(0), half(8)]
}

/// The operation whose request, accounted for as lost, shows on the node after all.
fn late_landing<R: Rules>(
    rules: &R,
    facts: &Facts<'_>,
    observed: ConfigDigest,
) -> Option<OperationId> {
    let accounted = facts.accounted?;
    let decided = accounted
        .attempts
        .iter()
        .any(|attempt| attempt.accounting.is_some());
    let linked = rules.when(Rule::LateLandingLinked, accounted.operation);
    linked.filter(|_| decided && accounted.artifact == observed)
}

#[cfg(test)]
mod tests;

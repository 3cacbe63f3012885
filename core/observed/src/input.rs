//! Admitting an input: its number, its replay, and which limits refuse it.

use std::collections::BTreeMap;

use bronzeward_core::request::Fingerprint;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{EpochId, ModuleSetId, PrincipalId, VerificationId};
use bronzeward_words::observed::{Coverage, FailureCode, InputLimit, Normalization};
use bronzeward_words::rules::{Rule, Rules};

use crate::collection::Place;
use crate::limits::{AHEAD_SECONDS, Limits};

/// An input's receipt. Its body is kept beside it, encrypted, for a while.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Input {
    pub producer: String,
    /// The receipt whose place it takes: its sequence modulo the number of receipts.
    pub slot: i64,
    pub sequence: i64,
    /// A UUID in lower case.
    pub submission_id: String,
    /// Keyed, over the canonical form of the body.
    pub fingerprint: Fingerprint,
    pub read_at: i64,
    pub collections: BTreeMap<String, Coverage>,
    /// Those of its admission, or of the run whose end it is to show.
    pub modules: ModuleSetId,
    pub normalization: Normalization,
    /// The named collections that failed.
    pub failures: BTreeMap<String, FailureCode>,
    /// Of the body as it came; 0 once it is cleared.
    pub body_bytes: i64,
    pub verification: Option<VerificationId>,
    pub sender: PrincipalId,
    pub epoch: EpochId,
    pub received_at: DbTime,
    pub ended_at: Option<DbTime>,
}

impl Input {
    pub const fn place(&self) -> Place {
        Place {
            read_at: self.read_at,
            sequence: self.sequence,
        }
    }

    pub fn is_pending(&self) -> bool {
        self.normalization == Normalization::Pending
    }
}

/// What is counted of a producer's inputs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ledger {
    pub producer: String,
    pub last_sequence: i64,
    /// The newest `read_at` of the receipts that are gone.
    pub retired_read_at: Option<i64>,
    /// When its requests of the last window were answered, the oldest first.
    pub recent: Vec<DbTime>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InputRefused {
    /// The submission is known with other content.
    OtherContent,
    Retired,
    Ahead,
    Limit {
        limit: InputLimit,
        retry_seconds: i64,
    },
}

/// When a limit that the worker relieves is worth another try.
const RETRY_SECONDS: i64 = 5;

const fn full(limit: InputLimit) -> InputRefused {
    InputRefused::Limit {
        limit,
        retry_seconds: RETRY_SECONDS,
    }
}

impl Ledger {
    pub fn new(producer: &str) -> Self {
        Self {
            producer: producer.to_owned(),
            ..Self::default()
        }
    }

    /// Counts a request, a replay too.
    pub fn count(&mut self, limits: &Limits, now: DbTime) -> Result<(), InputRefused> {
        self.recent
            .retain(|at| *at + limits.window > now && *at <= now + limits.window);
        if let Some(oldest) = self.recent.first()
            && self.recent.len() >= limits.requests
        {
            let wait = *oldest + limits.window - now;
            return Err(InputRefused::Limit {
                limit: InputLimit::Rate,
                retry_seconds: (wait.as_micros() + 999_999) / 1_000_000,
            });
        }
        self.recent.push(now);
        Ok(())
    }

    pub fn next_slot(&self, limits: &Limits) -> i64 {
        (self.last_sequence + 1) % limits.receipts
    }

    /// Gives a new submission its sequence. `replaced` is the receipt in [`Self::next_slot`].
    pub fn number(
        &mut self,
        rules: &impl Rules,
        read_at: i64,
        replaced: Option<&Input>,
        now: DbTime,
    ) -> Result<i64, InputRefused> {
        if read_at > now.as_seconds() + AHEAD_SECONDS {
            return Err(InputRefused::Ahead);
        }
        let later = self.retired_read_at.is_none_or(|retired| read_at > retired);
        if !rules.holds(Rule::ReadNotRetired, later) {
            return Err(InputRefused::Retired);
        }
        if replaced.is_some_and(Input::is_pending) {
            return Err(full(InputLimit::Pending));
        }
        self.retired_read_at = self.retired_read_at.max(replaced.map(|old| old.read_at));
        self.last_sequence += 1;
        Ok(self.last_sequence)
    }
}

/// Whether a known submission answers a request with this content.
pub fn replay(rules: &impl Rules, same_content: bool) -> Result<(), InputRefused> {
    let same = rules.holds(Rule::SubmissionContent, same_content);
    same.then_some(()).ok_or(InputRefused::OtherContent)
}

/// The bodies to clear so that `new` can be kept. `kept` are those that have one, the oldest first.
pub fn make_room<'k>(
    limits: &Limits,
    kept: &'k [Input],
    new: &Input,
) -> Result<Vec<&'k Input>, InputRefused> {
    let pending = kept.iter().filter(|input| input.is_pending()).count();
    if new.is_pending() && pending >= limits.pending {
        return Err(full(InputLimit::Pending));
    }
    let own = |input: &Input| input.producer == new.producer;
    let mut cleared = Vec::new();
    let mut staying: Vec<&Input> = Vec::new();
    for input in kept.iter().filter(|old| !own(old) || old.slot != new.slot) {
        if !input.is_pending() && input.received_at + limits.body_age <= new.received_at {
            cleared.push(input);
        } else {
            staying.push(input);
        }
    }
    loop {
        let too_many = staying.iter().filter(|input| own(input)).count() >= limits.bodies;
        let bytes: i64 = staying.iter().map(|input| input.body_bytes).sum();
        if !too_many && bytes + new.body_bytes <= limits.body_bytes {
            return Ok(cleared);
        }
        let helps = |input: &&Input| !input.is_pending() && (!too_many || own(input));
        let oldest = staying.iter().position(helps);
        cleared.push(staying.remove(oldest.ok_or(full(InputLimit::Bodies))?));
    }
}

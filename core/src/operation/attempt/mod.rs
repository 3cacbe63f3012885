//! Attempts: one request each, its answer, and what accounts for it.
//!
//! An accounting by a recovery-admin stands in for an answer that was lost. No text of an answer
//! is kept.

use std::collections::BTreeMap;

use crate::fence::Fence;
use crate::machine::Endpoint;
use crate::node_observation::{AccessVersion, Observation};
use crate::plan::delivery::Mode;
use crate::principal::Signed;
use crate::revision::TimelineRevision;
use crate::time::{DbTime, Span};
use bronzeward_words::Purpose;
use bronzeward_words::id::{AttemptId, MachineId, ObservationId, OperationId};
use bronzeward_words::rules::{Rule, Rules};

/// How a request ended, as the mutating client classifies it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ResponseClass {
    Accepted,
    /// The only definitive refusal: proven to precede any change.
    RefusedValidation,
    /// Never sent again: the node cannot do it in this mode.
    RefusedImmediate,
    /// The node answered with an error that decides nothing.
    Answered,
    /// No answer of the node's: nobody knows.
    Transport,
}

impl ResponseClass {
    pub const ALL: [ResponseClass; 5] = [
        ResponseClass::Accepted,
        ResponseClass::RefusedValidation,
        ResponseClass::RefusedImmediate,
        ResponseClass::Answered,
        ResponseClass::Transport,
    ];

    /// Whether it accounts for its attempt: nothing of it can land any more.
    pub const fn accounts(self) -> bool {
        match self {
            ResponseClass::Accepted
            | ResponseClass::RefusedValidation
            | ResponseClass::RefusedImmediate
            | ResponseClass::Answered => true,
            ResponseClass::Transport => false,
        }
    }

    pub const fn as_str(self) -> &'static str {
        match self {
            ResponseClass::Accepted => "accepted",
            ResponseClass::RefusedValidation => "refused-validation",
            ResponseClass::RefusedImmediate => "refused-immediate",
            ResponseClass::Answered => "answered",
            ResponseClass::Transport => "transport",
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|class| class.as_str() == text)
    }
}

/// A recorded response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Response {
    pub class: ResponseClass,
    /// One of our own names of what came: a gRPC status, or why there was none.
    pub code: &'static str,
    pub revision: TimelineRevision,
    pub at: DbTime,
}

/// What a node warned of when it accepted a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeWarnings {
    pub count: u32,
    /// Those that can be shown, redacted.
    pub texts: Vec<String>,
}

/// A recovery-admin's judgement that an attempt can no longer land.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Accounting {
    pub by: Signed,
    pub start: ObservationId,
    pub end: ObservationId,
    pub facts: BTreeMap<String, String>,
    pub revision: TimelineRevision,
    pub at: DbTime,
}

/// A recorded attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attempt {
    pub id: AttemptId,
    pub operation: OperationId,
    pub machine: MachineId,
    /// Its place among the operation's attempts, from 1.
    pub number: u8,
    /// The owner that recorded it.
    pub fence: Fence,
    pub route: Endpoint,
    /// The evidence it was recorded on, whose access version it uses.
    pub evidence: ObservationId,
    pub access: AccessVersion,
    pub revision: TimelineRevision,
    pub at: DbTime,
    pub transport_deadline: DbTime,
    pub verification_deadline: DbTime,
    pub response: Option<Response>,
    pub accounting: Option<Accounting>,
}

impl Attempt {
    pub const fn class(&self) -> Option<ResponseClass> {
        match self.response {
            Some(response) => Some(response.class),
            None => None,
        }
    }

    /// The revision at which it was accounted for, if it is: by the node's answer or by
    /// decision, whichever came first.
    pub fn accounted_at(&self) -> Option<TimelineRevision> {
        let answered = self
            .response
            .filter(|response| response.class.accounts())
            .map(|response| response.revision);
        let decided = self.accounting.as_ref().map(|decision| decision.revision);
        match (answered, decided) {
            (Some(answered), Some(decided)) => Some(answered.min(decided)),
            (answered, decided) => answered.or(decided),
        }
    }
}

/// An attempt that its transaction is about to record. The value that a client sends by
/// is `Committed<Recorded>`, which only a committed transaction gives.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recorded(Attempt, Mode);

impl Recorded {
    /// Only a comparison that admitted an attempt makes one.
    pub fn admitted(admission: &crate::operation::preflight::Admission, attempt: Attempt) -> Self {
        Self(attempt, admission.mode())
    }

    pub const fn mode(&self) -> Mode {
        self.1
    }

    pub const fn attempt(&self) -> &Attempt {
        &self.0
    }

    pub fn into_attempt(self) -> Attempt {
        self.0
    }
}

/// When every attempt is accounted for, the revision after which a read shows the end.
pub fn all_accounted_at(attempts: &[Attempt]) -> Option<TimelineRevision> {
    attempts
        .iter()
        .map(Attempt::accounted_at)
        .collect::<Option<Vec<_>>>()
        .and_then(|revisions| revisions.into_iter().max())
}

/// What an accounting decision is made on.
#[derive(Clone, Debug)]
pub struct AccountingFacts<'a> {
    /// The end of the wait for the request: the attempt's transport deadline, or the stop
    /// of the old instances plus the maximum transport deadline for an erased attempt.
    pub transport_deadline: DbTime,
    /// When its executor stopped: the time of its response entry of class `transport`, of
    /// the ownership's move past its generation, or of the old instances' stop. None
    /// while it may still run.
    pub stopped_at: Option<DbTime>,
    /// The first successful read of the machine after the deadline.
    pub first_read_after_deadline: Option<DbTime>,
    pub settle_floor: Span,
    pub start: &'a Observation,
    pub end: &'a Observation,
    /// Whether the facts explain a changed resource.
    pub explained: bool,
    /// Whether the attempt has a response that accounts, or a decision.
    pub accounted: bool,
    pub now: DbTime,
}

/// Why a lost answer cannot be accounted for yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NotAccountable {
    AlreadyAccounted,
    ExecutorNotStopped,
    NotRecoveryObservations,
    StartTooEarly,
    EndTooEarly,
    SettleFloor,
    Unread,
    Unexplained,
}

/// Whether a lost response may be accounted for.
pub fn accountable<R: Rules>(rules: &R, facts: &AccountingFacts<'_>) -> Result<(), NotAccountable> {
    let ask = |rule, condition, refusal| {
        if rules.holds(rule, condition) {
            Ok(())
        } else {
            Err(refusal)
        }
    };
    ask(
        Rule::AccountedOnce,
        !facts.accounted,
        NotAccountable::AlreadyAccounted,
    )?;
    ask(
        Rule::ExecutorStopped,
        facts.stopped_at.is_some(),
        NotAccountable::ExecutorNotStopped,
    )?;
    let stopped = facts.stopped_at.unwrap_or(facts.transport_deadline);
    let recovery = facts.start.started.purpose == Purpose::Recovery
        && facts.end.started.purpose == Purpose::Recovery;
    ask(
        Rule::BracketsRead,
        recovery,
        NotAccountable::NotRecoveryObservations,
    )?;
    let begun = facts.start.started.started_at;
    ask(
        Rule::StartAfterDeadline,
        begun > facts.transport_deadline && begun > stopped,
        NotAccountable::StartTooEarly,
    )?;
    // The first successful read after the deadline is at the latest the start itself.
    let first_read = facts.first_read_after_deadline.unwrap_or(facts.start.at);
    let settled_from = facts.transport_deadline.max(stopped).max(first_read);
    ask(
        Rule::SettleFloor,
        facts.now >= settled_from + facts.settle_floor,
        NotAccountable::SettleFloor,
    )?;
    ask(
        Rule::EndAfterFloor,
        facts.end.started.started_at >= facts.start.at + facts.settle_floor,
        NotAccountable::EndTooEarly,
    )?;
    let read = |observation: &Observation| {
        observation.values.configuration.value().is_some()
            && observation.values.identity.value().is_some()
    };
    ask(
        Rule::BracketsRead,
        read(facts.start) && read(facts.end),
        NotAccountable::Unread,
    )?;
    let resource = |observation: &Observation| {
        observation
            .values
            .configuration
            .value()
            .map(|read| (read.resource_version.clone(), read.resource_created.clone()))
    };
    let same = resource(facts.start) == resource(facts.end);
    ask(
        Rule::VersionChangeExplained,
        same || facts.explained,
        NotAccountable::Unexplained,
    )
}

#[cfg(test)]
pub(crate) mod tests;

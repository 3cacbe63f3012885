//! Operations of plans: apply-config in its nine states, adopt in its one.
//!
//! A state is a struct with the transitions that leave it; a transition that has no function does
//! not exist. A terminal transition takes the value that `operation/classify.rs` made of the
//! evidence. Publish and ingest operations are in `operation/job`.

pub mod attempt;
pub mod classify;
pub mod control_plane;
pub mod job;
pub mod preflight;
mod staged;
mod state;
mod transition;

pub use staged::Staged;
pub use state::OperationState;

use crate::fence::{Fence, Generation, Owner};
use crate::operation::attempt::{Attempt, Recorded, ResponseClass};
use crate::operation::preflight::{NotAdmitted, SafeToRetryEntry};
use crate::refused::Refused;
use crate::revision::TimelineRevision;
use crate::time::DbTime;
use bronzeward_words::OperationKind;
use bronzeward_words::id::{ClusterId, EpochId, MachineId, OperationId, PlanId};
use bronzeward_words::rules::{Rule, Rules};

/// What every state of an operation has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Common {
    pub id: OperationId,
    /// That of its plan.
    pub kind: OperationKind,
    pub plan: PlanId,
    pub machine: MachineId,
    /// The rollout scope.
    pub cluster: ClusterId,
    pub fence: Fence,
    pub lease_until: DbTime,
    /// In the order they were recorded.
    pub attempts: Vec<Attempt>,
    /// The revision of the entry that put it in its state.
    pub since: TimelineRevision,
    pub created_at: DbTime,
}

/// Created by the commitment; scope and slot held.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Committed {
    pub common: Common,
}

/// An attempt is recorded; in flight or unknown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sending {
    pub common: Common,
}

/// Accepted; collecting evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verifying {
    pub common: Common,
}

/// Evidence decides neither an end nor a safe retry; scope and slot held.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unresolved {
    pub common: Common,
    /// The latest classification as safe to retry, if one is recorded.
    pub classified: Option<SafeToRetryEntry>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Completed {
    pub common: Common,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rejected {
    pub common: Common,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failed {
    pub common: Common,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cancelled {
    pub common: Common,
}

/// An operation as a store gives it back.
///
/// Nothing completes that never verified:
///
/// ```compile_fail
/// use bronzeward_core::operation::classify::Completion;
/// use bronzeward_core::operation::{Committed, Completed};
/// use bronzeward_core::revision::TimelineRevision;
///
/// fn end(operation: Committed, proof: Completion, at: TimelineRevision) -> Completed {
///     operation.complete(proof, at)
/// }
/// ```
///
/// and its twin, which differs in the state alone, compiles:
///
/// ```
/// use bronzeward_core::operation::classify::Completion;
/// use bronzeward_core::operation::{Verifying, Completed};
/// use bronzeward_core::revision::TimelineRevision;
///
/// fn end(operation: Verifying, proof: Completion, at: TimelineRevision) -> Completed {
///     operation.complete(proof, at)
/// }
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operation {
    Committed(Committed),
    Sending(Sending),
    Verifying(Verifying),
    Staged(Staged),
    Unresolved(Unresolved),
    Completed(Completed),
    Rejected(Rejected),
    Failed(Failed),
    Cancelled(Cancelled),
}

/// Why an operation goes to `unresolved`, as its entry says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum UnresolvedCause {
    Takeover,
    /// An attempt was refused: the plan lost its authority, what it binds moved, the evidence does
    /// not hold, or the gate is closed.
    AttemptRefused(NotAdmitted),
    /// The request's outcome is unknown, or decides nothing.
    Response(ResponseClass),
    /// A definitive refusal while an earlier attempt has none.
    EarlierAttemptOpen,
    /// No successful completion observation by the deadline.
    VerificationDeadline,
    /// An attempt is neither answered nor accounted for.
    Unaccounted,
}

/// What recording a response leaves of a sending operation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub enum AfterResponse {
    Verifying(Verifying),
    Rejected(Rejected),
    Unresolved(Unresolved, UnresolvedCause),
}

/// Who takes an operation over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Taker {
    /// A controller's start or pass, which takes only lapsed ones.
    Pass { now: DbTime },
    /// A recovery-admin's request, or recovery entry, which take any.
    Decision,
}

/// A takeover as its transaction makes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Takeover {
    pub owner: Owner,
    /// The generation the taker read.
    pub seen: Generation,
    /// The current epoch, or the one a recovery entry mints.
    pub epoch: EpochId,
    pub taker: Taker,
    pub lease_until: DbTime,
    /// The revision of its ownership-transition entry.
    pub revision: TimelineRevision,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TakeoverRefusal {
    /// The generation moved since it was read.
    Generation,
    /// The owner's lease is live.
    Live,
    /// The operation has ended.
    Terminal,
}

impl Common {
    fn since(mut self, revision: TimelineRevision) -> Self {
        self.since = revision;
        self
    }

    fn with_attempt(mut self, recorded: Recorded, revision: TimelineRevision) -> Self {
        self.attempts.push(recorded.into_attempt());
        self.since = revision;
        self
    }
}

impl Operation {
    /// For a store: a row's state beside what every state has.
    pub fn from_row(
        common: Common,
        state: OperationState,
        classified: Option<SafeToRetryEntry>,
    ) -> Self {
        match state {
            OperationState::Committed => Operation::Committed(Committed { common }),
            OperationState::Sending => Operation::Sending(Sending { common }),
            OperationState::Verifying => Operation::Verifying(Verifying { common }),
            OperationState::Staged => Operation::Staged(Staged { common }),
            OperationState::Unresolved => Operation::Unresolved(Unresolved { common, classified }),
            OperationState::Completed => Operation::Completed(Completed { common }),
            OperationState::Rejected => Operation::Rejected(Rejected { common }),
            OperationState::Failed => Operation::Failed(Failed { common }),
            OperationState::Cancelled => Operation::Cancelled(Cancelled { common }),
        }
    }

    pub const fn state(&self) -> OperationState {
        match self {
            Operation::Committed(_) => OperationState::Committed,
            Operation::Sending(_) => OperationState::Sending,
            Operation::Verifying(_) => OperationState::Verifying,
            Operation::Staged(_) => OperationState::Staged,
            Operation::Unresolved(_) => OperationState::Unresolved,
            Operation::Completed(_) => OperationState::Completed,
            Operation::Rejected(_) => OperationState::Rejected,
            Operation::Failed(_) => OperationState::Failed,
            Operation::Cancelled(_) => OperationState::Cancelled,
        }
    }

    pub const fn common(&self) -> &Common {
        match self {
            Operation::Committed(it) => &it.common,
            Operation::Sending(it) => &it.common,
            Operation::Verifying(it) => &it.common,
            Operation::Staged(it) => &it.common,
            Operation::Unresolved(it) => &it.common,
            Operation::Completed(it) => &it.common,
            Operation::Rejected(it) => &it.common,
            Operation::Failed(it) => &it.common,
            Operation::Cancelled(it) => &it.common,
        }
    }

    fn into_common(self) -> Common {
        match self {
            Operation::Committed(it) => it.common,
            Operation::Sending(it) => it.common,
            Operation::Verifying(it) => it.common,
            Operation::Staged(it) => it.common,
            Operation::Unresolved(it) => it.common,
            Operation::Completed(it) => it.common,
            Operation::Rejected(it) => it.common,
            Operation::Failed(it) => it.common,
            Operation::Cancelled(it) => it.common,
        }
    }

    /// Takes a non-terminal operation over: `committed`, `sending` and `verifying` become
    /// `unresolved`, an `unresolved` one stays it. Nothing is sent and nothing
    /// classified. The process's epoch is the caller's to compare.
    pub fn take_over<R: Rules>(
        self,
        rules: &R,
        takeover: Takeover,
    ) -> Result<Unresolved, Refused<Operation, TakeoverRefusal>> {
        if !rules.holds(Rule::TakeoverState, !self.state().is_terminal()) {
            return Err(Refused::new(self, TakeoverRefusal::Terminal));
        }
        let generation = self.common().fence.generation == takeover.seen;
        if !rules.holds(Rule::TakeoverGeneration, generation) {
            return Err(Refused::new(self, TakeoverRefusal::Generation));
        }
        let lapsed = match takeover.taker {
            Taker::Pass { now } => self.common().lease_until <= now,
            Taker::Decision => true,
        };
        if !rules.holds(Rule::TakeoverLapsed, lapsed) {
            return Err(Refused::new(self, TakeoverRefusal::Live));
        }
        let mut common = self.into_common().since(takeover.revision);
        common.fence = common.fence.taken_by(takeover.owner, takeover.epoch);
        common.lease_until = takeover.lease_until;
        Ok(Unresolved {
            common,
            // The classification was another owner's.
            classified: None,
        })
    }
}

#[cfg(test)]
mod tests;

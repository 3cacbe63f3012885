//! Where an operation may go from each state.

use bronzeward_words::rules::{Rule, Rules};

use super::{
    AfterResponse, Cancelled, Committed, Common, Completed, Failed, Rejected, Sending, Unresolved,
    UnresolvedCause, Verifying,
};
use crate::operation::attempt::{Recorded, ResponseClass};
use crate::operation::classify::{Cancellation, Completion, Failure, Rejection, SafeToRetry};
use crate::operation::preflight::{Admission, NotAdmitted, SafeToRetryEntry};
use crate::refused::Refused;
use crate::revision::TimelineRevision;
use crate::time::DbTime;

impl Committed {
    /// The commitment's operation: owned at generation 1, its lease from the
    /// transaction's last lock.
    pub fn new(_admitted: &Admission, common: Common) -> Self {
        Self { common }
    }

    /// The attempt transaction recorded this attempt; the request follows its commit.
    pub fn send(self, recorded: Recorded, revision: TimelineRevision) -> Sending {
        Sending {
            common: self.common.with_attempt(recorded, revision),
        }
    }

    /// Its attempt was refused.
    pub fn refuse_attempt(
        self,
        refusal: NotAdmitted,
        revision: TimelineRevision,
    ) -> Result<(Unresolved, UnresolvedCause), Refused<Self, NotAdmitted>> {
        if !refusal.unresolves() {
            return Err(Refused::new(self, refusal));
        }
        let unresolved = Unresolved::from(self.common, revision);
        Ok((unresolved, UnresolvedCause::AttemptRefused(refusal)))
    }
}

impl Sending {
    /// Records the answer of the attempt under way, by its owner.
    pub fn respond<R: Rules>(
        mut self,
        rules: &R,
        response: crate::operation::attempt::Response,
    ) -> AfterResponse {
        let revision = response.revision;
        let earlier_refused = self
            .common
            .attempts
            .iter()
            .rev()
            .skip(1)
            .all(|attempt| attempt.class() == Some(ResponseClass::RefusedValidation));
        if let Some(attempt) = self.common.attempts.last_mut() {
            attempt.response = Some(response);
        }
        match response.class {
            ResponseClass::Accepted => AfterResponse::Verifying(Verifying {
                common: self.common.since(revision),
            }),
            ResponseClass::RefusedValidation
                if rules.holds(Rule::EveryAttemptRefused, earlier_refused) =>
            {
                AfterResponse::Rejected(Rejected {
                    common: self.common.since(revision),
                })
            }
            ResponseClass::RefusedValidation => AfterResponse::Unresolved(
                Unresolved::from(self.common, revision),
                UnresolvedCause::EarlierAttemptOpen,
            ),
            ResponseClass::RefusedImmediate
            | ResponseClass::Answered
            | ResponseClass::Transport => AfterResponse::Unresolved(
                Unresolved::from(self.common, revision),
                UnresolvedCause::Response(response.class),
            ),
        }
    }
}

impl Verifying {
    /// The attempt transaction recorded the confirmation of what the node tries.
    pub fn confirm(self, recorded: Recorded, revision: TimelineRevision) -> Sending {
        Sending {
            common: self.common.with_attempt(recorded, revision),
        }
    }

    pub fn complete(self, _proof: Completion, revision: TimelineRevision) -> Completed {
        Completed {
            common: self.common.since(revision),
        }
    }

    pub fn fail(self, _proof: Failure, revision: TimelineRevision) -> Failed {
        Failed {
            common: self.common.since(revision),
        }
    }

    /// The verification deadline of its attempt.
    pub fn deadline(&self) -> Option<DbTime> {
        self.common
            .attempts
            .last()
            .map(|attempt| attempt.verification_deadline)
    }

    /// The deadline passed without a proof, or an attempt is unaccounted.
    pub fn give_up(
        self,
        now: DbTime,
        revision: TimelineRevision,
    ) -> Result<(Unresolved, UnresolvedCause), Box<Self>> {
        let unaccounted = self
            .common
            .attempts
            .iter()
            .any(|attempt| attempt.accounted_at().is_none());
        let cause = if unaccounted {
            UnresolvedCause::Unaccounted
        } else if self.deadline().is_none_or(|deadline| now >= deadline) {
            UnresolvedCause::VerificationDeadline
        } else {
            return Err(Box::new(self));
        };
        Ok((Unresolved::from(self.common, revision), cause))
    }
}

impl Unresolved {
    pub(super) fn from(common: Common, revision: TimelineRevision) -> Self {
        Self {
            common: common.since(revision),
            classified: None,
        }
    }

    /// Records that it is safe to retry, as its owner found it.
    pub fn classify(self, _proof: SafeToRetry, revision: TimelineRevision) -> Unresolved {
        let generation = self.common.fence.generation;
        Unresolved {
            classified: Some(SafeToRetryEntry {
                revision,
                generation,
            }),
            ..self
        }
    }

    /// The retry's attempt transaction recorded this attempt.
    pub fn send(self, recorded: Recorded, revision: TimelineRevision) -> Sending {
        Sending {
            common: self.common.with_attempt(recorded, revision),
        }
    }

    pub fn complete(self, _proof: Completion, revision: TimelineRevision) -> Completed {
        Completed {
            common: self.common.since(revision),
        }
    }

    pub fn fail(self, _proof: Failure, revision: TimelineRevision) -> Failed {
        Failed {
            common: self.common.since(revision),
        }
    }

    pub fn reject(self, _proof: Rejection, revision: TimelineRevision) -> Rejected {
        Rejected {
            common: self.common.since(revision),
        }
    }

    pub fn cancel(self, _proof: Cancellation, revision: TimelineRevision) -> Cancelled {
        Cancelled {
            common: self.common.since(revision),
        }
    }
}

impl Completed {
    /// An adoption's operation: it has no other state.
    pub fn adopted(_admitted: &Admission, common: Common) -> Self {
        Self { common }
    }
}

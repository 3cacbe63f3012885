//! Classification: what the evidence makes of an operation, as a pure function.
//!
//! Each outcome is a value that only this module constructs; a terminal transition of
//! an operation takes one. Absence of evidence classifies nothing: with no reading and
//! no answer the outcome is `Unresolved`.

mod health;
mod modes;

pub(super) use modes::proves_try;

use crate::node_observation::{Observation, Postconditions};
use crate::operation::attempt::{Attempt, ResponseClass, all_accounted_at};
use crate::operation::preflight::attempts_left;
use crate::plan::Binding;
use crate::revision::TimelineRevision;
use crate::time::DbTime;
use bronzeward_words::Purpose;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::ObservationId;
use bronzeward_words::rules::{Rule, Rules};

/// What a classification looks at, read under the machine's lock.
#[derive(Clone, Copy, Debug)]
pub struct Evidence<'a> {
    pub binding: &'a Binding,
    pub attempts: &'a [Attempt],
    /// The machine's recorded observations, of every purpose.
    pub observations: &'a [Observation],
    /// The reading that the last request was sent on, where the plan's delivery compares with it.
    pub before: Option<&'a Observation>,
    /// The entry that put the operation where it is: a reading must have begun after it.
    pub since: TimelineRevision,
    /// Whether the plan is approved, unexpired and neither cancelled nor revoked now.
    pub authorised: bool,
    /// Whether the plan lost its authority for good: revoked, cancelled, expired, or the approval
    /// is of another epoch. A closed gate is not such a ground.
    pub authority_gone: bool,
    /// Whether the machine's gate is open now.
    pub gate_open: bool,
    pub now: DbTime,
}

/// Postconditions proven by this observation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Completion {
    observation: ObservationId,
    digest: ConfigDigest,
}

/// A completion observation contradicts a postcondition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failure {
    observation: ObservationId,
    digest: Option<ConfigDigest>,
}

/// The node has saved the artifact for its next boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Saved {
    observation: ObservationId,
}

/// Every attempt was refused by a class proven to precede any change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rejection {
    attempts: usize,
}

/// The node is as it was before, nothing is under way, and one more request is allowed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SafeToRetry {
    observation: ObservationId,
}

/// No attempt was ever recorded, and none can be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cancellation {
    by_decision: bool,
}

impl Completion {
    pub const fn observation(&self) -> ObservationId {
        self.observation
    }

    /// The verified digest: what Applied becomes.
    pub const fn digest(&self) -> ConfigDigest {
        self.digest
    }
}

impl Failure {
    pub const fn observation(&self) -> ObservationId {
        self.observation
    }

    /// The observed digest, where it was read: drift, if it is not Applied's.
    pub const fn digest(&self) -> Option<ConfigDigest> {
        self.digest
    }
}

impl Saved {
    pub const fn observation(&self) -> ObservationId {
        self.observation
    }
}

impl Rejection {
    pub const fn attempts(&self) -> usize {
        self.attempts
    }
}

impl SafeToRetry {
    pub const fn observation(&self) -> ObservationId {
        self.observation
    }
}

impl Cancellation {
    /// A recovery-admin's resolution, which needs an operation with no attempt.
    pub fn by_decision<R: Rules>(rules: &R, attempts: &[Attempt]) -> Option<Self> {
        rules
            .holds(Rule::CancelledWithoutAttempt, attempts.is_empty())
            .then_some(Self { by_decision: true })
    }

    pub const fn is_decision(&self) -> bool {
        self.by_decision
    }
}

/// Why nothing is decided yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Undecided {
    /// An attempt has neither a response that accounts nor a decision.
    Unaccounted,
    /// No reading after the last answer decides.
    NoReading,
    /// A reading with a higher basis says otherwise.
    Contradicted,
    /// The digest is right and health is not proven, before the deadline.
    Unhealthy,
    /// Nothing was sent, the node is as it was, and the gate is closed.
    GateClosed,
    /// The node tries the artifact, and may still take it back.
    Trying,
    /// The same, and it has shown that it works with it: a confirmation is due.
    Unconfirmed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use]
pub enum Classification {
    Completed(Completion),
    Staged(Saved),
    Rejected(Rejection),
    Failed(Failure),
    SafeToRetry(SafeToRetry),
    Cancelled(Cancellation),
    Unresolved(Undecided),
}

/// Classifies an operation. The first outcome that the evidence proves is the operation's.
pub fn classify<R: Rules>(rules: &R, evidence: &Evidence<'_>) -> Classification {
    let attempts = evidence.attempts;
    let some = rules.holds(Rule::AtLeastOneAttempt, !attempts.is_empty());
    if some && let Some(rejection) = rejected(rules, attempts) {
        return Classification::Rejected(rejection);
    }
    if attempts.is_empty() && evidence.authority_gone {
        return Classification::Cancelled(Cancellation { by_decision: false });
    }
    if attempts.is_empty() && !evidence.gate_open && rules.holds(Rule::CancelledForGoodOnly, false)
    {
        return Classification::Cancelled(Cancellation { by_decision: false });
    }
    let accounted = all_accounted_at(attempts);
    let all = attempts.is_empty() || accounted.is_some();
    if !rules.holds(Rule::EveryAttemptAccounted, all) {
        return Classification::Unresolved(Undecided::Unaccounted);
    }
    let after = accounted.unwrap_or(evidence.since).max(evidence.since);
    let ended = if some {
        completion(rules, evidence, accounted.unwrap_or(evidence.since))
    } else {
        None
    };
    match ended {
        Some(Ended::Completed(completion)) => Classification::Completed(completion),
        Some(Ended::Staged(saved)) => Classification::Staged(saved),
        Some(Ended::Blocked(why)) => Classification::Unresolved(why),
        Some(Ended::Contradicts(failure)) => match retry(rules, evidence, after) {
            Retry::Safe(safe) => Classification::SafeToRetry(safe),
            Retry::Closed | Retry::No => Classification::Failed(failure),
        },
        None => match retry(rules, evidence, after) {
            Retry::Safe(safe) => Classification::SafeToRetry(safe),
            Retry::Closed if attempts.is_empty() => {
                Classification::Unresolved(Undecided::GateClosed)
            }
            Retry::Closed | Retry::No => Classification::Unresolved(Undecided::NoReading),
        },
    }
}

/// `refused-validation` on every attempt.
fn rejected<R: Rules>(rules: &R, attempts: &[Attempt]) -> Option<Rejection> {
    let definitive = |attempt: &Attempt| attempt.class() == Some(ResponseClass::RefusedValidation);
    let every = attempts.iter().all(definitive);
    let last = attempts.last().is_none_or(definitive);
    (every || (last && rules.holds(Rule::EveryAttemptRefused, false))).then_some(Rejection {
        attempts: attempts.len(),
    })
}

enum Ended {
    Completed(Completion),
    Staged(Saved),
    Contradicts(Failure),
    Blocked(Undecided),
}

impl Ended {
    const fn contradicted_by(observation: &Observation) -> Self {
        Self::Contradicts(Failure {
            observation: observation.started.id,
            digest: observation.digest(),
        })
    }
}

/// What the completion observation with the highest basis that decides anything says.
fn completion<R: Rules>(
    rules: &R,
    evidence: &Evidence<'_>,
    accounted: TimelineRevision,
) -> Option<Ended> {
    let mut readings: Vec<&Observation> = evidence
        .observations
        .iter()
        .filter(|observation| {
            let purpose = observation.started.purpose == Purpose::Completion;
            let after = observation.began_after(rules, accounted);
            rules.holds(Rule::CompletionPurpose, purpose)
                && rules.holds(Rule::ObservedAfterAccounting, after)
        })
        .collect();
    readings.sort_by_key(|observation| observation.basis(rules));
    readings
        .into_iter()
        .rev()
        .find_map(|observation| match judge(rules, evidence, observation)? {
            blocked @ Ended::Blocked(_) => Some(blocked),
            end => Some(ended(rules, evidence, observation, end)),
        })
}

/// One completion observation against the bound postconditions; none where a value it
/// would need was not read.
fn judge<R: Rules>(rules: &R, evidence: &Evidence<'_>, observation: &Observation) -> Option<Ended> {
    let bound = evidence.binding;
    let failure = Some(Ended::contradicted_by(observation));
    match observation.identity_mismatch(&bound.identity) {
        Ok(None) => {}
        Ok(Some(_)) if !rules.holds(Rule::CompletionIdentity, false) => return failure,
        Err(_) if !rules.holds(Rule::CompletionIdentity, false) => return None,
        Ok(Some(_)) | Err(_) => {}
    }
    let assigned = observation.started.assignment == bound.assignment;
    if !rules.holds(Rule::CompletionAssignment, assigned) {
        return failure;
    }
    let digest = observation.digest()?;
    if !rules.holds(Rule::CompletionDigest, digest == bound.artifact_digest) {
        return modes::not_in_force(rules, evidence, observation);
    }
    modes::not_kept(rules, evidence, observation)
        .or_else(|| health::judge(rules, evidence, observation, digest))
}

/// An end, unless a recorded observation with a higher basis says otherwise.
fn ended<R: Rules>(
    rules: &R,
    evidence: &Evidence<'_>,
    observation: &Observation,
    end: Ended,
) -> Ended {
    let Some(digest) = observation.digest() else {
        return end;
    };
    let shown = Postconditions {
        identity: evidence.binding.identity.clone(),
        assignment: observation.started.assignment,
        digest,
    };
    let contradicted = shown.contradicted(rules, observation, evidence.observations);
    if rules.holds(Rule::CompletionNotContradicted, !contradicted) {
        end
    } else {
        Ended::Blocked(Undecided::Contradicted)
    }
}

enum Retry {
    Safe(SafeToRetry),
    /// All but the gate allows it.
    Closed,
    No,
}

/// Whether one more request is safe.
fn retry<R: Rules>(rules: &R, evidence: &Evidence<'_>, after: TimelineRevision) -> Retry {
    let class = |wanted: ResponseClass| {
        evidence
            .attempts
            .iter()
            .any(|attempt| attempt.class() == Some(wanted))
    };
    let definitive =
        class(ResponseClass::RefusedValidation) || class(ResponseClass::RefusedImmediate);
    let reading = evidence
        .observations
        .iter()
        .filter(|observation| {
            matches!(
                observation.started.purpose,
                Purpose::Completion | Purpose::Recovery
            ) && observation.began_after(rules, after)
                && observation.digest().is_some()
                && matches!(
                    observation.identity_mismatch(&evidence.binding.identity),
                    Ok(None)
                )
        })
        .max_by_key(|observation| observation.basis(rules));
    let Some(reading) = reading else {
        return Retry::No;
    };
    let before = reading.runs(evidence.binding.pre_dispatch_digest);
    let shown = Ended::Blocked(Undecided::NoReading);
    let standing = !matches!(
        ended(rules, evidence, reading, shown),
        Ended::Blocked(Undecided::Contradicted)
    );
    let left = attempts_left(evidence.binding, evidence.attempts.len());
    let safe = standing
        && rules.holds(Rule::NoneAccepted, !class(ResponseClass::Accepted))
        && rules.holds(Rule::NoneDefinitivelyRefused, !definitive)
        && rules.holds(Rule::RetryAtPreDispatchDigest, before)
        && rules.holds(Rule::RetryAttemptsLeft, left)
        && rules.holds(Rule::RetryAuthorised, evidence.authorised);
    match (safe, rules.holds(Rule::RetryGateOpen, evidence.gate_open)) {
        (true, true) => Retry::Safe(SafeToRetry {
            observation: reading.started.id,
        }),
        (true, false) => Retry::Closed,
        (false, _) => Retry::No,
    }
}

#[cfg(test)]
pub(crate) mod tests;

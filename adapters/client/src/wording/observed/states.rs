//! The states of collections, rows, comparisons and decisions, each in a few words.

use bronzeward_words::observed::{
    CollectionStatus, ComparisonReason, ComparisonStatus, DecisionState, FailureCode, MatchReason,
    MatchState, Normalization, ResourceStatus, Statement, VertexStatus,
};

pub const fn collection_status(status: CollectionStatus) -> &'static str {
    match status {
        CollectionStatus::NotReported => "not reported yet",
        CollectionStatus::Failed => "last input failed",
        CollectionStatus::Available => "available",
        CollectionStatus::ConfigurationInvalid => "not reported since its module changed",
    }
}

pub const fn resource_status(status: ResourceStatus) -> &'static str {
    match status {
        ResourceStatus::Usable => "usable",
        ResourceStatus::Unusable => "not usable",
    }
}

/// Why an input gave no rows.
pub const fn failure(code: FailureCode) -> &'static str {
    match code {
        FailureCode::InputNumber => "the input has a number beyond 2^53: send it as text",
        FailureCode::InputDepth => "the input is nested too deeply",
        FailureCode::Result => "the normaliser's result is no object, or is too large",
        FailureCode::Overran => "the normaliser took too much time or memory",
        FailureCode::MissingOutput => "the normaliser gave nothing for this collection",
        FailureCode::Row => "the normaliser gave a row of the wrong form",
        FailureCode::Key => "a row's key is blank, repeated, too long or looks like a secret",
        FailureCode::Type => "a value has another type than the producer declares",
        FailureCode::Number => "the normaliser gave a number beyond 2^53",
        FailureCode::Evaluation => "the normaliser ended with an error",
        FailureCode::MissingCoverage => "the input does not name a collection that it has rows of",
    }
}

/// What has become of an input, to stand behind "it".
pub const fn normalization(state: Normalization) -> &'static str {
    match state {
        Normalization::Pending => "waits to be normalised",
        Normalization::Applied => "was recorded",
        Normalization::Partial => "was recorded in part",
        Normalization::Failed => "could not be made into rows",
        Normalization::Late | Normalization::Superseded => "is older than what is recorded",
    }
}

pub const fn vertex_status(status: VertexStatus) -> &'static str {
    match status {
        VertexStatus::NotMatched => "not matched",
        VertexStatus::Difference => "differs",
        VertexStatus::Converged => "as wanted",
        VertexStatus::Unknown => "not known",
    }
}

/// Whether a row was found for something, or why none was.
pub const fn matching(state: MatchState, reason: Option<MatchReason>) -> &'static str {
    match (state, reason) {
        (MatchState::Matched, _) => "matched",
        (MatchState::InvalidMatch, _) => "it lacks the property of `observe.match`",
        (MatchState::Ambiguous, _) => "the value to match by is there more than once",
        (MatchState::DesiredOnly, _) => "it is wanted, and is not there",
        (MatchState::ObservedOnly, _) => "it is there, and belongs to nothing that is wanted",
        (MatchState::EvidenceUnavailable, Some(MatchReason::Unproven)) => {
            "no row was reported, and no fresh, complete list shows that there is none"
        }
        (MatchState::EvidenceUnavailable, Some(MatchReason::Unusable)) => {
            "its row was not reported since a failure or a change of its module"
        }
        (MatchState::EvidenceUnavailable, Some(MatchReason::Collection) | None) => {
            "its collection is not available"
        }
    }
}

pub const fn comparison(
    status: ComparisonStatus,
    reason: Option<ComparisonReason>,
) -> &'static str {
    match (status, reason) {
        (ComparisonStatus::Equal, _) => "equal",
        (ComparisonStatus::Difference, _) => "differs",
        (ComparisonStatus::Unknown, None) => "not known",
        (ComparisonStatus::Unknown, Some(reason)) => match reason {
            ComparisonReason::Stale => "not known: the row is too old",
            ComparisonReason::Ahead => "not known: the row is dated in the future",
            ComparisonReason::MissingDesired => "not known: it lacks the compared property",
            ComparisonReason::MissingObserved => "not known: no value was reported",
            ComparisonReason::Withheld => "not known: the value looks like a secret",
            ComparisonReason::Type => "not known: the types differ",
        },
    }
}

pub const fn decision_state(state: DecisionState) -> &'static str {
    match state {
        DecisionState::AwaitingApproval => "waits for approval",
        DecisionState::Approved => "approved",
        DecisionState::Rejected => "rejected",
        DecisionState::Queued => "taken by a runner",
        DecisionState::Possible => "may be at work",
        DecisionState::Finalized => "run has ended",
        DecisionState::ClosedAndRearmed => "closed",
    }
}

/// What a verification has to state, to stand behind "did not show".
pub const fn statement(statement: Statement) -> &'static str {
    match statement {
        Statement::State => "every compared value as it is now",
        Statement::Provider => "that the outside system is idle (terminal.provider)",
        Statement::Runner => "that the runner's process is gone (terminal.runner)",
        Statement::Root => "that its task has ended (terminal.root)",
        Statement::Descendant => "that all which the task started has ended (terminal.descendant)",
        Statement::Resumable => "that nothing goes on by itself later (terminal.resumable)",
    }
}

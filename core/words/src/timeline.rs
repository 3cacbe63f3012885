//! The kinds of a machine's timeline entries and of an operation's events.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::words::words;

words! {
    /// The kind of a machine timeline entry.
    #[schemars(rename = "EntryKind")]
    TimelineKind {
        Plan = "plan",
        Approval = "approval",
        ApprovalRevocation = "approval-revocation",
        IdentityRevocation = "identity-revocation",
        Cancellation = "cancellation",
        ObservationStarted = "observation-started",
        Observation = "observation",
        UseTimeCheck = "use-time-check",
        Commitment = "commitment",
        Refusal = "refusal",
        Attempt = "attempt",
        Response = "response",
        OwnershipTransition = "ownership-transition",
        Accounting = "accounting",
        Classification = "classification",
        OperationState = "operation-state",
        AppliedChange = "applied-change",
        DriftOpened = "drift-opened",
        DriftExtended = "drift-extended",
        DriftClosed = "drift-closed",
        Freeze = "freeze",
        Unfreeze = "unfreeze",
        AdoptionRecord = "adoption-record",
        EndpointChange = "endpoint-change",
        NameChange = "name-change",
        RecoveryEntry = "recovery-entry",
        ScopeState = "scope-state",
        ScopeRelease = "scope-release",
        Continuation = "continuation",
        Decommission = "decommission",
        Decision = "decision",
    }

    #[schemars(inline)]
    JobEventKind {
        Queued = "queued",
        Claimed = "claimed",
        Started = "started",
        TalosAccess = "talos-access",
        Staged = "staged",
        TakenOver = "taken-over",
        ResumeFailed = "resume-failed",
        Paused = "paused",
        Marked = "marked",
        MarkRefused = "mark-refused",
        Continued = "continued",
        Succeeded = "succeeded",
        Failed = "failed",
    }
}

/// The type of an operation's event: one of a publication or an ingestion, or the kind of a
/// timeline entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged)]
pub enum EventKind {
    Job(JobEventKind),
    Entry(TimelineKind),
}

impl EventKind {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Job(kind) => kind.as_str(),
            Self::Entry(kind) => kind.as_str(),
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        let entry = TimelineKind::parse(text).map(Self::Entry);
        entry.or_else(|| JobEventKind::parse(text).map(Self::Job))
    }

    pub fn is_one_of(self, kinds: &[TimelineKind]) -> bool {
        matches!(self, Self::Entry(kind) if kinds.contains(&kind))
    }
}

impl PartialEq<TimelineKind> for EventKind {
    fn eq(&self, kind: &TimelineKind) -> bool {
        self.is_one_of(&[*kind])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_event_of_a_job_is_read_back_as_an_entry() {
        for kind in JobEventKind::ALL {
            assert_eq!(EventKind::parse(kind.as_str()), Some(EventKind::Job(kind)));
        }
    }
}

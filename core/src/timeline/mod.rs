//! A machine's timeline: what each kind of entry says.
//!
//! The data is one enum, so that no reader can forget a new kind. No digest of a configuration, no
//! text of an answer and no secret is in an entry.

mod declare;
mod members;

use std::collections::BTreeMap;

use self::declare::entries;
use crate::drift::Resolution;
use crate::fence::Generation;
use crate::machine::Endpoint;
use crate::node_observation::{AccessVersion, Read, Unread};
use crate::operation::OperationState;
use crate::operation::attempt::{NodeWarnings, ResponseClass};
use crate::operation::preflight::ArtifactCheck;
use crate::principal::Signed;
use crate::problem::Member;
use crate::recovery::scope::{Missing, ScopeState};
use crate::revision::{BaselineRevision, TimelineRevision};
use crate::time::DbTime;
use bronzeward_machineconfig::text::path::ShownPath;
use bronzeward_words::PreflightCause;
use bronzeward_words::Purpose;
use bronzeward_words::SelfApprovalReason;
use bronzeward_words::id::{
    ApprovalId, AttemptId, DecisionId, EpochId, MachineId, ObservationId, OperationId, PlanId,
    PrincipalId, ReleaseId,
};
use bronzeward_words::name::MachineName;
use bronzeward_words::observed::DecisionState;
use bronzeward_words::{AppliedSource, EventKind, PlanKind, TimelineKind};

/// What the stores look for among entries, whatever their kinds are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryMark {
    /// It puts its operation in a state, which may be the same one under another owner.
    Moves,
    /// Its operation is in another state after it. An ownership transition that changes the state
    /// has such an entry beside it.
    ChangesState,
    /// A classification from before it no longer holds, so no retry may rest on that one.
    Outdates,
    /// It says what its operation completed with.
    Completes,
}

impl EntryMark {
    pub fn is_on(self, kind: EventKind) -> bool {
        matches!(kind, EventKind::Entry(kind) if marks(kind).contains(&self))
    }

    /// The kinds that have the mark, as a table spells them.
    pub fn words(self) -> Vec<&'static str> {
        let kinds = TimelineKind::ALL.into_iter();
        let marked = kinds.filter(|kind| marks(*kind).contains(&self));
        marked.map(TimelineKind::as_str).collect()
    }
}

/// A classification's outcome as its entry names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Outcome {
    Completed,
    Rejected,
    Failed,
    Staged,
    SafeToRetry,
    Unresolved,
    Cancelled,
}

impl Outcome {
    pub const fn as_str(self) -> &'static str {
        match self {
            Outcome::Completed => "completed",
            Outcome::Rejected => "rejected",
            Outcome::Failed => "failed",
            Outcome::Staged => "staged",
            Outcome::SafeToRetry => "safe-to-retry",
            Outcome::Unresolved => "unresolved",
            Outcome::Cancelled => "cancelled",
        }
    }
}

entries! {
    Plan {
        plan: PlanId,
        operation: PlanKind,
        release: ReleaseId,
    };
    Approval {
        approval: ApprovalId,
        plan: PlanId,
        self_approval: Vec<SelfApprovalReason>,
        unseen_overwrite: bool,
    };
    ApprovalRevocation {
        approval: ApprovalId,
        plan: PlanId,
        reason: String,
    };
    IdentityRevocation {
        identity: PrincipalId,
        /// The live plans of this machine that identity approved.
        plans: Vec<PlanId>,
        reason: String,
    };
    Cancellation {
        plan: PlanId,
        reason: String,
    };
    ObservationStarted {
        observation: ObservationId,
        purpose: Purpose,
        endpoint: Endpoint,
        plan: Option<PlanId>,
        operation: Option<OperationId>,
    };
    Observation {
        observation: ObservationId,
        purpose: Purpose,
        basis: TimelineRevision,
        access: Read<AccessVersion>,
        /// What was not read, by its member, and why.
        unread: Vec<(&'static str, Unread)> as members::unread,
    };
    UseTimeCheck {
        plan: PlanId,
        access: Read<AccessVersion>,
        artifact: ArtifactCheck,
    };
    Commitment {
        plan: PlanId,
        operation: OperationId,
    } [Moves, ChangesState] of Some(*operation);
    /// A refused commitment, attempt or adoption.
    Refusal {
        plan: PlanId,
        operation: Option<OperationId>,
        /// Everything that spoke against it, in the order of the checks.
        failed: Vec<PreflightCause> as members::failed,
        /// Of an adoption whose machine runs something else: where the import differs.
        differs: Option<Vec<ShownPath>> as members::differs,
    } of *operation;
    Attempt {
        operation: OperationId,
        attempt: AttemptId,
        number: u8,
        route: Endpoint,
        transport_deadline: DbTime,
        verification_deadline: DbTime,
    } [Moves, ChangesState] of Some(*operation);
    Response {
        operation: OperationId,
        attempt: AttemptId,
        class: ResponseClass,
        code: &'static str,
        warnings: Option<NodeWarnings> as members::warnings,
    } [Moves, ChangesState, Outdates] of Some(*operation);
    OwnershipTransition {
        operation: OperationId,
        from: Generation,
        to: Generation,
        epoch: EpochId,
        /// Who asked for it, and why, where it was asked for.
        requested: Option<(Signed, String)> as members::requested,
    } [Moves, Outdates] of Some(*operation);
    Accounting {
        /// None for an attempt the restore erased.
        attempt: Option<(OperationId, AttemptId)> as members::accounted,
        start: ObservationId,
        end: ObservationId,
        facts: BTreeMap<String, String>,
    } of attempt.map(|(operation, _)| operation);
    Classification {
        operation: OperationId,
        outcome: Outcome,
        observation: Option<ObservationId>,
    } [Outdates] of Some(*operation);
    OperationState {
        operation: OperationId,
        /// None for the state an operation is created in.
        from: Option<OperationState>,
        to: OperationState,
        cause: Option<&'static str>,
        observation: Option<ObservationId>,
        /// What a human gave, where a human decided it.
        reason: Option<String> as members::reason_if_given,
    } [Moves, ChangesState] of Some(*operation);
    AppliedChange {
        release: ReleaseId,
        source: AppliedSource,
        baseline: BaselineRevision as members::baseline,
        operation: OperationId,
        observation: ObservationId,
    } [Completes] of Some(*operation);
    DriftOpened {
        observation: ObservationId,
        late_landing: Option<OperationId>,
    };
    DriftExtended {
        drift: TimelineRevision,
        observation: ObservationId,
        late_landing: Option<OperationId>,
    };
    DriftClosed {
        drift: TimelineRevision,
        resolution: Resolution,
        observation: Option<ObservationId>,
    };
    Freeze {
        reason: Option<String>,
    };
    Unfreeze {
        reason: String,
    };
    AdoptionRecord {
        plan: PlanId,
        operation: OperationId,
        release: ReleaseId,
        observation: ObservationId,
    } [ChangesState, Completes] of Some(*operation);
    EndpointChange {
        from: Endpoint,
        to: Endpoint,
        reason: Option<String>,
    };
    NameChange {
        from: Option<MachineName>,
        to: MachineName,
        reason: Option<String>,
    };
    RecoveryEntry {
        epoch: EpochId,
    };
    ScopeState {
        from: ScopeState,
        to: ScopeState,
        observation: Option<ObservationId>,
        missing: Vec<Missing>,
        /// The Desired release a mark checked.
        desired: Option<ReleaseId>,
        facts: BTreeMap<String, String>,
    };
    ScopeRelease {
        epoch: EpochId,
        /// The mark it rests on.
        mark: TimelineRevision,
    };
    /// The machine can never be observed again.
    Decommission {
        reason: String,
        replaced_by: Option<MachineId>,
    };
    /// The rest of the release goes on after this machine's operation had failed.
    Continuation {
        release: ReleaseId,
        failure: OperationId,
        reason: String,
    };
    /// A decision about what an outside system says of the machine has moved.
    Decision {
        decision: DecisionId,
        action: String,
        from: Option<DecisionState>,
        to: DecisionState,
        run: Option<OperationId>,
    } of *run;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_belongs_to_an_operation_is_on_its_events_and_the_rest_is_not() {
        let operation = OperationId::from_bits(1);
        let state = Data::OperationState {
            operation,
            from: None,
            to: OperationState::Committed,
            cause: None,
            observation: None,
            reason: None,
        };
        assert_eq!(state.operation(), Some(operation));
        assert_eq!(Data::Freeze { reason: None }.operation(), None);
    }
}

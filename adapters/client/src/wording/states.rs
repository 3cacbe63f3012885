//! States and kinds, each in a few words.

use bronzeward_api::bodies::machine::{Machine, ScopeState};
use bronzeward_api::bodies::operation::Operation;
use bronzeward_api::bodies::plan::Plan;
use bronzeward_words::{
    DriftCause, IngestionState, OperationKind, OperationState, PlanKind, PlanMode, PlanState,
    Purpose, Role, SecretReason, SelfApprovalReason, WaitingCondition,
};

use super::condition;

/// What holds the machine back, or else how far it is.
pub fn machine_state(machine: &Machine) -> &'static str {
    match machine.waiting_for.as_ref().map(|waits| waits.condition) {
        // A machine says so only where its operation has come to a stop.
        Some(WaitingCondition::MachineBusy) => operation_state(OperationState::Unresolved),
        Some(WaitingCondition::Reboot) => operation_state(OperationState::Staged),
        Some(waits) => condition(waits),
        None if machine.desired.is_none() => "in no release yet",
        None if machine.applied.is_none() => "not accepted yet",
        None if machine.pending_convergence => "change waits",
        None => "up to date",
    }
}

pub const fn plan_kind(plan: &Plan) -> &'static str {
    match (plan.operation, plan.drift_record) {
        (PlanKind::Adopt, _) => "accept what it has",
        (PlanKind::ApplyConfig, Some(_)) => "put back",
        (PlanKind::ApplyConfig, None) => "change",
    }
}

/// In a machine's timeline.
pub(super) const fn planned(kind: PlanKind) -> &'static str {
    match kind {
        PlanKind::Adopt => "planned to accept what it has",
        PlanKind::ApplyConfig => "change planned",
    }
}

pub const fn plan_state(state: PlanState) -> &'static str {
    match state {
        PlanState::Proposed => "waits for approval",
        PlanState::Approved => "approved",
        PlanState::Committed => "started",
        PlanState::Revoked => "revoked",
        PlanState::Cancelled => "cancelled",
        PlanState::Expired => "expired",
    }
}

/// When the machine takes the configuration.
pub const fn mode(mode: PlanMode) -> &'static str {
    match mode {
        PlanMode::NoReboot => "at once",
        PlanMode::Staged => "at the next reboot",
        PlanMode::Try => "on trial, kept if the machine stays healthy",
    }
}

pub const fn operation_state(state: OperationState) -> &'static str {
    match state {
        OperationState::Queued => "queued",
        OperationState::Running => "running",
        OperationState::Succeeded => "done",
        OperationState::Failed => "failed",
        OperationState::Committed => "started",
        OperationState::Sending => "sending",
        OperationState::Verifying => "verifying",
        OperationState::Completed => "confirmed",
        OperationState::Rejected => "refused by the machine",
        OperationState::Cancelled => "closed",
        OperationState::Unresolved => "answer lost, or held",
        OperationState::Staged => "waits for a reboot",
    }
}

/// The same for any kind: a run sends nothing, and no answer ends it.
pub const fn progress(operation: &Operation) -> &'static str {
    match (operation.kind, operation.state) {
        (OperationKind::Action, OperationState::Committed) => "taken by a runner",
        (OperationKind::Action, OperationState::Sending) => "may be at work",
        (OperationKind::Action, OperationState::Unresolved) => "overdue",
        (OperationKind::Action, OperationState::Cancelled) => "given back",
        (_, state) => operation_state(state),
    }
}

pub const fn operation_kind(kind: OperationKind) -> &'static str {
    match kind {
        OperationKind::Publish => "publishing",
        OperationKind::Ingest => "importing",
        OperationKind::ApplyConfig => "sending",
        OperationKind::Adopt => "accepting",
        OperationKind::Action => "running an action",
    }
}

/// As `sending to worker-07`.
pub fn operation_on(kind: OperationKind, machine: &str) -> String {
    let doing = operation_kind(kind);
    match kind {
        OperationKind::Adopt => format!("{doing} what {machine} has"),
        OperationKind::Action => format!("{doing} for {machine}"),
        kind if kind.sends() => format!("{doing} to {machine}"),
        _ => format!("{doing} {machine}"),
    }
}

pub const fn import_state(state: IngestionState) -> &'static str {
    match state {
        IngestionState::Held => "running",
        IngestionState::Resumed => "running again",
        IngestionState::Paused => "waits for review",
        IngestionState::Released => "done",
        IngestionState::Abandoned => "abandoned",
    }
}

pub const fn recovery_state(state: ScopeState) -> &'static str {
    match state {
        ScopeState::Normal => "not in recovery",
        ScopeState::PreRestoreUnaccounted => "to settle",
        ScopeState::Unresolved => "to check",
        ScopeState::Blocked => "something is missing",
        ScopeState::Ready => "ready to release",
        ScopeState::Released => "released",
    }
}

/// What someone else's change looks like.
pub const fn drift_cause(cause: DriftCause) -> &'static str {
    match cause {
        DriftCause::KubernetesUpgrade => "an upgrade of Kubernetes",
        DriftCause::CaRotation => "a rotation of certificate authorities",
        DriftCause::Other => "a change by hand or by another tool",
    }
}

/// What the approver did, to stand behind a name or "you".
pub const fn own_work(reason: SelfApprovalReason) -> &'static str {
    match reason {
        SelfApprovalReason::CreatedPlan => "made the plan",
        SelfApprovalReason::Published => "published the release",
        SelfApprovalReason::AuthoredChange => "wrote a part of the change",
        SelfApprovalReason::AuthoredReused => "wrote something else that the release uses",
        SelfApprovalReason::OwnedAutomation => "answered for automation that had a part in it",
    }
}

pub const fn secret_reason(reason: SecretReason) -> &'static str {
    match reason {
        SecretReason::Schema => "Talos calls it a secret",
        SecretReason::Mark => "named as a secret",
        SecretReason::Known => "already a secret of the cluster",
        SecretReason::LooksLikeOne => "looks like a secret",
    }
}

/// Why a machine was read, to stand behind "read".
pub const fn purpose(purpose: Purpose) -> &'static str {
    match purpose {
        Purpose::Publication => "for a release",
        Purpose::Evidence => "before a change",
        Purpose::Completion => "after a change",
        Purpose::Recovery => "while held",
        Purpose::Drift => "by routine",
        Purpose::Restoration => "after a restore",
    }
}

pub const fn somebody(role: Role) -> &'static str {
    match role {
        Role::Viewer => "a viewer",
        Role::Author => "an author",
        Role::Publisher => "a publisher",
        Role::Approver => "an approver",
        Role::RecoveryAdmin => "a recovery-admin",
    }
}

//! Tables of what is carried out: operations, timelines, observations, releases, plans.

mod adoption;
mod continuation;
mod control_plane;
mod dependency;
mod drift;
mod job;
mod node_observation;
mod operation;
mod plan;
mod preview;
mod recovery;
mod release;
mod release_check;
mod release_records;
mod sighting;
mod standing;
#[cfg(test)]
mod tests;
mod timeline;

use bronzeward_core::dependency::status::Progress;
use bronzeward_core::node_observation::{Observation, Started};
use bronzeward_engine::ports::store::{
    AnnouncementRow, CheckRecord, Dependency, DependencyRow, EntryRow, Frozen, NewAccounting,
    NewAdoption, NewApprovalRevocation, NewCancellation, NewContinuation, NewDecommission,
    NewScopeAccounting, NewScopeMark, NewScopeRelease, PreviewResultRow, PreviewRow, RecoveryExit,
    ReleaseSourceRow,
};
use bronzeward_engine::rows::PlanStateRow;
use bronzeward_words::id::{
    ActId, ApprovalId, AttemptId, DependencyAlertId, DependencyId, EpochId, HeadId, MachineId,
    ObservationId, OperationId, PlanId, PreviewId, ReleaseId,
};
use dependency::Numbered;

use crate::pg::tables::tables;

pub use crate::store::execution::job::Operation;
pub use crate::store::execution::release::{MachineOfRelease, Release};
pub use bronzeward_engine::ports::store::{ApprovalRecord, PlanRecord, ResponseRecord};
pub use dependency::Alerted;
pub(crate) use dependency::{depends, founded};
pub use drift::{Closed, Drift};
pub use operation::AttemptRow;
pub use recovery::Entry;
pub use timeline::Named;

tables! {
    /// Operations, timelines, observations, releases and plans.
    Execution in execution {
        operations: OperationId => Operation,
        timelines: (MachineId, i64) => EntryRow,
        events: (OperationId, i64) => EntryRow,
        /// The entries that name an operation: its own, or a machine's.
        named: (OperationId, i64, Option<MachineId>) => Named,
        starts: ObservationId => Started,
        observations: ObservationId => Observation,
        /// Beginnings by basis.
        bases: (MachineId, i64) => ObservationId,
        statuses: DependencyId => DependencyRow,
        /// Versions by what tells them apart.
        versions: Dependency => DependencyId,
        /// Alerts by number, and their numbers.
        alerts: i64 => Alerted,
        alert_numbers: DependencyAlertId => Numbered,
        monitor: () => Progress,
        previews: PreviewId => PreviewRow,
        preview_results: PreviewId => PreviewResultRow,
        releases: ReleaseId => Release,
        release_machines: (ReleaseId, MachineId) => MachineOfRelease,
        release_sources: (ReleaseId, HeadId) => ReleaseSourceRow,
        plans: PlanId => PlanRecord,
        plan_states: PlanId => PlanStateRow,
        approvals: ApprovalId => ApprovalRecord,
        approval_revocations: ApprovalId => NewApprovalRevocation,
        cancellations: PlanId => NewCancellation,
        checks: (MachineId, i64) => CheckRecord,
        attempts: AttemptId => AttemptRow,
        /// Attempts by operation and number.
        tries: (OperationId, u8) => AttemptId,
        /// By a sequence: one an attempt, where the schema has its key.
        responses: (AttemptId, i64) => ResponseRecord,
        accountings: AttemptId => NewAccounting,
        drifts: (MachineId, i64) => Drift,
        announcements: ActId => AnnouncementRow,
        adoptions: PlanId => NewAdoption,
        entries: EpochId => Entry,
        exits: EpochId => RecoveryExit,
        scope_accountings: (MachineId, i64) => NewScopeAccounting,
        scope_marks: (MachineId, i64) => NewScopeMark,
        scope_releases: (MachineId, i64) => NewScopeRelease,
        decommissions: MachineId => NewDecommission,
        freezes: (MachineId, i64) => Frozen,
        /// By the operation that had failed.
        continuations: OperationId => NewContinuation,
    }
}

/// States of a plan's operation that still hold its scope.
pub(crate) fn holds(state: &str) -> bool {
    matches!(
        state,
        "committed" | "sending" | "verifying" | "staged" | "unresolved"
    )
}

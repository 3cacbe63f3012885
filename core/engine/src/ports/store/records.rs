//! Everything that is stored, feature by feature. Neither store compiles before it has it all.
//!
//! What PostgreSQL alone keeps, of apps, is listed in `app.rs`.

use crate::ports::store::{
    AdoptionWrites, ContinuationReads, ContinuationWrites, ControlPlaneReads, DependencyReads,
    DependencyWrites, DraftReads, DraftWrites, DriftReads, DriftWrites, FreezeWrites, HeadReads,
    HeadWrites, IngestionReads, IngestionWrites, JobReads, JobWrites, Locks, MachineReads,
    MachineWrites, NodeObservationReads, NodeObservationWrites, ObservedReads, ObservedWrites,
    OperationReads, OperationWrites, PlanReads, PlanWrites, PreviewReads, PreviewWrites,
    PrincipalReads, PrincipalWrites, RecoveryReads, RecoveryWrites, ReleaseReads, ReleaseWrites,
    RequestReads, RequestWrites, StandingReads, TimelineReads, TimelineWrites, TokenReads,
    TokenWrites,
};

/// What can be read, in a transaction or a snapshot.
pub trait StoreReads:
    ContinuationReads
    + ControlPlaneReads
    + DependencyReads
    + DraftReads
    + DriftReads
    + HeadReads
    + IngestionReads
    + JobReads
    + MachineReads
    + NodeObservationReads
    + ObservedReads
    + OperationReads
    + PlanReads
    + PreviewReads
    + PrincipalReads
    + RecoveryReads
    + ReleaseReads
    + RequestReads
    + StandingReads
    + TimelineReads
    + TokenReads
    + Send
{
}

/// What a transaction can lock and write.
pub trait StoreWrites:
    AdoptionWrites
    + ContinuationWrites
    + DependencyWrites
    + DraftWrites
    + DriftWrites
    + FreezeWrites
    + HeadWrites
    + IngestionWrites
    + JobWrites
    + Locks
    + MachineWrites
    + NodeObservationWrites
    + ObservedWrites
    + OperationWrites
    + PlanWrites
    + PreviewWrites
    + PrincipalWrites
    + RecoveryWrites
    + ReleaseWrites
    + RequestWrites
    + TimelineWrites
    + TokenWrites
{
}

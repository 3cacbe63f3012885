//! Everything that is stored, a line for each verb of a record. Neither store compiles before it
//! has them all. What PostgreSQL alone keeps, of apps, is listed in `app.rs`.

use std::collections::BTreeSet;

use bronzeward_core::act::ActEntry;
use bronzeward_core::dependency::status::Status;
use bronzeward_core::drift::OpenDrift;
use bronzeward_core::head::AssignmentAt;
use bronzeward_core::machine::{Sightings, TalosClusterId};
use bronzeward_core::node_observation::{Observation, Started};
use bronzeward_core::operation::attempt::Attempt;
use bronzeward_core::plan::Approval;
use bronzeward_core::principal::Principal;
use bronzeward_core::principal::token::Token;
use bronzeward_core::release::{BoundDraft, StatusRow};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_machineconfig::secret::sanitized::Sanitized;
use bronzeward_words::id::{
    ActId, ApprovalId, AssignmentRevisionId, ClusterId, DependencyAlertId, DependencyId, DraftId,
    FragmentRevisionId, HeadId, ImportBaseRevisionId, IngestionId, MachineId, ObservationId,
    OperationId, PlanId, PreviewId, PrincipalId, ProfileRevisionId, ReleaseId, RevisionId, TokenId,
};
use bronzeward_words::name::MachineName;

use crate::ports::store::{
    ActFilter, ActRow, AlertRow, AlertsOf, AllClusters, AllTokens, AnnouncementRow, ApprovalRecord,
    ApprovedAt, AssignmentOf, AssignmentRevisionRow, AttemptsOf, BaseText, CheckRecord,
    ClaimChange, ClaimFilter, ClaimOfKey, ClusterRow, CompiledIn, CompiledRow, ContinuationReads,
    ControlPlaneReads, CoveredRow, DependencyAlert, DependencyReads, DependencyRow, DependentsOf,
    Desired, DisplayName, DraftChange, DraftsOf, DriftEnd, DriftOf, EndpointChange,
    EndpointChangesIn, EntriesOf, EntriesOfEach, EntryInto, EntryOfDraft, EntryRow, EventsOf,
    ExitFrom, Find, FragmentRevisionRow, HeadMove, HeadsNamed, HeadsOf, IdempotencyRecord,
    Idempotent, ImportBaseRow, InClasses, Insert, InsertWith, InventoryReads, LastAnnouncement,
    LastConfigurations, LastMark, LastObservation, LastRefusal, LeftOut, LeftOutOf, List,
    ListedToken, LiveClaims, Lock, Locks, MachineBy, MachineFilter, MachineOfPlan, MachinesOf,
    MarkRow, MonitorStep, NamedSourcesOf, NewAccounting, NewAdoption, NewApprovalRevocation,
    NewAssignment, NewCancellation, NewClaim, NewCluster, NewContinuation, NewDecommission,
    NewDraft, NewFragment, NewFreeze, NewHead, NewHuman, NewIdentityRevocation, NewImportBase,
    NewMachine, NewProfile, NewReferences, NewRelease, NewScopeAccounting, NewScopeMark,
    NewScopeRelease, NewServiceIdentity, NewUnfreeze, ObservationReads, ObservationsOf,
    ObservedAfter, ObservedAfterEach, ObservedReads, ObservedWrites, OperationChange,
    OperationFilter, OperationOf, OperationReads, PlanChange, PlanFilter, PlanReads, PlanRecord,
    PlanRow, PreviewResultRow, PreviewRow, PrincipalBy, ProfileRevisionRow, ProvenanceOf,
    ProvenanceRow, Read, RecoveryEntry, RecoveryExit, RecoveryReads, ReferenceFilter, ReferenceRow,
    ReleaseMachineRow, ReleaseReads, ReleaseRow, ReleaseSourceRow, ReleasesOf, RequestKey,
    RequestReads, ResponseRecord, ResultOf, RevisionsOf, RevokedAt, Save, ScopeAccountingOf,
    ScopeIn, Seed, Set, SightingsOf, SourceReads, SourcesOf, StandingReads, TheMonitor,
    TimelineReads, TimelineWrites, TokenReads, Unended, VersionsOf,
};
use crate::rows::{
    AppliedRow, ApprovalRow, ClaimRow, DraftRow, HeadRow, MachineRow, OperationRow, PlanStateRow,
};

/// What can be read, in a transaction or a snapshot.
pub trait StoreReads:
    Read<RequestKey, IdempotencyRecord>
    + List<ActFilter, ActId, ActRow>
    + Read<PrincipalBy, Principal>
    + Find<BTreeSet<PrincipalId>, Principal>
    + Read<TokenId, (Token, Principal)>
    + Find<AllTokens, ListedToken>
    + Read<ClusterId, ClusterRow>
    + Read<TalosClusterId, ClusterId>
    + List<AllClusters, ClusterId, ClusterRow>
    + Read<MachineId, MachineRow>
    + Read<MachineBy, MachineId>
    + Find<Vec<MachineId>, MachineRow>
    + List<MachineFilter, MachineId, MachineRow>
    + Find<EndpointChangesIn, (MachineId, TimelineRevision)>
    + Read<DraftId, DraftRow>
    + List<DraftsOf, DraftId, DraftRow>
    + Find<EntriesOf, EntryOfDraft>
    + Find<EntriesOfEach, (DraftId, EntryOfDraft)>
    + Read<HeadId, HeadRow>
    + Read<AssignmentOf, AssignmentAt>
    + Find<HeadsNamed, HeadRow>
    + List<HeadsOf, HeadId, HeadRow>
    + List<RevisionsOf, RevisionId, RevisionId>
    + Read<ImportBaseRevisionId, ImportBaseRow>
    + Find<BTreeSet<ImportBaseRevisionId>, BaseText>
    + Find<BTreeSet<FragmentRevisionId>, FragmentRevisionRow>
    + Find<BTreeSet<ProfileRevisionId>, ProfileRevisionRow>
    + Find<BTreeSet<AssignmentRevisionId>, AssignmentRevisionRow>
    + Find<ReferenceFilter, ReferenceRow>
    + Read<IngestionId, (ClaimRow, Option<OperationId>)>
    + Read<ClaimOfKey, IngestionId>
    + Find<BTreeSet<IngestionId>, ClaimRow>
    + Find<LiveClaims, IngestionId>
    + List<ClaimFilter, IngestionId, (ClaimRow, Option<OperationId>)>
    + Read<PreviewId, PreviewRow>
    + Read<ResultOf, PreviewResultRow>
    + Read<ReleaseId, ReleaseRow>
    + Read<BoundDraft, ReleaseRow>
    + List<ReleasesOf, ReleaseId, ReleaseRow>
    + Read<(ReleaseId, MachineId), ReleaseMachineRow>
    + Find<MachinesOf, CoveredRow>
    + Find<CompiledIn, CompiledRow>
    + Find<SourcesOf, (ReleaseId, ReleaseSourceRow)>
    + Find<NamedSourcesOf, ReleaseSourceRow>
    + Find<LeftOutOf, (ReleaseId, LeftOut)>
    + Find<ProvenanceOf, ProvenanceRow>
    + Read<DependencyId, DependencyRow>
    + Find<VersionsOf, StatusRow>
    + List<InClasses, DependencyId, DependencyRow>
    + List<DependentsOf, ReleaseId, ReleaseId>
    + List<AlertsOf, DependencyAlertId, AlertRow>
    + Read<PlanId, PlanRow>
    + Read<MachineOfPlan, MachineId>
    + Find<ApprovedAt, PlanRow>
    + List<PlanFilter, PlanId, PlanRow>
    + Read<ApprovalId, Approval>
    + Read<OperationId, OperationRow>
    + Read<OperationOf, OperationId>
    + Find<Unended, OperationRow>
    + List<OperationFilter, OperationId, OperationRow>
    + Find<AttemptsOf, Attempt>
    + Read<ObservationId, Observation>
    + Read<LastObservation, Observation>
    + Find<LastConfigurations, Observation>
    + Find<ObservedAfter, Observation>
    + Find<ObservedAfterEach, Observation>
    + Find<SightingsOf, (MachineId, Sightings)>
    + List<ObservationsOf, ObservationId, Observation>
    + Read<DriftOf, OpenDrift>
    + Read<LastAnnouncement, AnnouncementRow>
    + Read<EntryInto, RecoveryEntry>
    + Read<ExitFrom, RecoveryExit>
    + Read<ScopeAccountingOf, TimelineRevision>
    + Read<LastMark, MarkRow>
    + Read<LastRefusal, EntryRow>
    + List<EventsOf, i64, EntryRow>
    + ContinuationReads
    + ControlPlaneReads
    + DependencyReads
    + InventoryReads
    + ObservationReads
    + ObservedReads
    + OperationReads
    + PlanReads
    + RecoveryReads
    + ReleaseReads
    + RequestReads
    + SourceReads
    + StandingReads
    + TimelineReads
    + TokenReads
    + Send
{
}

/// What a transaction can lock and write.
pub trait StoreWrites:
    Insert<Idempotent>
    + InsertWith<ActEntry, DbTime>
    + Insert<NewHuman>
    + Insert<NewServiceIdentity>
    + Set<PrincipalId, DisplayName>
    + Insert<NewIdentityRevocation>
    + InsertWith<Token, DbTime>
    + Save<TokenId, RevokedAt>
    + InsertWith<NewCluster, DbTime>
    + Set<ClusterId, TalosClusterId>
    + Set<ClusterId, ClusterRow>
    + InsertWith<NewMachine, DbTime>
    + Set<MachineId, MachineName>
    + Set<MachineId, AppliedRow>
    + Set<BTreeSet<MachineId>, Desired>
    + Insert<EndpointChange>
    + Insert<NewFreeze>
    + Insert<NewUnfreeze>
    + Lock<DraftId, DraftRow>
    + InsertWith<NewDraft, DbTime>
    + Save<DraftId, DraftChange>
    + Set<DraftId, EntryOfDraft>
    + InsertWith<Vec<NewHead>, DbTime>
    + Save<HeadId, HeadMove>
    + InsertWith<NewImportBase, Sanitized>
    + InsertWith<NewFragment, Sanitized>
    + Insert<NewProfile>
    + Insert<NewAssignment>
    + Insert<NewReferences>
    + Lock<IngestionId, ClaimRow>
    + Insert<NewClaim>
    + Save<IngestionId, ClaimChange>
    + Insert<PreviewRow>
    + Insert<PreviewResultRow>
    + InsertWith<NewRelease, DbTime>
    + Insert<NewContinuation>
    + Lock<DependencyId, DependencyRow>
    + InsertWith<Vec<Seed>, DbTime>
    + Set<DependencyId, Status>
    + Insert<DependencyAlert>
    + Set<TheMonitor, MonitorStep>
    + Lock<PlanId, PlanStateRow>
    + Insert<PlanRecord>
    + Save<PlanId, PlanChange>
    + Insert<NewCancellation>
    + Lock<ApprovalId, ApprovalRow>
    + Insert<ApprovalRecord>
    + Insert<NewApprovalRevocation>
    + Lock<OperationId, OperationRow>
    + Insert<OperationRow>
    + Save<OperationId, OperationChange>
    + Insert<CheckRecord>
    + InsertWith<Attempt, TimelineRevision>
    + Insert<ResponseRecord>
    + Insert<NewAccounting>
    + Insert<NewAdoption>
    + Insert<Vec<Started>>
    + Insert<Vec<Observation>>
    + InsertWith<OpenDrift, DbTime>
    + Set<MachineId, OpenDrift>
    + Set<MachineId, DriftEnd>
    + Insert<AnnouncementRow>
    + Insert<RecoveryEntry>
    + Insert<RecoveryExit>
    + Set<MachineId, ScopeIn>
    + Insert<NewScopeAccounting>
    + Insert<NewScopeMark>
    + Insert<NewScopeRelease>
    + Insert<NewDecommission>
    + Locks
    + ObservedWrites
    + TimelineWrites
{
}

//! Recovery mode and what moves a scope in it, and what the orphan report
//! reads.
//!
//! What a scope may become is in core's `recovery/scope.rs`.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::principal::Signed;
use bronzeward_core::recovery::EntryRequest;
use bronzeward_core::recovery::scope::{Marked, Missing, ScopeState};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_machineconfig::secret::generation::GenerationPath;
use bronzeward_words::id::{ActId, EpochId, MachineId, ObservationId, ReleaseId};

use crate::ports::store::{Insert, Read, Reply, Set};

/// Who decided something of a scope or of the installation, and when.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decided {
    pub by: Signed,
    pub epoch: EpochId,
    pub act: ActId,
    pub at: DbTime,
}

/// A recovery entry as it is recorded; `decided.epoch` is the epoch that it minted. It makes that
/// epoch current and turns recovery mode on; the installation is held FOR UPDATE.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecoveryEntry {
    pub request: EntryRequest,
    pub decided: Decided,
}

/// The exit that ended an epoch's recovery mode; the installation is held FOR UPDATE.
/// `Unique("recovery_exit_pkey")` for a second one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecoveryExit {
    pub facts: BTreeMap<String, String>,
    pub decided: Decided,
}

/// A recovery observation that read a machine's configuration and identity.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reading {
    pub observation: ObservationId,
    pub started_at: DbTime,
    pub at: DbTime,
}

/// A scope's latest mark.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MarkRow {
    pub revision: TimelineRevision,
    pub epoch: EpochId,
    /// The Desired release whose dependencies it checked.
    pub desired: Option<ReleaseId>,
    pub missing: Vec<Missing>,
}

/// The decision that what was sent to a machine before the restore has settled.
#[derive(Clone, Debug)]
pub struct NewScopeAccounting {
    pub machine: MachineId,
    pub revision: TimelineRevision,
    pub start: ObservationId,
    pub end: ObservationId,
    pub facts: BTreeMap<String, String>,
    pub decided: Decided,
}

/// A mark beside its scope state entry, whose revision it has.
#[derive(Clone, Debug)]
pub struct NewScopeMark {
    pub machine: MachineId,
    pub revision: TimelineRevision,
    pub marked: Marked,
    pub observation: ObservationId,
    pub desired: Option<ReleaseId>,
    pub facts: BTreeMap<String, String>,
    pub decided: Decided,
}

/// A release of a scope beside its entry, with the mark it rests on.
#[derive(Clone, Debug)]
pub struct NewScopeRelease {
    pub machine: MachineId,
    pub revision: TimelineRevision,
    pub mark: TimelineRevision,
    pub desired: Option<ReleaseId>,
    pub facts: BTreeMap<String, String>,
    pub decided: Decided,
}

/// A machine written off, beside its entry. Its operation keeps its state and holds nothing any
/// more. `Unique("decommission_pkey")` for a second one.
#[derive(Clone, Debug)]
pub struct NewDecommission {
    pub machine: MachineId,
    pub revision: TimelineRevision,
    pub reason: String,
    pub decided: Decided,
}

pub trait RecoveryReads:
    Read<EntryInto, RecoveryEntry>
    + Read<ExitFrom, RecoveryExit>
    + Read<ScopeAccountingOf, TimelineRevision>
    + Read<LastMark, MarkRow>
{
    /// The machine's recovery readings that began after this time: the first and the last of
    /// them, by their beginning.
    fn readings_after(
        &mut self,
        machine: MachineId,
        at: DbTime,
    ) -> impl Reply<Option<(Reading, Reading)>>;

    /// Whether the machine's timeline has, after this revision, a commitment or another entry
    /// that changed an operation's state.
    fn operation_moved_after(
        &mut self,
        machine: MachineId,
        revision: TimelineRevision,
    ) -> impl Reply<bool>;

    /// Those of the paths that a committed reference row names.
    fn referenced_generations(
        &mut self,
        paths: &BTreeSet<GenerationPath>,
    ) -> impl Reply<BTreeSet<GenerationPath>>;
}

/// The entry that minted an epoch; the installation's first has none.
pub struct EntryInto(pub EpochId);

pub struct ExitFrom(pub EpochId);

/// The revision of a machine's accounting in an epoch.
pub struct ScopeAccountingOf(pub MachineId, pub EpochId);

pub struct LastMark(pub MachineId);

/// The state that a machine's scope moves to, in this epoch.
pub struct ScopeIn(pub ScopeState, pub EpochId);

pub trait RecoveryWrites:
    Insert<RecoveryEntry>
    + Insert<RecoveryExit>
    + Set<MachineId, ScopeIn>
    + Insert<NewScopeAccounting>
    + Insert<NewScopeMark>
    + Insert<NewScopeRelease>
    + Insert<NewDecommission>
{
}

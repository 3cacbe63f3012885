//! Releases, what a publication reads for one, and the versions it depends on.
//!
//! A release is written once, by its publication's commit.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::dependency::Classification;
use bronzeward_core::dependency::status::Status;
use bronzeward_core::principal::Signed;
use bronzeward_core::release::{BoundDraft, RendererRecord, TransitKey};
use bronzeward_core::revision::{Revision, TimelineRevision};
use bronzeward_core::time::DbTime;
use bronzeward_machineconfig::secret::reference::Version;
use bronzeward_words::canonical::Digest;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{
    AssignmentRevisionId, ClusterId, DependencyId, DraftId, EpochId, FragmentRevisionId, HeadId,
    ImportBaseRevisionId, MachineId, ObservationId, OperationId, ReleaseId, RevisionId,
};
use bronzeward_words::talos::{Contract, MachineType};
use bronzeward_words::{Encoding, HeadKind, Platform};

use crate::ports::provider::Ciphertext;
use crate::ports::store::{DependencyRow, Find, InsertWith, List, Read};

/// A version of a provider's object, told apart by its creation time as a status row spells
/// it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Dependency {
    /// A path below the mount, or a Transit key's name.
    pub object: String,
    pub version: i64,
    pub created: String,
}

/// A version's first status, as publication classified it. It is retained.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seed {
    pub id: DependencyId,
    pub kv: bool,
    pub dependency: Dependency,
    pub classification: Classification,
    /// A database time read just before the classification was asked for.
    pub classified_from: DbTime,
}

/// A head the release used or moved, as it leaves it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReleaseSourceRow {
    pub head: HeadId,
    pub kind: HeadKind,
    pub subject: String,
    pub revision: Option<RevisionId>,
    pub head_revision: Revision,
}

/// What became of one occurrence: a leaf of the output, or the fragment that overrode it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    Output(String),
    Overridden(FragmentRevisionId, Digest),
}

/// One provenance record; its paths are redacted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProvenanceRow {
    pub version: Version,
    pub encoding: Option<Encoding>,
    pub member: Option<i32>,
    pub source: RevisionId,
    pub source_digest: Digest,
    pub path: String,
    pub occurrence: i32,
    pub outcome: Outcome,
}

/// One reproduction dependency.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReproductionRow {
    pub version: Version,
    pub dependency: Dependency,
    pub source: RevisionId,
    pub source_digest: Digest,
    pub path: String,
    pub occurrence: i32,
}

/// A machine of a release as it is written.
#[derive(Clone, Debug)]
pub struct NewReleaseMachine {
    pub machine: MachineId,
    pub import_base: ImportBaseRevisionId,
    /// Its assignment head, if it has one, and that head's revision.
    pub assignment: Option<(HeadId, Option<AssignmentRevisionId>)>,
    pub machine_type: MachineType,
    pub platform: Platform,
    /// Over all that it was compiled from.
    pub inputs: Digest,
    pub configuration_digest: ConfigDigest,
    pub ciphertext: Ciphertext,
    pub key: TransitKey,
    /// The redacted configuration, or the notice that stands for it.
    pub review: Result<String, &'static str>,
    /// JSON: what observed state takes the machine's properties from. No digest covers it.
    pub desired: String,
    pub validated_at: DbTime,
    /// The machinery that composed and validated it: that of the minor which the machine runs.
    pub renderer: RendererRecord,
    pub observation: ObservationId,
    /// Whether the node answered then.
    pub observed: bool,
    pub provenance: Vec<ProvenanceRow>,
    pub effective: Vec<(Version, Dependency)>,
    pub reproduction: Vec<ReproductionRow>,
}

/// A machine that has in a release what it has in an earlier one, but for what is named here.
#[derive(Clone, Debug)]
pub struct ReusedMachine {
    pub machine: MachineId,
    /// `Fault` where that release does not cover it.
    pub from: ReleaseId,
    pub assignment: Option<(HeadId, Option<AssignmentRevisionId>)>,
    pub observation: ObservationId,
    pub observed: bool,
}

/// What a machine of a release was compiled from and to, without the texts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompiledRow {
    pub machine: MachineId,
    pub inputs: Digest,
    pub machine_type: MachineType,
    pub configuration_digest: ConfigDigest,
    pub key: TransitKey,
    pub renderer: RendererRecord,
}

/// A machine as its release lists it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CoveredRow {
    pub release: ReleaseId,
    pub machine: MachineId,
    pub platform: Platform,
    /// None in a release of a version that recorded one for all machines.
    pub renderer: Option<RendererRecord>,
    pub observation: ObservationId,
    pub observed: bool,
}

/// A machine that a release does not cover: no renderer was for the minor that it runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeftOut {
    pub machine: MachineId,
    pub minor: Contract,
}

/// A release as it is written, whole. Its checks run at the commit, or at `check_release`.
#[derive(Clone, Debug)]
pub struct NewRelease {
    pub id: ReleaseId,
    pub cluster: ClusterId,
    pub bound: BoundDraft,
    pub operation: OperationId,
    pub digest: Digest,
    /// The newest of its machines'.
    pub renderer: RendererRecord,
    pub by: Signed,
    pub epoch: EpochId,
    pub sources: Vec<ReleaseSourceRow>,
    pub machines: Vec<NewReleaseMachine>,
    pub reused: Vec<ReusedMachine>,
    pub left_out: Vec<LeftOut>,
}

/// A release without its machines' artifacts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReleaseRow {
    pub id: ReleaseId,
    pub cluster: ClusterId,
    pub draft: DraftId,
    pub draft_revision: Revision,
    pub operation: OperationId,
    pub digest: [u8; 32],
    pub renderer: RendererRecord,
    pub by: Signed,
    pub at: DbTime,
}

/// A machine of a release: everything of it but the provenance.
#[derive(Clone, Debug)]
pub struct ReleaseMachineRow {
    pub release: ReleaseId,
    pub machine: MachineId,
    pub import_base: ImportBaseRevisionId,
    pub assignment: Option<(HeadId, Option<AssignmentRevisionId>)>,
    pub machine_type: MachineType,
    pub platform: Platform,
    pub configuration_digest: ConfigDigest,
    pub ciphertext: Ciphertext,
    pub key_name: String,
    pub key_version: i64,
    /// The redacted configuration, or the notice that stands for it.
    pub review: Result<String, String>,
    /// None in a release of a version that recorded one for all machines.
    pub renderer: Option<RendererRecord>,
    pub observation: ObservationId,
    /// Whether the node answered then.
    pub observed: bool,
}

impl Seed {
    /// The rows of versions that may have none yet, in the order in which every publication inserts
    /// them.
    pub fn rows(seeds: &[Self], at: DbTime) -> Vec<DependencyRow> {
        let row = |seed: &Self| DependencyRow {
            id: seed.id,
            kv: seed.kv,
            dependency: seed.dependency.clone(),
            status: Status::first(&seed.classification, seed.classified_from, at),
        };
        let mut rows: Vec<_> = seeds.iter().map(row).collect();
        rows.sort_by(|a, b| a.dependency.cmp(&b.dependency));
        rows
    }
}

impl NewRelease {
    pub fn covered(&self) -> impl Iterator<Item = MachineId> {
        let compiled = self.machines.iter().map(|it| it.machine);
        compiled.chain(self.reused.iter().map(|it| it.machine))
    }

    pub fn row(&self, at: DbTime) -> ReleaseRow {
        ReleaseRow {
            id: self.id,
            cluster: self.cluster,
            draft: self.bound.draft,
            draft_revision: self.bound.revision,
            operation: self.operation,
            digest: self.digest.0,
            renderer: self.renderer.clone(),
            by: self.by,
            at,
        }
    }
}

impl NewReleaseMachine {
    pub fn row(&self, release: ReleaseId) -> ReleaseMachineRow {
        ReleaseMachineRow {
            release,
            machine: self.machine,
            import_base: self.import_base,
            assignment: self.assignment,
            machine_type: self.machine_type,
            platform: self.platform,
            configuration_digest: self.configuration_digest,
            ciphertext: self.ciphertext.clone(),
            key_name: self.key.name.clone(),
            key_version: self.key.version,
            review: self.review.clone().map_err(str::to_owned),
            renderer: Some(self.renderer.clone()),
            observation: self.observation,
            observed: self.observed,
        }
    }

    pub fn compiled(&self) -> CompiledRow {
        CompiledRow {
            machine: self.machine,
            inputs: self.inputs,
            machine_type: self.machine_type,
            configuration_digest: self.configuration_digest,
            key: self.key.clone(),
            renderer: self.renderer.clone(),
        }
    }

    /// The version of the key that its artifact is encrypted under.
    pub fn encryption(&self) -> Dependency {
        Dependency {
            object: self.key.name.clone(),
            version: self.key.version,
            created: self.key.created.to_string(),
        }
    }
}

/// The releases of one cluster, or all.
pub struct ReleasesOf(pub Option<ClusterId>);

/// The sources of some releases, by release, kind and subject.
pub struct SourcesOf(pub BTreeSet<ReleaseId>);

/// A release's fragments and profiles, in no order, without the assignment of each of its machines.
pub struct NamedSourcesOf(pub ReleaseId);

/// By release and machine.
pub struct MachinesOf(pub BTreeSet<ReleaseId>);

/// A release's machines whose inputs are recorded, and whose ciphertext is as it was written.
pub struct CompiledIn(pub ReleaseId);

/// The completed observations of each machine with a higher basis, by machine and basis.
pub struct ObservedAfterEach(pub BTreeMap<MachineId, TimelineRevision>);

/// By release and machine.
pub struct LeftOutOf(pub BTreeSet<ReleaseId>);

/// In the order in which it was written.
pub struct ProvenanceOf(pub ReleaseId, pub MachineId);

/// The import base of each machine's Applied release.
pub struct AppliedBasesIn(pub ClusterId);

/// The operation that holds each machine's scope, of a cluster's machines.
pub struct ScopeHoldersIn(pub ClusterId);

pub trait ReleaseReads:
    Read<ReleaseId, ReleaseRow>
    + Read<BoundDraft, ReleaseRow>
    + List<ReleasesOf, ReleaseId, ReleaseRow>
    + Read<(ReleaseId, MachineId), ReleaseMachineRow>
    + Find<MachinesOf, CoveredRow>
    + Find<CompiledIn, CompiledRow>
    + Find<SourcesOf, (ReleaseId, ReleaseSourceRow)>
    + Find<NamedSourcesOf, ReleaseSourceRow>
    + Find<LeftOutOf, (ReleaseId, LeftOut)>
    + Find<ProvenanceOf, ProvenanceRow>
    + Find<AppliedBasesIn, (MachineId, ImportBaseRevisionId)>
    + Find<ScopeHoldersIn, (MachineId, OperationId)>
{
}

pub trait ReleaseWrites: InsertWith<NewRelease, DbTime> {}

//! Observations: what was read from a node, when the read began, and what could not
//! be read.
//!
//! What we want, what we last saw and what we do not know are three types: an observation never
//! fills an unread value with an older one. A cause is one of our own words and no text of a node.

mod publication;

use crate::drift::TextDifference;
use crate::fence::Generation;
use crate::head::AssignmentAt;
use crate::machine::{
    Endpoint, IdentityKey, MachineIdentity, SmbiosUuid, TalosClusterId, TalosNodeId,
};
use crate::operation::control_plane::Etcd;
use crate::principal::Controller;
use crate::revision::{BaselineRevision, TimelineRevision};
use crate::time::DbTime;
use bronzeward_words::Purpose;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{MachineId, ObservationId, OperationId, PlanId};
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::talos::Contract;
pub use publication::{
    PublicationContext, PublicationReading, PublicationRefusal, publication_evidence,
    publication_reading, some_node_answered,
};

/// Why a value was not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Unread {
    /// This purpose does not ask for it.
    NotAsked,
    /// The cluster's access, or the endpoint, did not admit a read.
    TalosAccessUnavailable,
    /// None of the cluster's Talos endpoints took the call.
    EndpointUnreachable,
    /// One did, and got no answer from the node.
    MachineUnreachable,
    /// A node answers whose certificate is not from the cluster's authority, as after a reset.
    NotOfCluster,
    /// The node answered this one read with an error.
    Refused,
    /// The answer was not of its form.
    Malformed,
    /// The node has no such resource.
    Absent,
    /// The observation ended before its turn.
    Interrupted,
}

impl Unread {
    pub const ALL: [Unread; 9] = [
        Unread::NotAsked,
        Unread::TalosAccessUnavailable,
        Unread::EndpointUnreachable,
        Unread::MachineUnreachable,
        Unread::NotOfCluster,
        Unread::Refused,
        Unread::Malformed,
        Unread::Absent,
        Unread::Interrupted,
    ];

    /// Whether the machine said nothing at all.
    pub const fn is_silence(self) -> bool {
        matches!(
            self,
            Unread::TalosAccessUnavailable
                | Unread::EndpointUnreachable
                | Unread::MachineUnreachable
                | Unread::NotOfCluster
        )
    }

    pub const fn as_str(self) -> &'static str {
        match self {
            Unread::NotAsked => "not-asked",
            Unread::TalosAccessUnavailable => "talos-access-unavailable",
            Unread::EndpointUnreachable => "endpoint-unreachable",
            Unread::MachineUnreachable => "machine-unreachable",
            Unread::NotOfCluster => "not-of-cluster",
            Unread::Refused => "refused",
            Unread::Malformed => "malformed",
            Unread::Absent => "absent",
            Unread::Interrupted => "interrupted",
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|cause| cause.as_str() == text)
    }
}

/// A value as it was read, or why it was not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Read<T> {
    Value(T),
    Unread(Unread),
}

impl<T> Read<T> {
    pub const fn value(&self) -> Option<&T> {
        match self {
            Read::Value(value) => Some(value),
            Read::Unread(_) => None,
        }
    }

    pub const fn cause(&self) -> Option<Unread> {
        match self {
            Read::Value(_) => None,
            Read::Unread(cause) => Some(*cause),
        }
    }
}

/// The version of a cluster's Talos access that was read: never its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccessVersion {
    pub path: String,
    pub version: i64,
    /// The provider's own text; a rewritten path gives the number again, not this.
    pub created: String,
}

impl AccessVersion {
    /// Whether both are one version: a path whose metadata was written anew gives out its
    /// version numbers again.
    pub fn is<R: Rules>(&self, rules: &R, other: &Self) -> bool {
        self.version == other.version && rules.holds(Rule::AccessVersionIdentity, self == other)
    }
}

/// Who a node says it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeIdentity {
    /// None for a node that reports no such resource.
    pub smbios_uuid: Option<SmbiosUuid>,
    pub node_id: TalosNodeId,
    pub talos_cluster: TalosClusterId,
}

/// How a node's identity differs from the recorded one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum IdentityMismatch {
    SmbiosUuidDiffers,
    SmbiosUuidAbsent,
    /// A machine recorded by node ID reports a UUID.
    SmbiosUuidReported,
    NodeIdDiffers,
    TalosClusterDiffers,
}

impl NodeIdentity {
    /// Compares with the recorded identity: by the recorded key alone, and
    /// always by the Talos cluster.
    pub fn mismatch(&self, recorded: &MachineIdentity) -> Option<IdentityMismatch> {
        let by_key = match (&recorded.key, &self.smbios_uuid) {
            (IdentityKey::SmbiosUuid(_), None) => Some(IdentityMismatch::SmbiosUuidAbsent),
            (IdentityKey::SmbiosUuid(uuid), Some(seen)) => {
                (uuid != seen).then_some(IdentityMismatch::SmbiosUuidDiffers)
            }
            (IdentityKey::TalosNodeId(_), Some(_)) => Some(IdentityMismatch::SmbiosUuidReported),
            (IdentityKey::TalosNodeId(node), None) => {
                (*node != self.node_id).then_some(IdentityMismatch::NodeIdDiffers)
            }
        };
        by_key.or_else(|| {
            (self.talos_cluster != recorded.talos_cluster)
                .then_some(IdentityMismatch::TalosClusterDiffers)
        })
    }
}

/// The configuration a node runs: its digest and the resource it was read from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigurationRead {
    pub digest: ConfigDigest,
    /// Starts at 1 again when the node reboots.
    pub resource_version: String,
    pub resource_created: String,
    /// None where the text is that of Applied, or could not be compared with it.
    pub difference: Option<TextDifference>,
}

/// A node's MachineStatus.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Health {
    /// Stage `running`.
    pub running: bool,
    pub ready: bool,
}

impl Health {
    /// The bound health of apply-config.
    pub const fn is_bound(self) -> bool {
        self.running && self.ready
    }
}

/// A Talos version as a node prints it, with its minor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunningVersion {
    pub text: String,
    pub contract: Contract,
}

impl RunningVersion {
    pub fn parse(text: &str) -> Option<Self> {
        Contract::of_version(text).map(|contract| Self {
            text: text.to_owned(),
            contract,
        })
    }
}

/// What an observation is made for, fixed by its *started* entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Started {
    pub id: ObservationId,
    pub machine: MachineId,
    pub purpose: Purpose,
    /// The revision of the *started* entry, recorded before the remote read.
    pub basis: TimelineRevision,
    pub started_at: DbTime,
    /// The endpoint it dialled.
    pub endpoint: Endpoint,
    pub controller: Controller,
    pub plan: Option<PlanId>,
    pub operation: Option<OperationId>,
    /// A publish job's owner generation.
    pub publication_generation: Option<Generation>,
    /// The machine's assignment head when the read began.
    pub assignment: Option<AssignmentAt>,
    /// The machine's baseline revision when the read began.
    pub baseline: Option<BaselineRevision>,
}

/// What the node answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Values {
    pub access: Read<AccessVersion>,
    /// The end of the access's client certificate.
    pub access_expires: Option<DbTime>,
    pub identity: Read<NodeIdentity>,
    pub running_version: Read<RunningVersion>,
    pub configuration: Read<ConfigurationRead>,
    pub health: Read<Health>,
    /// What the node will boot with. It is `Absent` until something was saved since the last boot.
    pub saved: Read<ConfigDigest>,
    pub etcd: Read<Etcd>,
}

impl Values {
    /// An observation whose access read failed holds none of the node's values.
    pub fn none(cause: Unread) -> Self {
        Self {
            access: Read::Unread(cause),
            access_expires: None,
            identity: Read::Unread(cause),
            running_version: Read::Unread(cause),
            configuration: Read::Unread(cause),
            health: Read::Unread(cause),
            saved: Read::Unread(Unread::NotAsked),
            etcd: Read::Unread(Unread::NotAsked),
        }
    }

    /// Whether the access was read and the node did not answer.
    pub fn silent(&self) -> bool {
        self.access.value().is_some()
            && self.identity.cause().is_some_and(Unread::is_silence)
            && self.running_version.cause().is_some_and(Unread::is_silence)
    }
}

/// A recorded observation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation {
    pub started: Started,
    /// The revision of its own entry, and when it was recorded.
    pub revision: TimelineRevision,
    pub at: DbTime,
    pub values: Values,
}

impl Observation {
    /// Where it stands among observations: the revision of its *started* entry, so a read
    /// counts as of its beginning.
    pub fn basis<R: Rules>(&self, rules: &R) -> TimelineRevision {
        let start = rules.when(Rule::BasisIsReadStart, self.started.basis);
        start.unwrap_or(self.revision)
    }

    /// Whether its read began after an entry.
    pub fn began_after<R: Rules>(&self, rules: &R, revision: TimelineRevision) -> bool {
        self.basis(rules) > revision
    }

    pub const fn digest(&self) -> Option<ConfigDigest> {
        match &self.values.configuration {
            Read::Value(read) => Some(read.digest),
            Read::Unread(_) => None,
        }
    }

    /// The identity mismatch it shows: none for a match, an error where it read none.
    pub fn identity_mismatch(
        &self,
        recorded: &MachineIdentity,
    ) -> Result<Option<IdentityMismatch>, Unread> {
        match &self.values.identity {
            Read::Value(seen) => Ok(seen.mismatch(recorded)),
            Read::Unread(cause) => Err(*cause),
        }
    }
}

/// What a machine must show for a statement about it to stand.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Postconditions {
    pub identity: MachineIdentity,
    pub assignment: Option<AssignmentAt>,
    pub digest: ConfigDigest,
}

impl Postconditions {
    /// Whether a value that `other` did read differs. An unread value says nothing.
    pub fn differs_from(&self, other: &Observation) -> bool {
        let identity = other
            .values
            .identity
            .value()
            .is_some_and(|seen| seen.mismatch(&self.identity).is_some());
        let digest = other.digest().is_some_and(|digest| digest != self.digest);
        identity || digest || other.started.assignment != self.assignment
    }

    /// Whether a recorded observation with a higher basis than `chosen` says otherwise.
    pub fn contradicted<R: Rules>(
        &self,
        rules: &R,
        chosen: &Observation,
        recorded: &[Observation],
    ) -> bool {
        recorded.iter().any(|other| {
            other.started.machine == chosen.started.machine
                && other.basis(rules) > chosen.basis(rules)
                && self.differs_from(other)
        })
    }
}

#[cfg(test)]
pub(crate) mod tests;

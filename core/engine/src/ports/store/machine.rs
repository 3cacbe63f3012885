//! Clusters, machines and their endpoints.

use std::collections::BTreeSet;

use bronzeward_core::machine::{Endpoint, Forwarder, IdentityKey, TalosClusterId};
use bronzeward_core::principal::Actor;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::release::Applied;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_words::Platform;
use bronzeward_words::id::{
    ActId, ClusterId, EpochId, MachineId, OperationId, PrincipalId, ReleaseId,
};
use bronzeward_words::name::MachineName;

use crate::ports::store::{Find, Insert, InsertWith, List, Read, Reply, Set};
use crate::rows::{AppliedRow, MachineRow, MachineStateRow};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterRow {
    pub id: ClusterId,
    pub name: String,
    /// `https://host[:port]`.
    pub endpoint: String,
    /// `v1.13`.
    pub contract: String,
    pub talos_cluster: TalosClusterId,
    /// Empty: those of its talosconfig. Setting the row sets these and the contract.
    pub forwarders: Vec<Forwarder>,
    pub created_by: PrincipalId,
    pub created_at: DbTime,
}

/// A cluster to be recorded. `Unique("cluster_talos_cluster_id_key")` where another one has its
/// Talos cluster, also when that is set later.
#[derive(Clone, Debug)]
pub struct NewCluster {
    pub id: ClusterId,
    pub name: String,
    pub endpoint: String,
    pub contract: String,
    pub talos_cluster: TalosClusterId,
    pub forwarders: Vec<Forwarder>,
    pub by: Actor,
    pub epoch: EpochId,
}

/// A machine to be recorded with its empty state row. `Unique("machine_smbios_uuid_key")` or
/// `Unique("machine_talos_node_id_key")` where the key is recorded already, and
/// `Unique("machine_name_key")` where the cluster has the name, also when that is set later.
#[derive(Clone, Debug)]
pub struct NewMachine {
    pub id: MachineId,
    pub cluster: ClusterId,
    pub name: Option<MachineName>,
    pub key: IdentityKey,
    pub serial: Option<String>,
    pub platform: Platform,
    pub endpoint: Endpoint,
    pub scope: ScopeState,
    pub by: Actor,
    pub epoch: EpochId,
}

/// An endpoint's replacement, beside its timeline entry. It sets the machine's endpoint.
#[derive(Clone, Debug)]
pub struct EndpointChange {
    pub machine: MachineId,
    pub revision: TimelineRevision,
    pub previous: Endpoint,
    pub next: Endpoint,
    pub reason: Option<String>,
    pub by: Actor,
    pub epoch: EpochId,
    pub act: ActId,
    pub at: DbTime,
}

impl NewCluster {
    pub fn row(&self, at: DbTime) -> ClusterRow {
        ClusterRow {
            id: self.id,
            name: self.name.clone(),
            endpoint: self.endpoint.clone(),
            contract: self.contract.clone(),
            talos_cluster: self.talos_cluster.clone(),
            forwarders: self.forwarders.clone(),
            created_by: self.by.principal,
            created_at: at,
        }
    }
}

impl NewMachine {
    pub fn row(&self, talos_cluster: TalosClusterId, at: DbTime) -> MachineRow {
        MachineRow {
            id: self.id,
            cluster: self.cluster,
            name: self.name.clone(),
            talos_cluster,
            key: self.key.clone(),
            serial: self.serial.clone(),
            platform: self.platform,
            endpoint: self.endpoint,
            frozen: false,
            scope: self.scope,
            timeline: TimelineRevision(0),
            created_at: at,
            state: MachineStateRow::default(),
        }
    }
}

impl AppliedRow {
    pub fn of(applied: &Applied, operation: OperationId) -> Self {
        Self {
            release: applied.release,
            digest: *applied.digest.as_bytes(),
            source: applied.source,
            operation,
            baseline: applied.baseline,
        }
    }
}

/// The release that machines should run; their states are held FOR UPDATE.
pub struct Desired(pub ReleaseId);

pub struct AllClusters;

/// What else a machine is known by.
pub enum MachineBy {
    Key(IdentityKey),
    /// A machine that is decommissioned does not count.
    Name(ClusterId, MachineName),
}

/// What a list of machines holds; every given member must match.
pub struct MachineFilter {
    pub cluster: Option<ClusterId>,
    pub name: Option<MachineName>,
}

/// When a cluster's machines got other endpoints, by machine and revision.
pub struct EndpointChangesIn(pub ClusterId);

/// Every machine's recovery scope state, by identifier.
pub struct AllScopes;

pub trait MachineReads:
    Read<ClusterId, ClusterRow>
    + Read<TalosClusterId, ClusterId>
    + List<AllClusters, ClusterId, ClusterRow>
    + Read<MachineId, MachineRow>
    + Read<MachineBy, MachineId>
    + Find<Vec<MachineId>, MachineRow>
    + List<MachineFilter, MachineId, MachineRow>
    + Find<EndpointChangesIn, (MachineId, TimelineRevision)>
    + Find<AllScopes, (MachineId, ScopeState)>
{
    /// Whether a machine's configuration was imported into the cluster, or is being.
    fn imported_into(&mut self, cluster: ClusterId) -> impl Reply<bool>;
}

pub trait MachineWrites:
    InsertWith<NewCluster, DbTime>
    + Set<ClusterId, TalosClusterId>
    + Set<ClusterId, ClusterRow>
    + InsertWith<NewMachine, DbTime>
    + Set<MachineId, MachineName>
    + Set<MachineId, AppliedRow>
    + Set<BTreeSet<MachineId>, Desired>
    + Insert<EndpointChange>
{
}

//! Clusters, machines and their endpoints.

use bronzeward_core::machine::{IdentityKey, TalosClusterId};
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    ClusterRow, EndpointChange, InventoryReads, InventoryWrites, NewCluster, NewMachine, Page,
    Paged, StoreError,
};
use bronzeward_engine::rows::{MachineRow, MachineStateRow};
use bronzeward_words::OperationKind;
use bronzeward_words::id::{ClusterId, MachineId};
use bronzeward_words::name::MachineName;

use super::rows::{of, overfetch};
use crate::pg::session::Session;
use crate::pg::{Eye, Tables, Taken, TxId};
use crate::store::authoring::principal::PRINCIPALS;
use crate::store::page::begin;
use crate::store::writes::Index;

of!(CLUSTERS: clusters, ClusterId => ClusterRow, Cluster, |id| id.bits());
of!(MACHINES: machines, MachineId => MachineRow, Machine, |id| id.bits());
of!(
    MACHINE_STATES: machine_states, MachineId => MachineStateRow, MachineState, |id| id.bits()
);

/// The partial index over names.
const NAMES: &str = "machine_name_key";

/// Whether the index over names holds the machine under this one.
fn has_name(row: &MachineRow, name: Option<&MachineName>) -> bool {
    name.is_some() && row.name.as_ref() == name && row.scope != ScopeState::Retired
}

impl Session {
    /// Machines with their clusters' Talos ids and their states, which stand in the same order.
    pub(super) async fn with_clusters(
        &mut self,
        machines: Vec<MachineRow>,
        states: Vec<MachineStateRow>,
    ) -> Result<Vec<MachineRow>, StoreError> {
        let talos: Vec<_> = self
            .read("read clusters of machines", |tables, eye| {
                let clusters = &tables.authoring.clusters;
                let of = |row: &MachineRow| clusters.get(eye, &row.cluster);
                let found = machines.iter().filter_map(of);
                found.map(|row| row.talos_cluster.clone()).collect()
            })
            .await?;
        if machines.len() != states.len() || machines.len() != talos.len() {
            // A machine without its state or its cluster: the schema has none.
            return Err(StoreError::Fault);
        }
        let all = machines.into_iter().zip(states).zip(talos);
        let rows = all.map(|((machine, state), talos_cluster)| MachineRow {
            state,
            talos_cluster,
            ..machine
        });
        Ok(rows.collect())
    }

    async fn states_of(
        &mut self,
        machines: Vec<MachineRow>,
    ) -> Result<Vec<MachineRow>, StoreError> {
        let states = self
            .read("read machine states", |tables, eye| {
                let of = |row: &MachineRow| tables.authoring.machine_states.get(eye, &row.id);
                machines.iter().filter_map(of).cloned().collect()
            })
            .await?;
        self.with_clusters(machines, states).await
    }
}

impl InventoryReads for Session {
    async fn cluster(&mut self, id: ClusterId) -> Result<Option<ClusterRow>, StoreError> {
        self.read("read cluster", |tables, eye| {
            tables.authoring.clusters.get(eye, &id).cloned()
        })
        .await
    }

    async fn cluster_by_talos_id(
        &mut self,
        id: &TalosClusterId,
    ) -> Result<Option<ClusterId>, StoreError> {
        self.read("read cluster", |tables, eye| {
            let mut clusters = tables.authoring.clusters.values(eye);
            let found = clusters.find(|row| row.talos_cluster == *id);
            found.map(|row| row.id)
        })
        .await
    }

    async fn imported_into(&mut self, cluster: ClusterId) -> Result<bool, StoreError> {
        self.read("look for imports", |tables, eye| {
            let mut operations = tables.execution.operations.values(eye);
            operations.any(|of| {
                of.row.cluster == cluster
                    && of.row.kind == OperationKind::Ingest
                    && matches!(of.row.state.as_str(), "running" | "succeeded")
            })
        })
        .await
    }

    async fn clusters(&mut self, page: &Page<ClusterId>) -> Result<Paged<ClusterRow>, StoreError> {
        let rows = self
            .read("read clusters", |tables, eye| {
                let rows = tables.authoring.clusters.values(eye);
                let rows = begin(rows, page, |row| (row.created_at, row.id));
                rows.take(overfetch(page.limit)).cloned().collect()
            })
            .await?;
        Ok(Paged::from_overfetched(rows, page.limit))
    }

    async fn machine(&mut self, id: MachineId) -> Result<Option<MachineRow>, StoreError> {
        let rows = self
            .read("read machine", |tables, eye| {
                let row = tables.authoring.machines.get(eye, &id);
                row.cloned().into_iter().collect()
            })
            .await?;
        Ok(self.states_of(rows).await?.pop())
    }

    async fn machines_of(&mut self, ids: &[MachineId]) -> Result<Vec<MachineRow>, StoreError> {
        let rows = self
            .read("read machines", |tables, eye| {
                let machines = &tables.authoring.machines;
                let found = ids.iter().filter_map(|id| machines.get(eye, id));
                found.cloned().collect()
            })
            .await?;
        self.states_of(rows).await
    }

    async fn machine_by_key(&mut self, key: &IdentityKey) -> Result<Option<MachineId>, StoreError> {
        self.read("read machine", |tables, eye| {
            let mut machines = tables.authoring.machines.values(eye);
            machines.find(|row| row.key == *key).map(|row| row.id)
        })
        .await
    }

    async fn machine_by_name(
        &mut self,
        cluster: ClusterId,
        name: &MachineName,
    ) -> Result<Option<MachineId>, StoreError> {
        self.read("read machine", |tables, eye| {
            let mut machines = tables.authoring.machines.values(eye);
            let found = machines.find(|row| row.cluster == cluster && has_name(row, Some(name)));
            found.map(|row| row.id)
        })
        .await
    }

    async fn machines(
        &mut self,
        cluster: Option<ClusterId>,
        name: Option<&MachineName>,
        page: &Page<MachineId>,
    ) -> Result<Paged<MachineRow>, StoreError> {
        let rows = self
            .read("read machines", |tables, eye| {
                let rows = tables.authoring.machines.values(eye);
                let rows = begin(rows, page, |row| (row.created_at, row.id));
                let rows = rows.filter(|row| cluster.is_none_or(|of| row.cluster == of));
                let rows = rows.filter(|row| name.is_none() || row.name.as_ref() == name);
                rows.take(overfetch(page.limit)).cloned().collect()
            })
            .await?;
        let rows = self.states_of(rows).await?;
        Ok(Paged::from_overfetched(rows, page.limit))
    }

    async fn scopes(&mut self) -> Result<Vec<(MachineId, ScopeState)>, StoreError> {
        self.read("read scopes", |tables, eye| {
            let rows = tables.authoring.machines.values(eye);
            rows.map(|row| (row.id, row.scope)).collect()
        })
        .await
    }
}

impl InventoryWrites for Session {
    async fn insert_cluster(&mut self, new: &NewCluster, at: DbTime) -> Result<(), StoreError> {
        self.statement("insert cluster").await?;
        let row = ClusterRow {
            id: new.id,
            name: new.name.clone(),
            endpoint: new.endpoint.clone(),
            contract: new.contract.clone(),
            talos_cluster: new.talos_cluster.clone(),
            created_by: new.by.principal,
            created_at: at,
        };
        let same = |row: &ClusterRow| row.talos_cluster == new.talos_cluster;
        let talos: Index<'_, ClusterRow> = ("cluster_talos_cluster_id_key", &same);
        self.insert_unique(&CLUSTERS, "cluster_pkey", new.id, row, &[talos])
            .await?;
        self.parent(&PRINCIPALS, &new.by.principal, "cluster_created_by_fkey")
            .await
    }

    async fn replace_talos_cluster(
        &mut self,
        cluster: ClusterId,
        next: &TalosClusterId,
    ) -> Result<(), StoreError> {
        self.statement("replace talos cluster").await?;
        let _of_a_row_or_none = self
            .update_row(
                &CLUSTERS,
                cluster,
                |_, _| true,
                |row| row.talos_cluster = next.clone(),
            )
            .await?;
        let same = |row: &ClusterRow| row.talos_cluster == *next;
        let taken = |tables: &Tables, me: TxId| {
            let clusters = &tables.authoring.clusters;
            clusters.taken(me, Some(&cluster), 1, same)
        };
        self.unique("cluster_talos_cluster_id_key", taken).await
    }

    async fn insert_machine(&mut self, new: &NewMachine, at: DbTime) -> Result<(), StoreError> {
        self.statement("insert machine").await?;
        let index = match new.key {
            IdentityKey::SmbiosUuid(_) => "machine_smbios_uuid_key",
            IdentityKey::TalosNodeId(_) => "machine_talos_node_id_key",
        };
        let talos = |tables: &Tables, eye: Eye| {
            let cluster = tables.authoring.clusters.get(eye, &new.cluster);
            cluster.map(|row| row.talos_cluster.clone())
        };
        let same = |row: &MachineRow| row.key == new.key;
        let Some(talos_cluster) = self.look(talos) else {
            let taken = |tables: &Tables, me: TxId| -> Taken {
                let machines = &tables.authoring.machines;
                match machines.key_taken(me, &new.id) {
                    Taken::Free => machines.taken(me, None, 1, same),
                    found => found,
                }
            };
            self.unique(index, taken).await?;
            return self.fail(StoreError::Integrity("machine_cluster_id_fkey"));
        };
        let row = MachineRow {
            id: new.id,
            cluster: new.cluster,
            name: new.name.clone(),
            talos_cluster,
            key: new.key.clone(),
            serial: new.serial.clone(),
            platform: new.platform,
            endpoint: new.endpoint,
            frozen: false,
            scope: new.scope,
            timeline: TimelineRevision(0),
            created_at: at,
            state: MachineStateRow::default(),
        };
        let identity: Index<'_, MachineRow> = (index, &same);
        let named =
            |row: &MachineRow| row.cluster == new.cluster && has_name(row, new.name.as_ref());
        let name: Index<'_, MachineRow> = (NAMES, &named);
        self.insert_unique(&MACHINES, "machine_pkey", new.id, row, &[identity, name])
            .await?;
        self.parent(&PRINCIPALS, &new.by.principal, "machine_created_by_fkey")
            .await?;
        self.statement("insert machine state").await?;
        let stands = |tables: &Tables, me: TxId| -> Taken {
            tables.authoring.machine_states.key_taken(me, &new.id)
        };
        if self.meets(stands).await? {
            return Ok(());
        }
        let state = MachineStateRow {
            revision: 1,
            ..MachineStateRow::default()
        };
        self.write(|db, me, _| db.put(me, |t| &mut t.authoring.machine_states, new.id, state))?;
        self.parent(&MACHINES, &new.id, "machine_state_machine_id_fkey")
            .await
    }

    async fn name_machine(
        &mut self,
        machine: MachineId,
        name: &MachineName,
    ) -> Result<(), StoreError> {
        self.statement("name machine").await?;
        let _of_a_row_or_none = self
            .update_row(
                &MACHINES,
                machine,
                |_, _| true,
                |row| row.name = Some(name.clone()),
            )
            .await?;
        let taken = |tables: &Tables, me: TxId| -> Taken {
            let machines = &tables.authoring.machines;
            let Some(cluster) = machines.get(Eye(Some(me)), &machine).map(|row| row.cluster) else {
                return Taken::Free;
            };
            let same = |row: &MachineRow| row.cluster == cluster && has_name(row, Some(name));
            machines.taken(me, Some(&machine), 2, same)
        };
        self.unique(NAMES, taken).await
    }

    async fn change_endpoint(&mut self, change: &EndpointChange) -> Result<(), StoreError> {
        self.statement("change endpoint").await?;
        let next = change.next;
        let _of_a_row_or_none = self
            .update_row(
                &MACHINES,
                change.machine,
                |_, _| true,
                |row| row.endpoint = next,
            )
            .await?;
        self.statement("insert endpoint change").await?;
        let key = (change.machine, change.revision.0);
        let taken = |tables: &Tables, me: TxId| -> Taken {
            tables.authoring.endpoint_changes.key_taken(me, &key)
        };
        self.unique("machine_endpoint_change_pkey", taken).await?;
        let row = change.clone();
        self.write(|db, me, _| db.put(me, |t| &mut t.authoring.endpoint_changes, key, row))?;
        let machine = change.machine;
        self.parent(
            &MACHINES,
            &machine,
            "machine_endpoint_change_machine_id_fkey",
        )
        .await?;
        let by = change.by.principal;
        self.parent(
            &PRINCIPALS,
            &by,
            "machine_endpoint_change_principal_id_fkey",
        )
        .await?;
        self.await_act(change.act, "machine_endpoint_change_act_id_fkey")
    }
}

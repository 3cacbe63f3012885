//! Clusters, machines and their endpoints.

use std::collections::BTreeSet;

use bronzeward_core::machine::{IdentityKey, TalosClusterId};
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AllClusters, AllScopes, ClusterRow, Desired, EndpointChange, EndpointChangesIn, Find, Insert,
    InsertWith, List, LockMode, MachineBy, MachineFilter, MachineReads, MachineWrites, NewCluster,
    NewMachine, Page, Paged, Read, Set, StoreError,
};
use bronzeward_engine::rows::{AppliedRow, MachineRow, MachineStateRow};
use bronzeward_words::OperationKind;
use bronzeward_words::id::{ClusterId, MachineId};
use bronzeward_words::name::MachineName;

use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::pg::{Row, Tables};
use crate::store::kept::{Out, kept, read_by};

tables! {
    MachineTables in machine {
        clusters: ClusterId => ClusterRow,
        /// Their states stand in `machine_states`, their Talos clusters in `clusters`; what a
        /// row has of them is not read.
        machines: MachineId => MachineRow,
        machine_states: MachineId => MachineStateRow,
        endpoint_changes: (MachineId, i64) => EndpointChange,
    }
}

impl Row<ClusterId> for ClusterRow {}
impl Row<(MachineId, i64)> for EndpointChange {}

kept!(ClusterRow as "cluster", |id: ClusterId, row| {
    lock Cluster(id.bits())
    unique { "cluster_talos_cluster_id_key": Some(&row.talos_cluster) }
    parents { created_by: row.created_by }
});

kept!(MachineRow as "machine", |id: MachineId, row| {
    lock Machine(id.bits())
    unique {
        "machine_smbios_uuid_key":
            matches!(row.key, IdentityKey::SmbiosUuid(_)).then_some(&row.key),
        "machine_talos_node_id_key":
            matches!(row.key, IdentityKey::TalosNodeId(_)).then_some(&row.key),
        "machine_name_key": name(row),
    }
});

kept!(MachineStateRow as "machine_state", |id: MachineId, row| {
    lock MachineState(id.bits())
    parents {
        machine_id: *id,
        applied_operation: row.applied.map(|applied| applied.operation),
        desired_release_machine_id: row.desired.map(|release| (release, *id)),
        applied_release_machine_id: row.applied.map(|applied| (applied.release, *id)),
    }
});

kept!(EndpointChange as "machine_endpoint_change", |_: (MachineId, i64), row| {
    parents { machine_id: row.machine, principal_id: row.by.principal, act_id: row.act }
});

read_by!(ClusterId => ClusterRow, "read cluster");

/// The name that a machine takes in its cluster.
fn name(row: &MachineRow) -> Option<(ClusterId, &MachineName)> {
    (row.scope != ScopeState::Retired).then_some((row.cluster, row.name.as_ref()?))
}

impl Session {
    /// Machines with their states and their clusters' Talos ids, by statements of their own: a join
    /// would give what it saw before it waited.
    pub(super) async fn with_states(
        &mut self,
        what: &'static str,
        mut machines: Vec<MachineRow>,
        mode: Option<LockMode>,
    ) -> Out<Vec<MachineRow>> {
        self.statement(what).await?;
        let ids = machines.iter().map(|row| row.id).collect();
        let mut states = self.select_for(ids, mode).await?.into_iter();
        self.statement("read clusters of machines").await?;
        for row in &mut machines {
            let cluster = self.version::<_, ClusterRow>(&row.cluster);
            row.talos_cluster = cluster.ok_or(StoreError::Fault)?.talos_cluster.clone();
            row.state = states.next().ok_or(StoreError::Fault)?;
        }
        Ok(machines)
    }
}

impl Read<TalosClusterId, ClusterId> for Session {
    async fn read(&mut self, talos: TalosClusterId) -> Out<Option<ClusterId>> {
        let pick = |row: &ClusterRow| (row.talos_cluster == talos).then_some(row.id);
        Ok(self.select("read cluster", pick).await?.first().copied())
    }
}

impl List<AllClusters, ClusterId, ClusterRow> for Session {
    async fn list(&mut self, _: &AllClusters, page: &Page<ClusterId>) -> Out<Paged<ClusterRow>> {
        let time = |row: &ClusterRow| row.created_at;
        self.page("read clusters", page, time, |row| Some(row.clone()))
            .await
    }
}

impl Read<MachineId, MachineRow> for Session {
    async fn read(&mut self, id: MachineId) -> Out<Option<MachineRow>> {
        let rows = self.locked("read machine", &[id].into(), None).await?;
        let mut rows = self.with_states("read machine states", rows, None).await?;
        Ok(rows.pop())
    }
}

impl Find<Vec<MachineId>, MachineRow> for Session {
    async fn find(&mut self, ids: &Vec<MachineId>) -> Out<Vec<MachineRow>> {
        let ids = ids.iter().copied().collect();
        let rows = self.locked("read machines", &ids, None).await?;
        self.with_states("read machine states", rows, None).await
    }
}

impl Read<MachineBy, MachineId> for Session {
    async fn read(&mut self, by: MachineBy) -> Out<Option<MachineId>> {
        let pick = |row: &MachineRow| match &by {
            MachineBy::Key(key) => (row.key == *key).then_some(row.id),
            MachineBy::Name(of, called) => (name(row) == Some((*of, called))).then_some(row.id),
        };
        Ok(self.select("read machine", pick).await?.first().copied())
    }
}

impl List<MachineFilter, MachineId, MachineRow> for Session {
    async fn list(&mut self, of: &MachineFilter, page: &Page<MachineId>) -> Out<Paged<MachineRow>> {
        let pick = |row: &MachineRow| {
            let named = of.name.is_none() || row.name == of.name;
            (named && of.cluster.is_none_or(|of| row.cluster == of)).then(|| row.clone())
        };
        let time = |row: &MachineRow| row.created_at;
        let Paged { items, more } = self.page("read machines", page, time, pick).await?;
        let items = self.with_states("read machine states", items, None).await?;
        Ok(Paged { items, more })
    }
}

impl Find<EndpointChangesIn, (MachineId, TimelineRevision)> for Session {
    async fn find(&mut self, of: &EndpointChangesIn) -> Out<Vec<(MachineId, TimelineRevision)>> {
        let each = |row: &EndpointChange| Some((row.machine, row.revision));
        let mut changes = self.select("read endpoint changes", each).await?;
        self.look(|tables, eye| {
            let machines = &tables.machine.machines;
            changes.retain(|(id, _)| machines.get(eye, id).is_some_and(|row| row.cluster == of.0));
        });
        Ok(changes)
    }
}

impl Find<AllScopes, (MachineId, ScopeState)> for Session {
    async fn find(&mut self, _: &AllScopes) -> Out<Vec<(MachineId, ScopeState)>> {
        self.query("read scopes", |tables, eye| {
            let rows = tables.machine.machines.values(eye);
            rows.map(|row| (row.id, row.scope)).collect()
        })
        .await
    }
}

impl MachineReads for Session {
    async fn imported_into(&mut self, cluster: ClusterId) -> Out<bool> {
        self.query("look for imports", |tables, eye| {
            let mut operations = tables.operation.operations.values(eye);
            operations.any(|of| {
                of.row.cluster == cluster
                    && of.row.kind == OperationKind::Ingest
                    && matches!(of.row.state.as_str(), "running" | "succeeded")
            })
        })
        .await
    }
}

impl InsertWith<NewCluster, DbTime> for Session {
    async fn insert_with(&mut self, new: &NewCluster, at: &DbTime) -> Out<()> {
        self.add("insert cluster", new.id, new.row(*at)).await
    }
}

impl Set<ClusterId, TalosClusterId> for Session {
    async fn set(&mut self, of: ClusterId, talos: TalosClusterId) -> Out<()> {
        let next = |row: &mut ClusterRow| row.talos_cluster = talos.clone();
        let update = self.update_if("replace talos cluster", of, |_, _| true, next);
        update.await.map(drop)
    }
}

impl Set<ClusterId, ClusterRow> for Session {
    async fn set(&mut self, of: ClusterId, next: ClusterRow) -> Out<()> {
        let next = |row: &mut ClusterRow| {
            row.contract.clone_from(&next.contract);
            row.forwarders.clone_from(&next.forwarders);
        };
        let update = self.update_if("change cluster", of, |_, _| true, next);
        update.await.map(drop)
    }
}

impl InsertWith<NewMachine, DbTime> for Session {
    async fn insert_with(&mut self, new: &NewMachine, at: &DbTime) -> Out<()> {
        self.statement("insert machine").await?;
        let Some(cluster) = self.version::<_, ClusterRow>(&new.cluster) else {
            // No row can be made, but a key that is taken refuses first.
            let index = match new.key {
                IdentityKey::SmbiosUuid(_) => "machine_smbios_uuid_key",
                IdentityKey::TalosNodeId(_) => "machine_talos_node_id_key",
            };
            self.free::<_, MachineRow>(&new.id, "machine_pkey").await?;
            let same = |row: &MachineRow| row.key == new.key;
            let taken = |tables: &Tables, me| tables.machine.machines.taken(me, None, 1, same);
            self.unique(index, taken).await?;
            return self.fail(StoreError::Integrity("machine_cluster_id_fkey"));
        };
        let (row, by) = (new.row(cluster.talos_cluster.clone(), *at), new.by);
        self.add_row(new.id, row).await?;
        self.follow("machine_created_by_fkey", by.principal.into())
            .await?;
        let state = MachineStateRow {
            revision: 1,
            ..MachineStateRow::default()
        };
        self.add("insert machine state", new.id, state).await
    }
}

impl Set<MachineId, MachineName> for Session {
    async fn set(&mut self, of: MachineId, name: MachineName) -> Out<()> {
        let next = |row: &mut MachineRow| row.name = Some(name.clone());
        let update = self.update_if("name machine", of, |_, _| true, next);
        update.await.map(drop)
    }
}

impl Insert<EndpointChange> for Session {
    async fn insert(&mut self, new: &EndpointChange) -> Out<()> {
        let next = |row: &mut MachineRow| row.endpoint = new.next;
        let update = self.update_if("change endpoint", new.machine, |_, _| true, next);
        update.await.map(drop)?;
        let key = (new.machine, new.revision.0);
        self.add("insert endpoint change", key, new.clone()).await
    }
}

impl Set<MachineId, AppliedRow> for Session {
    async fn set(&mut self, of: MachineId, applied: AppliedRow) -> Out<()> {
        let next = |row: &mut MachineStateRow| {
            row.applied = Some(applied);
            row.revision += 1;
        };
        self.update("write applied", of, next).await.map(drop)
    }
}

impl Set<BTreeSet<MachineId>, Desired> for Session {
    async fn set(&mut self, machines: BTreeSet<MachineId>, release: Desired) -> Out<()> {
        self.statement("set desired").await?;
        let next = |row: &mut MachineStateRow| {
            row.desired = Some(release.0);
            row.revision += 1;
        };
        for machine in machines {
            let row = self.change_row(machine, |_, _| true, next).await?;
            row.ok_or(StoreError::Fault)?;
        }
        Ok(())
    }
}

impl MachineWrites for Session {}

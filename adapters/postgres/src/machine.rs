//! Clusters and machines.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::machine::{Forwarder, IdentityKey, TalosClusterId};
use bronzeward_core::principal::Signed;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::revision::{BaselineRevision, TimelineRevision};
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AllClusters, AllScopes, ClusterRow, Desired, EndpointChange, EndpointChangesIn, Find, Insert,
    InsertWith, List, LockMode, MachineBy, MachineFilter, MachineReads, MachineWrites, NewCluster,
    NewMachine, Page, Paged, Read, ScopeIn, Set,
};
use bronzeward_engine::rows::{AppliedRow, MachineRow, MachineStateRow};
use bronzeward_words::AppliedSource;
use bronzeward_words::id::{ClusterId, MachineId, OperationId, ReleaseId};
use bronzeward_words::name::MachineName;
use diesel::prelude::*;

use crate::convert::{Out, fault, one};
use crate::load_locked;
use crate::page::begin;
use crate::schema::{cluster, machine, machine_endpoint_change, machine_state, operation};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Decode, Encode, RawOf, raws};
use crate::stored::spelling::{parts, spelled, texts};
use crate::stored::{Stored, fact, insert, loaded, narrow, revise, stored};

texts!(AppliedSource);

spelled! {
    Vec<Forwarder> as Vec<Option<String>>,
    |all| all.iter().map(|one| Some(one.to_string())).collect(),
    |texts| texts.into_iter().map(|text| Forwarder::parse(&text?).ok()).collect();
}

parts!(AppliedRow {
    release: ReleaseId,
    digest: [u8; 32],
    source: AppliedSource,
    operation: OperationId,
    baseline: BaselineRevision
});

impl Decode<(String, Option<String>)> for ScopeState {
    fn decode((state, epoch): (String, Option<String>)) -> Out<Self> {
        Self::from_row(&state, Decode::decode(epoch)?).ok_or_else(fault)
    }
}

impl Encode for ScopeIn {
    type Raw = (String, Option<String>);
    fn raw(&self) -> Self::Raw {
        let Self(state, epoch) = *self;
        let since = (state != ScopeState::Normal).then_some(epoch);
        (state.as_str(), since).raw()
    }
}

stored!(ClusterRow in cluster {
    id,
    name,
    endpoint,
    contract,
    talos_cluster: talos_cluster_id,
    forwarders: talos_endpoints,
    created_by,
    created_at,
} by ClusterId);
loaded!(MachineRow in machine {
    id,
    cluster: cluster_id,
    name,
    key: (smbios_uuid, talos_node_id),
    serial,
    platform,
    endpoint: talos_endpoint,
    frozen,
    scope: (scope_state, scope_epoch),
    timeline: revision_counter,
    created_at,
} beside (talos_cluster: TalosClusterId, state: MachineStateRow));
loaded!(MachineStateRow in machine_state {
    desired: desired_release,
    applied: (
        applied_release, applied_digest, applied_source, applied_operation, baseline_revision
    ),
    revision,
});

/// A machine's own columns, behind those by which its state and its cluster are found.
pub(crate) const MACHINE: Columns = (machine::id, machine::cluster_id, MachineRow::COLUMNS);
type Columns = (
    machine::id,
    machine::cluster_id,
    <MachineRow as Stored>::Columns,
);

impl<M: Access> PgRows<M> {
    /// Machines with their states and their clusters' Talos ids, in the order given. These are
    /// statements of their own: after a wait for a machine's lock, a join would return what it read
    /// before it waited.
    pub(crate) async fn with_states(
        &mut self,
        machines: Vec<RawOf<Columns>>,
        mode: Option<LockMode>,
    ) -> Out<Vec<MachineRow>> {
        let ids = raws(machines.iter().map(|(id, ..)| id));
        let query = machine_state::table
            .filter(machine_state::machine_id.eq_any(ids))
            .order(machine_state::machine_id)
            .select((machine_state::machine_id, MachineStateRow::COLUMNS));
        let states = load_locked!(self.ask, query, mode)?;
        let ids = raws(machines.iter().map(|(_, cluster, _)| cluster));
        let query = cluster::table
            .filter(cluster::id.eq_any(ids))
            .select((cluster::id, cluster::talos_cluster_id));
        let talos: Vec<(String, TalosClusterId)> = self.rows(query).await?;
        let states: Vec<(String, MachineStateRow)> = self.answer(states).await?;
        let (mut states, talos) = (BTreeMap::from_iter(states), BTreeMap::from_iter(talos));
        let rows = machines.into_iter().map(|(id, cluster, row)| {
            let talos = talos.get(&cluster).ok_or_else(fault)?;
            MachineRow::decode((row, talos.clone(), states.remove(&id).ok_or_else(fault)?))
        });
        rows.collect()
    }
}

impl<M: Access> Read<TalosClusterId, ClusterId> for PgRows<M> {
    async fn read(&mut self, talos: TalosClusterId) -> Out<Option<ClusterId>> {
        let row = cluster::table.filter(cluster::talos_cluster_id.eq(talos.raw()));
        self.row(row.select(cluster::id)).await
    }
}

impl<M: Access> List<AllClusters, ClusterId, ClusterRow> for PgRows<M> {
    async fn list(&mut self, _: &AllClusters, page: &Page<ClusterId>) -> Out<Paged<ClusterRow>> {
        let query = cluster::table.select(ClusterRow::COLUMNS).into_boxed();
        self.page(begin(query, page, "cluster", "created_at"), page)
            .await
    }
}

impl<M: Access> Read<MachineId, MachineRow> for PgRows<M> {
    async fn read(&mut self, of: MachineId) -> Out<Option<MachineRow>> {
        let row = machine::table.find(of.raw());
        let rows = self.load(row.select(MACHINE)).await?;
        Ok(self.with_states(rows, None).await?.pop())
    }
}

impl<M: Access> Find<Vec<MachineId>, MachineRow> for PgRows<M> {
    async fn find(&mut self, ids: &Vec<MachineId>) -> Out<Vec<MachineRow>> {
        let query = machine::table.filter(machine::id.eq_any(raws(ids)));
        let rows = self.load(query.order(machine::id).select(MACHINE)).await?;
        self.with_states(rows, None).await
    }
}

impl<M: Access> Read<MachineBy, MachineId> for PgRows<M> {
    async fn read(&mut self, by: MachineBy) -> Out<Option<MachineId>> {
        let all = machine::table.select(machine::id).into_boxed();
        let query = match by {
            MachineBy::Key(IdentityKey::SmbiosUuid(uuid)) => {
                all.filter(machine::smbios_uuid.eq(uuid.raw()))
            }
            MachineBy::Key(IdentityKey::TalosNodeId(node)) => {
                all.filter(machine::talos_node_id.eq(node.raw()))
            }
            MachineBy::Name(cluster, name) => all
                .filter(machine::cluster_id.eq(cluster.raw()))
                .filter(machine::name.eq(name.raw()))
                .filter(machine::scope_state.ne("retired")),
        };
        self.row(query).await
    }
}

impl<M: Access> List<MachineFilter, MachineId, MachineRow> for PgRows<M> {
    async fn list(
        &mut self,
        filter: &MachineFilter,
        page: &Page<MachineId>,
    ) -> Out<Paged<MachineRow>> {
        let mut query = machine::table.select(MACHINE).into_boxed();
        narrow!(
            query,
            machine {
                cluster_id: filter.cluster,
                name: filter.name
            }
        );
        let query = begin(query, page, "machine", "created_at");
        let rows = self.load(query.limit(i64::from(page.limit) + 1)).await?;
        let rows = self.with_states(rows, None).await?;
        Ok(Paged::from_overfetched(rows, page.limit))
    }
}

impl<M: Access> Find<EndpointChangesIn, (MachineId, TimelineRevision)> for PgRows<M> {
    async fn find(&mut self, of: &EndpointChangesIn) -> Out<Vec<(MachineId, TimelineRevision)>> {
        use diesel::sql_types::{Bool, Text};
        use machine_endpoint_change::dsl;
        let own =
            diesel::dsl::sql::<Bool>("machine_id IN (SELECT id FROM machine WHERE cluster_id = ")
                .bind::<Text, _>(of.0.raw())
                .sql(")");
        let columns = (dsl::machine_id, dsl::revision);
        let query = dsl::machine_endpoint_change.filter(own).select(columns);
        let mut changes: Vec<(MachineId, TimelineRevision)> = self.rows(query).await?;
        changes.sort();
        Ok(changes)
    }
}

impl<M: Access> Find<AllScopes, (MachineId, ScopeState)> for PgRows<M> {
    async fn find(&mut self, _: &AllScopes) -> Out<Vec<(MachineId, ScopeState)>> {
        let columns = (machine::id, (machine::scope_state, machine::scope_epoch));
        self.rows(machine::table.order(machine::id).select(columns))
            .await
    }
}

impl<M: Access> MachineReads for PgRows<M> {
    async fn imported_into(&mut self, cluster: ClusterId) -> Out<bool> {
        let imports = operation::table
            .filter(operation::cluster_id.eq(cluster.to_string()))
            .filter(operation::kind.eq("ingest"))
            .filter(operation::state.eq_any(["running", "succeeded"]));
        self.one(diesel::select(diesel::dsl::exists(imports))).await
    }
}

impl InsertWith<NewCluster, DbTime> for PgTx {
    async fn insert_with(&mut self, new: &NewCluster, at: &DbTime) -> Out<()> {
        insert!(self, cluster {
            [ClusterRow]: new.row(*at),
            created_role: new.by.role,
            epoch: new.epoch,
        })
    }
}

impl Set<ClusterId, TalosClusterId> for PgTx {
    async fn set(&mut self, of: ClusterId, next: TalosClusterId) -> Out<()> {
        revise!(self, cluster[of] { talos_cluster_id: next }).map(drop)
    }
}

impl Set<ClusterId, ClusterRow> for PgTx {
    async fn set(&mut self, of: ClusterId, next: ClusterRow) -> Out<()> {
        revise!(self, cluster[of] { contract: next.contract, talos_endpoints: next.forwarders })
            .map(drop)
    }
}

impl InsertWith<NewMachine, DbTime> for PgTx {
    async fn insert_with(&mut self, new: &NewMachine, at: &DbTime) -> Out<()> {
        insert!(self, machine {
            id: new.id,
            cluster_id: new.cluster,
            name: new.name,
            (smbios_uuid, talos_node_id): new.key,
            serial: new.serial,
            talos_endpoint: new.endpoint,
            platform: new.platform,
            (scope_state, scope_epoch): ScopeIn(new.scope, new.epoch),
            (created_by, created_role): Signed::from(new.by),
            epoch: new.epoch,
            created_at: at,
        })?;
        let state = diesel::insert_into(machine_state::table)
            .values(machine_state::machine_id.eq(new.id.raw()));
        self.execute(state.on_conflict_do_nothing()).await.map(drop)
    }
}

impl Set<MachineId, MachineName> for PgTx {
    async fn set(&mut self, of: MachineId, name: MachineName) -> Out<()> {
        revise!(self, machine[of] { name: name }).map(drop)
    }
}

impl Insert<EndpointChange> for PgTx {
    async fn insert(&mut self, new: &EndpointChange) -> Out<()> {
        revise!(self, machine[new.machine] { talos_endpoint: new.next })?;
        fact!(self, new, machine_endpoint_change {
            (machine_id, revision): (new.machine, new.revision),
            previous: new.previous,
            current: new.next,
        })
    }
}

impl Set<MachineId, AppliedRow> for PgTx {
    async fn set(&mut self, of: MachineId, applied: AppliedRow) -> Out<()> {
        one(revise!(self, machine_state[of] {
            (applied_release, applied_digest, applied_source, applied_operation, baseline_revision):
                applied,
        })?)
    }
}

impl Set<BTreeSet<MachineId>, Desired> for PgTx {
    async fn set(&mut self, machines: BTreeSet<MachineId>, Desired(of): Desired) -> Out<()> {
        let ids: Vec<String> = machines.iter().map(ToString::to_string).collect();
        let rows = machine_state::table.filter(machine_state::machine_id.eq_any(ids));
        let update = diesel::update(rows).set((
            machine_state::desired_release.eq(of.to_string()),
            machine_state::revision.eq(machine_state::revision + 1),
        ));
        match self.execute(update).await? == machines.len() {
            true => Ok(()),
            false => Err(fault()),
        }
    }
}

impl MachineWrites for PgTx {}

//! The vertices of one moment: clusters, machines with what their releases desire, and assets.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bronzeward_core::machine::IdentityKey;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_observed::desired;
use bronzeward_observed::modules::ModuleSet;
use bronzeward_observed::vertex::{CLUSTER, MACHINE, Properties, Subject, Vertex, Vertices};
use bronzeward_words::id::{ClusterId, MachineId, ModuleSetId};
use serde_json::Value as Json;

use super::memory::{Desired, Memory};
use crate::ports::store::{
    AllClusters, ClusterRow, DesiredIn, List, MachineFilter, Page, StoreError, StoreReads,
};
use crate::rows::MachineRow;

pub(super) struct Inventory {
    pub vertices: Vertices,
    /// Those that are not retired.
    pub machines: BTreeMap<MachineId, MachineRow>,
}

impl Inventory {
    pub async fn read(
        rows: &mut impl StoreReads,
        memory: &Memory,
        (id, modules): (ModuleSetId, &ModuleSet),
    ) -> Result<Self, StoreError> {
        let clusters = all(rows, &AllClusters, |row: &ClusterRow| row.id).await?;
        let everywhere = MachineFilter {
            cluster: None,
            name: None,
        };
        let mut machines = all(rows, &everywhere, |row: &MachineRow| row.id).await?;
        machines.retain(|_, row| row.scope != ScopeState::Retired);
        let releases: BTreeSet<_> = machines.values().filter_map(|m| m.state.desired).collect();
        let mut desired = Desired::new();
        for release in releases {
            let known = memory.kept().desired.get(&(id, release)).cloned();
            let of_release = match known {
                Some(known) => known,
                None => {
                    let stored = rows.find(&DesiredIn(release)).await?;
                    let wanted = desired::wanted(modules);
                    // One at a time: the trees are many times as large as their texts.
                    let each = stored.into_iter().map(|(of, text)| {
                        let json = serde_json::from_str(&text).map_err(|_| StoreError::Fault)?;
                        Ok((of, desired::properties(&json, &wanted)))
                    });
                    Arc::new(each.collect::<Result<_, StoreError>>()?)
                }
            };
            desired.insert((id, release), of_release);
        }
        let of_machines = machines.values().map(|row| {
            let release = row.state.desired.and_then(|one| desired.get(&(id, one)));
            let wanted = release.and_then(|release| release.get(&row.id));
            machine(row, clusters.get(&row.cluster), wanted)
        });
        let mut vertices = Vertices::new();
        for (kind, assets) in &modules.assets {
            let each = assets
                .iter()
                .map(|one| vertex(kind, one.clone(), None, None));
            let mut each: Vec<Vertex> = each.collect();
            each.sort_by(|a, b| a.subject.id.cmp(&b.subject.id));
            vertices.insert(kind.clone(), each);
        }
        vertices.insert(MACHINE.to_owned(), of_machines.collect());
        vertices.insert(CLUSTER.to_owned(), clusters.values().map(cluster).collect());
        memory.kept().desired = desired;
        Ok(Self { vertices, machines })
    }

    pub fn vertex(&self, subject: &Subject) -> Option<&Vertex> {
        let mut of_kind = self.vertices.get(&subject.kind)?.iter();
        of_kind.find(|vertex| vertex.subject.id == subject.id)
    }
}

async fn all<F, K: Ord + Copy, R>(
    rows: &mut impl List<F, K, R>,
    filter: &F,
    key: fn(&R) -> K,
) -> Result<BTreeMap<K, R>, StoreError> {
    let mut found = BTreeMap::new();
    let mut page = Page::first(500);
    loop {
        let listed = rows.list(filter, &page).await?;
        page.after = listed.items.last().map(key);
        found.extend(listed.items.into_iter().map(|row| (key(&row), row)));
        if !listed.more {
            return Ok(found);
        }
    }
}

fn texts<const N: usize>(members: [(&str, Option<&str>); N]) -> Properties {
    let present = |(name, text): (&str, Option<&str>)| Some((name.to_owned(), text?.into()));
    members.into_iter().filter_map(present).collect()
}

fn cluster(row: &ClusterRow) -> Vertex {
    let properties = texts([
        ("id", Some(row.id.as_str())),
        ("name", Some(&row.name)),
        ("endpoint", Some(&row.endpoint)),
        ("talos_cluster_id", Some(row.talos_cluster.as_str())),
        ("contract", Some(&row.contract)),
    ]);
    vertex(CLUSTER, properties, None, Some(row.id))
}

fn machine(row: &MachineRow, cluster: Option<&ClusterRow>, desired: Option<&Properties>) -> Vertex {
    let key = match &row.key {
        IdentityKey::SmbiosUuid(uuid) => ("smbios_uuid", Some(uuid.as_str())),
        IdentityKey::TalosNodeId(id) => ("talos_node_id", Some(id.as_str())),
    };
    let mut properties = texts([
        ("id", Some(row.id.as_str())),
        ("name", Some(row.id.as_str())),
        ("cluster", cluster.map(|cluster| cluster.name.as_str())),
        ("platform", Some(row.platform.as_str())),
        ("serial", row.serial.as_deref()),
        ("address", Some(&row.endpoint.address.to_string())),
        key,
    ]);
    properties.extend(desired.cloned().unwrap_or_default());
    vertex(MACHINE, properties, Some(row.id), Some(row.cluster))
}

fn vertex(
    kind: &str,
    properties: Properties,
    machine: Option<MachineId>,
    cluster: Option<ClusterId>,
) -> Vertex {
    let text = |name: &str| match properties.get(name) {
        Some(Json::String(text)) => text.clone(),
        other => other.map(Json::to_string).unwrap_or_default(),
    };
    let subject = Subject {
        kind: kind.to_owned(),
        id: text("id"),
        name: text("name"),
        machine,
        cluster,
    };
    Vertex {
        subject,
        properties,
    }
}

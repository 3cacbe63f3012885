//! A machine's recorded observations.

use bronzeward_api::Timestamp;
use bronzeward_api::bodies::machine::{
    AccessVersion, Etcd, Health, Observation as Wire, ObservedIdentity, ResourceVersion, Unread,
};
use bronzeward_api::routes;
use bronzeward_core::node_observation::Observation;
use bronzeward_engine::node_observation::unread;
use bronzeward_engine::ports::store::{List, ObservationsOf, Paged, Read};
use bronzeward_engine::request::Refused;
use bronzeward_engine::world::World;

use super::wire;
use crate::call::{Call, closing, missing};
use crate::handlers::served;
use crate::reply::Handled;

served! {
    ListObservations => list,
}

fn body(row: &Observation) -> Result<Wire, Refused> {
    let started = &row.started;
    let values = &row.values;
    let identity = values.identity.value().map(|seen| ObservedIdentity {
        smbios_uuid: seen
            .smbios_uuid
            .as_ref()
            .map(|uuid| uuid.as_str().to_owned()),
        talos_node_id: Some(seen.node_id.as_str().to_owned()),
        talos_cluster_id: Some(seen.talos_cluster.as_str().to_owned()),
    });
    let generation = started.publication_generation;
    Ok(Wire {
        id: started.id,
        machine: started.machine,
        purpose: started.purpose,
        basis: wire::count(started.basis.0),
        revision: wire::count(row.revision.0),
        started_at: wire::time(started.started_at),
        at: wire::time(row.at),
        endpoint: started.endpoint.to_string(),
        controller: started.controller.owner.instance().to_owned(),
        plan: started.plan,
        operation: started.operation,
        publication_generation: generation.map(|generation| wire::count(generation.0)),
        access: values.access.value().map(|access| AccessVersion {
            version: wire::count(access.version),
            created_time: access.created.clone(),
        }),
        identity,
        running_version: values
            .running_version
            .value()
            .map(|version| version.text.clone()),
        configuration_read: values.configuration.value().is_some(),
        resource: values.configuration.value().map(|read| ResourceVersion {
            version: read.resource_version.clone(),
            created: Timestamp(read.resource_created.clone()),
        }),
        health: values.health.value().map(|health| Health {
            stage: if health.running { "running" } else { "other" }.to_owned(),
            ready: health.ready,
        }),
        etcd: values.etcd.value().map(|etcd| Etcd {
            members: etcd.members.iter().map(|id| format!("{id:016x}")).collect(),
            learner: etcd.learner,
            alarm: etcd.alarm,
        }),
        unread: unread(values)
            .into_iter()
            .map(|(what, cause)| Unread {
                what: what.to_owned(),
                code: cause.as_str().to_owned(),
            })
            .collect(),
    })
}

async fn list<W: World>(
    call: Call<'_, W, routes::ListObservations>,
) -> Handled<routes::ListObservations> {
    let machine = call.at.machine;
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let found = async {
        let known = snapshot.read(machine).await?;
        let paged = snapshot.list(&ObservationsOf(machine), &page).await?;
        Ok(known.map(|_| paged))
    }
    .await;
    let paged = closing(snapshot, found).await?.ok_or_else(missing)?;
    let items = paged.items.iter().map(body);
    let paged = Paged {
        items: items.collect::<Result<Vec<_>, _>>()?,
        more: paged.more,
    };
    Ok(call.paged(
        &scope,
        paged,
        |observation| observation.id.to_string(),
        |observation| observation,
    ))
}

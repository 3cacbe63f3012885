//! Clusters.

use bronzeward_api::bodies::cluster::{Cluster, ClusterStatus, Contract};
use bronzeward_api::{Text, form, routes};
use bronzeward_core::machine::{Forwarder, TalosClusterId};
use bronzeward_core::problem::Problem;
use bronzeward_engine::drift::announcement::announced;
use bronzeward_engine::machine::ClusterInput;
use bronzeward_engine::ports::store::{
    AccessExpiryOf, AllClusters, ClusterRow, List, Read, StoreError,
};
use bronzeward_engine::request::Refused;
use bronzeward_engine::world::World;

use super::wire;
use crate::call::{Call, closing, malformed, missing};
use crate::handlers::served;
use crate::reply::{Handled, ok};

served! {
    ListClusters => list,
    ReadCluster => read,
    CreateCluster => create,
    ReplaceTalosCluster => replace_talos_cluster,
    ReplaceTalosEndpoints => replace_talos_endpoints,
    RaiseContract => raise_contract,
}

pub(super) fn contract(stored: &str) -> Result<Contract, Refused> {
    serde_json::from_value(stored.into())
        .map_err(|_| Problem::internal("A stored contract is not served.").into())
}

fn body(row: &ClusterRow) -> Result<Cluster, Refused> {
    Ok(Cluster {
        id: row.id,
        name: row.name.clone(),
        endpoint: row.endpoint.clone(),
        contract: contract(&row.contract)?,
        talos_cluster_id: row.talos_cluster.as_str().to_owned(),
        talos_endpoints: row.forwarders.iter().map(ToString::to_string).collect(),
        status: ClusterStatus::Active,
        created_at: wire::time(row.created_at),
        talos_access_expires_at: None,
        announced_work: None,
    })
}

async fn list<W: World>(call: Call<'_, W, routes::ListClusters>) -> Handled<routes::ListClusters> {
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let paged = snapshot.list(&AllClusters, &page).await;
    let paged = closing(snapshot, paged).await?;
    let items = paged
        .items
        .iter()
        .map(body)
        .collect::<Result<Vec<_>, _>>()?;
    let paged = bronzeward_engine::ports::store::Paged {
        items,
        more: paged.more,
    };
    Ok(call.paged(
        &scope,
        paged,
        |cluster| cluster.id.to_string(),
        |cluster| cluster,
    ))
}

async fn read<W: World>(call: Call<'_, W, routes::ReadCluster>) -> Handled<routes::ReadCluster> {
    let id = call.at.cluster;
    let (mut snapshot, _) = call.read().await?;
    let found = async {
        let row = snapshot.read(id).await?;
        let work = announced(&mut snapshot, id).await?;
        Ok::<_, StoreError>((row, work, snapshot.read(AccessExpiryOf(id)).await?))
    };
    let found = found.await;
    let (row, work, expires) = closing(snapshot, found).await?;
    let mut cluster = body(&row.ok_or_else(missing)?)?;
    cluster.talos_access_expires_at = expires.map(wire::time);
    cluster.announced_work = work.as_ref().map(super::drift::work);
    Ok(ok(&cluster))
}

async fn create<W: World>(
    mut call: Call<'_, W, routes::CreateCluster>,
) -> Handled<routes::CreateCluster> {
    let write = call.write().await?;
    let input = ClusterInput {
        forwarders: forwarders(write.body.talos_endpoints.as_deref().unwrap_or_default())?,
        name: write.body.name.as_str().to_owned(),
        endpoint: write.body.endpoint.as_str().to_owned(),
        contract: write.body.contract.as_str().to_owned(),
        talos_cluster: TalosClusterId::parse(write.body.talos_cluster_id.as_str())
            .map_err(malformed)?,
    };
    let reply = call.reply();
    let answer = call
        .requests()
        .create_cluster(&write.admitted, &input, |row| {
            reply.at(routes::ReadCluster { cluster: row.id }, body(row))
        })
        .await?;
    Ok(call.answer(answer))
}

async fn replace_talos_cluster<W: World>(
    mut call: Call<'_, W, routes::ReplaceTalosCluster>,
) -> Handled<routes::ReplaceTalosCluster> {
    let cluster = call.at.cluster;
    let write = call.write().await?;
    let next = write.body.talos_cluster_id.as_str();
    let next = TalosClusterId::parse(next).map_err(malformed)?;
    let reply = call.reply();
    let render = |row: &ClusterRow| reply.with(body(row));
    let requests = call.requests();
    let answer = requests.replace_talos_cluster(&write.admitted, cluster, &next, render);
    Ok(call.answer(answer.await?))
}

fn forwarders(sent: &[Text<form::Forwarder>]) -> Result<Vec<Forwarder>, Refused> {
    let parsed = sent.iter().map(|text| Forwarder::parse(text.as_str()));
    Ok(parsed.collect::<Result<_, _>>().map_err(malformed)?)
}

async fn replace_talos_endpoints<W: World>(
    mut call: Call<'_, W, routes::ReplaceTalosEndpoints>,
) -> Handled<routes::ReplaceTalosEndpoints> {
    let cluster = call.at.cluster;
    let write = call.write().await?;
    let next = forwarders(&write.body.talos_endpoints)?;
    let reply = call.reply();
    let render = |row: &ClusterRow| reply.with(body(row));
    let requests = call.requests();
    let answer = requests.replace_forwarders(&write.admitted, cluster, &next, render);
    Ok(call.answer(answer.await?))
}

async fn raise_contract<W: World>(
    mut call: Call<'_, W, routes::RaiseContract>,
) -> Handled<routes::RaiseContract> {
    let cluster = call.at.cluster;
    let write = call.write().await?;
    let next = write.body.contract.as_str();
    let reply = call.reply();
    let render = |row: &ClusterRow| reply.with(body(row));
    let requests = call.requests();
    let answer = requests.raise_contract(&write.admitted, cluster, next, render);
    Ok(call.answer(answer.await?))
}

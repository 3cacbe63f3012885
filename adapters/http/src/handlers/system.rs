//! What a client asks of the installation itself: acts, its own identity, the process,
//! the recovery state, the API's description.

use bronzeward_api::API_REVISION;
use bronzeward_api::bodies::act::Act;
use bronzeward_api::bodies::identity::Identity;
use bronzeward_api::bodies::server::{
    Feature, IngestionClaim, Server, ServerApps, StartMode as WireStart,
};
use bronzeward_api::openapi;
use bronzeward_api::routes;
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::StartMode;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{ActFilter, ActRow, List, Paged};
use bronzeward_engine::principal::authenticate::WhoAmI;
use bronzeward_engine::request::Refused;
use bronzeward_engine::world::World;
use bronzeward_words::Role;

use super::wire;
use crate::call::{Call, closing};
use crate::handlers::served;
use crate::reply::{Handled, ok};

served! {
    ListActs => acts,
    ReadIdentity => identity,
    ReadServer => server,
    ReadOpenApi => open_api,
}

fn act(row: &ActRow) -> Result<Act, Refused> {
    Ok(Act {
        id: row.id,
        at: wire::time(row.at),
        principal: row.principal,
        role: row.role,
        action: row.action.clone(),
        subjects: row.subjects.clone(),
        epoch: row.epoch,
    })
}

async fn acts<W: World>(call: Call<'_, W, routes::ListActs>) -> Handled<routes::ListActs> {
    let since = call.query.value("since").map(DbTime::parse_rfc3339);
    let filter = ActFilter {
        principal: call.filter("principal")?,
        action: call.query.value("action").map(str::to_owned),
        since: since
            .transpose()
            .map_err(|_| Problem::invalid_request("A filter is no time."))?,
    };
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let paged = snapshot.list(&filter, &page).await;
    let paged = closing(snapshot, paged).await?;
    let items = paged.items.iter().map(act).collect::<Result<Vec<_>, _>>()?;
    let paged = Paged {
        items,
        more: paged.more,
    };
    Ok(call.paged(&scope, paged, |act| act.id.to_string(), |act| act))
}

async fn identity<W: World>(
    call: Call<'_, W, routes::ReadIdentity>,
) -> Handled<routes::ReadIdentity> {
    let who = &call.who;
    let (issuer, subject, service) = match &who.subject {
        WhoAmI::Human { issuer, subject } => (Some(issuer.clone()), Some(subject.clone()), None),
        WhoAmI::Service { name } => (None, None, Some(name.clone())),
    };
    let roles = Role::ALL
        .into_iter()
        .filter(|role| who.roles.contains(role))
        .collect();
    Ok(ok(&Identity {
        kind: who.kind,
        issuer,
        subject,
        service,
        principal: who.principal,
        roles,
        expires_at: wire::time(who.expires_at),
        epoch: who.read.epoch,
    }))
}

async fn server<W: World>(call: Call<'_, W, routes::ReadServer>) -> Handled<routes::ReadServer> {
    let served = &call.app.served;
    let provider = call.app.ingestion.is_some();
    // In name order.
    let features = [
        (Feature::Execution, served.execution),
        (Feature::Ingestion, provider),
        (Feature::Observed, provider),
        (Feature::Publication, provider),
    ];
    Ok(ok(&Server {
        version: served.version.clone(),
        api_revision: API_REVISION,
        features: features
            .into_iter()
            .filter(|(_, served)| *served)
            .map(|(feature, _)| feature)
            .collect(),
        start_mode: match call.app.db.start_mode() {
            StartMode::Normal => WireStart::Normal,
            StartMode::Recovery { .. } => WireStart::Recovery,
        },
        max_token_lifetime_seconds: served.max_token_lifetime_seconds,
        settle_floor_seconds: served.settle_floor_seconds,
        max_transport_deadline_seconds: served.max_transport_deadline_seconds,
        ingestion_claim: served
            .ingestion_claim
            .map(|(lease_seconds, absolute_expiry_seconds)| IngestionClaim {
                lease_seconds,
                absolute_expiry_seconds,
            }),
        plan_defaults: served.plan_defaults.clone(),
        peers: Some((call.app.peers)().await),
        apps: call.app.apps.as_ref().map(|apps| ServerApps {
            recipient: apps.recipient.clone(),
        }),
    }))
}

/// The committed description of this API.
async fn open_api<W: World>(_: Call<'_, W, routes::ReadOpenApi>) -> Handled<routes::ReadOpenApi> {
    Ok(ok(&openapi::document()))
}

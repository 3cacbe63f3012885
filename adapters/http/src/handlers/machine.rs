//! Machines, their endpoint and their timeline.

use bronzeward_api::bodies::machine::{
    Applied, Hardware, Machine, MachineFreeze, Observed, ScopeState as WireScope,
};
use bronzeward_api::bodies::timeline::{TimelineEntry, TimelinePage};
use bronzeward_api::routes::{self, Endpoint as Route};
use bronzeward_core::machine::{Endpoint, IdentityKey};
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::release::{observed_release, pending_convergence};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_engine::machine::{MachineInput, NextEndpoint, sighting};
use bronzeward_engine::plan::{applied, waiting};
use bronzeward_engine::ports::store::{
    EntryRow, List, MachineFilter, Order, Page, Paged, Read, Standing, StoreError, StoreReads,
    TimelineReads,
};
use bronzeward_engine::request::{Refused, Rendered};
use bronzeward_engine::rows::MachineRow;
use bronzeward_engine::world::World;
use bronzeward_words::EventKind;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{MachineId, ReleaseId};
use bronzeward_words::name::MachineName;

use super::wire;
use crate::call::{Call, closing, malformed, missing};
use crate::handlers::served;
use crate::reply::{Handled, Reply, ok};
use crate::{cursor, query};

served! {
    ListMachines => list,
    ReadMachine => read,
    CreateMachine => create,
    ReplaceTalosEndpoint => replace_endpoint,
    ReplaceMachineName => replace_name,
    ReadTimeline => timeline,
}

pub(super) fn scope(state: &ScopeState) -> WireScope {
    match state {
        ScopeState::Normal => WireScope::Normal,
        ScopeState::PreRestoreUnaccounted => WireScope::PreRestoreUnaccounted,
        ScopeState::Unresolved => WireScope::Unresolved,
        ScopeState::Blocked => WireScope::Blocked,
        ScopeState::Ready => WireScope::Ready,
        // A retired scope counts as released.
        ScopeState::Released { .. } | ScopeState::Retired => WireScope::Released,
    }
}

/// A release with the digest of the machine's artifact in it, to compare with what was
/// observed. No digest is served: a reader could confirm a guessed configuration with it.
fn artifact(
    release: Option<ReleaseId>,
    standing: &Standing,
) -> Result<Option<(ReleaseId, ConfigDigest)>, Refused> {
    let Some(release) = release else {
        return Ok(None);
    };
    let digest = standing.artifacts.get(&release);
    let digest = digest.ok_or_else(|| Problem::internal("A release without its artifact."))?;
    Ok(Some((release, *digest)))
}

pub(super) fn body(row: &MachineRow, standing: &Standing) -> Result<Machine, Refused> {
    let held = applied(row);
    let desired = artifact(row.state.desired, standing)?;
    let of_applied = artifact(held.map(|held| held.release), standing)?;
    let observed = standing.observed.map(|seen| Observed {
        observation: seen.observation,
        release: observed_release(seen.spelling_of.unwrap_or(seen.digest), of_applied, desired),
        text_differs: seen.spelling_of.map(|_| true),
        at: wire::time(seen.at),
    });
    let (uuid, node) = match &row.key {
        IdentityKey::SmbiosUuid(uuid) => (Some(uuid.as_str().to_owned()), None),
        IdentityKey::TalosNodeId(node) => (None, Some(node.as_str().to_owned())),
    };
    let applied = row.state.applied.as_ref().map(|applied| Applied {
        release: applied.release,
        source: applied.source,
        closed_by: standing
            .sightings
            .installed_again()
            .map(|by| by.observation),
    });
    Ok(Machine {
        id: row.id,
        cluster: row.cluster,
        name: row.name.as_ref().map(ToString::to_string),
        hardware: Hardware {
            smbios_uuid: uuid,
            talos_node_id: node,
            serial: row.serial.clone(),
        },
        platform: row.platform,
        talos_endpoint: row.endpoint.socket().to_string(),
        direct: row.endpoint.direct,
        last_read_at: standing
            .sightings
            .own
            .as_ref()
            .map(|own| wire::time(own.at)),
        desired: row.state.desired,
        applied,
        observed,
        pending_convergence: pending_convergence(desired.map(|(_, digest)| digest), held.as_ref()),
        frozen: row.frozen,
        freeze: standing.freeze.as_ref().map(|freeze| MachineFreeze {
            act: freeze.act,
            by: wire::acting(freeze.by),
            at: wire::time(freeze.at),
            reason: freeze.reason.clone(),
        }),
        waiting_for: None,
        scope_state: scope(&row.scope),
        open_drift: standing.drift.as_ref().map(super::drift::open),
        created_at: wire::time(row.created_at),
    })
}

/// Machines as a read shows them, with what they wait for.
async fn read_bodies<S: StoreReads>(
    snapshot: &mut S,
    rows: &[MachineRow],
) -> Result<Vec<Result<Machine, Refused>>, StoreError> {
    let ids: Vec<MachineId> = rows.iter().map(|row| row.id).collect();
    let standings = snapshot.standings(&ids).await?;
    let waiting = waiting::machines(snapshot, rows, &standings).await?;
    let none = Standing::default();
    let bodies = rows.iter().map(|row| -> Result<Machine, Refused> {
        let body = body(row, standings.get(&row.id).unwrap_or(&none))?;
        Ok(Machine {
            waiting_for: waiting.get(&row.id).map(wire::waiting),
            ..body
        })
    });
    Ok(bodies.collect())
}

async fn list<W: World>(call: Call<'_, W, routes::ListMachines>) -> Handled<routes::ListMachines> {
    let of = call.filter("cluster")?;
    let named = call.query.value("name").map(MachineName::parse);
    let named = named.transpose().map_err(malformed)?;
    let since = call.query.value("notReadSince");
    let since = since.and_then(|text| DbTime::parse_rfc3339(text).ok());
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let read = async {
        let filter = MachineFilter {
            cluster: of,
            name: named,
        };
        let paged = match since {
            Some(since) => sighting::not_read_since(&mut snapshot, &filter, since, &page).await?,
            None => snapshot.list(&filter, &page).await?,
        };
        let bodies = read_bodies(&mut snapshot, &paged.items).await?;
        Ok::<_, StoreError>((paged, bodies))
    };
    let read = read.await;
    let (paged, bodies) = closing(snapshot, read).await?;
    let items = bodies.into_iter().collect::<Result<Vec<_>, _>>()?;
    let paged = Paged {
        items,
        more: paged.more,
    };
    Ok(call.paged(
        &scope,
        paged,
        |machine| machine.id.to_string(),
        |machine| machine,
    ))
}

async fn read<W: World>(call: Call<'_, W, routes::ReadMachine>) -> Handled<routes::ReadMachine> {
    let id = call.at.machine;
    let (mut snapshot, _) = call.read().await?;
    let read = async {
        let row = snapshot.read(id).await?;
        read_bodies(&mut snapshot, row.as_slice()).await
    };
    let read = read.await;
    let body = closing(snapshot, read).await?.pop().ok_or_else(missing)?;
    Ok(ok(&body?))
}

async fn create<W: World>(
    mut call: Call<'_, W, routes::CreateMachine>,
) -> Handled<routes::CreateMachine> {
    let write = call.write().await?;
    let sent = &write.body;
    let key = IdentityKey::from_members(
        sent.smbios_uuid.as_ref().map(|text| text.as_str()),
        sent.talos_node_id.as_ref().map(|text| text.as_str()),
    )
    .map_err(malformed)?;
    let name = sent.name.as_ref();
    let name = name.map(|text| MachineName::parse(text.as_str()));
    let input = MachineInput {
        cluster: sent.cluster,
        name: name.transpose().map_err(malformed)?,
        key,
        serial: sent.serial.as_ref().map(|text| text.as_str().to_owned()),
        platform: sent.platform,
        direct: sent.direct,
        endpoint: Endpoint::parse(sent.talos_endpoint.as_str()).map_err(malformed)?,
    };
    let answer = call
        .requests()
        .create_machine(&write.admitted, &input, render(call.reply()))
        .await?;
    Ok(call.answer(answer))
}

async fn replace_endpoint<W: World>(
    mut call: Call<'_, W, routes::ReplaceTalosEndpoint>,
) -> Handled<routes::ReplaceTalosEndpoint> {
    let machine = call.at.machine;
    let write = call.write().await?;
    let next = Endpoint::parse(write.body.talos_endpoint.as_str()).map_err(malformed)?;
    let next = NextEndpoint {
        at: next,
        direct: write.body.direct,
    };
    let reason = write.body.reason.as_ref().map(|text| text.as_str());
    let answer = call
        .requests()
        .change_endpoint(&write.admitted, machine, next, reason, render(call.reply()))
        .await?;
    Ok(call.answer(answer))
}

async fn replace_name<W: World>(
    mut call: Call<'_, W, routes::ReplaceMachineName>,
) -> Handled<routes::ReplaceMachineName> {
    let machine = call.at.machine;
    let write = call.write().await?;
    let next = MachineName::parse(write.body.name.as_str()).map_err(malformed)?;
    let reason = write.body.reason.as_ref().map(|text| text.as_str());
    let render = render(call.reply());
    let answer = call
        .requests()
        .rename_machine(&write.admitted, machine, &next, reason, render)
        .await?;
    Ok(call.answer(answer))
}

fn render<E: Route<Answer = Machine>>(
    reply: Reply<E>,
) -> impl Fn(&MachineRow, &Standing) -> Rendered + Clone {
    move |row, standing| {
        let at = routes::ReadMachine { machine: row.id };
        reply.at(at, body(row, standing))
    }
}

/// A machine's timeline, oldest or newest first, with the cursor of its newest entry.
async fn timeline<W: World>(
    call: Call<'_, W, routes::ReadTimeline>,
) -> Handled<routes::ReadTimeline> {
    let machine = call.at.machine;
    // A timeline's own order is the oldest first: both have the same cursors.
    let order = match call.order() {
        Order::Newest => Order::Newest,
        Order::Own | Order::Oldest => Order::Own,
    };
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, order);
    let after = match &call.query.cursor {
        None => None,
        Some(text) => {
            let position = cursor::decode(&call.app.cursor_key, &scope, text)?;
            let number: i64 = position.parse().map_err(|_| query::cursor_invalid())?;
            Some(TimelineRevision(number))
        }
    };
    let page = Page {
        after,
        limit: call.query.limit,
        order,
    };
    let known = snapshot.read(machine).await;
    let read_page = snapshot.machine_timeline(machine, &page).await;
    let found = match (known, read_page) {
        (Ok(known), Ok(page)) => Ok(known.map(|_| page)),
        (Err(error), _) | (_, Err(error)) => Err(error),
    };
    let page = closing(snapshot, found).await?.ok_or_else(missing)?;
    let next = page
        .items
        .last()
        .filter(|_| page.more)
        .map(|last| cursor::encode(&call.app.cursor_key, &scope, last.number.to_string()));
    let oldest = call.scope(read, Order::Own);
    let tail = page
        .tail
        .map(|tail| cursor::encode(&call.app.cursor_key, &oldest, tail.0.to_string()));
    let items = page
        .items
        .iter()
        .map(entry)
        .collect::<Result<Vec<_>, _>>()?;
    Ok(ok(&TimelinePage { items, next, tail }))
}

pub(super) fn entry(row: &EntryRow) -> Result<TimelineEntry, Refused> {
    Ok(TimelineEntry {
        revision: wire::count(row.number),
        kind: match row.kind {
            EventKind::Entry(kind) => kind,
            EventKind::Job(_) => {
                return Err(Problem::internal("A job's event in a timeline.").into());
            }
        },
        at: wire::time(row.at),
        by: wire::by(row)?,
        data: wire::object(&row.data)?,
    })
}

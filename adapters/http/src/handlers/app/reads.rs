//! Reading hosts, apps and moves: also in a process that keeps none.

use bronzeward_api::bodies::app::AppTimelinePage;
use bronzeward_api::routes;
use bronzeward_custody::Timing;
use bronzeward_engine::app::AppWorld;
use bronzeward_engine::app::view::{AppView, HostView, Stakes};
use bronzeward_engine::ports::store::{
    AppEntryRow, AppFilter, AppRow, AppTimeline, HostFilter, HostRow, List, MoveFilter, MoveRow,
    Order, Page, Paged, Read, RequestReads, SettingsRow,
};
use bronzeward_words::apps::{CustodyKind, MoveState};

use super::bodies;
use crate::call::{Accepted, Call, closing, missing};
use crate::handlers::event::{Followed, stream};
use crate::handlers::served;
use crate::reply::{Handled, ok};
use crate::{cursor, query};

served! {
    ListHosts => hosts,
    ReadHost => host,
    ReadStakes => stakes,
    ListApps => list,
    ReadApp => read,
    ReadAppSettings => settings,
    ReadAppTimeline => timeline,
    ListMoves => moves,
    ReadMove => read_move,
}

fn timing<W: AppWorld>(call: &Accepted<'_, W>) -> Timing {
    let deployment = call.app.apps.as_ref();
    deployment.map(|apps| apps.timing).unwrap_or_default()
}

async fn hosts<W: AppWorld>(call: Call<'_, W, routes::ListHosts>) -> Handled<routes::ListHosts> {
    let name = call.query.value("name").map(str::to_owned);
    let (filter, timing) = (HostFilter { name }, timing(&call));
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let found = async {
        let rows: Paged<HostRow> = snapshot.list(&filter, &page).await?;
        let (now, more, mut items) = (snapshot.clock().await?, rows.more, Vec::new());
        for row in rows.items {
            items.push(HostView::of(&mut snapshot, row, &timing, now).await?);
        }
        Ok(Paged { items, more })
    }
    .await;
    let paged = closing(snapshot, found).await?;
    Ok(call.paged(&scope, paged, |it| it.row.id.to_string(), bodies::host))
}

async fn host<W: AppWorld>(call: Call<'_, W, routes::ReadHost>) -> Handled<routes::ReadHost> {
    let (id, timing) = (call.at.host, timing(&call));
    let (mut snapshot, _) = call.read().await?;
    let found = async {
        let row: Option<HostRow> = snapshot.read(id).await?;
        let Some(row) = row else { return Ok(None) };
        let now = snapshot.clock().await?;
        HostView::of(&mut snapshot, row, &timing, now)
            .await
            .map(Some)
    }
    .await;
    let view = closing(snapshot, found).await?.ok_or_else(missing)?;
    Ok(ok(&bodies::host(view)))
}

async fn stakes<W: AppWorld>(call: Call<'_, W, routes::ReadStakes>) -> Handled<routes::ReadStakes> {
    let id = call.at.host;
    let (mut snapshot, _) = call.read().await?;
    let found = async {
        let row: Option<HostRow> = snapshot.read(id).await?;
        let stakes = Stakes::of(&mut snapshot, id).await?;
        Ok(row.map(|_| stakes))
    }
    .await;
    let stakes = closing(snapshot, found).await?.ok_or_else(missing)?;
    Ok(ok(&bodies::stakes(stakes)))
}

async fn list<W: AppWorld>(call: Call<'_, W, routes::ListApps>) -> Handled<routes::ListApps> {
    let filter = AppFilter {
        kind: call.query.value("kind").and_then(CustodyKind::parse),
        name: call.query.value("name").map(str::to_owned),
        host: call.filter("host")?,
    };
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let found = async {
        let rows: Paged<AppRow> = snapshot.list(&filter, &page).await?;
        let (more, mut items) = (rows.more, Vec::new());
        for row in rows.items {
            items.push(AppView::of(&mut snapshot, row).await?);
        }
        Ok(Paged { items, more })
    }
    .await;
    let paged = closing(snapshot, found).await?;
    Ok(call.paged(&scope, paged, |it| it.row.id.to_string(), bodies::app))
}

async fn read<W: AppWorld>(call: Call<'_, W, routes::ReadApp>) -> Handled<routes::ReadApp> {
    let id = call.at.app;
    let (mut snapshot, _) = call.read().await?;
    let found = async {
        let row: Option<AppRow> = snapshot.read(id).await?;
        match row.filter(|row| row.kind != CustodyKind::Gone) {
            Some(row) => AppView::of(&mut snapshot, row).await.map(Some),
            None => Ok(None),
        }
    }
    .await;
    let view = closing(snapshot, found).await?.ok_or_else(missing)?;
    Ok(ok(&bodies::app(view)))
}

async fn settings<W: AppWorld>(
    call: Call<'_, W, routes::ReadAppSettings>,
) -> Handled<routes::ReadAppSettings> {
    let (app, id) = (call.at.app, call.at.settings);
    let (mut snapshot, _) = call.read().await?;
    let found = async {
        let of: Option<AppRow> = snapshot.read(app).await?;
        let there = of.is_some_and(|of| of.kind != CustodyKind::Gone);
        let row: Option<SettingsRow> = snapshot.read(id).await?;
        Ok(row.filter(|row| there && row.app == app))
    }
    .await;
    let row = closing(snapshot, found).await?.ok_or_else(missing)?;
    Ok(ok(&bodies::settings(row)))
}

async fn timeline<W: AppWorld>(
    call: Call<'_, W, routes::ReadAppTimeline>,
) -> Handled<routes::ReadAppTimeline> {
    let app = call.at.app;
    if call.header("accept").contains("text/event-stream") {
        return stream(&call, Followed::App(app)).await;
    }
    // A timeline's own order is the oldest first: both have the same cursors.
    let order = match call.order() {
        Order::Newest => Order::Newest,
        Order::Own | Order::Oldest => Order::Own,
    };
    let (mut snapshot, read) = call.read().await?;
    let (scope, key) = (call.scope(read, order), &call.app.cursor_key);
    let after = match &call.query.cursor {
        None => None,
        Some(text) => {
            let revision = cursor::decode(key, &scope, text)?.parse::<u64>();
            Some(revision.map_err(|_| query::cursor_invalid())?)
        }
    };
    let limit = call.query.limit;
    let found = async {
        let row: Option<AppRow> = snapshot.read(app).await?;
        let page = Page {
            after,
            limit,
            order,
        };
        let entries: Paged<AppEntryRow> = snapshot.list(&AppTimeline(app), &page).await?;
        Ok(row.map(|row| (row.revision(), entries)))
    }
    .await;
    let (newest, entries) = closing(snapshot, found).await?.ok_or_else(missing)?;
    let oldest = call.scope(read, Order::Own);
    Ok(ok(&AppTimelinePage {
        next: call.next(&scope, &entries, |last| last.revision.to_string()),
        tail: (newest > 0).then(|| cursor::encode(key, &oldest, newest.to_string())),
        items: entries.items.into_iter().map(bodies::entry).collect(),
    }))
}

async fn moves<W: AppWorld>(call: Call<'_, W, routes::ListMoves>) -> Handled<routes::ListMoves> {
    let filter = MoveFilter {
        app: call.filter("app")?,
        host: call.filter("host")?,
        state: call.query.value("state").and_then(MoveState::parse),
        open: false,
    };
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let paged = snapshot.list(&filter, &page).await;
    let paged: Paged<MoveRow> = closing(snapshot, paged).await?;
    Ok(call.paged(&scope, paged, |it| it.id.to_string(), bodies::moving))
}

async fn read_move<W: AppWorld>(call: Call<'_, W, routes::ReadMove>) -> Handled<routes::ReadMove> {
    let (mut snapshot, _) = call.read().await?;
    let row = snapshot.read(call.at.id).await;
    let row: Option<MoveRow> = closing(snapshot, row).await?;
    Ok(ok(&bodies::moving(row.ok_or_else(missing)?)))
}

//! What releases need at the provider: its latest status, who needs it, and the alerts about it.

use bronzeward_api::bodies::common::Page;
use bronzeward_api::bodies::dependency::{
    Dependency, DependencyAlert, DependencyPage, DependencyRelease,
};
use bronzeward_api::routes::{self, Endpoint};
use bronzeward_core::dependency::Class;
use bronzeward_core::time::DbTime;
use bronzeward_engine::dependency::Settings;
use bronzeward_engine::ports::store::{
    AlertRow, AlertsOf, DependencyReads, DependencyRow, DependentsOf, InClasses, List, Order, Read,
    RequestReads,
};
use bronzeward_engine::world::World;
use bronzeward_words::id::DependencyId;

use super::wire;
use crate::call::{Call, closing, missing};
use crate::handlers::served;
use crate::reply::{Handled, ok};

served! {
    ListDependencies => list,
    ReadDependency => read,
    ListDependencyReleases => releases,
    ListAlertsOfDependency => alerts_of,
    ListDependencyAlerts => all_alerts,
}

fn body(row: &DependencyRow, now: DbTime) -> Dependency {
    let (of, status) = (&row.dependency, &row.status);
    // A key's creation time is kept in seconds.
    let seconds = of.created.parse().map(DbTime::from_seconds);
    Dependency {
        id: row.id,
        provider: if row.kv { "kv" } else { "transit" }.to_owned(),
        object: of.object.clone(),
        version: wire::count(of.version),
        created_time: Some(seconds.map_or_else(|_| of.created.clone(), DbTime::to_rfc3339)),
        class: status.class.name().to_owned(),
        reason: status.reason.map(|reason| reason.name().to_owned()),
        first_retained: status.first_retained.map(wire::time),
        unknown_since: status.unknown_since.map(wire::time),
        recorded_at: Some(wire::time(status.recorded_at)),
        stale: status.stale(now, Settings::SERVED.bound()),
    }
}

fn alert(row: AlertRow) -> DependencyAlert {
    let subject = row.subject.as_ref();
    let reason = subject.and_then(|subject| subject.reason);
    DependencyAlert {
        id: row.id,
        dependency: subject.map(|subject| subject.id),
        kind: row.kind.name().to_owned(),
        class: subject.map(|subject| subject.class.name().to_owned()),
        reason: reason.map(|reason| reason.name().to_owned()),
        at: wire::time(row.at),
    }
}

async fn list<W: World>(
    call: Call<'_, W, routes::ListDependencies>,
) -> Handled<routes::ListDependencies> {
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, Order::Own);
    let page = call.page(&scope)?;
    let class = call.query.value("class").and_then(Class::parse);
    let found = async {
        let paged = snapshot
            .list(&InClasses(Vec::from_iter(class)), &page)
            .await?;
        let progress = snapshot.monitor_progress().await?;
        Ok((paged, progress.last_pass, snapshot.clock().await?))
    }
    .await;
    let (paged, last_pass, now) = closing(snapshot, found).await?;
    Ok(ok(&DependencyPage {
        next: call.next(&scope, &paged, |row| row.id.to_string()),
        items: paged.items.iter().map(|row| body(row, now)).collect(),
        last_completed_pass: last_pass.map(wire::time),
    }))
}

async fn read<W: World>(
    call: Call<'_, W, routes::ReadDependency>,
) -> Handled<routes::ReadDependency> {
    let id = call.at.dependency;
    let (mut snapshot, _) = call.read().await?;
    let found = async {
        let row = snapshot.read(id).await?;
        Ok((row, snapshot.clock().await?))
    }
    .await;
    let (row, now) = closing(snapshot, found).await?;
    Ok(ok(&body(&row.ok_or_else(missing)?, now)))
}

async fn releases<W: World>(
    call: Call<'_, W, routes::ListDependencyReleases>,
) -> Handled<routes::ListDependencyReleases> {
    let id = call.at.dependency;
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, Order::Own);
    let page = call.page(&scope)?;
    let found = async {
        match snapshot.read(id).await? {
            Some(row) => snapshot
                .list(&DependentsOf(row.dependency.clone()), &page)
                .await
                .map(Some),
            None => Ok(None),
        }
    }
    .await;
    let paged = closing(snapshot, found).await?.ok_or_else(missing)?;
    let position = |release: &bronzeward_words::id::ReleaseId| release.to_string();
    Ok(
        call.paged(&scope, paged, position, |release| DependencyRelease {
            release,
        }),
    )
}

async fn alerts_of<W: World>(
    call: Call<'_, W, routes::ListAlertsOfDependency>,
) -> Handled<routes::ListAlertsOfDependency> {
    let id = call.at.dependency;
    alerts(call, Some(id)).await
}

async fn all_alerts<W: World>(
    call: Call<'_, W, routes::ListDependencyAlerts>,
) -> Handled<routes::ListDependencyAlerts> {
    alerts(call, None).await
}

async fn alerts<W: World, E: Endpoint<Answer = Page<DependencyAlert>>>(
    call: Call<'_, W, E>,
    of: Option<DependencyId>,
) -> Handled<E> {
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, Order::Own);
    let page = call.page(&scope)?;
    let found = async {
        if let Some(id) = of
            && snapshot.read(id).await?.is_none()
        {
            return Ok(None);
        }
        snapshot.list(&AlertsOf(of), &page).await.map(Some)
    }
    .await;
    let paged = closing(snapshot, found).await?.ok_or_else(missing)?;
    Ok(call.paged(&scope, paged, |row| row.id.to_string(), alert))
}

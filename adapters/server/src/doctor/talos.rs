//! Each cluster's Talos access, and who answers at each machine. No reading is recorded.

use bronzeward_core::machine::MachineIdentity;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::talos_access::Lasting;
use bronzeward_engine::ports::node::{
    Asked, NodeCode, NodeReader as _, TalosAccess, Unread, UnreadClass,
};
use bronzeward_engine::ports::provider::{ExecutorSecrets as _, Failure};
use bronzeward_engine::ports::renderer::Renderer as _;
use bronzeward_engine::ports::store::{
    AllClusters, ClusterRow, List, MachineFilter, Page, Snapshot as _, Store as _,
};
use bronzeward_engine::rows::MachineRow;
use bronzeward_machinery::MachineryRenderer;
use bronzeward_openbao::Executor;
use bronzeward_postgres::store::PgStore;
use bronzeward_talos::ReadOnlyTalos;
use futures::{StreamExt as _, stream};

use super::{Report, now};
use crate::config::Provider;
use crate::execution::{LIMITS, executor};
use crate::run::{ServeError, part};

const AT_ONCE: usize = 16;

const NEW_ACCESS: &str = "Make a talosconfig with `talosctl config new --roles os:admin`, and store it as `bronzectl cluster access` says.";

/// What was found, and the next step.
type Wrong = (String, &'static str);

pub(super) async fn look(
    store: &PgStore,
    provider: &Provider,
    renderer: &MachineryRenderer,
    report: &mut Report,
) -> Result<(), ServeError> {
    let executor = executor(provider)?;
    let mut snapshot = store.snapshot().await.map_err(|_| no_records())?;
    let clusters = all(&mut snapshot, &AllClusters, |row: &ClusterRow| row.id).await?;
    let mut machines = all(
        &mut snapshot,
        &MachineFilter {
            cluster: None,
            name: None,
        },
        |row: &MachineRow| row.id,
    )
    .await?;
    snapshot.close().await;
    machines.retain(|machine| machine.scope != ScopeState::Retired);
    machines.sort_by_key(name);
    if machines.is_empty() {
        report.ok("machines", "none is recorded");
    }
    for cluster in &clusters {
        let own: Vec<_> = machines
            .iter()
            .filter(|one| one.cluster == cluster.id)
            .collect();
        if own.is_empty() {
            continue;
        }
        let check = &format!("talos access {}", cluster.name);
        let access = match access(&executor, cluster).await {
            Ok(access) => access,
            Err(found) => {
                report.fail(check, found, NEW_ACCESS);
                continue;
            }
        };
        report.ok(check, "is in OpenBao, and lasts 30 days or more");
        let readings = stream::iter(&own).map(|machine| read(&access, machine, renderer));
        let readings: Vec<_> = readings.buffered(AT_ONCE).collect().await;
        for (machine, reading) in own.iter().zip(readings) {
            let check = &format!("machine {}", name(machine));
            match reading {
                Ok(found) => report.ok(check, found),
                Err((found, next)) => report.fail(check, found, next),
            }
        }
    }
    Ok(())
}

fn no_records() -> ServeError {
    part("database", "could not be read")
}

async fn all<F, K, R>(
    snapshot: &mut impl List<F, K, R>,
    filter: &F,
    key: fn(&R) -> K,
) -> Result<Vec<R>, ServeError> {
    let (mut rows, mut page) = (Vec::new(), Page::first(500));
    loop {
        let paged = snapshot
            .list(filter, &page)
            .await
            .map_err(|_| no_records())?;
        rows.extend(paged.items);
        if !paged.more {
            return Ok(rows);
        }
        page.after = rows.last().map(key);
    }
}

fn name(machine: &MachineRow) -> String {
    let named = machine.name.as_ref();
    named
        .map_or(machine.id.as_str(), |name| name.as_str())
        .to_owned()
}

async fn access(executor: &Executor, cluster: &ClusterRow) -> Result<TalosAccess, String> {
    let stored = executor.read_talos_access(cluster.id).await;
    let stored = stored.map_err(|failure| match failure {
        Failure::Absent => format!("is absent at access/talos/{}", cluster.id),
        Failure::Integrity => "has no member named talosconfig".to_owned(),
        other => format!("cannot be read ({})", other.code()),
    })?;
    let access = ReadOnlyTalos.access(stored.talosconfig.expose().as_bytes());
    let access = access.map_err(|unusable| unusable.to_string())?;
    match access.expires().map(|end| Lasting::of(end, now())) {
        Some(Lasting::Over) => Err("its certificate has ended".to_owned()),
        Some(Lasting::Days(days)) => Err(format!("its certificate ends in {days} days")),
        Some(Lasting::Long) | None if cluster.forwarders.is_empty() => Ok(access),
        Some(Lasting::Long) | None => Ok(access.through(cluster.forwarders.clone())),
    }
}

async fn read(
    access: &TalosAccess,
    machine: &MachineRow,
    renderer: &MachineryRenderer,
) -> Result<String, Wrong> {
    // Only the role os:admin is shown a configuration.
    let seen = ReadOnlyTalos
        .observe(access, machine.endpoint, Asked::CONFIGURATION, LIMITS)
        .await;
    let recorded = MachineIdentity {
        key: machine.key.clone(),
        talos_cluster: machine.talos_cluster.clone(),
    };
    if seen.identity.map_err(unread)?.mismatch(&recorded).is_some() {
        let next = "Correct its address with `bronzectl machine move`, or replace the machine.";
        return Err(("another machine answers".to_owned(), next));
    }
    seen.configuration.transpose().map_err(unread)?;
    let minor = seen.version.map_err(unread)?.contract;
    match renderer.of(minor) {
        Some(_) => Ok(format!("answers, and runs Talos {minor}")),
        None => Err((
            format!("runs Talos {minor}, which cannot be rendered"),
            "Add the program for this minor to renderer.programs.",
        )),
    }
}

fn unread(why: Unread) -> Wrong {
    if why.class == UnreadClass::Denied {
        return (
            "refuses: the Talos access is not os:admin".to_owned(),
            NEW_ACCESS,
        );
    }
    let next = match why.code == NodeCode::NOT_OF_CLUSTER {
        true => "Install it again. If all machines say so, store the cluster's new talosconfig.",
        false => "Check that it runs, and that this host reaches its Talos port.",
    };
    (format!("cannot be read ({})", why.code.as_str()), next)
}

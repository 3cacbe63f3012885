//! What the nodes of a publication's machines say, and the Talos minor that each is compiled for.
//!
//! A node that does not answer stops nobody else: its machine is compiled for the minor that it was
//! last seen to run. A machine whose minor has no renderer here is left out, by name.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::node_observation::{
    Observation, PublicationReading, PublicationRefusal, Unread, publication_reading,
    some_node_answered,
};
use bronzeward_core::problem::Problem;
use bronzeward_words::id::MachineId;
use bronzeward_words::rules::{Rule, Rules as _};
use bronzeward_words::talos::Contract;

use super::compile::Target;
use super::job::Owned;
use super::snapshot::Snapshot;
use super::{Stop, Worker, identity, refusal, stop};
use crate::node_observation::Refusal as NotObserved;
use crate::ports::renderer::Renderer;
use crate::ports::store::{Find, LastConfigurations, LeftOut, Snapshot as _, Store};
use crate::tx::Failure;
use crate::world::World;

/// A covered machine's reading, and what follows from it for its configuration.
pub(crate) struct Reading {
    pub observation: Observation,
    pub target: Target,
    /// Whether the node answered this publication.
    pub observed: bool,
}

/// One fresh observation per covered machine, in the machines' order. All of them are judged
/// before anything is decrypted. The snapshot loses the machines that are left out.
pub(crate) async fn of_machines<W: World>(
    worker: &Worker<W>,
    owned: &Owned,
    snapshot: &mut Snapshot,
) -> Result<Vec<Reading>, Stop> {
    let rules = worker.db.rules();
    let seen = observed(worker, owned, snapshot).await?;
    let said: Vec<_> = seen.iter().map(|(_, said)| *said).collect();
    if let Some((first, _)) = seen.first()
        && !some_node_answered(&rules, &said)
    {
        let cause = first
            .values
            .identity
            .cause()
            .filter(|cause| cause.is_silence());
        let silent = PublicationRefusal::Unread(cause.unwrap_or(Unread::TalosAccessUnavailable));
        return Err(refusal::evidence(first, silent).into());
    }
    let silent = seen
        .iter()
        .filter(|(_, said)| matches!(said, PublicationReading::Silent))
        .map(|(observation, _)| observation.started.machine)
        .collect();
    let minors = last_minors(worker, silent).await?;
    let mut readings = Vec::with_capacity(seen.len());
    let mut refused = None;
    for (machine, (observation, said)) in
        std::mem::take(&mut snapshot.machines).into_iter().zip(seen)
    {
        let id = machine.row.id;
        let last = match said {
            PublicationReading::Runs(minor) => Some(minor),
            PublicationReading::Silent => minors.get(&id).copied(),
        };
        let target = Target::of(last, snapshot.contract);
        let minor = target.minor;
        if rules.holds(
            Rule::PublicationVersion,
            worker.renderer.of(minor).is_some(),
        ) {
            snapshot.machines.push(machine);
            readings.push(Reading {
                observation,
                target,
                observed: matches!(said, PublicationReading::Runs(_)),
            });
            continue;
        }
        let problem = refusal::evidence(&observation, PublicationRefusal::Version { seen: minor });
        if !snapshot.can_leave_out(&machine) {
            return Err(problem.into());
        }
        snapshot.left_out.push(LeftOut { machine: id, minor });
        refused.get_or_insert(problem);
    }
    match refused {
        Some(problem) if readings.is_empty() => Err(problem.into()),
        _ => Ok(readings),
    }
}

/// The minor that each of these machines was last seen to run, if it ever was.
pub(super) async fn last_minors<W: World>(
    worker: &Worker<W>,
    machines: BTreeSet<MachineId>,
) -> Result<BTreeMap<MachineId, Contract>, Stop> {
    if machines.is_empty() {
        return Ok(BTreeMap::new());
    }
    let mut reads = worker.db.store().snapshot().await?;
    let last = reads.find(&LastConfigurations(machines)).await;
    reads.close().await;
    let minors = last?.into_iter().filter_map(|last| {
        let running = last.values.running_version.value()?;
        Some((last.started.machine, running.contract))
    });
    Ok(minors.collect())
}

/// The readings with what each says. The first machine whose reading refuses is named.
async fn observed<W: World>(
    worker: &Worker<W>,
    owned: &Owned,
    snapshot: &Snapshot,
) -> Result<Vec<(Observation, PublicationReading)>, Stop> {
    let machines: Vec<_> = snapshot.machines.iter().map(|it| it.row.id).collect();
    let (observer, cluster) = (&worker.observer, snapshot.cluster.id);
    let observed = observer.for_publication(cluster, &machines, owned.operation, &owned.fence);
    let observations = observed.await.map_err(|failure| match failure {
        Failure::Refused(NotObserved::NoMachine) => {
            Problem::internal("A covered machine is not there.").into()
        }
        Failure::Refused(NotObserved::Superseded | NotObserved::NotOwner) => {
            Stop::Left("the job is another worker's")
        }
        failure => stop(&failure),
    })?;
    let mut seen = Vec::with_capacity(observations.len());
    for (machine, observation) in snapshot.machines.iter().zip(observations) {
        let identity = identity(&machine.row);
        let said = publication_reading(&worker.db.rules(), &identity, &observation.values)
            .map_err(|refused| refusal::evidence(&observation, refused))?;
        seen.push((observation, said));
    }
    Ok(seen)
}

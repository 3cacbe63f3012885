//! What the nodes of a publication's machines say, and the Talos minor that each is compiled for.
//!
//! A node that does not answer stops nobody else: its machine is compiled for the minor that it was
//! last seen to run. A machine whose minor has no renderer here is left out, by name.

use bronzeward_core::node_observation::{
    Observation, PublicationReading, PublicationRefusal, Unread, publication_reading,
    some_node_answered,
};
use bronzeward_core::problem::Problem;
use bronzeward_words::Purpose;
use bronzeward_words::id::MachineId;
use bronzeward_words::rules::{Rule, Rules as _};
use bronzeward_words::talos::Contract;

use super::compile::Target;
use super::job::Owned;
use super::snapshot::{CoveredMachine, Snapshot};
use super::together::in_order;
use super::{Stop, Worker, identity, refusal, stop};
use crate::node_observation::{Refusal as NotObserved, Wanted};
use crate::ports::node::Asked;
use crate::ports::renderer::Renderer;
use crate::ports::store::{LastObservation, LeftOut, Read, Snapshot as _, Store};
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
    let machines = snapshot.machines.iter();
    let work = machines.map(|machine| observed(worker, owned, machine));
    let seen = in_order(work.collect()).await?;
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
    let mut readings = Vec::with_capacity(seen.len());
    let mut refused = None;
    for (machine, (observation, said)) in
        std::mem::take(&mut snapshot.machines).into_iter().zip(seen)
    {
        let id = machine.row.id;
        let last = match said {
            PublicationReading::Runs(minor) => Some(minor),
            PublicationReading::Silent => last_minor(worker, id).await?,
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

/// The minor that a machine was last seen to run.
pub(super) async fn last_minor<W: World>(
    worker: &Worker<W>,
    machine: MachineId,
) -> Result<Option<Contract>, Stop> {
    let mut reads = worker.db.store().snapshot().await?;
    let last = reads.read(LastObservation::OfConfiguration(machine)).await;
    reads.close().await;
    let running = last?.and_then(|last| last.values.running_version.value().cloned());
    Ok(running.map(|running| running.contract))
}

async fn observed<W: World>(
    worker: &Worker<W>,
    owned: &Owned,
    machine: &CoveredMachine,
) -> Result<(Observation, PublicationReading), Stop> {
    let wanted = Wanted {
        id: worker.db.mint(),
        machine: machine.row.id,
        purpose: Purpose::Publication,
        plan: None,
        operation: Some(owned.operation),
        route: None,
        fence: Some(owned.fence.clone()),
        asked: Asked::CONFIGURATION,
    };
    let observed = worker.observer.observe(&wanted).await;
    let (observation, _) = observed.map_err(|failure| match failure {
        Failure::Refused(NotObserved::NoMachine) => {
            Problem::internal("A covered machine is not there.").into()
        }
        Failure::Refused(NotObserved::Superseded | NotObserved::NotOwner) => {
            Stop::Left("the job is another worker's")
        }
        failure => stop(&failure),
    })?;
    let identity = identity(&machine.row);
    let said = publication_reading(&worker.db.rules(), &identity, &observation.values)
        .map_err(|refused| refusal::evidence(&observation, refused))?;
    Ok((observation, said))
}

//! What a release's machines showed when it was compiled.

use bronzeward_core::machine::MachineIdentity;
use bronzeward_core::node_observation::Observation;
use bronzeward_words::Purpose;
use bronzeward_words::id::{MachineId, OperationId, ReleaseId};
use bronzeward_words::talos::Contract;

use super::case::{Case, SEEN};
use super::{Verdict, violation};
use crate::change::Change;

pub fn look(case: &Case<'_>) -> Verdict {
    let made = case.changes.iter().any(|change| match change {
        Change::Release(changed) => changed.before.is_none(),
        _ => false,
    });
    if !made {
        return Ok(());
    }
    for change in case.changes {
        if let Change::Operation(changed) = change
            && let Some(after) = &changed.after
            && let Some(release) = after.row.result_release
        {
            read(case, release, after.row.id)?;
        }
    }
    Ok(())
}

const READ: &str = "a release rests on its own readings";

fn read(case: &Case<'_>, release: ReleaseId, job: OperationId) -> Verdict {
    let Some(of) = case.tables.release.releases.get(SEEN, &release) else {
        return violation(READ, format!("{release}: no such release"));
    };
    let covered = case.tables.release.release_machines.iter(SEEN);
    let mut answered = false;
    for ((_, machine), of) in covered.filter(|((of, _), _)| *of == release) {
        machine_read(
            case,
            *machine,
            job,
            of.new.renderer.contract,
            of.new.observed,
        )?;
        answered |= of.new.observed;
    }
    for out in &of.left_out {
        machine_read(case, out.machine, job, out.minor, true)
            .or_else(|_| machine_read(case, out.machine, job, out.minor, false))?;
    }
    match answered {
        true => Ok(()),
        false => violation(READ, format!("{release}: no node answered")),
    }
}

/// `observed`: whether the release says that the node answered it.
fn machine_read(
    case: &Case<'_>,
    id: MachineId,
    job: OperationId,
    contract: Contract,
    observed: bool,
) -> Verdict {
    let said = |what: &str| format!("{id}: {what}");
    let Some(machine) = case.tables.machine.machines.get(SEEN, &id) else {
        return violation(READ, said("no such machine"));
    };
    let recorded = MachineIdentity {
        key: machine.key.clone(),
        talos_cluster: machine.talos_cluster.clone(),
    };
    let all = case.tables.node_observation.observations.values(SEEN);
    let of_machine = all.filter(|seen| seen.started.machine == id);
    let mut readings: Vec<&Observation> = of_machine.collect();
    readings.sort_by_key(|seen| seen.started.basis);
    let own = readings.iter().rposition(|seen| {
        seen.started.purpose == Purpose::Publication && seen.started.operation == Some(job)
    });
    let Some(own) = own else {
        return violation(READ, said("it was not read"));
    };
    let seen = readings[own];
    if seen.started.endpoint != machine.endpoint {
        return violation(READ, said("at an address it has left"));
    }
    let minor = seen.values.running_version.value();
    if observed {
        if !matches!(seen.identity_mismatch(&recorded), Ok(None)) {
            return violation(READ, said("another node"));
        }
        if minor.is_none_or(|running| running.contract != contract) {
            return violation(READ, said("another minor"));
        }
    } else if seen.values.identity.value().is_some() || minor.is_some() {
        return violation(READ, said("it answered"));
    }
    let otherwise = readings[own + 1..].iter().any(|later| {
        let minor = later.values.running_version.value();
        matches!(later.identity_mismatch(&recorded), Ok(Some(_)))
            || minor.is_some_and(|running| running.contract != contract)
    });
    match otherwise {
        true => violation(READ, said("read otherwise since")),
        false => Ok(()),
    }
}

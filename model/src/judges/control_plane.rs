//! Control planes: changed before workers, while etcd can spare one, and without costing it a member.

use bronzeward_core::node_observation::Observation;
use bronzeward_core::operation::attempt::Attempt;
use bronzeward_core::plan::Binding;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::time::DbTime;
use bronzeward_words::talos::MachineType;

use super::case::{Case, SEEN};
use super::{Verdict, violation};

pub fn look(case: &Case<'_>) -> Verdict {
    for (row, binding) in case.moved() {
        let last = case.attempts(row.id).pop();
        let broken = match (row.state.as_str(), binding.delivery.control_plane, last) {
            ("committed", false, _) if overtakes(case, binding, row.created_at) => {
                "workers follow control planes"
            }
            ("sending", true, Some(last)) if !spared(case, binding, &last) => {
                "a control plane is changed while etcd can spare it"
            }
            ("completed", true, Some(last)) if !kept(case, &last) => {
                "a completed change has left etcd its members"
            }
            _ => continue,
        };
        return violation(broken, format!("{}", row.id));
    }
    Ok(())
}

fn overtakes(case: &Case<'_>, worker: &Binding, at: DbTime) -> bool {
    let states = case.tables.plan.plan_states.values(SEEN);
    let live = states.filter(|state| matches!(state.state.as_str(), "proposed" | "approved"));
    live.filter_map(|state| case.binding(state.plan))
        .any(|other| {
            let state = case.tables.machine.machine_states.get(SEEN, &other.machine);
            other.delivery.control_plane
                && other.release == worker.release
                && (other.created_at..other.expires_at).contains(&at)
                && other.baseline == state.and_then(|state| Some(state.applied?.baseline))
        })
}

/// Every control plane was lately seen healthy, and with the same members, one for each of them.
fn spared(case: &Case<'_>, binding: &Binding, attempt: &Attempt) -> bool {
    let Some(own) = case
        .evidence(attempt)
        .and_then(|seen| seen.values.etcd.value())
    else {
        return false;
    };
    let machines = case.tables.machine.machines.values(SEEN);
    let planes: Vec<_> = machines
        .filter(|machine| {
            let of = case
                .tables
                .release
                .release_machines
                .get(SEEN, &(binding.release, machine.id));
            machine.scope != ScopeState::Retired
                && of.is_some_and(|of| of.new.machine_type == MachineType::ControlPlane)
        })
        .collect();
    let healthy = |seen: &Observation| {
        let health = seen.values.health.value();
        health.is_some_and(|health| health.running && health.ready)
            && seen.values.etcd.value() == Some(own)
    };
    let from = attempt.at - binding.max_observation_age;
    !own.learner
        && !own.alarm
        && own.members.len() == planes.len()
        && (planes.len() != 2 || binding.delivery.allow_two_etcd_members)
        && planes
            .iter()
            .all(|one| case.readings(one.id, from).any(healthy))
}

fn kept(case: &Case<'_>, attempt: &Attempt) -> bool {
    case.readings(attempt.machine, attempt.at).any(|seen| {
        seen.started.basis > attempt.revision
            && seen.values.etcd.value().is_some()
            && !other_members(case, attempt, seen)
    })
}

/// Whether a reading lists other voting members than the one that the attempt was recorded on.
pub(super) fn other_members(case: &Case<'_>, attempt: &Attempt, seen: &Observation) -> bool {
    let before = case
        .evidence(attempt)
        .and_then(|seen| seen.values.etcd.value());
    before
        .zip(seen.values.etcd.value())
        .is_some_and(|(before, after)| before.members != after.members || after.learner)
}

//! What an adoption rests on.

use bronzeward_core::plan::Terms;
use bronzeward_core::plan::{Adopt, Binding};
use bronzeward_engine::ports::store::NewAdoption;
use bronzeward_engine::rows::MachineStateRow;
use bronzeward_words::digest::ConfigDigest;

use super::case::{Case, SEEN};
use super::spelling::shows;
use super::{Verdict, violation};
use crate::change::Change;
use crate::ports::node::Nodes;

pub fn look(case: &Case<'_>, nodes: &Nodes) -> Verdict {
    for change in case.changes {
        if let Change::Adoption(changed) = change
            && let Some(after) = &changed.after
        {
            adopted(case, nodes, after)?;
        }
    }
    Ok(())
}

/// A machine's state before this commit changed it.
fn before<'a>(case: &'a Case<'_>, binding: &Binding) -> Option<&'a MachineStateRow> {
    let changed = case.changes.iter().find_map(|change| match change {
        Change::MachineState(machine, changed) if *machine == binding.machine => {
            changed.before.as_deref()
        }
        _ => None,
    });
    let states = &case.tables.machine.machine_states;
    changed.or_else(|| states.get(SEEN, &binding.machine))
}

const ADOPTED: &str = "an adoption rests on what the node last showed";

fn adopted(case: &Case<'_>, nodes: &Nodes, new: &NewAdoption) -> Verdict {
    let binding = &*new.binding;
    let said = |what: &str| format!("{}: {what}", binding.id);
    let Terms::Adopt(Adopt {
        import_base_digest, ..
    }) = binding.terms
    else {
        return violation(ADOPTED, said("not an adopt plan"));
    };
    let tables = case.tables;
    let of_machine = tables
        .node_observation
        .observations
        .values(SEEN)
        .filter(|seen| seen.started.machine == binding.machine);
    let Some(last) = of_machine.max_by_key(|seen| seen.started.basis) else {
        return violation(ADOPTED, said("nothing was read"));
    };
    let approval = tables
        .plan
        .plan_states
        .get(SEEN, &binding.id)
        .and_then(|state| tables.plan.approvals.get(SEEN, &state.approval?));
    let approved = approval.map(|record| record.approval.revision);
    if approved.is_none_or(|approved| last.started.basis <= approved) {
        return violation(ADOPTED, said("the last reading began before the approval"));
    }
    if new.at - last.started.started_at > binding.max_observation_age {
        return violation(ADOPTED, said("the last reading is too old"));
    }
    // A machine that runs what was applied takes a new import base from where it is.
    let was = before(case, binding).and_then(|state| state.applied);
    let known = binding.drift.is_none()
        && was.is_some_and(|was| {
            ConfigDigest::from_bytes(was.digest) == new.applied.digest
                && shows(last, new.applied.digest)
                && new.applied.release == was.release
        });
    let imported = last.digest() == Some(new.applied.digest)
        && nodes.mean_the_same(new.applied.digest, import_base_digest);
    if !(known || imported) {
        return violation(ADOPTED, said("another configuration"));
    }
    if !matches!(last.identity_mismatch(&binding.identity), Ok(None)) {
        return violation(ADOPTED, said("another node"));
    }
    if last.started.assignment != binding.assignment {
        return violation(ADOPTED, said("another assignment"));
    }
    stands(case, new)
}

/// What the plan compared itself with is as it was.
fn stands(case: &Case<'_>, new: &NewAdoption) -> Verdict {
    let binding = &*new.binding;
    let said = |what: &str| format!("{}: {what}", binding.id);
    let state = before(case, binding);
    let applied = state.and_then(|state| state.applied);
    if applied.map(|applied| applied.baseline) != binding.baseline {
        return violation(ADOPTED, said("another baseline"));
    }
    if state.and_then(|state| state.desired) != binding.desired {
        return violation(ADOPTED, said("another release is Desired"));
    }
    let closed = case.changes.iter().find_map(|change| match change {
        Change::Drift(changed) => {
            let was_open = changed.before.as_ref();
            let was_open = was_open.is_some_and(|before| before.closed.is_none());
            let after = changed.after.as_ref().filter(|_| was_open)?;
            after.closed.map(|_| after.drift.revision)
        }
        _ => None,
    });
    match closed == binding.drift {
        true => Ok(()),
        false => violation(ADOPTED, said("another drift record")),
    }
}

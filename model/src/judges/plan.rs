//! What a plan is made of, and all by which judges tell its kinds apart.

use bronzeward_core::plan::{Binding, Terms};
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::time::Span;
use bronzeward_engine::ports::store::ApprovalRecord;
use bronzeward_engine::rows::MachineRow;
use bronzeward_words::OperationKind;
use bronzeward_words::id::RevisionId;
use bronzeward_words::talos::MachineType;

use super::case::{Case, SEEN};
use super::{Verdict, violation};
use crate::change::Change;
use crate::server::PLANS;

/// Whether it is complete once it is committed, and sends nothing. Any other plan's operation is
/// held to the promises of a request to a node. Judges say this themselves, and do not ask
/// `PlanKind::sends`.
pub(super) const fn only_records(kind: OperationKind) -> bool {
    match kind {
        OperationKind::Adopt => true,
        OperationKind::ApplyConfig
        | OperationKind::Publish
        | OperationKind::Ingest
        | OperationKind::Action => false,
    }
}

pub(super) fn sends(binding: &Binding) -> bool {
    !only_records(binding.terms.kind().into())
}

pub fn look(case: &Case<'_>) -> Verdict {
    for change in case.changes {
        match change {
            Change::Plan(changed) => {
                if let (None, Some(after)) = (&changed.before, &changed.after) {
                    planned(case, &after.binding)?;
                }
            }
            Change::Approval(changed) => {
                if let Some(after) = &changed.after {
                    approved(case, after)?;
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// The longest length of time that a plan may ask for.
const LONGEST: Span = Span::seconds(604_800);
const MADE: &str = "a plan is made of what is selected and known";

fn planned(case: &Case<'_>, binding: &Binding) -> Verdict {
    let said = |what: &str| format!("{}: {what}", binding.id);
    let tables = case.tables;
    let state = tables.machine.machine_states.get(SEEN, &binding.machine);
    let applied = state.and_then(|state| state.applied);
    let key = (binding.release, binding.machine);
    let Some(of) = case.tables.release.release_machines.get(SEEN, &key) else {
        return violation(MADE, said("the release does not cover the machine"));
    };
    let assigned = of.new.assignment.and_then(|(_, revision)| revision);
    let mut heads = tables.head.heads.values(SEEN);
    let machine = binding.machine.to_string();
    let head = heads.find(|head| head.row.subject == machine);
    let current = head.and_then(|head| match head.row.revision {
        Some(RevisionId::Assignment(id)) => Some(id),
        _ => None,
    });
    if assigned != current {
        return violation(MADE, said("compiled from another assignment"));
    }
    let machine = tables.machine.machines.get(SEEN, &binding.machine);
    let unaccounted = |machine: &MachineRow| machine.scope == ScopeState::PreRestoreUnaccounted;
    if machine.is_none_or(unaccounted) {
        return violation(MADE, said("lost attempts may still land"));
    }
    if binding.expires_at - binding.created_at > LONGEST {
        return violation(MADE, said("a length beyond its bounds"));
    }
    match binding.terms {
        Terms::Adopt(_) => {
            let releases = &case.tables.release.release_machines;
            let base = applied.and_then(|applied| {
                let of = releases.get(SEEN, &(applied.release, binding.machine))?;
                Some(of.new.import_base)
            });
            if binding.drift.is_none() && base == Some(of.new.import_base) {
                return violation(MADE, said("adopts what is known"));
            }
        }
        Terms::ApplyConfig(deadlines) => {
            if state.and_then(|state| state.desired) != Some(binding.release) {
                return violation(MADE, said("another release is Desired"));
            }
            if applied.is_none() {
                return violation(MADE, said("nothing to compare the node with"));
            }
            if of.new.machine_type != MachineType::Worker && !binding.delivery.control_plane {
                return violation(MADE, said("a control plane is taken for a worker"));
            }
            let most = Span::seconds(PLANS.max_transport);
            if deadlines.transport > most || deadlines.transport > deadlines.verification {
                return violation(MADE, said("a deadline beyond its bounds"));
            }
        }
    }
    Ok(())
}

fn approved(case: &Case<'_>, record: &ApprovalRecord) -> Verdict {
    let approval = &record.approval;
    let all = case.tables.plan.approvals.values(SEEN);
    let same = all
        .filter(|one| one.approval.plan == approval.plan && one.approval.epoch == approval.epoch);
    if same.count() > 1 {
        return violation(
            "one approval per plan and epoch",
            format!("{}", approval.id),
        );
    }
    let binding = case.binding(approval.plan);
    if binding.is_none_or(|binding| approval.at >= binding.expires_at) {
        return violation(
            "an expired plan is not approved",
            format!("{}", approval.id),
        );
    }
    Ok(())
}

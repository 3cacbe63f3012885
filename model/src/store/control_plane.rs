//! Control planes: which machines they are, and their plans.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::plan::Binding;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::ControlPlaneReads;
use bronzeward_engine::rows::MachineStateRow;
use bronzeward_words::id::{ClusterId, MachineId, PlanId, ReleaseId};
use bronzeward_words::talos::MachineType;

use crate::pg::session::Session;
use crate::pg::{Eye, Tables};
use crate::store::kept::Out;

/// The state of a machine that is not written off.
fn in_service(tables: &Tables, eye: Eye, machine: MachineId) -> Option<&MachineStateRow> {
    let row = tables.machine.machines.get(eye, &machine)?;
    let state = tables.machine.machine_states.get(eye, &machine);
    state.filter(|_| row.scope != ScopeState::Retired)
}

fn is_control_plane(tables: &Tables, eye: Eye, machine: MachineId) -> bool {
    let state = in_service(tables, eye, machine).into_iter();
    let releases = state.flat_map(|state| [state.desired, state.applied.map(|it| it.release)]);
    releases
        .filter_map(|release| {
            tables
                .release
                .release_machines
                .get(eye, &(release?, machine))
        })
        .any(|of| of.new.machine_type == MachineType::ControlPlane)
}

fn can_be_carried_out(tables: &Tables, eye: Eye, bound: &Binding) -> bool {
    let plan = tables.plan.plan_states.get(eye, &bound.id);
    let (Some(plan), Some(machine)) = (plan, in_service(tables, eye, bound.machine)) else {
        return false;
    };
    let revoked = plan.approval.and_then(|id| {
        let approver = tables.plan.approvals.get(eye, &id)?.approval.approver;
        tables
            .principal
            .principals
            .get(eye, &approver.principal)?
            .revoked_at
    });
    matches!(plan.state.as_str(), "proposed" | "approved")
        && revoked.is_none()
        && machine.desired == bound.desired
        && machine.applied.map(|applied| applied.baseline) == bound.baseline
}

impl ControlPlaneReads for Session {
    async fn control_planes(&mut self, of: ClusterId) -> Out<BTreeSet<MachineId>> {
        self.query("read control planes", |tables, eye| {
            let machines = tables.machine.machines.values(eye);
            machines
                .filter(|row| row.cluster == of && is_control_plane(tables, eye, row.id))
                .map(|row| row.id)
                .collect()
        })
        .await
    }

    async fn control_plane_plans(&mut self, at: DbTime) -> Out<BTreeMap<ReleaseId, PlanId>> {
        self.query("read plans of control planes", |tables, eye| {
            let all = tables.plan.plans.values(eye).map(|plan| &plan.binding);
            let mut plans: Vec<_> = all
                .filter(|bound| bound.delivery.control_plane && bound.expires_at > at)
                .filter(|bound| can_be_carried_out(tables, eye, bound))
                .collect();
            // Of a release's plans the last one stays.
            plans.sort_by_key(|bound| Reverse((bound.created_at, bound.id)));
            plans
                .iter()
                .map(|bound| (bound.release, bound.id))
                .collect()
        })
        .await
    }
}

//! Reads what plans and machines wait for, a page of them at a time.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::operation::OperationState;
use bronzeward_core::operation::control_plane::{ControlPlane, Objection, objections};
use bronzeward_core::plan::AnyPlan;
use bronzeward_core::plan::waiting::{Holder, MachineFacts, PlanFacts, Waiting};
use bronzeward_core::recovery::Installation;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{MachineId, PlanId};
use bronzeward_words::rules::Enforced;

use crate::operation::control_plane;
use crate::ports::store::{EntryInto, PlanRow, Standing, StoreError, StoreReads, Unended};
use crate::rows::{MachineRow, OperationRow};

/// What is the same for every machine.
struct Scene {
    installation: Installation,
    /// When the present epoch was entered.
    entered: Option<DbTime>,
    open: Vec<OperationRow>,
}

impl Scene {
    async fn read<S: StoreReads>(snapshot: &mut S) -> Result<Self, StoreError> {
        let installation = snapshot.installation().await?;
        let entry = snapshot.read(EntryInto(installation.epoch)).await?;
        Ok(Self {
            installation,
            entered: entry.map(|entry| entry.decided.at),
            open: snapshot.find(&Unended::Holding).await?,
        })
    }

    fn holder(&self, holds: impl Fn(&OperationRow) -> bool) -> Option<Holder> {
        let found = self.open.iter().find(|row| holds(row))?;
        Some(Holder {
            operation: found.id,
            since: found.created_at,
            unresolved: found.state == OperationState::Unresolved.as_str(),
            staged: found.state == OperationState::Staged.as_str(),
        })
    }

    fn of(&self, row: &MachineRow, standing: &Standing) -> MachineFacts {
        let epoch = self.installation.epoch;
        let released = match row.scope {
            ScopeState::Released { epoch: of } => of == epoch,
            ScopeState::Retired => true,
            _ => false,
        };
        let recovering = self.installation.recovery_mode && !released;
        let entered = self.entered.unwrap_or(row.created_at);
        MachineFacts {
            recovery: recovering.then_some((epoch, entered)),
            holder: self.holder(|operation| operation.machine == Some(row.id)),
            freeze: standing
                .freeze
                .as_ref()
                .map(|freeze| (freeze.act, freeze.at)),
            drift: standing
                .drift
                .map(|drift| (drift.opened, drift.observation, drift.at)),
            unseen: standing.unseen,
            sighted: standing
                .sightings
                .waiting(&super::identity(row))
                .filter(|_| row.scope != ScopeState::Retired),
        }
    }
}

/// Which of these machines wait, and for what.
pub async fn machines<S: StoreReads>(
    snapshot: &mut S,
    rows: &[MachineRow],
    standings: &BTreeMap<MachineId, Standing>,
) -> Result<BTreeMap<MachineId, Waiting>, StoreError> {
    let scene = Scene::read(snapshot).await?;
    let none = Standing::default();
    let waits = rows.iter().filter_map(|row| {
        let standing = standings.get(&row.id).unwrap_or(&none);
        Some((row.id, scene.of(row, standing).waiting()?))
    });
    Ok(waits.collect())
}

/// Which of these plans, as they read now, wait, and for what.
pub async fn plans<S: StoreReads>(
    snapshot: &mut S,
    rows: &[PlanRow],
) -> Result<BTreeMap<PlanId, Waiting>, StoreError> {
    let live = |row: &&PlanRow| matches!(row.plan, AnyPlan::Proposed(_) | AnyPlan::Approved(_));
    let live: Vec<&AnyPlan> = rows.iter().filter(live).map(|row| &row.plan).collect();
    if live.is_empty() {
        return Ok(BTreeMap::new());
    }
    let scene = Scene::read(snapshot).await?;
    let machines: BTreeSet<_> = live.iter().map(|plan| plan.binding().machine).collect();
    let machines: Vec<_> = machines.into_iter().collect();
    let standings = snapshot.standings(&machines).await?;
    let machines = snapshot.find(&machines).await?;
    let machines: BTreeMap<_, _> = machines.iter().map(|row| (row.id, row)).collect();
    let sent = live.iter().map(|plan| plan.binding());
    let sent = sent.filter(|bound| bound.terms.kind().sends());
    let releases: BTreeSet<_> = sent.map(|bound| bound.release).collect();
    let (mut failures, mut first) = (BTreeMap::new(), BTreeMap::new());
    if !releases.is_empty() {
        failures = snapshot.earlier_failures(&releases).await?;
        let at = snapshot.clock().await?;
        first = snapshot.control_plane_plans(at).await?;
    }
    let mut planes = BTreeMap::new();
    let mut published = BTreeMap::new();
    let mut waits = BTreeMap::new();
    let none = Standing::default();
    for plan in live {
        let bound = plan.binding();
        let Some(machine) = machines.get(&bound.machine) else {
            continue;
        };
        let newer = machine.state.desired;
        let newer = newer.filter(|desired| bound.desired != Some(*desired));
        if let Some(release) = newer
            && !published.contains_key(&release)
        {
            let row = snapshot.read(release).await?;
            published.insert(release, row.map(|row| row.at));
        }
        if bound.delivery.control_plane && !planes.contains_key(&bound.cluster) {
            let recorded = control_plane::recorded(snapshot, bound).await?;
            planes.insert(bound.cluster, recorded);
        }
        let standing = standings.get(&machine.id).unwrap_or(&none);
        let facts = PlanFacts {
            epoch: scene.installation.epoch,
            entered: scene.entered,
            newer: newer.and_then(|of| Some((of, (*published.get(&of)?)?))),
            machine: scene.of(machine, standing),
            cluster: scene.holder(|operation| operation.cluster == bound.cluster),
            failure: failures.get(&bound.release).copied(),
            control_plane_plan: first.get(&bound.release).copied(),
            objection: planes
                .get(&bound.cluster)
                .and_then(|all| objection(plan, all)),
        };
        if let Some(waiting) = facts.waiting(plan) {
            waits.insert(bound.id, waiting);
        }
    }
    Ok(waits)
}

/// What the control planes hold against a plan, once each was read since its approval.
fn objection(plan: &AnyPlan, all: &[ControlPlane]) -> Option<Objection> {
    let approved = plan.approval()?.at;
    let began = |one: &ControlPlane| Some(one.reading.as_ref()?.started.started_at);
    if all.iter().any(|one| began(one) < Some(approved)) {
        return None;
    }
    objections(&Enforced, plan.binding(), all, approved).pop_first()
}

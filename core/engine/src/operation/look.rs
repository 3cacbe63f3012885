//! What a pass finds to do: approved plans that may gather evidence, operations that this
//! process owns, may take over, or observes, and machines due to be read for drift.
//!
//! Everything here is read from one snapshot and may be stale; whatever a task then does is
//! decided again under locks.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::operation::OperationState;
use bronzeward_core::operation::preflight::{Current, Facts, Stage, Standing, may_gather};
use bronzeward_core::plan::{AnyPlan, Approved, Binding, Plan};
use bronzeward_core::principal::Controller as By;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::recovery::{Installation, StartMode};
use bronzeward_core::time::{DbTime, Span};
use bronzeward_words::id::{EpochId, MachineId};
use bronzeward_words::rules::{Rule, Rules};

use super::{Controller, Stop};
use crate::machine::sighting::installed_again;
use crate::operation::scene::Owned;
use crate::plan::{applied, scope};
use crate::ports::store::{
    AllScopes, ApprovedAt, AssignmentOf, DriftOf, PlanRow, Snapshot, Store, StoreError, Unended,
};
use crate::rows::OperationRow;
use crate::world::World;

/// What one machine needs of this process.
pub(crate) enum Errand {
    Plan(Box<Plan<Approved>>),
    /// This process owns it and works on it.
    Carry(Box<Owned>),
    /// Its owner's lease has lapsed.
    TakeOver(Box<OperationRow>),
    /// This process owns it and nothing is due: the lease is extended.
    Keep(Box<Owned>),
    /// It is unresolved and not this process's to work on: the machine is observed.
    Observe(Box<OperationRow>),
    /// Nothing is under way, and it is due to be read for drift.
    Drift,
    /// What was sent to the machine before a restore is unaccounted: it is observed.
    Settle,
}

impl Errand {
    pub(crate) const fn name(&self) -> &'static str {
        match self {
            Self::Plan(_) => "plan",
            Self::Carry(_) => "carry",
            Self::TakeOver(_) => "take-over",
            Self::Keep(_) => "keep",
            Self::Observe(_) => "observe",
            Self::Drift => "drift",
            Self::Settle => "settle",
        }
    }
}

/// A pass's snapshot.
pub(crate) struct Seen {
    pub now: DbTime,
    epoch: EpochId,
    operations: Vec<OperationRow>,
    /// The machines whose scope is pre-restore unaccounted.
    unaccounted: Vec<MachineId>,
    plans: Vec<Plan<Approved>>,
    unread: Vec<MachineId>,
}

impl<W: World> Controller<W> {
    pub(crate) async fn look(&self) -> Result<Seen, Stop> {
        let store = self.parts.db.store();
        let mut snapshot = store.snapshot().await.map_err(unread)?;
        let read = self.read(&mut snapshot).await;
        snapshot.close().await;
        let seen = read.map_err(unread)?;
        match self.parts.db.admits(seen.epoch) {
            true => Ok(seen),
            false => Err(Stop::Superseded),
        }
    }

    async fn read<S: Snapshot>(&self, snapshot: &mut S) -> Result<Seen, StoreError> {
        let now = snapshot.clock().await?;
        let installation = snapshot.installation().await?;
        let scopes = snapshot.find(&AllScopes).await?;
        let unaccounted = |scope: &(_, _)| scope.1 == ScopeState::PreRestoreUnaccounted;
        let mut plans = Vec::new();
        let approved = snapshot.find(&ApprovedAt(now)).await?;
        let releases: BTreeSet<_> = approved
            .iter()
            .map(|row| row.plan.binding().release)
            .collect();
        let failures = match releases.is_empty() {
            true => BTreeMap::new(),
            false => snapshot.earlier_failures(&releases).await?,
        };
        let first = match releases.is_empty() {
            true => BTreeMap::new(),
            false => snapshot.control_plane_plans(now).await?,
        };
        let holders = snapshot.find(&Unended::Holding).await?.into_iter();
        let (operations, runs): (Vec<_>, Vec<_>) = holders.partition(|row| row.plan.is_some());
        let rules = self.parts.db.rules();
        for row in approved {
            let bound = row.plan.binding();
            if operations.iter().any(|holder| waits_unread(bound, holder))
                || runs.iter().any(|run| waits_for_run(&rules, bound, run))
            {
                continue;
            }
            let stage = Stage::Commitment {
                existing: None,
                scope_holder: None,
                rollout_holder: None,
                earlier_failure: failures.get(&bound.release).copied(),
                control_plane_plan: first.get(&bound.release).copied(),
            };
            if let Some(plan) = self.due(snapshot, row, stage, installation, now).await? {
                plans.push(plan);
            }
        }
        Ok(Seen {
            now,
            epoch: installation.epoch,
            operations,
            unread: self.unread_for_drift(snapshot, now).await?,
            unaccounted: scopes
                .into_iter()
                .filter(unaccounted)
                .map(|(machine, _)| machine)
                .collect(),
            plans,
        })
    }

    /// A plan that reads as approved in the current epoch. One that applies must also have its
    /// authority and an open gate, and wait for no earlier failure, before an artifact or a
    /// credential is read for it.
    async fn due<S: Snapshot>(
        &self,
        snapshot: &mut S,
        row: PlanRow,
        stage: Stage<'static>,
        installation: Installation,
        now: DbTime,
    ) -> Result<Option<Plan<Approved>>, StoreError> {
        let revoked = row.approver_revoked_at;
        let AnyPlan::Approved(plan) = row.plan.read_at(now, revoked).plan else {
            return Ok(None);
        };
        let binding = plan.binding();
        let of_epoch = plan.authorised_in(installation.epoch);
        if !binding.terms.kind().sends() || !of_epoch {
            return Ok(of_epoch.then_some(plan));
        }
        let Some(machine) = snapshot.read(binding.machine).await? else {
            return Ok(None);
        };
        let drift = snapshot.read(DriftOf(machine.id)).await?;
        let scope = scope(&machine, drift.map(|drift| drift.revision));
        let process = self.parts.db.process();
        let any = AnyPlan::Approved(plan.clone());
        let facts = Facts {
            binding,
            now,
            epoch: installation.epoch,
            recovery_mode: installation.recovery_mode,
            process: process.epoch,
            controller: &By::unowned(process.owner.clone(), process.epoch),
            standing: Standing {
                plan: &any,
                // A plan whose approval is revoked does not read as approved.
                approval_revoked: false,
                approver_revoked: revoked.is_some(),
            },
            current: Current {
                assignment: snapshot.read(AssignmentOf(machine.id)).await?,
                desired: machine.state.desired,
                installed_again: installed_again(snapshot, &machine).await?,
                baseline: applied(&machine).map(|applied| applied.baseline),
            },
            evidence: None,
            scope: &scope,
            control_planes: &[],
            stage,
        };
        Ok(may_gather(&self.parts.db.rules(), &facts).then_some(plan))
    }

    /// Each machine's errand; an operation of its own comes before a plan for it.
    pub(crate) fn errands(&self, seen: Seen) -> BTreeMap<MachineId, Errand> {
        let mut errands = BTreeMap::new();
        let open: Vec<_> = seen.operations.iter().map(|row| row.id).collect();
        let mut memory = self.memory();
        memory
            .looked
            .retain(|operation, _| open.contains(operation));
        for row in seen.operations {
            let due = self.between_readings(&row, seen.now);
            let due = memory
                .looked
                .get(&row.id)
                .is_none_or(|at| seen.now >= *at + due);
            let machine = row.machine;
            if let (Some(machine), Some(errand)) = (machine, self.errand(row, due, seen.now)) {
                if matches!(errand, Errand::Carry(_) | Errand::Observe(_))
                    && let Some(operation) = errand.operation()
                {
                    memory.looked.insert(operation, seen.now);
                }
                errands.insert(machine, errand);
            }
        }
        let due = Span::from(self.settings.recovery_interval);
        let unaccounted = &seen.unaccounted;
        memory
            .settled
            .retain(|machine, _| unaccounted.contains(machine));
        for machine in &seen.unaccounted {
            let at = memory.settled.get(machine);
            if at.is_none_or(|at| seen.now >= *at + due) && !errands.contains_key(machine) {
                memory.settled.insert(*machine, seen.now);
                errands.insert(*machine, Errand::Settle);
            }
        }
        // Under the recovery-start flag nothing is carried out.
        if !self.executes() {
            return errands;
        }
        let tried = |plan: &Plan<Approved>| (plan.binding().id, plan.state().approval.id);
        let standing: Vec<_> = seen.plans.iter().map(tried).collect();
        memory.pauses.retain(|tried, _| standing.contains(tried));
        for plan in seen.plans {
            let pause = memory.pauses.get(&tried(&plan));
            if pause.is_some_and(|pause| seen.now < pause.until) {
                continue;
            }
            let machine = plan.binding().machine;
            errands
                .entry(machine)
                .or_insert_with(|| Errand::Plan(Box::new(plan)));
        }
        for machine in seen.unread {
            errands.entry(machine).or_insert(Errand::Drift);
        }
        errands
    }

    /// A reboot may be days away, and each reading adds to the timeline: a staged operation is read
    /// more seldom as it gets older, until its machine is read as often as any other.
    fn between_readings(&self, row: &OperationRow, now: DbTime) -> Span {
        let shortest = Span::from(self.settings.recovery_interval);
        if row.state != OperationState::Staged.as_str() {
            return shortest;
        }
        let tenth = Span::micros((now - row.created_at).as_micros() / 10);
        tenth
            .min(Span::from(self.settings.drift_interval))
            .max(shortest)
    }

    /// Whether this process works on operations and plans at all.
    pub(crate) fn executes(&self) -> bool {
        self.parts.db.start_mode() == StartMode::Normal
    }

    fn errand(&self, row: OperationRow, due: bool, now: DbTime) -> Option<Errand> {
        let state = OperationState::parse(&row.state)?;
        let unresolved = state == OperationState::Unresolved;
        row.fence.as_ref()?;
        if !self.executes() {
            return (unresolved && due).then(|| Errand::Observe(Box::new(row)));
        }
        if row.lease_until.is_none_or(|until| until <= now) {
            return Some(Errand::TakeOver(Box::new(row)));
        }
        let Some(owned) = self.owned(&row).map(Box::new) else {
            return (unresolved && due).then(|| Errand::Observe(Box::new(row)));
        };
        match state {
            OperationState::Committed | OperationState::Verifying => Some(Errand::Carry(owned)),
            OperationState::Staged | OperationState::Unresolved if due => {
                Some(Errand::Carry(owned))
            }
            OperationState::Staged | OperationState::Unresolved => Some(Errand::Keep(owned)),
            // Its answer could not be recorded: it stays so until its lease has lapsed.
            OperationState::Sending => None,
            OperationState::Completed
            | OperationState::Rejected
            | OperationState::Failed
            | OperationState::Cancelled => None,
        }
    }
}

impl Errand {
    fn operation(&self) -> Option<bronzeward_words::id::OperationId> {
        match self {
            Self::Plan(_) | Self::Drift | Self::Settle => None,
            Self::Carry(owned) | Self::Keep(owned) => Some(owned.operation),
            Self::TakeOver(row) | Self::Observe(row) => Some(row.id),
        }
    }
}

/// Whether a plan waits for the holder of its cluster's slot without a node being read for it:
/// the wait is long, or every control plane would be read while one of them changes.
fn waits_unread(bound: &Binding, holder: &OperationRow) -> bool {
    let long = holder.state == OperationState::Staged.as_str();
    let sends = bound.deadlines().is_some();
    sends && holder.cluster == bound.cluster && (long || bound.delivery.control_plane)
}

/// Whether a plan's commitment would be refused for a run. That may last for hours, so no node is
/// read for the plan meanwhile.
fn waits_for_run(rules: &impl Rules, bound: &Binding, run: &OperationRow) -> bool {
    let slot_taken = bound.terms.kind().sends() && run.cluster == bound.cluster;
    !rules.holds(Rule::ScopeFree, run.machine != Some(bound.machine))
        || !rules.holds(Rule::RolloutFree, !slot_taken)
}

const fn unread(_: StoreError) -> Stop {
    Stop::Later("what there is to do could not be read")
}

//! What a transaction on a plan's operation locks and reads before it decides.
//!
//! What is decided on it is in core's `operation/preflight` and `operation/classify.rs`.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::fence::{Fence, Generation};
use bronzeward_core::head::AssignmentAt;
use bronzeward_core::node_observation::{AccessVersion, Observation};
use bronzeward_core::operation::control_plane::ControlPlane;
use bronzeward_core::operation::preflight;
use bronzeward_core::operation::preflight::{
    Current, Facts, NotAdmitted, SafeToRetryEntry, Stage, Standing, UseTimeCheck,
};
use bronzeward_core::operation::{Common, Operation, OperationState};
use bronzeward_core::plan::Binding;
use bronzeward_core::plan::delivery::Delivery;
use bronzeward_core::principal::{By, Controller};
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::Installation;
use bronzeward_core::recovery::scope::Scope;
use bronzeward_core::time::DbTime;
use bronzeward_words::OperationKind;
use bronzeward_words::id::HeadId;
use bronzeward_words::id::{ClusterId, MachineId, OperationId, PlanId};
use bronzeward_words::rules::{Rule, Rules};

use crate::machine::sighting::installed_again;
use crate::plan::{applied, assignment_at, scope};
use crate::ports::store::{
    AssignmentOf, AttemptsOf, Condition, DriftOf, Guard, LockMode, MachineOfPlan, Marks, PlanRow,
    Read, StoreError, StoreReads, StoreTx,
};
use crate::rows::{ApprovalRow, MachineRow, OperationRow, PrincipalRow};
use crate::timeline::Log;
use crate::tx::level::{InstallationState, Machines, Start};
use crate::tx::{Abort, OpenTx, Refusal, Tx, lock_by};
use crate::world::{Db, RawTx, World};

/// An operation as its owner works on it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Owned {
    pub operation: OperationId,
    pub plan: PlanId,
    pub machine: MachineId,
    pub cluster: ClusterId,
    pub fence: Fence,
}

/// Evidence as it was gathered for one plan: what was recorded, and the version of the
/// access that a request would be sent with.
#[derive(Clone, Debug)]
pub struct Evidence {
    pub observation: Observation,
    pub check: UseTimeCheck,
    /// None where the access could not be read: then nothing is admitted on it.
    pub access: Option<AccessVersion>,
}

/// Why a transaction of dispatch left everything as it was.
#[derive(Debug)]
pub enum Refused {
    /// The plan, its machine or its operation is not there, or not in a state for this.
    Gone,
    /// The operation is another owner's, or its state moved.
    NotOwner,
    /// A recovery entry has replaced this process's epoch.
    Superseded,
    /// Checks failed; [`record_not_admitted`] records which.
    NotAdmitted(NotAdmitted),
}

impl Refusal for Refused {}

/// What the checks and the classification look at, read under its locks.
pub(crate) struct Scene<T> {
    pub(crate) open: OpenTx<T>,
    pub(crate) now: DbTime,
    pub(crate) installation: Installation,
    pub(crate) machine: MachineRow,
    pub(crate) row: PlanRow,
    pub(crate) approval_revoked: bool,
    pub(crate) approver_revoked: bool,
    pub(crate) assignment: Option<AssignmentAt>,
    pub(crate) scope: Scope,
    installed_again: bool,
    pub(crate) held: Option<(Operation, Marks)>,
}

impl<T> Scene<T> {
    pub(crate) fn binding(&self) -> &Binding {
        self.row.plan.binding()
    }

    pub(crate) fn standing(&self) -> Standing<'_> {
        Standing {
            plan: &self.row.plan,
            approval_revoked: self.approval_revoked,
            approver_revoked: self.approver_revoked,
        }
    }

    fn current(&self) -> Current {
        Current {
            assignment: self.assignment,
            desired: self.machine.state.desired,
            installed_again: self.installed_again,
            baseline: applied(&self.machine).map(|applied| applied.baseline),
        }
    }
}

/// What a scene locks last.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Last {
    /// The cluster's rollout, which only commitments take.
    Rollout,
    Operation(OperationId),
    /// Nothing: an adoption is made in one transaction and holds no slot.
    PlanState,
}

/// Takes the locks of a commitment or an attempt in their order and reads what they hold still.
pub(crate) async fn scene<W: World>(
    db: &Db<W>,
    tx: Tx<RawTx<W>, Start>,
    plan: PlanId,
    last: Last,
) -> Result<Scene<RawTx<W>>, Abort<Refused>> {
    let rules = db.rules();
    let (mut tx, installation) = tx.lock_installation(LockMode::Share).await?;
    let machine = tx
        .peek()
        .read(MachineOfPlan(plan))
        .await?
        .ok_or(Refused::Gone)?;
    let (mut tx, machine) = tx.hold_machine(&rules, machine).await?;
    let machine = machine.ok_or(Refused::Gone)?;
    // A plan's state, and the approval it rests on, move only under its machine's lock.
    let row = tx.peek().read(plan).await?.ok_or(Refused::Gone)?;
    let head = tx
        .peek()
        .read(AssignmentOf(machine.id))
        .await?
        .map(|at| HeadId::Assignment(at.head));
    let mode = lock_by(&rules, Rule::AssignmentHeadShared, LockMode::Share);
    let heads: BTreeMap<_, _> = head.map(|head| (head, mode)).into_iter().collect();
    let (tx, heads) = tx.lock_heads(&heads).await?;
    let approval = row.plan.approval().cloned();
    let mode = lock_by(&rules, Rule::ApproverShared, LockMode::Share);
    let principals: BTreeMap<_, _> = approval
        .iter()
        .map(|approval| (approval.approver.principal, mode))
        .collect();
    let (tx, approvers) = tx.lock_principals(&principals).await?;
    let mode = lock_by(&rules, Rule::ApprovalShared, LockMode::Share);
    let approvals: BTreeSet<_> = approval.iter().map(|approval| approval.id).collect();
    let (tx, approvals) = tx.lock_approvals(&approvals, mode).await?;
    let mode = lock_by(&rules, Rule::PlanStateLock, LockMode::Update);
    let (tx, _) = tx.lock_plan_states(&BTreeSet::from([plan]), mode).await?;
    let (mut open, now, held) = match last {
        Last::Rollout if lock_by(&rules, Rule::RolloutLock, LockMode::Update).is_some() => {
            let tx = tx.lock_rollout(machine.cluster).await?;
            let (open, now) = tx.open_at().await?;
            (open, now, None)
        }
        Last::Rollout | Last::PlanState => {
            let (open, now) = tx.open_at().await?;
            (open, now, None)
        }
        Last::Operation(operation) => {
            let (open, now, held) = held(tx, operation).await?;
            (open, now, Some(held.ok_or(Refused::Gone)?))
        }
    };
    let drift = open.rows().read(DriftOf(machine.id)).await?;
    let machine = machine.into_row();
    let installed_again = installed_again(open.rows(), &machine).await?;
    Ok(Scene {
        installed_again,
        now,
        installation: installation.into_row(),
        approval_revoked: revoked(&approvals, |row: &ApprovalRow| row.revoked),
        approver_revoked: revoked(&approvers, |row: &PrincipalRow| {
            row.principal.revoked_at.is_some()
        }),
        assignment: heads
            .first()
            .and_then(|head| assignment_at(head))
            .map(|(at, _)| at),
        scope: scope(&machine, drift.map(|drift| drift.revision)),
        machine,
        row,
        held,
        open,
    })
}

fn revoked<R>(rows: &[crate::tx::Held<R>], is: impl Fn(&R) -> bool) -> bool {
    rows.iter().any(|row| is(row))
}

/// The machine that a plan's operation is on, held for a person's act on that operation.
pub(crate) async fn hold_machine_of<R: Rules, T: StoreTx>(
    rules: &R,
    mut tx: Tx<T, InstallationState>,
    operation: OperationId,
) -> Result<(Tx<T, Machines>, MachineRow), Abort<Problem>> {
    let row = tx.peek().read(operation).await?;
    if row
        .as_ref()
        .is_some_and(|row| row.kind == OperationKind::Action)
    {
        let words = "The operation is the run of a decision: no server carries it out, and only a \
                     verification read ends it.";
        return Err(Problem::conflict(words)
            .naming("operation", operation)
            .into());
    }
    let machine = row.and_then(|row| row.machine.filter(|_| row.plan.is_some()));
    let machine = machine.ok_or_else(no_operation)?;
    let (tx, machine) = tx.hold_machine(rules, machine).await?;
    Ok((tx, machine.ok_or_else(no_operation)?.into_row()))
}

pub(crate) fn no_operation() -> Problem {
    Problem::not_found("No such operation.")
}

/// The operation FOR UPDATE, with everything of it and its place in the timeline, and the
/// time after that lock.
pub(crate) async fn held<T: StoreTx, L: crate::tx::level::Before<crate::tx::level::Operations>>(
    tx: Tx<T, L>,
    operation: OperationId,
) -> Result<(OpenTx<T>, DbTime, Option<(Operation, Marks)>), StoreError> {
    let operations = BTreeSet::from([operation]);
    let (tx, rows) = tx.lock_operations(&operations, LockMode::Update).await?;
    let (mut open, now) = tx.open_at().await?;
    let Some(row) = rows.into_iter().next() else {
        return Ok((open, now, None));
    };
    let operation = whole(open.rows(), &row).await?;
    Ok((open, now, operation))
}

/// An operation of a plan as its row and its attempts have it; none for a job.
pub(crate) async fn whole<T: StoreReads>(
    rows: &mut T,
    row: &OperationRow,
) -> Result<Option<(Operation, Marks)>, StoreError> {
    let (Some(plan), Some(machine), Some(fence)) = (row.plan, row.machine, row.fence.clone())
    else {
        return Ok(None);
    };
    let Some(state) = OperationState::parse(&row.state) else {
        return Ok(None);
    };
    let marks = rows.operation_marks(row.id).await?;
    let common = Common {
        id: row.id,
        kind: row.kind,
        plan,
        machine,
        cluster: row.cluster,
        fence,
        // An adoption's operation never had one; a terminal one is no lease's.
        lease_until: row.lease_until.unwrap_or(row.created_at),
        attempts: rows.find(&AttemptsOf(row.id)).await?,
        since: marks.since,
        created_at: row.created_at,
    };
    let classified = row
        .classified
        .map(|(revision, generation)| SafeToRetryEntry {
            revision,
            generation: Generation(generation),
        });
    let operation = Operation::from_row(common, state, classified);
    Ok(Some((operation, marks)))
}

/// The reading that an operation's last request was sent on, where its delivery compares with it.
pub(crate) async fn reading_before<T: StoreReads>(
    rows: &mut T,
    binding: &Binding,
    operation: &Common,
) -> Result<Option<Observation>, StoreError> {
    match operation.attempts.last() {
        Some(last) if binding.delivery != Delivery::default() => rows.read(last.evidence).await,
        Some(_) | None => Ok(None),
    }
}

/// An owner's own move under `rule`: the fence's terms and the state it leaves.
pub(crate) fn own_move<R: Rules>(
    rules: &R,
    rule: Rule,
    token: &Fence,
    current: bronzeward_words::id::EpochId,
    from: OperationState,
) -> Guard {
    let guard = Guard::new().and(Condition::StateIn(vec![from.as_str()]));
    if let Some(token) = rules.when(rule, token) {
        guard.fenced(rules, token, current)
    } else {
        guard
    }
}

impl<'a, T: StoreTx> Log<'a, T> {
    /// What the owner of a plan's operation appends to its machine's timeline.
    pub(crate) fn owned(
        rows: &'a mut T,
        owned: &Owned,
        epoch: bronzeward_words::id::EpochId,
        at: DbTime,
    ) -> Self {
        Self {
            rows,
            machine: owned.machine,
            plan: Some(owned.plan),
            by: By::Controller(Controller::owning(&owned.fence)),
            epoch,
            at,
        }
    }
}

/// What the checks look at for this process, on this evidence.
pub(crate) fn facts<'a, W: World, T>(
    db: &Db<W>,
    scene: &'a Scene<T>,
    controller: &'a Controller,
    evidence: &'a Evidence,
    recorded: &'a [Observation],
    control_planes: &'a [ControlPlane],
    stage: Stage<'a>,
) -> Facts<'a> {
    Facts {
        binding: scene.row.plan.binding(),
        now: scene.now,
        epoch: scene.installation.epoch,
        recovery_mode: scene.installation.recovery_mode,
        process: db.process().epoch,
        controller,
        standing: scene.standing(),
        current: scene.current(),
        evidence: evidence
            .access
            .as_ref()
            .map(|access_used| preflight::Evidence {
                observation: &evidence.observation,
                check: &evidence.check,
                access_used,
                recorded,
            }),
        scope: &scene.scope,
        control_planes,
        stage,
    }
}

/// The controller of this process, for an entry about no operation of its own.
pub(crate) fn unowned<W: World>(db: &Db<W>) -> Controller {
    let process = db.process();
    Controller::unowned(process.owner.clone(), process.epoch)
}

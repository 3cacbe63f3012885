//! The adoption record: an adopt plan's commitment, which sends nothing.
//!
//! What must hold is in core's `plan/adopt.rs`. A refusal rolls back and is then recorded by a
//! transaction of its own, which any process may write.

use std::collections::BTreeMap;

use bronzeward_core::drift::Resolution;
use bronzeward_core::fence::{Fence, Generation};
use bronzeward_core::node_observation::Observation;
use bronzeward_core::operation::OperationState;
use bronzeward_core::operation::preflight::NotAdmitted;
use bronzeward_core::plan::adopt::{Adopted, Facts, adopt};
use bronzeward_core::plan::{Adopt, Terms};
use bronzeward_core::plan::{AnyPlan, Plan, RevokedBy};
use bronzeward_core::principal::{By, Controller};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::Data;
use bronzeward_machineconfig::text::path::ShownPath;
use bronzeward_words::Purpose;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{ImportBaseRevisionId, MachineId, ObservationId, OperationId, PlanId};
use bronzeward_words::rules::{Rule, Rules};

use crate::drift;
use crate::operation::scene::{Last, scene};
use crate::plan::applied;
use crate::ports::Alert;
use crate::ports::store::{
    Condition, EntryRow, Find, Guard, LastObservation, LastRefusal, LockMode, NewAdoption,
    ObservedAfter, OperationOf, PlanChange, PlanRow, Read, Save, StoreError, StoreReads, StoreTx,
    Written,
};
use crate::rows::MachineRow;
use crate::timeline::Log;
use crate::tx::level::Start;
use crate::tx::{Abort, Committed, Ended, Failure, Kind, Refusal, Tx, transact};
use crate::world::{Db, RawTx, World};

/// What an adoption left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AdoptionRecorded {
    pub machine: MachineId,
    pub operation: OperationId,
    /// The machine now waits for an apply plan of the same release.
    pub pending_convergence: bool,
}

/// Why nothing was adopted.
#[derive(Debug)]
pub enum AdoptionRefused {
    /// The plan does not exist, or is no approved adopt plan.
    NotAdoptable,
    /// Checks failed; the refusal is recorded by [`record_refusal`].
    Failed(MachineId, NotAdmitted),
}

impl Refusal for AdoptionRefused {}

/// What a reading showed that is not the import, byte for byte.
#[derive(Clone, Debug)]
pub struct Compared {
    pub observation: ObservationId,
    /// Of the machinery's own encoding; none where the machinery does not load it, or leaves out
    /// what differs.
    pub encoded: Option<ConfigDigest>,
    /// The places of the import that differ.
    pub places: Vec<ShownPath>,
}

/// Records the adoption of `plan`. `operation` is minted by the caller, so that a lost answer can
/// be looked up.
pub async fn record_adoption<W: World>(
    db: &Db<W>,
    plan: PlanId,
    compared: Option<&Compared>,
    operation: OperationId,
) -> Result<Committed<AdoptionRecorded>, Failure<AdoptionRefused>> {
    transact(db.store(), Kind::Job, async |tx| {
        adopted(db, plan, compared, operation, tx).await
    })
    .await
}

async fn adopted<W: World>(
    db: &Db<W>,
    id: PlanId,
    compared: Option<&Compared>,
    operation: OperationId,
    tx: Tx<RawTx<W>, Start>,
) -> Result<Ended<RawTx<W>, AdoptionRecorded>, Abort<AdoptionRefused>> {
    let rules = db.rules();
    let scene = scene(db, tx, id, Last::PlanState).await;
    let mut scene = scene.map_err(|abort| abort.map(|_| AdoptionRefused::NotAdoptable))?;
    let AnyPlan::Approved(plan) = scene.row.plan.clone() else {
        return Err(AdoptionRefused::NotAdoptable.into());
    };
    let (machine, installation, now) = (scene.machine.clone(), scene.installation, scene.now);
    let reads = scene.open.rows();
    let existing = reads.read(OperationOf::Plan(id)).await?;
    let scope_holder = reads.read(OperationOf::Scope(machine.id)).await?;
    // The store orders by read start; another order is the decision's to make.
    let one = rules.enforced(Rule::AdoptionHighestBasis) && rules.enforced(Rule::BasisIsReadStart);
    let observations = match one {
        true => reads
            .read(LastObservation::Any(machine.id))
            .await?
            .into_iter()
            .collect(),
        false => {
            reads
                .find(&ObservedAfter(machine.id, TimelineRevision(0)))
                .await?
        }
    };
    let applied = applied(&machine);
    let binding = plan.binding().clone();
    let encoded = compared.and_then(|it| Some((it.observation, it.encoded?)));
    let imported = match (encoded, binding.terms) {
        (Some(_), Terms::Adopt(Adopt { import_base, .. })) => reads.read(import_base).await?,
        _ => None,
    };
    let imported = imported.and_then(|base| base.canonical_digest);
    let facts = Facts {
        binding: &binding,
        standing: scene.standing(),
        now,
        epoch: installation.epoch,
        recovery_mode: installation.recovery_mode,
        process: db.process().epoch,
        existing,
        scope_holder,
        scope: &scene.scope,
        assignment: scene.assignment,
        desired: machine.state.desired,
        applied: applied.as_ref(),
        observations: &observations,
        imported: imported.map(ConfigDigest::from_bytes),
        encoded,
    };
    let adopted = adopt(&rules, &facts);
    let adopted = adopted.map_err(|failed| AdoptionRefused::Failed(machine.id, failed))?;
    let fence = Fence {
        owner: db.process().owner.clone(),
        generation: Generation(1),
        epoch: installation.epoch,
    };
    let pending_convergence = adopted.pending_convergence;
    let record = Recording {
        plan,
        operation,
        fence,
        drift: binding.drift,
        revision: machine.timeline.next(),
        now,
    };
    write(&rules, scene.open.rows(), record, &adopted).await?;
    scene.open.done(AdoptionRecorded {
        machine: machine.id,
        operation,
        pending_convergence,
    })
}

struct Recording {
    plan: Plan<bronzeward_core::plan::Approved>,
    operation: OperationId,
    fence: Fence,
    drift: Option<TimelineRevision>,
    /// Of its first entry.
    revision: TimelineRevision,
    now: DbTime,
}

async fn write<R: Rules, T: StoreTx>(
    rules: &R,
    rows: &mut T,
    record: Recording,
    adopted: &Adopted,
) -> Result<(), Abort<AdoptionRefused>> {
    let binding = record.plan.binding().clone();
    let (machine, operation) = (binding.machine, record.operation);
    // The drift record's closing entry is the last of the four.
    let closed = TimelineRevision(record.revision.0 + 3);
    let new = NewAdoption {
        operation,
        fence: record.fence.clone(),
        binding: binding.clone(),
        revision: record.revision,
        applied: adopted.applied,
        observation: adopted.observation,
        closed: record.drift.map(|drift| (drift, closed)),
        at: record.now,
    };
    rows.insert(&new).await?;
    let before = record.plan.revision().0;
    let plan = AnyPlan::Committed(record.plan.commit(&adopted.admission, operation));
    let guard = Guard::new().when(rules, Rule::RevisionUnchanged, Condition::Revision(before));
    rows.save(plan.binding().id, &guard, PlanChange::to(&plan))
        .await?
        .or(AdoptionRefused::NotAdoptable)?;
    let by = Controller::owning(&record.fence);
    let mut log = Log::new(rows, machine, &by, record.now).about(binding.id);
    for data in entries(&binding, operation, record.drift, adopted) {
        log.append(&data).await?;
    }
    Ok(())
}

fn entries(
    binding: &bronzeward_core::plan::Binding,
    operation: OperationId,
    drift: Option<TimelineRevision>,
    adopted: &Adopted,
) -> Vec<Data> {
    let observation = adopted.observation;
    let mut entries = vec![
        Data::AdoptionRecord {
            plan: binding.id,
            operation,
            release: binding.release,
            observation,
        },
        Data::OperationState {
            operation,
            from: None,
            to: OperationState::Completed,
            cause: None,
            observation: Some(observation),
            reason: None,
        },
        Data::AppliedChange {
            release: adopted.applied.release,
            source: adopted.applied.source,
            baseline: adopted.applied.baseline,
            operation,
            observation,
        },
    ];
    entries.extend(drift.map(|drift| Data::DriftClosed {
        drift,
        resolution: Resolution::Adopted,
        observation: Some(observation),
    }));
    entries
}

/// Appends the refusal entry of an adoption that failed: everything that spoke against it. The
/// entry authorises nothing. Where the reading taken for the plan did not show the imported
/// configuration, the reading is applied to the machine's drift record.
pub async fn record_refusal<W: World>(
    db: &Db<W>,
    plan: PlanId,
    machine: MachineId,
    refused: &NotAdmitted,
    compared: Option<&Compared>,
) -> Result<Committed<Option<Alert>>, Failure<()>> {
    let rules = db.rules();
    let on_digest = refused.on_digest();
    transact(db.store(), Kind::Job, async |tx| {
        let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
        let (tx, row) = tx.hold_machine(&rules, machine).await?;
        let (mut open, at) = tx.open_at().await?;
        let row = row.ok_or(())?;
        let data = Data::Refusal {
            plan,
            operation: None,
            failed: refused.failed.clone(),
            differs: compared.filter(|_| on_digest).map(|it| it.places.clone()),
        };
        let seen = match on_digest {
            true => open.rows().read(LastObservation::Any(machine)).await?,
            false => None,
        };
        let process = db.process();
        let by = Controller::unowned(process.owner.clone(), process.epoch);
        let mut log = Log {
            rows: open.rows(),
            machine,
            plan: Some(plan),
            by: By::Controller(by),
            epoch: installation.epoch,
            at,
        };
        log.append(&data).await?;
        // A reading for another purpose was applied, or is not to be, where it was recorded.
        let own = |seen: &Observation| {
            seen.started.purpose == Purpose::Evidence && seen.started.plan == Some(plan)
        };
        let alert = match seen.filter(own) {
            Some(seen) => drift::observed(&rules, &mut log, &row, &seen).await?,
            None => None,
        };
        open.done(alert)
    })
    .await
}

/// Ends the plan of an adoption that was refused for what the machine runs: nothing changes
/// that while it waits, and a plan that nobody carries out is not to look as if somebody did.
pub async fn end_refused<W: World>(db: &Db<W>, plan: PlanId) -> Result<(), Failure<()>> {
    let rules = db.rules();
    let ended = transact(db.store(), Kind::Job, async |tx| {
        let scene = scene(db, tx, plan, Last::PlanState).await;
        let mut scene = scene.map_err(|abort| abort.map(|_| ()))?;
        let AnyPlan::Approved(plan) = scene.row.plan.clone() else {
            return Err(().into());
        };
        let before = plan.revision().0;
        let plan = AnyPlan::Revoked(plan.refuse());
        let guard = Guard::new().when(&rules, Rule::RevisionUnchanged, Condition::Revision(before));
        if scene
            .open
            .rows()
            .save(plan.binding().id, &guard, PlanChange::to(&plan))
            .await?
            == Written::Stale
        {
            return Err(().into());
        }
        scene.open.done(())
    });
    match ended.await {
        // Somebody else ended it.
        Ok(_) | Err(Failure::Refused(())) => Ok(()),
        Err(failure) => Err(failure),
    }
}

/// The import base of Applied's release, which an adoption compares with its own.
pub(crate) async fn applied_base<S: StoreReads>(
    rows: &mut S,
    machine: &MachineRow,
) -> Result<Option<ImportBaseRevisionId>, StoreError> {
    let Some(applied) = machine.state.applied else {
        return Ok(None);
    };
    let release = rows.planned_release(applied.release, machine.id).await?;
    let covered = release.and_then(|release| release.machine);
    Ok(covered.map(|covered| covered.facts.import_base))
}

/// The refusals of those of these plans that one ended.
pub async fn refusals<S: StoreReads>(
    snapshot: &mut S,
    rows: &[PlanRow],
) -> Result<BTreeMap<PlanId, EntryRow>, StoreError> {
    let mut found = BTreeMap::new();
    for row in rows {
        let AnyPlan::Revoked(plan) = &row.plan else {
            continue;
        };
        if plan.state().by == RevokedBy::Refusal {
            let (id, machine) = (plan.binding().id, plan.binding().machine);
            let refusal = snapshot.read(LastRefusal(machine, id)).await?;
            found.extend(refusal.map(|entry| (id, entry)));
        }
    }
    Ok(found)
}

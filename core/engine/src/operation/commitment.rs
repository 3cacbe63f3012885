//! The commitment: every check before a dispatch under its lock, then the plan's operation.

use std::collections::BTreeSet;
use std::sync::Arc;

use bronzeward_core::fence::{Fence, Generation, lease_from};
use bronzeward_core::operation::preflight;
use bronzeward_core::operation::preflight::Stage;
use bronzeward_core::operation::{self, Common, OperationState};
use bronzeward_core::plan::AnyPlan;
use bronzeward_core::time::Span;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{OperationId, PlanId};
use bronzeward_words::rules::Rule;

use crate::operation::control_plane;
use crate::operation::scene::{Evidence, Last, Owned, Refused, Scene, facts, scene, unowned};
use crate::ports::store::{
    Condition, ContinuationReads, ControlPlaneReads, Find, Guard, Insert, ObservedAfter,
    OperationOf, PlanChange, Read, Save,
};
use crate::rows::OperationRow;
use crate::timeline::Log;
use crate::tx::level::Start;
use crate::tx::{Abort, Ended, Failure, Kind, Tx, transact};
use crate::world::{Db, RawTx, World};

/// Commits an approved apply-config plan on this evidence. `operation` is minted by the
/// caller, so that a lost answer can be looked up. Refusals leave nothing; they are
/// recorded by [`crate::operation::refusal::record_not_admitted`].
pub async fn commit<W: World>(
    db: &Db<W>,
    plan: PlanId,
    evidence: &Evidence,
    operation: OperationId,
    lease: Span,
) -> Result<Owned, Failure<Refused>> {
    let committed = transact(db.store(), Kind::Job, async |tx| {
        committed(db, plan, evidence, operation, lease, tx).await
    })
    .await?;
    Ok(committed.into_inner())
}

async fn committed<W: World>(
    db: &Db<W>,
    plan: PlanId,
    evidence: &Evidence,
    id: OperationId,
    lease: Span,
    tx: Tx<RawTx<W>, Start>,
) -> Result<Ended<RawTx<W>, Owned>, Abort<Refused>> {
    let rules = db.rules();
    let mut scene = scene(db, tx, plan, Last::Rollout).await?;
    let admission = admit(db, &mut scene, evidence).await?;
    let AnyPlan::Approved(approved) = scene.row.plan else {
        return Err(Refused::Gone.into());
    };
    let binding = Arc::clone(approved.binding());
    let (epoch, now) = (scene.installation.epoch, scene.now);
    let fence = Fence {
        owner: db.process().owner.clone(),
        generation: Generation::FIRST,
        epoch,
    };
    let committed = operation::Committed::new(
        &admission,
        Common {
            id,
            kind: binding.terms.kind().into(),
            plan,
            machine: binding.machine,
            cluster: binding.cluster,
            fence: fence.clone(),
            lease_until: lease_from(now, lease),
            attempts: Vec::new(),
            since: scene.machine.timeline.next(),
            created_at: now,
        },
    );
    let rows = scene.open.rows();
    rows.insert(&OperationRow::committed(&committed.common, epoch))
        .await?;
    let before = approved.revision().0;
    let guard = Guard::new().when(&rules, Rule::RevisionUnchanged, Condition::Revision(before));
    let after = AnyPlan::Committed(approved.commit(&admission, id));
    rows.save(after.binding().id, &guard, PlanChange::to(&after))
        .await?
        .or(Refused::Gone)?;
    let owned = Owned {
        operation: id,
        plan,
        machine: binding.machine,
        cluster: binding.cluster,
        fence,
    };
    let mut log = Log::owned(rows, &owned, epoch, now);
    let commitment = Data::Commitment {
        plan,
        operation: id,
    };
    log.append(&commitment).await?;
    let state = Data::OperationState {
        operation: id,
        from: None,
        to: OperationState::Committed,
        cause: None,
        observation: None,
        reason: None,
    };
    log.append(&state).await?;
    scene.open.done(owned)
}

async fn admit<W: World>(
    db: &Db<W>,
    scene: &mut Scene<RawTx<W>>,
    evidence: &Evidence,
) -> Result<preflight::Admission, Abort<Refused>> {
    let (plan, machine, cluster, release) = {
        let binding = scene.binding();
        (
            binding.id,
            binding.machine,
            binding.cluster,
            binding.release,
        )
    };
    let rows = scene.open.rows();
    let existing = rows.read(OperationOf::Plan(plan)).await?;
    let scope_holder = rows.read(OperationOf::Scope(machine)).await?;
    let rollout_holder = rows.read(OperationOf::Rollout(cluster)).await?;
    // After the holder: an operation that ends between the two reads is seen by one of them.
    let failures = rows.earlier_failures(&BTreeSet::from([release])).await?;
    let basis = evidence.observation.started.basis;
    let recorded = rows.find(&ObservedAfter(machine, basis)).await?;
    let first = rows.control_plane_plans(scene.now).await?;
    let planes = control_plane::recorded(rows, scene.row.plan.binding()).await?;
    let stage = Stage::Commitment {
        existing,
        scope_holder,
        rollout_holder,
        earlier_failure: failures.get(&release).copied(),
        control_plane_plan: first.get(&release).copied(),
    };
    let controller = unowned(db);
    let facts = facts(db, scene, &controller, evidence, &recorded, &planes, stage);
    Ok(preflight::compare(&db.rules(), &facts).map_err(Refused::NotAdmitted)?)
}

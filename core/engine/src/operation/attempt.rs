//! The attempt transaction: what every request is preceded by.
//!
//! Its value is what the mutating client consumes, and only its commit makes that value.

use bronzeward_core::operation::attempt::{Attempt, Recorded};
use bronzeward_core::operation::preflight;
use bronzeward_core::operation::preflight::{Admission, AttemptFrom, Stage};
use bronzeward_core::operation::{Operation, OperationState};
use bronzeward_core::timeline::Data;
use bronzeward_words::id::AttemptId;
use bronzeward_words::rules::Rule;

use crate::operation::control_plane;
use crate::operation::scene::{
    Evidence, Last, Owned, Refused, Scene, facts, own_move, reading_before, scene, unowned,
};
use crate::ports::store::{Find, InsertWith, ObservedAfter, OperationChange, Save};
use crate::timeline::Log;
use crate::tx::level::Start;
use crate::tx::{Abort, Committed, Ended, Failure, Kind, Tx, transact};
use crate::world::{Db, RawTx, World};

/// Records an attempt of an owned operation on this evidence. `id` is minted by the caller.
pub async fn record_attempt<W: World>(
    db: &Db<W>,
    owned: &Owned,
    evidence: &Evidence,
    id: AttemptId,
) -> Result<Committed<Recorded>, Failure<Refused>> {
    transact(db.store(), Kind::Job, async |tx| {
        recorded(db, owned, evidence, id, tx).await
    })
    .await
}

async fn recorded<W: World>(
    db: &Db<W>,
    owned: &Owned,
    evidence: &Evidence,
    id: AttemptId,
    tx: Tx<RawTx<W>, Start>,
) -> Result<Ended<RawTx<W>, Recorded>, Abort<Refused>> {
    let rules = db.rules();
    let mut scene = scene(db, tx, owned.plan, Last::Operation(owned.operation)).await?;
    let admission = admit(db, &mut scene, owned, evidence).await?;
    let (operation, _) = scene.held.take().ok_or(Refused::Gone)?;
    let attempt = attempt(&scene, owned, &operation, evidence, id).ok_or(Refused::Gone)?;
    let recorded = Recorded::admitted(&admission, attempt);
    let revision = recorded.attempt().revision;
    let from = operation.state();
    let sending = match operation {
        Operation::Committed(operation) => operation.send(recorded.clone(), revision),
        Operation::Unresolved(operation) => operation.send(recorded.clone(), revision),
        Operation::Verifying(operation) => operation.confirm(recorded.clone(), revision),
        _ => return Err(Refused::NotOwner.into()),
    };
    let (epoch, at) = (scene.installation.epoch, scene.now);
    let guard = own_move(&rules, Rule::AttemptByOwner, &owned.fence, epoch, from);
    let rows = scene.open.rows();
    rows.save(
        owned.operation,
        &guard,
        OperationChange::to(OperationState::Sending),
    )
    .await?
    .or(Refused::NotOwner)?;
    let attempt = recorded.attempt();
    rows.insert_with(attempt, &evidence.check.revision).await?;
    let mut log = Log::owned(rows, owned, epoch, at);
    let data = Data::Attempt {
        operation: owned.operation,
        attempt: id,
        number: attempt.number,
        route: attempt.route,
        transport_deadline: attempt.transport_deadline,
        verification_deadline: attempt.verification_deadline,
    };
    log.append(&data).await?;
    log.append(&Data::OperationState {
        operation: sending.common.id,
        from: Some(from),
        to: OperationState::Sending,
        cause: (from == OperationState::Verifying).then_some("confirmation"),
        observation: None,
        reason: None,
    })
    .await?;
    scene.open.done(recorded)
}

fn attempt<T>(
    scene: &Scene<T>,
    owned: &Owned,
    operation: &Operation,
    evidence: &Evidence,
    id: AttemptId,
) -> Option<Attempt> {
    let binding = scene.binding();
    let deadlines = binding.deadlines()?;
    let number = u8::try_from(operation.common().attempts.len() + 1).ok()?;
    Some(Attempt {
        id,
        operation: owned.operation,
        machine: owned.machine,
        number,
        fence: owned.fence.clone(),
        route: binding.route,
        evidence: evidence.observation.started.id,
        access: evidence.access.clone()?,
        revision: scene.machine.timeline.next(),
        at: scene.now,
        transport_deadline: scene.now + deadlines.transport,
        verification_deadline: scene.now + deadlines.verification,
        response: None,
        accounting: None,
    })
}

async fn admit<W: World>(
    db: &Db<W>,
    scene: &mut Scene<RawTx<W>>,
    owned: &Owned,
    evidence: &Evidence,
) -> Result<Admission, Abort<Refused>> {
    let basis = evidence.observation.started.basis;
    let recorded = scene
        .open
        .rows()
        .find(&ObservedAfter(owned.machine, basis))
        .await?;
    let (operation, marks) = scene.held.as_ref().ok_or(Refused::Gone)?;
    let common = operation.common();
    let (rows, binding) = (scene.open.rows(), scene.row.plan.binding());
    let before = reading_before(rows, binding, common).await?;
    let planes = control_plane::recorded(rows, binding).await?;
    let state = match operation {
        Operation::Committed(_) => AttemptFrom::Committed,
        Operation::Unresolved(unresolved) => AttemptFrom::Unresolved {
            classified: unresolved.classified.as_ref(),
            latest: marks.outdating,
        },
        Operation::Verifying(_) => AttemptFrom::Verifying {
            before: before.as_ref(),
        },
        Operation::Sending(_)
        | Operation::Staged(_)
        | Operation::Completed(_)
        | Operation::Rejected(_)
        | Operation::Failed(_)
        | Operation::Cancelled(_) => AttemptFrom::Other,
    };
    let stage = Stage::Attempt {
        operation: common.id,
        state,
        held: &common.fence,
        token: &owned.fence,
        attempts: &common.attempts,
    };
    let controller = unowned(db);
    let facts = facts(db, scene, &controller, evidence, &recorded, &planes, stage);
    Ok(preflight::compare(&db.rules(), &facts).map_err(Refused::NotAdmitted)?)
}

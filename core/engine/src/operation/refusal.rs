//! The record of a refused commitment or attempt, in a transaction of its own after the refused
//! one rolled back.
//!
//! Its entry authorises nothing, so a process of any epoch may append it; an operation is moved
//! only by its owner.

use bronzeward_core::operation::preflight::NotAdmitted;
use bronzeward_core::operation::{Operation, OperationState};
use bronzeward_core::plan::Binding;
use bronzeward_core::principal::{By, Controller};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::PlanId;
use bronzeward_words::rules::Rule;

use crate::drift;
use crate::operation::scene::{Evidence, Owned, Refused, own_move, unowned, whole};
use crate::ports::Alert;
use crate::ports::store::{LockMode, MachineOfPlan, Marks, OperationChange, Read, Save, Written};
use crate::timeline::Log;
use crate::tx::{Failure, Kind, transact};
use crate::world::{Db, World};

/// Appends everything that spoke against it. Where the node showed an unexpected digest, the
/// evidence is applied to the machine's drift record; where the refused attempt
/// [unresolves](NotAdmitted::unresolves) a committed operation, its owner moves it to
/// `unresolved`.
pub async fn record_not_admitted<W: World>(
    db: &Db<W>,
    plan: PlanId,
    owned: Option<&Owned>,
    evidence: &Evidence,
    refused: &NotAdmitted,
) -> Result<Option<Alert>, Failure<Refused>> {
    let rules = db.rules();
    let controller = owned.map_or_else(|| unowned(db), |owned| Controller::owning(&owned.fence));
    let committed = transact(db.store(), Kind::Job, async |tx| {
        let (mut tx, installation) = tx.lock_installation(LockMode::Share).await?;
        let machine = tx
            .peek()
            .read(MachineOfPlan(plan))
            .await?
            .ok_or(Refused::Gone)?;
        let (tx, machine) = tx.hold_machine(&rules, machine).await?;
        let operations = owned.iter().map(|owned| owned.operation).collect();
        let (tx, operations) = tx.lock_operations(&operations, LockMode::Update).await?;
        let (mut open, at) = tx.open_at().await?;
        let machine = machine.ok_or(Refused::Gone)?;
        let operation = match operations.into_iter().next() {
            Some(row) => whole(open.rows(), &row).await?,
            None => None,
        };
        let epoch = installation.epoch;
        let mut log = Log {
            rows: open.rows(),
            machine: machine.id,
            plan: Some(plan),
            by: By::Controller(controller.clone()),
            epoch,
            at,
        };
        let entry = Data::Refusal {
            plan,
            operation: owned.map(|owned| owned.operation),
            failed: refused.failed.clone(),
            differs: None,
        };
        let revision = log.append(&entry).await?;
        let moves = unresolves(owned, operation, refused, revision);
        if let Some((owned, cause)) = moves {
            let rule = Rule::AttemptByOwner;
            let from = OperationState::Committed;
            let guard = own_move(&rules, rule, &owned.fence, epoch, from);
            let to = OperationState::Unresolved;
            let moved = log
                .rows
                .save(owned.operation, &guard, OperationChange::to(to))
                .await?;
            if moved == Written::Written {
                log.append(&Data::OperationState {
                    operation: owned.operation,
                    from: Some(from),
                    to,
                    cause: Some(cause),
                    observation: None,
                    reason: None,
                })
                .await?;
            }
        }
        let mut alert = None;
        if refused.on_digest() {
            let observation = &evidence.observation;
            alert = drift::observed(&rules, &mut log, &machine, observation).await?;
        }
        open.done(alert)
    })
    .await?;
    Ok(committed.into_inner())
}

/// Says in the log why a plan is not carried out: as a warning where no further try succeeds before
/// a person has done something.
pub(crate) fn tell(binding: &Binding, refused: &NotAdmitted) {
    let (plan, machine) = (binding.id, binding.machine);
    if refused.waits_for_a_person() {
        tracing::warn!(event = "plan-refused", %plan, %machine, failed = %refused, "a plan was refused; somebody has to look at it");
    } else {
        tracing::info!(event = "plan-refused", %plan, %machine, failed = %refused, "a plan was refused; it is tried again later");
    }
}

/// The owner's move of a committed operation whose attempt was refused, with its cause.
fn unresolves<'a>(
    owned: Option<&'a Owned>,
    operation: Option<(Operation, Marks)>,
    refused: &NotAdmitted,
    revision: TimelineRevision,
) -> Option<(&'a Owned, &'static str)> {
    let (Some(owned), Some((Operation::Committed(operation), _))) = (owned, operation) else {
        return None;
    };
    let moved = operation.refuse_attempt(refused.clone(), revision);
    moved.ok().map(|(_, cause)| (owned, cause.as_str()))
}

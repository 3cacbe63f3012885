//! Taking an operation over: one conditional write with its entry.
//!
//! Nothing is sent or classified by it.

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::fence::{Generation, lease_from};
use bronzeward_core::operation::{
    Operation, OperationState, Takeover, TakeoverRefusal, Taker, Unresolved, UnresolvedCause,
};
use bronzeward_core::principal::{Controller, Signed};
use bronzeward_core::problem::Problem;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{EpochId, MachineId, OperationId};
use bronzeward_words::rules::{Rule, Rules};

use crate::ingestion::ownership::superseded;
use crate::operation::scene::{Owned, Refused, held, hold_machine_of, no_operation, whole};
use crate::ports::store::{
    Condition, EntryRow, Guard, LockMode, OperationChange, OperationExtras, OperationReads, Read,
    StoreError, StoreTx, Written,
};
use crate::request::acting::Acting;
use crate::request::{Admitted, Answer, NotDone, Refused as RequestRefused, Rendered, Requests};
use crate::rows::OperationRow;
use crate::timeline::Log;
use crate::tx::{Failure, Kind, transact};
use crate::world::{Db, RawTx, World};

/// A takeover that was asked for: the operation, and the transition's entry.
#[derive(Clone, Debug)]
pub struct TakenOver {
    pub operation: OperationRow,
    pub extras: OperationExtras,
    pub entry: EntryRow,
}

/// Takes over an operation whose lease has lapsed, for this process. `row` is as a snapshot
/// had it: its generation is the one that was seen.
pub async fn take_over_lapsed<W: World>(
    db: &Db<W>,
    row: &OperationRow,
    lease: Span,
) -> Result<Owned, Failure<Refused>> {
    let rules = db.rules();
    let (Some(machine), Some(seen)) = (row.machine, row.fence.as_ref()) else {
        return Err(Failure::Refused(Refused::Gone));
    };
    let seen = seen.generation;
    let committed = transact(db.store(), Kind::Job, async |tx| {
        let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
        if !db.admits(installation.epoch) {
            return Err(Refused::Superseded.into());
        }
        let (tx, locked) = tx.hold_machine(&rules, machine).await?;
        let (mut open, now, operation) = held(tx, row.id).await?;
        let locked = locked.ok_or(Refused::Gone)?;
        let (operation, _) = operation.ok_or(Refused::Gone)?;
        let taking = Taking {
            seen,
            epoch: installation.epoch,
            taker: Taker::Pass { now },
            lease_until: lease_from(now, lease),
            revision: locked.timeline.next(),
        };
        let from = operation.state();
        let taken = decide(db, operation, &taking).map_err(|_| Refused::NotOwner)?;
        let rows = open.rows();
        if write(&rules, rows, &taken, &taking).await? == Written::Stale {
            return Err(Refused::NotOwner.into());
        }
        let by = Controller::owning(&taken.common.fence);
        let mut log = Log::new(rows, machine, &by, now).about(taken.common.plan);
        for data in entries(&taken, from, seen, None) {
            log.append(&data).await?;
        }
        open.done(Owned {
            operation: taken.common.id,
            plan: taken.common.plan,
            machine,
            cluster: taken.common.cluster,
            fence: taken.common.fence,
        })
    })
    .await?;
    Ok(committed.into_inner())
}

/// A takeover before its transaction's entry says who takes.
struct Taking {
    seen: Generation,
    epoch: EpochId,
    taker: Taker,
    lease_until: DbTime,
    revision: TimelineRevision,
}

fn decide<W: World>(
    db: &Db<W>,
    operation: Operation,
    taking: &Taking,
) -> Result<Unresolved, TakeoverRefusal> {
    let takeover = Takeover {
        owner: db.process().owner.clone(),
        seen: taking.seen,
        epoch: taking.epoch,
        taker: taking.taker,
        lease_until: taking.lease_until,
        revision: taking.revision,
    };
    operation
        .take_over(&db.rules(), takeover)
        .map_err(|refused| refused.reason)
}

/// The conditional UPDATE: the generation that was seen, a state that can be taken, and for
/// a pass a lapsed lease.
async fn write<R: Rules, T: StoreTx>(
    rules: &R,
    rows: &mut T,
    taken: &Unresolved,
    taking: &Taking,
) -> Result<Written, StoreError> {
    let holding = OperationState::HOLDING.to_vec();
    let mut guard = Guard::new()
        .when(rules, Rule::TakeoverState, Condition::StateIn(holding))
        .when(
            rules,
            Rule::TakeoverGeneration,
            Condition::Generation(taking.seen),
        );
    if matches!(taking.taker, Taker::Pass { .. }) {
        guard = guard.when(rules, Rule::TakeoverLapsed, Condition::LeaseLapsed);
    }
    let common = &taken.common;
    rows.save(
        common.id,
        &guard,
        OperationChange::take_over(&common.fence, common.lease_until),
    )
    .await
}

/// The transition, and the state's entry where it changed.
fn entries(
    taken: &Unresolved,
    from: OperationState,
    seen: Generation,
    requested: Option<(Signed, String)>,
) -> Vec<Data> {
    let common = &taken.common;
    let mut entries = vec![Data::OwnershipTransition {
        operation: common.id,
        from: seen,
        to: common.fence.generation,
        epoch: common.fence.epoch,
        requested,
    }];
    if from != OperationState::Unresolved {
        entries.push(Data::OperationState {
            operation: common.id,
            from: Some(from),
            to: OperationState::Unresolved,
            cause: Some(UnresolvedCause::Takeover.as_str()),
            observation: None,
            reason: None,
        });
    }
    entries
}

/// Takes an operation over for good of its earlier owner, whose every write then fails: a recovery
/// entry takes every operation into the epoch it mints, a decommission its machine's. The lease has
/// lapsed as soon as it is given: this process does not carry the operation on, and a controller
/// that may takes it over at once. `last` is the latest entry of the machine.
pub(crate) async fn take_over_by_act<W: World>(
    db: &Db<W>,
    acting: &mut Acting<RawTx<W>>,
    row: &OperationRow,
    reason: &str,
    last: TimelineRevision,
) -> Result<(), StoreError> {
    let fault = StoreError::Fault;
    let operation = whole(acting.rows(), row).await?;
    let (Some((operation, _)), Some(machine)) = (operation, row.machine) else {
        return Err(fault);
    };
    let taking = Taking {
        seen: operation.common().fence.generation,
        epoch: acting.decided.epoch,
        taker: Taker::Decision,
        lease_until: acting.decided.at,
        revision: last.next(),
    };
    let from = operation.state();
    let taken = decide(db, operation, &taking).map_err(|_| fault)?;
    if write(&db.rules(), acting.rows(), &taken, &taking).await? == Written::Stale {
        return Err(fault);
    }
    asked_for(acting, machine, &taken, (from, taking.seen), reason).await?;
    Ok(())
}

/// Appends the entries of a takeover that a person asked for, and answers the transition's.
async fn asked_for<T: StoreTx>(
    acting: &mut Acting<T>,
    machine: MachineId,
    taken: &Unresolved,
    (from, seen): (OperationState, Generation),
    reason: &str,
) -> Result<Option<EntryRow>, StoreError> {
    let requested = Some((acting.decided.by, reason.to_owned()));
    let mut transition = None;
    for data in entries(taken, from, seen, requested) {
        let mut entry = acting.entry(&data).about(taken.common.plan);
        entry.controller = Some(Controller::owning(&taken.common.fence));
        let (_, entry) = acting.append(machine, entry).await?;
        transition.get_or_insert(entry);
    }
    Ok(transition)
}

impl<W: World> Requests<'_, W> {
    /// Takes an operation over for the serving process's controller, whoever owns it. `lease` is
    /// none in a process without a controller.
    pub async fn take_over_operation(
        &self,
        admitted: &Admitted,
        id: OperationId,
        seen: Generation,
        reason: &str,
        lease: Option<Span>,
        render: impl Fn(&TakenOver) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, RequestRefused> {
        let (db, rules, act) = (self.db, self.db.rules(), self.db.mint());
        self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let epoch = installation.epoch;
            let lease = lease.filter(|_| db.admits(epoch)).ok_or_else(superseded)?;
            let (tx, machine) = hold_machine_of(&rules, tx, id).await?;
            let (open, _, operation) = held(tx, id).await?;
            let (operation, _) = operation.ok_or_else(no_operation)?;
            let act = ActDraft::new(act, Action::OPERATION_TAKEN_OVER)
                .on(id)
                .on(machine.id);
            let mut acting = self.acting(open, admitted, epoch, &act).await?;
            let taking = Taking {
                seen,
                epoch,
                taker: Taker::Decision,
                lease_until: lease_from(acting.decided.at, lease),
                revision: machine.timeline.next(),
            };
            let from = operation.state();
            let taken = decide(db, operation, &taking).map_err(not_taken)?;
            if write(&rules, acting.rows(), &taken, &taking).await? == Written::Stale {
                return Err(not_taken(TakeoverRefusal::Generation).into());
            }
            let entry = asked_for(&mut acting, machine.id, &taken, (from, seen), reason).await?;
            let rows = acting.rows();
            let operation = rows.read(id).await?;
            let extras = rows.operation_extras(&[id]).await?.remove(&id);
            let taken = TakenOver {
                operation: operation.ok_or(StoreError::Fault)?,
                extras: extras.unwrap_or_default(),
                entry: entry.ok_or(StoreError::Fault)?,
            };
            Ok(acting.settle(render(&taken)))
        })
        .await
        .map_err(NotDone::refused)
    }
}

fn not_taken(refusal: TakeoverRefusal) -> Problem {
    Problem::conflict(match refusal {
        TakeoverRefusal::Generation => "The operation's ownership has moved.",
        TakeoverRefusal::Terminal => "The operation has ended.",
        TakeoverRefusal::Live => "The operation's owner is live.",
    })
}

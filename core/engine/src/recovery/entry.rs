//! Recovery entry: a new epoch, every scope closed, and nothing issued before it in force.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::operation::job::Event;
use bronzeward_core::principal::By;
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::recovery::{EntryRefusal, EntryRequest, StartMode, enter};
use bronzeward_core::timeline::Data;
use bronzeward_words::OperationKind;
use bronzeward_words::id::{EpochId, MachineId, OperationId};
use bronzeward_words::rules::Rule;

use super::{move_scope, moved};
use crate::ingestion::ownership::{ABANDONED, abandoned, event, fail_operation, unended};
use crate::operation::takeover::take_over_by_act;
use crate::ports::store::{
    ClaimChange, Condition, Decided, Find, Guard, Insert, JobEnd, LiveClaims, LockMode,
    OperationChange, RecoveryEntry, Select, StoreError, StoreTx, Unended, Written,
};
use crate::request::acting::Acting;
use crate::request::{Admitted, Answer, EpochRead, NotDone, Refused, Rendered, Requests};
use crate::rows::{ClaimRow, MachineRow, OperationRow};
use crate::tx::{Held, lock_by};
use crate::world::{Db, RawTx, World};

/// An entry as it is answered.
#[derive(Clone, Debug)]
pub struct Entered {
    pub entry: EntryRequest,
    /// Its epoch is the one that was minted.
    pub decided: Decided,
    /// Every scope as the entry left it.
    pub scopes: Vec<(MachineId, ScopeState)>,
}

impl<W: World> Requests<'_, W> {
    /// Enters recovery mode, once per recovery start. The process acts in the minted epoch
    /// from the commit on, also where it learns of that commit from a retry.
    pub async fn enter_recovery(
        &self,
        admitted: &Admitted,
        request: &EntryRequest,
        render: impl Fn(&Entered) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let db = self.db;
        let rules = db.rules();
        let minted: EpochId = db.mint();
        let act = ActDraft::new(db.mint(), Action::RECOVERY_ENTERED).on(minted);
        db.start().minting(minted);
        let leaves = move |_: EpochRead| EpochRead {
            epoch: minted,
            recovery_mode: true,
        };
        let answer = self
            .run_leaving(
                admitted,
                Some(LockMode::Update),
                leaves,
                async |tx, installation| {
                    let start = db.start_mode();
                    if start == StartMode::Normal {
                        return Err(refused(EntryRefusal::NotARecoveryStart).into());
                    }
                    let lock = lock_by(&rules, Rule::MachineRowLock, LockMode::Update);
                    let (mut tx, machines) = tx.lock_machines(&Select::All, lock, None).await?;
                    // Whoever writes a claim or an operation holds the installation's row, so
                    // that none begins or ends from here on.
                    let claims = tx
                        .peek()
                        .find(&LiveClaims::All)
                        .await?
                        .into_iter()
                        .collect();
                    let (mut tx, claims) = tx.lock_claims(&claims, LockMode::Update).await?;
                    let mut ids: BTreeSet<OperationId> = tx
                        .peek()
                        .find(&Unended::Jobs)
                        .await?
                        .iter()
                        .map(|job| job.id)
                        .collect();
                    let open = tx.peek().find(&Unended::OfPlans).await?;
                    ids.extend(open.iter().map(|row| row.id));
                    let (tx, operations) = tx.lock_operations(&ids, LockMode::Update).await?;
                    let mut acting = self.acting(tx.open(), admitted, minted, &act).await?;
                    let decided = acting.decided.clone();
                    enter(&rules, start, &installation, request, decided.at).map_err(refused)?;
                    let rows = acting.rows();
                    rows.insert(&RecoveryEntry {
                        request: request.clone(),
                        decided: decided.clone(),
                    })
                    .await?;
                    end_claims(rows, &claims).await?;
                    fail_jobs(rows, &operations, &decided).await?;
                    let closing = Closing {
                        db,
                        reason: &request.reason,
                        operations: &operations,
                    };
                    let scopes = closing.scopes(&mut acting, &machines).await?;
                    let entered = Entered {
                        entry: request.clone(),
                        decided,
                        scopes,
                    };
                    Ok(acting.settle(render(&entered)))
                },
            )
            .await
            .map_err(NotDone::refused)?;
        if db.start().minted(answer.read.epoch) {
            db.start().entered(answer.read.epoch);
        }
        Ok(answer)
    }
}

/// Every claim ends; its payload goes with it.
async fn end_claims<T: StoreTx>(rows: &mut T, claims: &[Held<ClaimRow>]) -> Result<(), StoreError> {
    for claim in claims {
        let ended = rows
            .save(claim.id, &unended(), ClaimChange::abandon())
            .await?;
        if ended == Written::Stale {
            return Err(StoreError::Fault);
        }
    }
    Ok(())
}

/// Fails what publishes or ingests, each with its terminal event.
async fn fail_jobs<T: StoreTx>(
    rows: &mut T,
    operations: &[Held<OperationRow>],
    decided: &Decided,
) -> Result<(), StoreError> {
    let by = || By::Signed(decided.by);
    let (epoch, act, at) = (decided.epoch, Some(decided.act), decided.at);
    for operation in operations {
        match operation.kind {
            OperationKind::Ingest => {
                let entry = event(&ABANDONED, by(), epoch, act, at);
                fail_operation(rows, operation.id, &abandoned(), &entry).await?;
            }
            OperationKind::Publish => {
                let problem = Problem::new(ProblemCode::RecoveryModeEntered)
                    .say("Recovery mode was entered.");
                let guard = Guard::new().and(Condition::StateIn(vec!["queued", "running"]));
                let end = JobEnd::Failed(problem);
                if rows
                    .save(operation.id, &guard, OperationChange::finish(&end))
                    .await?
                    == Written::Stale
                {
                    return Err(StoreError::Fault);
                }
                let failed = Event::Failed {
                    code: ProblemCode::RecoveryModeEntered,
                    cause: None,
                };
                let entry = event(&failed, by(), epoch, act, at);
                rows.append_event(operation.id, &entry).await?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// What an entry does on each machine's timeline.
struct Closing<'a, W: World> {
    db: &'a Db<W>,
    reason: &'a str,
    operations: &'a [Held<OperationRow>],
}

impl<W: World> Closing<'_, W> {
    async fn scopes(
        &self,
        acting: &mut Acting<RawTx<W>>,
        machines: &[Held<MachineRow>],
    ) -> Result<Vec<(MachineId, ScopeState)>, StoreError> {
        let mut scopes = Vec::with_capacity(machines.len());
        for machine in machines {
            // A decommissioned machine is passed over by everything.
            let to = machine.scope.entered();
            if to != ScopeState::Retired {
                self.scope(acting, machine, to).await?;
            }
            scopes.push((machine.id, to));
        }
        Ok(scopes)
    }

    async fn scope(
        &self,
        acting: &mut Acting<RawTx<W>>,
        machine: &MachineRow,
        to: ScopeState,
    ) -> Result<(), StoreError> {
        let epoch = acting.decided.epoch;
        let entry = acting.entry(&Data::RecoveryEntry { epoch });
        let (revision, _) = acting.append(machine.id, entry).await?;
        let mut operations = self.operations.iter();
        let held = operations.find(|row| row.plan.is_some() && row.machine == Some(machine.id));
        if let Some(operation) = held {
            take_over_by_act(self.db, acting, operation, self.reason, revision).await?;
        }
        let change = moved(machine.scope, to, &BTreeMap::new());
        move_scope(acting, machine.id, &change, to).await?;
        Ok(())
    }
}

fn refused(refusal: EntryRefusal) -> Problem {
    match refusal {
        EntryRefusal::NotARecoveryStart => {
            Problem::conflict("Only a process started for recovery takes an entry.")
        }
        EntryRefusal::AlreadyEntered { current } => {
            Problem::conflict("Recovery mode was entered since this process started.")
                .naming("epoch", current)
        }
        EntryRefusal::Backups => {
            Problem::invalid_request("Each restored backup family is named once, and at least one.")
                .naming("path", "/restored")
                .naming("rule", "each-family-once")
        }
        EntryRefusal::StoppedInFuture => Problem::validation("stopped-in-future")
            .say("The former installation cannot have stopped in the future.")
            .naming("path", "/stoppedAt"),
    }
}

//! A publish job's ownership: its claim, its lease and its failure.
//!
//! Each locks the job's row before the statement that writes it, so that the lease is compared
//! after any wait for the row.

use bronzeward_core::fence::{Fence, lease_from};
use bronzeward_core::operation::job::Event;
use bronzeward_core::principal::{By, Controller};
use bronzeward_core::problem::Problem;
use bronzeward_core::release::BoundDraft;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_words::id::{EpochId, OperationId};
use bronzeward_words::rules::{Rule, Rules};

use crate::ingestion::ownership::event;
use crate::lease::Beat;
use crate::ports::store::{
    Condition, Guard, JobEnd, LockMode, OperationChange, OperationOf, Read, RequestReads, Save,
    StoreError, StoreTx, TimelineWrites, Written,
};
use crate::rows::OperationRow;
use crate::tx::level::{Before, Operations};
use crate::tx::{Failure, Held, Kind, Refusal, Tx, lock_by, transact};
use crate::world::{Db, World};
use bronzeward_core::principal::Signed;

/// A publication that this worker owns.
#[derive(Clone, Debug)]
pub struct Owned {
    pub operation: OperationId,
    pub bound: BoundDraft,
    pub fence: Fence,
    /// Who asked for the publication: the release's publisher.
    pub by: Signed,
}

/// Why a job's transaction wrote nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotOwned {
    /// Nothing is eligible.
    Nothing,
    /// A recovery entry has replaced this process's epoch; it claims nothing any more.
    Superseded,
    /// The job is not this worker's any more.
    Lost,
    /// This worker itself has ended it.
    Ended,
}

impl Refusal for NotOwned {}

/// What an owner's write depends on: the fence, the state and a live lease.
pub(crate) fn owner(rules: &impl Rules, token: &Fence, current: EpochId) -> Guard {
    Guard::new()
        .when(rules, Rule::FenceState, Condition::StateIn(vec!["running"]))
        .fenced(rules, token, current)
        .when(rules, Rule::LeaseLive, Condition::LeaseLive)
}

/// The controller that a job's events are by.
pub(crate) fn controller(fence: &Fence) -> By {
    By::Controller(Controller {
        owner: fence.owner.clone(),
        generation: Some(fence.generation),
        epoch: fence.epoch,
    })
}

/// What makes a job eligible again, in its own UPDATE: queued, or running with a lapsed
/// lease. The held row says which of the two is tested.
fn eligible(rules: &impl Rules, row: &OperationRow) -> Guard {
    let state = match row.state.as_str() {
        "queued" => "queued",
        _ => "running",
    };
    let seen = Condition::StateIn(vec![state]);
    let guard = Guard::new().when(rules, Rule::JobEligible, seen);
    match state {
        "queued" => guard,
        _ => guard.when(rules, Rule::JobEligible, Condition::LeaseLapsed),
    }
}

/// Whether nobody's lease on the job was live at `at`.
fn lapsed_by(row: &OperationRow, at: DbTime) -> bool {
    row.state != "running" || row.lease_until.is_none_or(|until| until < at)
}

/// The job's row, held against every other owner's write. Rows that refer to the job can be
/// written meanwhile, as a publication's commit does all the time that it takes.
pub(crate) async fn locked<T: StoreTx, L: Before<Operations>>(
    rules: &impl Rules,
    tx: Tx<T, L>,
    operation: OperationId,
) -> Result<(Tx<T, Operations>, Option<Held<OperationRow>>), StoreError> {
    let ids = std::iter::once(operation).collect();
    let first = lock_by(rules, Rule::FencedRowLockedFirst, LockMode::NoKeyUpdate);
    let (tx, mut rows) = tx.lock_operations(&ids, first).await?;
    Ok((tx, rows.pop()))
}

/// Claims the oldest eligible publication.
pub async fn claim<W: World>(db: &Db<W>, lease: Span) -> Result<Owned, Failure<NotOwned>> {
    let rules = db.rules();
    let claimed = transact(db.store(), Kind::Job, async |tx| {
        let (mut tx, installation) = tx.lock_installation(LockMode::Share).await?;
        if !db.admits(installation.epoch) {
            return Err(NotOwned::Superseded.into());
        }
        let candidate = tx.peek().read(OperationOf::Queue).await?;
        let candidate = candidate.ok_or(NotOwned::Nothing)?;
        let (tx, row) = locked(&rules, tx, candidate).await?;
        let (mut open, at) = tx.open_at().await?;
        let row = row.ok_or(NotOwned::Nothing)?;
        let (Some((draft, revision)), Some(by)) = (row.draft, row.created_by) else {
            return Err(NotOwned::Nothing.into());
        };
        // The UPDATE asks again, a moment later than the time this lease counts from: a lease
        // that lapses between the two is the next claim's.
        if !rules.holds(Rule::JobEligible, lapsed_by(&row, at)) {
            return Err(NotOwned::Nothing.into());
        }
        let me = db.process().owner.clone();
        let fence = match &row.fence {
            Some(before) => before.taken_by(me, installation.epoch),
            None => Fence {
                owner: me,
                generation: bronzeward_core::fence::Generation::FIRST,
                epoch: installation.epoch,
            },
        };
        let guard = eligible(&rules, &row);
        let until = lease_from(at, lease);
        let rows = open.rows();
        if rows
            .save(candidate, &guard, OperationChange::own(&fence, until))
            .await?
            == Written::Stale
        {
            return Err(NotOwned::Nothing.into());
        }
        let claimed = Event::Claimed {
            generation: fence.generation,
        };
        let entry = event(&claimed, controller(&fence), installation.epoch, None, at);
        open.rows().append_event(candidate, &entry).await?;
        open.done(Owned {
            operation: candidate,
            bound: BoundDraft { draft, revision },
            fence,
            by,
        })
    })
    .await?;
    Ok(claimed.into_inner())
}

/// Extends the lease while it is live and this worker's.
///
/// The installation is read without its lock: whoever waits to change it would hold up every
/// extension until the longest transaction has ended. A recovery entry ends each job under the
/// job's own row, so nothing is extended past one.
pub async fn extend<W: World>(
    db: &Db<W>,
    owned: &Owned,
    lease: Span,
) -> Result<(), Failure<NotOwned>> {
    let rules = db.rules();
    transact(db.store(), Kind::Job, async |mut tx| {
        let installation = tx.peek().installation().await?;
        let (tx, row) = locked(&rules, tx, owned.operation).await?;
        let (mut open, at) = tx.open_at().await?;
        let guard = owner(&rules, &owned.fence, installation.epoch);
        let until = lease_from(at, lease);
        let rows = open.rows();
        let written = rows
            .save(
                owned.operation,
                &guard,
                OperationChange::own(&owned.fence, until),
            )
            .await?;
        match written {
            Written::Written => open.done(()),
            Written::Stale if row.is_some_and(|row| ended_by(&row, &owned.fence)) => {
                Err(NotOwned::Ended.into())
            }
            Written::Stale => Err(NotOwned::Lost.into()),
        }
    })
    .await
    .map(|committed| committed.into_inner())
}

/// One extension, as the worker hears of it.
pub(crate) async fn beat<W: World>(db: &Db<W>, owned: &Owned, lease: Span) -> Beat {
    match extend(db, owned, lease).await {
        Ok(()) => Beat::Kept,
        // A heartbeat that waited for the commit's locks can be answered before COMMIT is.
        Err(Failure::Refused(NotOwned::Ended)) => Beat::Ended,
        Err(Failure::Refused(_)) => Beat::Lost,
        Err(_) => {
            let operation = owned.operation;
            tracing::warn!(event = "publication-heartbeat-failed", %operation, "a heartbeat failed");
            Beat::Failed
        }
    }
}

/// Whether the run under this fence ended the job: no other run can have.
fn ended_by(row: &OperationRow, fence: &Fence) -> bool {
    matches!(row.state.as_str(), "succeeded" | "failed") && row.fence.as_ref() == Some(fence)
}

/// Records how the job failed, with its terminal event.
pub async fn fail<W: World>(
    db: &Db<W>,
    owned: &Owned,
    problem: &Problem,
) -> Result<(), Failure<NotOwned>> {
    let rules = db.rules();
    transact(db.store(), Kind::Job, async |tx| {
        let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
        let (tx, _) = locked(&rules, tx, owned.operation).await?;
        let (mut open, at) = tx.open_at().await?;
        let guard = owner(&rules, &owned.fence, installation.epoch);
        let end = JobEnd::Failed(problem.clone());
        let written = open
            .rows()
            .save(owned.operation, &guard, OperationChange::finish(&end))
            .await?;
        if written == Written::Stale {
            return Err(NotOwned::Lost.into());
        }
        let failed = Event::Failed {
            code: problem.code,
            cause: None,
        };
        let by = controller(&owned.fence);
        let entry = event(&failed, by, installation.epoch, None, at);
        open.rows().append_event(owned.operation, &entry).await?;
        open.done(())
    })
    .await
    .map(|committed| committed.into_inner())
}

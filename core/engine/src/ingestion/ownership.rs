//! What transactions on staging claims share: a claim as core decides on it, the terms of
//! its owner's writes, and the end of its operation.

use bronzeward_core::draft::{Draft, DraftRefusal, DraftState, Precondition};
use bronzeward_core::fence::Fence;
use bronzeward_core::ingestion::{AnyClaim, ClaimRefusal, Common};
use bronzeward_core::operation::job::Event;
use bronzeward_core::principal::By;
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::request::IdempotencyKey;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ActId, EpochId, IngestionId, OperationId};
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::{EventKind, IngestionState};

use crate::ports::store::{
    Condition, Guard, JobEnd, LockMode, NewEntry, OperationChange, OperationOf, StoreError,
    StoreTx, Written,
};
use crate::rows::{ClaimRow, DraftRow, DraftStateRow};
use crate::tx::level::{InstallationState, Operations};
use crate::tx::{Abort, Tx};

/// Locks the ingestion that a request names, and its operation where it has one.
pub(super) async fn hold<T: StoreTx>(
    mut tx: Tx<T, InstallationState>,
    ingestion: IngestionId,
) -> Result<(Tx<T, Operations>, ClaimRow, Option<OperationId>), Abort<Problem>> {
    let operation = tx.peek().read(OperationOf::Claim(ingestion)).await?;
    let (tx, mut claims) = tx
        .lock_claims(&[ingestion].into(), LockMode::Update)
        .await?;
    let operations = operation.into_iter().collect();
    let (tx, _) = tx.lock_operations(&operations, LockMode::Update).await?;
    let row = claims
        .pop()
        .ok_or_else(|| Problem::not_found("No such ingestion."))?;
    Ok((tx, row.into_row(), operation))
}

/// A stored claim as core reads it.
pub(crate) fn claim_of(
    row: &ClaimRow,
    operation: Option<OperationId>,
) -> Result<AnyClaim, StoreError> {
    let fault = StoreError::Fault;
    let key = row.idempotency_key.as_deref();
    let common = Common {
        id: row.id,
        kind: row.kind,
        mode: row.mode,
        review: row.review,
        machine: row.machine,
        draft: row.draft,
        operation,
        request: key
            .map(|text| IdempotencyKey::parse(text).map_err(|_| fault))
            .transpose()?
            .map(|key| (row.by.principal, key)),
        fence: row.fence.clone(),
        created_epoch: row.epoch,
        lease_until: row.lease_until,
        expires_at: row.expires_at,
        has_payload: row.payload.is_some(),
        created_at: row.created_at,
    };
    let state = IngestionState::parse(&row.state).ok_or(fault)?;
    Ok(AnyClaim::from_row(common, state))
}

/// The terms of an owner's own write: its fence in the current epoch, a state that is its
/// to write, and both times ahead.
pub(crate) fn owned<R: Rules>(rules: &R, token: &Fence, current: EpochId) -> Guard {
    Guard::new()
        .when(
            rules,
            Rule::ClaimOwned,
            Condition::StateIn(vec!["held", "resumed"]),
        )
        .fenced(rules, token, current)
        .when(rules, Rule::LeaseLive, Condition::LeaseLive)
        .when(rules, Rule::ClaimUnexpired, Condition::Unexpired)
}

/// A claim that has not ended, whoever owns it: an abandonment's term.
pub(crate) fn unended() -> Guard {
    Guard::new().and(Condition::StateIn(vec!["held", "paused", "resumed"]))
}

/// A job that has not ended.
pub(crate) fn running() -> Guard {
    Guard::new().and(Condition::StateIn(vec!["running"]))
}

/// An event of an operation.
pub(crate) fn event(
    event: &Event,
    by: By,
    epoch: EpochId,
    act: Option<ActId>,
    at: DbTime,
) -> NewEntry {
    let (actor, controller) = match by {
        By::Signed(signed) => (Some(signed), None),
        By::Controller(controller) => (None, Some(controller)),
    };
    NewEntry {
        kind: EventKind::Job(event.kind()),
        operation: None,
        plan: None,
        actor,
        controller,
        epoch,
        act,
        at,
        data: event.members(),
    }
}

/// Fails an operation that still runs, with its terminal event.
pub(crate) async fn fail_operation<T: StoreTx>(
    rows: &mut T,
    operation: OperationId,
    problem: &Problem,
    entry: &NewEntry,
) -> Result<(), StoreError> {
    let end = JobEnd::Failed(problem.clone());
    if rows
        .save(operation, &running(), OperationChange::finish(&end))
        .await?
        == Written::Written
    {
        rows.append_event(operation, entry).await?;
    }
    Ok(())
}

/// What an operation fails with when its claim is abandoned.
pub(crate) fn abandoned() -> Problem {
    Problem::new(ProblemCode::IngestionAbandoned).say("The staging claim was abandoned.")
}

/// Its terminal event.
pub(crate) const ABANDONED: Event = Event::Failed {
    code: ProblemCode::IngestionAbandoned,
    cause: None,
};

/// 503: this process may issue no ownership in the current epoch.
pub(crate) fn superseded() -> Problem {
    Problem::new(ProblemCode::EpochSuperseded)
        .say("This process is of an earlier epoch and takes no ownership.")
}

/// 409 for an act that a claim's state refuses.
pub(crate) fn claim_conflict(refusal: ClaimRefusal) -> Problem {
    Problem::conflict(match refusal {
        ClaimRefusal::Ended => "The ingestion has ended.",
        ClaimRefusal::NotPaused => "The ingestion is not paused.",
        ClaimRefusal::Paused => "The ingestion is paused.",
        ClaimRefusal::Transient => "The ingestion is staged in its process only.",
        ClaimRefusal::Leased => "The ingestion's lease is live.",
        ClaimRefusal::EarlierEpoch => "The ingestion is of an earlier epoch.",
        ClaimRefusal::Generation | ClaimRefusal::Stale(_) => "The ingestion changed hands.",
    })
}

/// Whether a draft held FOR UPDATE or FOR SHARE takes a write made from `precondition`:
/// open, no publication active, unmoved, in this order. An If-Match that
/// names no ETag of ours matches nothing.
pub(crate) fn writable<R: Rules>(
    rules: &R,
    row: &DraftRow,
    publishing: Option<OperationId>,
    precondition: Option<Precondition>,
) -> Result<(), Problem> {
    let draft = Draft {
        id: row.id,
        cluster: row.cluster,
        title: row.title.clone(),
        state: match row.state {
            DraftStateRow::Open => DraftState::Open,
            DraftStateRow::Published(release) => DraftState::Published(release),
            DraftStateRow::Discarded => DraftState::Discarded,
        },
        revision: row.etag.revision,
        etag: row.etag.token,
        publishing,
    };
    let own = Precondition::Bound(row.etag.revision);
    let refusal = match draft.writable(rules, precondition.unwrap_or(own)) {
        Ok(()) if precondition.is_some() => return Ok(()),
        Ok(()) => DraftRefusal::Moved,
        Err(refusal) => refusal,
    };
    Err(match refusal {
        DraftRefusal::NotOpen(state) => {
            let problem = Problem::conflict("The draft is not open.").naming("draft", row.id);
            match state {
                DraftState::Published(release) => problem.naming("release", release),
                DraftState::Open | DraftState::Discarded => problem,
            }
        }
        DraftRefusal::Publishing(operation) => {
            Problem::conflict("A publication of the draft is queued or running.")
                .naming("operation", operation)
        }
        DraftRefusal::Moved => Problem::new(ProblemCode::PreconditionFailed)
            .say("The draft is no longer at the revision this was made from.")
            .naming("draft", row.id),
    })
}

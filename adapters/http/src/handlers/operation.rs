//! Operations and their events.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_api::bodies::common::{By, Controller};
use bronzeward_api::bodies::operation::{
    AccountingBasis, Adoption, Attempt as WireAttempt, AttemptResponse, Operation, OperationResult,
    OperationSubject,
};
use bronzeward_api::bodies::problem::Problem as WireProblem;
use bronzeward_api::routes;
use bronzeward_core::operation::attempt::Attempt;
use bronzeward_core::problem::{Member, Problem};
use bronzeward_engine::ports::store::{
    EntryRow, List, OperationExtras, OperationFilter, Paged, Read, RunFilter, StoreError,
    StoreReads,
};
use bronzeward_engine::request::Refused;
use bronzeward_engine::rows::OperationRow;
use bronzeward_engine::world::World;
use bronzeward_words::id::{Id, OperationId};
use bronzeward_words::{OperationKind, OperationState, TimelineKind};

use super::wire;
use crate::call::{Call, closing, missing};
use crate::handlers::served;
use crate::reply::{Handled, ok};

served! {
    ListOperations => list,
    ReadOperation => read,
}

/// A stored problem as a document whose instance is its operation.
fn error(row: &OperationRow) -> Result<Option<WireProblem>, Refused> {
    let Some(text) = &row.error else {
        return Ok(None);
    };
    let unreadable = || Problem::internal("A stored problem is not one.");
    let stored: serde_json::Value = serde_json::from_str(text).map_err(|_| unreadable())?;
    let problem = member(&stored).as_ref().and_then(Problem::from_member);
    let problem = problem.ok_or_else(unreadable)?;
    Ok(Some(crate::problem::document(&problem, row.id.to_string())))
}

fn member(value: &serde_json::Value) -> Option<Member> {
    use serde_json::Value;
    Some(match value {
        Value::Null => Member::Null,
        Value::Bool(value) => Member::Bool(*value),
        Value::Number(number) => Member::Number(number.as_i64()?),
        Value::String(text) => Member::Text(text.clone()),
        Value::Array(items) => Member::List(items.iter().map(member).collect::<Option<_>>()?),
        Value::Object(members) => Member::Object(
            members
                .iter()
                .map(|(name, value)| Some((name.clone(), member(value)?)))
                .collect::<Option<_>>()?,
        ),
    })
}

/// An attempt with the class and code of its answer and what accounts for it.
fn attempt(attempt: &Attempt) -> Result<WireAttempt, Refused> {
    let decided = attempt.accounting.as_ref().map(|made| made.revision);
    let accounting = attempt.accounted_at().map(|revision| {
        if decided == Some(revision) {
            AccountingBasis::Decision
        } else {
            AccountingBasis::Response
        }
    });
    Ok(WireAttempt {
        id: attempt.id,
        response: attempt.response.map(|response| AttemptResponse {
            class: response.class.as_str().to_owned(),
            code: Some(response.code.to_owned()),
        }),
        accounting,
    })
}

/// What a completed plan operation left: its adoption, or the release that is applied.
fn outcome(entry: &EntryRow) -> Result<OperationResult, Refused> {
    let data = wire::object(&entry.data)?;
    let named = |member: &str| data.get(member).and_then(serde_json::Value::as_str);
    let missing = || Problem::internal("An outcome without its members.");
    let release = named("release")
        .and_then(|text| Id::parse(text).ok())
        .ok_or_else(missing)?;
    if entry.kind == TimelineKind::AppliedChange {
        return Ok(OperationResult {
            release: Some(release),
            ..OperationResult::default()
        });
    }
    let plan = named("plan").and_then(|text| Id::parse(text).ok());
    let observation = named("observation").and_then(|text| Id::parse(text).ok());
    Ok(OperationResult {
        adoption: Some(Adoption {
            plan: plan.ok_or_else(missing)?,
            release,
            observation: observation.ok_or_else(missing)?,
        }),
        ..OperationResult::default()
    })
}

pub(super) fn body(row: &OperationRow, beside: &OperationExtras) -> Result<Operation, Refused> {
    let is_job = row.draft.is_some();
    // A job counts its events in its row; any other operation has its machine's entries.
    let last_event = match beside.last_entry {
        Some(number) => Some(number),
        None => is_job.then_some(row.last_event),
    };
    let created_by = match (row.created_by, &row.fence) {
        (Some(signed), _) => By::Acting(wire::acting(signed)),
        (None, Some(fence)) => By::Controller(Controller {
            controller: fence.owner.instance().to_owned(),
            generation: Some(wire::count(fence.generation.0)),
            epoch: fence.epoch,
        }),
        (None, None) => return Err(Problem::internal("An operation by nobody.").into()),
    };
    let draft = row.draft.map(|(draft, _)| draft);
    let result = match (row.result_release, row.result_import_base) {
        (Some(release), _) => Some(OperationResult {
            release: Some(release),
            ..OperationResult::default()
        }),
        (None, Some(_)) => Some(OperationResult {
            draft,
            ..OperationResult::default()
        }),
        (None, None) => beside.outcome.as_ref().map(outcome).transpose()?,
    };
    let attempts = beside.attempts.iter().map(attempt);
    let attempts = attempts.collect::<Result<Vec<_>, _>>()?;
    Ok(Operation {
        id: row.id,
        kind: row.kind,
        state: OperationState::parse(&row.state)
            .ok_or_else(|| Problem::internal("An operation in an unknown state."))?,
        epoch: row.epoch,
        last_event: last_event.map(wire::count),
        owner_generation: row
            .fence
            .as_ref()
            .map(|fence| wire::count(fence.generation.0)),
        subject: OperationSubject {
            draft,
            draft_revision: row.draft.map(|(_, revision)| wire::count(revision.0)),
            ingestion: row.claim,
            plan: row.plan,
            machine: if is_job { None } else { row.machine },
            decision: beside.decision,
        },
        created_by,
        created_at: wire::time(row.created_at),
        result,
        error: error(row)?,
        attempts: row.kind.sends().then_some(attempts),
    })
}

/// What is recorded beside these rows. A job has nothing there.
async fn beside<S: StoreReads>(
    rows: &mut S,
    of: &[OperationRow],
) -> Result<BTreeMap<OperationId, OperationExtras>, StoreError> {
    let others = of.iter().filter(|row| row.draft.is_none());
    let others: Vec<OperationId> = others.map(|row| row.id).collect();
    let mut extras = rows.operation_extras(&others).await?;
    let runs = of.iter().filter(|row| row.kind == OperationKind::Action);
    let runs: BTreeSet<OperationId> = runs.map(|row| row.id).collect();
    if !runs.is_empty() {
        for run in rows.find(&RunFilter::Named(runs)).await? {
            extras.entry(run.id).or_default().decision = Some(run.decision);
        }
    }
    Ok(extras)
}

async fn list<W: World>(
    call: Call<'_, W, routes::ListOperations>,
) -> Handled<routes::ListOperations> {
    let filter = OperationFilter {
        plan: call.filter("plan")?,
        machine: call.filter("machine")?,
        cluster: call.filter("cluster")?,
        release: call.filter("release")?,
        state: call.query.value("state").map(str::to_owned),
        kind: call.query.value("kind").map(str::to_owned),
    };
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let found = async {
        let paged = snapshot.list(&filter, &page).await?;
        let extras = beside(&mut snapshot, &paged.items).await?;
        Ok((paged, extras))
    }
    .await;
    let (paged, extras) = closing(snapshot, found).await?;
    let none = OperationExtras::default();
    let items = paged
        .items
        .iter()
        .map(|row| body(row, extras.get(&row.id).unwrap_or(&none)))
        .collect::<Result<Vec<_>, _>>()?;
    let paged = Paged {
        items,
        more: paged.more,
    };
    Ok(call.paged(&scope, paged, |one| one.id.to_string(), |one| one))
}

async fn read<W: World>(
    call: Call<'_, W, routes::ReadOperation>,
) -> Handled<routes::ReadOperation> {
    let id = call.at.operation;
    let (mut snapshot, _) = call.read().await?;
    let found = async {
        let Some(row) = snapshot.read(id).await? else {
            return Ok(None);
        };
        let extras = beside(&mut snapshot, std::slice::from_ref(&row)).await?;
        Ok(Some((row, extras)))
    }
    .await;
    let (row, mut extras) = closing(snapshot, found).await?.ok_or_else(missing)?;
    let extras = extras.remove(&row.id).unwrap_or_default();
    Ok(ok(&body(&row, &extras)?))
}

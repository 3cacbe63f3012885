//! Ingestions: their start, their reads, their takeover and abandonment.

use bronzeward_api::bodies::ingestion::{Ingestion, IngestionAccepted, StartKind};
use bronzeward_api::routes::{self, Endpoint};
use bronzeward_core::problem::Problem;
use bronzeward_engine::ingestion::start::{ClaimRead, IngestionStart};
use bronzeward_engine::ingestion::{Ingester, Input, Start, read_claim};
use bronzeward_engine::ports::store::{ClaimFilter, List, Paged, Read, RequestReads, StoreError};
use bronzeward_engine::request::{Refused, Rendered};
use bronzeward_engine::world::World;
use bronzeward_machineconfig::secret::Unresolved;
use bronzeward_words::Staging;
use bronzeward_words::id::{IngestionId, OperationId};
use bronzeward_words::{IngestionKind, IngestionState};

use super::{said, wire};
use crate::call::{Accepted, Call, closing, missing};
use crate::handlers::served;
use crate::reply::{Handled, Reply, ok};

served! {
    StartIngestion => start,
    ListIngestions => list,
    ReadIngestion => read,
    TakeOverIngestion => take_over,
    AbandonIngestion => abandon,
}

/// 503 in a process without a provider.
pub(super) fn ingester<'a, W: World>(call: &Accepted<'a, W>) -> Result<&'a Ingester<W>, Refused> {
    call.app.ingester.as_ref().ok_or_else(|| {
        Problem::dependency_unavailable("This process has no provider for ingestion.").into()
    })
}

fn body(read: &ClaimRead) -> Result<Ingestion, Refused> {
    let row = &read.row;
    Ok(Ingestion {
        id: row.id,
        kind: row.kind,
        mode: row.mode,
        state: read.state,
        review: row.review,
        machine: row.machine,
        draft: row.draft,
        operation: read.operation,
        owner_generation: wire::count(row.fence.generation.0),
        lease_until: wire::time(row.lease_until),
        expires_at: wire::time(row.expires_at),
        created_at: wire::time(row.created_at),
        secrets: None,
    })
}

async fn list<W: World>(
    call: Call<'_, W, routes::ListIngestions>,
) -> Handled<routes::ListIngestions> {
    let (machine, cluster) = (call.filter("machine")?, call.filter("cluster")?);
    let state = call.query.value("state").and_then(IngestionState::parse);
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let rules = call.app.db.rules();
    let found = async {
        let now = snapshot.clock().await?;
        let filter = ClaimFilter {
            state,
            machine,
            cluster,
            now,
        };
        let paged = snapshot.list(&filter, &page).await?;
        let items = paged.items.into_iter();
        let items = items
            .map(|(row, operation)| read_claim(&rules, row, operation, now))
            .collect::<Result<Vec<_>, StoreError>>()?;
        Ok((items, paged.more))
    }
    .await;
    let (items, more) = closing(snapshot, found).await?;
    let items = items.iter().map(body).collect::<Result<Vec<_>, _>>()?;
    let paged = Paged { items, more };
    Ok(call.paged(&scope, paged, |one| one.id.to_string(), |one| one))
}

/// The ingestion that a read's path names, as a read treats it.
pub(super) async fn found<W: World>(
    call: &Accepted<'_, W>,
    id: IngestionId,
) -> Result<ClaimRead, Refused> {
    let (mut snapshot, _) = call.read().await?;
    let rules = call.app.db.rules();
    let found = async {
        let now = snapshot.clock().await?;
        let found = snapshot.read(id).await?;
        found
            .map(|(row, operation)| read_claim(&rules, row, operation, now))
            .transpose()
    }
    .await;
    closing(snapshot, found).await?.ok_or_else(missing)
}

async fn read<W: World>(
    call: Call<'_, W, routes::ReadIngestion>,
) -> Handled<routes::ReadIngestion> {
    let read = found(&call, call.at.ingestion).await?;
    let mut one = body(&read)?;
    one.secrets = read.row.taken.as_deref().map(said::taken);
    Ok(ok(&one))
}

async fn start<W: World>(
    mut call: Call<'_, W, routes::StartIngestion>,
) -> Handled<routes::StartIngestion> {
    let write = call.write().await?;
    let sent = write.body;
    let mode = sent.staging;
    let review = sent.review == Some(true);
    if review && mode == Staging::Transient {
        let problem = Problem::validation("review-needs-encrypted-staging")
            .say("A review needs encrypted staging.");
        return Err(problem.into());
    }
    let said = said::said(sent.marks, sent.not_secret, sent.declarations)?;
    let start = IngestionStart {
        kind: match sent.kind {
            StartKind::Import => IngestionKind::Import,
            StartKind::DriftAdoption => IngestionKind::DriftAdoption,
        },
        machine: sent.machine,
        draft: sent.draft,
        source: sent.source,
        mode,
        review,
        if_match: write.if_match,
    };
    let input = match sent.document {
        Some(document) => Input::Document(Unresolved::new(document.into_inner().into_bytes())),
        None => Input::Machine,
    };
    let ingester = ingester(&call)?;
    let reply = call.reply();
    let (answer, issued) = call
        .requests()
        .start_ingestion(
            &write.admitted,
            &start,
            ingester.settings.timers,
            |operation, ingestion| handle(reply, operation, ingestion, None),
        )
        .await?;
    if let Some(issued) = issued {
        ingester.begin(Start {
            issued,
            input,
            said,
        });
    }
    Ok(call.answer(answer))
}

async fn take_over<W: World>(
    mut call: Call<'_, W, routes::TakeOverIngestion>,
) -> Handled<routes::TakeOverIngestion> {
    let id = call.at.ingestion;
    let write = call.write().await?;
    let ingester = ingester(&call)?;
    let reply = call.reply();
    let answer = call
        .requests()
        .take_over_ingestion(
            &write.admitted,
            id,
            ingester.settings.timers,
            |operation, ingestion| handle(reply, operation, ingestion, None),
        )
        .await?;
    if !answer.replayed {
        ingester.begin_resumed(id);
    }
    Ok(call.answer(answer))
}

async fn abandon<W: World>(
    mut call: Call<'_, W, routes::AbandonIngestion>,
) -> Handled<routes::AbandonIngestion> {
    let id = call.at.ingestion;
    let write = call.write().await?;
    let reply = call.reply();
    let answer = call
        .requests()
        .abandon_ingestion(&write.admitted, id, |read| reply.with(body(read)))
        .await?;
    Ok(call.answer(answer))
}

/// The handle of an ingestion, with the generation that a mark took.
pub(super) fn handle<E: Endpoint<Answer = IngestionAccepted>>(
    reply: Reply<E>,
    operation: OperationId,
    ingestion: IngestionId,
    generation: Option<u64>,
) -> Rendered {
    let handle = IngestionAccepted {
        operation,
        ingestion,
        generation,
    };
    reply.accepted(operation, Ok(handle))
}

//! Releases and their machines' redacted reviews.

use bronzeward_api::bodies::cluster::Contract;
use bronzeward_api::bodies::release as bodies;
use bronzeward_api::bodies::release::{
    Overriding, Provenance, ProvenanceSource, Release, ReleaseContinuation, ReleaseMachine,
    ReleaseReview, ReleaseSource, Renderer,
};
use bronzeward_api::routes::{self, Endpoint};
use bronzeward_core::problem::Problem;
use bronzeward_core::release::RendererRecord;
use bronzeward_engine::ports::store::{
    CoveredRow, Find, LeftOut, LeftOutOf, List, MachinesOf, NewContinuation, Outcome, Paged,
    ProvenanceOf, ProvenanceRow, Read, ReleaseRow, ReleaseSourceRow, ReleasesOf, SourcesOf,
    StoreError,
};
use bronzeward_engine::request::Refused;
use bronzeward_engine::world::{RawSnapshot, World};
use bronzeward_words::talos::Contract as CoreContract;

use super::{cluster, wire};
use crate::call::{Call, closing, missing};
use crate::handlers::served;
use crate::reply::{Handled, ok};

served! {
    ListReleases => list,
    ReadRelease => read,
    ContinueRelease => go_on,
    ReadReleaseReview => review,
}

fn contract(of: CoreContract) -> Result<Contract, Refused> {
    cluster::contract(&of.to_string())
}

fn source(row: &ReleaseSourceRow) -> Result<ReleaseSource, Refused> {
    Ok(ReleaseSource {
        kind: row.kind,
        head: row.head,
        revision: row.revision,
        head_revision: wire::count(row.head_revision.0),
    })
}

fn machine(row: &CoveredRow) -> Result<ReleaseMachine, Refused> {
    let review = routes::ReadReleaseReview {
        release: row.release,
        machine: row.machine,
    };
    Ok(ReleaseMachine {
        machine: row.machine,
        mode: row.platform,
        publication_observation: row.observation,
        observed: row.observed,
        renderer: row.renderer.as_ref().map(renderer).transpose()?,
        review: review.path(),
    })
}

fn renderer(record: &RendererRecord) -> Result<Renderer, Refused> {
    Ok(Renderer {
        contract: contract(record.contract)?,
        machinery_version: record.machinery_version.clone(),
        machinery_checksum: record.machinery_checksum.clone(),
        kubernetes_version: record.kubernetes_version.clone(),
    })
}

/// A release with its sources, its machines and those that it leaves out.
type Whole = (
    ReleaseRow,
    Vec<ReleaseSourceRow>,
    Vec<CoveredRow>,
    Vec<LeftOut>,
);

fn body((row, sources, machines, left_out): &Whole) -> Result<Release, Refused> {
    let left_out = left_out.iter().map(|out| bodies::LeftOut {
        machine: out.machine,
        minor: out.minor.to_string(),
    });
    Ok(Release {
        id: row.id,
        cluster: row.cluster,
        draft: row.draft,
        draft_revision: wire::count(row.draft_revision.0),
        operation: row.operation,
        published_by: wire::acting(row.by),
        published_at: wire::time(row.at),
        renderer: renderer(&row.renderer)?,
        sources: sources.iter().map(source).collect::<Result<_, _>>()?,
        machines: machines.iter().map(machine).collect::<Result<_, _>>()?,
        left_out: left_out.collect(),
    })
}

async fn whole<W: World>(
    snapshot: &mut RawSnapshot<W>,
    rows: Vec<ReleaseRow>,
) -> Result<Vec<Whole>, StoreError> {
    let ids = || rows.iter().map(|row| row.id).collect();
    let (sources, machines, left_out) = (SourcesOf(ids()), MachinesOf(ids()), LeftOutOf(ids()));
    let mut sources = wire::by_owner(snapshot.find(&sources).await?);
    let mut left_out = wire::by_owner(snapshot.find(&left_out).await?);
    let machines = snapshot.find(&machines).await?;
    let mut machines = wire::by_owner(machines.into_iter().map(|row| (row.release, row)));
    let each = rows.into_iter().map(|row| {
        let id = row.id;
        (row, sources(id), machines(id), left_out(id))
    });
    Ok(each.collect())
}

async fn list<W: World>(call: Call<'_, W, routes::ListReleases>) -> Handled<routes::ListReleases> {
    let cluster = call.filter("cluster")?;
    let (mut snapshot, read) = call.read().await?;
    let scope = call.scope(read, call.order());
    let page = call.page(&scope)?;
    let found = async {
        let paged = snapshot.list(&ReleasesOf(cluster), &page).await?;
        Ok((whole::<W>(&mut snapshot, paged.items).await?, paged.more))
    }
    .await;
    let (items, more) = closing(snapshot, found).await?;
    let items = items.iter().map(body).collect::<Result<Vec<_>, _>>()?;
    let paged = Paged { items, more };
    Ok(call.paged(
        &scope,
        paged,
        |release| release.id.to_string(),
        |release| release,
    ))
}

async fn read<W: World>(call: Call<'_, W, routes::ReadRelease>) -> Handled<routes::ReadRelease> {
    let id = call.at.release;
    let (mut snapshot, _) = call.read().await?;
    let found = async {
        match snapshot.read(id).await? {
            Some(row) => Ok(whole::<W>(&mut snapshot, vec![row]).await?.pop()),
            None => Ok(None),
        }
    }
    .await;
    let found = closing(snapshot, found).await?.ok_or_else(missing)?;
    Ok(ok(&body(&found)?))
}

fn provenance(row: &ProvenanceRow) -> Result<Provenance, Refused> {
    let number = |number: i32| u64::try_from(number).map_err(|_| Refused::from(negative()));
    let (output, overridden_by) = match &row.outcome {
        Outcome::Output(path) => (Some(path.clone()), None),
        Outcome::Overridden(by, digest) => {
            let overriding = Overriding {
                revision: *by,
                digest: digest.hex(),
            };
            (None, Some(overriding))
        }
    };
    Ok(Provenance {
        reference: row.version.name.as_str().to_owned(),
        version: row.version.version,
        encoding: row.encoding,
        member: row.member.map(number).transpose()?,
        source: ProvenanceSource {
            revision: row.source,
            digest: row.source_digest.hex(),
            path: row.path.clone(),
            occurrence: number(row.occurrence)?,
        },
        output,
        overridden_by,
    })
}

fn negative() -> Problem {
    Problem::internal("A stored position is negative.")
}

async fn review<W: World>(
    call: Call<'_, W, routes::ReadReleaseReview>,
) -> Handled<routes::ReadReleaseReview> {
    let id = call.at.release;
    let of = call.at.machine;
    let (mut snapshot, _) = call.read().await?;
    let found = async {
        let row = snapshot.read((id, of)).await?;
        let records = snapshot.find(&ProvenanceOf(id, of)).await?;
        Ok(row.map(|row| (row, records)))
    }
    .await;
    let (row, records) = closing(snapshot, found).await?.ok_or_else(missing)?;
    let (configuration, notice) = match row.review {
        Ok(configuration) => (Some(configuration), None),
        Err(notice) => (None, Some(notice)),
    };
    Ok(ok(&ReleaseReview {
        release: row.release,
        machine: row.machine,
        mode: row.platform,
        configuration,
        notice,
        provenance: records.iter().map(provenance).collect::<Result<_, _>>()?,
    }))
}

fn continuation(new: &NewContinuation) -> Result<ReleaseContinuation, Refused> {
    Ok(ReleaseContinuation {
        release: new.release,
        operation: new.failure,
        machine: new.machine,
        by: wire::acting(new.by),
        reason: new.reason.clone(),
        act: new.act,
        at: wire::time(new.at),
    })
}

/// The rest of a release goes on after a failure of it.
async fn go_on<W: World>(
    mut call: Call<'_, W, routes::ContinueRelease>,
) -> Handled<routes::ContinueRelease> {
    let release = call.at.release;
    let write = call.write().await?;
    let failure = write.body.operation;
    let reason = write.body.reason.as_str();
    let reply = call.reply();
    let answer = call
        .requests()
        .continue_release(&write.admitted, release, failure, reason, |new| {
            reply.with(continuation(new))
        })
        .await?;
    Ok(call.answer(answer))
}

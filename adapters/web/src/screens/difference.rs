//! A machine that someone else changed: what differs, and the steps to accept it or put it back.
//!
//! A reading keeps no text. So the difference is known only once the machine was imported again.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use axum::response::Redirect;
use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::bodies::draft::{CreateDraft, DraftState};
use bronzeward_client::api::bodies::ingestion::{Ingestion, StartIngestion, StartKind};
use bronzeward_client::api::bodies::machine::Machine;
use bronzeward_client::api::bodies::operation::Operation;
use bronzeward_client::api::bodies::plan::{CreatePlan, Plan};
use bronzeward_client::api::{Text, routes};
use bronzeward_client::leaves::{self, Leaf};
use bronzeward_client::wording;
use bronzeward_words::id::{MachineId, ReleaseId};
use bronzeward_words::{
    IngestionKind, IngestionSource, IngestionState, PlanKind, PlanMode, Staging,
};

use super::{change, import};
use crate::failure::Result;
use crate::form::Form;
use crate::frame::Page;
use crate::names::Names;
use crate::show;
use crate::submitted::{Submitted, malformed};
use crate::visit::Visit;

#[derive(Template)]
#[template(path = "difference.html")]
struct Difference<'a> {
    names: Names,
    machine: &'a Machine,
    plans: Vec<Plan>,
    accepting: Accepting,
    compared: Option<Compared>,
    read: Form,
    put_back: Option<Form>,
}

/// How far accepting has come.
#[derive(Default)]
struct Accepting {
    import: Option<Ingestion>,
    publication: Option<Operation>,
    /// The wanted release, where it was made from the import.
    release: Option<ReleaseId>,
    next: Option<Form>,
}

struct Compared {
    /// By field, what was applied and what is there.
    differ: BTreeMap<String, [Option<String>; 2]>,
    /// An import leaves out what fragments give, so nothing is known of these fields.
    of_fragments: BTreeSet<String>,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let id: MachineId = visit.at(2)?;
    let mut accepting = accepting(&visit, id).await?;
    let (machine, names, mut plans) = tokio::try_join!(
        visit.read(routes::ReadMachine::new(id)),
        Names::read(&visit),
        change::open_plans(&visit, id.as_str()),
    )?;
    plans.retain(|plan| plan.drift_record.is_some());
    let at = |verb| format!("/machines/{id}/{verb}");
    if let Some(release) = accepting.release {
        let applied = machine.applied.as_ref().map(|applied| applied.release);
        let form = visit.form::<routes::CreatePlan>(at("accept"), "Plan to accept it");
        accepting.next = Some(form.main().with("release", release));
        if machine.desired != Some(release) || applied == Some(release) {
            accepting = Accepting::default();
        }
    }
    let reads = accepting
        .import
        .as_ref()
        .is_some_and(|one| one.state.is_owned());
    let publishes = accepting
        .publication
        .as_ref()
        .is_some_and(|one| !one.state.is_terminal());
    let label = if accepting.import.is_some() {
        "Read it again"
    } else {
        "Read what it has"
    };
    let title = format!("Accept what {:.200} has", names.of(&id));
    let put_back = visit.form::<routes::CreatePlan>(at("put-back"), "Plan to put it back");
    let shown = Difference {
        names,
        machine: &machine,
        plans,
        compared: compared(&visit, &machine, &accepting).await?,
        read: visit
            .form::<routes::StartIngestion>(at("read"), label)
            .with("cluster", machine.cluster)
            .with("title", title),
        put_back: machine
            .desired
            .filter(|_| accepting.release.is_none())
            .map(|release| put_back.with("release", release)),
        accepting,
    };
    Ok(Page::new("Changed by someone else", &shown)?.expecting(reads || publishes))
}

async fn accepting(visit: &Visit, machine: MachineId) -> Result<Accepting> {
    let its = [("machine", machine.as_str())];
    let latest = visit
        .page(routes::ListIngestions, &its, "", 1)
        .await?
        .items
        .pop();
    let Some(import) = latest.filter(|one| one.kind == IngestionKind::DriftAdoption) else {
        return Ok(Accepting::default());
    };
    let draft = visit
        .api
        .send(routes::ReadDraft::new(import.draft), ())
        .await?;
    let filters = [
        ("kind", "publish"),
        ("cluster", draft.body.cluster.as_str()),
    ];
    let publications = visit
        .page(routes::ListOperations, &filters, "", 20)
        .await?
        .items;
    let publication = publications
        .into_iter()
        .find(|one| one.subject.draft == Some(import.draft));
    let release = publication
        .as_ref()
        .and_then(|one| one.result.as_ref()?.release);
    if draft.body.state != DraftState::Open && release.is_none() {
        return Ok(Accepting::default());
    }
    let idle = publication
        .as_ref()
        .is_none_or(|one| one.state.is_terminal());
    let next = (import.state == IngestionState::Released && idle).then(|| {
        let form = visit.form::<routes::PublishDraft>(
            format!("/machines/{machine}/publish"),
            "Publish the draft",
        );
        form.main()
            .with("draft", import.draft)
            .with("etag", draft.etag.unwrap_or_default())
    });
    Ok(Accepting {
        import: Some(import),
        publication,
        release,
        next,
    })
}

async fn compared(
    visit: &Visit,
    machine: &Machine,
    accepting: &Accepting,
) -> Result<Option<Compared>> {
    let (Some(import), Some(applied)) = (&accepting.import, &machine.applied) else {
        return Ok(None);
    };
    let of = |release| visit.read(routes::ReadReleaseReview::new(release, machine.id));
    let there = match accepting.release {
        Some(release) => of(release).await?.configuration,
        None => import::text(visit, import).await?,
    };
    let (Some(there), Some(was)) = (there, of(applied.release).await?.configuration) else {
        return Ok(None);
    };
    let mut given = Vec::new();
    for source in visit
        .read(routes::ReadRelease::new(applied.release))
        .await?
        .sources
    {
        if let Some(revision) = source.revision.and_then(|id| id.as_str().parse().ok()) {
            let fragment = visit
                .read(routes::ReadFragmentRevision { revision })
                .await?;
            given.extend(leaves::of(&fragment.document));
        }
    }
    Ok(Some(compare(
        [&leaves::of(&was), &leaves::of(&there)],
        &given,
    )))
}

fn compare(sides: [&[Leaf]; 2], given: &[Leaf]) -> Compared {
    let given: Vec<_> = given.iter().map(Leaf::keys).collect();
    let mut compared = Compared {
        differ: BTreeMap::new(),
        of_fragments: BTreeSet::new(),
    };
    for (side, other) in [(0, 1), (1, 0)] {
        for leaf in sides[side] {
            let (keys, field) = (leaf.keys(), wording::place(&leaf.path));
            let same = |one: &Leaf| {
                (one.value == leaf.value || one.withheld || leaf.withheld) && one.keys() == keys
            };
            if given.contains(&keys) {
                compared.of_fragments.insert(field);
            } else if !sides[other].iter().any(same) {
                let value = if leaf.withheld {
                    "withheld"
                } else {
                    &leaf.value
                };
                // Several documents can have one field.
                let cell = &mut compared.differ.entry(field).or_default()[side];
                *cell = Some(
                    cell.take()
                        .map_or(value.to_owned(), |first| format!("{first}, {value}")),
                );
            }
        }
    }
    compared
}

pub async fn read(form: Submitted) -> Result<Redirect> {
    let refusal = |error| form.refusal(error).of("The machine was not read");
    let body = CreateDraft {
        cluster: form.fields.parsed("cluster")?,
        title: Text::new(form.fields.one("title")).ok_or_else(|| malformed("title"))?,
    };
    let write = form.write::<routes::CreateDraft>("")?;
    let draft = form
        .visit
        .api
        .send(routes::CreateDraft, (&write, &body))
        .await
        .map_err(refusal)?;
    let body = StartIngestion {
        kind: StartKind::DriftAdoption,
        machine: form.visit.at(2)?,
        draft: draft.body.id,
        source: IngestionSource::Machine,
        staging: Staging::Encrypted,
        review: Some(true),
        document: None,
        marks: None,
        not_secret: None,
        declarations: None,
    };
    let write = form
        .write::<routes::StartIngestion>("")?
        .if_match(draft.etag.unwrap_or_default());
    form.visit
        .api
        .send(routes::StartIngestion, (&write, &body))
        .await
        .map_err(refusal)?;
    form.back()
}

pub async fn publish(form: Submitted) -> Result<Redirect> {
    let route = routes::PublishDraft::new(form.fields.parsed("draft")?);
    form.send(route, Nothing {}, "The draft was not published")
        .await?;
    form.back()
}

pub async fn accept(form: Submitted) -> Result<Redirect> {
    plan(form, PlanKind::Adopt).await
}

pub async fn put_back(form: Submitted) -> Result<Redirect> {
    plan(form, PlanKind::ApplyConfig).await
}

async fn plan(form: Submitted, operation: PlanKind) -> Result<Redirect> {
    let body = CreatePlan {
        release_id: form.fields.parsed("release")?,
        machine: form.visit.at(2)?,
        operation,
        mode: operation.sends().then_some(PlanMode::NoReboot),
        expires_in_seconds: None,
        max_observation_age_seconds: None,
        check_validity_seconds: None,
        transport_deadline_seconds: None,
        verification_deadline_seconds: None,
        max_attempts: None,
        try_timeout_seconds: None,
        allow_two_etcd_members: None,
    };
    let plan = form
        .send(routes::CreatePlan, body, "No plan was made")
        .await?;
    Ok(Redirect::to(&format!("/changes/{}", plan.release)))
}

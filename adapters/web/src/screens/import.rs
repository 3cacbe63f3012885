//! An import's text before it is stored, for the author who looks for secrets in it.

use askama::Template;
use axum::response::Redirect;
use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::bodies::ingestion::{Ingestion, MarkIngestion};
use bronzeward_client::api::bodies::problem::Problem;
use bronzeward_client::api::{InputText, routes};
use bronzeward_client::leaves::{self, Leaf};
use bronzeward_client::suspects::{Suspect, suspects};
use bronzeward_client::wording;
use bronzeward_words::{EventKind, IngestionKind, IngestionState, JobEventKind, Role, Staging};
use chrono::Utc;

use crate::failure::{Failure, Result};
use crate::form::Form;
use crate::frame::Page;
use crate::names::Names;
use crate::show;
use crate::submitted::Submitted;
use crate::visit::Visit;

#[derive(Template)]
#[template(path = "import.html")]
struct Import<'a> {
    names: Names,
    import: &'a Ingestion,
    draft: String,
    text: Option<String>,
    forms: Vec<Form>,
    suspects: Vec<Suspect>,
    error: Option<Problem>,
    /// The rule by which the secret that was named last was refused.
    refused: Option<String>,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let import = visit.read(routes::ReadIngestion::new(visit.at(2)?)).await?;
    let (names, draft, operation, text, refused) = tokio::try_join!(
        Names::read(&visit),
        visit.read(routes::ReadDraft::new(import.draft)),
        visit.read_any(import.operation.map(routes::ReadOperation::new)),
        text(&visit, &import),
        refused(&visit, &import),
    )?;
    let mut values = leaves::of(text.as_deref().unwrap_or_default());
    values.retain(|leaf| !leaf.withheld);
    let suspects = suspects(text.as_deref().unwrap_or_default());
    values.sort_by_key(|leaf| suspects.iter().all(|one| one.place != leaf.path));
    let shown = Import {
        names,
        import: &import,
        draft: draft.title,
        text,
        forms: forms(&visit, &import, &values),
        suspects,
        error: operation.and_then(|one| one.error),
        refused,
    };
    Ok(Page::new("Import", &shown)?.expecting(import.state.is_owned()))
}

/// While it waits for its review, and for an author alone.
pub async fn text(visit: &Visit, import: &Ingestion) -> Result<Option<String>> {
    let readable = import.state == IngestionState::Paused && visit.holds(&[Role::Author]);
    let review = visit.read_any(readable.then_some(routes::ReadIngestionReview::new(import.id)));
    Ok(review.await?.map(|review| review.document.into_inner()))
}

async fn refused(visit: &Visit, import: &Ingestion) -> Result<Option<String>> {
    let (IngestionState::Paused, Some(operation)) = (import.state, import.operation) else {
        return Ok(None);
    };
    let events = visit
        .all(routes::ListOperationEvents { operation }, &[])
        .await?;
    let last = events
        .iter()
        .rfind(|event| event.kind != EventKind::Job(JobEventKind::Paused));
    let refusal = last.filter(|event| event.kind == EventKind::Job(JobEventKind::MarkRefused));
    Ok(refusal.map(|event| {
        let rule = event.data.get("rule").and_then(|rule| rule.as_str());
        rule.unwrap_or("unknown").to_owned()
    }))
}

fn forms(visit: &Visit, import: &Ingestion, values: &[Leaf]) -> Vec<Form> {
    let at = |verb| format!("/imports/{}/{verb}", import.id);
    let mut forms = Vec::new();
    if import.state == IngestionState::Paused {
        let places = values
            .iter()
            .map(|leaf| (leaf.path.clone(), wording::place(&leaf.path)));
        let secrets = visit.form::<routes::MarkIngestion>(at("secrets"), "Choose secrets");
        let store =
            visit.form::<routes::ContinueIngestion>(at("continue"), "No secret is left: store it");
        forms.extend([secrets.choosing("Move to OpenBao", places), store.main()]);
    }
    let lapsed = import.state.is_owned() && show::instant(&import.lease_until) < Utc::now();
    if lapsed && import.mode == Staging::Encrypted {
        forms.push(visit.form::<routes::TakeOverIngestion>(at("take-over"), "Take over"));
    }
    if !import.state.is_terminal() {
        forms.push(visit.form::<routes::AbandonIngestion>(at("abandon"), "Abandon"));
    }
    forms
}

pub async fn name_secrets(form: Submitted) -> Result<Redirect> {
    let marks: Vec<_> = form
        .fields
        .each("chosen")?
        .into_iter()
        .map(InputText::new)
        .collect();
    if marks.is_empty() {
        return Err(Failure::invalid("No value was chosen."));
    }
    let route = routes::MarkIngestion::new(form.visit.at(2)?);
    form.send(route, MarkIngestion { marks }, "Nothing was moved")
        .await?;
    form.back()
}

pub async fn go_on(form: Submitted) -> Result<Redirect> {
    let route = routes::ContinueIngestion::new(form.visit.at(2)?);
    form.send(route, Nothing {}, "The text was not stored")
        .await?;
    form.back()
}

pub async fn take_over(form: Submitted) -> Result<Redirect> {
    let route = routes::TakeOverIngestion::new(form.visit.at(2)?);
    form.send(route, Nothing {}, "The import was not taken over")
        .await?;
    form.back()
}

pub async fn abandon(form: Submitted) -> Result<Redirect> {
    let route = routes::AbandonIngestion::new(form.visit.at(2)?);
    form.send(route, Nothing {}, "The import was not abandoned")
        .await?;
    form.back()
}

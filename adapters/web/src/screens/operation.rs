//! One operation: what was sent and answered, and what a person can decide about it.

use std::convert::Infallible;

use askama::Template;
use axum::response::sse::{self, Sse};
use axum::response::{IntoResponse, Redirect, Response};
use bronzeward_client::api::bodies::machine::Observation;
use bronzeward_client::api::bodies::operation::{
    AccountAttempt, Operation, ResolutionState, ResolveOperation, TakeOverOperation,
};
use bronzeward_client::api::bodies::timeline::Event;
use bronzeward_client::api::{Whole, routes};
use bronzeward_client::settling::{self, Settling};
use bronzeward_client::wording;
use bronzeward_words::id::{AttemptId, OperationId};
use bronzeward_words::{OperationKind, OperationState as Is};

use crate::failure::Result;
use crate::form::Form;
use crate::frame::Page;
use crate::names::Names;
use crate::show;
use crate::submitted::{Submitted, malformed};
use crate::visit::Visit;

#[derive(Template)]
#[template(path = "operation.html")]
struct Shown<'a> {
    title: &'a str,
    names: &'a Names,
    operation: &'a Operation,
    events: Vec<Event>,
    forms: Vec<Form>,
    lost: Option<(AttemptId, Settling<'a>)>,
    floor_seconds: u64,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let id: OperationId = visit.at(2)?;
    let operation = visit.read(routes::ReadOperation::new(id)).await?;
    let (names, events) = tokio::try_join!(
        Names::read(&visit),
        visit.all(routes::ListOperationEvents::new(id), &[])
    )?;
    let lost = settling::lost(&operation).filter(|_| operation.state == Is::Unresolved);
    let readings = match lost.and(operation.subject.machine) {
        Some(machine) => {
            visit
                .page(routes::ListObservations { machine }, &[], "", 500)
                .await?
                .items
        }
        None => Vec::new(),
    };
    let floor_seconds = visit.read(routes::ReadServer).await?.settle_floor_seconds;
    let lost = lost.map(|one| {
        (
            one.id,
            settling::settling(one.id, &events, &readings, floor_seconds),
        )
    });
    let machine = operation
        .subject
        .machine
        .map(|id| names.of(&id))
        .unwrap_or_default();
    let title = match machine.is_empty() {
        true => show::capital(wording::operation_kind(operation.kind)),
        false => show::capital(&wording::operation_on(operation.kind, &machine)),
    };
    // Readings are no events of the operation.
    let soon = matches!(lost, Some((_, Settling::From(at))) if show::is_near(at));
    let shown = Shown {
        title: &title,
        names: &names,
        operation: &operation,
        events,
        forms: forms(&visit, &operation, &machine, lost.as_ref()),
        lost,
        floor_seconds,
    };
    let page = Page::new(&title, &shown)?.expecting(soon);
    Ok(page.following((!operation.state.is_terminal()).then_some(id)))
}

pub fn troubled(operation: &Operation) -> bool {
    matches!(
        operation.state,
        Is::Failed | Is::Rejected | Is::Unresolved | Is::Staged
    )
}

/// What its state means for the machine and the cluster.
pub fn meaning(operation: &Operation) -> &'static str {
    match operation.state {
        state if operation.kind == OperationKind::Action => meaning_of_run(state),
        _ if !operation.kind.sends() => "This sends nothing to a machine.",
        Is::Queued | Is::Running | Is::Committed => "Nothing was sent yet.",
        Is::Sending => "The configuration is on its way.",
        Is::Verifying => "The machine took the configuration and is being read.",
        Is::Staged => {
            "Reboot the machine when it suits you. The rest of the cluster waits for that."
        }
        Is::Succeeded | Is::Completed => "The machine was read with the approved configuration.",
        Is::Rejected => "The machine refused the configuration and changed nothing.",
        Is::Failed => "The machine did not show the approved configuration in good health.",
        Is::Cancelled => "Nothing was sent, and nothing will be.",
        Is::Unresolved if settling::lost(operation).is_some() => {
            "An answer was lost. Nothing else is sent to the cluster until that is settled."
        }
        Is::Unresolved => {
            "It is held until a reading decides it. Nothing else is sent to the cluster."
        }
    }
}

fn meaning_of_run(state: Is) -> &'static str {
    match state {
        Is::Queued | Is::Running | Is::Committed => "Its commands have not started.",
        Is::Sending | Is::Verifying | Is::Staged => {
            "Nothing else changes the cluster until a reader has verified that it has ended."
        }
        Is::Unresolved => {
            "Nobody has shown that it has ended. Nothing else changes the cluster until then."
        }
        Is::Succeeded | Is::Completed => "It has ended, and the reader saw what is wanted.",
        Is::Failed | Is::Rejected => "It has ended, and the difference is still there.",
        Is::Cancelled => "Its commands never started.",
    }
}

/// The node's own count of its configurations, and when it began to count.
fn version(reading: &Observation) -> Option<(&str, &str)> {
    let resource = reading.resource.as_ref()?;
    Some((&resource.version, &resource.created.0))
}

fn warnings(event: &Event) -> Vec<&str> {
    let texts = event
        .data
        .get("warnings")
        .and_then(|all| all["texts"].as_array());
    texts
        .into_iter()
        .flatten()
        .filter_map(|text| text.as_str())
        .collect()
}

fn forms(
    visit: &Visit,
    operation: &Operation,
    machine: &str,
    lost: Option<&(AttemptId, Settling<'_>)>,
) -> Vec<Form> {
    let at = |verb| format!("/operations/{}/{verb}", operation.id);
    let mut forms = Vec::new();
    // Only a verification ends a run.
    if operation.kind == OperationKind::Action {
        return forms;
    }
    if let Some((attempt, Settling::Ready { start, end })) = lost {
        let form = visit
            .form::<routes::AccountAttempt>(at("settle"), "Settle the lost answer")
            .about(
                "You state that the request can no longer land. The next reading then ends \
                the operation, or the configuration is sent again.",
            )
            .asks("reason", "What makes you sure?")
            .confirmed_by(machine);
        forms.push(
            form.main()
                .with("request", attempt)
                .with("start", start.id)
                .with("end", end.id),
        );
    }
    if operation.state == Is::Unresolved && operation.attempts.as_ref().is_none_or(Vec::is_empty) {
        let form = visit.form::<routes::ResolveOperation>(at("close"), "Close");
        let about = "It has sent nothing. Closing frees the machine; the change needs a new plan.";
        forms.push(form.about(about).asks("reason", "Why?"));
    }
    let runs = operation.kind.sends() && !operation.state.is_terminal();
    if let Some(generation) = operation.owner_generation.filter(|_| runs) {
        let form = visit.form::<routes::TakeOverOperation>(at("take-over"), "Take over");
        let about = "Takes the operation from a server that hangs, and holds it. From a server \
            that is gone it is taken over without you.";
        forms.push(
            form.about(about)
                .with("generation", generation)
                .asks("reason", "Why?"),
        );
    }
    forms
}

/// Tells the script that something has happened, and not what: it reads its page again.
pub async fn events(visit: Visit) -> Result<Response> {
    let stream = visit.api.events(visit.at(2)?, None).await?;
    let news = futures::stream::unfold(stream, |mut stream| async {
        stream.chunk().await?;
        Some((
            Ok::<_, Infallible>(sse::Event::default().data("news")),
            stream,
        ))
    });
    Ok(([("x-accel-buffering", "no")], Sse::new(news)).into_response())
}

pub async fn settle(form: Submitted) -> Result<Redirect> {
    let route = routes::AccountAttempt::new(form.visit.at(2)?, form.fields.parsed("request")?);
    let body = AccountAttempt {
        start: form.fields.parsed("start")?,
        end: form.fields.parsed("end")?,
        facts: form.facts()?,
    };
    form.send(route, body, "The lost answer was not settled")
        .await?;
    form.back()
}

pub async fn take_over(form: Submitted) -> Result<Redirect> {
    let generation = Whole::new(form.fields.parsed("generation")?);
    let body = TakeOverOperation {
        generation: generation.ok_or_else(|| malformed("generation"))?,
        reason: form.reason()?,
    };
    let route = routes::TakeOverOperation::new(form.visit.at(2)?);
    form.send(route, body, "The operation was not taken over")
        .await?;
    form.back()
}

pub async fn close(form: Submitted) -> Result<Redirect> {
    let body = ResolveOperation {
        to: ResolutionState::Cancelled,
        reason: form.reason()?,
    };
    let route = routes::ResolveOperation::new(form.visit.at(2)?);
    form.send(route, body, "The operation was not closed")
        .await?;
    form.back()
}

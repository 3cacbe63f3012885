//! Approving, rejecting and pausing. None of them has a key: after a refusal or a silence, what
//! stands now says whether it was done, as by the first of two clicks.

use axum::response::Redirect;
use bronzeward_client::api::bodies::observed::{Context, Decision, SetPause, Shown};
use bronzeward_client::api::routes;
use bronzeward_client::deciding::{Verdict, is_paused};
use bronzeward_client::wording::observed::spelled;
use bronzeward_words::Action;
use bronzeward_words::id::DecisionId;

use super::decision::find;
use crate::failure::{Failure, Result};
use crate::form::Form;
use crate::submitted::Submitted;
use crate::visit::Visit;

pub fn verdicts(visit: &Visit, decision: &Decision) -> Vec<Form> {
    let at = |verb| format!("/decisions/{}/{verb}", decision.id);
    let forms = [
        (
            Verdict::Approve,
            visit
                .form::<routes::ApproveDecision>(at("approve"), "Approve")
                .main(),
        ),
        (
            Verdict::Reject,
            visit.form::<routes::RejectDecision>(at("reject"), "Reject"),
        ),
    ];
    let open = forms
        .into_iter()
        .filter(|(verdict, _)| verdict.is_open(decision));
    let bound = open.map(|(_, form)| {
        form.with("configuration", decision.configuration)
            .with("material", &decision.material)
            .with("revision", decision.revision)
    });
    bound.collect()
}

/// One to end each pause, and one to pause everything or the action that the list is narrowed to.
pub fn pauses(visit: &Visit, context: &Context) -> Vec<Form> {
    let named = |action: Option<&str>| action.map_or("all actions".to_owned(), spelled);
    let bound = |form: Form, action: Option<&str>| {
        form.with("of", action.unwrap_or_default())
            .with("revision", context.control_revision)
    };
    let pause = &context.pause;
    let paused = pause.actions.iter().map(|action| Some(action.as_str()));
    let ends = pause
        .workspace
        .then_some(None)
        .into_iter()
        .chain(paused)
        .map(|action| {
            let (roles, label) = (
                Action::OBSERVATIONS_RESUMED.roles,
                format!("Resume {}", named(action)),
            );
            bound(visit.form_for(roles, "/decisions/resume", &label), action)
        });
    let chosen = Some(visit.query.one("action")).filter(|action| !action.is_empty());
    let begins = (!is_paused(pause, chosen)).then(|| {
        let label = format!("Pause {}", named(chosen));
        bound(
            visit.form::<routes::PauseObservations>("/decisions/pause", &label),
            chosen,
        )
    });
    ends.chain(begins).collect()
}

pub async fn approve(form: Submitted) -> Result<Redirect> {
    give(&form, Verdict::Approve).await
}

pub async fn reject(form: Submitted) -> Result<Redirect> {
    give(&form, Verdict::Reject).await
}

async fn give(form: &Submitted, verdict: Verdict) -> Result<Redirect> {
    let id: DecisionId = form.visit.at(2)?;
    let shown = Shown {
        configuration: form.fields.one("configuration").to_owned(),
        material: form.fields.one("material").to_owned(),
        expected_revision: form.fields.parsed("revision")?,
    };
    let answer = match verdict {
        Verdict::Approve => {
            form.send_once(routes::ApproveDecision::new(id), &shown)
                .await
        }
        Verdict::Reject => {
            form.send_once(routes::RejectDecision::new(id), &shown)
                .await
        }
    };
    let Err(failure) = answer else {
        return form.back();
    };
    if may_be_done(&failure)
        && let Some(me) = form.visit.identity.as_ref().and_then(|it| it.principal)
        && let Ok(now) = find(&form.visit, id).await
        && verdict.stands(&now, &shown.material, me)
    {
        return form.back();
    }
    Err(failure.unrepeatable(&format!("The decision was not {}", verdict.past())))
}

pub async fn pause(form: Submitted) -> Result<Redirect> {
    set(&form, true, "Nothing was paused").await
}

pub async fn resume(form: Submitted) -> Result<Redirect> {
    set(&form, false, "The pause was not ended").await
}

async fn set(form: &Submitted, paused: bool, refused: &str) -> Result<Redirect> {
    let action = Some(form.fields.one("of")).filter(|action| !action.is_empty());
    let body = SetPause {
        expected_revision: form.fields.parsed("revision")?,
        paused,
        action: action.map(str::to_owned),
    };
    let Err(failure) = form.send_once(routes::PauseObservations, &body).await else {
        return form.back();
    };
    if may_be_done(&failure)
        && let Ok(now) = form
            .visit
            .page(routes::ListObservedCollections, &[], "", 1)
            .await
        && is_paused(&now.context.pause, action) == paused
    {
        return form.back();
    }
    Err(failure.unrepeatable(refused))
}

fn may_be_done(failure: &Failure) -> bool {
    failure.is("conflict") || failure.is_unanswered()
}

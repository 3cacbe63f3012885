//! Approving and cancelling the plans of a release, and letting it go on after a failure.

use axum::http::StatusCode;
use axum::response::Redirect;
use bronzeward_client::api::bodies::common::Nothing;
use bronzeward_client::api::bodies::operation::Operation;
use bronzeward_client::api::bodies::plan::{CancelPlan, Plan};
use bronzeward_client::api::bodies::release::ContinueRelease;
use bronzeward_client::api::routes;
use bronzeward_client::wording;
use bronzeward_words::id::{OperationId, PlanId, ReleaseId};
use bronzeward_words::{OperationState, Role, WaitingCondition};

use super::{approvable, open};
use crate::failure::{Failure, Result};
use crate::form::Form;
use crate::names::Names;
use crate::submitted::Submitted;
use crate::visit::Visit;

pub fn forms(
    visit: &Visit,
    names: &Names,
    release: ReleaseId,
    plans: &[Plan],
    operations: &[Operation],
) -> Vec<Form> {
    let at = |verb| format!("/changes/{release}/{verb}");
    let asked = || plans.iter().filter(|plan| approvable(plan));
    let approve = |label: &str| {
        let form = visit.form::<routes::ApprovePlan>(at("approve"), label);
        form.with_each("failure", failures(operations))
    };
    let mut forms = Vec::new();
    if asked().count() > 0 {
        let all = approve(&format!(
            "Approve {}",
            wording::count(asked().count(), "plan")
        ));
        forms.push(all.main().with_each("chosen", asked().map(|plan| plan.id)));
    }
    if asked().count() > 1 && visit.holds(&[Role::Approver]) {
        let each = asked().map(|plan| (plan.id.to_string(), names.of(&plan.machine)));
        forms.push(approve("Choose machines").choosing("Approve the chosen", each));
    }
    let mut waiting = plans.iter().flat_map(|plan| &plan.waiting_for);
    let stopped = waiting.find(|waits| waits.condition == WaitingCondition::EarlierFailure);
    if let Some(failure) = stopped.and_then(|waits| waits.operation) {
        let form = visit.form::<routes::ContinueRelease>(at("continue"), "Let the rest go on");
        let about = "The approved machines get the change that has failed on another one.";
        forms.push(
            form.about(about)
                .with("failure", failure)
                .asks("reason", "Why is that safe?"),
        );
    }
    if plans.iter().any(open) {
        let form = visit.form::<routes::CancelPlan>(at("cancel"), "Cancel the plans");
        let form = form.with_each(
            "chosen",
            plans.iter().filter(|plan| open(plan)).map(|plan| plan.id),
        );
        let about = "Every plan of this release that has not started ends, approved ones too. \
            What was sent stays on its machine.";
        forms.push(form.about(about).asks("reason", "Why?"));
    }
    forms
}

fn failures(operations: &[Operation]) -> impl Iterator<Item = OperationId> {
    let failed =
        |one: &&Operation| matches!(one.state, OperationState::Failed | OperationState::Rejected);
    operations.iter().filter(failed).map(|one| one.id)
}

pub async fn approve(form: Submitted) -> Result<Redirect> {
    let plans = chosen(&form)?;
    let mut refused = Vec::new();
    for (asked, &plan) in plans.iter().enumerate() {
        if let Err(failure) = no_unseen_failure(&form).await {
            let undone = plans.len() - asked + refused.len();
            return Err(failure.of(&not("approved", undone, &plans)));
        }
        let sent = form.send_part(plan.as_str(), routes::ApprovePlan { plan }, Nothing {});
        refused.extend(sent.await.err().map(|failure| (plan, failure)));
    }
    ended(&form, "approved", &plans, refused).await
}

/// The API takes an approval that follows a failure as given in spite of it. That is true only of
/// failures that the page showed.
async fn no_unseen_failure(form: &Submitted) -> Result<()> {
    let release: ReleaseId = form.visit.at(2)?;
    let seen: Vec<OperationId> = form.fields.each("failure")?;
    let its = [("release", release.as_str())];
    let latest = form
        .visit
        .page(routes::ListOperations, &its, "", 5)
        .await?
        .items;
    if failures(&latest).all(|failure| seen.contains(&failure)) {
        return Ok(());
    }
    let why = "The change has failed on a machine since you read the page.";
    let next = "Look at the failure before you approve the rest.";
    let failure = Failure::new(StatusCode::CONFLICT, "earlier-failure", why, next);
    Err(failure.leading(form.fields.local("back"), "Back to the page"))
}

pub async fn cancel(form: Submitted) -> Result<Redirect> {
    let (plans, reason) = (chosen(&form)?, form.reason()?);
    let mut refused = Vec::new();
    for &plan in &plans {
        let body = CancelPlan {
            reason: reason.clone(),
        };
        let sent = form.send_part(plan.as_str(), routes::CancelPlan { plan }, body);
        refused.extend(sent.await.err().map(|failure| (plan, failure)));
    }
    ended(&form, "cancelled", &plans, refused).await
}

pub async fn go_on(form: Submitted) -> Result<Redirect> {
    let body = ContinueRelease {
        operation: form.fields.parsed("failure")?,
        reason: form.reason()?,
    };
    let route = routes::ContinueRelease::new(form.visit.at(2)?);
    form.send(route, body, "The rest does not go on").await?;
    form.back()
}

fn chosen(form: &Submitted) -> Result<Vec<PlanId>> {
    let plans = Some(form.fields.each("chosen")?).filter(|plans| !plans.is_empty());
    plans.ok_or_else(|| Failure::invalid("No machine was chosen."))
}

fn not(done: &str, undone: usize, plans: &[PlanId]) -> String {
    format!(
        "Not {done}: {undone} of {}",
        wording::count(plans.len(), "plan")
    )
}

async fn ended(
    form: &Submitted,
    done: &str,
    plans: &[PlanId],
    refused: Vec<(PlanId, Box<Failure>)>,
) -> Result<Redirect> {
    let what = not(done, refused.len(), plans);
    let mut by_machine = Vec::new();
    for (plan, failure) in refused {
        match form.visit.read(routes::ReadPlan { plan }).await {
            Ok(plan) => by_machine.push((plan.machine, failure)),
            Err(_) => return Err(failure.of(&what)),
        }
    }
    form.ended(by_machine, &what).await
}

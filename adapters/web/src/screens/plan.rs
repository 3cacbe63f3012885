//! One plan for an auditor: who made it, who approved it, and what they were shown.

use askama::Template;
use axum::response::Redirect;
use bronzeward_client::api::bodies::approval::{Approval, RevokeApproval};
use bronzeward_client::api::bodies::operation::Operation;
use bronzeward_client::api::bodies::plan::Plan;
use bronzeward_client::api::{Timestamp, routes};
use bronzeward_client::{Paging, wording};
use bronzeward_words::{Action, PlanState};

use super::change::{self, Evidence};
use crate::failure::Result;
use crate::form::Form;
use crate::frame::Page;
use crate::names::Names;
use crate::show;
use crate::submitted::Submitted;
use crate::visit::Visit;

#[derive(Template)]
#[template(path = "plan.html")]
struct Planned<'a> {
    names: &'a Names,
    plan: &'a Plan,
    approval: Option<Approval>,
    approved_at: Option<Timestamp>,
    operation: Option<Operation>,
    evidence: Evidence<'a>,
    revoke: Option<Form>,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let plan = visit.read(routes::ReadPlan::new(visit.at(2)?)).await?;
    let approval = visit
        .read_any(plan.approval.map(routes::ReadApproval::new))
        .await?;
    page(visit, plan, approval).await
}

/// After a restore a plan can have had another approval than it has now.
pub async fn show_approval(visit: Visit) -> Result<Page> {
    let approval = visit.read(routes::ReadApproval::new(visit.at(2)?)).await?;
    let plan = visit.read(routes::ReadPlan::new(approval.plan)).await?;
    page(visit, plan, Some(approval)).await
}

async fn page(visit: Visit, plan: Plan, approval: Option<Approval>) -> Result<Page> {
    let operation = visit
        .read_any(plan.committed_operation.map(routes::ReadOperation::new))
        .await?;
    let running = operation
        .as_ref()
        .filter(|one| !one.state.is_terminal())
        .map(|one| one.id);
    let mut names = Names::read(&visit).await?;
    let approver = approval.iter().map(|one| one.approver.principal);
    let people = approver.chain([plan.created_by.principal]).collect();
    names.learn_people(&visit, people).await?;
    names.learn_releases(&visit, [plan.release].into()).await?;
    let approved_at = match &approval {
        Some(approval) => approved_at(&visit, &plan, approval).await?,
        None => None,
    };
    let in_force = plan
        .approval
        .filter(|_| plan.state == PlanState::Approved || running.is_some());
    let revoke = in_force.map(|id| {
        visit
            .form::<routes::RevokeApproval>(
                format!("/approvals/{id}/revoke"),
                "Revoke the approval",
            )
            .about("Nothing more is sent for this plan, and it cannot be approved again.")
            .asks("reason", "Why?")
    });
    let planned = Planned {
        names: &names,
        plan: &plan,
        approval,
        approved_at,
        operation,
        evidence: Evidence::of(&names, &[&plan]),
        revoke,
    };
    let page = Page::new(&format!("Plan for {}", names.of(&plan.machine)), &planned)?;
    Ok(page
        .following(running)
        .expecting(change::starts_soon(&plan)))
}

/// An approval has no time of its own; its act has.
async fn approved_at(visit: &Visit, plan: &Plan, approval: &Approval) -> Result<Option<Timestamp>> {
    let (id, mut next) = (approval.id.to_string(), Some(Paging::start()));
    while let Some(paging) = next {
        let paging = paging
            .only("action", Action::PLAN_APPROVED.as_str())
            .only("principal", approval.approver.principal.as_str())
            .only("since", &plan.created_at.0);
        let acts = visit
            .api
            .send(routes::ListActs, &paging.limit(500))
            .await?
            .body;
        if let Some(act) = acts
            .items
            .into_iter()
            .find(|act| act.subjects.contains(&id))
        {
            return Ok(Some(act.at));
        }
        next = acts.next.map(Paging::from);
    }
    Ok(None)
}

pub async fn revoke(form: Submitted) -> Result<Redirect> {
    let (route, reason) = (
        routes::RevokeApproval::new(form.visit.at(2)?),
        form.reason()?,
    );
    form.send(
        route,
        RevokeApproval { reason },
        "The approval was not revoked",
    )
    .await?;
    form.back()
}

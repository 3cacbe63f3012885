//! One release over all its machines: what changes, who made it, and how far it has come.

mod acts;
mod evidence;

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use bronzeward_client::api::bodies::operation::Operation;
use bronzeward_client::api::bodies::plan::Plan;
use bronzeward_client::api::bodies::release::Release;
use bronzeward_client::api::{Timestamp, routes};
use bronzeward_client::wording;
use bronzeward_words::id::{PrincipalId, ReleaseId};
use bronzeward_words::{PlanState, Role, WaitingCondition as For};

use crate::behind;
use crate::failure::Result;
use crate::form::Form;
use crate::frame::Page;
use crate::names::Names;
use crate::show::{self, Several, Tag};
use crate::visit::Visit;
pub use acts::{approve, cancel, go_on};
pub use evidence::{Evidence, summary};

#[derive(Template)]
#[template(path = "change.html")]
struct Change<'a> {
    names: &'a Names,
    release: &'a Release,
    summary: String,
    expires: Option<&'a Timestamp>,
    authors: BTreeSet<PrincipalId>,
    planners: BTreeSet<PrincipalId>,
    own_work: bool,
    /// Whether something that can be approved here is sent to a machine.
    sends: bool,
    evidence: Evidence<'a>,
    /// Machines without a plan, as long as this release is their wanted one.
    unchanged: Several,
    unplanned: Several,
    forms: Vec<Form>,
    counts: BTreeMap<Tag, usize>,
    /// Operations that failed, or that wait for a person.
    troubles: Vec<&'a Operation>,
    rows: Vec<(&'a Plan, Tag)>,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let id: ReleaseId = visit.at(2)?;
    let its = [("release", id.as_str())];
    // First, so that a plan that has started has its operation in the list.
    let mut plans = visit.all(routes::ListPlans, &its).await?;
    let operations = visit.all(routes::ListOperations, &its).await?;
    let (release, mut names) = tokio::try_join!(
        visit.read(routes::ReadRelease::new(id)),
        Names::read(&visit),
    )?;
    names.machines.retain(|one| one.desired == Some(id));
    behind::ignore_form(&visit, &mut names.machines, &plans).await?;
    plans.sort_by_cached_key(|plan| names.of(&plan.machine));
    let current = current(&plans);
    let asked: Vec<_> = plans.iter().filter(|plan| approvable(plan)).collect();
    let shown = if asked.is_empty() { &current } else { &asked };

    let authors = authors(&visit, shown).await?;
    let planners: BTreeSet<_> = shown.iter().map(|plan| plan.created_by.principal).collect();
    let mut makers = &authors | &planners;
    makers.insert(release.published_by.principal);
    let me = visit
        .identity
        .as_ref()
        .and_then(|identity| identity.principal);
    let own_work = me.is_some_and(|me| makers.contains(&me));
    names.learn_people(&visit, makers).await?;
    names.learn(
        &id,
        visit
            .read(routes::ReadDraft::new(release.draft))
            .await?
            .title,
    );

    let operation = |plan: &Plan| {
        operations
            .iter()
            .find(|one| Some(one.id) == plan.committed_operation)
    };
    let tag = |plan: &Plan| {
        operation(plan).map_or_else(|| show::plan(plan), |one| show::operation(&one.state))
    };
    let mut counts = BTreeMap::new();
    for plan in &current {
        *counts.entry(tag(plan)).or_default() += 1;
    }
    let without_plan = |behind: bool| {
        let counting = |plan: &&Plan| {
            !behind || open(plan) || operation(plan).is_some_and(|one| !one.state.is_terminal())
        };
        let planned: BTreeSet<_> = plans
            .iter()
            .filter(counting)
            .map(|plan| plan.machine)
            .collect();
        let wanting = names
            .machines
            .iter()
            .filter(|one| one.pending_convergence == behind);
        names.several(
            wanting
                .map(|one| one.id)
                .filter(|one| !planned.contains(one)),
        )
    };
    let troubles = current.iter().filter_map(|plan| operation(plan));
    let change = Change {
        names: &names,
        release: &release,
        summary: summary(shown),
        expires: plans
            .iter()
            .filter(|plan| open(plan))
            .map(|plan| &plan.expires_at)
            .min_by_key(|at| show::instant(at)),
        authors,
        planners,
        own_work: own_work && !asked.is_empty() && visit.holds(&[Role::Approver]),
        sends: asked.iter().any(|plan| plan.operation.sends()),
        evidence: Evidence::of(&names, shown),
        unchanged: without_plan(false),
        unplanned: without_plan(true),
        forms: acts::forms(&visit, &names, id, &plans, &operations),
        counts,
        troubles: troubles
            .filter(|one| super::operation::troubled(one))
            .collect(),
        rows: plans.iter().map(|plan| (plan, tag(plan))).collect(),
    };
    let running = operations.iter().find(|one| !one.state.is_terminal());
    // What it waited for may have ended between the two lists.
    let its_turn = |plan: &Plan| {
        let before = plan
            .waiting_for
            .as_ref()
            .filter(|waits| waits.condition == For::ClusterBusy);
        before.is_some_and(|waits| operations.iter().any(|one| Some(one.id) == waits.operation))
    };
    let page = Page::new(&names.of(&id), &change)?;
    Ok(page.following(running.map(|one| one.id)).expecting(
        running.is_none() && plans.iter().any(|plan| starts_soon(plan) || its_turn(plan)),
    ))
}

/// Each machine's newest plan, and older ones that can still start.
fn current(newest_first: &[Plan]) -> Vec<&Plan> {
    let mut seen = BTreeSet::new();
    newest_first
        .iter()
        .filter(|plan| seen.insert(plan.machine) || open(plan))
        .collect()
}

/// Who wrote the fragments that make the changes.
async fn authors(visit: &Visit, plans: &[&Plan]) -> Result<BTreeSet<PrincipalId>> {
    let mut revisions = BTreeSet::new();
    for change in plans.iter().flat_map(|plan| evidence::changes(plan)) {
        revisions.extend(evidence::fragment(change));
    }
    let mut authors = BTreeSet::new();
    for revision in revisions {
        authors.insert(
            visit
                .read(routes::ReadFragmentRevision { revision })
                .await?
                .author,
        );
    }
    Ok(authors)
}

/// Plans that can still start: of one machine, or of all where it is empty.
pub async fn open_plans(visit: &Visit, machine: &str) -> Result<Vec<Plan>> {
    let mut plans = Vec::new();
    for state in ["proposed", "approved"] {
        plans.extend(
            visit
                .all(routes::ListPlans, &[("state", state), ("machine", machine)])
                .await?,
        );
    }
    Ok(plans)
}

pub fn waits(plan: &Plan) -> Option<For> {
    plan.waiting_for.as_ref().map(|waits| waits.condition)
}

pub fn starts_soon(plan: &Plan) -> bool {
    plan.state == PlanState::Approved && plan.waiting_for.is_none()
}

fn open(plan: &Plan) -> bool {
    matches!(plan.state, PlanState::Proposed | PlanState::Approved)
}

fn approvable(plan: &Plan) -> bool {
    matches!(waits(plan), Some(For::Approval | For::EarlierEpoch))
}

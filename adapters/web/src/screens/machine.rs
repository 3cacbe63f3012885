//! One machine: its state in a sentence, what is wanted, applied and seen, and its timeline.

use askama::Template;
use axum::response::Redirect;
use bronzeward_client::api::bodies::machine::{
    DecommissionMachine, Freeze, Machine, ReplaceTalosEndpoint, Unfreeze,
};
use bronzeward_client::api::bodies::operation::Operation;
use bronzeward_client::api::bodies::plan::Plan;
use bronzeward_client::api::bodies::timeline::{TimelineEntry, TimelinePage};
use bronzeward_client::api::{Text, routes};
use bronzeward_client::{settling, wording};
use bronzeward_words::id::MachineId;
use bronzeward_words::{AppliedSource, OperationKind, TimelineKind, WaitingCondition as For};

use super::change;
use super::observed::{self, UnderWay};
use crate::behind;
use crate::failure::{Failure, Result};
use crate::form::Form;
use crate::frame::Page;
use crate::names::{self, Names};
use crate::show::{self, Link};
use crate::submitted::Submitted;
use crate::visit::Visit;

const VIEWS: [(&str, &str); 3] = [("", "Changes"), ("readings", "Readings"), ("all", "All")];

#[derive(Template)]
#[template(path = "machine.html")]
struct Shown<'a> {
    names: &'a Names,
    machine: &'a Machine,
    version: Option<String>,
    sentence: String,
    seen: &'static str,
    ways_on: Vec<Link>,
    plans: &'a [Plan],
    last: Option<&'a Operation>,
    decisions: &'a UnderWay,
    forms: Vec<Form>,
    view: &'a str,
    entries: Vec<TimelineEntry>,
    older: Option<String>,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let id: MachineId = visit.at(2)?;
    // In the order in which a change moves, so that a later read has what an earlier one lacks.
    let plans = change::open_plans(&visit, id.as_str()).await?;
    let mut sent = Vec::new();
    for kind in OperationKind::ALL.into_iter().filter(|kind| kind.sends()) {
        let filters = [("machine", id.as_str()), ("kind", kind.as_str())];
        let newest = visit.page(routes::ListOperations, &filters, "", 1);
        sent.extend(newest.await?.items);
    }
    let sent = sent.into_iter();
    let last = sent.max_by_key(|one| show::instant(&one.created_at));
    let (mut machine, mut names, timeline, readings, mut decisions) = tokio::try_join!(
        visit.read(routes::ReadMachine::new(id)),
        Names::read(&visit),
        timeline(&visit, id),
        visit.page(routes::ListObservations::new(id), &[], "", 5),
        UnderWay::read(&visit),
    )?;
    behind::ignore_form(&visit, std::slice::from_mut(&mut machine), &plans).await?;
    let people = timeline
        .items
        .iter()
        .filter_map(|entry| names::person(&entry.by));
    let people = people
        .chain(machine.freeze.iter().map(|freeze| freeze.by.principal))
        .collect();
    names.learn_people(&visit, people).await?;
    let releases = plans.iter().map(|plan| plan.release).chain(machine.desired);
    let releases = releases
        .chain(machine.applied.iter().map(|applied| applied.release))
        .collect();
    names.learn_releases(&visit, releases).await?;
    decisions.items.retain(|one| one.desired.id == id.as_str());
    let gone = names.is_decommissioned(id);
    let running = last
        .as_ref()
        .filter(|one| !one.state.is_terminal() && !gone);
    let shown = Shown {
        names: &names,
        machine: &machine,
        version: readings
            .items
            .into_iter()
            .find_map(|one| one.running_version),
        sentence: sentence(&names, &machine, &plans, running.is_some(), &decisions),
        seen: seen(&machine, running.is_some()),
        ways_on: ways_on(&machine, &plans, running),
        plans: &plans,
        last: last.as_ref(),
        decisions: &decisions,
        forms: if gone {
            Vec::new()
        } else {
            forms(&visit, &names, &machine)
        },
        view: visit.query.one("show"),
        entries: timeline.items,
        older: visit.older(timeline.next),
    };
    let page = Page::new(&names.of(&id), &shown)?.following(running.map(|one| one.id));
    Ok(page.expecting(plans.iter().any(change::starts_soon)))
}

async fn timeline(visit: &Visit, machine: MachineId) -> Result<TimelinePage> {
    let view = visit.query.one("show");
    let wanted = |entry: &TimelineEntry| match entry.kind {
        _ if view == "all" => true,
        TimelineKind::Observation => view == "readings",
        TimelineKind::ObservationStarted
        | TimelineKind::UseTimeCheck
        | TimelineKind::Classification => false,
        _ => view != "readings",
    };
    // Routine readings are most of a timeline, so changes are looked for further back.
    let (pages, limit) = if view.is_empty() { (10, 500) } else { (1, 100) };
    let mut found = TimelinePage {
        items: Vec::new(),
        next: Some(visit.query.one("cursor").to_owned()),
        tail: None,
    };
    for _ in 0..pages {
        let Some(cursor) = found.next.as_ref().filter(|_| found.items.len() < 10) else {
            break;
        };
        let page = visit
            .page(routes::ReadTimeline { machine }, &[], cursor, limit)
            .await?;
        found.items.extend(page.items.into_iter().filter(wanted));
        found.next = page.next;
    }
    Ok(found)
}

fn sentence(
    names: &Names,
    machine: &Machine,
    plans: &[Plan],
    running: bool,
    decisions: &UnderWay,
) -> String {
    let planned = plans
        .iter()
        .find(|plan| Some(plan.release) == machine.desired);
    let waits = planned
        .and_then(|plan| plan.waiting_for.as_ref())
        .filter(|_| !running);
    let sentence = match machine.waiting_for.as_ref().or(waits) {
        _ if names.is_decommissioned(machine.id) => "It is written off for good. Its records stay.",
        Some(waits) => {
            let advice = match decisions.behind(waits) {
                Some(decision) => wording::observed::standing(decision).advice,
                None => names.advice(waits, &machine.id),
            };
            return format!("{} {}", advice.why, advice.next);
        }
        None if running || planned.is_some() => "An approved plan is being carried out.",
        None if machine.desired.is_none() => "It is recorded. An author can import it next.",
        None if machine.applied.is_none() => "A publisher can plan to accept what it has.",
        None if machine.pending_convergence => {
            "What is wanted is not applied yet. A publisher can plan it."
        }
        None if !decisions.is_quiet() => "It holds the wanted configuration.",
        None => "It holds what is wanted, and nothing waits.",
    };
    sentence.to_owned()
}

fn seen(machine: &Machine, running: bool) -> &'static str {
    let applied = machine.applied.as_ref().map(|applied| applied.release);
    match machine.observed.as_ref().and_then(|seen| seen.release) {
        _ if machine.open_drift.is_some() => "someone else's change",
        Some(release) if Some(release) == applied => "as applied",
        Some(_) => "as wanted, not confirmed yet",
        None if running => "not the wanted configuration",
        // What was accepted has the bytes of no release.
        None if machine
            .applied
            .as_ref()
            .is_some_and(|one| one.source == AppliedSource::Adoption) =>
        {
            "as accepted"
        }
        None => "a configuration of its own",
    }
}

fn ways_on(machine: &Machine, plans: &[Plan], running: Option<&Operation>) -> Vec<Link> {
    let before = plans
        .iter()
        .find_map(|plan| plan.waiting_for.as_ref()?.operation);
    let sent = match running
        .and_then(settling::lost)
        .and(machine.waiting_for.as_ref())
    {
        Some(_) => "See what was sent, and settle it",
        None => "See what was sent",
    };
    let recovers = machine
        .waiting_for
        .as_ref()
        .filter(|waits| waits.condition == For::Recovery);
    let difference = format!("/machines/{}/difference", machine.id);
    let ways = [
        running.map(|one| Link::to(&format!("/operations/{}", one.id), sent)),
        before
            .filter(|_| running.is_none())
            .map(|id| Link::to(&format!("/operations/{id}"), "See what it waits for")),
        machine
            .open_drift
            .as_ref()
            .map(|_| Link::to(&difference, "Accept it or put it back")),
        recovers.map(|_| Link::to("/recovery", "See the steps of recovery")),
    ];
    ways.into_iter().flatten().collect()
}

/// The record that an entry is about.
fn record(names: &Names, entry: &TimelineEntry) -> Option<Link> {
    ["approval", "plan", "operation", "decision"]
        .into_iter()
        .find_map(|member| {
            Some(Link::to(
                &names.link(&entry.data.get(member)?.as_str()?).address?,
                member,
            ))
        })
}

fn forms(visit: &Visit, names: &Names, machine: &Machine) -> Vec<Form> {
    let at = |verb| format!("/machines/{}/{verb}", machine.id);
    let freeze = match machine.frozen {
        true => visit
            .form::<routes::UnfreezeMachine>(at("unfreeze"), "Unfreeze")
            .about("Approved plans for this machine start at once.")
            .asks("reason", "Why?"),
        false => visit
            .form::<routes::FreezeMachine>(at("freeze"), "Freeze changes")
            .about("Nothing new is sent to it until an approver unfreezes it. Workloads run on.")
            .offers("reason", "Why? (optional)"),
    };
    let address = visit
        .form::<routes::ReplaceTalosEndpoint>(at("move"), "Change the address")
        .about("Bronzeward calls the machine there. Existing plans keep their address.")
        .asks("address", "IP address, with a port unless it is 50000")
        .offers("reason", "Why? (optional)");
    let gone = visit
        .form::<routes::DecommissionMachine>(at("decommission"), "Decommission")
        .about("For a machine that will never answer again. This cannot be undone.")
        .asks("reason", "What became of it?")
        .confirmed_by(&names.of(&machine.id));
    vec![freeze, address, gone]
}

pub async fn freeze(form: Submitted) -> Result<Redirect> {
    let (route, reason) = (
        routes::FreezeMachine::new(form.visit.at(2)?),
        form.optional_reason()?,
    );
    form.send(route, Freeze { reason }, "Changes were not frozen")
        .await?;
    form.back()
}

pub async fn unfreeze(form: Submitted) -> Result<Redirect> {
    let (route, reason) = (
        routes::UnfreezeMachine::new(form.visit.at(2)?),
        form.reason()?,
    );
    form.send(route, Unfreeze { reason }, "The machine was not unfrozen")
        .await?;
    form.back()
}

pub async fn move_to(form: Submitted) -> Result<Redirect> {
    let rule = "The address must be an IP address, as 10.0.0.27 or [fd00::27]:50000.";
    let body = ReplaceTalosEndpoint {
        talos_endpoint: Text::new(form.fields.one("address"))
            .ok_or_else(|| Failure::invalid(rule))?,
        reason: form.optional_reason()?,
        direct: None,
    };
    let route = routes::ReplaceTalosEndpoint::new(form.visit.at(2)?);
    form.send(route, body, "The address was not changed")
        .await?;
    form.back()
}

pub async fn decommission(form: Submitted) -> Result<Redirect> {
    let body = DecommissionMachine {
        reason: form.reason()?,
        replaced_by: None,
    };
    let route = routes::DecommissionMachine::new(form.visit.at(2)?);
    form.send(route, body, "The machine was not decommissioned")
        .await?;
    form.back()
}

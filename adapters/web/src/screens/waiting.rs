//! What needs the person who looks, what needs somebody else, and what goes on by itself.

use std::collections::BTreeMap;

use askama::Template;
use bronzeward_client::api::bodies::ingestion::Ingestion;
use bronzeward_client::api::bodies::machine::Machine;
use bronzeward_client::api::bodies::operation::Operation;
use bronzeward_client::api::bodies::plan::Plan;
use bronzeward_client::api::{Timestamp, routes};
use bronzeward_client::wording;
use bronzeward_client::wording::observed::{Needs, spelled};
use bronzeward_words::{Role, WaitingCondition as For};

use super::change;
use super::observed::{self, UnderWay};
use crate::behind;
use crate::failure::Result;
use crate::frame::Page;
use crate::names::Names;
use crate::show::{self, Link, Tag, Tone};
use crate::visit::Visit;

struct Matter {
    tag: Tag,
    subject: Link,
    about: String,
    when: Option<(&'static str, Timestamp)>,
    next: String,
    needs: Needs,
}

#[derive(Template)]
#[template(path = "waiting.html")]
struct Waiting<'a> {
    sections: [(&'static str, Vec<Matter>); 3],
    quiet: bool,
    visit: &'a Visit,
    names: &'a Names,
    fine: usize,
    /// Of the machines that are fine.
    oldest_reading: Option<&'a Timestamp>,
}

pub async fn show(visit: Visit) -> Result<Page> {
    let (mut names, plans, imports, decisions) = tokio::try_join!(
        Names::read(&visit),
        change::open_plans(&visit, ""),
        visit.all(routes::ListIngestions, &[("state", "paused")]),
        UnderWay::read(&visit),
    )?;
    behind::ignore_form(&visit, &mut names.machines, &plans).await?;
    let mut running = Vec::new();
    for state in ["committed", "sending", "verifying"] {
        running.extend(
            visit
                .all(routes::ListOperations, &[("state", state)])
                .await?,
        );
    }
    // The run of an action is told by its decision.
    running.retain(|one| one.subject.decision.is_none());
    let mut unplanned = BTreeMap::<_, Vec<&Machine>>::new();
    let behind = names.machines.iter().filter(|one| one.pending_convergence);
    let releases = behind
        .filter_map(|one| one.desired)
        .chain(plans.iter().map(|plan| plan.release));
    let releases = releases.collect();
    names.learn_releases(&visit, releases).await?;
    let free = || {
        names
            .machines
            .iter()
            .filter(|one| one.waiting_for.is_none())
    };
    for machine in free().filter(|one| one.pending_convergence) {
        let planned = plans
            .iter()
            .any(|plan| plan.machine == machine.id && Some(plan.release) == machine.desired);
        if !planned
            && !running
                .iter()
                .any(|one| one.subject.machine == Some(machine.id))
        {
            unplanned.entry(machine.desired).or_default().push(machine);
        }
    }
    let mut matters: Vec<_> = visit
        .recovery
        .iter()
        .map(|progress| recovery(progress))
        .collect();
    matters.extend(all_held(&names, &decisions));
    matters.extend(decided(&names, &decisions));
    matters.extend(planned(&names, &plans));
    matters.extend(imports.iter().map(|one| paused(&names, one)));
    matters.extend(
        unplanned
            .values()
            .filter_map(|some| without_plan(&names, some)),
    );
    matters.extend(not_imported(
        free().filter(|one| one.desired.is_none()).count(),
    ));
    matters.extend(running.iter().filter_map(|one| under_way(&names, one)));
    matters.sort_by_key(|matter| matter.tag.tone);

    let quiet = matters.is_empty();
    let mut sections = ["For you", "For somebody else", "Approved"].map(|name| (name, Vec::new()));
    for matter in matters {
        let section = match matter.needs {
            Needs::Role(role) if visit.holds(&[role]) => 0,
            Needs::Hands if visit.holds(&[Role::Author, Role::RecoveryAdmin]) => 0,
            Needs::Role(_) | Needs::Hands => 1,
            Needs::Nobody => 2,
        };
        sections[section].1.push(matter);
    }
    let fine = || free().filter(|one| one.applied.is_some());
    let readings = fine().filter_map(|one| one.last_read_at.as_ref());
    let title = match sections[0].1.len() {
        0 => "Waiting".to_owned(),
        yours => format!("({yours}) Waiting"),
    };
    let waiting = Waiting {
        sections,
        quiet,
        visit: &visit,
        names: &names,
        fine: fine().count(),
        oldest_reading: readings.min_by_key(|at| show::instant(at)),
    };
    Ok(Page::new(&title, &waiting)?.following(running.first().map(|one| one.id)))
}

fn recovery(progress: &str) -> Matter {
    Matter {
        tag: Tone::Bad.tag(wording::condition(For::Recovery)),
        subject: Link::to("/recovery", "Recovery after a restore"),
        about: progress.to_owned(),
        when: None,
        next: "A recovery-admin can settle, check and release the machines.".to_owned(),
        needs: Needs::Role(Role::RecoveryAdmin),
    }
}

/// Many machines of a cluster that wait for the same are one matter.
fn all_held(names: &Names, decisions: &UnderWay) -> Vec<Matter> {
    let mut alike = BTreeMap::<_, Vec<Matter>>::new();
    for machine in &names.machines {
        let by_run = machine
            .waiting_for
            .as_ref()
            .and_then(|waits| decisions.behind(waits));
        if let Some(matter) = held(names, machine).filter(|_| by_run.is_none()) {
            alike
                .entry((matter.tag.clone(), machine.cluster))
                .or_default()
                .push(matter);
        }
    }
    for ((tag, cluster), many) in alike.iter_mut().filter(|(_, some)| some.len() > 3) {
        let list = show::address(
            "/machines",
            &[("cluster", cluster.as_str()), ("state", &tag.text)],
        );
        many.sort_by_key(|matter| matter.when.as_ref().map(|(_, at)| show::instant(at)));
        many[0].subject = Link::to(&list, &wording::count(many.len(), "machine"));
        many.truncate(1);
    }
    alike.into_values().flatten().collect()
}

fn held(names: &Names, machine: &Machine) -> Option<Matter> {
    let waits = machine
        .waiting_for
        .as_ref()
        .filter(|waits| waits.condition != For::Recovery)?;
    let advice = names.advice(waits, &machine.id);
    Some(Matter {
        tag: show::machine(machine),
        subject: names.link(&machine.id),
        about: names.of(&machine.cluster),
        when: Some(("began", waits.since.clone())),
        next: format!("{} {}", advice.why, advice.next),
        needs: waits.role.map_or(Needs::Hands, Needs::Role),
    })
}

/// The plans of one release that wait for the same are one matter.
fn planned(names: &Names, plans: &[Plan]) -> Vec<Matter> {
    let mut alike = BTreeMap::<_, Vec<&Plan>>::new();
    for plan in plans
        .iter()
        .filter(|plan| change::waits(plan) != Some(For::NewerRelease))
    {
        alike
            .entry((names.of(&plan.release), plan.release, change::waits(plan)))
            .or_default()
            .push(plan);
    }
    let matter = |plans: Vec<&Plan>| {
        let first = *plans
            .iter()
            .min_by_key(|plan| show::instant(&plan.expires_at))?;
        let waits = first.waiting_for.as_ref();
        let needs = match change::waits(first) {
            Some(For::Approval | For::EarlierEpoch | For::EarlierFailure) => {
                Needs::Role(Role::Approver)
            }
            Some(For::ControlPlaneHealth) => Needs::Hands,
            // What holds a machine is a matter of its own.
            _ => Needs::Nobody,
        };
        let advice = waits.map(|waits| names.advice(waits, &first.machine));
        Some(Matter {
            tag: show::plan(first),
            subject: names.link(&first.release),
            about: format!("{} · {}", names.of(&first.cluster), change::summary(&plans)),
            when: Some(("expires", first.expires_at.clone())),
            next: advice
                .map(|advice| match needs {
                    Needs::Nobody => advice.why,
                    Needs::Role(_) => advice.next,
                    Needs::Hands => format!("{} {}", advice.why, advice.next),
                })
                .unwrap_or_default(),
            needs,
        })
    };
    alike.into_values().filter_map(matter).collect()
}

/// Many decisions of one action that stand alike are one matter.
fn decided(names: &Names, decisions: &UnderWay) -> Vec<Matter> {
    let mut alike = BTreeMap::<_, Vec<_>>::new();
    for one in &decisions.items {
        let key = (&one.action, one.status, observed::decision_tag(one));
        alike.entry(key).or_default().push(one);
    }
    let mut matters = Vec::new();
    for ((action, status, tag), some) in alike {
        let many = some.len() > 3;
        for one in some.iter().take(if many { 1 } else { some.len() }) {
            let standing = wording::observed::standing(one);
            let (subject, about) = match many {
                true => {
                    let only = [("action", action.as_str()), ("status", status.as_str())];
                    let all = wording::count(some.len(), "decision");
                    (
                        Link::to(&show::address("/decisions", &only), &all),
                        spelled(action),
                    )
                }
                false => {
                    let name = observed::called(names, &one.desired).text;
                    let values = wording::observed::unequal(&one.comparisons).join("; ");
                    let about = format!("{} · {values}", spelled(action));
                    (Link::to(&format!("/decisions/{}", one.id), &name), about)
                }
            };
            matters.push(Matter {
                tag: tag.clone(),
                subject,
                about,
                when: None,
                next: format!("{} {}", standing.advice.why, standing.advice.next),
                needs: standing.needs,
            });
        }
    }
    let general = |tag, about: &String, next: &str, needs| Matter {
        tag,
        subject: Link::to("/decisions", "Decisions"),
        about: about.clone(),
        when: None,
        next: next.to_owned(),
        needs,
    };
    let (resume, approver) = (
        "An approver can end the pause.",
        Needs::Role(Role::Approver),
    );
    let paused = |about| general(Tone::Waits.tag("paused"), about, resume, approver);
    matters.extend(decisions.pauses.iter().map(paused));
    let unknown = |(why, next): &(String, String)| {
        general(Tone::Bad.tag("not known"), why, next, Needs::Hands)
    };
    matters.extend(decisions.unknown.iter().map(unknown));
    matters
}

fn paused(names: &Names, import: &Ingestion) -> Matter {
    let of = import.machine.map(|id| names.of(&id)).unwrap_or_default();
    Matter {
        tag: Tone::Waits.tag(wording::import_state(import.state)),
        subject: Link::to(
            &format!("/imports/{}", import.id),
            &format!("Import of {of}"),
        ),
        about: "not in its draft yet".to_owned(),
        when: Some(("expires", import.expires_at.clone())),
        next: "An author can read it, name further secrets and let it go on.".to_owned(),
        needs: Needs::Role(Role::Author),
    }
}

fn without_plan(names: &Names, machines: &[&Machine]) -> Option<Matter> {
    let first = machines.first()?;
    let count = wording::count(machines.len(), "machine");
    Some(Matter {
        tag: Tone::Plain.tag("needs plans"),
        subject: names.link(&first.desired?),
        about: format!("{} · {count}", names.of(&first.cluster)),
        when: None,
        next: "It is published and not applied. A publisher can plan it.".to_owned(),
        needs: Needs::Role(Role::Publisher),
    })
}

fn not_imported(machines: usize) -> Option<Matter> {
    (machines > 0).then(|| Matter {
        tag: Tone::Plain.tag("in no release yet"),
        subject: Link::to("/machines", &wording::count(machines, "machine")),
        about: "recorded, and not watched yet".to_owned(),
        when: None,
        next: "An author can import them, and a publisher publishes that draft.".to_owned(),
        needs: Needs::Role(Role::Author),
    })
}

fn under_way(names: &Names, operation: &Operation) -> Option<Matter> {
    Some(Matter {
        tag: show::operation(&operation.state),
        subject: names.link(&operation.subject.machine?),
        about: "an approved plan is carried out".to_owned(),
        when: Some(("began", operation.created_at.clone())),
        next: String::new(),
        needs: Needs::Nobody,
    })
}

//! Where a machine stands: one cause, what happens next, and who can act.

use bronzeward_client::api::bodies::machine::Machine;
use bronzeward_client::api::bodies::operation::Operation;
use bronzeward_client::api::bodies::plan::{Plan, WaitingFor};
use bronzeward_client::api::routes;
use bronzeward_client::settling;
use bronzeward_client::wording::{self, Advice};
use bronzeward_words::{OperationState, PlanState, WaitingCondition};
use serde_json::json;

use super::common::NEWEST;
use super::machine::state;
use super::observed;
use crate::drafting::Drafting;
use crate::failure::{Done, labelled};
use crate::planning::{behind, is_open};
use crate::reach::reach;
use crate::session::{Got, Session, name};
use crate::value::{self, joined};

reach! {
    "why": ReadMachine, ListPlans, ReadOperation;
}

pub struct Standing {
    pub state: &'static str,
    pub advice: Advice,
    pub waits: Option<WaitingFor>,
    /// The command that does the same for every machine that stands there.
    pub for_all: Option<&'static str>,
}

fn stands(state: &'static str, why: &str, next: &str, command: String) -> Standing {
    let advice = Advice {
        why: why.to_owned(),
        next: next.to_owned(),
        command: Some(format!("bronzectl {command}")),
    };
    Standing {
        state,
        advice,
        waits: None,
        for_all: None,
    }
}

/// None for a machine that holds what is wanted. `plans` are newest first, and may be others' too.
pub fn standing(s: &Session, machine: &Machine, plans: &[Got<Plan>]) -> Done<Option<Standing>> {
    let differs = machine.applied.is_none() || behind(s, machine)?;
    let mut own = plans.iter().filter(|plan| plan.machine == machine.id);
    let wanted = |plan: &&Got<Plan>| Some(plan.release) == machine.desired;
    let last = own.clone().find(wanted);
    let open = own.clone().filter(wanted).find(|plan| is_open(plan));
    let open = open.or_else(|| own.find(|plan| is_open(plan) && differs && last.is_none()));
    // A plan for someone else's change, or for a new installation, is what ends that condition.
    let remedied = |waits: &&WaitingFor| {
        open.filter(wanted)
            .is_some_and(|plan| match waits.condition {
                WaitingCondition::ChangedOutside => plan.drift_record.is_some(),
                WaitingCondition::InstalledAgain => !plan.operation.sends(),
                _ => false,
            })
    };
    let held = machine
        .waiting_for
        .as_ref()
        .filter(|waits| !remedied(waits));
    if let Some(waits) = held.or(open.and_then(|plan| plan.waiting_for.as_ref())) {
        return Ok(Some(Standing {
            state: if held.is_some() {
                wording::machine_state(machine)
            } else {
                wording::condition(waits.condition)
            },
            advice: wording::waiting(waits, &name(machine), open.map(|plan| plan.release)),
            waits: Some(waits.clone()),
            for_all: None,
        }));
    }
    match open {
        Some(plan) => Ok(Some(stands(
            "approved",
            "Its plan is approved and has not started yet.",
            "It goes on by itself. If it does not, its timeline names the check that fails.",
            format!("wait {}", plan.release),
        ))),
        None if differs => unplanned(s, machine, last.map(|plan| &plan.body)).map(Some),
        None => Ok(None),
    }
}

/// A machine without an open plan that does not hold what is wanted.
fn unplanned(s: &Session, machine: &Machine, last: Option<&Plan>) -> Done<Standing> {
    let (called, state) = (name(machine), wording::machine_state(machine));
    if machine.desired.is_none() {
        return Ok(
            match Drafting::current(s, machine.cluster)?.filter(|draft| draft.imports(machine.id)) {
                Some(_) => stands(
                    state,
                    "Its import is in your draft.",
                    "A publisher can publish that.",
                    "draft publish --plan".into(),
                ),
                None => Standing {
                    for_all: Some("import start --all --review"),
                    ..stands(
                        state,
                        "No release has its configuration.",
                        "An author can import it.",
                        format!("import start {called} --review"),
                    )
                },
            },
        );
    }
    if let Some(operation) = last.and_then(|plan| plan.committed_operation) {
        let read = s.read(routes::ReadOperation { operation })?;
        let now = read.state;
        let word = wording::operation_state(now);
        if !now.is_terminal() {
            return Ok(stands(
                word,
                "Its change is under way.",
                "It goes on by itself.",
                format!("wait {operation}"),
            ));
        } else if now != OperationState::Completed {
            return Ok(stands(
                word,
                &crate::follow::ending(&read),
                "Look at what happened. Then correct the change, or plan it again.",
                format!("operation show {operation}"),
            ));
        }
    }
    let why = match last.filter(|plan| plan.state != PlanState::Committed) {
        Some(Plan {
            refusal: Some(refusal),
            ..
        }) => wording::plain(&refusal.detail),
        Some(plan) => format!("Its last plan ended: {}.", wording::plan_state(plan.state)),
        None => "Its release has no plan for it.".to_owned(),
    };
    Ok(Standing {
        for_all: Some("plan create"),
        ..stands(
            state,
            &why,
            "A publisher can plan it.",
            format!("plan create {called}"),
        )
    })
}

pub fn run(s: &Session, machine: &Got<Machine>) -> Done {
    let plans = s.first(
        Some(50),
        routes::ListPlans,
        &[("machine", machine.id.as_str()), NEWEST],
    )?;
    let standing = standing(s, machine, &plans)?.filter(|_| !s.decommissioned(machine));
    let decisions = observed::waiting::about(s, machine.id)?;
    let Some(Standing {
        state,
        mut advice,
        waits,
        ..
    }) = standing
    else {
        s.out.done(
            &json!({ "machine": machine.id, "waitingFor": null }),
            format!(
                "{}: {}.{}\n{}",
                name(machine),
                state(s, machine)?,
                joined(decisions.is_empty().then_some(" Nothing waits.")),
                labelled("seen", &seen(machine))
            ),
        );
        decisions.iter().for_each(|line| s.out.say(line));
        return Ok(());
    };
    let mut lines = Vec::new();
    if let Some(waits) = &waits {
        lines.push((
            "since",
            format!(
                "{} ({})",
                value::time(&waits.since),
                value::relative(&waits.since)
            ),
        ));
        if let Some(operation) = waits.operation {
            lines.push((
                "now",
                holder(
                    s,
                    &s.read(routes::ReadOperation { operation })?.body,
                    &mut advice,
                )?,
            ));
        }
    }
    lines.insert(0, ("why", advice.why.clone()));
    let mut command = s.with_names(&joined(&advice.command));
    if !command.contains('_') {
        command += &s.naming(machine.cluster);
    }
    if s.out.data(&json!({ "machine": machine.id, "waitingFor": waits, "why": advice.why, "next": advice.next, "command": command })) {
        return Ok(());
    }
    lines.extend([
        ("note", frozen(s, machine)),
        ("seen", seen(machine)),
        ("next", format!("{}\n{command}", advice.next)),
    ]);
    if waits.is_some_and(|waits| waits.condition == WaitingCondition::ChangedOutside) {
        lines.push((
            "or",
            format!(
                "bronzectl drift put-back {}{}",
                name(machine),
                s.naming(machine.cluster)
            ),
        ));
    }
    s.out.heading(format!("{}: {state}", name(machine)));
    for (label, text) in lines.iter().filter(|(_, text)| !text.is_empty()) {
        s.out.say(labelled(label, text));
    }
    decisions.iter().for_each(|line| s.out.say(line));
    Ok(())
}

/// What the operation in the way is doing. Only a lost request can be settled.
fn holder(s: &Session, operation: &Operation, advice: &mut Advice) -> Done<String> {
    let machine = joined(operation.subject.machine.map(|machine| s.called(machine)));
    if let Some(decision) = observed::decision::of_run(s, operation)? {
        *advice = wording::observed::standing(&decision).advice;
        advice.why = format!("An action of a module holds it. {}", advice.why);
        let look = format!("bronzectl decision show {}", decision.id);
        advice.command.get_or_insert(look);
    } else if operation.state == OperationState::Unresolved {
        if let Some(attempt) = settling::lost(operation) {
            let from = super::operation::evidence(s, operation, attempt.id)?
                .err()
                .unwrap_or("It can be settled now.".into());
            "A recovery-admin has to settle it.".clone_into(&mut advice.next);
            return Ok(format!("A request to {machine} got no answer. {from}"));
        }
        let (next, verb) = match operation.attempts.as_ref().is_none_or(Vec::is_empty) {
            true => ("Nothing was sent. A recovery-admin can close it.", "close"),
            false => (
                "No request is lost. It goes on once the machine can be read and is not frozen.",
                "show",
            ),
        };
        next.clone_into(&mut advice.next);
        advice.command = Some(format!("bronzectl operation {verb} {}", operation.id));
    }
    let holder = operation
        .subject
        .machine
        .map_or("the cluster", |_| &machine);
    Ok(format!("{holder}: {}", wording::progress(operation)))
}

fn frozen(s: &Session, machine: &Machine) -> String {
    joined(machine.freeze.iter().map(|freeze| {
        format!(
            "{} froze it: {}",
            s.called(freeze.by.principal),
            freeze.reason.as_deref().unwrap_or("no reason given")
        )
    }))
}

fn seen(machine: &Machine) -> String {
    let Some(seen) = &machine.observed else {
        return "never".to_owned();
    };
    let held = machine
        .waiting_for
        .as_ref()
        .is_some_and(|waits| waits.operation.is_some());
    let what = match (&machine.open_drift, seen.release, &machine.applied) {
        (Some(drift), ..) => drift
            .cause
            .map_or("someone else's change", wording::drift_cause),
        (None, _, None) => "its own configuration",
        (None, Some(release), Some(applied)) if release != applied.release => {
            "the wanted configuration"
        }
        // A file that was accepted as it is matches no release either.
        (None, None, _) if held => "a configuration that is not the wanted one",
        (None, None, _) => return value::relative(&seen.at),
        (None, ..) => "the configuration that was last applied",
    };
    format!("{}, with {what}", value::relative(&seen.at))
}

pub fn show(s: &Session, machine: &Got<Machine>) -> Done {
    let through = if machine.direct {
        ""
    } else {
        ", through the control planes"
    };
    s.out.record(
        &machine.raw,
        &[
            ("Name", name(machine)),
            ("Cluster", s.called(machine.cluster)),
            ("State", state(s, machine)?.into()),
            ("Frozen", frozen(s, machine)),
            ("Wanted", joined(machine.desired)),
            (
                "Applied",
                joined(machine.applied.iter().map(|applied| applied.release)),
            ),
            ("Seen", seen(machine)),
            ("Address", format!("{}{through}", machine.talos_endpoint)),
            ("Platform", machine.platform.to_string()),
            ("UUID", joined(&machine.hardware.smbios_uuid)),
            ("Node id", joined(&machine.hardware.talos_node_id)),
            ("Serial", joined(&machine.hardware.serial)),
            ("Identifier", machine.id.to_string()),
        ],
    );
    Ok(())
}

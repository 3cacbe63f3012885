//! What plans do, as an approver reads it: equal changes once, with their machines.

use std::collections::BTreeMap;

use bronzeward_client::api::bodies::plan::{Plan, PlanChange};
use bronzeward_client::wording::{self, count};
use bronzeward_words::{PlanKind, PlanMode};

use crate::session::{Got, Session};
use crate::value::joined;

pub fn changes(plan: &Plan) -> &[PlanChange] {
    plan.evidence.changes.as_deref().unwrap_or_default()
}

pub fn effects(plans: &[Got<Plan>]) -> String {
    let sending: Vec<_> = plans.iter().filter(|plan| plan.operation.sends()).collect();
    if sending.is_empty() {
        "nothing is sent".to_owned()
    } else if sending
        .iter()
        .any(|plan| plan.evidence.changes.is_none() || plan.evidence.unseen_overwrite == Some(true))
    {
        "effect not known".to_owned()
    } else if sending
        .iter()
        .any(|plan| plan.mode == Some(PlanMode::Staged))
    {
        "needs a reboot".to_owned()
    } else {
        wording::effects(sending.into_iter().flat_map(|plan| changes(plan)))
    }
}

/// With `diff` also each machine's difference, line by line.
pub fn show(s: &Session, plans: &[Got<Plan>], diff: bool) {
    let mut ways: BTreeMap<_, Vec<&Plan>> = BTreeMap::new();
    for plan in plans {
        // Changes that are not known are not known to be equal.
        let apart = plan.evidence.changes.is_none().then_some(plan.id);
        ways.entry((plan.operation, plan.mode, wording::plan_kind(plan), apart))
            .or_default()
            .push(plan);
    }
    for ((kind, mode, what, _), plans) in ways {
        for mut group in wording::group(
            plans
                .iter()
                .map(|plan| (s.called(plan.machine), changes(plan))),
        ) {
            group.machines.sort();
            s.out.heading(format!(
                "\n{}, {what}: {}",
                count(group.machines.len(), "machine"),
                joined(&group.machines)
            ));
            match (kind, mode) {
                (PlanKind::Adopt, _) if group.changes.is_empty() => s.out.say("Nothing is sent."),
                (PlanKind::Adopt, _) => s.out.say("Nothing is sent. A later plan would change this:"),
                (_, Some(PlanMode::Staged)) => s.out.say("Saved for the next boot. You reboot each machine; the cluster waits until then."),
                (_, Some(PlanMode::Try)) => s.out.say("Tried first. A machine that no longer answers takes it back by itself."),
                (_, Some(PlanMode::NoReboot) | None) => {}
            }
            let row = |change| {
                let effect = match mode {
                    Some(staged @ PlanMode::Staged) => wording::mode(staged).to_owned(),
                    _ => wording::effect(change),
                };
                vec![
                    wording::field(change),
                    wording::was(change),
                    wording::now(change),
                    wording::source(change),
                    effect,
                ]
            };
            if !group.changes.is_empty() {
                s.out.table(
                    &["FIELD", "NOW", "AFTER", "SET BY", "EFFECT"],
                    group.changes.iter().map(row).collect(),
                );
            }
        }
    }
    let mut warned: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for plan in plans {
        let unified = plan
            .evidence
            .diff
            .as_ref()
            .and_then(|diff| diff.unified.as_deref());
        if let Some(unified) =
            unified.filter(|text| !text.is_empty() && (diff || changes(plan).is_empty()))
        {
            s.out.heading(format!("\n{}\n", s.called(plan.machine)));
            s.out.diff(unified);
        }
        for warning in warnings(plan) {
            warned
                .entry(warning)
                .or_default()
                .push(s.called(plan.machine));
        }
    }
    for (warning, machines) in warned {
        s.out.warn(format!("{}: {warning}", joined(machines)));
    }
    s.out.say("");
}

fn warnings(plan: &Plan) -> Vec<String> {
    let evidence = &plan.evidence;
    let diff = evidence.diff.as_ref().filter(|_| plan.operation.sends());
    let at_once = plan.mode == Some(PlanMode::NoReboot);
    let all = [
        (
            evidence.unseen_overwrite == Some(true),
            "This overwrites someone else's change, which nobody has looked at here.",
        ),
        (
            at_once && evidence.unseen_overwrite == Some(true),
            "If that change took a reboot, undoing it does too: plan it with --mode staged then.",
        ),
        (
            diff.is_some_and(|diff| diff.withheld == Some(true)),
            "The difference cannot be shown without a secret, and is withheld.",
        ),
        (
            diff.is_some_and(|diff| diff.rewritten == Some(true)),
            "The file is also written in another form: comments and order are lost.",
        ),
        (
            at_once && evidence.suggested_mode == Some(PlanMode::Staged),
            "A part needs a reboot, so Talos refuses it or follows it only later. Plan it with --mode staged.",
        ),
        (
            at_once && evidence.suggested_mode == Some(PlanMode::Try),
            "This could cut the machine off. Plan it with --mode try.",
        ),
        (
            plan.allow_two_etcd_members == Some(true),
            "It is sent even if etcd has only two members.",
        ),
    ];
    let own = all
        .into_iter()
        .filter(|(holds, _)| *holds)
        .map(|(_, text)| text.to_owned());
    own.chain(
        evidence
            .drift_warning
            .iter()
            .map(|warning| wording::plain(&warning.detail)),
    )
    .collect()
}

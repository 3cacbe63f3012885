//! What plans show to their approver: each distinct change once, and what to be careful of.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use askama::filters::HtmlSafe;
use bronzeward_client::api::bodies::plan::{Plan, PlanChange};
use bronzeward_client::wording;
use bronzeward_words::PlanMode;
use bronzeward_words::id::FragmentRevisionId;

use crate::names::Names;
use crate::show::{self, Several, Tone};

#[derive(Template)]
#[template(path = "parts/evidence.html")]
pub struct Evidence<'a> {
    names: &'a Names,
    warnings: Vec<(Tone, String, Several)>,
    groups: Vec<Group<'a>>,
}

impl HtmlSafe for Evidence<'_> {}

struct Group<'a> {
    heading: String,
    machines: Several,
    changes: &'a [PlanChange],
    /// The plan whose text stands for all.
    sample: &'a Plan,
    rewritten: bool,
}

impl<'a> Evidence<'a> {
    pub fn of(names: &'a Names, plans: &[&'a Plan]) -> Self {
        let mut warned = BTreeMap::<_, Vec<_>>::new();
        let mut ways = BTreeMap::<_, Vec<_>>::new();
        for &plan in plans {
            for warning in warnings(plan) {
                warned.entry(warning).or_default().push(plan.machine);
            }
            // Changes that are not listed are not known to equal any others.
            let apart =
                (plan.operation.sends() && plan.evidence.changes.is_none()).then_some(plan.id);
            let way = (
                plan.operation,
                plan.drift_record.is_some(),
                plan.mode,
                apart,
            );
            ways.entry(way).or_default().push((plan, changes(plan)));
        }
        let group = |alike: wording::Group<'a, &'a Plan>| {
            let sample = *alike.machines.first()?;
            let machines = names.several(alike.machines.iter().map(|plan| plan.machine));
            let mut diffs = alike.machines.iter().flat_map(|plan| &plan.evidence.diff);
            Some(Group {
                heading: heading(sample, machines.0.len()),
                machines,
                changes: alike.changes,
                sample,
                rewritten: diffs.any(|diff| diff.rewritten == Some(true)),
            })
        };
        Self {
            names,
            warnings: warned
                .into_iter()
                .map(|((tone, text), of)| (tone, text, names.several(of)))
                .collect(),
            groups: ways
                .into_values()
                .flat_map(wording::group)
                .filter_map(group)
                .collect(),
        }
    }
}

fn heading(plan: &Plan, machines: usize) -> String {
    let count = wording::count(machines, "machine");
    let does = match (plan.operation.sends(), plan.drift_record, machines) {
        (false, _, 1) => format!("Accept what {count} has"),
        (false, _, _) => format!("Accept what {count} have"),
        (true, Some(_), _) => format!("Put {count} back"),
        (true, None, 1) => format!("{count} gets this change"),
        (true, None, _) => format!("{count} get the same change"),
    };
    match plan.mode.filter(|mode| *mode != PlanMode::NoReboot) {
        Some(mode) => format!("{does} {}", wording::mode(mode)),
        None => does,
    }
}

fn warnings(plan: &Plan) -> Vec<(Tone, String)> {
    let evidence = &plan.evidence;
    let at_once = plan.mode == Some(PlanMode::NoReboot);
    let reboot = evidence.reboot.as_ref().filter(|_| at_once);
    let fixed = [
        (
            evidence
                .diff
                .as_ref()
                .is_some_and(|diff| diff.withheld == Some(true)),
            Tone::Bad,
            "The difference cannot be shown without its secrets. Read the fragments instead.",
        ),
        (
            evidence.unseen_overwrite == Some(true),
            Tone::Bad,
            "This overwrites someone else's change, which is not shown below.",
        ),
        (
            reboot.is_some_and(|paths| !paths.required.is_empty()),
            Tone::Bad,
            "Talos refuses this without a reboot. Cancel it and plan it in the mode staged.",
        ),
        (
            reboot.is_some_and(|paths| !paths.later.is_empty()),
            Tone::Waits,
            "A part of this works only after the next reboot. Bronzeward reboots nothing.",
        ),
        (
            at_once && evidence.suggested_mode == Some(PlanMode::Try),
            Tone::Waits,
            "This could cut a machine off the network. In the mode try it would go back by itself.",
        ),
        (
            plan.allow_two_etcd_members == Some(true),
            Tone::Bad,
            "This goes on even if etcd has only two members, and stops without either.",
        ),
        (
            plan.allow_two_etcd_members.is_some(),
            Tone::Plain,
            "Control planes go first, each only while all of them and etcd are healthy.",
        ),
    ];
    let fixed = fixed.into_iter().filter(|(applies, ..)| *applies);
    let told = evidence.drift_warning.iter().map(|warning| &warning.detail);
    let told = told.chain(plan.refusal.iter().map(|refusal| &refusal.detail));
    fixed
        .map(|(_, tone, text)| (tone, text.to_owned()))
        .chain(told.map(|detail| (Tone::Bad, wording::plain(detail))))
        .collect()
}

/// As `10 machines · 1 setting, no secret · no reboot, no restart`.
pub fn summary(plans: &[&Plan]) -> String {
    let machines: BTreeSet<_> = plans.iter().map(|plan| plan.machine).collect();
    let mut machines = wording::count(machines.len(), "machine");
    let sending = || plans.iter().filter(|plan| plan.operation.sends());
    if sending().next().is_none() {
        return format!("{machines} · nothing is sent");
    }
    if sending().any(|plan| plan.drift_record.is_some()) {
        machines.push_str(" · overwrites someone else's change");
        if sending().all(|plan| changes(plan).is_empty()) {
            return machines;
        }
    }
    if sending().any(|plan| plan.evidence.changes.is_none()) {
        return format!("{machines} · effects not known");
    }
    let all = || sending().flat_map(|plan| changes(plan));
    let secret = |one: &&PlanChange| [one.was_withheld, one.now_withheld].contains(&Some(true));
    let settings = BTreeSet::from_iter(all().map(wording::field)).len();
    let secrets = match BTreeSet::from_iter(all().filter(secret).map(wording::field)).len() {
        0 => "no secret".to_owned(),
        some => wording::count(some, "secret"),
    };
    let effects = match sending().any(|plan| plan.mode == Some(PlanMode::Staged)) {
        true => "needs a reboot".to_owned(),
        false => wording::effects(all()),
    };
    format!(
        "{machines} · {}, {secrets} · {effects}",
        wording::count(settings, "setting")
    )
}

pub fn changes(plan: &Plan) -> &[PlanChange] {
    plan.evidence.changes.as_deref().unwrap_or_default()
}

pub fn fragment(change: &PlanChange) -> Option<FragmentRevisionId> {
    change.source.as_ref()?.revision.as_ref()?.parse().ok()
}

fn unified(plan: &Plan) -> Option<show::Diff<'_>> {
    let text = plan.evidence.diff.as_ref()?.unified.as_deref()?;
    (!text.is_empty()).then_some(show::Diff(text))
}

//! A plan's evidence as the members that are stored and served.

use bronzeward_core::problem::Member;
use bronzeward_machineconfig::changes::Leaf;
use bronzeward_machineconfig::changes::effect::Effect;
use bronzeward_machineconfig::changes::reason::Reason;
use bronzeward_words::id::{ImportBaseRevisionId, MachineId};

use super::{Difference, Told};
use crate::ports::store::{PlannedMachine, PlannedRelease};

/// The evidence of an apply-config plan. `unseen`: the machine shows a configuration that
/// nobody looked at, and the plan overwrites it.
pub fn of_application(
    release: &PlannedRelease,
    machine: &PlannedMachine,
    difference: &Difference,
    unseen: bool,
) -> Member {
    let mut members = compared_members(difference);
    members.push(("unseenOverwrite", Member::Bool(unseen)));
    let suggested = crate::plan::mode::suggested(difference);
    members.extend(suggested.map(|mode| ("suggestedMode", Member::text(mode))));
    with_validation(members, release, machine)
}

/// The evidence of an adopt plan: what it takes as Applied, and what the release would still
/// change on the machine. None: the process has no renderer to compare with.
pub fn of_adoption(
    import_base: ImportBaseRevisionId,
    release: &PlannedRelease,
    machine: &PlannedMachine,
    difference: Option<&Difference>,
) -> Member {
    let pending = machine.facts.artifact_digest != machine.facts.import_base_digest;
    let baseline = Member::object([
        ("importBaseRevision", Member::text(import_base)),
        ("pendingConvergence", Member::Bool(pending)),
    ]);
    let mut members = difference.map(compared_members).unwrap_or_default();
    // An adoption writes nothing: where nothing is left to change, there is no diff.
    if difference.is_some_and(changes_nothing) {
        members.retain(|(name, _)| *name != "diff");
    }
    members.push(("baseline", baseline));
    with_validation(members, release, machine)
}

/// What a preview says of one machine.
pub fn of_preview(machine: MachineId, difference: &Difference) -> Member {
    let changes = difference.shown.iter().flat_map(|shown| &shown.changes);
    let mut members = vec![
        ("machine", Member::text(machine)),
        ("changes", Member::List(changes.map(told).collect())),
        ("withheld", Member::Bool(difference.shown.is_none())),
    ];
    let suggested = crate::plan::mode::suggested(difference);
    members.extend(suggested.map(|mode| ("suggestedMode", Member::text(mode))));
    object(members)
}

fn changes_nothing(difference: &Difference) -> bool {
    let shown = difference.shown.as_ref();
    shown.is_some_and(|shown| shown.unified.is_empty())
}

type Members = Vec<(&'static str, Member)>;

fn object(members: Members) -> Member {
    let members = members.into_iter();
    Member::Object(
        members
            .map(|(name, member)| (name.to_owned(), member))
            .collect(),
    )
}

fn compared_members(difference: &Difference) -> Members {
    let from = difference.from.map_or(Member::Null, Member::text);
    let to = difference.to.map_or(Member::Null, Member::text);
    let mut diff = vec![("from", from), ("to", to)];
    if difference.rewritten {
        diff.push(("rewritten", Member::Bool(true)));
    }
    let Some(shown) = &difference.shown else {
        diff.push(("withheld", Member::Bool(true)));
        return vec![("diff", object(diff))];
    };
    diff.push(("unified", Member::Text(shown.unified.clone())));
    let changes = shown.changes.iter().map(told).collect();
    let mut members = vec![("diff", object(diff)), ("changes", Member::List(changes))];
    let paths = |effect| {
        let own = shown
            .changes
            .iter()
            .filter(move |told| told.effect == effect);
        let paths = own.map(|told| Member::text(told.change.shown().as_str()));
        paths.collect::<Vec<_>>()
    };
    let (first, later) = (paths(Effect::Reboot), paths(Effect::Later));
    if !first.is_empty() || !later.is_empty() {
        let reboot = vec![
            ("required", Member::List(first)),
            ("later", Member::List(later)),
        ];
        members.push(("reboot", object(reboot)));
    }
    members
}

pub(super) fn told(told: &Told) -> Member {
    let change = &told.change;
    let text = |leaf: &Option<Leaf>| match leaf {
        Some(leaf) => Member::Text(leaf.text.clone()),
        None => Member::Null,
    };
    let withheld = |leaf: &Option<Leaf>| leaf.as_ref().is_some_and(|leaf| leaf.withheld);
    let mut members = vec![
        ("path", Member::text(change.shown().as_str())),
        ("document", Member::text(&change.document)),
        ("was", text(&change.was)),
        ("now", text(&change.now)),
        (
            "source",
            told.source.as_ref().map_or(Member::Null, source_of),
        ),
        ("effect", Member::text(told.effect.as_str())),
    ];
    if withheld(&change.was) {
        members.push(("wasWithheld", Member::Bool(true)));
    }
    if withheld(&change.now) {
        members.push(("nowWithheld", Member::Bool(true)));
    }
    if let Some(service) = told.effect.service() {
        members.push(("service", Member::text(service)));
    }
    object(members)
}

fn source_of(reason: &Reason) -> Member {
    let (kind, name, layer, revision) = match reason {
        Reason::ImportBase(revision) => ("import-base", None, None, Some(revision.to_string())),
        Reason::Fragment {
            name,
            layer,
            revision,
        } => (
            "fragment",
            Some(name),
            Some(layer),
            Some(revision.to_string()),
        ),
        Reason::Profile { name, revision } => {
            ("profile", Some(name), None, Some(revision.to_string()))
        }
        Reason::Assignment(revision) => (
            "assignment",
            None,
            None,
            revision.map(|revision| revision.to_string()),
        ),
    };
    object(vec![
        ("kind", Member::text(kind)),
        ("name", name.map_or(Member::Null, Member::text)),
        (
            "layer",
            layer.map_or(Member::Null, |layer| Member::text(layer.as_str())),
        ),
        ("revision", revision.map_or(Member::Null, Member::text)),
    ])
}

fn with_validation(
    mut members: Members,
    release: &PlannedRelease,
    machine: &PlannedMachine,
) -> Member {
    let renderer = &release.renderer;
    let validation = Member::object([
        ("result", Member::text(&machine.validation)),
        ("at", Member::text(machine.validated_at.to_rfc3339())),
        ("contract", Member::text(renderer.contract)),
        (
            "kubernetesVersion",
            Member::text(&renderer.kubernetes_version),
        ),
        (
            "machineryVersion",
            Member::text(&renderer.machinery_version),
        ),
        ("platformMode", Member::text(&machine.platform)),
    ]);
    let dry_run = Member::object([
        ("available", Member::Bool(false)),
        (
            "reason",
            Member::text("The API holds no Talos credential, so nothing is tried on a node."),
        ),
    ]);
    members.push(("validation", validation));
    members.push(("dryRun", dry_run));
    object(members)
}

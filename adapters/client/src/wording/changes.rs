//! The changes of a plan: their fields, values and effects, and which machines get the same ones.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use bronzeward_api::bodies::plan::{ChangeEffect, ChangeSourceKind, PlanChange};

/// Machines whose plans read the same.
#[derive(Clone, Debug)]
pub struct Group<'a, M> {
    pub changes: &'a [PlanChange],
    pub machines: Vec<M>,
}

/// Puts machines together whose changes are equal in field, values, source and effect. The largest
/// group comes first; otherwise the given order stays.
pub fn group<'a, M>(
    machines: impl IntoIterator<Item = (M, &'a [PlanChange])>,
) -> Vec<Group<'a, M>> {
    let mut groups: Vec<Group<'a, M>> = Vec::new();
    let mut positions = BTreeMap::new();
    for (machine, changes) in machines {
        // A document's number and an import's revision differ between machines and say nothing.
        let alike = |one: &'a PlanChange| {
            let values = (&one.was, one.was_withheld, &one.now, one.now_withheld);
            (
                &one.document,
                pointer(&one.path),
                values,
                source(one),
                effect(one),
            )
        };
        let mut key: Vec<_> = changes.iter().map(alike).collect();
        key.sort();
        let position = *positions.entry(key).or_insert(groups.len());
        match groups.get_mut(position) {
            Some(group) => group.machines.push(machine),
            None => groups.push(Group {
                changes,
                machines: vec![machine],
            }),
        }
    }
    groups.sort_by_key(|group| Reverse(group.machines.len()));
    groups
}

fn pointer(path: &str) -> &str {
    let numbered = path
        .strip_prefix("doc[")
        .and_then(|rest| rest.split_once(']'));
    numbered.map_or(path, |(_, pointer)| pointer)
}

/// `machine.files[0].content` for `doc[0]/machine/files/0/content`.
pub fn place(path: &str) -> String {
    let mut said = String::new();
    for key in pointer(path).split('/').filter(|key| !key.is_empty()) {
        if key.bytes().all(|byte| byte.is_ascii_digit()) {
            said.push_str(&format!("[{key}]"));
        } else {
            said.push_str(if said.is_empty() { "" } else { "." });
            said.push_str(&key.replace("~1", "/").replace("~0", "~"));
        }
    }
    said
}

/// The place of a change, behind its document unless that is the main one.
pub fn field(change: &PlanChange) -> String {
    match change.document.as_str() {
        "v1alpha1" => place(&change.path),
        document => format!("{document}: {}", place(&change.path)),
    }
}

pub fn was(change: &PlanChange) -> String {
    match (&change.was, change.was_withheld) {
        (None, _) => "(not set)".to_owned(),
        (Some(text), Some(true)) => withheld(text, "withheld"),
        (Some(text), _) => visible(text),
    }
}

pub fn now(change: &PlanChange) -> String {
    match (&change.now, change.now_withheld) {
        (None, _) => "(removed)".to_owned(),
        (Some(text), Some(true)) if change.was.is_some() => withheld(text, "withheld, changes"),
        (Some(text), Some(true)) => withheld(text, "withheld"),
        (Some(text), _) => visible(text),
    }
}

fn visible(text: &str) -> String {
    if text.is_empty() { "\"\"" } else { text }.to_owned()
}

/// A text that only holds withheld values among others stays: the rest of it is what is reviewed.
fn withheld(text: &str, words: &str) -> String {
    let token = text
        .strip_prefix("<redacted")
        .and_then(|rest| rest.strip_suffix('>'));
    let Some(token) = token.filter(|token| !token.contains('>')) else {
        return text.to_owned();
    };
    match token.trim_start_matches(':').split_once('@') {
        Some((name, version)) => {
            let version = version.split('#').next().unwrap_or(version);
            format!("{words} ({name}, version {version})")
        }
        None => words.to_owned(),
    }
}

/// What set the value, as `sysctls (role)`.
pub fn source(change: &PlanChange) -> String {
    let Some(source) = &change.source else {
        return "not known".to_owned();
    };
    let name = source.name.as_deref().unwrap_or("without a name");
    match (source.kind, source.layer) {
        (ChangeSourceKind::Fragment, Some(layer)) => format!("{name} ({layer})"),
        (ChangeSourceKind::Fragment, None) => name.to_owned(),
        (ChangeSourceKind::ImportBase, _) => "the import".to_owned(),
        (ChangeSourceKind::Profile, _) => format!("profile {name}"),
        (ChangeSourceKind::Assignment, _) => "what the machine uses".to_owned(),
    }
}

pub fn effect(change: &PlanChange) -> String {
    match change.effect {
        ChangeEffect::Live => "live".to_owned(),
        ChangeEffect::Restart => format!("restarts {}", service(change)),
        ChangeEffect::Reboot => "after a reboot".to_owned(),
        ChangeEffect::Refused => "refused".to_owned(),
    }
}

fn service(change: &PlanChange) -> &str {
    change.service.as_deref().unwrap_or("a service")
}

/// The effects of many changes at once, as `no reboot, restarts kubelet`.
pub fn effects<'a>(changes: impl IntoIterator<Item = &'a PlanChange>) -> String {
    let (mut reboot, mut services) = ("no reboot", BTreeSet::new());
    for change in changes {
        match change.effect {
            ChangeEffect::Live => {}
            ChangeEffect::Restart => services.extend([service(change)]),
            ChangeEffect::Reboot => reboot = "needs a reboot",
            ChangeEffect::Refused => return "refused by Talos".to_owned(),
        }
    }
    match services.is_empty() {
        true => format!("{reboot}, no restart"),
        false => format!(
            "{reboot}, restarts {}",
            Vec::from_iter(services).join(" and ")
        ),
    }
}

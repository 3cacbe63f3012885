//! What a folder has otherwise than the server.
//!
//! A difference names places and no value: only the server can tell which values are secrets.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_client::wording;
use bronzeward_words::Layer;
use bronzeward_words::id::MachineId;
use bronzeward_words::name::Name;
use serde_json::{Value, json};

use super::Folder;
use super::manifest::Uses;
use super::standing::Standing;
use super::yaml::Node;
use crate::failure::{Done, Failure};
use crate::value::joined;

/// The write that ends a difference.
pub enum Step {
    Fragment(Name),
    Profile(Name),
    Machine(MachineId, Vec<Name>, BTreeMap<Layer, Vec<Name>>),
    RemoveMachine(MachineId),
    RemoveProfile(Name),
    RemoveFragment(Name),
}

pub struct Difference {
    pub step: Step,
    pub name: String,
    pub new: bool,
    pub details: Vec<String>,
}

impl Difference {
    fn of(step: Step, name: impl ToString, new: bool, details: Vec<String>) -> Self {
        Self {
            step,
            name: name.to_string(),
            new,
            details,
        }
    }

    pub fn removes(&self) -> bool {
        matches!(
            self.step,
            Step::RemoveMachine(_) | Step::RemoveProfile(_) | Step::RemoveFragment(_)
        )
    }

    fn kind(&self) -> &'static str {
        match self.step {
            Step::Fragment(_) | Step::RemoveFragment(_) => "fragment",
            Step::Profile(_) | Step::RemoveProfile(_) => "profile",
            Step::Machine(..) | Step::RemoveMachine(_) => "assignment",
        }
    }

    pub fn subject(&self) -> String {
        match self.step {
            Step::Machine(..) | Step::RemoveMachine(_) => format!("what {} uses", self.name),
            _ => format!("{} {}", self.kind(), self.name),
        }
    }

    fn change(&self) -> (char, &'static str) {
        match (self.removes(), self.new) {
            (true, _) => ('-', "removed"),
            (_, true) => ('+', "added"),
            _ => ('~', "changed"),
        }
    }

    pub fn lines(&self) -> Vec<String> {
        let details = self.details.iter().map(|detail| format!("    {detail}"));
        std::iter::once(format!("{} {}", self.change().0, self.subject()))
            .chain(details)
            .collect()
    }

    pub fn json(&self) -> Value {
        json!({"kind": self.kind(), "name": self.name, "change": self.change().1, "details": self.details})
    }
}

/// A place of a fragment at which its two texts differ.
pub struct Spot {
    pub path: String,
    pub said: String,
    /// A value stands where the server has a reference.
    pub bared: bool,
}

/// Documents are paired by kind and name, members by key, items by position.
pub fn spots(old: &Folder, new: &Folder, name: &Name) -> Vec<Spot> {
    let opened = |folder: &Folder| {
        let documents = folder.fragments.get(name).map(|one| &one.documents[..]);
        folder
            .manifest
            .declared(name)
            .opened(documents.unwrap_or_default())
    };
    let (mut old, mut spots) = (opened(old), Vec::new());
    for (at, root) in opened(new).iter().enumerate() {
        let identity = root.identity();
        let before = old
            .iter()
            .position(|one| one.identity() == identity)
            .map(|at| old.remove(at));
        differ(
            &identity,
            format!("doc[{at}]"),
            before.as_ref(),
            Some(root),
            &mut spots,
        );
    }
    for gone in &old {
        differ(
            &gone.identity(),
            String::new(),
            Some(gone),
            None,
            &mut spots,
        );
    }
    spots
}

fn differ(
    document: &str,
    path: String,
    old: Option<&Node>,
    new: Option<&Node>,
    spots: &mut Vec<Spot>,
) {
    let how = match (old, new) {
        _ if old == new => return,
        (None, _) => "added",
        (_, None) => "removed",
        (Some(old), Some(new)) => {
            let [before, after] = [old, new].map(|node| BTreeMap::from_iter(node.children()));
            if !before.is_empty() && !after.is_empty() && old.list().is_ok() == new.list().is_ok() {
                for step in BTreeSet::from_iter(before.keys().chain(after.keys())) {
                    differ(
                        document,
                        format!("{path}/{step}"),
                        before.get(step).copied(),
                        after.get(step).copied(),
                        spots,
                    );
                }
                return;
            }
            "changed"
        }
    };
    // Without its space, `{token:VALUE}` is one key, and the last of its path.
    let last = path.rfind('/').unwrap_or_default();
    let shown = path[last..]
        .find(':')
        .map_or(path.clone(), |at| format!("{}:…", &path[..last + at]));
    let place = match (document, wording::place(&shown)) {
        ("", place) if place.is_empty() => "v1alpha1".to_owned(),
        (_, place) => format!("{document} {place}").trim().to_owned(),
    };
    // In a list, another item may have moved to the place.
    let listed = path.split('/').any(|step| step.parse::<usize>().is_ok());
    let bared = !listed
        && old.and_then(Node::reference).is_some()
        && new
            .and_then(Node::text)
            .is_some_and(|text| !text.is_empty());
    spots.push(Spot {
        said: format!("{place}: {how}"),
        path,
        bared,
    });
}

fn fragment(old: &Folder, new: &Folder, name: &Name) -> Vec<String> {
    let after = &new.fragments[name];
    let Some(before) = old.fragments.get(name) else {
        return vec![format!("layer: {}", after.layer)];
    };
    let mut details = Vec::from_iter(spots(old, new, name).into_iter().map(|spot| spot.said));
    let [was, now] = [(old, before), (new, after)].map(|(folder, fragment)| {
        let declared = folder.manifest.declared(name);
        (
            declared.references_in(&fragment.documents),
            declared.embedded,
        )
    });
    if details.is_empty() && was != now {
        details.push("what bronzeward.yaml declares for it: changed".to_owned());
    }
    if before.layer != after.layer {
        details.push(format!("layer: {} → {}", before.layer, after.layer));
    }
    details
}

fn lists(what: &str, old: &[Name], new: &[Name]) -> Option<String> {
    (old != new).then(|| format!("{what}: [{}] → [{}]", joined(old), joined(new)))
}

pub struct Compared {
    /// In the order in which a draft takes them.
    pub differences: Vec<Difference>,
    /// What does not differ, and may still surprise.
    pub notes: Vec<String>,
}

/// `marked` fragments are written even where their text is the server's.
pub fn compare(standing: &Standing, new: &Folder, prune: bool, marked: &[&Name]) -> Done<Compared> {
    let old = &standing.folder;
    let sides = Sides { old, new, prune };
    let mut differences = Vec::new();
    for name in new.fragments.keys() {
        let details = fragment(old, new, name);
        if !details.is_empty() || marked.contains(&name) {
            differences.push(Difference::of(
                Step::Fragment(name.clone()),
                name,
                !old.fragments.contains_key(name),
                details,
            ));
        }
    }
    for (name, fragments) in &new.manifest.profiles {
        sides.by_layer(&format!("profile {name}"), fragments)?;
        let before = old.manifest.profiles.get(name);
        if before != Some(fragments) {
            let details = lists("fragments", before.map_or(&[], Vec::as_slice), fragments);
            differences.push(Difference::of(
                Step::Profile(name.clone()),
                name,
                before.is_none(),
                Vec::from_iter(details),
            ));
        }
    }
    for name in new.manifest.machines.keys() {
        let Some(machine) = standing.machines.get(name) else {
            return Err(sides
                .refusal(format!("{} has no machine {name}", old.manifest.cluster))
                .next("bronzectl machine list"));
        };
        differences.extend(sides.machine(name, *machine)?);
    }
    let (missing, mut notes) = (missing(standing, new), Vec::new());
    if prune {
        differences.extend(missing);
    } else if !missing.is_empty() {
        notes.push(format!(
            "Not in the folder, and kept without --prune: {}.",
            joined(missing.iter().map(Difference::subject))
        ));
    }
    let unused = Vec::from_iter(new.fragments.keys().filter(|name| !sides.used(name)));
    if !unused.is_empty() {
        notes.push(format!(
            "No machine in {} uses {}.",
            new.manifest_file.display(),
            joined(unused)
        ));
    }
    Ok(Compared { differences, notes })
}

fn missing(standing: &Standing, new: &Folder) -> Vec<Difference> {
    let old = &standing.folder;
    let machines = standing.machines.iter().filter(|(name, _)| {
        !new.manifest.machines.contains_key(*name)
            && old.manifest.machines[*name] != Uses::default()
    });
    let profiles = old
        .manifest
        .profiles
        .keys()
        .filter(|name| !new.manifest.profiles.contains_key(name));
    let fragments = old
        .fragments
        .keys()
        .filter(|name| !new.fragments.contains_key(name));
    machines
        .map(|(name, id)| (Step::RemoveMachine(*id), name.as_str()))
        .chain(profiles.map(|name| (Step::RemoveProfile(name.clone()), name.as_str())))
        .chain(fragments.map(|name| (Step::RemoveFragment(name.clone()), name.as_str())))
        .map(|(step, name)| Difference::of(step, name, false, Vec::new()))
        .collect()
}

struct Sides<'a> {
    old: &'a Folder,
    new: &'a Folder,
    prune: bool,
}

impl<'a> Sides<'a> {
    /// What the folder has, or else what stays on the server.
    fn find<T>(&self, of: impl Fn(&'a Folder) -> Option<T>) -> Option<T> {
        of(self.new).or_else(|| of(self.old).filter(|_| !self.prune))
    }

    fn refusal(&self, rule: String) -> Failure {
        Failure::new(format!("{}: {rule}.", self.new.manifest_file.display()))
    }

    fn used(&self, fragment: &Name) -> bool {
        self.new.manifest.machines.values().any(|uses| {
            let profiles = uses
                .profiles
                .iter()
                .filter_map(|name| self.find(|folder| folder.manifest.profiles.get(name)));
            profiles
                .chain([&uses.fragments])
                .any(|names| names.contains(fragment))
        })
    }

    fn by_layer(&self, user: &str, fragments: &[Name]) -> Done<BTreeMap<Layer, Vec<Name>>> {
        let mut layers: BTreeMap<Layer, Vec<Name>> = BTreeMap::new();
        for name in fragments {
            let Some(fragment) = self.find(|folder| folder.fragments.get(name)) else {
                return Err(self.refusal(format!(
                    "{user} names a fragment, and there is no fragments/LAYER/{name}.yaml"
                )));
            };
            layers.entry(fragment.layer).or_default().push(name.clone());
        }
        Ok(layers)
    }

    fn machine(&self, name: &str, id: MachineId) -> Done<Option<Difference>> {
        let [was, now] = [self.old, self.new].map(|folder| &folder.manifest.machines[name]);
        if let Some(profile) = now.profiles.iter().find(|one| {
            self.find(|folder| folder.manifest.profiles.get(one))
                .is_none()
        }) {
            return Err(self.refusal(format!(
                "{name} uses {profile}, which is not among `profiles`"
            )));
        }
        let layers = self.by_layer(name, &now.fragments)?;
        let ordered = Vec::from_iter(layers.values().flatten().cloned());
        let details = [
            lists("profiles", &was.profiles, &now.profiles),
            lists("fragments", &was.fragments, &ordered),
        ];
        let details = Vec::from_iter(details.into_iter().flatten());
        let moved = layers.iter().any(|(layer, names)| {
            names
                .iter()
                .filter_map(|one| self.old.fragments.get(one))
                .any(|one| one.layer != *layer)
        });
        let step = Step::Machine(id, now.profiles.clone(), layers);
        Ok((moved || !details.is_empty()).then(|| Difference::of(step, name, false, details)))
    }
}

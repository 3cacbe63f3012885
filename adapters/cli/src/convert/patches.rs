//! Another tool's patches on their way to fragments, and what must be said about them.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_client::wording;
use bronzeward_words::Layer;
use bronzeward_words::name::Name;

use super::list_patch;
use crate::folder::manifest::{Manifest, Uses};
use crate::folder::yaml::{self, Node, Value};
use crate::value::joined;

/// A patch's text, or why it has none.
pub type Source = Result<String, String>;

/// The lists that a patch replaces. Talos appends to the others.
const REPLACED: [&str; 5] = [
    "/podSubnets",
    "/serviceSubnets",
    "/auditPolicy/",
    "/ingress",
    "/portSelector/ports",
];

/// Whom patches are for.
#[derive(Clone)]
pub struct Group {
    pub layer: Layer,
    /// Of the profile, or of the one machine.
    pub name: String,
    pub machines: Vec<String>,
}

impl Group {
    pub fn of<'a>(layer: Layer, name: &str, machines: impl IntoIterator<Item = &'a str>) -> Self {
        let machines = machines.into_iter().map(str::to_ascii_lowercase).collect();
        Self {
            layer,
            name: name.to_owned(),
            machines,
        }
    }
}

pub struct Patch {
    pub origin: String,
    pub layer: Layer,
    pub name: Name,
    pub text: String,
    group: Group,
    /// Its values by document and path; a list is one value.
    sets: BTreeMap<String, Node>,
    /// Mappings that it took the place of, as a list patch.
    replaces: Vec<String>,
}

#[derive(Default)]
pub struct Patches {
    pub cluster: String,
    pub machines: Vec<String>,
    /// In the order in which the other tool applies them.
    pub written: Vec<Patch>,
    pub left: Vec<String>,
    pub check: Vec<String>,
}

/// The nearest name to `words` that is `free`.
pub fn name(words: &str, free: impl Fn(&Name) -> bool) -> Name {
    let parts = words
        .split(|c: char| !c.is_ascii_alphanumeric())
        .filter(|part| !part.is_empty());
    let stem = format!(
        "{:.56}",
        Vec::from_iter(parts).join("-").to_ascii_lowercase()
    );
    let mut text = stem.clone();
    let mut number = 1;
    loop {
        match Name::parse(text.trim_matches('-')) {
            Ok(name) if free(&name) => return name,
            _ => number += 1,
        }
        text = format!("{stem}-{number}");
    }
}

fn values(path: String, node: &Node, into: &mut BTreeMap<String, Node>) {
    match node.value {
        Value::Map(_) => node
            .children()
            .into_iter()
            .for_each(|(step, below)| values(format!("{path}/{step}"), below, into)),
        _ => into.extend([(path, node.clone())]),
    }
}

impl Patches {
    pub fn add(&mut self, group: &Group, origin: &str, stem: &str, source: Source) {
        if let Err(why) = source.and_then(|text| self.take(group, origin, stem, text)) {
            self.left.push(format!("{origin}: {why}"));
        }
    }

    fn take(
        &mut self,
        group: &Group,
        origin: &str,
        stem: &str,
        mut text: String,
    ) -> Result<(), String> {
        if group.machines.is_empty() {
            return Err("no machine gets it".to_owned());
        }
        if text.contains("ENC[") || text.contains("ref+") {
            return Err(
                "it holds values of SOPS or vals; write it by hand, for `apply --secret`"
                    .to_owned(),
            );
        }
        let mut documents = yaml::parse(&text)
            .map_err(|fault| format!("in its line {}, {}", fault.line, fault.rule))?;
        let mut replaces = Vec::new();
        if let [
            Node {
                value: Value::List(operations),
                ..
            },
        ] = &documents[..]
        {
            let merged = list_patch::merged(operations, &mut replaces)?;
            (text, documents) = (merged.written(), vec![merged]);
        }
        let mut sets = BTreeMap::new();
        for root in &documents {
            root.map().map_err(|_| "it is no Talos patch")?;
            values(root.identity(), root, &mut sets);
        }
        if sets.is_empty() {
            return Err("it sets nothing".to_owned());
        }
        if yaml::places(&documents)
            .iter()
            .any(|(path, _)| path.ends_with("/$patch"))
        {
            return Err(list_patch::DELETES.to_owned());
        }
        let name = name(&format!("{}-{stem}", group.name), |name| {
            self.written.iter().all(|other| other.name != *name)
        });
        // A final line break would become part of a block of text that ends the patch.
        if !text.ends_with('\n') && !text.contains(['|', '>']) {
            text.push('\n');
        }
        self.written.push(Patch {
            origin: origin.to_owned(),
            layer: group.layer,
            name,
            text,
            group: group.clone(),
            sets,
            replaces,
        });
        Ok(())
    }

    /// Holds the patches against each other, and says who uses which.
    pub fn settle(&mut self) -> Manifest {
        let mut check = BTreeSet::new();
        for patch in std::mem::take(&mut self.written) {
            let shared = |other: &&Patch| {
                other
                    .group
                    .machines
                    .iter()
                    .any(|one| patch.group.machines.contains(one))
            };
            let earlier = Vec::from_iter(self.written.iter().filter(shared));
            let wiped = |path: &String| {
                !patch.sets.contains_key(path)
                    && patch.replaces.iter().any(|whole| path.starts_with(whole))
            };
            if let Some(other) = earlier.iter().find(|other| other.sets.keys().any(wiped)) {
                self.left.push(format!(
                    "{}: it takes away what {} sets, which a merge would keep",
                    patch.origin, other.origin
                ));
                continue;
            }
            for other in earlier.iter().filter(|other| other.rank() > patch.rank()) {
                let both = patch
                    .sets
                    .iter()
                    .filter(|(path, value)| other.sets.get(*path).is_some_and(|own| own != *value));
                check.extend(both.map(|(path, _)| {
                    format!(
                        "{} now comes after {}, and both set {}",
                        other.name,
                        patch.name,
                        wording::place(path)
                    )
                }));
            }
            let appended = patch.sets.iter().filter(|(path, value)| {
                !value.children().is_empty() && !REPLACED.iter().any(|one| path.contains(one))
            });
            let appended = joined(appended.map(|(path, _)| wording::place(path)));
            if !appended.is_empty() {
                check.insert(format!(
                    "{} adds to {appended}: a machine imported with these items may get them twice",
                    patch.name
                ));
            }
            self.written.push(patch);
        }
        self.check.extend(check);
        self.manifest()
    }

    fn manifest(&self) -> Manifest {
        let machines = self
            .machines
            .iter()
            .map(|name| (name.clone(), Uses::default()))
            .collect();
        let mut manifest = Manifest {
            cluster: self.cluster.clone(),
            machines,
            ..Manifest::default()
        };
        for patch in &self.written {
            let profile = name(&patch.group.name, |_| true);
            if !patch.direct() {
                manifest
                    .profiles
                    .entry(profile.clone())
                    .or_default()
                    .push(patch.name.clone());
            }
            for machine in &patch.group.machines {
                let uses = manifest.machines.entry(machine.clone()).or_default();
                if patch.direct() {
                    uses.fragments.push(patch.name.clone());
                } else if !uses.profiles.contains(&profile) {
                    uses.profiles.push(profile.clone());
                }
            }
        }
        manifest
    }
}

impl Patch {
    /// Whether its machine names it, and no profile.
    fn direct(&self) -> bool {
        self.layer == Layer::Override
            || self.group.machines == [self.group.name.to_ascii_lowercase()]
    }

    /// Of two fragments, the higher one is merged later.
    fn rank(&self) -> (Layer, bool) {
        (self.layer, self.direct())
    }
}

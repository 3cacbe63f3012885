//! The patches of a `talconfig.yaml`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use bronzeward_words::Layer;

use super::beside;
use super::patches::{Group, Patches, Source};
use crate::failure::Done;
use crate::folder::files;
use crate::folder::yaml::{Node, Read};
use crate::value::joined;

type Variables<'a> = BTreeMap<&'a str, &'a str>;

/// The keys that are read here, or that say nothing about a configuration.
const READ: [&str; 8] = [
    "clusterName",
    "controlPlane",
    "hostname",
    "ipAddress",
    "nodes",
    "overridePatches",
    "patches",
    "worker",
];

pub fn read(file: &Path, variables: &Variables<'_>) -> Done<Patches> {
    patches(file, &files::document(file)?, variables).map_err(|fault| fault.of(file))
}

fn patches(file: &Path, root: &Node, variables: &Variables<'_>) -> Read<Patches> {
    let named = |node: &Node, key| {
        substituted(node.needed(key)?, variables).or_else(|why| node.at(key).refuse(why))
    };
    let yes = |node: &Node, key| {
        node.at(key)
            .text()
            .is_some_and(|text| ["true", "yes", "on"].contains(&&*text.to_ascii_lowercase()))
    };
    let mut all = Patches {
        cluster: named(root, "clusterName")?,
        ..Patches::default()
    };
    let mut nodes = Vec::new();
    for node in root.at("nodes").list()? {
        let name = named(node, "hostname")?;
        if yes(node, "ignoreHostname")
            || node
                .at("ipAddress")
                .text()
                .is_some_and(|text| text.contains(','))
        {
            all.check.push(format!(
                "{name} may not be a machine's name: correct `machines` in bronzeward.yaml"
            ));
        }
        nodes.push((name, node));
    }
    // talhelper applies the patches of a machine's type, then its own, then those for all.
    let mut groups = Vec::new();
    for (key, name, plane) in [
        ("controlPlane", "control-plane", true),
        ("worker", "worker", false),
    ] {
        let overrides =
            |node| yes(node, "overridePatches") && !Node::at(node, "patches").children().is_empty();
        let such = nodes
            .iter()
            .filter(|(_, node)| yes(node, "controlPlane") == plane && !overrides(node));
        groups.push((
            Group::of(Layer::Role, name, such.map(|(name, _)| name.as_str())),
            root.at(key),
        ));
    }
    groups.extend(
        nodes
            .iter()
            .map(|(name, node)| (Group::of(Layer::Override, name, [name.as_str()]), *node)),
    );
    let everybody = Group::of(
        Layer::Global,
        "all",
        nodes.iter().map(|(name, _)| name.as_str()),
    );
    all.machines.clone_from(&everybody.machines);
    groups.push((everybody, root));

    let mut settings = BTreeSet::new();
    for (group, holder) in groups {
        settings.extend(
            holder
                .map()?
                .keys()
                .filter(|key| !READ.contains(&key.as_str())),
        );
        for (number, patch) in (1..).zip(holder.at("patches").list()?) {
            let Some(text) = patch.text() else {
                return patch.refuse("a patch is a text, or \"@FILE\"");
            };
            let (origin, stem, source) = match text.strip_prefix('@').map(str::trim) {
                Some(path) => {
                    let name = files::called(Path::new(path));
                    let source = substituted(path, variables).and_then(|path| {
                        files::text(&beside(file).join(path)).map_err(|failure| failure.why)
                    });
                    (
                        path.to_owned(),
                        files::stem(&name).unwrap_or(&name).to_owned(),
                        source,
                    )
                }
                None => (
                    format!("{}:{}", files::called(file), patch.line),
                    format!("patch-{number}"),
                    Ok(text.to_owned()),
                ),
            };
            let source = source.and_then(|text| match text.contains("{{") {
                true => Err("it is a template".to_owned()),
                false => substituted(&text, variables),
            });
            all.add(&group, &origin, &stem, source);
        }
    }
    if !settings.is_empty() {
        all.left
            .push(format!("talhelper's own settings: {}", joined(settings)));
    }
    Ok(all)
}

/// Fills in `${NAME}` and `$NAME`. The environment and `talenv` are not read: they hold secrets.
pub fn substituted(text: &str, variables: &Variables<'_>) -> Source {
    let mut filled = String::new();
    for mut rest in text.split_inclusive('\n') {
        let comment = rest.trim_start().starts_with('#');
        while let Some((before, after)) = rest.split_once('$').filter(|_| !comment) {
            filled += before;
            let inner = after.strip_prefix('{').unwrap_or(after);
            let (name, behind) = inner.split_at(
                inner
                    .find(|c: char| !c.is_ascii_alphanumeric() && c != '_')
                    .unwrap_or(inner.len()),
            );
            let braced = inner.len() < after.len();
            if !braced && matches!(name, "" | "patch") {
                filled.push('$');
                rest = after.strip_prefix('$').unwrap_or(after);
                continue;
            }
            rest = match braced {
                true => behind
                    .strip_prefix('}')
                    .ok_or("it has a variable with a default or a pattern")?,
                false => behind,
            };
            filled += variables.get(name).ok_or_else(|| match braced {
                true => format!("it needs --set {name}=VALUE"),
                // What follows a bare sign may be the rest of a password.
                false => "it needs --set for a variable that is written as $NAME".to_owned(),
            })?;
        }
        filled += rest;
    }
    Ok(filled)
}

//! The patches beside a `topf.yaml`.

use std::path::{Path, PathBuf};

use bronzeward_words::Layer;

use super::beside;
use super::patches::{Group, Patches, Source};
use crate::failure::Done;
use crate::folder::files;
use crate::folder::yaml::{Node, Read};

pub fn read(file: &Path) -> Done<Patches> {
    let root = files::document(file)?;
    let cluster = root.needed("clusterName").map_err(|fault| fault.of(file))?;
    let nodes = nodes(&root).map_err(|fault| fault.of(file))?;
    let base = beside(file).join(root.at("patchesDir").text().unwrap_or_default());
    let machines = nodes
        .iter()
        .map(|(host, _)| host.to_ascii_lowercase())
        .collect();
    let mut all = Patches {
        cluster: cluster.to_owned(),
        machines,
        ..Patches::default()
    };
    if root.at("nodesProvider").text().is_some() {
        all.left
            .push("nodesProvider: it is not run; add its machines to bronzeward.yaml".to_owned());
    }
    // Earlier versions of topf called two of the folders otherwise.
    let folder = |now: &str, earlier: &str| {
        base.join(if base.join(now).exists() {
            now
        } else {
            earlier
        })
    };
    let mut folders = vec![(Layer::Global, folder("all", "patches"))];
    folders.extend(["control-plane", "worker"].map(|role| (Layer::Role, base.join(role))));
    folders.extend(
        files::entries(&folder("node", "nodes"))?
            .into_iter()
            .map(|own| (Layer::Override, own)),
    );
    for (layer, folder) in folders {
        let name = if layer == Layer::Global {
            "all".to_owned()
        } else {
            files::called(&folder)
        };
        let such = Vec::from_iter(nodes.iter().copied().filter(|(host, node)| match layer {
            Layer::Global => true,
            Layer::Role => node.at("role").text() == Some(&name),
            _ => *host == name,
        }));
        let group = Group::of(layer, &name, such.iter().map(|(host, _)| *host));
        for patch in below(&folder)? {
            let origin = patch
                .strip_prefix(&base)
                .unwrap_or(&patch)
                .display()
                .to_string();
            let called = files::called(&patch);
            let template = called.strip_suffix(".tpl");
            let Some(stem) = files::stem(template.unwrap_or(&called)) else {
                all.left.push(format!("{origin}: it is no YAML file"));
                continue;
            };
            let text = files::text(&patch)?;
            let texts = Vec::from_iter(
                such.iter()
                    .filter(|_| template.is_some())
                    .map(|(_, node)| rendered(&text, &root, node)),
            );
            if texts.iter().all(|one| *one == texts[0]) {
                all.add(
                    &group,
                    &origin,
                    stem,
                    texts.into_iter().next().unwrap_or(Ok(text)),
                );
                continue;
            }
            // It stays in its layer, so that later layers still win over it.
            for ((host, _), own) in such.iter().zip(texts) {
                all.add(
                    &Group::of(layer, host, [*host]),
                    &format!("{origin} for {host}"),
                    stem,
                    own,
                );
            }
        }
    }
    Ok(all)
}

fn nodes(root: &Node) -> Read<Vec<(&str, &Node)>> {
    let mut nodes = Vec::new();
    for node in root.at("nodes").list()? {
        if !matches!(node.needed("role")?, "control-plane" | "worker") {
            return node
                .at("role")
                .refuse("this must be control-plane or worker");
        }
        nodes.push((node.needed("host")?, node));
    }
    Ok(nodes)
}

fn below(path: &Path) -> Done<Vec<PathBuf>> {
    if path.is_file() {
        return Ok(vec![path.to_owned()]);
    }
    let all = files::entries(path)?.into_iter().map(|entry| below(&entry));
    Ok(all.collect::<Done<Vec<_>>>()?.concat())
}

/// Fills in fields, as `{{ .Node.Host }}`. Functions and conditions are not run.
fn rendered(mut rest: &str, root: &Node, node: &Node) -> Source {
    const MORE: &str = "its template does more than fill in fields of topf.yaml";
    let mut text = String::new();
    while let Some((before, after)) = rest.split_once("{{") {
        let (action, behind) = after.split_once("}}").ok_or(MORE)?;
        let field = action
            .trim()
            .strip_prefix('.')
            .filter(|field| !field.contains([' ', '|']))
            .ok_or(MORE)?;
        let (holder, field) = field
            .strip_prefix("Node.")
            .map_or((root, field), |own| (node, own));
        let mut keys = field.split('.');
        let first = keys.next().unwrap_or_default();
        let found = holder
            .children()
            .into_iter()
            .find(|(key, _)| key.eq_ignore_ascii_case(first));
        let value = found.and_then(|(_, found)| keys.fold(found, Node::at).text());
        text += before;
        text += value.ok_or_else(|| format!("topf.yaml has no value for {}", action.trim()))?;
        rest = behind;
    }
    Ok(text + rest)
}

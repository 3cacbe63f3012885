//! A list patch (RFC 6902) as a merge patch, where the two do the same.

use std::collections::BTreeMap;

use crate::folder::yaml::{Node, Value};

pub const DELETES: &str = "it deletes something, which Talos refuses where that is gone already";

/// Mappings that a generated configuration lacks: there, setting one whole is merging it.
const ABSENT: [&str; 6] = [
    "env",
    "extraArgs",
    "extraConfig",
    "sysctls",
    "sysfs",
    "time",
];

/// Lists in which a merge does not simply append.
const KEYED: [&str; 5] = [
    "admissionControl",
    "auditPolicy",
    "interfaces",
    "podSubnets",
    "serviceSubnets",
];

/// `replaces` gets the mappings that are set whole: no earlier patch may have written into them.
pub fn merged(operations: &[Node], replaces: &mut Vec<String>) -> Result<Node, String> {
    let mut root = Node::from(Value::Map(BTreeMap::new()));
    for (number, operation) in (1..).zip(operations) {
        one(&mut root, operation, replaces).map_err(|why| format!("in step {number}, {why}"))?;
    }
    Ok(root)
}

fn one(root: &mut Node, operation: &Node, replaces: &mut Vec<String>) -> Result<(), &'static str> {
    let (verb, value) = (operation.at("op").text(), operation.at("value"));
    let path = operation
        .at("path")
        .text()
        .and_then(|path| path.strip_prefix('/'))
        .ok_or("it has no path")?;
    let mut keys = Vec::from_iter(
        path.split('/')
            .map(|key| key.replace("~1", "/").replace("~0", "~")),
    );
    let appends = verb == Some("add") && keys.pop_if(|last| last == "-").is_some();
    match verb {
        Some("add" | "replace") => {}
        Some("remove") => return Err(DELETES),
        _ => return Err("a merge patch cannot move, copy or test"),
    }
    if keys
        .iter()
        .any(|key| key == "-" || key.parse::<usize>().is_ok() || KEYED.contains(&key.as_str()))
    {
        return Err("a merge patch cannot name this place in a list");
    }
    match &value.value {
        _ if appends => {}
        Value::List(_) => return Err("it replaces a list, which a merge would add to"),
        Value::Map(_)
            if keys
                .last()
                .is_some_and(|last| ABSENT.contains(&last.as_str())) =>
        {
            replaces.push(format!("/{path}/"))
        }
        Value::Map(_) => return Err("it replaces a mapping, of which a merge would keep the rest"),
        Value::Text(text) if !text.is_empty() => {}
        Value::Bare(text) if text != "0" => {}
        _ => return Err("a merge may pass over an empty value"),
    }
    let mut place = root;
    for key in keys {
        if place.value == Value::Null {
            place.value = Value::Map(BTreeMap::new());
        }
        let Value::Map(members) = &mut place.value else {
            return Err("its path leads through a value");
        };
        place = members.entry(key).or_insert(Value::Null.into());
    }
    match &mut place.value {
        Value::List(items) if appends => items.push(value.clone()),
        other if appends => *other = Value::List(vec![value.clone()]),
        other => other.clone_from(&value.value),
    }
    Ok(())
}

//! The properties that a machine has from its Desired release.

use std::collections::BTreeSet;

use bronzeward_machineconfig::redact::values::is_whole;
use bronzeward_machineconfig::text::path::Path;
use bronzeward_words::talos::MachineType;
use serde_json::{Value as Json, json};

use crate::modules::ModuleSet;
use crate::value::RESERVED;
use crate::vertex::{Condition, Properties};

const DOCUMENT: &str = "doc[";

/// What a publication keeps for a machine, as JSON. `documents` are the values of its review.
pub fn kept(documents: &[Json], machine_type: MachineType, kubernetes_version: &str) -> String {
    let readable = |root: &&Json| !root.to_string().contains(RESERVED);
    let documents = documents.iter().map(|root| Some(root).filter(readable));
    let kept = json!({
        "documents": documents.collect::<Vec<_>>(),
        "machine_type": machine_type.as_str(),
        "kubernetes_version": kubernetes_version,
    });
    kept.to_string()
}

/// The `doc[…]/…` properties that some subscriber of these modules looks at.
pub fn wanted(modules: &ModuleSet) -> BTreeSet<String> {
    let named = modules.subscribers.values().flat_map(|subscriber| {
        let leaves = subscriber.match_on.iter().flat_map(Condition::leaves);
        let compared = subscriber.compare.iter().map(|one| one.property.as_str());
        let asked = leaves.map(|(property, _)| property).chain(compared);
        asked.chain([subscriber.match_property.as_str()])
    });
    named.filter_map(path_in).map(str::to_owned).collect()
}

/// `name`, `machine_type`, `kubernetes_version` and each of `wanted`, as far as the configuration
/// has them. `stored` is what a publication kept for the machine.
pub fn properties(stored: &Json, wanted: &BTreeSet<String>) -> Properties {
    let documents = stored["documents"]
        .as_array()
        .map_or(&[][..], Vec::as_slice);
    // The v1alpha1 document has no kind, and need not be the first.
    let main = documents.iter().find(|root| root.get("kind").is_none());
    let hostnames = [
        value_at(documents, "doc[HostnameConfig]/hostname"),
        main.and_then(|main| main.pointer("/machine/network/hostname")),
    ];
    let is_text = |json: &&Json| json.is_string() && *json != "" && is_whole(json);
    let own = [
        ("name", hostnames.into_iter().flatten().find(is_text)),
        ("machine_type", stored.get("machine_type")),
        ("kubernetes_version", stored.get("kubernetes_version")),
    ];
    let asked = wanted
        .iter()
        .map(|path| (&**path, value_at(documents, path)));
    let all = own.into_iter().chain(asked);
    all.filter_map(|(name, json)| Some((name.to_owned(), json?.clone())))
        .collect()
}

/// Whether a property is meant as a path into a configuration and is none.
pub(crate) fn is_malformed(property: &str) -> bool {
    path_in(property).is_some_and(|path| parsed(path).is_none())
}

/// The property itself, or what a condition follows to, as in `machine.doc[0]/…`.
fn path_in(property: &str) -> Option<&str> {
    let (before, path) = property.split_at(property.find(DOCUMENT)?);
    (before.is_empty() || before.ends_with('.')).then_some(path)
}

/// A document's number or kind, and a JSON pointer.
fn parsed(path: &str) -> Option<(&str, &str)> {
    let (document, pointer) = path.strip_prefix(DOCUMENT)?.split_once(']')?;
    let is_kind = document.starts_with(|c: char| c.is_ascii_uppercase())
        && document.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let number = if is_kind { "0" } else { document };
    let numbered = Path::parse(&format!("{DOCUMENT}{number}]{pointer}")).ok()?;
    numbered.inner.is_none().then_some((document, pointer))
}

/// None also where redaction hid a part of it: what is left must not pass for the whole.
fn value_at<'d>(documents: &'d [Json], path: &str) -> Option<&'d Json> {
    let (document, pointer) = parsed(path)?;
    let root = match document.parse::<usize>() {
        Ok(number) => documents.get(number)?,
        Err(_) => {
            let mut of_kind = documents.iter().filter(|root| root["kind"] == document);
            of_kind.next().filter(|_| of_kind.next().is_none())?
        }
    };
    root.pointer(pointer).filter(|json| is_whole(json))
}

//! The properties that a machine has from its Desired release.

use std::collections::BTreeSet;

use serde_json::Value as Json;

use crate::modules::ModuleSet;
use crate::vertex::Properties;

/// The `doc[…]/…` properties that some subscriber of these modules looks at.
pub fn wanted(_modules: &ModuleSet) -> BTreeSet<String> {
    BTreeSet::new()
}

/// `name`, `machine_type`, `kubernetes_version` and each of `wanted`, as far as the configuration
/// has them. `stored` is what a publication kept for the machine.
pub fn properties(_stored: &Json, _wanted: &BTreeSet<String>) -> Properties {
    Properties::new()
}

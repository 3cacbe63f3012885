//! The things of which it is said how they should be, and which of them a subscriber selects.

use std::collections::BTreeMap;

use bronzeward_words::id::{ClusterId, MachineId};
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use crate::modules::Subscriber;

pub const MACHINE: &str = "machine";
pub const CLUSTER: &str = "cluster";

pub type Properties = BTreeMap<String, Json>;

/// Which vertex is meant.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Subject {
    /// Its type.
    pub kind: String,
    pub id: String,
    pub name: String,
    pub machine: Option<MachineId>,
    /// Of a machine, or the cluster that it is.
    pub cluster: Option<ClusterId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Vertex {
    pub subject: Subject,
    pub properties: Properties,
}

/// By type, and of each type in the order of their identifiers.
pub type Vertices = BTreeMap<String, Vec<Vertex>>;

/// One entry of `match_on`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Condition {
    Or(Vec<Condition>),
}

/// The subscriber's vertices, in their order.
pub fn select<'v>(subscriber: &Subscriber, all: &'v Vertices) -> Vec<&'v Vertex> {
    let of_type = all.get(&subscriber.origin_resource).into_iter().flatten();
    of_type.collect()
}

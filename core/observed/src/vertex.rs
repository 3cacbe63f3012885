//! The things of which it is said how they should be, and which of them a subscriber selects.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use bronzeward_words::id::{ClusterId, MachineId};
use regex::Regex;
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
    All(Vec<Condition>),
    Property(String, Operator),
}

/// What a condition asks of a property. An absent one passes `Not` and `Excludes`, and is empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Operator {
    Value(Json),
    Not(Json),
    Contains(Json),
    Excludes(Json),
    Exists(bool),
    Empty(bool),
    Greater(Json),
    Lower(Json),
    Regexp(String),
}

impl Condition {
    /// Each property that it looks at, with what it asks of it.
    pub fn leaves(&self) -> Vec<(&str, &Operator)> {
        match self {
            Self::Or(some) | Self::All(some) => some.iter().flat_map(Self::leaves).collect(),
            Self::Property(property, operator) => vec![(property, operator)],
        }
    }
}

/// The subscriber's vertices, in their order. `all` also has those that its conditions follow to.
pub fn select<'v>(subscriber: &Subscriber, all: &'v Vertices) -> Vec<&'v Vertex> {
    let selector = Selector::new(&subscriber.match_on, all);
    let holds = |vertex: &&Vertex| {
        let mut conditions = subscriber.match_on.iter();
        conditions.all(|condition| selector.holds(condition, vertex))
    };
    let of_type = all.get(&subscriber.origin_resource).into_iter().flatten();
    of_type.filter(holds).collect()
}

/// What conditions need and is the same for every vertex.
struct Selector<'s> {
    regexps: BTreeMap<&'s str, Regex>,
    /// By type, then by identifier and by name; none where two have that name.
    named: BTreeMap<&'s str, BTreeMap<&'s str, Option<&'s Vertex>>>,
}

impl<'s> Selector<'s> {
    fn new(conditions: &'s [Condition], all: &'s Vertices) -> Self {
        let (mut regexps, mut named) = (BTreeMap::new(), BTreeMap::new());
        for (property, operator) in conditions.iter().flat_map(Condition::leaves) {
            if let Operator::Regexp(pattern) = operator {
                regexps.extend(Regex::new(pattern).map(|regexp| (pattern.as_str(), regexp)));
            }
            for kind in property.rsplit('.').skip(1) {
                if let Some(vertices) = all.get(kind) {
                    named.entry(kind).or_insert_with(|| by_name(vertices));
                }
            }
        }
        Self { regexps, named }
    }

    fn holds(&self, condition: &Condition, vertex: &'s Vertex) -> bool {
        let (found, operator) = match condition {
            Condition::Or(some) => return some.iter().any(|one| self.holds(one, vertex)),
            Condition::All(some) => return some.iter().all(|one| self.holds(one, vertex)),
            Condition::Property(name, operator) => (self.property(vertex, name), operator),
        };
        let against = |bound| found.and_then(|found| order(found, bound));
        match operator {
            Operator::Value(value) => found == Some(value),
            Operator::Not(value) => found != Some(value),
            Operator::Contains(part) => found.is_some_and(|found| contains(found, part)),
            Operator::Excludes(part) => !found.is_some_and(|found| contains(found, part)),
            Operator::Exists(wanted) => found.is_some() == *wanted,
            Operator::Empty(wanted) => found.is_none_or(is_empty) == *wanted,
            Operator::Greater(bound) => against(bound) == Some(Ordering::Greater),
            Operator::Lower(bound) => against(bound) == Some(Ordering::Less),
            Operator::Regexp(pattern) => {
                let both = found
                    .and_then(Json::as_str)
                    .zip(self.regexps.get(&**pattern));
                both.is_some_and(|(text, regexp)| regexp.is_match(text))
            }
        }
    }

    /// Its own, or with `type.property` that of the vertex which its property `type` names.
    fn property(&self, mut vertex: &'s Vertex, mut name: &str) -> Option<&'s Json> {
        while !vertex.properties.contains_key(name) {
            let (kind, rest) = name.split_once('.')?;
            let named = match (vertex.subject.cluster, vertex.properties.get(kind)?) {
                (Some(cluster), _) if kind == CLUSTER => cluster.to_string(),
                (_, Json::String(text)) => text.clone(),
                (_, other) => other.to_string(),
            };
            vertex = (*self.named.get(kind)?.get(named.as_str())?)?;
            name = rest;
        }
        vertex.properties.get(name)
    }
}

fn by_name(vertices: &[Vertex]) -> BTreeMap<&str, Option<&Vertex>> {
    let mut named = BTreeMap::new();
    for vertex in vertices {
        let entry = named.entry(vertex.subject.name.as_str());
        entry.and_modify(|one| *one = None).or_insert(Some(vertex));
    }
    named.extend(vertices.iter().map(|one| (&*one.subject.id, Some(one))));
    named
}

fn contains(whole: &Json, part: &Json) -> bool {
    match (whole, part) {
        (Json::String(whole), Json::String(part)) => whole.contains(part),
        (Json::Array(items), _) => items.contains(part),
        _ => false,
    }
}

fn is_empty(json: &Json) -> bool {
    match json {
        Json::Null => true,
        Json::String(text) => text.is_empty(),
        Json::Array(items) => items.is_empty(),
        Json::Object(members) => members.is_empty(),
        Json::Bool(_) | Json::Number(_) => false,
    }
}

/// Of two numbers or of two texts.
fn order(one: &Json, other: &Json) -> Option<Ordering> {
    match (one, other) {
        (Json::Number(one), Json::Number(other)) => match (one.as_i128(), other.as_i128()) {
            (Some(one), Some(other)) => Some(one.cmp(&other)),
            _ => one.as_f64()?.partial_cmp(&other.as_f64()?),
        },
        (Json::String(one), Json::String(other)) => Some(runs(one).cmp(runs(other))),
        _ => None,
    }
}

/// A text in parts whose order is that of versions: digits count as the number that they spell.
fn runs(text: &str) -> impl Iterator<Item = (bool, usize, &[u8])> {
    let alike = |a: &u8, b: &u8| a.is_ascii_digit() == b.is_ascii_digit();
    text.as_bytes().chunk_by(alike).map(|run| {
        let zeros = run.iter().take_while(|byte| **byte == b'0').count();
        match run[0].is_ascii_digit() {
            true => (false, run.len() - zeros, &run[zeros..]),
            false => (true, 0, run),
        }
    })
}

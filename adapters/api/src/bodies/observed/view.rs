//! The views: a page with its context, and the items of all but decisions.
//!
//! Times are Unix seconds, ages are seconds.

use std::collections::BTreeMap;

use bronzeward_words::id::{DecisionId, ModuleSetId};
use bronzeward_words::observed::{
    CollectionStatus, ComparisonReason, ComparisonStatus, FailureCode, MatchReason, MatchState,
    Mode, ResourceStatus, Unavailable, ValueKind, VertexStatus,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Pause;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ViewStatus {
    Available,
    Unavailable,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "{T}View")]
pub struct ViewPage<T> {
    pub status: ViewStatus,
    pub context: Context,
    pub items: Vec<T>,
    pub page: PageEnd,
}

/// What all items of an answer were worked out from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ViewContext")]
pub struct Context {
    /// Null before modules were first brought in.
    pub configuration: Option<ModuleSetId>,
    pub observation_revision: i64,
    pub control_revision: i64,
    pub as_of: i64,
    pub latest_read_at: Option<i64>,
    pub latest_read_age: Option<i64>,
    pub normalization: Backlog,
    pub ceiling: Mode,
    pub pause: Pause,
}

/// The inputs that wait to be normalised.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "InputBacklog")]
pub struct Backlog {
    pub pending: u64,
    pub oldest_age: Option<i64>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ViewPageEnd")]
pub struct PageEnd {
    pub has_more: bool,
    /// The `after` of the next page.
    pub next: Option<String>,
}

/// The 503 of a view that cannot be worked out.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct UnavailableView {
    pub status: ViewStatus,
    pub context: UnavailableContext,
    #[schemars(length(max = 0))]
    pub items: Vec<serde_json::Value>,
    pub page: PageEnd,
}

impl From<Unavailable> for UnavailableView {
    fn from(reason: Unavailable) -> Self {
        Self {
            status: ViewStatus::Unavailable,
            context: UnavailableContext { reason },
            items: Vec::new(),
            page: PageEnd::default(),
        }
    }
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
pub struct UnavailableContext {
    pub reason: Unavailable,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ObservedCollection")]
pub struct Collection {
    pub producer: String,
    pub collection: String,
    pub status: CollectionStatus,
    /// Null where its producer is gone.
    pub scope: Option<String>,
    pub usable: bool,
    pub rows: i64,
    pub read_at: Option<i64>,
    pub complete_read_at: Option<i64>,
    pub failure: Option<Failure>,
    pub authority_epoch: i64,
}

/// The input whose part of a collection gave no rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "CollectionFailure")]
pub struct Failure {
    pub code: FailureCode,
    pub read_at: i64,
    pub sequence: i64,
}

/// A row of a collection.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ObservedResource")]
pub struct Resource {
    pub producer: String,
    pub collection: String,
    pub key: String,
    pub name: Option<String>,
    pub status: ResourceStatus,
    /// Why it is not usable.
    pub reason: Option<MatchReason>,
    pub values: BTreeMap<String, Value>,
    pub read_at: i64,
    pub age: i64,
    pub submission_id: String,
    pub sequence: i64,
    pub matches: Vec<Matched>,
}

/// A vertex that a row belongs to, and the subscriber that says so.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ResourceMatch")]
pub struct Matched {
    pub action: String,
    pub desired: Vertex,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "DesiredVertex")]
pub struct Vertex {
    #[serde(rename = "type")]
    pub kind: String,
    pub id: String,
    pub name: String,
}

/// What a subscriber finds of one vertex, or of a row that belongs to none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ObservedDifference")]
pub struct Difference {
    pub action: String,
    pub producer: String,
    pub collection: String,
    /// Of the row, where there is exactly one.
    pub key: Option<String>,
    /// The vertex's, or else the row's.
    pub name: Option<String>,
    pub status: VertexStatus,
    pub desired: Option<Vertex>,
    #[serde(rename = "match")]
    pub matching: Match,
    pub comparisons: Vec<Comparison>,
    pub read_at: Option<i64>,
    pub age: Option<i64>,
    /// The open one of this action and vertex.
    pub decision: Option<DecisionId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "VertexMatch")]
pub struct Match {
    pub state: MatchState,
    pub keys: Vec<String>,
    pub reason: Option<MatchReason>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "ComparisonOperator")]
pub enum Operator {
    Equal,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ObservedComparison")]
pub struct Comparison {
    pub id: String,
    pub property: String,
    pub observed_property: String,
    pub operator: Operator,
    pub status: ComparisonStatus,
    pub reason: Option<ComparisonReason>,
    pub desired: Value,
    pub observed: Value,
}

/// A value with its type. Of one that is missing or withheld the other two members are null.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "TypedValue")]
pub struct Value {
    pub kind: ValueKind,
    pub value: serde_json::Value,
    /// The value as JSON text, with every digit: ordinary readers round `value`.
    pub exact_json: Option<String>,
}

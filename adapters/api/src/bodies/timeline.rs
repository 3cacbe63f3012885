//! The timeline of a machine and the events of an operation.

use std::fmt::Display;

use serde_json::{Map, Value};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::By;
use crate::value::Timestamp;
use bronzeward_words::id::EpochId;
use bronzeward_words::{EventKind, PreflightCause, PreflightCheck, TimelineKind};

/// A check that failed before a plan was carried out, and why. A `refusal` entry lists them as
/// `failed`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FailedCheck {
    pub check: PreflightCheck,
    pub why: PreflightCause,
}

/// One entry; what its kind carries is in `data`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TimelineEntry {
    pub revision: u64,
    #[serde(rename = "type")]
    pub kind: TimelineKind,
    pub at: Timestamp,
    pub by: By,
    pub data: Map<String, Value>,
}

/// A page of a timeline. `tail` is a cursor in oldest order that names the newest
/// entry, absent while there is none.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TimelinePage {
    pub items: Vec<TimelineEntry>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tail: Option<String>,
}

/// What an event is known by, in a page and in a stream.
pub fn event_id(epoch: EpochId, number: impl Display) -> String {
    format!("{epoch}:{number}")
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Event {
    /// `<epoch>:<number>`.
    pub id: String,
    #[serde(rename = "type")]
    pub kind: EventKind,
    pub at: Timestamp,
    pub data: Map<String, Value>,
}

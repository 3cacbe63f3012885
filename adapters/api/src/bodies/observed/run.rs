//! A run as its runner and its reader see it, and the reading that is to show its end.

use std::collections::BTreeMap;

use bronzeward_words::id::{DecisionId, OperationId, VerificationId};
use bronzeward_words::observed::ExecutionStatus;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Decision, VERIFICATION_HEADER};
use crate::json::Checked;
use crate::value::Timestamp;

/// A decision that can be taken, or a run whose end can be read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "DueWork")]
pub struct Due {
    pub decision: DecisionId,
    /// Null for a decision that can be taken.
    pub run: Option<OperationId>,
    pub action: String,
    pub module: String,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TakeRun {
    pub decision: DecisionId,
}

impl Checked for TakeRun {}

#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct EndRun {
    /// None where it is not known, or nothing was started.
    #[serde(default)]
    pub exit_code: Option<i32>,
}

impl Checked for EndRun {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ObservationRun")]
pub struct Run {
    pub id: OperationId,
    /// `not_sent` once it was given back.
    pub status: ExecutionStatus,
    /// With the terms that were approved.
    pub decision: Decision,
    /// The properties of its vertex when it was taken.
    pub origin_resource: BTreeMap<String, Value>,
    #[serde(flatten)]
    pub work: Work,
    pub taken_at: Timestamp,
    pub started_at: Option<Timestamp>,
    pub ended_at: Option<Timestamp>,
    pub exit_code: Option<i32>,
    pub read: Reading,
}

/// What is run, and with what.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Work {
    /// Each a list of templates over `input`, `params` and `origin_resource`.
    pub commands: Vec<Vec<String>>,
    /// Absent from the answers of writes, which are stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub files: Option<Vec<RunFile>>,
    /// `${secrets.a.b}` stands as it was written.
    pub env: BTreeMap<String, String>,
    pub engine: Option<String>,
    pub flake: Option<String>,
    pub params: BTreeMap<String, Value>,
    pub input: BTreeMap<String, Value>,
}

/// A file with one of `text` and `base64`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RunFile {
    /// Below the run's folder.
    pub path: String,
    /// In hex.
    pub sha256: String,
    pub executable: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub base64: Option<String>,
}

/// How a run's end is read. A producer without `exec` has no commands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "RunReading")]
pub struct Reading {
    pub producer: String,
    pub collection: String,
    #[serde(flatten)]
    pub work: Work,
}

/// The leave to post one input that shows a run's end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "VerificationRead")]
pub struct Verification {
    pub id: VerificationId,
    pub run: OperationId,
    /// The whole line that the input is sent with.
    pub header: String,
    pub at: Timestamp,
    pub until: Timestamp,
}

impl Verification {
    pub fn header_of(id: VerificationId) -> String {
        format!("{VERIFICATION_HEADER}: {id}")
    }
}

//! A decision, the commands that people give about one, and pauses. Times are Unix seconds.

use bronzeward_words::SelfApprovalReason;
use bronzeward_words::id::{DecisionId, ModuleSetId, OperationId, PrincipalId};
use bronzeward_words::observed::{
    ApprovalState, DecisionState, ExecutionStatus, Hold, Mode, Outcome, ScopeClosure, Statement,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Comparison, Vertex};
use crate::json::Checked;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ObservedDecision")]
pub struct Decision {
    pub id: DecisionId,
    pub status: DecisionState,
    pub revision: i64,
    pub action: String,
    pub desired: Vertex,
    pub producer: String,
    pub collection: String,
    pub key: String,
    pub scope: String,
    pub configuration: ModuleSetId,
    /// One hash over all that an approval is about.
    pub material: String,
    pub comparisons: Vec<Comparison>,
    pub finality: Finality,
    pub mode: Mode,
    pub effective_mode: Mode,
    pub held: Vec<Hold>,
    pub approval: Approval,
    pub execution: Execution,
    pub scope_closure: ScopeClosure,
    pub scope_closed_at: Option<i64>,
    pub converged_read_at: Option<i64>,
}

impl Decision {
    /// What approves or rejects it as it stands here.
    pub fn shown(&self) -> Shown {
        Shown {
            configuration: self.configuration.to_string(),
            material: self.material.clone(),
            expected_revision: self.revision,
        }
    }
}

/// How the end of a run is shown. Lengths of time are seconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ExecutionFinality")]
pub struct Finality {
    pub producer: String,
    pub collection: String,
    pub settle_timeout: i64,
    pub timeout: i64,
    pub max_age: i64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "DecisionApproval")]
pub struct Approval {
    pub state: ApprovalState,
    pub by: Option<PrincipalId>,
    pub at: Option<i64>,
    /// Absent where the approver had no other part in the decision.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub self_approval: Vec<SelfApprovalReason>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "DecisionExecution")]
pub struct Execution {
    pub status: ExecutionStatus,
    pub run: Option<OperationId>,
    pub started_at: Option<i64>,
    pub ended_at: Option<i64>,
    pub exit_code: Option<i32>,
    pub overdue: bool,
    pub outcome: Option<Outcome>,
    /// What the last verification did not state.
    pub missing: Vec<Statement>,
}

/// A decision as the person who approves or rejects it saw it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "DecisionCommand")]
pub struct Shown {
    pub configuration: String,
    pub material: String,
    pub expected_revision: i64,
}

impl Checked for Shown {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetPause {
    /// The `control_revision` of a view's context.
    pub expected_revision: i64,
    pub paused: bool,
    /// Without it, everything.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub action: Option<String>,
}

impl Checked for SetPause {}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ObservedPause")]
pub struct Pause {
    /// Everything is paused.
    pub workspace: bool,
    pub actions: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ObservedControls")]
pub struct Controls {
    pub control_revision: i64,
    pub pause: Pause,
}

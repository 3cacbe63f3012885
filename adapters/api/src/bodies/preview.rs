//! Previews: what a draft would change on each machine.

use bronzeward_words::id::{DraftId, MachineId, PreviewId};
use bronzeward_words::{Action, PlanMode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::{Acting, Nothing};
use crate::bodies::plan::PlanChange;
use crate::bodies::problem::Problem;
use crate::bodies::release::LeftOut;
use crate::routes::{Start, endpoints};
use crate::value::Timestamp;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum PreviewState {
    Running,
    Succeeded,
    Failed,
}

/// What a plan of the published draft would show for a machine.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PreviewMachine {
    pub machine: MachineId,
    pub changes: Vec<PlanChange>,
    /// The configuration cannot be shown without a secret, so `changes` is empty and says nothing.
    pub withheld: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub suggested_mode: Option<PlanMode>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PreviewResult {
    /// Every machine that the release would cover, changed or not.
    pub machines: Vec<PreviewMachine>,
    pub left_out: Vec<LeftOut>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Preview {
    pub id: PreviewId,
    pub draft: DraftId,
    pub draft_revision: u64,
    pub state: PreviewState,
    pub created_by: Acting,
    pub created_at: Timestamp,
    /// One that still runs then has failed.
    pub deadline: Timestamp,
    /// Null until it has succeeded.
    pub result: Option<PreviewResult>,
    /// Null unless it has failed.
    pub error: Option<Problem>,
}

endpoints! { routes:
    ReadPreview { preview: PreviewId } = Get "/api/v1/previews/{preview}" -> 200 Preview;

    /// Compiles a draft for every machine without publishing it.
    PreviewDraft { draft: DraftId }
        = Post "/api/v1/drafts/{draft}/previews" (Nothing) -> 202 Preview,
        does(Action::PREVIEW_REQUESTED), if_match, located, start(Start::Normal);
}

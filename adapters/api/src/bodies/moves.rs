//! Moves: bringing an app to another host.

use bronzeward_words::Action;
use bronzeward_words::apps::{AppRefusal, Cutover, MoveCheck, MoveState};
use bronzeward_words::id::{AppId, HostId, MoveId, PrincipalId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::{Acting, Page};
use crate::bodies::instruction::Instruction;
use crate::json::Checked;
use crate::routes::{BY_HOST, ORDER, Parameter, Start, endpoints};
use crate::value::{Text, Timestamp, form};

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RequestMove {
    /// A host's identifier, or the name of a region, one of whose live hosts is then chosen.
    pub to: String,
    /// By default `manual`. `auto` takes a person who is an approver too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cutover: Option<Cutover>,
    /// For how many seconds nobody may be served; by default as the server is configured.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 30, max = 900))]
    pub window: Option<u32>,
}

impl Checked for RequestMove {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Move {
    pub id: MoveId,
    pub app: AppId,
    pub from: HostId,
    pub to: HostId,
    pub state: MoveState,
    /// Both null where it was found after it had ended.
    pub cutover: Option<Cutover>,
    pub window_seconds: Option<u32>,
    /// All that must hold, until it has ended.
    pub checks: Vec<MoveFinding>,
    /// Null until the source has reported, and once it has ended.
    pub sizes: Option<MoveSizes>,
    pub ready: Option<MoveReady>,
    pub approval: Option<MoveApproval>,
    /// Since when nobody is served, and until when the target may be confirmed.
    pub stopped_from: Option<Timestamp>,
    pub deadline: Option<Timestamp>,
    pub ended_at: Option<Timestamp>,
    /// How long nobody was served, where the app was stopped and serves again.
    pub offline_ms: Option<u64>,
    /// Why it does not end on the target.
    pub say: Option<String>,
    /// Why it is `refused`.
    pub refusal: Option<AppRefusal>,
    /// The database had lost it and learned of it from the control bucket.
    pub found: bool,
    /// Null where it was found.
    pub asked_by: Option<Acting>,
    pub asked_at: Timestamp,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MoveFinding {
    pub check: MoveCheck,
    /// Null until a host has looked.
    pub holds: Option<bool>,
    /// Why it does not.
    pub say: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MoveSizes {
    /// Across regions: what the copy is to hold, and how much of that it lacks.
    pub stored_bytes: u64,
    pub behind_bytes: u64,
    pub database_bytes: u64,
    pub files_bytes: u64,
}

/// Every check holds.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MoveReady {
    pub at: Timestamp,
    /// What an approver approves: `sha256:` over settings, program, target, window and tries.
    pub inputs: String,
    /// How long nobody is served if the first try takes as long as it may.
    pub needs_seconds: u32,
    /// How often the target may try the app within the window.
    pub tries: u32,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MoveApproval {
    pub by: PrincipalId,
    pub at: Timestamp,
    pub inputs: String,
    /// It is of the one who asked for the move.
    pub self_approval: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApproveMove {
    /// Those that the approver saw.
    pub inputs: String,
}

impl Checked for ApproveMove {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AbortMove {
    pub reason: Text<form::Reason>,
}

impl Checked for AbortMove {}

endpoints! { routes:
    /// `host` is the source or the target.
    ListMoves = Get "/api/v1/moves" -> 200 Page<Move>, paged(&[
        Parameter::Identifier("app", &["app"]), BY_HOST,
        Parameter::OneOf("state", MoveState::WORDS), ORDER
    ]);

    ReadMove { id: MoveId } = Get "/api/v1/moves/{id}" -> 200 Move;

    RequestMove { app: AppId } = Post "/api/v1/apps/{app}/moves" (RequestMove) -> 202 Move,
        does(Action::MOVE_REQUESTED), located, start(Start::Normal);

    /// Lets the source stop the app.
    ApproveMove { id: MoveId }
        = Post "/api/v1/moves/{id}/approvals" (ApproveMove) -> 202 Instruction,
        does(Action::MOVE_APPROVED), start(Start::Normal);

    /// Ends a move whose app has not been stopped.
    AbortMove { id: MoveId } = Post "/api/v1/moves/{id}/aborts" (AbortMove) -> 202 Instruction,
        does(Action::MOVE_ABORTED);
}

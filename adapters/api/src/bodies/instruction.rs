//! What a person asked of an app or a host, and what became of it.

use bronzeward_words::apps::{AppRefusal, InstructionKind, InstructionState};
use bronzeward_words::id::{AppId, AppSettingsId, HostId, InstructionId, MoveId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::Acting;
use crate::value::Timestamp;

/// It is `open` when it is recorded. Its app or its host says what became of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Instruction {
    pub id: InstructionId,
    pub kind: InstructionKind,
    /// Null where a host is reported lost.
    pub app: Option<AppId>,
    /// The first host, the target, or the one that is reported lost.
    pub host: Option<HostId>,
    #[serde(rename = "move")]
    pub moving: Option<MoveId>,
    pub settings: Option<AppSettingsId>,
    pub by: Acting,
    pub at: Timestamp,
    pub state: InstructionState,
    pub refusal: Option<AppRefusal>,
    /// What the power check said, where that refused it.
    pub say: Option<String>,
}

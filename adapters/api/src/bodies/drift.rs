//! Changes that other tools make to machines.

use bronzeward_words::id::{ActId, ClusterId};
use bronzeward_words::{Action, DriftWarningCode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::Acting;
use crate::json::Checked;
use crate::routes::endpoints;
use crate::value::{Text, Timestamp, Whole, form};

/// The versions of a drift whose cause is `kubernetes-upgrade`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct KubernetesUpgrade {
    /// Null where the configuration named no image, and Talos chose one.
    pub from: Option<String>,
    pub to: String,
}

/// What a plan for a drifted machine may take back.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct DriftWarning {
    pub code: DriftWarningCode,
    pub detail: String,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AnnounceWork {
    /// From now, and up to a day. 0 ends what was announced before.
    pub expected_for_seconds: Whole<0, 86400>,
    pub reason: Text<form::Reason>,
}

impl Checked for AnnounceWork {}

/// Until `expectedUntil` the cluster's drift is recorded and does not alert.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AnnouncedWork {
    pub cluster: ClusterId,
    pub expected_until: Timestamp,
    pub reason: String,
    pub act: ActId,
    pub by: Acting,
    pub at: Timestamp,
}

endpoints! { routes:
    /// Says that other tools will change the cluster's machines. It replaces the last announcement.
    AnnounceWork { cluster: ClusterId }
        = Post "/api/v1/clusters/{cluster}/work-announcements" (AnnounceWork) -> 201 AnnouncedWork,
        does(Action::WORK_ANNOUNCED);
}

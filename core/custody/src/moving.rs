//! A move as its custody holds it.

use std::collections::BTreeMap;

use bronzeward_words::apps::{Cutover, MoveCheck, MoveState};
use bronzeward_words::id::{AppSettingsId, HostId, MoveId, PrincipalId};
use serde::{Deserialize, Serialize};

use crate::keys::{Extent, Version};
use crate::window::Measured;
use crate::{Moment, StoredCopy, Unknown};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Move {
    pub id: MoveId,
    pub from: HostId,
    pub to: HostId,
    pub asked_by: PrincipalId,
    pub asked_at: Moment,
    pub cutover: Cutover,
    pub window_s: u32,
    /// An `age` file in base64, which the target must be able to open.
    pub probe: String,
    /// Both `None` within a region.
    pub lane: Option<Lane>,
    pub lane_back: Option<Lane>,
    pub source: Option<SourceReport>,
    pub target: Option<TargetReport>,
    pub ready: Option<Ready>,
    /// When it was asked for, or was last ready.
    pub unready_since: Moment,
    pub approved: Option<Approval>,
    pub stopped_from: Option<Moment>,
    pub deadline: Option<Moment>,
    /// How often the target may try the app.
    pub tries: u32,
    /// What the source had stored at the handover.
    pub source_data: Option<StoredCopy>,
    pub list: Option<PackingList>,
    /// Those that the target began.
    pub tenures: Vec<u64>,
    /// Why it does not end on the target.
    pub say: Option<String>,
    #[serde(flatten)]
    pub unknown: Unknown,
}

/// Which of a move's two lanes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Way {
    There,
    Back,
}

impl Move {
    pub fn lane(&self, way: Way) -> Option<&Lane> {
        match way {
            Way::There => self.lane.as_ref(),
            Way::Back => self.lane_back.as_ref(),
        }
    }

    pub fn is_overdue(&self, now: Moment) -> bool {
        self.deadline.is_some_and(|deadline| now > deadline)
    }

    /// Whether what is ready now may be carried out.
    pub fn is_approved(&self) -> bool {
        let Some(ready) = &self.ready else {
            return false;
        };
        let approved = self.approved.as_ref();
        self.cutover == Cutover::Auto || approved.is_some_and(|given| given.inputs == ready.inputs)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lane {
    #[serde(flatten)]
    pub extent: Extent,
    /// Each request to it expires before this.
    pub until: Moment,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    pub holds: bool,
    /// Why it does not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub say: Option<String>,
}

impl From<Result<(), String>> for Finding {
    fn from(found: Result<(), String>) -> Self {
        Self {
            holds: found.is_ok(),
            say: found.err(),
        }
    }
}

pub type Checks = BTreeMap<MoveCheck, Finding>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceReport {
    pub at: Moment,
    /// Those with which the checks were made.
    pub settings: AppSettingsId,
    /// The SHA-256 that they name.
    pub program: String,
    pub checks: Checks,
    /// What the lane is to hold, and how much of that it lacks.
    pub stored_bytes: u64,
    pub behind_bytes: u64,
    pub database_bytes: u64,
    pub files_bytes: u64,
    pub rates: Measured,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TargetReport {
    pub at: Moment,
    pub settings: AppSettingsId,
    pub checks: Checks,
    pub rates: Measured,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ready {
    /// Of the older of the two reports.
    pub at: Moment,
    /// What an approver approves: `sha256:` over settings, program, target, window and tries.
    pub inputs: String,
    /// With one try.
    pub needs_s: u32,
    pub tries: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Approval {
    pub by: PrincipalId,
    pub at: Moment,
    pub inputs: String,
}

/// The versions in a lane that together are a closed lineage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PackingList {
    #[serde(flatten)]
    pub extent: Extent,
    pub position: u64,
    pub objects: Vec<Listed>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listed {
    /// Below the prefix.
    pub name: String,
    pub version: Version,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LastMove {
    pub id: MoveId,
    /// One of the states in which a move has ended.
    pub outcome: MoveState,
    pub from: HostId,
    pub to: HostId,
    pub at: Moment,
    /// How long nobody was served, where the app was stopped and serves again.
    pub offline_ms: Option<u64>,
    pub say: Option<String>,
}

//! What an agent says of itself and its host.

use std::collections::BTreeMap;

use bronzeward_words::apps::AppAlert;
use bronzeward_words::id::{AppId, HostId};
use serde::{Deserialize, Serialize};

use crate::window::Measured;
use crate::{Moment, Region, Timing};

/// The protocol that this version speaks.
pub const PROTOCOL: u32 = 1;

/// The least protocol that an agent may speak.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Protocol {
    pub min: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Card {
    pub host: HostId,
    pub name: String,
    pub region: Region,
    pub at: Moment,
    pub version: String,
    pub protocol: u32,
    /// The `age` recipient of its key.
    pub key: String,
    pub boot: String,
    pub rates: Measured,
    pub free_bytes: u64,
    /// Those that it looks after, as custodian, as target or for a chore.
    pub apps: Vec<AppId>,
    /// By app, the tenure whose program has answered and not failed since. `None` does not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answered: Option<BTreeMap<AppId, u64>>,
    /// It has no other way to the server.
    pub troubles: Vec<Trouble>,
    /// It has found the proof that its machine is off for good.
    pub lost: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trouble {
    pub app: AppId,
    pub alert: AppAlert,
    pub say: String,
}

impl Card {
    pub fn is_fresh(&self, timing: &Timing, now: Moment) -> bool {
        !self.lost && now.since(self.at) <= timing.silent_after()
    }
}

//! What an agent asks of its host.
//!
//! A future of these ports may be dropped at any await. What it had begun for a stay is then finished
//! or undone before the port begins anything else that changes that stay's files or processes.

mod folder;
mod programs;
mod replicas;

use bronzeward_apps::ports::{ControlObjects, LaneObjects, RegionObjects, Runtime};
use bronzeward_words::id::{AppId, StayId};
use bronzeward_words::rules::Rules;

pub use folder::{AppFolder, Archive, Sizes, Space, Unless};
pub use programs::{Answer, Launch, Programs};
pub use replicas::{Alarm, Packed, Replicas, Verify};

/// Names a type for each of an agent's ports, and the rules.
pub trait HostWorld: Send + Sync + 'static {
    type Rules: Rules;
    type Runtime: Runtime;
    type Control: ControlObjects;
    type Bucket: RegionObjects;
    type Lanes: LaneObjects;
    type Folder: AppFolder;
    type Programs: Programs;
    type Replicas: Replicas;
}

/// A stay on this host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub app: AppId,
    pub stay: StayId,
}

/// Paths below an agent's data folder, on which its adapters agree.
impl Place {
    pub fn path(&self) -> String {
        format!("apps/{}/{}", self.app, self.stay)
    }

    /// The program's working folder.
    pub fn folder(&self) -> String {
        format!("{}/folder", self.path())
    }

    /// Files on their way to a bucket or from one, and what the replicator keeps for itself.
    pub fn spool(&self) -> String {
        format!("{}/spool", self.path())
    }
}

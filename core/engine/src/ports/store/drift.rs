//! Drift records. A machine has one open record at most: `Unique("drift_open")`.
//!
//! Setting the open record again keeps a further differing observation on it.

use bronzeward_core::drift::{OpenDrift, Resolution};
use bronzeward_core::principal::Signed;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ActId, ClusterId, MachineId};

use crate::ports::store::{Insert, InsertWith, Read, Set};

/// A machine's open drift record.
pub struct DriftOf(pub MachineId);

/// How an open record is closed.
#[derive(Clone, Copy, Debug)]
pub struct DriftEnd {
    pub opened: TimelineRevision,
    pub resolution: Resolution,
    /// Of the closing entry.
    pub revision: TimelineRevision,
    pub at: DbTime,
}

/// Somebody expects other tools to change a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AnnouncementRow {
    pub act: ActId,
    pub cluster: ClusterId,
    pub expected_until: DbTime,
    pub reason: String,
    pub by: Signed,
    pub at: DbTime,
}

/// The announcement that was made last for a cluster, ended or not.
pub struct LastAnnouncement(pub ClusterId);

pub trait DriftReads: Read<DriftOf, OpenDrift> + Read<LastAnnouncement, AnnouncementRow> {}

pub trait DriftWrites:
    InsertWith<OpenDrift, DbTime>
    + Set<MachineId, OpenDrift>
    + Set<MachineId, DriftEnd>
    + Insert<AnnouncementRow>
{
}

//! Drift records. A machine has one open record at most: `Unique("drift_open")`.
//!
//! Setting the open record again keeps a further differing observation on it.

use bronzeward_core::drift::Resolution;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::MachineId;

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

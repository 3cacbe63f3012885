//! What is known of machines beside their own rows: what they were seen to hold, what their
//! releases compiled, and their open drift.
//!
//! It is read in one go for a whole page of machines. Digests come out as they are stored; core
//! compares them, and none is served.

use std::collections::BTreeMap;

use bronzeward_core::drift::Cause;
use bronzeward_core::machine::Sightings;
use bronzeward_core::plan::waiting::Unseen;
use bronzeward_core::principal::Signed;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{ActId, MachineId, ObservationId, OperationId, ReleaseId};

use crate::ports::store::{Find, Reply};

/// What stands beside one machine's row.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Standing {
    /// The machine's artifact in its Desired release and in the release of its Applied.
    pub artifacts: BTreeMap<ReleaseId, ConfigDigest>,
    /// The completed observation that began last of those that read a configuration.
    pub observed: Option<Seen>,
    pub drift: Option<DriftRecord>,
    /// The freeze in force.
    pub freeze: Option<FreezeRecord>,
    /// The reading that began last, where it did not show who the node is.
    pub unseen: Option<Unseen>,
    pub sightings: Sightings,
}

/// Of each of these machines, in the order given.
pub struct SightingsOf(pub Vec<MachineId>);

/// Who froze a machine, and why.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FreezeRecord {
    pub act: ActId,
    pub by: Signed,
    pub at: DbTime,
    pub reason: Option<String>,
}

/// An observation that read a configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seen {
    pub observation: ObservationId,
    pub digest: ConfigDigest,
    /// The configuration of which it showed another spelling.
    pub spelling_of: Option<ConfigDigest>,
    pub at: DbTime,
}

/// A machine's open drift record without its digests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DriftRecord {
    pub opened: TimelineRevision,
    pub observation: ObservationId,
    pub last_observation: ObservationId,
    pub late_landing: Option<OperationId>,
    /// As its last observation has it.
    pub cause: Option<Cause>,
    pub at: DbTime,
}

pub trait StandingReads: Find<SightingsOf, (MachineId, Sightings)> {
    /// One entry per machine that has any of it.
    fn standings(&mut self, machines: &[MachineId]) -> impl Reply<BTreeMap<MachineId, Standing>>;
}

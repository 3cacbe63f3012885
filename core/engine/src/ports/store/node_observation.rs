//! Observations: what a read of a node was made for, and what it gave.
//!
//! An observation is two rows: its beginning, written before the node is dialled, and its
//! completion. Where observations are compared, they stand in the order of their beginnings.

use std::collections::BTreeSet;

use bronzeward_core::node_observation::{Observation, Started};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ClusterId, MachineId, ObservationId};

use crate::ports::store::{Find, Insert, List, ObservedAfterEach, Read, Reply};

/// A machine that may be due to be read for drift.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DriftRead {
    pub machine: MachineId,
    /// The later of two times: when its latest reading of purpose `drift` began, and when
    /// the operation that set its Applied was made.
    pub last: DbTime,
}

/// A machine's completed observations.
pub struct ObservationsOf(pub MachineId);

/// Those that began after a revision, in the order of their beginnings.
pub struct ObservedAfter(pub MachineId, pub TimelineRevision);

/// The completed observation that began last.
pub enum LastObservation {
    Any(MachineId),
    /// Of those that read a configuration.
    OfConfiguration(MachineId),
    /// Of those that asked for etcd.
    OfEtcd(MachineId),
}

/// [`LastObservation::OfConfiguration`] of each of these machines that has one, in no order.
pub struct LastConfigurations(pub BTreeSet<MachineId>);

/// The end of the client certificate that the cluster's nodes were last read with.
pub struct AccessExpiryOf(pub ClusterId);

pub trait NodeObservationReads:
    Read<ObservationId, Observation>
    + Read<LastObservation, Observation>
    + Find<LastConfigurations, Observation>
    + Find<ObservedAfter, Observation>
    + Find<ObservedAfterEach, Observation>
    + List<ObservationsOf, ObservationId, Observation>
    + Read<AccessExpiryOf, DbTime>
{
    /// The machines with an Applied, not retired, that no plan's operation holds, whose
    /// [`DriftRead::last`] is `before` or earlier: the earliest first, at most `limit`.
    fn drift_reads(&mut self, before: DbTime, limit: u16) -> impl Reply<Vec<DriftRead>>;
}

pub trait NodeObservationWrites: Insert<Vec<Started>> + Insert<Vec<Observation>> {}

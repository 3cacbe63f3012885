//! What failed of a release, and that an approver let the rest of it go on.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::operation::preflight::EarlierFailure;
use bronzeward_core::principal::Signed;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ActId, EpochId, MachineId, OperationId, ReleaseId};

use crate::ports::store::{Insert, Reply};

/// That a release goes on after an operation of it had failed, as it is recorded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewContinuation {
    pub release: ReleaseId,
    /// The operation that failed, and its machine.
    pub failure: OperationId,
    pub machine: MachineId,
    /// Of the machine's timeline entry.
    pub revision: TimelineRevision,
    pub by: Signed,
    pub reason: String,
    pub epoch: EpochId,
    pub act: ActId,
    pub at: DbTime,
}

pub trait ContinuationReads {
    /// The latest apply-config operation of each release that failed or was rejected; one
    /// without any has no place in it.
    fn earlier_failures(
        &mut self,
        releases: &BTreeSet<ReleaseId>,
    ) -> impl Reply<BTreeMap<ReleaseId, EarlierFailure>>;
}

pub trait ContinuationWrites: Insert<NewContinuation> {}

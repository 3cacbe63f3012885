//! Control planes: which machines they are, and their plans.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ClusterId, MachineId, PlanId, ReleaseId};

use crate::ports::store::Reply;

pub trait ControlPlaneReads {
    /// The machines that are a control plane in their Desired or their applied release, and are not
    /// written off.
    fn control_planes(&mut self, of: ClusterId) -> impl Reply<BTreeSet<MachineId>>;

    /// For each release, its oldest plan for a control plane that can still be carried out: it reads
    /// as proposed or approved, and its machine has the Applied and Desired that it names.
    fn control_plane_plans(&mut self, at: DbTime) -> impl Reply<BTreeMap<ReleaseId, PlanId>>;
}

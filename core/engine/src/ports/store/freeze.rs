//! A machine's freeze: the flag that gates read, and the immutable facts that set it.

use bronzeward_core::principal::Signed;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ActId, EpochId, MachineId};

use crate::ports::store::Insert;

/// Who froze or unfroze a machine, and when: what both facts hold beside their reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Frozen {
    pub machine: MachineId,
    /// Of its timeline entry.
    pub revision: TimelineRevision,
    pub by: Signed,
    pub epoch: EpochId,
    pub act: ActId,
    pub at: DbTime,
}

/// The fact with its reason. It freezes the machine, whose row is held FOR UPDATE.
pub struct NewFreeze(pub Frozen, pub Option<String>);

/// The fact with its reason. It unfreezes the machine, whose row is held FOR UPDATE.
pub struct NewUnfreeze(pub Frozen, pub String);

pub trait FreezeWrites: Insert<NewFreeze> + Insert<NewUnfreeze> {}

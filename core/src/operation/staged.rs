//! The state of an operation that waits for somebody to reboot its machine.

use super::classify::{Completion, Failure, Saved};
use super::{Common, Completed, Failed, Unresolved, Verifying};
use crate::revision::TimelineRevision;

/// The node runs what it ran and will boot with the artifact; scope and slot held. No deadline
/// ends it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Staged {
    pub common: Common,
}

impl Verifying {
    pub fn stage(self, _proof: Saved, revision: TimelineRevision) -> Staged {
        Staged {
            common: self.common.since(revision),
        }
    }
}

impl Unresolved {
    pub fn stage(self, _proof: Saved, revision: TimelineRevision) -> Staged {
        Staged {
            common: self.common.since(revision),
        }
    }
}

impl Staged {
    pub fn complete(self, _proof: Completion, revision: TimelineRevision) -> Completed {
        Completed {
            common: self.common.since(revision),
        }
    }

    pub fn fail(self, _proof: Failure, revision: TimelineRevision) -> Failed {
        Failed {
            common: self.common.since(revision),
        }
    }
}

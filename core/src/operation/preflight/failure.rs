//! What a failure means for the rest of its release: plans that were approved before it wait.

use crate::plan::Approval;
use crate::time::{DbTime, Span};
use bronzeward_words::id::{MachineId, OperationId};

/// The latest operation of a release that failed or was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EarlierFailure {
    pub operation: OperationId,
    pub machine: MachineId,
    /// When it ended.
    pub at: DbTime,
    /// An approver has let the release go on after it.
    pub continued: bool,
}

impl EarlierFailure {
    /// How long nobody has seen a failure. One yes to many plans is a request for each, and the
    /// first machine may fail while the others are still on their way.
    const UNSEEN: Span = Span::seconds(5);

    /// Whether a plan of this time and with this approval waits. Who plans after the failure, or
    /// approves when it could be seen, lets that one plan go on.
    pub fn holds(&self, planned: DbTime, approval: &Approval) -> bool {
        !self.continued && planned <= self.at && approval.at <= self.at + Self::UNSEEN
    }
}

/// Why a release is not let go on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ContinueRefusal {
    NothingFailed,
    /// A later operation failed, which whoever asks has not seen.
    AnotherFailed {
        latest: OperationId,
    },
    AlreadyContinued,
}

/// Lets a release go on after the failure that whoever asks has seen.
pub fn continues(
    latest: Option<EarlierFailure>,
    seen: OperationId,
) -> Result<EarlierFailure, ContinueRefusal> {
    let latest = latest.ok_or(ContinueRefusal::NothingFailed)?;
    if latest.operation != seen {
        let latest = latest.operation;
        return Err(ContinueRefusal::AnotherFailed { latest });
    }
    match latest.continued {
        true => Err(ContinueRefusal::AlreadyContinued),
        false => Ok(latest),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::tests::{approval, at, epoch};

    fn failure(ended: i64) -> EarlierFailure {
        EarlierFailure {
            operation: OperationId::from_bits(1),
            machine: MachineId::from_bits(1),
            at: at(ended),
            continued: false,
        }
    }

    #[test]
    fn an_approval_after_the_failure_lets_its_plan_go_on_and_an_earlier_one_does_not() {
        let approved = approval(1, epoch());
        assert!(failure(1_000).holds(at(-200), &approved));
        let ended = EarlierFailure {
            at: approved.at,
            ..failure(0)
        };
        assert!(ended.holds(at(-200), &approved));
        assert!(!failure(-100).holds(at(-200), &approved));
        let continued = EarlierFailure {
            continued: true,
            ..ended
        };
        assert!(!continued.holds(at(-200), &approved));
    }

    #[test]
    fn an_approval_in_the_moment_after_a_failure_waits_unless_its_plan_is_newer_too() {
        let approved = approval(1, epoch());
        assert!(failure(-4).holds(at(-200), &approved));
        assert!(!failure(-5).holds(at(-200), &approved));
        assert!(!failure(-4).holds(at(-3), &approved));
    }

    #[test]
    fn a_release_goes_on_once_after_the_failure_that_was_seen() {
        let (latest, seen) = (failure(1), OperationId::from_bits(1));
        assert_eq!(continues(Some(latest), seen), Ok(latest));
        assert_eq!(continues(None, seen), Err(ContinueRefusal::NothingFailed));
        let another = ContinueRefusal::AnotherFailed { latest: seen };
        assert_eq!(
            continues(Some(latest), OperationId::from_bits(2)),
            Err(another)
        );
        let continued = EarlierFailure {
            continued: true,
            ..latest
        };
        assert_eq!(
            continues(Some(continued), seen),
            Err(ContinueRefusal::AlreadyContinued)
        );
    }
}

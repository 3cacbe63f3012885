//! Plans: an immutable binding and the state it is in.
//!
//! A store gives [`AnyPlan`]; the first thing its reader does is [`AnyPlan::read_at`], because
//! expiry and the revocation of an approver count from the moment they are true, not from the
//! moment somebody writes them. What must hold before a plan is carried out is in
//! `operation/preflight`.

pub mod adopt;
mod any;
mod binding;
mod create;
pub mod delivery;
mod kind;
pub mod waiting;

use std::sync::Arc;

pub use binding::{Binding, Deadlines, PlanDefaults, PlanLimits, Requested};
pub use create::{
    CreateFacts, CreateRefusal, DurationRefusal, NewPlan, ReleaseMachineFacts, create, in_range,
};
pub use kind::*;

use crate::operation::preflight::Admission;
use crate::principal::Signed;
use crate::refused::Refused;
use crate::revision::{Revision, TimelineRevision};
use crate::time::DbTime;
pub use any::{AnyPlan, PlanRead};
use bronzeward_words::SelfApprovalReason;
use bronzeward_words::id::{ApprovalId, EpochId, OperationId, PlanId};
use bronzeward_words::rules::{Rule, Rules};

/// An approval: immutable, of one epoch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Approval {
    pub id: ApprovalId,
    pub plan: PlanId,
    pub approver: Signed,
    pub epoch: EpochId,
    pub at: DbTime,
    /// The revision of its timeline entry.
    pub revision: TimelineRevision,
    /// Every reason that holds, in table order.
    pub self_approval: Vec<SelfApprovalReason>,
    /// It approves overwriting a configuration no reviewer has seen: a revert.
    pub unseen_overwrite: bool,
}

/// Approved by this approval and by no other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Approved {
    pub approval: Approval,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Proposed;

/// Carried out by this operation; the approval is the one it was committed under.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Committed {
    pub operation: OperationId,
    pub approval: Approval,
    /// A cancellation recorded after the commitment: it reaches the operation.
    pub cancelled: bool,
}

/// Why a plan is revoked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RevokedBy {
    Approval,
    Identity,
    /// The machine runs another configuration than the one to be adopted.
    Refusal,
}

impl RevokedBy {
    pub const fn as_str(self) -> &'static str {
        match self {
            RevokedBy::Approval => "approval-revoked",
            RevokedBy::Identity => "identity-revoked",
            RevokedBy::Refusal => "adoption-refused",
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        match text {
            "approval-revoked" => Some(RevokedBy::Approval),
            "identity-revoked" => Some(RevokedBy::Identity),
            "adoption-refused" => Some(RevokedBy::Refusal),
            _ => None,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Revoked {
    pub by: RevokedBy,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cancelled;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Expired;

/// A plan in one state.
///
/// A transition that its state does not have does not compile:
///
/// ```compile_fail
/// use bronzeward_core::plan::{Cancelled, Plan};
///
/// fn again(plan: Plan<Cancelled>) -> Plan<Cancelled> {
///     plan.cancel()
/// }
/// ```
///
/// and its twin, which differs in the state alone, does:
///
/// ```
/// use bronzeward_core::plan::{Approved, Cancelled, Plan};
///
/// fn again(plan: Plan<Approved>) -> Plan<Cancelled> {
///     plan.cancel()
/// }
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan<S> {
    binding: Arc<Binding>,
    /// Of the plan's state; the binding has none.
    revision: Revision,
    state: S,
}

impl<S> Plan<S> {
    /// For a store: a row's state beside its binding.
    pub const fn from_row(binding: Arc<Binding>, revision: Revision, state: S) -> Self {
        Self {
            binding,
            revision,
            state,
        }
    }

    pub fn binding(&self) -> &Arc<Binding> {
        &self.binding
    }

    pub const fn revision(&self) -> Revision {
        self.revision
    }

    pub const fn state(&self) -> &S {
        &self.state
    }

    fn becomes<T>(self, state: T) -> Plan<T> {
        Plan {
            binding: self.binding,
            revision: self.revision.next(),
            state,
        }
    }

    fn expired_at(&self, now: DbTime) -> bool {
        now >= self.binding.expires_at
    }
}

impl Plan<Proposed> {
    /// A plan as its creation leaves it.
    pub fn proposed(binding: Binding) -> Self {
        Self {
            binding: Arc::new(binding),
            revision: Revision::FIRST,
            state: Proposed,
        }
    }

    pub fn approve<R: Rules>(
        self,
        rules: &R,
        approval: Approval,
        now: DbTime,
    ) -> Result<Plan<Approved>, Refused<Self, ApproveRefusal>> {
        if !rules.holds(Rule::ApprovedUnexpired, !self.expired_at(now)) {
            return Err(Refused::new(self, ApproveRefusal::Expired));
        }
        Ok(self.becomes(Approved { approval }))
    }

    pub fn cancel(self) -> Plan<Cancelled> {
        self.becomes(Cancelled)
    }
}

impl Plan<Approved> {
    /// Whether its approval counts in `current`.
    pub fn authorised_in(&self, current: EpochId) -> bool {
        self.state.approval.epoch == current
    }

    /// A plan approved in an earlier epoch is approved again in the current one.
    pub fn approve_again<R: Rules>(
        self,
        rules: &R,
        approval: Approval,
        now: DbTime,
    ) -> Result<Plan<Approved>, Refused<Self, ApproveRefusal>> {
        if !rules.holds(
            Rule::OneApprovalPerEpoch,
            self.state.approval.epoch != approval.epoch,
        ) {
            return Err(Refused::new(self, ApproveRefusal::AlreadyApproved));
        }
        if !rules.holds(Rule::ApprovedUnexpired, !self.expired_at(now)) {
            return Err(Refused::new(self, ApproveRefusal::Expired));
        }
        Ok(self.becomes(Approved { approval }))
    }

    pub fn cancel(self) -> Plan<Cancelled> {
        self.becomes(Cancelled)
    }

    /// Revoking the approval it rests on. Revoking one that was replaced by a later
    /// epoch's is recorded and leaves the plan as it is.
    pub fn revoke_approval<R: Rules>(self, rules: &R, approval: ApprovalId) -> ApprovalRevoked {
        let current = self.state.approval.id == approval;
        if rules.holds(Rule::RevokesCurrentApproval, current) {
            ApprovalRevoked::Plan(self.becomes(Revoked {
                by: RevokedBy::Approval,
            }))
        } else {
            ApprovalRevoked::Replaced(self)
        }
    }

    /// An adoption that can never be: nobody approved what the machine runs instead.
    pub fn refuse(self) -> Plan<Revoked> {
        self.becomes(Revoked {
            by: RevokedBy::Refusal,
        })
    }

    /// The commitment, which the checks before it admitted.
    pub fn commit(self, _admitted: &Admission, operation: OperationId) -> Plan<Committed> {
        let approval = self.state.approval.clone();
        self.becomes(Committed {
            operation,
            approval,
            cancelled: false,
        })
    }
}

/// What revoking an approval does to an approved plan.
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub enum ApprovalRevoked {
    Plan(Plan<Revoked>),
    Replaced(Plan<Approved>),
}

impl Plan<Committed> {
    /// Records a cancellation, once: the plan stays committed and its operation's next attempt is
    /// refused, since the plan has lost its authority.
    pub fn cancel(self) -> Result<Plan<Committed>, Refused<Self, CancelRefusal>> {
        if self.state.cancelled {
            return Err(Refused::new(self, CancelRefusal::AlreadyCancelled));
        }
        let state = Committed {
            cancelled: true,
            ..self.state.clone()
        };
        // The plan's state is the same, so its revision is too.
        Ok(Plan { state, ..self })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ApproveRefusal {
    /// The expiry passed before the approval's time.
    Expired,
    /// A second approval in one epoch.
    AlreadyApproved,
    /// A state that is never approved.
    State,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CancelRefusal {
    /// The committed plan's cancellation is recorded already.
    AlreadyCancelled,
    /// It reads revoked, cancelled or expired.
    State,
}

#[cfg(test)]
pub(crate) mod tests;

//! A plan in whichever state the store found it.

use std::sync::Arc;

use bronzeward_words::id::ApprovalId;
use bronzeward_words::rules::Rules;

use super::binding::Binding;
use super::{
    Approval, ApprovalRevoked, ApproveRefusal, Approved, CancelRefusal, Cancelled, Committed,
    Expired, Plan, Proposed, Revoked, RevokedBy,
};
use crate::refused::Refused;
use crate::revision::Revision;
use crate::time::DbTime;

/// A plan as a store gives it back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AnyPlan {
    Proposed(Plan<Proposed>),
    Approved(Plan<Approved>),
    Committed(Plan<Committed>),
    Revoked(Plan<Revoked>),
    Cancelled(Plan<Cancelled>),
    Expired(Plan<Expired>),
}

/// A plan as it reads at a time, and whether its row still says otherwise: the next
/// transaction that locks the state and commits writes it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub struct PlanRead {
    pub plan: AnyPlan,
    pub unwritten: bool,
}

impl AnyPlan {
    pub const fn state_name(&self) -> &'static str {
        match self {
            AnyPlan::Proposed(_) => "proposed",
            AnyPlan::Approved(_) => "approved",
            AnyPlan::Committed(_) => "committed",
            AnyPlan::Revoked(_) => "revoked",
            AnyPlan::Cancelled(_) => "cancelled",
            AnyPlan::Expired(_) => "expired",
        }
    }

    pub fn binding(&self) -> &Arc<Binding> {
        match self {
            AnyPlan::Proposed(plan) => plan.binding(),
            AnyPlan::Approved(plan) => plan.binding(),
            AnyPlan::Committed(plan) => plan.binding(),
            AnyPlan::Revoked(plan) => plan.binding(),
            AnyPlan::Cancelled(plan) => plan.binding(),
            AnyPlan::Expired(plan) => plan.binding(),
        }
    }

    pub const fn revision(&self) -> Revision {
        match self {
            AnyPlan::Proposed(plan) => plan.revision(),
            AnyPlan::Approved(plan) => plan.revision(),
            AnyPlan::Committed(plan) => plan.revision(),
            AnyPlan::Revoked(plan) => plan.revision(),
            AnyPlan::Cancelled(plan) => plan.revision(),
            AnyPlan::Expired(plan) => plan.revision(),
        }
    }

    /// The approval the plan rests on, or was committed under.
    pub const fn approval(&self) -> Option<&Approval> {
        match self {
            AnyPlan::Approved(plan) => Some(&plan.state.approval),
            AnyPlan::Committed(plan) => Some(&plan.state.approval),
            AnyPlan::Proposed(_)
            | AnyPlan::Revoked(_)
            | AnyPlan::Cancelled(_)
            | AnyPlan::Expired(_) => None,
        }
    }

    /// The plan as it reads now. `approver_revoked_at` is the revocation of the identity
    /// whose approval it rests on. When both have passed, the earlier one decided: a plan
    /// that had expired was no longer anybody's to revoke.
    pub fn read_at(self, now: DbTime, approver_revoked_at: Option<DbTime>) -> PlanRead {
        match self {
            AnyPlan::Proposed(plan) if plan.expired_at(now) => PlanRead {
                plan: AnyPlan::Expired(plan.becomes(Expired)),
                unwritten: true,
            },
            AnyPlan::Approved(plan) => {
                let expires = plan.binding.expires_at;
                let revoked = approver_revoked_at.is_some_and(|at| at < expires);
                if revoked {
                    let by = RevokedBy::Identity;
                    PlanRead {
                        plan: AnyPlan::Revoked(plan.becomes(Revoked { by })),
                        unwritten: true,
                    }
                } else if plan.expired_at(now) {
                    PlanRead {
                        plan: AnyPlan::Expired(plan.becomes(Expired)),
                        unwritten: true,
                    }
                } else {
                    PlanRead {
                        plan: AnyPlan::Approved(plan),
                        unwritten: false,
                    }
                }
            }
            plan @ (AnyPlan::Proposed(_)
            | AnyPlan::Committed(_)
            | AnyPlan::Revoked(_)
            | AnyPlan::Cancelled(_)
            | AnyPlan::Expired(_)) => PlanRead {
                plan,
                unwritten: false,
            },
        }
    }

    /// Approves a plan that was read at `now`.
    pub fn approve<R: Rules>(
        self,
        rules: &R,
        approval: Approval,
        now: DbTime,
    ) -> Result<Plan<Approved>, Refused<AnyPlan, ApproveRefusal>> {
        match self {
            AnyPlan::Proposed(plan) => plan
                .approve(rules, approval, now)
                .map_err(|refused| refused.map(AnyPlan::Proposed)),
            AnyPlan::Approved(plan) => plan
                .approve_again(rules, approval, now)
                .map_err(|refused| refused.map(AnyPlan::Approved)),
            plan @ AnyPlan::Expired(_) => Err(Refused::new(plan, ApproveRefusal::Expired)),
            plan @ (AnyPlan::Committed(_) | AnyPlan::Revoked(_) | AnyPlan::Cancelled(_)) => {
                Err(Refused::new(plan, ApproveRefusal::State))
            }
        }
    }

    /// Cancels a plan that was read at the act's time.
    pub fn cancel(self) -> Result<AnyPlan, Refused<AnyPlan, CancelRefusal>> {
        match self {
            AnyPlan::Proposed(plan) => Ok(AnyPlan::Cancelled(plan.cancel())),
            AnyPlan::Approved(plan) => Ok(AnyPlan::Cancelled(plan.cancel())),
            AnyPlan::Committed(plan) => plan
                .cancel()
                .map(AnyPlan::Committed)
                .map_err(|refused| refused.map(AnyPlan::Committed)),
            plan @ (AnyPlan::Revoked(_) | AnyPlan::Cancelled(_) | AnyPlan::Expired(_)) => {
                Err(Refused::new(plan, CancelRefusal::State))
            }
        }
    }

    /// What recording a revocation of `approval` leaves of the plan. The revocation itself is
    /// recorded for any approval that has none.
    pub fn revoke_approval<R: Rules>(self, rules: &R, approval: ApprovalId) -> PlanRead {
        match self {
            AnyPlan::Approved(plan) => match plan.revoke_approval(rules, approval) {
                ApprovalRevoked::Plan(plan) => PlanRead {
                    plan: AnyPlan::Revoked(plan),
                    unwritten: true,
                },
                ApprovalRevoked::Replaced(plan) => PlanRead {
                    plan: AnyPlan::Approved(plan),
                    unwritten: false,
                },
            },
            plan @ (AnyPlan::Proposed(_)
            | AnyPlan::Committed(_)
            | AnyPlan::Revoked(_)
            | AnyPlan::Cancelled(_)
            | AnyPlan::Expired(_)) => PlanRead {
                plan,
                unwritten: false,
            },
        }
    }
}

//! What takes a plan's authority back: revoking its approval and cancelling the plan.
//!
//! Both are accepted in recovery mode, since they only remove authority. An operation that the
//! plan has already is not touched: its next attempt is refused, because the plan has lost its
//! authority.

use std::collections::BTreeSet;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::plan::{AnyPlan, CancelRefusal, PlanRead};
use bronzeward_core::principal::Roles;
use bronzeward_core::principal::authority::cancelling_role;
use bronzeward_core::problem::Problem;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{ApprovalId, PlanId};
use bronzeward_words::rules::Rules;

use crate::plan::hold::{hold_planned, hold_state, write_state};
use crate::ports::store::{
    Insert, LockMode, NewApprovalRevocation, NewCancellation, PlanRow, Read,
};
use crate::principal::actor::standing_actor;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::world::World;

impl<W: World> Requests<'_, W> {
    /// Revokes an approval, whatever its plan has come to. The plan reads revoked only where
    /// it was approved by this one and nothing ended it before.
    pub async fn revoke_approval(
        &self,
        admitted: &Admitted,
        approval: ApprovalId,
        reason: &str,
        render: impl Fn(&NewApprovalRevocation) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, act) = (self.db.rules(), self.db.mint());
        let outcome = self.run(
            admitted,
            Some(LockMode::Share),
            async |mut tx, installation| {
                let missing = || Problem::not_found("No such approval.");
                let given = tx.peek().read(approval).await?.ok_or_else(missing)?;
                let (tx, machine) = hold_planned(&rules, tx, given.plan, missing).await?;
                let tx = standing_actor(&rules, tx, admitted).await?;
                // Waits for a commitment or an attempt that holds the row FOR SHARE.
                let approvals = BTreeSet::from([approval]);
                let (tx, held) = tx.lock_approvals(&approvals, LockMode::Update).await?;
                if held.iter().any(|row| row.revoked) {
                    let problem = Problem::conflict("The approval is revoked already.");
                    return Err(problem.naming("approval", approval).into());
                }
                let (open, row) = hold_state(&rules, tx, given.plan, missing).await?;
                let act = ActDraft::new(act, Action::APPROVAL_REVOKED)
                    .on(approval)
                    .on(given.plan)
                    .on(machine.id);
                let epoch = installation.epoch;
                let mut acting = self.acting(open, admitted, epoch, &act).await?;
                let revocation = NewApprovalRevocation {
                    approval,
                    plan: given.plan,
                    machine: machine.id,
                    revision: machine.timeline.next(),
                    by: acting.decided.by,
                    reason: reason.to_owned(),
                    epoch,
                    act: act.id,
                    at: acting.decided.at,
                };
                let rows = acting.rows();
                rows.insert(&revocation).await?;
                let before = row.plan.revision();
                let after = revoked(&rules, row, approval, revocation.at);
                if after.unwritten {
                    write_state(&rules, rows, &after.plan, before).await?;
                }
                let data = Data::ApprovalRevocation {
                    approval,
                    plan: given.plan,
                    reason: revocation.reason.clone(),
                };
                let entry = acting.entry(&data).about(given.plan);
                acting.append(machine.id, entry).await?;
                Ok(acting.settle(render(&revocation)))
            },
        );
        outcome.await.map_err(NotDone::refused)
    }

    /// Cancels a plan. `held` are the roles of the one who asks: whether `publisher` counts
    /// is decided here, and the act is recorded under the role that does. A
    /// committed plan stays committed, and its operation makes no further attempt.
    pub async fn cancel_plan(
        &self,
        admitted: &Admitted,
        plan: PlanId,
        held: &Roles,
        reason: &str,
        render: impl Fn(&NewCancellation) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, act) = (self.db.rules(), self.db.mint());
        let outcome = self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let missing = || Problem::not_found("No such plan.");
            let (tx, machine) = hold_planned(&rules, tx, plan, missing).await?;
            let tx = standing_actor(&rules, tx, admitted).await?;
            let (open, row) = hold_state(&rules, tx, plan, missing).await?;
            let (principal, creator) = (admitted.actor.principal, row.plan.binding().created_by);
            let role = cancelling_role(&rules, plan, &creator, principal, held)
                .map_err(|forbidden| forbidden.problem())?;
            let act = ActDraft::new(act, Action::PLAN_CANCELLED)
                .under(role)
                .on(plan)
                .on(machine.id);
            let epoch = installation.epoch;
            let mut acting = self.acting(open, admitted, epoch, &act).await?;
            let before = row.plan.revision();
            let after = cancelled(row, acting.decided.at)?;
            let cancellation = NewCancellation {
                plan,
                machine: machine.id,
                revision: machine.timeline.next(),
                by: acting.decided.by,
                reason: reason.to_owned(),
                epoch,
                act: act.id,
                at: acting.decided.at,
            };
            let rows = acting.rows();
            rows.insert(&cancellation).await?;
            // A committed plan's state is the same: the row says that it is cancelled.
            if !matches!(after, AnyPlan::Committed(_)) {
                write_state(&rules, rows, &after, before).await?;
            }
            let data = Data::Cancellation {
                plan,
                reason: cancellation.reason.clone(),
            };
            let entry = acting.entry(&data).about(plan);
            acting.append(machine.id, entry).await?;
            Ok(acting.settle(render(&cancellation)))
        });
        outcome.await.map_err(NotDone::refused)
    }
}

/// The plan after the revocation. One that had already expired, or been revoked with its
/// approver, becomes what it reads.
fn revoked<R: Rules>(rules: &R, row: PlanRow, approval: ApprovalId, at: DbTime) -> PlanRead {
    let read = row.plan.read_at(at, row.approver_revoked_at);
    match read.unwritten {
        true => read,
        false => read.plan.revoke_approval(rules, approval),
    }
}

fn cancelled(row: PlanRow, at: DbTime) -> Result<AnyPlan, Box<Problem>> {
    let plan = row.plan.binding().id;
    let read = row.plan.read_at(at, row.approver_revoked_at).plan;
    read.cancel().map_err(|refused| {
        let words = match refused.reason {
            CancelRefusal::AlreadyCancelled => "The plan's cancellation is recorded already.",
            CancelRefusal::State => "The plan's state refuses a cancellation.",
        };
        let problem = Problem::conflict(words).naming("plan", plan);
        Box::new(problem.naming("state", refused.unchanged.state_name()))
    })
}

//! Plans, their states and approvals, as they are locked and written.

use std::collections::BTreeSet;

use bronzeward_core::revision::Revision;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::ports::store::{
    ApprovalRecord, Guard, Insert, Lock, LockMode, NewApprovalRevocation, NewCancellation,
    PlanChange, PlanRecord, PlanWrites, Save, Written,
};
use bronzeward_engine::rows::{ApprovalRow, PlanStateRow};
use bronzeward_words::id::{ApprovalId, HeadId, PlanId};

use crate::change::watched;
use crate::pg::Row;
use crate::pg::session::Session;
use crate::store::guard::Columns;
use crate::store::kept::{Out, inserted, kept};
use crate::store::statement::set;

/// The longest that a plan may stand before it expires.
const LONGEST: Span = Span::seconds(604_800);

impl Row<ApprovalId> for NewApprovalRevocation {}
impl Row<PlanId> for NewCancellation {}
watched!(PlanRecord, PlanId, Plan);
watched!(PlanStateRow, PlanId, PlanState);
watched!(ApprovalRecord, ApprovalId, Approval);

kept!(PlanRecord as "plan", |_: PlanId, row| {
    checks {
        "plan_expiry": row.binding.expires_at > row.binding.created_at
            && row.binding.expires_at <= row.binding.created_at + LONGEST,
    }
    parents {
        act_id: row.act,
        assignment_head_id: row.binding.assignment.map(|at| HeadId::Assignment(at.head)),
        principal_id: row.binding.created_by.principal,
        cluster_id_machine_id: row.binding.machine,
        release_id_machine_id: (row.binding.release, row.binding.machine),
    }
});

kept!(PlanStateRow as "plan_state", |id: PlanId, row| {
    lock PlanState(id.bits())
    parents { approval_id: row.approval, operation_id: row.operation }
});

kept!(ApprovalRecord as "approval", |id: ApprovalId, row| {
    lock Approval(id.bits())
    unique { "approval_plan_epoch_key": Some((row.approval.plan, row.approval.epoch)) }
    parents {
        act_id: row.act,
        machine_id: row.machine,
        principal_id: row.approval.approver.principal,
    }
});

kept!(NewApprovalRevocation as "approval_revocation", |_: ApprovalId, row| {
    parents { act_id: row.act, approval_id: row.approval, principal_id: row.by.principal }
});

kept!(NewCancellation as "plan_cancellation", |_: PlanId, row| {
    parents { act_id: row.act, machine_id: row.machine, principal_id: row.by.principal }
});

inserted!(ApprovalRecord, "insert approval", |new| new.approval.id);
inserted!(NewApprovalRevocation, "insert approval revocation", |new| {
    new.approval
});

inserted!(NewCancellation, "insert cancellation", |new| new.plan);

impl Insert<PlanRecord> for Session {
    async fn insert(&mut self, new: &PlanRecord) -> Out<()> {
        let plan = new.binding.id;
        self.add("insert plan", plan, new.clone()).await?;
        let state = PlanStateRow {
            plan,
            state: "proposed".to_owned(),
            reason: None,
            approval: None,
            operation: None,
            revision: Revision::FIRST,
        };
        self.add("insert plan state", plan, state).await
    }
}

fn admits(state: &PlanStateRow, guard: &Guard, now: DbTime) -> bool {
    let columns = Columns {
        revision: Some(state.revision.0),
        state: Some(&state.state),
        ..Columns::default()
    };
    columns.satisfy(guard, now)
}

impl Save<PlanId, PlanChange> for Session {
    async fn save(&mut self, of: PlanId, guard: &Guard, change: PlanChange) -> Out<Written> {
        let next = |row: &mut PlanStateRow| {
            change.state.clone_into(&mut row.state);
            row.reason = change.reason.map(str::to_owned);
            set(&mut row.approval, change.approval);
            row.operation = change.operation;
            row.revision = change.revision;
        };
        let fits = |row: &PlanStateRow, now| admits(row, guard, now);
        self.update_if("write plan state", of, fits, next).await
    }
}

impl Lock<PlanId, PlanStateRow> for Session {
    async fn lock_rows(
        &mut self,
        ids: &BTreeSet<PlanId>,
        mode: Option<LockMode>,
    ) -> Out<Vec<PlanStateRow>> {
        self.locked("lock plan states", ids, mode).await
    }
}

impl Lock<ApprovalId, ApprovalRow> for Session {
    async fn lock_rows(
        &mut self,
        ids: &BTreeSet<ApprovalId>,
        mode: Option<LockMode>,
    ) -> Out<Vec<ApprovalRow>> {
        let held: Vec<ApprovalRecord> = self.locked("lock approvals", ids, mode).await?;
        self.statement("read approvals' revocations").await?;
        let row = |id| ApprovalRow {
            id,
            revoked: self.version::<_, NewApprovalRevocation>(&id).is_some(),
        };
        Ok(held.iter().map(|of| row(of.approval.id)).collect())
    }
}

impl PlanWrites for Session {}

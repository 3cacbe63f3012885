//! A plan's state, approvals, and what takes them back, as they are written.

use bronzeward_core::plan::Approval;
use bronzeward_engine::ports::store::{
    ApprovalRecord, Guard, Insert, NewApprovalRevocation, NewCancellation, PlanChange, PlanWrites,
    Save, Written,
};
use bronzeward_words::id::PlanId;
use diesel::prelude::*;

use crate::convert::Out;
use crate::store::PgTx;
use crate::stored::{changes, fact, insert, save, values};

impl Save<PlanId, PlanChange> for PgTx {
    async fn save(&mut self, of: PlanId, guard: &Guard, change: PlanChange) -> Out<Written> {
        let state = values!(plan_state {
            state: change.state,
            reason: change.reason,
            operation_id: change.operation,
            revision: change.revision
        });
        let approval = changes!(plan_state {
            approval_id: change.approval
        });
        save!(self, plan_state, of, guard, (state, approval))
    }
}

impl Insert<ApprovalRecord> for PgTx {
    async fn insert(&mut self, new: &ApprovalRecord) -> Out<()> {
        insert!(self, approval {
            [Approval]: new.approval,
            machine_id: new.machine,
            act_id: new.act,
        })
    }
}

impl Insert<NewApprovalRevocation> for PgTx {
    async fn insert(&mut self, new: &NewApprovalRevocation) -> Out<()> {
        fact!(self, new, approval_revocation {
            approval_id: new.approval,
            plan_id: new.plan,
            (machine_id, revision): (new.machine, new.revision),
            reason: new.reason,
        })
    }
}

impl Insert<NewCancellation> for PgTx {
    async fn insert(&mut self, new: &NewCancellation) -> Out<()> {
        fact!(self, new, plan_cancellation {
            plan_id: new.plan,
            (machine_id, revision): (new.machine, new.revision),
            reason: new.reason,
        })
    }
}

impl PlanWrites for PgTx {}

//! Plans and approvals as they are read.
//!
//! A plan's row is its binding and never changes; its state is a row beside it.

mod record;
mod release;
mod write;

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::operation::OperationState;
use bronzeward_core::plan::Approval;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    ApprovedAt, Find, List, Lock, LockMode, MachineOfPlan, Page, Paged, PlanFilter, PlanRecord,
    PlanRow, Read,
};
use bronzeward_engine::rows::{ApprovalRow, PlanStateRow};
use bronzeward_words::SelfApprovalReason;
use bronzeward_words::id::{ApprovalId, MachineId, PlanId};
use diesel::prelude::*;

use crate::convert::{Out, fault};
use crate::load_locked;
use crate::page::begin;
use crate::schema::{
    approval, approval_revocation, import_base_revision, plan, plan_cancellation, plan_state,
    principal,
};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Encode, raws};
use crate::stored::spelling::{spelled, texts};
use crate::stored::{Stored, loaded, narrow, stored};

/// States of a plan's operation that still hold its scope.
pub(crate) const HOLDING: [&str; 5] = OperationState::HOLDING;

texts!(SelfApprovalReason);

spelled! {
    Vec<SelfApprovalReason> as Vec<Option<String>>, |it| raws(it.iter().map(Some)), |words| {
        words.iter().flatten().map(|word| SelfApprovalReason::parse(word)).collect()
    };
}

stored!(Approval in approval {
    id,
    plan: plan_id,
    approver: (principal_id, role),
    epoch,
    at,
    revision,
    self_approval: self_approval_reasons,
    unseen_overwrite,
} by ApprovalId);
loaded!(PlanStateRow in plan_state {
    plan: plan_id,
    state,
    reason,
    approval: approval_id,
    operation: operation_id,
    revision,
});
/// Every plan with its state.
macro_rules! plans {
    () => {
        plan::table
            .inner_join(plan_state::table)
            .inner_join(import_base_revision::table)
            .select((record::COLUMNS, PlanStateRow::COLUMNS))
            .into_boxed()
    };
}

impl<M: Access> PgRows<M> {
    /// Each plan with its cancellation and its approval, in the order given.
    async fn plan_rows(&mut self, found: Vec<(PlanRecord, PlanStateRow)>) -> Out<Vec<PlanRow>> {
        let ids = raws(found.iter().map(|(_, state)| state.plan));
        let query = plan_cancellation::table
            .filter(plan_cancellation::plan_id.eq_any(ids))
            .select(plan_cancellation::plan_id);
        let cancelled = self.ask(query)?;
        let ids = raws(found.iter().filter_map(|(_, state)| state.approval));
        let query = approval::table
            .inner_join(principal::table)
            .filter(approval::id.eq_any(ids))
            .select((approval::id, (Approval::COLUMNS, principal::revoked_at)));
        let approvals: Vec<(ApprovalId, (Approval, Option<DbTime>))> = self.rows(query).await?;
        let cancelled: Vec<PlanId> = self.answer(cancelled).await?;
        let mut approvals = BTreeMap::from_iter(approvals);
        let rows = found.into_iter().map(|(record, state)| {
            let approval = state.approval.and_then(|id| approvals.remove(&id));
            PlanRow::of(record, &state, approval, cancelled.contains(&state.plan)).ok_or_else(fault)
        });
        rows.collect()
    }
}

impl<M: Access> Read<PlanId, PlanRow> for PgRows<M> {
    async fn read(&mut self, of: PlanId) -> Out<Option<PlanRow>> {
        let found = self.rows(plans!().filter(plan::id.eq(of.raw()))).await?;
        Ok(self.plan_rows(found).await?.pop())
    }
}

impl<M: Access> Read<MachineOfPlan, MachineId> for PgRows<M> {
    async fn read(&mut self, of: MachineOfPlan) -> Out<Option<MachineId>> {
        let row = plan::table.find(of.0.raw());
        self.row(row.select(plan::machine_id)).await
    }
}

impl<M: Access> List<PlanFilter, PlanId, PlanRow> for PgRows<M> {
    async fn list(&mut self, filter: &PlanFilter, page: &Page<PlanId>) -> Out<Paged<PlanRow>> {
        let mut query = plans!();
        narrow!(
            query,
            plan {
                cluster_id: filter.cluster,
                release_id: filter.release,
                machine_id: filter.machine
            }
        );
        if !filter.states.is_empty() {
            query = query.filter(plan_state::state.eq_any(raws(&filter.states)));
        }
        let query = begin(query, page, "plan", "created_at");
        let Paged { items, more } = self.page(query, page).await?;
        let items = self.plan_rows(items).await?;
        Ok(Paged { items, more })
    }
}

impl<M: Access> Find<ApprovedAt, PlanRow> for PgRows<M> {
    async fn find(&mut self, at: &ApprovedAt) -> Out<Vec<PlanRow>> {
        let query = plans!()
            .filter(plan_state::state.eq("approved"))
            .filter(plan::expires_at.gt(at.0.raw()));
        let found = self.rows(query.order(plan::id)).await?;
        self.plan_rows(found).await
    }
}

impl Lock<ApprovalId, ApprovalRow> for PgTx {
    async fn lock_rows(
        &mut self,
        ids: &BTreeSet<ApprovalId>,
        mode: Option<LockMode>,
    ) -> Out<Vec<ApprovalRow>> {
        let query = approval::table
            .filter(approval::id.eq_any(raws(ids)))
            .order(approval::id)
            .select(approval::id);
        let held = load_locked!(self.ask, query, mode)?;
        let query = approval_revocation::table
            .filter(approval_revocation::approval_id.eq_any(raws(ids)))
            .select(approval_revocation::approval_id);
        let revoked: Vec<ApprovalId> = self.rows(query).await?;
        let held: Vec<ApprovalId> = self.answer(held).await?;
        let row = |id| ApprovalRow {
            id,
            revoked: revoked.contains(&id),
        };
        Ok(held.into_iter().map(row).collect())
    }
}

//! The rows of operations of every kind.

use std::collections::BTreeSet;

use bronzeward_core::problem::Member;
use bronzeward_core::revision::Revision;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    Find, Guard, Insert, JobReads, JobWrites, List, Lock, LockMode, OperationChange,
    OperationFilter, OperationOf, Page, Paged, Read, Save, Unended, Written,
};
use bronzeward_engine::rows::OperationRow;
use bronzeward_words::OperationKind::{self, Action, Ingest, Publish};
use bronzeward_words::id::{DraftId, MachineId, OperationId};

use crate::change::watched;
use crate::pg::session::Session;
use crate::store::guard::Columns;
use crate::store::kept::{Out, kept, read_by};
use crate::store::page::{begin, paged};
use crate::store::statement::set;

/// An operation with what its row has beside the engine's.
#[derive(Clone, Debug)]
pub struct Operation {
    pub row: OperationRow,
    /// In the order of their making, inside one state of the database.
    pub seq: i64,
    /// Of a decommissioned machine: it holds nothing.
    pub retired: bool,
}

watched!(Operation, OperationId, Operation);

kept!(Operation as "operation", |id: OperationId, of| {
    lock Operation(id.bits())
    checks {
        "operation_classification": of.row.classified.is_none() || of.row.state == "unresolved",
        "operation_outcome": has_its_outcome(&of.row),
        "operation_owner": !(of.row.state == "running" || holds(&of.row.state))
            || of.row.kind == Action
            || (of.row.fence.is_some() && of.row.lease_until.is_some()),
        "operation_state": has_its_state(&of.row),
    }
    unique {
        "operation_plan_key": of.row.plan,
        "operation_claim_key": of.row.claim,
        "operation_scope_holder": of.row.machine.filter(|_| of.holds_scope()),
        "operation_rollout_holder": of.holds_scope().then_some(of.row.cluster),
        "operation_active_publish": of.active(Publish),
        "operation_active_ingest": of.active(Ingest),
    }
    parents {
        cluster_id: of.row.cluster,
        machine_id: of.row.machine,
        draft_id: of.row.draft.map(|(draft, _)| draft),
        claim_id: of.row.claim,
        created_by: of.row.created_by.map(|by| by.principal),
    }
});

read_by!(OperationId => OperationRow, "read operation", |of: Operation| of.row);

fn has_its_state(row: &OperationRow) -> bool {
    let state = row.state.as_str();
    match row.kind {
        Publish => matches!(state, "queued" | "running" | "succeeded" | "failed"),
        Ingest => matches!(state, "running" | "succeeded" | "failed"),
        Action if matches!(state, "staged" | "rejected") => false,
        kind if kind != Action && !kind.sends() => state == "completed",
        _ => holds(state) || matches!(state, "completed" | "rejected" | "failed" | "cancelled"),
    }
}

fn has_its_outcome(row: &OperationRow) -> bool {
    let job = matches!(row.kind, Publish | Ingest);
    let ended = |kind: OperationKind| row.kind == kind && row.state == "succeeded";
    (!job || (row.state == "failed") == row.error.is_some())
        && row.result_release.is_some() == ended(Publish)
        && row.result_import_base.is_some() == ended(Ingest)
}

impl Operation {
    pub fn holds_scope(&self) -> bool {
        holds(&self.row.state) && !self.retired
    }

    pub fn carries_plan_on(&self, machine: MachineId) -> bool {
        self.holds_scope() && self.row.plan.is_some() && self.row.machine == Some(machine)
    }

    /// The draft revision of a job of this kind that has not ended.
    fn active(&self, kind: OperationKind) -> Option<(DraftId, Revision)> {
        let active = matches!(self.row.state.as_str(), "queued" | "running");
        self.row.draft.filter(|_| active && self.row.kind == kind)
    }

    fn admits(&self, guard: &Guard, now: DbTime) -> bool {
        let columns = Columns {
            state: Some(&self.row.state),
            fence: self.row.fence.as_ref(),
            lease_until: self.row.lease_until,
            ..Columns::default()
        };
        columns.satisfy(guard, now)
    }
}

impl Read<OperationOf, OperationId> for Session {
    async fn read(&mut self, of: OperationOf) -> Out<Option<OperationId>> {
        let what = match of {
            OperationOf::Plan(_) => "read a plan's operation",
            OperationOf::Claim(_) => "read a claim's operation",
            OperationOf::Scope(_) | OperationOf::PlanOn(_) => "read scope holder",
            OperationOf::Rollout(_) => "read rollout holder",
            OperationOf::Draft(_) => "read active publication",
            OperationOf::Queue => "look for a publication",
        };
        self.statement(what).await?;
        let now = self.now();
        let due = |row: &OperationRow| {
            row.state == "queued" || row.lease_until.is_some_and(|until| until <= now)
        };
        Ok(self.look(|tables, eye| {
            let mut all = tables.operation.operations.values(eye);
            let found = match of {
                OperationOf::Plan(id) => all.find(|it| it.row.plan == Some(id)),
                OperationOf::Claim(id) => all.find(|it| it.row.claim == Some(id)),
                OperationOf::Scope(id) => {
                    all.find(|it| it.row.machine == Some(id) && it.holds_scope())
                }
                OperationOf::PlanOn(id) => all.find(|it| it.carries_plan_on(id)),
                OperationOf::Rollout(id) => all.find(|it| it.row.cluster == id && it.holds_scope()),
                OperationOf::Draft(id) => all
                    .filter(|it| it.active(Publish).is_some_and(|(draft, _)| draft == id))
                    .max_by_key(|it| it.seq),
                OperationOf::Queue => all
                    .filter(|it| it.active(Publish).is_some() && due(&it.row))
                    .min_by_key(|it| it.seq),
            };
            found.map(|it| it.row.id)
        }))
    }
}

impl Find<Unended, OperationRow> for Session {
    async fn find(&mut self, which: &Unended) -> Out<Vec<OperationRow>> {
        let what = match which {
            Unended::Jobs => "read unended jobs",
            Unended::Ingestion(..) => "look for an ingestion",
            Unended::OfPlans => "read open operations",
            Unended::Holding => "read holders",
        };
        let is = |of: &Operation| match *which {
            Unended::Jobs => of.active(Publish).or(of.active(Ingest)).is_some(),
            Unended::Ingestion(draft, revision) => of.active(Ingest) == Some((draft, revision)),
            Unended::OfPlans => of.holds_scope() && of.row.plan.is_some(),
            Unended::Holding => of.holds_scope(),
        };
        self.select(what, |of: &Operation| is(of).then(|| of.row.clone()))
            .await
    }
}

/// What a filter asks of the operation's own row.
fn matches(filter: &OperationFilter, row: &OperationRow) -> bool {
    filter.plan.is_none_or(|plan| row.plan == Some(plan))
        && filter
            .machine
            .is_none_or(|machine| row.machine == Some(machine))
        && filter
            .state
            .as_ref()
            .is_none_or(|state| row.state == *state)
        && filter
            .kind
            .as_ref()
            .is_none_or(|kind| row.kind.as_str() == kind)
        && filter.cluster.is_none_or(|cluster| row.cluster == cluster)
}

impl List<OperationFilter, OperationId, OperationRow> for Session {
    async fn list(
        &mut self,
        filter: &OperationFilter,
        page: &Page<OperationId>,
    ) -> Out<Paged<OperationRow>> {
        self.query("list operations", |tables, eye| {
            let rows = tables.operation.operations.values(eye).map(|of| &of.row);
            let rows = begin(rows, page, |row| (row.created_at, row.id));
            let rows = rows.filter(|row| {
                let of_release = filter.release.is_none_or(|release| {
                    let plan = row.plan.and_then(|id| tables.plan.plans.get(eye, &id));
                    plan.is_some_and(|plan| plan.binding.release == release)
                });
                of_release && matches(filter, row)
            });
            paged(rows.cloned(), page)
        })
        .await
    }
}

impl Lock<OperationId, OperationRow> for Session {
    async fn lock_rows(
        &mut self,
        ids: &BTreeSet<OperationId>,
        mode: Option<LockMode>,
    ) -> Out<Vec<OperationRow>> {
        let rows: Vec<Operation> = self.locked("lock operations", ids, mode).await?;
        Ok(rows.into_iter().map(|of| of.row).collect())
    }
}

impl Insert<OperationRow> for Session {
    async fn insert(&mut self, new: &OperationRow) -> Out<()> {
        self.statement("insert operation").await?;
        let row = Operation {
            row: new.clone(),
            seq: self.next_number()?,
            retired: false,
        };
        self.add_row(new.id, row).await
    }
}

impl Save<OperationId, OperationChange> for Session {
    async fn save(
        &mut self,
        of: OperationId,
        guard: &Guard,
        change: OperationChange,
    ) -> Out<Written> {
        let error = change.error.map(|it| it.map(|it| json(&it).to_string()));
        let (release, base) = change.result.unzip();
        let next = |Operation { row, .. }: &mut Operation| {
            set(&mut row.state, change.state);
            set(&mut row.fence, change.fence.clone());
            set(&mut row.lease_until, change.lease_until);
            set(&mut row.classified, change.classified);
            set(&mut row.result_release, release);
            set(&mut row.result_import_base, base);
            set(&mut row.error, error.clone());
        };
        let fits = |row: &Operation, now| row.admits(guard, now);
        self.update_if("save operation", of, fits, next).await
    }
}

/// A problem as a stored error's text.
fn json(member: &Member) -> serde_json::Value {
    use serde_json::Value;
    match member {
        Member::Null => Value::Null,
        Member::Bool(value) => Value::Bool(*value),
        Member::Number(value) => Value::from(*value),
        Member::Text(text) => Value::String(text.clone()),
        Member::List(items) => Value::Array(items.iter().map(json).collect()),
        Member::Object(members) => {
            let members = members.iter();
            Value::Object(members.map(|(name, of)| (name.clone(), json(of))).collect())
        }
    }
}

/// States of a plan's operation that still hold its scope.
pub(crate) fn holds(state: &str) -> bool {
    matches!(
        state,
        "committed" | "sending" | "verifying" | "staged" | "unresolved"
    )
}

impl JobReads for Session {}

impl JobWrites for Session {}

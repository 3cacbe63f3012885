//! The rows of operations of every kind.

use bronzeward_engine::ports::store::{
    Find, Guard, Insert, JobReads, JobWrites, List, OperationChange, OperationFilter, OperationOf,
    Page, Paged, Read, Save, Unended, Written,
};
use bronzeward_engine::rows::OperationRow;
use bronzeward_words::OperationKind;
use bronzeward_words::id::OperationId;
use diesel::dsl::sql;
use diesel::prelude::*;
use diesel::sql_types::{Bool, Text};

use crate::convert::Out;
use crate::page::begin;
use crate::plan::HOLDING;
use crate::schema::operation;
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Decode, Encode, Gather};
use crate::stored::spelling::texts;
use crate::stored::{Stored, changes, insert, loaded, narrow, save, values};
use crate::time::clock_timestamp;

texts!(OperationKind);

loaded!(OperationRow in operation {
    id,
    kind,
    state,
    fence: (owner, owner_gen, owner_epoch),
    lease_until,
    cluster: cluster_id,
    machine: machine_id,
    plan: plan_id,
    draft: (draft_id, draft_revision),
    claim: claim_id,
    classified: (classified_revision, classified_gen),
    last_event,
    result_release,
    result_import_base,
    error,
    created_by: (created_by, created_role),
    epoch,
    created_at,
} by OperationId);
/// An operation without an owner has a generation all the same.
impl Gather for (Option<String>, i64, Option<String>) {
    type Whole = (String, i64, String);
    fn gather(self) -> Out<Option<Self::Whole>> {
        let (owner, generation, epoch) = self;
        let owned = (owner, epoch).gather()?;
        Ok(owned.map(|(owner, epoch)| (owner, generation, epoch)))
    }
}

/// A stored problem is served as its text.
impl Decode<serde_json::Value> for String {
    fn decode(json: serde_json::Value) -> Out<Self> {
        Ok(json.to_string())
    }
}

/// The states of a job that has not ended.
const ACTIVE: [&str; 2] = ["queued", "running"];

impl<M: Access> Read<OperationOf, OperationId> for PgRows<M> {
    async fn read(&mut self, of: OperationOf) -> Out<Option<OperationId>> {
        use operation::dsl;
        let all = operation::table.select(dsl::id).into_boxed();
        let holds = dsl::state.eq_any(HOLDING).and(dsl::retired.eq(false));
        let query = match of {
            OperationOf::Plan(id) => all.filter(dsl::plan_id.eq(id.raw())),
            OperationOf::Claim(id) => all.filter(dsl::claim_id.eq(id.raw())),
            OperationOf::Scope(id) => all.filter(dsl::machine_id.eq(id.raw())).filter(holds),
            OperationOf::PlanOn(id) => all
                .filter(dsl::machine_id.eq(id.raw()))
                .filter(holds.and(dsl::plan_id.is_not_null())),
            OperationOf::Rollout(id) => all.filter(dsl::cluster_id.eq(id.raw())).filter(holds),
            OperationOf::Draft(id) => all
                .filter(dsl::draft_id.eq(id.raw()))
                .filter(dsl::kind.eq("publish"))
                .filter(dsl::state.eq_any(ACTIVE))
                .order(dsl::seq.desc())
                .limit(1),
            OperationOf::Queue => {
                let lapsed = dsl::lease_until.assume_not_null().le(clock_timestamp());
                let lapsed = dsl::state.eq("running").and(lapsed);
                all.filter(dsl::kind.eq("publish"))
                    .filter(dsl::state.eq("queued").or(lapsed))
                    .order(dsl::seq)
                    .limit(1)
            }
        };
        self.row(query).await
    }
}

impl<M: Access> Find<Unended, OperationRow> for PgRows<M> {
    async fn find(&mut self, which: &Unended) -> Out<Vec<OperationRow>> {
        use operation::dsl;
        let all = operation::table.select(OperationRow::COLUMNS).into_boxed();
        let query = match which {
            Unended::Jobs => all
                .filter(dsl::kind.eq_any(["publish", "ingest"]))
                .filter(dsl::state.eq_any(ACTIVE)),
            Unended::Ingestion(draft, revision) => all
                .filter(dsl::draft_id.eq(draft.raw()))
                .filter(dsl::draft_revision.eq(revision.0))
                .filter(dsl::kind.eq("ingest"))
                .filter(dsl::state.eq("running")),
            Unended::OfPlans => all
                .filter(dsl::plan_id.is_not_null())
                .filter(dsl::state.eq_any(HOLDING))
                .filter(dsl::retired.eq(false)),
            Unended::Holding => all
                .filter(dsl::state.eq_any(HOLDING))
                .filter(dsl::retired.eq(false)),
        };
        self.rows(query.order(dsl::id)).await
    }
}

impl<M: Access> List<OperationFilter, OperationId, OperationRow> for PgRows<M> {
    async fn list(
        &mut self,
        filter: &OperationFilter,
        page: &Page<OperationId>,
    ) -> Out<Paged<OperationRow>> {
        let mut query = operation::table.select(OperationRow::COLUMNS).into_boxed();
        narrow!(
            query,
            operation {
                plan_id: filter.plan,
                machine_id: filter.machine,
                state: filter.state,
                kind: filter.kind,
                cluster_id: filter.cluster
            }
        );
        if let Some(release) = filter.release {
            // As an array they are looked up one by one. Joined, all operations may be walked.
            let of_plans =
                sql::<Bool>("plan_id = ANY (ARRAY(SELECT id FROM plan WHERE release_id = ")
                    .bind::<Text, _>(release.raw())
                    .sql("))");
            query = query.filter(of_plans);
        }
        self.page(begin(query, page, "operation", "created_at"), page)
            .await
    }
}

impl Insert<OperationRow> for PgTx {
    async fn insert(&mut self, new: &OperationRow) -> Out<()> {
        let own = values!(operation {
            id: new.id,
            kind: new.kind,
            state: new.state,
            lease_until: new.lease_until,
            cluster_id: new.cluster,
            machine_id: new.machine,
            plan_id: new.plan,
            (draft_id, draft_revision): new.draft,
            claim_id: new.claim,
            (created_by, created_role): new.created_by,
            epoch: new.epoch,
            created_at: new.created_at,
        });
        let (owner, generation, epoch) = new.fence.raw();
        let owner = (
            operation::owner.eq(owner),
            generation.map(|it| operation::owner_gen.eq(it)),
            operation::owner_epoch.eq(epoch),
        );
        insert!(self, operation, (own, owner))
    }
}

impl Save<OperationId, OperationChange> for PgTx {
    async fn save(
        &mut self,
        of: OperationId,
        guard: &Guard,
        change: OperationChange,
    ) -> Out<Written> {
        let next = changes!(operation {
            state: change.state,
            (owner, owner_gen, owner_epoch): change.fence,
            lease_until: change.lease_until,
            classification: change.classified.map(|it| it.map(|_| "safe-to-retry")),
            (classified_revision, classified_gen): change.classified,
            (result_release, result_import_base): change.result,
            error: change.error,
        });
        save!(self, operation, of, guard, next)
    }
}

impl<M: Access> JobReads for PgRows<M> {}

impl JobWrites for PgTx {}

//! Staging claims.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    ClaimChange, ClaimFilter, ClaimOfKey, Find, Guard, IngestionReads, IngestionWrites, Insert,
    List, LiveClaims, NewClaim, Page, Paged, Read, Save, Written,
};
use bronzeward_engine::rows::ClaimRow;
use bronzeward_machineconfig::secret::taken;
use bronzeward_machineconfig::secret::taken::Taken;
use bronzeward_words::id::{IngestionId, OperationId};
use bronzeward_words::{IngestionKind, Staging};
use bronzeward_words::{IngestionState, Review};
use diesel::pg::Pg;
use diesel::prelude::*;
use diesel::sql_types::Bool;

use crate::convert::Out;
use crate::page::begin;
use crate::schema::{ingestion, operation};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Encode, raws};
use crate::stored::spelling::{spelled, texts};
use crate::stored::{Stored, changes, insert, narrow, save, stored};
use crate::time::Stamp;
use crate::time::clock_timestamp;

texts!(IngestionKind, Staging, IngestionState, Review);

spelled! {
    Vec<Taken> as serde_json::Value, |it| taken::to_json(it), |json| taken::from_json(&json);
}

stored!(ClaimRow in ingestion {
    id,
    kind,
    mode,
    source,
    state,
    review,
    cluster: cluster_id,
    draft: draft_id,
    machine: machine_id,
    by: (principal_id, role),
    idempotency_key,
    fence: (owner, owner_gen, owner_epoch),
    epoch,
    lease_until,
    expires_at,
    created_at,
    payload: (payload, payload_digest),
    taken,
});
/// The states of a claim that has not ended.
pub(crate) const LIVE: [&str; 3] = ["held", "paused", "resumed"];

type Condition = Box<dyn BoxableExpression<ingestion::table, Pg, SqlType = Bool>>;

/// Live, and due at `now`: past its absolute expiry, or transient past its lease.
fn due(now: DbTime) -> Condition {
    use ingestion::dsl;
    Box::new(
        dsl::state.eq_any(LIVE).and(
            dsl::expires_at.le(Stamp(now)).or(dsl::mode
                .eq("transient")
                .and(dsl::lease_until.le(Stamp(now)))),
        ),
    )
}

/// Reads as `state` at `now`.
fn reads_as(state: IngestionState, now: DbTime) -> Condition {
    use ingestion::dsl;
    match state {
        IngestionState::Abandoned => Box::new(dsl::state.eq("abandoned").or(due(now))),
        IngestionState::Released => Box::new(dsl::state.eq("released")),
        IngestionState::Held | IngestionState::Paused | IngestionState::Resumed => Box::new(
            dsl::state
                .eq(state.as_str())
                .and(diesel::dsl::not(due(now))),
        ),
    }
}

impl<M: Access> PgRows<M> {
    async fn with_operations(
        &mut self,
        rows: Vec<ClaimRow>,
    ) -> Out<Vec<(ClaimRow, Option<OperationId>)>> {
        let ids = raws(rows.iter().map(|row| row.id));
        let query = operation::table
            .filter(operation::claim_id.eq_any(ids))
            .select((operation::claim_id.assume_not_null(), operation::id));
        let found: Vec<(IngestionId, OperationId)> = self.rows(query).await?;
        let mut found = BTreeMap::from_iter(found);
        let rows = rows.into_iter().map(|row| {
            let operation = found.remove(&row.id);
            (row, operation)
        });
        Ok(rows.collect())
    }
}

impl<M: Access> Find<BTreeSet<IngestionId>, ClaimRow> for PgRows<M> {
    async fn find(&mut self, ids: &BTreeSet<IngestionId>) -> Out<Vec<ClaimRow>> {
        let query = ingestion::table
            .filter(ingestion::id.eq_any(raws(ids)))
            .order(ingestion::id);
        self.rows(query.select(ClaimRow::COLUMNS)).await
    }
}

impl<M: Access> Read<IngestionId, (ClaimRow, Option<OperationId>)> for PgRows<M> {
    async fn read(&mut self, of: IngestionId) -> Out<Option<(ClaimRow, Option<OperationId>)>> {
        let rows = self.find(&BTreeSet::from([of])).await?;
        Ok(self.with_operations(rows).await?.pop())
    }
}

impl<M: Access> List<ClaimFilter, IngestionId, (ClaimRow, Option<OperationId>)> for PgRows<M> {
    async fn list(
        &mut self,
        filter: &ClaimFilter,
        page: &Page<IngestionId>,
    ) -> Out<Paged<(ClaimRow, Option<OperationId>)>> {
        let mut query = ingestion::table.select(ClaimRow::COLUMNS).into_boxed();
        if let Some(state) = filter.state {
            query = query.filter(reads_as(state, filter.now));
        }
        narrow!(
            query,
            ingestion {
                machine_id: filter.machine,
                cluster_id: filter.cluster
            }
        );
        let query = begin(query, page, "ingestion", "created_at");
        let Paged { items, more } = self.page(query, page).await?;
        let items = self.with_operations(items).await?;
        Ok(Paged { items, more })
    }
}

impl<M: Access> Read<ClaimOfKey, IngestionId> for PgRows<M> {
    async fn read(&mut self, ClaimOfKey(principal, key): ClaimOfKey) -> Out<Option<IngestionId>> {
        let live = ingestion::table
            .filter(ingestion::principal_id.eq(principal.raw()))
            .filter(ingestion::idempotency_key.eq(key.raw()))
            .filter(ingestion::state.eq_any(LIVE));
        self.row(live.select(ingestion::id)).await
    }
}

impl<M: Access> Find<LiveClaims, IngestionId> for PgRows<M> {
    async fn find(&mut self, which: &LiveClaims) -> Out<Vec<IngestionId>> {
        use ingestion::dsl;
        let live = dsl::ingestion.filter(dsl::state.eq_any(LIVE));
        let live = live.order(dsl::id).select(dsl::id);
        let lapsed = dsl::lease_until.le(clock_timestamp());
        let expired = dsl::expires_at.le(clock_timestamp());
        let due = expired.or(dsl::mode.eq("transient").and(lapsed));
        match which {
            LiveClaims::All => self.rows(live).await,
            LiveClaims::Due => self.rows(live.filter(due)).await,
        }
    }
}

impl Insert<NewClaim> for PgTx {
    async fn insert(&mut self, new: &NewClaim) -> Out<()> {
        insert!(self, ingestion { [ClaimRow]: new.row(), drift_revision: new.drift })
    }
}

impl Save<IngestionId, ClaimChange> for PgTx {
    async fn save(&mut self, of: IngestionId, guard: &Guard, change: ClaimChange) -> Out<Written> {
        let next = changes!(ingestion {
            state: change.state,
            review: change.review,
            (owner, owner_gen, owner_epoch): change.fence,
            lease_until: change.lease_until,
            (payload, payload_digest): change.payload,
            taken: change.taken,
        });
        save!(self, ingestion, of, guard, next)
    }
}

impl<M: Access> IngestionReads for PgRows<M> {}

impl IngestionWrites for PgTx {}

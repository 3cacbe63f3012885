//! Staging claims.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    ClaimChange, ClaimFilter, ClaimOfKey, Find, Guard, IngestionReads, IngestionWrites, Insert,
    List, LiveClaims, Lock, LockMode, NewClaim, Page, Paged, Read, Save, Written,
};
use bronzeward_engine::rows::ClaimRow;
use bronzeward_words::IngestionKind::{DraftUpdate, DriftAdoption};
use bronzeward_words::Staging::{Encrypted, Transient};
use bronzeward_words::id::{IngestionId, OperationId, PrincipalId};
use bronzeward_words::{IngestionState, Review};

use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::store::guard::Columns;
use crate::store::kept::{Out, kept};
use crate::store::statement::set;

tables! {
    IngestionTables in ingestion {
        claims: IngestionId => ClaimRow,
    }
}

kept!(ClaimRow as "ingestion", |id: IngestionId, row| {
    lock Claim(id.bits())
    checks {
        // A review that is NULL makes its comparison unknown, which refuses nothing.
        "ingestion_paused": row.state != "paused"
            || (row.payload.is_some() && row.review != Some(Review::Continued)),
        "ingestion_payload": row.payload.is_none() || (row.mode == Encrypted && live(row)),
        "ingestion_resumed": row.state != "resumed" || row.mode == Encrypted,
        "ingestion_review": row.review.is_none() || row.mode == Encrypted,
        "ingestion_subject": match (row.kind, row.machine, &row.idempotency_key) {
            (DraftUpdate, None, Some(_)) => row.mode == Transient && row.source == "document",
            (kind, machine, key) => kind != DraftUpdate && machine.is_some() && key.is_none(),
        },
        "ingestion_times": row.expires_at > row.created_at,
    }
    unique { "ingestion_live_key": live_key(row) }
    parents {
        cluster_id: row.cluster,
        draft_id: row.draft,
        machine_id: row.machine,
        principal_id: row.by.principal,
    }
});

fn live(row: &ClaimRow) -> bool {
    matches!(row.state.as_str(), "held" | "paused" | "resumed")
}

fn live_key(row: &ClaimRow) -> Option<(PrincipalId, &str)> {
    let key = row.idempotency_key.as_deref()?;
    live(row).then_some((row.by.principal, key))
}

/// What guards see of a claim.
fn columns(row: &ClaimRow) -> Columns<'_> {
    Columns {
        revision: None,
        state: Some(&row.state),
        fence: Some(&row.fence),
        lease_until: Some(row.lease_until),
        expires_at: Some(row.expires_at),
    }
}

/// Live, and past its absolute expiry, or transient and past its lease.
fn due(row: &ClaimRow, now: DbTime) -> bool {
    let lapsed = row.mode == Transient && row.lease_until <= now;
    live(row) && (row.expires_at <= now || lapsed)
}

fn reads_as(row: &ClaimRow, state: IngestionState, now: DbTime) -> bool {
    match state {
        IngestionState::Abandoned => row.state == "abandoned" || due(row, now),
        IngestionState::Released => row.state == "released",
        IngestionState::Held | IngestionState::Paused | IngestionState::Resumed => {
            row.state == state.as_str() && !due(row, now)
        }
    }
}

impl Session {
    async fn with_operations(
        &mut self,
        claims: Vec<ClaimRow>,
    ) -> Out<Vec<(ClaimRow, Option<OperationId>)>> {
        self.query("read operations of claims", |tables, eye| {
            let operations = tables.operation.operations.values(eye);
            let mut of: BTreeMap<IngestionId, OperationId> = operations
                .filter_map(|operation| Some((operation.row.claim?, operation.row.id)))
                .collect();
            let rows = claims.into_iter();
            rows.map(|claim| {
                let operation = of.remove(&claim.id);
                (claim, operation)
            })
            .collect()
        })
        .await
    }

    /// A claim's draft and machine are of its cluster.
    fn of_one_cluster(&mut self, new: &NewClaim) -> Out<()> {
        let (draft, machine) = self.look(|tables, eye| {
            let draft = tables.draft.drafts.get(eye, &new.draft);
            let machine = new.machine.map(|id| tables.machine.machines.get(eye, &id));
            let here = |cluster| cluster == Some(new.cluster);
            (
                here(draft.map(|row| row.cluster)),
                machine.is_none_or(|row| here(row.map(|row| row.cluster))),
            )
        });
        self.check("ingestion_cluster_id_draft_id_fkey", draft)?;
        self.check("ingestion_cluster_id_machine_id_fkey", machine)
    }
}

impl Read<IngestionId, (ClaimRow, Option<OperationId>)> for Session {
    async fn read(&mut self, id: IngestionId) -> Out<Option<(ClaimRow, Option<OperationId>)>> {
        let rows = self.locked("read claim", &[id].into(), None).await?;
        Ok(self.with_operations(rows).await?.pop())
    }
}

impl Find<BTreeSet<IngestionId>, ClaimRow> for Session {
    async fn find(&mut self, ids: &BTreeSet<IngestionId>) -> Out<Vec<ClaimRow>> {
        self.locked("read claims", ids, None).await
    }
}

impl Lock<IngestionId, ClaimRow> for Session {
    async fn lock_rows(
        &mut self,
        ids: &BTreeSet<IngestionId>,
        mode: Option<LockMode>,
    ) -> Out<Vec<ClaimRow>> {
        self.locked("lock claims", ids, mode).await
    }
}

impl List<ClaimFilter, IngestionId, (ClaimRow, Option<OperationId>)> for Session {
    async fn list(
        &mut self,
        of: &ClaimFilter,
        page: &Page<IngestionId>,
    ) -> Out<Paged<(ClaimRow, Option<OperationId>)>> {
        let pick = |row: &ClaimRow| {
            let fits = of.state.is_none_or(|state| reads_as(row, state, of.now))
                && of.machine.is_none_or(|of| row.machine == Some(of))
                && of.cluster.is_none_or(|of| row.cluster == of);
            fits.then(|| row.clone())
        };
        let time = |row: &ClaimRow| row.created_at;
        let Paged { items, more } = self.page("read claims", page, time, pick).await?;
        let items = self.with_operations(items).await?;
        Ok(Paged { items, more })
    }
}

impl Read<ClaimOfKey, IngestionId> for Session {
    async fn read(&mut self, ClaimOfKey(of, key): ClaimOfKey) -> Out<Option<IngestionId>> {
        let pick = |row: &ClaimRow| (live_key(row) == Some((of, key.as_str()))).then_some(row.id);
        Ok(self
            .select("read claim of key", pick)
            .await?
            .first()
            .copied())
    }
}

impl Find<LiveClaims, IngestionId> for Session {
    async fn find(&mut self, which: &LiveClaims) -> Out<Vec<IngestionId>> {
        self.statement("read live claims").await?;
        let now = self.now();
        Ok(self.look(|tables, eye| {
            let rows = tables.ingestion.claims.values(eye);
            let rows = rows.filter(|row| match which {
                LiveClaims::All => live(row),
                LiveClaims::Due => due(row, now),
            });
            rows.map(|row| row.id).collect()
        }))
    }
}

impl Insert<NewClaim> for Session {
    async fn insert(&mut self, new: &NewClaim) -> Out<()> {
        self.statement("insert claim").await?;
        let row = new.row();
        let adoption = row.kind == DriftAdoption;
        let drift = adoption == new.drift.is_some() && (!adoption || row.source == "machine");
        self.check("ingestion_drift", drift)?;
        self.add_row(new.id, row).await?;
        self.of_one_cluster(new)
    }
}

impl Save<IngestionId, ClaimChange> for Session {
    async fn save(&mut self, of: IngestionId, guard: &Guard, change: ClaimChange) -> Out<Written> {
        let fits = |row: &ClaimRow, now| columns(row).satisfy(guard, now);
        let next = |row: &mut ClaimRow| {
            set(&mut row.state, change.state.map(IngestionState::as_str));
            set(&mut row.review, change.review);
            set(&mut row.fence, change.fence.clone());
            set(&mut row.lease_until, change.lease_until);
            set(&mut row.payload, change.payload.clone());
            set(&mut row.taken, change.taken.clone());
        };
        self.update_if("save claim", of, fits, next).await
    }
}

impl IngestionReads for Session {}

impl IngestionWrites for Session {}

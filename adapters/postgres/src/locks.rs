//! The lock calls of the store port, as SELECT … FOR … in identifier order.
//!
//! PostgreSQL takes one mode per statement: where modes differ by row (heads, principals)
//! one statement goes out per run of equal modes, in identifier order.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bronzeward_core::dependency::status::Progress;
use bronzeward_core::principal::Principal;
use bronzeward_core::recovery::Installation;
use bronzeward_core::release::StatusRow;
use bronzeward_core::request::IdempotencyKey;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    IdempotencyRecord, Lock, LockMode, Locks, Read, RequestKey, RequestReads, Select, runs,
};
use bronzeward_engine::rows::{
    ClaimRow, DraftRow, HeadRow, MachineRow, OperationRow, PlanStateRow, PrincipalRow,
};
use bronzeward_words::id::{
    ClusterId, DraftId, HeadId, IngestionId, OperationId, PlanId, PrincipalId,
};
use diesel::prelude::*;

use crate::advisory::{AdvisoryLock, Class, Hold};
use crate::convert::{Out, fault};
use crate::load_locked;
use crate::machine::MACHINE;
use crate::schema::{
    draft, head, ingestion, installation_state, machine, operation, plan_state, principal,
};
use crate::store::PgTx;
use crate::stored::Stored;
use crate::stored::raw::{Encode, raws};
use crate::time::{Stamp, transaction_timestamp};

/// The rows of these keys under a lock, in the order of the keys.
macro_rules! in_order {
    ($tx:ident, $row:ident in $table:ident.$key:ident, $keys:expr, $mode:expr) => {{
        let rows = $table::table.filter($table::$key.eq_any(raws($keys)));
        let query = rows.order($table::$key).select($row::COLUMNS);
        let rows: Vec<$row> = load_locked!($tx.rows, query, $mode)?;
        rows
    }};
}

macro_rules! locked {
    ($($id:ty => $row:ident in $table:ident.$key:ident;)+) => {$(
        impl Lock<$id, $row> for PgTx {
            async fn lock_rows(
                &mut self,
                keys: &BTreeSet<$id>,
                mode: Option<LockMode>,
            ) -> Out<Vec<$row>> {
                Ok(in_order!(self, $row in $table.$key, keys, mode))
            }
        }
    )+};
}

locked! {
    DraftId => DraftRow in draft.id;
    IngestionId => ClaimRow in ingestion.id;
    PlanId => PlanStateRow in plan_state.plan_id;
    OperationId => OperationRow in operation.id;
}

impl PgTx {
    /// Has the server end this transaction where it stands still for longer.
    async fn limit(&mut self, most: Option<Duration>) -> Out<()> {
        let Some(most) = most else { return Ok(()) };
        let most = most.as_millis();
        let limits = format!(
            "SET LOCAL statement_timeout = {most}; \
             SET LOCAL idle_in_transaction_session_timeout = {most}"
        );
        self.tx.batch(&limits).await
    }
}

fn of_key(principal: PrincipalId, key: &IdempotencyKey) -> AdvisoryLock {
    AdvisoryLock::named(Class::IdempotencyKey, &[principal.as_str(), key.as_str()])
}

const INSTALLATION: AdvisoryLock = AdvisoryLock::of(Class::Installation);

const fn hold(mode: LockMode) -> Hold {
    match mode {
        LockMode::Update => Hold::Exclusive,
        LockMode::KeyShare | LockMode::Share | LockMode::NoKeyUpdate => Hold::Shared,
    }
}

impl Locks for PgTx {
    async fn lock_key(&mut self, principal: PrincipalId, key: &IdempotencyKey) -> Out<()> {
        self.tx.lock(of_key(principal, key), Hold::Exclusive).await
    }

    async fn lock_installation(&mut self, mode: Option<LockMode>) -> Out<Installation> {
        if let Some(mode) = mode {
            self.tx.lock(INSTALLATION, hold(mode)).await?;
        }
        let query = installation_state::table.select(Installation::COLUMNS);
        load_locked!(self.row, query, mode)?.ok_or_else(fault)
    }

    async fn lock_request(
        &mut self,
        key: RequestKey,
        mode: Option<LockMode>,
    ) -> Out<(Installation, Option<IdempotencyRecord>)> {
        let first = of_key(key.0, &key.1);
        match mode {
            Some(mode) => self.tx.lock_both(first, INSTALLATION, hold(mode)).await?,
            None => self.tx.lock(first, Hold::Exclusive).await?,
        }
        let query = installation_state::table.select(Installation::COLUMNS);
        let installation = load_locked!(self.ask, query, mode)?;
        let record = self.read(key).await?;
        let installation = self.answer(installation).await?.pop();
        Ok((installation.ok_or_else(fault)?, record))
    }

    async fn lock_machines(
        &mut self,
        select: &Select,
        row_mode: Option<LockMode>,
        state_mode: Option<LockMode>,
    ) -> Out<Vec<MachineRow>> {
        let all = machine::table.order(machine::id).select(MACHINE);
        let machines = match select {
            Select::Ids(ids) => {
                load_locked!(self, all.filter(machine::id.eq_any(raws(ids))), row_mode)
            }
            Select::Cluster(of) => {
                load_locked!(self, all.filter(machine::cluster_id.eq(of.raw())), row_mode)
            }
            Select::All => load_locked!(self, all, row_mode),
        }?;
        self.with_states(machines, state_mode).await
    }

    async fn lock_heads(
        &mut self,
        heads: &BTreeMap<HeadId, Option<LockMode>>,
    ) -> Out<Vec<HeadRow>> {
        let mut rows = Vec::new();
        for (mode, ids) in runs(heads) {
            rows.extend(in_order!(self, HeadRow in head.id, ids, mode));
        }
        Ok(rows)
    }

    async fn lock_principals(
        &mut self,
        principals: &BTreeMap<PrincipalId, Option<LockMode>>,
    ) -> Out<Vec<PrincipalRow>> {
        let mut asked = Vec::new();
        for (mode, ids) in runs(principals) {
            let rows = principal::table.filter(principal::id.eq_any(raws(ids)));
            let query = rows.order(principal::id).select(Principal::COLUMNS);
            asked.push(load_locked!(self.ask, query, mode)?);
        }
        let mut tokens = self.unrevoked_tokens(raws(principals.keys())).await?;
        let mut rows = Vec::new();
        for run in asked {
            let run: Vec<Principal> = self.answer(run).await?;
            rows.extend(run.into_iter().map(|principal| PrincipalRow {
                token: tokens.remove(&principal.id),
                principal,
            }));
        }
        Ok(rows)
    }

    async fn hold_principal(&mut self, id: PrincipalId, mode: Option<LockMode>) -> Out<()> {
        let query = principal::table.find(id.raw()).select(principal::id);
        load_locked!(self.post, query, mode)
    }

    async fn lock_rollout(&mut self, cluster: ClusterId) -> Out<()> {
        use crate::schema::rollout::dsl;
        let query = dsl::rollout
            .filter(dsl::cluster_id.eq(cluster.to_string()))
            .select(dsl::cluster_id);
        let rows: Vec<String> = load_locked!(self, query, Some(LockMode::Update))?;
        if rows.len() == 1 {
            Ok(())
        } else {
            Err(fault())
        }
    }

    async fn hold_statuses(
        &mut self,
        objects: &BTreeSet<String>,
        mode: Option<LockMode>,
    ) -> Out<Vec<StatusRow>> {
        self.status_rows(objects, mode).await
    }

    async fn try_lock_alert_log(&mut self, most: Option<Duration>) -> Out<bool> {
        self.limit(most).await?;
        self.tx.try_lock(AdvisoryLock::of(Class::AlertLog)).await
    }

    async fn lock_monitor(
        &mut self,
        mode: Option<LockMode>,
        most: Option<Duration>,
    ) -> Out<Progress> {
        self.limit(most).await?;
        self.monitor_row(mode).await
    }

    async fn lock_acts(&mut self, ordered: bool) -> Out<DbTime> {
        match ordered {
            true => self.tx.lock_at(AdvisoryLock::of(Class::ActOrder)).await,
            false => self.clock().await,
        }
    }

    async fn began(&mut self) -> Out<DbTime> {
        let at: Stamp = self.one(diesel::select(transaction_timestamp())).await?;
        Ok(at.0)
    }

    async fn check_release(&mut self) -> Out<()> {
        Box::pin(self.tx.batch("SET CONSTRAINTS ALL IMMEDIATE")).await
    }
}

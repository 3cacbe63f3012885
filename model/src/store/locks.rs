//! The lock calls of the store port.
//!
//! A statement takes one mode: where modes differ by row, one goes out per run of equal modes, in
//! the order of the identifiers.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bronzeward_core::dependency::status::Progress;
use bronzeward_core::principal::Principal;
use bronzeward_core::recovery::Installation;
use bronzeward_core::release::StatusRow;
use bronzeward_core::request::IdempotencyKey;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    IdempotencyRecord, LockMode, Locks, Read, RequestKey, RequestReads, Select, StoreError, runs,
};
use bronzeward_engine::rows::{HeadRow, MachineRow, PrincipalRow};
use bronzeward_words::id::{ClusterId, HeadId, PrincipalId};

use crate::pg::session::Session;
use crate::pg::{Class, Lockable, Relation};
use crate::store::head::Head;
use crate::store::kept::Out;

/// 128 bits of some text, the same in every run: FNV-1a over its parts with their lengths.
pub(super) fn digest(parts: &[&str]) -> u128 {
    let mut hash: u128 = 0x6c62_272e_07bb_0142_62b8_2175_6295_c58d;
    let mut add = |bytes: &[u8]| {
        for byte in bytes {
            hash ^= u128::from(*byte);
            hash = hash.wrapping_mul(0x0000_0000_0100_0000_0000_0000_0000_013b);
        }
    };
    for part in parts {
        add(&part.len().to_be_bytes());
        add(part.as_bytes());
    }
    hash
}

impl Session {
    /// No process of a world stands still for so long that a server would end its session.
    async fn limited(&mut self, most: Option<Duration>) -> Out<()> {
        match most {
            Some(_) => self.statement("limit itself").await,
            None => Ok(()),
        }
    }
}

impl Locks for Session {
    async fn lock_key(&mut self, principal: PrincipalId, key: &IdempotencyKey) -> Out<()> {
        self.statement("lock key").await?;
        let name = digest(&[principal.as_str(), key.as_str()]);
        let lock = Lockable::Advisory(Class::Key, name);
        self.lock(lock, LockMode::Update).await
    }

    async fn lock_installation(&mut self, mode: Option<LockMode>) -> Out<Installation> {
        if let Some(mode) = mode {
            let hold = match mode {
                LockMode::Update => LockMode::Update,
                LockMode::KeyShare | LockMode::Share | LockMode::NoKeyUpdate => LockMode::Share,
            };
            self.statement("queue for installation").await?;
            let lock = Lockable::Advisory(Class::Installation, 0);
            self.lock(lock, hold).await?;
        }
        self.statement("lock installation").await?;
        let mut rows = self.select_for(vec![()], mode).await?;
        rows.pop().ok_or(StoreError::Fault)
    }

    async fn lock_request(
        &mut self,
        key: RequestKey,
        mode: Option<LockMode>,
    ) -> Out<(Installation, Option<IdempotencyRecord>)> {
        self.lock_key(key.0, &key.1).await?;
        let installation = self.lock_installation(mode).await?;
        Ok((installation, self.read(key).await?))
    }

    async fn lock_machines(
        &mut self,
        select: &Select,
        row_mode: Option<LockMode>,
        state_mode: Option<LockMode>,
    ) -> Out<Vec<MachineRow>> {
        self.statement("lock machines").await?;
        let ids = self.look(|tables, eye| {
            let rows = tables.machine.machines.values(eye);
            let rows = rows.filter(|row| match select {
                Select::Ids(ids) => ids.contains(&row.id),
                Select::Cluster(of) => row.cluster == *of,
                Select::All => true,
            });
            rows.map(|row| row.id).collect()
        });
        let machines = self.select_for(ids, row_mode).await?;
        self.with_states("lock machine states", machines, state_mode)
            .await
    }

    async fn lock_heads(
        &mut self,
        heads: &BTreeMap<HeadId, Option<LockMode>>,
    ) -> Out<Vec<HeadRow>> {
        let mut rows = Vec::new();
        for (mode, ids) in runs(heads) {
            self.statement("lock heads").await?;
            rows.extend(self.select_for::<_, Head>(ids, mode).await?);
        }
        Ok(rows.into_iter().map(|head| head.row).collect())
    }

    async fn lock_principals(
        &mut self,
        principals: &BTreeMap<PrincipalId, Option<LockMode>>,
    ) -> Out<Vec<PrincipalRow>> {
        let mut rows = Vec::new();
        for (mode, ids) in runs(principals) {
            self.statement("lock principals").await?;
            rows.extend(self.select_for::<_, Principal>(ids, mode).await?);
        }
        self.with_tokens(rows).await
    }

    async fn hold_principal(&mut self, id: PrincipalId, mode: Option<LockMode>) -> Out<()> {
        self.statement("lock principals").await?;
        let held = self.select_for::<_, Principal>(vec![id], mode).await;
        held.map(drop)
    }

    async fn lock_rollout(&mut self, cluster: ClusterId) -> Out<()> {
        self.statement("lock rollout").await?;
        // The row is made with its cluster and never written.
        let stands = |tables: &crate::pg::Tables, eye| {
            let clusters = &tables.machine.clusters;
            clusters.get(eye, &cluster).is_some()
        };
        if !self.look(stands) {
            return Err(StoreError::Fault);
        }
        self.lock_row(Relation::Rollout, cluster.bits(), LockMode::Update)
            .await
    }

    async fn hold_statuses(
        &mut self,
        objects: &BTreeSet<String>,
        mode: Option<LockMode>,
    ) -> Out<Vec<StatusRow>> {
        self.statuses("hold statuses", objects, mode).await
    }

    async fn try_lock_alert_log(&mut self, most: Option<Duration>) -> Out<bool> {
        self.limited(most).await?;
        self.statement("try to log").await?;
        self.write(|db, id, _| db.locks.try_advisory(id, Class::AlertLog, 0))
    }

    async fn lock_monitor(
        &mut self,
        mode: Option<LockMode>,
        most: Option<Duration>,
    ) -> Out<Progress> {
        self.limited(most).await?;
        let mut rows = self.locked("lock monitor", &[()].into(), mode).await?;
        rows.pop().ok_or(StoreError::Fault)
    }

    async fn lock_acts(&mut self, ordered: bool) -> Out<DbTime> {
        if ordered {
            self.statement("queue to record").await?;
            let lock = Lockable::Advisory(Class::Acts, 0);
            self.lock(lock, LockMode::Update).await?;
        }
        self.clock().await
    }

    async fn began(&mut self) -> Out<DbTime> {
        self.statement("read the beginning").await?;
        self.began_at()
    }

    async fn check_release(&mut self) -> Out<()> {
        self.statement("check release").await?;
        self.check_deferred()
    }
}

//! Locks as values: which rows, and how. Their order is in `tx/level.rs`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bronzeward_core::dependency::status::Progress;
use bronzeward_core::recovery::Installation;
use bronzeward_core::release::StatusRow;
use bronzeward_core::request::IdempotencyKey;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ClusterId, HeadId, MachineId, PrincipalId};

use crate::ports::store::{IdempotencyRecord, Reply, RequestKey};
use crate::rows::{HeadRow, MachineRow, PrincipalRow};

/// A row lock's strength; `None` where a caller passes `Option<LockMode>` reads unlocked,
/// which only a dropped rule does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LockMode {
    KeyShare,
    Share,
    NoKeyUpdate,
    Update,
}

/// Which machines a transaction locks. The query orders them by identifier.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Select {
    Ids(BTreeSet<MachineId>),
    Cluster(ClusterId),
    All,
}

/// Cuts rows into runs of one mode, in the order of their keys: a statement takes one mode.
pub fn runs<K: Ord + Clone>(
    rows: &BTreeMap<K, Option<LockMode>>,
) -> Vec<(Option<LockMode>, Vec<K>)> {
    let mut runs: Vec<(Option<LockMode>, Vec<K>)> = Vec::new();
    for (key, mode) in rows {
        match runs.last_mut() {
            Some((last, keys)) if last == mode => keys.push(key.clone()),
            _ => runs.push((*mode, vec![key.clone()])),
        }
    }
    runs
}

/// The locks that are more than [`super::Lock`]. Each gives its rows as they are once it is held,
/// by identifier.
pub trait Locks {
    /// The advisory lock on a principal's idempotency key, to the transaction's end.
    fn lock_key(&mut self, principal: PrincipalId, key: &IdempotencyKey) -> impl Reply<()>;

    /// The installation's advisory lock (shared, or exclusive for `Update`), then its row:
    /// the lock manager's queue is fair where row locks are not.
    fn lock_installation(&mut self, mode: Option<LockMode>) -> impl Reply<Installation>;

    /// [`Self::lock_key`], [`Self::lock_installation`], and the key's record as it is under both.
    fn lock_request(
        &mut self,
        key: RequestKey,
        mode: Option<LockMode>,
    ) -> impl Reply<(Installation, Option<IdempotencyRecord>)>;

    /// Machine rows, and each one's state row when `state_mode` is given.
    fn lock_machines(
        &mut self,
        select: &Select,
        row_mode: Option<LockMode>,
        state_mode: Option<LockMode>,
    ) -> impl Reply<Vec<MachineRow>>;

    /// Heads of every kind in one pass by identifier, each in its own mode.
    fn lock_heads(
        &mut self,
        heads: &BTreeMap<HeadId, Option<LockMode>>,
    ) -> impl Reply<Vec<HeadRow>>;

    fn lock_principals(
        &mut self,
        principals: &BTreeMap<PrincipalId, Option<LockMode>>,
    ) -> impl Reply<Vec<PrincipalRow>>;

    /// A principal's row, of which nothing is read.
    fn hold_principal(&mut self, id: PrincipalId, mode: Option<LockMode>) -> impl Reply<()>;

    /// The cluster's rollout row, which only commitments take.
    fn lock_rollout(&mut self, cluster: ClusterId) -> impl Reply<()>;

    /// [`super::VersionsOf`] under a lock, to the transaction's end.
    fn hold_statuses(
        &mut self,
        objects: &BTreeSet<String>,
        mode: Option<LockMode>,
    ) -> impl Reply<Vec<StatusRow>>;

    /// The lock of whoever writes alerts to a log, to the transaction's end; false where another
    /// transaction holds it. A transaction that stands still for longer than `most` is ended.
    fn try_lock_alert_log(&mut self, most: Option<Duration>) -> impl Reply<bool>;

    /// The monitor's row. `most` is as above, and for one statement too.
    fn lock_monitor(
        &mut self,
        mode: Option<LockMode>,
        most: Option<Duration>,
    ) -> impl Reply<Progress>;

    /// The act-order lock, to the transaction's end; the time is `clock_timestamp()` after it.
    /// `None` lock (a dropped rule) still reads the time.
    fn lock_acts(&mut self, ordered: bool) -> impl Reply<DbTime>;

    /// When the transaction began, which no wait of its own moves: what a time is taken from
    /// where the rule that reads it later is dropped.
    fn began(&mut self) -> impl Reply<DbTime>;

    /// Makes the checks now that would otherwise wait for the commit, which takes no time for
    /// them then.
    fn check_release(&mut self) -> impl Reply<()>;
}

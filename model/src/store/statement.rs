//! SELECT, INSERT and UPDATE on any table, as PostgreSQL carries them out: what each sees, which
//! locks it waits for, and what it looks at again after a wait.
//!
//! A method that takes a name is a whole statement; the others run within one that has begun.

use std::collections::BTreeSet;
use std::sync::Arc;

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{LockMode, StoreError, Written};

use crate::pg::session::Session;
use crate::pg::tables::InTable;
use crate::pg::{Lockable, Tables, Taken, TxId};
use crate::store::guard::written;
use crate::store::kept::{Kept, Locked, Out, Unique};

/// The key of a table.
pub(crate) trait Key: Ord + Clone + Send + Sync + 'static {}

impl<K: Ord + Clone + Send + Sync + 'static> Key for K {}

/// Gives a column the value that a change has for it, if it has one.
pub(crate) fn set<T>(column: &mut T, value: Option<impl Into<T>>) {
    if let Some(value) = value {
        *column = value.into();
    }
}

impl Session {
    /// The version of a row that a statement sees now.
    pub(crate) fn version<K: Key, V: InTable<K>>(&self, key: &K) -> Option<Arc<V>> {
        self.look(|tables, eye| V::of(tables).arc(eye, key))
    }

    /// What `pick` takes of each row, in the order of the keys.
    pub(crate) async fn select<K: Key, V: InTable<K>, T>(
        &mut self,
        what: &'static str,
        pick: impl Fn(&V) -> Option<T>,
    ) -> Out<Vec<T>> {
        self.statement(what).await?;
        Ok(self.look(|tables, eye| V::of(tables).values(eye).filter_map(pick).collect()))
    }

    /// The rows of these keys that the statement sees, locked one after the other, each as it is
    /// under its lock. Without a mode they are only read.
    pub(crate) async fn select_for<K: Key, V: Locked<K>>(
        &mut self,
        mut keys: Vec<K>,
        mode: Option<LockMode>,
    ) -> Out<Vec<V>> {
        let seen = self.seen();
        keys.retain(|key| self.version::<K, V>(key).is_some());
        let mut rows = Vec::with_capacity(keys.len());
        for key in keys {
            if let Some(mode) = mode {
                self.lock_found(V::lock(&key), mode, seen).await?;
            }
            rows.extend(self.version::<K, V>(&key).map(Arc::unwrap_or_clone));
        }
        Ok(rows)
    }

    /// [`Self::select_for`] as a statement.
    pub(crate) async fn locked<K: Key, V: Locked<K>>(
        &mut self,
        what: &'static str,
        keys: &BTreeSet<K>,
        mode: Option<LockMode>,
    ) -> Out<Vec<V>> {
        self.statement(what).await?;
        let keys = keys.iter().cloned().collect();
        self.select_for(keys, mode).await
    }

    /// Writes a version and asks no constraint.
    pub(crate) fn put<K: Key, V: InTable<K>>(&mut self, key: K, row: V) -> Out<()> {
        self.write(|db, me, _| db.put(me, V::of_mut, key, row))
    }

    /// Waits for whoever may yet take or free a key, then refuses it or lets it pass.
    pub(crate) async fn free<K: Key, V: InTable<K>>(
        &mut self,
        key: &K,
        index: &'static str,
    ) -> Out<()> {
        self.unique(index, |tables, me| V::of(tables).key_taken(me, key))
            .await
    }

    /// Writes a row of a table that has one unique index and nothing else.
    pub(crate) async fn put_free<K: Key, V: InTable<K>>(
        &mut self,
        key: K,
        row: V,
        index: &'static str,
    ) -> Out<()> {
        self.free::<K, V>(&key, index).await?;
        self.put(key, row)
    }

    /// Whether an INSERT … ON CONFLICT meets a row, once whoever writes one has ended.
    pub(crate) async fn meets(&mut self, taken: impl Fn(&Tables, TxId) -> Taken) -> Out<bool> {
        loop {
            match self.write(|db, me, _| taken(&db.tables, me))? {
                Taken::Free => return Ok(false),
                Taken::Taken => return Ok(true),
                Taken::Awaits(other) => self.lock(Lockable::End(other), LockMode::Share).await?,
            }
        }
    }

    /// The next value of an identity column.
    pub(crate) fn next_number(&mut self) -> Out<i64> {
        self.write(|db, _, _| db.tables.next_number())
    }

    /// An INSERT.
    pub(crate) async fn add<K: Key, V: Kept<K>>(
        &mut self,
        what: &'static str,
        key: K,
        row: V,
    ) -> Out<()> {
        self.statement(what).await?;
        self.add_row(key, row).await
    }

    /// Checks, the primary key, the further indexes, foreign keys.
    pub(crate) async fn add_row<K: Key, V: Kept<K>>(&mut self, key: K, row: V) -> Out<()> {
        self.passes(&row)?;
        self.free::<K, V>(&key, V::PRIMARY).await?;
        self.keep(key, None, row).await
    }

    /// The first check that a row fails and no test has dropped refuses it.
    pub(crate) fn passes<K, V: Kept<K>>(&mut self, row: &V) -> Out<()> {
        row.broken()
            .into_iter()
            .try_for_each(|name| self.check(name, false))
    }

    /// Writes a version. It enters one unique index after the other, and waits at each for whoever
    /// may yet take or free its value; others meet it in those that it has entered. Then its
    /// foreign keys are followed. What is as it was in `old` is not asked again.
    pub(crate) async fn keep<K: Key, V: Kept<K>>(
        &mut self,
        key: K,
        old: Option<&V>,
        new: V,
    ) -> Out<()> {
        let mut parents = new.parents(&key);
        if let Some(before) = old.map(|old| old.parents(&key)) {
            parents.retain(|parent| !before.contains(parent));
        }
        let enters = |index: &Unique<V>| {
            (index.same)(&new, &new) && !old.is_some_and(|old| (index.same)(old, &new))
        };
        if V::UNIQUE.iter().any(enters) {
            self.write(|db, me, _| db.put_entering(me, V::of_mut, key.clone(), new.clone(), 1))?;
            for (place, index) in (1..).zip(V::UNIQUE) {
                if enters(index) {
                    let same = |other: &V| (index.same)(other, &new);
                    let taken =
                        |tables: &Tables, me| V::of(tables).taken(me, Some(&key), place, same);
                    self.unique(index.name, taken).await?;
                }
                self.write(|db, _, _| V::of_mut(&mut db.tables).enter(&key))?;
            }
        } else {
            self.put(key, new)?;
        }
        for (name, parent) in parents {
            self.follow(name, parent).await?;
        }
        Ok(())
    }

    /// An UPDATE by key of a row that `fits` at `clock_timestamp()`.
    pub(crate) async fn update_if<K: Key, V: Locked<K>>(
        &mut self,
        what: &'static str,
        key: K,
        fits: impl Fn(&V, DbTime) -> bool,
        change: impl Fn(&mut V),
    ) -> Out<Written> {
        self.statement(what).await?;
        Ok(written(self.change_row(key, fits, change).await?.is_some()))
    }

    /// An UPDATE by key that must find its row; gives the row as it is then.
    pub(crate) async fn update<K: Key, V: Locked<K>>(
        &mut self,
        what: &'static str,
        key: K,
        change: impl Fn(&mut V),
    ) -> Out<V> {
        self.statement(what).await?;
        let row = self.change_row(key, |_, _| true, change).await?;
        row.ok_or(StoreError::Fault)
    }

    /// A row that does not fit as the statement sees it is passed over without a wait. One that
    /// does is changed and checked, then locked. It is looked at, changed and checked again only
    /// where somebody else has changed it meanwhile: not after a rollback, nor after a lock alone,
    /// whatever the clock says by then.
    pub(crate) async fn change_row<K: Key, V: Locked<K>>(
        &mut self,
        key: K,
        fits: impl Fn(&V, DbTime) -> bool,
        change: impl Fn(&mut V),
    ) -> Out<Option<V>> {
        let seen = self.version::<K, V>(&key);
        let Some(seen) = seen.filter(|row| fits(row, Session::now(self))) else {
            return Ok(None);
        };
        let mut next = V::clone(&seen);
        change(&mut next);
        self.passes(&next)?;
        self.number()?;
        let (relation, bits) = V::lock(&key);
        self.lock_row(relation, bits, LockMode::NoKeyUpdate).await?;
        let latest = self.version::<K, V>(&key);
        let latest = latest.filter(|row| Arc::ptr_eq(row, &seen) || fits(row, Session::now(self)));
        let Some(latest) = latest else {
            return Ok(None);
        };
        if !Arc::ptr_eq(&latest, &seen) {
            next = V::clone(&latest);
            change(&mut next);
            self.passes(&next)?;
        }
        self.write(|db, me, _| db.locks.writes(me, (relation, bits)))?;
        self.keep(key, Some(&*latest), next.clone()).await?;
        Ok(Some(next))
    }
}

//! What can be done with a record. Its feature's file lists which verbs it has.

use std::collections::BTreeSet;
use std::future::Future;

use crate::ports::store::{Guard, LockMode, Page, Paged, StoreError, Written};

/// What a call of the store comes to.
pub trait Reply<T>: Future<Output = Result<T, StoreError>> + Send {}

impl<T, F: Future<Output = Result<T, StoreError>> + Send> Reply<T> for F {}

pub trait Read<K, R> {
    /// The record of a key.
    fn read(&mut self, key: K) -> impl Reply<Option<R>>;
}

pub trait Find<F, R> {
    /// Every record that a filter admits: by identifier, unless the filter names another order.
    fn find(&mut self, filter: &F) -> impl Reply<Vec<R>>;
}

pub trait List<F, K, R> {
    /// One page of the records that a filter admits.
    fn list(&mut self, filter: &F, page: &Page<K>) -> impl Reply<Paged<R>>;
}

pub trait Lock<K, R> {
    /// The rows of these keys that exist, locked in the order of the keys, as they are once the
    /// lock is held. The engine asks through the levels of [`crate::tx`].
    fn lock_rows(&mut self, keys: &BTreeSet<K>, mode: Option<LockMode>) -> impl Reply<Vec<R>>;
}

pub trait Insert<R> {
    /// Writes a new record, and what its type says follows from it.
    fn insert(&mut self, record: &R) -> impl Reply<()>;
}

pub trait InsertWith<R, W> {
    /// [`Insert::insert`] for a record that lacks one value, mostly the time after the last lock.
    fn insert_with(&mut self, record: &R, with: &W) -> impl Reply<()>;
}

pub trait Save<K, C> {
    /// Changes a row if it is as `guard` says.
    fn save(&mut self, key: K, guard: &Guard, change: C) -> impl Reply<Written>;
}

pub trait Set<K, V> {
    /// Gives a row a value that depends on nothing but the locks which the transaction holds.
    fn set(&mut self, key: K, value: V) -> impl Reply<()>;
}

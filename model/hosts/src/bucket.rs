//! A versioned bucket, as it is at one moment.

use std::collections::BTreeMap;
use std::ops::Bound;

use bronzeward_apps::ports::{Condition, Etag, Named, Page, Versioned};
use bronzeward_custody::Version;

use crate::writes::Content;

#[derive(Clone, Debug)]
pub struct Stored {
    /// Unique in its world, and greater for a later one.
    pub number: u64,
    /// `None` for a deletion marker.
    pub content: Option<Content>,
    pub bytes: u64,
    /// For the judges: the actor that sent it, and whether it landed within the horizon.
    pub by: usize,
    pub timely: bool,
}

impl Stored {
    pub fn version(&self) -> Version {
        Version(self.number.to_string())
    }

    pub fn etag(&self) -> Etag {
        Etag(self.number.to_string())
    }

    fn is(&self, version: &Version) -> bool {
        version.0.parse() == Ok(self.number)
    }
}

/// Each key has its versions, oldest first, and at least one.
#[derive(Clone, Default)]
pub struct Bucket(BTreeMap<String, Vec<Stored>>);

impl Bucket {
    pub fn current(&self, key: &str) -> Option<&Stored> {
        let newest = self.0.get(key)?.last();
        newest.filter(|stored| stored.content.is_some())
    }

    pub fn find(&self, key: &str, version: Option<&Version>) -> Option<&Stored> {
        match version {
            Some(version) => self.0.get(key)?.iter().find(|stored| stored.is(version)),
            None => self.current(key),
        }
    }

    pub fn meets(&self, key: &str, condition: &Condition) -> bool {
        match condition {
            Condition::None => true,
            Condition::Absent => self.current(key).is_none(),
            Condition::Matches(etag) => self.current(key).is_some_and(|now| now.etag() == *etag),
        }
    }

    pub fn add(&mut self, key: &str, stored: Stored) {
        self.0.entry(key.to_owned()).or_default().push(stored);
    }

    pub fn remove(&mut self, key: &str, version: &Version) -> Option<Stored> {
        let versions = self.0.get_mut(key)?;
        let removed = versions.remove(versions.iter().position(|stored| stored.is(version))?);
        if versions.is_empty() {
            self.0.remove(key);
        }
        Some(removed)
    }

    pub fn below<'a>(&'a self, prefix: &'a str) -> impl Iterator<Item = (&'a str, &'a [Stored])> {
        let from = (Bound::Included(prefix), Bound::Unbounded);
        let keys = self.0.range::<str, _>(from);
        keys.take_while(move |(key, _)| key.starts_with(prefix))
            .map(|(key, versions)| (key.as_str(), versions.as_slice()))
    }

    /// What the newest version of each key holds.
    pub fn contents<'a>(&'a self, prefix: &'a str) -> impl Iterator<Item = (&'a str, &'a Content)> {
        self.below(prefix)
            .filter_map(|(key, versions)| Some((key, versions.last()?.content.as_ref()?)))
    }

    pub fn list(&self, prefix: &str, after: Option<&str>, most: usize) -> Page<Named> {
        let later = self.below(prefix).filter(|(key, _)| Some(*key) > after);
        let named = later.filter_map(|(key, versions)| {
            let newest = versions.last().filter(|newest| newest.content.is_some())?;
            Some(Named {
                key: key.to_owned(),
                etag: newest.etag(),
            })
        });
        page(named, most, |last| last.key.clone())
    }

    /// Within a key, the newest first.
    pub fn versions(&self, prefix: &str, after: Option<&str>, most: usize) -> Page<Versioned> {
        let after = after.and_then(|after| after.split_once(' '));
        let after = after.and_then(|(number, key)| Some((key, number.parse::<u64>().ok()?)));
        let all = self.below(prefix).flat_map(|(key, versions)| {
            let later = move |(_, stored): &(usize, &Stored)| {
                after.is_none_or(|(last, number)| {
                    key > last || key == last && stored.number < number
                })
            };
            let versions = versions.iter().rev().enumerate().filter(later);
            versions.map(|(place, stored)| Versioned {
                key: key.to_owned(),
                version: stored.version(),
                latest: place == 0,
                marker: stored.content.is_none(),
                bytes: stored.bytes,
            })
        });
        page(all, most, |last| format!("{} {}", last.version.0, last.key))
    }

    /// Also those that hold nothing but old versions and markers.
    pub fn folders(&self, prefix: &str, after: Option<&str>, most: usize) -> Page<String> {
        let folder = |key: &str| Some(prefix.len() + key[prefix.len()..].find('/')?);
        let mut folders: Vec<&str> = (self.below(prefix))
            .filter_map(|(key, _)| Some(&key[..=folder(key)?]))
            .collect();
        folders.dedup();
        let later = folders.into_iter().filter(|folder| Some(*folder) > after);
        page(later.map(str::to_owned), most, String::clone)
    }
}

fn page<T>(mut all: impl Iterator<Item = T>, most: usize, mark: impl Fn(&T) -> String) -> Page<T> {
    let mut items: Vec<T> = all.by_ref().take(most).collect();
    let next = all.next().and(items.last()).map(mark);
    // The port promises no order.
    items.reverse();
    Page { items, next }
}

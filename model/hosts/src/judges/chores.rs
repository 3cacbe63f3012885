//! What lands where nobody reads, and what is copied and deleted there.

use bronzeward_custody::{Custody, Extent, Piece, Version, keys};
use bronzeward_words::apps::CustodyStep;

use super::copies::is_owed;
use super::{Landing, Sometimes, demand};
use crate::bucket::Stored;
use crate::world::{CONTROL, World, bucket_of};
use crate::writes::Content;

/// One listing may be older than the last landing, and the next is not.
const REPEATED_MOST: u32 = 3;

impl World {
    /// The extent of a chore, open or done, that holds the key.
    fn retired(&self, bucket: usize, key: &str) -> Option<&Extent> {
        let mut retired = self.apps[self.app_in(key)?].retired.iter();
        retired.find(|extent| {
            bucket_of(&extent.region) == Some(bucket) && key.starts_with(&extent.prefix)
        })
    }

    pub(super) fn judge_arrival(&mut self, landing: &Landing, app: usize) {
        let (key, custody) = (&landing.key, self.apps[app].custody());
        let Some((extent, custody)) = self.retired(landing.bucket, key).zip(custody) else {
            return;
        };
        let known = is_owed(custody, extent) || !landing.timely;
        let prefix = extent.prefix.clone();
        self.apps[app].repeated.remove(&prefix);
        demand!(
            self,
            NothingLeft,
            known,
            "{key} lands in time, and its chore is done"
        );
        if key.starts_with(keys::APPS) {
            self.saw(Sometimes::FileInDeadLineage);
        }
    }

    pub(super) fn judge_chore_done(&mut self, after: &Custody, extent: &Extent, what: CustodyStep) {
        if is_owed(after, extent) {
            let (app, prefix) = (self.app(after.app), &extent.prefix);
            let repeated = self.apps[app].repeated.entry(prefix.clone()).or_default();
            *repeated += 1;
            demand!(
                self,
                AppRests,
                *repeated <= REPEATED_MOST,
                "no chore empties {prefix}"
            );
            return;
        }
        let objects =
            bucket_of(&extent.region).map(|bucket| self.buckets[bucket].below(&extent.prefix));
        let left = (objects.into_iter().flatten())
            .find(|(_, versions)| versions.iter().any(|stored| stored.timely))
            .map(|(key, _)| key.to_owned());
        demand!(
            self,
            NothingLeft,
            left.is_none(),
            "{what} leaves {}",
            left.unwrap_or_default()
        );
    }

    /// Whether this is no parking: a pusher withdraws from its lane, or a tenure deletes a file of
    /// its lineage that another has replaced.
    pub fn is_housekeeping(
        &self,
        actor: usize,
        bucket: usize,
        key: &str,
        version: Option<&Version>,
    ) -> bool {
        let (Some(host), Some(_), false) = (self.host_of(actor), version, bucket == CONTROL) else {
            return false;
        };
        let objects = &self.buckets[bucket];
        let own = |stored: &&Stored| stored.by == actor || self.has_continued(host, key);
        let Some(stored) = objects.find(key, version).filter(own) else {
            return false;
        };
        if self.hosts[host].region != bucket {
            return true;
        }
        let end = key.match_indices('/').nth(2).map_or(0, |(end, _)| end + 1);
        let replaces = |(other, content): (&str, &Content)| match (&stored.content, content) {
            (Some(Content::Database(old)), Content::Database(new)) => {
                other != key && new.span.min <= old.span.min && old.span.max <= new.span.max
            }
            (Some(Content::Archive { .. }), Content::Archive { .. }) => other > key,
            _ => false,
        };
        key.starts_with(keys::APPS)
            && Piece::parse(&key[end..]).is_some()
            && objects.contents(&key[..end]).any(replaces)
    }

    /// Whether a tenure of the host has opened in the key's lineage after another.
    fn has_continued(&self, host: usize, key: &str) -> bool {
        let history = self.app_in(key).map(|app| &self.apps[app].history);
        (history.iter().flat_map(|history| history.windows(2))).any(|two| {
            let both = two[0].data.as_ref().zip(two[1].data.as_ref());
            both.is_some_and(|(before, data)| {
                (before.lineage == data.lineage && before.tenure < data.tenure)
                    && two[1].custodian == Some(self.hosts[host].id)
                    && key.starts_with(&data.extent(two[1].app).prefix)
            })
        })
    }

    pub fn judge_copy(&mut self, landing: &Landing, from: &str, version: u64) {
        let within = self.retired(landing.bucket, from).is_some();
        demand!(self, WithinExtent, within, "{from} is copied");
        if landing.key.starts_with("parked/") && landing.key.ends_with(&format!("{from}@{version}"))
        {
            self.judges.parked.insert(version);
        }
    }

    pub fn judge_deletion(&mut self, landing: &Landing, removed: &Stored, housekeeping: bool) {
        let key = &landing.key;
        if !housekeeping {
            let within = self.retired(landing.bucket, key).is_some();
            demand!(self, WithinExtent, within, "{key} is deleted");
            let kept = removed.content.is_none() || self.judges.parked.contains(&removed.number);
            demand!(
                self,
                ParkedWhole,
                kept,
                "{key} is deleted, and has no parked copy"
            );
        } else if key.starts_with(keys::APPS) {
            self.saw(Sometimes::SupersededFileDeleted);
        }
        if let Some(app) = self.app_in(key)
            && let Some(custody) = self.apps[app].custody().cloned()
        {
            self.judge_copies(app, false);
            self.judge_move_copies(app, &custody);
        }
    }
}

//! Whether a store does what custody rests on, tried on objects that are then deleted.

use std::time::Duration;

use bronzeward_apps::ports::{Condition, Etag, Fault, Runtime, Written};
use bronzeward_custody::{Moment, Version, keys};

use crate::SystemRuntime;
use crate::answer::Failure;
use crate::bucket::etag;
use crate::request::Bucket;

fn now() -> Moment {
    SystemRuntime.now()
}

fn fresh(below: &str) -> String {
    format!("{below}check-{:032x}", SystemRuntime.bits())
}

fn demand(holds: bool, lack: &'static str) -> Result<(), Failure> {
    holds.then_some(()).ok_or(Failure::Unfit(lack))
}

/// Adds to a failure what was being tried.
trait Trying<T> {
    fn trying(self, what: &'static str) -> Result<T, (&'static str, Failure)>;
}

impl<T> Trying<T> for Result<T, Failure> {
    fn trying(self, what: &'static str) -> Result<T, (&'static str, Failure)> {
        self.map_err(|failure| (what, failure))
    }
}

impl Bucket {
    /// Says the first thing that is lacking.
    pub async fn check(&self, below: &str) -> Result<(), Fault> {
        let key = fresh(below);
        let fault = |(what, failure)| self.fault(&format!("trying {what} below {below}"), failure);
        let first = self.put(&key, b"1".into(), &Condition::Absent, now()).await;
        let first = first.trying("a write").map_err(fault)?;
        let first = first.ok_or(Failure::Unfit("refuses If-None-Match for a new key"));
        let first = first.and_then(|answer| Ok((answer.version()?, etag(answer.header("etag"))?)));
        let tried = match first.trying("a write") {
            Ok((version, etag)) => self.try_all(&key, &version, etag).await,
            Err(lack) => Err(lack),
        };
        let cleared = self.clear(&key).await.trying("a deletion by version");
        tried.and(cleared).map_err(fault)
    }

    /// With the rights that a host has in another region.
    pub async fn check_lanes(&self) -> Result<(), Fault> {
        let key = fresh(keys::LANES);
        let fault = |failure| self.fault("trying a lane", failure);
        let pushed = self.put(&key, Vec::new(), &Condition::None, now()).await;
        let tried = match pushed.map_err(fault)?.map(|answer| answer.version()) {
            Some(Ok(version)) => self.try_copy_of_the_unread(&key, &version).await,
            Some(Err(failure)) => Err(failure),
            None => Ok(()),
        };
        let cleared = self.clear(&key).await;
        tried.and(cleared).map_err(fault)
    }

    /// A store that does not ask about the source of a copy keeps no region's data from another.
    async fn try_copy_of_the_unread(&self, key: &str, version: &Version) -> Result<(), Failure> {
        match self.read(key, Some(version)).await {
            Err(Failure::Unfit(_)) => {}
            other => return other.map(drop),
        }
        match self.copy(key, version, &format!("{key}@copy"), now()).await {
            Ok(()) => Err(Failure::Unfit(
                "lets a host copy what it may not read: each bucket needs the policy of the guide",
            )),
            Err(Failure::Unfit(_)) => Ok(()),
            Err(failure) => Err(failure),
        }
    }

    async fn try_all(
        &self,
        key: &str,
        first: &Version,
        etag: Etag,
    ) -> Result<(), (&'static str, Failure)> {
        let conditions = self.try_conditions(key, etag).await;
        let second = conditions.trying("conditional writes")?;
        self.try_expiry(key).await.trying("an expired address")?;
        self.try_copy(key, first).await.trying("a copy")?;
        self.try_versions(key, &second).await.trying("versions")
    }

    /// Leaves a second version.
    async fn try_conditions(&self, key: &str, first: Etag) -> Result<Version, Failure> {
        let again = self.write(key, b"x".into(), &Condition::Absent, now());
        demand(again.await? == Written::Refused, "ignores If-None-Match")?;
        let matches = Condition::Matches(first);
        let second = self.put(key, b"2".into(), &matches, now()).await?;
        let second = second.ok_or(Failure::Unfit("refuses an If-Match that holds"))?;
        let stale = self.write(key, b"x".into(), &matches, now());
        demand(stale.await? == Written::Refused, "ignores If-Match")?;
        second.version()
    }

    async fn try_expiry(&self, key: &str) -> Result<(), Failure> {
        let age = self.signed_for + Duration::from_secs(2);
        let then = Moment(self.time(key).await?.0 - (Moment(0) + age).0);
        match self.put(key, b"x".into(), &Condition::None, then).await {
            Ok(_) => Err(Failure::Unfit("accepts an address that has expired")),
            Err(Failure::Expired | Failure::Unfit(_)) => Ok(()),
            Err(failure) => Err(failure),
        }
    }

    async fn try_copy(&self, key: &str, first: &Version) -> Result<(), Failure> {
        let copy = format!("{key}@copy");
        self.copy(key, first, &copy, now()).await?;
        let copied = self.holds(&copy, None, b"1").await?;
        demand(copied, "copies another version than it is asked to")
    }

    async fn try_versions(&self, key: &str, second: &Version) -> Result<(), Failure> {
        let listed = self.versions(key, None).await?.items;
        let newest = listed.iter().find(|one| one.latest && one.key == key);
        let named = newest.is_some_and(|one| one.version == *second);
        demand(named, "does not list the newest version as such")?;
        let read = self.holds(key, Some(second), b"2").await?;
        demand(read, "does not read by version")?;
        self.delete(key, Some(second), now()).await?;
        let older = self.holds(key, None, b"1").await?;
        demand(older, "does not show the older version after a deletion")
    }

    async fn holds(
        &self,
        key: &str,
        version: Option<&Version>,
        bytes: &[u8],
    ) -> Result<bool, Failure> {
        let found = self.read(key, version).await?;
        Ok(found.is_some_and(|found| *found.bytes == *bytes))
    }

    /// Deletes every version of the keys that begin so.
    async fn clear(&self, key: &str) -> Result<(), Failure> {
        let whole = self.paged_by(1000);
        for one in whole.versions(key, None).await?.items {
            if one.key.starts_with(key) {
                self.delete(&one.key, Some(&one.version), now()).await?;
            }
        }
        let left = whole.versions(key, None).await?.items;
        demand(left.is_empty(), "keeps versions that were deleted")
    }
}

//! Listings, a page at a time.

use bronzeward_apps::ports::{Named, Page, Versioned};
use bronzeward_custody::{Moment, Version};
use instant_xml::FromXml;
use rusty_s3::actions::ListObjectsV2;

use crate::answer::{Failure, GARBLED};
use crate::bucket::etag;
use crate::request::{Bucket, Request};

const S3: &str = "http://s3.amazonaws.com/doc/2006-03-01/";

#[derive(FromXml)]
#[xml(rename = "ListVersionsResult", rename_all = "PascalCase", ns(S3))]
struct Versions {
    is_truncated: bool,
    next_key_marker: Option<String>,
    next_version_id_marker: Option<String>,
    versions: Vec<Stored>,
    markers: Vec<Marker>,
    folders: Vec<Folder>,
}

#[derive(FromXml)]
#[xml(rename = "CommonPrefixes", rename_all = "PascalCase", ns(S3))]
struct Folder {
    prefix: String,
}

#[derive(FromXml)]
#[xml(rename = "Version", rename_all = "PascalCase", ns(S3))]
struct Stored {
    key: String,
    version_id: String,
    is_latest: bool,
    size: u64,
}

#[derive(FromXml)]
#[xml(rename = "DeleteMarker", rename_all = "PascalCase", ns(S3))]
struct Marker {
    key: String,
    version_id: String,
    is_latest: bool,
}

/// A store that names the same page again would be asked for ever.
fn page<T>(items: Vec<T>, after: Option<&str>, next: Option<String>) -> Result<Page<T>, Failure> {
    if next.is_some() && next.as_deref() == after {
        return Err(GARBLED);
    }
    Ok(Page { items, next })
}

impl Bucket {
    pub fn paged_by(&self, page: u16) -> Self {
        let mut paged = self.clone();
        paged.page = page;
        paged
    }

    pub async fn list(&self, prefix: &str, after: Option<&str>) -> Result<Page<Named>, Failure> {
        let most = self.page.to_string();
        let request = Request::get("")
            .query("list-type", "2")
            .query("prefix", prefix)
            .query("max-keys", most.as_str())
            .query("continuation-token", after);
        let answer = self.ask(request).await?;
        let listed = ListObjectsV2::parse_response(answer.text()?).map_err(|_| GARBLED)?;
        let named = listed.contents.into_iter().map(|one| {
            let (key, etag) = (one.key, etag(one.etag.as_deref())?);
            Ok(Named { key, etag })
        });
        let items = named.collect::<Result<_, Failure>>()?;
        page(items, after, listed.next_continuation_token)
    }

    /// A page is named by a version and a key, with a space between them.
    async fn history(
        &self,
        prefix: &str,
        delimiter: Option<&str>,
        after: Option<&str>,
    ) -> Result<(Versions, Option<String>), Failure> {
        let most = self.page.to_string();
        let (version, key) = after.and_then(|after| after.split_once(' ')).unzip();
        let request = Request::get("")
            .query("versions", "")
            .query("prefix", prefix)
            .query("delimiter", delimiter)
            .query("max-keys", most.as_str())
            .query("key-marker", key)
            .query("version-id-marker", version.filter(|id| !id.is_empty()));
        let answer = self.ask(request).await?;
        let listed: Versions = instant_xml::from_str(answer.text()?).map_err(|_| GARBLED)?;
        let version = listed.next_version_id_marker.as_deref().unwrap_or_default();
        let next = match (listed.is_truncated, &listed.next_key_marker) {
            (false, _) => None,
            (true, None) => return Err(GARBLED),
            (true, Some(key)) => Some(format!("{version} {key}")),
        };
        Ok((listed, next))
    }

    /// By versions: a listing of objects passes over a folder in which all is behind markers.
    pub async fn folders(
        &self,
        prefix: &str,
        after: Option<&str>,
    ) -> Result<Page<String>, Failure> {
        let (listed, next) = self.history(prefix, Some("/"), after).await?;
        let (by_ones, mut items) = (self.paged_by(1), Vec::new());
        for Folder { prefix } in listed.folders {
            // SeaweedFS still names a folder whose last version was deleted.
            let within = by_ones.versions(&prefix, None).await?;
            if !within.items.is_empty() || within.next.is_some() {
                items.push(prefix);
            }
        }
        page(items, after, next)
    }

    pub async fn versions(
        &self,
        prefix: &str,
        after: Option<&str>,
    ) -> Result<Page<Versioned>, Failure> {
        let (listed, next) = self.history(prefix, None, after).await?;
        let stored = listed.versions.into_iter();
        let stored = stored.map(|one| (one.key, one.version_id, one.is_latest, Some(one.size)));
        let markers = listed.markers.into_iter();
        let markers = markers.map(|one| (one.key, one.version_id, one.is_latest, None));
        let versioned = |(key, id, latest, size): (_, _, _, Option<u64>)| Versioned {
            key,
            version: Version(id),
            latest,
            marker: size.is_none(),
            bytes: size.unwrap_or(0),
        };
        let mut items: Vec<_> = stored.chain(markers).map(versioned).collect();
        items.sort_by(|a, b| (&a.key, !a.latest).cmp(&(&b.key, !b.latest)));
        page(items, after, next)
    }

    /// By the `Date` of the cheapest listing.
    pub async fn time(&self, prefix: &str) -> Result<Moment, Failure> {
        let request = Request::get("")
            .query("list-type", "2")
            .query("prefix", prefix)
            .query("max-keys", "1");
        let answer = self.ask(request).await?;
        let date = answer.header("date").ok_or(GARBLED)?;
        let time = chrono::DateTime::parse_from_rfc2822(date).map_err(|_| GARBLED)?;
        Ok(Moment(time.timestamp_millis()))
    }
}

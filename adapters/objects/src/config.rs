//! A bucket as a configuration names it.

use std::net::IpAddr;
use std::path::PathBuf;

use reqwest::Url;
use rusty_s3::UrlStyle;
use serde::Deserialize;

/// Which key of a block is refused, and by which rule. Who reads the block knows its place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{key}: {rule}")]
pub struct Misconfigured {
    pub key: &'static str,
    pub rule: &'static str,
}

pub(crate) fn unless(
    holds: bool,
    key: &'static str,
    rule: &'static str,
) -> Result<(), Misconfigured> {
    holds.then_some(()).ok_or(Misconfigured { key, rule })
}

#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct BucketKeys {
    /// The store's address. The bucket's name is added to its path.
    pub endpoint: String,
    pub bucket: String,
    /// A file with the lines `aws_access_key_id = …` and `aws_secret_access_key = …`.
    pub credentials: PathBuf,
    /// The region that the store wants in a signature; `us-east-1` without.
    pub signing_region: Option<String>,
    /// The authorities of the store's certificate, in place of the public ones.
    pub ca_file: Option<PathBuf>,
    /// Allows `http` to another machine.
    #[serde(default)]
    pub plain_http: bool,
}

impl BucketKeys {
    /// The files that it names, each with its key.
    pub fn files(&mut self) -> impl Iterator<Item = (&'static str, &mut PathBuf)> {
        let authorities = self.ca_file.as_mut().map(|file| ("caFile", file));
        std::iter::once(("credentials", &mut self.credentials)).chain(authorities)
    }

    /// What can be said without opening a file.
    pub fn examine(&self) -> Result<(), Misconfigured> {
        self.address().map(drop)
    }

    pub(crate) fn address(&self) -> Result<rusty_s3::Bucket, Misconfigured> {
        let no_address = Misconfigured {
            key: "endpoint",
            rule: "is an http or https address without user, query or fragment",
        };
        let endpoint = Url::parse(&self.endpoint).map_err(|_| no_address)?;
        let bare = endpoint.username().is_empty()
            && endpoint.password().is_none()
            && endpoint.query().is_none()
            && endpoint.fragment().is_none();
        unless(bare, no_address.key, no_address.rule)?;
        let plain = endpoint.scheme() == "http";
        unless(
            !plain || self.plain_http || is_local(&endpoint),
            "endpoint",
            "is https, unless it is on this machine or plainHttp is true",
        )?;
        unless(
            !plain || self.ca_file.is_none(),
            "caFile",
            "goes with an https endpoint",
        )?;
        let named = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || ".-".contains(c);
        unless(
            (3..=63).contains(&self.bucket.len()) && self.bucket.chars().all(named),
            "bucket",
            "is 3 to 63 small letters, digits, dots and hyphens",
        )?;
        let region = self.signing_region.as_deref().unwrap_or("us-east-1");
        let spelled = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
        unless(
            !region.is_empty() && region.chars().all(spelled),
            "signingRegion",
            "is a word of letters, digits and hyphens",
        )?;
        let (name, region) = (self.bucket.clone(), region.to_owned());
        rusty_s3::Bucket::new(endpoint, UrlStyle::Path, name, region).map_err(|_| no_address)
    }
}

fn is_local(endpoint: &Url) -> bool {
    let host = endpoint.host_str().unwrap_or_default();
    let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
    host == "localhost" || address.is_ok_and(|address| address.is_loopback())
}

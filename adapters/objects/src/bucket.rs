//! Small objects: read, written, copied and deleted.

use bronzeward_apps::ports::{Condition, Etag, Found, Written};
use bronzeward_custody::{Moment, Version};
use reqwest::StatusCode;

use crate::answer::{self, Failure, GARBLED};
use crate::request::{Answer, Bucket, Request};

/// Without its quotation marks, which not every store has in a listing.
pub(crate) fn etag(text: Option<&str>) -> Result<Etag, Failure> {
    let bare = text.map(|text| text.trim_matches('"'));
    let bare = bare.filter(|bare| !bare.is_empty()).ok_or(GARBLED)?;
    Ok(Etag(bare.to_owned()))
}

impl Bucket {
    pub async fn read(
        &self,
        key: &str,
        version: Option<&Version>,
    ) -> Result<Option<Found>, Failure> {
        match self.ask(Request::get(key).version(version)).await {
            Ok(answer) => Ok(Some(Found {
                etag: etag(answer.header("etag"))?,
                bytes: answer.body.into(),
            })),
            Err(Failure::Absent) => Ok(None),
            Err(failure) => Err(failure),
        }
    }

    /// The store's answer, or none where the condition did not hold.
    pub async fn put(
        &self,
        key: &str,
        bytes: Vec<u8>,
        condition: &Condition,
        at: Moment,
    ) -> Result<Option<Answer>, Failure> {
        let quoted;
        let header = match condition {
            Condition::None => None,
            Condition::Absent => Some(("if-none-match", "*")),
            Condition::Matches(etag) => {
                quoted = format!("\"{}\"", etag.0);
                Some(("if-match", quoted.as_str()))
            }
        };
        let length = bytes.len() as u64;
        let request = Request::put(key, bytes.into(), length, at).header(header);
        match (self.ask(request).await, condition) {
            (Err(Failure::ConditionFailed), Condition::Absent | Condition::Matches(_))
            | (Err(Failure::Absent), Condition::Matches(_)) => Ok(None),
            (answer, _) => answer.map(Some),
        }
    }

    pub async fn write(
        &self,
        key: &str,
        bytes: Vec<u8>,
        condition: &Condition,
        at: Moment,
    ) -> Result<Written, Failure> {
        match self.put(key, bytes, condition, at).await? {
            Some(answer) => etag(answer.header("etag")).map(Written::Stored),
            None => Ok(Written::Refused),
        }
    }

    pub async fn copy(
        &self,
        key: &str,
        version: &Version,
        to: &str,
        at: Moment,
    ) -> Result<(), Failure> {
        let mut from = self.address.object_url(key);
        from.query_pairs_mut().append_pair("versionId", &version.0);
        let within = self.address.base_url().path();
        let source = format!(
            "/{}/{}?{}",
            self.address.name(),
            from.path().strip_prefix(within).ok_or(Failure::Absent)?,
            from.query().unwrap_or_default()
        );
        let request = Request::put(to, Vec::new().into(), 0, at);
        let request = request.header(Some(("x-amz-copy-source", &source)));
        let answer = self.ask(request).await?;
        if answer.text()?.contains("</CopyObjectResult>") {
            return Ok(());
        }
        Err(answer::classify(StatusCode::OK, &answer.body))
    }

    pub async fn delete(
        &self,
        key: &str,
        version: Option<&Version>,
        at: Moment,
    ) -> Result<(), Failure> {
        match self.ask(Request::delete(key, at).version(version)).await {
            Ok(_) | Err(Failure::Absent) => Ok(()),
            Err(failure) => Err(failure),
        }
    }
}

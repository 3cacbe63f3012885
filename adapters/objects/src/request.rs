//! One request: signed as of a moment, and sent once.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use bronzeward_apps::ports::{Fault, Runtime};
use bronzeward_custody::{Moment, Timing, Version};
use bronzeward_files::Modes;
use reqwest::header::{CONTENT_LENGTH, HeaderMap};
use reqwest::{Body, Certificate, Client, Response, redirect, retry};
use rusty_s3::Method;

use crate::answer::{self, Failure, GARBLED, SILENT};
use crate::config::{BucketKeys, Misconfigured};
use crate::{SystemRuntime, credentials};

/// Below what stores and their balancers leave a connection open for.
const IDLE: Duration = Duration::from_secs(10);
const CONNECT: Duration = Duration::from_secs(10);

/// Far above a custody or a page of a listing.
const ANSWER_MOST: usize = 64 << 20;

#[derive(Clone)]
pub(crate) struct Bucket {
    pub address: rusty_s3::Bucket,
    pub signed_for: Duration,
    pub request_most: Duration,
    /// How many names a page of a listing has at most.
    pub page: u16,
    client: Client,
    /// Read for each request, so that a new key needs no restart.
    credentials: PathBuf,
    modes: Modes,
}

pub(crate) struct Request<'a> {
    method: Method,
    /// Empty for the bucket itself.
    key: &'a str,
    at: Moment,
    query: Vec<(&'a str, &'a str)>,
    header: Option<(&'a str, &'a str)>,
    body: Option<(Body, u64)>,
}

pub(crate) struct Answer {
    pub headers: HeaderMap,
    pub body: Vec<u8>,
}

impl<'a> Request<'a> {
    fn new(method: Method, key: &'a str, at: Moment) -> Self {
        Self {
            method,
            key,
            at,
            query: Vec::new(),
            header: None,
            body: None,
        }
    }

    pub fn get(key: &'a str) -> Self {
        Self::new(Method::Get, key, SystemRuntime.now())
    }

    pub fn put(key: &'a str, body: Body, length: u64, at: Moment) -> Self {
        Self {
            body: Some((body, length)),
            ..Self::new(Method::Put, key, at)
        }
    }

    pub fn delete(key: &'a str, at: Moment) -> Self {
        Self::new(Method::Delete, key, at)
    }

    pub fn query(mut self, name: &'a str, value: impl Into<Option<&'a str>>) -> Self {
        self.query.extend(value.into().map(|value| (name, value)));
        self
    }

    pub fn version(self, version: Option<&'a Version>) -> Self {
        self.query("versionId", version.map(|version| version.0.as_str()))
    }

    /// Its name in small letters.
    pub fn header(self, header: Option<(&'a str, &'a str)>) -> Self {
        Self { header, ..self }
    }
}

impl Answer {
    pub async fn of(mut response: Response) -> Result<Self, Failure> {
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await? {
            if body.len() + chunk.len() > ANSWER_MOST {
                return Err(Failure::Unfit("gave an answer of more than 64 MiB"));
            }
            body.extend_from_slice(&chunk);
        }
        let headers = std::mem::take(response.headers_mut());
        Ok(Self { headers, body })
    }

    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    pub fn text(&self) -> Result<&str, Failure> {
        str::from_utf8(&self.body).map_err(|_| GARBLED)
    }

    /// The version that a write made.
    pub fn version(&self) -> Result<Version, Failure> {
        match self.header("x-amz-version-id") {
            None | Some("" | "null") => Err(Failure::Unfit("does not have versioning on")),
            Some(version) => Ok(Version(version.to_owned())),
        }
    }
}

impl Bucket {
    pub fn open(keys: &BucketKeys, timing: &Timing, modes: Modes) -> Result<Self, Misconfigured> {
        let address = keys.address()?;
        let key = "credentials";
        credentials::read(&keys.credentials, modes).map_err(|rule| Misconfigured { key, rule })?;
        let client = client(keys.ca_file.as_deref()).ok_or(Misconfigured {
            key: "caFile",
            rule: "can be read and holds certificates in PEM form",
        })?;
        Ok(Self {
            address,
            signed_for: timing.signed_for,
            request_most: timing.request_most,
            page: 1000,
            client,
            credentials: keys.credentials.clone(),
            modes,
        })
    }

    /// Sends it and reads its answer, both within `request_most`.
    pub async fn ask(&self, request: Request<'_>) -> Result<Answer, Failure> {
        self.in_time(async { Answer::of(self.send(request).await?).await })
            .await
    }

    pub async fn in_time<T>(
        &self,
        work: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        let ended = tokio::time::timeout(self.request_most, work).await;
        ended.unwrap_or(Err(SILENT))
    }

    /// The head of a success. It waits without a limit.
    pub async fn send(&self, request: Request<'_>) -> Result<Response, Failure> {
        let address = self.sign(&request)?;
        let mut sending = match request.method {
            Method::Put => self.client.put(address),
            Method::Delete => self.client.delete(address),
            _ => self.client.get(address),
        };
        if let Some((name, value)) = request.header {
            sending = sending.header(name, value);
        }
        if let Some((body, length)) = request.body {
            sending = sending.header(CONTENT_LENGTH, length).body(body);
        }
        let response = sending.send().await?;
        let status = response.status();
        if status.is_success() {
            return Ok(response);
        }
        Err(answer::classify(status, &Answer::of(response).await?.body))
    }

    /// Time and length are both cut to whole seconds: an address never outlasts `signed_for`.
    fn sign(&self, request: &Request<'_>) -> Result<reqwest::Url, Failure> {
        // An address is written without them, and would then be that of another key.
        if request
            .key
            .split('/')
            .any(|part| matches!(part, "." | ".."))
        {
            return Err(Failure::Unfit("is not asked for a key with . or .. in it"));
        }
        let credentials =
            credentials::read(&self.credentials, self.modes).map_err(Failure::Credentials)?;
        let at = SystemTime::UNIX_EPOCH + request.at.since(Moment(0));
        let at = at.try_into().map_err(|_| Failure::Expired)?;
        let mut query = request.query.clone();
        query.sort_unstable();
        Ok(rusty_s3::signing::sign(
            &at,
            request.method,
            self.address.object_url(request.key),
            credentials.key(),
            credentials.secret(),
            credentials.token(),
            self.address.region(),
            self.signed_for.as_secs(),
            query.into_iter(),
            request.header.into_iter(),
        ))
    }

    /// In the port's words. `key` is the key or prefix that was asked about.
    pub fn fault(&self, key: &str, failure: Failure) -> Fault {
        let bucket = self.address.name();
        let say = |what: &str| format!("the bucket {bucket} {what} ({key})");
        match failure {
            Failure::Absent => Fault::Unfit(say("has no such object")),
            Failure::ConditionFailed => Fault::Unfit(say("names a condition that was not sent")),
            Failure::Expired => Fault::Away(say("found the request expired")),
            Failure::Away(what) => Fault::Away(say(what)),
            Failure::Unfit(what) => Fault::Unfit(say(what)),
            Failure::Credentials(rule) => Fault::Unfit(format!(
                "the credentials of the bucket {bucket} must be in a file that {rule}"
            )),
        }
    }
}

fn client(authorities: Option<&Path>) -> Option<Client> {
    // The HTTP library has no cryptography of its own and takes the process's.
    let _already_named = rustls::crypto::ring::default_provider().install_default();
    let mut builder = Client::builder()
        .no_proxy()
        .redirect(redirect::Policy::none())
        .retry(retry::never())
        .http1_only()
        .pool_idle_timeout(IDLE)
        .connect_timeout(CONNECT);
    if let Some(file) = authorities {
        let own = Certificate::from_pem_bundle(&std::fs::read(file).ok()?).ok();
        builder = builder.tls_built_in_root_certs(false);
        for authority in own.filter(|own| !own.is_empty())? {
            builder = builder.add_root_certificate(authority);
        }
    }
    builder.build().ok()
}

//! Reads, lists and writes, with their keys and repetitions.

use std::ops::Deref;
use std::time::{Duration, Instant};

use bronzeward_client::api::bodies::app::{AppEntry, AppTimelinePage};
use bronzeward_client::api::bodies::common::Page;
use bronzeward_client::api::bodies::dependency::{Dependency, DependencyPage};
use bronzeward_client::api::bodies::timeline::{TimelineEntry, TimelinePage};
use bronzeward_client::api::routes::{Endpoint, ReadServer};
use bronzeward_client::{Answer, Client, ClientError, IdempotencyKey, Write};
use reqwest::Method;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::Session;
use crate::failure::{Done, Exit, Failure};
use crate::home::digest;

/// Milliseconds before each repetition. A read is repeated once.
const PAUSES: [u64; 5] = [250, 1_000, 3_000, 9_000, 20_000];
const LONGEST_PAGE: usize = 500;

/// How often a request without an answer is sent.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Asking {
    Read,
    Write,
    Once,
}

/// A body as this program understands it, and as it came.
#[derive(Clone)]
pub struct Got<T> {
    pub body: T,
    pub raw: Value,
    pub etag: Option<String>,
}

impl<T> Deref for Got<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.body
    }
}

impl<T: DeserializeOwned> Got<T> {
    pub fn of(raw: Value, etag: Option<String>) -> Done<Self> {
        let body = T::deserialize(&raw).map_err(|_| {
            Failure::new(
                "The server's answer has a form that this version of bronzectl does not know.",
            )
            .next("Use the bronzectl of the server's version.\nbronzectl server")
        })?;
        Ok(Self { body, raw, etag })
    }
}

pub trait Paged {
    type Item: DeserializeOwned;
}

impl<T: DeserializeOwned> Paged for Page<T> {
    type Item = T;
}

impl Paged for TimelinePage {
    type Item = TimelineEntry;
}

impl Paged for AppTimelinePage {
    type Item = AppEntry;
}

impl Paged for DependencyPage {
    type Item = Dependency;
}

type Items<E> = Vec<Got<<<E as Endpoint>::Answer as Paged>::Item>>;

impl Session {
    pub fn read<E: Endpoint>(&self, route: E) -> Done<Got<E::Answer>> {
        const { assert!(!E::ROUTE.mutates(), "a write has a key") };
        let answer = self.get(&route.path())?;
        Got::of(answer.body, answer.etag)
    }

    /// All pages. A filter with an empty value is left out.
    pub fn list<E: Endpoint<Answer: Paged>>(
        &self,
        route: E,
        filters: &[(&str, &str)],
    ) -> Done<Items<E>> {
        self.first(None, route, filters)
    }

    /// The first items of a list.
    pub fn first<E: Endpoint<Answer: Paged>>(
        &self,
        limit: Option<usize>,
        route: E,
        filters: &[(&str, &str)],
    ) -> Done<Items<E>> {
        let items = self.pages(&route.path(), filters, limit.unwrap_or(usize::MAX))?;
        items.into_iter().map(|raw| Got::of(raw, None)).collect()
    }

    pub fn write<E: Endpoint>(&self, route: E, body: &E::Request) -> Done<Got<E::Answer>> {
        self.write_at(None, route, body)
    }

    pub fn write_at<E: Endpoint>(
        &self,
        etag: Option<&str>,
        route: E,
        body: &E::Request,
    ) -> Done<Got<E::Answer>> {
        const { assert!(E::ROUTE.mutates(), "a read has no key") };
        let body = E::ROUTE.request.map(|_| json!(body));
        let answer = self.send(
            E::ROUTE.method.http(),
            &route.path(),
            etag,
            body.as_ref(),
            E::ROUTE.keyed_fingerprint,
        )?;
        Got::of(answer.body, answer.etag)
    }

    pub fn get(&self, path: &str) -> Done<Answer<Value>> {
        self.exchange(&Method::GET, path, None, None)
    }

    /// A write's key is made of the run's key and the request, not of its place in the run: a
    /// repeated command leaves out what is done. A body that may be `secret` is no part of it, since
    /// keys are stored.
    pub fn send(
        &self,
        method: Method,
        path: &str,
        etag: Option<&str>,
        body: Option<&Value>,
        secret: bool,
    ) -> Done<Answer<Value>> {
        let request = digest(
            &json!([
                self.key,
                method.as_str(),
                path,
                etag,
                body.filter(|_| !secret)
            ])
            .to_string(),
        );
        let number = *self
            .written
            .borrow_mut()
            .entry(request.clone())
            .and_modify(|count| *count += 1)
            .or_insert(1);
        let key = IdempotencyKey::parse(&format!("{request}-{number}"));
        let mut write = Write::new(key.map_err(|error| Failure::new(error.to_string()))?);
        if let Some(etag) = etag {
            write = write.if_match(etag);
        }
        if let Some(epoch) = self.epoch.borrow().as_ref() {
            write = write.expecting(epoch);
        }
        let answer = self.exchange(&method, path, Some(&write), body)?;
        if answer.replayed && self.options.key.is_some() && self.written.borrow().len() == 1 {
            self.out.note(
                "This key was used before: what was done then is reported, and not done again.",
            );
        }
        Ok(answer)
    }

    pub(super) fn pages(
        &self,
        path: &str,
        filters: &[(&str, &str)],
        limit: usize,
    ) -> Done<Vec<Value>> {
        let (mut items, mut cursor) = (Vec::new(), String::new());
        while items.len() < limit {
            let length = (limit - items.len()).min(LONGEST_PAGE).to_string();
            let paging = [("limit", length.as_str()), ("cursor", cursor.as_str())];
            let pairs = filters
                .iter()
                .chain(&paging)
                .filter(|(_, value)| !value.is_empty());
            let query = form_urlencoded::Serializer::new(String::new())
                .extend_pairs(pairs)
                .finish();
            let page =
                Got::<Page<Value>>::of(self.get(&format!("{path}?{query}"))?.body, None)?.body;
            items.extend(page.items);
            match page.next {
                Some(next) => cursor = next,
                None => break,
            }
        }
        Ok(items)
    }

    fn exchange(
        &self,
        method: &Method,
        path: &str,
        write: Option<&Write>,
        body: Option<&Value>,
    ) -> Done<Answer<Value>> {
        let asking = write.map_or(Asking::Read, |_| Asking::Write);
        self.repeated(asking, path, &|client| {
            self.runtime
                .block_on(client.ask(method.clone(), path, write, body))
        })
    }

    pub(super) fn repeated(
        &self,
        asking: Asking,
        path: &str,
        ask: &dyn Fn(&Client) -> Result<Answer<Value>, ClientError>,
    ) -> Done<Answer<Value>> {
        let until = Instant::now() + self.options.timeout.min(Duration::from_secs(60));
        let mut pauses = PAUSES
            .into_iter()
            .take(match asking {
                Asking::Once => 0,
                Asking::Read => 1,
                Asking::Write => PAUSES.len(),
            })
            .map(Duration::from_millis);
        loop {
            let failure = match ask(&self.client()?) {
                Ok(answer) => {
                    self.recovering.set(answer.recovery_mode);
                    if self.epoch.borrow().is_none() {
                        self.expect(answer.epoch.clone());
                    }
                    return Ok(answer);
                }
                Err(error) => Failure::from(error),
            };
            let unavailable = failure
                .problem
                .as_ref()
                .is_some_and(|problem| problem.status == 503);
            // Reads are refused only until recovery is entered.
            if asking == Asking::Read && failure.is("recovery-mode-active") {
                return Err(failure.next("A recovery-admin has to say what was restored.\nbronzectl recovery enter --help"));
            }
            if failure.exit != Exit::NoAnswer && !unavailable {
                return Err(self.with_version(failure, path));
            }
            let Some(pause) = pauses
                .next()
                .filter(|pause| Instant::now() + *pause < until)
            else {
                return Err(failure.exit(Exit::NoAnswer));
            };
            if asking == Asking::Write {
                self.out.note(format!("{} Asking again.", failure.why));
            }
            std::thread::sleep(pause);
        }
    }

    /// An older server refuses routes and members that it does not know as it refuses mistakes.
    fn with_version(&self, mut failure: Failure, path: &str) -> Failure {
        let unknown = ["not-implemented", "not-found", "invalid-request"]
            .iter()
            .any(|code| failure.is(code));
        if unknown
            && path != ReadServer::ROUTE.path
            && let Ok(server) = self.read(ReadServer)
            && (failure.is("not-implemented")
                || server.api_revision < bronzeward_client::api::API_REVISION)
        {
            failure.why += &format!(
                "\nThis server ({}) is older than bronzectl, and may not do this yet.",
                server.version
            );
        }
        failure
    }
}

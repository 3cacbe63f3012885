//! One authenticated and authorised request, as a handler sees it.

mod unkeyed;

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::{Mutex, PoisonError};

use axum::body::{Body, HttpBody as _};
use bronzeward_api::bodies::common::{Nothing, Page as WirePage};
use bronzeward_api::routes::{Endpoint, PathError, Route};
use bronzeward_api::{Checked, Json};
use bronzeward_core::principal::Actor;
use bronzeward_core::problem::Problem;
use bronzeward_core::request::Fingerprint;
use bronzeward_core::revision::Etag;
use bronzeward_engine::ports::Notifier;
use bronzeward_engine::ports::store::{Order, Page, Paged, Snapshot, Store, StoreError};
use bronzeward_engine::principal::authenticate::Authenticated;
use bronzeward_engine::request::fingerprints::Fingerprints;
use bronzeward_engine::request::{Admitted, Answer, EpochRead, Refused, Requests};
use bronzeward_engine::world::{RawSnapshot, World};
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_words::Role;
use bronzeward_words::id::{Id, Kind, RequestId, VerificationId};
use bronzeward_words::name::Malformed;
use http::header::CONTENT_TYPE;
use http::request::Parts;
use http::{HeaderMap, HeaderValue};

use crate::answer::EpochReads;
use crate::app::App;
use crate::fingerprint::FingerprintInput;
use crate::headers::{self, WriteHeaders};
use crate::query::{self, Query};
use crate::reply::{Answered, Reply, ok};
use crate::{body, cursor};

/// What computes a keyed route's fingerprint, and the text it computes it over.
type Keyed<'a, W> = (Fingerprints<'a, W>, [Plaintext; 1]);

/// A request whose credential and role were accepted.
pub struct Accepted<'a, W: World> {
    pub app: &'a App<W>,
    pub route: &'static Route,
    pub who: Authenticated,
    pub query: Query,
    /// The reading that an input says it is.
    pub verification: Option<VerificationId>,
    role: Option<Role>,
    params: BTreeMap<String, String>,
    headers: HeaderMap,
    /// Behind a lock only so that a reference to the call may cross an await.
    body: Mutex<Body>,
    request: RequestId,
    reads: EpochReads,
}

/// A request to the route `E`.
pub struct Call<'a, W: World, E> {
    /// The path's parameters.
    pub at: E,
    accepted: Accepted<'a, W>,
}

/// What calls of all routes can do.
impl<'a, W: World, E> Deref for Call<'a, W, E> {
    type Target = Accepted<'a, W>;

    fn deref(&self) -> &Accepted<'a, W> {
        &self.accepted
    }
}

/// A write that passed every check that needs no transaction.
pub struct Write<T> {
    pub admitted: Admitted,
    pub body: T,
    /// The one ETag an If-Match named; none matches nothing.
    pub if_match: Option<Etag>,
}

impl<'a, W: World> Accepted<'a, W> {
    pub(crate) fn new(
        app: &'a App<W>,
        route: &'static Route,
        params: BTreeMap<String, String>,
        who: Authenticated,
        role: Option<Role>,
        parts: Parts,
        body: Body,
    ) -> Result<Self, Problem> {
        let verification = headers::verification(route, &parts.headers)?;
        let query = query::read(route, parts.uri.query())?;
        Ok(Self {
            app,
            route,
            who,
            query,
            verification,
            role,
            params,
            request: parts
                .extensions
                .get()
                .copied()
                .unwrap_or_else(|| RequestId::from_bits(0)),
            reads: parts.extensions.get().cloned().unwrap_or_default(),
            headers: parts.headers,
            body: Mutex::new(body),
        })
    }

    pub fn request(&self) -> RequestId {
        self.request
    }

    pub fn requests(&self) -> Requests<'a, W> {
        Requests { db: &self.app.db }
    }

    /// A request header's text, by its lower-case name; empty where it is absent.
    pub fn header(&self, name: &str) -> &str {
        let value = self.headers.get(name);
        value.and_then(|value| value.to_str().ok()).unwrap_or("")
    }

    /// A snapshot for a read, and the installation state it shows, which the answer reports.
    pub async fn read(&self) -> Result<(RawSnapshot<W>, EpochRead), Refused> {
        use bronzeward_engine::ports::store::RequestReads;
        let mut snapshot = self.app.db.store().snapshot().await.map_err(unreadable)?;
        let read = EpochRead::from(&snapshot.installation().await.map_err(unreadable)?);
        self.reads.report(read);
        Ok((snapshot, read))
    }

    /// Who acts. A person's first request makes their row.
    pub async fn actor(&self) -> Result<Actor, Refused> {
        let access = self.app.access.now();
        let principal = self.app.authenticator(&access).principal(&self.who).await?;
        crate::log::acting(principal, self.role);
        let role = self.role;
        Ok(Actor {
            principal,
            role: role.ok_or_else(|| Problem::internal("An actor without a role."))?,
            kind: self.who.kind,
        })
    }

    fn take_body(&mut self) -> Body {
        let body = self.body.get_mut().unwrap_or_else(PoisonError::into_inner);
        std::mem::replace(body, Body::empty())
    }

    async fn admit<T>(
        &self,
        written: WriteHeaders,
        json: Option<&Json>,
        body: T,
    ) -> Result<Write<T>, Refused> {
        let params = self
            .params
            .iter()
            .map(|(name, value)| (name.as_str(), value.as_str()))
            .collect();
        let if_match = written.if_match.as_ref();
        let input = FingerprintInput::new(
            self.route,
            &params,
            if_match.map(|one| one.text.as_str()),
            json,
        )?;
        let (fingerprint, keyed) = self.fingerprint(input).await?;
        let actor = self.actor().await?;
        let recomputed = match keyed {
            None => None,
            Some((fingerprints, text)) => {
                fingerprints
                    .under_the_record(actor.principal, &written.key, &fingerprint, &text)
                    .await?
            }
        };
        Ok(Write {
            admitted: Admitted {
                actor,
                key: written.key,
                fingerprint,
                recomputed,
                expected_epoch: written.expected_epoch,
                request: self.request,
                method: self.route.method.as_str(),
                route: self.route.path,
            },
            body,
            if_match: written.if_match.and_then(|one| one.etag),
        })
    }

    /// The fingerprint; a keyed route's is the provider's HMAC, and what computed it is kept
    /// until the key's record has been looked for.
    async fn fingerprint(
        &self,
        input: FingerprintInput,
    ) -> Result<(Fingerprint, Option<Keyed<'_, W>>), Refused> {
        if let Some(fingerprint) = input.unkeyed() {
            return Ok((fingerprint, None));
        }
        let unavailable = || Problem::dependency_unavailable("The provider is not available.");
        let ingestion = self.app.ingestion.as_deref().ok_or_else(unavailable)?;
        let fingerprints = Fingerprints {
            db: &self.app.db,
            ingestion,
        };
        // Canonical JSON is UTF-8.
        let text = String::from_utf8(input.into_bytes()).map_err(|_| unavailable())?;
        let text = [Plaintext::new(text)];
        let fingerprint = fingerprints.compute(&text).await?;
        Ok((fingerprint, Some((fingerprints, text))))
    }

    /// The page a list asks for. `collection` names the list and its parent.
    pub fn page<K: Kind>(&self, scope: &cursor::Scope) -> Result<Page<Id<K>>, Refused> {
        let after = match &self.query.cursor {
            None => None,
            Some(text) => {
                let position = cursor::decode(&self.app.cursor_key, scope, text)?;
                Some(Id::parse(&position).map_err(|_| query::cursor_invalid())?)
            }
        };
        Ok(Page {
            after,
            limit: self.query.limit,
            order: self.order(),
        })
    }

    /// The order that the request asks for.
    pub fn order(&self) -> Order {
        match self.query.value("order") {
            Some("oldest") => Order::Oldest,
            Some("newest") => Order::Newest,
            _ => Order::Own,
        }
    }

    /// A filter that names a record.
    pub fn filter<K: Kind>(&self, name: &str) -> Result<Option<Id<K>>, Refused> {
        let value = self.query.value(name).map(Id::parse).transpose();
        value.map_err(|_| Problem::invalid_request("A filter is no identifier.").into())
    }

    /// The scope of this list's cursors: the route, its parent, its filters, its order and the
    /// epoch.
    pub fn scope(&self, read: EpochRead, order: Order) -> cursor::Scope {
        let parent: Vec<&str> = self.params.values().map(String::as_str).collect();
        let collection = format!("{} {}", self.route.path, parent.join("/"));
        // The direction is the scope's own. The oldest first is the direction of a list's own
        // order too, so there the word stands among the filters.
        let filters = self.query.filters().filter(|(name, _)| *name != "order");
        let oldest = (order == Order::Oldest).then_some(("order", "oldest"));
        let descending = order == Order::Newest;
        cursor::Scope::new(collection, filters.chain(oldest), descending, read.epoch)
    }

    /// The cursor of what follows a page.
    pub fn next<T>(
        &self,
        scope: &cursor::Scope,
        paged: &Paged<T>,
        position: impl Fn(&T) -> String,
    ) -> Option<String> {
        let last = paged.items.last().filter(|_| paged.more)?;
        Some(cursor::encode(&self.app.cursor_key, scope, position(last)))
    }
}

impl<'a, W: World, E: Endpoint> Call<'a, W, E> {
    /// A malformed identifier is as unknown as a missing one.
    pub(crate) fn new(accepted: Accepted<'a, W>) -> Result<Self, Problem> {
        let sent = |name: &str| accepted.params.get(name).map_or("", String::as_str);
        let at = E::parse(sent).map_err(|error| match error {
            PathError::Unknown => Problem::not_found("No such resource."),
            PathError::Name(refused) => malformed(refused),
        })?;
        Ok(Self { at, accepted })
    }

    /// Accepts a write: headers, body, fingerprint, principal, in this order.
    pub async fn write(&mut self) -> Result<Write<E::Request>, Refused>
    where
        E::Request: Checked,
    {
        let written = headers::write(self.route, &self.headers)?;
        let sent = self.accepted.take_body();
        let json = body::read(&self.headers, sent, self.route.body_bytes).await?;
        let typed = body::typed(&json)?;
        self.admit(written, Some(&json), typed).await
    }

    /// Accepts a write whose body has no member and may be left out.
    pub async fn write_nothing(&mut self) -> Result<Write<Nothing>, Refused>
    where
        E: Endpoint<Request = Nothing>,
    {
        let mut sent = self.accepted.take_body();
        if sent.is_end_stream() {
            let json = HeaderValue::from_static("application/json");
            self.accepted.headers.insert(CONTENT_TYPE, json);
            sent = Body::from("{}");
        }
        self.accepted.body = Mutex::new(sent);
        self.write().await
    }

    /// Accepts a write that takes no body.
    pub async fn write_bare(&mut self) -> Result<Write<()>, Refused>
    where
        E: Endpoint<Request = ()>,
    {
        let written = headers::write(self.route, &self.headers)?;
        body::none(self.accepted.take_body()).await?;
        self.admit(written, None, ()).await
    }

    /// What makes the answer of a write, while its transaction is open.
    pub fn reply(&self) -> Reply<E> {
        Reply::to(self.request)
    }

    /// Answers a write from what its transaction rendered, now or earlier, and wakes the worker
    /// that goes on from its act.
    pub fn answer(&self, answer: Answer) -> Answered<E> {
        if let Some(worker) = self.route.action.and_then(|action| action.wake) {
            self.app.notifier.wake(worker);
        }
        self.reads.report(answer.read);
        Answered::stored(answer)
    }

    /// A page's answer; `position` is an item's place in the order.
    pub fn paged<T, U>(
        &self,
        scope: &cursor::Scope,
        paged: Paged<T>,
        position: impl Fn(&T) -> String,
        wire: impl Fn(T) -> U,
    ) -> Answered<E>
    where
        E: Endpoint<Answer = WirePage<U>>,
    {
        let next = self.next(scope, &paged, position);
        ok(&WirePage {
            items: paged.items.into_iter().map(wire).collect(),
            next,
        })
    }
}

/// 503 for a read that failed.
pub fn unreadable(_: StoreError) -> Refused {
    Problem::dependency_unavailable("The database could not be read.").into()
}

/// A grammar that the body's own form did not refuse.
pub fn malformed(refused: Malformed) -> Problem {
    Problem::invalid_request("A member is malformed.")
        .naming("member", refused.member)
        .naming("rule", refused.rule)
}

/// 404 for a record that a path names.
pub fn missing() -> Refused {
    Problem::not_found("No such resource.").into()
}

/// Closes a snapshot and gives what was read of it.
pub async fn closing<S: Snapshot, T>(
    snapshot: S,
    read: Result<T, StoreError>,
) -> Result<T, Refused> {
    snapshot.close().await;
    read.map_err(unreadable)
}

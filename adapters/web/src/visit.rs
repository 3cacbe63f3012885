//! One request of a person who is signed in, and what the API answers to their token.

use std::str::FromStr;
use std::sync::Arc;

use axum::Extension;
use axum::extract::{FromRequestParts, Request, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, Uri};
use axum::middleware::Next;
use axum::response::{IntoResponse, Redirect, Response};
use bronzeward_client::api::bodies::common::Page;
use bronzeward_client::api::bodies::identity::Identity;
use bronzeward_client::api::bodies::observed::ViewPage;
use bronzeward_client::api::routes::{self, Endpoint};
use bronzeward_client::{Client, Direction, Paging, wording};
use bronzeward_words::Role;

use crate::failure::{Failure, Result};
use crate::sign_in::{self, Tokens};
use crate::submitted::Fields;
use crate::{Site, show};

/// Filters of a list, by name. An empty one filters nothing.
pub type Filters<'a> = &'a [(&'static str, &'a str)];

#[derive(Clone)]
pub struct Visit {
    pub site: Arc<Site>,
    pub api: Client,
    pub tokens: Tokens,
    /// None at a server that was started for recovery, which tells nothing before that is entered.
    pub identity: Option<Identity>,
    /// How far recovery has come, while it lasts.
    pub recovery: Option<String>,
    pub uri: Uri,
    pub query: Fields,
    /// The start of the idempotency keys in this page's forms.
    pub key: u128,
}

pub async fn admit(
    State(site): State<Arc<Site>>,
    mut request: Request,
    next: Next,
) -> Result<Response> {
    let reads = request.method().is_safe();
    let Some((tokens, cookie)) = sign_in::resume(&site, request.headers()).await? else {
        return stranger(&site, reads, request.uri(), request.headers());
    };
    let visit = match Visit::begin(site, tokens, request.uri().clone()).await {
        Ok(visit) => visit,
        Err(failure) => return Ok((cookie, failure).into_response()),
    };
    request.extensions_mut().insert(visit.clone());
    let only_page = match &visit.identity {
        None => Some("/recovery"),
        Some(identity) => identity.roles.is_empty().then_some("/me"),
    };
    let response = match only_page.filter(|only| reads && *only != visit.uri.path()) {
        Some(only) => Redirect::to(only).into_response(),
        None => next.run(request).await,
    };
    Ok((cookie, Extension(visit), response).into_response())
}

/// A link from elsewhere leads to the provider at once. Our own forms and script may not follow
/// there, so they get a page.
fn stranger(site: &Site, reads: bool, uri: &Uri, headers: &HeaderMap) -> Result<Response> {
    let header = |name| headers.get(name).and_then(|value| value.to_str().ok());
    let (origin, here) = (&site.settings.address, uri.to_string());
    if !reads {
        let from = header("referer").and_then(|from| from.strip_prefix(origin));
        return Err(Failure::signed_out(from.unwrap_or("/")));
    }
    if header("sec-fetch-site") == Some("same-origin") {
        return Err(Failure::signed_out(&here));
    }
    // With the origin, so that the cookie is set for the host that the provider returns to.
    let entrance = show::address(&format!("{origin}/sign-in"), &[("to", &here)]);
    Ok(Redirect::to(&entrance).into_response())
}

impl Visit {
    async fn begin(site: Arc<Site>, tokens: Tokens, uri: Uri) -> Result<Self> {
        let api = site.api.with_token(tokens.bearer());
        let (identity, recovery) = match api.send(routes::ReadIdentity, ()).await {
            Ok(answer) if answer.recovery_mode => (Some(answer.body), Some(progress(&api).await)),
            Ok(answer) => (Some(answer.body), None),
            Err(error) if error.code() == Some("recovery-mode-active") => {
                (None, Some("Recovery has not begun".to_owned()))
            }
            Err(error) => return Err(error.into()),
        };
        let mut key = [0; 16];
        getrandom::fill(&mut key).map_err(|_| Failure::internal())?;
        Ok(Self {
            site,
            api,
            tokens,
            identity,
            recovery,
            query: Fields::of_query(&uri),
            uri,
            key: u128::from_le_bytes(key),
        })
    }

    /// Whether the person has one of these roles. It chooses what is shown; the API decides.
    pub fn holds(&self, roles: &[Role]) -> bool {
        let has = |identity: &Identity| roles.iter().any(|role| identity.roles.contains(role));
        self.identity.as_ref().is_none_or(has)
    }

    pub fn is_in(&self, section: &str) -> bool {
        let here = match self.uri.path().split('/').nth(1) {
            Some("decisions" | "resources" | "collections") => Some("differences"),
            here => here,
        };
        here == section.strip_prefix('/')
    }

    /// The identifier that is this segment of the path, from 1.
    pub fn at<T: FromStr>(&self, segment: usize) -> Result<T> {
        let text = self.uri.path().split('/').nth(segment);
        text.and_then(|text| text.parse().ok())
            .ok_or_else(Failure::not_found)
    }

    pub async fn read<E: Endpoint>(&self, route: E) -> Result<E::Answer> {
        Ok(self.api.send(route, ()).await?.body)
    }

    /// For a record that may not be named.
    pub async fn read_any<E: Endpoint>(&self, route: Option<E>) -> Result<Option<E::Answer>> {
        match route {
            Some(route) => self.read(route).await.map(Some),
            None => Ok(None),
        }
    }

    /// One page of a list, newest first; `cursor` is empty for the first.
    pub async fn page<E: Endpoint>(
        &self,
        route: E,
        filters: Filters<'_>,
        cursor: &str,
        limit: u16,
    ) -> Result<E::Answer> {
        let mut paging = match cursor {
            "" => Paging::start(),
            cursor => Paging::from(cursor),
        };
        if E::ROUTE.parameters.iter().any(|one| one.name() == "order") {
            paging = paging.order(Direction::Newest);
        }
        for (name, value) in filters.iter().filter(|(_, value)| !value.is_empty()) {
            paging = paging.only(name, *value);
        }
        Ok(self.api.send(route, &paging.limit(limit)).await?.body)
    }

    pub async fn all<T, E>(&self, route: E, filters: Filters<'_>) -> Result<Vec<T>>
    where
        E: Endpoint<Answer = Page<T>> + Clone,
    {
        let (mut items, mut next) = (Vec::new(), Some(String::new()));
        while let Some(cursor) = next {
            let page = self.page(route.clone(), filters, &cursor, 500).await?;
            items.extend(page.items);
            next = page.next;
        }
        Ok(items)
    }

    /// The pages of a view as one, until they are `enough`. Every recorded input ends a view's
    /// pages, so it may be begun anew a few times.
    pub async fn view<T, E>(
        &self,
        route: E,
        filters: Filters<'_>,
        enough: impl Fn(&[T]) -> bool,
    ) -> Result<ViewPage<T>>
    where
        E: Endpoint<Answer = ViewPage<T>> + Clone,
    {
        let (mut items, mut after, mut begun) = (Vec::new(), String::new(), 1);
        loop {
            let mut page = match self.page(route.clone(), filters, &after, 100).await {
                Err(failure) if failure.is("cursor-invalid") && begun < 5 => {
                    (items, after, begun) = (Vec::new(), String::new(), begun + 1);
                    continue;
                }
                page => page?,
            };
            items.append(&mut page.items);
            match page.page.next.take().filter(|_| !enough(&items)) {
                Some(next) => after = next,
                None => return Ok(ViewPage { items, ..page }),
            }
        }
    }

    /// The address of the page that follows this one, under the same filters.
    pub fn older(&self, next: Option<String>) -> Option<String> {
        let next = next?;
        let kept = self.query.pairs().filter(|(name, _)| *name != "cursor");
        let pairs: Vec<_> = kept.chain([("cursor", next.as_str())]).collect();
        Some(show::address(self.uri.path(), &pairs))
    }
}

async fn progress(api: &Client) -> String {
    let Ok(answer) = api.send(routes::ReadRecovery, ()).await else {
        return "Recovery is under way".to_owned();
    };
    let machines = answer.body.machines;
    let left = machines.iter().filter(|one| one.lacks.is_some()).count();
    format!(
        "{left} of {} still to release",
        wording::count(machines.len(), "machine")
    )
}

impl<S: Sync> FromRequestParts<S> for Visit {
    type Rejection = Box<Failure>;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self> {
        parts.extensions.remove().ok_or_else(Failure::internal)
    }
}

//! The four views, by their routes and by GraphQL.

use axum::response::Response;
use bronzeward_api::bodies::observed::{
    GraphqlAnswer, GraphqlRequest, PageEnd, UnavailableView, ViewPage, ViewStatus,
};
use bronzeward_api::routes::{self, Endpoint, Route};
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_engine::observed::{Cursor, Filter, Items, Query, ViewError};
use bronzeward_engine::ports::store::Snapshot;
use bronzeward_engine::world::World;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::EpochId;
use bronzeward_words::observed::{Unavailable, View};
use http::StatusCode;
use serde_json::{Value, json};

use super::item;
use crate::call::{Accepted, Call};
use crate::cursor::{self, CursorKey, Scope};
use crate::graphql::{self, Planned};
use crate::handlers::served;
use crate::query;
use crate::reply::{Answered, Handled, ok};
use crate::sent::Sent;

served! {
    ListObservedCollections => collections,
    ListObservedResources => resources,
    ListObservedDifferences => differences,
    ListObservedDecisions => decisions,
    QueryObservedState => graphql,
}

async fn collections<W: World>(
    call: Call<'_, W, routes::ListObservedCollections>,
) -> Handled<routes::ListObservedCollections> {
    one(call, View::Collections).await
}

async fn resources<W: World>(
    call: Call<'_, W, routes::ListObservedResources>,
) -> Handled<routes::ListObservedResources> {
    one(call, View::Resources).await
}

async fn differences<W: World>(
    call: Call<'_, W, routes::ListObservedDifferences>,
) -> Handled<routes::ListObservedDifferences> {
    one(call, View::Differences).await
}

async fn decisions<W: World>(
    call: Call<'_, W, routes::ListObservedDecisions>,
) -> Handled<routes::ListObservedDecisions> {
    one(call, View::Decisions).await
}

async fn one<W: World, E: Endpoint>(call: Call<'_, W, E>, view: View) -> Handled<E> {
    match read(&call, &[(view, call.query.clone())]).await {
        Ok(pages) => Ok(Answered::other(StatusCode::OK, &pages.first())),
        Err(ViewError::Unavailable(reason)) => Ok(no_view(reason)),
        Err(ViewError::Cursor) => Err(cursor_invalid().into()),
    }
}

async fn graphql<W: World>(
    mut call: Call<'_, W, routes::QueryObservedState>,
) -> Handled<routes::QueryObservedState> {
    let planned = match Planned::of(call.body().await?).await {
        Ok(planned) => planned,
        Err(refusal) => return Ok(ok(&refusal)),
    };
    let pages = match planned.asked.as_slice() {
        [] => Ok(Vec::new()),
        asked => read(&call, asked).await,
    };
    Ok(match pages {
        Ok(pages) => ok(&planned.answer(pages.iter().map(|page| json!(page))).await),
        Err(ViewError::Unavailable(reason)) => no_fields(Some(planned), reason).await,
        Err(ViewError::Cursor) => ok(&graphql::refusal(&cursor_invalid())),
    })
}

/// The answer to a view's route in a process that cannot even tell who asks, or may not serve.
pub async fn unavailable(route: &Route, reason: Unavailable, sent: Sent<'_>) -> Response {
    if route.id != routes::QueryObservedState::ID {
        return no_view::<routes::ListObservedCollections>(reason).into_response();
    }
    let planned = match sent.typed::<GraphqlRequest>(route).await {
        Ok(request) => Planned::of(request).await.ok(),
        Err(_) => None,
    };
    no_fields(planned, reason).await.into_response()
}

fn no_view<E: Endpoint>(reason: Unavailable) -> Answered<E> {
    let view = UnavailableView::from(reason);
    Answered::other(StatusCode::SERVICE_UNAVAILABLE, &view)
}

/// Every field says what the view's route would.
async fn no_fields(
    planned: Option<Planned>,
    reason: Unavailable,
) -> Answered<routes::QueryObservedState> {
    let view = json!(UnavailableView::from(reason));
    let answer: GraphqlAnswer = match planned.filter(|planned| !planned.asked.is_empty()) {
        Some(planned) => planned.answer(std::iter::repeat(view)).await,
        None => {
            let problem = Problem::dependency_unavailable("Observed state is unavailable.");
            graphql::refusal(&problem.naming("reason", reason))
        }
    };
    Answered::other(StatusCode::SERVICE_UNAVAILABLE, &answer)
}

fn cursor_invalid() -> Problem {
    Problem::new(ProblemCode::CursorInvalid).say(
        "`after` is not of this view and these filters, is more than five minutes old, or what \
         it was of has changed. Begin with the first page.",
    )
}

/// A page for each that is asked, all of one context.
async fn read<W: World>(
    call: &Accepted<'_, W>,
    asked: &[(View, query::Query)],
) -> Result<Vec<ViewPage<Value>>, ViewError> {
    let transactions = call.app.observed.transactions().await;
    let opened = call.read().await;
    let (mut snapshot, read) = opened.map_err(|_| ViewError::Unavailable(Unavailable::Storage))?;
    let seal = |(view, query): &(View, query::Query)| Seal {
        key: &call.app.cursor_key,
        scope: scope(*view, query, read.epoch),
    };
    let seals: Vec<Seal<'_>> = asked.iter().map(seal).collect();
    let queries = asked.iter().zip(&seals);
    let queries = queries.map(|((view, query), seal)| engine_query(*view, query, seal));
    let shown = match queries.collect::<Option<Vec<Query>>>() {
        Some(queries) => transactions.views(&mut snapshot, &queries).await,
        None => Err(ViewError::Cursor),
    };
    snapshot.close().await;
    let (heading, pages) = shown?;
    let pages = pages.iter().zip(&seals).map(|(page, seal)| ViewPage {
        status: ViewStatus::Available,
        context: item::context(&heading),
        items: items(&page.items, heading.as_of),
        page: PageEnd {
            has_more: page.next.is_some(),
            next: page.next.as_ref().map(|next| seal.close(next)),
        },
    });
    Ok(pages.collect())
}

fn items(items: &Items, as_of: i64) -> Vec<Value> {
    fn each<T, U: serde::Serialize>(items: &[T], wire: impl Fn(&T) -> U) -> Vec<Value> {
        items.iter().map(|item| json!(wire(item))).collect()
    }
    match items {
        Items::Collections(all) => each(all, item::collection),
        Items::Resources(all) => each(all, |one| item::resource(one, as_of)),
        Items::Differences(all) => each(all, |one| item::difference(one, as_of)),
        Items::Decisions(all) => each(all, item::decision),
    }
}

/// None where `after` is no cursor of this view and these filters.
fn engine_query(view: View, query: &query::Query, seal: &Seal<'_>) -> Option<Query> {
    let filter = |name| query.value(name).map(str::to_owned);
    Some(Query {
        view,
        filter: Filter {
            producer: filter("producer"),
            collection: filter("collection"),
            status: filter("status"),
            name: filter("name"),
            key: filter("key"),
            action: filter("action"),
        },
        first: query.limit.into(),
        after: match &query.cursor {
            Some(text) => Some(seal.open(text)?),
            None => None,
        },
    })
}

/// Filters can be long, so a cursor holds their hash.
fn scope(view: View, query: &query::Query, epoch: EpochId) -> Scope {
    let filters = json!(query.filters().collect::<Vec<_>>()).to_string();
    let filters = Digest::of(filters.as_bytes()).hex();
    Scope::new(view.as_str(), [("", filters.as_str())], false, epoch)
}

/// Makes and reads the `next` of one view with its filters.
struct Seal<'k> {
    key: &'k CursorKey,
    scope: Scope,
}

impl Seal<'_> {
    fn close(&self, next: &Cursor) -> String {
        let context = (next.configuration, next.observation_revision, next.as_of);
        let position = json!((context, &next.position)).to_string();
        cursor::encode(self.key, &self.scope, position)
    }

    fn open(&self, text: &str) -> Option<Cursor> {
        let position = cursor::decode(self.key, &self.scope, text).ok()?;
        let ((configuration, observation_revision, as_of), position) =
            serde_json::from_str(&position).ok()?;
        Some(Cursor {
            configuration,
            observation_revision,
            as_of,
            position,
        })
    }
}

//! GraphQL over the views of observed state.
//!
//! A request is executed twice: first to learn what its fields ask for, with fragments, variables
//! and directives applied, and again once all of that has been read from one context.

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};

use async_graphql::parser::types::{ExecutableDocument, Selection};
use async_graphql::{
    Context, EmptyMutation, EmptySubscription, InputValueError, InputValueResult, Json, Object,
    Request, Response, Scalar, ScalarType, Schema, ServerError, SimpleObject, Variables,
};
use bronzeward_api::bodies::observed::{GraphqlAnswer, GraphqlRequest};
use bronzeward_api::routes::{self, Endpoint, Route};
use bronzeward_core::problem::Problem;
use bronzeward_words::observed::View;
use serde_json::{Value, json};

use crate::query;

/// The budget of a request.
const FIELDS: usize = 8;
const ITEMS: usize = 200;

// What keeps the library's parser and checks, which recurse and expand fragments, within bounds.
// The usual introspection query is well inside.
const QUERY_BYTES: usize = 128 * 1024;
const BRACKETS: usize = 128;
const SELECTIONS: usize = 1024;
const DEPTH: usize = 16;

static SCHEMA: LazyLock<Schema<Query, EmptyMutation, EmptySubscription>> = LazyLock::new(|| {
    let schema = Schema::build(Query, EmptyMutation, EmptySubscription);
    schema.limit_depth(DEPTH).finish()
});

struct Kind(View);

/// collections, resources, differences or decisions, as a name or as a text.
#[Scalar(name = "ObservedStateKind")]
impl ScalarType for Kind {
    fn parse(value: async_graphql::Value) -> InputValueResult<Self> {
        let word = match &value {
            async_graphql::Value::Enum(name) => name.as_str(),
            async_graphql::Value::String(text) => text,
            _ => "",
        };
        let kinds = "it is one of collections, resources, differences and decisions";
        let view = View::parse(word).map(Self);
        view.ok_or_else(|| InputValueError::custom(kinds))
    }

    fn to_value(&self) -> async_graphql::Value {
        self.0.as_str().into()
    }
}

#[derive(Default, SimpleObject)]
struct ObservedState {
    status: String,
    context: Json<Value>,
    items: Json<Value>,
    page: Json<Value>,
}

/// One field `observedState` of a request.
#[derive(PartialEq)]
struct Field {
    /// Its alias, or else its name.
    answered_as: String,
    view: View,
    /// Its arguments, as the query of the view's route.
    query: String,
}

/// A field with the names under which it asks for its items, and its view once that is read.
struct Found {
    field: Field,
    lists: BTreeSet<String>,
    view: Value,
}

type Fields = Arc<Mutex<Vec<Found>>>;

struct Query;

#[Object]
impl Query {
    /// One page of a view. All fields of a request share one context.
    #[allow(clippy::too_many_arguments, reason = "they are the schema's")]
    async fn observed_state(
        &self,
        context: &Context<'_>,
        kind: Kind,
        producer: Option<String>,
        collection: Option<String>,
        name: Option<String>,
        key: Option<String>,
        action: Option<String>,
        status: Option<String>,
        first: Option<i32>,
        after: Option<String>,
    ) -> ObservedState {
        let arguments = [
            ("producer", producer),
            ("collection", collection),
            ("name", name),
            ("key", key),
            ("action", action),
            ("status", status),
            ("first", first.map(|first| first.to_string())),
            ("after", after),
        ];
        let given = arguments.into_iter();
        let given = given.filter_map(|(name, value)| Some((name, value?)));
        let selected = context.field();
        let field = Field {
            answered_as: selected.alias().unwrap_or(selected.name()).to_owned(),
            view: kind.0,
            query: form_urlencoded::Serializer::new(String::new())
                .extend_pairs(given)
                .finish(),
        };
        let lists = selected.selection_set().filter(|one| one.name() == "items");
        let lists = lists.map(|one| one.alias().unwrap_or("items").to_owned());
        let fields = context.data_unchecked::<Fields>();
        let mut fields = fields.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(found) = fields.iter_mut().find(|found| found.field == field) else {
            let (lists, view) = (lists.collect(), Value::Null);
            fields.push(Found { field, lists, view });
            return ObservedState::default();
        };
        found.lists.extend(lists);
        ObservedState {
            status: found.view["status"].as_str().unwrap_or_default().to_owned(),
            context: Json(found.view["context"].clone()),
            items: Json(found.view["items"].clone()),
            page: Json(found.view["page"].clone()),
        }
    }
}

/// The route that serves a view.
pub const fn route_of(view: View) -> &'static Route {
    match view {
        View::Collections => routes::ListObservedCollections::ROUTE,
        View::Resources => routes::ListObservedResources::ROUTE,
        View::Differences => routes::ListObservedDifferences::ROUTE,
        View::Decisions => routes::ListObservedDecisions::ROUTE,
    }
}

/// A request that is valid and within its budget. Nothing has been read for it.
pub struct Planned {
    /// What its fields ask for, as the views' routes would have taken it.
    pub asked: Vec<(View, query::Query)>,
    request: GraphqlRequest,
    fields: Fields,
}

impl Planned {
    /// Or the answer that refuses the request.
    pub async fn of(request: GraphqlRequest) -> Result<Self, GraphqlAnswer> {
        bounded(&request.query)?;
        let mut planned = Self {
            asked: Vec::new(),
            request,
            fields: Fields::default(),
        };
        let tried = planned.execute().await;
        if !tried.errors.is_empty() {
            return Err(failed(&tried.errors));
        }
        planned.asked = planned.budgeted().map_err(|problem| refusal(&problem))?;
        Ok(planned)
    }

    /// The answer, from a view for each that was asked, in their order.
    pub async fn answer(self, views: impl IntoIterator<Item = Value>) -> GraphqlAnswer {
        {
            let mut fields = self.fields.lock().unwrap_or_else(PoisonError::into_inner);
            for (found, view) in fields.iter_mut().zip(views) {
                found.view = view;
            }
        }
        let response = self.execute().await;
        GraphqlAnswer {
            data: json!(response.data),
            ..failed(&response.errors)
        }
    }

    async fn execute(&self) -> Response {
        let variables = self.request.variables.clone().unwrap_or_default();
        let mut request = Request::new(&self.request.query)
            .variables(Variables::from_json(variables.into()))
            .data(Arc::clone(&self.fields));
        request
            .operation_name
            .clone_from(&self.request.operation_name);
        SCHEMA.execute(request).await
    }

    fn budgeted(&self) -> Result<Vec<(View, query::Query)>, Problem> {
        let fields = self.fields.lock().unwrap_or_else(PoisonError::into_inner);
        if fields.len() > FIELDS {
            return Err(beyond(FIELDS, "fields"));
        }
        let (mut asked, mut items) = (Vec::new(), 0);
        for Found { field, lists, .. } in fields.iter() {
            let query = query::read(route_of(field.view), Some(&field.query))?;
            items += usize::from(query.limit) * lists.len().max(1);
            asked.push((field.view, query));
        }
        if items > ITEMS {
            return Err(beyond(ITEMS, "items"));
        }
        Ok(asked)
    }
}

fn beyond(most: usize, what: &'static str) -> Problem {
    let problem = Problem::invalid_request("A GraphQL request has at most ");
    let problem = problem.name(most).say(" ").say(what).say(".");
    problem.naming("limit", what)
}

fn bounded(query: &str) -> Result<(), GraphqlAnswer> {
    if query.len() > QUERY_BYTES {
        return Err(refusal(&beyond(QUERY_BYTES, "bytes")));
    }
    // Those in texts count too, so that no text has to be told from what is none.
    if query.matches(['{', '[']).count() > BRACKETS {
        return Err(refusal(&beyond(BRACKETS, "brackets")));
    }
    let document = async_graphql::parser::parse_query(query);
    let document = document.map_err(|error| failed(&[error.into()]))?;
    if !has_few_selections(&document) {
        return Err(refusal(&beyond(SELECTIONS, "selections")));
    }
    Ok(())
}

/// With every fragment counted wherever it is spread.
fn has_few_selections(document: &ExecutableDocument) -> bool {
    let operations = document.operations.iter();
    let operations = operations.map(|(_, operation)| &operation.node.selection_set);
    let fragments = document.fragments.values();
    let fragments = fragments.map(|fragment| &fragment.node.selection_set);
    let mut open: Vec<_> = operations.chain(fragments).collect();
    let mut count = 0;
    while let Some(set) = open.pop() {
        count += set.node.items.len();
        if count > SELECTIONS {
            return false;
        }
        open.extend(set.node.items.iter().filter_map(|item| match &item.node {
            Selection::Field(field) => Some(&field.node.selection_set),
            Selection::InlineFragment(fragment) => Some(&fragment.node.selection_set),
            Selection::FragmentSpread(spread) => {
                let fragment = document.fragments.get(&spread.node.fragment_name.node);
                fragment.map(|fragment| &fragment.node.selection_set)
            }
        }));
    }
    true
}

fn failed(errors: &[ServerError]) -> GraphqlAnswer {
    GraphqlAnswer {
        data: Value::Null,
        errors: errors.iter().map(|error| json!(error)).collect(),
    }
}

/// A problem as GraphQL tells one: its code and members are the error's `extensions`.
pub fn refusal(problem: &Problem) -> GraphqlAnswer {
    let mut document = crate::problem::document(problem, String::new());
    let code = problem.code.as_str();
    document.members.insert("code".to_owned(), code.into());
    let message = document.detail.unwrap_or(document.title);
    GraphqlAnswer {
        data: Value::Null,
        errors: vec![json!({"message": message, "extensions": document.members})],
    }
}

//! The route table: what exists, who may call it, what it takes and gives.
//!
//! A route is declared once, beside its bodies. A write has the roles of its act.

mod endpoint;
mod row;

use std::collections::BTreeSet;
use std::sync::LazyLock;

use http::{Method, StatusCode};
use schemars::{JsonSchema, Schema, SchemaGenerator};

use bronzeward_words::{Action, Role};

pub use endpoint::{Endpoint, PathError};
pub(crate) use endpoint::{PathParameter, endpoints};
pub(crate) use row::{BY_CLUSTER, BY_HOST, BY_MACHINE, BY_RELEASE, ORDER};

/// The features in the order of the API's document.
macro_rules! table {
    ($($feature:ident::$routes:ident,)+) => {
        $(pub use crate::bodies::$feature::$routes::*;)+

        pub const TABLE: &[&[&Route]] = &[$(crate::bodies::$feature::$routes::TABLE),+];
    };
}

table! {
    server::probes,
    cluster::routes,
    machine::routes,
    drift::routes,
    head::routes,
    draft::routes,
    preview::routes,
    ingestion::routes,
    release::routes,
    plan::routes,
    approval::routes,
    operation::routes,
    act::routes,
    recovery::routes,
    dependency::routes,
    observed::routes,
    host::routes,
    app::routes,
    moves::routes,
    identity::routes,
    server::routes,
    recovery::acts,
}

/// Every route: those that read, then those that write.
pub fn all() -> impl Iterator<Item = &'static Route> {
    let table = || TABLE.iter().copied().flatten().copied();
    let reads = table().filter(|route| !route.mutates());
    reads.chain(table().filter(|route| route.mutates()))
}

/// Every member name that a request's body declares: the names that a refusal may quote.
pub(crate) static REQUEST_MEMBERS: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let mut generator = SchemaGenerator::default();
    for body in all().filter_map(|route| route.request) {
        (body.schema)(&mut generator);
    }
    let schemas = generator.definitions().values();
    let objects = schemas.filter_map(|schema| schema.get("properties")?.as_object());
    objects
        .flat_map(|members| members.keys().cloned())
        .collect()
});

/// Who may call a route. An act is recorded under the first of the route's roles that the
/// principal holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// Liveness and readiness alone.
    Anonymous,
    /// Any authenticated credential, one with no role included.
    Credential,
    /// Any authenticated principal that holds a role.
    AnyRole,
    Roles(&'static [Role]),
}

impl Access {
    /// The roles that qualify, in order; empty where none is asked for.
    pub fn roles(self) -> &'static [Role] {
        match self {
            Access::Anonymous | Access::Credential => &[],
            Access::AnyRole => &Role::ALL,
            Access::Roles(roles) => roles,
        }
    }
}

/// What a process started with the recovery-start flag serves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Start {
    /// Always, also before the entry.
    Any,
    /// Under the flag alone, and before the entry.
    RecoveryStart,
    /// Under the flag once the entry has committed; always without the flag.
    AfterEntry,
    /// Without the flag alone.
    Normal,
}

impl Start {
    pub const fn as_str(self) -> &'static str {
        match self {
            Start::Any => "any",
            Start::RecoveryStart => "recovery-start",
            Start::AfterEntry => "after-entry",
            Start::Normal => "normal",
        }
    }
}

/// How a route is spoken to, beside what all share: credentials, epochs, headers and problems.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Manners {
    /// Camel case, RFC 3339, an Idempotency-Key on writes, `limit` and `cursor`.
    Own,
    /// Those that collectors and scripts of observed state expect: snake case, Unix seconds, no
    /// look at an Idempotency-Key, `first` and `after`.
    Observed,
}

impl Manners {
    /// The parameters for a page's length and for where it begins.
    pub const fn paging(self) -> [&'static str; 2] {
        match self {
            Manners::Own => ["limit", "cursor"],
            Manners::Observed => ["first", "after"],
        }
    }

    /// The length of a page that asks for none, and the longest.
    pub const fn page_lengths(self) -> (u16, u16) {
        match self {
            Manners::Own => (50, 500),
            Manners::Observed => (25, 100),
        }
    }
}

/// A body's type, as the schema generator sees it.
#[derive(Clone, Copy)]
pub struct Body {
    pub schema: fn(&mut SchemaGenerator) -> Schema,
    pub name: fn() -> std::borrow::Cow<'static, str>,
}

impl Body {
    pub const fn of<T: JsonSchema>() -> Self {
        Self {
            schema: |generator| generator.subschema_for::<T>(),
            name: T::schema_name,
        }
    }
}

/// The answer of success.
#[derive(Clone, Copy)]
pub struct Success {
    pub status: StatusCode,
    /// None: an answer without a described body (the probes, the document itself).
    pub body: Option<Body>,
    /// Whether a client may have it as a stream of events instead.
    pub streamed: bool,
    pub etag: bool,
    pub location: bool,
    /// Whether a request may ask for a check alone, which answers 200 without a Location.
    pub checks: bool,
}

/// A query parameter a route lists; any other is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Parameter {
    /// A filter by identifier of one of these prefixes; empty does not filter.
    Identifier(&'static str, &'static [&'static str]),
    /// A filter by one of these values; empty does not filter.
    OneOf(&'static str, &'static [&'static str]),
    /// A filter by a word in kebab case; empty does not filter.
    Word(&'static str),
    /// A filter by a machine's name; empty does not filter.
    MachineName(&'static str),
    /// A filter by any text of up to 2,048 bytes, the empty one too.
    Exact(&'static str),
    /// An RFC 3339 time; empty is refused.
    Time(&'static str),
    /// One of these values; empty is refused.
    Choice(&'static str, &'static [&'static str]),
    /// 1 to 100 identifiers, the one parameter that repeats.
    Identifiers(&'static str, &'static [&'static str]),
}

impl Parameter {
    pub const fn name(self) -> &'static str {
        match self {
            Parameter::Identifier(name, _)
            | Parameter::OneOf(name, _)
            | Parameter::Word(name)
            | Parameter::MachineName(name)
            | Parameter::Exact(name)
            | Parameter::Time(name)
            | Parameter::Choice(name, _)
            | Parameter::Identifiers(name, _) => name,
        }
    }
}

/// One row of the table.
#[derive(Clone, Copy)]
pub struct Route {
    /// The name of its type.
    pub id: &'static str,
    pub method: Verb,
    /// The whole path, parameters in braces.
    pub path: &'static str,
    /// What a write does.
    pub action: Option<Action>,
    pub access: Access,
    pub human_only: bool,
    pub if_match: bool,
    /// The fingerprint is keyed: the body can carry unextracted input.
    pub keyed_fingerprint: bool,
    pub manners: Manners,
    /// A POST that changes nothing.
    pub only_reads: bool,
    pub request: Option<Body>,
    /// The longest body of a request.
    pub body_bytes: usize,
    pub success: Success,
    pub paginated: bool,
    pub parameters: &'static [Parameter],
    pub start: Start,
    /// False: answers 501 `not-implemented` after authentication and role check.
    pub implemented: bool,
}

/// The methods routes have. `http::Method` is not `Copy`, which a table row is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verb {
    Get,
    Post,
    Put,
    Delete,
}

impl Verb {
    pub fn http(self) -> Method {
        match self {
            Verb::Get => Method::GET,
            Verb::Post => Method::POST,
            Verb::Put => Method::PUT,
            Verb::Delete => Method::DELETE,
        }
    }

    pub const fn as_str(self) -> &'static str {
        match self {
            Verb::Get => "GET",
            Verb::Post => "POST",
            Verb::Put => "PUT",
            Verb::Delete => "DELETE",
        }
    }
}

impl Route {
    /// Whether it writes.
    pub const fn mutates(&self) -> bool {
        !matches!(self.method, Verb::Get) && !self.only_reads
    }

    /// Whether a request carries an Idempotency-Key.
    pub const fn has_key(&self) -> bool {
        self.mutates() && matches!(self.manners, Manners::Own)
    }

    /// Whether it shows observed state, and says `unavailable` where it cannot.
    pub const fn is_view(&self) -> bool {
        !self.mutates() && matches!(self.manners, Manners::Observed)
    }

    /// The identifier of its operation in the API's document.
    pub fn operation_id(&self) -> String {
        let (first, rest) = self.id.split_at(1);
        format!("{}{rest}", first.to_ascii_lowercase())
    }

    /// The names in braces, in order.
    pub fn path_parameters(&self) -> impl Iterator<Item = &'static str> {
        self.path
            .split('/')
            .filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'))
    }
}

//! What every handler may use, and the router over the route table.
//!
//! Reasons to refuse a request are looked for in one order: its credential, its role, a
//! server that was started for recovery, its headers and body, and then what its handler
//! finds.

use std::collections::BTreeMap;
use std::pin::Pin;
use std::sync::{Arc, PoisonError, RwLock};

use axum::Router;
use axum::extract::{RawPathParams, Request};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodFilter, on};
use bronzeward_api::routes::{self, Access as Open, Endpoint, Verb};
use bronzeward_core::problem::{Member, Problem, ProblemCode};
use bronzeward_core::time::Span;
use bronzeward_engine::app::{AppWorld, Deployment};
use bronzeward_engine::ingestion::Ingester;
use bronzeward_engine::observed::Observed;
use bronzeward_engine::ports::Entropy;
use bronzeward_engine::principal::authenticate::{
    Access, Authenticated, Authenticator, NotAuthenticated,
};
use bronzeward_engine::recovery::look::Recoverer;
use bronzeward_engine::release::preview::Previewer;
use bronzeward_engine::world::{Db, World};
use bronzeward_words::Role;
use bronzeward_words::observed::Unavailable;
use http::{HeaderMap, StatusCode};

use crate::answer::{self, EpochReads, RequestIds};
use crate::authorise;
use crate::call::Accepted;
use crate::cursor::CursorKey;
use crate::handlers::{self, Serve};
use crate::problem::{Challenge, Refused};
use crate::sent::{Readers, Sent};
use crate::{headers, log};

/// What of the configuration `GET /server` serves.
#[derive(Clone, Debug)]
pub struct Served {
    pub version: String,
    pub max_token_lifetime_seconds: u64,
    pub settle_floor_seconds: u64,
    pub max_transport_deadline_seconds: u64,
    /// Lease and absolute expiry, with the ingestion block.
    pub ingestion_claim: Option<(u64, u64)>,
    pub plan_defaults: bronzeward_api::bodies::server::PlanDefaults,
    /// The settle floor that this process was told; none without the block `execution`.
    pub settle_floor: Option<Span>,
    /// Whether this process has an executor.
    pub execution: bool,
}

/// Something that the composition root finds out when it is asked.
pub type Asked<T> = Arc<dyn Fn() -> Pin<Box<dyn Future<Output = T> + Send>> + Send + Sync>;

/// Names what keeps this process from serving; nothing does where it names nothing.
pub type Unready = Asked<Vec<&'static str>>;

/// Roles and denied subjects, which an operator may replace while the process serves.
#[derive(Clone)]
pub struct CurrentAccess(Arc<RwLock<Arc<Access>>>);

impl CurrentAccess {
    pub fn new(access: Access) -> Self {
        Self(Arc::new(RwLock::new(Arc::new(access))))
    }

    pub fn now(&self) -> Arc<Access> {
        Arc::clone(&self.0.read().unwrap_or_else(PoisonError::into_inner))
    }

    pub fn replace(&self, access: Access) {
        *self.0.write().unwrap_or_else(PoisonError::into_inner) = Arc::new(access);
    }
}

/// Everything handlers share.
pub struct App<W: World> {
    pub db: Db<W>,
    pub entropy: Arc<W::Entropy>,
    pub humans: Arc<W::Humans>,
    pub access: CurrentAccess,
    /// None in a process without a provider.
    pub ingestion: Option<Arc<W::Ingestion>>,
    /// The workflow behind ingestions and fragments; none in a process without a provider.
    pub ingester: Option<Ingester<W>>,
    /// None in a process that publishes nothing.
    pub previewer: Option<Previewer<W>>,
    /// What a plan's diff is read with; none in a process without a renderer.
    pub renderer: Option<Arc<W::Renderer>>,
    pub observed: Arc<Observed<W>>,
    /// None in a process without the block `apps`.
    pub apps: Option<Deployment>,
    pub readers: Readers,
    pub notifier: Arc<W::Notifier>,
    pub cursor_key: CursorKey,
    /// The acts of recovery mode that look at a machine first.
    pub recoverer: Recoverer<W>,
    /// The lease an operation is taken over with; none in a process without a controller.
    pub controller_lease: Option<Span>,
    pub served: Served,
    pub unready: Unready,
    pub peers: Asked<bronzeward_api::bodies::server::Peers>,
    /// Whether this process was asked to end: what would answer for long ends then.
    pub stopping: Arc<dyn Fn() -> bool + Send + Sync>,
}

impl<W: World> App<W> {
    pub fn authenticator<'a>(&'a self, access: &'a Access) -> Authenticator<'a, W> {
        Authenticator {
            db: &self.db,
            humans: &self.humans,
            access,
        }
    }

    /// The bearer credential's principal. What it read of the installation is reported, so
    /// that a refusal after it carries the epoch.
    async fn authenticate(
        &self,
        headers: &HeaderMap,
        reads: &EpochReads,
    ) -> Result<Authenticated, NotServed> {
        let Some(header) = headers.get(http::header::AUTHORIZATION) else {
            log::refused("no-credential");
            return Err(Refused::unauthenticated(Challenge::None).into());
        };
        let credential = header
            .to_str()
            .ok()
            .and_then(|text| text.split_once(' '))
            .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"))
            .map(|(_, credential)| credential.trim())
            .filter(|credential| !credential.is_empty())
            .ok_or_else(|| {
                log::refused("no-bearer");
                let why = "The Authorization header holds no bearer token";
                Refused::unauthenticated(Challenge::InvalidToken(why.into()))
            })?;
        let access = self.access.now();
        match self.authenticator(&access).authenticate(credential).await {
            Ok(who) => {
                reads.report(who.read);
                Ok(who)
            }
            Err(NotAuthenticated::Refused(why)) => {
                // The defect of a person's token is told where it is found.
                if credential.starts_with("bwt_") {
                    log::refused("service-token");
                }
                Err(Refused::unauthenticated(Challenge::InvalidToken(why)).into())
            }
            Err(NotAuthenticated::Revoked) => {
                log::refused("revoked");
                Err(Problem::new(ProblemCode::IdentityRevoked)
                    .say("The identity is revoked.")
                    .into())
            }
            Err(NotAuthenticated::Unavailable(problem)) => Err(problem.into()),
            Err(NotAuthenticated::Unreadable(problem)) => {
                Err(NotServed::Unable(Unavailable::Storage, problem))
            }
        }
    }
}

fn filter(verb: Verb) -> MethodFilter {
    match verb {
        Verb::Get => MethodFilter::GET,
        Verb::Post => MethodFilter::POST,
        Verb::Put => MethodFilter::PUT,
        Verb::Delete => MethodFilter::DELETE,
    }
}

/// The router over the whole table. An unknown route or method authenticates first.
pub fn router<W: AppWorld>(app: Arc<App<W>>) -> Router {
    let mut router = Router::new();
    for route in routes::all() {
        let method = if route.id == routes::Readiness::ID {
            let unready = Arc::clone(&app.unready);
            let answer = move |sent| probe(route, sent, ready(unready()));
            on(filter(route.method), answer)
        } else if route.access == Open::Anonymous {
            let answer = move |sent| probe(route, sent, async { StatusCode::NO_CONTENT });
            on(filter(route.method), answer)
        } else {
            let app = Arc::clone(&app);
            let handler = handlers::serve(route);
            on(
                filter(route.method),
                move |params: RawPathParams, request: Request| {
                    let params = params
                        .iter()
                        .map(|(name, value)| (name.to_owned(), value.to_owned()))
                        .collect();
                    serve(Arc::clone(&app), route, handler, params, request)
                },
            )
        };
        router = router.route(route.path, method);
    }
    let entropy = Arc::clone(&app.entropy);
    let unknown = move |request: Request| {
        let app = Arc::clone(&app);
        unknown(app, request)
    };
    router
        .fallback(unknown.clone())
        .method_not_allowed_fallback(unknown)
        .layer(axum::middleware::from_fn(log::told))
        .layer(axum::middleware::from_fn_with_state(
            RequestIds::new(move || entropy.bits()),
            answer::finish,
        ))
}

async fn probe(
    route: &routes::Route,
    sent: HeaderMap,
    answer: impl Future<Output: IntoResponse>,
) -> Response {
    match headers::verification(route, &sent) {
        Ok(_) => answer.await.into_response(),
        Err(problem) => Refused::from(problem).into_response(),
    }
}

/// 204, or 503 with the names of what is missing.
async fn ready(unready: impl Future<Output = Vec<&'static str>>) -> Response {
    let names = unready.await;
    if names.is_empty() {
        return StatusCode::NO_CONTENT.into_response();
    }
    let names = names.into_iter().map(Member::text).collect();
    let problem = Problem::dependency_unavailable("This process is not ready to serve.")
        .with("notReady", Member::List(names));
    Refused::from(problem).into_response()
}

/// The request's reads, which the outermost layer put there.
fn reads_of(extensions: &http::Extensions) -> EpochReads {
    extensions.get::<EpochReads>().cloned().unwrap_or_default()
}

async fn unknown<W: World>(app: Arc<App<W>>, request: Request) -> Response {
    // A body is not Sync, so a reference to a request may not be held over an await.
    let (parts, _body) = request.into_parts();
    let reads = reads_of(&parts.extensions);
    match app.authenticate(&parts.headers, &reads).await {
        Ok(_) => Refused::from(Problem::not_found("There is no such route.")).into_response(),
        Err(not) => not.answer(&reads),
    }
}

async fn serve<W: World>(
    app: Arc<App<W>>,
    route: &'static routes::Route,
    handler: Option<Serve<W>>,
    params: BTreeMap<String, String>,
    request: Request,
) -> Response {
    let reads = reads_of(request.extensions());
    let answered = answered(&app, route, handler, params, request).await;
    answered.unwrap_or_else(|not| not.answer(&reads))
}

enum NotServed {
    Before(Refused),
    /// A view tells the reason, every other route the problem.
    Unable(Unavailable, Problem),
    Handler(bronzeward_engine::request::Refused),
}

impl NotServed {
    fn answer(self, reads: &EpochReads) -> Response {
        let refused = match self {
            Self::Before(refused) => refused,
            Self::Unable(_, problem) => problem.into(),
            Self::Handler(refused) => {
                if let Some(read) = refused.read {
                    reads.report(read);
                }
                refused.problem.into()
            }
        };
        refused.into_response()
    }
}

impl From<Refused> for NotServed {
    fn from(refused: Refused) -> Self {
        Self::Before(refused)
    }
}

impl From<Problem> for NotServed {
    fn from(problem: Problem) -> Self {
        Self::Before(problem.into())
    }
}

async fn answered<W: World>(
    app: &App<W>,
    route: &'static routes::Route,
    handler: Option<Serve<W>>,
    params: BTreeMap<String, String>,
    request: Request,
) -> Result<Response, NotServed> {
    let (parts, body) = request.into_parts();
    let (who, role) = match allowed(app, route, &parts).await {
        Ok(allowed) => allowed,
        Err(NotServed::Unable(reason, _)) if route.is_view() => {
            let sent = Sent::new(&parts.headers, body);
            return Ok(handlers::unavailable(route, reason, sent).await);
        }
        Err(not) => return Err(not),
    };
    let accepted = Accepted::new(app, route, params, who, role, parts, body)?;
    let handler = handler.ok_or_else(|| Problem::new(ProblemCode::NotImplemented))?;
    handler(accepted).await.map_err(NotServed::Handler)
}

/// Who asks and under which role, if this process serves the route to them.
async fn allowed<W: World>(
    app: &App<W>,
    route: &routes::Route,
    parts: &http::request::Parts,
) -> Result<(Authenticated, Option<Role>), NotServed> {
    let reads = reads_of(&parts.extensions);
    let who = app.authenticate(&parts.headers, &reads).await?;
    let rules = app.db.rules();
    let role = authorise::authorise(&rules, route, who.kind, &who.roles).inspect_err(|_| {
        if let Some(principal) = who.principal {
            log::acting(principal, None);
        }
    })?;
    authorise::serves(&rules, route, app.db.start_mode())
        .map_err(|problem| NotServed::Unable(Unavailable::Recovery, problem))?;
    authorise::implemented(route)?;
    Ok((who, role))
}

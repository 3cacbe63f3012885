//! Composition: a configuration becomes a running server.

use std::sync::Arc;
use std::time::Duration;

use bronzeward_api::bodies::server::PlanDefaults as ServedDefaults;
use bronzeward_core::fence::Owner;
use bronzeward_core::recovery::epoch::ProcessEpoch;
use bronzeward_core::time::Span;
use bronzeward_engine::dependency::Settings as Watching;
use bronzeward_engine::ports::Entropy;
use bronzeward_engine::ports::provider::KeyName;
use bronzeward_engine::ports::renderer::Renderer;
use bronzeward_engine::ports::store::{RequestReads, Snapshot, Store};
use bronzeward_engine::release::preview::Previewer;
use bronzeward_engine::world::{Db, Process};
use bronzeward_http::app::{App, CurrentAccess, Served, router};
use bronzeward_http::cursor::CursorKey;
use bronzeward_machinery::MachineryRenderer;
use bronzeward_openbao::{Ingestion, IngestionKeys};
use bronzeward_postgres::migrate;
use bronzeward_postgres::session::Pool;
use bronzeward_postgres::store::PgStore;
use bronzeward_wake::Shutdown;
use bronzeward_words::rules::Rules;
use tokio::net::TcpListener;

use crate::config::provider::Identity;
use crate::config::{Config, Provider};
pub use crate::database::sessions;
use crate::identity::{access, identity_provider};
use crate::metrics::Metrics;
use crate::monitoring::Monitoring;
use crate::parts::{Bells, Humans, LoggedAlerts, Real, SystemEntropy};
pub use crate::provider::{credential, endpoint};
use crate::reload::Reload;

/// How long starting may take, and how long a stop waits for open requests.
const STARTING: Duration = Duration::from_secs(15);
const STOPPING: Duration = Duration::from_secs(10);

/// Why the server did not start or did not stop well. No value of the configuration or of
/// a peer is in it.
#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    #[error("{0}")]
    Config(#[from] crate::config::ConfigError),
    #[error("{0}")]
    Schema(#[from] migrate::MigrateError),
    #[error("{place}: {rule}")]
    Part {
        place: &'static str,
        rule: &'static str,
    },
    #[error("starting took longer than {}s", STARTING.as_secs())]
    Slow,
    #[error("the listener failed")]
    Listener,
    #[error("orphans: {0}")]
    Orphans(bronzeward_engine::ingestion::orphans::Failed),
    #[error("apps.control: {0}")]
    Objects(bronzeward_apps::ports::Fault),
    #[error("runner: {0}")]
    Runner(#[from] bronzeward_runner::Refused),
    #[error("token: {0}")]
    Token(bronzeward_engine::principal::token::Refusal),
    /// Its checks are printed before.
    #[error("{0}")]
    Examined(bronzeward_oidc::Refusal),
    /// They are printed before.
    #[error("{0} of the checks failed")]
    Checks(usize),
    #[error("standard output is closed")]
    Output,
}

pub(crate) fn part(place: &'static str, rule: &'static str) -> ServeError {
    ServeError::Part { place, rule }
}

/// How a server is started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Starting {
    Normal,
    /// After a restore: nothing is served but liveness and recovery entry until that has
    /// committed, and nothing is carried out until a restart without it.
    Recovery,
}

/// Runs a server until a shutdown is asked for. The pair is what a test may change: what stands
/// before the renderer, and how the dependency monitor runs, if it does.
pub(crate) async fn serve<R: Rules, D: Renderer + 'static>(
    config: Config,
    rules: R,
    starting: Starting,
    tested: (impl FnOnce(MachineryRenderer) -> D, Option<Watching>),
    shutdown: Shutdown,
    reload: Reload,
) -> Result<(), ServeError> {
    let calls = crate::log::begin(config.log.format);
    let started = start(&config, rules, starting, tested, &shutdown);
    let (app, listener, cursor_key) = tokio::time::timeout(STARTING, started)
        .await
        .map_err(|_| ServeError::Slow)??;
    let operations = config.operations.clone();
    let (pool, tokens) = (app.db.store().pool(), crate::peers::token_ends(&config)?);
    let monitoring = Monitoring {
        unready: Arc::clone(&app.unready),
        peers: Arc::clone(&app.peers),
        metrics: Metrics::new(calls, pool, starting, tokens, operations.interval.0),
    };
    monitoring.serve(operations.listen).await?;
    let address = listener.local_addr().map_err(|_| ServeError::Listener)?;
    let (api, humans) = (router(Arc::clone(&app)), &app.humans.0);
    let all = crate::pages::beside(api, &config, address, humans, &cursor_key)?;
    tokio::spawn(reload.run(config, app.access.clone()));
    tracing::info!(event = "serving", %address, "bronzeward serves");
    crate::notify::serving(&shutdown);
    let (asked, drain) = (shutdown.clone(), operations.drain.0);
    let serving = axum::serve(listener, all).with_graceful_shutdown(async move {
        asked.wait().await;
        // A balancer goes on sending until it has seen that this process is not ready.
        tokio::time::sleep(drain).await;
    });
    let stopped = async {
        shutdown.wait().await;
        tokio::time::sleep(drain + STOPPING).await;
    };
    tokio::select! {
        biased;
        served = async { serving.await } => served.map_err(|_| ServeError::Listener)?,
        () = stopped => tracing::warn!(event = "stopped-late", "requests were still open"),
    }
    tracing::info!(event = "stopped", "bronzeward stopped");
    Ok(())
}

async fn start<R: Rules, D: Renderer + 'static>(
    config: &Config,
    rules: R,
    starting: Starting,
    (around, watching): (impl FnOnce(MachineryRenderer) -> D, Option<Watching>),
    shutdown: &Shutdown,
) -> Result<(Arc<App<Real<R, D>>>, TcpListener, [u8; 32]), ServeError> {
    if let Some(provider) = &config.provider {
        provider.check_tokens()?;
    }
    let pool = Pool::new(sessions(&config.database)?)
        .map_err(|_| part("database", "gives no sessions"))?;
    migrate::check(&pool).await?;
    let store = Arc::new(PgStore::new(pool.clone()));
    let entropy = Arc::new(SystemEntropy);
    let (epoch, cursor_key) = read_installation(&store)
        .await
        .map_err(|_| part("database", "could not be read"))?;
    let process = Process {
        owner: owner(config, entropy.bits())?,
        epoch: ProcessEpoch(epoch),
    };
    let db: Db<Real<R, D>> = Db::new(store, Arc::clone(&entropy), rules, process);
    let db = match starting {
        Starting::Normal => db,
        Starting::Recovery => db.for_recovery(),
    };
    let ingestion = config.provider.as_ref().map(ingestion).transpose()?;
    let ingestion = ingestion.map(Arc::new);
    let renderer = crate::ingestion::renderer(config).await?;
    let renderer = renderer.map(|started| Arc::new(around(started)));
    let ingester = crate::ingestion::ingester(config, &db, ingestion.as_ref(), renderer.as_ref())?;
    if let (Some(ingester), Some(named)) = (ingester.clone(), &config.ingestion) {
        let every = named.sweep.0;
        tokio::spawn(async move { ingester.sweeps(every).await });
    }
    let (notifier, alerts) = (Arc::new(Bells::default()), Arc::new(LoggedAlerts));
    let worker = crate::publication::worker(config, &db, renderer.as_ref(), &notifier)?;
    // A recovery start runs no job worker; its controller only observes.
    let worker = worker
        .filter(|_| starting == Starting::Normal)
        .map(Arc::new);
    if let Some(worker) = worker.clone() {
        let stop = shutdown.clone();
        tokio::spawn(async move { worker.run(stop.wait()).await });
    }
    let controller =
        crate::execution::controller(config, &db, renderer.as_ref(), &notifier, &alerts)?;
    let executes = controller.is_some();
    if let Some(controller) = controller {
        let stop = shutdown.clone();
        let controller = Arc::new(controller);
        tokio::spawn(async move { controller.run(stop.wait()).await });
    }
    if let Some(settings) = watching {
        crate::dependency::run(config, &db, settings, &alerts, shutdown)?;
    }
    let observed = crate::observed::observed(config, &db, ingestion.as_ref(), &notifier, &alerts);
    let (observed, stop) = (Arc::new(observed), shutdown.clone());
    let observer = Arc::clone(&observed);
    tokio::spawn(async move { observer.run(stop.wait()).await });
    let apps = match &config.apps {
        Some(apps) => Some(crate::apps::run(apps, &db, &notifier, &alerts, shutdown).await?),
        None => None,
    };
    let recoverer = crate::execution::recoverer(config, &db, renderer.as_ref(), &alerts)?;
    let started = db.clone();
    let unready = crate::readiness::unready(pool, shutdown.clone(), move || started.start_mode());
    let humans = Arc::new(Humans(identity_provider(config, rules)?));
    let peers = Arc::new(crate::peers::peers(config, Arc::clone(&humans))?);
    let app = App {
        peers: Arc::new(move || {
            let peers = Arc::clone(&peers);
            Box::pin(async move { Arc::unwrap_or_clone(peers.value().await) })
        }),
        unready,
        db,
        recoverer,
        entropy,
        humans,
        access: CurrentAccess::new(access(config)?),
        ingestion,
        ingester,
        previewer: worker.map(Previewer::new),
        renderer,
        observed,
        apps,
        readers: bronzeward_http::sent::Readers::default(),
        notifier,
        cursor_key: CursorKey::new(cursor_key),
        controller_lease: config
            .execution
            .as_ref()
            .filter(|_| executes)
            .map(|part| Span::from(part.lease.0)),
        served: served(config, executes),
        stopping: {
            let shutdown = shutdown.clone();
            Arc::new(move || shutdown.asked())
        },
    };
    let listener = TcpListener::bind(config.listen)
        .await
        .map_err(|_| part("listen", "cannot be bound"))?;
    Ok((Arc::new(app), listener, cursor_key))
}

async fn read_installation(
    store: &PgStore,
) -> Result<(bronzeward_words::id::EpochId, [u8; 32]), bronzeward_engine::ports::store::StoreError>
{
    let mut snapshot = store.snapshot().await?;
    let installation = snapshot.installation().await?;
    let key = snapshot.cursor_key().await?;
    snapshot.close().await;
    Ok((installation.epoch, key))
}

/// `<instance>/<pid>/<start token>`: a restart is another owner.
fn owner(config: &Config, token: u128) -> Result<Owner, ServeError> {
    let instance = config
        .execution
        .as_ref()
        .map(|execution| execution.instance.as_str())
        .or(config
            .ingestion
            .as_ref()
            .map(|ingestion| ingestion.instance.as_str()))
        .unwrap_or("bronzeward");
    Owner::new(instance, std::process::id(), token)
        .map_err(|_| part("execution.instance", "is no part of an owner string"))
}

fn key(name: &str) -> Result<KeyName, ServeError> {
    KeyName::parse(name).ok_or(part("provider.keys", "is a Transit key's name"))
}

pub(crate) fn ingestion(provider: &Provider) -> Result<Ingestion, ServeError> {
    let keys = IngestionKeys {
        baseline: key(&provider.keys.baseline)?,
        staging: key(&provider.keys.staging)?,
        digest: key(&provider.keys.digest)?,
    };
    Ok(Ingestion::new(
        &endpoint(provider)?,
        credential(provider, Identity::Ingestion)?,
        keys,
    ))
}

fn served(config: &Config, executes: bool) -> Served {
    let execution = config.execution.clone();
    let defaults = execution
        .as_ref()
        .map(|execution| execution.plan_defaults.clone())
        .unwrap_or_default();
    Served {
        version: env!("CARGO_PKG_VERSION").to_owned(),
        max_token_lifetime_seconds: config.auth.oidc.max_token_lifetime.0.as_secs(),
        settle_floor_seconds: execution
            .as_ref()
            .map_or(crate::config::LEAST_SETTLE_FLOOR, |part| {
                part.settle_floor.0
            })
            .as_secs(),
        max_transport_deadline_seconds: execution
            .as_ref()
            .map_or(0, |part| part.max_transport_deadline.0.as_secs()),
        ingestion_claim: config
            .ingestion
            .as_ref()
            .map(|part| (part.lease.0.as_secs(), part.absolute_expiry.0.as_secs())),
        plan_defaults: ServedDefaults {
            expires_in_seconds: defaults.expires_in.0.as_secs(),
            max_observation_age_seconds: defaults.max_observation_age.0.as_secs(),
            check_validity_seconds: defaults.check_validity.0.as_secs(),
            transport_deadline_seconds: defaults.transport_deadline.0.as_secs(),
            verification_deadline_seconds: defaults.verification_deadline.0.as_secs(),
            max_attempts: u64::from(defaults.max_attempts),
        },
        settle_floor: execution.map(|part| Span::from(part.settle_floor.0)),
        execution: executes,
    }
}

//! The ingestion workflow's parts, as a configuration names them.

use std::sync::Arc;
use std::time::Duration;

use bronzeward_core::ingestion::Timers;
use bronzeward_core::time::Span;
use bronzeward_engine::ingestion::{Ingester, Settings};
use bronzeward_engine::ports::node::ReadLimits;
use bronzeward_engine::ports::renderer::Renderer;
use bronzeward_engine::world::Db;
use bronzeward_machinery::{Confinement, MachineryRenderer, Settings as Workers, StartError};
use bronzeward_openbao::{Ingestion, Metadata};
use bronzeward_talos::ReadOnlyTalos;
use bronzeward_words::rules::Rules;
use bronzeward_words::talos::Contract;

use crate::config::provider::Identity;
use crate::config::{self, Config};
use crate::parts::{Real, SystemTasks, SystemTimer};
use crate::run::{ServeError, credential, endpoint, part};

/// How long a node may take to accept a connection, and to answer a call.
const LIMITS: ReadLimits = ReadLimits {
    connect: Duration::from_secs(5),
    call: Duration::from_secs(10),
};

/// The renderer's workers, where a configuration names them.
pub async fn renderer(config: &Config) -> Result<Option<MachineryRenderer>, ServeError> {
    let Some(named) = &config.renderer else {
        return Ok(None);
    };
    start_renderer(named).await.map(Some).map_err(|error| {
        tracing::error!(event = "renderer-not-started", %error, "the renderer did not start");
        part("renderer", "did not start; the log says why")
    })
}

pub(crate) async fn start_renderer(
    named: &config::Renderer,
) -> Result<MachineryRenderer, StartError> {
    let workers = |program| Workers {
        count: named.workers,
        deadline: named.deadline.0,
        memory: named.memory.0,
        confinement: match named.confinement {
            config::Confinement::Required => Confinement::Required,
            config::Confinement::BestEffort => Confinement::BestEffort,
        },
        ..Workers::new(program)
    };
    let any = named.worker.iter().map(|program| (None, workers(program)));
    let each = named.programs.iter();
    let each = each.map(|(minor, program)| (Contract::parse(minor), workers(program)));
    MachineryRenderer::start_all(any.chain(each).collect()).await
}

/// The workflow, in a process with a provider and a renderer.
pub fn ingester<R: Rules, D: Renderer + 'static>(
    config: &Config,
    db: &Db<Real<R, D>>,
    ingestion: Option<&Arc<Ingestion>>,
    renderer: Option<&Arc<D>>,
) -> Result<Option<Ingester<Real<R, D>>>, ServeError> {
    let (Some(named), Some(provider)) = (&config.ingestion, &config.provider) else {
        return Ok(None);
    };
    let (Some(ingestion), Some(renderer)) = (ingestion, renderer) else {
        return Ok(None);
    };
    let metadata = Metadata::new(
        &endpoint(provider)?,
        credential(provider, Identity::Metadata)?,
    );
    let timers = Timers::ordered(
        Span::from(named.heartbeat.0),
        Span::from(named.lease.0),
        Span::from(named.absolute_expiry.0),
    );
    Ok(Some(Ingester {
        db: db.clone(),
        ingestion: Arc::clone(ingestion),
        metadata: Arc::new(metadata),
        reader: Arc::new(ReadOnlyTalos),
        renderer: Arc::clone(renderer),
        timer: Arc::new(SystemTimer),
        tasks: Arc::new(SystemTasks),
        settings: Settings {
            timers: timers.ok_or(part(
                "ingestion",
                "heartbeat, lease and absoluteExpiry are in this order",
            ))?,
            limits: LIMITS,
        },
    }))
}

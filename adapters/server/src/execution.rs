//! The controller's parts, as a configuration names them.

use std::sync::Arc;
use std::time::Duration;

use bronzeward_core::time::Span;
use bronzeward_engine::node_observation::Observer;
use bronzeward_engine::operation::{Controller, Parts, Settings};
use bronzeward_engine::ports::node::ReadLimits;
use bronzeward_engine::ports::provider::KeyName;
use bronzeward_engine::ports::renderer::Renderer;
use bronzeward_engine::recovery::look::{Eyes, Recoverer};
use bronzeward_engine::world::Db;
use bronzeward_openbao::{Executor, Metadata};
use bronzeward_talos::{MutatingTalos, ReadOnlyTalos};
use bronzeward_words::rules::Rules;

use crate::config::provider::Identity;
use crate::config::{Config, Provider};
use crate::parts::{Alerts, Bells, Real, SystemTasks, SystemTimer};
use crate::run::{ServeError, credential, endpoint, part};

/// How long a node may take to accept a connection, and to answer a call.
pub(crate) const LIMITS: ReadLimits = ReadLimits {
    connect: Duration::from_secs(5),
    call: Duration::from_secs(10),
};

/// How often approved plans are looked for where no wake-up says so.
const INTERVAL: Duration = Duration::from_secs(5);

/// How long an accepted configuration is left to settle between two looks at its node.
const SETTLING: Duration = Duration::from_secs(1);

pub(crate) fn executor(provider: &Provider) -> Result<Arc<Executor>, ServeError> {
    let artifact_key = KeyName::parse(&provider.keys.artifact)
        .ok_or(part("provider.keys", "is a Transit key's name"))?;
    let credential = credential(provider, Identity::Executor)?;
    let executor = Executor::new(&endpoint(provider)?, credential, artifact_key);
    Ok(Arc::new(executor))
}

/// The reader of nodes, with the executor's read of their access.
pub fn observer<R: Rules, D: Renderer + 'static>(
    provider: &Provider,
    db: &Db<Real<R, D>>,
) -> Result<Observer<Real<R, D>>, ServeError> {
    Ok(observing(executor(provider)?, db))
}

fn observing<R: Rules, D: Renderer + 'static>(
    executor: Arc<Executor>,
    db: &Db<Real<R, D>>,
) -> Observer<Real<R, D>> {
    Observer::new(db.clone(), executor, Arc::new(ReadOnlyTalos), LIMITS)
}

/// The acts of recovery mode; they look at machines where this process executes.
pub fn recoverer<R: Rules, D: Renderer + 'static>(
    config: &Config,
    db: &Db<Real<R, D>>,
    renderer: Option<&Arc<D>>,
    alerts: &Arc<Alerts>,
) -> Result<Recoverer<Real<R, D>>, ServeError> {
    let eyes = match (&config.provider, &config.execution) {
        (Some(provider), Some(_)) => {
            let executor = executor(provider)?;
            let metadata = Metadata::new(
                &endpoint(provider)?,
                credential(provider, Identity::Metadata)?,
            );
            Some(Eyes {
                observer: observing(Arc::clone(&executor), db).comparing(renderer.cloned()),
                executor,
                metadata: Arc::new(metadata),
                alerts: Arc::clone(alerts),
            })
        }
        _ => None,
    };
    let db = db.clone();
    Ok(Recoverer { db, eyes })
}

/// The controller, in a process with a provider that executes.
pub fn controller<R: Rules, D: Renderer + 'static>(
    config: &Config,
    db: &Db<Real<R, D>>,
    renderer: Option<&Arc<D>>,
    notifier: &Arc<Bells>,
    alerts: &Arc<Alerts>,
) -> Result<Option<Controller<Real<R, D>>>, ServeError> {
    let (Some(provider), Some(execution)) = (&config.provider, &config.execution) else {
        return Ok(None);
    };
    let metadata = Metadata::new(
        &endpoint(provider)?,
        credential(provider, Identity::Metadata)?,
    );
    // One client of the provider serves the readings and the artifacts.
    let executor = executor(provider)?;
    let parts = Parts {
        db: db.clone(),
        observer: observing(Arc::clone(&executor), db).comparing(renderer.cloned()),
        executor,
        metadata: Arc::new(metadata),
        renderer: renderer.map(Arc::clone),
        writer: Arc::new(MutatingTalos::new()),
        timer: Arc::new(SystemTimer),
        tasks: Arc::new(SystemTasks),
        notifier: Arc::clone(notifier),
        alerts: Arc::clone(alerts),
    };
    // A pass extends what this process only keeps, and looks where a reading is due.
    let lease = execution.lease.0;
    let interval = INTERVAL.min(execution.recovery_interval.0).min(lease / 3);
    let settings = Settings {
        interval,
        longest_pause: execution.drift_interval.0.max(INTERVAL),
        lease: Span::from(lease),
        recovery_interval: execution.recovery_interval.0,
        drift_interval: execution.drift_interval.0,
        drift_alert_delay: Span::from(execution.drift_alert_delay.0),
        settling: SETTLING,
    };
    Ok(Some(Controller::new(parts, settings)))
}

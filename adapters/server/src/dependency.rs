//! The dependency monitor's parts, as a configuration names them, and its lines in the log.

use std::sync::Arc;

use bronzeward_engine::dependency::{Monitor, Settings};
use bronzeward_engine::ports::renderer::Renderer;
use bronzeward_engine::ports::store::DependencyAlert;
use bronzeward_engine::world::Db;
use bronzeward_openbao::Metadata;
use bronzeward_wake::Shutdown;
use bronzeward_words::rules::Rules;

use crate::config::Config;
use crate::config::provider::Identity;
use crate::parts::{Alerts, Real, SystemTimer};
use crate::run::{ServeError, credential, endpoint};

/// Runs the monitor beside the server's requests, in a process with a provider.
pub fn run<R: Rules, D: Renderer + 'static>(
    config: &Config,
    db: &Db<Real<R, D>>,
    settings: Settings,
    alerts: &Arc<Alerts>,
    shutdown: &Shutdown,
) -> Result<(), ServeError> {
    let Some(provider) = &config.provider else {
        return Ok(());
    };
    let metadata = Metadata::new(
        &endpoint(provider)?,
        credential(provider, Identity::Metadata)?,
    );
    let monitor = Arc::new(Monitor {
        db: db.clone(),
        metadata: Arc::new(metadata),
        timer: Arc::new(SystemTimer),
        alerts: Arc::clone(alerts),
        settings,
    });
    let (watchdog, stop) = (Arc::clone(&monitor), shutdown.clone());
    tokio::spawn(async move { watchdog.watch(stop.wait()).await });
    let stop = shutdown.clone();
    tokio::spawn(async move { monitor.run(stop.wait()).await });
    Ok(())
}

/// The line of an alert: names, paths and versions, and how to undo what can be undone.
pub(crate) fn line(alert: &DependencyAlert) {
    let row = &alert.row;
    let subject = row.subject.as_ref();
    let of = subject.map(|subject| &subject.dependency);
    let reason = subject.and_then(|subject| subject.reason);
    let releases: Vec<&str> = alert
        .releases
        .iter()
        .map(|release| release.as_str())
        .collect();
    tracing::warn!(
        event = "dependency-alert",
        alert = %row.id,
        kind = row.kind.name(),
        dependency = subject.map(|subject| subject.id.to_string()),
        class = subject.map(|subject| subject.class.name()),
        reason = reason.map(|reason| reason.name()),
        undo = reason.and_then(|reason| reason.undo()),
        object = of.map(|of| of.object.as_str()),
        version = of.map(|of| of.version),
        created = of.map(|of| of.created.as_str()),
        scheduled = subject.and_then(|subject| subject.scheduled.as_deref()),
        releases = releases.join(" "),
        "{}",
        row.kind.said()
    );
}

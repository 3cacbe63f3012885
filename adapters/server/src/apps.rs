//! The steward as a configuration names its parts, and the command that checks its store.

use std::marker::PhantomData;
use std::sync::Arc;
use std::time::Duration;

use bronzeward_apps::ports::Fault;
use bronzeward_apps::steward::{Options, Steward, StewardWorld};
use bronzeward_engine::app::{AppLedger, Deployment};
use bronzeward_engine::ports::renderer::Renderer;
use bronzeward_engine::ports::store::AppAlertRow;
use bronzeward_engine::ports::{Notifier as _, Wake};
use bronzeward_engine::world::Db;
use bronzeward_objects::{ControlBucket, SystemRuntime};
use bronzeward_wake::Shutdown;
use bronzeward_words::rules::Rules;
use clap::Subcommand;

use crate::commands::ConfigFile;
use crate::config::{Apps, Config};
use crate::parts::{Alerts, Bells, Real};
use crate::power::PowerProgram;
use crate::run::{ServeError, part};

/// How long a start waits for the store's check.
const CHECKING: Duration = Duration::from_secs(8);

struct Stewarding<R, D>(PhantomData<fn() -> (R, D)>);

impl<R: Rules, D: Renderer + 'static> StewardWorld for Stewarding<R, D> {
    type Rules = R;
    type Runtime = SystemRuntime;
    type Control = ControlBucket;
    type Ledger = AppLedger<Real<R, D>>;
    type Power = PowerProgram;
}

/// Starts the steward. A store that lacks something refuses the start. One that is away does not,
/// since machines may need the server then: the steward waits until the store has passed.
pub(crate) async fn run<R: Rules, D: Renderer + 'static>(
    apps: &Apps,
    db: &Db<Real<R, D>>,
    bells: &Arc<Bells>,
    alerts: &Arc<Alerts>,
    shutdown: &Shutdown,
) -> Result<Deployment, ServeError> {
    let (timing, bucket) = (apps.lengths()?, Arc::new(apps.bucket()?));
    let passed = match tokio::time::timeout(CHECKING, bucket.check(None)).await {
        Ok(Err(lack @ Fault::Unfit(_))) => return Err(ServeError::Objects(lack)),
        checked => checked == Ok(Ok(())),
    };
    let ledger = AppLedger {
        db: db.clone(),
        alerts: Arc::clone(alerts),
    };
    let options = Options {
        timing,
        probe: apps.probe()?,
        power_automatic: apps.power_automatic.then(|| timing.card_interval() * 10),
    };
    let mut steward = Steward::<Stewarding<R, D>>::new(
        (Arc::clone(&bucket), Arc::new(SystemRuntime), db.rules()),
        Arc::new(ledger),
        Arc::new(PowerProgram::new(apps.power_check.clone())),
        options,
    );
    let (bells, shutdown) = (Arc::clone(bells), shutdown.clone());
    tokio::spawn(async move {
        while !passed && let Err(fault) = bucket.check(None).await {
            tracing::warn!(event = "objects-not-checked", %fault, "the steward waits for its store");
            tokio::time::sleep(timing.rest).await;
        }
        while !shutdown.asked() {
            let pause = steward.pass().await;
            bells.wait(Wake::App, pause).await;
        }
    });
    Ok(Deployment {
        recipient: apps.recipient.clone(),
        timing,
    })
}

/// An alert's line in the log.
pub(crate) fn line(row: &AppAlertRow) {
    let (app, alert, about, say) = (row.app, row.alert, row.about.as_str(), &row.say);
    match (row.stands, alert.is_incident()) {
        (true, true) => tracing::error!(event = "app-incident", %app, %alert, about, "{say}"),
        (true, false) => tracing::warn!(event = "app-warning", %app, %alert, about, "{say}"),
        (false, _) => {
            tracing::info!(event = "app-alert-ended", %app, %alert, about, "it has ended")
        }
    }
}

#[derive(Debug, Subcommand)]
pub enum ObjectsCommand {
    /// Try on the control bucket all that apps need of a store, with objects that are deleted again.
    Check {
        #[command(flatten)]
        file: ConfigFile,
    },
}

impl ObjectsCommand {
    pub(crate) async fn run(self) -> Result<Vec<String>, ServeError> {
        let Self::Check { file } = self;
        let apps = Config::read(&file.config)?.apps;
        let bucket = apps.ok_or(part("apps", "is required"))?.bucket()?;
        bucket.check(None).await.map_err(ServeError::Objects)?;
        Ok(vec![
            "the control bucket does all that apps need".to_owned(),
        ])
    }
}

//! The agent on its real ports, from its checks to the signal that ends it.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bronzeward_apps::ports::Fault;
use bronzeward_custody::Region;
use bronzeward_host::{DataFolder, Host, Key, Launcher, NotOpened, OWN_EXECUTABLE, kernel_boot};
use bronzeward_hosting::ports::HostWorld;
use bronzeward_hosting::{Agent, Identity, Ports, Room};
use bronzeward_objects::{ControlBucket, LaneBuckets, RegionBucket, SystemRuntime};
use bronzeward_replica::Replicator;
use bronzeward_words::rules::Enforced;
use tokio::signal::unix::{Signal, SignalKind, signal};

use crate::check::{self, Buckets, Report};
use crate::config::{Config, ConfigError};
use crate::{metrics, notify};

/// How long the last writes may take to be stored after the programs had their grace. With the
/// usual grace, that is less than systemd waits.
const STORING_MOST: Duration = Duration::from_secs(60);

pub struct Real;

impl HostWorld for Real {
    type Rules = Enforced;
    type Runtime = SystemRuntime;
    type Control = ControlBucket;
    type Bucket = RegionBucket;
    type Lanes = LaneBuckets;
    type Folder = DataFolder;
    type Programs = Launcher;
    type Replicas = Replicator;
}

/// Why the process does not end with 0.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Ended {
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error("data: another agent works in this folder")]
    Taken,
    /// A line for each.
    #[error("{0}")]
    Lacks(String),
    #[error("{0} of the checks failed")]
    Checks(usize),
    #[error("{0}")]
    System(&'static str),
    #[error("not every app was closed in time; the next start takes their disks up")]
    Unclosed,
}

fn lacks(about: &'static str) -> impl Fn(Fault) -> Ended {
    move |fault| Ended::Lacks(format!("{about}: {fault}"))
}

fn nothing_lacks(report: &Report) -> Result<(), Ended> {
    let lines = report.lacks();
    let lines: String = (lines.map(|(about, fault)| format!("{about}: {fault}\n"))).collect();
    lines.is_empty().then_some(()).ok_or(Ended::Lacks(lines))
}

struct Signals {
    terminate: Signal,
    interrupt: Signal,
}

impl Signals {
    fn of(kind: SignalKind) -> Result<Signal, Ended> {
        signal(kind).map_err(|_| Ended::System("signals cannot be received"))
    }

    async fn end(&mut self) {
        tokio::select! {
            _ = self.terminate.recv() => {}
            _ = self.interrupt.recv() => {}
        }
    }
}

pub(crate) async fn run<W: HostWorld>(
    config: &Config,
    around: impl FnOnce(Ports<Real>) -> Ports<W>,
) -> Result<(), Ended> {
    let mut patrol = Signals::of(SignalKind::user_defined1())?;
    let mut signals = Signals {
        terminate: Signals::of(SignalKind::terminate())?,
        interrupt: Signals::of(SignalKind::interrupt())?,
    };
    let mut report = check::machine(config).await;
    let buckets = Buckets::open(config, &mut report);
    nothing_lacks(&report)?;
    let (identity, ports) = put_together(config, &buckets)?;
    let agent = Agent::<W>::new(identity, config.timing, around(ports));
    if let Some(address) = config.metrics {
        metrics::serve(address, Arc::clone(&agent)).await?;
    }
    tokio::select! {
        tried = wait_for_the_store(config, &buckets) => tried?,
        () = signals.end() => return Ok(()),
    }

    let (host, name, region) = (config.host, &config.name, &config.region);
    tracing::info!(event = "running", %host, name, region, "the agent runs");
    let running = Arc::clone(&agent);
    let mut running = pin!(tokio::spawn(async move { running.run().await }));
    loop {
        tokio::select! {
            _ = &mut running => return Err(Ended::System("its loop has ended unasked")),
            _ = patrol.recv() => agent.patrol_now(),
            () = signals.end() => break,
        }
    }
    tracing::info!(event = "ending", "the agent closes its apps");
    notify::stopping();
    agent.end();
    match tokio::time::timeout(config.timing.stop_grace + STORING_MOST, running).await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(_)) | Err(_) => Err(Ended::Unclosed),
    }
}

fn put_together(config: &Config, buckets: &Buckets) -> Result<(Identity, Ports<Real>), Ended> {
    let key = Key::load(&config.key).map_err(lacks("key"))?;
    let identity = Identity {
        host: config.host,
        name: config.name.clone(),
        region: Region(config.region.clone()),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        key: key.recipient().to_owned(),
        room: Room {
            spare_bytes: config.disk_spare,
            fullest_percent: config.disk_fullest,
        },
    };
    let boot = kernel_boot().map_err(lacks("boot"))?;
    let folder = DataFolder::open(&config.data, boot, key, config.files_most);
    let folder = folder.map_err(|refusal| match refusal {
        NotOpened::Taken => Ended::Taken,
        NotOpened::Fault(fault) => lacks("data")(fault),
    })?;
    let host = Host {
        name: config.name.clone(),
        region: config.region.clone(),
        address: config.address,
        executable: OWN_EXECUTABLE.into(),
    };
    let opened = buckets.control.clone().zip(buckets.own.clone());
    let (control, bucket) = opened.ok_or(Ended::System("a bucket is not opened"))?;
    let ports = Ports {
        rules: Enforced,
        runtime: Arc::new(SystemRuntime),
        control: Arc::new(control),
        bucket: Arc::new(bucket),
        lanes: Arc::new(buckets.lanes.clone()),
        programs: Arc::new(Launcher::new(&folder, host)),
        replicas: Arc::new(Replicator::new(&config.worker, folder.path())),
        folder: Arc::new(folder),
    };
    Ok((identity, ports))
}

/// A store that lacks something ends the agent; one that is away is asked again.
async fn wait_for_the_store(config: &Config, buckets: &Buckets) -> Result<(), Ended> {
    let mut told = false;
    loop {
        let mut report = Report::default();
        buckets.try_own(config, &mut report).await;
        if (report.lacks()).any(|(_, fault)| matches!(fault, Fault::Unfit(_))) {
            return nothing_lacks(&report);
        }
        // Also while it waits: a machine's start is not to hang on the store.
        if !std::mem::replace(&mut told, true) {
            notify::running();
        }
        let Some((about, fault)) = report.lacks().next() else {
            return Ok(());
        };
        tracing::warn!(event = "store-away", about, %fault, "the agent waits for the store");
        tokio::time::sleep(config.timing.rest).await;
    }
}

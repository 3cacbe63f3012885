//! The publish worker: from a queued operation to a release, or to a recorded failure.
//!
//! What it may do is what its fields name: it reads pinned values and encrypts as the compiler,
//! reads nodes through the observer, and holds no client that changes one.

pub mod artifact;
mod commit;
mod compile;
pub mod continuation;
pub mod job;
mod pins;
pub mod preview;
mod readings;
pub(crate) mod refusal;
pub mod request;
mod reuse;
mod seal;
mod snapshot;
mod together;
mod unit;

pub(crate) use compile::{built, installed};

use std::future::Future;
use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Duration;

use bronzeward_core::machine::MachineIdentity;
use bronzeward_core::problem::Problem;
use bronzeward_core::time::{DbTime, Span};

use crate::ingestion::unless;
use crate::lease::{interval, leased};
use crate::node_observation::Observer;
use crate::ports::provider::KeyName;
use crate::ports::store::{Store, StoreError};
use crate::ports::{Notifier, Timer, Wake};
use crate::tx::Failure;
use crate::world::{Db, World};

use job::{NotOwned, Owned};

/// A publish job's timers: `ingestion.lease` and `ingestion.heartbeat`, which staging claims have
/// too.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    pub lease: Span,
    pub heartbeat: Duration,
}

/// What a publication needs of the world.
pub struct Worker<W: World> {
    pub db: Db<W>,
    pub compiler: Arc<W::Compiler>,
    pub metadata: Arc<W::Metadata>,
    pub renderer: Arc<W::Renderer>,
    pub observer: Observer<W>,
    pub notifier: Arc<W::Notifier>,
    pub timer: Arc<W::Timer>,
    pub tasks: Arc<W::Tasks>,
    /// The Transit key that artifacts are encrypted under, by its name.
    pub artifact_key: KeyName,
    /// Changes with the code that compiles: what another build compiled is compiled again.
    pub build: &'static str,
    /// So many machines are compiled while those before them are encrypted.
    pub batch: NonZeroUsize,
    pub settings: Settings,
}

/// Why a pass ended without a release.
#[derive(Debug)]
pub(crate) enum Stop {
    /// Recorded as the operation's failure.
    Refused(Box<Problem>),
    /// Nothing is recorded: the job is another worker's, or is claimed again once its lease
    /// has lapsed.
    Left(&'static str),
}

impl From<Problem> for Stop {
    fn from(problem: Problem) -> Self {
        Self::Refused(Box::new(problem))
    }
}

impl From<StoreError> for Stop {
    /// A read that failed.
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Fault | StoreError::Unique(_) | StoreError::Integrity(_) => {
                Problem::internal("The server failed. Nothing was committed.").into()
            }
            StoreError::Deadlock | StoreError::Unavailable | StoreError::CommitUnknown => {
                Self::Left("the database did not answer")
            }
        }
    }
}

impl<W: World> Worker<W> {
    /// Claims and runs jobs until `shutdown` ends. A job that is under way then is left where
    /// it stands: its lease lapses, and the next claim runs it again.
    pub async fn run(&self, shutdown: impl Future<Output = ()> + Send) {
        unless(self.work(), shutdown).await;
    }

    async fn work(&self) {
        loop {
            match job::claim(&self.db, self.settings.lease).await {
                Ok(owned) => self.run_job(&owned).await,
                Err(Failure::Refused(NotOwned::Superseded)) => {
                    tracing::warn!(
                        event = "publish-worker-superseded",
                        "a recovery entry replaced this process's epoch; it publishes nothing more"
                    );
                    // Nothing changes that but a restart.
                    std::future::pending::<()>().await;
                }
                Err(Failure::Refused(NotOwned::Nothing | NotOwned::Lost | NotOwned::Ended)) => {
                    let heartbeat = self.settings.heartbeat;
                    self.notifier.wait(Wake::Publication, heartbeat).await;
                }
                Err(_) => {
                    tracing::warn!(event = "publish-claim-failed", "a job claim failed");
                    self.timer.sleep(self.settings.heartbeat).await;
                }
            }
        }
    }

    /// Runs one claimed job to its end, and keeps its lease. A worker that lost its job stops
    /// where it stands and records nothing.
    pub async fn run_job(&self, owned: &Owned) {
        let Settings { lease, heartbeat } = self.settings;
        let (db, own) = (self.db.clone(), owned.clone());
        let extend = move || {
            let (db, own) = (db.clone(), own.clone());
            async move { job::beat(&db, &own, lease).await }
        };
        let (every, work) = (interval(heartbeat, lease), self.carry_out(owned));
        let ended = leased(&*self.tasks, &self.timer, every, extend, work).await;
        if ended.is_none() {
            let operation = owned.operation;
            tracing::warn!(event = "publication-lost", %operation, "the lease was lost");
        }
    }

    /// The publication, or the record of its failure.
    async fn carry_out(&self, owned: &Owned) {
        let operation = owned.operation;
        let problem = match self.pass(owned).await {
            Ok(release) => {
                tracing::info!(event = "published", %operation, %release, "a release was published");
                return;
            }
            Err(Stop::Left(why)) => {
                tracing::warn!(event = "publication-left", %operation, why, "a publication was left");
                return;
            }
            Err(Stop::Refused(problem)) => *problem,
        };
        tracing::info!(event = "publication-failed", %operation, code = %problem.code, "a publication failed");
        if let Err(failure) = job::fail(&self.db, owned, &problem).await {
            let lost = matches!(failure, Failure::Refused(_));
            tracing::warn!(
                event = "publication-failure-unrecorded",
                %operation,
                lost,
                "a publication's failure could not be recorded"
            );
        }
    }

    /// One publication, from its snapshot to its commit.
    async fn pass(&self, owned: &Owned) -> Result<bronzeward_words::id::ReleaseId, Stop> {
        let mut snapshot = snapshot::take(&self.db, owned.bound).await?;
        let evidence = readings::of_machines(self, owned, &mut snapshot).await?;
        let pinned = pins::read(self, &snapshot).await?;
        let unit = unit::make(self, owned, &snapshot, &evidence, pinned).await?;
        commit::t3(self, owned, &snapshot, &evidence, &unit).await
    }

    /// The database's time now, for what is classified next.
    pub(crate) async fn now(&self) -> Result<DbTime, Stop> {
        Ok(self.db.store().clock().await?)
    }
}

/// A transaction of the job that ended without its effect.
pub(crate) fn stop<R>(failure: &Failure<R>) -> Stop {
    match failure {
        Failure::Unavailable => Stop::Left("the database was lost"),
        Failure::Unknown => Stop::Left("a commit's outcome is unknown"),
        Failure::Deadlock
        | Failure::Refused(_)
        | Failure::Unique(_)
        | Failure::Integrity(_)
        | Failure::Fault => crate::request::request_problem(failure).into(),
    }
}

pub(crate) fn identity(machine: &crate::rows::MachineRow) -> MachineIdentity {
    MachineIdentity {
        key: machine.key.clone(),
        talos_cluster: machine.talos_cluster.clone(),
    }
}

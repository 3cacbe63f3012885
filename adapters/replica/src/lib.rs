//! The replicator: one worker process for each stay packs and unpacks its app's database.

mod wire;
mod worker;

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bronzeward_apps::ports::{Fault, LocalFile};
use bronzeward_custody::{Level, Moment};
use bronzeward_hosting::ports::{Alarm, Packed, Place, Replicas, Verify};

use wire::{Answer, Request};
use worker::{Ended, Worker};

/// Its workers are children of this process, and end with it or with the last clone.
#[derive(Clone)]
pub struct Replicator {
    program: PathBuf,
    data: PathBuf,
    workers: Arc<Mutex<BTreeMap<Place, Arc<Worker>>>>,
}

impl Replicator {
    /// `data` is the agent's data folder. Nothing is started before it is needed.
    pub fn new(worker: &Path, data: &Path) -> Replicator {
        let absolute = |path| std::path::absolute(path).unwrap_or_else(|_| PathBuf::from(path));
        Replicator {
            program: absolute(worker),
            data: absolute(data),
            workers: Arc::default(),
        }
    }

    /// Whether a worker starts on this machine, confines itself and answers.
    pub async fn check(&self) -> Result<(), Fault> {
        let worker = Worker::start(&self.program, None, None);
        let answer = worker.ask(Request::Check).await;
        worker.stop();
        worker.gone().await;
        answer.map_err(|Ended(fault)| fault)?.accepted().map(drop)
    }

    fn workers(&self) -> MutexGuard<'_, BTreeMap<Place, Arc<Worker>>> {
        self.workers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn worker(&self, place: Place) -> Arc<Worker> {
        let mut workers = self.workers();
        let last = workers.get(&place);
        if let Some(worker) = last.filter(|worker| worker.serves()) {
            return Arc::clone(worker);
        }
        let stay = Some(self.stay(place));
        let worker = Arc::new(Worker::start(&self.program, stay, last.cloned()));
        workers.insert(place, Arc::clone(&worker));
        worker
    }

    /// Asks a second worker where the first has died, but not where it was told to end.
    async fn ask(&self, place: Place, request: Request) -> Result<Answer, Fault> {
        let worker = self.worker(place);
        let answer = match worker.ask(request.clone()).await {
            Err(Ended(fault)) if !worker.was_stopped() => {
                tracing::warn!(app = %place.app, %fault, "another replica worker is started");
                self.worker(place).ask(request).await
            }
            answer => answer,
        };
        answer.map_err(|Ended(fault)| fault)?.accepted()
    }

    fn stay(&self, place: Place) -> PathBuf {
        self.data.join(place.path())
    }

    fn spool(&self, place: Place) -> PathBuf {
        self.data.join(place.spool()).join("packed")
    }

    fn database(&self, place: Place, database: &str) -> Result<PathBuf, Fault> {
        let parts = || Path::new(database).components();
        let named = |part| matches!(part, Component::Normal(_));
        let within = parts().all(|part| named(part) || part == Component::CurDir);
        if !within || !parts().any(named) {
            let say = "the database is not a path below the app's folder";
            return Err(Fault::Unfit(say.into()));
        }
        Ok(self.data.join(place.folder()).join(database))
    }

    fn file(&self, file: &LocalFile) -> PathBuf {
        self.data.join(&file.0)
    }
}

impl Replicas for Replicator {
    async fn capture(
        &self,
        place: Place,
        database: &str,
        after: u64,
    ) -> Result<Vec<Packed>, Fault> {
        let request = Request::Capture {
            database: self.database(place, database)?,
            spool: self.spool(place),
            after,
        };
        if !self.stay(place).exists() {
            return Ok(Vec::new());
        }
        Ok(self.ask(place, request).await?.files())
    }

    async fn resume(
        &self,
        place: Place,
        database: &str,
        position: u64,
        mark: Option<&str>,
    ) -> Result<bool, Fault> {
        let request = Request::Resume {
            database: self.database(place, database)?,
            spool: self.spool(place),
            after: position,
            mark: mark.map(str::to_owned),
        };
        Ok(self.ask(place, request).await?.resumed)
    }

    async fn mark(&self, place: Place) -> Result<String, Fault> {
        Ok(self.ask(place, Request::Mark).await?.mark)
    }

    async fn full(&self, place: Place, database: &str) -> Result<Packed, Fault> {
        let request = Request::Full {
            database: self.database(place, database)?,
            spool: self.spool(place),
        };
        self.ask(place, request).await?.file()
    }

    async fn merge(&self, place: Place, level: Level, files: &[Packed]) -> Result<Packed, Fault> {
        if level == 0 {
            return Err(Fault::Unfit("a merged file is not of level 0".into()));
        }
        let request = Request::Merge {
            spool: self.spool(place),
            level,
            files: files.iter().map(|one| self.file(&one.file)).collect(),
        };
        self.ask(place, request).await?.file()
    }

    async fn alarms(&self, place: Place, database: &str, now: Moment) -> Result<Vec<Alarm>, Fault> {
        let request = Request::Alarms {
            database: self.database(place, database)?,
            now_ms: now.0,
        };
        if !self.stay(place).exists() {
            return Ok(Vec::new());
        }
        Ok(self.ask(place, request).await?.alarms())
    }

    async fn release(&self, place: Place) {
        let Some(worker) = self.workers().get(&place).cloned() else {
            return;
        };
        worker.stop();
        worker.gone().await;
        let mut workers = self.workers();
        if (workers.get(&place)).is_some_and(|last| Arc::ptr_eq(last, &worker)) {
            workers.remove(&place);
        }
    }

    async fn unpack(
        &self,
        place: Place,
        database: &str,
        files: &[LocalFile],
        verify: Verify,
    ) -> Result<(), Fault> {
        let request = Request::Unpack {
            database: self.database(place, database)?,
            spool: self.spool(place),
            files: files.iter().map(|file| self.file(file)).collect(),
            verify_files: verify.files,
            verify_database: verify.database,
        };
        self.release(place).await;
        if files.is_empty() {
            return Ok(());
        }
        let worker = self.worker(place);
        // Nobody expects a database to appear after this future was dropped.
        let _stopping = worker.stopping();
        let answer = worker.ask(request).await;
        self.release(place).await;
        answer.map_err(|Ended(fault)| fault)?.accepted().map(drop)
    }
}

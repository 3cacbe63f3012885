//! The port `Programs` on processes and ports of this machine.

mod asking;
mod front;
mod installed;
mod order;
mod passing;

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, TcpListener};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bronzeward_apps::ports::Fault;
use bronzeward_custody::Seen;
use bronzeward_hosting::ports::{Answer, Launch, Place, Programs};
use bronzeward_words::apps::{AppProgram, EncryptedVariables};
use bronzeward_words::id::AppId;
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::folder::{DataFolder, database_files};
use crate::namespace::{self, Ending, Namespace, Order, Record};
use crate::turns::{Turns, blocking};
use crate::{disk, held};
use front::Fronts;
use installed::Digests;

const REACH_WITHIN: Duration = Duration::from_secs(3);

#[derive(Clone, Debug)]
pub struct Host {
    /// For `BW_HOST`.
    pub name: String,
    /// For `BW_REGION`.
    pub region: String,
    /// Where the apps' clients arrive.
    pub address: IpAddr,
    /// A program whose `main` begins with [`crate::enter`], such as [`crate::OWN_EXECUTABLE`].
    pub executable: PathBuf,
}

/// What its programs print goes to this process's standard output.
#[derive(Clone)]
pub struct Launcher(Arc<Inner>);

struct Inner {
    folder: DataFolder,
    host: Host,
    turns: Turns,
    digests: Digests,
    launches: Launches,
    fronts: Fronts,
}

/// This agent's last launch in each stay, until it is stopped.
#[derive(Clone, Default)]
struct Launches(Arc<Mutex<BTreeMap<Place, Arc<Launched>>>>);

struct Launched {
    port: u16,
    record: Record,
    runs: AtomicBool,
}

impl Launches {
    fn last(&self, place: Place) -> Option<Arc<Launched>> {
        held(&self.0).get(&place).cloned()
    }

    /// After a program's end its port may be anybody's.
    fn running(&self, place: Place) -> Option<Arc<Launched>> {
        self.last(place)
            .filter(|last| last.runs.load(Ordering::SeqCst))
    }

    fn forget(&self, place: Place) {
        held(&self.0).remove(&place);
    }
}

impl Launcher {
    pub fn new(folder: &DataFolder, host: Host) -> Launcher {
        let launches = Launches::default();
        Launcher(Arc::new(Inner {
            folder: folder.clone(),
            fronts: Fronts::new(host.address, launches.clone()),
            host,
            turns: Turns::default(),
            digests: Digests::default(),
            launches,
        }))
    }

    async fn run(
        self,
        place: Place,
        program: AppProgram,
        order: Order,
        port: u16,
    ) -> Result<(), Fault> {
        let Inner {
            folder,
            host,
            launches,
            ..
        } = &*self.0;
        if !folder.has_lock(place.app) {
            return Err(Fault::Away(
                "this agent does not hold the app's lock".into(),
            ));
        }
        launches.forget(place);
        self.with_record(place, |earlier| earlier.kill()).await?;
        self.installed(&program).await?;

        let mut namespace = Namespace::make(&host.executable).await?;
        let (path, record) = (folder.layout().launch(place), namespace.record.clone());
        blocking(move || disk::write_record(&path, &record)).await?;
        namespace.launch(&order).await?;

        let record = namespace.record.clone();
        let launched = Arc::new(Launched {
            port,
            record,
            runs: AtomicBool::new(true),
        });
        held(&launches.0).insert(place, launched.clone());
        tokio::spawn(async move {
            let Ending { status, signal } = namespace.ending().await;
            launched.runs.store(false, Ordering::SeqCst);
            tracing::info!(app = %place.app, status, signal, "a program ended");
            namespace.hold().await;
        });
        Ok(())
    }

    /// Nothing is done where no launch was recorded.
    async fn with_record<T: Default + Send + 'static>(
        &self,
        place: Place,
        work: impl FnOnce(Record) -> Result<T, Fault> + Send + 'static,
    ) -> Result<T, Fault> {
        let path = self.0.folder.layout().launch(place);
        blocking(move || disk::read_record(&path)?.map_or(Ok(T::default()), work)).await
    }
}

impl Programs for Launcher {
    async fn listen(&self, app: AppId, port: u32) -> Result<(), Fault> {
        self.0.fronts.listen(app, port)
    }

    fn unlisten(&self, app: AppId) {
        self.0.fronts.unlisten(app);
    }

    fn traffic(&self, place: Place, on: bool) {
        self.0.fronts.traffic(place, on);
    }

    async fn launch(&self, place: Place, launch: Launch<'_>) -> Result<(), Fault> {
        let port = free_port()?;
        let order = order::of(&self.0.folder, &self.0.host, place, launch, port)?;
        let run = self
            .clone()
            .run(place, launch.settings.program.clone(), order, port);
        self.0.turns.run(place.path(), run).await
    }

    async fn runs(&self, place: Place) -> bool {
        self.0.launches.running(place).is_some()
    }

    async fn ask(&self, place: Place, path: &str) -> Answer {
        match self.0.launches.last(place) {
            Some(launched) => asking::ask(launched, path).await,
            None => Answer::None,
        }
    }

    async fn call(&self, place: Place, path: &str) -> bool {
        match self.0.launches.running(place) {
            Some(launched) => asking::call(launched.port, path).await,
            None => false,
        }
    }

    async fn stop(&self, place: Place, grace: Duration, whole: bool) {
        let own = self.clone();
        let stop = async move {
            // What this agent launched is ended even where somebody has removed the record.
            let last = own.0.launches.last(place).map(|last| last.record.clone());
            let stop = move |record: Record| record.stop(grace, whole);
            match last {
                Some(record) => blocking(move || stop(record)).await?,
                None => own.with_record(place, stop).await?,
            }
            own.0.launches.forget(place);
            Ok(())
        };
        if let Err(fault) = self.0.turns.run(place.path(), stop).await {
            tracing::warn!(app = %place.app, %fault, "a program was not stopped");
        }
    }

    async fn see(&self, place: Place, database: Option<&str>) -> Result<Seen, Fault> {
        let (own, folder) = (self.clone(), self.0.folder.layout().folder(place));
        let files = database.into_iter().flat_map(database_files);
        let files: Vec<_> = files.map(|file| folder.join(file)).collect();
        let see = async move {
            let count = |record: Record| Ok(record.processes()?.len());
            Ok(Seen {
                locked: own.0.folder.has_lock(place.app),
                processes: own.with_record(place, count).await?,
                holders: blocking(move || namespace::holders(&files)).await?,
            })
        };
        self.0.turns.run(place.path(), see).await
    }

    fn opens(&self, file: &str) -> bool {
        self.0.folder.key().open(file).is_some()
    }

    fn can_set(&self, variables: &EncryptedVariables) -> Result<(), Fault> {
        order::opened(self.0.folder.key(), variables).map(drop)
    }

    async fn installed(&self, program: &AppProgram) -> Result<(), Fault> {
        let (inner, program) = (self.0.clone(), program.clone());
        blocking(move || inner.digests.check(&program)).await
    }

    async fn reaches(&self, address: &str) -> bool {
        matches!(
            timeout(REACH_WITHIN, TcpStream::connect(address)).await,
            Ok(Ok(_))
        )
    }
}

/// Another process may take it before the program does, which [`Programs::ask`] then shows.
fn free_port() -> Result<u16, Fault> {
    let found = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).and_then(|socket| {
        let port = socket.local_addr()?.port();
        front::stop_listening(&socket);
        Ok(port)
    });
    found.map_err(|error| Fault::Away(format!("no port is free for the program: {}", error.kind())))
}

//! A server process: composed as the real one is, of the same workflows over simulated ports.
//!
//! It reads the installation at its start, keeps that epoch, and runs its loops until it is
//! killed.

mod house;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bronzeward_core::fence::Owner;
use bronzeward_core::ingestion::Timers;
use bronzeward_core::plan::{PlanDefaults, PlanLimits};
use bronzeward_core::recovery::StartMode;
use bronzeward_core::recovery::epoch::ProcessEpoch;
use bronzeward_core::time::Span;
use bronzeward_engine::dependency::{Monitor, Settings as Watching};
use bronzeward_engine::ingestion::{Ingester, Settings as Ingesting};
use bronzeward_engine::node_observation::Observer;
use bronzeward_engine::observed::Observed;
use bronzeward_engine::operation::{Controller, Parts, Settings as Dispatching};
use bronzeward_engine::ports::node::ReadLimits;
use bronzeward_engine::ports::provider::KeyName;
use bronzeward_engine::ports::store::{RequestReads, Snapshot, Store};
use bronzeward_engine::ports::{Entropy, Timer};
use bronzeward_engine::principal::authenticate::{Access, Denied};
use bronzeward_engine::recovery::look::{Eyes, Recoverer};
use bronzeward_engine::release::{Settings as Publishing, Worker};
use bronzeward_engine::world::{Db, Process};
use bronzeward_words::Role;

pub use house::{Asking, House, Insisted, Order};

use crate::hazard::Hazard;
use crate::ports::provider::{Key, SimOrphans};
use crate::ports::renderer::SimRenderer;
use crate::ports::runtime::{ISSUER, SimBells, SimHumans};
use crate::sched::ProcessId;
use crate::sim::Sim;
use crate::world::{Model, Ports};

/// The deployment's lengths: shorter than a real one's by the same measure, so that leases
/// lapse and floors pass within a seed's steps.
pub const LEASE: Span = Span::seconds(10);
pub const CLAIM_LEASE: Span = Span::seconds(10);
pub const CLAIM_EXPIRY: Span = Span::seconds(60);
pub const HEARTBEAT: Duration = Duration::from_secs(3);
pub const SETTLE_FLOOR: Span = Span::seconds(6);
pub const LIMITS: ReadLimits = ReadLimits {
    connect: Duration::from_secs(2),
    call: Duration::from_secs(4),
};
pub const PLANS: PlanLimits = PlanLimits {
    defaults: PlanDefaults {
        expires_in: 240,
        max_observation_age: 20,
        check_validity: 20,
        transport_deadline: 5,
        verification_deadline: 20,
        max_attempts: 3,
    },
    max_transport: 8,
};

/// The dependency monitor's: three of its intervals are longer than a slow answer.
pub const WATCHING: Watching = Watching {
    interval: Duration::from_secs(10),
    request: Duration::from_secs(4),
    idle_session: Duration::from_secs(30),
    holder: Duration::from_secs(10),
    lasting: Duration::from_secs(30),
    batch: 2,
};

/// What a request is served with.
pub struct Server {
    pub id: ProcessId,
    pub db: Db<Model>,
    pub humans: Arc<SimHumans>,
    pub access: Access,
    pub ingester: Ingester<Model>,
    pub observer: Observer<Model>,
    pub recoverer: Recoverer<Model>,
    pub monitor: Arc<Monitor<Model>>,
    pub observed: Arc<Observed<Model>>,
    /// The report is a tool of the operator's; the world runs it beside a server.
    pub orphans: Arc<SimOrphans>,
    pub renderer: Arc<SimRenderer>,
    pub notifier: Arc<SimBells>,
}

fn access(denied: &BTreeSet<&'static str>) -> Access {
    let human = |name: &&str| Denied::Human {
        issuer: ISSUER.to_owned(),
        subject: (*name).to_owned(),
    };
    let service = |name: &&str| Denied::Service {
        identity: None,
        name: Some((*name).to_owned()),
    };
    let group = |role: Role| (role, BTreeSet::from([role.as_str().to_owned()]));
    let roles = [
        Role::Viewer,
        Role::Author,
        Role::Publisher,
        Role::Approver,
        Role::RecoveryAdmin,
    ];
    Access {
        denied: denied
            .iter()
            .flat_map(|name| [human(name), service(name)])
            .collect(),
        roles: roles.into_iter().map(group).collect(),
    }
}

/// The loops that a server runs beside the requests it answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Loops {
    pub sweeps: bool,
    pub publications: bool,
    pub dispatch: bool,
    pub monitor: bool,
    pub observed: bool,
}

impl Loops {
    pub const ALL: Loops = Loops {
        sweeps: true,
        publications: true,
        dispatch: true,
        monitor: false,
        observed: false,
    };
    /// With the dependency monitor, whose questions would fill the steps of every seed.
    pub const WATCHING: Loops = Loops {
        monitor: true,
        ..Loops::ALL
    };
    /// It answers requests and does what it is told.
    pub const NONE: Loops = Loops {
        sweeps: false,
        publications: false,
        dispatch: false,
        monitor: false,
        observed: false,
    };
}

/// Starts a server: a task of its process.
pub async fn boot(sim: Arc<Sim>, id: ProcessId, recovery: bool) {
    let loops = match sim.state().hazard {
        Hazard::Losses => Loops::WATCHING,
        Hazard::Observed => Loops {
            observed: true,
            ..Loops::ALL
        },
        _ => Loops::ALL,
    };
    bring_up(sim, id, recovery, loops).await;
}

/// The same with some of its loops.
pub async fn bring_up(sim: Arc<Sim>, id: ProcessId, recovery: bool, loops: Loops) {
    let ports = Ports::of(&sim, id);
    let epoch = loop {
        let read = async {
            let mut snapshot = ports.store.snapshot().await?;
            let installation = snapshot.installation().await;
            snapshot.close().await;
            installation
        };
        match read.await {
            Ok(installation) => break installation.epoch,
            Err(_) => ports.timer.sleep(Duration::from_secs(1)).await,
        }
    };
    let owner = Owner::new("model", id.0, ports.entropy.bits()).expect("a legal owner");
    let rules = {
        let mut state = sim.state();
        let denied = state.house.denying.clone();
        state.house.owners.insert(id, owner.clone());
        state.house.began_in.insert(id, epoch);
        state.house.denied.insert(id, denied);
        state.rules
    };
    let process = Process {
        owner,
        epoch: ProcessEpoch(epoch),
    };
    let (store, entropy) = (Arc::clone(&ports.store), Arc::clone(&ports.entropy));
    let db: Db<Model> = Db::new(store, entropy, rules, process);
    let db = match recovery {
        true => db.for_recovery(),
        false => db,
    };
    let server = Arc::new(compose(&sim, id, &ports, db));
    run(&sim, &ports, &server, loops);
    let mut state = sim.state();
    state.trace(id, "is up");
    state.house.up.insert(id, server);
}

fn compose(sim: &Sim, id: ProcessId, ports: &Ports, db: Db<Model>) -> Server {
    let access = access(&sim.state().house.denied[&id]);
    let observing = sim.state().outside.observing;
    let timers = Timers::ordered(Span::from(HEARTBEAT), CLAIM_LEASE, CLAIM_EXPIRY);
    let (executor, reader) = (Arc::clone(&ports.executor), Arc::clone(&ports.reader));
    let observer = Observer::new(db.clone(), executor, reader, LIMITS);
    let observer = observer.comparing(Some(Arc::clone(&ports.renderer)));
    Server {
        id,
        humans: Arc::clone(&ports.humans),
        access,
        ingester: Ingester {
            db: db.clone(),
            ingestion: Arc::clone(&ports.ingestion),
            metadata: Arc::clone(&ports.metadata),
            reader: Arc::clone(&ports.reader),
            renderer: Arc::clone(&ports.renderer),
            timer: Arc::clone(&ports.timer),
            tasks: Arc::clone(&ports.tasks),
            settings: Ingesting {
                timers: timers.expect("timers in their order"),
                limits: LIMITS,
            },
        },
        recoverer: Recoverer {
            db: db.clone(),
            eyes: Some(Eyes {
                observer: observer.clone(),
                executor: Arc::clone(&ports.executor),
                metadata: Arc::clone(&ports.metadata),
                alerts: Arc::clone(&ports.alerts),
            }),
        },
        monitor: Arc::new(Monitor {
            db: db.clone(),
            metadata: Arc::clone(&ports.metadata),
            timer: Arc::clone(&ports.timer),
            alerts: Arc::clone(&ports.alerts),
            settings: WATCHING,
        }),
        observed: Arc::new(Observed {
            db: db.clone(),
            secrets: Some(Arc::clone(&ports.ingestion)),
            normaliser: Some(Arc::clone(&ports.normaliser)),
            notifier: Arc::clone(&ports.notifier),
            alerts: Arc::clone(&ports.alerts),
            settings: observing,
            memory: Arc::default(),
        }),
        orphans: Arc::clone(&ports.orphans),
        observer,
        renderer: Arc::clone(&ports.renderer),
        notifier: Arc::clone(&ports.notifier),
        db,
    }
}

/// The loops of a server.
fn run(sim: &Arc<Sim>, ports: &Ports, server: &Server, loops: Loops) {
    let id = server.id;
    let key = KeyName::parse(Key::Artifact.name()).expect("a legal key name");
    let worker = Worker::<Model> {
        db: server.db.clone(),
        compiler: Arc::clone(&ports.compiler),
        metadata: Arc::clone(&ports.metadata),
        renderer: Arc::clone(&ports.renderer),
        observer: server.observer.clone(),
        notifier: Arc::clone(&ports.notifier),
        timer: Arc::clone(&ports.timer),
        tasks: Arc::clone(&ports.tasks),
        artifact_key: key,
        build: "simulated",
        // The few machines of a world make several.
        batch: const { std::num::NonZeroUsize::new(2).unwrap() },
        settings: Publishing {
            lease: LEASE,
            heartbeat: HEARTBEAT,
        },
    };
    let parts = Parts::<Model> {
        db: server.db.clone(),
        observer: server.observer.clone(),
        executor: Arc::clone(&ports.executor),
        metadata: Arc::clone(&ports.metadata),
        renderer: Some(Arc::clone(&ports.renderer)),
        writer: Arc::clone(&ports.writer),
        timer: Arc::clone(&ports.timer),
        tasks: Arc::clone(&ports.tasks),
        notifier: Arc::clone(&ports.notifier),
        alerts: Arc::clone(&ports.alerts),
    };
    let settings = Dispatching {
        interval: Duration::from_secs(2),
        longest_pause: Duration::from_secs(16),
        lease: LEASE,
        recovery_interval: Duration::from_secs(4),
        drift_interval: Duration::from_secs(10),
        drift_alert_delay: Span::seconds(7),
        settling: Duration::from_millis(500),
    };
    let controller = Arc::new(Controller::new(parts, settings));
    let ingester = server.ingester.clone();
    if loops.sweeps {
        spawn(sim, id, async move {
            ingester.sweeps(Duration::from_secs(12)).await;
        });
    }
    // A recovery start runs no job worker; its controller only observes.
    if loops.publications && server.db.start_mode() == StartMode::Normal {
        spawn(sim, id, async move {
            worker.run(std::future::pending()).await;
        });
    }
    if loops.dispatch {
        spawn(sim, id, async move {
            controller.run(std::future::pending()).await;
        });
    }
    if loops.observed {
        let observed = Arc::clone(&server.observed);
        spawn(sim, id, async move {
            observed.run(std::future::pending()).await;
        });
    }
    if loops.monitor {
        let (passes, looks) = (Arc::clone(&server.monitor), Arc::clone(&server.monitor));
        spawn(sim, id, async move {
            passes.run(std::future::pending()).await;
        });
        spawn(sim, id, async move {
            looks.watch(std::future::pending()).await;
        });
    }
}

fn spawn(sim: &Arc<Sim>, process: ProcessId, work: impl Future<Output = ()> + Send + 'static) {
    sim.state().sched.spawned.push(crate::sched::Spawned {
        process,
        work: Box::pin(work),
    });
}

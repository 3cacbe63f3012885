//! The loop that makes a world go on: one timer at a time, and the task that waited for it.

use std::collections::BTreeMap;
use std::future::Future;
use std::sync::{Arc, MutexGuard, OnceLock};
use std::task::{Context, Waker};
use std::time::Duration;

use bronzeward_apps::ports::Runtime;
use bronzeward_apps::steward::{Options, Steward};
use bronzeward_hosting::{Agent, Identity, Ports, Room};
use bronzeward_without::Without;

use crate::judges::Violation;
use crate::plan::Weather;
use crate::ports::Port;
use crate::sched::{Due, Ms, SECOND, Sim, Work};
use crate::trace::{self, note};
use crate::world::{Errand, Part, TIMING, World, ms, region};

/// A run that takes more has a loop without a wait.
const STEPS_MOST: u64 = 3_000_000;
/// Within which a world must come to rest.
const HORIZONS: Ms = 20;

/// Why a run did not go to its end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    Violated(Violation),
    /// The world itself has failed, which proves nothing.
    Error(String),
}

pub struct Run {
    sim: Sim,
    /// Each with its actor.
    tasks: Vec<Option<(usize, Work)>>,
    agents: BTreeMap<usize, Arc<Agent<Port>>>,
    pub steps: u64,
}

/// Timers and errands hold tasks, which hold the world.
impl Drop for Run {
    fn drop(&mut self) {
        let errands = {
            let mut world = self.world();
            world
                .actors
                .iter_mut()
                .for_each(|actor| actor.alive = false);
            std::mem::take(&mut world.errands)
        };
        drop(errands);
    }
}

impl Run {
    /// A world in which nobody runs yet.
    pub(crate) fn new(seed: u64, rules: Without, weather: Weather, traced: bool) -> Run {
        Run {
            sim: Sim::new(World::new(seed, rules, weather, traced)),
            tasks: Vec::new(),
            agents: BTreeMap::new(),
            steps: 0,
        }
    }

    /// With its agents and its stewards.
    pub(crate) fn started(seed: u64, rules: Without, weather: Weather, traced: bool) -> Run {
        let run = Run::new(seed, rules, weather, traced);
        let mut world = run.world();
        for host in 0..world.hosts.len() {
            note!(world, world.hosts[host].name, "is {}", world.hosts[host].id);
            let late = world.within(0..=SECOND);
            world.after(late, move |world| world.start_agent(host));
        }
        for _ in 0..weather.stewards {
            let late = world.within(0..=2 * SECOND);
            world.after(late, World::start_steward);
        }
        drop(world);
        run
    }

    pub(crate) fn world(&self) -> MutexGuard<'_, World> {
        self.sim.world()
    }

    /// Goes on for so long, or until the world is as wanted; says whether it is.
    pub(crate) fn until(&mut self, most: Ms, wanted: impl Fn(&World) -> bool) -> Result<bool, End> {
        let (sim, end) = (self.sim.clone(), self.world().now + most);
        loop {
            let mut world = sim.world();
            if let Some(violation) = &world.judges.violation {
                return Err(End::Violated(violation.clone()));
            }
            if !world.errands.is_empty() {
                let errands = std::mem::take(&mut world.errands);
                drop(world);
                errands
                    .into_iter()
                    .for_each(|errand| self.run_errand(errand));
                continue;
            }
            if wanted(&world) {
                return Ok(true);
            }
            let Some((now, due)) = world.sched.next_by(end) else {
                world.now = end;
                return Ok(false);
            };
            world.now = now;
            self.steps += 1;
            if self.steps > STEPS_MOST {
                return Err(End::Error(format!("{STEPS_MOST} steps by {now} ms")));
            }
            match due {
                Due::Do(action) => action(&mut world),
                Due::Poll(task, waker) => {
                    let Some((actor, work)) = &mut self.tasks[task] else {
                        continue;
                    };
                    let (thaws, name) =
                        (world.actors[*actor].frozen_until, world.actors[*actor].name);
                    if thaws > now {
                        let later = world.within(0..=20);
                        world.sched.at(thaws + later, Due::Poll(task, waker));
                        continue;
                    }
                    world.sched.task = task;
                    let traced = world.trace.is_some();
                    drop(world);
                    waker.wake();
                    let mut context = Context::from_waker(Waker::noop());
                    if work.as_mut().poll(&mut context).is_ready() {
                        self.tasks[task] = None;
                    }
                    for line in traced.then(trace::logged).into_iter().flatten() {
                        let mut world = sim.world();
                        note!(world, name, "{line}");
                    }
                }
            }
        }
    }

    pub(crate) fn wait(&mut self, length: Ms) -> Result<(), End> {
        self.until(length, |_| false).map(drop)
    }

    /// Until the world has been at rest at two looks in a row.
    pub(crate) fn rests(&mut self) -> Result<(), End> {
        let (end, mut rested) = (self.world().now + HORIZONS * ms(TIMING.horizon()), false);
        loop {
            self.wait(6 * SECOND)?;
            let mut world = self.world();
            match world.rests() {
                Ok(()) if rested => return Ok(()),
                Err(unrest) if world.now >= end => world.violated(unrest.invariant, unrest.say),
                rests => rested = rests.is_ok(),
            }
        }
    }

    fn run_errand(&mut self, errand: Errand) {
        match errand {
            Errand::Start(actor) => {
                let work = self.compose(actor);
                self.spawn(actor, work);
            }
            Errand::Spawn(actor, work) => self.spawn(actor, work),
            Errand::End(actor) => self.agents.get(&actor).into_iter().for_each(|of| of.end()),
            Errand::Reap(actor) => {
                self.agents.remove(&actor);
                for task in &mut self.tasks {
                    task.take_if(|(of, _)| *of == actor);
                }
            }
        }
    }

    fn spawn(&mut self, actor: usize, work: Work) {
        let mut world = self.sim.world();
        if world.actors[actor].alive {
            let first = world.now + world.within(0..=2);
            let due = Due::Poll(self.tasks.len(), Waker::noop().clone());
            world.sched.at(first, due);
            self.tasks.push(Some((actor, work)));
        }
    }

    /// An agent or a steward, as its program puts it together.
    fn compose(&mut self, actor: usize) -> Work {
        let (sim, port) = (self.sim.clone(), Arc::new(Port::of(&self.sim, actor)));
        let (world, port) = (self.sim.world(), move || Arc::clone(&port));
        let rules = world.rules;
        let Part::Agent { host } = world.actors[actor].part else {
            let options = Options {
                timing: TIMING,
                probe: "probe".to_owned(),
                power_automatic: (world.weather.power_automatic).then_some(Duration::from_secs(50)),
            };
            let mut steward =
                Steward::<Port>::new((port(), port(), rules), port(), port(), options);
            return Box::pin(async move {
                loop {
                    let wait = steward.pass().await;
                    port().sleep(wait).await;
                }
            });
        };
        let identity = Identity {
            host: world.hosts[host].id,
            name: world.hosts[host].name.to_owned(),
            region: region(world.hosts[host].region),
            version: "simulated".to_owned(),
            key: "recipient".to_owned(),
            room: Room::default(),
        };
        drop(world);
        let ports = Ports {
            rules,
            runtime: port(),
            control: port(),
            bucket: port(),
            lanes: port(),
            folder: port(),
            programs: port(),
            replicas: port(),
        };
        let agent = Agent::<Port>::new(identity, TIMING, ports);
        self.agents.insert(actor, Arc::clone(&agent));
        Box::pin(async move {
            agent.run().await;
            let mut world = sim.world();
            note!(world, world.hosts[host].name, "the agent has ended");
            world.lose_agent(host, SECOND);
        })
    }

    /// Runs work on the ports of a steward and of a host of each region, in a calm world without
    /// judges whose listings have pages of one.
    pub fn on_ports<F>(work: impl FnOnce([Port; 3]) -> F) -> Result<(), End>
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let weather = Weather {
            page: 1,
            ..Weather::CALM
        };
        let mut run = Run::new(0, Without::nothing(), weather, false);
        let [near, far] = [0, 2].map(|host| Part::Agent { host });
        let parts = [Part::Steward { database: 0 }, near, far];
        let ports = parts.map(|part| {
            let actor = run.world().start("test", part, 0);
            Port::of(&run.sim, actor)
        });
        run.world().errands.clear();
        run.world().judges.absent = true;
        let (work, done) = (work(ports), Arc::new(OnceLock::new()));
        let ends = Arc::clone(&done);
        let work = async move {
            work.await;
            ends.get_or_init(|| ());
        };
        run.spawn(0, Box::pin(work));
        match run.until(3600 * SECOND, |_| done.get().is_some())? {
            true => Ok(()),
            false => Err(End::Error("the work does not end".to_owned())),
        }
    }
}

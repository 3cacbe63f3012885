//! The world as agents and stewards see it: one [`Port`] is all the ports of one process.

mod folder;
mod ledger;
mod objects;
mod programs;
mod replicas;

use std::future::Future;
use std::time::Duration;

use bronzeward_apps::ports::{Fault, LocalFile, Runtime};
use bronzeward_apps::steward::StewardWorld;
use bronzeward_custody::{Moment, Region};
use bronzeward_hosting::ports::HostWorld;
use bronzeward_without::Without;

use crate::sched::{Ms, SECOND, Sim};
use crate::trace::note;
use crate::world::{Errand, Part, World, region};
use crate::writes::Content;

pub struct Port {
    sim: Sim,
    actor: usize,
    /// Its host if it is an agent's, its database if a steward's.
    home: usize,
    boot: String,
}

impl HostWorld for Port {
    type Rules = Without;
    type Runtime = Port;
    type Control = Port;
    type Bucket = Port;
    type Lanes = Port;
    type Folder = Port;
    type Programs = Port;
    type Replicas = Port;
}

impl StewardWorld for Port {
    type Rules = Without;
    type Runtime = Port;
    type Control = Port;
    type Ledger = Port;
    type Power = Port;
}

fn away<T>(say: &str) -> Result<T, Fault> {
    Err(Fault::Away(say.to_owned()))
}

fn unfit<T>(say: &str) -> Result<T, Fault> {
    Err(Fault::Unfit(say.to_owned()))
}

impl Port {
    pub(crate) fn of(sim: &Sim, actor: usize) -> Port {
        let world = sim.world();
        let (home, boot) = match world.actors[actor].part {
            Part::Agent { host } => (host, format!("boot-{}", world.hosts[host].boot)),
            Part::Steward { database } => (database, String::new()),
        };
        Port {
            sim: sim.clone(),
            actor,
            home,
            boot,
        }
    }

    pub fn region(&self) -> Region {
        region(self.sim.world().hosts[self.home].region)
    }

    /// A new file of one byte, which every host has.
    pub fn file_of(&self, byte: u8) -> LocalFile {
        let mut world = self.sim.world();
        let name = world.serial().to_string();
        for host in &mut world.hosts {
            (host.files).insert(name.clone(), Content::Bytes([byte].into()));
        }
        LocalFile(name)
    }

    pub fn byte_of(&self, file: &LocalFile) -> Option<u8> {
        match self.sim.world().hosts[self.home].files.get(&file.0)? {
            Content::Bytes(bytes) => bytes.first().copied(),
            _ => None,
        }
    }

    /// A call on the same machine: its effect is one step, before or after a wait.
    async fn local<T>(&self, effect: impl FnOnce(&mut World) -> T) -> T {
        let (wait, first) = {
            let world = &mut *self.sim.world();
            let wait = match world.chance(world.weather.disks) {
                true => Some(world.within(100..=3 * SECOND)),
                false => (world.chance(world.weather.yields)).then(|| world.within(1..=8)),
            };
            match wait {
                Some(wait) => (wait, world.rng.bool()),
                None => return effect(world),
            }
        };
        if first {
            self.sim.sleep(wait).await;
        }
        let done = effect(&mut self.sim.world());
        if !first {
            self.sim.sleep(wait).await;
        }
        done
    }

    /// One that may fail, before its effect or after it.
    fn fallible<T>(
        &self,
        what: &'static str,
        effect: impl FnOnce(&mut World) -> Result<T, Fault>,
    ) -> impl Future<Output = Result<T, Fault>> {
        self.local(move |world| {
            if !world.chance(world.weather.disks) {
                return effect(world);
            }
            let done = world.rng.bool() && effect(world).is_ok();
            note!(
                world,
                world.actors[self.actor].name,
                "!! {what} fails; done: {done}"
            );
            away("a call failed")
        })
    }

    /// A call without a wait. What a killed process's tasks do as they are dropped has no effect.
    fn at_once(&self, effect: impl FnOnce(&mut World)) {
        let world = &mut *self.sim.world();
        if world.actors[self.actor].alive {
            effect(world);
        }
    }
}

impl Runtime for Port {
    fn now(&self) -> Moment {
        let world = self.sim.world();
        Moment(world.moment().0 + world.actors[self.actor].skew)
    }

    fn sleep(&self, length: Duration) -> impl Future<Output = ()> + Send {
        let length = Ms::try_from(length.as_millis()).unwrap_or(Ms::MAX);
        self.sim.sleep(length)
    }

    fn bits(&self) -> u128 {
        self.sim.world().rng.u128(..)
    }

    fn spawn(&self, work: impl Future<Output = ()> + Send + 'static) {
        let errand = Errand::Spawn(self.actor, Box::pin(work));
        self.sim.world().errands.push(errand);
    }
}

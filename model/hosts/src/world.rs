//! All that there is in one run, but for the tasks.

use std::ops::RangeInclusive;
use std::time::Duration;

use bronzeward_custody::{Moment, Region, Timing};
use bronzeward_without::Without;
use bronzeward_words::id::{AppId, HostId, Id, Kind};
use fastrand::Rng;

use crate::bucket::Bucket;
use crate::judges::{App, Judges};
use crate::ledger::Database;
use crate::machine::Host;
use crate::plan::{Cued, Weather};
use crate::requests::Trap;
use crate::sched::{Due, Ms, Sched, Work};

const fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

/// Shorter than a deployment's, so that a seed sees all of them pass.
pub const TIMING: Timing = Timing {
    signed_for: seconds(20),
    request_most: seconds(40),
    clocks: seconds(1),
    window: seconds(60),
    opening: seconds(2),
    ready_within: seconds(10),
    settle: seconds(6),
    stop_grace: seconds(1),
    restart_wait: seconds(1),
    sync: seconds(1),
    poll: seconds(1),
    rest: seconds(5),
    fresh_for: seconds(100),
    unready_warning: seconds(100),
    unready_abort: seconds(600),
    way_back_most: seconds(300),
    folder_interval: seconds(10),
    full_file_interval: seconds(90),
    patrol_interval: seconds(120),
    aside_for: seconds(300),
};

pub const fn ms(length: Duration) -> Ms {
    length.as_millis() as Ms
}

/// 2030-01-01.
const BEGINNING: i64 = 1_893_456_000_000;

/// A region's bucket has its place here, and the control bucket the next.
pub const REGIONS: [&str; 2] = ["ie", "uk"];
pub const CONTROL: usize = REGIONS.len();
pub const HOSTS: [(&str, usize); 4] = [("dub-1", 0), ("dub-2", 0), ("lon-1", 1), ("lon-2", 1)];

pub fn region(place: usize) -> Region {
    Region(REGIONS[place].to_owned())
}

pub fn bucket_of(region: &Region) -> Option<usize> {
    REGIONS.iter().position(|name| *name == region.0)
}

/// One process of ours, from its start to its end.
pub struct Actor {
    pub name: &'static str,
    pub part: Part,
    pub alive: bool,
    pub ended: Option<Ms>,
    pub frozen_until: Ms,
    /// How far its clock is ahead.
    pub skew: Ms,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Agent { host: usize },
    Steward { database: usize },
}

/// What only the run loop can do, as it has the tasks.
pub enum Errand {
    Start(usize),
    Spawn(usize, Work),
    /// The agent is told to end.
    End(usize),
    /// The actor is dead: its tasks go.
    Reap(usize),
}

pub struct World {
    pub now: Ms,
    pub rng: Rng,
    pub rules: Without,
    pub weather: Weather,
    /// Since when nothing strikes any more.
    pub healed: Option<Ms>,
    pub sched: Sched,
    pub errands: Vec<Errand>,
    pub actors: Vec<Actor>,
    pub hosts: Vec<Host>,
    pub buckets: [Bucket; 3],
    pub away_until: [Ms; 3],
    pub traps: Vec<Trap>,
    /// A key that listings of versions leave out, as a store should never do.
    pub unlisted: Option<String>,
    /// When the last of the requests that are held up lands.
    pub last_landing: Ms,
    /// The last is the one in use; the others were replaced by a restore.
    pub databases: Vec<Database>,
    /// The one that people talk to.
    pub desk: usize,
    pub backup: Option<Database>,
    pub apps: Vec<App>,
    /// What strikes once a custody takes a certain step.
    pub cued: Vec<Cued>,
    pub judges: Judges,
    pub trace: Option<String>,
    serial: u64,
}

impl World {
    pub fn new(seed: u64, rules: Without, weather: Weather, traced: bool) -> World {
        let mut world = World {
            now: 0,
            rng: Rng::with_seed(seed),
            rules,
            weather,
            healed: None,
            sched: Sched::default(),
            errands: Vec::new(),
            actors: Vec::new(),
            hosts: Vec::new(),
            buckets: Default::default(),
            away_until: [0; 3],
            traps: Vec::new(),
            unlisted: None,
            last_landing: 0,
            databases: Vec::new(),
            desk: 0,
            backup: None,
            apps: Vec::new(),
            cued: Vec::new(),
            judges: Judges::default(),
            trace: traced.then(String::new),
            serial: 0,
        };
        for (name, region) in HOSTS {
            let host = Host::new(world.mint(), name, region, world.skew());
            world.hosts.push(host);
        }
        let database = Database::new(&mut world);
        world.databases.push(database);
        world
    }

    pub fn after(&mut self, delay: Ms, action: impl FnOnce(&mut World) + Send + 'static) {
        self.sched.at(self.now + delay, Due::Do(Box::new(action)));
    }

    pub fn within(&mut self, range: RangeInclusive<Ms>) -> Ms {
        self.rng.i64(range)
    }

    /// True so many times in a thousand.
    pub fn chance(&mut self, per_mille: u32) -> bool {
        per_mille > 0 && self.rng.u32(..1000) < per_mille
    }

    pub fn pick<T>(&mut self, among: Vec<T>) -> Option<T> {
        self.rng.choice(among)
    }

    pub fn mint<K: Kind>(&mut self) -> Id<K> {
        Id::from_bits(self.rng.u128(..))
    }

    pub fn serial(&mut self) -> u64 {
        self.serial += 1;
        self.serial
    }

    /// Any two clocks are within `clocks` of each other.
    pub fn skew(&mut self) -> Ms {
        let half = self.weather.skew.min(ms(TIMING.clocks) / 2);
        self.within(-half..=half)
    }

    /// By the store's clock, which is the true one.
    pub fn moment(&self) -> Moment {
        Moment(BEGINNING + self.now)
    }

    pub fn start(&mut self, name: &'static str, part: Part, skew: Ms) -> usize {
        let actor = self.actors.len();
        self.actors.push(Actor {
            name,
            part,
            alive: true,
            ended: None,
            frozen_until: 0,
            skew,
        });
        self.errands.push(Errand::Start(actor));
        actor
    }

    pub fn kill(&mut self, actor: usize) {
        (self.actors[actor].alive, self.actors[actor].ended) = (false, Some(self.now));
        self.errands.push(Errand::Reap(actor));
    }

    pub fn host_of(&self, actor: usize) -> Option<usize> {
        match self.actors[actor].part {
            Part::Agent { host } => Some(host),
            Part::Steward { .. } => None,
        }
    }

    pub fn host(&self, id: HostId) -> usize {
        let place = self.hosts.iter().position(|host| host.id == id);
        place.expect("each host is one of this world")
    }

    pub fn app(&self, id: AppId) -> usize {
        let place = self.apps.iter().position(|app| app.id == id);
        place.expect("each app was asked for in this world")
    }

    /// The app whose identifier follows the first slash.
    pub fn app_in(&self, key: &str) -> Option<usize> {
        let (_, rest) = key.split_once('/')?;
        (self.apps.iter()).position(|app| rest.starts_with(app.id.as_str()))
    }
}

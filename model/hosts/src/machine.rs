//! A host: its disk, its power, and the processes of the apps on it.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_custody::Tag;
use bronzeward_hosting::ports::Place;
use bronzeward_words::id::{AppId, HostId};

use crate::sched::{Ms, SECOND};
use crate::trace::note;
use crate::world::{Part, TIMING, World, ms};
use crate::writes::{Content, Damage, Writes};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Power {
    On,
    Restarting,
    Off,
}

pub struct Host {
    pub id: HostId,
    pub name: &'static str,
    pub region: usize,
    pub skew: Ms,
    pub boot: u32,
    pub power: Power,
    /// It went off for good, whatever came back afterwards.
    pub burnt: bool,
    pub agent: Option<usize>,
    pub frozen_until: Ms,
    pub cut_until: Ms,
    pub keyless_until: Ms,
    pub unarchivable_until: Ms,
    /// How each program behaves that is launched before then.
    pub ailment: (Conduct, Ms),
    /// What the next file of a database suffers when it is fetched.
    pub damages: Option<Damage>,
    pub stays: BTreeMap<Place, StayFolder>,
    /// The files of all spools.
    pub files: BTreeMap<String, Content>,
    pub revisions: BTreeMap<AppId, u64>,
    pub processes: Vec<Process>,
    pub locks: BTreeSet<AppId>,
    pub listening: BTreeSet<AppId>,
    pub traffic: BTreeSet<Place>,
    /// When it last showed that it has the key.
    pub key_shown: Option<Ms>,
}

#[derive(Default)]
pub struct StayFolder {
    pub tag: Option<Tag>,
    pub database: Option<Writes>,
    pub files: Writes,
    /// It holds damaged pages, or what is another app's.
    pub spoiled: bool,
    pub captured: Captured,
}

/// The files that the replicator has made.
#[derive(Default)]
pub struct Captured {
    /// The number before the first of them.
    pub after: u64,
    /// What the database is taken to have held at that number.
    pub known: Writes,
    /// What it held at each.
    pub files: Vec<Writes>,
}

impl Captured {
    pub fn last(&self) -> Option<Writes> {
        self.files.last().copied()
    }

    pub fn position(&self) -> u64 {
        self.after + self.files.len() as u64
    }

    pub fn added_by(&self, number: u64) -> Writes {
        let place = (number - self.after - 1) as usize;
        let before = place.checked_sub(1).map(|before| self.files[before]);
        self.files[place] - before.unwrap_or(self.known)
    }
}

impl StayFolder {
    pub fn writes(&self) -> Writes {
        self.database.unwrap_or_default() | self.files
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Conduct {
    Sound,
    /// It writes, and ends without having answered.
    FailsToStart,
    AnswersAfter(Ms),
    Mute,
    DiesAfterAnswer,
    HangsAfterAnswer,
    /// It is mute, and another program answers on its port.
    Squatted,
    LeavesDescendant,
    IgnoresTerm,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Program,
    /// In the program's namespace. It has the database open only while it writes.
    Descendant,
    /// Somebody's own tool, with the database open.
    Stray,
}

#[derive(Clone, Debug)]
pub struct Process {
    pub id: u64,
    pub place: Place,
    pub role: Role,
    pub conduct: Conduct,
    /// The agent that launched it, and whether it ends with that.
    pub parent: Option<(usize, bool)>,
    pub launched: Ms,
    pub answers_from: Ms,
    /// For the judges.
    pub tenure: Option<u64>,
    pub first_answer: Option<Ms>,
}

impl Host {
    pub fn new(id: HostId, name: &'static str, region: usize, skew: Ms) -> Host {
        Host {
            id,
            name,
            region,
            skew,
            boot: 1,
            power: Power::On,
            burnt: false,
            agent: None,
            frozen_until: 0,
            cut_until: 0,
            keyless_until: 0,
            unarchivable_until: 0,
            ailment: (Conduct::Sound, 0),
            damages: None,
            stays: BTreeMap::new(),
            files: BTreeMap::new(),
            revisions: BTreeMap::new(),
            processes: Vec::new(),
            locks: BTreeSet::new(),
            listening: BTreeSet::new(),
            traffic: BTreeSet::new(),
            key_shown: None,
        }
    }

    pub fn of(&self, app: AppId) -> impl Iterator<Item = &Process> {
        let processes = self.processes.iter();
        processes.filter(move |process| process.place.app == app)
    }

    pub fn program(&self, app: AppId) -> Option<&Process> {
        self.of(app).find(|process| process.role == Role::Program)
    }
}

impl World {
    pub fn start_agent(&mut self, host: usize) {
        let machine = &self.hosts[host];
        if machine.power == Power::On && machine.agent.is_none() {
            let (name, skew, frozen_until) = (machine.name, machine.skew, machine.frozen_until);
            let actor = self.start(name, Part::Agent { host }, skew);
            self.actors[actor].frozen_until = frozen_until;
            self.hosts[host].agent = Some(actor);
            note!(self, name, "an agent starts");
        }
    }

    /// The agent's process is gone, and the next one comes after `pause`.
    pub fn lose_agent(&mut self, host: usize, pause: Ms) {
        let machine = &mut self.hosts[host];
        let Some(actor) = machine.agent.take() else {
            return;
        };
        machine.locks.clear();
        machine.listening.clear();
        machine.traffic.clear();
        self.kill(actor);
        let noticed = self.within(1..=300);
        self.end_after(noticed, host, |process| {
            process.parent == Some((actor, true))
        });
        self.after(pause, move |world| world.start_agent(host));
    }

    /// `unsynced` of each stay's newest writes had not reached the disk.
    pub fn cut_power(&mut self, host: usize, power: Power, unsynced: usize) {
        let machine = &mut self.hosts[host];
        (machine.power, machine.frozen_until) = (power, 0);
        machine.boot += 1;
        machine.processes.clear();
        for stay in machine.stays.values_mut() {
            let lost = stay.writes().newest(unsynced);
            stay.database = stay.database.map(|writes| writes - lost);
            stay.files = stay.files - lost;
        }
        self.lose_agent(host, 0);
    }

    /// Those that are there now and are `meant` end after `delay`.
    pub fn end_after(&mut self, delay: Ms, host: usize, meant: impl Fn(&Process) -> bool) {
        let ids: Vec<u64> = (self.hosts[host].processes.iter())
            .filter(|process| meant(process))
            .map(|process| process.id)
            .collect();
        if !ids.is_empty() {
            self.after(delay, move |world| {
                world.end(host, |process| ids.contains(&process.id));
            });
        }
    }

    pub fn end(&mut self, host: usize, meant: impl Fn(&Process) -> bool) {
        let processes = &mut self.hosts[host].processes;
        let ended: Vec<_> = (processes.extract_if(.., |process| meant(process))).collect();
        for Process { role, place, .. } in ended {
            note!(
                self,
                self.hosts[host].name,
                "{role:?} of {} ends",
                place.app
            );
        }
    }

    pub fn launch(&mut self, host: usize, place: Place, parent: (usize, bool)) {
        self.end(host, |old| old.place == place && old.role != Role::Stray);
        let ailment = self.hosts[host].ailment;
        let conduct = match ailment {
            (conduct, until) if until > self.now => conduct,
            _ if self.chance(self.weather.programs) => Conduct::draw(&mut self.rng),
            _ => Conduct::Sound,
        };
        note!(
            self,
            self.hosts[host].name,
            "launches {}: {conduct:?}",
            place.app
        );
        let id = self.begin(host, place, Role::Program, conduct, Some(parent));
        self.judge_launch(host, place);
        match conduct {
            Conduct::FailsToStart => self.end_after(200, host, |process| process.id == id),
            Conduct::LeavesDescendant => {
                self.begin(host, place, Role::Descendant, conduct, Some(parent));
            }
            _ => {}
        }
        self.judge_traffic(host, place);
    }

    /// A new process, which writes from its first moment on.
    pub fn begin(
        &mut self,
        host: usize,
        place: Place,
        role: Role,
        conduct: Conduct,
        parent: Option<(usize, bool)>,
    ) -> u64 {
        let id = self.serial();
        let answers_from = match conduct {
            Conduct::FailsToStart | Conduct::Mute | Conduct::Squatted => Ms::MAX,
            Conduct::AnswersAfter(delay) => self.now + delay,
            _ => self.now + self.within(10..=900),
        };
        let tenure = self.apps[self.app(place.app)].tenure_on(self.hosts[host].id);
        self.hosts[host].processes.push(Process {
            id,
            place,
            role,
            conduct,
            parent,
            launched: self.now,
            answers_from,
            tenure,
            first_answer: None,
        });
        let first = self.within(1..=60);
        self.after(first, move |world| world.work(host, id));
        id
    }

    fn work(&mut self, host: usize, id: u64) {
        let mut processes = self.hosts[host].processes.iter();
        let Some(process) = processes.find(|one| one.id == id).cloned() else {
            return;
        };
        let place = process.place;
        self.judge_work(host, &process);
        self.write(host, place);
        let pace = self.apps[self.app(place.app)].habit.pace;
        if let Some(pace) = pace.filter(|_| self.healed.is_none()) {
            let next = self.within(pace / 4..=pace * 7 / 4);
            self.after(next, move |world| world.work(host, id));
        }
    }

    /// A process of this stay writes, and tells its client so.
    pub fn write(&mut self, host: usize, place: Place) {
        let to_folder = self.chance(self.apps[self.app(place.app)].habit.files);
        self.write_to(host, place, to_folder);
    }

    pub fn write_to(&mut self, host: usize, place: Place, to_folder: bool) {
        let app = self.app(place.app);
        let (habit, write) = (self.apps[app].habit, self.apps[app].written);
        let machine = &mut self.hosts[host];
        let may = habit.pace.is_some() && write < Writes::MOST && machine.frozen_until <= self.now;
        let Some(stay) = machine.stays.get_mut(&place).filter(|_| may) else {
            return;
        };
        match to_folder {
            true => stay.files.add(write),
            false => stay.database.get_or_insert_default().add(write),
        }
        let (name, id) = (machine.name, machine.id);
        self.apps[app].acknowledge(id);
        let what = if to_folder { "file" } else { "row" };
        note!(self, name, "{} writes {write}, a {what}", place.app);
    }
}

impl Conduct {
    /// One that is not sound.
    pub fn draw(rng: &mut fastrand::Rng) -> Conduct {
        let limit = ms(TIMING.ready_within);
        match rng.u32(..10) {
            0 | 1 => Conduct::FailsToStart,
            2 => Conduct::AnswersAfter(rng.i64(limit - 2 * SECOND..=limit + 2 * SECOND)),
            3 => Conduct::Mute,
            4 => Conduct::DiesAfterAnswer,
            5 => Conduct::HangsAfterAnswer,
            6 => Conduct::Squatted,
            7 | 8 => Conduct::LeavesDescendant,
            _ => Conduct::IgnoresTerm,
        }
    }
}

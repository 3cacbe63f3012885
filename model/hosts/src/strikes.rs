//! What befalls hosts, buckets and servers, and the end of that.

use bronzeward_custody::Epoch;
use bronzeward_words::apps::CustodyStep;

use crate::judges::Sometimes;
use crate::machine::{Conduct, Power, Process, Role};
use crate::plan::{Cued, Event, Strike, Weather, Whom};
use crate::sched::{Ms, SECOND};
use crate::trace::note;
use crate::world::{CONTROL, Errand, Part, World};

const BURNT_MOST: usize = 2;

impl World {
    pub fn expect(&mut self, cued: Cued) {
        match cued.cue {
            Some(_) => self.cued.push(cued),
            None => {
                let app = self.rng.usize(..self.apps.len().max(1));
                self.happen(app, cued.event);
            }
        }
    }

    /// The app's custody has taken this step.
    pub fn cue(&mut self, app: usize, step: CustodyStep) {
        let waits = |cued: &mut Cued| cued.cue.is_some_and(|(cue, _)| cue == step);
        // Two at a time: the others wait for the step's next time.
        let due: Vec<_> = self.cued.extract_if(.., waits).take(2).collect();
        for Cued { cue, event } in due {
            let delay = cue.map_or(0, |(_, delay)| delay);
            self.after(delay, move |world| world.happen(app, event));
        }
    }

    fn happen(&mut self, app: usize, event: Event) {
        match event {
            _ if self.healed.is_some() => {}
            Event::Act(act) => self.act(app, act),
            Event::Strike(strike, whom) => {
                let custody = self.apps.get(app).and_then(|app| app.custody());
                let meant = custody.and_then(|custody| match (whom, &custody.moving) {
                    (Whom::Custodian, _) => custody.custodian,
                    (Whom::Other, Some(of)) if custody.custodian == Some(of.to) => Some(of.from),
                    (Whom::Other, Some(moving)) => Some(moving.to),
                    _ => None,
                });
                let host = match meant {
                    Some(host) => self.host(host),
                    None => self.rng.usize(..self.hosts.len()),
                };
                self.strike(host, strike);
            }
        }
    }

    pub fn strike(&mut self, host: usize, strike: Strike) {
        note!(self, self.hosts[host].name, "!! {strike:?}");
        let now = self.now;
        let burnt = self.hosts.iter().filter(|host| host.burnt).count();
        let (machine, program) = (&mut self.hosts[host], |of: &Process| {
            of.role == Role::Program
        });
        match strike {
            Strike::BucketAway(length) => self.away_until[machine.region] = now + length,
            Strike::ControlAway(length) => self.away_until[CONTROL] = now + length,
            Strike::KillSteward(pause) => self.kill_steward(pause),
            Strike::FreezeSteward(length) => {
                if let Some(actor) = self.pick(self.stewards()) {
                    self.actors[actor].frozen_until = now + length;
                }
            }
            Strike::Backup => self.backup = Some(self.database().clone()),
            Strike::Restore(forgets) => self.restore(forgets),
            _ if machine.power != Power::On => {}
            Strike::KillAgent(pause) => self.lose_agent(host, pause),
            Strike::EndAgent => self.errands.extend(machine.agent.map(Errand::End)),
            Strike::Restart(length, unsynced) => {
                self.cut_power(host, Power::Restarting, unsynced);
                self.after(length, move |world| world.switch_on(host));
            }
            Strike::Freeze(length) => {
                machine.frozen_until = machine.frozen_until.max(now + length);
                if let Some(actor) = machine.agent {
                    self.actors[actor].frozen_until = machine.frozen_until;
                }
            }
            Strike::CutOff(length) => machine.cut_until = now + length,
            Strike::Burn(_) if machine.burnt || burnt >= BURNT_MOST => {}
            Strike::Burn(comes_back) => {
                machine.burnt = true;
                self.cut_power(host, Power::Off, 0);
                if comes_back {
                    self.switch_on_after_proof(host);
                }
            }
            Strike::Ail(conduct, length) => machine.ailment = (conduct, now + length),
            Strike::LoseKey(length) => machine.keyless_until = now + length,
            Strike::Unarchivable(length) => machine.unarchivable_until = now + length,
            Strike::Damage(damage) => machine.damages = Some(damage),
            Strike::Stray(length) => {
                let served = machine.traffic.first().copied();
                if let Some(place) = served.filter(|_| machine.frozen_until <= now) {
                    let id = self.begin(host, place, Role::Stray, Conduct::Sound, None);
                    self.end_after(length, host, |process| process.id == id);
                }
            }
            Strike::KillProgram => self.end(host, program),
            Strike::HangProgram => {
                for process in machine.processes.iter_mut().filter(|of| program(of)) {
                    process.conduct = Conduct::Mute;
                }
            }
        }
    }

    pub fn switch_on(&mut self, host: usize) {
        self.hosts[host].power = Power::On;
        self.start_agent(host);
    }

    fn switch_on_after_proof(&mut self, host: usize) {
        if self.judges.proved_off.contains(&host) {
            self.saw(Sometimes::LostHostSwitchedOn);
            return self.switch_on(host);
        }
        self.after(SECOND / 2, move |world| world.switch_on_after_proof(host));
    }

    fn stewards(&self) -> Vec<usize> {
        let runs = |actor: &usize| self.actors[*actor].alive && self.host_of(*actor).is_none();
        (0..self.actors.len()).filter(runs).collect()
    }

    pub fn start_steward(&mut self) {
        let (database, skew) = (self.databases.len() - 1, self.skew());
        self.start("steward", Part::Steward { database }, skew);
    }

    fn kill_steward(&mut self, pause: Ms) {
        if let Some(actor) = self.pick(self.stewards()) {
            self.kill(actor);
            self.after(pause, World::start_steward);
        }
    }

    /// The backup becomes the database in use, and a recovery is entered.
    fn restore(&mut self, forgets: bool) {
        let Some(mut restored) = self.backup.take() else {
            return;
        };
        restored.epoch = Epoch {
            id: self.mint(),
            began: self.moment(),
            entered: true,
        };
        self.desk = self.databases.len();
        self.databases.push(restored);
        for actor in self.stewards().into_iter().skip(usize::from(forgets)) {
            self.kill(actor);
        }
        for _ in 0..self.weather.stewards {
            self.start_steward();
        }
    }

    /// Nothing strikes any more. What has a length runs out, and programs are sound again.
    pub fn heal(&mut self) {
        note!(self, "world", "is healed");
        self.healed = Some(self.now);
        self.weather = Weather {
            requests: 0,
            disks: 0,
            programs: 0,
            ..self.weather
        };
        self.cued.clear();
        self.traps.clear();
        for host in 0..self.hosts.len() {
            self.hosts[host].ailment.1 = 0;
            self.end(host, |process| {
                let hangs = [Conduct::Mute, Conduct::Squatted, Conduct::HangsAfterAnswer];
                hangs.contains(&process.conduct)
            });
        }
    }
}

//! Apps' programs, as an agent launches, asks and stops them.

use std::time::Duration;

use bronzeward_apps::ports::Fault;
use bronzeward_custody::Seen;
use bronzeward_hosting::ports::{Answer, Launch, Place, Programs};
use bronzeward_words::apps::{AppProgram, EncryptedVariables};
use bronzeward_words::id::AppId;

use super::Port;
use crate::machine::{Conduct, Process, Role};
use crate::sched::{Ms, SECOND};
use crate::trace::note;
use crate::world::{World, ms};

/// How long a question waits for a program that has the port and says nothing.
const PATIENCE: Ms = 2 * SECOND;

fn is_program(process: &Process, place: Place) -> bool {
    process.place == place && process.role == Role::Program
}

impl World {
    /// And how long that takes.
    fn answer(&mut self, host: usize, place: Place) -> (Answer, Option<Ms>) {
        let now = self.now;
        let mut processes = self.hosts[host].processes.iter_mut();
        let Some(program) = processes.find(|process| is_program(process, place)) else {
            return (Answer::None, None);
        };
        match program.conduct {
            Conduct::Squatted => return (Answer::Foreign, None),
            Conduct::Mute => return (Answer::None, Some(PATIENCE)),
            // The question is taken, and waits for the program's start.
            Conduct::AnswersAfter(_) if now < program.answers_from => {
                let wait = program.answers_from - now;
                return (Answer::None, Some(wait.min(PATIENCE)));
            }
            _ if now < program.answers_from => return (Answer::None, None),
            Conduct::HangsAfterAnswer => program.conduct = Conduct::Mute,
            _ => {}
        }
        let first = program.first_answer.is_none();
        program.first_answer.get_or_insert(now);
        let program = program.clone();
        if first && program.conduct == Conduct::DiesAfterAnswer {
            let lives = self.within(1..=3 * SECOND);
            self.end_after(lives, host, |process| process.id == program.id);
        }
        self.judge_answer(host, &program);
        (Answer::Own, None)
    }

    /// Says how long it takes.
    fn stop(&mut self, host: usize, place: Place, grace: Ms, whole: bool) -> Ms {
        let mut processes = self.hosts[host].processes.iter();
        let program = processes.find(|process| is_program(process, place));
        let takes = match program.map(|program| program.conduct) {
            None => 1,
            Some(Conduct::IgnoresTerm | Conduct::Mute) => grace,
            Some(_) => {
                self.write(host, place);
                self.within(1..=200).min(grace)
            }
        };
        self.end_after(takes, host, |process| {
            let ends = process.role == Role::Program || whole && process.role == Role::Descendant;
            process.place == place && ends
        });
        takes
    }
}

impl Programs for Port {
    async fn listen(&self, app: AppId, _: u32) -> Result<(), Fault> {
        self.fallible("listen", |world| {
            world.hosts[self.home].listening.insert(app);
            Ok(())
        })
        .await
    }

    fn unlisten(&self, app: AppId) {
        self.at_once(|world| {
            let host = &mut world.hosts[self.home];
            host.listening.remove(&app);
            host.traffic.retain(|place| place.app != app);
        });
    }

    fn traffic(&self, place: Place, on: bool) {
        self.at_once(|world| {
            let host = &mut world.hosts[self.home];
            let changed = match on {
                true => host.traffic.insert(place),
                false => host.traffic.remove(&place),
            };
            if changed {
                let word = if on { "on" } else { "off" };
                note!(world, host.name, "traffic of {} is {word}", place.app);
                world.judge_traffic(self.home, place);
            }
        });
    }

    async fn launch(&self, place: Place, launch: Launch<'_>) -> Result<(), Fault> {
        self.fallible("launch", |world| {
            world.hosts[self.home].stay(place)?;
            world.launch(self.home, place, (self.actor, launch.tied));
            Ok(())
        })
        .await
    }

    async fn runs(&self, place: Place) -> bool {
        self.local(|world| {
            world.hosts[self.home].processes.iter().any(|process| {
                let own = process.parent.is_some_and(|(agent, _)| agent == self.actor);
                is_program(process, place) && own
            })
        })
        .await
    }

    async fn ask(&self, place: Place, _: &str) -> Answer {
        match self.local(|world| world.answer(self.home, place)).await {
            (answer, None) => answer,
            (_, Some(wait)) => {
                self.sim.sleep(wait).await;
                self.sim.world().answer(self.home, place).0
            }
        }
    }

    async fn call(&self, place: Place, path: &str) -> bool {
        self.ask(place, path).await == Answer::Own
    }

    async fn stop(&self, place: Place, grace: Duration, whole: bool) {
        let takes = self.sim.world().stop(self.home, place, ms(grace), whole);
        self.sim.sleep(takes).await;
    }

    async fn see(&self, place: Place, database: Option<&str>) -> Result<Seen, Fault> {
        self.fallible("see", |world| {
            let host = &world.hosts[self.home];
            let but = |role| {
                let here = host.processes.iter().filter(|one| one.place == place);
                here.filter(|one| one.role != role).count()
            };
            Ok(Seen {
                locked: host.locks.contains(&place.app),
                processes: but(Role::Stray),
                holders: database.map_or(0, |_| but(Role::Descendant)),
            })
        })
        .await
    }

    fn opens(&self, _: &str) -> bool {
        let world = &mut *self.sim.world();
        let host = &mut world.hosts[self.home];
        let opens = host.keyless_until <= world.now;
        if opens {
            host.key_shown = Some(world.now);
        }
        opens
    }

    fn can_set(&self, _: &EncryptedVariables) -> Result<(), Fault> {
        Ok(())
    }

    async fn installed(&self, _: &AppProgram) -> Result<(), Fault> {
        self.fallible("installed", |_| Ok(())).await
    }

    async fn reaches(&self, _: &str) -> bool {
        self.local(|_| true).await
    }
}

//! Where programs run, on what, and who reaches them.

use bronzeward_hosting::ports::Place;
use bronzeward_words::apps::CustodyKind;

use super::demand;
use crate::machine::Process;
use crate::sched::SECOND;
use crate::world::{TIMING, World, ms};

impl World {
    pub(super) fn judge_programs(&mut self, app: usize) {
        let id = self.apps[app].id;
        let custodian = self.apps[app].custody().and_then(|now| now.custodian);
        let mut others = self.hosts.iter().filter(|host| Some(host.id) != custodian);
        let other = others.find_map(|host| Some((host.name, host.of(id).next()?.role)));
        if let Some((name, role)) = other {
            let say = format!("{name} is not the custodian of {id}, and has its {role:?}");
            self.violated(super::Invariant::OneProgram, say);
        }
    }

    pub fn judge_launch(&mut self, host: usize, place: Place) {
        let (app, name) = (self.app(place.app), self.hosts[host].name);
        self.judge_programs(app);
        let (stay, truth) = (&self.hosts[host].stays[&place], &self.apps[app]);
        let (spoiled, holds) = (stay.spoiled, stay.writes());
        let (stored, owed) = (truth.safe - holds, truth.owed - holds);
        demand!(self, OwnData, !spoiled, "{name} launches on damaged data");
        demand!(
            self,
            OwnData,
            stored.is_empty(),
            "{name} launches without {stored:?}"
        );
        demand!(
            self,
            NoSilentLoss,
            owed.is_empty(),
            "{name} launches without {owed:?}"
        );
    }

    pub fn judge_work(&mut self, host: usize, process: &Process) {
        let ended = process
            .parent
            .and_then(|(agent, _)| self.actors[agent].ended);
        let attended = ended.is_none_or(|at| self.now - at <= SECOND);
        let name = self.hosts[host].name;
        demand!(
            self,
            Attended,
            attended,
            "a program on {name} has outlived its agent"
        );
    }

    pub fn judge_traffic(&mut self, host: usize, place: Place) {
        let (machine, truth) = (&self.hosts[host], &self.apps[self.app(place.app)]);
        let reached = machine.program(place.app);
        let Some(program) = reached.filter(|_| machine.traffic.contains(&place)) else {
            return;
        };
        let tenure = program.tenure.and_then(|number| truth.tenures.get(&number));
        let open = tenure.is_some_and(|tenure| tenure.opened);
        let at_home = tenure.is_some_and(|tenure| {
            tenure.passed || matches!(tenure.begun_in, CustodyKind::Serving | CustodyKind::Moving)
        });
        let name = machine.name;
        demand!(
            self,
            NoEarlyTraffic,
            open,
            "{name} takes clients before its tenure is open"
        );
        demand!(
            self,
            NoEarlyTraffic,
            at_home,
            "{name} takes clients on trial"
        );
    }

    pub fn judge_answer(&mut self, host: usize, program: &Process) {
        let (app, now) = (self.app(program.place.app), self.now);
        let (truth, first) = (&mut self.apps[app], program.first_answer.unwrap_or(now));
        truth.answered.insert(host, now);
        let in_time = first - program.launched <= ms(TIMING.ready_within);
        if let Some(tenure) = program
            .tenure
            .and_then(|number| truth.tenures.get_mut(&number))
        {
            tenure.tried |= in_time && now - first >= ms(TIMING.settle);
        }
    }
}

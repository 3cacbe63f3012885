//! What stewards make of instructions, and what they tell their database.

use std::collections::BTreeSet;
use std::sync::Arc;

use bronzeward_apps::ports::{Instruction, Order, Outcome};
use bronzeward_custody::Custody;

use super::{Asked, Landing, demand};
use crate::world::{Part, World};

impl World {
    pub(super) fn judge_instruction(
        &mut self,
        landing: &Landing,
        before: Option<&Custody>,
        after: &Custody,
    ) {
        let Part::Steward { database } = self.actors[landing.actor].part else {
            return;
        };
        let mut later = self.databases[database + 1..].iter();
        let behind = later.any(|of| before.is_some_and(|before| before.epoch == of.epoch.id));
        demand!(
            self,
            StewardEpoch,
            !behind,
            "a steward of epoch {database} writes {}",
            after.app
        );
        let new = |_: &_| before.is_none_or(|before| before.instruction != after.instruction);
        let Some(carried) = after.instruction.filter(new) else {
            return;
        };
        let (id, done) = (carried.id, carried.refused.is_none());
        let Some(asked) = self.judges.asked.get_mut(&id) else {
            return self.violated(super::Invariant::TrueCopy, format!("nobody gave {id}"));
        };
        let again = asked.carried.is_some() || asked.settled.is_some();
        asked.carried.get_or_insert(carried.refused);
        let meant = match asked.instruction.order {
            Order::Approve { id, .. } | Order::Abort { id, .. } => {
                before.and_then(|before| Some(before.moving.as_ref()?.id)) == Some(id)
            }
            _ => true,
        };
        demand!(
            self,
            TrueCopy,
            !(done && again),
            "{id} had ended, and is carried out"
        );
        demand!(
            self,
            ByTheTable,
            !done || meant,
            "{id} is done to a move that it did not mean"
        );
    }

    pub fn judge_moves_recorded(&mut self) {
        let moves = &self.database().moves;
        let apps: BTreeSet<_> = moves.iter().map(|(app, _)| app).collect();
        let single = apps.len() == moves.len();
        demand!(
            self,
            ByTheTable,
            single,
            "the database has two open moves of one app"
        );
    }

    pub fn judge_settled(&mut self, database: usize, settled: &Instruction, outcome: &Outcome) {
        let (id, done) = (settled.id, outcome.is_ok());
        // Of an instruction from before a restore, a database cannot know what became of it.
        let knows = database + 1 == self.databases.len()
            && settled.epoch == self.databases[database].epoch.id;
        let Some(asked) = self.judges.asked.get_mut(&id).filter(|_| knows) else {
            return;
        };
        asked.settled = Some(done);
        let true_to_it = match settled.order {
            Order::Lost { host, .. } => !done || self.judges.proved_off.contains(&self.host(host)),
            _ => done == (asked.carried == Some(None)),
        };
        demand!(
            self,
            TrueCopy,
            true_to_it,
            "{id} is recorded as {outcome:?}"
        );
    }

    /// The revision as it was written, if it is this one.
    pub fn judge_copied(&mut self, custody: &Custody) -> Option<Arc<Custody>> {
        let history = &self.apps[self.app(custody.app)].history;
        let written = history.get(custody.revision as usize - 1);
        let written = written.filter(|written| ***written == *custody).cloned();
        let revision = custody.revision;
        demand!(
            self,
            TrueCopy,
            written.is_some(),
            "revision {revision} is copied, not written"
        );
        written
    }

    pub(super) fn judge_proof(&mut self, host: usize) {
        let (id, name) = (self.hosts[host].id, self.hosts[host].name);
        self.judges.proved_off.insert(host);
        demand!(
            self,
            Proved,
            self.hosts[host].burnt,
            "{name} is called off, and is not"
        );
        let as_shown = |asked: &Asked| {
            let Order::Lost { host, apps } = &asked.instruction.order else {
                return false;
            };
            let unshown = |app: &super::App| {
                let held = app.custody().is_some_and(|now| now.custodian == Some(id));
                held && app.held_since < asked.at && !apps.contains(&app.id)
            };
            *host == id && !self.apps.iter().any(unshown)
        };
        let wanted = self.weather.power_automatic || self.judges.asked.values().any(as_shown);
        demand!(
            self,
            Proved,
            wanted,
            "{name} is given up with an app that nobody was shown"
        );
    }
}

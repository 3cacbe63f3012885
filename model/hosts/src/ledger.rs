//! What the server's database holds of apps.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bronzeward_apps::ports::{Books, Instruction, KnownHost, Order, Outcome};
use bronzeward_custody::{Custody, Epoch, Standing};
use bronzeward_words::id::{AppId, HostId, InstructionId, MoveId};
use bronzeward_words::rules::{Rule, Rules};

use crate::machine::Host;
use crate::world::{World, region};

#[derive(Clone)]
pub struct Database {
    pub epoch: Epoch,
    hosts: BTreeMap<HostId, KnownHost>,
    pub lost: BTreeSet<HostId>,
    /// Oldest first.
    pub open: Vec<Instruction>,
    pub custodies: BTreeMap<AppId, Arc<Custody>>,
    /// Those that were asked for here and have not ended.
    pub moves: Vec<(AppId, MoveId)>,
    pub alerts: Vec<Standing>,
}

impl Database {
    pub fn new(world: &mut World) -> Database {
        let known = |host: &Host| KnownHost {
            name: host.name.to_owned(),
            region: region(host.region),
            machine: None,
        };
        let hosts = world.hosts.iter().map(|host| (host.id, known(host)));
        Database {
            hosts: hosts.collect(),
            epoch: Epoch {
                id: world.mint(),
                began: world.moment(),
                entered: false,
            },
            lost: BTreeSet::new(),
            open: Vec::new(),
            custodies: BTreeMap::new(),
            moves: Vec::new(),
            alerts: Vec::new(),
        }
    }

    pub fn books(&self) -> Books {
        let custodies = self.custodies.values();
        Books {
            epoch: self.epoch,
            recovering: false,
            instructions: self.open.clone(),
            revisions: custodies.map(|one| (one.app, one.revision)).collect(),
            hosts: self.hosts.clone(),
        }
    }

    /// False where the schema refuses it. All else that the API looks at is left to the steward.
    pub fn record(&mut self, rules: impl Rules, instruction: &Instruction) -> bool {
        if let Order::Move { app, id, .. } = instruction.order {
            let only = self.moves.iter().all(|(of, _)| *of != app);
            if !rules.holds(Rule::OneOpenMove, only) {
                return false;
            }
            self.moves.push((app, id));
        }
        self.open.push(instruction.clone());
        true
    }

    pub fn settle(&mut self, id: InstructionId, outcome: &Outcome) -> Option<Instruction> {
        let place = self.open.iter().position(|open| open.id == id)?;
        let settled = self.open.remove(place);
        if let (Order::Move { id, .. }, Err(_)) = (&settled.order, outcome) {
            self.moves.retain(|(_, open)| open != id);
        }
        Some(settled)
    }

    pub fn copy(&mut self, custody: Arc<Custody>) {
        let had = self.custodies.get(&custody.app);
        if had.is_some_and(|had| had.revision >= custody.revision) {
            return;
        }
        let goes_on = custody.moving.as_ref().map(|moving| moving.id);
        let told = |id| custody.log.iter().any(|entry| entry.moving == Some(id));
        (self.moves).retain(|(_, id)| goes_on == Some(*id) || !told(*id));
        self.custodies.insert(custody.app, custody);
    }
}

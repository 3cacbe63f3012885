//! One machine, the cloud's list of servers and a clock, under the example module.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::request::Fingerprint;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{DecisionId, EpochId, ModuleSetId, OperationId, PrincipalId};
use bronzeward_words::observed::{
    Conflict, Coverage, DecisionState, FailureCode, Mode, Normalization, RunCheck, Statement,
};
use serde_json::{Value as Json, json};

use super::*;
use crate::collection::{Collection, RowChanges, Rows};
use crate::compare::{Finding, Look};
use crate::decision::{Facts, Record, Shown, Sight, Taking};
use crate::finality::{Proof, judge};
use crate::input::Input;
use crate::limits::Limits;
use crate::output::{Part, part};
use crate::vertex::{Subject, Vertex};

pub const START: i64 = 1_800_000_000;
pub const RUNNER: u128 = 2;
pub const READER: u128 = 3;

pub fn vertex(kind: &str, properties: Json) -> Vertex {
    let text = |name| properties[name].as_str().map(str::to_owned);
    let name = text("name").unwrap();
    Vertex {
        subject: Subject {
            kind: kind.to_owned(),
            id: text("id").unwrap_or(name.clone()),
            name,
            machine: None,
            cluster: None,
        },
        properties: serde_json::from_value(properties).unwrap(),
    }
}

pub fn input(collection: &str, coverage: Coverage, read_at: i64, sequence: i64) -> Input {
    Input {
        producer: INVENTORY.to_owned(),
        slot: sequence,
        sequence,
        submission_id: format!("submission {sequence}"),
        fingerprint: Fingerprint {
            digest: [0; 32],
            key: None,
        },
        read_at,
        collections: BTreeMap::from([(collection.to_owned(), coverage)]),
        modules: ModuleSetId::from_bits(1),
        normalization: Normalization::Pending,
        failures: BTreeMap::new(),
        body_bytes: 1,
        verification: None,
        sender: PrincipalId::from_bits(READER),
        epoch: EpochId::from_bits(1),
        received_at: DbTime::from_seconds(read_at),
        ended_at: None,
    }
}

/// Rows by key and size.
pub fn servers(all: &[(&str, &str)]) -> Part {
    let row = |(key, size): &(&str, &str)| json!({"key": key, "values": {"size": size}});
    rows(all.iter().map(row).collect())
}

pub fn rows(json: Json) -> Part {
    part(&ALL, None, &json.to_string())
}

/// The row of a verification that states everything.
pub fn ended(size: &str) -> Json {
    let terminal = json!({
        "provider": true, "runner": true, "root": true, "descendant": true, "resumable": true,
    });
    json!({"key": "u1", "values": {"size": size, "terminal": terminal}})
}

#[derive(Clone)]
pub struct Scene {
    pub rules: Without,
    pub configuration: ModuleSetId,
    pub modules: ModuleSet,
    pub vertices: Vec<Vertex>,
    pub collection: Collection,
    pub rows: Rows,
    pub now: i64,
    sequence: i64,
    /// What else a decision rests on.
    pub around: Facts,
}

impl Scene {
    /// The machine `u1` should be large, and nothing has been reported.
    pub fn new(rules: Without) -> Self {
        let machine = json!({"name": "worker", "smbios_uuid": "u1", SIZE: "large"});
        Self {
            rules,
            configuration: ModuleSetId::from_bits(1),
            modules: example().modules(),
            vertices: vec![vertex("machine", machine)],
            collection: Collection::new(INVENTORY, "server"),
            rows: Rows::new(),
            now: START,
            sequence: 0,
            around: Facts {
                now: DbTime::from_seconds(START),
                epoch: EpochId::from_bits(1),
                sight: None,
                ceiling: Mode::Approval,
                paused: false,
                approver_revoked: false,
                competing: false,
                ran_lately: false,
                logical_scope_held: false,
                machine_held: false,
                rollout_held: false,
                frozen: false,
                recovering: false,
                has_runner: true,
                has_reader: true,
            },
        }
    }

    /// The action and the ceiling are `auto`.
    pub fn automatic(rules: Without) -> Self {
        let mut scene = Self::new(rules);
        let files = example().replacing(RESIZE_FILE, "[trigger]", "[trigger]\nmode = \"auto\"");
        scene.modules = files.modules();
        scene.around.ceiling = Mode::Auto;
        scene
    }

    pub fn time(&self) -> DbTime {
        DbTime::from_seconds(self.now)
    }

    pub fn record(&mut self, coverage: Coverage, read_at: i64, part: Part) -> RowChanges {
        self.sequence += 1;
        let input = input("server", coverage, read_at, self.sequence);
        if !self.collection.takes(&self.rules, input.place()) {
            return RowChanges::default();
        }
        let recipe = &self.modules.producers[INVENTORY].recipe_hash;
        let changes = self
            .collection
            .record(&self.rules, &self.rows, &input, recipe, part);
        self.rows.retain(|key, _| !changes.gone.contains(key));
        self.rows.extend(
            changes
                .written
                .iter()
                .map(|row| (row.key.clone(), row.clone())),
        );
        changes
    }

    /// Read a second later.
    pub fn post(&mut self, coverage: Coverage, part: Part) -> RowChanges {
        self.now += 1;
        self.record(coverage, self.now, part)
    }

    pub fn report(&mut self, size: &str) {
        self.post(Coverage::Complete, servers(&[("u1", size)]));
    }

    pub fn fail(&mut self) {
        self.post(Coverage::Complete, Err(FailureCode::Type));
    }

    pub fn findings(&self) -> Vec<Finding> {
        let look = Look {
            rules: self.rules,
            subscriber: &self.modules.subscribers[RESIZE],
            collection: &self.collection,
            as_of: self.now,
        };
        look.findings(&Vec::from_iter(&self.vertices), &self.rows)
    }

    pub fn finding(&self) -> Finding {
        self.findings().remove(0)
    }

    pub fn facts(&self) -> Facts {
        let modules = (self.configuration, &self.modules);
        let sight = |_| {
            Sight::of(
                &self.rules,
                modules,
                RESIZE,
                &self.collection,
                &self.finding(),
            )
        };
        Facts {
            now: self.time(),
            sight: self.vertices.first().map(sight),
            ..self.around.clone()
        }
    }

    /// The server is reported small, and a decision opens.
    pub fn open(&mut self) -> Record {
        self.report("small");
        let facts = self.facts();
        let terms = facts.difference().unwrap().clone();
        Record::open(&self.rules, &facts, terms, DecisionId::from_bits(1), 1)
    }

    /// A decision that has come to this state by the shortest way, with its scope still open.
    pub fn reach(&mut self, state: DecisionState) -> Record {
        use DecisionState::*;
        let before = match state {
            AwaitingApproval => return self.open(),
            Approved if self.around.ceiling == Mode::Auto => return self.open(),
            Approved | Rejected | ClosedAndRearmed => self.reach(AwaitingApproval),
            Queued => self.reach(Approved),
            Possible => self.reach(Queued),
            Finalized => self.reach(Possible),
        };
        let record = match state {
            AwaitingApproval | Approved => self.approve(&before).unwrap(),
            Rejected => before.clone().reject(&shown(&before)).unwrap(),
            Queued => self.take(&before).unwrap(),
            Possible => self.start(&before).unwrap(),
            Finalized => self.verify(&before, "large"),
            ClosedAndRearmed => {
                self.report("large");
                self.settle(&before)
            }
        };
        assert_eq!(record.decision.state, state);
        record
    }

    pub fn next(&self, record: &Record) -> Option<Record> {
        record.next(&self.rules, &self.facts(), &Limits::default())
    }

    /// After all moves that it makes by itself.
    pub fn settle(&self, record: &Record) -> Record {
        let moves = std::iter::successors(Some(record.clone()), |record| self.next(record));
        let last = moves.take(5).last().unwrap();
        assert_eq!(self.next(&last), None, "it comes to rest");
        last
    }

    pub fn approve(&self, record: &Record) -> Result<Record, BTreeSet<Conflict>> {
        self.approve_as(record, &shown(record))
    }

    pub fn approve_as(&self, record: &Record, shown: &Shown) -> Result<Record, BTreeSet<Conflict>> {
        let by = (PrincipalId::from_bits(1), Vec::new());
        record
            .clone()
            .approve(&self.rules, &self.facts(), (shown, true), by)
    }

    pub fn take(&self, record: &Record) -> Result<Record, BTreeSet<RunCheck>> {
        record
            .clone()
            .take(&self.rules, &self.facts(), taking(true))
    }

    pub fn start(&self, record: &Record) -> Result<Record, BTreeSet<RunCheck>> {
        record.clone().start(&self.rules, &self.facts(), true)
    }

    pub fn judge(
        &self,
        record: &Record,
        coverage: Coverage,
        part: Part,
    ) -> Result<Proof, Vec<Statement>> {
        let input = input("server_end", coverage, self.now, 1);
        judge(
            &self.rules,
            record.run.as_ref().unwrap(),
            &input,
            Some(&part),
        )
    }

    /// A verification that states everything is read now.
    pub fn verify(&self, record: &Record, size: &str) -> Record {
        let shown = self.judge(record, Coverage::Complete, rows(json!([ended(size)])));
        record.clone().verified(shown)
    }
}

pub fn shown(record: &Record) -> Shown {
    Shown {
        configuration: record.decision.terms.configuration,
        material: record.decision.material.clone(),
        revision: record.decision.revision,
    }
}

pub fn taking(files_intact: bool) -> Taking {
    Taking {
        id: OperationId::from_bits(1),
        runner: PrincipalId::from_bits(RUNNER),
        origin: BTreeMap::new(),
        files_intact,
    }
}

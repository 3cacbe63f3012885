//! The outside system: its servers, the work that runs begin on them, and what is reported of both.

use std::collections::BTreeMap;
use std::sync::Arc;

use bronzeward_core::time::DbTime;
use bronzeward_observed::decision::Terms;
use bronzeward_words::id::{DecisionId, OperationId};
use bronzeward_words::observed::Coverage;
use serde_json::{Value as Json, json};

use super::node::uuid_text;
use crate::genesis::MACHINES;

/// A word that every body has and no row may, and the password of a server.
pub const SECRETS: [&str; 2] = ["word-of-a-body", "Marsh-Harrier-7"];

pub const INVENTORY: &str = "cloud:actions/inventory.toml";
pub const ENDED: &str = "cloud:actions/ended.toml";

#[derive(Clone, Default)]
pub struct Cloud {
    /// By their keys.
    pub things: BTreeMap<String, Thing>,
    pub work: BTreeMap<OperationId, Work>,
    /// Everything that was read, by submission and time, whether it arrived or not.
    pub reports: BTreeMap<(String, i64), Arc<Report>>,
    /// What approvers had before them when they approved.
    pub consents: Vec<(DecisionId, Terms)>,
}

/// A machine's server, or a load balancer.
#[derive(Clone)]
pub struct Thing {
    pub name: String,
    /// An object.
    pub values: Json,
}

/// What goes on for one run. Each time is that of an end.
#[derive(Clone, Copy, Debug, Default)]
pub struct Work {
    /// Its runner's process is there.
    pub runner: bool,
    pub root: Option<DbTime>,
    /// A task that the first one starts, with its beginning: nothing shows it before.
    pub descendant: Option<(DbTime, DbTime)>,
    /// A step that is scheduled.
    pub resumable: Option<DbTime>,
}

impl Work {
    /// Whether something of it goes on, or is still to come.
    pub fn goes_on(&self, now: DbTime) -> bool {
        let ends = [self.root, self.descendant.map(|it| it.1), self.resumable];
        self.runner || ends.iter().any(|end| *end > Some(now))
    }

    /// What somebody who looks now finds ended.
    fn terminal(&self, now: DbTime) -> Json {
        let root = self.root <= Some(now);
        let descendant = self
            .descendant
            .is_none_or(|(from, to)| !(from..to).contains(&now));
        json!({
            "provider": root && descendant,
            "runner": !self.runner,
            "root": root,
            "descendant": descendant,
            "resumable": self.resumable <= Some(now),
        })
    }
}

/// One reading, as its sender posts it.
#[derive(Clone, Debug)]
pub struct Report {
    pub producer: &'static str,
    pub submission: String,
    pub read_at: i64,
    pub collection: &'static str,
    pub coverage: Coverage,
    pub payload: Json,
}

impl Report {
    pub fn body(&self) -> String {
        let body = json!({
            "version": 1,
            "producer": self.producer,
            "submission_id": self.submission,
            "read_at": self.read_at,
            "collections": {self.collection: {"coverage": self.coverage.as_str()}},
            "payload": self.payload,
        });
        body.to_string()
    }
}

fn row(key: &str, thing: &Thing) -> Json {
    json!({"key": key, "name": thing.name, "values": thing.values})
}

impl Cloud {
    /// A server for each machine and two load balancers, all as the first modules desire them.
    pub fn furnish(&mut self) {
        for number in 1..=MACHINES {
            self.toggle(&uuid_text(number.into()), &format!("w{number}"));
        }
        self.toggle("lb-1", "edge-1");
        self.toggle("lb-2", "edge-2");
    }

    /// Removes a thing, or makes it where there is none.
    pub fn toggle(&mut self, key: &str, name: &str) {
        let (name, values) = (name.to_owned(), json!({"platform": "metal", "size": 2}));
        if self.things.remove(key).is_none() {
            self.things.insert(key.to_owned(), Thing { name, values });
        }
    }

    pub fn change(&mut self, key: &str, value: &str, to: Json) {
        if let Some(thing) = self.things.get_mut(key) {
            thing.values[value] = to;
        }
    }

    /// The list of servers, or the part of it that `only` names. It has them twice, for two
    /// normalisers: as they are, and with their sizes in halves.
    pub fn list(&self, submission: String, now: DbTime, only: Option<&str>) -> Report {
        let things = self.things.iter();
        let things = things.filter(|(key, _)| only.is_none_or(|only| only == *key));
        let servers: Vec<Json> = things.map(|(key, thing)| row(key, thing)).collect();
        let mut halves = servers.clone();
        for size in halves.iter_mut().map(|row| &mut row["values"]["size"]) {
            if let Some(whole) = size.as_i64() {
                *size = json!(whole * 2);
            }
        }
        Report {
            producer: INVENTORY,
            submission,
            read_at: now.as_seconds(),
            collection: "server",
            coverage: only.map_or(Coverage::Complete, |_| Coverage::Partial),
            payload: json!({"servers": servers, "halves": halves, "note": SECRETS[0]}),
        }
    }

    /// How a run's work stands, twice for two normalisers, and for a careless third one how it is
    /// hoped to stand.
    pub fn end(&self, submission: String, now: DbTime, run: OperationId, key: &str) -> Report {
        let stating = |work: Work| {
            let mut rows = Vec::from_iter(self.things.get(key).map(|thing| row(key, thing)));
            for row in &mut rows {
                row["values"]["terminal"] = work.terminal(now);
            }
            rows
        };
        let ends = stating(self.work.get(&run).copied().unwrap_or_default());
        let hopes = stating(Work::default());
        Report {
            producer: ENDED,
            submission,
            read_at: now.as_seconds(),
            collection: "server_end",
            coverage: Coverage::Complete,
            payload: json!({"ends": ends, "again": ends, "hopes": hopes, "note": SECRETS[0]}),
        }
    }
}

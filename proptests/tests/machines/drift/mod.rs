//! A machine's drift record.
//!
//! Readings begin and end in any order, while operations take and leave the scope and Applied
//! changes. The model looks back over the machine's timeline; the code is given what its
//! transaction reads.

mod world;

use bronzeward_core::drift::{OpenDrift, Resolution};
use bronzeward_core::node_observation::Observation;
use bronzeward_core::operation::attempt::Attempt;
use bronzeward_core::release::Applied;
use bronzeward_core::revision::BaselineRevision;
use bronzeward_without::Without;
use bronzeward_words::Purpose;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::rules::{Enforced, Rule, Rules};
use proptest::prelude::*;

use super::check::{Held, ensure, fails, holds, same};

/// The configurations a node may show, the first being Applied at the start.
const SHOWN: [&[u8]; 3] = [b"one", b"two", b"three"];
/// What the operation sent whose lost request was accounted for by decision.
const LATE: usize = 2;

#[derive(Clone, Copy, Debug)]
enum Command {
    Begin(Purpose),
    /// One of the readings under way ends and is recorded; nothing may have been read.
    End {
        reading: usize,
        shows: Option<usize>,
    },
    /// An operation takes the scope, or leaves it with Applied as it was.
    Take,
    Leave,
    /// An operation completes: Applied changes, and an open record is reverted.
    Complete(usize),
    /// An adoption record: Applied becomes what was observed.
    Adopt,
    /// A lost request is accounted for by decision.
    Account,
}

fn commands() -> impl Strategy<Value = Vec<Command>> {
    let purposes = vec![
        Purpose::Drift,
        Purpose::Drift,
        Purpose::Drift,
        Purpose::Evidence,
        Purpose::Restoration,
        Purpose::Completion,
        Purpose::Recovery,
        Purpose::Publication,
    ];
    let shows = prop_oneof![6 => (0..3_usize).prop_map(Some), 1 => Just(None)];
    let command = prop_oneof![
        6 => prop::sample::select(purposes).prop_map(Command::Begin),
        8 => (0..3_usize, shows).prop_map(|(reading, shows)| Command::End { reading, shows }),
        1 => Just(Command::Take),
        2 => Just(Command::Leave),
        1 => (0..3_usize).prop_map(Command::Complete),
        1 => Just(Command::Adopt),
        1 => Just(Command::Account),
    ];
    prop::collection::vec(command, 1..40)
}

/// One line of the machine's timeline.
#[derive(Clone, Copy)]
enum Entry {
    Began,
    /// A reading that began at the entry named.
    Read {
        basis: usize,
        digest: bool,
    },
    Taken,
    Left,
    Applied(usize),
}

/// One record as the model knows it.
struct Record {
    first: usize,
    last: usize,
    late: bool,
    ended: Option<Resolution>,
}

struct Model {
    /// What holds a reading back, but in a control that forgets it.
    heeds_scope: bool,
    timeline: Vec<Entry>,
    records: Vec<Record>,
    accounted: bool,
}

impl Model {
    fn applied(&self) -> usize {
        let changes = self.timeline.iter().rev();
        let last = changes.filter_map(|entry| match entry {
            Entry::Applied(shows) => Some(*shows),
            Entry::Began | Entry::Read { .. } | Entry::Taken | Entry::Left => None,
        });
        last.into_iter().next().unwrap_or(0)
    }

    fn changes(&self, from: usize) -> usize {
        let after = self.timeline.iter().skip(from);
        after
            .filter(|entry| matches!(entry, Entry::Applied(_)))
            .count()
    }

    fn held(&self) -> bool {
        let last = self.timeline.iter().rev().find_map(|entry| match entry {
            Entry::Taken => Some(true),
            Entry::Left | Entry::Applied(_) => Some(false),
            Entry::Began | Entry::Read { .. } => None,
        });
        last.unwrap_or(false)
    }

    /// Whether an operation held the scope at the basis, or took it since.
    fn held_since(&self, basis: usize) -> bool {
        let mut held = false;
        let mut overlaps = false;
        for (at, entry) in self.timeline.iter().enumerate() {
            match entry {
                Entry::Taken => held = true,
                Entry::Left | Entry::Applied(_) => held = false,
                Entry::Began | Entry::Read { .. } => {}
            }
            overlaps |= held && at >= basis;
        }
        overlaps
    }

    fn open(&self) -> Option<&Record> {
        self.records.last().filter(|record| record.ended.is_none())
    }

    /// What a reading does to the record, from the timeline before it.
    fn detects(&self, purpose: Purpose, basis: usize, shows: usize) -> Kind {
        let compares = match purpose {
            Purpose::Drift | Purpose::Evidence | Purpose::Restoration | Purpose::Completion => true,
            Purpose::Publication | Purpose::Recovery => false,
        };
        let later = self.timeline.iter().any(|entry| match entry {
            Entry::Read {
                basis: other,
                digest,
            } => *digest && *other > basis,
            Entry::Began | Entry::Taken | Entry::Left | Entry::Applied(_) => false,
        });
        if !compares || later || self.changes(basis) > 0 {
            return Kind::Nothing;
        }
        let differs = shows != self.applied();
        let operations = matches!(purpose, Purpose::Drift | Purpose::Evidence);
        let theirs = self.heeds_scope && operations && self.held_since(basis);
        match (self.open().is_some(), differs) {
            (true, false) => Kind::Return,
            (false, false) => Kind::Nothing,
            (_, true) if theirs => Kind::Nothing,
            (false, true) => Kind::Open,
            (true, true) => Kind::Extend,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Nothing,
    Open,
    Extend,
    Return,
}

struct Begun {
    purpose: Purpose,
    basis: usize,
    baseline: BaselineRevision,
}

struct World<R> {
    rules: R,
    begun: Vec<Begun>,
    recorded: Vec<Observation>,
    applied: Applied,
    open: Option<OpenDrift>,
    /// The scope as rows say it: held now, and when an operation last took or left it.
    holder: bool,
    touched: Option<i64>,
    attempts: Vec<Attempt>,
    model: Model,
}

fn digest(shows: usize) -> ConfigDigest {
    ConfigDigest::of(SHOWN[shows])
}

fn property<R: Rules>(rules: R, heeds_scope: bool, commands: &[Command]) -> Held {
    let mut world = World::new(rules, heeds_scope);
    for command in commands {
        let closed = |world: &World<R>| {
            let records = world.model.records.iter();
            records
                .filter_map(|record| record.ended)
                .collect::<Vec<_>>()
        };
        let before = closed(&world);
        world.act(*command)?;
        let model = &world.model;
        let open = model
            .open()
            .map(|record| (record.first as i64, digest(record.last)));
        let row = world.open.map(|row| (row.revision.0, row.observed_digest));
        same("the open record", row, open)?;
        let late = model.open().is_some_and(|record| record.late);
        let row = world.open.is_some_and(|row| row.late_landing.is_some());
        same("its late landing", row, late)?;
        same("Applied", world.applied.digest, digest(model.applied()))?;
        let changes = model.changes(0) as i64 + 1;
        same("its baseline", world.applied.baseline.0, changes)?;
        let unended = model.records.iter().filter(|record| record.ended.is_none());
        ensure(unended.count() <= 1, "two records are open")?;
        ensure(
            closed(&world).starts_with(&before),
            "a closed record changed",
        )?;
    }
    Ok(())
}

#[test]
fn a_drift_record_is_opened_extended_and_closed_as_the_timeline_says() {
    holds(&commands(), |commands| property(Enforced, true, &commands));
}

#[test]
fn drift_under_fewer_rules_or_beside_a_wrong_model_differs() {
    for rule in [
        Rule::DriftBaselineUnmoved,
        Rule::DriftNotSuperseded,
        Rule::DriftScopeFree,
        Rule::DriftReturns,
        Rule::DriftOpensOnce,
        Rule::LateLandingLinked,
    ] {
        let rules = Without::rules(&[rule]);
        fails(rule.name(), &commands(), |commands| {
            property(rules, true, &commands)
        });
    }
    fails("a reading under an operation", &commands(), |commands| {
        property(Enforced, false, &commands)
    });
}

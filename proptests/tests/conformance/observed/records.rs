//! Records of observed state by small numbers, with everything in them that a column could lose.

use std::collections::BTreeMap;

use bronzeward_core::principal::Signed;
use bronzeward_core::request::Fingerprint;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::ports::provider::Ciphertext;
use bronzeward_engine::ports::store::{ModulesRow, NewModules};
use bronzeward_observed::collection::{Collection, Place, Row, Source};
use bronzeward_observed::compare::Comparison;
use bronzeward_observed::decision::{Approval, Decision, Run, Terms};
use bronzeward_observed::input::Input;
use bronzeward_observed::modules::{Finality, ModuleSet, Outline};
use bronzeward_observed::value::Value;
use bronzeward_observed::vertex::{Properties, Subject};
use bronzeward_words::canonical::{Digest, DigestKey};
use bronzeward_words::observed::{
    ComparisonStatus, Coverage, DecisionState, FailureCode, Mode, Normalization,
};
use bronzeward_words::{Role, SelfApprovalReason};
use serde_json::json;

use crate::furniture::{PAST, epoch, id};

/// Of 2,048 bytes that do not compress. Their order is that of the numbers by bytes, and another
/// in most languages.
pub fn name(kind: &str, number: u8) -> String {
    let digest = |part| Digest::of(format!("{kind} {number} {part}").as_bytes()).hex();
    let rest: String = (0..32).map(digest).collect();
    format!(
        "{}{}",
        ['A', 'Z', 'a', 'b', 'c'][usize::from(number)],
        &rest[1..]
    )
}

/// Names of vertices, of which the second is how a column might spell the first.
pub const VERTICES: [&str; 3] = ["a\0", r"a\0", "ü"];

pub fn time(seconds: u8) -> DbTime {
    PAST + Span::seconds(seconds.into()) + Span::micros(1)
}

pub fn properties(number: u8) -> Properties {
    let values = [
        ("float", json!([4.0, 1.0715660391465826e-75, -0.0, 1e300])),
        ("integer", json!([4, i64::MIN, u64::MAX, number])),
        ("null", json!(null)),
        ("text\0", json!({"a": "\0\\\"\u{1f4a1}", "b": ""})),
    ];
    values.map(|(name, json)| (name.to_owned(), json)).into()
}

pub fn signed(role: Role) -> Signed {
    let principal = id(1);
    Signed { principal, role }
}

/// One file is the same in all of them.
pub fn modules(number: u8, at: u8) -> NewModules {
    let file = |number: u8| (format!("{number:064}"), vec![0, 255, number]);
    NewModules {
        row: ModulesRow {
            id: id(number),
            evaluator: format!("stamp {number}"),
            outline: Outline {
                unused: vec![name("file", number)],
                ..Outline::default()
            },
            by: signed(Role::Publisher),
            epoch: epoch(),
            act: id(1),
            at: time(at),
        },
        definitions: ModuleSet {
            assets: [("thing".to_owned(), vec![properties(number)])].into(),
            ..ModuleSet::default()
        },
        files: [file(0), file(number)].into(),
    }
}

pub fn body(number: u8) -> Ciphertext {
    Ciphertext::parse(&format!("vault:v1:{number:064}")).expect("a ciphertext")
}

pub fn submission(number: u8) -> String {
    format!("00000000-0000-4000-8000-{number:012}")
}

/// A producer has three slots.
pub fn input(producer: u8, sequence: u8, submitted: u8, at: u8) -> Input {
    Input {
        producer: name("producer", producer),
        slot: i64::from(sequence % 3),
        sequence: sequence.into(),
        submission_id: submission(submitted),
        fingerprint: Fingerprint {
            digest: [sequence; 32],
            key: Some(DigestKey {
                name: "digest".to_owned(),
                version: 2,
            }),
        },
        read_at: 1000 + i64::from(at),
        collections: [(name("collection", 1), Coverage::Partial)].into(),
        modules: id(1),
        normalization: Normalization::Pending,
        failures: BTreeMap::new(),
        body_bytes: 100 + i64::from(sequence),
        verification: None,
        sender: id(4),
        epoch: epoch(),
        received_at: time(at),
        ended_at: None,
    }
}

pub fn place(read_at: u8, sequence: u8) -> Place {
    Place {
        read_at: read_at.into(),
        sequence: sequence.into(),
    }
}

fn source(number: u8) -> Source {
    Source {
        place: place(20 + number, 30 + number),
        submission_id: submission(number),
        sender: id(4),
    }
}

pub fn collection(producer: u8, number: u8, latest: Option<Place>) -> Collection {
    Collection {
        recipe: latest.map(|_| "recipe".to_owned()),
        latest,
        complete: latest.map(|_| source(1)),
        failure: latest.map(|_| FailureCode::Type),
        floor: latest.map(|_| place(2, 3)),
        rows: 7,
        authority_epoch: 8,
        ..Collection::new(&name("producer", producer), &name("collection", number))
    }
}

pub fn row(key: u8, read: u8) -> Row {
    let values = properties(read).into_iter();
    let values = values.map(|(name, json)| (name, Value::present(json)));
    Row {
        key: name("key", key),
        name: (key != read).then(|| name("row", read)),
        values: values.chain([("hidden".into(), Value::Withheld)]).collect(),
        written_by: source(read),
    }
}

/// The first two vertices are machines, and the last is their cluster.
pub fn terms(action: u8, vertex: u8) -> Terms {
    let called = VERTICES[usize::from(vertex)].to_owned();
    Terms {
        configuration: id(1),
        action: name("action", action),
        subject: Subject {
            kind: "thing".to_owned(),
            id: called.clone(),
            name: called,
            machine: (vertex < 2).then(|| id(vertex + 1)),
            cluster: Some(id(1)),
        },
        producer: name("producer", action),
        collection: name("collection", vertex),
        key: name("key", vertex),
        scope: name("scope", 1),
        comparisons: vec![Comparison {
            id: "size".to_owned(),
            property: "wanted".to_owned(),
            observed_property: "seen".to_owned(),
            status: ComparisonStatus::Difference,
            reason: None,
            desired: Value::present(json!(properties(1))),
            observed: Value::present(json!(null)),
        }],
        recipe: "recipe".to_owned(),
        finality: Finality {
            producer: "ender".to_owned(),
            collection: "ends".to_owned(),
            settle_timeout: 1,
            timeout: 2,
            max_age: 3,
        },
        finality_recipe: "its recipe".to_owned(),
        authority_epoch: 4,
        mode: Mode::Auto,
    }
}

/// Its number runs against its identifier, and says which approval it has.
pub fn decision(number: u8, action: u8, vertex: u8) -> Decision {
    let (terms, at, epoch) = (terms(action, vertex), time(number), epoch());
    Decision {
        id: id(number),
        number: 10 - i64::from(number),
        state: DecisionState::Approved,
        revision: 3,
        material: terms.material(),
        terms,
        approval: match number % 4 {
            0 => Approval::Invalidated,
            1 => Approval::Person {
                by: id(2),
                at,
                epoch,
                self_approval: vec![SelfApprovalReason::Published],
            },
            2 => Approval::Automatic { at, epoch },
            _ => Approval::None,
        },
        run: None,
        scope_closed_at: None,
        converged_read_at: None,
        opened_at: time(40),
        closed_at: None,
        archived: false,
    }
}

/// Of the first decision. Those with an even number are automatic.
pub fn run(number: u8, action: u8, vertex: u8) -> Run {
    Run {
        id: id(number),
        decision: id(1),
        terms: terms(action, vertex),
        origin: properties(number),
        automatic: number.is_multiple_of(2),
        runner: id(4),
        epoch: epoch(),
        taken_at: time(1),
        started_at: None,
        ended_at: None,
        exit_code: None,
        overdue: false,
        missing: Vec::new(),
        outcome: None,
        proof_read_at: None,
        closed_at: None,
    }
}

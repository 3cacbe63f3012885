//! What is written and read for several machines at once: entries, readings and their beginnings.

use bronzeward_core::drift::{Cause, TextDifference};
use bronzeward_core::machine::TalosNodeId;
use bronzeward_core::node_observation::{
    AccessVersion, ConfigurationRead, Health, NodeIdentity, Observation, Read, RunningVersion,
    Values,
};
use bronzeward_core::operation::control_plane::Etcd;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    EndpointChangesIn, LastConfigurations, LockMode, ObservedAfterEach, StoreTx,
};
use bronzeward_words::digest::ConfigDigest;

use crate::actor::{Answered, text};
use crate::check;
use crate::furniture::{self as rows, id};
use crate::op::Op::{self, Append, Begin, Commit, Lock, LockMachines, ReadTimeline, Rollback};
use crate::op::Row::Machine;
use crate::op::Who::{A, B};

/// A reading's number, its machine, its basis, and whether the node answered.
type Reading = (u8, u8, i64, bool);

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Together {
    /// An entry for each of these machines.
    Entries(&'static [u8]),
    Begun(&'static [Reading]),
    Ended(&'static [Reading]),
    /// The last reading with a configuration, of each of these machines.
    Last(&'static [u8]),
    /// Of each of these machines, the readings with a higher basis than this.
    After(&'static [(u8, i64)]),
    /// The changes of endpoints in a cluster.
    Readdressed(u8),
}

use Together::{After, Begun, Ended, Entries, Last, Readdressed};

/// One that answered has a value of every type that a column has.
fn observation(&(number, machine, basis, answered): &Reading) -> Observation {
    let mut seen = rows::observation(machine);
    seen.started.id = id(number);
    seen.started.basis = TimelineRevision(basis);
    seen.revision = TimelineRevision(100 + i64::from(number));
    seen.at = DbTime::from_micros(1_600_000_000_000_001);
    if !answered {
        return seen;
    }
    seen.values = Values {
        access: Read::Value(AccessVersion {
            path: "a \"path\" \\ of ü\n".to_owned(),
            version: i64::MAX,
            created: "null".to_owned(),
        }),
        access_expires: Some(DbTime::from_seconds(253_402_300_799)),
        identity: Read::Value(NodeIdentity {
            smbios_uuid: None,
            node_id: TalosNodeId::parse(&"Z".repeat(43)).unwrap(),
            talos_cluster: rows::cluster(1, 'A').talos_cluster,
        }),
        running_version: Read::Value(RunningVersion::parse("v1.13.6").unwrap()),
        configuration: Read::Value(ConfigurationRead {
            digest: ConfigDigest::from_bytes([number; 32]),
            resource_version: "1".to_owned(),
            resource_created: "2020-01-01T00:00:00Z".to_owned(),
            difference: Some(TextDifference {
                from: ConfigDigest::from_bytes([0xff; 32]),
                cause: Some(Cause::Other),
            }),
        }),
        health: Read::Value(Health {
            running: true,
            ready: false,
        }),
        saved: Read::Value(ConfigDigest::from_bytes([0; 32])),
        etcd: Read::Value(Etcd {
            members: [1, u64::MAX].into_iter().collect(),
            learner: true,
            alarm: false,
        }),
    };
    seen
}

pub async fn step<T: StoreTx>(tx: &mut T, step: Together) -> Answered {
    match step {
        Entries(machines) => {
            let entry = |of: &u8| (id(*of), rows::entry("freeze", None));
            let entries = machines.iter().map(entry).collect();
            text(tx.append_entries(&entries).await?)
        }
        Begun(readings) => {
            let all: Vec<_> = readings.iter().map(|it| observation(it).started).collect();
            text(tx.insert(&all).await?)
        }
        Ended(readings) => {
            let all: Vec<_> = readings.iter().map(observation).collect();
            text(tx.insert(&all).await?)
        }
        Last(machines) => {
            let of = LastConfigurations(machines.iter().map(|of| id(*of)).collect());
            let mut last = tx.find(&of).await?;
            last.sort_by_key(|seen| seen.started.machine);
            text(last)
        }
        After(machines) => {
            let each = machines
                .iter()
                .map(|(of, basis)| (id(*of), TimelineRevision(*basis)));
            text(tx.find(&ObservedAfterEach(each.collect())).await?)
        }
        Readdressed(cluster) => text(tx.find(&EndpointChangesIn(id(cluster))).await?),
    }
}

#[test]
fn entries_of_several_machines_go_on_from_each_ones_own_number() {
    check(
        "entries together",
        [
            (A, Begin),
            (A, LockMachines(&[1, 2], LockMode::Update)),
            (A, Append(2, None)),
            (A, Op::Together(Entries(&[1, 2]))),
            (B, Begin),
            (B, Append(3, None)),
            (B, Lock(Machine(2), LockMode::Update)),
            (A, Commit),
            (B, Op::Together(Entries(&[2, 3]))),
            (B, ReadTimeline(1)),
            (B, ReadTimeline(2)),
            (B, ReadTimeline(3)),
            (B, Op::Together(Entries(&[1, 9]))),
            (B, Rollback),
        ],
    );
}

#[test]
fn the_last_configuration_of_each_machine_is_of_the_reading_that_began_last_and_read_one() {
    // Of the first machine the later one ends first, and two that began after it show nothing.
    const ENDED: &[Reading] = &[
        (11, 1, 6, true),
        (12, 1, 5, true),
        (13, 1, 7, false),
        (21, 2, 5, true),
        (31, 3, 5, false),
    ];
    check(
        "readings together",
        [
            (A, Begin),
            (A, Op::Together(Begun(ENDED))),
            (A, Op::Together(Begun(&[(14, 1, 8, true)]))),
            (A, Op::Together(Ended(ENDED))),
            (A, Op::Together(Last(&[1, 2, 3, 9]))),
            (A, Op::Together(Last(&[2]))),
            (A, Op::Together(Last(&[]))),
            (A, Commit),
        ],
    );
}

#[test]
fn what_happened_to_each_machine_since_a_reading_of_its_own_is_found_for_all_at_once() {
    const ENDED: &[Reading] = &[
        (11, 1, 7, true),
        (12, 1, 6, false),
        (13, 1, 5, true),
        (21, 2, 5, true),
        (31, 3, 9, true),
    ];
    check(
        "since a reading",
        [
            (A, Begin),
            (A, Op::Together(Begun(ENDED))),
            (A, Op::Together(Begun(&[(22, 2, 8, true)]))),
            (A, Op::Together(Ended(ENDED))),
            (A, Op::Together(After(&[(1, 5), (2, 1), (9, 0)]))),
            (A, Op::Together(After(&[]))),
            (A, Op::Endpoint(3, 7)),
            (A, Op::Endpoint(1, 8)),
            (A, Op::Together(Readdressed(1))),
            (A, Op::Together(Readdressed(2))),
            (A, Rollback),
        ],
    );
}

#[test]
fn one_row_that_is_refused_takes_its_whole_list_with_it() {
    for refused in [
        Begun(&[(11, 1, 5, true), (12, 1, 5, true)]),
        Begun(&[(11, 1, 5, true), (2, 2, 5, true)]),
        Begun(&[(11, 1, 5, true), (12, 9, 5, true)]),
        Ended(&[(11, 1, 5, true)]),
    ] {
        check(
            &format!("{refused:?}"),
            [
                (A, Begin),
                (A, Op::Together(refused)),
                (A, Commit),
                (A, Begin),
                (A, Op::Together(Begun(&[(11, 1, 5, true)]))),
                (A, Commit),
            ],
        );
    }
}

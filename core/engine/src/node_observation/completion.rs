//! What a reading showed, recorded beside its entry.

use std::collections::BTreeMap;

use bronzeward_core::node_observation::{Observation, Started, Unread, Values};
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::Data;

use super::{Machines, entry};
use crate::drift::difference::carry_over;
use crate::ports::store::{StoreError, StoreTx};

/// Appends the entries of readings that have ended and writes their rows, in a transaction that
/// holds their machines FOR UPDATE.
pub(super) async fn record_completions<T: StoreTx>(
    rows: &mut T,
    machines: &Machines,
    read: &[(Started, Values)],
    at: DbTime,
) -> Result<Vec<Observation>, StoreError> {
    let mut entries = BTreeMap::new();
    for (started, values) in read {
        let data = Data::Observation {
            observation: started.id,
            purpose: started.purpose,
            basis: started.basis,
            access: values.access.clone(),
            unread: unread(values),
        };
        let entry = entry(&data, &started.controller, started.plan, at);
        entries.insert(started.machine, entry);
    }
    let mut revisions = rows.append_entries(&entries).await?;
    let mut observations = Vec::with_capacity(read.len());
    for (started, values) in read {
        observations.push(Observation {
            started: started.clone(),
            revision: revisions
                .remove(&started.machine)
                .ok_or(StoreError::Fault)?,
            at,
            values: values.clone(),
        });
    }
    carry_over(rows, machines, &mut observations).await?;
    rows.insert(&observations).await?;
    Ok(observations)
}

/// What was not read, by its member.
pub fn unread(values: &Values) -> Vec<(&'static str, Unread)> {
    // Few readings ask for these, and the others do not say so.
    let asked = |cause: &Unread| *cause != Unread::NotAsked;
    [
        ("access", values.access.cause()),
        ("identity", values.identity.cause()),
        ("runningVersion", values.running_version.cause()),
        ("configuration", values.configuration.cause()),
        ("health", values.health.cause()),
        ("saved", values.saved.cause().filter(asked)),
        ("etcd", values.etcd.cause().filter(asked)),
    ]
    .into_iter()
    .filter_map(|(what, cause)| cause.map(|cause| (what, cause)))
    .collect()
}

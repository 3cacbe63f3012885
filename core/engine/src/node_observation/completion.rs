//! What a reading showed, recorded beside its entry.

use bronzeward_core::node_observation::{Observation, Started, Unread, Values};
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::Data;

use crate::drift::difference::carry_over;
use crate::ports::store::StoreTx;
use crate::rows::MachineRow;
use crate::timeline::Log;
use crate::tx::OpenTx;

/// Appends a completion's entry and writes its row, in a transaction that holds the machine
/// FOR UPDATE: the part a drift or a completion embeds in its own.
pub(crate) async fn record_completion<T: StoreTx>(
    open: &mut OpenTx<T>,
    machine: &MachineRow,
    started: &Started,
    values: &Values,
    at: DbTime,
) -> Result<Observation, crate::ports::store::StoreError> {
    let data = Data::Observation {
        observation: started.id,
        purpose: started.purpose,
        basis: started.basis,
        access: values.access.clone(),
        unread: unread(values),
    };
    let log = Log::new(open.rows(), machine.id, &started.controller, at);
    let revision = log.about(started.plan).append(&data).await?;
    let mut observation = Observation {
        started: started.clone(),
        revision,
        at,
        values: values.clone(),
    };
    carry_over(open.rows(), machine, &mut observation).await?;
    open.rows().insert(&observation).await?;
    Ok(observation)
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

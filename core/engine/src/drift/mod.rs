//! A machine's drift record, opened, extended or closed by what an observation showed.

pub(crate) mod alert;
pub mod announcement;
pub(crate) mod difference;
pub(crate) mod plan;

use bronzeward_core::drift::{
    AccountedOperation, Cause, Detection, Facts, OpenDrift, Resolution, detect,
};
use bronzeward_core::node_observation::Observation;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{MachineId, ObservationId};
use bronzeward_words::rules::Rules;

use crate::plan::applied;
use crate::ports::Alert;
use crate::ports::store::{
    AccountedOf, DriftEnd, DriftOf, ObservedAfter, StoreError, StoreReads, StoreTx,
};
use crate::rows::MachineRow;
use crate::timeline::Log;

/// Applies an observation to the machine's record, in the transaction that records what it
/// is evidence of. `held` says whether an operation holds the scope, or took it at or after
/// the observation's basis. The alert is for the caller, once the transaction has committed.
pub(crate) async fn apply<R: Rules, T: StoreTx>(
    rules: &R,
    log: &mut Log<'_, T>,
    machine: &MachineRow,
    observation: &Observation,
    held: bool,
) -> Result<Option<Alert>, StoreError> {
    let open = log.rows.read(DriftOf(machine.id)).await?;
    let accounted = log.rows.read(AccountedOf(machine.id)).await?;
    let later = log
        .rows
        .find(&ObservedAfter(machine.id, observation.started.basis))
        .await?;
    let applied = applied(machine);
    let detection = detect(
        rules,
        &Facts {
            observation,
            applied: applied.as_ref(),
            superseded: later.iter().any(|later| later.digest().is_some()),
            held_since_basis: held,
            open: open.as_ref(),
            accounted: accounted.as_ref().map(|row| AccountedOperation {
                operation: row.operation,
                artifact: row.artifact,
                attempts: &row.attempts,
            }),
        },
    );
    let id = observation.started.id;
    let landing = match (detection, open) {
        (Detection::Nothing, _) => return Ok(None),
        (
            Detection::Open {
                applied,
                observed,
                late_landing,
            },
            _,
        ) => {
            let entry = Data::DriftOpened {
                observation: id,
                late_landing,
            };
            let record = OpenDrift {
                machine: machine.id,
                revision: log.append(&entry).await?,
                applied_digest: applied,
                observed_digest: observed,
                shown_since: observation.at,
                observation: id,
                last_observation: id,
                late_landing,
            };
            log.rows.insert_with(&record, &log.at).await?;
            late_landing
        }
        (
            Detection::Extend {
                observed,
                late_landing,
            },
            Some(open),
        ) => {
            let record = OpenDrift {
                observed_digest: observed,
                shown_since: match observed == open.observed_digest {
                    true => open.shown_since,
                    false => observation.at,
                },
                last_observation: id,
                late_landing: late_landing.or(open.late_landing),
                ..open
            };
            log.rows.set(record.machine, record).await?;
            let entry = Data::DriftExtended {
                drift: open.revision,
                observation: id,
                late_landing,
            };
            log.append(&entry).await?;
            late_landing
        }
        (Detection::Return, Some(open)) => {
            close(log, &open, Resolution::Returned, Some(id)).await?;
            return Ok(None);
        }
        (Detection::Extend { .. } | Detection::Return, None) => return Ok(None),
    };
    Ok(Some(Alert::DigestMismatch {
        machine: machine.id,
        observation: id,
        late_landing: landing,
        cause: observation.difference().and_then(|found| found.cause),
    }))
}

/// Applies an observation that no operation's end rests on: whether an operation held the
/// scope since it began is read here, under the machine's lock.
pub(crate) async fn observed<R: Rules, T: StoreTx>(
    rules: &R,
    log: &mut Log<'_, T>,
    machine: &MachineRow,
    observation: &Observation,
) -> Result<Option<Alert>, StoreError> {
    let basis = observation.started.basis;
    let held = log.rows.scope_held_since(machine.id, basis).await?;
    apply(rules, log, machine, observation, held).await
}

/// The cause of the machine's open record, if it has one.
pub(crate) async fn cause<S: StoreReads>(
    rows: &mut S,
    machine: MachineId,
) -> Result<Option<Cause>, StoreError> {
    let Some(open) = rows.read(DriftOf(machine)).await? else {
        return Ok(None);
    };
    let last = rows.read(open.last_observation).await?;
    let cause = last.and_then(|last| last.difference()?.cause);
    Ok(Some(cause.unwrap_or(Cause::Other)))
}

/// Closes the open record beside its entry.
pub(crate) async fn close<T: StoreTx>(
    log: &mut Log<'_, T>,
    open: &OpenDrift,
    resolution: Resolution,
    observation: Option<ObservationId>,
) -> Result<(), StoreError> {
    let entry = Data::DriftClosed {
        drift: open.revision,
        resolution,
        observation,
    };
    let closed = log.append(&entry).await?;
    log.rows
        .set(
            open.machine,
            DriftEnd {
                opened: open.revision,
                resolution,
                revision: closed,
                at: log.at,
            },
        )
        .await
}

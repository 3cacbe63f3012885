//! The recovery state as it is read: the entry, the exit, and what each machine still lacks.

use bronzeward_core::recovery::Installation;
use bronzeward_core::recovery::scope::{Missing, ScopeState};
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{MachineId, OperationId};

use super::{AccountedScope, Settle};
use crate::ports::store::{
    AllScopes, AttemptsOf, EntryInto, ExitFrom, LastMark, MarkRow, OperationOf, RecoveryEntry,
    RecoveryExit, StoreError, StoreReads,
};

/// What the current epoch has come to.
#[derive(Clone, Debug)]
pub struct Status {
    pub installation: Installation,
    pub entry: Option<RecoveryEntry>,
    pub exit: Option<RecoveryExit>,
    pub scopes: Vec<ScopeStatus>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScopeStatus {
    pub machine: MachineId,
    pub state: ScopeState,
    /// None outside recovery mode, and of a machine that stands in nobody's way.
    pub lacks: Option<Lack>,
}

/// What comes next for a machine on its way out of recovery mode.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lack {
    /// An accounting of what was sent before the restore.
    Accounting {
        /// The two readings that it can rest on, once they lie far enough apart.
        readings: Option<AccountedScope>,
        /// When the second reading may begin; unknown until the first was made, and to a process
        /// that is not told how long a settle takes.
        not_before: Option<DbTime>,
    },
    /// The end of the operation that holds the machine.
    Operation(OperationId),
    /// A mark, with what the latest one of this epoch found missing.
    Mark(Vec<Missing>),
    Release,
}

/// The recovery state in one snapshot.
pub async fn status<S: StoreReads>(
    rows: &mut S,
    installation: Installation,
    settle: Option<Settle>,
) -> Result<Status, StoreError> {
    let epoch = installation.epoch;
    let entry = rows.read(EntryInto(epoch)).await?;
    let exit = rows.read(ExitFrom(epoch)).await?;
    let mut scopes = Vec::new();
    for (machine, state) in rows.find(&AllScopes).await? {
        let lacks = match &entry {
            Some(entry) if installation.recovery_mode => {
                lack(rows, entry, settle, machine, state).await?
            }
            _ => None,
        };
        scopes.push(ScopeStatus {
            machine,
            state,
            lacks,
        });
    }
    Ok(Status {
        installation,
        entry,
        exit,
        scopes,
    })
}

async fn lack<S: StoreReads>(
    rows: &mut S,
    entry: &RecoveryEntry,
    settle: Option<Settle>,
    machine: MachineId,
    state: ScopeState,
) -> Result<Option<Lack>, StoreError> {
    let of_epoch = |mark: &MarkRow| mark.epoch == entry.decided.epoch;
    Ok(match state {
        ScopeState::Normal | ScopeState::Released { .. } | ScopeState::Retired => None,
        ScopeState::PreRestoreUnaccounted => Some(accounting(rows, entry, settle, machine).await?),
        ScopeState::Unresolved | ScopeState::Blocked => {
            match rows.read(OperationOf::PlanOn(machine)).await? {
                Some(operation) => Some(Lack::Operation(operation)),
                None => {
                    let mark = rows.read(LastMark(machine)).await?.filter(of_epoch);
                    Some(Lack::Mark(mark.map_or_else(Vec::new, |mark| mark.missing)))
                }
            }
        }
        ScopeState::Ready => Some(Lack::Release),
    })
}

/// The readings are chosen so that an accounting which names them is not refused for its times.
async fn accounting<S: StoreReads>(
    rows: &mut S,
    entry: &RecoveryEntry,
    settle: Option<Settle>,
    machine: MachineId,
) -> Result<Lack, StoreError> {
    let unknown = Lack::Accounting {
        readings: None,
        not_before: None,
    };
    let Some(settle) = settle else {
        return Ok(unknown);
    };
    let mut settling = entry.request.stopped_at + settle.longest_transport;
    if let Some(operation) = rows.read(OperationOf::PlanOn(machine)).await? {
        let attempts = rows.find(&AttemptsOf(operation)).await?;
        for attempt in attempts.iter().filter(|one| one.accounted_at().is_none()) {
            let moved = rows
                .ownership_moved_after(operation, attempt.revision)
                .await?;
            settling = settling.max(attempt.transport_deadline);
            settling = moved.map_or(settling, |moved| settling.max(moved));
        }
    }
    let Some((first, last)) = rows.readings_after(machine, settling).await? else {
        return Ok(unknown);
    };
    let settled = first.at + settle.floor;
    let readings = AccountedScope {
        start: first.observation,
        end: last.observation,
    };
    Ok(Lack::Accounting {
        readings: (last.started_at >= settled).then_some(readings),
        not_before: Some(settled),
    })
}

//! The acts of recovery mode: entering and leaving it, and accounting for, marking and releasing
//! machines.
//!
//! What a scope may become is in core's `recovery/scope.rs`. Nothing is matched across a restore
//! by its identifier. A run is passed over: it sends no configuration, and goes on holding its
//! machine whatever recovery makes of that.

mod accounting;
mod decommission;
mod entry;
mod exit;
pub mod look;
mod mark;
mod release;
pub mod start;
pub mod status;

use std::collections::BTreeMap;

use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::recovery::Installation;
use bronzeward_core::recovery::scope::{Missing, ScopeRefusal, ScopeState};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{MachineId, ObservationId};

pub use accounting::{AccountedScope, ScopesAccounted, ScopesInput, Settle};
pub use decommission::Decommissioned;
pub use entry::Entered;
pub use exit::Exited;
pub(crate) use mark::Looked;

use crate::ports::store::{EntryRow, ScopeIn, StoreError, StoreTx};
use crate::request::acting::Acting;
use crate::world::{Db, World};

/// A scope's decision: the machine it is on and the facts that were stated.
#[derive(Clone, Debug)]
pub struct ScopeInput {
    pub machine: MachineId,
    pub facts: BTreeMap<String, String>,
}

/// What a mark or a release did to a scope.
#[derive(Clone, Debug)]
pub struct ScopeChanged {
    pub machine: MachineId,
    pub from: ScopeState,
    pub to: ScopeState,
    /// A mark's.
    pub observation: Option<ObservationId>,
    pub missing: Vec<Missing>,
    /// The scope state entry.
    pub entry: EntryRow,
}

/// Moves a scope beside its entry.
async fn move_scope<T: StoreTx>(
    acting: &mut Acting<T>,
    machine: MachineId,
    change: &Data,
    to: ScopeState,
) -> Result<(TimelineRevision, EntryRow), StoreError> {
    let appended = acting.append(machine, acting.entry(change)).await?;
    let epoch = acting.decided.epoch;
    acting.rows().set(machine, ScopeIn(to, epoch)).await?;
    Ok(appended)
}

/// A scope state entry that rests on nothing but its act.
fn moved(from: ScopeState, to: ScopeState, facts: &BTreeMap<String, String>) -> Data {
    Data::ScopeState {
        from,
        to,
        observation: None,
        missing: Vec::new(),
        desired: None,
        facts: facts.clone(),
    }
}

/// Whether this process may decide in recovery mode: it is in effect, and the process is of
/// its epoch.
fn in_recovery<W: World>(db: &Db<W>, installation: &Installation) -> Result<(), Problem> {
    if !installation.recovery_mode {
        return Err(outside_recovery());
    }
    current(db, installation)
}

/// 503 where a recovery entry has replaced this process's epoch.
fn current<W: World>(db: &Db<W>, installation: &Installation) -> Result<(), Problem> {
    match db.admits(installation.epoch) {
        true => Ok(()),
        false => Err(superseded()),
    }
}

pub(crate) fn superseded() -> Problem {
    Problem::new(ProblemCode::EpochSuperseded)
        .say("This process is of an earlier epoch and decides nothing in this one.")
}

pub(crate) fn outside_recovery() -> Problem {
    Problem::conflict("Recovery mode is not in effect.")
}

pub(crate) fn no_machine(machine: MachineId) -> Problem {
    Problem::not_found("No such machine.").naming("machine", machine)
}

/// A refusal of a scope's state, as marks, releases and accountings answer it.
pub(crate) fn scope_refused(machine: MachineId, refusal: ScopeRefusal) -> Problem {
    let words = match refusal {
        ScopeRefusal::Unaccounted => return Problem::recovery_mode_active(machine),
        ScopeRefusal::AlreadyFrozen => "The scope is frozen.",
        ScopeRefusal::NotFrozen => "The scope is not frozen.",
        ScopeRefusal::NotUnaccounted => "The scope is not pre-restore unaccounted.",
        ScopeRefusal::NotMarkable => "The scope is in no state that a mark moves.",
        ScopeRefusal::NotReady => "The scope is not ready.",
        ScopeRefusal::DesiredChanged => {
            "The machine's Desired is not the release that the scope was marked for; mark it again."
        }
    };
    Problem::conflict(words).naming("machine", machine)
}

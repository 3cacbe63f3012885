//! Leaving recovery mode, once every scope is released.

use std::collections::BTreeMap;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::recovery::{ExitRefusal, exit};
use bronzeward_words::id::MachineId;
use bronzeward_words::rules::Rule;

use super::{in_recovery, move_scope, moved, outside_recovery};
use crate::ports::store::{
    Decided, EntryInto, Insert, LockMode, Read, RecoveryEntry, RecoveryExit, Select,
};
use crate::request::{Admitted, Answer, EpochRead, NotDone, Refused, Rendered, Requests};
use crate::tx::lock_by;
use crate::world::World;

/// An exit as it is answered.
#[derive(Clone, Debug)]
pub struct Exited {
    pub decided: Decided,
    pub facts: BTreeMap<String, String>,
    /// The entry that this ends.
    pub entry: Option<RecoveryEntry>,
    pub scopes: Vec<(MachineId, ScopeState)>,
}

impl<W: World> Requests<'_, W> {
    /// Leaves recovery mode. The installation's exclusive lock waits for an inventory request
    /// under way and holds off the next, so that no machine is missed.
    pub async fn exit_recovery(
        &self,
        admitted: &Admitted,
        facts: &BTreeMap<String, String>,
        render: impl Fn(&Exited) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (db, rules) = (self.db, self.db.rules());
        let mode = lock_by(&rules, Rule::InstallationExclusive, LockMode::Update);
        let leaves = |read: EpochRead| EpochRead {
            recovery_mode: false,
            ..read
        };
        let act = db.mint();
        self.run_leaving(
            admitted,
            Some(mode.unwrap_or(LockMode::Share)),
            leaves,
            async |tx, installation| {
                in_recovery(db, &installation)?;
                let lock = lock_by(&rules, Rule::MachineRowLock, LockMode::Update);
                let (tx, machines) = tx.lock_machines(&Select::All, lock, None).await?;
                let states = machines.iter().map(|row| (row.id, row.scope)).collect();
                exit(&rules, &installation, &states).map_err(refused)?;
                let epoch = installation.epoch;
                let mut open = tx.open();
                let entry = open.rows().read(EntryInto(epoch)).await?;
                let act = ActDraft::new(act, Action::RECOVERY_EXITED).on(epoch);
                let mut acting = self.acting(open, admitted, epoch, &act).await?;
                let decided = acting.decided.clone();
                acting
                    .rows()
                    .insert(&RecoveryExit {
                        facts: facts.clone(),
                        decided: decided.clone(),
                    })
                    .await?;
                let mut scopes = Vec::with_capacity(machines.len());
                for machine in &machines {
                    let to = match machine.scope {
                        ScopeState::Retired => ScopeState::Retired,
                        _ => ScopeState::Normal,
                    };
                    if to == ScopeState::Normal {
                        let change = moved(machine.scope, to, facts);
                        move_scope(&mut acting, machine.id, &change, to).await?;
                    }
                    scopes.push((machine.id, to));
                }
                let exited = Exited {
                    decided,
                    facts: facts.clone(),
                    entry,
                    scopes,
                };
                Ok(acting.settle(render(&exited)))
            },
        )
        .await
        .map_err(NotDone::refused)
    }
}

fn refused(refusal: ExitRefusal) -> Problem {
    match refusal {
        ExitRefusal::NotInRecovery => outside_recovery(),
        ExitRefusal::NotReleased { machine } => {
            Problem::conflict("A scope is not released.").naming("machine", machine)
        }
    }
}

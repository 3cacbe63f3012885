//! Freezing a machine: nothing new is sent to it until a person unfreezes it.
//!
//! A request that was sent before still lands. A freeze outlives a drift record and a release from
//! recovery mode. What a closed gate refuses is in core's `operation/preflight`.

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::scope::ScopeRefusal;
use bronzeward_core::timeline::Data;
use bronzeward_words::id::MachineId;

use crate::plan::scope;
use crate::ports::store::{Frozen, Insert, LockMode, NewFreeze, NewUnfreeze};
use crate::principal::actor::standing_actor;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::world::World;

/// A freeze or an unfreeze as it is answered; its act names it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FreezeFact {
    pub fact: Frozen,
    pub reason: Option<String>,
}

/// What is done to the machine, with its reason.
#[derive(Clone, Copy)]
enum Asked<'a> {
    Freeze(Option<&'a str>),
    Unfreeze(&'a str),
}

impl<'a> Asked<'a> {
    const fn reason(self) -> Option<&'a str> {
        match self {
            Self::Freeze(reason) => reason,
            Self::Unfreeze(reason) => Some(reason),
        }
    }
}

impl<W: World> Requests<'_, W> {
    /// Freezes a machine, also in recovery mode: it only removes authority.
    pub async fn freeze_machine(
        &self,
        admitted: &Admitted,
        machine: MachineId,
        reason: Option<&str>,
        render: impl Fn(&FreezeFact) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let asked = Asked::Freeze(reason);
        self.frozen(admitted, machine, asked, render).await
    }

    /// Opens a freeze again; refused on a scope whose lost attempts may still land.
    pub async fn unfreeze_machine(
        &self,
        admitted: &Admitted,
        machine: MachineId,
        reason: &str,
        render: impl Fn(&FreezeFact) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let asked = Asked::Unfreeze(reason);
        self.frozen(admitted, machine, asked, render).await
    }

    async fn frozen(
        &self,
        admitted: &Admitted,
        machine: MachineId,
        asked: Asked<'_>,
        render: impl Fn(&FreezeFact) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let rules = self.db.rules();
        let action = match asked {
            Asked::Freeze(_) => Action::MACHINE_FROZEN,
            Asked::Unfreeze(_) => Action::MACHINE_UNFROZEN,
        };
        let act = ActDraft::new(self.db.mint(), action).on(machine);
        let outcome = self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let (tx, row) = tx.hold_machine(&rules, machine).await?;
            let row = row.ok_or_else(|| Problem::not_found("No such machine."))?;
            let tx = standing_actor(&rules, tx, admitted).await?;
            let scope = scope(&row, None);
            let decided = match asked {
                Asked::Freeze(_) => scope.freeze(),
                Asked::Unfreeze(_) => scope.unfreeze(&rules),
            };
            decided.map_err(|refusal| refused(machine, &refusal))?;
            let epoch = installation.epoch;
            let mut acting = self.acting(tx.open(), admitted, epoch, &act).await?;
            let fact = Frozen {
                machine,
                revision: row.timeline.next(),
                by: acting.decided.by,
                epoch,
                act: act.id,
                at: acting.decided.at,
            };
            let data = match asked {
                Asked::Freeze(reason) => {
                    acting
                        .rows()
                        .insert(&NewFreeze(fact, reason.map(str::to_owned)))
                        .await?;
                    let reason = reason.map(str::to_owned);
                    Data::Freeze { reason }
                }
                Asked::Unfreeze(reason) => {
                    acting
                        .rows()
                        .insert(&NewUnfreeze(fact, reason.to_owned()))
                        .await?;
                    let reason = reason.to_owned();
                    Data::Unfreeze { reason }
                }
            };
            acting.append(machine, acting.entry(&data)).await?;
            let reason = asked.reason().map(str::to_owned);
            Ok(acting.settle(render(&FreezeFact { fact, reason })))
        });
        outcome.await.map_err(NotDone::refused)
    }
}

fn refused(machine: MachineId, refusal: &ScopeRefusal) -> Problem {
    let words = match refusal {
        ScopeRefusal::AlreadyFrozen => "The machine is frozen already.",
        ScopeRefusal::Unaccounted => return Problem::recovery_mode_active(machine),
        ScopeRefusal::NotFrozen
        | ScopeRefusal::NotUnaccounted
        | ScopeRefusal::NotMarkable
        | ScopeRefusal::NotReady
        | ScopeRefusal::DesiredChanged => "The machine is not frozen.",
    };
    Problem::conflict(words).naming("machine", machine)
}

//! Writing off a machine that can never be observed again.

use std::collections::BTreeMap;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::node_observation::Observation;
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::scope::{DecommissionRefusal, ScopeState};
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{DraftId, MachineId};
use bronzeward_words::rules::Rule;

use super::{current, move_scope, moved, no_machine};
use crate::machine::successor::Successor;
use crate::operation::takeover::take_over_by_act;
use crate::plan::{identity, scope};
use crate::ports::store::{
    Decided, EntryRow, Find, Insert, LockMode, NewDecommission, ObservedAfter, OperationOf, Read,
    Select,
};
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::tx::{Held, lock_by};
use crate::world::World;

/// A decommission as it is answered.
#[derive(Clone, Debug)]
pub struct Decommissioned {
    pub machine: MachineId,
    pub replaced_by: Option<MachineId>,
    /// Proposes the machine's assignment for that one.
    pub draft: Option<DraftId>,
    pub reason: String,
    pub decided: Decided,
    pub entry: EntryRow,
}

impl<W: World> Requests<'_, W> {
    /// Writes a machine off, on an observation that did not show it and none since that did.
    /// Its operation holds nothing from then on. A plan's is taken from its owner and stays
    /// `unresolved`; a run's goes on following its run.
    pub(crate) async fn decommission(
        &self,
        admitted: &Admitted,
        of: MachineId,
        replaced_by: Option<MachineId>,
        reason: &str,
        observation: &Observation,
        render: impl Fn(&Decommissioned) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (db, rules) = (self.db, self.db.rules());
        let act = ActDraft::new(db.mint(), Action::MACHINE_DECOMMISSIONED).on(of);
        let act = replaced_by.into_iter().fold(act, ActDraft::on);
        let successor = replaced_by.map(|machine| Successor::new(db, machine));
        self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            current(db, &installation)?;
            let both = Select::Ids(replaced_by.into_iter().chain([of]).collect());
            let mode = lock_by(&rules, Rule::MachineRowLock, LockMode::Update);
            let (mut tx, both) = tx.lock_machines(&both, mode, mode).await?;
            let both: Vec<_> = both.into_iter().map(Held::into_row).collect();
            let machine = both.iter().find(|row| row.id == of);
            let machine = machine.ok_or_else(|| no_machine(of))?;
            if let Some(successor) = &successor {
                successor.check(machine, &both)?;
            }
            let holder = tx.peek().read(OperationOf::Scope(of)).await?;
            let holder = holder.into_iter().collect();
            let (tx, held) = tx.lock_operations(&holder, LockMode::Update).await?;
            let mut open = tx.open();
            let basis = observation.basis(&rules);
            let later = open.rows().find(&ObservedAfter(of, basis)).await?;
            let scope = scope(machine, None);
            for seen in std::iter::once(observation).chain(&later) {
                let decided = scope.decommission(&rules, &identity(machine), seen);
                decided.map_err(|refusal| refused(of, refusal))?;
            }
            let epoch = installation.epoch;
            let mut acting = self.acting(open, admitted, epoch, &act).await?;
            let reason = reason.to_owned();
            let data = Data::Decommission {
                reason: reason.clone(),
                replaced_by,
            };
            let (revision, entry) = acting.append(of, acting.entry(&data)).await?;
            if let Some(operation) = held.iter().find(|row| row.plan.is_some()) {
                take_over_by_act(db, &mut acting, operation, &reason, revision).await?;
            }
            let decided = acting.decided.clone();
            let decommission = NewDecommission {
                machine: of,
                revision,
                reason: reason.clone(),
                decided: decided.clone(),
            };
            acting.rows().insert(&decommission).await?;
            let to = ScopeState::Retired;
            let change = moved(machine.scope, to, &BTreeMap::new());
            move_scope(&mut acting, of, &change, to).await?;
            let draft = match &successor {
                Some(successor) => {
                    successor
                        .propose(&mut acting, admitted.actor, machine)
                        .await?
                }
                None => None,
            };
            let decommissioned = Decommissioned {
                machine: of,
                replaced_by,
                draft,
                reason,
                decided,
                entry,
            };
            Ok(acting.settle(render(&decommissioned)))
        })
        .await
        .map_err(NotDone::refused)
    }
}

fn refused(machine: MachineId, refusal: DecommissionRefusal) -> Problem {
    match refusal {
        DecommissionRefusal::AlreadyRetired => {
            Problem::conflict("The machine is decommissioned already.").naming("machine", machine)
        }
        DecommissionRefusal::Observable(observation) => {
            Problem::conflict("The machine was observed: its identity was read.")
                .naming("machine", machine)
                .naming("observation", observation)
        }
    }
}

//! Writing off a machine that can never be observed again.

use std::collections::BTreeMap;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::node_observation::Observation;
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::scope::{DecommissionRefusal, ScopeState};
use bronzeward_core::timeline::Data;
use bronzeward_words::id::MachineId;

use super::{current, move_scope, moved, no_machine};
use crate::operation::takeover::take_over_by_act;
use crate::plan::scope;
use crate::ports::store::{
    Decided, EntryRow, Find, Insert, LockMode, NewDecommission, ObservedAfter, OperationOf, Read,
};
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::world::World;

/// A decommission as it is answered.
#[derive(Clone, Debug)]
pub struct Decommissioned {
    pub machine: MachineId,
    pub reason: String,
    pub decided: Decided,
    pub entry: EntryRow,
}

impl<W: World> Requests<'_, W> {
    /// Writes a machine off, on an observation that read no identity and none since that did.
    /// Its operation is taken from its owner and stays `unresolved`, and holds nothing.
    pub(crate) async fn decommission(
        &self,
        admitted: &Admitted,
        of: MachineId,
        reason: &str,
        observation: &Observation,
        render: impl Fn(&Decommissioned) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (db, rules) = (self.db, self.db.rules());
        let act = ActDraft::new(db.mint(), Action::MACHINE_DECOMMISSIONED).on(of);
        self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            current(db, &installation)?;
            let (mut tx, machine) = tx.hold_machine(&rules, of).await?;
            let machine = machine.ok_or_else(|| no_machine(of))?;
            let holder = tx.peek().read(OperationOf::Scope(of)).await?;
            let holder = holder.into_iter().collect();
            let (tx, held) = tx.lock_operations(&holder, LockMode::Update).await?;
            let mut open = tx.open();
            let basis = observation.basis(&rules);
            let later = open.rows().find(&ObservedAfter(of, basis)).await?;
            let scope = scope(&machine, None);
            for seen in std::iter::once(observation).chain(&later) {
                let decided = scope.decommission(&rules, seen);
                decided.map_err(|refusal| refused(of, refusal))?;
            }
            let epoch = installation.epoch;
            let mut acting = self.acting(open, admitted, epoch, &act).await?;
            let reason = reason.to_owned();
            let data = Data::Decommission {
                reason: reason.clone(),
            };
            let (revision, entry) = acting.append(of, acting.entry(&data)).await?;
            if let Some(operation) = held.first() {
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
            let decommissioned = Decommissioned {
                machine: of,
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

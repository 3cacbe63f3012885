//! The release of a ready scope in the current epoch.

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::recovery::scope::ScopeRefusal;
use bronzeward_core::timeline::Data;

use super::{ScopeChanged, ScopeInput, in_recovery, move_scope, moved, no_machine, scope_refused};
use crate::plan::scope;
use crate::ports::store::{Insert, LastMark, LockMode, NewScopeRelease, Read};
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::world::World;

impl<W: World> Requests<'_, W> {
    /// Releases a scope on its latest mark. Nothing is looked at again: every plan's use-time
    /// check does that.
    pub async fn release_scope(
        &self,
        admitted: &Admitted,
        input: &ScopeInput,
        render: impl Fn(&ScopeChanged) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (db, rules, of) = (self.db, self.db.rules(), input.machine);
        let act = ActDraft::new(db.mint(), Action::SCOPE_RELEASED).on(of);
        self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let (tx, machine) = tx.hold_machine(&rules, of).await?;
            let machine = machine.ok_or_else(|| no_machine(of))?;
            in_recovery(db, &installation)?;
            let (epoch, desired) = (installation.epoch, machine.state.desired);
            let mut open = tx.open();
            let mark = open.rows().read(LastMark(of)).await?;
            // A mark of an earlier epoch rests on nothing that holds in this one.
            let mark = mark.filter(|mark| mark.epoch == epoch);
            let marked_for = mark.as_ref().and_then(|mark| mark.desired);
            let refused = |refusal| scope_refused(of, refusal);
            let to = scope(&machine, None)
                .release(&rules, epoch, marked_for, desired)
                .map_err(refused)?;
            let mark = mark.ok_or_else(|| refused(ScopeRefusal::NotReady))?;
            let mut acting = self.acting(open, admitted, epoch, &act).await?;
            let change = moved(machine.scope, to, &input.facts);
            let (_, entry) = move_scope(&mut acting, of, &change, to).await?;
            let release = Data::ScopeRelease {
                epoch,
                mark: mark.revision,
            };
            let (revision, _) = acting.append(of, acting.entry(&release)).await?;
            let release = NewScopeRelease {
                machine: of,
                revision,
                mark: mark.revision,
                desired,
                facts: input.facts.clone(),
                decided: acting.decided.clone(),
            };
            acting.rows().insert(&release).await?;
            let changed = ScopeChanged {
                machine: of,
                from: machine.scope,
                to,
                observation: None,
                missing: Vec::new(),
                entry,
            };
            Ok(acting.settle(render(&changed)))
        })
        .await
        .map_err(NotDone::refused)
    }
}

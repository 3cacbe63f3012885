//! The decision that what was sent before a restore has settled.
//!
//! It covers the attempts the database still holds and those the restore erased, which
//! nothing names: their requests are counted from the stop of the old instances and the
//! longest transport deadline the deployment allowed.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::node_observation::Observation;
use bronzeward_core::operation::attempt::{AccountingFacts, Attempt, accountable};
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_core::timeline::Data;
use bronzeward_words::id::{ActId, MachineId, ObservationId, OperationId};
use bronzeward_words::rules::{Rule, Rules};

use super::{current, move_scope, moved, no_machine, outside_recovery, scope_refused};
use crate::operation::accounting::{explained, not_accountable};
use crate::plan::{scope, without_execution};
use crate::ports::store::{
    AttemptsOf, Decided, EntryInto, LockMode, NewAccounting, NewScopeAccounting, OperationOf, Read,
    Select, StoreError, StoreTx,
};
use crate::request::acting::Acting;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::rows::MachineRow;
use crate::tx::{Abort, lock_by};
use crate::world::World;

/// A scope with the two recovery observations that bracket its settle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AccountedScope {
    pub start: ObservationId,
    pub end: ObservationId,
}

#[derive(Clone, Debug)]
pub struct ScopesInput {
    pub scopes: BTreeMap<MachineId, AccountedScope>,
    pub facts: BTreeMap<String, String>,
}

/// What the deployment says of a settle; both stand outside the database.
#[derive(Clone, Copy, Debug)]
pub struct Settle {
    pub floor: Span,
    /// No attempt of any instance was given longer.
    pub longest_transport: Span,
}

/// An accounting as it is answered.
#[derive(Clone, Debug)]
pub struct ScopesAccounted {
    pub act: ActId,
    pub scopes: Vec<(MachineId, ScopeState)>,
}

impl<W: World> Requests<'_, W> {
    /// Accounts for every request that may have been sent to these machines before the
    /// restore; all of them, or none. A process that is not told `settle` cannot say what has
    /// settled.
    pub async fn account_scopes(
        &self,
        admitted: &Admitted,
        input: &ScopesInput,
        settle: impl Into<Option<Settle>>,
        render: impl Fn(&ScopesAccounted) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (db, rules) = (self.db, self.db.rules());
        let settle: Option<Settle> = settle.into();
        let ids: BTreeSet<MachineId> = input.scopes.keys().copied().collect();
        let act = ids.iter().fold(
            ActDraft::new(db.mint(), Action::SCOPES_ACCOUNTED),
            |act, machine| act.on(*machine),
        );
        self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            current(db, &installation)?;
            let settle = settle.ok_or_else(without_execution)?;
            let lock = lock_by(&rules, Rule::MachineRowLock, LockMode::Update);
            let select = Select::Ids(ids.clone());
            let (mut tx, machines) = tx.lock_machines(&select, lock, None).await?;
            let known: BTreeSet<_> = machines.iter().map(|row| row.id).collect();
            if let Some(unknown) = ids.difference(&known).next() {
                return Err(no_machine(*unknown).into());
            }
            let epoch = installation.epoch;
            let entry = tx.peek().read(EntryInto(epoch)).await?;
            let entry = entry.filter(|_| installation.recovery_mode);
            let entry = entry.ok_or_else(outside_recovery)?;
            let mut holders = BTreeMap::new();
            for machine in &ids {
                if let Some(held) = tx.peek().read(OperationOf::PlanOn(*machine)).await? {
                    holders.insert(*machine, held);
                }
            }
            let operations = holders.values().copied().collect();
            let (tx, _) = tx.lock_operations(&operations, LockMode::Update).await?;
            let mut acting = self.acting(tx.open(), admitted, epoch, &act).await?;
            let mut scopes = Vec::with_capacity(machines.len());
            for machine in &machines {
                let deciding = Deciding {
                    rules,
                    machine,
                    holder: holders.get(&machine.id).copied(),
                    brackets: input.scopes[&machine.id],
                    facts: &input.facts,
                    stopped_at: entry.request.stopped_at,
                    settle,
                };
                scopes.push((machine.id, deciding.account(&mut acting).await?));
            }
            let accounted = ScopesAccounted {
                act: act.id,
                scopes,
            };
            Ok(acting.settle(render(&accounted)))
        })
        .await
        .map_err(NotDone::refused)
    }
}

/// One scope of the decision.
struct Deciding<'a, R> {
    rules: R,
    machine: &'a MachineRow,
    holder: Option<OperationId>,
    brackets: AccountedScope,
    facts: &'a BTreeMap<String, String>,
    stopped_at: DbTime,
    settle: Settle,
}

impl<R: Rules> Deciding<'_, R> {
    /// Decides and writes.
    async fn account<T: StoreTx>(
        &self,
        acting: &mut Acting<T>,
    ) -> Result<ScopeState, Abort<Problem>> {
        let (of, now) = (self.machine.id, acting.decided.at);
        let rows = acting.rows();
        let to = scope(self.machine, None)
            .account(self.holder.is_some())
            .map_err(|refusal| scope_refused(of, refusal))?;
        let (start, end) = (self.brackets.start, self.brackets.end);
        let ours = |seen: &Observation| seen.started.machine == of;
        let start = rows.read(start).await?.filter(ours);
        let end = rows.read(end).await?.filter(ours);
        let (Some(start), Some(end)) = (start, end) else {
            let problem = Problem::not_found("No such observation of the machine.");
            return Err(problem.naming("machine", of).into());
        };
        let mut attempts = match self.holder {
            Some(operation) => rows.find(&AttemptsOf(operation)).await?,
            None => Vec::new(),
        };
        attempts.retain(|attempt| attempt.accounted_at().is_none());
        let erased = self.stopped_at + self.settle.longest_transport;
        let mut settling = vec![(erased, Some(self.stopped_at))];
        for attempt in &attempts {
            let moved = rows
                .ownership_moved_after(attempt.operation, attempt.revision)
                .await?;
            settling.push((attempt.transport_deadline.max(erased), moved));
        }
        for (deadline, stopped_at) in settling {
            let facts = AccountingFacts {
                transport_deadline: deadline,
                stopped_at,
                first_read_after_deadline: rows.first_read_after(of, deadline).await?,
                settle_floor: self.settle.floor,
                start: &start,
                end: &end,
                explained: explained(self.facts),
                accounted: false,
                now,
            };
            accountable(&self.rules, &facts)
                .map_err(|refusal| not_accountable(refusal).naming("machine", of))?;
        }
        self.write(acting, &attempts, to).await?;
        Ok(to)
    }

    async fn write<T: StoreTx>(
        &self,
        acting: &mut Acting<T>,
        attempts: &[Attempt],
        to: ScopeState,
    ) -> Result<(), StoreError> {
        let of = self.machine.id;
        let Decided { by, epoch, act, at } = acting.decided;
        for attempt in attempts {
            let entry = acting.entry(&self.entry(Some(attempt)));
            let (revision, _) = acting.append(of, entry).await?;
            let accounting = NewAccounting {
                attempt: attempt.id,
                machine: of,
                revision,
                start: self.brackets.start,
                end: self.brackets.end,
                facts: self.facts.clone(),
                by,
                epoch,
                act,
                at,
            };
            acting.rows().insert(&accounting).await?;
        }
        let entry = acting.entry(&self.entry(None));
        let (revision, _) = acting.append(of, entry).await?;
        let accounting = NewScopeAccounting {
            machine: of,
            revision,
            start: self.brackets.start,
            end: self.brackets.end,
            facts: self.facts.clone(),
            decided: acting.decided.clone(),
        };
        acting.rows().insert(&accounting).await?;
        let change = moved(self.machine.scope, to, self.facts);
        move_scope(acting, of, &change, to).await?;
        Ok(())
    }

    fn entry(&self, attempt: Option<&Attempt>) -> Data {
        Data::Accounting {
            attempt: attempt.map(|attempt| (attempt.operation, attempt.id)),
            start: self.brackets.start,
            end: self.brackets.end,
            facts: self.facts.clone(),
        }
    }
}

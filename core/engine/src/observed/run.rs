//! What runners and readers ask for: taking, starting and ending a run, and a reading of its end.

use std::collections::BTreeSet;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::principal::Actor;
use bronzeward_core::problem::{Member, Problem, ProblemCode};
use bronzeward_core::time::Span;
use bronzeward_observed::decision::{EndRefused, Record, Taking};
use bronzeward_observed::finality::{ReadRefused, Verification, may_read};
use bronzeward_words::id::OperationId;
use bronzeward_words::id::{DecisionId, PrincipalId};
use bronzeward_words::observed::RunCheck;
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::{CallerKind, Role};

use super::run_view::{RunView, intact};
use super::write::{Locked, Mover, lock, record_of, write};
use super::{Transactions, unavailable, words};
use crate::ports::store::{Insert, LockMode, Read, RunNamed, StoreError};
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests};
use crate::tx::level::InstallationState;
use crate::tx::{Abort, Kind, Tx, transact};
use crate::world::{RawTx, World};
use bronzeward_core::recovery::Installation;

/// The member of a 409 that lists the checks of a run which failed.
const CONFLICTS: &str = "conflicts";

pub(super) fn no_run() -> Problem {
    Problem::not_found("No such run.")
}

pub(super) fn named(
    rules: &impl Rules,
    names: &BTreeSet<String>,
    name: Option<&str>,
) -> Result<(), Problem> {
    let named = rules.holds(Rule::RunnerNamed, name.is_some_and(|n| names.contains(n)));
    named.then_some(()).ok_or_else(|| {
        let words = "`runners` or `readers` of the modules do not name the caller for this.";
        Problem::new(ProblemCode::Forbidden).say(words)
    })
}

fn failed(checks: BTreeSet<RunCheck>) -> Problem {
    let each = |check| Member::object([("check", Member::text(check))]);
    Problem::conflict("A check of the run fails.")
        .with("failed", Member::List(checks.iter().map(each).collect()))
        .with(CONFLICTS, words(checks))
}

/// For a request that only the run's own runner may make.
fn own(rules: &impl Rules, record: &Record, actor: PrincipalId) -> Result<(), Problem> {
    let own = record.run.as_ref().is_some_and(|run| run.runner == actor);
    let forbidden = || Problem::new(ProblemCode::Forbidden).say("The run is another runner's.");
    let own = rules.holds(Rule::RunnerNamed, own);
    own.then_some(()).ok_or_else(forbidden)
}

impl<W: World> Transactions<W> {
    /// The decision of a run with that run, which it may have given back.
    async fn lock_run(
        &self,
        (mut tx, installation): (Tx<RawTx<W>, InstallationState>, Installation),
        id: OperationId,
        actor: Actor,
    ) -> Result<Locked<W>, Abort<Problem>> {
        let run = tx.peek().read(RunNamed(id)).await?.ok_or_else(no_run)?;
        let locking = self.lock_decision((tx, installation), run.decision, actor.principal);
        let mut locked = locking.await?;
        if locked.record.decision.run != Some(id) {
            locked.record.run = locked.open.rows().read(RunNamed(id)).await?;
        }
        Ok(locked)
    }

    pub async fn take_run(
        &self,
        admitted: &Admitted,
        decision: DecisionId,
        render: impl Fn(&RunView) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, requests) = (self.db.rules(), Requests { db: &self.db });
        let (id, runner) = (self.db.mint(), admitted.actor.principal);
        let act = ActDraft::new(self.db.mint(), Action::RUN_TAKEN);
        let act = act.on(id).on(decision);
        let outcome = requests.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let locking = self.lock_decision((tx, *installation), decision, runner);
            let mut locked = locking.await?;
            let (context, record) = (&mut locked.context, &locked.record);
            let name = locked.name.as_deref();
            named(&rules, &context.modules.runners, name)?;
            context.unavailable.map(unavailable).map_or(Ok(()), Err)?;
            let rows = locked.open.rows();
            let inventory = context.inventory(rows).await?;
            let vertex = inventory.vertex(&record.decision.terms.subject);
            let taking = Taking {
                id,
                runner,
                origin: vertex.map(|one| one.properties.clone()).unwrap_or_default(),
                files_intact: intact(rows, &context.modules, &record.decision.terms).await?,
            };
            let acting = requests.acting(locked.open, admitted, installation.epoch, &act);
            let mut acting = acting.await?;
            let (decided, rows) = (acting.decided.clone(), acting.rows());
            context.advance(decided.at);
            let facts = context.facts(rows, record, name).await?;
            let next = record.clone().take(&rules, &facts, taking);
            let next = next.map_err(failed)?;
            write(rows, &Mover::from(&decided), Some(record), &next).await?;
            let view = context.run_view(rows, next).await?;
            Ok(acting.settle(render(&view)))
        });
        outcome.await.map_err(|not_done| match not_done {
            NotDone::Unique(_) => failed([RunCheck::Scope].into()).into(),
            NotDone::Refused(refused) => refused,
        })
    }

    /// A run whose checks fail is given back.
    pub async fn start_run(
        &self,
        admitted: &Admitted,
        id: OperationId,
        render: impl Fn(&RunView) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, requests) = (self.db.rules(), Requests { db: &self.db });
        let act = ActDraft::new(self.db.mint(), Action::RUN_STARTED).on(id);
        let outcome = requests.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let mut locked = self
                .lock_run((tx, *installation), id, admitted.actor)
                .await?;
            let (context, record) = (&mut locked.context, &locked.record);
            own(&rules, record, admitted.actor.principal)?;
            context.unavailable.map(unavailable).map_or(Ok(()), Err)?;
            if !record.is_queued() {
                return Err(Problem::conflict("The run has started or was given back.").into());
            }
            let terms = &record.decision.terms;
            let files_intact = intact(locked.open.rows(), &context.modules, terms).await?;
            let acting = requests.acting(locked.open, admitted, installation.epoch, &act);
            let mut acting = acting.await?;
            let (decided, rows) = (acting.decided.clone(), acting.rows());
            let limits = &self.settings.limits;
            if (record.run.as_ref()).is_some_and(|run| run.has_lapsed(limits, decided.at)) {
                let late = Problem::conflict("The run was not started in time.");
                return Err(late.with(CONFLICTS, Member::List(Vec::new())).into());
            }
            context.advance(decided.at);
            let facts = context.facts(rows, record, None).await?;
            let next = record.clone().start(&rules, &facts, files_intact);
            let next = next.map_err(failed)?;
            write(rows, &Mover::from(&decided), Some(record), &next).await?;
            let view = context.run_view(rows, next).await?;
            Ok(acting.settle(render(&view)))
        });
        let outcome = outcome.await.map_err(NotDone::refused);
        if (outcome.as_ref()).is_err_and(|refused| refused.problem.members.contains_key(CONFLICTS))
        {
            self.give_back(id).await;
        }
        outcome
    }

    /// If this fails, the run lapses.
    async fn give_back(&self, id: OperationId) {
        let _ = transact::<_, _, (), _, _>(self.db.store(), Kind::Job, async |tx| {
            let (mut tx, installation) = tx.lock_installation(LockMode::Share).await?;
            let run = tx.peek().read(RunNamed(id)).await?.ok_or(())?;
            let machines = run.terms.subject.machine.into_iter().collect();
            let (tx, state) = lock(&self.db.rules(), tx, machines).await?;
            let mut open = tx.open();
            let rows = open.rows();
            let context = self.context_of(rows, *installation, state).await?;
            let record = record_of(rows, run.decision).await?;
            let queued = |record: &Record| record.decision.run == Some(id) && record.is_queued();
            let record = record.filter(queued).ok_or(())?;
            let next = record.clone().give_back(context.now);
            write(rows, &self.controller(&context), Some(&record), &next).await?;
            open.done(())
        })
        .await;
    }

    pub async fn end_run(
        &self,
        admitted: &Admitted,
        id: OperationId,
        exit_code: Option<i32>,
        render: impl Fn(&RunView) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, requests) = (self.db.rules(), Requests { db: &self.db });
        let act = ActDraft::new(self.db.mint(), Action::RUN_ENDED).on(id);
        let outcome = requests.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let mut locked = self
                .lock_run((tx, *installation), id, admitted.actor)
                .await?;
            let record = &locked.record;
            own(&rules, record, admitted.actor.principal)?;
            let acting = requests.acting(locked.open, admitted, installation.epoch, &act);
            let mut acting = acting.await?;
            let (decided, rows) = (acting.decided.clone(), acting.rows());
            let next = record.clone().end(exit_code, decided.at);
            let next = next.map_err(|refused| {
                Problem::conflict(match refused {
                    EndRefused::Ended => "The run's end was reported, or it was given back.",
                    EndRefused::NotStarted => "The run has not started, so it has no exit code.",
                })
            })?;
            write(rows, &Mover::from(&decided), Some(record), &next).await?;
            let view = locked.context.run_view(rows, next).await?;
            Ok(acting.settle(render(&view)))
        });
        outcome.await.map_err(NotDone::refused)
    }

    /// For whom `readers` names, and for a person who acts as recovery-admin.
    pub async fn take_read(
        &self,
        admitted: &Admitted,
        id: OperationId,
        render: impl Fn(&Verification) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let (rules, requests) = (self.db.rules(), Requests { db: &self.db });
        let (actor, verification) = (admitted.actor, self.db.mint());
        let act = ActDraft::new(self.db.mint(), Action::READ_TAKEN);
        let act = act.on(verification).on(id);
        let outcome = requests.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let locked = self.lock_run((tx, *installation), id, actor).await?;
            if (actor.kind, actor.role) != (CallerKind::Human, Role::RecoveryAdmin) {
                let readers = &locked.context.modules.readers;
                named(&rules, readers, locked.name.as_deref())?;
            }
            let run = locked.record.run.ok_or(StoreError::Fault)?;
            let acting = requests.acting(locked.open, admitted, installation.epoch, &act);
            let mut acting = acting.await?;
            let at = acting.decided.at;
            may_read(&rules, &run, actor.principal, at).map_err(no_reading)?;
            let taken = Verification {
                id: verification,
                run: id,
                reader: actor.principal,
                epoch: installation.epoch,
                act: act.id,
                at,
                until: at + Span::seconds(run.terms.finality.max_age),
                used: false,
            };
            acting.rows().insert(&taken).await?;
            Ok(acting.settle(render(&taken)))
        });
        outcome.await.map_err(NotDone::refused)
    }
}

fn no_reading(refused: ReadRefused) -> Problem {
    match refused {
        ReadRefused::NotAtWork => {
            Problem::conflict("The run has not started, or its end is proven.")
        }
        ReadRefused::OwnRun => {
            Problem::new(ProblemCode::Forbidden).say("A runner takes no reading of its own run.")
        }
        ReadRefused::Unsettled { until } => {
            Problem::conflict("The run's `settle_timeout` is not over.").naming("notBefore", until)
        }
    }
}

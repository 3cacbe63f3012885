//! What people ask for without an idempotency key: approving, rejecting and pausing.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::principal::Principal;
use bronzeward_core::principal::authority::actor_stands;
use bronzeward_core::problem::Problem;
use bronzeward_core::recovery::Installation;
use bronzeward_core::request::{Lookup, look_up};
use bronzeward_observed::decision::{Facts, Pause, Record, Shown};
use bronzeward_observed::modules::ModuleSet;
use bronzeward_words::SelfApprovalReason;
use bronzeward_words::id::{DecisionId, EpochId, PrincipalId};
use bronzeward_words::observed::Conflict;
use bronzeward_words::rules::{Rule, Rules};

use super::context::Context;
use super::write::{Locked, Mover, write};
use super::{Caller, DecisionItem, Transactions, unavailable, words};
use crate::plan::approval::identity_revoked;
use crate::ports::store::{
    Decided, Insert, InsertWith, LockMode, StoreError, StoreReads, Verdict, responsible_human,
};
use crate::request::{EpochRead, Refused, epoch_mismatch, request_problem};
use crate::tx::level::InstallationState;
use crate::tx::{Abort, ActsTx, Ended, Failure, Kind, OpenTx, Tx, transact};
use crate::world::{RawTx, World};

#[derive(Clone, Debug)]
pub struct PauseAsked {
    pub expected_revision: i64,
    pub paused: bool,
    /// Without one, everything.
    pub action: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Controls {
    pub control_revision: i64,
    pub pause: Pause,
}

fn conflict(conflicts: BTreeSet<Conflict>) -> Problem {
    Problem::conflict("What the request rests on does not hold. Read it again.")
        .with("conflicts", words(conflicts))
}

impl<W: World> Transactions<W> {
    /// The frame of a request without a key. `unknown` says what to do after a lost commit.
    pub(super) async fn unkeyed<V: Send, F, Fut>(
        &self,
        caller: &Caller,
        unknown: &'static str,
        body: F,
    ) -> Result<(V, EpochRead), Refused>
    where
        F: FnOnce(Tx<RawTx<W>, InstallationState>, Installation) -> Fut + Clone + Send + Sync,
        Fut: Future<Output = Result<Ended<RawTx<W>, V>, Abort<Problem>>> + Send,
    {
        let ended = transact(self.db.store(), Kind::Request, async |tx| {
            let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
            let read = EpochRead::from(&*installation);
            let refused = |problem| Refused {
                problem,
                read: Some(read),
            };
            if let Lookup::EpochMismatch { current } =
                look_up(&self.db.rules(), None, read.epoch, caller.expected_epoch)
            {
                return Err(Abort::Refused(refused(epoch_mismatch(current))));
            }
            let ended = body.clone()(tx, *installation).await;
            let ended = ended.map_err(|abort| abort.map(refused))?;
            Ok(ended.map(|value| (value, read)))
        });
        match ended.await {
            Ok(committed) => Ok(committed.into_inner()),
            Err(Failure::Refused(refused)) => Err(refused),
            Err(Failure::Unknown) => Err(Problem::dependency_unavailable(unknown).into()),
            Err(failure) => Err(request_problem(&failure).into()),
        }
    }

    /// Takes the act-order lock and records the act.
    async fn act(
        &self,
        open: OpenTx<RawTx<W>>,
        caller: &Caller,
        epoch: EpochId,
        act: ActDraft,
    ) -> Result<(ActsTx<RawTx<W>>, Decided), StoreError> {
        let (mut acts, at) = open.lock_acts(&self.db.rules()).await?;
        let entry = act.by(caller.actor, None, Some(caller.request), epoch);
        acts.rows().insert_with(&entry, &at).await?;
        let (by, act) = (entry.actor.into(), entry.id);
        Ok((acts, Decided { by, epoch, act, at }))
    }

    /// Approves (`true`) or rejects a decision as it was shown.
    pub async fn judge(
        &self,
        caller: &Caller,
        id: DecisionId,
        shown: &Shown,
        approved: bool,
    ) -> Result<(DecisionItem, EpochRead), Refused> {
        let unknown = "The outcome is unknown. Read the decision and look.";
        let action = match approved {
            true => Action::DECISION_APPROVED,
            false => Action::DECISION_REJECTED,
        };
        let person = caller.actor.principal;
        self.unkeyed(caller, unknown, async |tx, installation| {
            let Locked {
                open,
                mut context,
                record,
                ..
            } = self.lock_decision((tx, installation), id, person).await?;
            if let Some(reason) = context.unavailable.filter(|_| approved) {
                return Err(unavailable(reason).into());
            }
            let act = ActDraft::new(self.db.mint(), action).on(id);
            let (mut acts, decided) = self.act(open, caller, installation.epoch, act).await?;
            let rows = acts.rows();
            context.advance(decided.at);
            let mut marks = Vec::new();
            let next = if approved {
                let facts = context.facts(rows, &record, None).await?;
                let same = context.same_finality(rows, &record, shown).await?;
                marks = context.self_approval(rows, &facts, person).await?;
                let by = (person, marks.clone());
                (record.clone()).approve(&context.rules, &facts, (shown, same), by)
            } else {
                record.clone().reject(shown)
            };
            let next = next.map_err(conflict)?;
            write(rows, &Mover::from(&decided), Some(&record), &next).await?;
            let verdict = Verdict {
                decision: id,
                revision: record.decision.revision,
                material: record.decision.material,
                approved,
                by: decided.by,
                self_approval: marks,
                epoch: decided.epoch,
                act: decided.act,
                at: decided.at,
            };
            rows.insert(&verdict).await?;
            let item = context.item(rows, next).await?;
            acts.done(item)
        })
        .await
    }

    /// The caller has a role of `OBSERVATIONS_PAUSED`, or to end a pause of `OBSERVATIONS_RESUMED`.
    pub async fn pause(
        &self,
        caller: &Caller,
        asked: &PauseAsked,
    ) -> Result<(Controls, EpochRead), Refused> {
        let unknown = "The outcome is unknown. Read a view's context and look.";
        let action = match asked.paused {
            true => Action::OBSERVATIONS_PAUSED,
            false => Action::OBSERVATIONS_RESUMED,
        };
        self.unkeyed(caller, unknown, async |tx, installation| {
            let (tx, state) = tx.lock_observed().await?;
            let actor = BTreeMap::from([(caller.actor.principal, Some(LockMode::Share))]);
            let (tx, actor) = tx.lock_principals(&actor).await?;
            let revoked = actor.iter().any(|row| row.principal.revoked_at.is_some());
            actor_stands(&self.db.rules(), revoked).map_err(|_| identity_revoked())?;
            let mut open = tx.open();
            let mut context = self.context_of(open.rows(), installation, state).await?;
            let pause = &mut context.state.pause;
            match asked.action.clone() {
                None => pause.workspace = asked.paused,
                // The pause of an action that is gone can be ended.
                Some(name) => {
                    let was = pause.actions.remove(&name);
                    if !was && !context.modules.subscribers.contains_key(&name) {
                        return Err(Problem::not_found("No such action.").into());
                    }
                    pause.actions.extend(asked.paused.then_some(name));
                }
            }
            if asked.expected_revision != context.state.control_revision {
                return Err(conflict([Conflict::Revision].into()).into());
            }
            context.state.control_revision += 1;
            let act = ActDraft::new(self.db.mint(), action);
            let (mut acts, _) = self.act(open, caller, installation.epoch, act).await?;
            context.save_state(acts.rows()).await?;
            acts.done(Controls {
                control_revision: context.state.control_revision,
                pause: context.state.pause,
            })
        })
        .await
    }
}

impl<R: Rules> Context<R> {
    async fn same_finality(
        &self,
        rows: &mut impl StoreReads,
        record: &Record,
        shown: &Shown,
    ) -> Result<bool, StoreError> {
        let finality = |modules: &ModuleSet| {
            let subscriber = modules.subscribers.get(&record.decision.terms.action)?;
            let finality = subscriber.trigger.as_ref()?.finality.clone();
            let recipe = modules
                .producers
                .get(&finality.producer)?
                .recipe_hash
                .clone();
            Some((finality, recipe))
        };
        let seen = self.memory.modules(rows, shown.configuration).await?;
        Ok(seen.is_none_or(|seen| finality(&seen) == finality(&self.modules)))
    }

    /// Marks an approval of what follows from the approver's own modules or sender.
    async fn self_approval(
        &self,
        rows: &mut impl StoreReads,
        facts: &Facts,
        approver: PrincipalId,
    ) -> Result<Vec<SelfApprovalReason>, StoreError> {
        let Some(sight) = &facts.sight else {
            return Ok(Vec::new());
        };
        let modules = rows.read(sight.configuration).await?;
        let publisher = modules.map(|row| row.by.principal);
        let sender = sight.source.as_ref().map(|source| source.sender);
        let involved: BTreeSet<PrincipalId> = publisher.into_iter().chain(sender).collect();
        let involved: Vec<Principal> = rows.find(&involved).await?;
        let mut responsible = involved.iter().filter_map(responsible_human);
        let reasons = [
            (publisher == Some(approver), SelfApprovalReason::Published),
            (sender == Some(approver), SelfApprovalReason::AuthoredChange),
            (
                responsible.any(|(_, human)| human == approver),
                SelfApprovalReason::OwnedAutomation,
            ),
        ];
        let marked = |(holds, reason): (bool, _)| {
            self.rules
                .when(Rule::SelfApprovalMarked, reason)
                .filter(|_| holds)
        };
        Ok(reasons.into_iter().filter_map(marked).collect())
    }
}

//! Deciding: every vertex whose decision is not as it should be is decided again, under locks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bronzeward_core::time::DbTime;
use bronzeward_observed::decision::{Opening, Record, Unconfirmed, opening};
use bronzeward_observed::vertex::Subject;
use bronzeward_words::id::MachineId;
use bronzeward_words::observed::{DecisionState, VertexStatus};
use bronzeward_words::rules::{Rule, Rules};

use super::Transactions;
use super::context::Context;
use super::facts::records;
use super::write::{lock, write};
use crate::ports::Alert;
use crate::ports::store::{
    AllUnconfirmed, DecisionFilter, Find, LockMode, Set, Snapshot, Store, StoreError, StoreReads,
    Whole,
};
use crate::tx::{Failure, Kind, transact};
use crate::world::{RawTx, World};

/// How many vertices one transaction decides. Each reads the context anew, and holds its machines.
const BATCH: usize = 200;
/// A scope closes, then its decision, then the next one opens.
const ROUNDS: usize = 3;

/// Action, type of vertex, and its identifier.
type Key = (String, String, String);

fn key(action: &str, subject: &Subject) -> Key {
    (action.to_owned(), subject.kind.clone(), subject.id.clone())
}

enum Step {
    Move(Box<(Record, Record)>),
    Begin(Opening, Option<Box<Unconfirmed>>),
}

struct Due {
    key: Key,
    machine: Option<MachineId>,
    step: Step,
}

impl<R: Rules> Context<R> {
    async fn due(&mut self, rows: &mut impl StoreReads) -> Result<Vec<Due>, StoreError> {
        let (rules, settings) = (self.rules, self.settings);
        let mut due = Vec::new();
        let mut decided = BTreeSet::new();
        for record in &self.surroundings(rows).await?.open {
            let terms = &record.decision.terms;
            let key = key(&terms.action, &terms.subject);
            decided.extend(rules.when(Rule::OneOpenDecision, key.clone()));
            let facts = self.facts(rows, record, None).await?;
            if let Some(next) = record.next(&rules, &facts, &settings.limits) {
                let (machine, step) = (
                    terms.subject.machine,
                    Step::Move(Box::new((record.clone(), next))),
                );
                due.push(Due { key, machine, step });
            }
        }
        let mut counted: BTreeMap<Key, Unconfirmed> = BTreeMap::new();
        if settings.confirmations > 1 {
            for one in rows.find(&AllUnconfirmed).await? {
                let (kind, id) = (one.vertex_kind.clone(), one.vertex_id.clone());
                counted.insert((one.action.clone(), kind, id), one);
            }
        }
        let mut room = settings.limits.decisions - self.state.decisions;
        let modules = Arc::clone(&self.modules);
        for (action, subscriber) in &modules.subscribers {
            if subscriber.trigger.is_none() {
                continue;
            }
            for finding in self.findings(rows, action).await?.iter() {
                let Some(subject) = &finding.subject else {
                    break;
                };
                let key = key(action, subject);
                let count = counted.remove(&key);
                let idle = finding.status != VertexStatus::Difference && count.is_none();
                if idle || decided.contains(&key) {
                    continue;
                }
                let facts = self.facts_of_vertex(rows, action, subject).await?;
                let needed = settings.confirmations;
                let opening = opening(&rules, &facts, count.as_ref(), needed, room > 0);
                room -= i64::from(matches!(opening, Opening::Open(_)));
                if opening != Opening::Nothing {
                    let (machine, step) =
                        (subject.machine, Step::Begin(opening, count.map(Box::new)));
                    due.push(Due { key, machine, step });
                }
            }
        }
        Ok(due)
    }
}

impl<W: World> Transactions<W> {
    /// One pass over all subscribers and open decisions. `raise` is told what has committed.
    pub async fn decide(&self, raise: impl Fn(Alert) + Send) -> Result<(), Failure<()>> {
        for _ in 0..ROUNDS {
            let mut due = self.look().await.map_err(Failure::from_store)?;
            let before = due.len();
            due.retain(|one| !matches!(one.step, Step::Begin(Opening::Full, _)));
            let full = due.len() < before;
            if !std::mem::replace(&mut self.memory.kept().full, full) && full {
                raise(Alert::DecisionsFull);
            }
            if due.is_empty() {
                break;
            }
            for batch in due.chunks(BATCH) {
                for alert in self.decide_batch(batch).await? {
                    raise(alert);
                }
            }
        }
        Ok(())
    }

    async fn look(&self) -> Result<Vec<Due>, StoreError> {
        let mut rows = self.db.store().snapshot().await?;
        let mut context = self.context(&mut rows).await?;
        let due = match self.works_in(&context) {
            true => context.due(&mut rows).await?,
            false => Vec::new(),
        };
        rows.close().await;
        Ok(due)
    }

    async fn decide_batch(&self, batch: &[Due]) -> Result<Vec<Alert>, Failure<()>> {
        let keys: BTreeSet<Key> = batch.iter().map(|one| one.key.clone()).collect();
        let machines: BTreeSet<MachineId> = batch.iter().filter_map(|one| one.machine).collect();
        let decided = transact(self.db.store(), Kind::Job, async |tx| {
            let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
            let (tx, state) = lock(&self.db.rules(), tx, machines.clone()).await?;
            let mut open = tx.open();
            let mut context = self.context_of(open.rows(), *installation, state).await?;
            let mut alerts = Vec::new();
            if self.works_in(&context) {
                let mut due = context.due(open.rows()).await?;
                due.retain(|one| keys.contains(&one.key));
                for one in due {
                    alerts.extend(self.take_step(open.rows(), &mut context, one.step).await?);
                }
                context.save_state(open.rows()).await?;
            }
            open.done(alerts)
        });
        Ok(decided.await?.into_inner())
    }

    async fn take_step(
        &self,
        rows: &mut RawTx<W>,
        context: &mut Context<W::Rules>,
        step: Step,
    ) -> Result<Option<Alert>, StoreError> {
        let (before, after) = match step {
            Step::Move(moved) => (Some(moved.0), moved.1),
            Step::Begin(Opening::Nothing | Opening::Full, _) => return Ok(None),
            Step::Begin(Opening::Count(count), _) => {
                return rows.set(Whole, count).await.map(|()| None);
            }
            Step::Begin(Opening::Open(terms), count) => {
                if let Some(count) = count {
                    rows.set(Whole, count.forgotten()).await?;
                }
                let (action, subject) = (&terms.action, &terms.subject);
                let facts = context.facts_of_vertex(rows, action, subject).await?;
                context.state.decisions += 1;
                context.state.last_decision += 1;
                let (id, number) = (self.db.mint(), context.state.last_decision);
                (
                    None,
                    Record::open(&context.rules, &facts, *terms, id, number),
                )
            }
        };
        write(rows, &self.controller(context), before.as_ref(), &after).await?;
        let waits = |record: &Record| record.decision.state == DecisionState::AwaitingApproval;
        let overdue = |record: &Record| Some(record.run.as_ref().filter(|run| run.overdue)?.id);
        if waits(&after) && !before.as_ref().is_some_and(waits) {
            return Ok(Some(Alert::DecisionWaits(after.decision.id)));
        }
        let newly = overdue(&after).filter(|_| before.as_ref().and_then(overdue).is_none());
        Ok(newly.map(Alert::RunOverdue))
    }

    /// Sets aside the decisions that closed before this time, and those opened before it whose
    /// action or vertex is gone. How many they were.
    pub async fn archive(&self, before: DbTime) -> Result<i64, Failure<()>> {
        let archived = transact(self.db.store(), Kind::Job, async |tx| {
            let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
            let (tx, state) = tx.lock_observed().await?;
            let mut open = tx.open();
            let rows = open.rows();
            let mut context = self.context_of(rows, *installation, state).await?;
            let all = rows.find(&DecisionFilter::default()).await?;
            let mut archived = 0;
            for mut record in records(rows, all).await? {
                if record.may_archive(&context.facts(rows, &record, None).await?, before) {
                    record.decision.archived = true;
                    rows.set(record.decision.id, record.decision).await?;
                    archived += 1;
                }
            }
            context.state.decisions -= archived;
            context.save_state(rows).await?;
            open.done(archived)
        });
        Ok(archived.await?.into_inner())
    }
}

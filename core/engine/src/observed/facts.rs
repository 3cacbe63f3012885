//! Gathering what a decision rests on: the other decisions, its machine, and who may run it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bronzeward_core::principal::{self, Principal};
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_observed::decision::{Decision, Facts, Record, Run};
use bronzeward_observed::vertex::Subject;
use bronzeward_words::id::{OperationId, PrincipalId};
use bronzeward_words::observed::{Hold, Mode};
use bronzeward_words::rules::Rules;

use super::context::Context;
use crate::ports::store::{DecisionFilter, RunFilter, StoreError, StoreReads, Unended};
use crate::rows::OperationRow;

/// A decision as readers see it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecisionItem {
    pub decision: Decision,
    /// None while it has none, also after one was given back.
    pub run: Option<Run>,
    pub effective_mode: Mode,
    pub held: BTreeSet<Hold>,
}

/// Everything open that one decision can meet.
pub(super) struct Surroundings {
    /// By their numbers.
    pub open: Vec<Record>,
    /// Places in `open`, by the keys of their logical scopes.
    by_key: BTreeMap<String, Vec<usize>>,
    holders: Vec<OperationRow>,
    /// The automatic runs within `automaticOncePer`.
    lately: Vec<Run>,
    /// The approvers and runners of `open`.
    principals: BTreeMap<PrincipalId, Principal>,
}

pub(super) fn service_name(principal: &Principal) -> Option<&str> {
    match &principal.subject {
        principal::Subject::Service { name, .. } => Some(name),
        principal::Subject::Human { .. } => None,
    }
}

/// Each decision with its run.
pub(super) async fn records(
    rows: &mut impl StoreReads,
    decisions: Vec<Decision>,
) -> Result<Vec<Record>, StoreError> {
    let named: BTreeSet<OperationId> = decisions.iter().filter_map(|one| one.run).collect();
    let mut runs = BTreeMap::new();
    if !named.is_empty() {
        let found = rows.find(&RunFilter::Named(named)).await?;
        runs.extend(found.into_iter().map(|run| (run.id, run)));
    }
    let record = |decision: Decision| Record {
        run: decision.run.and_then(|id| runs.remove(&id)),
        decision,
    };
    Ok(decisions.into_iter().map(record).collect())
}

impl<R: Rules> Context<R> {
    pub async fn surroundings(
        &mut self,
        rows: &mut impl StoreReads,
    ) -> Result<Arc<Surroundings>, StoreError> {
        if let Some(known) = &self.surroundings {
            return Ok(Arc::clone(known));
        }
        let filter = DecisionFilter {
            open: true,
            ..DecisionFilter::default()
        };
        let open = rows.find(&filter).await?;
        let open = records(rows, open).await?;
        let mut by_key: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        let mut people = BTreeSet::new();
        for (place, Record { decision, run }) in open.iter().enumerate() {
            let key = decision.terms.key.clone();
            by_key.entry(key).or_default().push(place);
            people.extend(decision.approval.person());
            people.extend(run.as_ref().map(|run| run.runner));
        }
        let (mut holders, mut principals) = (Vec::new(), Vec::<Principal>::new());
        if !open.is_empty() {
            holders = rows.find(&Unended::Holding).await?;
            principals = rows.find(&people).await?;
        }
        let lately = match self.settings.automatic_once_per {
            Some(span) => {
                rows.find(&RunFilter::AutomaticSince(self.now - span))
                    .await?
            }
            None => Vec::new(),
        };
        let found = Arc::new(Surroundings {
            open,
            by_key,
            holders,
            lately,
            principals: principals.into_iter().map(|one| (one.id, one)).collect(),
        });
        Ok(Arc::clone(self.surroundings.insert(found)))
    }

    /// Of a vertex that has no decision yet.
    pub async fn facts_of_vertex(
        &mut self,
        rows: &mut impl StoreReads,
        action: &str,
        subject: &Subject,
    ) -> Result<Facts, StoreError> {
        let around = self.surroundings(rows).await?;
        let inventory = self.inventory(rows).await?;
        let machine = subject.machine.and_then(|id| inventory.machines.get(&id));
        let epoch = self.installation.epoch;
        let released = machine.is_some_and(|row| row.scope == ScopeState::Released { epoch });
        let same = |other: &Subject| other.kind == subject.kind && other.id == subject.id;
        let sight = self.sight(rows, action, subject).await?;
        let (runners, readers) = (&self.modules.runners, &self.modules.readers);
        Ok(Facts {
            now: self.now,
            epoch,
            sight,
            ceiling: self.settings.ceiling,
            paused: self.state.pause.covers(action),
            approver_revoked: false,
            competing: false,
            ran_lately: around.lately.iter().any(|run| same(&run.terms.subject)),
            logical_scope_held: false,
            machine_held: false,
            rollout_held: false,
            frozen: machine.is_some_and(|row| row.frozen),
            recovering: self.installation.recovery_mode && !released,
            has_runner: !runners.is_empty(),
            has_reader: !readers.is_empty() && (readers.len() > 1 || readers != runners),
        })
    }

    /// `taker` is the name of the runner that asks for a run of it.
    pub async fn facts(
        &mut self,
        rows: &mut impl StoreReads,
        record: &Record,
        taker: Option<&str>,
    ) -> Result<Facts, StoreError> {
        let Record { decision, run } = record;
        let (terms, subject) = (&decision.terms, &decision.terms.subject);
        let mut facts = self.facts_of_vertex(rows, &terms.action, subject).await?;
        let around = self.surroundings(rows).await?;
        let sharing = around.by_key.get(&terms.key).into_iter().flatten();
        for other in sharing.map(|place| &around.open[*place]) {
            let same = other.decision.terms.logical_scope() == terms.logical_scope();
            if same && other.decision.id != decision.id {
                facts.competing |= other.decision.competes();
                facts.logical_scope_held |= other.run.as_ref().is_some_and(Run::is_open);
            }
        }
        for holder in around.holders.iter().filter(|h| Some(h.id) != decision.run) {
            facts.machine_held |= subject.machine.is_some() && holder.machine == subject.machine;
            facts.rollout_held |= Some(holder.cluster) == subject.cluster;
        }
        let known = |id: PrincipalId| around.principals.get(&id);
        let approver = decision.approval.person().and_then(known);
        facts.approver_revoked = approver.is_some_and(|one| one.revoked_at.is_some());
        let runner = run.as_ref().and_then(|run| known(run.runner));
        if let Some(runner) = taker.or(runner.and_then(service_name)) {
            facts.has_reader = self.modules.readers.iter().any(|name| name != runner);
        }
        Ok(facts)
    }

    pub async fn item(
        &mut self,
        rows: &mut impl StoreReads,
        mut record: Record,
    ) -> Result<DecisionItem, StoreError> {
        record.run.take_if(|_| record.decision.run.is_none());
        let facts = self.facts(rows, &record, None).await?;
        Ok(DecisionItem {
            effective_mode: facts.effective_mode(&self.rules, record.decision.terms.mode),
            held: record.held(&self.rules, &facts),
            decision: record.decision,
            run: record.run,
        })
    }
}

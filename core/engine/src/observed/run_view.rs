//! What runners and readers read: the work that is due for them, and all that one run needs.

use std::collections::BTreeMap;

use bronzeward_core::principal::Actor;
use bronzeward_core::problem::Problem;
use bronzeward_observed::decision::{Record, Run, Terms};
use bronzeward_observed::finality::may_read;
use bronzeward_observed::modules::{ModuleSet, Work};
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{DecisionId, OperationId};
use bronzeward_words::observed::{DecisionState, Take};
use bronzeward_words::rules::Rules;

use super::context::Context;
use super::facts::service_name;
use super::run::{named, no_run};
use super::{DecisionItem, Transactions, unavailable};
use crate::ports::store::{
    FilesNamed, PrincipalBy, RunNamed, StoreError, StoreReads, VerificationBy,
};
use crate::tx::Abort;
use crate::world::World;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DueWork {
    pub decision: DecisionId,
    /// The decision's.
    pub number: i64,
    /// For a reading.
    pub run: Option<OperationId>,
    /// The one whose commands are to run: the subscriber, or for a reading the finality producer.
    pub action: String,
}

/// A run under the modules that it captured.
pub struct RunView {
    /// With the run's terms, whatever its decision has now.
    pub item: DecisionItem,
    pub run: Run,
    pub work: Work,
    /// Of its finality producer, if that has commands.
    pub reading: Option<Work>,
    /// The contents of both's files, by their SHA-256. Only [`Transactions::read_run`] has them.
    pub files: BTreeMap<String, Vec<u8>>,
}

fn work_of<'m>(modules: &'m ModuleSet, terms: &Terms) -> Option<&'m Work> {
    let trigger = modules.subscribers.get(&terms.action)?.trigger.as_ref();
    trigger.map(|trigger| &trigger.work)
}

async fn files_of(
    rows: &mut impl StoreReads,
    works: [Option<&Work>; 2],
) -> Result<(FilesNamed, BTreeMap<String, Vec<u8>>), StoreError> {
    let mut wanted = FilesNamed(Default::default());
    for work in works.into_iter().flatten() {
        (wanted.0).extend(work.files.values().map(|mark| mark.sha256.clone()));
    }
    let found = rows.find(&wanted).await?;
    Ok((wanted, found.into_iter().collect()))
}

/// Whether each file of the action is stored, and as its hash says.
pub(super) async fn intact(
    rows: &mut impl StoreReads,
    modules: &ModuleSet,
    terms: &Terms,
) -> Result<bool, StoreError> {
    let (wanted, found) = files_of(rows, [work_of(modules, terms), None]).await?;
    let hashes = found.values().map(|content| Digest::of(content).hex());
    Ok(hashes.eq(wanted.0))
}

impl<R: Rules> Context<R> {
    /// Of a record that has a run.
    pub(super) async fn run_view(
        &mut self,
        rows: &mut impl StoreReads,
        mut record: Record,
    ) -> Result<RunView, StoreError> {
        let run = record.run.clone().ok_or(StoreError::Fault)?;
        if record.decision.run != Some(run.id) {
            record.decision.run = None;
            record.decision.terms = run.terms.clone();
            record.decision.material = run.terms.material();
        }
        let captured = self.memory.named(rows, run.terms.configuration).await?;
        let reader = captured.producers.get(&run.terms.finality.producer);
        Ok(RunView {
            item: self.item(rows, record).await?,
            work: work_of(&captured, &run.terms)
                .cloned()
                .ok_or(StoreError::Fault)?,
            reading: reader.and_then(|producer| producer.work.clone()),
            run,
            files: BTreeMap::new(),
        })
    }
}

async fn name_of(rows: &mut impl StoreReads, actor: Actor) -> Result<Option<String>, StoreError> {
    let principal = rows.read(PrincipalBy::Id(actor.principal)).await?;
    Ok(principal.as_ref().and_then(service_name).map(str::to_owned))
}

/// Both read one snapshot, which the caller opens and closes.
impl<W: World> Transactions<W> {
    /// What this caller would be given now, the oldest decision first.
    pub async fn due_work(
        &self,
        rows: &mut impl StoreReads,
        actor: Actor,
        take: Take,
    ) -> Result<Vec<DueWork>, Abort<Problem>> {
        let rules = self.db.rules();
        let mut context = self.context(rows).await?;
        let name = name_of(rows, actor).await?;
        let names = match take {
            Take::Actions => &context.modules.runners,
            Take::Reads => &context.modules.readers,
        };
        named(&rules, names, name.as_deref())?;
        context.unavailable.map(unavailable).map_or(Ok(()), Err)?;
        let mut due = Vec::new();
        for record in &context.surroundings(rows).await?.open {
            let (decision, terms) = (record.decision.id, &record.decision.terms);
            let action = match (take, &record.run) {
                (Take::Actions, None) if record.decision.state == DecisionState::Approved => {
                    let facts = context.facts(rows, record, name.as_deref()).await?;
                    let failed = record.failed_checks(&rules, &facts, DecisionState::Approved);
                    failed.is_empty().then_some(&terms.action)
                }
                (Take::Reads, Some(run))
                    if may_read(&rules, run, actor.principal, context.now).is_ok() =>
                {
                    let last = rows.read(VerificationBy::Run(run.id)).await?;
                    let spent = last.is_none_or(|last| last.is_spent(run, context.now));
                    spent.then_some(&terms.finality.producer)
                }
                (Take::Actions | Take::Reads, _) => None,
            };
            due.extend(action.map(|action| DueWork {
                decision,
                number: record.decision.number,
                run: record.decision.run,
                action: action.clone(),
            }));
        }
        Ok(due)
    }

    /// For whom `runners` or `readers` names, and for the run's own runner.
    pub async fn read_run(
        &self,
        rows: &mut impl StoreReads,
        actor: Actor,
        id: OperationId,
    ) -> Result<RunView, Abort<Problem>> {
        let mut context = self.context(rows).await?;
        let run = rows.read(RunNamed(id)).await?;
        if run.as_ref().is_none_or(|run| run.runner != actor.principal) {
            let names = &context.modules.runners | &context.modules.readers;
            let name = name_of(rows, actor).await?;
            named(&context.rules, &names, name.as_deref())?;
        }
        let run = run.ok_or_else(no_run)?;
        let decision = rows.read(run.decision).await?.ok_or(StoreError::Fault)?;
        let run = Some(run);
        let mut view = context.run_view(rows, Record { decision, run }).await?;
        view.files = files_of(rows, [Some(&view.work), view.reading.as_ref()])
            .await?
            .1;
        Ok(view)
    }
}

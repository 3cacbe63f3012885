//! Recording a normalised input: its rows and, in the same transaction, what it proves of a run.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bronzeward_observed::collection::RowChanges;
use bronzeward_observed::decision::Run;
use bronzeward_observed::finality::judge;
use bronzeward_observed::input::Input;
use bronzeward_observed::modules::ModuleSet;
use bronzeward_observed::output::Part;
use bronzeward_words::observed::{FailureCode, Normalization};
use bronzeward_words::rules::{Rule, Rules};

use super::Transactions;
use super::context::Context;
use super::write::{Mover, lock, record_of, write};
use crate::ports::provider::Ciphertext;
use crate::ports::store::{
    Condition, Guard, InputBy, InputEnd, InputKey, LockMode, ProofBody, Read, RowsChanged, RowsOf,
    RunNamed, Save, StoreError, StoreReads, StoreTx, VerificationBy, Whole,
};
use crate::tx::{Abort, Failure, Kind, transact};
use crate::world::World;

pub(super) struct Normalised {
    /// By which it was read.
    pub modules: Arc<ModuleSet>,
    pub body: Ciphertext,
    /// One for each collection that it names.
    pub parts: BTreeMap<String, Part>,
    /// There is output for a collection that it does not name.
    pub uncovered: bool,
}

enum NotRecorded {
    /// Another worker was faster, or a restore took it away.
    Gone,
    Unavailable,
}

impl<W: World> Transactions<W> {
    /// An error says why it still waits.
    pub(super) async fn record(
        &self,
        input: &Input,
        normalised: &Normalised,
    ) -> Result<(), &'static str> {
        let rules = self.db.rules();
        let recorded = transact(self.db.store(), Kind::Job, async |tx| {
            let (mut tx, installation) = tx.lock_installation(LockMode::Share).await?;
            let run = verified_run(tx.peek(), input).await?;
            let machine = run.as_ref().and_then(|run| run.terms.subject.machine);
            let (tx, state) = lock(&rules, tx, BTreeSet::from_iter(machine)).await?;
            let mut open = tx.open();
            let rows = open.rows();
            let mut context = self.context_of(rows, *installation, state).await?;
            if !self.works_in(&context) {
                return Err(Abort::Refused(NotRecorded::Unavailable));
            }
            let (producer, id) = (input.producer.clone(), input.submission_id.clone());
            let stored = rows.read(InputBy::Submission(producer, id)).await?;
            if stored.is_none_or(|stored| stored.sequence != input.sequence) {
                return Err(Abort::Refused(NotRecorded::Gone));
            }
            let end = context.record_parts(rows, input, normalised).await?;
            let said = (end.normalization, end.failures.values().next().copied());
            let pending = Condition::StateIn(vec![Normalization::Pending.as_str()]);
            let guard = Guard::new().when(&rules, Rule::InputPending, pending);
            let written = rows.save(InputKey::of(input), &guard, end).await?;
            written.or(Abort::Refused(NotRecorded::Gone))?;
            if let Some(run) = run {
                let mover = self.controller(&context);
                verify(&rules, rows, &mover, &run, input, normalised).await?;
            }
            context.state.observation_revision += 1;
            context.save_state(rows).await?;
            open.done(said)
        });
        let (normalization, failure) = match recorded.await {
            Ok(said) => said.into_inner(),
            Err(Failure::Refused(NotRecorded::Gone)) => return Ok(()),
            Err(Failure::Refused(NotRecorded::Unavailable)) => return Err("unavailable"),
            Err(_) => return Err("database"),
        };
        let uncovered = normalised.uncovered.then_some(FailureCode::MissingCoverage);
        tracing::info!(
            event = "input-recorded",
            producer = input.producer,
            sequence = input.sequence,
            normalization = normalization.as_str(),
            failure = failure.or(uncovered).map(FailureCode::as_str),
            "an input was normalised"
        );
        Ok(())
    }
}

async fn verified_run(
    rows: &mut impl StoreReads,
    input: &Input,
) -> Result<Option<Run>, StoreError> {
    let Some(id) = input.verification else {
        return Ok(None);
    };
    match rows.read(VerificationBy::Id(id)).await? {
        Some(verification) => rows.read(RunNamed(verification.run)).await,
        None => Ok(None),
    }
}

async fn verify(
    rules: &impl Rules,
    rows: &mut impl StoreTx,
    mover: &Mover,
    run: &Run,
    input: &Input,
    normalised: &Normalised,
) -> Result<(), StoreError> {
    let record = record_of(rows, run.decision).await?;
    let Some(record) = record.filter(|record| record.decision.run == Some(run.id)) else {
        return Ok(());
    };
    let part = normalised.parts.get(&run.terms.finality.collection);
    let next = record.clone().verified(judge(rules, run, input, part));
    write(rows, mover, Some(&record), &next).await?;
    if next.decision.state != record.decision.state {
        let body = ProofBody(Some(normalised.body.clone()));
        rows.set(RunNamed(run.id), body).await?;
    }
    Ok(())
}

impl<R: Rules> Context<R> {
    async fn record_parts(
        &mut self,
        rows: &mut impl StoreTx,
        input: &Input,
        normalised: &Normalised,
    ) -> Result<InputEnd, StoreError> {
        let rules = self.rules;
        let recipe_in = |modules: &ModuleSet| {
            let producer = modules.producers.get(&input.producer);
            producer.map(|producer| producer.recipe_hash.clone())
        };
        let (own, current) = (recipe_in(&normalised.modules), recipe_in(&self.modules));
        // A verification under a captured recipe is about its run alone.
        let own = own.filter(|own| input.verification.is_none() || Some(own) == current.as_ref());
        let (mut good, mut failures) = (0, BTreeMap::new());
        for (name, part) in &normalised.parts {
            let mut collection = self.collection(rows, &input.producer, name).await?;
            if own.is_some() && !collection.takes(&rules, input.place()) {
                continue;
            }
            match part {
                Ok(_) => good += 1,
                Err(code) => failures.extend([(name.clone(), *code)]),
            }
            let Some(own) = &own else { continue };
            let before = self.rows_of(rows, &collection).await?;
            let changes = collection.record(&rules, &before, input, own, part.clone());
            collection.follow(&rules, current.as_deref());
            rows.set(Whole, collection).await?;
            if changes != RowChanges::default() {
                let of = RowsOf(input.producer.clone(), name.clone());
                rows.set(of, RowsChanged(changes, self.now)).await?;
            }
        }
        let normalization = match good {
            0 if failures.is_empty() => Normalization::Superseded,
            0 => Normalization::Failed,
            all if all == normalised.parts.len() && !normalised.uncovered => Normalization::Applied,
            _ => Normalization::Partial,
        };
        Ok(InputEnd {
            normalization,
            failures,
            at: self.now,
        })
    }
}

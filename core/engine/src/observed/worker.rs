//! The observed worker: it normalises the inputs that wait, and decides after each.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::sync::Arc;

use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_observed::input::Input;
use bronzeward_observed::modules::{ModuleSet, Producer};
use bronzeward_observed::output::{self, Part};
use bronzeward_words::observed::FailureCode;
use bronzeward_words::rules::{Rule, Rules};
use serde_json::json;

use super::record::Normalised;
use super::{Observed, Transactions};
use crate::ingestion::unless;
use crate::ports::normaliser::{Evaluation, Normaliser, NormaliserError};
use crate::ports::provider::{Ciphertext, Failure, IngestionSecrets};
use crate::ports::store::{
    BodyOf, Find, InputKey, KeptInputs, Read, Snapshot, Store, StoreError, TheObserved,
};
use crate::ports::{AlertSink, Notifier, Wake};
use crate::world::World;

/// How often an input that a busy machine stopped is tried again.
const AGAIN: u32 = 4;

/// Why an input has no rows now.
enum Stop {
    /// It waits, for this reason.
    Waits(&'static str),
    /// Every collection that it names fails.
    Fails(FailureCode),
}

impl<W: World> Observed<W> {
    /// Works until `shutdown` ends. What is under way then stays pending.
    pub async fn run(&self, shutdown: impl Future<Output = ()> + Send) {
        let work = async {
            let mut defined = false;
            loop {
                // An installation without modules starts no evaluator.
                defined = defined || self.has_modules().await == Ok(true);
                let recorded = defined && self.normalise_next().await;
                if defined {
                    self.decide().await;
                }
                if !recorded {
                    let interval = self.settings.interval;
                    self.notifier.wait(Wake::Observed, interval).await;
                }
            }
        };
        unless(work, shutdown).await;
    }

    async fn has_modules(&self) -> Result<bool, StoreError> {
        let mut rows = self.db.store().snapshot().await?;
        let state = rows.read(TheObserved).await;
        rows.close().await;
        Ok(state?.is_some_and(|state| state.modules.is_some()))
    }

    pub async fn decide(&self) {
        let transactions = self.transactions().await;
        let decided = transactions.decide(|alert| self.alerts.raise(alert));
        if decided.await.is_err() {
            tracing::warn!(
                event = "deciding-failed",
                "a pass over the decisions failed"
            );
        }
    }

    /// Records the oldest input that can be recorded, those of one producer in their order.
    /// Whether there was one.
    pub async fn normalise_next(&self) -> bool {
        let transactions = self.transactions().await;
        for (input, modules) in transactions.waiting().await.unwrap_or_default() {
            let Err(cause) = self.normalise(&transactions, &input, modules).await else {
                return true;
            };
            let (producer, sequence) = (&input.producer, input.sequence);
            tracing::warn!(
                event = "input-waits",
                producer,
                sequence,
                cause,
                "an input waits"
            );
        }
        false
    }

    async fn normalise(
        &self,
        transactions: &Transactions<W>,
        input: &Input,
        modules: Arc<ModuleSet>,
    ) -> Result<(), &'static str> {
        let body = transactions.body(input).await.map_err(|_| "database")?;
        // Without a body it was recorded elsewhere, and cleared since.
        let Some(body) = body else { return Ok(()) };
        let (parts, uncovered) = match self.evaluate(input, &modules, &body).await {
            Ok(evaluated) => evaluated,
            Err(Stop::Waits(cause)) => return Err(cause),
            Err(Stop::Fails(code)) => {
                let named = input.collections.keys();
                (named.map(|name| (name.clone(), Err(code))).collect(), false)
            }
        };
        let normalised = Normalised {
            modules,
            body,
            parts,
            uncovered,
        };
        transactions.record(input, &normalised).await
    }

    /// The part of each collection that it names, and whether there is output for another.
    async fn evaluate(
        &self,
        input: &Input,
        modules: &ModuleSet,
        body: &Ciphertext,
    ) -> Result<(BTreeMap<String, Part>, bool), Stop> {
        let rules = self.db.rules();
        let (Some(secrets), Some(normaliser)) = (&self.secrets, &self.normaliser) else {
            return Err(Stop::Waits("not-configured"));
        };
        let producer = modules.producers.get(&input.producer);
        let producer = producer.ok_or(Stop::Fails(FailureCode::Result))?;
        let body = match secrets.decrypt_staging(body).await {
            Ok(body) => body,
            // Its key is gone for good; waiting would stop the producer for ever.
            Err(Failure::Refused) => return Err(Stop::Fails(FailureCode::Result)),
            Err(failure) => return Err(Stop::Waits(failure.code())),
        };
        let payload = output::payload(body.expose()).map_err(Stop::Fails)?;
        let evaluation = evaluation(&input.producer, producer, payload);
        let evaluated = normaliser.normalise(&evaluation).await;
        let evaluated = evaluated.map_err(|error| self.stopped(input, error))?;
        if !rules.holds(Rule::EvaluatorAgrees, evaluated.stamp == modules.evaluator) {
            return Err(Stop::Waits("evaluator-stamp"));
        }
        let mut outputs = (evaluated.collections).ok_or(Stop::Fails(FailureCode::Result))?;
        let parts = input.collections.keys().map(|name| {
            let types = producer.recipe.types.get(name);
            let part = match outputs.remove(name) {
                None => Err(FailureCode::MissingOutput),
                Some(None) => Err(FailureCode::Evaluation),
                Some(Some(json)) => output::part(&rules, types, json.expose()),
            };
            (name.clone(), part)
        });
        Ok((parts.collect(), !outputs.is_empty()))
    }

    fn stopped(&self, input: &Input, error: NormaliserError) -> Stop {
        match error {
            NormaliserError::Unconfined => Stop::Waits("evaluator-unconfined"),
            NormaliserError::Unavailable => Stop::Waits("evaluator-unavailable"),
            NormaliserError::Overran => Stop::Fails(FailureCode::Overran),
            NormaliserError::Busy => {
                let mut kept = self.memory.kept();
                let stopped = kept.stopped.entry(InputKey::of(input)).or_default();
                *stopped += 1;
                match *stopped > AGAIN {
                    true => Stop::Fails(FailureCode::Overran),
                    false => Stop::Waits("machine-busy"),
                }
            }
        }
    }
}

fn evaluation(name: &str, producer: &Producer, payload: &str) -> Evaluation {
    let recipe = &producer.recipe;
    Evaluation {
        normaliser: recipe.normaliser.clone(),
        payload: Plaintext::new(payload.to_owned()),
        params: json!(recipe.params).to_string(),
        lookups: json!(recipe.lookups).to_string(),
        context: json!({"producer_id": name, "scope": recipe.scope}).to_string(),
    }
}

impl<W: World> Transactions<W> {
    /// The first pending input of each producer, the oldest first, with the modules to read it by.
    async fn waiting(&self) -> Result<Vec<(Input, Arc<ModuleSet>)>, StoreError> {
        let mut rows = self.db.store().snapshot().await?;
        let context = self.context(&mut rows).await?;
        let mut pending = match self.works_in(&context) && self.stamp.is_some() {
            true => rows.find(&KeptInputs).await?,
            false => Vec::new(),
        };
        pending.retain(Input::is_pending);
        let keys: BTreeSet<InputKey> = pending.iter().map(InputKey::of).collect();
        (self.memory.kept().stopped).retain(|key, _| keys.contains(key));
        let mut waiting = Vec::new();
        for input in pending {
            let earlier = |key: &InputKey| key.0 == input.producer && key.1 < input.sequence;
            if keys.iter().any(earlier) {
                continue;
            }
            let admitted = self.memory.named(&mut rows, input.modules).await?;
            // One that waited for an upgrade is read by the modules that were brought in after it.
            let modules = match admitted.evaluator == context.modules.evaluator {
                true => admitted,
                false => Arc::clone(&context.modules),
            };
            waiting.push((input, modules));
        }
        rows.close().await;
        Ok(waiting)
    }

    async fn body(&self, input: &Input) -> Result<Option<Ciphertext>, StoreError> {
        let mut rows = self.db.store().snapshot().await?;
        let body = rows.read(BodyOf(InputKey::of(input))).await;
        rows.close().await;
        body
    }
}

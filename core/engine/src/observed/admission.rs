//! Admitting an input: it is encrypted, numbered and stored before it is answered.

use std::collections::BTreeMap;

use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::request::Fingerprint;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_observed::input::{Input, InputRefused, Ledger, make_room, replay};
use bronzeward_observed::limits::{AHEAD_SECONDS, COLLECTIONS};
use bronzeward_observed::modules::ModuleSet;
use bronzeward_observed::output::is_name;
use bronzeward_observed::secret::holds_secret;
use bronzeward_words::id::VerificationId;
use bronzeward_words::observed::{Coverage, Disposition, InputLimit, Normalization, Unavailable};
use bronzeward_words::rules::{Rule, Rules};

use super::context::Context;
use super::facts::service_name;
use super::{Caller, Observed, Transactions};
use crate::ports::normaliser::{Normaliser, NormaliserError};
use crate::ports::provider::{Ciphertext, Failure, IngestionSecrets};
use crate::ports::store::{
    BodyCleared, InputBy, InputKey, KeptInputs, LedgerOf, NewInput, PrincipalBy, Read, RunNamed,
    Snapshot, Store, StoreError, StoreTx, TheObserved, VerificationBy, VerificationUsed, Whole,
};
use crate::ports::{Notifier, Wake};
use crate::request::{EpochRead, Refused, unreadable};
use crate::tx::Abort;
use crate::world::World;

/// An input whose form the edge has checked. It has no Debug.
pub struct Submission {
    pub producer: String,
    /// A UUID in lower case.
    pub submission_id: String,
    pub read_at: i64,
    /// One at least.
    pub collections: BTreeMap<String, Coverage>,
    /// All of it, as it came.
    pub body: Plaintext,
    /// The same, without what does not count for a replay.
    pub canonical: Plaintext,
    pub verification: Option<VerificationId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Receipt {
    pub sequence: i64,
    pub disposition: Disposition,
    pub normalization: Normalization,
}

/// What was found out before the transaction.
struct Prepared {
    /// Of the sender, if that is a service identity.
    name: Option<String>,
    /// Under the current key, and under that of a known submission.
    fingerprints: Vec<Fingerprint>,
    /// The known submission's key is gone, so its content cannot be compared any more.
    incomparable: bool,
    body: Ciphertext,
}

fn no_provider() -> Problem {
    Problem::dependency_unavailable("The provider did not encrypt the input. Nothing was stored.")
}

/// A 429 has `limit`, and in `retryAfter` the seconds for the header of that name.
fn refusal(refused: InputRefused) -> Problem {
    match refused {
        InputRefused::OtherContent => {
            Problem::conflict("The submission is known with other content.")
                .naming("reason", "other-content")
        }
        InputRefused::Retired => {
            Problem::conflict("The submission was read no later than one whose receipt is gone.")
                .naming("reason", "retired")
        }
        InputRefused::Ahead => Problem::validation("read-ahead")
            .say("`read_at` is more than ")
            .name(AHEAD_SECONDS)
            .say(" seconds ahead of the server. It counts seconds since 1970."),
        InputRefused::Limit {
            limit,
            retry_seconds,
        } => Problem::new(ProblemCode::TooManyRequests)
            .say(match limit {
                InputLimit::Readers => "Too many bodies are being read.",
                InputLimit::Rate => "The producer has had too many requests.",
                InputLimit::Pending => "Too many inputs wait to be normalised.",
                InputLimit::Bodies => "The inputs that wait take all the room for bodies.",
            })
            .naming("limit", limit)
            .with("retryAfter", retry_seconds),
    }
}

fn may_post(
    rules: &impl Rules,
    modules: &ModuleSet,
    producer: &str,
    name: Option<&str>,
) -> Result<(), Problem> {
    let producer = modules.producers.get(producer);
    let producer = producer.ok_or_else(|| Problem::not_found("No such producer."))?;
    let senders = producer.senders.as_ref();
    let named = senders.is_none_or(|senders| name.is_some_and(|name| senders.contains(name)));
    let forbidden = || {
        Problem::new(ProblemCode::Forbidden).say("The producer's `senders` do not name the caller.")
    };
    let named = rules.holds(Rule::SenderNamed, named);
    named.then_some(()).ok_or_else(forbidden)
}

impl<W: World> Observed<W> {
    pub async fn admit(
        &self,
        caller: &Caller,
        submission: &Submission,
    ) -> Result<(Receipt, EpochRead), Refused> {
        let storable = |name: &String| is_name(name) && !holds_secret(name);
        if !submission.collections.keys().all(storable) {
            let words = "A name in `collections` is blank, too long, or looks like a secret.";
            return Err(Problem::invalid_request(words).into());
        }
        if submission.collections.len() > COLLECTIONS {
            let problem = Problem::invalid_request("`collections` has more names than ");
            return Err(problem.name(COLLECTIONS).say(".").into());
        }
        let prepared = self.prepare(caller, submission).await?;
        let transactions = self.transactions().await;
        let admitted = transactions.admit(caller, submission, &prepared).await;
        // One that was refused may have been stored all the same, or wait for room.
        let ended = |(receipt, _): &(Receipt, _)| receipt.normalization != Normalization::Pending;
        if !admitted.as_ref().is_ok_and(ended) {
            self.notifier.wake(Wake::Observed);
        }
        admitted
    }

    async fn prepare(&self, caller: &Caller, submission: &Submission) -> Result<Prepared, Refused> {
        let (Some(secrets), Some(normaliser)) = (&self.secrets, &self.normaliser) else {
            let words = "This server has no `provider` or no `renderer` block.";
            return Err(Problem::dependency_unavailable(words).into());
        };
        if normaliser.stamp().await == Err(NormaliserError::Unconfined) {
            let words = "This server's platform cannot confine the evaluator.";
            return Err(Problem::dependency_unavailable(words).into());
        }
        let looked = self.look_before(caller, submission).await;
        let (name, known) = looked.map_err(|abort| match abort {
            Abort::Refused(problem) => problem.into(),
            Abort::Store(_) => unreadable(),
        })?;
        let text = std::slice::from_ref(&submission.canonical);
        let (digests, body) = futures::future::join(
            secrets.keyed_digests(text),
            secrets.encrypt_staging(&submission.body),
        )
        .await;
        let (mut digests, body) = digests.ok().zip(body.ok()).ok_or_else(no_provider)?;
        let current = &digests.first().ok_or_else(no_provider)?.key;
        let mut incomparable = false;
        if let Some(older) = known.and_then(|known| known.key).filter(|k| k != current) {
            match secrets.recompute_digests(&older, text).await {
                Ok(under_older) => digests.extend(under_older),
                Err(Failure::Refused) => incomparable = true,
                Err(_) => return Err(no_provider().into()),
            }
        }
        let fingerprints = digests.into_iter().map(|digest| Fingerprint {
            digest: digest.mac,
            key: Some(digest.key),
        });
        Ok(Prepared {
            name,
            fingerprints: fingerprints.collect(),
            incomparable,
            body,
        })
    }

    /// Refuses early, so that the provider works for no sender who would be refused anyway.
    async fn look_before(
        &self,
        caller: &Caller,
        submission: &Submission,
    ) -> Result<(Option<String>, Option<Fingerprint>), Abort<Problem>> {
        let producer = &submission.producer;
        if !is_name(producer) {
            return Err(Problem::not_found("No such producer.").into());
        }
        let mut rows = self.db.store().snapshot().await?;
        let state = rows.read(TheObserved).await?.ok_or(StoreError::Fault)?;
        let modules = self.memory.named(&mut rows, state.modules).await?;
        let sender = rows.read(PrincipalBy::Id(caller.actor.principal)).await?;
        let known = InputBy::Submission(producer.clone(), submission.submission_id.clone());
        let known = rows.read(known).await?;
        rows.close().await;
        let name = sender.as_ref().and_then(service_name);
        if submission.verification.is_none() {
            may_post(&self.db.rules(), &modules, producer, name)?;
        }
        Ok((name.map(str::to_owned), known.map(|old| old.fingerprint)))
    }
}

impl<W: World> Transactions<W> {
    async fn admit(
        &self,
        caller: &Caller,
        submission: &Submission,
        prepared: &Prepared,
    ) -> Result<(Receipt, EpochRead), Refused> {
        let unknown = "The outcome is unknown. Send the same submission again.";
        self.unkeyed(caller, unknown, async |tx, installation| {
            let (tx, state) = tx.lock_observed().await?;
            let mut open = tx.open();
            let rows = open.rows();
            let mut context = self.context_of(rows, installation, state).await?;
            let receipt = context.admit(rows, caller, submission, prepared).await?;
            open.done(receipt)
        })
        .await
    }
}

impl<R: Rules> Context<R> {
    async fn admit(
        &mut self,
        rows: &mut impl StoreTx,
        caller: &Caller,
        submission: &Submission,
        prepared: &Prepared,
    ) -> Result<Receipt, Abort<Problem>> {
        let (rules, limits) = (self.rules, self.settings.limits);
        let producer = &submission.producer;
        if submission.verification.is_none() {
            may_post(&rules, &self.modules, producer, prepared.name.as_deref())?;
        }
        let ledger = rows.read(LedgerOf(producer.clone())).await?;
        let mut ledger = ledger.unwrap_or_else(|| Ledger::new(producer));
        ledger.count(&limits, self.now).map_err(refusal)?;
        let known = InputBy::Submission(producer.clone(), submission.submission_id.clone());
        if let Some(known) = rows.read(known).await? {
            prepared.replays(&rules, &known)?;
            rows.set(Whole, ledger).await?;
            return Ok(receipt(&known, Disposition::Replayed));
        }
        let slot = ledger.next_slot(&limits);
        let replaced = rows.read(InputBy::Slot(producer.clone(), slot)).await?;
        let sequence = ledger.number(&rules, submission.read_at, replaced.as_ref(), self.now);
        let no_modules = || Problem::not_found("No such producer.");
        let mut input = Input {
            producer: producer.clone(),
            slot,
            sequence: sequence.map_err(refusal)?,
            submission_id: submission.submission_id.clone(),
            fingerprint: prepared.fingerprints[0].clone(),
            read_at: submission.read_at,
            collections: submission.collections.clone(),
            modules: self.state.modules.ok_or_else(no_modules)?,
            normalization: Normalization::Pending,
            failures: BTreeMap::new(),
            body_bytes: submission.body.expose().len() as i64,
            verification: submission.verification,
            sender: caller.actor.principal,
            epoch: self.installation.epoch,
            received_at: self.now,
            ended_at: None,
        };
        // Under another evaluator nothing is judged or cleared; the limit of pending ones holds.
        let frozen = self.unavailable == Some(Unavailable::Evaluator);
        if let Some(verification) = submission.verification {
            self.use_verification(rows, verification, &mut input)
                .await?;
        } else if !frozen && self.is_late(rows, &input).await? {
            input.normalization = Normalization::Late;
            input.ended_at = Some(self.now);
        }
        let mut kept = rows.find(&KeptInputs).await?;
        kept.retain(|old| !frozen || old.is_pending());
        for old in make_room(&limits, &kept, &input).map_err(refusal)? {
            rows.set(InputKey::of(old), BodyCleared).await?;
        }
        let receipt = receipt(&input, Disposition::Accepted);
        rows.set(Whole, ledger).await?;
        rows.set(Whole, NewInput(input, prepared.body.clone()))
            .await?;
        Ok(receipt)
    }

    async fn is_late(
        &mut self,
        rows: &mut impl StoreTx,
        input: &Input,
    ) -> Result<bool, StoreError> {
        for name in input.collections.keys() {
            let collection = self.collection(rows, &input.producer, name).await?;
            if collection.takes(&self.rules, input.place()) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    async fn use_verification(
        &self,
        rows: &mut impl StoreTx,
        id: VerificationId,
        input: &mut Input,
    ) -> Result<(), Abort<Problem>> {
        let refused = |rule| {
            Problem::validation(rule).say("The verification read does not admit this input.")
        };
        let verification = rows.read(VerificationBy::Id(id)).await?;
        let verification = verification.ok_or_else(|| refused("read-unknown"))?;
        let run = rows.read(RunNamed(verification.run)).await?;
        let run = run.ok_or(StoreError::Fault)?;
        let admitted = verification.admits(&self.rules, &run, input);
        admitted.map_err(refused)?;
        let captured = self
            .rules
            .when(Rule::CapturedRecipe, run.terms.configuration);
        input.modules = captured.unwrap_or(input.modules);
        Ok(rows.set(id, VerificationUsed).await?)
    }
}

impl Prepared {
    fn replays(&self, rules: &impl Rules, known: &Input) -> Result<(), Problem> {
        let mut under_its_key = self.fingerprints.iter();
        match under_its_key.find(|own| own.key == known.fingerprint.key) {
            None if !self.incomparable => Err(Problem::new(ProblemCode::TransientConflict)
                .say("The submission came twice while the digest key was rotated. Send it again.")),
            own => replay(rules, own == Some(&known.fingerprint)).map_err(refusal),
        }
    }
}

const fn receipt(input: &Input, disposition: Disposition) -> Receipt {
    Receipt {
        sequence: input.sequence,
        disposition,
        normalization: input.normalization,
    }
}

//! The run of an import or drift adoption, after its request was answered.

use bronzeward_core::ingestion::NextStep;
use bronzeward_core::operation::job::Event;
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::release::BoundDraft;
use bronzeward_machineconfig::ingest::Purpose;
use bronzeward_machineconfig::secret::Unresolved;
use bronzeward_machineconfig::secret::envelope::Envelope;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::IngestionId;
use bronzeward_words::rules::Rules;
use bronzeward_words::{IngestionKind, Staging};

use super::memory::Subject;
use super::pipeline::{Material, Said};
use super::{Ingester, Stop};
use crate::ingestion::commit::{ImportTarget, Owned, Unwritten};
use crate::ingestion::ownership::claim_of;
use crate::ingestion::pause::Pausing;
use crate::ingestion::start::Issued;
use crate::ports::Tasks;
use crate::ports::provider::{Ciphertext, IngestionSecrets};
use crate::ports::store::{Read, Snapshot, Store};
use crate::rows::{ClaimRow, OperationRow};
use crate::tx::Failure;
use crate::world::World;

/// Where an ingestion's text comes from. It has no Debug.
pub enum Input {
    /// The node, at the machine's current endpoint.
    Machine,
    /// The request's document.
    Document(Unresolved),
}

/// What a run needs beside its claim's row.
pub struct Start {
    pub issued: Issued,
    pub input: Input,
    pub said: Said,
}

/// A claim with its operation, as a run goes on from it.
pub(super) struct Whole {
    pub owned: Owned,
    pub claim: ClaimRow,
    mode: Staging,
    /// What follows once its envelope is ready.
    next: NextStep,
    target: ImportTarget,
}

/// Where a run leaves an ingestion that nothing went wrong with.
pub(super) enum Done {
    /// In its draft.
    Ingested,
    /// Waiting for a person's review.
    Paused,
}

/// Why a stored envelope was not read.
pub(super) enum Unopened {
    /// The provider did not decrypt it, now.
    NotDecrypted,
    /// It is not the one that was stored.
    NotWhole,
}

pub(super) fn not_whole() -> Problem {
    Problem::internal("The staged change is not the one that was stored.")
}

impl<W: World> Ingester<W> {
    /// Starts the run of a committed ingestion beside its answer.
    pub fn begin(&self, start: Start) {
        let ingester = self.clone();
        self.tasks.spawn(async move { ingester.run(start).await });
    }

    /// Starts the run that a takeover resumed beside its answer.
    pub fn begin_resumed(&self, ingestion: IngestionId) {
        let ingester = self.clone();
        self.tasks
            .spawn(async move { ingester.resume(ingestion).await });
    }

    /// Runs an ingestion from its claim to its end.
    pub async fn run(&self, start: Start) {
        let Start {
            issued,
            input,
            said,
        } = start;
        let owned = Owned::from(issued);
        let work = async {
            let whole = self.whole(owned.clone()).await?;
            let machine = whole.target.machine;
            let (node, input) = match input {
                Input::Document(input) => (None, input),
                Input::Machine => (Some(machine), self.read_machine(&owned, machine).await?),
            };
            let envelope = self
                .prepare(Material {
                    cluster: whole.claim.cluster,
                    claim: owned.claim,
                    purpose: Purpose::Base,
                    node,
                    subject: Subject::Machine(Some(whole.target.bound.draft), whole.target.machine),
                    input,
                    said: &said,
                })
                .await?;
            if whole.next == NextStep::Pause {
                return self.stage_and_pause(&owned, &envelope).await;
            }
            if whole.mode == Staging::Encrypted {
                self.stage(&owned, &envelope).await?;
            }
            self.commit(&whole, &envelope).await
        };
        let ended = self.leased(&owned, work).await;
        self.ended(&owned, ended).await;
    }

    /// Goes on from the envelope of a claim that this process took over.
    pub async fn resume(&self, ingestion: IngestionId) {
        let owned = match self.taken(ingestion).await {
            Ok(Some(owned)) => owned,
            // A takeover with nothing to decrypt abandoned it.
            Ok(None) => return,
            Err(_) => {
                tracing::warn!(%ingestion, "a taken-over claim could not be read");
                return;
            }
        };
        self.go_on(owned).await;
    }

    /// Goes on from the staged envelope: to a pause where a person has still to review it.
    pub(super) async fn go_on(&self, owned: Owned) {
        let work = async {
            let whole = self.whole(owned.clone()).await?;
            let envelope = self.open(&whole).await?;
            match whole.next {
                NextStep::Pause => self.pause(&owned, Pausing::Unchanged).await,
                NextStep::DraftTransaction => self.commit(&whole, &envelope).await,
            }
        };
        let ended = self.leased(&owned, work).await;
        self.ended(&owned, ended).await;
    }

    pub(super) async fn ended(&self, owned: &Owned, ended: Option<Result<Done, Stop>>) {
        let ingestion = owned.claim;
        match ended {
            Some(Ok(Done::Ingested)) => tracing::info!(%ingestion, "ingested"),
            Some(Ok(Done::Paused)) => tracing::info!(%ingestion, "waits for its review"),
            Some(Err(Stop::Refused(problem))) => {
                tracing::info!(%ingestion, code = %problem.code, "ingestion refused");
                if owned.refuse(&self.db, &problem).await.is_err() {
                    tracing::warn!(%ingestion, "a refusal was not recorded; left to the lease");
                }
            }
            Some(Err(Stop::Left(why))) => {
                tracing::warn!(%ingestion, why, "an ingestion's run stopped");
            }
            None => tracing::warn!(%ingestion, "an ingestion's claim is no longer this run's"),
        }
    }

    /// The claim's row with what its operation bound.
    pub(super) async fn whole(&self, owned: Owned) -> Result<Whole, Stop> {
        let unreadable = |_| Stop::Left("the database is unavailable");
        let mut snapshot = self.db.store().snapshot().await.map_err(unreadable)?;
        let claim = snapshot.read(owned.claim).await;
        let operation = match owned.operation {
            Some(operation) => snapshot.read(operation).await,
            None => Ok(None),
        };
        snapshot.close().await;
        let claim = claim.map_err(unreadable)?.map(|(claim, _)| claim);
        let operation = operation.map_err(unreadable)?;
        claim
            .zip(operation)
            .and_then(|(claim, operation)| whole(&self.db.rules(), owned, claim, &operation))
            .ok_or(Stop::Left("the claim has no import behind it"))
    }

    /// The claim, if this process holds it resumed.
    async fn taken(
        &self,
        ingestion: IngestionId,
    ) -> Result<Option<Owned>, crate::ports::store::StoreError> {
        let mut snapshot = self.db.store().snapshot().await?;
        let found = snapshot.read(ingestion).await;
        snapshot.close().await;
        Ok(found?.and_then(|(claim, operation)| {
            let own = claim.state == "resumed" && claim.fence.owner == self.db.process().owner;
            own.then_some(Owned {
                claim: ingestion,
                operation,
                fence: claim.fence,
            })
        }))
    }

    /// Seals the envelope under the staging key and stores it.
    async fn stage(&self, owned: &Owned, envelope: &Envelope) -> Result<(), Stop> {
        let (payload, digest) = self.sealed(envelope).await?;
        let staged = owned.stage(&self.db, &payload, digest).await;
        staged.map_err(|failure| Stop::of(&failure))
    }

    /// The same with a pause: what is stored waits for a person.
    pub(super) async fn stage_and_pause(
        &self,
        owned: &Owned,
        envelope: &Envelope,
    ) -> Result<Done, Stop> {
        let (payload, digest) = self.sealed(envelope).await?;
        let staged = Pausing::Staged(&payload, digest);
        self.pause(owned, staged).await
    }

    pub(super) async fn pause(&self, owned: &Owned, leaves: Pausing<'_>) -> Result<Done, Stop> {
        let paused = owned.pause(&self.db, leaves).await;
        paused.map_err(|failure| Stop::of(&failure))?;
        Ok(Done::Paused)
    }

    async fn sealed(&self, envelope: &Envelope) -> Result<(Ciphertext, Digest), Problem> {
        let (text, digest) = envelope.seal();
        let payload = self.ingestion.encrypt_staging(&text).await;
        let payload = payload.map_err(|failure| {
            Problem::dependency_unavailable("The staged change was not encrypted: ")
                .name(failure.code())
                .say(".")
        })?;
        Ok((payload, digest))
    }

    /// Opens the stored envelope. One that cannot be decrypted leaves the claim to its lease;
    /// one that is not whole ends it.
    pub(super) async fn open(&self, whole: &Whole) -> Result<Envelope, Stop> {
        match self.opened(&whole.claim).await {
            Ok(envelope) => Ok(envelope),
            Err(Unopened::NotWhole) => Err(not_whole().into()),
            Err(Unopened::NotDecrypted) => {
                let failed = Event::ResumeFailed {
                    code: ProblemCode::DependencyUnavailable,
                };
                let recorded = whole.owned.record(&self.db, &failed).await;
                recorded.map_err(|failure| Stop::of(&failure))?;
                Err(Stop::Left("the staged change could not be decrypted"))
            }
        }
    }

    /// The stored envelope. Nothing is written, whatever comes of it.
    pub(super) async fn opened(&self, claim: &ClaimRow) -> Result<Envelope, Unopened> {
        let (payload, digest) = claim.payload.as_ref().ok_or(Unopened::NotWhole)?;
        let payload = Ciphertext::parse(payload).ok_or(Unopened::NotWhole)?;
        let text = self.ingestion.decrypt_staging(&payload).await;
        let text = text.map_err(|_| Unopened::NotDecrypted)?;
        Envelope::open(&text, Digest(*digest)).map_err(|_| Unopened::NotWhole)
    }

    async fn commit(&self, whole: &Whole, envelope: &Envelope) -> Result<Done, Stop> {
        let no_baseline = || Problem::internal("A staged base has no baseline.");
        let baseline = envelope.baseline.as_ref().ok_or_else(no_baseline)?;
        let committed = whole
            .owned
            .commit_import(&self.db, &whole.target, envelope, baseline)
            .await;
        match committed {
            Ok(_) => Ok(Done::Ingested),
            Err(Failure::Refused(Unwritten::Draft(problem))) => Err(problem.into()),
            Err(failure) => Err(Stop::of(&failure)),
        }
    }
}

fn whole<R: Rules>(
    rules: &R,
    owned: Owned,
    claim: ClaimRow,
    operation: &OperationRow,
) -> Option<Whole> {
    let next = claim_of(&claim, owned.operation).ok()?;
    let next = next.common().next_step(rules);
    let (draft, revision) = operation.draft?;
    let target = ImportTarget {
        machine: claim.machine?,
        bound: BoundDraft { draft, revision },
        by: operation.created_by?,
        adoption: claim.kind == IngestionKind::DriftAdoption,
    };
    Some(Whole {
        mode: claim.mode,
        next,
        owned,
        claim,
        target,
    })
}

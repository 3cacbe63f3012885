//! Starting, abandoning and taking over an ingestion: what a request commits of one.
//!
//! The run that follows is in `ingestion/run.rs`, its transactions in `ingestion/commit.rs`.

use std::collections::BTreeSet;

use bronzeward_core::act::{ActDraft, Action};
use bronzeward_core::draft::Precondition;
use bronzeward_core::fence::{Fence, Generation};
use bronzeward_core::ingestion::{Take, TakenOver, Timers};
use bronzeward_core::operation::job::Event;
use bronzeward_core::principal::By;
use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::recovery::Installation;
use bronzeward_core::release::BoundDraft;
use bronzeward_core::revision::{Etag, TimelineRevision};
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{ActId, ClusterId, DraftId, IngestionId, MachineId, OperationId};
use bronzeward_words::rules::Rule;
use bronzeward_words::{IngestionKind, IngestionState, Review, Staging};

use crate::ingestion::ownership::{
    ABANDONED, abandoned, claim_conflict, claim_of, event, fail_operation, hold, running,
    superseded, unended, writable,
};
use crate::ports::store::{
    ClaimChange, Condition, DriftOf, Find, Guard, Insert, LockMode, NewClaim, NewJob, NewWork,
    OperationChange, OperationOf, Read, Save, Select, TimelineWrites, Unended, Written,
};
use crate::principal::actor::held_actor;
use crate::request::{Admitted, Answer, NotDone, Refused, Rendered, Requests, Settled};
use crate::rows::ClaimRow;
use crate::tx::level::InstallationState;
use crate::tx::{Abort, ActsTx, Tx};
use crate::world::{RawTx, World};
use bronzeward_words::IngestionSource;

/// What an ingestion start asks for.
#[derive(Clone, Copy, Debug)]
pub struct IngestionStart {
    /// An import or a drift adoption.
    pub kind: IngestionKind,
    pub machine: MachineId,
    pub draft: DraftId,
    pub source: IngestionSource,
    pub mode: Staging,
    /// Whether it pauses for a person before anything of it is in the draft. Such a change is
    /// staged encrypted.
    pub review: bool,
    pub if_match: Option<Etag>,
}

/// What a committed start issued; the run behind the answer goes on from it.
#[derive(Clone, Debug)]
pub struct Issued {
    pub claim: IngestionId,
    pub operation: OperationId,
    pub fence: Fence,
}

/// A claim as it is answered.
#[derive(Clone, Debug)]
pub struct ClaimRead {
    pub row: ClaimRow,
    /// The state a read treats it as.
    pub state: IngestionState,
    pub operation: Option<OperationId>,
}

/// An import's or adoption's claim, held from `at`; its times are still the caller's.
fn claim_at(
    admitted: &Admitted,
    start: &IngestionStart,
    issued: &Issued,
    drift: Option<TimelineRevision>,
    cluster: ClusterId,
    at: DbTime,
) -> NewClaim {
    NewClaim {
        id: issued.claim,
        kind: start.kind,
        mode: start.mode,
        source: start.source,
        review: start.review.then_some(Review::Pending),
        cluster,
        draft: start.draft,
        machine: Some(start.machine),
        drift,
        by: admitted.actor.into(),
        key: None,
        fence: issued.fence.clone(),
        lease_until: at,
        expires_at: at,
        created_at: at,
    }
}

impl<W: World> Requests<'_, W> {
    /// Commits the claim and its running operation. A second value only where this request
    /// committed them.
    pub async fn start_ingestion(
        &self,
        admitted: &Admitted,
        start: &IngestionStart,
        timers: Timers,
        render: impl Fn(OperationId, IngestionId) -> Rendered + Clone + Send + Sync,
    ) -> Result<(Answer, Option<Issued>), Refused> {
        let process = self.db.process();
        let issued = Issued {
            claim: self.db.mint(),
            operation: self.db.mint(),
            fence: Fence {
                owner: process.owner.clone(),
                generation: Generation(1),
                epoch: process.epoch.0,
            },
        };
        let act = self.db.mint();
        let outcome = self
            .run(admitted, Some(LockMode::Share), async |tx, installation| {
                let started =
                    self.start_in(admitted, start, &issued, timers, act, tx, &installation);
                Ok(Settled {
                    acts: started.await?,
                    rendered: render(issued.operation, issued.claim),
                    act: ActDraft::new(act, Action::INGESTION_STARTED)
                        .on(issued.claim)
                        .on(issued.operation)
                        .on(start.draft)
                        .on(start.machine),
                })
            })
            .await;
        match outcome {
            Ok(answer) => {
                let own = (!answer.replayed).then_some(issued);
                Ok((answer, own))
            }
            Err(NotDone::Unique("operation_active_ingest")) => {
                Err(Problem::conflict("The draft revision is being ingested.").into())
            }
            Err(not_done) => Err(not_done.refused()),
        }
    }

    #[allow(clippy::too_many_arguments)]
    async fn start_in(
        &self,
        admitted: &Admitted,
        start: &IngestionStart,
        issued: &Issued,
        timers: Timers,
        act: ActId,
        tx: Tx<RawTx<W>, InstallationState>,
        installation: &Installation,
    ) -> Result<ActsTx<RawTx<W>>, Abort<Problem>> {
        let rules = self.db.rules();
        if !self.db.admits(installation.epoch) {
            return Err(superseded().into());
        }
        let machines = Select::Ids(BTreeSet::from([start.machine]));
        let (tx, mut machines) = tx
            .lock_machines(&machines, LockMode::KeyShare, None)
            .await?;
        let machine = machines
            .pop()
            .ok_or_else(|| unknown("machine", start.machine))?;
        let (mut tx, draft) = tx.lock_draft(start.draft, LockMode::Share).await?;
        let draft = draft.ok_or_else(|| unknown("draft", start.draft))?;
        let active = tx.peek().read(OperationOf::Draft(start.draft)).await?;
        let if_match = start.if_match.map(Precondition::IfMatch);
        writable(&rules, &draft, active, if_match)?;
        if machine.cluster != draft.cluster {
            return Err(foreign_machine(start.machine).into());
        }
        let open_drift = tx
            .peek()
            .read(DriftOf(start.machine))
            .await?
            .map(|drift| drift.revision);
        let drift = open_drift.filter(|_| start.kind == IngestionKind::DriftAdoption);
        if start.kind == IngestionKind::DriftAdoption && drift.is_none() {
            let problem = Problem::conflict("The machine has no open drift record.")
                .naming("machine", start.machine);
            return Err(problem.into());
        }
        // The natural key's holder: refused while its claim lives, ended where it is due.
        let bound = BoundDraft {
            draft: draft.id,
            revision: draft.etag.revision,
        };
        let holder = tx
            .peek()
            .find(&Unended::Ingestion(bound.draft, bound.revision))
            .await?
            .pop();
        let holder = holder.and_then(|row| Some((row.id, row.claim?)));
        let claims = holder.iter().map(|(_, claim)| *claim).collect();
        let (tx, mut claims) = tx.lock_claims(&claims, LockMode::Update).await?;
        let tx = held_actor(&rules, tx, admitted).await?;
        let operations = holder.iter().map(|(operation, _)| *operation).collect();
        let (tx, _) = tx.lock_operations(&operations, LockMode::Update).await?;
        let (mut acts, at) = tx.open().lock_acts(&rules).await?;
        if let (Some(held), Some((operation, claim))) = (claims.pop(), holder) {
            let held = claim_of(&held, Some(operation))?;
            if !held.reads_as(&rules, at).is_terminal() {
                let problem = Problem::conflict("The draft revision is being ingested.")
                    .naming("operation", operation);
                return Err(problem.into());
            }
            let by = By::Signed(admitted.actor.into());
            let entry = event(&ABANDONED, by, installation.epoch, Some(act), at);
            let rows = acts.rows();
            let ended = rows.save(claim, &unended(), ClaimChange::abandon()).await?;
            if ended == Written::Written {
                fail_operation(rows, operation, &abandoned(), &entry).await?;
            }
        }
        let claim = NewClaim {
            lease_until: at + timers.lease,
            expires_at: at + timers.absolute_expiry,
            ..claim_at(admitted, start, issued, drift, draft.cluster, at)
        };
        acts.rows().insert(&claim).await?;
        let job = NewJob {
            id: issued.operation,
            cluster: draft.cluster,
            bound,
            work: NewWork::Ingest {
                machine: start.machine,
                claim: issued.claim,
                fence: issued.fence.clone(),
                lease_until: claim.lease_until,
            },
            by: admitted.actor.into(),
            epoch: installation.epoch,
        };
        acts.rows().insert(&job.row(at)).await?;
        let by = By::Signed(admitted.actor.into());
        let started = event(&Event::Started, by, installation.epoch, Some(act), at);
        acts.rows().append_event(issued.operation, &started).await?;
        Ok(acts)
    }

    /// Abandons an ingestion that has not ended, as a read treats it, and fails its operation.
    pub async fn abandon_ingestion(
        &self,
        admitted: &Admitted,
        ingestion: IngestionId,
        render: impl Fn(&ClaimRead) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let act = self.db.mint();
        let rules = self.db.rules();
        self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            let (tx, mut row, operation) = hold(tx, ingestion).await?;
            let (mut acts, at) = tx.open().lock_acts(&rules).await?;
            if let Err(refused) = claim_of(&row, operation)?.abandon(&rules, at, true) {
                return Err(claim_conflict(refused.reason).into());
            }
            let rows = acts.rows();
            rows.save(ingestion, &unended(), ClaimChange::abandon())
                .await?
                .or(Problem::conflict("The ingestion has ended."))?;
            if let Some(operation) = operation {
                let by = By::Signed(admitted.actor.into());
                let entry = event(&ABANDONED, by, installation.epoch, Some(act), at);
                fail_operation(rows, operation, &abandoned(), &entry).await?;
            }
            row.payload = None;
            let read = ClaimRead {
                row,
                state: IngestionState::Abandoned,
                operation,
            };
            Ok(Settled {
                acts,
                rendered: render(&read),
                act: ActDraft::new(act, Action::INGESTION_ABANDONED).on(ingestion),
            })
        })
        .await
        .map_err(NotDone::refused)
    }

    /// Takes an encrypted claim whose lease lapsed. One with nothing to decrypt is
    /// abandoned.
    pub async fn take_over_ingestion(
        &self,
        admitted: &Admitted,
        ingestion: IngestionId,
        timers: Timers,
        render: impl Fn(OperationId, IngestionId) -> Rendered + Clone + Send + Sync,
    ) -> Result<Answer, Refused> {
        let act = self.db.mint();
        let rules = self.db.rules();
        self.run(admitted, Some(LockMode::Share), async |tx, installation| {
            if !self.db.admits(installation.epoch) {
                return Err(superseded().into());
            }
            let (tx, row, operation) = hold(tx, ingestion).await?;
            let (mut acts, at) = tx.open().lock_acts(&rules).await?;
            let take = Take {
                owner: self.db.process().owner.clone(),
                seen: row.fence.generation,
                current: installation.epoch,
                now: at,
                lease: timers.lease,
            };
            let taken = match claim_of(&row, operation)?.take_over(&rules, &take) {
                Ok(taken) => taken,
                Err(refused) => return Err(claim_conflict(refused.reason).into()),
            };
            // A claim that can be taken over has an operation: a draft entry's is transient.
            let operation =
                operation.ok_or_else(|| Problem::conflict("The ingestion has no operation."))?;
            let by = By::Signed(admitted.actor.into());
            let rows = acts.rows();
            match taken {
                TakenOver::Resumed { claim, pauses: _ } => {
                    let guard = Guard::new()
                        .and(Condition::StateIn(vec!["held", "resumed"]))
                        .when(
                            &rules,
                            Rule::TakeoverGeneration,
                            Condition::Generation(row.fence.generation),
                        );
                    let (fence, until) = (&claim.common.fence, claim.common.lease_until);
                    rows.save(ingestion, &guard, ClaimChange::take_over(fence, until))
                        .await?
                        .or(Problem::conflict("The ingestion changed hands."))?;
                    rows.save(operation, &running(), OperationChange::own(fence, until))
                        .await?
                        .or(Problem::conflict("The ingestion's operation has ended."))?;
                    let taken = Event::TakenOver {
                        generation: fence.generation,
                    };
                    let entry = event(&taken, by, installation.epoch, Some(act), at);
                    acts.rows().append_event(operation, &entry).await?;
                }
                TakenOver::Abandoned(_) => {
                    rows.save(ingestion, &unended(), ClaimChange::abandon())
                        .await?
                        .or(Problem::conflict("The ingestion has ended."))?;
                    let failed = Event::Failed {
                        code: ProblemCode::IngestionAbandoned,
                        cause: Some(Event::NOTHING_TO_DECRYPT),
                    };
                    let entry = event(&failed, by, installation.epoch, Some(act), at);
                    fail_operation(rows, operation, &abandoned(), &entry).await?;
                }
            }
            Ok(Settled {
                acts,
                rendered: render(operation, ingestion),
                act: ActDraft::new(act, Action::INGESTION_TAKEN_OVER)
                    .on(ingestion)
                    .on(operation),
            })
        })
        .await
        .map_err(NotDone::refused)
    }
}

/// 404 for a record that a body names.
pub(crate) fn unknown<K: bronzeward_words::id::Kind>(
    member: &str,
    id: bronzeward_words::id::Id<K>,
) -> Problem {
    Problem::not_found("A record that the request names does not exist.").naming(member, id)
}

/// 422 for a machine of another cluster than the draft's.
pub(crate) fn foreign_machine(machine: MachineId) -> Problem {
    Problem::validation("foreign-machine")
        .say("The machine is of another cluster.")
        .naming("machine", machine)
}

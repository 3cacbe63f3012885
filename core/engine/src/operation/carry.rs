//! One operation, from its commitment to its end or to what only a human decides.
//!
//! Every step is a transaction; between two of them the process may die and another continues from
//! what is recorded.

use std::sync::Arc;

use bronzeward_core::operation::attempt::all_accounted_at;
use bronzeward_core::operation::{Operation, OperationState};
use bronzeward_core::plan::{Approved, Binding, Plan};
use bronzeward_core::time::DbTime;
use bronzeward_words::Purpose;
use bronzeward_words::id::MachineId;

use super::gather::{Gathered, Ready, not_observed};
use super::{Controller, Parts, Stop, warnings};
use crate::lease::leased;
use crate::node_observation::Wanted;
use crate::operation::attempt::record_attempt;
use crate::operation::commitment::commit;
use crate::operation::lease::{beat, extend};
use crate::operation::refusal::{record_not_admitted, tell};
use crate::operation::response::{Heard, record_response};
use crate::operation::scene::{Evidence, Owned, Refused, whole};
use crate::operation::takeover::take_over_lapsed;
use crate::operation::verdict::{Judged, judge};
use crate::ports::node::{ApplyReply, Asked, NodeWriter};
use crate::ports::store::{Read, Snapshot, Store, StoreError};
use crate::ports::{Notifier, Timer, Wake};
use crate::rows::OperationRow;
use crate::tx::Failure;
use crate::world::{Permit, World};

impl<W: World> Controller<W> {
    /// An approved apply-config plan: evidence, commitment, and its operation.
    pub(crate) async fn apply(&self, plan: &Plan<Approved>) -> Result<(), Stop> {
        let binding = plan.binding();
        let gathered = self.gather(binding, None).await?;
        let id = self.parts.db.mint();
        let lease = self.settings.lease;
        let committed = commit(&self.parts.db, binding.id, &gathered.evidence, id, lease).await;
        let owned = match committed {
            Ok(owned) => owned,
            Err(failure) => {
                return self
                    .refused(binding, None, &gathered.evidence, failure)
                    .await;
            }
        };
        tracing::info!(
            event = "committed",
            plan = %owned.plan,
            operation = %owned.operation,
            machine = %owned.machine,
            "a plan was committed"
        );
        // What becomes of the operation is no refusal of the plan.
        if let Err(Stop::Later(why)) = self.carry_on(&owned, binding, Some(gathered)).await {
            let operation = owned.operation;
            tracing::warn!(event = "operation-left", %operation, why, "an operation was left");
        }
        Ok(())
    }

    /// Records and logs a refusal by failed checks; every other failure is the caller's.
    async fn refused(
        &self,
        binding: &Binding,
        owned: Option<&Owned>,
        evidence: &Evidence,
        failure: Failure<Refused>,
    ) -> Result<(), Stop> {
        let Failure::Refused(Refused::NotAdmitted(refused)) = failure else {
            return Err(failure.into());
        };
        let db = &self.parts.db;
        let alert = record_not_admitted(db, binding.id, owned, evidence, &refused).await?;
        self.raise(alert).await;
        tell(binding, &refused);
        match refused.superseded() {
            true => Err(Stop::Superseded),
            false => Err(Stop::Refused),
        }
    }

    pub(crate) async fn take_over(&self, row: &OperationRow) -> Result<(), Stop> {
        let owned = take_over_lapsed(&self.parts.db, row, self.settings.lease).await?;
        tracing::warn!(
            event = "taken-over",
            operation = %owned.operation,
            machine = %owned.machine,
            generation = owned.fence.generation.0,
            "an operation whose lease had lapsed was taken over"
        );
        self.carry(&owned).await
    }

    pub(crate) async fn keep(&self, owned: &Owned) -> Result<(), Stop> {
        let kept = extend(&self.parts.db, owned, self.settings.lease).await;
        kept.map_err(Stop::from)
    }

    /// A recovery reading of a machine whose unresolved operation is another process's.
    pub(crate) async fn watch(&self, row: &OperationRow) -> Result<(), Stop> {
        let Some(plan) = row.plan else {
            return Ok(());
        };
        let binding = self.binding(plan).await?;
        let purpose = Purpose::Recovery;
        self.observe_operation(&binding, row.id, purpose, None)
            .await
    }

    /// A recovery reading of a machine whose scope is unaccounted after a restore.
    pub(crate) async fn settle(&self, machine: MachineId) -> Result<(), Stop> {
        let id = self.parts.db.mint();
        let wanted = Wanted::of_machine(id, machine, Purpose::Recovery, Asked::EVERYTHING);
        let observed = self.parts.observer.observe(&wanted).await;
        observed.map(drop).map_err(not_observed)
    }

    /// Works on an owned operation while its lease is extended, as far as it goes by itself.
    pub(crate) async fn carry(&self, owned: &Owned) -> Result<(), Stop> {
        // Little may be left of the lease.
        self.keep(owned).await?;
        let binding = self.binding(owned.plan).await?;
        self.carry_on(owned, &binding, None).await
    }

    /// [`Self::carry`] under a lease that has just been given or extended.
    async fn carry_on(
        &self,
        owned: &Owned,
        binding: &Binding,
        gathered: Option<Gathered>,
    ) -> Result<(), Stop> {
        let (db, own, lease) = (self.parts.db.clone(), owned.clone(), self.settings.lease);
        let extend = move || {
            let (db, own) = (db.clone(), own.clone());
            async move { beat(&db, &own, lease).await }
        };
        let Parts { tasks, timer, .. } = &self.parts;
        let (every, work) = (
            self.settings.heartbeat(),
            self.progress(owned, binding, gathered),
        );
        match leased(&**tasks, timer, every, extend, work).await {
            Some(ended) => ended,
            None => Err(Stop::Later("the lease was lost")),
        }
    }

    async fn progress(
        &self,
        owned: &Owned,
        binding: &Binding,
        mut gathered: Option<Gathered>,
    ) -> Result<(), Stop> {
        let mut looked = false;
        let mut settling = self.settings.settling;
        loop {
            match self.operation(owned).await? {
                Some(Operation::Committed(_)) => {
                    let gathered = match gathered.take() {
                        Some(gathered) => gathered,
                        None => self.gather(binding, Some(owned)).await?,
                    };
                    self.attempt(owned, binding, gathered).await?;
                }
                Some(Operation::Verifying(_) | Operation::Staged(_)) => {
                    let purpose = Purpose::Completion;
                    self.observe_operation(binding, owned.operation, purpose, Some(&owned.fence))
                        .await?;
                    let judged = self.judge(owned).await?;
                    if judged.confirm {
                        let gathered = self.gather(binding, Some(owned)).await?;
                        self.attempt(owned, binding, gathered).await?;
                    } else if judged.state == OperationState::Staged {
                        return Ok(());
                    } else if judged.state == OperationState::Verifying {
                        // Each look adds to the timeline, so that looks grow rarer.
                        self.parts.timer.sleep(settling).await;
                        settling = (settling * 2).min(self.settings.recovery_interval);
                    }
                }
                Some(Operation::Unresolved(operation)) if !looked => {
                    looked = true;
                    let attempts = &operation.common.attempts;
                    let accounted = all_accounted_at(attempts).is_some();
                    if !self.resolve(owned, binding, accounted).await? {
                        return Ok(());
                    }
                    let gathered = self.gather(binding, Some(owned)).await?;
                    self.attempt(owned, binding, gathered).await?;
                }
                // It ended, it waits for a human, or its answer is not recorded.
                _ => return Ok(()),
            }
        }
    }

    /// Looks at an unresolved operation's machine and judges; whether a request is safe now.
    async fn resolve(
        &self,
        owned: &Owned,
        binding: &Binding,
        accounted: bool,
    ) -> Result<bool, Stop> {
        let operation = owned.operation;
        self.observe_operation(binding, operation, Purpose::Recovery, None)
            .await?;
        if accounted {
            let purpose = Purpose::Completion;
            self.observe_operation(binding, operation, purpose, Some(&owned.fence))
                .await?;
        }
        let judged = self.judge(owned).await?;
        Ok(judged.retry)
    }

    async fn judge(&self, owned: &Owned) -> Result<Judged, Stop> {
        let judged = judge(&self.parts.db, owned).await?;
        self.raise(judged.alert.clone()).await;
        if judged.state.is_terminal() {
            tracing::info!(
                event = "operation-ended",
                operation = %owned.operation,
                machine = %owned.machine,
                state = judged.state.as_str(),
                "an operation ended"
            );
            // Its scope and its cluster's slot are free: what was refused for them is due.
            self.memory().pauses.clear();
            self.parts.notifier.wake(Wake::Dispatch);
        }
        Ok(judged)
    }

    /// The attempt's transaction, the request, and the record of its answer.
    async fn attempt(
        &self,
        owned: &Owned,
        binding: &Binding,
        gathered: Gathered,
    ) -> Result<(), Stop> {
        let id = self.parts.db.mint();
        let recorded = record_attempt(&self.parts.db, owned, &gathered.evidence, id).await;
        let permit = match recorded {
            Ok(permit) => permit,
            Err(failure) => {
                return self
                    .refused(binding, Some(owned), &gathered.evidence, failure)
                    .await;
            }
        };
        // Evidence that was admitted was gathered with both.
        let Some(ready) = gathered.ready else {
            return Err(Stop::Later("the evidence holds no artifact"));
        };
        let ApplyReply { answer, warnings } = self.send(permit, &ready).await;
        let warnings = warnings::redacted(&self.parts.db, binding, &ready.artifact, warnings).await;
        drop(ready);
        crate::talos_access::tell_applied(binding.cluster, owned.operation, answer.class);
        tracing::info!(
            event = "answered",
            operation = %owned.operation,
            attempt = %id,
            class = answer.class.as_str(),
            code = answer.code.as_str(),
            "a request was answered, or its wait ended"
        );
        self.answered(owned, id, Heard { answer, warnings }).await
    }

    /// Sends the one request of a committed attempt, waiting until its recorded deadline.
    async fn send(&self, permit: Permit, ready: &Ready) -> ApplyReply {
        let attempt = permit.get().attempt();
        let (route, deadline, recorded) = (attempt.route, attempt.transport_deadline, attempt.at);
        // Where the time cannot be read the whole wait is left: a recorded attempt is sent.
        let now = self.now().await.unwrap_or(recorded);
        let left = (deadline - now).as_duration();
        let mode = permit.get().mode();
        let access = &ready.accessed.access;
        self.parts
            .writer
            .apply(
                permit,
                access,
                route,
                ready.artifact.expose().as_bytes(),
                mode,
                left,
            )
            .await
    }

    /// Records an answer. A lost connection is tried again for as long as the lease is kept;
    /// otherwise the operation stays `sending` until it is taken over.
    async fn answered(
        &self,
        owned: &Owned,
        attempt: bronzeward_words::id::AttemptId,
        heard: Heard,
    ) -> Result<(), Stop> {
        loop {
            match record_response(&self.parts.db, owned, attempt, heard.clone()).await {
                Ok(_) => return Ok(()),
                Err(Failure::Unavailable | Failure::Unknown) => {
                    self.parts.timer.sleep(self.settings.settling).await;
                }
                Err(failure) => return Err(failure.into()),
            }
        }
    }

    async fn now(&self) -> Option<DbTime> {
        self.parts.db.store().clock().await.ok()
    }

    async fn binding(&self, plan: bronzeward_words::id::PlanId) -> Result<Arc<Binding>, Stop> {
        let store = self.parts.db.store();
        let mut snapshot = store.snapshot().await.map_err(unread)?;
        let row = snapshot.read(plan).await;
        snapshot.close().await;
        let row = row.map_err(unread)?.ok_or(Stop::Later("no such plan"))?;
        Ok(Arc::clone(row.plan.binding()))
    }

    /// The operation as it is recorded; none once it is another owner's.
    async fn operation(&self, owned: &Owned) -> Result<Option<Operation>, Stop> {
        let store = self.parts.db.store();
        let mut snapshot = store.snapshot().await.map_err(unread)?;
        let read = match snapshot.read(owned.operation).await {
            Ok(Some(row)) => whole(&mut snapshot, &row).await,
            Ok(None) => Ok(None),
            Err(error) => Err(error),
        };
        snapshot.close().await;
        let operation = read.map_err(unread)?.map(|(operation, _)| operation);
        Ok(operation.filter(|operation| operation.common().fence == owned.fence))
    }
}

const fn unread(_: StoreError) -> Stop {
    Stop::Later("the operation could not be read")
}

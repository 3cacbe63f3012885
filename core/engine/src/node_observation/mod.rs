//! Reads a node and records what it showed.
//!
//! A read is two transactions with the node between them: the beginning is recorded before
//! anything is dialled, so that a read counts as of its beginning and an interrupted one can be
//! seen.

mod begin;
mod completion;
mod read;
mod together;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bronzeward_core::fence::Fence;
use bronzeward_core::machine::Endpoint;
use bronzeward_core::node_observation::{Observation, Started, Values};
use bronzeward_core::principal::{By, Controller};
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::Data;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_words::Purpose;
use bronzeward_words::id::{ClusterId, MachineId, ObservationId, OperationId, PlanId};

use completion::record_completions;
pub use completion::unread;

use crate::drift;
use crate::ports::Alert;
use crate::ports::node::{Asked, ReadLimits};
use crate::ports::store::{LockMode, NewEntry, Select, StoreError, StoreTx};
use crate::rows::{MachineRow, OperationRow};
pub use crate::talos_access::Accessed;
use crate::timeline::Log;
use crate::tx::{Abort, Failure, Kind, OpenTx, transact};
use crate::world::{Db, World};

/// What an observation is to be made for.
#[derive(Clone, Debug)]
pub struct Wanted {
    pub id: ObservationId,
    pub machine: MachineId,
    pub purpose: Purpose,
    pub plan: Option<PlanId>,
    pub operation: Option<OperationId>,
    /// The route a plan bound; the machine's current endpoint where it is none.
    pub route: Option<Endpoint>,
    /// The ownership under which the observation's own operation is worked on. A publish
    /// job's must be running with a live lease, before the read and after it.
    pub fence: Option<Fence>,
    pub asked: Asked,
}

impl Wanted {
    /// A reading of a machine by its current endpoint, for no plan and no operation.
    pub const fn of_machine(
        id: ObservationId,
        machine: MachineId,
        purpose: Purpose,
        asked: Asked,
    ) -> Self {
        Self {
            id,
            machine,
            purpose,
            plan: None,
            operation: None,
            route: None,
            fence: None,
            asked,
        }
    }
}

/// What of the machine's record a reading goes by, once its beginning is recorded.
#[derive(Clone, Copy)]
struct Begun {
    cluster: ClusterId,
    asked: Asked,
}

/// The machines of a reading's transaction, as they are under their locks.
type Machines = BTreeMap<MachineId, MachineRow>;

/// A reading that was taken to detect drift.
pub struct Detected {
    pub observation: Observation,
    pub accessed: Option<Accessed>,
    pub alert: Option<Alert>,
}

/// Why an observation was not recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    NoMachine,
    /// A recovery entry has replaced this process's epoch.
    Superseded,
    /// The operation is not this worker's any more.
    NotOwner,
}

impl crate::tx::Refusal for Refusal {}

/// What observing needs: a transaction, the executor's read of the access, and the
/// read-only client.
pub struct Observer<W: World> {
    db: Db<W>,
    executor: Arc<W::Executor>,
    reader: Arc<W::Reader>,
    limits: ReadLimits,
    renderer: Option<Arc<W::Renderer>>,
}

impl<W: World> Clone for Observer<W> {
    fn clone(&self) -> Self {
        Self {
            db: self.db.clone(),
            executor: Arc::clone(&self.executor),
            reader: Arc::clone(&self.reader),
            limits: self.limits,
            renderer: self.renderer.clone(),
        }
    }
}

impl<W: World> Observer<W> {
    pub fn new(
        db: Db<W>,
        executor: Arc<W::Executor>,
        reader: Arc<W::Reader>,
        limits: ReadLimits,
    ) -> Self {
        Self {
            db,
            executor,
            reader,
            limits,
            renderer: None,
        }
    }

    /// With a renderer that says what a text means. Without one, every other byte is drift.
    #[must_use]
    pub fn comparing(self, renderer: Option<Arc<W::Renderer>>) -> Self {
        Self { renderer, ..self }
    }

    /// The whole of it: begin, read the access, read the node, record. The access is given
    /// back for the attempt that may be made on this evidence, where it was read.
    pub async fn observe(
        &self,
        wanted: &Wanted,
    ) -> Result<(Observation, Option<Accessed>), Failure<Refusal>> {
        let (started, begun) = self.begun(wanted).await?;
        let (values, accessed) = self.reading(&started, begun).await;
        let observation = self
            .complete(started, values, wanted.fence.as_ref())
            .await?;
        Ok((observation, accessed))
    }

    /// The same, with the text of the configuration that was read.
    pub async fn observe_text(
        &self,
        wanted: &Wanted,
    ) -> Result<(Observation, Option<Plaintext>), Failure<Refusal>> {
        let (started, begun) = self.begun(wanted).await?;
        let (values, text) = match self.access(begun.cluster).await {
            Ok(accessed) => {
                let seen = self.dial(&started, &accessed, begun.asked).await;
                let text = match &seen.configuration {
                    Some(Ok(configuration)) => configuration.text(),
                    Some(Err(_)) | None => None,
                };
                (accessed.beside(seen), text)
            }
            Err(values) => (*values, None),
        };
        let recorded = self.complete(started, values, wanted.fence.as_ref()).await;
        Ok((recorded?, text))
    }

    /// The same for a reading that is taken to detect drift: the machine's record
    /// is opened, extended or closed by it in the transaction that records it. The alert is
    /// the caller's to raise.
    pub async fn detect(&self, wanted: &Wanted) -> Result<Detected, Failure<Refusal>> {
        let (started, begun) = self.begun(wanted).await?;
        let (values, accessed) = self.reading(&started, begun).await;
        let (observation, alert) = self
            .record_detecting(started, values, wanted.fence.as_ref())
            .await?;
        Ok(Detected {
            observation,
            accessed,
            alert,
        })
    }

    /// Records such a reading and what it makes of the machine's record, in one transaction.
    pub async fn record_detecting(
        &self,
        started: Started,
        values: Values,
        fence: Option<&Fence>,
    ) -> Result<(Observation, Option<Alert>), Failure<Refusal>> {
        let admitting = Admitting::of(&started, fence);
        let read = [(started, values)];
        let committed = transact(self.db.store(), Kind::Job, async |tx| {
            let (mut open, machines, at) = self.admitted(tx, &admitting).await?;
            let mut recorded = record_completions(open.rows(), &machines, &read, at).await?;
            let observation = recorded.pop().ok_or(StoreError::Fault)?;
            let started = &observation.started;
            let machine = machines.get(&started.machine).ok_or(StoreError::Fault)?;
            let mut log = Log {
                rows: open.rows(),
                machine: machine.id,
                plan: started.plan,
                by: By::Controller(started.controller.clone()),
                epoch: started.controller.epoch,
                at,
            };
            let alert = drift::observed(&self.db.rules(), &mut log, machine, &observation).await?;
            open.done((observation, alert))
        })
        .await?;
        Ok(committed.into_inner())
    }

    /// Records what was read, beside its entry.
    pub async fn complete(
        &self,
        started: Started,
        values: Values,
        fence: Option<&Fence>,
    ) -> Result<Observation, Failure<Refusal>> {
        let admitting = Admitting::of(&started, fence);
        let mut recorded = self.all_completed(&admitting, &[(started, values)]).await?;
        recorded.pop().ok_or(Failure::Fault)
    }

    async fn all_completed(
        &self,
        admitting: &Admitting<'_>,
        read: &[(Started, Values)],
    ) -> Result<Vec<Observation>, Failure<Refusal>> {
        let committed = transact(self.db.store(), Kind::Job, async |tx| {
            let (mut open, machines, at) = self.admitted(tx, admitting).await?;
            let recorded = record_completions(open.rows(), &machines, read, at).await?;
            open.done(recorded)
        })
        .await?;
        Ok(committed.into_inner())
    }

    /// The locks and the ownership of both transactions: the epoch, the machines, and the
    /// operation where this worker owns one.
    async fn admitted<T: StoreTx>(
        &self,
        tx: crate::tx::Tx<T, crate::tx::level::Start>,
        admitting: &Admitting<'_>,
    ) -> Result<(OpenTx<T>, Machines, DbTime), Abort<Refusal>> {
        let (tx, installation) = tx.lock_installation(LockMode::Share).await?;
        // Whether evidence admits anything is the commitment's and the attempt's to compare:
        // a process of any epoch gathers it, and its refusal names the epoch.
        let compared = admitting.purpose == Purpose::Evidence;
        if !compared && !self.db.admits(installation.epoch) {
            return Err(Refusal::Superseded.into());
        }
        let (select, mode) = (Select::Ids(admitting.machines.clone()), LockMode::Update);
        let (tx, rows) = tx.lock_machines(&select, mode, Some(mode)).await?;
        let machines: Machines = rows
            .into_iter()
            .map(|row| (row.id, row.into_row()))
            .collect();
        if machines.len() != admitting.machines.len() {
            return Err(Refusal::NoMachine.into());
        }
        let (Some(fence), Some(operation)) = (admitting.fence, admitting.operation) else {
            let (open, at) = tx.open_at().await?;
            return Ok((open, machines, at));
        };
        let operations = std::iter::once(operation).collect();
        // A job's lease is extended while the rows of all its machines are written. Its commit
        // compares whose readings they are.
        let mode = match admitting.purpose {
            Purpose::Publication => LockMode::KeyShare,
            _ => LockMode::Update,
        };
        let (tx, held) = tx.lock_operations(&operations, mode).await?;
        let (open, at) = tx.open_at().await?;
        let owned = held
            .first()
            .is_some_and(|held| owns(&self.db.rules(), held, fence, installation.epoch, at));
        if !owned {
            return Err(Refusal::NotOwner.into());
        }
        Ok((open, machines, at))
    }

    fn controller(&self, fence: Option<&Fence>) -> Controller {
        let process = self.db.process();
        match fence {
            Some(fence) => Controller {
                owner: fence.owner.clone(),
                generation: Some(fence.generation),
                epoch: fence.epoch,
            },
            None => Controller::unowned(process.owner.clone(), process.epoch),
        }
    }
}

/// An entry of a reading, by its controller and on behalf of its plan.
fn entry(data: &Data, by: &Controller, plan: Option<PlanId>, at: DbTime) -> NewEntry {
    let entry = NewEntry::of(data, By::Controller(by.clone()), by.epoch, None, at);
    NewEntry { plan, ..entry }
}

/// What admits the transactions of readings: their purpose, their machines, and the operation that
/// their worker owns.
struct Admitting<'a> {
    purpose: Purpose,
    machines: BTreeSet<MachineId>,
    operation: Option<OperationId>,
    fence: Option<&'a Fence>,
}

impl<'a> Admitting<'a> {
    fn of(started: &Started, fence: Option<&'a Fence>) -> Self {
        Self {
            purpose: started.purpose,
            machines: BTreeSet::from([started.machine]),
            operation: started.operation,
            fence,
        }
    }

    fn wanted(wanted: &'a Wanted) -> Self {
        Self {
            purpose: wanted.purpose,
            machines: BTreeSet::from([wanted.machine]),
            operation: wanted.operation,
            fence: wanted.fence.as_ref(),
        }
    }
}

/// Whether a worker still owns an operation under its row's lock: the fence, and for a job
/// that it runs with a live lease.
pub(crate) fn owns<R: bronzeward_words::rules::Rules>(
    rules: &R,
    operation: &OperationRow,
    token: &Fence,
    current: bronzeward_words::id::EpochId,
    at: DbTime,
) -> bool {
    use bronzeward_words::rules::Rule;
    let Some(own) = &operation.fence else {
        return false;
    };
    let job = operation.draft.is_some();
    if !job {
        return own.admits(rules, token, current).is_ok();
    }
    let running = rules.holds(Rule::FenceState, operation.state == "running");
    let lease = operation.lease_until.unwrap_or(at);
    running && own.admits_live(rules, token, current, lease, at).is_ok()
}

//! Operations of plans: their attempts, their answers, and what follows.
//!
//! Every write is made under the machine's lock. What an operation may become is in core's
//! `operation`.

use std::collections::BTreeMap;

use bronzeward_core::fence::Fence;
use bronzeward_core::operation::attempt::{Attempt, Response};
use bronzeward_core::operation::preflight::UseTimeCheck;
use bronzeward_core::plan::Binding;
use bronzeward_core::principal::Signed;
use bronzeward_core::release::TransitKey;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{
    ActId, AttemptId, DecisionId, EpochId, MachineId, ObservationId, OperationId,
};

use crate::ports::store::{EntryRow, Find, Insert, InsertWith, Read, Reply};

/// Two positions in a machine's timeline that an operation's decisions turn on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Marks {
    /// The entry that put the operation in its state.
    pub since: TimelineRevision,
    /// The latest response, ownership transition or classification. It outdates every earlier
    /// classification.
    pub outdating: TimelineRevision,
}

/// What is recorded of a plan's or a run's operation beside its row.
#[derive(Clone, Debug, Default)]
pub struct OperationExtras {
    /// In the order they were recorded, each with its answer and its accounting.
    pub attempts: Vec<Attempt>,
    /// The entry that says what it completed with: an adoption record or a change of Applied.
    pub outcome: Option<EntryRow>,
    /// The number of its latest entry, as its events count: the machine's revision.
    pub last_entry: Option<i64>,
    /// Of a run. Whoever shows one reads it from there.
    pub decision: Option<DecisionId>,
}

/// The latest operation of a machine that has an attempt accounted by decision.
#[derive(Clone, Debug)]
pub struct AccountedRow {
    pub operation: OperationId,
    pub artifact: ConfigDigest,
    pub attempts: Vec<Attempt>,
}

/// A decision on a lost answer, as it is recorded.
#[derive(Clone, Debug)]
pub struct NewAccounting {
    pub attempt: AttemptId,
    pub machine: MachineId,
    pub revision: TimelineRevision,
    pub start: ObservationId,
    pub end: ObservationId,
    pub facts: BTreeMap<String, String>,
    pub by: Signed,
    pub epoch: EpochId,
    pub act: ActId,
    pub at: DbTime,
}

pub struct AccountedOf(pub MachineId);

pub trait OperationReads: Find<AttemptsOf, Attempt> + Read<AccountedOf, AccountedRow> {
    /// What is beside each of these operations; one without any has no place in it. As
    /// many statements for a page as for one operation.
    fn operation_extras(
        &mut self,
        of: &[OperationId],
    ) -> impl Reply<BTreeMap<OperationId, OperationExtras>>;

    fn operation_marks(&mut self, operation: OperationId) -> impl Reply<Marks>;

    /// Whether a plan's operation holds the machine's scope, or held or took it at or after this
    /// revision. One that ended since has an entry since.
    fn scope_held_since(
        &mut self,
        machine: MachineId,
        revision: TimelineRevision,
    ) -> impl Reply<bool>;

    /// When ownership of the operation first moved after this revision.
    fn ownership_moved_after(
        &mut self,
        operation: OperationId,
        revision: TimelineRevision,
    ) -> impl Reply<Option<DbTime>>;

    /// When the first observation that read the machine's configuration and identity, of
    /// those that began after this time, was recorded.
    fn first_read_after(&mut self, machine: MachineId, at: DbTime) -> impl Reply<Option<DbTime>>;
}

/// An operation's attempts in their order, each with its answer and its accounting. An attempt is
/// inserted with the revision of the check that it rests on.
pub struct AttemptsOf(pub OperationId);

/// A use-time check, beside its entry.
#[derive(Clone, Debug)]
pub struct CheckRecord {
    pub check: UseTimeCheck,
    pub machine: MachineId,
    pub key: TransitKey,
    /// The one that a retry's check is made for.
    pub operation: Option<OperationId>,
}

impl CheckRecord {
    pub fn of(check: &UseTimeCheck, binding: &Binding, operation: Option<OperationId>) -> Self {
        Self {
            check: check.clone(),
            machine: binding.machine,
            key: binding.key.clone(),
            operation,
        }
    }
}

/// The answer to an attempt, and whose record it is. `Unique("response_attempt_key")` for a second.
#[derive(Clone, Debug)]
pub struct ResponseRecord {
    pub attempt: AttemptId,
    pub operation: OperationId,
    pub machine: MachineId,
    pub response: Response,
    pub by: Fence,
}

impl ResponseRecord {
    pub fn of(attempt: &Attempt, response: &Response, by: &Fence) -> Self {
        Self {
            attempt: attempt.id,
            operation: attempt.operation,
            machine: attempt.machine,
            response: *response,
            by: by.clone(),
        }
    }
}

pub trait OperationWrites:
    Insert<CheckRecord>
    + InsertWith<Attempt, TimelineRevision>
    + Insert<ResponseRecord>
    + Insert<NewAccounting>
{
}

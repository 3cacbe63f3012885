//! What is stored of observed state. Every write is made under the lock of [`ObservedState`].

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::principal::Signed;
use bronzeward_core::time::DbTime;
use bronzeward_observed::collection::{Collection, Row, RowChanges};
use bronzeward_observed::decision::{Decision, Pause, Run, Unconfirmed};
use bronzeward_observed::finality::Verification;
use bronzeward_observed::input::{Input, Ledger};
use bronzeward_observed::modules::{ModuleSet, Outline};
use bronzeward_words::SelfApprovalReason;
use bronzeward_words::id::{
    ActId, DecisionId, EpochId, MachineId, ModuleSetId, OperationId, ReleaseId, VerificationId,
};
use bronzeward_words::observed::{DecisionState, FailureCode, Normalization};

use crate::ports::provider::Ciphertext;
use crate::ports::store::{Find, Insert, List, Lock, Read, Save, Set};

pub trait ObservedReads:
    Read<TheObserved, ObservedState>
    + Read<ModuleSetId, ModulesRow>
    + Read<DefinitionsOf, ModuleSet>
    + List<AllModules, ModuleSetId, ModulesRow>
    + Find<FilesNamed, (String, Vec<u8>)>
    + Read<LedgerOf, Ledger>
    + Read<InputBy, Input>
    + Read<BodyOf, Ciphertext>
    + Find<KeptInputs, Input>
    + Find<AllCollections, Collection>
    + Find<RowsOf, Row>
    + Find<DesiredIn, (MachineId, String)>
    + Read<DecisionId, Decision>
    + Find<DecisionFilter, Decision>
    + Read<RunNamed, Run>
    + Find<RunFilter, Run>
    + Read<VerificationBy, Verification>
    + Find<AllUnconfirmed, Unconfirmed>
{
}

pub trait ObservedWrites:
    Lock<TheObserved, ObservedState>
    + Set<TheObserved, ObservedState>
    + Insert<NewModules>
    + Set<Whole, Ledger>
    + Set<Whole, NewInput>
    + Save<InputKey, InputEnd>
    + Set<InputKey, BodyCleared>
    + Set<Whole, Collection>
    + Set<RowsOf, RowsChanged>
    + Insert<Decision>
    + Set<DecisionId, Decision>
    + Insert<Verdict>
    + Insert<Run>
    + Set<RunNamed, Run>
    + Set<RunNamed, ProofBody>
    + Insert<Verification>
    + Set<VerificationId, VerificationUsed>
    + Set<Whole, Unconfirmed>
{
}

/// The key of a record that says its own: it is inserted, or replaces the one that is there.
pub struct Whole;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct TheObserved;

/// The one row that a migration makes, with the defaults.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedState {
    pub modules: Option<ModuleSetId>,
    /// Goes up with each input that is recorded.
    pub observation_revision: i64,
    /// Goes up with each pause and each end of one.
    pub control_revision: i64,
    pub pause: Pause,
    pub last_decision: i64,
    /// How many are not archived.
    pub decisions: i64,
    /// The latest time at which this row was written.
    pub latest_at: Option<DbTime>,
}

/// A revision of the modules, without what it defines. It never changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ModulesRow {
    pub id: ModuleSetId,
    pub evaluator: String,
    pub outline: Outline,
    pub by: Signed,
    pub epoch: EpochId,
    pub act: ActId,
    pub at: DbTime,
}

pub struct DefinitionsOf(pub ModuleSetId);

/// Their own order is that of time.
pub struct AllModules;

pub struct NewModules {
    pub row: ModulesRow,
    pub definitions: ModuleSet,
    /// By their SHA-256 in hex. One that is stored already stays as it is.
    pub files: BTreeMap<String, Vec<u8>>,
}

/// The files with these SHA-256, each beside its own.
pub struct FilesNamed(pub BTreeSet<String>);

/// A producer's.
pub struct LedgerOf(pub String);

/// One of a producer's receipts.
pub enum InputBy {
    Submission(String, String),
    Slot(String, i64),
}

/// Producer and sequence.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct InputKey(pub String, pub i64);

impl InputKey {
    pub fn of(input: &Input) -> Self {
        Self(input.producer.clone(), input.sequence)
    }
}

/// None once it is cleared.
pub struct BodyOf(pub InputKey);

/// Those whose bodies are kept, by the time of their admission, then by producer and sequence.
pub struct KeptInputs;

/// It takes the place of the receipt in its producer's slot.
pub struct NewInput(pub Input, pub Ciphertext);

/// Its guard has `StateIn` alone, over the input's `normalization`.
pub struct InputEnd {
    pub normalization: Normalization,
    pub failures: BTreeMap<String, FailureCode>,
    pub at: DbTime,
}

/// The body goes, and `body_bytes` is 0.
pub struct BodyCleared;

/// By producer and name.
pub struct AllCollections;

/// The rows of a producer's collection that are not gone, in no order.
pub struct RowsOf(pub String, pub String);

/// A written row that was gone is there again. The collection is stored before its rows.
pub struct RowsChanged(pub RowChanges, pub DbTime);

/// What a release's publication kept of each machine's reviewed configuration. A release from
/// before anything was kept has none.
pub struct DesiredIn(pub ReleaseId);

/// Decisions that are not archived, by their numbers; every given member must match.
///
/// Of those that are open there is one for each action and vertex: `Unique("observed_decision_open")`.
#[derive(Clone, Debug, Default)]
pub struct DecisionFilter {
    /// Those that are not closed.
    pub open: bool,
    pub state: Option<DecisionState>,
    pub action: Option<String>,
    pub producer: Option<String>,
    pub collection: Option<String>,
    pub key: Option<String>,
    /// The vertex's.
    pub name: Option<String>,
    /// Those with a higher number.
    pub after: Option<i64>,
    pub limit: Option<i64>,
}

/// That a person approved or rejected a decision. It never changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    pub decision: DecisionId,
    /// The one that the person was shown.
    pub revision: i64,
    pub material: String,
    pub approved: bool,
    pub by: Signed,
    pub self_approval: Vec<SelfApprovalReason>,
    pub epoch: EpochId,
    pub act: ActId,
    pub at: DbTime,
}

/// Of the open runs there is one in each logical scope: `Unique("observed_run_logical_scope")`.
pub struct RunNamed(pub OperationId);

pub enum RunFilter {
    Named(BTreeSet<OperationId>),
    /// The automatic ones that started at this time or later.
    AutomaticSince(DbTime),
}

/// The body of the input that proved the run's end; none once its decision has closed.
pub struct ProofBody(pub Option<Ciphertext>);

pub enum VerificationBy {
    Id(VerificationId),
    /// The run's latest.
    Run(OperationId),
}

pub struct VerificationUsed;

/// Those that have been read once at least. One is kept for each action and vertex.
pub struct AllUnconfirmed;

//! What a commit changed, and what happened beside the database, as judges read it.

use std::sync::Arc;

use bronzeward_core::dependency::status::Progress;
use bronzeward_core::machine::Endpoint;
use bronzeward_core::node_observation::Observation;
use bronzeward_core::operation::attempt::{Recorded, ResponseClass};
use bronzeward_core::principal::Principal;
use bronzeward_core::recovery::Installation;
use bronzeward_core::request::{Fingerprint, IdempotencyKey};
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::Alert;
use bronzeward_engine::ports::store::{
    ApprovalRecord, DependencyRow, EntryKind, EntryOfDraft, EntryRow, Idempotent, ImportBaseRow,
    NewAccounting, NewAdoption, ObservedState, PlanRecord, ResponseRecord, Verdict,
};
use bronzeward_engine::rows::{ClaimRow, DraftRow, MachineRow, MachineStateRow, PlanStateRow};
use bronzeward_machineconfig::secret::generation::GenerationPath;
use bronzeward_observed::collection::Collection;
use bronzeward_observed::compare::Finding;
use bronzeward_observed::decision::Decision;
use bronzeward_observed::finality::Verification;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{
    AttemptId, DraftId, EpochId, ImportBaseRevisionId, MachineId, ModuleSetId, OperationId,
    PrincipalId,
};

use crate::pg::Row;
use crate::ports::cloud::Report;
use crate::sched::ProcessId;
use crate::store::dependency::Alerted;
use crate::store::drift::Drift;
use crate::store::head::{Head, References};
use crate::store::job::Operation;
use crate::store::observed::{KeptInput, KeptRow, KeptRun, Modules};
use crate::store::operation::AttemptRow;
use crate::store::release::Release;
use crate::store::request::Act;
use crate::store::token::TokenOf;

/// A row before and after.
#[derive(Debug)]
pub struct Changed<V> {
    pub before: Option<Arc<V>>,
    pub after: Option<Arc<V>>,
}

/// One row's committed change.
#[derive(Debug)]
pub enum Change {
    Installation(Changed<Installation>),
    Machine(Changed<MachineRow>),
    MachineState(MachineId, Changed<MachineStateRow>),
    Draft(Changed<DraftRow>),
    DraftEntry(DraftId, Changed<EntryOfDraft>),
    Claim(Changed<ClaimRow>),
    Head(Changed<Head>),
    /// What a source revision refers to.
    References(Changed<References>),
    /// An import base was made.
    ImportBase(ImportBaseRevisionId),
    Principal(Changed<Principal>),
    Token(Changed<TokenOf>),
    Idempotency(Changed<Idempotent>),
    Act(Changed<Act>),
    Operation(Changed<Operation>),
    /// A plan as it was made.
    Plan(Changed<PlanRecord>),
    PlanState(Changed<PlanStateRow>),
    Approval(Changed<ApprovalRecord>),
    /// An entry of a machine's timeline.
    Entry(MachineId, Changed<EntryRow>),
    Observation(Changed<Observation>),
    Attempt(Changed<AttemptRow>),
    Response(Changed<ResponseRecord>),
    Accounting(Changed<NewAccounting>),
    Drift(Changed<Drift>),
    Adoption(Changed<NewAdoption>),
    Release(Changed<Release>),
    /// What is recorded of a version that releases depend on.
    Status(Changed<DependencyRow>),
    DependencyAlert(Changed<Alerted>),
    /// The dependency monitor's row.
    Monitor(Changed<Progress>),
    ObservedState(Changed<ObservedState>),
    Modules(Changed<Modules>),
    Input(Changed<KeptInput>),
    Collection(Changed<Collection>),
    /// A row of a collection.
    Resource(Changed<KeptRow>),
    Decision(Changed<Decision>),
    Verdict(Changed<Verdict>),
    Run(Changed<KeptRun>),
    Verification(Changed<Verification>),
}

/// Something that no commit records.
#[derive(Debug)]
pub enum Outside {
    /// A process sent a configuration on its way to a node.
    Sent {
        process: ProcessId,
        recorded: Box<Recorded>,
        machine: MachineId,
        digest: ConfigDigest,
    },
    /// A request's wait ended, with this answer or without one.
    Heard {
        attempt: AttemptId,
        class: ResponseClass,
    },
    /// A configuration came to be in force on a node.
    InForce {
        endpoint: Endpoint,
        /// The machine that the node there was inventoried as, where it was.
        machine: Option<MachineId>,
        /// By an attempt's request, or by somebody's hand.
        attempt: Option<AttemptId>,
        digest: ConfigDigest,
    },
    /// Transactions of these processes waited for each other in a circle.
    Circle(Vec<ProcessId>),
    /// The database is another one from here on: an earlier one.
    Restored,
    /// What the operator's report called orphans.
    Orphans(std::collections::BTreeSet<GenerationPath>),
    /// A server answered a request with an effect's outcome.
    Answered(Box<Answered>),
    /// An operator was alerted.
    Alerted { process: ProcessId, alert: Alert },
    /// A sender was told that its report is stored under this sequence.
    Acknowledged(Arc<Report>, i64),
    /// A server answered with the view of differences.
    Viewed(Findings),
    /// A runner began the commands of a run.
    Worked(OperationId),
}

/// The differences of one context, each with its action.
#[derive(Debug)]
pub struct Findings {
    pub modules: Option<ModuleSetId>,
    pub revision: i64,
    pub as_of: DbTime,
    pub findings: Vec<(String, Finding)>,
}

/// What a request under a key was answered.
#[derive(Clone, Debug)]
pub struct Answered {
    /// The process that answered, and the route.
    pub process: ProcessId,
    pub route: &'static str,
    pub principal: PrincipalId,
    pub key: IdempotencyKey,
    pub fingerprint: Fingerprint,
    pub status: u16,
    pub body: String,
    pub replayed: bool,
    /// The epoch that the answer was given in.
    pub epoch: EpochId,
}

/// Tells the journal of a row's changes; with what of its key they are told by, where the row
/// does not say it.
macro_rules! watched {
    ($row:ty, $key:ty, $change:ident $(, |$by:ident| $of:expr)?) => {
        impl $crate::pg::Row<$key> for $row {
            fn committed(
                _key: &$key,
                before: Option<&std::sync::Arc<Self>>,
                after: Option<&std::sync::Arc<Self>>,
                journal: &mut $crate::journal::Journal,
            ) {
                let changed = $crate::change::Changed {
                    before: before.cloned(),
                    after: after.cloned(),
                };
                $(let $by = _key;)?
                journal.changed($crate::change::Change::$change($($of,)? changed));
            }
        }
    };
}
pub(crate) use watched;

watched!(Installation, (), Installation);
watched!(MachineRow, MachineId, Machine);
watched!(DraftRow, DraftId, Draft);
watched!(ClaimRow, bronzeward_words::id::IngestionId, Claim);
watched!(Head, bronzeward_words::id::HeadId, Head);
watched!(Principal, bronzeward_words::id::PrincipalId, Principal);
watched!(TokenOf, bronzeward_words::id::TokenId, Token);
watched!(
    Idempotent,
    (
        bronzeward_words::id::PrincipalId,
        bronzeward_core::request::IdempotencyKey
    ),
    Idempotency
);
watched!(Act, i64, Act);
watched!(References, bronzeward_words::id::RevisionId, References);

watched!(MachineStateRow, MachineId, MachineState, |key| *key);
watched!(
    EntryOfDraft,
    (DraftId, EntryKind, String),
    DraftEntry,
    |key| key.0
);

impl Row<ImportBaseRevisionId> for ImportBaseRow {
    fn committed(
        key: &ImportBaseRevisionId,
        _before: Option<&Arc<Self>>,
        _after: Option<&Arc<Self>>,
        journal: &mut crate::journal::Journal,
    ) {
        journal.changed(Change::ImportBase(*key));
    }
}

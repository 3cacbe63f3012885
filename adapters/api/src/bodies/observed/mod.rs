//! Observed state: what collectors post, how it is read back, and what is done about a difference.
//!
//! Inputs, views and commands have [`Manners::Observed`](crate::routes::Manners). Configurations
//! and runs have the manners of every other route, but a decision is spelled one way everywhere.

mod configuration;
mod decision;
mod graphql;
mod input;
mod run;
mod view;

use bronzeward_words::Action;
use bronzeward_words::id::{DecisionId, ModuleSetId, OperationId};

pub use configuration::{
    ActionRole, Configuration, DefinedAction, FileMark, ModuleFailure, ModuleFile, PutModules,
};
pub use decision::{Approval, Controls, Decision, Execution, Finality, Pause, SetPause, Shown};
pub use graphql::{GraphqlAnswer, GraphqlRequest};
pub use input::{Covered, Input, Payload, Receipt, VERIFICATION_HEADER};
pub use run::{Due, EndRun, Reading, Run, RunFile, TakeRun, Verification, Work};
pub use view::{
    Backlog, Collection, Comparison, Context, Difference, Failure, Match, Matched, Operator,
    PageEnd, Resource, UnavailableContext, UnavailableView, Value, Vertex, ViewPage, ViewStatus,
};

use crate::bodies::common::{Nothing, Page};
use crate::routes::{ORDER, Parameter, endpoints};

/// The longest body of an input.
pub const INPUT_BYTES: usize = 1024 * 1024;
/// The longest body with a folder of modules: JSON spells a byte of a file with up to six.
pub const MODULES_BODY_BYTES: usize = 20 * 1024 * 1024;
/// The longest filter of a view.
pub const FILTER_BYTES: usize = 2048;

endpoints! { routes:
    /// One report for a producer. The answer follows its commit.
    PostObservationInput = Post "/api/v1/observation-inputs" (Input) -> 202 Receipt,
        observed, keyed, body_bytes(INPUT_BYTES);

    ListObservedCollections = Get "/api/v1/observations/collections" -> 200 ViewPage<Collection>,
        view(FILTERS.split_at(3).0);

    ListObservedResources = Get "/api/v1/observations/resources" -> 200 ViewPage<Resource>,
        view(FILTERS);

    ListObservedDifferences = Get "/api/v1/observations/differences" -> 200 ViewPage<Difference>,
        view(FILTERS);

    ListObservedDecisions = Get "/api/v1/observations/decisions" -> 200 ViewPage<Decision>,
        view(FILTERS);

    /// Several views of one context.
    QueryObservedState = Post "/graphql" (GraphqlRequest) -> 200 GraphqlAnswer, observed, only_reads;

    ApproveDecision { decision: DecisionId }
        = Post "/api/v1/observations/decisions/{decision}/approve" (Shown) -> 200 Decision,
        does(Action::DECISION_APPROVED), observed;

    RejectDecision { decision: DecisionId }
        = Post "/api/v1/observations/decisions/{decision}/reject" (Shown) -> 200 Decision,
        does(Action::DECISION_REJECTED), observed;

    /// Begins a pause, or ends one, which takes an approver.
    PauseObservations = Post "/api/v1/observations/pause" (SetPause) -> 200 Controls,
        does(Action::OBSERVATIONS_PAUSED), observed;

    /// Brings in all modules as one revision. With `check` nothing is kept, and the answer is 200.
    CreateObservationConfiguration
        = Post "/api/v1/observation-configurations" (PutModules) -> 201 Configuration,
        does(Action::MODULES_CHANGED), located, checks, body_bytes(MODULES_BODY_BYTES);

    ListObservationConfigurations
        = Get "/api/v1/observation-configurations" -> 200 Page<Configuration>, paged(&[ORDER]);

    ReadObservationConfiguration { configuration: ModuleSetId }
        = Get "/api/v1/observation-configurations/{configuration}" -> 200 Configuration;

    /// What is due for the runner or reader that asks.
    ListObservationRuns = Get "/api/v1/observation-runs" -> 200 Page<Due>,
        paged(&[Parameter::Choice("take", &["actions", "reads"])]);

    ReadObservationRun { run: OperationId } = Get "/api/v1/observation-runs/{run}" -> 200 Run;

    TakeObservationRun = Post "/api/v1/observation-runs" (TakeRun) -> 201 Run,
        does(Action::RUN_TAKEN), located;

    /// Commands run only after this has answered.
    StartObservationRun { run: OperationId }
        = Post "/api/v1/observation-runs/{run}/starts" (Nothing) -> 201 Run,
        does(Action::RUN_STARTED);

    /// Reports that the commands have ended, or gives back a run that has not started.
    EndObservationRun { run: OperationId }
        = Post "/api/v1/observation-runs/{run}/ends" (EndRun) -> 201 Run,
        does(Action::RUN_ENDED);

    /// Begins a reading that is to show the run's end.
    TakeVerificationRead { run: OperationId }
        = Post "/api/v1/observation-runs/{run}/reads" (Nothing) -> 201 Verification,
        does(Action::READ_TAKEN);
}

/// Collections have the first three.
const FILTERS: &[Parameter] = &[
    Parameter::Exact("producer"),
    Parameter::Exact("collection"),
    Parameter::Exact("status"),
    Parameter::Exact("name"),
    Parameter::Exact("key"),
    Parameter::Exact("action"),
];

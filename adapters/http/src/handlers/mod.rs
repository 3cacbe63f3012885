//! One handler per route: parse, engine, answer. A handler holds no rule.
//!
//! Conversions between wire bodies and core types stand beside the handlers of their
//! resource; `wire` has those that several share.

mod app;
mod approval;
mod cluster;
mod dependency;
mod draft;
mod draft_entry;
mod drift;
mod event;
mod head;
mod identity;
mod ingestion;
mod ingestion_review;
mod machine;
mod machine_act;
mod node_observation;
mod observed;
mod operation;
mod operation_act;
mod plan;
mod preview;
mod publication;
mod recovery;
mod release;
mod said;
mod system;
pub(crate) mod wire;

use std::pin::Pin;

use axum::response::Response;
use bronzeward_api::routes::{self, Endpoint, Route};
use bronzeward_engine::app::AppWorld;
use bronzeward_engine::request::Refused;

use crate::call::{Accepted, Call};

pub(crate) use observed::unavailable;

type Serving<'a> = Pin<Box<dyn Future<Output = Result<Response, Refused>> + Send + 'a>>;

/// Serves the requests to one route.
pub type Serve<W> = for<'a> fn(Accepted<'a, W>) -> Serving<'a>;

macro_rules! served {
    ($($route:ident => $feature:ident::$handler:ident,)+) => {
        /// The routes that have a handler.
        #[cfg(test)]
        pub const SERVED: &[&Route] = &[$(routes::$route::ROUTE),+];

        /// What serves a route; none of one without a handler.
        pub fn serve<W: AppWorld>(route: &Route) -> Option<Serve<W>> {
            $(if route.id == routes::$route::ID {
                return Some(|accepted| Box::pin(async move {
                    let call = Call::<W, routes::$route>::new(accepted)?;
                    Ok($feature::$handler(call).await?.into_response())
                }));
            })+
            None
        }
    };
}

served! {
    ListClusters => cluster::list,
    ReadCluster => cluster::read,
    CreateCluster => cluster::create,
    ReplaceTalosCluster => cluster::replace_talos_cluster,
    ReplaceTalosEndpoints => cluster::replace_talos_endpoints,
    RaiseContract => cluster::raise_contract,
    ListMachines => machine::list,
    ReadMachine => machine::read,
    CreateMachine => machine::create,
    ReplaceTalosEndpoint => machine::replace_endpoint,
    ReplaceMachineName => machine::replace_name,
    ReadTimeline => machine::timeline,
    ListObservations => node_observation::list,
    ListDrafts => draft::list,
    ReadDraft => draft::read,
    CreateDraft => draft::create,
    DiscardDraft => draft::discard,
    RenewPins => draft::renew,
    PreviewDraft => preview::create,
    ReadPreview => preview::read,
    PublishDraft => publication::create,
    ListReleases => release::list,
    ReadRelease => release::read,
    AnnounceWork => drift::announce,
    ContinueRelease => release::go_on,
    ReadReleaseReview => release::review,
    PutDraftFragment => draft_entry::put_fragment,
    RemoveDraftFragment => draft_entry::remove_fragment,
    PutDraftProfile => draft_entry::put_profile,
    RemoveDraftProfile => draft_entry::remove_profile,
    PutDraftAssignment => draft_entry::put_assignment,
    RemoveDraftAssignment => draft_entry::remove_assignment,
    ListFragments => head::fragments,
    ReadFragment => head::read_fragment,
    ListFragmentRevisions => head::fragment_revisions,
    ReadFragmentRevision => head::read_fragment_revision,
    ListProfiles => head::profiles,
    ReadProfile => head::read_profile,
    ListProfileRevisions => head::profile_revisions,
    ReadProfileRevision => head::read_profile_revision,
    ListAssignments => head::assignments,
    ReadAssignment => head::read_assignment,
    ListAssignmentRevisions => head::assignment_revisions,
    ReadAssignmentRevision => head::read_assignment_revision,
    StartIngestion => ingestion::start,
    ListIngestions => ingestion::list,
    ReadIngestion => ingestion::read,
    ReadIngestionReview => ingestion_review::read,
    MarkIngestion => ingestion_review::mark,
    ContinueIngestion => ingestion_review::go_on,
    TakeOverIngestion => ingestion::take_over,
    AbandonIngestion => ingestion::abandon,
    ListOperations => operation::list,
    ReadOperation => operation::read,
    ListOperationEvents => event::events,
    TakeOverOperation => operation_act::take_over,
    AccountAttempt => operation_act::account,
    ListPlans => plan::list,
    ReadPlan => plan::read,
    CreatePlan => plan::create,
    CancelPlan => plan::cancel,
    ApprovePlan => approval::approve,
    RevokeApproval => approval::revoke,
    FreezeMachine => machine_act::freeze,
    UnfreezeMachine => machine_act::unfreeze,
    DecommissionMachine => machine_act::decommission,
    ResolveOperation => operation_act::resolve,
    ReadPrincipals => identity::principals,
    EnterRecovery => recovery::enter,
    ExitRecovery => recovery::leave,
    AccountScopes => recovery::account,
    MarkScope => recovery::mark,
    ReleaseScope => recovery::release,
    ReadApproval => approval::read_approval,
    RevokeIdentity => identity::revoke,
    ListDependencies => dependency::list,
    ReadDependency => dependency::read,
    ListDependencyReleases => dependency::releases,
    ListAlertsOfDependency => dependency::alerts_of,
    ListDependencyAlerts => dependency::all_alerts,
    PostObservationInput => observed::input,
    ListObservedCollections => observed::collections,
    ListObservedResources => observed::resources,
    ListObservedDifferences => observed::differences,
    ListObservedDecisions => observed::decisions,
    QueryObservedState => observed::graphql,
    ApproveDecision => observed::approve,
    RejectDecision => observed::reject,
    PauseObservations => observed::pause,
    CreateObservationConfiguration => observed::put_modules,
    ListObservationConfigurations => observed::configurations,
    ReadObservationConfiguration => observed::configuration,
    ListObservationRuns => observed::due,
    ReadObservationRun => observed::read_run,
    TakeObservationRun => observed::take,
    StartObservationRun => observed::start,
    EndObservationRun => observed::end,
    TakeVerificationRead => observed::take_read,
    ListHosts => app::hosts,
    ReadHost => app::host,
    ReadStakes => app::stakes,
    EnrolHost => app::enrol,
    ReportHostLost => app::report_lost,
    ListApps => app::list,
    ReadApp => app::read,
    ReadAppSettings => app::settings,
    ReadAppTimeline => app::timeline,
    CreateApp => app::create,
    ChangeAppSettings => app::change_settings,
    RescueApp => app::rescue,
    ClearApp => app::clear,
    DeleteApp => app::delete,
    ListMoves => app::moves,
    ReadMove => app::read_move,
    RequestMove => app::request_move,
    ApproveMove => app::approve,
    AbortMove => app::abort,
    ListActs => system::acts,
    ReadIdentity => system::identity,
    ReadServer => system::server,
    ReadRecovery => recovery::read,
    ReadOpenApi => system::open_api,
}

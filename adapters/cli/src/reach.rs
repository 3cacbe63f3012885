//! Which routes each command is there for, and so which roles it needs.

use bronzeward_client::api::routes::{self, Access, Endpoint, Route};
use clap::Command;

macro_rules! reach {
    ($($command:literal: $($route:ident),*;)+) => {
        pub const REACH: &[(&str, &[&Route])] = &[$(($command, &[$(routes::$route::ROUTE),*])),+];
    };
}

reach! {
    "status": ReadServer, ReadRecovery, ListMachines, ListPlans;
    "why": ReadMachine, ListPlans, ReadOperation;
    "edit": PutDraftFragment;
    "review": ListPlans;
    "approve": ApprovePlan;
    "wait": ListOperations, ListOperationEvents;
    "log": ListActs, ReadPrincipals;
    "cluster list": ListClusters;
    "cluster show": ReadCluster;
    "cluster add": CreateCluster, CreateMachine;
    "cluster access": ReadCluster;
    "cluster set": ReplaceTalosCluster, ReplaceTalosEndpoints, RaiseContract;
    "cluster announce": AnnounceWork;
    "machine list": ListMachines;
    "machine show": ReadMachine;
    "machine add": CreateMachine;
    "machine move": ReplaceTalosEndpoint;
    "machine rename": ReplaceMachineName;
    "machine timeline": ReadTimeline;
    "machine readings": ListObservations;
    "machine freeze": FreezeMachine;
    "machine unfreeze": UnfreezeMachine;
    "machine decommission": DecommissionMachine;
    "import start": StartIngestion;
    "import list": ListIngestions;
    "import show": ReadIngestion;
    "import review": ReadIngestionReview;
    "import secret": MarkIngestion;
    "import continue": ContinueIngestion;
    "import take-over": TakeOverIngestion;
    "import abandon": AbandonIngestion;
    "fragment list": ListFragments;
    "fragment show": ReadFragment, ReadFragmentRevision;
    "fragment history": ListFragmentRevisions;
    "profile list": ListProfiles;
    "profile show": ReadProfile, ReadProfileRevision;
    "profile history": ListProfileRevisions;
    "assignment list": ListAssignments;
    "assignment show": ReadAssignment, ReadAssignmentRevision;
    "assignment history": ListAssignmentRevisions;
    "assignment add": PutDraftAssignment;
    "assignment remove": PutDraftAssignment;
    "draft list": ListDrafts;
    "draft show": ReadDraft;
    "draft new": CreateDraft;
    "draft use": ReadDraft;
    "draft put fragment": PutDraftFragment;
    "draft put profile": PutDraftProfile;
    "draft put assignment": PutDraftAssignment;
    "draft rm": RemoveDraftFragment, RemoveDraftProfile, RemoveDraftAssignment;
    "draft renew": RenewPins;
    "draft discard": DiscardDraft;
    "draft publish": PublishDraft, CreatePlan;
    "release list": ListReleases;
    "release show": ReadRelease;
    "release config": ReadReleaseReview;
    "release continue": ContinueRelease;
    "plan create": CreatePlan;
    "plan list": ListPlans;
    "plan show": ReadPlan;
    "plan cancel": CancelPlan;
    "approval show": ReadApproval;
    "approval revoke": RevokeApproval;
    "operation list": ListOperations;
    "operation show": ReadOperation, ListOperationEvents;
    "operation wait": ReadOperation;
    "operation take-over": TakeOverOperation;
    "operation settle": AccountAttempt;
    "operation close": ResolveOperation;
    "drift accept": StartIngestion;
    "drift put-back": CreatePlan;
    "modules put": CreateObservationConfiguration;
    "modules check": CreateObservationConfiguration;
    "modules list": ListObservationConfigurations;
    "modules show": ReadObservationConfiguration;
    "input post": PostObservationInput;
    "collection list": ListObservedCollections;
    "resource list": ListObservedResources;
    "difference list": ListObservedDifferences;
    "decision list": ListObservedDecisions;
    "decision show": ListObservedDecisions;
    "decision approve": ApproveDecision;
    "decision reject": RejectDecision;
    "decision pause": PauseObservations;
    "decision resume": PauseObservations;
    "decision verify": TakeVerificationRead;
    "app list": ListApps;
    "app show": ReadApp, ReadAppSettings, ListMoves;
    "app create": CreateApp;
    "app settings": ChangeAppSettings;
    "app move": RequestMove, ReadMove;
    "app cutover": ApproveMove;
    "app abort": AbortMove;
    "app clear": ClearApp;
    "app rescue": RescueApp;
    "app timeline": ReadAppTimeline;
    "app delete": DeleteApp;
    "host list": ListHosts;
    "host show": ReadHost;
    "host add": EnrolHost;
    "host lost": ReadStakes, ReportHostLost;
    "recovery status": ReadRecovery;
    "recovery enter": EnterRecovery;
    "recovery settle": AccountScopes;
    "recovery check": MarkScope;
    "recovery release": ReleaseScope;
    "recovery exit": ExitRecovery;
    "dependency list": ListDependencies;
    "dependency show": ReadDependency, ListDependencyReleases;
    "dependency alerts": ListDependencyAlerts, ListAlertsOfDependency;
    "identity revoke": RevokeIdentity;
    "login": ReadIdentity;
    "logout": ;
    "whoami": ReadIdentity;
    "context list": ;
    "context use": ;
    "context set": ;
    "context remove": ;
    "context accept-restore": ReadRecovery;
    "server": ReadServer, ReadOpenApi, Liveness, Readiness;
    // Programs ask these: `bronzeward runner`, and whatever speaks GraphQL.
    "api": QueryObservedState, ListObservationRuns, ReadObservationRun, TakeObservationRun,
        StartObservationRun, EndObservationRun;
    "diff": CreateDraft, PreviewDraft, ReadPreview;
    "apply": PutDraftFragment, PublishDraft;
    "export": ReadFragmentRevision;
    "convert talhelper": ;
    "convert topf": ;
    "completion": ;
    "man": ;
}

// A route without a command does not compile, and the error names it.
const _: () = {
    let mut features = routes::TABLE;
    while let [feature, others @ ..] = features {
        let mut left = *feature;
        while let [route, rest @ ..] = left {
            assert!(is_reached(route), "{}", route.id);
            left = rest;
        }
        features = others;
    }
};

const fn is_reached(route: &Route) -> bool {
    let mut commands = REACH;
    while let [(_, reached), others @ ..] = commands {
        let mut left = *reached;
        while let [one, rest @ ..] = left {
            // `==` is not constant.
            if one.id.eq_ignore_ascii_case(route.id) {
                return true;
            }
            left = rest;
        }
        commands = others;
    }
    false
}

/// Ends the help of each command below `path` with its roles.
pub fn with_roles(command: Command, path: &str) -> Command {
    match REACH.iter().find(|(name, _)| *name == path) {
        Some(_) if names_roles(&command) => command,
        Some((_, routes)) => {
            let before = command
                .get_after_help()
                .map(|text| format!("{text}\n\n"))
                .unwrap_or_default();
            command.after_help(format!("{before}Roles: {}.", roles(routes)))
        }
        None => command.mut_subcommands(|below| {
            let path = format!("{path} {}", below.get_name());
            with_roles(below, path.trim_start())
        }),
    }
}

/// Some commands need more or less than their routes say.
fn names_roles(command: &Command) -> bool {
    let help = command.get_after_help();
    help.is_some_and(|help| help.to_string().starts_with("Roles: "))
}

fn roles(routes: &[&Route]) -> String {
    let mut needed = Vec::new();
    for route in routes {
        if let Access::Roles(roles) = route.access {
            let either = roles
                .iter()
                .map(|role| role.as_str())
                .collect::<Vec<_>>()
                .join(" or ");
            if !needed.contains(&either) {
                needed.push(either);
            }
        }
    }
    let person = if routes.iter().any(|route| route.human_only) {
        " (a person, not automation)"
    } else {
        ""
    };
    match needed.is_empty() {
        true if routes.iter().any(|route| route.access == Access::AnyRole) => "any".to_owned(),
        true => "none".to_owned(),
        false => format!("{}{person}", needed.join("; for later steps ")),
    }
}

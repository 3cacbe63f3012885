//! The route table against a copy of it that was written by hand.

use std::collections::BTreeSet;

use crate::routes::{self, Access, Manners, Start};
use bronzeward_words::Role;

/// Method, path, roles (`any`, `credential`, `-` or their initials in order), then
/// flags: `h` human only, `m` If-Match, `k` keyed fingerprint, `n` not yet served, `o` the
/// manners of observed state.
const CONTRACT: &str = "
GET /livez - .
GET /readyz - .
GET /api/v1/openapi.json credential .
GET /api/v1/clusters any .
GET /api/v1/clusters/{} any .
GET /api/v1/machines any .
GET /api/v1/machines/{} any .
GET /api/v1/machines/{}/observations any .
GET /api/v1/machines/{}/timeline any .
GET /api/v1/fragments any .
GET /api/v1/fragments/{} any .
GET /api/v1/fragments/{}/revisions any .
GET /api/v1/fragment-revisions/{} any .
GET /api/v1/profiles any .
GET /api/v1/profiles/{} any .
GET /api/v1/profiles/{}/revisions any .
GET /api/v1/profile-revisions/{} any .
GET /api/v1/assignments any .
GET /api/v1/assignments/{} any .
GET /api/v1/assignments/{}/revisions any .
GET /api/v1/assignment-revisions/{} any .
GET /api/v1/drafts any .
GET /api/v1/drafts/{} any .
GET /api/v1/previews/{} any .
GET /api/v1/ingestions any .
GET /api/v1/ingestions/{} any .
GET /api/v1/releases any .
GET /api/v1/releases/{} any .
GET /api/v1/releases/{}/machines/{}/review any .
GET /api/v1/plans any .
GET /api/v1/plans/{} any .
GET /api/v1/approvals/{} any .
GET /api/v1/operations any .
GET /api/v1/operations/{} any .
GET /api/v1/operations/{}/events any .
GET /api/v1/acts any .
GET /api/v1/recovery any .
GET /api/v1/dependencies any .
GET /api/v1/dependencies/{} any .
GET /api/v1/dependencies/{}/releases any .
GET /api/v1/dependencies/{}/alerts any .
GET /api/v1/dependency-alerts any .
GET /api/v1/identity credential .
GET /api/v1/principals any .
GET /api/v1/server any .
GET /api/v1/ingestions/{}/review a h
POST /api/v1/ingestions a hmk
POST /api/v1/ingestions/{}/marks a hk
POST /api/v1/ingestions/{}/continuations a h
POST /api/v1/ingestions/{}/takeovers a h
POST /api/v1/ingestions/{}/abandonments a h
POST /api/v1/clusters a h
POST /api/v1/clusters/{}/talos-clusters a h
POST /api/v1/clusters/{}/talos-endpoints a h
POST /api/v1/clusters/{}/contracts a h
POST /api/v1/machines a h
POST /api/v1/machines/{}/talos-endpoints a h
POST /api/v1/machines/{}/names a h
POST /api/v1/drafts a .
PUT /api/v1/drafts/{}/fragments/{} a mk
DELETE /api/v1/drafts/{}/fragments/{} a m
PUT /api/v1/drafts/{}/profiles/{} a m
DELETE /api/v1/drafts/{}/profiles/{} a m
PUT /api/v1/drafts/{}/assignments/{} a m
DELETE /api/v1/drafts/{}/assignments/{} a m
POST /api/v1/drafts/{}/discard a m
POST /api/v1/drafts/{}/renewals a m
POST /api/v1/drafts/{}/previews a,p m
POST /api/v1/drafts/{}/publications p m
POST /api/v1/releases/{}/continuations A h
POST /api/v1/plans p .
POST /api/v1/clusters/{}/work-announcements p,A .
POST /api/v1/plans/{}/cancellations p,A,r .
POST /api/v1/plans/{}/approvals A h
POST /api/v1/approvals/{}/revocations A,r .
POST /api/v1/machines/{}/freezes a,p,A,r .
POST /api/v1/machines/{}/unfreezes A .
POST /api/v1/machines/{}/decommissions r h
POST /api/v1/recovery/entries r h
POST /api/v1/recovery/exits r h
POST /api/v1/recovery/scopes/{}/marks r h
POST /api/v1/recovery/scopes/{}/releases r h
POST /api/v1/recovery/accountings r h
POST /api/v1/operations/{}/attempts/{}/accountings r h
POST /api/v1/operations/{}/takeovers r h
POST /api/v1/operations/{}/resolutions r h
POST /api/v1/identity-revocations r h
POST /api/v1/observation-inputs any ko
GET /api/v1/observations/collections any o
GET /api/v1/observations/resources any o
GET /api/v1/observations/differences any o
GET /api/v1/observations/decisions any o
POST /graphql any o
POST /api/v1/observations/decisions/{}/approve A ho
POST /api/v1/observations/decisions/{}/reject A ho
POST /api/v1/observations/pause A,a,p,r o
POST /api/v1/observation-configurations p .
GET /api/v1/observation-configurations any .
GET /api/v1/observation-configurations/{} any .
GET /api/v1/observation-runs any .
GET /api/v1/observation-runs/{} any .
POST /api/v1/observation-runs v,a,p .
POST /api/v1/observation-runs/{}/starts v,a,p .
POST /api/v1/observation-runs/{}/ends v,a,p .
POST /api/v1/observation-runs/{}/reads r,v,a,p .
GET /api/v1/hosts any .
GET /api/v1/hosts/{} any .
GET /api/v1/hosts/{}/stakes any .
POST /api/v1/hosts a h
POST /api/v1/hosts/{}/losses r h
GET /api/v1/apps any .
GET /api/v1/apps/{} any .
GET /api/v1/apps/{}/settings/{} any .
GET /api/v1/apps/{}/timeline any .
POST /api/v1/apps a .
POST /api/v1/apps/{}/settings a .
POST /api/v1/apps/{}/rescues r h
POST /api/v1/apps/{}/clearances p,A .
POST /api/v1/apps/{}/deletions A h
GET /api/v1/moves any .
GET /api/v1/moves/{} any .
POST /api/v1/apps/{}/moves p .
POST /api/v1/moves/{}/approvals A h
POST /api/v1/moves/{}/aborts p,A,r .
";

fn initials(access: Access) -> String {
    match access {
        Access::Anonymous => "-".to_owned(),
        Access::Credential => "credential".to_owned(),
        Access::AnyRole => "any".to_owned(),
        Access::Roles(roles) => roles
            .iter()
            .map(|role| match role {
                Role::Viewer => "v",
                Role::Author => "a",
                Role::Publisher => "p",
                Role::Approver => "A",
                Role::RecoveryAdmin => "r",
            })
            .collect::<Vec<_>>()
            .join(","),
    }
}

fn line(route: &routes::Route) -> String {
    let path: Vec<&str> = route
        .path
        .split('/')
        .map(|part| if part.starts_with('{') { "{}" } else { part })
        .collect();
    let flags: String = [
        (route.human_only, 'h'),
        (route.if_match, 'm'),
        (route.keyed_fingerprint, 'k'),
        (!route.implemented, 'n'),
        (route.manners == Manners::Observed, 'o'),
    ]
    .into_iter()
    .filter_map(|(set, flag)| set.then_some(flag))
    .collect();
    let flags = if flags.is_empty() { "." } else { &flags };
    format!(
        "{} {} {} {flags}",
        route.method.as_str(),
        path.join("/"),
        initials(route.access)
    )
}

// covers-part: PA-API-1 (each route is listed with its roles and preconditions)
#[test]
fn the_table_is_the_contracts_list_and_nothing_more() {
    let table: BTreeSet<String> = routes::all().map(line).collect();
    let contract: BTreeSet<String> = CONTRACT.trim().lines().map(str::to_owned).collect();
    let missing: Vec<_> = contract.difference(&table).collect();
    let extra: Vec<_> = table.difference(&contract).collect();
    assert!(
        missing.is_empty() && extra.is_empty(),
        "missing {missing:?}, extra {extra:?}"
    );
    assert_eq!(table.len(), routes::all().count());
}

#[test]
fn every_route_has_an_operation_id_of_its_own() {
    let ids: BTreeSet<_> = routes::all().map(routes::Route::operation_id).collect();
    assert_eq!(ids.len(), routes::all().count());
    assert!(ids.contains("putDraftFragment"));
}

#[test]
fn every_write_but_a_removal_takes_a_body_and_no_read_does() {
    for route in routes::all() {
        let removal = route.method == routes::Verb::Delete;
        assert_eq!(
            route.request.is_some(),
            (route.mutates() && !removal) || route.only_reads,
            "{:?}",
            route.id
        );
        assert!(!route.if_match || route.mutates(), "{:?}", route.id);
        assert!(!route.keyed_fingerprint || route.request.is_some());
    }
}

#[test]
fn a_recovery_start_serves_probes_and_entry_before_the_entry_and_refuses_plans_after() {
    let of = |start: Start| -> Vec<&str> {
        routes::all()
            .filter(|route| route.start == start)
            .map(|route| route.id)
            .collect()
    };
    assert_eq!(of(Start::Any), ["Liveness", "Readiness"]);
    assert_eq!(of(Start::RecoveryStart), ["EnterRecovery"]);
    assert_eq!(
        of(Start::Normal),
        [
            "UnfreezeMachine",
            "PreviewDraft",
            "ContinueRelease",
            "CreatePlan",
            "ApprovePlan",
            "RequestMove",
            "ApproveMove"
        ]
    );
}

#[test]
fn automation_never_meets_a_route_of_the_roles_it_cannot_hold_alone() {
    for route in routes::all() {
        let only = route.access.roles();
        let human_role = |role: &Role| matches!(role, Role::Approver | Role::RecoveryAdmin);
        // These two take authority back or give it again; the roles alone keep automation out.
        let by_role = matches!(route.id, "UnfreezeMachine" | "RevokeApproval");
        if !only.is_empty() && only.iter().all(human_role) && !by_role {
            assert!(route.human_only, "{:?}", route.id);
        }
    }
}

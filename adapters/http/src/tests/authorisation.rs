//! Every route against every role and kind of principal.

use bronzeward_api::routes::{self, Access, Endpoint, Route};
use bronzeward_core::principal::Roles;
use bronzeward_core::problem::{Member, ProblemCode};
use bronzeward_core::recovery::StartMode;
use bronzeward_words::id::EpochId;
use bronzeward_words::rules::{Enforced, Rule, Rules};
use bronzeward_words::{CallerKind, Role};

use crate::authorise::{authorise, implemented, serves};

#[derive(Clone, Copy)]
struct Without(&'static [Rule]);

impl Rules for Without {
    fn holds(&self, rule: Rule, condition: bool) -> bool {
        condition || self.0.contains(&rule)
    }
}

const KINDS: [CallerKind; 2] = [CallerKind::Human, CallerKind::Service];

// covers-part: PA-AUTH-4 (the check that every request passes, over the whole route table)
#[test]
fn each_route_refuses_each_role_it_does_not_list_and_automation_where_a_human_must_act() {
    for route in routes::all() {
        let listed: Vec<Role> = route.access.roles().to_vec();
        for kind in KINDS {
            for held in Role::ALL {
                let outcome = authorise(&Enforced, route, kind, &Roles::from([held]));
                let open = matches!(route.access, Access::Anonymous | Access::Credential);
                let human = !route.human_only || kind == CallerKind::Human;
                if open {
                    assert_eq!(outcome, Ok(None));
                } else if listed.contains(&held) && human {
                    assert_eq!(outcome, Ok(Some(held)), "{:?}", route.id);
                } else {
                    let problem = outcome.unwrap_err();
                    assert_eq!(problem.code, ProblemCode::Forbidden);
                    let names = Member::List(listed.iter().map(Member::text).collect());
                    assert_eq!(problem.members["roles"], names, "{:?}", route.id);
                    let rule: &'static [Rule] = if human {
                        &[Rule::RoleQualifies]
                    } else {
                        &[Rule::HumanOnly, Rule::RoleQualifies]
                    };
                    let let_through = authorise(&Without(rule), route, kind, &Roles::from([held]));
                    assert_eq!(let_through, Ok(Some(held)), "{:?}", route.id);
                }
            }
            let none = authorise(&Enforced, route, kind, &Roles::new());
            let open = matches!(route.access, Access::Anonymous | Access::Credential);
            assert_eq!(none.is_ok(), open, "{:?}", route.id);
        }
    }
}

#[test]
fn an_act_is_recorded_under_the_first_listed_role_that_is_held() {
    let cancel = routes::CancelPlan::ROUTE;
    let held = Roles::from([Role::RecoveryAdmin, Role::Approver, Role::Viewer]);
    let role = authorise(&Enforced, cancel, CallerKind::Human, &held);
    assert_eq!(role, Ok(Some(Role::Approver)));
}

#[test]
fn a_recovery_start_serves_what_its_stage_allows() {
    let started_in = EpochId::from_bits(1);
    let before = StartMode::Recovery {
        started_in,
        entered: None,
    };
    let after = StartMode::Recovery {
        started_in,
        entered: Some(EpochId::from_bits(2)),
    };
    let code = |route: &Route, start: StartMode| {
        serves(&Enforced, route, start)
            .err()
            .map(|problem| problem.code)
    };
    let active = Some(ProblemCode::RecoveryModeActive);
    for each in routes::all() {
        let id = each.id;
        let entry = id == routes::EnterRecovery::ID;
        let plans = matches!(
            id,
            routes::CreatePlan::ID
                | routes::ApprovePlan::ID
                | routes::UnfreezeMachine::ID
                | routes::ContinueRelease::ID
                | routes::PreviewDraft::ID
                | routes::RequestMove::ID
                | routes::ApproveMove::ID
        );
        let normal = entry.then_some(ProblemCode::Conflict);
        assert_eq!(code(each, StartMode::Normal), normal, "{id:?}");
        let probe = matches!(id, routes::Liveness::ID | routes::Readiness::ID);
        assert_eq!(
            code(each, before),
            if entry || probe { None } else { active },
            "{id:?}"
        );
        assert_eq!(
            code(each, after),
            if plans { active } else { None },
            "{id:?}"
        );
    }
    // A refusal by the flag concerns no scope and names none.
    let problem = serves(&Enforced, routes::ReadServer::ROUTE, before).unwrap_err();
    assert!(problem.members.is_empty());
    let control = serves(
        &Without(&[Rule::RecoveryStartGate]),
        routes::ReadServer::ROUTE,
        before,
    );
    assert_eq!(control, Ok(()));
}

#[test]
fn a_route_without_a_handler_answers_501() {
    assert_eq!(implemented(routes::ListPlans::ROUTE), Ok(()));
    let later = Route {
        implemented: false,
        ..*routes::ListPlans::ROUTE
    };
    let problem = implemented(&later).unwrap_err();
    assert_eq!(problem.code, ProblemCode::NotImplemented);
}

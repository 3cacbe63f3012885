//! The acts that take authority back, let something go on or give an operation up, one function
//! each, over the engine's own.

use bronzeward_words::Action;
use bronzeward_words::id::{ApprovalId, MachineId, OperationId, PlanId, ReleaseId};

use super::acts::{normally, route};
use super::hand::{Ended, Hand, requests, said};

/// What every such act gives as its reason.
const REASON: &str = "asked for";

impl Hand {
    pub async fn revoke_approval(&self, approval: ApprovalId) -> Ended {
        self.ask(
            route("revoke approval", Action::APPROVAL_REVOKED),
            &format!("{approval}"),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    asked
                        .revoke_approval(&admitted, approval, REASON, |row| said(row.approval))
                        .await
                })
            },
        )
        .await
    }

    pub async fn cancel(&self, plan: PlanId) -> Ended {
        let held = self.person.roles();
        self.ask(
            route("cancel plan", Action::PLAN_CANCELLED),
            &format!("{plan}"),
            move |server, admitted| {
                let held = held.clone();
                Box::pin(async move {
                    let asked = requests(&server);
                    asked
                        .cancel_plan(&admitted, plan, &held, REASON, |row| said(row.plan))
                        .await
                })
            },
        )
        .await
    }

    pub async fn freeze(&self, machine: MachineId) -> Ended {
        self.ask(
            route("freeze", Action::MACHINE_FROZEN),
            &format!("{machine}"),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    asked
                        .freeze_machine(&admitted, machine, Some(REASON), |row| {
                            said(row.fact.machine)
                        })
                        .await
                })
            },
        )
        .await
    }

    pub async fn unfreeze(&self, machine: MachineId) -> Ended {
        self.ask(
            normally(route("unfreeze", Action::MACHINE_UNFROZEN)),
            &format!("{machine}"),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    let opened = asked
                        .unfreeze_machine(&admitted, machine, REASON, |row| said(row.fact.machine));
                    opened.await
                })
            },
        )
        .await
    }

    pub async fn continue_release(&self, release: ReleaseId, failure: OperationId) -> Ended {
        self.ask(
            normally(route("continue release", Action::RELEASE_CONTINUED)),
            &format!("{release} {failure}"),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    let continued =
                        asked.continue_release(&admitted, release, failure, REASON, |row| {
                            said(row.failure)
                        });
                    continued.await
                })
            },
        )
        .await
    }

    pub async fn resolve(&self, operation: OperationId) -> Ended {
        self.ask(
            route("resolve operation", Action::OPERATION_RESOLVED),
            &format!("{operation}"),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    let resolved = asked.resolve_operation(&admitted, operation, REASON, |row| {
                        said(row.operation.id)
                    });
                    resolved.await
                })
            },
        )
        .await
    }
}

//! The acts people and automation ask for, one function each, over the engine's own.
//!
//! Each says what it names and nothing of what must come of it.

mod draft;

use std::collections::BTreeMap;
use std::sync::Arc;

use bronzeward_core::fence::Generation;
use bronzeward_core::plan::Requested;
use bronzeward_core::revision::Etag;
use bronzeward_engine::ingestion::start::IngestionStart;
use bronzeward_engine::ingestion::{Input, Said, Start};
use bronzeward_engine::machine::{ClusterInput, MachineInput};
use bronzeward_engine::operation::accounting::AccountingInput;
use bronzeward_engine::plan::approval::Named;
use bronzeward_engine::plan::{PlanInput, Planner};
use bronzeward_machineconfig::text::path::Path;
use bronzeward_words::Action;
use bronzeward_words::id::{
    AttemptId, DraftId, IngestionId, MachineId, ObservationId, OperationId, PlanId, PrincipalId,
    ReleaseId,
};
use bronzeward_words::{IngestionKind, Staging};
use bronzeward_words::{IngestionSource, PlanKind};

use super::hand::{Ended, Hand, Route, Served, accepted, requests, said};
use crate::server::{LEASE, PLANS, SETTLE_FLOOR, Server};

pub(super) const fn route(name: &'static str, action: Action) -> Route {
    Route {
        name,
        action,
        served: Served::AfterEntry,
        if_match: None,
    }
}

/// One that no process under the recovery-start flag serves.
pub(super) const fn normally(route: Route) -> Route {
    Route {
        served: Served::Normally,
        ..route
    }
}

/// The same of a draft's revision.
const fn on(etag: Etag, route: Route) -> Route {
    Route {
        if_match: Some(etag),
        ..route
    }
}

/// An import of what a machine's node shows.
pub fn from_node(machine: MachineId, draft: DraftId, etag: Etag, mode: Staging) -> IngestionStart {
    IngestionStart {
        kind: IngestionKind::Import,
        machine,
        draft,
        source: IngestionSource::Machine,
        mode,
        review: false,
        if_match: Some(etag),
    }
}

/// The identifier that an answer names.
pub fn made<K: bronzeward_words::id::Kind>(ended: &Ended) -> Option<bronzeward_words::id::Id<K>> {
    match ended {
        Ended::Answered(answer) => bronzeward_words::id::Id::parse(&answer.rendered.body).ok(),
        Ended::Refused(_) | Ended::Unheard => None,
    }
}

impl Hand {
    pub async fn create_cluster(&self, input: ClusterInput) -> Ended {
        let text = input.name.clone();
        self.ask(
            route("create cluster", Action::CLUSTER_CREATED),
            &text,
            move |server, admitted| {
                let input = input.clone();
                Box::pin(async move {
                    let asked = requests(&server);
                    asked
                        .create_cluster(&admitted, &input, |row| said(row.id))
                        .await
                })
            },
        )
        .await
    }

    pub async fn create_machine(&self, input: MachineInput) -> Ended {
        let text = format!("{}", input.endpoint);
        self.ask(
            route("create machine", Action::MACHINE_CREATED),
            &text,
            move |server, admitted| {
                let input = input.clone();
                Box::pin(async move {
                    let asked = requests(&server);
                    asked
                        .create_machine(&admitted, &input, |row, _| said(row.id))
                        .await
                })
            },
        )
        .await
    }

    pub async fn import(&self, start: IngestionStart, marks: Vec<Path>) -> Ended {
        let route = Route {
            if_match: start.if_match,
            ..route("import", Action::INGESTION_STARTED)
        };
        self.ask(route, &format!("{start:?}"), move |server, admitted| {
            let marks = marks.clone();
            Box::pin(async move {
                let timers = server.ingester.settings.timers;
                let asked = requests(&server);
                let started = asked
                    .start_ingestion(&admitted, &start, timers, |operation, _| {
                        accepted(operation)
                    })
                    .await;
                let (answer, issued) = started?;
                if let Some(issued) = issued {
                    let said = Said {
                        marks,
                        ..Said::default()
                    };
                    server.ingester.begin(Start {
                        issued,
                        input: Input::Machine,
                        said,
                    });
                }
                Ok(answer)
            })
        })
        .await
    }

    pub async fn take_over_ingestion(&self, ingestion: IngestionId) -> Ended {
        self.ask(
            route("take over ingestion", Action::INGESTION_TAKEN_OVER),
            &format!("{ingestion}"),
            move |server, admitted| {
                Box::pin(async move {
                    let timers = server.ingester.settings.timers;
                    let asked = requests(&server);
                    let taken =
                        asked.take_over_ingestion(&admitted, ingestion, timers, |operation, _| {
                            accepted(operation)
                        });
                    let answer = taken.await?;
                    if !answer.replayed {
                        server.ingester.begin_resumed(ingestion);
                    }
                    Ok(answer)
                })
            },
        )
        .await
    }

    pub async fn abandon_ingestion(&self, ingestion: IngestionId) -> Ended {
        self.ask(
            route("abandon ingestion", Action::INGESTION_ABANDONED),
            &format!("{ingestion}"),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    asked
                        .abandon_ingestion(&admitted, ingestion, |read| said(read.row.id))
                        .await
                })
            },
        )
        .await
    }

    pub async fn publish(&self, draft: DraftId, etag: Etag) -> Ended {
        self.ask(
            on(etag, route("publish", Action::PUBLICATION_REQUESTED)),
            &format!("{draft} {etag}"),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    let published =
                        asked.publish_draft(&admitted, draft, Some(etag), |row| accepted(row.id));
                    published.await
                })
            },
        )
        .await
    }

    pub async fn plan(&self, release: ReleaseId, machine: MachineId, kind: PlanKind) -> Ended {
        let bits = self.sim.state().rng.u64(..);
        let input = PlanInput {
            release,
            machine,
            kind,
            requested: Requested::default(),
        };
        self.plan_with(input, &format!("{release} {machine} {bits}"))
            .await
    }

    /// A plan with lengths of its own; `text` is what makes the request itself.
    pub async fn plan_with(&self, input: PlanInput, text: &str) -> Ended {
        self.ask(
            normally(route("plan", Action::PLAN_CREATED)),
            text,
            move |server, admitted| {
                let input = input.clone();
                Box::pin(async move {
                    let planner = Planner {
                        requests: requests(&server),
                        renderer: Some(&*server.renderer),
                        eyes: server.recoverer.eyes.as_ref(),
                        limits: PLANS,
                    };
                    planner
                        .create_plan(&admitted, &input, |row| said(row.plan.binding().id))
                        .await
                })
            },
        )
        .await
    }

    pub async fn approve(&self, plan: PlanId) -> Ended {
        self.ask(
            normally(route("approve", Action::PLAN_APPROVED)),
            &format!("{plan}"),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    let approved =
                        asked.approve_plan(&admitted, plan, |approval, _| said(approval.id));
                    approved.await
                })
            },
        )
        .await
    }

    pub async fn revoke_identity(&self, identity: PrincipalId) -> Ended {
        self.ask(
            route("revoke identity", Action::IDENTITY_REVOKED),
            &format!("{identity}"),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    let named = Named::Identity(identity);
                    asked
                        .revoke_identity(
                            &admitted,
                            &named,
                            "left",
                            |_| false,
                            |revoked| said(revoked.revocation.identity),
                        )
                        .await
                })
            },
        )
        .await
    }

    pub async fn take_over_operation(&self, operation: OperationId, seen: Generation) -> Ended {
        self.ask(
            route("take over operation", Action::OPERATION_TAKEN_OVER),
            &format!("{operation} {}", seen.0),
            move |server, admitted| {
                Box::pin(async move {
                    let asked = requests(&server);
                    let taken = asked.take_over_operation(
                        &admitted,
                        operation,
                        seen,
                        "asked for",
                        Some(LEASE),
                        |taken| said(taken.operation.id),
                    );
                    taken.await
                })
            },
        )
        .await
    }

    pub async fn account(
        &self,
        operation: OperationId,
        attempt: AttemptId,
        start: ObservationId,
        end: ObservationId,
    ) -> Ended {
        // A changed resource has to be explained; somebody forgets to.
        let facts = match self.sim.state().rng.u32(0..3) {
            0 => BTreeMap::new(),
            _ => BTreeMap::from([("explanation".to_owned(), "looked".to_owned())]),
        };
        self.account_with(AccountingInput {
            operation,
            attempt,
            start,
            end,
            facts,
        })
        .await
    }

    pub async fn account_with(&self, input: AccountingInput) -> Ended {
        let AccountingInput {
            attempt,
            start,
            end,
            ..
        } = input;
        self.ask(
            route("account", Action::ATTEMPT_ACCOUNTED),
            &format!("{attempt} {start} {end}"),
            move |server: Arc<Server>, admitted| {
                let input = input.clone();
                Box::pin(async move {
                    let asked = requests(&server);
                    let accounted = asked.account_attempt(&admitted, &input, SETTLE_FLOOR, |row| {
                        said(row.operation.id)
                    });
                    accounted.await
                })
            },
        )
        .await
    }
}

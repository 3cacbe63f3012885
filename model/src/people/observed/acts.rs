//! The requests of observed state, one function each, over the engine's own.

use std::sync::Arc;

use bronzeward_core::problem::{Problem, ProblemCode};
use bronzeward_core::time::DbTime;
use bronzeward_engine::observed::{DueWork, Filter, Items, PauseAsked, Query, Submission};
use bronzeward_engine::ports::store::{Snapshot, Store};
use bronzeward_engine::request::Refused;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_observed::decision::{Decision, Shown};
use bronzeward_words::Action;
use bronzeward_words::id::{DecisionId, OperationId, VerificationId};
use bronzeward_words::observed::{Disposition, Take, View};

use super::folder::Edition;
use crate::change::{Findings, Outside};
use crate::people::acts::{made, route};
use crate::people::hand::{Ended, Hand, said};
use crate::ports::cloud::Report;

/// For the routes that are no acts and take any role; everybody here who asks them has one of its.
const ANY_ROLE: Action = Action::READ_TAKEN;

fn unanswered<E>(_: E) -> Refused {
    Problem::new(ProblemCode::DependencyUnavailable).into()
}

impl Hand {
    pub async fn put_modules(&self, edition: Edition) -> Ended {
        let by = route("put modules", Action::MODULES_CHANGED);
        self.ask(by, &format!("{edition:?}"), move |server, admitted| {
            Box::pin(async move {
                let files = edition.files();
                let put = server
                    .observed
                    .put_modules(&admitted, &files, |row| said(row.id));
                put.await
            })
        })
        .await
    }

    /// Sends a report once; whether it is known to have been answered for good.
    pub async fn post(&self, report: &Arc<Report>, verification: Option<VerificationId>) -> bool {
        let read = (report.submission.clone(), report.read_at);
        (self.sim.state().outside.cloud.reports).insert(read, Arc::clone(report));
        let submission = Submission {
            producer: report.producer.to_owned(),
            submission_id: report.submission.clone(),
            read_at: report.read_at,
            collections: [(report.collection.to_owned(), report.coverage)].into(),
            body: Plaintext::new(report.body()),
            canonical: Plaintext::new(report.body()),
            verification,
        };
        let by = route("post input", ANY_ROLE);
        let posted = self.unkeyed(by, move |server, caller| async move {
            Ok(server.observed.admit(&caller, &submission).await?.0)
        });
        let receipt = match posted.await {
            Ok(receipt) => receipt,
            Err(code) => return code.is_some_and(|code| code != ProblemCode::TooManyRequests),
        };
        let mut state = self.sim.state();
        if receipt.disposition == Disposition::Replayed {
            state.outside.seen.show("an input replayed");
        }
        let event = Outside::Acknowledged(Arc::clone(report), receipt.sequence);
        state.journal.outside(event);
        true
    }

    /// Approves a decision as it was seen, or rejects it.
    pub async fn judge(&self, seen: Decision, approves: bool) {
        let shown = Shown {
            configuration: seen.terms.configuration,
            material: seen.material,
            revision: seen.revision,
        };
        let id = seen.id;
        let by = match approves {
            true => {
                self.sim
                    .state()
                    .outside
                    .cloud
                    .consents
                    .push((id, seen.terms));
                route("approve decision", Action::DECISION_APPROVED)
            }
            false => route("reject decision", Action::DECISION_REJECTED),
        };
        let judged = self.unkeyed(by, move |server, caller| async move {
            let transactions = server.observed.transactions().await;
            transactions.judge(&caller, id, &shown, approves).await
        });
        let _looked_up_later = judged.await;
    }

    pub async fn pause(&self, asked: PauseAsked) {
        let by = match asked.paused {
            true => route("pause", Action::OBSERVATIONS_PAUSED),
            false => route("resume", Action::OBSERVATIONS_RESUMED),
        };
        let paused = self.unkeyed(by, move |server, caller| async move {
            let transactions = server.observed.transactions().await;
            transactions.pause(&caller, &asked).await
        });
        let _looked_up_later = paused.await;
    }

    /// Reads the view of differences, for the judges.
    pub async fn view_differences(&self) {
        let query = Query {
            view: View::Differences,
            filter: Filter::default(),
            first: 100,
            after: None,
        };
        let sim = Arc::clone(&self.sim);
        let viewed = self.unkeyed(route("view", ANY_ROLE), move |server, _| async move {
            let transactions = server.observed.transactions().await;
            let mut rows = server.db.store().snapshot().await.map_err(unanswered)?;
            let viewed = transactions.views(&mut rows, &[query]).await;
            rows.close().await;
            let (heading, mut pages) = viewed.map_err(unanswered)?;
            if let Some(Items::Differences(items)) = pages.pop().map(|page| page.items) {
                sim.state().journal.outside(Outside::Viewed(Findings {
                    modules: heading.configuration,
                    revision: heading.observation_revision,
                    as_of: DbTime::from_seconds(heading.as_of),
                    findings: items
                        .into_iter()
                        .map(|it| (it.action, it.finding))
                        .collect(),
                }));
            }
            Ok(())
        });
        let _judged = viewed.await;
    }

    pub async fn due_work(&self, take: Take) -> Vec<DueWork> {
        let by = route("look for work", ANY_ROLE);
        let due = self.unkeyed(by, move |server, caller| async move {
            let transactions = server.observed.transactions().await;
            let mut rows = server.db.store().snapshot().await.map_err(unanswered)?;
            let due = transactions.due_work(&mut rows, caller.actor, take).await;
            rows.close().await;
            due.map_err(unanswered)
        });
        due.await.unwrap_or_default()
    }

    pub async fn take_run(&self, decision: DecisionId) -> Option<OperationId> {
        let by = route("take run", Action::RUN_TAKEN);
        let ended = self.ask(by, decision.as_str(), move |server, admitted| {
            Box::pin(async move {
                let transactions = server.observed.transactions().await;
                let taken = transactions.take_run(&admitted, decision, |view| said(view.run.id));
                taken.await
            })
        });
        made(&self.checked(ended.await))
    }

    /// Whether the runner has heard that it may begin.
    pub async fn start_run(&self, run: OperationId) -> bool {
        let by = route("start run", Action::RUN_STARTED);
        let ended = self.ask(by, run.as_str(), move |server, admitted| {
            Box::pin(async move {
                let transactions = server.observed.transactions().await;
                transactions.start_run(&admitted, run, |_| said(run)).await
            })
        });
        matches!(self.checked(ended.await), Ended::Answered(_))
    }

    fn checked(&self, ended: Ended) -> Ended {
        if matches!(ended, Ended::Refused(ProblemCode::Conflict)) {
            self.sim.state().outside.seen.show("a run refused");
        }
        ended
    }

    pub async fn end_run(&self, run: OperationId, exit_code: Option<i32>) {
        let by = route("end run", Action::RUN_ENDED);
        self.ask(
            by,
            &format!("{run} {exit_code:?}"),
            move |server, admitted| {
                Box::pin(async move {
                    let transactions = server.observed.transactions().await;
                    let ended = transactions.end_run(&admitted, run, exit_code, |_| said(run));
                    ended.await
                })
            },
        )
        .await;
    }

    pub async fn take_read(&self, run: OperationId) -> Option<VerificationId> {
        let by = route("take reading", Action::READ_TAKEN);
        let ended = self.ask(by, run.as_str(), move |server, admitted| {
            Box::pin(async move {
                let transactions = server.observed.transactions().await;
                transactions
                    .take_read(&admitted, run, |read| said(read.id))
                    .await
            })
        });
        made(&ended.await)
    }
}

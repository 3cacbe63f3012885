//! `take: actions`: a decision is taken, prepared, started and carried out, and its end reported.

use bronzeward_client::api::bodies::observed::{EndRun, TakeRun};
use bronzeward_client::api::routes;
use bronzeward_words::id::{DecisionId, OperationId};
use bronzeward_words::observed::ExecutionStatus;

use crate::Runner;
use crate::job::{Host, Job, Prepared};
use crate::server::{why, write};

impl Runner {
    pub(crate) async fn carry_out(&mut self, decision: DecisionId) {
        let (key, body, server) = (write(), TakeRun { decision }, &self.server);
        let take = || {
            server
                .client
                .send(routes::TakeObservationRun, (&key, &body))
        };
        let run = match server.insist(take).await {
            Ok(taken) => taken.body.id,
            Err(error) => {
                let why = format!("{decision}: {}", why(&error));
                return self.troubles.say("not-taken", why);
            }
        };
        let exit_code = match self.start(run).await {
            Ok(prepared) => {
                tracing::info!(event = "run-started", %run, %decision, "the commands begin");
                let exit_code = prepared.run(None).await;
                let output = self.work.of(run);
                let output = output.display();
                tracing::info!(event = "run-ended", %run, exit_code, %output, "the commands have ended");
                // Otherwise the mark without a code stays.
                let _unwritten = self.work.mark(run, exit_code);
                exit_code
            }
            Err(why) => {
                tracing::warn!(event = "run-given-back", %run, %decision, why, "nothing was run");
                self.work.remove(run);
                self.rest(decision);
                None
            }
        };
        self.report(run, exit_code).await;
    }

    /// The commands, once the server has recorded that they may run.
    async fn start(&self, run: OperationId) -> Result<Prepared, String> {
        let marked = self.work.mark(run, None);
        marked.map_err(|error| format!("work: takes a mark ({})", error.kind()))?;
        let server = &self.server;
        let taken = server.run(run).await.map_err(|error| why(&error))?;
        let host = Host::here(self.config.secrets.as_deref());
        let job = Job::new(&taken, &taken.work, host);
        let prepared = job.and_then(|job| job.prepare(&taken, &self.work));
        let prepared = prepared.map_err(|refused| refused.to_string())?;
        if self.stop.is_asked() {
            return Err("the runner stops".to_owned());
        }
        let key = write();
        let start = || {
            server
                .client
                .send(routes::StartObservationRun { run }, &key)
        };
        let started = server.insist(start).await.map_err(|error| why(&error))?;
        // A stored answer is of the past: a reading may have ended the run since.
        if started.replayed {
            let now = server.run(run).await.map_err(|error| why(&error))?;
            if now.status != ExecutionStatus::Possible {
                return Err("it was ended while its start was not known".to_owned());
            }
        }
        Ok(prepared)
    }

    /// Tells of the runs that an earlier runner, or a server that did not answer, has left.
    pub(crate) async fn report_marked(&mut self) {
        for (run, exit_code) in self.work.marked() {
            if exit_code.is_none() && self.work.is_in_use(run) {
                let why = format!("{run}: commands from before the restart are still at work");
                self.troubles.say("run-goes-on", why);
            } else {
                self.report(run, exit_code).await;
            }
        }
    }

    /// One request gives back a run that has not started and reports one that has, so a mark need
    /// not say which it is. The server takes a run's end once, under whatever key.
    async fn report(&mut self, run: OperationId, exit_code: Option<i32>) {
        let (route, body) = (routes::EndObservationRun { run }, EndRun { exit_code });
        match self.server.client.send(route, (&write(), &body)).await {
            Ok(_) => {
                tracing::info!(event = "run-reported", %run, exit_code, "the server was told");
            }
            Err(error) if error.code() == Some("not-found") => {
                tracing::warn!(event = "run-unknown", %run, exit_code, "the server knows no such run, as after a restore");
            }
            Err(error) if error.code() == Some("conflict") => {
                let why = why(&error);
                tracing::info!(event = "report-refused", %run, exit_code, why, "the server takes no further word of this run");
            }
            Err(error) => {
                let why = format!("{run}: {}", why(&error));
                return self.troubles.say("not-reported", why);
            }
        }
        self.work.unmark(run);
    }
}

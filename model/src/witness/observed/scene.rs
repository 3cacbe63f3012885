//! A server with the world's modules and its cloud, and the steps that schedules about them take.
//!
//! After each step the worker records what waits and decides. A request that is refused ends no
//! schedule: with every rule that is what becomes of the one that would do the harm.

use std::sync::Arc;

use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::observed::{PauseAsked, Settings};
use bronzeward_observed::decision::Decision;
use bronzeward_words::id::{OperationId, VerificationId};
use serde_json::json;

use crate::people::hand::{Hand, Person};
use crate::people::observed::folder::Edition;
use crate::people::observed::{COLLECTOR, READER, RUNNERS, begin_work};
use crate::pg::Eye;
use crate::ports::cloud::{Cloud, Report, Work};
use crate::sched::ProcessId;
use crate::server::Server;
use crate::witness::restore::done;
use crate::witness::stage::{APPROVER, PUBLISHER, Stage, Step};
use crate::witness::steps::failed;

pub const RUNNER: Person = RUNNERS[0];

#[derive(Clone, Copy)]
pub enum Do {
    /// The server starts again under other settings.
    Deploy(fn(&mut Settings)),
    Modules(fn(&mut Edition)),
    Outside(fn(&mut Cloud)),
    Pass(i64),
    /// The collector reads the list, all of it or one server, and keeps it.
    Read(Option<&'static str>),
    Spoil(fn(&mut Report)),
    /// Somebody posts the list that is kept.
    Post(Person),
    /// The collector reads and posts another one.
    List,
    /// The first load balancer gets this size, and a list says so.
    Size(i64),
    Approve(&'static str),
    Reject(&'static str),
    Pause,
    View,
    Take(Person, &'static str),
    /// The run that was taken last starts, and begins this work: its seconds count from now.
    Start(fn(&mut Work, &dyn Fn(i64) -> DbTime)),
    Reading(Person),
    /// Its reader looks at the work, and posts that with the reading.
    Prove,
    Then(fn(&mut Scene<'_>) -> Step),
}

pub struct Scene<'s> {
    pub stage: &'s mut Stage,
    pub server: Arc<Server>,
    edition: Edition,
    kept: Option<Report>,
    run: Option<OperationId>,
    reading: Option<(Person, VerificationId)>,
}

/// Plays these steps, each list of them after the one before.
pub fn play(stage: &mut Stage, steps: &[&[Do]]) -> Step {
    stage.outside(|state| state.outside.cloud.furnish())?;
    let mut scene = Scene {
        server: stage.server()?,
        stage,
        edition: Edition::default(),
        kept: None,
        run: None,
        reading: None,
    };
    for service in [COLLECTOR, RUNNERS[0], RUNNERS[1], READER] {
        scene.by(service, async |hand| hand.keep_token().await)?;
    }
    scene.take(Do::Modules(|_| {}))?;
    steps.concat().into_iter().try_for_each(|step| {
        scene.take(step)?;
        scene.work(&Arc::clone(&scene.server))
    })
}

impl Scene<'_> {
    fn hand(&self, person: Person) -> Hand {
        Hand {
            prefers: Some(self.server.id),
            calm: true,
            ..Hand::new(&self.stage.sim, person)
        }
    }

    pub fn by<T: Send + 'static, F: Future<Output = T> + Send + 'static>(
        &mut self,
        person: Person,
        act: impl FnOnce(Hand) -> F,
    ) -> Step<T> {
        let act = act(self.hand(person));
        let begun = self.stage.begin(ProcessId::WORLD, act);
        self.stage.finish(&begun)
    }

    /// The worker of a server does what there is to do.
    pub fn work(&mut self, server: &Arc<Server>) -> Step {
        let observed = Arc::clone(&server.observed);
        self.stage.call(server, async move {
            while observed.normalise_next().await {}
            observed.decide().await;
        })
    }

    pub fn list(&self) -> Report {
        self.hand(COLLECTOR).list(None)
    }

    pub fn post(&mut self, person: Person, report: Report) -> Step {
        let report = Arc::new(report);
        self.by(person, |hand| async move { hand.post(&report, None).await })
            .map(drop)
    }

    /// The latest of an action.
    fn decision(&self, action: &str) -> Step<Decision> {
        let found = self.stage.see(|tables| {
            let all = tables.observed.decisions.values(Eye::COMMITTED);
            let of_action = all.filter(|of| of.terms.action == action);
            of_action.max_by_key(|of| of.number).cloned()
        });
        found.ok_or_else(|| failed("a decision"))
    }

    fn take(&mut self, step: Do) -> Step {
        let kept = self
            .kept
            .clone()
            .ok_or_else(|| failed("a reading of the list"));
        let run = self.run.ok_or_else(|| failed("the taking of a run"));
        match step {
            Do::Deploy(change) => {
                self.stage.kill(&self.server);
                self.stage
                    .outside(|state| change(&mut state.outside.observing))?;
                self.server = self.stage.server()?;
            }
            Do::Modules(change) => {
                change(&mut self.edition);
                let edition = self.edition;
                let put = self.by(
                    PUBLISHER,
                    |hand| async move { hand.put_modules(edition).await },
                )?;
                done("the modules", &put)?;
            }
            Do::Outside(change) => self
                .stage
                .outside(|state| change(&mut state.outside.cloud))?,
            Do::Pass(seconds) => self.stage.pass(Span::seconds(seconds))?,
            Do::Read(only) => self.kept = Some(self.hand(COLLECTOR).list(only)),
            Do::Spoil(change) => change(self.kept.insert(kept?)),
            Do::Post(person) => self.post(person, kept?)?,
            Do::List => self.post(COLLECTOR, self.list())?,
            Do::Size(size) => {
                (self.stage)
                    .outside(|state| state.outside.cloud.change("lb-1", "size", json!(size)))?;
                self.take(Do::List)?;
            }
            Do::Approve(action) | Do::Reject(action) => {
                let (seen, approves) = (self.decision(action)?, matches!(step, Do::Approve(_)));
                self.by(
                    APPROVER,
                    |hand| async move { hand.judge(seen, approves).await },
                )?;
            }
            Do::Pause => {
                let asked = PauseAsked {
                    expected_revision: 0,
                    paused: true,
                    action: None,
                };
                self.by(APPROVER, |hand| async move { hand.pause(asked).await })?;
            }
            Do::View => self.by(READER, async |hand| hand.view_differences().await)?,
            Do::Take(person, action) => {
                let id = self.decision(action)?.id;
                self.run = self.by(person, |hand| async move { hand.take_run(id).await })?;
            }
            Do::Start(plan) => {
                let run = run?;
                if self.by(RUNNER, |hand| async move { hand.start_run(run).await })? {
                    let (mut work, now) = (Work::default(), self.stage.now());
                    plan(&mut work, &|seconds| now + Span::seconds(seconds));
                    self.stage
                        .outside(|state| begin_work(state, run, work, true))?;
                }
            }
            Do::Reading(person) => {
                let run = run?;
                let given = self.by(person, |hand| async move { hand.take_read(run).await })?;
                self.reading = given.map(|reading| (person, reading));
            }
            Do::Prove => {
                if let Some((person, reading)) = self.reading {
                    let report = self
                        .hand(person)
                        .end_of(run?)
                        .ok_or_else(|| failed("a run"))?;
                    self.by(person, |hand| async move {
                        hand.post(&report, Some(reading)).await
                    })?;
                }
            }
            Do::Then(act) => act(self)?,
        }
        Ok(())
    }
}

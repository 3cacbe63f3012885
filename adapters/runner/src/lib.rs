//! `bronzeward runner`: carries out approved decisions, or reads the world for their end.
//!
//! It is a client like any other. What its commands print and its host's secrets are in no log.

mod actions;
mod children;
mod config;
mod folder;
mod job;
mod reads;
mod script;
mod secrets;
mod server;

use std::collections::{BTreeSet, HashMap};
use std::path::Path;
use std::time::{Duration, Instant};

use bronzeward_words::id::DecisionId;
use bronzeward_words::observed::Take;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;

use crate::config::Config;
use crate::folder::WorkFolder;
use crate::server::Server;

/// The longest rest of a decision that could not be carried out.
const LONGEST_REST: Duration = Duration::from_secs(600);

/// Places, each with the rule that it breaks. No value is in it.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Refused(String);

impl Refused {
    fn at(place: &str, rule: &str) -> Self {
        Self(format!("{place}: {rule}"))
    }
}

/// Works as the configuration in `file` says until a SIGTERM or SIGINT, and then until its commands
/// have ended. It awaits every child of its process.
pub async fn run(file: &Path) -> Result<(), Refused> {
    let config = Config::read(file)?;
    let stop = Stop::on_signal().map_err(|_| Refused::at("signals", "can be awaited"))?;
    let server = Server::new(&config, stop.clone())?;
    let work = WorkFolder::open(&config.work, config.take)?;
    children::adopt_orphans().map_err(|_| Refused::at("the system", "has subreapers"))?;
    let take = config.take.as_str();
    tracing::info!(event = "looking", take, "the runner looks for work");
    let mut runner = Runner {
        config,
        server,
        work,
        stop,
        resting: HashMap::new(),
        troubles: Troubles::default(),
    };
    while !runner.stop.is_asked() {
        runner.look().await;
        runner.troubles.next_look();
        runner.stop.pause(runner.config.interval).await;
    }
    tracing::info!(event = "stopped", "the runner has stopped");
    Ok(())
}

struct Runner {
    config: Config,
    server: Server,
    work: WorkFolder,
    stop: Stop,
    /// Since when and for how long. Each taking is an act that the server keeps.
    resting: HashMap<DecisionId, (Instant, Duration)>,
    troubles: Troubles,
}

impl Runner {
    async fn look(&mut self) {
        if let Err(refused) = self.server.read_token(&self.config.token_file) {
            self.troubles.say("token-unreadable", refused.to_string());
        }
        self.report_marked().await;
        let due = match self.server.due(self.config.take).await {
            Ok(due) => due,
            Err(error) => return self.troubles.say("not-looked", server::why(&error)),
        };
        self.resting
            .retain(|_, (since, _)| since.elapsed() < LONGEST_REST * 2);
        for one in due {
            let rest = self.resting.get(&one.decision);
            let rests = rest.is_some_and(|(since, length)| since.elapsed() < *length);
            if rests || !self.config.serves(&one.module) || self.stop.is_asked() {
                continue;
            }
            match (self.config.take, one.run) {
                (Take::Actions, _) => self.carry_out(one.decision).await,
                (Take::Reads, Some(run)) => self.verify(run).await,
                (Take::Reads, None) => {}
            }
        }
    }

    /// Leaves a decision alone, each time for twice as long.
    fn rest(&mut self, decision: DecisionId) {
        let before = self.resting.get(&decision).map(|(_, length)| *length);
        let length = LONGEST_REST.min(before.unwrap_or(self.config.interval) * 2);
        self.resting.insert(decision, (Instant::now(), length));
    }
}

/// What goes wrong at every look is logged at the first.
#[derive(Default)]
struct Troubles {
    before: BTreeSet<(&'static str, String)>,
    now: BTreeSet<(&'static str, String)>,
}

impl Troubles {
    fn say(&mut self, event: &'static str, why: String) {
        let trouble = (event, why);
        if !self.before.contains(&trouble) {
            tracing::warn!(event, why = trouble.1, "the runner will try again");
        }
        self.now.insert(trouble);
    }

    fn next_look(&mut self) {
        self.before = std::mem::take(&mut self.now);
    }
}

#[derive(Clone)]
struct Stop(watch::Receiver<bool>);

impl Stop {
    fn on_signal() -> std::io::Result<Self> {
        let mut terminate = signal(SignalKind::terminate())?;
        let mut interrupt = signal(SignalKind::interrupt())?;
        let (ask, asked) = watch::channel(false);
        tokio::spawn(async move {
            tokio::select! {
                _ = terminate.recv() => {}
                _ = interrupt.recv() => {}
            }
            ask.send_replace(true);
            tracing::info!(event = "stopping", "the runner takes no further work");
        });
        Ok(Self(asked))
    }

    fn is_asked(&self) -> bool {
        *self.0.borrow()
    }

    /// Ends early when the stop is asked for.
    async fn pause(&self, length: Duration) {
        let mut asked = self.0.clone();
        let _either = tokio::time::timeout(length, asked.wait_for(|asked| *asked)).await;
    }
}

#[cfg(test)]
mod tests;

//! The dependency monitor: asks the provider whether it still keeps what releases need, records
//! the answers, and tells operators of what changed.
//!
//! Every process runs one, in recovery mode too. It is given the metadata identity alone, which
//! can read no value.

mod log;
mod pass;
mod record;
mod watchdog;

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use bronzeward_core::time::Span;

use crate::ingestion::unless;
use crate::ports::Timer;
use crate::ports::store::Patience;
use crate::world::{Db, World};
use bronzeward_words::rules::{Rule, Rules};

pub use pass::Passed;

/// The monitor's lengths.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Settings {
    /// From the beginning of a pass to that of the next, which begins at once after a longer one.
    pub interval: Duration,
    /// For one answer of the provider.
    pub request: Duration,
    /// How long a session may stand still between two transactions; longer than a request.
    pub idle_session: Duration,
    /// How long whoever holds the monitor's row may stand still.
    pub holder: Duration,
    /// How often a class that stays unknown is told.
    pub lasting: Duration,
    /// How many alerts are written to the log in one transaction.
    pub batch: u16,
}

impl Settings {
    /// Of every server. Only a test has others.
    pub const SERVED: Settings = Settings {
        interval: Duration::from_secs(60),
        request: Duration::from_secs(10),
        idle_session: Duration::from_secs(30),
        holder: Duration::from_secs(10),
        lasting: Duration::from_secs(15 * 60),
        batch: 100,
    };

    /// How old an answer may be, and how long nothing may be recorded: three intervals.
    pub fn bound(&self) -> Span {
        Span::from(self.interval * 3)
    }
}

pub struct Monitor<W: World> {
    pub db: Db<W>,
    pub metadata: Arc<W::Metadata>,
    pub timer: Arc<W::Timer>,
    pub alerts: Arc<W::Alerts>,
    pub settings: Settings,
}

impl<W: World> Monitor<W> {
    /// Goes through every version again and again, until `shutdown` ends. What is under way then
    /// is left: its transaction did nothing, and its hold on a version goes with its session.
    pub async fn run(&self, shutdown: impl Future<Output = ()> + Send) {
        unless(self.passes(), shutdown).await;
    }

    /// Says so when nobody gets on, until `shutdown` ends. It runs beside [`Self::run`], whose
    /// passes may be what stands still.
    pub async fn watch(&self, shutdown: impl Future<Output = ()> + Send) {
        unless(self.looks(), shutdown).await;
    }

    async fn passes(&self) {
        self.begun().await;
        loop {
            let next = self.timer.sleep(self.settings.interval);
            futures::future::join(self.pass(), next).await;
        }
    }

    async fn looks(&self) {
        self.begun().await;
        // Nobody may have recorded anything while every process was down.
        self.timer.sleep(self.settings.bound().as_duration()).await;
        loop {
            self.look().await;
            self.timer.sleep(self.settings.interval).await;
        }
    }

    /// Waits until this process may record something: after a recovery start that is once its
    /// entry has committed.
    async fn begun(&self) {
        while !self.db.start_mode().serves(&self.db.rules()) {
            self.timer.sleep(self.settings.interval).await;
        }
    }

    /// How long this process may stand still with what others wait for.
    fn holder(&self) -> Option<Duration> {
        let rules = self.db.rules();
        rules.when(Rule::MonitorHolderEnds, self.settings.holder)
    }

    fn patience(&self) -> Patience {
        Patience {
            idle: self.settings.idle_session,
            open: self.holder(),
        }
    }
}

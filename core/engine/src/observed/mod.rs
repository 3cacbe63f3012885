//! Observed state: inputs are admitted and normalised, differences decided on, runs carried out.
//!
//! [`Observed`] has what calls the provider or the evaluator: admitting inputs, bringing modules
//! in, and the worker. [`Transactions`] has the database alone: views, commands and runs. Whatever
//! writes here holds the one row of the feature FOR UPDATE, after the machines that it is about.

mod admission;
mod command;
mod context;
mod facts;
mod inventory;
mod memory;
mod modules;
mod pass;
mod record;
mod run;
mod run_view;
mod view;
mod worker;
mod write;

use std::sync::Arc;
use std::time::Duration;

use bronzeward_core::principal::Actor;
use bronzeward_core::problem::{Member, Problem};
use bronzeward_core::time::Span;
use bronzeward_observed::limits::Limits;
use bronzeward_words::id::{EpochId, RequestId};
use bronzeward_words::observed::{Mode, Unavailable};

pub use admission::{Receipt, Submission};
pub use command::{Controls, PauseAsked};
pub use facts::DecisionItem;
pub use memory::Memory;
pub use modules::Examined;
pub use run_view::{DueWork, RunView};
pub use view::{
    CollectionItem, Cursor, DifferenceItem, Filter, Heading, Items, Query, ResourceItem, ViewError,
    ViewPage,
};

use crate::ports::normaliser::Normaliser;
use crate::world::{Db, World};

/// The server's block `observed`.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    pub ceiling: Mode,
    /// How many reads must show one difference before a decision opens.
    pub confirmations: i64,
    pub automatic_once_per: Option<Span>,
    /// How long the worker waits when nobody wakes it.
    pub interval: Duration,
    pub limits: Limits,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            ceiling: Mode::Approval,
            confirmations: 1,
            automatic_once_per: None,
            interval: Duration::from_secs(10),
            limits: Limits::default(),
        }
    }
}

/// One for each process. It wakes its own worker where an act's row would not.
pub struct Observed<W: World> {
    pub db: Db<W>,
    /// Without it, or without the evaluator, no input is taken.
    pub secrets: Option<Arc<W::Ingestion>>,
    pub normaliser: Option<Arc<W::Normaliser>>,
    pub notifier: Arc<W::Notifier>,
    pub alerts: Arc<W::Alerts>,
    pub settings: Settings,
    pub memory: Arc<Memory>,
}

/// What of the feature needs the database alone.
pub struct Transactions<W: World> {
    pub db: Db<W>,
    pub settings: Settings,
    pub memory: Arc<Memory>,
    /// Of this process's evaluator; none where it has none that starts.
    pub stamp: Option<String>,
}

impl<W: World> Observed<W> {
    pub async fn transactions(&self) -> Transactions<W> {
        let stamp = match &self.normaliser {
            Some(normaliser) => normaliser.stamp().await.ok(),
            None => None,
        };
        Transactions {
            db: self.db.clone(),
            settings: self.settings,
            memory: Arc::clone(&self.memory),
            stamp,
        }
    }
}

/// A request that has no idempotency key: its own members tell a repetition.
#[derive(Clone, Copy, Debug)]
pub struct Caller {
    pub actor: Actor,
    pub expected_epoch: Option<EpochId>,
    pub request: RequestId,
}

fn unavailable(reason: Unavailable) -> Problem {
    let words = match reason {
        Unavailable::Evaluator => "The modules were checked by another evaluator.",
        Unavailable::Clock => "The database's clock went back.",
        Unavailable::Storage => "The database could not be read.",
        Unavailable::Recovery => "Recovery mode has not been entered.",
    };
    Problem::dependency_unavailable(words).naming("reason", reason)
}

fn words<T: ToString>(all: impl IntoIterator<Item = T>) -> Member {
    let each = all.into_iter().map(|word| Member::Text(word.to_string()));
    Member::List(each.collect())
}

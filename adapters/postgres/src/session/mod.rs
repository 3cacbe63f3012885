//! Sessions with the database: settings, connecting, the pool, and sessions out of it.
//!
//! [`crate::tx`] begins transactions on them.

mod address;
mod connect;
mod dial;
pub mod error;
pub(crate) mod exchange;
mod place;
pub mod statement;
mod tls;
mod verifier;
pub mod wire;

use std::time::{Duration, Instant};

use bronzeward_engine::ports::store::StoreError;
use deadpool::managed::{self, Metrics, RecycleError, RecycleResult};

pub use address::{AddressError, Password, Settings};
pub use connect::{Protection, Session};
pub use error::ConnectError;
pub(crate) use place::Place;
pub use tls::{Mode as TlsMode, Tls};

/// What the server enforces on a session. Zero is no limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// For one wait for a lock.
    pub lock: Duration,
    pub statement: Duration,
    /// For an open transaction between two statements: a paused process must not keep locks.
    pub idle_in_transaction: Duration,
    pub idle_session: Duration,
    /// How often the server looks whether a waiting client is still there, so that a
    /// cancelled wait gives its locks back.
    pub connection_check: Duration,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            lock: Duration::from_secs(30),
            statement: Duration::from_secs(60),
            idle_in_transaction: Duration::from_secs(60),
            idle_session: Duration::ZERO,
            connection_check: Duration::from_secs(1),
        }
    }
}

impl Limits {
    fn statements(&self) -> String {
        [
            ("lock_timeout", self.lock),
            ("statement_timeout", self.statement),
            (
                "idle_in_transaction_session_timeout",
                self.idle_in_transaction,
            ),
            ("idle_session_timeout", self.idle_session),
            ("client_connection_check_interval", self.connection_check),
        ]
        .map(|(name, limit)| format!("SET {name} = {};", limit.as_millis()))
        .concat()
    }
}

/// Makes and checks the pool's sessions.
pub struct Manager {
    settings: Settings,
}

impl managed::Manager for Manager {
    type Type = Session;
    type Error = ConnectError;

    async fn create(&self) -> Result<Session, ConnectError> {
        Session::connect(&self.settings).await
    }

    /// A session goes back only with no transaction open on it; [`crate::tx`] takes others
    /// out, and this looks again. An old one goes too: behind it may be a server that another name
    /// or balancer has long led away from.
    async fn recycle(&self, session: &mut Session, age: &Metrics) -> RecycleResult<ConnectError> {
        if !session.wire.idle() {
            Err(RecycleError::message("not idle"))
        } else if age.age() >= self.settings.lifetime {
            Err(RecycleError::message("old"))
        } else {
            Ok(())
        }
    }
}

/// The sessions transactions run on.
#[derive(Clone)]
pub struct Pool {
    sessions: managed::Pool<Manager>,
    settings: Settings,
}

pub(crate) type Pooled = managed::Object<Manager>;

impl Pool {
    /// Connects to nothing yet.
    pub fn new(settings: Settings) -> Result<Self, StoreError> {
        let manager = Manager {
            settings: settings.clone(),
        };
        let sessions = managed::Pool::builder(manager)
            .max_size(settings.connections)
            // The session that was used last has the most statements prepared.
            .queue_mode(managed::QueueMode::Lifo)
            .wait_timeout(Some(settings.wait))
            .runtime(deadpool::Runtime::Tokio1)
            .build()
            .map_err(|_| error::fault("the pool's settings"))?;
        Ok(Self { sessions, settings })
    }

    pub(crate) async fn session(&self) -> Result<Pooled, StoreError> {
        let began = Instant::now();
        let session = self.sessions.get().await;
        tracing::info!(target: "call", of = "database", seconds = began.elapsed().as_secs_f64());
        session.map_err(|error| match error {
            managed::PoolError::Backend(error) => error.outage(),
            _ => {
                tracing::warn!("no database connection became free in time");
                StoreError::Unavailable
            }
        })
    }

    /// Makes a first session, which stays in the pool, and says why where none can be had.
    pub async fn reach(&self) -> Result<(), ConnectError> {
        match self.sessions.get().await {
            Ok(_kept) => Ok(()),
            Err(managed::PoolError::Backend(error)) => Err(error),
            Err(_) => Err(ConnectError::Unreachable),
        }
    }

    /// A session out of the pool, with limits of its own: the dependency monitor's, which
    /// holds an advisory lock across transactions.
    pub async fn pinned(&self, limits: Limits) -> Result<Session, StoreError> {
        let settings = self.settings.clone().limited(limits);
        let session = Session::connect(&settings).await;
        session.map_err(ConnectError::outage)
    }

    /// How many sessions exist, and how many of them are in use.
    pub fn in_use(&self) -> (usize, usize) {
        let status = self.sessions.status();
        (status.size, status.size.saturating_sub(status.available))
    }
}

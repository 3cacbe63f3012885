//! From settings to a session with the primary: one server after the other, TLS, login, limits.

use std::collections::HashMap;
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite};
use tokio::task::AbortHandle;
use tokio::time::Instant;
use tokio_postgres::SimpleQueryMessage;
use tokio_postgres::config::{SslMode, SslNegotiation};

use super::dial::{self, Dialled, Target};
use super::error::{self, ConnectError};
use super::tls::{self, Mode};
use super::wire::{AsItIs, Watched, Wire};
use super::{Limits, Settings};

/// How much longer than the server's own limit an answer may take: the server says more.
const GRACE: Duration = Duration::from_secs(5);

/// One connection. Dropping it ends the session at the server.
pub struct Session {
    pub(crate) client: tokio_postgres::Client,
    /// By their text.
    pub(super) prepared: HashMap<String, tokio_postgres::Statement>,
    pub(crate) wire: Wire,
    driver: AbortHandle,
    answer: Duration,
    limits: Limits,
    pub protection: Protection,
}

/// What keeps others from reading a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protection {
    /// It stays on this machine.
    Local,
    Verified,
    /// TLS with whoever answers.
    Unverified,
    None,
}

trait Socket: AsyncRead + AsyncWrite + Unpin + Send {}
impl<S: AsyncRead + AsyncWrite + Unpin + Send> Socket for S {}

impl Session {
    /// Connects to the first primary that answers, and sets the session's limits.
    pub async fn connect(settings: &Settings) -> Result<Self, ConnectError> {
        let until = Instant::now() + settings.connect;
        let targets = dial::targets(&settings.address, &settings.route);
        let targets = tokio::time::timeout_at(until, targets).await;
        let targets = targets.map_err(|_| ConnectError::Unreachable)?;
        let said = settings.address.get_connect_timeout().copied();
        let mut told = ConnectError::Unreachable;
        for (at, target) in targets.iter().enumerate() {
            // A silent server takes its share of the time and leaves the others theirs.
            let left = until.saturating_duration_since(Instant::now());
            let share = left / u32::try_from(targets.len() - at).unwrap_or(u32::MAX);
            let trying = Self::with(target, settings);
            match tokio::time::timeout(said.unwrap_or(share), trying).await {
                Ok(Ok(session)) => {
                    settings.route.keep(target.clone());
                    return Ok(session);
                }
                // The other servers are the same installation's: asking them too locks accounts.
                Ok(Err(ConnectError::Login)) => return Err(ConnectError::Login),
                Ok(Err(error)) => {
                    tracing::warn!(%error, "a server of the database is passed over");
                    told = told.max(error);
                }
                Err(_) => tracing::warn!("no connection to the database in time"),
            }
        }
        Err(told)
    }

    async fn with(target: &Target, settings: &Settings) -> Result<Self, ConnectError> {
        let mode = settings.tls.mode(target.is_local());
        let first = Self::logged_in(target, settings, mode).await;
        match first {
            // As libpq has it: the server may want this user without TLS.
            Err(ConnectError::Tls | ConnectError::Name | ConnectError::Login)
                if mode == Mode::Prefer =>
            {
                Self::logged_in(target, settings, Mode::Disable).await
            }
            first => first,
        }
    }

    async fn logged_in(
        target: &Target,
        settings: &Settings,
        mode: Mode,
    ) -> Result<Self, ConnectError> {
        let login = settings.login()?;
        let first = Self::on(target, settings, mode, login.clone()).await;
        if first.as_ref().err() != Some(&ConnectError::Login) {
            return first;
        }
        // The password may have been replaced between reading it and using it.
        let again = settings.login()?;
        match again == login {
            true => first,
            false => Self::on(target, settings, mode, again).await,
        }
    }

    async fn on(
        target: &Target,
        settings: &Settings,
        mode: Mode,
        mut login: tokio_postgres::Config,
    ) -> Result<Self, ConnectError> {
        let socket = dial::socket(target, &login).await.map_err(|error| {
            tracing::warn!(kind = ?error.kind(), "the database does not answer");
            ConnectError::Unreachable
        })?;
        let direct = login.get_ssl_negotiation() == SslNegotiation::Direct;
        let mut secured = None;
        let socket: Box<dyn Socket> = match (socket, target) {
            (Dialled::Tcp(socket), Target::Tcp { host, .. }) if mode != Mode::Disable => {
                match tls::encrypted(socket, host, &settings.tls, mode, direct).await? {
                    Ok(encrypted) => {
                        secured = Some(encrypted.binding);
                        Box::new(encrypted.stream)
                    }
                    Err(plain) if mode == Mode::Prefer => Box::new(plain),
                    Err(_) => return Err(ConnectError::Plain),
                }
            }
            (Dialled::Tcp(socket), _) => Box::new(socket),
            (Dialled::Unix(socket), _) => Box::new(socket),
        };
        if settings.tls.mode.is_none() && !target.is_local() && mode != Mode::VerifyFull {
            settings.route.warn_once(secured.is_some());
        }
        let protection = match (&secured, mode) {
            _ if target.is_local() => Protection::Local,
            (Some(_), Mode::VerifyCa | Mode::VerifyFull) => Protection::Verified,
            (Some(_), _) => Protection::Unverified,
            (None, _) => Protection::None,
        };
        login.ssl_negotiation(SslNegotiation::Direct);
        login.ssl_mode(match secured {
            Some(_) => SslMode::Require,
            None => SslMode::Disable,
        });
        let wire = Wire::default();
        let stream = Watched::new(socket, wire.clone()).bound_to(secured.flatten());
        let (client, driver) = login
            .connect_raw(stream, AsItIs)
            .await
            .map_err(|_| error::login(&wire))?;
        let closing = wire.clone();
        let driver = tokio::spawn(async move {
            // The session sees the same end at its next statement.
            let _seen_by_the_session = driver.await;
            closing.close();
        });
        let driver = driver.abort_handle();
        let asked =
            settings.limits.statements() + "SET TIME ZONE 'UTC'; SELECT pg_is_in_recovery()";
        let answers = client.simple_query(&asked).await;
        let answers = answers.map_err(|_| error::login(&wire))?;
        let standby = answers.iter().any(|answer| match answer {
            SimpleQueryMessage::Row(row) => row.get(0) == Some("t"),
            _ => false,
        });
        if standby {
            return Err(ConnectError::Standby);
        }
        Ok(Self {
            client,
            prepared: HashMap::new(),
            wire,
            driver,
            answer: settings.answer,
            limits: settings.limits,
            protection,
        })
    }

    /// How long BEGIN or a single read may take.
    pub(crate) fn first_answer(&self) -> Option<Duration> {
        Some(self.answer)
    }

    /// How long any statement may take: a frozen server does not keep its own limits.
    pub(crate) fn any_answer(&self) -> Option<Duration> {
        let limit = self.limits.statement;
        (!limit.is_zero()).then(|| limit + GRACE)
    }

    /// Closes the socket at once. A session that is only dropped first waits for the answer to what
    /// it has sent.
    pub(crate) fn cut(self) {
        self.driver.abort();
    }
}

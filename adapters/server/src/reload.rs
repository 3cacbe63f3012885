//! SIGHUP: roles and denied subjects are read again from the configuration's file.

use std::fmt::Debug;
use std::path::PathBuf;

use bronzeward_http::app::CurrentAccess;
use tokio::signal::unix::{Signal, SignalKind, signal};

use crate::config::Config;
use crate::run::ServeError;

pub(crate) struct Reload {
    file: PathBuf,
    hangups: Signal,
}

impl Reload {
    /// From now on the signal no longer ends the process; one that comes during its start waits.
    pub(crate) fn of(file: PathBuf) -> Result<Self, ServeError> {
        let hangups = signal(SignalKind::hangup()).map_err(|_| ServeError::Listener)?;
        Ok(Self { file, hangups })
    }

    pub(crate) async fn run(mut self, started: Config, access: CurrentAccess) {
        while self.hangups.recv().await.is_some() {
            if let Err(error) = self.once(&started, &access) {
                tracing::error!(event = "not-reloaded", %error, "what was in force stays");
            }
        }
    }

    fn once(&self, started: &Config, access: &CurrentAccess) -> Result<(), ServeError> {
        let config = Config::read(&self.file)?;
        let (before, next) = (access.now(), crate::identity::access(&config)?);
        let changed = keys(&[
            ("auth.roles", before.roles != next.roles),
            ("auth.deniedSubjects", before.denied != next.denied),
        ]);
        access.replace(next);
        let needs_restart = fixed(started, &config);
        tracing::info!(
            event = "reloaded",
            changed,
            needs_restart,
            "the configuration was read again"
        );
        Ok(())
    }
}

/// The keys that differ among those that a process reads once.
fn fixed(started: &Config, now: &Config) -> String {
    let Config {
        listen,
        database,
        auth,
        renderer,
        provider,
        ingestion,
        execution,
        observed,
        apps,
        operations,
        log,
        web,
    } = now;
    let differs = |one: &dyn Debug, other: &dyn Debug| format!("{one:?}") != format!("{other:?}");
    keys(&[
        ("listen", differs(listen, &started.listen)),
        ("database", differs(database, &started.database)),
        ("auth.oidc", differs(&auth.oidc, &started.auth.oidc)),
        ("renderer", differs(renderer, &started.renderer)),
        ("provider", differs(provider, &started.provider)),
        ("ingestion", differs(ingestion, &started.ingestion)),
        ("execution", differs(execution, &started.execution)),
        ("observed", differs(observed, &started.observed)),
        ("apps", differs(apps, &started.apps)),
        ("operations", differs(operations, &started.operations)),
        ("log", differs(log, &started.log)),
        ("auth.signIn", differs(&auth.sign_in, &started.auth.sign_in)),
        ("web", differs(web, &started.web)),
    ])
}

fn keys(compared: &[(&str, bool)]) -> String {
    let differing = compared.iter().filter(|(_, differs)| *differs);
    differing.map(|(key, _)| *key).collect::<Vec<_>>().join(" ")
}

//! The part `database` of a configuration.

use std::path::PathBuf;
use std::time::Duration;

use bronzeward_postgres::session::{Tls, TlsMode};
use serde::Deserialize;

use super::value::Lasting;
use super::{Faults, password_in};

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Database {
    /// A connection string without a password.
    pub dsn: String,
    pub password_file: Option<PathBuf>,
    /// Connections of the pool.
    #[serde(default = "default_connections")]
    pub connections: usize,
    /// How old a connection of the pool may become.
    #[serde(default = "default_max_lifetime")]
    pub max_lifetime: Lasting,
    pub tls: Option<DatabaseTls>,
}

fn default_connections() -> usize {
    16
}

fn default_max_lifetime() -> Lasting {
    Lasting(Duration::from_secs(30 * 60))
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct DatabaseTls {
    #[serde(default)]
    pub mode: Mode,
    pub ca_file: Option<PathBuf>,
    pub cert_file: Option<PathBuf>,
    pub key_file: Option<PathBuf>,
}

/// libpq's words.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mode {
    Disable,
    Prefer,
    Require,
    VerifyCa,
    #[default]
    VerifyFull,
}

impl Database {
    /// Every file that it names, and where.
    pub(super) fn files(&mut self) -> impl Iterator<Item = (&'static str, &mut PathBuf)> {
        let tls = self.tls.iter_mut().flat_map(|tls| {
            [
                ("database.tls.caFile", &mut tls.ca_file),
                ("database.tls.certFile", &mut tls.cert_file),
                ("database.tls.keyFile", &mut tls.key_file),
            ]
        });
        tls.chain([("database.passwordFile", &mut self.password_file)])
            .filter_map(|(place, file)| Some((place, file.as_mut()?)))
    }

    pub(super) fn check(&self, faults: &mut Faults) {
        if password_in(&self.dsn) {
            faults.add("database.dsn", "a password stands in its own file");
        }
        if self.max_lifetime.0.is_zero() {
            faults.add("database.maxLifetime", "is longer than zero");
        }
        let paired = |tls: &DatabaseTls| tls.cert_file.is_some() == tls.key_file.is_some();
        if !self.tls.iter().all(paired) {
            faults.add("database.tls", "has certFile and keyFile, or neither");
        }
    }
}

impl DatabaseTls {
    pub fn asked(&self) -> Tls {
        Tls {
            mode: Some(match self.mode {
                Mode::Disable => TlsMode::Disable,
                Mode::Prefer => TlsMode::Prefer,
                Mode::Require => TlsMode::Require,
                Mode::VerifyCa => TlsMode::VerifyCa,
                Mode::VerifyFull => TlsMode::VerifyFull,
            }),
            ca: self.ca_file.clone(),
            system: false,
            certificate: self.cert_file.clone(),
            key: self.key_file.clone(),
        }
    }
}

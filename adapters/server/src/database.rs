//! From the part `database` of a configuration to the sessions that the store runs on.

use std::path::Path;
use std::sync::Arc;

use bronzeward_postgres::session::{AddressError, ConnectError, Settings, Tls};

use crate::config::Database;
use crate::run::{ServeError, part};

/// The database sessions a configuration names. Its files are read now, to refuse a start without
/// them, and again at each connection.
pub fn sessions(database: &Database) -> Result<Settings, ServeError> {
    let mut settings =
        Settings::parse(&database.dsn).map_err(|refused| part("database.dsn", broken(refused)))?;
    settings.connections = database.connections;
    settings.lifetime = database.max_lifetime.0;
    if let Some(tls) = &database.tls {
        if settings.tls != Tls::default() {
            return Err(part(
                "database.tls",
                "must not stand in database.dsn as well",
            ));
        }
        settings.tls = tls.asked();
    }
    settings.tls.check().map_err(unusable)?;
    if let Some(file) = &database.password_file {
        let place = "database.passwordFile";
        let judged = bronzeward_files::read_judged(file).map_err(|bad| part(place, bad.rule()))?;
        // Earlier versions did not look at its mode.
        if let Some(fault) = judged.fault {
            tracing::warn!(place, rule = fault.rule(), "a secret's file breaks a rule");
        }
        let file = file.clone();
        settings = settings.with_password(Arc::new(move || password(&file)));
    }
    Ok(settings)
}

const fn broken(error: AddressError) -> &'static str {
    match error {
        AddressError::Form => "must be a PostgreSQL connection string",
        AddressError::Mode => "must have one of libpq's words as its sslmode",
    }
}

fn password(file: &Path) -> Option<Vec<u8>> {
    let judged = bronzeward_files::read_judged(file).ok()?;
    let end = judged.secret.iter().rposition(|byte| {
        !b"
"
        .contains(byte)
    });
    Some(judged.secret[..end.map_or(0, |at| at + 1)].to_vec())
}

fn unusable(error: ConnectError) -> ServeError {
    match error {
        ConnectError::ClientCertificate => part(
            "database.tls.certFile",
            "must hold a certificate that can be used",
        ),
        ConnectError::ClientKey => part(
            "database.tls.keyFile",
            "must hold a key that fits the certificate",
        ),
        _ => part(
            "database.tls.caFile",
            "must hold a usable certificate; without it the system must trust somebody",
        ),
    }
}

//! From what the server answered to the store's error: one classification for all
//! statements.
//!
//! The SQLSTATE and the constraint's name come from [`super::wire`]. The server's text can
//! quote values and is not read.

use std::collections::BTreeSet;
use std::sync::Mutex;

use bronzeward_engine::ports::store::StoreError;

use super::wire::{ServerError, Wire};

/// Why there is no session, from what says least to what says most: of several servers, the last of
/// these is told. No text of the server is in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, thiserror::Error)]
pub enum ConnectError {
    #[error("cannot be reached")]
    Unreachable,
    #[error("is a standby, and no primary was found")]
    Standby,
    #[error("takes no connection now: it starts, stops or has no room")]
    Refused,
    #[error("offers no TLS, which is asked for")]
    Plain,
    #[error("made no TLS connection")]
    Tls,
    #[error("has a certificate that has expired")]
    Expired,
    #[error("has a certificate for other names than the host's")]
    Name,
    #[error("has a certificate of an authority that is not trusted")]
    Authority,
    #[error("is not asked: the CA file holds no certificate that can be used")]
    Authorities,
    #[error("is not asked: the client's certificate file holds none")]
    ClientCertificate,
    #[error("is not asked: the client's key file holds none that fits its certificate")]
    ClientKey,
    #[error("is not asked: the password file cannot be read")]
    Password,
    #[error("has no database of this name")]
    Absent,
    #[error("refused the login")]
    Login,
}

impl ConnectError {
    /// What it is to a transaction, whose caller reads no more of it.
    pub fn outage(self) -> StoreError {
        StoreError::Unavailable
    }
}

/// Classifies a login that failed.
pub(super) fn login(wire: &Wire) -> ConnectError {
    let code = wire.error().map(|error| error.code);
    tracing::warn!(sqlstate = code, "the database made no session");
    match code.as_deref() {
        None => ConnectError::Unreachable,
        Some(code) if code.starts_with("28") => ConnectError::Login,
        Some("3D000") => ConnectError::Absent,
        Some(_) => ConnectError::Refused,
    }
}

/// Classifies a failed BEGIN: a server that has become a standby refuses to write there.
pub fn begin(wire: &Wire) -> StoreError {
    match wire.error() {
        Some(server) if server.code == "0A000" => demoted(&server.code),
        _ => statement(wire),
    }
}

fn demoted(sqlstate: &str) -> StoreError {
    tracing::warn!(sqlstate, "the database is no primary any more");
    StoreError::Unavailable
}

/// Classifies a failed statement.
pub fn statement(wire: &Wire) -> StoreError {
    let Some(server) = wire.error() else {
        tracing::warn!("the database connection was lost");
        return StoreError::Unavailable;
    };
    // Nothing good comes from this session any more, whoever rolls back on it.
    if server.fatal || matches!(server.code.as_str(), "25006" | "26000") {
        wire.close();
    }
    server_error(&server)
}

/// Classifies a failed COMMIT. Only an ordinary error says that nothing was committed: a
/// session that ends meanwhile may have committed first.
pub fn commit(wire: &Wire) -> StoreError {
    match wire.error() {
        Some(server) if !server.fatal => server_error(&server),
        Some(_) | None => {
            tracing::warn!("the answer to a COMMIT was lost");
            StoreError::CommitUnknown
        }
    }
}

pub fn fault(what: &'static str) -> StoreError {
    tracing::error!(what, "database fault");
    StoreError::Fault
}

fn server_error(error: &ServerError) -> StoreError {
    let code = error.code.as_str();
    let constraint = error.constraint.as_deref();
    tracing::warn!(
        sqlstate = code,
        constraint,
        "the database refused a statement"
    );
    match code {
        "25006" => demoted(code),
        "26000" => {
            tracing::error!(
                sqlstate = code,
                "a pooler gives each transaction another session: Bronzeward needs its session \
                 mode, or none"
            );
            StoreError::Unavailable
        }
        "40P01" => StoreError::Deadlock,
        "23505" => StoreError::Unique(constraint.map_or("unique", interned)),
        // Integrity violations, and the refusals of our own triggers.
        _ if code.starts_with("23") || code.starts_with("BW") => {
            StoreError::Integrity(constraint.map_or("unnamed", interned))
        }
        // No lock or no answer within the session's limits, no room, or the server is
        // stopping: nothing of this transaction committed and it may work later.
        "55P03" | "57014" | "25P03" | "57P05" | "53300" => StoreError::Unavailable,
        _ if code.starts_with("57P") || code.starts_with("08") || code.starts_with("53") => {
            StoreError::Unavailable
        }
        _ => StoreError::Fault,
    }
}

/// The names of the schema's own constraints, kept for the life of the process so that an
/// error can carry one by reference. There are as many as the schema has.
fn interned(name: &str) -> &'static str {
    static NAMES: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let mut names = NAMES.lock().unwrap_or_else(|held| held.into_inner());
    if let Some(known) = names.get(name) {
        return known;
    }
    let kept: &'static str = Box::leak(name.to_owned().into_boxed_str());
    names.insert(kept);
    kept
}

//! The database: its connection, its schema and its clock.

use bronzeward_core::time::Span;
use bronzeward_engine::ports::store::Store as _;
use bronzeward_postgres::migrate::{self, MigrateError, Mismatch};
use bronzeward_postgres::session::{ConnectError, Pool, Protection, Session};
use bronzeward_postgres::store::PgStore;

use super::{Report, now};
use crate::config::Config;
use crate::run::{ServeError, part, sessions};

const APART: Span = Span::seconds(5);

/// The store, if it can be read.
pub(super) async fn look(
    config: &Config,
    report: &mut Report,
) -> Result<Option<PgStore>, ServeError> {
    let settings = sessions(&config.database)?;
    let tls = "Set database.tls to the mode verify-full, with the authority in caFile.";
    match Session::connect(&settings)
        .await
        .map(|session| session.protection)
    {
        Ok(Protection::Local) => report.ok("database", "a primary on this host"),
        Ok(Protection::Verified) => report.ok("database", "a primary, over TLS"),
        Ok(Protection::Unverified) => {
            report.warn("database", "its certificate is not checked", tls)
        }
        Ok(Protection::None) => report.fail("database", "on another host, without TLS", tls),
        Err(error) => {
            report.fail("database", error, to_connect(error));
            return Ok(None);
        }
    }
    let pool = Pool::new(settings).map_err(|_| part("database", "gives no sessions"))?;
    if let Err(error) = migrate::check(&pool).await {
        report.fail("database schema", error, to_fit(error));
        return Ok(None);
    }
    report.ok("database schema", "is this version's");
    let store = PgStore::new(pool);
    // A slow answer is no difference of clocks.
    let (before, told, after) = (now(), store.clock().await, now());
    match told.map(|told| (before - told).max(told - after)) {
        Ok(apart) if apart <= APART => report.ok("database clock", "agrees with this host's"),
        Ok(apart) => report.fail(
            "database clock",
            format!("{} s apart from this host's", apart.as_seconds()),
            "Run NTP on both hosts.",
        ),
        Err(_) => report.fail(
            "database clock",
            "cannot be read",
            "Look at PostgreSQL's log.",
        ),
    }
    Ok(Some(store))
}

const fn to_connect(error: ConnectError) -> &'static str {
    use ConnectError as E;
    match error {
        E::Unreachable => "Start PostgreSQL, or correct host and port in database.dsn.",
        E::Standby => "Name the primary in database.dsn, or promote this standby.",
        E::Refused => "Look at PostgreSQL's log and at its max_connections.",
        E::Plain | E::Tls => "Set ssl = on in PostgreSQL, with a certificate.",
        E::Expired => "Renew PostgreSQL's certificate.",
        E::Name => "Name the host in database.dsn as its certificate does.",
        E::Authority | E::Authorities => "Put its authority into database.tls.caFile.",
        E::ClientCertificate | E::ClientKey => "Correct certFile and keyFile of database.tls.",
        E::Absent => "Create the database, or correct its name in database.dsn.",
        E::Password | E::Login => "Check the user, database.passwordFile and pg_hba.conf.",
    }
}

const fn to_fit(error: MigrateError) -> &'static str {
    let MigrateError::Mismatch(mismatch) = error else {
        return "Check that the user of database.dsn owns the tables.";
    };
    match mismatch {
        Mismatch::Absent { .. } => "Run `bronzeward migrate`.",
        Mismatch::Older { .. } => "Back up, stop every server, and run `bronzeward migrate`.",
        Mismatch::Newer { .. } => "Install the newer version. The only way back is a restore.",
        Mismatch::Edited { .. } | Mismatch::Gap { .. } => {
            "Install the build that migrated this database, or restore a backup."
        }
    }
}

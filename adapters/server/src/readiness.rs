//! What keeps a process from serving, as `GET /readyz` names it.
//!
//! OpenBao and the identity provider are no part of it: without them much is served still, and a
//! balancer that takes every process out of use serves nothing.

use std::sync::Arc;
use std::time::Duration;

use bronzeward_core::recovery::StartMode;
use bronzeward_http::app::Unready;
use bronzeward_postgres::migrate::{self, MigrateError};
use bronzeward_postgres::session::Pool;
use bronzeward_postgres::tx::Mode;
use bronzeward_wake::Shutdown;

use crate::paced::Paced;

/// The database is looked at once in this time, however many ask.
const FRESH: Duration = Duration::from_secs(1);
/// How long the database may take; a balancer that asks does not wait for long either.
const DEADLINE: Duration = Duration::from_millis(900);

/// Looks at the database, at how this process was started, and whether it stops.
pub(crate) fn unready(
    pool: Pool,
    shutdown: Shutdown,
    start_mode: impl Fn() -> StartMode + Send + Sync + 'static,
) -> Unready {
    let kept = Arc::new(Paced::new(FRESH, move || {
        let pool = pool.clone();
        async move { database(&pool).await }
    }));
    Arc::new(move || {
        let kept = Arc::clone(&kept);
        // Before its entry such a process serves that alone.
        let recovery = matches!(start_mode(), StartMode::Recovery { entered: None, .. });
        let recovery = recovery.then_some("recovery");
        let stopping = shutdown.asked().then_some("stopping");
        Box::pin(async move {
            let database = *kept.value().await;
            database
                .into_iter()
                .chain(recovery)
                .chain(stopping)
                .collect()
        })
    })
}

/// What is wrong with the database: nothing else can be told of one that does not answer.
async fn database(pool: &Pool) -> Option<&'static str> {
    let looked = async {
        match migrate::check(pool).await {
            Err(MigrateError::Mismatch(_)) => return Some("schema"),
            Err(MigrateError::Connect(_) | MigrateError::Store(_) | MigrateError::Unread(_)) => {
                return Some("database");
            }
            Ok(()) => {}
        }
        // A standby refuses to begin this.
        match pool.begin(Mode::Write).await {
            Ok(tx) => {
                tx.rollback().await;
                None
            }
            Err(_) => Some("read-only"),
        }
    };
    let looked = tokio::time::timeout(DEADLINE, looked).await;
    looked.unwrap_or(Some("database"))
}

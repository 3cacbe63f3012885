//! Migrations: embedded, numbered, forward only.
//!
//! They run with the service stopped. A server that starts on another schema than its own
//! refuses to go on.

use std::fmt;
use std::time::Duration;

use bronzeward_engine::ports::store::StoreError;
use bronzeward_words::id::EpochId;
use diesel::prelude::*;
use diesel::sql_types::Bool;
use sha2::{Digest, Sha256};

use crate::advisory::{AdvisoryLock, Class, Hold};
use crate::schema::{dependency_monitor, installation_state, schema_migrations};
use crate::session::{ConnectError, Limits, Pool, Session, Settings};
use crate::time::clock_timestamp;
use crate::tx::{Mode, Transaction};

/// One step of the schema.
#[derive(Clone, Copy)]
pub struct Migration {
    pub version: i32,
    pub name: &'static str,
    pub sql: &'static str,
    /// The checksum under which databases of released versions hold it, where a comment of the file
    /// has changed since: what it does never does.
    pub published: Option<[u8; 32]>,
}

/// The first file as commit 76a4d2c published it.
const PUBLISHED: [u8; 32] = [
    0xce, 0x85, 0x8c, 0xac, 0x6f, 0x2f, 0x29, 0x31, 0xc7, 0x43, 0xfd, 0x76, 0x5d, 0xf0, 0xc5, 0x73,
    0x71, 0x0a, 0x70, 0x06, 0x3f, 0x36, 0x08, 0xe7, 0x25, 0xcc, 0xe2, 0xdf, 0xc3, 0x99, 0x4e, 0xf6,
];

macro_rules! migration {
    ($version:literal, $name:literal, $file:literal) => {
        Migration {
            version: $version,
            name: $name,
            sql: include_str!(concat!(
                env!("CARGO_MANIFEST_DIR"),
                "/../../migrations/",
                $file
            )),
            published: if $version == 1 { Some(PUBLISHED) } else { None },
        }
    };
}

/// The files of `migrations/`, in order, as `build.rs` lists them.
pub const MIGRATIONS: &[Migration] = include!(concat!(env!("OUT_DIR"), "/migrations.rs"));

impl Migration {
    /// What a database keeps of the file.
    pub fn checksum(&self) -> Vec<u8> {
        let written = || Sha256::digest(self.sql.as_bytes()).into();
        self.published.unwrap_or_else(written).to_vec()
    }
}

/// What a new installation is given by the caller's entropy, and no other run uses.
#[derive(Clone)]
pub struct Founding {
    /// The installation's own epoch.
    pub epoch: EpochId,
    /// What cursors are sealed with. It has no Debug.
    pub cursor_key: [u8; 32],
}

/// How the database's schema differs from the binary's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mismatch {
    /// No migration was ever applied.
    Absent {
        binary: i32,
    },
    Older {
        database: i32,
        binary: i32,
    },
    Newer {
        database: i32,
        binary: i32,
    },
    /// The applied migration of this version is not the binary's: its text was edited.
    Edited {
        version: i32,
        binary: i32,
    },
    /// A version below the newest was never applied.
    Gap {
        version: i32,
        binary: i32,
    },
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Absent { binary } => write!(
                f,
                "the database has no schema and this binary needs version {binary}: run migrate"
            ),
            Self::Older { database, binary } => write!(
                f,
                "the database has schema version {database}, older than this binary's version \
                 {binary}: run migrate"
            ),
            Self::Newer { database, binary } => write!(
                f,
                "the database has schema version {database}, newer than this binary's version \
                 {binary}: start the binary it belongs to"
            ),
            Self::Edited { version, binary } => write!(
                f,
                "the database's migration {version} is not the one in this binary, whose schema \
                 is version {binary}: it was edited since it was applied"
            ),
            Self::Gap { version, binary } => write!(
                f,
                "the database lacks migration {version} of this binary's version {binary}"
            ),
        }
    }
}

impl std::error::Error for Mismatch {}

/// Why a run or a check did not succeed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MigrateError {
    #[error("{0}")]
    Mismatch(Mismatch),
    #[error("the database {0}")]
    Connect(#[from] ConnectError),
    #[error("the database failed the migration")]
    Store(#[from] StoreError),
    #[error("the database's schema could not be read")]
    Unread(StoreError),
}

/// Applies migrations.
pub struct Migrator<'a> {
    settings: Settings,
    migrations: &'a [Migration],
    /// False in the control of the lock's own test only.
    one_at_a_time: bool,
}

impl<'a> Migrator<'a> {
    pub fn new(settings: Settings) -> Self {
        Self::with(settings, MIGRATIONS)
    }

    fn with(settings: Settings, migrations: &'a [Migration]) -> Self {
        // A migration may take its time, and waits for another run.
        let limits = Limits {
            lock: Duration::ZERO,
            statement: Duration::ZERO,
            ..Limits::default()
        };
        Self {
            settings: settings.limited(limits),
            migrations,
            one_at_a_time: true,
        }
    }

    /// Applies what is missing, each migration in a transaction of its own; answers the
    /// versions that this run applied.
    pub async fn run(&self, founding: &Founding) -> Result<Vec<i32>, MigrateError> {
        let mut session = Session::connect(&self.settings).await?;
        let mut applied = Vec::new();
        for migration in self.migrations {
            let mut tx = session.begin(Mode::Write).await?;
            if self.one_at_a_time {
                tx.lock(AdvisoryLock::of(Class::Migration), Hold::Exclusive)
                    .await?;
            }
            let known = applied_rows(&mut tx).await?;
            match compare(&known, self.migrations) {
                Ok(()) => {}
                Err(Mismatch::Absent { .. } | Mismatch::Older { .. }) => {
                    if known.iter().all(|row| row.version != migration.version) {
                        apply(&mut tx, migration, founding).await?;
                        applied.push(migration.version);
                    }
                }
                Err(mismatch) => return Err(MigrateError::Mismatch(mismatch)),
            }
            session = tx.commit_pinned().await?;
        }
        Ok(applied)
    }
}

async fn apply(
    tx: &mut Transaction,
    migration: &Migration,
    founding: &Founding,
) -> Result<(), StoreError> {
    tx.batch(migration.sql).await?;
    let row = (
        schema_migrations::version.eq(migration.version),
        schema_migrations::name.eq(migration.name),
        schema_migrations::checksum.eq(migration.checksum()),
        schema_migrations::applied_at.eq(diesel::dsl::now),
    );
    tx.execute(diesel::insert_into(schema_migrations::table).values(row))
        .await?;
    if migration.version == 1 {
        found(tx, founding).await?;
    }
    let version = installation_state::schema_version.eq(migration.version);
    tx.execute(diesel::update(installation_state::table).set(version))
        .await?;
    Ok(())
}

/// The rows an installation begins with.
async fn found(tx: &mut Transaction, founding: &Founding) -> Result<(), StoreError> {
    let epoch = founding.epoch.to_string();
    // The writer is the trigger's to fill in.
    let insert = diesel::sql_query(
        "INSERT INTO recovery_epoch (id, origin, entered_at) \
         VALUES ($1, 'installation', clock_timestamp())",
    )
    .bind::<diesel::sql_types::Text, _>(epoch.clone());
    tx.execute(insert).await?;
    let state = (
        installation_state::current_epoch.eq(epoch),
        installation_state::recovery_mode.eq(false),
        installation_state::schema_version.eq(1),
        installation_state::cursor_key.eq(founding.cursor_key.to_vec()),
    );
    tx.execute(diesel::insert_into(installation_state::table).values(state))
        .await?;
    let monitor = dependency_monitor::progress.eq(clock_timestamp());
    tx.execute(diesel::insert_into(dependency_monitor::table).values(monitor))
        .await?;
    Ok(())
}

#[derive(Queryable, Clone)]
struct Applied {
    version: i32,
    checksum: Vec<u8>,
}

#[derive(QueryableByName)]
struct Exists {
    #[diesel(sql_type = Bool)]
    exists: bool,
}

async fn applied_rows(tx: &mut Transaction) -> Result<Vec<Applied>, StoreError> {
    let query = "SELECT to_regclass('schema_migrations') IS NOT NULL AS exists";
    let table: Exists = tx.one(diesel::sql_query(query)).await?;
    if !table.exists {
        return Ok(Vec::new());
    }
    let rows = schema_migrations::table
        .select((schema_migrations::version, schema_migrations::checksum))
        .order(schema_migrations::version);
    tx.load(rows).await
}

/// What the applied rows say of a binary with these migrations.
fn compare(applied: &[Applied], migrations: &[Migration]) -> Result<(), Mismatch> {
    let binary = migrations.last().map_or(0, |last| last.version);
    let Some(newest) = applied.last().map(|row| row.version) else {
        return Err(Mismatch::Absent { binary });
    };
    if newest > binary {
        return Err(Mismatch::Newer {
            database: newest,
            binary,
        });
    }
    for migration in migrations.iter().filter(|one| one.version <= newest) {
        let version = migration.version;
        match applied.iter().find(|row| row.version == version) {
            None => return Err(Mismatch::Gap { version, binary }),
            Some(row) if row.checksum != migration.checksum() => {
                return Err(Mismatch::Edited { version, binary });
            }
            Some(_) => {}
        }
    }
    if newest < binary {
        return Err(Mismatch::Older {
            database: newest,
            binary,
        });
    }
    Ok(())
}

/// Refuses a database whose schema is not exactly the binary's.
pub async fn check(pool: &Pool) -> Result<(), MigrateError> {
    check_against(pool, MIGRATIONS).await
}

async fn check_against(pool: &Pool, migrations: &[Migration]) -> Result<(), MigrateError> {
    pool.reach().await?;
    let begun = pool.begin(Mode::Snapshot).await;
    let mut tx = begun.map_err(MigrateError::Unread)?;
    let applied = applied_rows(&mut tx).await.map_err(MigrateError::Unread)?;
    tx.rollback().await;
    compare(&applied, migrations).map_err(MigrateError::Mismatch)
}

#[cfg(test)]
#[path = "tests/migrate.rs"]
mod tests;

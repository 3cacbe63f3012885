//! Migrations on real databases, and what their runs and a server's start refuse.

use std::time::Duration;

use super::*;
use crate::tests::heads;
use crate::tests::support::{self, founding};

/// A released migration: its checksum, as databases hold it, and the digest of its statements.
struct Released {
    version: i32,
    checksum: &'static str,
    statements: &'static str,
}

/// What databases of released versions hold. Another checksum would refuse them, and another
/// statement would leave them without it.
const RELEASED: &[Released] = &[Released {
    version: 1,
    checksum: "ce858cac6f2f2931c743fd765df0c573710a70063f3608e725cce2dfc3994ef6",
    statements: "961a1bcded77aa31e1ceef9e0103e5125deb39c22840e4f2a382931d44d631fb",
}];

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// A file's statements without its comments, and with one space wherever there is any. What stands
/// in quotes is taken as it is, a function's body too.
fn statements(sql: &str) -> String {
    let mut found = String::new();
    let mut rest = sql;
    while let Some(next) = rest.chars().next() {
        let quote = ["$$", "'"]
            .into_iter()
            .find(|quote| rest.starts_with(quote));
        let length = if let Some(quote) = quote {
            let inside = &rest[quote.len()..];
            let end = inside.find(quote).expect("a quote that ends");
            2 * quote.len() + end
        } else if rest.starts_with("--") {
            rest = &rest[rest.find('\n').unwrap_or(rest.len())..];
            continue;
        } else {
            next.len_utf8()
        };
        let (taken, left) = rest.split_at(length);
        rest = left;
        match next.is_whitespace() {
            true if found.ends_with(' ') => {}
            true => found.push(' '),
            false => found.push_str(taken),
        }
    }
    found.trim().to_owned()
}

#[test]
fn a_released_migration_does_what_it_did_under_the_checksum_that_its_databases_hold() {
    for released in RELEASED {
        let version = released.version;
        let mut ours = MIGRATIONS.iter().filter(|one| one.version == version);
        let ours = ours.next().expect("every released version");
        assert_eq!(hex(&ours.checksum()), released.checksum, "{version}");
        let digest = Sha256::digest(statements(ours.sql).as_bytes());
        assert_eq!(hex(&digest), released.statements, "{version}");
    }
}

#[test]
fn a_comment_is_no_statement_and_everything_else_is_one() {
    let one = "-- Why.\nCREATE TABLE a (b text); -- What.\nCOMMENT ON TABLE a IS 'x -- y';\n";
    let other = "CREATE  TABLE a\n (b text);\nCOMMENT ON TABLE a IS 'x -- y'; -- z";
    assert_eq!(statements(one), statements(other));
    for changed in [
        one.replace("b text", "b int"),
        one.replace("-- y", "--  y"),
        one.replace("'x -- y'", "$$x -- y$$"),
    ] {
        assert_ne!(statements(&changed), statements(one));
    }
    let body = "SELECT $$ -- said in a function\n $$";
    assert_eq!(statements(body), body);
}

#[tokio::test]
async fn a_head_that_an_earlier_version_left_in_its_old_layer_follows_its_fragment() {
    let database = support::empty().await;
    let settings = support::settings(&database);
    let before = run(settings.clone(), &MIGRATIONS[..2], true).await;
    assert_eq!(before, Ok(vec![1, 2]));
    let client = support::session(&database).await;
    let as_today = "CREATE TEMPORARY VIEW ingestion AS SELECT * FROM staging_claim";
    support::run(&client, as_today).await;
    support::inventory(&client).await;
    support::run(&client, &heads::left_behind()).await;
    assert_eq!(heads::layer(&client).await, "site");
    run(settings, MIGRATIONS, true).await.expect("the others");
    assert_eq!(heads::layer(&client).await, "cluster");
}

/// Nothing that reads the catalogue needs the repository's files to know what a row is.
#[tokio::test]
async fn every_table_says_what_a_row_is_and_cites_nothing() {
    let database = support::migrated().await;
    let client = support::session(&database).await;
    let mute = "SELECT count(*) FROM pg_class c
                 WHERE relnamespace = 'public'::regnamespace AND relkind = 'r'
                   AND coalesce(obj_description(c.oid, 'pg_class'), '') !~ '^[A-Z][^§]{9,}\\.$'";
    assert_eq!(support::count(&client, mute).await, 0);
}

const SECOND: Migration = Migration {
    version: 2,
    name: "second",
    sql: "CREATE TABLE second (id bigint PRIMARY KEY)",
    published: None,
};

fn both() -> [Migration; 2] {
    [MIGRATIONS[0], SECOND]
}

async fn run(
    settings: Settings,
    migrations: &[Migration],
    locked: bool,
) -> Result<Vec<i32>, MigrateError> {
    let mut migrator = Migrator::with(settings, migrations);
    migrator.one_at_a_time = locked;
    migrator.run(&founding()).await
}

/// Four runs that all reach the schema at the same time: a type that the first migration
/// makes is held back by a session that has made it and not committed.
async fn four_runs(locked: bool) -> (Vec<Result<Vec<i32>, MigrateError>>, i64) {
    let database = support::empty().await;
    let holder = support::session(&database).await;
    support::run(&holder, "BEGIN; CREATE DOMAIN cl_id AS text").await;
    let runs = (0..4).map(|_| {
        let settings = support::settings(&database);
        tokio::spawn(async move { run(settings, &both(), locked).await })
    });
    let runs: Vec<_> = runs.collect();
    let watcher = support::session(&database).await;
    support::until_waiting(&watcher, 4).await;
    support::run(&holder, "ROLLBACK").await;
    let mut results = Vec::new();
    for run in runs {
        results.push(run.await.expect("a run ends"));
    }
    let rows = support::count(&watcher, "SELECT count(*) FROM schema_migrations").await;
    (results, rows)
}

// covers: PA-TX-4 (migrations started four times at once are each applied once)
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn four_concurrent_runs_apply_each_version_once() {
    let (results, rows) = four_runs(true).await;
    let mut applied: Vec<i32> = results
        .into_iter()
        .flat_map(|run| run.expect("every run succeeds"))
        .collect();
    applied.sort_unstable();
    assert_eq!((applied, rows), (vec![1, 2], 2));
    // Control: without the lock, the runs that found no schema fail on the catalogue.
    let (results, _) = four_runs(false).await;
    let failed = results.iter().filter(|run| run.is_err()).count();
    assert_eq!(failed, 3, "{results:?}");
}

#[tokio::test]
async fn a_second_run_applies_nothing() {
    let database = support::empty().await;
    let settings = support::settings(&database);
    let first = Migrator::new(settings.clone()).run(&founding()).await;
    let all = MIGRATIONS.iter().map(|one| one.version).collect();
    assert_eq!(first, Ok(all));
    let other = Founding {
        epoch: EpochId::from_bits(9),
        cursor_key: [9; 32],
    };
    assert_eq!(Migrator::new(settings).run(&other).await, Ok(vec![]));
    let client = support::session(&database).await;
    let state = client
        .query_one(
            "SELECT current_epoch::text, cursor_key, recovery_mode FROM installation_state",
            &[],
        )
        .await
        .expect("the installation's row");
    assert_eq!(state.get::<_, String>(0), support::epoch().to_string());
    assert_eq!(state.get::<_, Vec<u8>>(1), [7; 32]);
    assert!(!state.get::<_, bool>(2));
}

#[tokio::test]
async fn a_failed_migration_leaves_nothing_of_itself() {
    let database = support::empty().await;
    let broken = Migration {
        sql: "CREATE TABLE second (id bigint PRIMARY KEY); SELECT 1 / 0",
        ..SECOND
    };
    let settings = support::settings(&database);
    let failed = run(settings.clone(), &[MIGRATIONS[0], broken], true).await;
    assert_eq!(failed, Err(MigrateError::Store(StoreError::Fault)));
    let client = support::session(&database).await;
    let left = "SELECT count(*) FROM pg_class WHERE relname = 'second'";
    assert_eq!(support::count(&client, left).await, 0);
    assert_eq!(run(settings, &both(), true).await, Ok(vec![2]));
    let version = "SELECT schema_version::bigint FROM installation_state";
    assert_eq!(support::count(&client, version).await, 2);
}

// covers: PA-MIG-1 (a server does not start on a missing, older, newer or edited schema)
#[tokio::test]
async fn a_start_is_refused_on_an_absent_older_newer_or_edited_schema() {
    let database = support::empty().await;
    let settings = support::settings(&database);
    let pool = support::pool(&database, 1);
    let refused = async |migrations: &[Migration]| match check_against(&pool, migrations).await {
        Err(MigrateError::Mismatch(mismatch)) => (mismatch, mismatch.to_string()),
        other => panic!("{other:?}"),
    };
    let (mismatch, text) = refused(&both()).await;
    assert_eq!(mismatch, Mismatch::Absent { binary: 2 });
    assert!(text.contains("version 2"), "{text}");

    assert_eq!(run(settings.clone(), &both()[..1], true).await, Ok(vec![1]));
    assert_eq!(check_against(&pool, &both()[..1]).await, Ok(()));
    let (mismatch, text) = refused(&both()).await;
    assert_eq!(
        mismatch,
        Mismatch::Older {
            database: 1,
            binary: 2
        }
    );
    assert!(
        text.contains("version 1") && text.contains("version 2"),
        "{text}"
    );

    assert_eq!(run(settings.clone(), &both(), true).await, Ok(vec![2]));
    let (mismatch, text) = refused(&both()[..1]).await;
    assert_eq!(
        mismatch,
        Mismatch::Newer {
            database: 2,
            binary: 1
        }
    );
    assert!(
        text.contains("version 2") && text.contains("version 1"),
        "{text}"
    );

    let edited = Migration {
        sql: "CREATE TABLE second (id integer PRIMARY KEY)",
        ..SECOND
    };
    let (mismatch, text) = refused(&[MIGRATIONS[0], edited]).await;
    assert_eq!(
        mismatch,
        Mismatch::Edited {
            version: 2,
            binary: 2
        }
    );
    assert!(text.contains("migration 2"), "{text}");
    // A run refuses it as a start does, and changes nothing.
    let again = run(settings, &[MIGRATIONS[0], edited], true).await;
    assert_eq!(again, Err(MigrateError::Mismatch(mismatch)));
}

#[tokio::test]
async fn an_unreachable_database_is_told_from_one_that_refuses() {
    let mut settings = Settings::parse("postgres://nobody@127.0.0.1:1/none").expect("an address");
    settings.connect = Duration::from_secs(5);
    let refused = Migrator::new(settings).run(&founding()).await;
    assert_eq!(
        refused,
        Err(MigrateError::Connect(ConnectError::Unreachable))
    );
}

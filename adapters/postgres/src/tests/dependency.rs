//! Versions that releases depend on: who waits for whom, what a session takes along when it
//! ends, and in which order alerts are numbered.

use std::collections::BTreeSet;
use std::time::Duration;

use bronzeward_core::dependency::status::Status;
use bronzeward_core::dependency::{Class, Reason};
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    DependencyReads, DependencySession, InClasses, Insert, List, Lock, LockMode, Locks,
    MonitorStep, Page, Patience, Read, Sessions, Set, Snapshot, Store, StoreError, StoreTx,
    TheMonitor,
};
use bronzeward_words::id::DependencyId;
use tokio_postgres::Client;

use super::support::{self, epoch, id};
use crate::store::PgStore;

const PATIENCE: Patience = Patience {
    idle: Duration::from_secs(30),
    open: Some(Duration::from_secs(30)),
};

fn dependency(number: u8) -> DependencyId {
    DependencyId::parse(&id("dep", number)).expect("an identifier")
}

/// Retained versions of this many objects.
async fn retained(client: &Client, versions: u8) {
    for number in 0..versions {
        let (of, object) = (id("dep", number), object(number));
        support::run(
            client,
            &format!(
                "INSERT INTO dependency_status (id, provider, provider_object, version, created,
                     class, first_retained_at, observed_from, recorded_at)
                 VALUES ('{of}', 'kv', '{object}', 1, 'c', 'retained', now(), now(), now())"
            ),
        )
        .await;
    }
}

fn object(number: u8) -> String {
    format!("gen/{number}")
}

// covers: DM-10 (a loss that is found while a release is published stops it, or names it)
#[tokio::test]
async fn a_publication_and_a_record_of_one_version_wait_for_each_other() {
    let database = support::migrated().await;
    let watcher = support::session(&database).await;
    retained(&watcher, 1).await;
    let store = PgStore::new(support::pool(&database, 2));
    let objects = [object(0)].into();
    let share = Some(LockMode::Share);
    let update = Some(LockMode::Update);

    let mut publishes = store.begin().await.expect("a transaction");
    let held = publishes.hold_statuses(&objects, share).await;
    assert_eq!(held.expect("the row").len(), 1);
    let mut records = store.begin().await.expect("a transaction");
    let recording = tokio::spawn(async move {
        let row = records
            .lock_rows(&BTreeSet::from([dependency(0)]), update)
            .await
            .map(|mut rows| rows.pop());
        (records, row)
    });
    support::until_waiting(&watcher, 1).await;
    publishes.commit().await.expect("it commits");
    let (mut records, row) = recording.await.expect("it goes on");
    let row = row.expect("it is locked").expect("a row");

    // The other way round: the publication sees what was recorded meanwhile.
    let mut publishes = store.begin().await.expect("a transaction");
    let publishing = tokio::spawn(async move { publishes.hold_statuses(&objects, share).await });
    support::until_waiting(&watcher, 1).await;
    let status = Status {
        class: Class::Unknown,
        reason: Some(Reason::Absent),
        unknown_since: Some(row.status.recorded_at),
        lasting_alert: Some(row.status.recorded_at),
        scheduled: Some("later".to_owned()),
        warned: Some("sooner".to_owned()),
        answered: Some(DbTime::from_seconds(7)),
        ..row.status
    };
    let recorded = records.set(dependency(0), status.clone()).await;
    recorded.expect("it is recorded");
    let read = records.read(dependency(0)).await;
    assert_eq!(read.expect("it reads").expect("a row").status, status);
    records.commit().await.expect("it commits");
    let held = publishing.await.expect("it goes on").expect("the row");
    assert_eq!(held[0].class, Class::Unknown);
}

/// Waits until so many versions are held by sessions.
async fn until_held(client: &Client, wanted: i64) {
    let held = "SELECT count(*) FROM pg_locks l JOIN pg_database d ON d.oid = l.database \
                WHERE d.datname = current_database() AND locktype = 'advisory' AND classid = 6";
    let deadline = std::time::Instant::now() + Duration::from_secs(30);
    while support::count(client, held).await != wanted {
        let late = std::time::Instant::now() > deadline;
        assert!(!late, "{wanted} versions were never held");
    }
}

// covers-part: DM-14 (a session that stood still for too long holds and records nothing)
#[tokio::test]
async fn what_a_session_holds_goes_with_it_and_nothing_begins_on_one_that_has_ended() {
    let database = support::migrated().await;
    let watcher = support::session(&database).await;
    let store = PgStore::new(support::pool(&database, 1));
    let first = store.session(PATIENCE).await.expect("a session");
    let second = store.session(PATIENCE).await.expect("a session");
    assert_eq!(first.try_hold(dependency(0)).await, Ok(true));
    assert_eq!(second.try_hold(dependency(0)).await, Ok(false));
    // Transactions come and go on it; the hold stays.
    for _ in 0..2 {
        let tx = first.begin().await.expect("a transaction");
        assert!(matches!(first.begin().await, Err(StoreError::Unavailable)));
        tx.commit().await.expect("it commits");
        first.snapshot().await.expect("a snapshot").close().await;
        first.clock().await.expect("the time");
    }
    assert_eq!(second.try_hold(dependency(0)).await, Ok(false));
    first.let_go(dependency(0)).await.expect("it lets go");
    assert_eq!(second.try_hold(dependency(0)).await, Ok(true));

    // A transaction that failed ends its session.
    let mut tx = second.begin().await.expect("a transaction");
    let absent = tx.insert(&absent()).await;
    assert!(
        matches!(absent, Err(StoreError::Integrity(_))),
        "{absent:?}"
    );
    drop(tx);
    until_held(&watcher, 0).await;
    assert_eq!(
        second.try_hold(dependency(0)).await,
        Err(StoreError::Unavailable)
    );

    // So does the server, where it stands still.
    let hasty = Patience {
        idle: Duration::from_millis(100),
        ..PATIENCE
    };
    // On a busy machine it can stand still for that long before it holds anything.
    let deadline = std::time::Instant::now() + Duration::from_secs(30);
    let paused = loop {
        assert!(std::time::Instant::now() < deadline, "none was in time");
        let Ok(session) = store.session(hasty).await else {
            continue;
        };
        let held = session.try_hold(dependency(0)).await;
        if held != Err(StoreError::Unavailable) {
            assert_eq!(held, Ok(true));
            break session;
        }
    };
    until_held(&watcher, 0).await;
    assert_eq!(first.try_hold(dependency(0)).await, Ok(true));
    assert!(matches!(paused.begin().await, Err(StoreError::Unavailable)));
}

/// An alert of an epoch that never was.
fn absent() -> bronzeward_engine::ports::store::DependencyAlert {
    use bronzeward_core::dependency::status::AlertKind;
    use bronzeward_engine::ports::store::{AlertRow, DependencyAlert};
    use bronzeward_words::id::{DependencyAlertId, EpochId};
    DependencyAlert {
        row: AlertRow {
            id: DependencyAlertId::from_bits(1),
            kind: AlertKind::MonitorStalled,
            subject: None,
            epoch: EpochId::from_bits(99),
            at: DbTime::from_seconds(1),
        },
        releases: Default::default(),
    }
}

fn stall(number: u8) -> String {
    format!(
        "INSERT INTO dependency_alert (id, kind, epoch, at)
         VALUES ('{}', 'monitor-stalled', '{}', now())",
        id("dal", number),
        epoch()
    )
}

/// The alerts after a number, as a log finds them.
async fn unlogged(store: &PgStore, after: i64) -> Vec<(i64, String)> {
    let mut snapshot = store.snapshot().await.expect("a snapshot");
    let found = snapshot.unlogged_alerts(after, 10).await;
    snapshot.close().await;
    let found = found.expect("it reads").into_iter();
    found
        .map(|(number, alert)| (number, alert.row.id.to_string()))
        .collect()
}

// covers-part: DM-11 (an alert that commits late has a later number, and its line)
#[tokio::test]
async fn alerts_become_visible_in_the_order_of_their_numbers() {
    let database = support::migrated().await;
    let (watcher, late) = (
        support::session(&database).await,
        support::session(&database).await,
    );
    let store = PgStore::new(support::pool(&database, 1));
    support::run(&late, &format!("BEGIN; {}", stall(0))).await;
    let early = support::session(&database).await;
    let waiting = tokio::spawn(async move {
        support::run(&early, &stall(1)).await;
    });
    support::until_waiting(&watcher, 1).await;
    assert_eq!(unlogged(&store, 0).await, []);
    support::run(&late, "COMMIT").await;
    waiting.await.expect("it goes on");
    let found = unlogged(&store, 0).await;
    assert_eq!(found, [(1, id("dal", 0)), (2, id("dal", 1))]);

    // The control: a number that is taken without the lock is passed by a later one.
    let unlocked = "CREATE OR REPLACE FUNCTION bw_number_alert() RETURNS trigger \
                    LANGUAGE plpgsql AS $$ BEGIN \
                    NEW.seq := nextval('dependency_alert_seq'); RETURN NEW; END $$";
    support::run(&watcher, unlocked).await;
    support::run(&late, &format!("BEGIN; {}", stall(2))).await;
    support::run(&watcher, &stall(3)).await;
    assert_eq!(unlogged(&store, 2).await, [(4, id("dal", 3))]);
    support::run(&late, "COMMIT").await;
    assert_eq!(unlogged(&store, 4).await, []);
}

#[tokio::test]
async fn the_monitors_progress_never_goes_back() {
    let database = support::migrated().await;
    let store = PgStore::new(support::pool(&database, 1));
    let mut tx = store.begin().await.expect("a transaction");
    let founded = tx.monitor_progress().await.expect("the row").at;
    let later = founded + bronzeward_core::time::Span::seconds(60);
    for step in [
        MonitorStep::Passed(later),
        MonitorStep::Recorded(founded),
        MonitorStep::Stalled(later),
        MonitorStep::Logged(7),
    ] {
        tx.set(TheMonitor, step).await.expect("it advances");
    }
    let most = Some(Duration::from_secs(5));
    let row = tx.lock_monitor(Some(LockMode::Update), most).await;
    let row = row.expect("the row");
    assert_eq!((row.at, row.last_pass), (later, Some(later)));
    assert_eq!((row.last_stall, row.logged), (Some(later), 7));
    assert_eq!(tx.try_lock_alert_log(most).await, Ok(true));
    tx.commit().await.expect("it commits");
}

#[tokio::test]
async fn versions_are_listed_by_class_a_page_at_a_time() {
    let database = support::migrated().await;
    let client = support::session(&database).await;
    retained(&client, 5).await;
    let lost = "UPDATE dependency_status SET class = 'lost', reason = 'destroyed' \
                WHERE provider_object IN ('gen/1', 'gen/3', 'gen/4')";
    support::run(&client, lost).await;
    let store = PgStore::new(support::pool(&database, 1));
    let mut snapshot = store.snapshot().await.expect("a snapshot");
    let mut pages = Vec::new();
    let mut after = None;
    loop {
        let page = Page {
            after,
            ..Page::first(2)
        };
        let found = snapshot
            .list(&InClasses([Class::Lost, Class::Blocked].to_vec()), &page)
            .await
            .expect("it reads");
        let objects = found.items.iter().map(|row| row.dependency.object.clone());
        pages.push(objects.collect::<Vec<_>>());
        after = found.items.last().map(|row| row.id);
        if !found.more {
            break;
        }
    }
    assert_eq!(pages, [vec!["gen/1", "gen/3"], vec!["gen/4"]]);
}

//! Statements that wait for company, and statements that stay prepared.

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    ActFilter, Insert, List, NewServiceIdentity, Page, Snapshot, Store, StoreError,
};
use bronzeward_engine::tx::{Abort, Failure, Kind, transact};
use bronzeward_harness::postgres::Database;
use bronzeward_words::id::PrincipalId;
use diesel::sql_query;
use diesel::sql_types::BigInt;
use tokio_postgres::Client;

use super::support::{self, id};
use crate::session::Pool;
use crate::store::PgStore;
use crate::tx::{Mode, Transaction};

const MACHINES: &str = "SELECT count(*) FROM machine";
const TAKEN: StoreError = StoreError::Unique("machine_smbios_uuid_key");

#[derive(diesel::QueryableByName)]
struct Number {
    #[diesel(sql_type = BigInt)]
    count: i64,
}

async fn number(tx: &mut Transaction, sql: &str) -> Result<i64, StoreError> {
    Ok(tx.one::<Number>(sql_query(sql)).await?.count)
}

/// With two machines.
async fn furnished() -> (Database, Client, Pool) {
    let database = support::migrated().await;
    let client = support::session(&database).await;
    support::inventory(&client).await;
    let pool = support::pool(&database, 1);
    (database, client, pool)
}

/// A deferring transaction that is to insert machines of these numbers and UUIDs.
async fn inserting(pool: &Pool, machines: &[(u8, u8)]) -> Transaction {
    let mut tx = pool.begin_deferring(Mode::Write).await.expect("a session");
    for (machine, uuid) in machines {
        let insert = sql_query(support::machine(*machine, *uuid));
        tx.post(insert).await.expect("it is only queued");
    }
    tx
}

#[tokio::test]
async fn deferred_writes_are_carried_out_in_order_and_the_first_failure_keeps_its_name() {
    let (_database, client, pool) = furnished().await;
    // The second time all is prepared, and goes out at once.
    for _ in 0..2 {
        let mut tx = inserting(&pool, &[(2, 2), (4, 4)]).await;
        assert_eq!(number(&mut tx, MACHINES).await, Ok(4));
        tx.rollback().await;
        let mut tx = inserting(&pool, &[(2, 2), (3, 2), (4, 4)]).await;
        assert_eq!(number(&mut tx, MACHINES).await, Err(TAKEN));
        assert_eq!(tx.commit().await, Err(StoreError::Fault));
        let tx = inserting(&pool, &[(2, 2), (3, 2), (4, 4)]).await;
        assert_eq!(tx.commit().await, Err(TAKEN));
        let mut tx = inserting(&pool, &[(2, 2)]).await;
        let both = sql_query("UPDATE machine SET frozen = frozen");
        tx.post_one(both).await.expect("it is only queued");
        assert_eq!(tx.commit().await, Err(StoreError::Fault));
        inserting(&pool, &[(2, 2)]).await.rollback().await;
        assert_eq!(support::count(&client, MACHINES).await, 2);
        assert_eq!(pool.in_use(), (1, 0));
    }
    assert_eq!(inserting(&pool, &[(2, 2)]).await.commit().await, Ok(()));
    assert_eq!(support::count(&client, MACHINES).await, 3);
}

#[tokio::test]
async fn a_write_that_failed_comes_before_the_refusal_that_followed_it() {
    let (_database, _client, pool) = furnished().await;
    let (store, human) = (PgStore::new(pool), id("idn", 0).parse().expect("an id"));
    let ended = transact::<_, (), (), _, _>(&store, Kind::Job, async |tx| {
        let mut open = tx.open();
        for number in [7, 8] {
            let new = NewServiceIdentity::of(PrincipalId::from_bits(number), "twice", human);
            open.rows().insert(&new).await?;
        }
        Err(Abort::Refused(()))
    });
    let ended = ended.await;
    let named = matches!(ended, Err(Failure::Unique("principal_name_key")));
    assert!(named, "{ended:?}");
}

#[tokio::test]
async fn a_session_prepares_each_statement_once_and_keeps_a_bounded_number() {
    let (_database, _client, pool) = furnished().await;
    let mut tx = pool.begin(Mode::Write).await.expect("a transaction");
    let update = "UPDATE machine SET frozen = frozen";
    for _ in 0..3 {
        assert_eq!(tx.execute(sql_query(update)).await, Ok(2));
    }
    let runs = "SELECT generic_plans + custom_plans AS count FROM pg_prepared_statements \
                WHERE statement LIKE 'UPDATE%'";
    assert_eq!(number(&mut tx, runs).await, Ok(3));

    let kept = "SELECT count(*) FROM pg_prepared_statements";
    let before = number(&mut tx, kept).await;
    let terms: Vec<_> = (1..=101).map(|place| format!("${place}")).collect();
    let sum = sql_query(format!("SELECT {} AS count", terms.join(" + "))).into_boxed();
    let sum = (1..=101_i64).fold(sum, |sum, term| sum.bind::<BigInt, _>(term));
    assert_eq!(tx.one::<Number>(sum).await.map(|sum| sum.count), Ok(5151));
    assert_eq!(number(&mut tx, kept).await, before);

    for one in 0..450 {
        let query = format!("SELECT {one}::bigint AS count");
        assert_eq!(number(&mut tx, &query).await, Ok(one));
    }
    assert!(number(&mut tx, kept).await.is_ok_and(|kept| kept <= 400));
    tx.rollback().await;
}

#[tokio::test]
async fn acts_since_a_time_are_all_listed_although_the_clock_went_back() {
    let (_database, client, pool) = furnished().await;
    let (who, epoch) = (id("idn", 0), support::epoch());
    let acts = [(10, 50), (5_000, 300), (9_000, 90), (20_000, 100)];
    for (place, (seq, second)) in (0..).zip(acts) {
        let insert = format!(
            "INSERT INTO act (id, seq, principal_id, principal_kind, action, subjects, epoch, at)
             OVERRIDING SYSTEM VALUE
             VALUES ('{}', {seq}, '{who}', 'human', 'a', '[]', '{epoch}', to_timestamp({second}))",
            id("act", place)
        );
        support::run(&client, &insert).await;
    }
    let mut snapshot = PgStore::new(pool).snapshot().await.expect("a snapshot");
    for (since, listed) in [
        (100, vec![300, 100]),
        (50, vec![50, 300, 90, 100]),
        (301, vec![]),
    ] {
        let filter = ActFilter {
            since: Some(DbTime::from_seconds(since)),
            ..ActFilter::default()
        };
        let page = snapshot.list(&filter, &Page::first(10)).await;
        let times = page.expect("a page").items.into_iter();
        let times: Vec<_> = times.map(|act| act.at.as_seconds()).collect();
        assert_eq!(times, listed);
    }
    snapshot.close().await;
}

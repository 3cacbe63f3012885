//! What inputs and rows cost in PostgreSQL, and what it refuses of a collection.

use std::collections::BTreeMap;

use bronzeward_core::request::Fingerprint;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::provider::Ciphertext;
use bronzeward_engine::ports::store::{
    BodyCleared, BodyOf, Find, Guard, InputBy, InputEnd, InputKey, KeptInputs, NewInput, Read,
    RowsChanged, RowsOf, Save, Set, Store, StoreError, StoreTx, Whole, Written,
};
use bronzeward_harness::postgres::Database;
use bronzeward_observed::collection::{Collection, Place, Row, RowChanges, Source};
use bronzeward_observed::input::Input;
use bronzeward_words::id::{Id, Kind};
use bronzeward_words::observed::Normalization;
use diesel::sql_types::BigInt;

use super::support::{self, epoch, id};
use crate::store::{PgStore, PgTx};

const PRODUCER: &str = "cloud:actions/inventory.toml";
const AT: DbTime = DbTime::from_seconds(1_800_000_000);
/// Far more than a row holds in its own page.
const BODY: usize = 100_000;

fn first<K: Kind>(prefix: &str) -> Id<K> {
    Id::parse(&id(prefix, 0)).expect("an identifier")
}

/// A database with a sender and modules.
async fn furnished() -> (Database, PgStore) {
    let database = support::migrated().await;
    let client = support::session(&database).await;
    support::inventory(&client).await;
    let (who, act, modules, epoch) = (id("idn", 0), id("act", 0), id("ocf", 0), epoch());
    let rows = format!(
        "INSERT INTO act (id, principal_id, principal_kind, action, subjects, epoch, at)
         VALUES ('{act}', '{who}', 'human', 'modules-changed', '[]', '{epoch}', now());
         INSERT INTO observed_modules
         VALUES ('{modules}', '', '', '', '{who}', 'publisher', '{epoch}', '{act}', now())"
    );
    support::run(&client, &rows).await;
    let store = PgStore::new(support::pool(&database, 1));
    (database, store)
}

fn key(sequence: i64) -> InputKey {
    InputKey(PRODUCER.to_owned(), sequence)
}

async fn admit(tx: &mut PgTx, sequence: i64, slots: i64, bytes: usize) {
    let input = Input {
        producer: PRODUCER.to_owned(),
        slot: sequence % slots,
        sequence,
        submission_id: sequence.to_string(),
        fingerprint: Fingerprint {
            digest: [0; 32],
            key: None,
        },
        read_at: sequence,
        collections: BTreeMap::new(),
        modules: first("ocf"),
        normalization: Normalization::Pending,
        failures: BTreeMap::new(),
        body_bytes: bytes as i64,
        verification: None,
        sender: first("idn"),
        epoch: epoch(),
        received_at: AT,
        ended_at: None,
    };
    let body = Ciphertext::parse(&format!("vault:v1:{}", "A".repeat(bytes))).unwrap();
    tx.set(Whole, NewInput(input, body)).await.unwrap();
}

async fn end(tx: &mut PgTx, sequence: i64) {
    let end = InputEnd {
        normalization: Normalization::Applied,
        failures: BTreeMap::new(),
        at: AT,
    };
    let ended = tx.save(key(sequence), &Guard::new(), end).await;
    assert_eq!(ended, Ok(Written::Written));
}

/// How often the session has scanned the receipts whole, and fetched a page of bodies.
async fn cost(tx: &mut PgTx) -> (i64, i64) {
    let query = diesel::dsl::sql::<(BigInt, BigInt)>(
        "SELECT pg_stat_get_xact_numscans(oid), pg_stat_get_xact_blocks_fetched(reltoastrelid)
           FROM pg_class WHERE relname = 'observed_input'",
    );
    tx.one(query).await.unwrap()
}

#[tokio::test]
async fn receipts_are_read_and_ended_by_indexes_and_without_their_bodies() {
    let (_database, store) = furnished().await;
    let mut tx = store.begin().await.unwrap();
    for sequence in 1..=3 {
        admit(&mut tx, sequence, 1024, BODY).await;
    }
    let cleared = "
        INSERT INTO observed_input
        SELECT producer_digest, n, producer, n, n, fingerprint, NULL, n, collections, modules_id,
               'applied', failures, 0, NULL, principal_id, epoch, received_at, received_at, NULL
          FROM observed_input, generate_series(4, 1023) n WHERE sequence = 1;
        ANALYZE observed_input";
    tx.tx.batch(cleared).await.unwrap();

    let before = cost(&mut tx).await;
    // PostgreSQL may plan a statement without its values from the sixth time on.
    for _ in 0..8 {
        assert_eq!(tx.find(&KeptInputs).await.unwrap().len(), 3);
        let of = || PRODUCER.to_owned();
        for by in [
            InputBy::Slot(of(), 2),
            InputBy::Submission(of(), "2".into()),
        ] {
            assert_eq!(tx.read(by).await.unwrap().unwrap().sequence, 2);
        }
        end(&mut tx, 2).await;
    }
    assert_eq!(cost(&mut tx).await, before);

    // Control: both are counted where they happen.
    tx.read(BodyOf(key(2))).await.unwrap().unwrap();
    let scan = "SELECT max(read_at) FROM observed_input";
    tx.tx.batch(scan).await.unwrap();
    let after = cost(&mut tx).await;
    assert!(after.0 > before.0 && after.1 > before.1, "{after:?}");
}

#[tokio::test]
async fn the_room_of_replaced_receipts_and_cleared_bodies_is_used_again() {
    let (database, store) = furnished().await;
    let client = support::session(&database).await;
    let mut sizes = Vec::new();
    for round in 0..10 {
        let mut tx = store.begin().await.unwrap();
        for sequence in round * 8..(round + 1) * 8 {
            admit(&mut tx, sequence, 8, BODY).await;
            end(&mut tx, sequence).await;
            if sequence % 2 == 0 {
                tx.set(key(sequence), BodyCleared).await.unwrap();
            }
        }
        tx.commit().await.unwrap();
        let size = "SELECT pg_total_relation_size('observed_input')";
        sizes.push(support::count(&client, size).await);
        support::run(&client, "VACUUM observed_input").await;
    }
    // Less than three rounds' bodies, after eight more of them.
    assert!(sizes[9] - sizes[1] < 3 * 8 * BODY as i64, "{sizes:?}");
}

fn collection(read_at: i64) -> Collection {
    Collection {
        latest: Some(Place {
            read_at,
            sequence: 1,
        }),
        ..Collection::new(PRODUCER, "server")
    }
}

#[tokio::test]
async fn ten_thousand_rows_are_written_at_once_and_go_at_once() {
    let (_database, store) = furnished().await;
    let of = || RowsOf(PRODUCER.to_owned(), "server".to_owned());
    let row = |number: i64| Row {
        key: format!("{number:05}"),
        name: None,
        values: BTreeMap::new(),
        written_by: Source {
            place: Place {
                read_at: number,
                sequence: 1,
            },
            submission_id: String::new(),
            sender: first("idn"),
        },
    };
    let all: Vec<Row> = (0..10_000).map(row).collect();
    let gone = all[1..].iter().map(|row| row.key.clone()).collect();
    let mut tx = store.begin().await.unwrap();
    tx.set(Whole, collection(1)).await.unwrap();
    for (written, gone, left) in [(all.clone(), Vec::new(), 10_000), (Vec::new(), gone, 1)] {
        let changes = RowsChanged(RowChanges { written, gone }, AT);
        tx.set(of(), changes).await.unwrap();
        let mut found = tx.find(&of()).await.unwrap();
        found.sort_by(|one, other| one.key.cmp(&other.key));
        assert!(found == all[..left]);
        // Rows of one statement have its number within the transaction.
        let statements = "SELECT count(DISTINCT cmin::text) FROM observed_row WHERE key <> '00000'";
        let statements = diesel::dsl::sql::<BigInt>(statements);
        assert_eq!(tx.one::<i64, _>(statements).await, Ok(1));
    }
}

#[tokio::test]
async fn the_latest_read_of_a_collection_does_not_move_back() {
    let (database, store) = furnished().await;
    let back = async || {
        let mut tx = store.begin().await?;
        tx.set(Whole, collection(2)).await?;
        tx.set(Whole, collection(1)).await?;
        tx.commit().await
    };
    let trigger = "observed_collection_moves_on";
    assert_eq!(back().await, Err(StoreError::Integrity(trigger)));
    database.drop_object(trigger).await.unwrap();
    assert_eq!(back().await, Ok(()));
}

//! Collections and their rows.

use bronzeward_engine::ports::store::{AllCollections, Find, RowsChanged, RowsOf, Set, Whole};
use bronzeward_observed::collection::{Collection, Place, Row, Source};
use bronzeward_words::id::PrincipalId;
use bronzeward_words::observed::FailureCode;
use diesel::prelude::*;
use diesel::sql_types::{Array, BigInt, Binary, Nullable, Text};

use super::digest;
use crate::convert::Out;
use crate::schema::{observed_collection, observed_row};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::Encode;
use crate::stored::spelling::{spelled, texts};
use crate::stored::{Stored, loaded, replace, stored};

texts!(FailureCode);

spelled! {
    Source as (i64, i64, String, PrincipalId), |it| {
        (it.place.read_at, it.place.sequence, it.submission_id.clone(), it.sender)
    }, |(read_at, sequence, submission_id, sender)| {
        Some(Self { place: Place { read_at, sequence }, submission_id, sender })
    };
}

stored!(Collection in observed_collection {
    producer,
    name,
    recipe,
    latest: (latest_read_at, latest_sequence),
    complete: (complete_read_at, complete_sequence, complete_submission, complete_sender),
    failure,
    floor: (floor_read_at, floor_sequence),
    rows: row_count,
    authority_epoch,
});

impl<M: Access> Find<AllCollections, Collection> for PgRows<M> {
    async fn find(&mut self, _: &AllCollections) -> Out<Vec<Collection>> {
        use observed_collection::{name, producer, table};
        self.rows(table.select(Collection::COLUMNS).order((producer, name)))
            .await
    }
}

impl Set<Whole, Collection> for PgTx {
    async fn set(&mut self, _: Whole, collection: Collection) -> Out<()> {
        let key = digest(&[&collection.producer, &collection.name]);
        replace!(self, observed_collection[collection_digest: key] { [Collection]: collection })
    }
}

loaded!(Row in observed_row {
    key,
    name,
    values: row_values,
    written_by: (read_at, sequence, submission, sender),
});

impl<M: Access> Find<RowsOf, Row> for PgRows<M> {
    async fn find(&mut self, RowsOf(producer, name): &RowsOf) -> Out<Vec<Row>> {
        let query = observed_row::table
            .filter(observed_row::collection_digest.eq(digest(&[producer, name])))
            .filter(observed_row::gone_at.is_null());
        self.rows(query.select(Row::COLUMNS)).await
    }
}

const WRITE: &str = "\
    INSERT INTO observed_row (collection_digest, key_digest, key, name, row_values, read_at, \
                              sequence, submission, sender) \
    SELECT $1::bytea, * FROM unnest($2::bytea[], $3::text[], $4::text[], $5::text[], $6::bigint[], \
                                    $7::bigint[], $8::text[], $9::text[]) \
    ON CONFLICT (collection_digest, key_digest) DO UPDATE \
    SET name = excluded.name, row_values = excluded.row_values, read_at = excluded.read_at, \
        sequence = excluded.sequence, submission = excluded.submission, \
        sender = excluded.sender, gone_at = NULL";

fn column<T>(rows: &[Row], of: impl Fn(&Row) -> T) -> Vec<T> {
    rows.iter().map(of).collect()
}

impl Set<RowsOf, RowsChanged> for PgTx {
    async fn set(&mut self, of: RowsOf, RowsChanged(changes, at): RowsChanged) -> Out<()> {
        let collection = digest(&[&of.0, &of.1]);
        let rows = &changes.written;
        if !rows.is_empty() {
            let write = diesel::sql_query(WRITE)
                .bind::<Binary, _>(collection.clone())
                .bind::<Array<Binary>, _>(column(rows, |row| digest(&[&row.key])))
                .bind::<Array<Text>, _>(column(rows, |row| row.key.clone()))
                .bind::<Array<Nullable<Text>>, _>(column(rows, |row| row.name.clone()))
                .bind::<Array<Text>, _>(column(rows, |row| row.values.raw()))
                .bind::<Array<BigInt>, _>(column(rows, |row| row.written_by.place.read_at))
                .bind::<Array<BigInt>, _>(column(rows, |row| row.written_by.place.sequence))
                .bind::<Array<Text>, _>(column(rows, |row| row.written_by.submission_id.clone()))
                .bind::<Array<Text>, _>(column(rows, |row| row.written_by.sender.raw()));
            self.execute(write).await?;
        }
        if !changes.gone.is_empty() {
            let keys: Vec<_> = changes.gone.iter().map(|key| digest(&[key])).collect();
            let gone = observed_row::table
                .filter(observed_row::collection_digest.eq(collection))
                .filter(observed_row::key_digest.eq_any(keys));
            self.execute(diesel::update(gone).set(observed_row::gone_at.eq(at.raw())))
                .await?;
        }
        Ok(())
    }
}

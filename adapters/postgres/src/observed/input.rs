//! Producers' ledgers, and the receipts and bodies of their inputs.

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::provider::Ciphertext;
use bronzeward_engine::ports::store::{
    BodyCleared, BodyOf, Find, Guard, InputBy, InputEnd, InputKey, KeptInputs, LedgerOf, NewInput,
    Read, Save, Set, Whole, Written,
};
use bronzeward_observed::input::{Input, Ledger};
use bronzeward_words::observed::Normalization;
use diesel::dsl::{And, Eq, Filter};
use diesel::prelude::*;
use diesel::upsert::excluded;

use super::digest;
use crate::convert::Out;
use crate::guard::{predicate, written};
use crate::schema::observed_input::{self, dsl};
use crate::schema::observed_producer;
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::raws;
use crate::stored::spelling::{spelled, texts};
use crate::stored::{Assigned, Stored, replace, stored, values};
use crate::time::Stamp;

texts!(Normalization);

spelled! {
    Vec<DbTime> as Vec<Option<Stamp>>, |it| raws(it.iter().map(Some)), |times| {
        times.into_iter().map(|time| Some(time?.0)).collect()
    };
}

stored!(Ledger in observed_producer { producer, last_sequence, retired_read_at, recent });

impl<M: Access> Read<LedgerOf, Ledger> for PgRows<M> {
    async fn read(&mut self, of: LedgerOf) -> Out<Option<Ledger>> {
        let row = observed_producer::table.find(digest(&[&of.0]));
        self.row(row.select(Ledger::COLUMNS)).await
    }
}

impl Set<Whole, Ledger> for PgTx {
    async fn set(&mut self, _: Whole, ledger: Ledger) -> Out<()> {
        replace!(self, observed_producer[producer_digest: digest(&[&ledger.producer])] {
            [Ledger]: ledger
        })
    }
}

// The body is not among them: a large one lies apart, and is not read for a receipt.
stored!(Input in observed_input {
    producer,
    slot,
    sequence,
    submission_id: submission,
    fingerprint: (fingerprint, fingerprint_key),
    read_at,
    collections,
    modules: modules_id,
    normalization,
    failures,
    body_bytes,
    verification: read_id,
    sender: principal_id,
    epoch,
    received_at,
    ended_at,
});

type Numbered = And<Eq<dsl::producer_digest, Vec<u8>>, Eq<dsl::sequence, i64>>;

fn receipt(InputKey(producer, number): InputKey) -> Filter<observed_input::table, Numbered> {
    let own = dsl::producer_digest.eq(digest(&[&producer]));
    observed_input::table.filter(own.and(dsl::sequence.eq(number)))
}

impl<M: Access> Read<InputBy, Input> for PgRows<M> {
    async fn read(&mut self, by: InputBy) -> Out<Option<Input>> {
        let (InputBy::Submission(producer, _) | InputBy::Slot(producer, _)) = &by;
        let own = observed_input::table.filter(dsl::producer_digest.eq(digest(&[producer])));
        let own = own.select(Input::COLUMNS).into_boxed();
        let query = match by {
            InputBy::Submission(_, id) => own.filter(dsl::submission.eq(id)),
            InputBy::Slot(_, number) => own.filter(dsl::slot.eq(number)),
        };
        self.row(query).await
    }
}

impl<M: Access> Read<BodyOf, Ciphertext> for PgRows<M> {
    async fn read(&mut self, of: BodyOf) -> Out<Option<Ciphertext>> {
        let kept = receipt(of.0).filter(dsl::body.is_not_null());
        self.row(kept.select(dsl::body.assume_not_null())).await
    }
}

impl<M: Access> Find<KeptInputs, Input> for PgRows<M> {
    async fn find(&mut self, _: &KeptInputs) -> Out<Vec<Input>> {
        let kept = observed_input::table
            .filter(dsl::body.is_not_null())
            .select(Input::COLUMNS);
        self.rows(kept.order((dsl::received_at, dsl::producer, dsl::sequence)))
            .await
    }
}

impl Set<Whole, NewInput> for PgTx {
    async fn set(&mut self, _: Whole, NewInput(input, sealed): NewInput) -> Out<()> {
        let new = values!(observed_input {
            producer_digest: digest(&[&input.producer]),
            [Input]: input,
            body: sealed,
        });
        let insert = diesel::insert_into(observed_input::table).values(new);
        let taken = insert
            .on_conflict((dsl::producer_digest, dsl::slot))
            .do_update();
        // The body is sent once.
        let statement = taken.set((input.assigned(), dsl::body.eq(excluded(dsl::body))));
        self.post_one(statement).await
    }
}

impl Save<InputKey, InputEnd> for PgTx {
    async fn save(&mut self, key: InputKey, guard: &Guard, end: InputEnd) -> Out<Written> {
        let ended = values!(observed_input {
            normalization: end.normalization,
            failures: end.failures,
            ended_at: end.at,
        });
        let row = receipt(key).filter(predicate::<observed_input::table>(guard)?);
        written(self.execute(diesel::update(row).set(ended)).await?)
    }
}

impl Set<InputKey, BodyCleared> for PgTx {
    async fn set(&mut self, key: InputKey, _: BodyCleared) -> Out<()> {
        let cleared = (dsl::body.eq(None::<String>), dsl::body_bytes.eq(0));
        let update = diesel::update(receipt(key)).set(cleared);
        self.post_one(update).await
    }
}

//! Inputs, and the collections and rows that they give.

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::provider::Ciphertext;
use bronzeward_engine::ports::store::{
    AllCollections, BodyCleared, BodyOf, Find, Guard, InputBy, InputEnd, InputKey, KeptInputs,
    LedgerOf, NewInput, Read, RowsChanged, RowsOf, Save, Set, Whole, Written,
};
use bronzeward_observed::collection::{self, Collection};
use bronzeward_observed::input::{Input, Ledger};

use crate::change::watched;
use crate::pg::Row;
use crate::pg::session::Session;
use crate::store::guard::{Columns, written};
use crate::store::kept::{Out, kept};

/// A receipt with its body, while that is kept.
#[derive(Clone, Debug)]
pub struct KeptInput {
    pub input: Input,
    pub body: Option<Ciphertext>,
}

/// A row of a collection. One that is gone stays in its table.
#[derive(Clone, Debug)]
pub struct KeptRow {
    pub producer: String,
    pub collection: String,
    pub row: collection::Row,
    pub gone_at: Option<DbTime>,
}

impl Row<String> for Ledger {}
watched!(KeptInput, (String, i64), Input);
watched!(Collection, (String, String), Collection);
watched!(KeptRow, (String, String, String), Resource);

kept!(Ledger as "observed_producer", |_: String, _| {});
kept!(KeptInput as "observed_input", |_: (String, i64), of| {
    checks {
        "observed_input_body": of.body.is_none() == (of.input.body_bytes == 0)
            && (of.body.is_some() || !of.input.is_pending()),
    }
    unique {
        "observed_input_submission": Some((&of.input.producer, &of.input.submission_id)),
        "observed_input_sequence": Some((&of.input.producer, of.input.sequence)),
    }
    parents { principal_id: of.input.sender }
});

impl Session {
    /// The producer's receipt that `is` admits, within a statement that has begun.
    fn receipt(&self, producer: &str, is: impl Fn(&Input) -> bool) -> Option<KeptInput> {
        self.look(|tables, eye| {
            let mut all = tables.observed.inputs.values(eye);
            all.find(|of| of.input.producer == producer && is(&of.input))
                .cloned()
        })
    }

    /// An UPDATE of an input that `fits`.
    async fn change_input(
        &mut self,
        what: &'static str,
        InputKey(producer, sequence): InputKey,
        fits: impl Fn(&Input) -> bool,
        change: impl FnOnce(&mut KeptInput),
    ) -> Out<Written> {
        self.statement(what).await?;
        let found = self.receipt(&producer, |input| input.sequence == sequence && fits(input));
        let Some(mut row) = found else {
            return Ok(written(false));
        };
        change(&mut row);
        self.passes(&row)?;
        self.put((producer, row.input.slot), row)?;
        Ok(written(true))
    }
}

impl Read<LedgerOf, Ledger> for Session {
    async fn read(&mut self, LedgerOf(producer): LedgerOf) -> Out<Option<Ledger>> {
        self.statement("read ledger").await?;
        Ok(self.version::<_, Ledger>(&producer).as_deref().cloned())
    }
}

impl Set<Whole, Ledger> for Session {
    async fn set(&mut self, _: Whole, new: Ledger) -> Out<()> {
        self.upsert("set ledger", new.producer.clone(), new).await
    }
}

impl Read<InputBy, Input> for Session {
    async fn read(&mut self, by: InputBy) -> Out<Option<Input>> {
        self.statement("read input").await?;
        let found = match &by {
            InputBy::Submission(of, id) => self.receipt(of, |input| input.submission_id == *id),
            InputBy::Slot(of, slot) => self.receipt(of, |input| input.slot == *slot),
        };
        Ok(found.map(|of| of.input))
    }
}

impl Read<BodyOf, Ciphertext> for Session {
    async fn read(&mut self, BodyOf(InputKey(of, sequence)): BodyOf) -> Out<Option<Ciphertext>> {
        self.statement("read body").await?;
        let found = self.receipt(&of, |input| input.sequence == sequence);
        Ok(found.and_then(|of| of.body))
    }
}

impl Find<KeptInputs, Input> for Session {
    async fn find(&mut self, _: &KeptInputs) -> Out<Vec<Input>> {
        let kept = |of: &KeptInput| of.body.as_ref().map(|_| of.input.clone());
        let mut found = self.select("read kept inputs", kept).await?;
        found.sort_by_key(|input| (input.received_at, InputKey::of(input)));
        Ok(found)
    }
}

impl Set<Whole, NewInput> for Session {
    async fn set(&mut self, _: Whole, NewInput(input, body): NewInput) -> Out<()> {
        let (key, body) = ((input.producer.clone(), input.slot), Some(body));
        self.upsert("set input", key, KeptInput { input, body })
            .await
    }
}

impl Save<InputKey, InputEnd> for Session {
    async fn save(&mut self, key: InputKey, guard: &Guard, end: InputEnd) -> Out<Written> {
        let now = Session::now(self);
        let fits = |input: &Input| {
            let columns = Columns {
                state: Some(input.normalization.as_str()),
                ..Columns::default()
            };
            columns.satisfy(guard, now)
        };
        let next = |KeptInput { input, .. }: &mut KeptInput| {
            input.normalization = end.normalization;
            input.failures = end.failures;
            input.ended_at = Some(end.at);
        };
        self.change_input("end input", key, fits, next).await
    }
}

impl Set<InputKey, BodyCleared> for Session {
    async fn set(&mut self, key: InputKey, _: BodyCleared) -> Out<()> {
        let next = |of: &mut KeptInput| (of.body, of.input.body_bytes) = (None, 0);
        match self.change_input("clear body", key, |_| true, next).await? {
            Written::Written => Ok(()),
            Written::Stale => Err(self.fault()),
        }
    }
}

impl Find<AllCollections, Collection> for Session {
    async fn find(&mut self, _: &AllCollections) -> Out<Vec<Collection>> {
        self.select("read collections", |of: &Collection| Some(of.clone()))
            .await
    }
}

impl Set<Whole, Collection> for Session {
    async fn set(&mut self, _: Whole, new: Collection) -> Out<()> {
        let key = (new.producer.clone(), new.name.clone());
        self.statement("set collection").await?;
        let old = self.version::<_, Collection>(&key);
        let moves_on = old.is_none_or(|old| old.latest <= new.latest);
        self.check("observed_collection_moves_on", moves_on)?;
        self.put(key, new)
    }
}

impl Find<RowsOf, collection::Row> for Session {
    async fn find(&mut self, RowsOf(producer, name): &RowsOf) -> Out<Vec<collection::Row>> {
        let there = |of: &KeptRow| {
            let is = of.producer == *producer && of.collection == *name && of.gone_at.is_none();
            is.then(|| of.row.clone())
        };
        self.select("read rows", there).await
    }
}

impl Set<RowsOf, RowsChanged> for Session {
    async fn set(&mut self, of: RowsOf, RowsChanged(changes, at): RowsChanged) -> Out<()> {
        self.statement("set rows").await?;
        let RowsOf(producer, collection) = of;
        let key = |key: &String| (producer.clone(), collection.clone(), key.clone());
        for row in changes.written {
            let kept = KeptRow {
                producer: producer.clone(),
                collection: collection.clone(),
                row,
                gone_at: None,
            };
            self.put(key(&kept.row.key), kept)?;
        }
        for gone in changes.gone.iter().map(key) {
            let old = self.version::<_, KeptRow>(&gone);
            if let Some(mut kept) = old.as_deref().cloned() {
                kept.gone_at = Some(at);
                self.put(gone, kept)?;
            }
        }
        Ok(())
    }
}

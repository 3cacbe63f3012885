//! Records and their columns, said once; Diesel checks them against the schema.
//!
//! How one value is spelled in its columns is in `spelling.rs`.

pub(crate) mod listed;
pub(crate) mod raw;
pub(crate) mod spelling;

use bronzeward_engine::ports::store::{Page, Paged};
use diesel::query_builder::Query;
use diesel::query_dsl::methods::LimitDsl;
use futures::future::BoxFuture;

use crate::convert::Out;
use crate::session::Pool;
use crate::session::statement::Load;
use crate::store::{Access, PgRows};
use crate::stored::raw::{Decode, Raw, RawOf, Sql};
use crate::tx::Asked;

/// A record that is read from columns of one table.
pub(crate) trait Stored {
    type Columns;
    const COLUMNS: Self::Columns;
}

/// A record that is written to the columns that it is read from.
pub(crate) trait Assigned {
    type Values;
    fn assigned(&self) -> Self::Values;
    fn put(&self, row: &mut listed::Cells);
}

/// A record's columns as they are loaded, for one that needs more to be whole.
pub(crate) type Loaded<R> = RawOf<<R as Stored>::Columns>;

/// The columns of a field: the one of its own name, `column`, `(one, other)`, or `[Record]`.
macro_rules! field {
    ($what:ident $table:ident $name:ident $(, $value:expr)?) => {
        $crate::stored::field!($what $table $name $name $(, $value)?)
    };
    (types $table:ident $name:tt [$record:ty]) => { <$record as $crate::stored::Stored>::Columns };
    (names $table:ident $name:tt [$record:ty]) => { <$record as $crate::stored::Stored>::COLUMNS };
    (pairs $table:ident $name:tt [$record:ty]) => { <$record as $crate::stored::Assigned>::Values };
    (assign $table:ident $name:tt [$record:ty], $value:expr) => {
        <$record as $crate::stored::Assigned>::assigned(&$value)
    };
    (assign $table:ident $name:tt ($($column:ident),+), $value:expr) => {{
        let ($($column),+) = $crate::stored::raw::Encode::raw(&$value);
        ($($crate::stored::raw::assign($crate::schema::$table::$column, $column)),+)
    }};
    (assign $table:ident $name:tt $column:ident, $value:expr) => {{
        let raw = $crate::stored::raw::Encode::raw(&$value);
        $crate::stored::raw::assign($crate::schema::$table::$column, raw)
    }};
    (pairs $table:ident $name:tt $column:ident) => {
        $crate::stored::raw::Pair<$crate::schema::$table::$column>
    };
    ($what:ident $table:ident $name:tt $column:ident) => { $crate::schema::$table::$column };
    ($what:ident $table:ident $name:tt ($($column:ident),+)) => {
        ($($crate::stored::field!($what $table $column)),+)
    };
}

pub(crate) use field;

/// A record that is only read: `loaded!(Record in table { field, field: columns })`.
///
/// `by Key` behind it gives the verb `Read` over the primary key. `beside (field: Type)` names
/// fields from elsewhere; such a record is decoded from `(loaded, field)`.
macro_rules! loaded {
    ($record:ident in $table:ident $fields:tt by $key:ty) => {
        $crate::stored::loaded!($record in $table $fields);

        impl<M: $crate::store::Access> bronzeward_engine::ports::store::Read<$key, $record>
            for $crate::store::PgRows<M>
        {
            async fn read(&mut self, key: $key) -> $crate::convert::Out<Option<$record>> {
                let key = $crate::stored::raw::Encode::raw(&key);
                let row = diesel::QueryDsl::find($crate::schema::$table::table, key);
                let columns = <$record as $crate::stored::Stored>::COLUMNS;
                self.row(diesel::QueryDsl::select(row, columns)).await
            }
        }
    };
    ($record:ident in $table:ident { $($name:ident $(: $columns:tt)?),+ $(,)? }
        $(beside ($($more:ident: $of:ty),+))?) => {
        impl $crate::stored::Stored for $record {
            type Columns = ($($crate::stored::field!(types $table $name $($columns)?),)+);
            const COLUMNS: Self::Columns =
                ($($crate::stored::field!(names $table $name $($columns)?),)+);
        }

        #[allow(unused_parens)]
        impl $crate::stored::raw::Decode<($crate::stored::Loaded<$record> $($(, $of)+)?)>
            for $record
        {
            fn decode(
                (($($name,)+) $($(, $more)+)?): ($crate::stored::Loaded<$record> $($(, $of)+)?),
            ) -> $crate::convert::Out<Self> {
                Ok(Self { $($name: $crate::stored::raw::Decode::decode($name)?,)+ $($($more,)+)? })
            }
        }
    };
}

pub(crate) use loaded;

/// [`loaded`] for a record that is written too.
macro_rules! stored {
    ($record:ident in $table:ident { $($name:ident $(: $columns:tt)?),+ $(,)? } $($rest:tt)*) => {
        $crate::stored::loaded!($record in $table { $($name $(: $columns)?),+ } $($rest)*);

        impl $crate::stored::Assigned for $record {
            type Values = ($($crate::stored::field!(pairs $table $name $($columns)?),)+);

            fn assigned(&self) -> Self::Values {
                ($($crate::stored::field!(assign $table $name $($columns)?, self.$name),)+)
            }

            fn put(&self, row: &mut $crate::stored::listed::Cells) {
                $($crate::stored::listed::cells!(row $table $name $($columns)?, self.$name);)+
            }
        }
    };
}

pub(crate) use stored;

/// What an INSERT or an UPDATE writes: `values!(table { columns: value })`.
macro_rules! values {
    ($table:ident { $($columns:tt: $value:expr),+ $(,)? }) => {
        ($($crate::stored::field!(assign $table _ $columns, $value),)+)
    };
}

pub(crate) use values;

/// [`values`] from options: columns whose value is `None` are left alone.
macro_rules! changes {
    ($table:ident { $($columns:tt: $value:expr),+ $(,)? }) => {
        ($($value.as_ref().map(|value| $crate::stored::field!(assign $table _ $columns, *value)),)+)
    };
}

pub(crate) use changes;

/// Inserts one row of [`values`], or one `for` each of some items.
macro_rules! insert {
    ($tx:ident, $table:ident, $values:expr) => {{
        let insert = diesel::insert_into($crate::schema::$table::table).values($values);
        $tx.post(insert).await
    }};
    ($tx:ident, $table:ident for $item:pat in $items:expr => $values:tt) => {{
        let mut rows = Vec::new();
        for $item in $items {
            rows.push($crate::stored::values!($table $values));
        }
        while !rows.is_empty() {
            // A statement's parameters stay far below the protocol's 65,535.
            let some: Vec<_> = rows.drain(..rows.len().min(1000)).collect();
            $crate::stored::insert!($tx, $table, some)?;
        }
        $crate::convert::Out::Ok(())
    }};
    ($tx:ident, $table:ident $values:tt) => {
        $crate::stored::insert!($tx, $table, $crate::stored::values!($table $values))
    };
}

pub(crate) use insert;

/// Inserts the row of a key, or gives the one that is there these [`values`].
macro_rules! replace {
    ($tx:ident, $table:ident[$column:ident: $key:expr] $values:tt) => {{
        let key = $crate::schema::$table::$column;
        let values = $crate::stored::values!($table $values);
        let insert = diesel::insert_into($crate::schema::$table::table);
        let insert = insert.values((key.eq($key), values.clone()));
        $tx.post_one(insert.on_conflict(key).do_update().set(values)).await
    }};
}

pub(crate) use replace;

/// Updates the row of a key if it is as the guard says.
macro_rules! save {
    ($tx:ident, $table:ident, $key:expr, $guard:expr, $values:expr) => {{
        let row = $crate::schema::$table::table.find($crate::stored::raw::Encode::raw(&$key));
        let update = diesel::update(row.filter($crate::guard::predicate($guard)?)).set($values);
        $crate::guard::written($tx.execute(update).await?)
    }};
}

pub(crate) use save;

/// Updates the row of a key and counts its revision; gives the number of rows.
macro_rules! revise {
    ($tx:ident, $table:ident[$key:expr] $values:tt) => {{
        let row = $crate::schema::$table::table.find($crate::stored::raw::Encode::raw(&$key));
        let revision = $crate::schema::$table::revision;
        let values = ($crate::stored::values!($table $values), revision.eq(revision + 1));
        $tx.execute(diesel::update(row).set(values)).await
    }};
}

pub(crate) use revise;

/// [`insert`] for what a person decided: `$decided` has `by`, `epoch`, `act` and `at`.
macro_rules! fact {
    ($tx:ident, $decided:expr, $table:ident { $($own:tt)+ }) => {
        $crate::stored::insert!($tx, $table {
            (principal_id, role): $decided.by,
            epoch: $decided.epoch,
            act_id: $decided.act,
            at: $decided.at,
            $($own)+
        })
    };
}

pub(crate) use fact;

/// Narrows a boxed query to the rows that have each value which is given.
macro_rules! narrow {
    ($query:ident, $table:ident { $($column:ident: $value:expr),+ $(,)? }) => {$(
        if let Some(value) = &$value {
            $query = $query.filter($crate::stored::field!(assign $table $column, value));
        }
    )+};
}

pub(crate) use narrow;

impl Pool {
    /// [`PgRows::rows`] of a query that is a transaction by itself.
    pub(crate) fn rows<'a, T, Q>(&'a self, query: Q) -> BoxFuture<'a, Out<Vec<T>>>
    where
        Q: Query<SqlType: Sql> + Load<Raw<Q::SqlType>> + Send + 'a,
        T: Decode<Raw<Q::SqlType>> + 'a,
    {
        let rows = self.read_alone(query);
        Box::pin(async { rows.await?.into_iter().map(T::decode).collect() })
    }
}

impl<M: Access> PgRows<M> {
    /// Queues a query, so that it shares a round trip with the next one.
    pub(crate) fn ask<Q>(&mut self, query: Q) -> Out<Asked<Raw<Q::SqlType>>>
    where
        Q: Query<SqlType: Sql> + Load<Raw<Q::SqlType>>,
    {
        self.tx.ask(query)
    }

    /// [`Self::rows`] of a query that was asked.
    pub(crate) fn answer<'a, T, R>(&'a mut self, asked: Asked<R>) -> BoxFuture<'a, Out<Vec<T>>>
    where
        R: Send + 'static,
        T: Decode<R> + 'a,
    {
        let rows = self.tx.answer(asked);
        Box::pin(async { rows.await?.into_iter().map(T::decode).collect() })
    }

    /// What a query selects, as the engine's types.
    pub(crate) fn rows<'a, T, Q>(&'a mut self, query: Q) -> BoxFuture<'a, Out<Vec<T>>>
    where
        Q: Query<SqlType: Sql> + Load<Raw<Q::SqlType>>,
        T: Decode<Raw<Q::SqlType>> + 'a,
    {
        let rows = self.load(query);
        Box::pin(async { rows.await?.into_iter().map(T::decode).collect() })
    }

    /// As many of a boxed query's [`Self::rows`] as a page holds.
    pub(crate) fn page<'a, T, Q, K>(
        &'a mut self,
        query: Q,
        page: &Page<K>,
    ) -> BoxFuture<'a, Out<Paged<T>>>
    where
        Q: Query<SqlType: Sql> + Load<Raw<Q::SqlType>> + LimitDsl<Output = Q>,
        T: Decode<Raw<Q::SqlType>> + 'a,
    {
        let limit = page.limit;
        let rows = self.rows(LimitDsl::limit(query, i64::from(limit) + 1));
        Box::pin(async move { Ok(Paged::from_overfetched(rows.await?, limit)) })
    }

    /// The first of [`Self::rows`]. The query limits itself where more could match.
    pub(crate) fn row<'a, T, Q>(&'a mut self, query: Q) -> BoxFuture<'a, Out<Option<T>>>
    where
        Q: Query<SqlType: Sql> + Load<Raw<Q::SqlType>>,
        T: Decode<Raw<Q::SqlType>> + 'a,
    {
        let row = self.optional(query);
        Box::pin(async { row.await?.map(T::decode).transpose() })
    }
}

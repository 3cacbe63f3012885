//! Any number of rows in one INSERT whose text does not depend on their number.
//!
//! The rows travel as one parameter of JSON. A list of VALUES would have a parameter for each cell,
//! and be parsed and planned anew each time.

use std::fmt::Write as _;

use diesel::Column;
use diesel::sql_types::Jsonb;
use serde_json::{Map, Value};

use crate::convert::Out;
use crate::store::PgTx;
use crate::stored::raw::{RawOf, Sql};
use crate::time::Stamp;

/// A column's value as PostgreSQL reads it from JSON.
pub(crate) trait Cell {
    fn cell(self) -> Value;
}

macro_rules! as_it_is {
    ($($raw:ty),+) => {$(
        impl Cell for $raw {
            fn cell(self) -> Value {
                self.into()
            }
        }
    )+};
}

as_it_is!(String, bool, i16, i32, i64, Value);

impl Cell for Vec<u8> {
    fn cell(self) -> Value {
        let mut text = String::from("\\x");
        for byte in self {
            let _never_fails = write!(text, "{byte:02x}");
        }
        text.into()
    }
}

impl Cell for Stamp {
    /// A time beyond the calendar is written as a text that its column refuses.
    fn cell(self) -> Value {
        let time = chrono::DateTime::from_timestamp_micros(self.0.as_micros());
        time.map(|time| time.to_string()).unwrap_or_default().into()
    }
}

impl<T: Cell> Cell for Option<T> {
    fn cell(self) -> Value {
        self.map_or(Value::Null, T::cell)
    }
}

impl<T: Cell> Cell for Vec<Option<T>> {
    fn cell(self) -> Value {
        self.into_iter().map(Cell::cell).collect()
    }
}

/// One row, by the names of its columns.
#[derive(Default)]
pub(crate) struct Cells(Map<String, Value>);

impl Cells {
    pub(crate) fn put<C>(&mut self, _: C, raw: impl Into<RawOf<C>>)
    where
        C: Column<SqlType: Sql>,
        RawOf<C>: Cell,
    {
        self.0.insert(C::NAME.to_owned(), raw.into().cell());
    }
}

/// Puts a field into its columns, which are named as for `field!`.
macro_rules! cells {
    ($row:ident $table:ident $name:ident, $value:expr) => {
        $crate::stored::listed::cells!($row $table $name $name, $value)
    };
    ($row:ident $table:ident $name:tt [$record:ty], $value:expr) => {
        <$record as $crate::stored::Assigned>::put(&$value, $row)
    };
    ($row:ident $table:ident $name:tt ($($column:ident),+), $value:expr) => {{
        let ($($column),+) = $crate::stored::raw::Encode::raw(&$value);
        $($row.put($crate::schema::$table::$column, $column);)+
    }};
    ($row:ident $table:ident $name:tt $column:ident, $value:expr) => {
        $row.put($crate::schema::$table::$column, $crate::stored::raw::Encode::raw(&$value))
    };
}

pub(crate) use cells;

/// Inserts a row `for` each of some items, in their order. The values are written as for `insert!`.
macro_rules! insert_all {
    ($tx:ident, $table:ident for $item:pat in $items:expr => {
        $($columns:tt: $value:expr),+ $(,)?
    }) => {{
        let mut rows = Vec::new();
        for $item in $items {
            let mut cells = $crate::stored::listed::Cells::default();
            let row = &mut cells;
            $($crate::stored::listed::cells!(row $table _ $columns, $value);)+
            rows.push(cells);
        }
        $tx.insert_cells(stringify!($table), rows, "").await
    }};
}

pub(crate) use insert_all;

/// More machines are worth a session's planning everything anew.
const MANY: usize = 100;

impl PgTx {
    /// Comes before rows of so many machines are written. A session keeps how it checks a foreign
    /// key: if it planned that while the table was small, it would read all of it for each row.
    pub(crate) async fn plan_for(&mut self, machines: usize) -> Out<()> {
        match machines > MANY {
            true => Box::pin(self.tx.batch("DISCARD PLANS")).await,
            false => Ok(()),
        }
    }

    /// All rows have the same columns. `end` is the statement's last clause, if it has one.
    pub(crate) async fn insert_cells(
        &mut self,
        table: &str,
        rows: Vec<Cells>,
        end: &'static str,
    ) -> Out<()> {
        let Some(Cells(first)) = rows.first() else {
            return Ok(());
        };
        let columns: Vec<_> = first.keys().map(|name| format!("\"{name}\"")).collect();
        let columns = columns.join(", ");
        let sql = format!(
            "INSERT INTO \"{table}\" ({columns}) \
             SELECT {columns} FROM jsonb_populate_recordset(NULL::\"{table}\", $1) {end}"
        );
        let rows: Value = rows.into_iter().map(|Cells(row)| row).collect();
        self.post(diesel::sql_query(sql).bind::<Jsonb, _>(rows))
            .await
    }
}

//! Between Diesel and the driver: a query as its text and values, and a row as Diesel reads one.

use std::error::Error;
use std::fmt;
use std::num::NonZeroU32;
use std::ops::Range;

use bronzeward_engine::ports::store::StoreError;
use bytes::BytesMut;
use diesel::deserialize::{self, FromSqlRow};
use diesel::pg::{Pg, PgMetadataLookup, PgQueryBuilder, PgTypeMetadata, PgValue};
use diesel::query_builder::bind_collector::RawBytesBindCollector;
use diesel::query_builder::{AsQuery, QueryBuilder, QueryFragment};
use diesel::query_dsl::CompatibleType;
use diesel::row::{self, PartialRow, RowIndex, RowSealed};
use tokio_postgres::Row;
use tokio_postgres::types::{FromSql, IsNull, ToSql, Type, to_sql_checked};

use super::error;

/// In a query's text: it is planned for the values that it has, each time.
pub(crate) const BY_VALUES: &str = " /* by values */";

/// A query that is ready to be sent.
pub struct Statement {
    pub(super) text: String,
    pub(super) types: Vec<Type>,
    pub(super) values: Vec<Value>,
}

impl Statement {
    pub(crate) fn of(query: &dyn QueryFragment<Pg>) -> Result<Self, StoreError> {
        let unbuilt = || error::fault("a query of an unexpected form");
        let (mut text, mut bound) = (PgQueryBuilder::default(), RawBytesBindCollector::new());
        query.to_sql(&mut text, &Pg).map_err(|_| unbuilt())?;
        let collected = query.collect_binds(&mut bound, &mut BuiltIn, &Pg);
        collected.map_err(|_| unbuilt())?;
        let types = bound.metadata.iter();
        let types = types.map(|of| of.oid().ok().and_then(Type::from_oid));
        Ok(Self {
            text: text.finish(),
            types: types.collect::<Option<_>>().ok_or_else(unbuilt)?,
            values: bound.binds.into_iter().map(Value).collect(),
        })
    }

    /// Whether it would leave nothing behind outside a transaction.
    pub(super) fn only_reads(&self) -> bool {
        self.text.starts_with("SELECT")
    }

    /// How many bytes its values have.
    pub(crate) fn size(&self) -> usize {
        let values = self.values.iter().filter_map(|value| value.0.as_ref());
        values.map(Vec::len).sum()
    }
}

/// A query whose rows are `U`.
pub trait Load<U> {
    fn statement(self) -> Result<Statement, StoreError>;
    fn decode(row: &Row) -> deserialize::Result<U>;
}

impl<Q, U, S> Load<U> for Q
where
    Q: AsQuery<Query: QueryFragment<Pg>, SqlType: CompatibleType<U, Pg, SqlType = S>>,
    U: FromSqlRow<S, Pg>,
{
    fn statement(self) -> Result<Statement, StoreError> {
        Statement::of(&self.as_query())
    }

    fn decode(row: &Row) -> deserialize::Result<U> {
        U::build_from_row(&Fields(row))
    }
}

/// Parameters have PostgreSQL's own types alone; no type has the number zero.
struct BuiltIn;

impl PgMetadataLookup for BuiltIn {
    fn lookup_type(&mut self, _: &str, _: Option<&str>) -> PgTypeMetadata {
        PgTypeMetadata::new(0, 0)
    }
}

/// A parameter in the protocol's binary form.
pub(super) struct Value(Option<Vec<u8>>);

/// The driver logs parameters by this.
impl fmt::Debug for Value {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.write_str("..")
    }
}

type Unfit = Box<dyn Error + Sync + Send>;

impl ToSql for Value {
    fn to_sql(&self, _: &Type, out: &mut BytesMut) -> Result<IsNull, Unfit> {
        let Some(bytes) = &self.0 else {
            return Ok(IsNull::Yes);
        };
        out.extend_from_slice(bytes);
        Ok(IsNull::No)
    }

    fn accepts(_: &Type) -> bool {
        true
    }

    to_sql_checked!();
}

struct Fields<'r>(&'r Row);

impl RowSealed for Fields<'_> {}

impl<'r> row::Row<'r, Pg> for Fields<'r> {
    type InnerPartialRow = Self;
    type Field<'f>
        = Field<'f>
    where
        Self: 'f,
        'r: 'f;

    fn field_count(&self) -> usize {
        self.0.len()
    }

    fn get<'f, I>(&'f self, index: I) -> Option<Field<'f>>
    where
        'r: 'f,
        Self: RowIndex<I>,
    {
        Field::of(self.0, self.idx(index)?)
    }

    fn partial_row(&self, range: Range<usize>) -> PartialRow<'_, Self> {
        PartialRow::new(self, range)
    }
}

impl RowIndex<usize> for Fields<'_> {
    fn idx(&self, place: usize) -> Option<usize> {
        (place < self.0.len()).then_some(place)
    }
}

impl RowIndex<&str> for Fields<'_> {
    fn idx(&self, name: &str) -> Option<usize> {
        let mut columns = self.0.columns().iter();
        columns.position(|column| column.name() == name)
    }
}

struct Field<'r> {
    name: &'r str,
    of_type: NonZeroU32,
    bytes: Option<Bytes<'r>>,
}

impl<'r> Field<'r> {
    fn of(row: &'r Row, place: usize) -> Option<Self> {
        let column = row.columns().get(place)?;
        Some(Self {
            name: column.name(),
            of_type: NonZeroU32::new(column.type_().oid())?,
            bytes: row.try_get(place).ok()?,
        })
    }
}

impl<'r> row::Field<'r, Pg> for Field<'r> {
    fn field_name(&self) -> Option<&str> {
        Some(self.name)
    }

    fn value(&self) -> Option<PgValue<'_>> {
        let bytes = self.bytes.as_ref()?;
        Some(PgValue::new(bytes.0, &self.of_type))
    }
}

/// A value of any type, as it came.
struct Bytes<'r>(&'r [u8]);

impl<'r> FromSql<'r> for Bytes<'r> {
    fn from_sql(_: &Type, bytes: &'r [u8]) -> Result<Self, Unfit> {
        Ok(Self(bytes))
    }

    fn accepts(_: &Type) -> bool {
        true
    }
}

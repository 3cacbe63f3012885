//! Which row a page of a list begins behind, and in which order its rows come.

use std::fmt::Display;

use bronzeward_engine::ports::store::{Order, Page};
use diesel::expression::{
    AppearsOnTable, Expression, SelectableExpression, ValidGrouping, is_aggregate,
};
use diesel::pg::Pg;
use diesel::query_builder::{AstPass, QueryFragment, QueryId};
use diesel::query_dsl::methods::{FilterDsl, OrderDsl};
use diesel::result::QueryResult;
use diesel::sql_types::{Bool, Text};

use crate::session::statement::BY_VALUES;

/// The rows of a boxed query on `table` from behind the one that the page begins after, in the
/// page's order; how many is the caller's to say. `time` is the column that the order of time
/// goes by: a time, or a number that rises with it.
pub(crate) fn begin<Q, K: Display>(
    query: Q,
    page: &Page<K>,
    table: &'static str,
    time: &'static str,
) -> Q
where
    Q: FilterDsl<Behind, Output = Q> + OrderDsl<Sorted, Output = Q>,
{
    let places = Places {
        table,
        time,
        order: page.order,
    };
    let query = query.order(Sorted(places));
    match &page.after {
        None => query,
        Some(after) => query.filter(Behind(places, after.to_string())),
    }
}

/// What gives a table's rows their places.
#[derive(Clone, Copy, Debug)]
struct Places {
    table: &'static str,
    time: &'static str,
    order: Order,
}

impl Places {
    /// Writes the columns as those of `of`, each with `way` behind it.
    fn write(self, out: &mut AstPass<'_, '_, Pg>, of: &str, way: &str) -> QueryResult<()> {
        let columns = [self.time, "id"];
        let columns = match self.order {
            Order::Own => &columns[1..],
            Order::Oldest | Order::Newest => &columns,
        };
        for (place, column) in columns.iter().enumerate() {
            if place > 0 {
                out.push_sql(", ");
            }
            out.push_identifier(of)?;
            out.push_sql(".");
            out.push_identifier(column)?;
            out.push_sql(way);
        }
        Ok(())
    }
}

/// The condition that a row stands behind the one of this identifier.
///
/// It compares whole rows, which Diesel has no words for: PostgreSQL takes that as one bound of
/// an index on time and identifier.
#[derive(Clone, Debug)]
pub(crate) struct Behind(Places, String);

impl QueryFragment<Pg> for Behind {
    fn walk_ast<'b>(&'b self, mut out: AstPass<'_, 'b, Pg>) -> QueryResult<()> {
        let Self(places, after) = self;
        out.push_sql("(");
        places.write(&mut out, places.table, "")?;
        out.push_sql(match places.order {
            Order::Own | Order::Oldest => ") > (SELECT ",
            Order::Newest => ") < (SELECT ",
        });
        places.write(&mut out, "after", "")?;
        out.push_sql(" FROM ");
        out.push_identifier(places.table)?;
        out.push_sql(" AS \"after\" WHERE \"after\".\"id\" = ");
        out.push_bind_param::<Text, _>(after)?;
        out.push_sql(")");
        Ok(())
    }
}

/// The order of a page.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sorted(Places);

impl QueryFragment<Pg> for Sorted {
    fn walk_ast<'b>(&'b self, mut out: AstPass<'_, 'b, Pg>) -> QueryResult<()> {
        let Self(places) = self;
        let way = match places.order {
            Order::Own | Order::Oldest => "",
            Order::Newest => " DESC",
        };
        places.write(&mut out, places.table, way)?;
        // Which index serves a filter depends on how rare its value is.
        out.push_sql(BY_VALUES);
        Ok(())
    }
}

macro_rules! expression {
    ($($of:ty),+) => {$(
        impl Expression for $of {
            type SqlType = Bool;
        }
        impl<T> AppearsOnTable<T> for $of {}
        impl<T> SelectableExpression<T> for $of {}
        impl<G> ValidGrouping<G> for $of {
            type IsAggregate = is_aggregate::Never;
        }
        // The statement's text tells statements apart.
        impl QueryId for $of {
            type QueryId = ();
            const HAS_STATIC_QUERY_ID: bool = false;
        }
    )+};
}
expression!(Behind, Sorted);

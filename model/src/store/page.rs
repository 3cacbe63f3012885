//! Pages of a list, and the rows of one owner.

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{Order, Page, Paged};

use crate::pg::session::Session;
use crate::pg::tables::InTable;
use crate::pg::{Eye, Table};
use crate::store::kept::Out;
use crate::store::statement::Key;

/// The rows of a list from behind the one that the page begins after, in the page's order.
/// `place` is a row's time, or a number that rises with it, and its identifier.
///
/// Filters come after this: the row that a page begins after may have left them since.
pub(super) fn begin<I, T: Ord, K: Ord + Copy>(
    rows: impl Iterator<Item = I>,
    page: &Page<K>,
    place: impl Fn(&I) -> (T, K),
) -> std::vec::IntoIter<I> {
    let mut rows: Vec<I> = rows.collect();
    let id = |row: &I| place(row).1;
    match page.order {
        Order::Own => rows.sort_by_key(id),
        Order::Oldest => rows.sort_by_key(&place),
        Order::Newest => {
            rows.sort_by_key(&place);
            rows.reverse();
        }
    }
    if let Some(after) = page.after {
        let found = rows.iter().position(|row| id(row) == after);
        // Nothing follows a row of another state of the database.
        rows.drain(..found.map_or(rows.len(), |found| found + 1));
    }
    rows.into_iter()
}

/// As many of these rows as a page holds.
pub(super) fn paged<T, K>(rows: impl Iterator<Item = T>, page: &Page<K>) -> Paged<T> {
    let rows = rows.take(usize::from(page.limit) + 1);
    Paged::from_overfetched(rows.collect(), page.limit)
}

impl Session {
    /// A page of what `pick` takes of one table's rows, which `time` orders beside their keys.
    pub(super) async fn page<K: Key + Copy, V: InTable<K>, T>(
        &mut self,
        what: &'static str,
        page: &Page<K>,
        time: fn(&V) -> DbTime,
        pick: impl Fn(&V) -> Option<T>,
    ) -> Out<Paged<T>> {
        self.statement(what).await?;
        Ok(self.look(|tables, eye| {
            let rows = begin(V::of(tables).iter(eye), page, |(id, row)| (time(row), **id));
            paged(rows.filter_map(|(_, row)| pick(row)), page)
        }))
    }
}

/// The rows of one owner in a table whose key begins with it.
pub(super) fn owned<O, V>(
    table: &Table<(O, i64), V>,
    eye: Eye,
    owner: O,
    from: i64,
    to: i64,
) -> impl DoubleEndedIterator<Item = (i64, &V)>
where
    O: Ord + Copy,
{
    let rows = table.range(eye, (owner, from)..=(owner, to));
    rows.map(|((_, number), version)| (*number, version))
}

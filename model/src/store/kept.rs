//! What the schema says of a table's rows, and the verbs that need no more than that.

use bronzeward_engine::ports::store::StoreError;

use crate::pg::RowId;
use crate::pg::tables::InTable;
use crate::store::parent::Parent;

/// What a call of the port answers.
pub(crate) type Out<T> = Result<T, StoreError>;

/// A row under the constraints of its table.
pub(crate) trait Kept<K>: InTable<K> + Clone {
    const PRIMARY: &'static str;
    /// The further unique indexes, in the order in which a row enters them.
    const UNIQUE: &'static [Unique<Self>];

    /// The checks that it fails, in the order in which the database looks: that of their names.
    fn broken(&self) -> Vec<&'static str>;

    /// Its foreign keys, in the order in which the database follows them.
    fn parents(&self, key: &K) -> Vec<(&'static str, Parent)>;
}

/// A row that statements lock.
pub(crate) trait Locked<K>: Kept<K> {
    fn lock(key: &K) -> RowId;
}

/// A unique index, and whether it holds two rows under one value.
pub(crate) struct Unique<V> {
    pub name: &'static str,
    pub same: fn(&V, &V) -> bool,
}

/// Says what a table asks of its rows; every part may be left out.
///
/// A `unique` index gives the value that it holds a row under, or `None`. `parents` are named by
/// their columns.
macro_rules! kept {
    ($type:ty as $table:literal, |$key:tt: $of:ty, $row:tt| {
        $(lock $relation:ident($bits:expr))?
        $(checks { $($check:literal: $holds:expr),+ $(,)? })?
        $(unique { $($index:literal: $value:expr),+ $(,)? })?
        $(parents { $($column:ident: $parent:expr),+ $(,)? })?
    }) => {
        #[allow(unused_variables)]
        impl $crate::store::kept::Kept<$of> for $type {
            const PRIMARY: &'static str = concat!($table, "_pkey");
            const UNIQUE: &'static [$crate::store::kept::Unique<Self>] = &[$($(
                $crate::store::kept::Unique {
                    name: $index,
                    same: |one, other| {
                        let [one, other] = [one, other].map(|$row| $value);
                        one.is_some() && one == other
                    },
                }
            ),+)?];

            fn broken(&self) -> Vec<&'static str> {
                let $row = self;
                let checks: &[(&str, bool)] = &[$($(($check, $holds)),+)?];
                checks.iter().filter(|check| !check.1).map(|check| check.0).collect()
            }

            fn parents(&self, $key: &$of) -> Vec<(&'static str, $crate::store::parent::Parent)> {
                let $row = self;
                vec![$($((concat!($table, "_", stringify!($column), "_fkey"), $parent.into())),+)?]
            }
        }

        $(impl $crate::store::kept::Locked<$of> for $type {
            fn lock($key: &$of) -> $crate::pg::RowId {
                ($crate::pg::Relation::$relation, $bits)
            }
        })?
    };
}

pub(crate) use kept;

/// `Insert` for a record that is kept as it comes: its statement's name, and its key.
macro_rules! inserted {
    ($type:ty, $what:literal, |$new:ident| $key:expr) => {
        impl bronzeward_engine::ports::store::Insert<$type> for $crate::pg::session::Session {
            async fn insert(&mut self, $new: &$type) -> $crate::store::kept::Out<()> {
                self.add($what, $key, Clone::clone($new)).await
            }
        }
    };
}

pub(crate) use inserted;

/// `Read` by the primary key, of a row as it is kept or of one field of it.
macro_rules! read_by {
    ($key:ty => $type:ty, $what:literal) => {
        $crate::store::kept::read_by!($key => $type, $what, |row: $type| *row);
    };
    ($key:ty => $type:ty, $what:literal, |$row:ident: $kept:ty| $field:expr) => {
        impl bronzeward_engine::ports::store::Read<$key, $type> for $crate::pg::session::Session {
            async fn read(&mut self, key: $key) -> $crate::store::kept::Out<Option<$type>> {
                self.statement($what).await?;
                let found = self.version::<$key, $kept>(&key);
                Ok(found.map(|$row| Clone::clone(&$field)))
            }
        }
    };
}

pub(crate) use read_by;

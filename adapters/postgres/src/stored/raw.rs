//! Values as Diesel loads and binds them, alone, optional or several together.

use diesel::expression::AsExpression;
use diesel::sql_types::{
    Array, BigInt, Binary, Bool, Integer, Jsonb, Nullable, SmallInt, SqlType, Text, Timestamptz,
};
use diesel::{Expression, ExpressionMethods};
use serde_json::Value;

use crate::convert::{Out, fault};
use crate::time::Stamp;

/// A type of the schema, and the Rust type that carries it.
pub(crate) trait Sql {
    type Raw: Send + 'static;
}

pub(crate) type Raw<S> = <S as Sql>::Raw;
pub(crate) type RawOf<C> = Raw<<C as Expression>::SqlType>;
pub(crate) type Pair<C> = diesel::dsl::Eq<C, RawOf<C>>;

/// A value on its way into its columns.
pub(crate) trait Encode {
    type Raw;
    fn raw(&self) -> Self::Raw;
}

/// A value from its columns. One that the schema's checks would have refused is a fault.
pub(crate) trait Decode<R>: Sized {
    fn decode(raw: R) -> Out<Self>;
}

/// Columns that are NULL together, as they are written.
pub(crate) trait Spread: Sized {
    type Each;
    fn spread(whole: Option<Self>) -> Self::Each;
}

/// Columns that are NULL together, as they are read.
pub(crate) trait Gather {
    type Whole;
    fn gather(self) -> Out<Option<Self::Whole>>;
}

pub(crate) fn assign<C>(column: C, raw: impl Into<RawOf<C>>) -> Pair<C>
where
    C: ExpressionMethods,
    C::SqlType: Sql + SqlType + diesel::expression::TypedExpressionType,
    RawOf<C>: AsExpression<C::SqlType>,
{
    column.eq(raw.into())
}

/// Several values for one `eq_any`.
pub(crate) fn raws<T: Encode>(values: impl IntoIterator<Item = T>) -> Vec<T::Raw> {
    values.into_iter().map(|value| value.raw()).collect()
}

macro_rules! plain {
    ($($sql:ty => $raw:ty,)+) => {$(
        impl Sql for $sql {
            type Raw = $raw;
        }
        impl Encode for $raw {
            type Raw = Self;
            fn raw(&self) -> Self {
                Clone::clone(self)
            }
        }
        impl Decode<$raw> for $raw {
            fn decode(raw: Self) -> Out<Self> {
                Ok(raw)
            }
        }
        impl Spread for $raw {
            type Each = Option<Self>;
            fn spread(whole: Option<Self>) -> Option<Self> {
                whole
            }
        }
    )+};
}

plain! {
    Text => String,
    Bool => bool,
    SmallInt => i16,
    Integer => i32,
    BigInt => i64,
    Binary => Vec<u8>,
    Jsonb => Value,
    Timestamptz => Stamp,
    Array<Nullable<Text>> => Vec<Option<String>>,
    Array<Nullable<Timestamptz>> => Vec<Option<Stamp>>,
}

impl<S: Sql> Sql for Nullable<S> {
    type Raw = Option<S::Raw>;
}

impl Encode for str {
    type Raw = String;
    fn raw(&self) -> String {
        self.to_owned()
    }
}

impl<T: Encode + ?Sized> Encode for &T {
    type Raw = T::Raw;
    fn raw(&self) -> T::Raw {
        T::raw(self)
    }
}

impl<T: Encode<Raw: Spread>> Encode for Option<T> {
    type Raw = <T::Raw as Spread>::Each;
    fn raw(&self) -> Self::Raw {
        Spread::spread(self.as_ref().map(T::raw))
    }
}

impl<R> Gather for Option<R> {
    type Whole = R;
    fn gather(self) -> Out<Self> {
        Ok(self)
    }
}

impl<R: Gather, T: Decode<R::Whole>> Decode<R> for Option<T> {
    fn decode(raw: R) -> Out<Self> {
        raw.gather()?.map(T::decode).transpose()
    }
}

/// The columns of a record, up to as many fields as are named here.
macro_rules! records {
    () => {};
    ($first:ident $($rest:ident)*) => {
        impl<$first: Sql, $($rest: Sql),*> Sql for ($first, $($rest),*) {
            type Raw = ($first::Raw, $($rest::Raw),*);
        }
        records!($($rest)*);
    };
}

records!(A B C D E F G H I J K L M N O P Q R S T U V W X Y Z A1 B1 C1 D1 E1 F1);

/// The columns of one value.
macro_rules! together {
    ($($value:ident $raw:ident $part:ident),+) => {
        impl<$($value: Encode),+> Encode for ($($value),+) {
            type Raw = ($($value::Raw),+);
            fn raw(&self) -> Self::Raw {
                let ($($part),+) = self;
                ($($part.raw()),+)
            }
        }
        impl<$($raw, $value: Decode<$raw>),+> Decode<($($raw),+)> for ($($value),+) {
            fn decode(($($part),+): ($($raw),+)) -> Out<Self> {
                Ok(($($value::decode($part)?),+))
            }
        }
        impl<$($raw),+> Spread for ($($raw),+) {
            type Each = ($(Option<$raw>),+);
            fn spread(whole: Option<Self>) -> Self::Each {
                whole.map_or_else(Default::default, |($($part),+)| ($(Some($part)),+))
            }
        }
        impl<$($raw),+> Gather for ($(Option<$raw>),+) {
            type Whole = ($($raw),+);
            fn gather(self) -> Out<Option<Self::Whole>> {
                match self {
                    ($(Some($part)),+) => Ok(Some(($($part),+))),
                    ($($part),+) if $($part.is_none())&&+ => Ok(None),
                    _ => Err(fault()),
                }
            }
        }
    };
}

together!(A R a, B S b);
together!(A R a, B S b, C T c);
together!(A R a, B S b, C T c, D U d);
together!(A R a, B S b, C T c, D U d, E V e);

//! The database's spelling of core's types, both ways.
//!
//! A value that the schema's checks would have refused reads as a fault: it means that
//! schema and program disagree.

use bronzeward_core::problem::Member;
use bronzeward_engine::ports::store::{StoreError, Written};
use bronzeward_words::id::{Id, Kind};

use crate::guard::written;

pub(crate) type Out<T> = Result<T, StoreError>;

/// A stored value outside its schema.
pub(crate) fn fault() -> StoreError {
    crate::session::error::fault("a stored value is outside its schema")
}

pub(crate) fn id<K: Kind>(text: &str) -> Out<Id<K>> {
    Id::parse(text).map_err(|_| fault())
}

/// A member tree as JSON, for `data` and `error` columns.
pub(crate) fn json(member: &Member) -> serde_json::Value {
    use serde_json::Value;
    match member {
        Member::Null => Value::Null,
        Member::Bool(value) => Value::Bool(*value),
        Member::Number(value) => Value::from(*value),
        Member::Text(text) => Value::String(text.clone()),
        Member::List(items) => Value::Array(items.iter().map(json).collect()),
        Member::Object(members) => Value::Object(
            members
                .iter()
                .map(|(name, member)| (name.clone(), json(member)))
                .collect(),
        ),
    }
}

pub(crate) fn member(value: serde_json::Value) -> Out<Member> {
    use serde_json::Value;
    Ok(match value {
        Value::Null => Member::Null,
        Value::Bool(value) => Member::Bool(value),
        Value::Number(number) => Member::Number(number.as_i64().ok_or_else(fault)?),
        Value::String(text) => Member::Text(text),
        Value::Array(items) => Member::List(items.into_iter().map(member).collect::<Out<_>>()?),
        Value::Object(members) => Member::Object(
            members
                .into_iter()
                .map(|(name, value)| Ok((name, member(value)?)))
                .collect::<Out<_>>()?,
        ),
    })
}

/// One row by key; another count is a fault, since the machine's lock is held.
pub(crate) fn one(rows: usize) -> Result<(), StoreError> {
    match written(rows)? {
        Written::Written => Ok(()),
        Written::Stale => Err(fault()),
    }
}

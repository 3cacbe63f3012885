//! A value on either side of a comparison, with its exact type.

use bronzeward_words::observed::ValueKind;
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use crate::limits::NUMBER;

/// The JSON library reads an object with a member of such a name as the JSON that this member
/// holds as text. No value with one is taken: it would come back as another, or not at all.
pub(crate) const RESERVED: &str = "$serde_json::private::";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Value {
    Missing,
    /// It looked like a secret and was not stored.
    Withheld,
    /// `4` is an integer and `4.0` a float. Members stand in the order of their names.
    Present(Json),
}

impl Value {
    pub fn of(json: Option<&Json>) -> Self {
        json.cloned().map_or(Self::Missing, Self::present)
    }

    pub fn present(mut json: Json) -> Self {
        json.sort_all_objects();
        // Only a value as a whole can be declared a float.
        if !json.is_number() {
            whole_numbers(&mut json);
        }
        Self::Present(json)
    }

    pub fn json(&self) -> Option<&Json> {
        match self {
            Self::Missing | Self::Withheld => None,
            Self::Present(json) => Some(json),
        }
    }

    pub fn kind(&self) -> ValueKind {
        match self {
            Self::Missing => ValueKind::Missing,
            Self::Withheld => ValueKind::Withheld,
            Self::Present(json) => kind_of(json),
        }
    }
}

pub fn kind_of(json: &Json) -> ValueKind {
    match json {
        Json::Null => ValueKind::Null,
        Json::Bool(_) => ValueKind::Boolean,
        Json::Number(number) if number.is_f64() => ValueKind::Float,
        Json::Number(_) => ValueKind::Integer,
        Json::String(_) => ValueKind::String,
        Json::Array(_) => ValueKind::Array,
        Json::Object(_) => ValueKind::Object,
    }
}

/// Whether both have the same type wherever both have something.
pub fn types_agree(one: &Json, other: &Json) -> bool {
    match (one, other) {
        (Json::Array(one), Json::Array(other)) => {
            one.iter().zip(other).all(|(a, b)| types_agree(a, b))
        }
        (Json::Object(one), Json::Object(other)) => one
            .iter()
            .all(|(name, a)| other.get(name).is_none_or(|b| types_agree(a, b))),
        _ => kind_of(one) == kind_of(other),
    }
}

/// A number without fraction is an integer, however it was spelled.
pub(crate) fn whole_numbers(json: &mut Json) {
    match json {
        Json::Number(number) => {
            let whole = |number: &f64| number.fract() == 0.0 && number.abs() <= NUMBER as f64;
            if let Some(whole) = number.as_f64().filter(whole) {
                *json = Json::from(whole as i64);
            }
        }
        Json::Array(items) => items.iter_mut().for_each(whole_numbers),
        Json::Object(members) => members.values_mut().for_each(whole_numbers),
        Json::Null | Json::Bool(_) | Json::String(_) => {}
    }
}

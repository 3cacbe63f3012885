//! What goes into the evaluator and what comes out of it, checked on both sides.
//!
//! The evaluator rounds large numbers silently, and its process is not trusted.

use std::collections::BTreeMap;

use bronzeward_words::observed::{FailureCode, ValueKind};
use bronzeward_words::rules::{Rule, Rules};
use serde::Deserialize;
use serde_json::Value as Json;
use serde_json::value::RawValue;

use crate::limits::{DEPTH, NUMBER, TEXT_BYTES};
use crate::secret::{holds_secret, looks_secret};
use crate::value::{RESERVED, Value, kind_of, whole_numbers};

/// One row as a normaliser gave it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reported {
    pub name: Option<String>,
    pub values: BTreeMap<String, Value>,
}

/// A collection's rows by their keys, or why there are none.
pub type Part = Result<BTreeMap<String, Reported>, FailureCode>;

/// The payload of an input's body, as text, if the evaluator can take it as it is.
pub fn payload(body: &str) -> Result<&str, FailureCode> {
    #[derive(Deserialize)]
    struct Body<'b> {
        #[serde(borrow)]
        payload: &'b RawValue,
    }
    let body = body.trim_start_matches('\u{feff}');
    let body: Body<'_> = serde_json::from_str(body).map_err(|_| FailureCode::Result)?;
    match beyond(body.payload.get()) {
        None | Some(Beyond::Reserved) => Ok(body.payload.get()),
        Some(Beyond::Depth) => Err(FailureCode::InputDepth),
        Some(Beyond::Number) => Err(FailureCode::InputNumber),
    }
}

pub(crate) enum Beyond {
    Depth,
    Number,
    /// A member's name begins as [`RESERVED`], and nothing else is wrong.
    Reserved,
}

/// Looks at the text, since a reader would already have rounded or run out of stack.
pub(crate) fn beyond(json: &str) -> Option<Beyond> {
    let bytes = json.as_bytes();
    let (mut at, mut depth, mut reserved) = (0, 0_usize, false);
    while let Some(byte) = bytes.get(at) {
        let start = at;
        at += 1;
        match byte {
            b'"' => {
                while let Some(byte) = bytes.get(at).filter(|byte| **byte != b'"') {
                    at += 1 + usize::from(*byte == b'\\');
                }
                at += 1;
                let (text, rest) = (json.get(start..at), json.get(at..).unwrap_or_default());
                reserved |= rest.trim_start().starts_with(':') && text.is_some_and(is_reserved);
            }
            b'[' | b'{' if depth == DEPTH => return Some(Beyond::Depth),
            b'[' | b'{' => depth += 1,
            b']' | b'}' => depth = depth.saturating_sub(1),
            b'0'..=b'9' => {
                let in_number = |byte: &u8| byte.is_ascii_digit() || b"+-.eE".contains(byte);
                while bytes.get(at).is_some_and(in_number) {
                    at += 1;
                }
                let number = json[start..at].parse::<f64>();
                if !number.is_ok_and(|number| number <= NUMBER as f64) {
                    return Some(Beyond::Number);
                }
            }
            _ => {}
        }
    }
    reserved.then_some(Beyond::Reserved)
}

fn is_reserved(quoted: &str) -> bool {
    let decoded = || serde_json::from_str::<String>(quoted);
    quoted[1..].starts_with(['$', '\\']) && decoded().is_ok_and(|name| name.starts_with(RESERVED))
}

/// Reads one collection of a result. `types` are those of its values.
pub fn part(rules: &impl Rules, types: Option<&BTreeMap<String, ValueKind>>, json: &str) -> Part {
    #[derive(Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Given {
        #[serde(default)]
        key: Json,
        name: Option<String>,
        values: BTreeMap<String, Json>,
    }
    match beyond(json) {
        Some(Beyond::Depth | Beyond::Reserved) => return Err(FailureCode::Row),
        Some(Beyond::Number) => return Err(FailureCode::Number),
        None => {}
    }
    let given: Vec<Json> = serde_json::from_str(json).map_err(|_| FailureCode::Row)?;
    let clean = |text: &str| rules.holds(Rule::NoSecretInRow, !holds_secret(text));
    let mut rows = BTreeMap::new();
    for row in given {
        // A struct would also be read from a list.
        let row = row.is_object().then(|| serde_json::from_value(row).ok());
        let Given { key, name, values } = row.flatten().ok_or(FailureCode::Row)?;
        let key = key.as_str().filter(|key| is_name(key) && clean(key));
        let key = key.ok_or(FailureCode::Key)?.to_owned();
        let name = name.filter(|name| !name.trim().is_empty());
        if name.as_deref().is_some_and(|name| !is_name(name)) {
            return Err(FailureCode::Row);
        }
        let mut row = Reported {
            name: name.filter(|name| clean(name)),
            values: BTreeMap::new(),
        };
        for (name, json) in values {
            if !clean(&name) {
                return Err(FailureCode::Row);
            }
            let kind = types.and_then(|types| types.get(&name));
            let json = typed(rules, json, kind.copied())?;
            let value = match rules.holds(Rule::NoSecretInRow, !looks_secret(&name, &json)) {
                true => Value::present(json),
                false => Value::Withheld,
            };
            row.values.insert(name, value);
        }
        if rows.insert(key, row).is_some() {
            return Err(FailureCode::Key);
        }
    }
    Ok(rows)
}

/// Whether a text can name a row or a collection. No table holds a NUL.
pub fn is_name(text: &str) -> bool {
    !text.trim().is_empty() && text.len() <= TEXT_BYTES && !text.contains('\0')
}

fn typed(rules: &impl Rules, mut json: Json, kind: Option<ValueKind>) -> Result<Json, FailureCode> {
    match json.as_f64() {
        Some(number) if kind == Some(ValueKind::Float) => json = Json::from(number),
        _ => whole_numbers(&mut json),
    }
    let agrees = kind.is_none_or(|kind| kind == kind_of(&json));
    let agrees = rules.holds(Rule::TypesAgree, agrees);
    agrees.then_some(json).ok_or(FailureCode::Type)
}

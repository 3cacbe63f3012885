//! Values whose form the API fixes: bounded texts, whole numbers, input text.
//!
//! A malformed value is refused where it is read (400 `invalid-request`), and the OpenAPI
//! document states the same form.

pub mod form;

use std::borrow::Cow;
use std::fmt;
use std::marker::PhantomData;
use std::net::{IpAddr, SocketAddr};

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Value, json};

/// Every rule a form refuses by. A message that is not listed is not passed on.
pub(crate) const RULES: &[&str] = &[
    "cluster-endpoint-form",
    "cluster-name-form",
    "facts-count",
    "identifier-form",
    "list-length",
    "machine-name-form",
    "number-range",
    "reason-form",
    "serial-form",
    "smbios-uuid-form",
    "source-name-form",
    "subject-form",
    "talos-cluster-id-form",
    "talos-endpoint-form",
    "talos-node-id-form",
    "title-form",
    "uuid-form",
];

const fn listed(rule: &str) -> bool {
    let mut rest = RULES;
    while let [first, others @ ..] = rest {
        if same(first.as_bytes(), rule.as_bytes()) {
            return true;
        }
        rest = others;
    }
    false
}

/// `==`, which a constant may not call.
const fn same(one: &[u8], other: &[u8]) -> bool {
    match (one, other) {
        ([a, one @ ..], [b, other @ ..]) => *a == *b && same(one, other),
        _ => one.is_empty() && other.is_empty(),
    }
}

/// One form of text: its rule, its schema, and the canonical text of an input.
pub trait TextForm: 'static {
    const RULE: &'static str;
    const NAME: &'static str;
    fn canonical(text: &str) -> Option<String>;
    /// Keywords beside `type: string`.
    fn keywords() -> Value;
}

/// A text of form `F`, in canonical spelling.
pub struct Text<F> {
    text: String,
    form: PhantomData<fn() -> F>,
}

impl<F: TextForm> Text<F> {
    pub fn new(text: &str) -> Option<Self> {
        F::canonical(text).map(|text| Self {
            text,
            form: PhantomData,
        })
    }
}

impl<F> Text<F> {
    pub fn as_str(&self) -> &str {
        &self.text
    }
}

impl<F> Clone for Text<F> {
    fn clone(&self) -> Self {
        Self {
            text: self.text.clone(),
            form: PhantomData,
        }
    }
}

impl<F> PartialEq for Text<F> {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl<F> Eq for Text<F> {}

impl<F> fmt::Debug for Text<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.text, f)
    }
}

impl<F> Serialize for Text<F> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.text)
    }
}

impl<'de, F: TextForm> Deserialize<'de> for Text<F> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        const { assert!(listed(F::RULE), "a form's rule is missing from RULES") };
        let text = String::deserialize(deserializer)?;
        Self::new(&text).ok_or_else(|| D::Error::custom(F::RULE))
    }
}

impl<F: TextForm> JsonSchema for Text<F> {
    fn schema_name() -> Cow<'static, str> {
        F::NAME.into()
    }

    fn inline_schema() -> bool {
        true
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let mut schema = json_schema!({ "type": "string" });
        if let Value::Object(keywords) = F::keywords() {
            for (keyword, value) in keywords {
                schema.insert(keyword, value);
            }
        }
        schema
    }
}

/// A whole number from `LEAST` to `MOST`, in any JSON spelling.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Whole<const LEAST: u64, const MOST: u64>(u64);

impl<const LEAST: u64, const MOST: u64> Whole<LEAST, MOST> {
    pub fn new(value: u64) -> Option<Self> {
        (LEAST..=MOST).contains(&value).then_some(Self(value))
    }

    pub fn value(self) -> u64 {
        self.0
    }
}

impl<const LEAST: u64, const MOST: u64> Serialize for Whole<LEAST, MOST> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u64(self.0)
    }
}

impl<'de, const LEAST: u64, const MOST: u64> Deserialize<'de> for Whole<LEAST, MOST> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let value = i64::deserialize(deserializer)?;
        u64::try_from(value)
            .ok()
            .and_then(Self::new)
            .ok_or_else(|| D::Error::custom("number-range"))
    }
}

impl<const LEAST: u64, const MOST: u64> JsonSchema for Whole<LEAST, MOST> {
    fn schema_name() -> Cow<'static, str> {
        format!("Whole{LEAST}To{MOST}").into()
    }

    fn inline_schema() -> bool {
        true
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "integer", "minimum": LEAST, "maximum": MOST })
    }
}

/// Text that has not been through extraction: a source document, or a mark, whose
/// path can name a secret mapping key. It prints nothing of itself.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct InputText(String);

impl InputText {
    pub fn new(text: String) -> Self {
        Self(text)
    }

    /// The text, for ingestion and for sending; nothing else reads it.
    pub fn into_inner(self) -> String {
        self.0
    }
}

impl fmt::Debug for InputText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("InputText(..)")
    }
}

impl JsonSchema for InputText {
    fn schema_name() -> Cow<'static, str> {
        "InputText".into()
    }

    fn inline_schema() -> bool {
        true
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string" })
    }
}

/// An RFC 3339 time. Bodies carry it for reading; `http` converts it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Timestamp(pub String);

impl JsonSchema for Timestamp {
    fn schema_name() -> Cow<'static, str> {
        "Timestamp".into()
    }

    fn inline_schema() -> bool {
        true
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "format": "date-time" })
    }
}

//! Identifiers that leave the database: a kind's prefix and 128 random bits in lower-case base32.
//!
//! A sequence number never becomes one, because a restore issues sequence numbers again.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::marker::PhantomData;
use std::str::FromStr;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The kind of record an identifier names.
pub trait Kind: 'static {
    const PREFIX: &'static str;
    const NAME: &'static str;
}

macro_rules! kinds {
    ($($kind:ident $id:ident $prefix:literal,)+) => {
        /// A marker for each kind.
        pub mod kind {
            use super::Kind;
            $(
                #[derive(Debug)]
                pub enum $kind {}
                impl Kind for $kind {
                    const PREFIX: &'static str = $prefix;
                    const NAME: &'static str = stringify!($kind);
                }
            )+
        }
        $(pub type $id = Id<kind::$kind>;)+

        #[cfg(test)]
        const PREFIXES: &[&str] = &[$($prefix),+];
    };
}

kinds! {
    Cluster ClusterId "cl",
    Machine MachineId "mch",
    Fragment FragmentId "frg",
    FragmentRevision FragmentRevisionId "frv",
    Profile ProfileId "prf",
    ProfileRevision ProfileRevisionId "prv",
    Assignment AssignmentId "asg",
    AssignmentRevision AssignmentRevisionId "asr",
    ImportBaseRevision ImportBaseRevisionId "ibr",
    Draft DraftId "drf",
    Preview PreviewId "pvw",
    Release ReleaseId "rel",
    Dependency DependencyId "dep",
    DependencyAlert DependencyAlertId "dal",
    Epoch EpochId "ep",
    Request RequestId "req",
    Plan PlanId "pln",
    Approval ApprovalId "apr",
    Operation OperationId "op",
    Attempt AttemptId "att",
    Observation ObservationId "obs",
    Principal PrincipalId "idn",
    Token TokenId "tok",
    Ingestion IngestionId "ing",
    Act ActId "act",
    ModuleSet ModuleSetId "ocf",
    Decision DecisionId "dcn",
    Verification VerificationId "ver",
    App AppId "app",
    Host HostId "hst",
    Move MoveId "mov",
    Stay StayId "sty",
    Lineage LineageId "lin",
    AppSettings AppSettingsId "ast",
    Chore ChoreId "chr",
    Instruction InstructionId "ins",
}

macro_rules! any_of {
    ($(#[$about:meta])* $name:ident { $($variant:ident($id:ident)),+ } in $prefixes:expr) => {
        $(#[$about])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum $name {
            $($variant($id),)+
        }

        impl $name {
            /// As the schema of the API lists them.
            const PREFIXES: &'static [&'static str] = $prefixes;

            pub fn parse(text: &str) -> Result<Self, IdError> {
                $(if let Ok(id) = $id::parse(text) {
                    return Ok(Self::$variant(id));
                })+
                Err(IdError { prefix: Self::PREFIXES[0] })
            }

            pub fn as_str(&self) -> &str {
                match self {
                    $(Self::$variant(id) => id.as_str(),)+
                }
            }
        }

        $(impl From<$id> for $name {
            fn from(id: $id) -> Self {
                Self::$variant(id)
            }
        })+

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(self.as_str())
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_str(self.as_str())
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let text = String::deserialize(deserializer)?;
                Self::parse(&text).map_err(|_| D::Error::custom(MALFORMED))
            }
        }

        impl JsonSchema for $name {
            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                json_schema!({ "type": "string", "pattern": pattern(Self::PREFIXES) })
            }
        }
    };
}

// The variants stand in the order of their prefixes, so that the order of the values is the
// order of their texts: publications lock heads in it.
any_of! {
    /// A head of any kind.
    HeadId { Assignment(AssignmentId), Fragment(FragmentId), Profile(ProfileId) }
    in &["frg", "prf", "asg"]
}

any_of! {
    /// A revision of any kind of source.
    RevisionId {
        Assignment(AssignmentRevisionId),
        Fragment(FragmentRevisionId),
        ImportBase(ImportBaseRevisionId),
        Profile(ProfileRevisionId)
    }
    in &["frv", "prv", "asr", "ibr"]
}

const SYMBOLS: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";
const LENGTH: usize = 26;
/// A prefix of three letters, the underscore and the symbols.
const LONGEST: usize = 3 + 1 + LENGTH;

/// The rule by which a body's malformed identifier is refused.
const MALFORMED: &str = "identifier-form";

/// An identifier of one kind.
///
/// It is kept as its text, not as a number: the order of the text is the order a database
/// gives (`COLLATE "C"`), and base32's digits sort before its letters, so the order of the
/// bits would be another one and locks taken in it would cross.
pub struct Id<K> {
    text: [u8; LONGEST],
    kind: PhantomData<fn() -> K>,
}

impl<K: Kind> Id<K> {
    const SYMBOLS_AT: usize = K::PREFIX.len() + 1;

    fn spelled(symbols: &[u8; LENGTH]) -> Self {
        let mut text = [0; LONGEST];
        text[..K::PREFIX.len()].copy_from_slice(K::PREFIX.as_bytes());
        text[K::PREFIX.len()] = b'_';
        text[Self::SYMBOLS_AT..Self::SYMBOLS_AT + LENGTH].copy_from_slice(symbols);
        Self {
            text,
            kind: PhantomData,
        }
    }

    /// The identifier of 128 bits from the caller's random source.
    pub fn from_bits(bits: u128) -> Self {
        let mut symbols = [0; LENGTH];
        for (place, symbol) in symbols.iter_mut().enumerate() {
            // 26 groups of five are 130 bits: the last group is filled with zeros.
            let group = match place {
                25 => (bits << 2) & 31,
                _ => (bits >> (123 - 5 * place)) & 31,
            };
            *symbol = SYMBOLS[group as usize];
        }
        Self::spelled(&symbols)
    }

    /// The 128 bits this identifier was minted from.
    pub fn bits(&self) -> u128 {
        let symbols = &self.text[Self::SYMBOLS_AT..Self::SYMBOLS_AT + LENGTH];
        let mut bits: u128 = 0;
        for (place, symbol) in symbols.iter().enumerate() {
            let group = u128::from(symbol_value(*symbol).unwrap_or(0));
            bits = match place {
                25 => (bits << 3) | (group >> 2),
                _ => (bits << 5) | group,
            };
        }
        bits
    }

    /// Parses the canonical text, `<prefix>_<26 characters>`, and no other spelling, so that
    /// equal identifiers are equal strings everywhere.
    pub fn parse(text: &str) -> Result<Self, IdError> {
        let malformed = IdError { prefix: K::PREFIX };
        if !is_identifier(text, &[K::PREFIX]) {
            return Err(malformed);
        }
        let symbols = text.as_bytes()[Self::SYMBOLS_AT..].try_into();
        Ok(Self::spelled(symbols.map_err(|_| malformed)?))
    }

    pub fn as_str(&self) -> &str {
        // The bytes come from a prefix and SYMBOLS alone.
        std::str::from_utf8(&self.text[..Self::SYMBOLS_AT + LENGTH]).unwrap_or("")
    }
}

/// Whether a text is an identifier with one of these prefixes, in its one spelling: the two
/// bits past the 128th are zero, or two texts would spell one identifier.
pub fn is_identifier(text: &str, prefixes: &[&str]) -> bool {
    let Some((prefix, symbols)) = text.split_once('_') else {
        return false;
    };
    let spelled = symbols.bytes().all(|symbol| symbol_value(symbol).is_some());
    let last = symbols.bytes().last().and_then(symbol_value);
    let canonical = last.is_some_and(|last| last & 3 == 0);
    prefixes.contains(&prefix) && spelled && symbols.len() == LENGTH && canonical
}

/// The grammar of an identifier with one of these prefixes, for schemas.
pub fn pattern(prefixes: &[&str]) -> String {
    let prefix = match prefixes {
        [one] => (*one).to_owned(),
        many => format!("({})", many.join("|")),
    };
    format!("^{prefix}_[a-z2-7]{{25}}[aeimquy4]$")
}

fn symbol_value(symbol: u8) -> Option<u8> {
    match symbol {
        b'a'..=b'z' => Some(symbol - b'a'),
        b'2'..=b'7' => Some(symbol - b'2' + 26),
        _ => None,
    }
}

/// A text that is no identifier of the kind asked for. It does not hold the text:
/// what a caller sent instead of an identifier may be anything.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not an identifier of the form {prefix}_<26 base32 characters>")]
pub struct IdError {
    pub prefix: &'static str,
}

impl<K: Kind> fmt::Display for Id<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl<K: Kind> fmt::Debug for Id<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl<K: Kind> FromStr for Id<K> {
    type Err = IdError;

    fn from_str(text: &str) -> Result<Self, IdError> {
        Self::parse(text)
    }
}

impl<K: Kind> Serialize for Id<K> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

impl<'de, K: Kind> Deserialize<'de> for Id<K> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        Self::parse(&text).map_err(|_| D::Error::custom(MALFORMED))
    }
}

impl<K: Kind> JsonSchema for Id<K> {
    fn schema_name() -> Cow<'static, str> {
        format!("{}Id", K::NAME).into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "pattern": pattern(&[K::PREFIX]) })
    }
}

// Written out, because a derive would ask of the marker what it asks of the identifier.
impl<K> Clone for Id<K> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<K> Copy for Id<K> {}

impl<K> PartialEq for Id<K> {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl<K> Eq for Id<K> {}

impl<K> PartialOrd for Id<K> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<K> Ord for Id<K> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.text.cmp(&other.text)
    }
}

impl<K> Hash for Id<K> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.text.hash(state);
    }
}

#[cfg(test)]
mod tests;

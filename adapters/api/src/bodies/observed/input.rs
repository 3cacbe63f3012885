//! An input, and what its sender is told.

use std::collections::BTreeMap;
use std::fmt;

use bronzeward_words::observed::{Coverage, Disposition, Normalization};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::FILTER_BYTES;
use crate::json::{BodyError, Checked};
use crate::value::{Text, Whole, form};

/// Marks an input as the reading that is to show a run's end. Every other route refuses it.
pub const VERIFICATION_HEADER: &str = "X-Rescile-Verification-Read";

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ObservationInput")]
pub struct Input {
    pub version: Whole<1, 1>,
    /// As `module:actions/name.toml`.
    pub producer: String,
    pub submission_id: Text<form::Uuid>,
    /// The Unix second in which the reading began.
    pub read_at: Whole<0, { (1 << 53) - 1 }>,
    #[schemars(extend("minProperties" = 1))]
    pub collections: BTreeMap<String, Covered>,
    pub payload: Payload,
}

impl Checked for Input {
    fn check(&self) -> Result<(), BodyError> {
        if self.collections.is_empty() {
            return Err(BodyError::new("/collections", "no-collection"));
        }
        let named = |name: &String| !name.trim().is_empty() && name.len() <= FILTER_BYTES;
        if !self.collections.keys().all(named) {
            return Err(BodyError::new("/collections/*", "collection-name-form"));
        }
        Ok(())
    }
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "CollectionCoverage")]
pub struct Covered {
    pub coverage: Coverage,
}

/// What the outside system answered: any JSON.
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub struct Payload(pub serde_json::Value);

/// It may hold secrets.
impl fmt::Debug for Payload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Payload(..)")
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "InputReceipt")]
pub struct Receipt {
    pub producer: String,
    pub submission_id: String,
    pub sequence: i64,
    pub disposition: Disposition,
    pub normalization: Normalization,
}

//! A revision of all modules: the folder that is sent, and what is shown of it.

use bronzeward_words::id::ModuleSetId;
use bronzeward_words::observed::ModuleRule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::Acting;
use crate::json::{BodyError, Checked};
use crate::value::{InputText, Timestamp};

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PutModules {
    pub files: Vec<ModuleFile>,
    /// Only say whether the folder would be taken.
    #[serde(default)]
    pub check: bool,
}

impl Checked for PutModules {
    fn check(&self) -> Result<(), BodyError> {
        let unclear = |file: &ModuleFile| file.text.is_some() == file.base64.is_some();
        match self.files.iter().position(unclear) {
            Some(at) => Err(BodyError::new(format!("/files/{at}"), "text-or-base64")),
            None => Ok(()),
        }
    }
}

/// A file with exactly one of `text` and `base64`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ModuleFile {
    /// Below the folder, with `/`.
    pub path: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<InputText>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub base64: Option<InputText>,
    #[serde(default)]
    pub executable: bool,
}

/// One of the `failures` of a folder that is refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ModuleFailure {
    pub path: String,
    pub line: u32,
    pub rule: ModuleRule,
    pub message: String,
}

/// The answer to a check has no identifier, author and time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ObservationConfiguration")]
pub struct Configuration {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<ModuleSetId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub author: Option<Acting>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub created_at: Option<Timestamp>,
    /// The stamp of the evaluator that checked the normalisers.
    pub evaluator: String,
    pub actions: Vec<DefinedAction>,
    pub files: Vec<FileMark>,
    /// What is kept and does nothing: the path of a file, or `path#key` for a part of one.
    pub unused: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DefinedAction {
    pub name: String,
    pub role: ActionRole,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ActionRole {
    Producer,
    Subscriber,
}

/// A file without its content.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ModuleFileMark")]
pub struct FileMark {
    pub path: String,
    /// In hex.
    pub sha256: String,
    pub executable: bool,
}

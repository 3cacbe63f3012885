//! What the modules of an installation define, once their folder has passed every check.

mod action;
mod assets;
mod conditions;
mod files;
mod folder;
mod item;
mod manifest;
mod subscriber;
mod work;

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_words::observed::{Mode, ValueKind};
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

pub use folder::{File, Flaw, Read, read};

use crate::vertex::{Condition, Properties};

/// All modules together. Actions stand under their names, `module:actions/….toml`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ModuleSet {
    /// The stamp of the evaluator that checked the normalisers.
    pub evaluator: String,
    pub runners: BTreeSet<String>,
    pub readers: BTreeSet<String>,
    pub producers: BTreeMap<String, Producer>,
    pub subscribers: BTreeMap<String, Subscriber>,
    /// The rows of `assets/<type>.csv` by type, each with `id` and `name`.
    pub assets: BTreeMap<String, Vec<Properties>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Producer {
    pub recipe: Recipe,
    /// SHA-256 in hex over the recipe and the evaluator's stamp.
    pub recipe_hash: String,
    /// Those that read as `not_reported` before their first input.
    pub collections: BTreeSet<String>,
    /// The service identities that may post for it; without them everybody with a role.
    pub senders: Option<BTreeSet<String>>,
    pub work: Option<Work>,
}

/// All that decides which rows an input gives.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recipe {
    /// Jsonnet.
    pub normaliser: String,
    pub params: Properties,
    pub lookups: Properties,
    /// By collection and value.
    pub types: BTreeMap<String, BTreeMap<String, ValueKind>>,
    pub scope: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subscriber {
    pub producer: String,
    pub collection: String,
    /// The type of its vertices.
    pub origin_resource: String,
    pub match_on: Vec<Condition>,
    /// The vertex's property that says which row belongs to it.
    pub match_property: String,
    /// `key`, `name`, or one of the row's values.
    pub match_observed: String,
    /// Seconds.
    pub max_age: i64,
    pub compare: Vec<Compare>,
    pub trigger: Option<Trigger>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Compare {
    pub id: String,
    pub property: String,
    pub observed_property: String,
}

/// How a difference is put right.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trigger {
    pub mode: Mode,
    pub work: Work,
    pub finality: Finality,
}

/// How the end of a run is shown. Lengths of time are seconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finality {
    pub producer: String,
    pub collection: String,
    pub settle_timeout: i64,
    pub timeout: i64,
    pub max_age: i64,
}

/// What a runner needs to carry an action out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Work {
    /// Each a list of templates.
    pub commands: Vec<Vec<String>>,
    /// By their paths in the runner's folder.
    pub files: BTreeMap<String, FileMark>,
    /// `${secrets.a.b}` stands as it was written.
    pub env: BTreeMap<String, String>,
    /// `nix`, or none.
    pub engine: Option<String>,
    pub flake: Option<String>,
    pub params: Properties,
    /// The defaults of the action's `input`.
    pub input: BTreeMap<String, Json>,
}

/// A file without its content.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileMark {
    /// In hex.
    pub sha256: String,
    pub executable: bool,
}

/// What readers are shown of a revision of the modules.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outline {
    pub producers: Vec<String>,
    pub subscribers: Vec<String>,
    /// By their paths in the folder.
    pub files: BTreeMap<String, FileMark>,
    /// What is kept and does nothing: paths of files, or `path#key` for a part of one.
    pub unused: Vec<String>,
}

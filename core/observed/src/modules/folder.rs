//! Reading a folder of modules, with every failure that it has.

use std::collections::BTreeMap;

use bronzeward_words::observed::ModuleRule;

use super::{ModuleSet, Outline};

/// A file as it is sent.
#[derive(Clone, PartialEq, Eq)]
pub struct File {
    pub path: String,
    pub content: Vec<u8>,
    pub executable: bool,
}

/// A failed check. It repeats no value of the file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Flaw {
    pub path: String,
    /// From 1; 1 for what concerns the whole file.
    pub line: u32,
    pub rule: ModuleRule,
    pub message: String,
}

/// A folder as far as it can be judged without the evaluator and the database.
#[derive(Default)]
pub struct Read {
    /// Whole only where there is no flaw.
    pub modules: ModuleSet,
    pub outline: Outline,
    pub flaws: Vec<Flaw>,
    /// What the evaluator has to check: the text of each normaliser, by its path.
    pub normalisers: BTreeMap<String, String>,
    /// The service identities that must be there, each with the flaw that it is if it is not.
    pub identities: Vec<(String, Flaw)>,
}

/// `evaluator` is the stamp under which the recipes will count.
pub fn read(_files: &[File], _evaluator: &str) -> Read {
    Read::default()
}

//! A module: its `module.toml`, the values of its parameters, and the files that it names.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_words::observed::ModuleRule::{Path, Reference, Syntax, Type};
use bronzeward_words::observed::ValueKind;
use serde_json::Value as Json;

use super::files::{Folder, inside, joined};
use super::item::Item;
use crate::value::kind_of;
use crate::vertex::Properties;

const MANIFEST: &str = "module.toml";
const PARAM_KINDS: [ValueKind; 4] = [
    ValueKind::String,
    ValueKind::Integer,
    ValueKind::Float,
    ValueKind::Boolean,
];

pub(super) struct Module<'f> {
    pub name: String,
    /// Its folder; empty where the whole folder is this module.
    pub root: &'f str,
    /// None where it cannot be read.
    pub manifest: Option<Item<'f>>,
    /// Those that have a value.
    pub params: Properties,
    /// Its files by their paths in it, without those of a module in one of its folders.
    pub files: BTreeMap<&'f str, &'f str>,
}

impl<'f> Module<'f> {
    /// `values` is the table `params` of the installation.
    pub fn all(folder: &'f Folder<'f>, values: Option<&Item<'_>>) -> Vec<Self> {
        let mut modules = BTreeMap::new();
        for path in folder.paths() {
            let (root, file) = path.rsplit_once('/').unwrap_or(("", path));
            if file == MANIFEST {
                modules.insert(root, Self::new(root, folder.toml(path), values));
            }
        }
        for path in folder.paths() {
            let splits = path.rmatch_indices('/');
            let splits = splits.map(|(at, _)| (&path[..at], &path[at + 1..]));
            let mut splits = splits.chain([("", path)]);
            let own = splits.clone().find(|(root, _)| modules.contains_key(root));
            match own.and_then(|(root, within)| Some((modules.get_mut(root)?, within))) {
                Some((module, within)) => module.files.extend([(within, path)]),
                None if splits.any(|(_, within)| is_action(within)) => {
                    let message = "it is in no module: no `module.toml` stands beside `actions`";
                    folder.flaw(path, 1, Path, message);
                }
                None => {}
            }
        }
        let modules: Vec<Self> = modules.into_values().collect();
        check_names(&modules, values);
        modules
    }

    fn new(root: &'f str, manifest: Option<Item<'f>>, values: Option<&Item<'_>>) -> Self {
        let name = manifest.as_ref().and_then(|manifest| {
            let name = manifest
                .required("module", Syntax)?
                .required("name", Syntax)?;
            let text = Some(name.as_name(Syntax)?).filter(|text| !text.contains(':'));
            name.expect(text, Syntax, "must not have a `:`")
        });
        // Its folder's name is the best guess, by which its actions can still be checked.
        let name = name.or(root.rsplit('/').next()).unwrap_or_default();
        let mut module = Self {
            name: name.to_owned(),
            root,
            manifest,
            params: Properties::new(),
            files: BTreeMap::new(),
        };
        for part in Item::members_of(module.manifest.as_ref(), Type) {
            if !["module", "params", "dependencies", "assets"].contains(&part.name.as_str()) {
                part.leave_unused();
            }
        }
        let values = values.and_then(|values| values.get(&module.name));
        let declared = Item::members_of(module.part("params"), Type).iter();
        let params = declared.filter_map(|param| {
            let given = values.and_then(|values| values.get(&param.name));
            Some((param.key(Type)?.to_owned(), value_of(param, given)?))
        });
        module.params = params.collect();
        module
    }

    pub fn part(&self, name: &str) -> Option<&Item<'f>> {
        self.manifest.as_ref()?.get(name)
    }

    /// A manifest that cannot be read is flaw enough: it declares everything.
    pub fn declares(&self, part: &str, name: &str) -> bool {
        self.manifest.is_none() || self.part(part).is_some_and(|part| part.get(name).is_some())
    }

    /// The path within the module that an item gives.
    pub fn within(item: &Item<'_>) -> Option<String> {
        item.expect(inside(item.text(Type)?), Path, "leads outside the module")
    }

    /// The path in the whole folder of the file that an item names.
    pub fn file(&self, folder: &Folder<'_>, item: &Item<'_>) -> Option<String> {
        let path = Some(joined(self.root, &Self::within(item)?)).filter(|path| folder.has(path));
        item.expect(
            path,
            Reference,
            "names a file that the module does not have",
        )
    }
}

/// Of a path within a module.
pub(super) fn is_action(path: &str) -> bool {
    path.starts_with("actions/") && path.ends_with(".toml")
}

fn check_names(modules: &[Module<'_>], values: Option<&Item<'_>>) {
    const ABSENT: &str = "is no module of this folder";
    let mut names = BTreeSet::new();
    for module in modules {
        let name = module.part("module").and_then(|part| part.get("name"));
        if let (false, Some(name)) = (names.insert(module.name.as_str()), name) {
            name.flaw(Reference, "is that of another module");
        }
    }
    for module in modules {
        for needed in Item::members_of(module.part("dependencies"), Type) {
            needed.expect(names.get(needed.name.as_str()), Reference, ABSENT);
        }
    }
    for values in Item::members_of(values, Type) {
        let module = modules.iter().find(|module| module.name == values.name);
        let Some(module) = values.expect(module, Reference, ABSENT) else {
            continue;
        };
        for value in values.members(Type) {
            if !module.declares("params", &value.name) {
                value.flaw(Reference, "is no parameter of that module");
            }
        }
    }
}

/// What the installation gives, else the default. Both are checked.
fn value_of(param: &Item<'_>, given: Option<&Item<'_>>) -> Option<Json> {
    param.members(Type);
    let kind = param.get("type");
    let kind = kind.map_or(Some(ValueKind::String), |kind| kind.kind(&PARAM_KINDS))?;
    let typed = |item: &Item<'_>| {
        let json = item.json(Type)?;
        let json = match json.as_f64() {
            Some(number) if kind == ValueKind::Float => Json::from(number),
            _ => json,
        };
        let message = format!("must be of the parameter's type, {}", kind.as_str());
        item.expect((kind_of(&json) == kind).then_some(json), Type, &message)
    };
    let allowed = param.get("allowed_values").map(|allowed| {
        let each = allowed.elements(Type).iter();
        each.filter_map(typed).collect::<Vec<_>>()
    });
    let checked = |item: &Item<'_>| {
        let json = typed(item)?;
        item.is_no_secret(&param.name, &json);
        let admitted = allowed.as_ref().is_none_or(|all| all.contains(&json));
        let message = "is none of the parameter's `allowed_values`";
        item.expect(admitted.then_some(json), Type, message)
    };
    let default = param.get("default");
    let required = param.get("required").and_then(|item| item.truth(Type));
    if required == Some(true) && given.is_none() && default.is_none() {
        param.flaw(
            Reference,
            "is required, and `bronzeward.toml` gives it no value",
        );
    }
    given.and_then(checked).or(default.and_then(checked))
}

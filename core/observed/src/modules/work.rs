//! Reading what an action runs: commands, files, environment.

use std::collections::BTreeMap;

use bronzeward_words::observed::ModuleRule::{Engine, Path, Reference, Type};
use serde_json::Value as Json;

use super::action::Action;
use super::files::{Folder, joined};
use super::item::Item;
use super::manifest::Module;
use super::{FileMark, Work};

/// What the runner writes beside the files.
const RUN_FILE: &str = "run.json";

/// None where it has no command; the rest is checked all the same.
pub(super) fn work(folder: &Folder<'_>, action: &Action<'_>) -> Option<Work> {
    let root = folder.has_room().then_some(&action.root)?;
    let runtime = root.get("runtime");
    if let Some(runtime) = runtime {
        runtime.has_only(&["files", "engine", "flake", "mount"]);
    }
    let of_runtime = |name| runtime.and_then(|runtime| runtime.get(name));
    for mount in root.get("mount").into_iter().chain(of_runtime("mount")) {
        mount.flaw(Engine, "has nothing to mount: nothing here generates files");
    }
    let engine = of_runtime("engine").and_then(|engine| engine.word(&["nix"], Engine));
    let flake = of_runtime("flake").and_then(|flake| flake.as_name(Engine));
    let commands = Item::elements_of(root.get("exec"), Type).iter();
    let env = Item::members_of(root.get("env"), Type).iter();
    let mut work = Work {
        commands: commands.map(command).collect(),
        files: BTreeMap::new(),
        env: env.filter_map(variable).collect(),
        engine: engine.map(str::to_owned),
        flake: flake.map(str::to_owned),
        params: BTreeMap::new(),
        input: root.get("input").map(defaults).unwrap_or_default(),
    };
    for named in Item::elements_of(of_runtime("files"), Type) {
        work.files.extend(files(folder, action.module, named)?);
    }
    let exec = root.get("exec").filter(|_| !work.commands.is_empty())?;
    let params = &action.module.params;
    let bytes = serde_json::to_vec(params).map_or(0, |json| json.len());
    work.params = folder.may_copy(bytes, exec).then(|| params.clone())?;
    Some(work)
}

fn command(item: &Item<'_>) -> Vec<String> {
    if !item.is_list() || item.elements(Type).is_empty() {
        let message = "must be a list of commands, each a list of a program and its arguments";
        item.flaw(Type, message);
        return Vec::new();
    }
    let arguments = item.elements(Type).iter();
    arguments
        .filter_map(|argument| argument.text(Type).map(str::to_owned))
        .collect()
}

fn variable(item: &Item<'_>) -> Option<(String, String)> {
    let name = Some(item.key(Type)?).filter(|name| !name.contains('='));
    let name = item.expect(name, Type, "is no name of a variable")?;
    let text = item.text(Type)?;
    if !text.contains("${secrets.") {
        item.is_no_secret(name, &Json::from(text));
    }
    Some((name.to_owned(), text.to_owned()))
}

/// An input is declared under its name, or in a list with `name`; a bare value is its default.
fn defaults(input: &Item<'_>) -> BTreeMap<String, Json> {
    let declared = match input.is_list() {
        true => input.elements(Type),
        false => input.members(Type),
    };
    let each = declared.iter().filter_map(|one| {
        let name = match input.is_list() {
            true => one.required("name", Type)?.as_name(Type)?,
            false => one.key(Type)?,
        };
        let default = match one.is_table() {
            true => one.get("default")?,
            false => one,
        };
        let json = default.json(Type)?;
        default.is_no_secret(name, &json);
        Some((name.to_owned(), json))
    });
    each.collect()
}

/// A file, or all of a folder, by their paths in the runner's folder. None where that is too much.
fn files(
    folder: &Folder<'_>,
    module: &Module<'_>,
    named: &Item<'_>,
) -> Option<BTreeMap<String, FileMark>> {
    let mut found = BTreeMap::new();
    let Some(within) = Module::within(named) else {
        return Some(found);
    };
    for base in [joined(module.root, "runtimes"), module.root.to_owned()] {
        let start = joined(&base, "");
        let path = joined(&base, &within);
        let path = path.trim_end_matches('/');
        for path in folder.below(path).chain([path]) {
            let both = path.strip_prefix(&start).zip(folder.mark(path));
            found.extend(both.map(|(within, mark)| (within.to_owned(), mark.clone())));
        }
        if !found.is_empty() {
            break;
        }
    }
    if found.is_empty() {
        named.flaw(
            Reference,
            "names what is neither in `runtimes` nor in the module",
        );
    }
    if found.contains_key(RUN_FILE) {
        named.flaw(Path, "names `run.json`, which the runner writes itself");
    }
    let bytes = found
        .iter()
        .map(|(path, mark)| path.len() + mark.sha256.len());
    folder.may_copy(bytes.sum(), named).then_some(found)
}

//! The actions of all modules: which role each has, who may name whom, and what producers say.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_words::canonical::Digest;
use bronzeward_words::observed::ModuleRule::{Normaliser, Reference, Role, Size, Syntax, Type};
use bronzeward_words::observed::ValueKind;
use serde_json::Value as Json;

use super::files::Folder;
use super::item::Item;
use super::manifest::{Module, is_action};
use super::work::work;
use super::{Producer, Read, Recipe, subscriber};
use crate::limits::RECIPE_BYTES;
use crate::output::beyond;
use crate::secret::looks_secret;
use crate::vertex::Properties;

const OF_EITHER: [&str; 9] = [
    "name",
    "description",
    "observe",
    "exec",
    "runtime",
    "env",
    "input",
    "auto_execute",
    "mount",
];
const OF_SUBSCRIBER: [&str; 4] = [
    "origin_resource",
    "match_on",
    "trigger",
    "execution_finality",
];
const OBSERVE_OF_PRODUCER: [&str; 6] = [
    "normalize",
    "scope",
    "types",
    "collections",
    "params",
    "lookups",
];
const OBSERVE_OF_SUBSCRIBER: [&str; 5] = ["from", "collection", "match", "max_age", "compare"];
const VALUE_KINDS: [ValueKind; 7] = [
    ValueKind::Null,
    ValueKind::Boolean,
    ValueKind::Integer,
    ValueKind::Float,
    ValueKind::String,
    ValueKind::Array,
    ValueKind::Object,
];

pub(super) struct Action<'f> {
    pub module: &'f Module<'f>,
    pub root: Item<'f>,
}

impl<'f> Action<'f> {
    /// A key of its table `observe`.
    pub fn observe(&self, name: &str) -> Option<&Item<'f>> {
        self.root.get("observe")?.get(name)
    }
}

pub(super) struct Actions<'f> {
    pub folder: &'f Folder<'f>,
    pub producers: BTreeMap<String, Action<'f>>,
    pub subscribers: BTreeMap<String, Action<'f>>,
    /// Those whose role cannot be told. Naming one is no further flaw.
    unreadable: BTreeSet<String>,
}

impl<'f> Actions<'f> {
    pub fn of(folder: &'f Folder<'f>, modules: &'f [Module<'f>]) -> Self {
        let mut actions = Self {
            folder,
            producers: BTreeMap::new(),
            subscribers: BTreeMap::new(),
            unreadable: BTreeSet::new(),
        };
        for module in modules {
            for (within, path) in module.files.iter().filter(|(path, _)| is_action(path)) {
                let name = format!("{}:{within}", module.name);
                match folder.toml(path) {
                    None => actions.unreadable.extend([name]),
                    Some(root) if root.get("observe").is_none() => {
                        folder.leave_unused((*path).to_owned());
                    }
                    Some(root) => actions.add(name, Action { module, root }),
                }
            }
        }
        actions
    }

    fn add(&mut self, name: String, action: Action<'f>) {
        let root = &action.root;
        root.has_only(&[&OF_EITHER[..], &OF_SUBSCRIBER].concat());
        let Some(observe) = root.get("observe") else {
            return;
        };
        observe.has_only(&[&OBSERVE_OF_PRODUCER[..], &OBSERVE_OF_SUBSCRIBER].concat());
        match (observe.get("normalize"), observe.get("from")) {
            (Some(_), None) => {
                let inner = OBSERVE_OF_SUBSCRIBER.map(|key| observe.get(key));
                let outer = OF_SUBSCRIBER.map(|key| root.get(key));
                for foreign in inner.into_iter().chain(outer).flatten() {
                    foreign.flaw(
                        Role,
                        "is a subscriber's, and `normalize` makes this a producer",
                    );
                }
                self.producers.insert(name, action);
            }
            (None, Some(_)) => {
                for foreign in OBSERVE_OF_PRODUCER
                    .iter()
                    .filter_map(|key| observe.get(key))
                {
                    foreign.flaw(Role, "is its producer's to set");
                }
                self.subscribers.insert(name, action);
            }
            (Some(_), Some(_)) | (None, None) => {
                let message = "must have `normalize`, as a producer, or `from`, as a subscriber";
                observe.flaw(Role, message);
                self.unreadable.insert(name);
            }
        }
    }

    /// The producer of this name, which `by` gives.
    pub fn expect_producer(&self, name: &str, by: &Item<'_>) -> Option<&Action<'f>> {
        if self.unreadable.contains(name) {
            return None;
        }
        let message = match self.subscribers.contains_key(name) {
            true => "names a subscriber, where a producer is needed",
            false => "names no producer of this folder, as `module:actions/file.toml`",
        };
        by.expect(self.producers.get(name), Reference, message)
    }

    pub fn read_into(&self, read: &mut Read) {
        for (name, action) in &self.producers {
            let producer = self.producer(name, action, read);
            read.modules.producers.insert(name.clone(), producer);
        }
        subscriber::read_into(self, &mut read.modules);
    }

    fn producer(&self, name: &str, action: &Action<'_>, read: &mut Read) -> Producer {
        let scope = action
            .observe("scope")
            .and_then(|scope| scope.as_name(Type));
        let mut recipe = Recipe {
            scope: scope.unwrap_or(name).to_owned(),
            types: types(action),
            params: self.params(action),
            ..Recipe::default()
        };
        for lookup in Item::members_of(action.observe("lookups"), Type) {
            let named = lookup.key(Type).map(str::to_owned);
            recipe
                .lookups
                .extend(named.zip(self.lookup(action, lookup)));
        }
        if let Some(named) = action.observe("normalize") {
            if let Some(path) = action.module.file(self.folder, named)
                && let Some(text) = self.folder.text(&path, Normaliser)
                && self.folder.may_copy(text.len(), named)
            {
                recipe.normaliser = text.to_owned();
                if text.len() <= RECIPE_BYTES {
                    read.normalisers.insert(path, text.to_owned());
                }
            }
            let given = [&recipe.params, &recipe.lookups].map(|some| json_text(some).len());
            if recipe.normaliser.len() + given.iter().sum::<usize>() > RECIPE_BYTES {
                named.flaw(
                    Size,
                    "has, with its parameters and lookups, more than 960 KiB",
                );
            }
        }
        let listed = Item::names_of(action.observe("collections"), Type).into_iter();
        let hashed = json_text(&(&read.modules.evaluator, &recipe));
        Producer {
            recipe_hash: Digest::of(hashed.as_bytes()).hex(),
            collections: match action.observe("collections") {
                Some(_) => listed.map(|(name, _)| name.to_owned()).collect(),
                None => recipe.types.keys().cloned().collect(),
            },
            recipe,
            senders: None,
            work: work(self.folder, action),
        }
    }

    fn params(&self, action: &Action<'_>) -> Properties {
        let (module, listed) = (action.module, action.observe("params"));
        let named = Item::names_of(listed, Type);
        for (name, item) in &named {
            if !module.declares("params", name) {
                item.flaw(Reference, "names a parameter that the module does not have");
            }
        }
        let named: BTreeSet<&str> = named.into_iter().map(|(name, _)| name).collect();
        if !self.folder.has_room() {
            return Properties::new();
        }
        let mut params = module.params.clone();
        params.retain(|name, _| listed.is_none() || named.contains(name.as_str()));
        let text = json_text(&params);
        let by = listed
            .or(action.observe("normalize"))
            .unwrap_or(&action.root);
        if beyond(&text).is_some() {
            by.flaw(
                Size,
                "is given a number beyond ±(2^53−1): make that parameter a text",
            );
        }
        match self.folder.may_copy(text.len(), by) {
            true => params,
            false => Properties::new(),
        }
    }

    fn lookup(&self, action: &Action<'_>, named: &Item<'_>) -> Option<Json> {
        let path = action.module.file(self.folder, named)?;
        let text = self.folder.text(&path, Syntax)?;
        self.folder.may_copy(text.len(), named).then_some(())?;
        let mut json = match (serde_json::from_str::<Json>(text), beyond(text)) {
            (Err(error), _) => {
                let line = error.line().max(1) as u32;
                self.folder.flaw(&path, line, Syntax, "it is no JSON");
                return None;
            }
            (Ok(_), Some(_)) => {
                let message = "it is deeper than 64 levels, has a number beyond ±(2^53−1), or a member \
                               named `$serde_json::private::…`";
                self.folder.flaw(&path, 1, Size, message);
                return None;
            }
            (Ok(json), None) => json,
        };
        if looks_secret("", &json) {
            let named = |line: &str| {
                let mut names = line.split('"');
                names.any(|name| looks_secret("", &Json::from_iter([(name, "")])))
            };
            let line = text.lines().position(named).unwrap_or_default();
            self.folder.secret(&path, line as u32 + 1);
        }
        json.sort_all_objects();
        Some(json)
    }
}

fn types(action: &Action<'_>) -> BTreeMap<String, BTreeMap<String, ValueKind>> {
    let collections = Item::members_of(action.observe("types"), Type).iter();
    let each = collections.filter_map(|collection| {
        let values = collection.members(Type).iter();
        let values = values
            .filter_map(|value| Some((value.key(Type)?.to_owned(), value.kind(&VALUE_KINDS)?)));
        Some((collection.key(Type)?.to_owned(), values.collect()))
    });
    each.collect()
}

fn json_text(value: &impl serde::Serialize) -> String {
    serde_json::to_string(value).expect("definitions have a JSON form")
}

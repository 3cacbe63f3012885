//! Reading a folder of modules, with every failure that it has.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_words::observed::ModuleRule;

use super::action::Actions;
use super::files::Folder;
use super::item::Item;
use super::manifest::Module;
use super::{ModuleSet, Outline, assets};
use crate::value::RESERVED;

/// What is the installation's own and no module's.
const SETTINGS: &str = "bronzeward.toml";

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
pub fn read(files: &[File], evaluator: &str) -> Read {
    let folder = Folder::new(files);
    let mut read = Read::default();
    read.modules.evaluator = evaluator.to_owned();
    let settings = folder.toml(SETTINGS);
    let setting = |name| settings.as_ref().and_then(|settings| settings.get(name));
    if let Some(settings) = &settings {
        settings.has_only(&["runners", "readers", "params", "senders"]);
    }
    let modules = Module::all(&folder, setting("params"));
    read.modules.assets = assets::read(&folder, &modules);
    let actions = Actions::of(&folder, &modules);
    actions.read_into(&mut read);
    read.modules.runners = identities(setting("runners"), &mut read);
    read.modules.readers = identities(setting("readers"), &mut read);
    for senders in Item::members_of(setting("senders"), ModuleRule::Type) {
        let names = identities(Some(senders), &mut read);
        actions.expect_producer(&senders.name, senders);
        if let Some(producer) = read.modules.producers.get_mut(&senders.name) {
            producer.senders = Some(names);
        }
    }
    read.outline = Outline {
        producers: read.modules.producers.keys().cloned().collect(),
        subscribers: read.modules.subscribers.keys().cloned().collect(),
        files: folder.marks(),
        unused: folder.unused(),
    };
    if folder.flaws().is_empty() && !reads_back(&read.modules) {
        let message = format!("a value is too deep, or has a member named `{RESERVED}…`");
        folder.flaw(SETTINGS, 1, ModuleRule::Type, message);
    }
    read.flaws = folder.flaws();
    read
}

/// Modules that are stored and cannot be read again would stop everything, their successors too.
fn reads_back(modules: &ModuleSet) -> bool {
    let stored = serde_json::to_string(modules);
    let read = stored.and_then(|stored| serde_json::from_str::<ModuleSet>(&stored));
    read.is_ok_and(|read| read == *modules)
}

fn identities(list: Option<&Item<'_>>, read: &mut Read) -> BTreeSet<String> {
    let named = Item::names_of(list, ModuleRule::Type);
    for (name, item) in &named {
        let absent = "names a service identity that is not there";
        let flaw = item.as_flaw(ModuleRule::Reference, absent);
        read.identities.push(((*name).to_owned(), flaw));
    }
    named.into_iter().map(|(name, _)| name.to_owned()).collect()
}

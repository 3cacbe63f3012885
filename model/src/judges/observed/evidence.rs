//! What the stored rows show of a vertex, worked out once more for the world's own modules.

use bronzeward_core::machine::IdentityKey;
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::ObservedState;
use bronzeward_observed::collection::{Collection, Place};
use bronzeward_observed::decision::Terms;
use bronzeward_observed::modules::ModuleSet;
use bronzeward_observed::value::Value;
use bronzeward_observed::vertex::Properties;
use bronzeward_words::id::MachineId;
use serde_json::Value as Json;

use crate::judges::case::SEEN;
use crate::pg::Tables;
use crate::store::observed::KeptRow;

#[derive(Debug, PartialEq, Eq)]
pub enum Shown<'t> {
    Differs {
        key: &'t str,
        desired: Json,
        observed: &'t Json,
    },
    Agrees {
        read_at: i64,
    },
    /// A whole list lacks it.
    Absent,
    Unknown,
}

pub fn state(tables: &Tables) -> &ObservedState {
    let row = tables.observed.state.get(SEEN, &());
    row.expect("the row is made with the installation")
}

pub fn current(tables: &Tables) -> Option<&ModuleSet> {
    let id = state(tables).modules?;
    Some(&tables.observed.modules.get(SEEN, &id)?.definitions)
}

pub fn is_paused(tables: &Tables, action: &str) -> bool {
    let pause = &state(tables).pause;
    pause.workspace || pause.actions.contains(action)
}

pub fn collection<'t>(tables: &'t Tables, producer: &str, name: &str) -> Option<&'t Collection> {
    let key = (producer.to_owned(), name.to_owned());
    tables.observed.collections.get(SEEN, &key)
}

/// Those that are not gone.
pub fn rows<'t>(tables: &'t Tables, of: &'t Collection) -> impl Iterator<Item = &'t KeptRow> {
    let all = tables.observed.rows.values(SEEN);
    all.filter(|it| it.producer == of.producer && it.collection == of.name && it.gone_at.is_none())
}

fn properties(tables: &Tables, modules: &ModuleSet, kind: &str, id: &str) -> Option<Properties> {
    if kind != "machine" {
        let mut assets = modules.assets.get(kind)?.iter();
        return assets.find(|asset| asset["id"] == id).cloned();
    }
    let machines = &tables.machine.machines;
    let row = machines.get(SEEN, &MachineId::parse(id).ok()?)?;
    let IdentityKey::SmbiosUuid(uuid) = &row.key else {
        return None;
    };
    (row.scope != ScopeState::Retired).then(|| {
        Properties::from([
            ("smbios_uuid".to_owned(), uuid.as_str().into()),
            ("platform".to_owned(), row.platform.as_str().into()),
        ])
    })
}

/// What an action finds of a vertex, where ages are counted at this time.
pub fn shown<'t>(tables: &'t Tables, action: &str, vertex: &str, at: DbTime) -> Shown<'t> {
    let found = || {
        let modules = current(tables)?;
        let action = modules.subscribers.get(action)?;
        let desired = properties(tables, modules, &action.origin_resource, vertex)?;
        let of = collection(tables, &action.producer, &action.collection)?;
        let counts = |read: &Place| {
            let fresh = at.as_seconds() - read.read_at <= action.max_age;
            fresh && Some(*read) > of.floor && of.failure.is_none() && of.recipe.is_some()
        };
        let whole = of.complete.as_ref().map(|read| read.place);
        let by = desired.get(&action.match_property)?.as_str();
        let mut matching = rows(tables, of).map(|it| &it.row).filter(|row| {
            by == match action.match_observed.as_str() {
                "key" => Some(row.key.as_str()),
                _ => row.name.as_deref(),
            }
        });
        let row = match (matching.next(), matching.next()) {
            (None, _) => return whole.filter(counts).map(|_| Shown::Absent),
            (Some(row), None) => row,
            (Some(_), Some(_)) => return None,
        };
        let read = whole.max(Some(row.written_by.place)).filter(counts)?;
        let compared = action.compare.first()?;
        let desired = desired.get(&compared.property)?.clone();
        let Value::Present(observed) = row.values.get(&compared.observed_property)? else {
            return None;
        };
        (desired.is_string() == observed.is_string()).then(|| match desired == *observed {
            true => Shown::Agrees {
                read_at: read.read_at,
            },
            false => Shown::Differs {
                key: &row.key,
                desired,
                observed,
            },
        })
    };
    found().unwrap_or(Shown::Unknown)
}

pub fn shown_of<'t>(tables: &'t Tables, terms: &Terms, at: DbTime) -> Shown<'t> {
    shown(tables, &terms.action, &terms.subject.id, at)
}

/// Whether the current modules and rows show the very difference that these terms are about.
pub fn stand(tables: &Tables, terms: &Terms, at: DbTime) -> bool {
    let (
        Shown::Differs {
            key,
            desired,
            observed,
        },
        [compared],
    ) = (shown_of(tables, terms, at), &terms.comparisons[..])
    else {
        return false;
    };
    state(tables).modules == Some(terms.configuration)
        && key == terms.key
        && compared.desired == Value::Present(desired)
        && compared.observed == Value::Present(observed.clone())
}

/// Whether two runs would work on one thing.
pub fn same_thing(one: &Terms, other: &Terms) -> bool {
    (&one.scope, &one.collection, &one.key) == (&other.scope, &other.collection, &other.key)
}

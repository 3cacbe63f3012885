//! The lists of collections, resources, differences and decisions.

use std::cell::Cell;

use bronzeward_client::api::bodies::observed::{
    Collection, Decision, Difference, Resource, ViewPage,
};
use bronzeward_client::api::routes::{self, Endpoint};
use bronzeward_client::wording::observed::{self as wording, spelled};
use bronzeward_words::observed::{CollectionStatus, DecisionState, ResourceStatus, VertexStatus};
use clap::builder::PossibleValuesParser;
use clap::{Args, Subcommand};
use serde::de::DeserializeOwned;
use serde_json::json;

use super::{called, time};
use crate::commands::common::Listing;
use crate::failure::Done;
use crate::out::Format;
use crate::reach::reach;
use crate::session::Session;
use crate::value::joined;

reach! {
    "collection list": ListObservedCollections;
    "resource list": ListObservedResources;
    "difference list": ListObservedDifferences;
}

pub const DECISION_HEADS: [&str; 5] = ["ID", "FOR", "ACTION", "STATE", "DIFFERENCE"];

#[derive(Args)]
pub struct Source {
    /// Only of this producer, as cloud:actions/inventory.toml
    #[arg(long, value_name = "ACTION")]
    producer: Option<String>,
    /// Only of this collection
    #[arg(long, value_name = "NAME")]
    collection: Option<String>,
    /// Only in this state
    #[arg(long)]
    status: Option<String>,
    #[command(flatten)]
    listing: Listing,
}

#[derive(Args)]
pub struct Narrowed {
    /// Only with exactly this name
    #[arg(long)]
    name: Option<String>,
    /// Only of the row with this key
    #[arg(long, value_name = "KEY")]
    row_key: Option<String>,
    /// Only what this subscriber compares, as cloud:actions/resize.toml
    #[arg(long)]
    action: Option<String>,
    #[command(flatten)]
    source: Source,
}

/// Gives `--status` the words of one view.
pub fn states(words: &'static [&'static str]) -> impl FnOnce(clap::Arg) -> clap::Arg {
    move |status| status.value_parser(PossibleValuesParser::new(words.iter().copied()))
}

/// How the items of a view are printed.
struct Table<'a, T> {
    what: &'a str,
    heads: &'a [&'a str],
    cells: &'a dyn Fn(&T) -> Vec<String>,
    /// For `-o name`.
    name: fn(&T) -> String,
}

impl Source {
    fn show<T: DeserializeOwned>(
        &self,
        s: &Session,
        route: impl Endpoint<Answer = ViewPage<T>> + Clone,
        further: &[(&str, &str)],
        table: &Table<'_, T>,
    ) -> Done {
        let own = [
            ("producer", &self.producer),
            ("collection", &self.collection),
            ("status", &self.status),
        ];
        let own = own.map(|(name, given)| (name, given.as_deref().unwrap_or_default()));
        let (filters, first) = ([&own, further].concat(), Cell::new(true));
        let most = self.listing.limit.unwrap_or(usize::MAX);
        self.listing.show(s, table.what, table.heads, &|| {
            let view = s.view(route.clone(), &filters, |items| items.len() >= most)?;
            if first.replace(false) {
                let context = &view.context;
                let pauses = wording::pauses(&context.pause);
                for remark in wording::remarks(context).iter().chain(&pauses) {
                    s.out.note(remark);
                }
                if context.configuration.is_none() {
                    s.out
                        .note("No modules are here yet: bronzectl modules put DIR");
                }
            }
            let rows = view.items.into_iter().map(|mut item| {
                if s.out.format == Format::Name {
                    item.raw = json!({ "id": spelled(&(table.name)(&item)) });
                }
                // Every item would be new in every second.
                if let Some(members) = item.raw.as_object_mut().filter(|_| self.listing.watch) {
                    members.remove("age");
                }
                (item.raw, (table.cells)(&item.body))
            });
            Ok(rows.collect())
        })
    }
}

impl Narrowed {
    fn show<T: DeserializeOwned>(
        &self,
        s: &Session,
        route: impl Endpoint<Answer = ViewPage<T>> + Clone,
        table: &Table<'_, T>,
    ) -> Done {
        let mut name = joined(&self.name);
        // The lists show a machine without a host name under the name that it has here.
        if !name.is_empty()
            && let Ok(machine) = s.machine(&name)
            && s.view(route.clone(), &[("name", &name)], |_| true)?
                .items
                .is_empty()
        {
            name = machine.id.to_string();
        }
        let (key, action) = (joined(&self.row_key), joined(&self.action));
        let further = [("name", name.as_str()), ("key", &key), ("action", &action)];
        self.source.show(s, route, &further, table)
    }

    pub fn decisions(&self, s: &Session) -> Done {
        let table = Table {
            what: "decisions",
            heads: &DECISION_HEADS,
            cells: &|one| decision_cells(s, one),
            name: |one: &Decision| one.id.to_string(),
        };
        self.show(s, routes::ListObservedDecisions, &table)
    }
}

pub fn decision_cells(s: &Session, one: &Decision) -> Vec<String> {
    let (word, state) = (
        wording::decision_state(one.status),
        wording::standing(one).state,
    );
    let hidden = state != word && one.status != DecisionState::Finalized;
    vec![
        s.out.id(one.id),
        called(s, &one.desired),
        spelled(&one.action),
        joined(hidden.then_some(word).into_iter().chain([state])),
        wording::unequal(&one.comparisons).join("; "),
    ]
}

#[derive(Subcommand)]
pub enum Collections {
    /// List collections, with when each was last reported and why an input failed
    #[command(mut_arg("status", states(CollectionStatus::WORDS)))]
    List(Source),
}

impl Collections {
    pub fn run(self, s: &Session) -> Done {
        let Self::List(only) = self;
        let table = Table {
            what: "collections",
            heads: &["COLLECTION", "PRODUCER", "ROWS", "READ", "STATE"],
            cells: &|one: &Collection| {
                let state = wording::collection_status(one.status);
                let failure = one
                    .failure
                    .filter(|_| one.status == CollectionStatus::Failed);
                vec![
                    spelled(&one.collection),
                    spelled(&one.producer),
                    one.rows.to_string(),
                    time(one.read_at),
                    failure.map_or(state.to_owned(), |failure| {
                        format!("{state}: {}", wording::failure(failure.code))
                    }),
                ]
            },
            name: |one| one.collection.clone(),
        };
        only.show(s, routes::ListObservedCollections, &[], &table)
    }
}

#[derive(Subcommand)]
pub enum Resources {
    /// List the rows of collections, with their values
    #[command(mut_arg("status", states(ResourceStatus::WORDS)))]
    List(Narrowed),
}

impl Resources {
    pub fn run(self, s: &Session) -> Done {
        let Self::List(only) = self;
        let table = Table {
            what: "resources",
            heads: &["COLLECTION", "KEY", "NAME", "STATE", "READ", "VALUES"],
            cells: &|one: &Resource| {
                let values = one.values.iter();
                let values =
                    values.map(|(name, it)| format!("{}: {}", spelled(name), wording::value(it)));
                vec![
                    spelled(&one.collection),
                    spelled(&one.key),
                    spelled(&joined(&one.name)),
                    wording::resource_status(one.status).to_owned(),
                    time(Some(one.read_at)),
                    joined(values),
                ]
            },
            name: |one| one.key.clone(),
        };
        only.show(s, routes::ListObservedResources, &table)
    }
}

#[derive(Subcommand)]
pub enum Differences {
    /// List what is compared: what differs, what is as wanted, and why the rest is not known
    #[command(mut_arg("status", states(VertexStatus::WORDS)))]
    List(Narrowed),
}

impl Differences {
    pub fn run(self, s: &Session) -> Done {
        let Self::List(only) = self;
        let name = |one: &Difference| joined(one.name.as_ref().or(one.key.as_ref()));
        let table = Table {
            what: "differences",
            heads: &["NAME", "ACTION", "STATE", "DETAIL", "DECISION"],
            cells: &|one: &Difference| {
                let vertex = one.desired.as_ref();
                vec![
                    vertex.map_or_else(|| spelled(&name(one)), |vertex| called(s, vertex)),
                    spelled(&one.action),
                    wording::vertex_status(one.status).to_owned(),
                    wording::unmatched(one)
                        .unwrap_or_else(|| wording::unequal(&one.comparisons).join("; ")),
                    joined(one.decision.map(|id| s.out.id(id))),
                ]
            },
            name,
        };
        if only.source.status.as_deref() == Some(VertexStatus::Difference.as_str()) {
            let rest = "What is not known or not matched is left out: bronzectl difference list";
            s.out.note(rest);
        }
        only.show(s, routes::ListObservedDifferences, &table)
    }
}

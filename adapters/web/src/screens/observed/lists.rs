//! The four views, each with its filters and in pages.

use std::collections::BTreeMap;

use askama::Template;
use bronzeward_client::api::bodies::observed::{
    ActionRole, Collection, Decision, Difference, Resource, ViewPage,
};
use bronzeward_client::api::routes::{self, Endpoint};
use bronzeward_client::wording::observed::{self as words, spelled};
use bronzeward_words::observed::{CollectionStatus, DecisionState, ResourceStatus, VertexStatus};

use super::{ago, called, decision_tag, forms, or_unavailable};
use crate::failure::Result;
use crate::frame::Page;
use crate::names::Names;
use crate::show::{self, Link, Tag, Tone};
use crate::visit::Visit;

const PAGE_LENGTH: u16 = 50;

/// What stands around the items of a view.
struct List<'a, T> {
    visit: &'a Visit,
    names: Names,
    title: &'static str,
    view: ViewPage<T>,
    /// The filters that take any text, with what is suggested for each.
    texts: Vec<(&'static str, Vec<String>)>,
    /// The API's word for each state, and ours.
    states: Vec<(&'static str, &'static str)>,
    filtered: bool,
    /// The page that was asked for is gone, and this is the first.
    anew: bool,
}

impl<'a, T> List<'a, T> {
    async fn read<E: Endpoint<Answer = ViewPage<T>> + Clone>(
        visit: &'a Visit,
        title: &'static str,
        route: E,
        states: Vec<(&'static str, &'static str)>,
    ) -> Result<Self> {
        let names = Names::read(visit).await?;
        let offered: Vec<_> = E::ROUTE.parameters.iter().map(|one| one.name()).collect();
        let mut filters: Vec<_> = offered
            .iter()
            .map(|name| (*name, visit.query.one(name)))
            .collect();
        // A machine without a host name is shown under the name that it has here.
        if let Some((_, name)) = filters.iter_mut().find(|(filter, _)| *filter == "name")
            && let Some(machine) = names
                .machines
                .iter()
                .find(|one| one.name.as_deref() == Some(*name))
            && visit
                .page(route.clone(), &[("name", *name)], "", 1)
                .await?
                .items
                .is_empty()
        {
            *name = machine.id.as_str();
        }
        let cursor = visit.query.one("cursor");
        let (view, anew) = match visit
            .page(route.clone(), &filters, cursor, PAGE_LENGTH)
            .await
        {
            Err(failure) if failure.is("cursor-invalid") => {
                (visit.page(route, &filters, "", PAGE_LENGTH).await?, true)
            }
            view => (view?, false),
        };
        let filtered = filters.iter().any(|(_, value)| !value.is_empty());
        let current = view
            .context
            .configuration
            .map(routes::ReadObservationConfiguration::new);
        let actions = visit
            .read_any(current)
            .await?
            .map(|it| it.actions)
            .unwrap_or_default();
        let named = |role| {
            let its = actions.iter().filter(|action| action.role == role);
            its.map(|action| action.name.clone()).collect()
        };
        let texts = ["name", "key", "action", "producer", "collection"].into_iter();
        let texts = texts
            .filter(|name| offered.contains(name))
            .map(|name| match name {
                "action" => (name, named(ActionRole::Subscriber)),
                "producer" => (name, named(ActionRole::Producer)),
                _ => (name, Vec::new()),
            });
        Ok(Self {
            visit,
            texts: texts.collect(),
            names,
            title,
            view,
            states,
            filtered,
            anew,
        })
    }

    /// A later page ends with the next input, so it is not read again.
    fn page(&self, content: &impl Template) -> Result<Page> {
        let page = Page::new(self.title, content)?;
        Ok(match self.visit.query.one("cursor") {
            "" => page,
            _ => page.still(),
        })
    }

    fn further(&self) -> Option<String> {
        self.visit.older(self.view.page.next.clone())
    }
}

#[derive(Template)]
#[template(path = "observed/differences.html")]
struct Differences<'a> {
    list: &'a List<'a, Difference>,
}

pub async fn differences(visit: Visit) -> Result<Page> {
    let states = VertexStatus::ALL.map(|one| (one.as_str(), words::vertex_status(one)));
    let list = List::read(
        &visit,
        "Differences",
        routes::ListObservedDifferences,
        states.into(),
    )
    .await;
    let page = list.and_then(|list| list.page(&Differences { list: &list }));
    or_unavailable(&visit, "Differences", page)
}

#[derive(Template)]
#[template(path = "observed/decisions.html")]
struct Decisions<'a> {
    list: &'a List<'a, Decision>,
}

pub async fn decisions(visit: Visit) -> Result<Page> {
    let states = DecisionState::ALL.map(|one| (one.as_str(), words::decision_state(one)));
    let list = List::read(
        &visit,
        "Decisions",
        routes::ListObservedDecisions,
        states.into(),
    )
    .await;
    let page = list.and_then(|list| list.page(&Decisions { list: &list }));
    or_unavailable(&visit, "Decisions", page)
}

#[derive(Template)]
#[template(path = "observed/resources.html")]
struct Resources<'a> {
    list: &'a List<'a, Resource>,
}

pub async fn resources(visit: Visit) -> Result<Page> {
    let states = ResourceStatus::ALL.map(|one| (one.as_str(), words::resource_status(one)));
    let list = List::read(
        &visit,
        "Resources",
        routes::ListObservedResources,
        states.into(),
    )
    .await;
    let page = list.and_then(|list| list.page(&Resources { list: &list }));
    or_unavailable(&visit, "Resources", page)
}

#[derive(Template)]
#[template(path = "observed/collections.html")]
struct Collections<'a> {
    list: &'a List<'a, Collection>,
}

pub async fn collections(visit: Visit) -> Result<Page> {
    let states = CollectionStatus::ALL.map(|one| (one.as_str(), words::collection_status(one)));
    let list = List::read(
        &visit,
        "Collections",
        routes::ListObservedCollections,
        states.into(),
    )
    .await;
    let page = list.and_then(|list| list.page(&Collections { list: &list }));
    or_unavailable(&visit, "Collections", page)
}

fn difference_tag(difference: &Difference) -> Tag {
    let tone = match difference.status {
        VertexStatus::Difference => Tone::Bad,
        VertexStatus::Converged => Tone::Good,
        VertexStatus::Unknown | VertexStatus::NotMatched => Tone::Waits,
    };
    tone.tag(words::vertex_status(difference.status))
}

fn resource_tag(resource: &Resource) -> Tag {
    let tone = match resource.status {
        ResourceStatus::Usable => Tone::Plain,
        ResourceStatus::Unusable => Tone::Bad,
    };
    tone.tag(words::resource_status(resource.status))
}

fn collection_tag(collection: &Collection) -> Tag {
    let tone = match collection.status {
        CollectionStatus::Available => Tone::Good,
        CollectionStatus::Failed => Tone::Bad,
        CollectionStatus::NotReported | CollectionStatus::ConfigurationInvalid => Tone::Waits,
    };
    tone.tag(words::collection_status(collection.status))
}

/// Of a row that belongs to nothing.
fn stray(difference: &Difference) -> String {
    let name = difference.name.as_ref().or(difference.key.as_ref());
    spelled(name.map_or("", String::as_str))
}

/// Each once, though several actions may match it.
fn owners(names: &Names, resource: &Resource) -> Vec<Link> {
    let all = resource
        .matches
        .iter()
        .map(|one| (&one.desired.id, &one.desired));
    let all = BTreeMap::from_iter(all);
    all.into_values().map(|one| called(names, one)).collect()
}

fn rows_of(collection: &Collection) -> String {
    let only = [
        ("producer", collection.producer.as_str()),
        ("collection", &collection.collection),
    ];
    show::address("/resources", &only)
}

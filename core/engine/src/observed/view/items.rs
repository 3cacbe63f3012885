//! The items of each view: their order, and what each filter asks of them.

use std::collections::BTreeMap;
use std::sync::Arc;

use bronzeward_observed::collection::{Collection, Row, Source};
use bronzeward_observed::compare::Finding;
use bronzeward_observed::vertex::Subject;
use bronzeward_words::id::DecisionId;
use bronzeward_words::observed::{
    CollectionStatus, DecisionState, MatchReason, MatchState, ResourceStatus, View,
};
use bronzeward_words::rules::Rules;

use super::{Filter, Items, Query};
use crate::observed::DecisionItem;
use crate::observed::context::Context;
use crate::observed::facts::records;
use crate::ports::store::{DecisionFilter, StoreError, StoreReads};

#[derive(Clone, Debug)]
pub struct CollectionItem {
    pub collection: Collection,
    /// None where its producer is gone.
    pub scope: Option<String>,
}

#[derive(Clone, Debug)]
pub struct ResourceItem {
    pub producer: String,
    pub collection: String,
    pub row: Row,
    /// The last read that showed it.
    pub source: Source,
    pub status: ResourceStatus,
    /// Why it is unusable.
    pub reason: Option<MatchReason>,
    /// Each action that matches it, with the vertex.
    pub matches: Vec<(String, Subject)>,
}

#[derive(Clone, Debug)]
pub struct DifferenceItem {
    pub action: String,
    pub producer: String,
    pub collection: String,
    pub finding: Finding,
    /// The open one of its action and vertex.
    pub decision: Option<(DecisionId, DecisionState)>,
}

fn is(wanted: &Option<String>, text: &str) -> bool {
    wanted.as_ref().is_none_or(|wanted| wanted == text)
}

fn is_among<'t>(wanted: &Option<String>, mut texts: impl Iterator<Item = &'t String>) -> bool {
    (wanted.as_ref()).is_none_or(|wanted| texts.any(|text| text == wanted))
}

impl Filter {
    fn admits(&self, producer: &str, collection: &str) -> bool {
        is(&self.producer, producer) && is(&self.collection, collection)
    }
}

/// Gathers a page from items that are offered in the order of their positions.
struct Gathering<'q, T> {
    query: &'q Query,
    items: Vec<T>,
    last: Vec<String>,
    more: bool,
}

impl<'q, T> Gathering<'q, T> {
    const fn new(query: &'q Query) -> Self {
        Self {
            query,
            items: Vec::new(),
            last: Vec::new(),
            more: false,
        }
    }

    fn after(&self) -> impl Iterator<Item = &str> {
        let cursor = self.query.after.iter();
        cursor.flat_map(|cursor| cursor.position.iter().map(String::as_str))
    }

    /// Whether an item whose position begins so can be on the page, or show that more follow.
    fn wants(&self, beginning: &[&str]) -> bool {
        !self.more && (beginning.iter().copied()).ge(self.after().take(beginning.len()))
    }

    fn offer(&mut self, position: &[&str], item: impl FnOnce() -> T) {
        if self.more || position.iter().copied().le(self.after()) {
            return;
        }
        self.more = self.items.len() == self.query.first;
        if !self.more {
            self.items.push(item());
            self.last = position.iter().map(|part| (*part).to_owned()).collect();
        }
    }

    fn end(self, items: fn(Vec<T>) -> Items) -> Gathered {
        (items(self.items), self.more.then_some(self.last))
    }
}

/// The items, and the position of the last where more follow.
type Gathered = (Items, Option<Vec<String>>);

impl<R: Rules> Context<R> {
    pub(super) async fn page(
        &mut self,
        rows: &mut impl StoreReads,
        query: &Query,
    ) -> Result<Gathered, StoreError> {
        match query.view {
            View::Collections => self.page_of_collections(rows, query).await,
            View::Resources => self.page_of_resources(rows, query).await,
            View::Differences => self.page_of_differences(rows, query).await,
            View::Decisions => self.page_of_decisions(rows, query).await,
        }
    }

    async fn page_of_collections(
        &mut self,
        rows: &mut impl StoreReads,
        query: &Query,
    ) -> Result<Gathered, StoreError> {
        let (mut page, filter) = (Gathering::new(query), &query.filter);
        for ((producer, name), collection) in self.collections(rows).await?.iter() {
            if filter.admits(producer, name) && is(&filter.status, collection.status().as_str()) {
                let defined = self.modules.producers.get(producer);
                page.offer(&[producer, name], || CollectionItem {
                    collection: collection.clone(),
                    scope: defined.map(|producer| producer.recipe.scope.clone()),
                });
            }
        }
        Ok(page.end(Items::Collections))
    }

    /// By the keys of the rows.
    async fn matches(
        &mut self,
        rows: &mut impl StoreReads,
        collection: &Collection,
    ) -> Result<BTreeMap<String, Vec<(String, Subject)>>, StoreError> {
        let mut matches: BTreeMap<String, Vec<_>> = BTreeMap::new();
        for (action, subscriber) in &Arc::clone(&self.modules).subscribers {
            if (&subscriber.producer, &subscriber.collection)
                != (&collection.producer, &collection.name)
            {
                continue;
            }
            for finding in self.findings(rows, action).await?.iter() {
                if let (MatchState::Matched, Some(subject), Some(key)) =
                    (finding.state, &finding.subject, finding.keys.first())
                {
                    let of_row = matches.entry(key.clone()).or_default();
                    of_row.push((action.clone(), subject.clone()));
                }
            }
        }
        Ok(matches)
    }

    async fn page_of_resources(
        &mut self,
        rows: &mut impl StoreReads,
        query: &Query,
    ) -> Result<Gathered, StoreError> {
        let (mut page, filter) = (Gathering::new(query), &query.filter);
        for ((producer, name), collection) in self.collections(rows).await?.iter() {
            if !filter.admits(producer, name) || !page.wants(&[producer, name]) {
                continue;
            }
            let mut matched = self.matches(rows, collection).await?;
            let reason = match collection.status() {
                CollectionStatus::Available => MatchReason::Unusable,
                _ => MatchReason::Collection,
            };
            for (key, row) in self.rows_of(rows, collection).await?.iter() {
                let source = collection.source_of(row);
                let (status, reason) = match collection.is_usable(source) {
                    true => (ResourceStatus::Usable, None),
                    false => (ResourceStatus::Unusable, Some(reason)),
                };
                let matches = matched.remove(key).unwrap_or_default();
                let names = matches.iter().map(|(_, subject)| &subject.name);
                if is(&filter.key, key)
                    && is(&filter.status, status.as_str())
                    && is_among(&filter.name, names.chain(&row.name))
                    && is_among(&filter.action, matches.iter().map(|(action, _)| action))
                {
                    page.offer(&[producer, name, key], || ResourceItem {
                        producer: producer.clone(),
                        collection: name.clone(),
                        row: row.clone(),
                        source: source.clone(),
                        status,
                        reason,
                        matches,
                    });
                }
            }
        }
        Ok(page.end(Items::Resources))
    }

    async fn page_of_differences(
        &mut self,
        rows: &mut impl StoreReads,
        query: &Query,
    ) -> Result<Gathered, StoreError> {
        let (mut page, filter) = (Gathering::new(query), &query.filter);
        for (action, subscriber) in &Arc::clone(&self.modules).subscribers {
            let (producer, collection) = (&subscriber.producer, &subscriber.collection);
            let wanted = filter.admits(producer, collection) && is(&filter.action, action);
            if !wanted || !page.wants(&[action]) {
                continue;
            }
            let open = DecisionFilter {
                open: true,
                action: Some(action.clone()),
                ..DecisionFilter::default()
            };
            let open = rows.find(&open).await?;
            for finding in self.findings(rows, action).await?.iter() {
                let subject = finding.subject.as_ref();
                let names = subject.map(|subject| &subject.name).into_iter();
                if !is(&filter.status, finding.status.as_str())
                    || !is_among(&filter.key, finding.keys.iter())
                    || !is_among(&filter.name, names.chain(&finding.row_name))
                {
                    continue;
                }
                let position = match subject {
                    Some(subject) => [action, "desired", &subject.id],
                    None => [action, "observed", &finding.keys[0]],
                };
                let its = |other: &Subject| {
                    subject.is_some_and(|own| (&own.kind, &own.id) == (&other.kind, &other.id))
                };
                page.offer(&position, || DifferenceItem {
                    action: action.clone(),
                    producer: producer.clone(),
                    collection: collection.clone(),
                    finding: finding.clone(),
                    decision: (open.iter().find(|one| its(&one.terms.subject)))
                        .map(|one| (one.id, one.state)),
                });
            }
        }
        Ok(page.end(Items::Differences))
    }

    async fn page_of_decisions(
        &mut self,
        rows: &mut impl StoreReads,
        query: &Query,
    ) -> Result<Gathered, StoreError> {
        let filter = query.filter.clone();
        let state = filter.status.as_deref().map(DecisionState::parse);
        let position = query
            .after
            .as_ref()
            .and_then(|after| after.position.first());
        let texts = [&filter.action, &filter.producer, &filter.collection];
        let texts = texts.into_iter().chain([&filter.key, &filter.name]);
        // No item has such a status, and no table such a text.
        if state == Some(None) || texts.flatten().any(|text| text.contains('\0')) {
            return Ok((Items::Decisions(Vec::new()), None));
        }
        let filter = DecisionFilter {
            open: false,
            state: state.flatten(),
            action: filter.action,
            producer: filter.producer,
            collection: filter.collection,
            key: filter.key,
            name: filter.name,
            after: position.and_then(|number| number.parse().ok()),
            limit: Some(query.first as i64 + 1),
        };
        let mut found = rows.find(&filter).await?;
        let more = found.len() > query.first;
        found.truncate(query.first);
        let last = found.last().filter(|_| more);
        let last = last.map(|last| vec![last.number.to_string()]);
        let mut items: Vec<DecisionItem> = Vec::new();
        for record in records(rows, found).await? {
            items.push(self.item(rows, record).await?);
        }
        Ok((Items::Decisions(items), last))
    }
}

//! The comparison context: modules, vertices and rows of one moment, each read when first needed.
//!
//! It is made of one snapshot, or under the feature's lock, and is used with those rows alone.

use std::collections::BTreeMap;
use std::sync::Arc;

use bronzeward_core::recovery::Installation;
use bronzeward_core::time::DbTime;
use bronzeward_observed::collection::{Collection, Rows};
use bronzeward_observed::compare::{Finding, Look};
use bronzeward_observed::decision::Sight;
use bronzeward_observed::modules::ModuleSet;
use bronzeward_observed::vertex::{Subject, select};
use bronzeward_words::observed::Unavailable;
use bronzeward_words::rules::{Rule, Rules};

use super::facts::Surroundings;
use super::inventory::Inventory;
use super::{Memory, Settings, Transactions};
use crate::ports::store::{
    AllCollections, ObservedState, RowsOf, StoreError, StoreReads, TheObserved,
};
use crate::world::World;

/// Producer and collection.
pub(super) type CollectionKey = (String, String);

pub(super) struct Context<R> {
    pub rules: R,
    pub settings: Settings,
    pub memory: Arc<Memory>,
    pub installation: Installation,
    pub state: ObservedState,
    pub modules: Arc<ModuleSet>,
    pub now: DbTime,
    /// The second at which the ages of rows are taken.
    pub as_of: i64,
    /// Why nothing can be worked out, if that is so.
    pub unavailable: Option<Unavailable>,
    pub surroundings: Option<Arc<Surroundings>>,
    collections: Option<Arc<BTreeMap<CollectionKey, Collection>>>,
    rows: BTreeMap<CollectionKey, Arc<Rows>>,
    inventory: Option<Arc<Inventory>>,
    findings: BTreeMap<String, Arc<Vec<Finding>>>,
}

impl<W: World> Transactions<W> {
    pub(super) async fn context(
        &self,
        rows: &mut impl StoreReads,
    ) -> Result<Context<W::Rules>, StoreError> {
        let installation = rows.installation().await?;
        let state = rows.read(TheObserved).await?.ok_or(StoreError::Fault)?;
        self.context_of(rows, installation, state).await
    }

    /// For a transaction, which has both rows from its locks.
    pub(super) async fn context_of(
        &self,
        rows: &mut impl StoreReads,
        installation: Installation,
        state: ObservedState,
    ) -> Result<Context<W::Rules>, StoreError> {
        let rules = self.db.rules();
        let modules = self.memory.named(rows, state.modules).await?;
        let now = rows.clock().await?;
        let stamp = self.stamp.as_ref().filter(|_| state.modules.is_some());
        let agrees = stamp.is_none_or(|stamp| *stamp == modules.evaluator);
        let went_back = |at: DbTime| at.as_seconds() > now.as_seconds();
        let unavailable = if !self.db.start_mode().serves(&rules) {
            Some(Unavailable::Recovery)
        } else if !rules.holds(Rule::EvaluatorAgrees, agrees) {
            Some(Unavailable::Evaluator)
        } else {
            (state.latest_at.is_some_and(went_back)).then_some(Unavailable::Clock)
        };
        Ok(Context {
            rules,
            settings: self.settings,
            memory: Arc::clone(&self.memory),
            installation,
            state,
            modules,
            now,
            as_of: now.as_seconds(),
            unavailable,
            surroundings: None,
            collections: None,
            rows: BTreeMap::new(),
            inventory: None,
            findings: BTreeMap::new(),
        })
    }

    /// Whether this process does the feature's own work in that context.
    pub(super) fn works_in(&self, context: &Context<W::Rules>) -> bool {
        let defined = context.state.modules.is_some();
        defined && context.unavailable.is_none() && self.db.admits(context.installation.epoch)
    }
}

impl<R: Rules> Context<R> {
    /// The time after a further lock. What was read stays; what was worked out from it may not.
    pub fn advance(&mut self, now: DbTime) {
        if now.as_seconds() != self.as_of {
            self.findings.clear();
        }
        (self.now, self.as_of) = (now, now.as_seconds());
    }

    /// Every collection that has been reported or that the modules name.
    pub async fn collections(
        &mut self,
        rows: &mut impl StoreReads,
    ) -> Result<Arc<BTreeMap<CollectionKey, Collection>>, StoreError> {
        if let Some(known) = &self.collections {
            return Ok(Arc::clone(known));
        }
        let stored = rows.find(&AllCollections).await?;
        let named = self
            .modules
            .producers
            .iter()
            .flat_map(|(producer, defined)| {
                let names = defined.collections.iter();
                names.map(move |name| Collection::new(producer, name))
            });
        let keyed = |one: Collection| ((one.producer.clone(), one.name.clone()), one);
        let all = Arc::new(named.chain(stored).map(keyed).collect());
        Ok(Arc::clone(self.collections.insert(all)))
    }

    pub async fn collection(
        &mut self,
        rows: &mut impl StoreReads,
        producer: &str,
        name: &str,
    ) -> Result<Collection, StoreError> {
        let all = self.collections(rows).await?;
        let found = all.get(&(producer.to_owned(), name.to_owned())).cloned();
        Ok(found.unwrap_or_else(|| Collection::new(producer, name)))
    }

    pub async fn rows_of(
        &mut self,
        rows: &mut impl StoreReads,
        collection: &Collection,
    ) -> Result<Arc<Rows>, StoreError> {
        let key = (collection.producer.clone(), collection.name.clone());
        if let Some(known) = self.rows.get(&key) {
            return Ok(Arc::clone(known));
        }
        let found = rows.find(&RowsOf(key.0.clone(), key.1.clone())).await?;
        let found = found.into_iter().map(|row| (row.key.clone(), row));
        let found = Arc::new(found.collect::<Rows>());
        self.rows.insert(key, Arc::clone(&found));
        Ok(found)
    }

    /// Of an installation that has modules.
    pub async fn inventory(
        &mut self,
        rows: &mut impl StoreReads,
    ) -> Result<Arc<Inventory>, StoreError> {
        if let Some(known) = &self.inventory {
            return Ok(Arc::clone(known));
        }
        let id = self.state.modules.ok_or(StoreError::Fault)?;
        let read = Inventory::read(rows, &self.memory, (id, &self.modules)).await?;
        Ok(Arc::clone(self.inventory.insert(Arc::new(read))))
    }

    /// Of its vertices by their identifiers, then of the rows that belong to none by their keys.
    pub async fn findings(
        &mut self,
        rows: &mut impl StoreReads,
        action: &str,
    ) -> Result<Arc<Vec<Finding>>, StoreError> {
        if let Some(known) = self.findings.get(action) {
            return Ok(Arc::clone(known));
        }
        let modules = Arc::clone(&self.modules);
        let Some(subscriber) = modules.subscribers.get(action) else {
            return Ok(Arc::default());
        };
        let (producer, name) = (&subscriber.producer, &subscriber.collection);
        let collection = self.collection(rows, producer, name).await?;
        let reported = self.rows_of(rows, &collection).await?;
        let inventory = self.inventory(rows).await?;
        let look = Look {
            rules: self.rules,
            subscriber,
            collection: &collection,
            as_of: self.as_of,
        };
        let found = Arc::new(look.findings(&select(subscriber, &inventory.vertices), &reported));
        self.findings.insert(action.to_owned(), Arc::clone(&found));
        Ok(found)
    }

    /// None where the action is gone or does not select the vertex.
    pub async fn sight(
        &mut self,
        rows: &mut impl StoreReads,
        action: &str,
        subject: &Subject,
    ) -> Result<Option<Sight>, StoreError> {
        let modules = Arc::clone(&self.modules);
        let subscriber = modules.subscribers.get(action);
        let subscriber = subscriber.filter(|one| one.origin_resource == subject.kind);
        let (Some(id), Some(subscriber)) = (self.state.modules, subscriber) else {
            return Ok(None);
        };
        let (producer, name) = (&subscriber.producer, &subscriber.collection);
        let collection = self.collection(rows, producer, name).await?;
        let findings = self.findings(rows, action).await?;
        let place = findings.binary_search_by(|finding| match &finding.subject {
            Some(other) => other.id.cmp(&subject.id),
            None => std::cmp::Ordering::Greater,
        });
        let sight = |at| Sight::of(&self.rules, (id, &modules), action, &collection, at);
        Ok(place.ok().map(|at| sight(&findings[at])))
    }
}

//! Reading subscribers: what is compared, and how a difference is put right.

use std::collections::BTreeSet;

use bronzeward_words::observed::Mode;
use bronzeward_words::observed::ModuleRule::{self, Comparison, Match, Reference, Type};

use super::action::{Action, Actions};
use super::conditions::{conditions, property};
use super::item::Item;
use super::work::work;
use super::{Compare, Finality, ModuleSet, Subscriber, Trigger};
use crate::vertex::{CLUSTER, MACHINE};

const MAX_AGE_SECONDS: i64 = 60;
const FINALITY: [&str; 5] = [
    "producer",
    "collection",
    "settle_timeout",
    "timeout",
    "max_age",
];

/// `modules` has its producers and assets.
pub(super) fn read_into(actions: &Actions<'_>, modules: &mut ModuleSet) {
    // A producer's only collection is known once every subscriber has named its own.
    let mut begun = Vec::new();
    for (name, action) in &actions.subscribers {
        let mut reader = Reader {
            actions,
            action,
            modules,
        };
        let from = action.observe("from");
        let producer = from.and_then(|from| reader.producer(from));
        let named = action.observe("collection");
        let collection = named.and_then(|named| reader.collection(producer, named));
        begun.push((name, action, producer, collection, reader.trigger()));
    }
    for (name, action, producer, collection, trigger) in begun {
        let reader = Reader {
            actions,
            action,
            modules,
        };
        let collection = match action.observe("collection") {
            Some(_) => collection.map(str::to_owned),
            None => producer.and_then(|producer| reader.only_collection(producer)),
        };
        let subscriber = reader.subscriber(producer, collection, trigger);
        let named = subscriber.map(|subscriber| (name.clone(), subscriber));
        modules.subscribers.extend(named);
    }
}

struct Reader<'r, 'm> {
    actions: &'r Actions<'r>,
    action: &'r Action<'r>,
    modules: &'m mut ModuleSet,
}

impl<'r> Reader<'r, '_> {
    fn producer(&self, named: &'r Item<'_>) -> Option<&'r str> {
        let name = named.text(Reference)?;
        let theirs = &self.actions.expect_producer(name, named)?.module.name;
        let own = self.action.module;
        if *theirs != own.name && !own.declares("dependencies", theirs) {
            let message = "names a producer of a module that is not among `dependencies`";
            named.flaw(Reference, message);
        }
        Some(name)
    }

    /// Naming a collection declares it, unless its producer lists its own.
    fn collection(&mut self, producer: Option<&str>, named: &'r Item<'_>) -> Option<&'r str> {
        let name = named.as_name(Reference)?;
        let lists = self
            .actions
            .producers
            .get(producer?)?
            .observe("collections");
        let producer = self.modules.producers.get_mut(producer?)?;
        if lists.is_none() {
            producer.collections.insert(name.to_owned());
        }
        let known = producer.collections.contains(name).then_some(name);
        named.expect(known, Reference, "is none of the producer's `collections`")
    }

    fn only_collection(&self, producer: &str) -> Option<String> {
        let all = &self.modules.producers.get(producer)?.collections;
        let only = all.first().filter(|_| all.len() == 1).cloned();
        let message = "lacks `collection`, and its producer has not exactly one";
        let observe = self.action.root.get("observe")?;
        observe.expect(only, Reference, message)
    }

    fn subscriber(
        &self,
        producer: Option<&str>,
        collection: Option<String>,
        trigger: Option<Trigger>,
    ) -> Option<Subscriber> {
        let root = &self.action.root;
        let observe = root.get("observe")?;
        let origin = root.required("origin_resource", Match).and_then(|origin| {
            let kind = origin.text(Type)?;
            let known =
                [MACHINE, CLUSTER].contains(&kind) || self.modules.assets.contains_key(kind);
            let message = "is not `machine`, `cluster` or the type of a file of `assets`";
            origin.expect(known.then_some(kind), Type, message)
        });
        let matching = observe.required("match", Match);
        if let Some(matching) = matching {
            matching.has_only(&["property", "observed_property"]);
        }
        let by =
            matching.and_then(|matching| property(matching.required("property", Match)?, Match));
        let observed = matching.and_then(|matching| matching.get("observed_property"));
        let observed = observed.and_then(|observed| observed.as_name(Match));
        let max_age = observe.get("max_age").and_then(|age| age.seconds(Type));
        let (match_on, compare) = (conditions(root.get("match_on")), comparisons(observe));
        Some(Subscriber {
            producer: producer?.to_owned(),
            collection: collection?,
            origin_resource: origin?.to_owned(),
            match_on,
            match_property: by?,
            match_observed: observed.unwrap_or("key").to_owned(),
            max_age: max_age.unwrap_or(MAX_AGE_SECONDS),
            compare,
            trigger,
        })
    }

    fn trigger(&mut self) -> Option<Trigger> {
        let root = &self.action.root;
        let work = work(self.actions.folder, self.action);
        let terms = root.get("execution_finality");
        let finality = terms.and_then(|terms| self.finality(terms));
        let trigger = root.get("trigger")?;
        trigger.has_only(&["on", "mode", "auto_execute"]);
        let mode = trigger.get("mode");
        let mode = mode.and_then(|mode| Mode::parse(mode.word(&["approval", "auto"], Type)?));
        let Some(on) = trigger.get("on") else {
            trigger.leave_unused();
            return None;
        };
        on.word(&["difference"], Type);
        let no_command = |exec: &Item<'_>| exec.is_list() && exec.elements(Type).is_empty();
        if root.get("exec").is_none_or(no_command) {
            trigger.flaw(
                ModuleRule::Finality,
                "needs `exec`: there is nothing to run",
            );
        }
        let message = "needs `execution_finality`: nothing would show that a run has ended";
        trigger.expect(terms, ModuleRule::Finality, message);
        Some(Trigger {
            mode: mode.unwrap_or(Mode::Approval),
            work: work?,
            finality: finality?,
        })
    }

    fn finality(&mut self, terms: &'r Item<'_>) -> Option<Finality> {
        const RULE: ModuleRule = ModuleRule::Finality;
        terms.has_only(&FINALITY);
        let [producer, collection, times @ ..] = FINALITY.map(|key| terms.required(key, RULE));
        let producer = producer.and_then(|named| self.producer(named));
        let collection = collection.and_then(|named| self.collection(producer, named));
        let [settle_timeout, timeout, max_age] = times.map(|time| time?.seconds(RULE));
        if timeout? <= settle_timeout? {
            let message = "must be longer than `settle_timeout`";
            terms.get("timeout")?.flaw(RULE, message);
        }
        Some(Finality {
            producer: producer?.to_owned(),
            collection: collection?.to_owned(),
            settle_timeout: settle_timeout?,
            timeout: timeout?,
            max_age: max_age?,
        })
    }
}

fn comparisons(observe: &Item<'_>) -> Vec<Compare> {
    let list = observe.required("compare", Comparison);
    let all = Item::elements_of(list, Comparison);
    if let Some(list) = list.filter(|list| list.is_list() && all.is_empty()) {
        list.flaw(Comparison, "must have one comparison at least");
    }
    let mut ids = BTreeSet::new();
    let each = all.iter().filter_map(|one| {
        one.has_only(&["id", "property", "observed_property", "operator"]);
        if let Some(operator) = one.get("operator") {
            operator.word(&["equal"], Comparison);
        }
        let [id, observed] =
            ["id", "observed_property"].map(|key| one.get(key)?.as_name(Comparison));
        let property = property(one.required("property", Comparison)?, Comparison)?;
        let id = id.unwrap_or(&property).to_owned();
        if !ids.insert(id.clone()) {
            let at = one.get("id").or(one.get("property"))?;
            at.flaw(Comparison, "gives the `id` of another comparison");
        }
        Some(Compare {
            id,
            observed_property: observed.unwrap_or(&property).to_owned(),
            property,
        })
    });
    each.collect()
}

//! From what people type to records, and from identifiers to names.

use std::fmt::Display;

use bronzeward_client::api::bodies::cluster::Cluster;
use bronzeward_client::api::bodies::common::By;
use bronzeward_client::api::bodies::machine::{Machine, ScopeState};
use bronzeward_client::api::routes::{self, Endpoint};
use bronzeward_words::id::{ClusterId, Id, Kind};

use super::{Got, Session};
use crate::failure::{Done, Failure};
use crate::value::joined;

/// What people call a machine, and commands take.
pub fn name(machine: &Machine) -> String {
    machine
        .name
        .clone()
        .unwrap_or_else(|| machine.id.to_string())
}

/// Names have no underscore, so none is taken for the start of an identifier.
pub fn begins(id: &str, given: &str) -> bool {
    given.contains('_') && id.starts_with(given.trim_end_matches('…'))
}

pub fn one<T>(noun: &str, mut found: Vec<T>, describe: impl Fn(&T) -> String) -> Done<T> {
    if found.len() > 1 {
        let candidates: Vec<_> = found.iter().take(20).map(describe).collect();
        return Err(Failure::new(format!(
            "More than one {noun} fits:\n{}",
            candidates.join("\n")
        ))
        .next("Name it by its identifier."));
    }
    found.pop().ok_or_else(|| {
        Failure::new(format!("There is no such {noun}.")).next(format!("bronzectl {noun} list"))
    })
}

impl Session {
    /// The cluster of `--cluster` or the context, or else the only one.
    pub fn cluster(&self) -> Done<Got<Cluster>> {
        self.cluster_named(None)
    }

    pub fn cluster_named(&self, given: Option<&str>) -> Done<Got<Cluster>> {
        let mut all = self.list(routes::ListClusters, &[])?;
        match given.or(self.context.cluster.as_deref()) {
            _ if all.is_empty() => {
                return Err(Failure::new("No cluster is recorded yet.")
                    .next("bronzectl cluster add NAME --from-talosctl"));
            }
            Some(given) => all.retain(|one| one.name == given || begins(one.id.as_str(), given)),
            None if all.len() > 1 => {
                let names = joined(all.iter().map(|one| &one.name));
                return Err(Failure::usage(format!("There are several clusters: {names}."))
                    .next("Add --cluster NAME, or choose one for all commands:\nbronzectl context set --cluster NAME"));
            }
            None => {}
        }
        one("cluster", all, |one| format!("{}  {}", one.id, one.name))
    }

    /// The filter `cluster` of lists: empty unless one was chosen.
    pub fn within(&self) -> Done<String> {
        match self.context.cluster {
            Some(_) => Ok(self.cluster()?.id.to_string()),
            None => Ok(String::new()),
        }
    }

    /// What a suggested command needs at its end to mean this cluster.
    pub fn naming(&self, cluster: ClusterId) -> String {
        let name = self.called(cluster);
        let several = self
            .names
            .borrow()
            .keys()
            .filter(|id| id.starts_with("cl_"))
            .count()
            > 1;
        let chosen = self.options.cluster.is_none() && self.context.cluster.as_ref() == Some(&name);
        joined((several && !chosen).then(|| format!(" --cluster {}", crate::value::quoted(&name))))
    }

    /// Outside recovery only a decommissioned machine reads as released.
    pub fn decommissioned(&self, machine: &Machine) -> bool {
        machine.scope_state == ScopeState::Released && !self.recovering.get()
    }

    /// A cluster's machines by name, without decommissioned ones.
    pub fn machines(&self, cluster: ClusterId) -> Done<Vec<Got<Machine>>> {
        let mut all = self.list(routes::ListMachines, &[("cluster", cluster.as_str())])?;
        all.retain(|machine| !self.decommissioned(machine));
        all.sort_by_key(|machine| name(machine));
        Ok(all)
    }

    /// A machine by its name, its address or the start of its identifier.
    pub fn machine(&self, given: &str) -> Done<Got<Machine>> {
        if let Ok(machine) = given.parse() {
            return self.read(routes::ReadMachine { machine });
        }
        self.machine_among(
            &self.list(routes::ListMachines, &[("cluster", &self.within()?)])?,
            given,
        )
    }

    pub fn machine_among(&self, all: &[Got<Machine>], given: &str) -> Done<Got<Machine>> {
        let fits = |machine: &&Got<Machine>| {
            let host = machine
                .talos_endpoint
                .rsplit_once(':')
                .map(|(host, _)| host.trim_matches(['[', ']']));
            [machine.name.as_deref(), host, Some(&machine.talos_endpoint)].contains(&Some(given))
                || begins(machine.id.as_str(), given)
        };
        let (gone, present): (Vec<_>, Vec<_>) = all
            .iter()
            .filter(fits)
            .partition(|machine| self.decommissioned(machine));
        let describe = |one: &&Got<Machine>| {
            format!(
                "{}  {} of {} at {}",
                one.id,
                name(one),
                self.called(one.cluster),
                one.talos_endpoint
            )
        };
        one(
            "machine",
            if present.is_empty() { gone } else { present },
            describe,
        )
        .cloned()
    }

    /// The filter `machine` of lists.
    pub fn only_machine(&self, given: Option<&str>) -> Done<String> {
        given.map_or(Ok(String::new()), |given| {
            Ok(self.machine(given)?.id.to_string())
        })
    }

    /// The identifier in a list that begins as `given`.
    pub fn id<K: Kind>(&self, noun: &str, list: impl Endpoint, given: &str) -> Done<Id<K>> {
        if let Ok(id) = given.parse() {
            return Ok(id);
        }
        let items = self.pages(&list.path(), &[], usize::MAX)?;
        let ids = items.iter().filter_map(|item| item["id"].as_str());
        one(
            noun,
            ids.filter(|id| begins(id, given))
                .flat_map(Id::parse)
                .collect(),
            Id::to_string,
        )
    }

    /// The name of a machine, cluster, host, app or person; the identifier where none can be had.
    pub fn called(&self, id: impl Display) -> String {
        let id = id.to_string();
        if let Some(name) = self.names.borrow().get(&id) {
            return name.clone();
        }
        let records = match id.split('_').next() {
            Some("mch") => self.pages(&routes::ListMachines.path(), &[], usize::MAX),
            Some("cl") => self.pages(&routes::ListClusters.path(), &[], usize::MAX),
            Some("hst") => self.pages(&routes::ListHosts.path(), &[], usize::MAX),
            Some("app") => self.pages(&routes::ListApps.path(), &[], usize::MAX),
            Some("idn") => self
                .get(&format!("{}?id={id}", routes::ReadPrincipals.path()))
                .map(|answer| vec![answer.body["items"][0].clone()]),
            _ => return id,
        };
        let mut names = self.names.borrow_mut();
        for record in records.unwrap_or_default() {
            let name = ["name", "display", "service", "subject", "id"]
                .iter()
                .find_map(|member| record[member].as_str());
            names.extend(
                record["id"]
                    .as_str()
                    .zip(name)
                    .map(|(id, name)| (id.to_owned(), name.to_owned())),
            );
        }
        names.entry(id.clone()).or_insert(id).clone()
    }

    pub fn by(&self, by: &By) -> String {
        match by {
            By::Acting(acting) => self.called(acting.principal),
            By::Controller(_) => "Bronzeward".to_owned(),
        }
    }

    /// A sentence with names in place of identifiers.
    pub fn with_names(&self, sentence: &str) -> String {
        let words = sentence.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let named = ["mch", "cl", "hst", "app", "idn"];
        let ids = words.filter(|word| bronzeward_words::id::is_identifier(word, &named));
        ids.fold(sentence.to_owned(), |text, id| {
            text.replace(id, &self.called(id))
        })
    }
}

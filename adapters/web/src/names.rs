//! What people call the records that the API names by identifier.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use bronzeward_client::api::bodies::cluster::Cluster;
use bronzeward_client::api::bodies::common::By;
use bronzeward_client::api::bodies::machine::Machine;
use bronzeward_client::api::bodies::plan::WaitingFor;
use bronzeward_client::api::routes;
use bronzeward_client::{Paging, wording};
use bronzeward_words::Action;
use bronzeward_words::id::{MachineId, PrincipalId, ReleaseId, is_identifier};

use crate::failure::Result;
use crate::show::{self, Link, Prose, Several, Tag, Tone};
use crate::visit::Visit;

/// Where the page of a record is, by its identifier's prefix.
const PAGES: [(&str, &str); 13] = [
    ("apr", "/approvals/"),
    ("asg", "/sources/assignments/"),
    ("cl", "/machines?cluster="),
    ("dcn", "/decisions/"),
    ("frg", "/sources/fragments/"),
    ("frv", "/sources/revisions/"),
    ("idn", "/log?by="),
    ("ing", "/imports/"),
    ("mch", "/machines/"),
    ("op", "/operations/"),
    ("pln", "/plans/"),
    ("prf", "/sources/profiles/"),
    ("rel", "/changes/"),
];

#[derive(Default)]
pub struct Names {
    /// By name, as are the machines.
    pub clusters: Vec<Cluster>,
    pub machines: Vec<Machine>,
    /// They are not among `machines`.
    pub decommissioned: Vec<Machine>,
    known: BTreeMap<String, String>,
}

impl Names {
    pub async fn read(visit: &Visit) -> Result<Self> {
        // A machine does not say so of itself.
        let written_off = [("action", Action::MACHINE_DECOMMISSIONED.as_str())];
        let (mut clusters, mut machines, acts) = tokio::try_join!(
            visit.all(routes::ListClusters, &[]),
            visit.all(routes::ListMachines, &[]),
            visit.all(routes::ListActs, &written_off),
        )?;
        let name = |one: &Machine| one.name.as_ref().unwrap_or(&one.talos_endpoint).clone();
        clusters.sort_by_cached_key(|one| one.name.clone());
        machines.sort_by_cached_key(name);
        let known = clusters
            .iter()
            .map(|one| (one.id.to_string(), one.name.clone()));
        let known = known.chain(machines.iter().map(|one| (one.id.to_string(), name(one))));
        let known = known.collect();
        let gone: BTreeSet<_> = acts.into_iter().flat_map(|act| act.subjects).collect();
        let (decommissioned, machines) = machines
            .into_iter()
            .partition(|one| gone.contains(one.id.as_str()));
        Ok(Self {
            clusters,
            machines,
            decommissioned,
            known,
        })
    }

    pub async fn learn_people(
        &mut self,
        visit: &Visit,
        people: BTreeSet<PrincipalId>,
    ) -> Result<()> {
        for some in Vec::from_iter(people).chunks(100) {
            let query = some
                .iter()
                .fold(Paging::start(), |query, id| query.only("id", id.as_str()));
            for person in visit
                .api
                .send(routes::ReadPrincipals, &query)
                .await?
                .body
                .items
            {
                let service = person.service.map(|name| format!("{name} (automation)"));
                let name = service.or(person.display).or(person.subject);
                self.known
                    .extend(name.map(|name| (person.id.to_string(), name)));
            }
        }
        Ok(())
    }

    /// A release is called by the title of its draft.
    pub async fn learn_releases(
        &mut self,
        visit: &Visit,
        releases: BTreeSet<ReleaseId>,
    ) -> Result<()> {
        for release in releases {
            let draft = visit.read(routes::ReadRelease { release }).await?.draft;
            self.learn(
                &release,
                visit.read(routes::ReadDraft { draft }).await?.title,
            );
        }
        Ok(())
    }

    pub fn learn(&mut self, id: &ReleaseId, name: String) {
        self.known.insert(id.to_string(), name);
    }

    pub fn of(&self, id: &dyn Display) -> String {
        self.link(id).text
    }

    pub fn link(&self, id: &dyn Display) -> Link {
        let id = id.to_string();
        let page = PAGES
            .iter()
            .find(|(prefix, _)| is_identifier(&id, &[prefix]));
        let name = self.known.get(&id).cloned();
        Link {
            address: page.map(|(_, page)| format!("{page}{id}")),
            identifier: name.is_none(),
            text: name.unwrap_or(id),
        }
    }

    pub fn several(&self, machines: impl IntoIterator<Item = MachineId>) -> Several {
        let machines = BTreeSet::from_iter(machines);
        Several::sorted(machines.iter().map(|id| self.link(id)).collect())
    }

    pub fn is_decommissioned(&self, machine: MachineId) -> bool {
        self.decommissioned.iter().any(|one| one.id == machine)
    }

    pub fn state(&self, machine: &Machine) -> Tag {
        match self.is_decommissioned(machine.id) {
            true => Tone::Plain.tag("decommissioned"),
            false => show::machine(machine),
        }
    }

    /// A sentence whose identifiers have become names and links.
    pub fn prose(&self, text: &str) -> Prose {
        let between = |letter: char| !letter.is_ascii_alphanumeric() && letter != '_';
        let pieces = text.split_inclusive(between).flat_map(|piece| {
            let (word, rest) = piece.split_at(piece.trim_end_matches(between).len());
            let word = match word.split_once('_') {
                Some((prefix, _)) if is_identifier(word, &[prefix]) => self.link(&word),
                _ => Link::plain(word),
            };
            [word, Link::plain(rest)]
        });
        Prose(pieces.collect())
    }

    pub fn advice(&self, waits: &WaitingFor, machine: &MachineId) -> wording::Advice {
        wording::waiting(waits, &self.of(machine), None)
    }
}

pub fn person(by: &By) -> Option<PrincipalId> {
    match by {
        By::Acting(acting) => Some(acting.principal),
        By::Controller(_) => None,
    }
}

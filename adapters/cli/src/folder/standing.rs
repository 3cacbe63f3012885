//! What the server has of a cluster, in the form of a folder.

use std::collections::BTreeMap;
use std::path::Path;

use bronzeward_client::api::bodies::cluster::Cluster;
use bronzeward_client::api::bodies::draft::DraftEntry;
use bronzeward_client::api::routes;
use bronzeward_words::id::{FragmentRevisionId, MachineId};
use bronzeward_words::name::Name;

use super::manifest::{Declared, Uses};
use super::{Folder, Fragment};
use crate::failure::{Done, Failure};
use crate::session::Session;

#[derive(Default)]
pub struct Standing {
    /// With every machine, whether it uses anything or not.
    pub folder: Folder,
    pub revisions: BTreeMap<Name, FragmentRevisionId>,
    pub machines: BTreeMap<String, MachineId>,
}

fn name(text: &str) -> Done<Name> {
    Name::parse(text)
        .map_err(|malformed| Failure::new(format!("In the server's answer, a {malformed}.")))
}

impl Standing {
    /// What is published, and over it what a draft proposes.
    pub fn read(s: &Session, cluster: &Cluster, proposed: &[DraftEntry]) -> Done<Self> {
        let of = [("cluster", cluster.id.as_str())];
        let mut fragments = BTreeMap::from_iter(
            s.list(routes::ListFragments, &of)?
                .iter()
                .map(|head| (head.name.clone(), head.revision)),
        );
        let mut profiles = BTreeMap::from_iter(
            s.list(routes::ListProfiles, &of)?
                .iter()
                .map(|head| (head.name.clone(), head.revision)),
        );
        let mut assignments = BTreeMap::from_iter(
            s.list(routes::ListAssignments, &of)?
                .iter()
                .map(|head| (head.machine, head.revision)),
        );
        for entry in proposed.iter().cloned() {
            match entry {
                DraftEntry::Fragment(one) => fragments.extend([(one.name, one.revision)]),
                DraftEntry::Profile(one) => profiles.extend([(one.name, one.revision)]),
                DraftEntry::Assignment(one) => assignments.extend([(one.machine, one.revision)]),
                DraftEntry::ImportBase(_) => {}
            }
        }
        let mut all = Self::default();
        all.folder.manifest.cluster.clone_from(&cluster.name);
        for revision in fragments.into_values().flatten() {
            let read = s.read(routes::ReadFragmentRevision { revision })?.body;
            let name = name(&read.name)?;
            let file = Fragment::place(Path::new(""), read.layer, &name);
            all.folder
                .manifest
                .declare(&name, Declared::of(read.declarations));
            all.folder.fragments.insert(
                name.clone(),
                Fragment::new(read.layer, file, read.document)?,
            );
            all.revisions.insert(name, revision);
        }
        for revision in profiles.into_values().flatten() {
            let read = s.read(routes::ReadProfileRevision { revision })?;
            let pins = read
                .fragments
                .iter()
                .map(|pin| all.pinned(s, *pin))
                .collect::<Done<_>>()?;
            all.folder.manifest.profiles.insert(name(&read.name)?, pins);
        }
        for machine in s.machines(cluster.id)? {
            let mut uses = Uses::default();
            if let Some(&Some(revision)) = assignments.get(&machine.id) {
                let read = s.read(routes::ReadAssignmentRevision { revision })?;
                uses.profiles = read
                    .profiles
                    .iter()
                    .map(|one| name(one))
                    .collect::<Done<_>>()?;
                uses.fragments = read
                    .fragments
                    .values()
                    .flatten()
                    .map(|one| name(one))
                    .collect::<Done<_>>()?;
            }
            let called = machine
                .name
                .clone()
                .unwrap_or_else(|| machine.id.to_string());
            all.folder.manifest.machines.insert(called.clone(), uses);
            all.machines.insert(called, machine.id);
        }
        Ok(all)
    }

    fn pinned(&self, s: &Session, revision: FragmentRevisionId) -> Done<Name> {
        match self
            .revisions
            .iter()
            .find(|(_, standing)| **standing == revision)
        {
            Some((name, _)) => Ok(name.clone()),
            None => name(&s.read(routes::ReadFragmentRevision { revision })?.name),
        }
    }
}

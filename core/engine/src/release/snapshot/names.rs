//! Heads and revisions of a cluster as a draft leaves them: the draft's own entry for a
//! name decides over its head.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::head::{AssignmentContent, Names, PinTarget, Standing};
use bronzeward_words::id::{
    AssignmentRevisionId, FragmentRevisionId, HeadId, MachineId, ProfileRevisionId,
};
use bronzeward_words::name::Name;

use super::{Covered, Stop, fault};
use crate::ports::store::{
    AssignmentRevisionRow, ClusterRow, EntryKind, EntryOfDraft, FragmentRevisionRow, HeadsNamed,
    ProfileRevisionRow, StoreError, StoreReads,
};
use crate::rows::{HeadRow, MachineRow};
use bronzeward_words::HeadKind;
use bronzeward_words::id::RevisionId;

pub(crate) struct Sources {
    pub(super) entries: Vec<EntryOfDraft>,
    /// Where each stands in `entries`.
    places: BTreeMap<(EntryKind, String), usize>,
    pub(super) heads: BTreeMap<(HeadKind, String), HeadRow>,
    fragments: BTreeMap<FragmentRevisionId, FragmentRevisionRow>,
    pub(super) profiles: BTreeMap<ProfileRevisionId, ProfileRevisionRow>,
    pub(super) assignments: BTreeMap<AssignmentRevisionId, AssignmentRevisionRow>,
}

pub(super) const fn kind_of(entry: EntryKind) -> Option<HeadKind> {
    match entry {
        EntryKind::ImportBase => None,
        EntryKind::Fragment => Some(HeadKind::Fragment),
        EntryKind::Profile => Some(HeadKind::Profile),
        EntryKind::Assignment => Some(HeadKind::Assignment),
    }
}

pub(super) fn fragment(revision: RevisionId) -> Option<FragmentRevisionId> {
    match revision {
        RevisionId::Fragment(id) => Some(id),
        _ => None,
    }
}

fn profile(revision: RevisionId) -> Option<ProfileRevisionId> {
    match revision {
        RevisionId::Profile(id) => Some(id),
        _ => None,
    }
}

fn assignment(revision: RevisionId) -> Option<AssignmentRevisionId> {
    match revision {
        RevisionId::Assignment(id) => Some(id),
        _ => None,
    }
}

impl Sources {
    /// Reads downwards: the machines' assignments, the profiles they name, the fragments
    /// both name, and whatever the draft proposes of each.
    pub async fn read<R: StoreReads>(
        reads: &mut R,
        cluster: &ClusterRow,
        entries: &[EntryOfDraft],
        machines: &[MachineRow],
    ) -> Result<Self, StoreError> {
        let mut sources = Self {
            entries: entries.to_vec(),
            places: (entries.iter().zip(0..))
                .map(|(entry, place)| ((entry.kind, entry.subject.clone()), place))
                .collect(),
            heads: BTreeMap::new(),
            fragments: BTreeMap::new(),
            profiles: BTreeMap::new(),
            assignments: BTreeMap::new(),
        };
        let subjects = machines.iter().map(|machine| machine.id.to_string());
        sources
            .read_heads(reads, cluster, HeadKind::Assignment, subjects.collect())
            .await?;
        let ids = machines
            .iter()
            .filter_map(|machine| sources.standing_assignment(machine.id));
        for row in reads.find(&ids.collect::<BTreeSet<_>>()).await? {
            sources.assignments.insert(row.id, row);
        }

        let mut subjects = sources.proposed(EntryKind::Profile);
        let mut selected = sources.proposed(EntryKind::Fragment);
        for row in sources.assignments.values() {
            subjects.extend(row.content.profiles.iter().map(ToString::to_string));
            let fragments = row.content.fragments.values().flatten();
            selected.extend(fragments.map(ToString::to_string));
        }
        sources
            .read_heads(reads, cluster, HeadKind::Profile, subjects.clone())
            .await?;
        let ids = subjects.iter().filter_map(|name| {
            sources
                .standing(EntryKind::Profile, name, profile)
                .revision()
        });
        for row in reads.find(&ids.collect::<BTreeSet<_>>()).await? {
            sources.profiles.insert(row.id, row);
        }

        let pins = sources.profiles.values();
        let pins: BTreeSet<FragmentRevisionId> =
            pins.flat_map(|row| row.content.fragments.clone()).collect();
        for row in reads.find(&pins).await? {
            // A pin of another cluster's fragment is no pin of this one's.
            if row.cluster == cluster.id {
                selected.insert(row.name.to_string());
                sources.fragments.insert(row.id, row);
            }
        }
        sources
            .read_heads(reads, cluster, HeadKind::Fragment, selected.clone())
            .await?;
        let ids = selected
            .iter()
            .filter_map(|name| {
                sources
                    .standing(EntryKind::Fragment, name, fragment)
                    .revision()
            })
            .filter(|id| !sources.fragments.contains_key(id));
        for row in reads.find(&ids.collect::<BTreeSet<_>>()).await? {
            sources.fragments.insert(row.id, row);
        }
        Ok(sources)
    }

    /// Leaves out what the release does not name: the assignments of machines that it does not
    /// cover, unless the draft proposes them, and the profiles that only those select.
    pub fn keep_named(&mut self, covered: &BTreeMap<MachineId, Covered>) {
        let proposed = self.proposed(EntryKind::Assignment);
        self.assignments.retain(|_, row| {
            covered.contains_key(&row.machine) || proposed.contains(&row.machine.to_string())
        });
        let mut named = self.proposed(EntryKind::Profile);
        let selected = self
            .assignments
            .values()
            .flat_map(|row| &row.content.profiles);
        named.extend(selected.map(ToString::to_string));
        self.profiles
            .retain(|_, row| named.contains(row.name.as_str()));
    }

    async fn read_heads<R: StoreReads>(
        &mut self,
        reads: &mut R,
        cluster: &ClusterRow,
        kind: HeadKind,
        subjects: BTreeSet<String>,
    ) -> Result<(), StoreError> {
        for row in reads.find(&HeadsNamed(cluster.id, kind, subjects)).await? {
            self.heads.insert((kind, row.subject.clone()), row);
        }
        Ok(())
    }

    fn proposed(&self, kind: EntryKind) -> BTreeSet<String> {
        let own = self.entries.iter().filter(|entry| entry.kind == kind);
        own.map(|entry| entry.subject.clone()).collect()
    }

    pub fn entry(&self, kind: EntryKind, subject: &str) -> Option<&EntryOfDraft> {
        self.entries
            .get(*self.places.get(&(kind, subject.to_owned()))?)
    }

    fn standing<R: Copy>(
        &self,
        kind: EntryKind,
        subject: &str,
        pick: fn(RevisionId) -> Option<R>,
    ) -> Standing<R> {
        let entry = self.entry(kind, subject);
        let head = kind_of(kind).and_then(|kind| self.heads.get(&(kind, subject.to_owned())));
        Standing::of(
            entry.map(|entry| entry.revision.and_then(pick)),
            head.and_then(|head| head.revision).and_then(pick),
        )
    }

    pub fn standing_assignment(&self, machine: MachineId) -> Option<AssignmentRevisionId> {
        self.standing(EntryKind::Assignment, &machine.to_string(), assignment)
            .revision()
    }

    pub fn assignment_head(&self, machine: MachineId) -> Option<HeadId> {
        let key = (HeadKind::Assignment, machine.to_string());
        self.heads.get(&key).map(|head| head.id)
    }

    pub fn assignment(
        &self,
        revision: Option<AssignmentRevisionId>,
    ) -> Result<Option<AssignmentContent>, Stop> {
        let Some(revision) = revision else {
            return Ok(None);
        };
        let row = self.assignments.get(&revision).ok_or_else(fault)?;
        Ok(Some(row.content.clone()))
    }

    pub fn fragment(&self, revision: FragmentRevisionId) -> Result<&FragmentRevisionRow, Stop> {
        self.fragments.get(&revision).ok_or_else(fault)
    }

    /// A selected name's revision; the selection was checked.
    pub fn standing_fragment(&self, name: &Name) -> Result<FragmentRevisionId, Stop> {
        self.standing(EntryKind::Fragment, name.as_str(), fragment)
            .revision()
            .ok_or_else(fault)
    }

    /// A selected profile's pins; the selection was checked.
    pub fn pins_of(&self, name: &Name) -> Result<Vec<FragmentRevisionId>, Stop> {
        let revision = self
            .standing(EntryKind::Profile, name.as_str(), profile)
            .revision();
        let row = revision.and_then(|revision| self.profiles.get(&revision));
        Ok(row.ok_or_else(fault)?.content.fragments.clone())
    }

    /// Every profile the release names, changed or not, by name.
    pub fn named_profiles(&self) -> BTreeMap<&Name, &ProfileRevisionRow> {
        let rows = self.profiles.values();
        rows.map(|row| (&row.name, row)).collect()
    }

    /// Every assignment the release names, changed or not, by machine.
    pub fn named_assignments(&self) -> BTreeMap<MachineId, &AssignmentRevisionRow> {
        let rows = self.assignments.values();
        rows.map(|row| (row.machine, row)).collect()
    }

    /// What pins and selections are checked against.
    pub fn names(&self) -> Names {
        let mut names = Names::default();
        let mut fragments = self.proposed(EntryKind::Fragment);
        let mut profiles = self.proposed(EntryKind::Profile);
        for (kind, subject) in self.heads.keys() {
            match kind {
                HeadKind::Fragment => drop(fragments.insert(subject.clone())),
                HeadKind::Profile => drop(profiles.insert(subject.clone())),
                HeadKind::Assignment => {}
            }
        }
        for subject in fragments {
            let Ok(name) = Name::parse(&subject) else {
                continue;
            };
            let standing = self.standing(EntryKind::Fragment, &subject, fragment);
            let row = standing.revision().and_then(|id| self.fragments.get(&id));
            names
                .fragments
                .insert(name, (standing, row.map(|row| row.layer)));
        }
        for subject in profiles {
            if let Ok(name) = Name::parse(&subject) {
                let standing = self.standing(EntryKind::Profile, &subject, profile);
                names.profiles.insert(name, standing);
            }
        }
        for row in self.fragments.values() {
            let target = PinTarget {
                name: row.name.clone(),
                layer: row.layer,
            };
            names.pins.insert(row.id, target);
        }
        names
    }
}

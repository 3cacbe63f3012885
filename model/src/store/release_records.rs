//! The check that the schema makes of a release's records at its commit, `release_records`: each
//! machine's are those of the machine, and of the texts that it is composed of.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_engine::ports::store::{Outcome, ProvenanceRow, ReleaseSourceRow, ReproductionRow};
use bronzeward_machineconfig::secret::reference::Version;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{ClusterId, RevisionId};
use bronzeward_words::{HeadKind, ReferenceKind};

use super::release_check::Whole;
use crate::store::release::MachineOfRelease;

/// Where a reference stands, and at which version.
type Place<'r> = (RevisionId, Digest, &'r str, i32, &'r Version);

fn needed(row: &ReproductionRow) -> Place<'_> {
    let (digest, path) = (row.source_digest, row.path.as_str());
    (row.source, digest, path, row.occurrence, &row.version)
}

fn traced(row: &ProvenanceRow) -> Place<'_> {
    let (digest, path) = (row.source_digest, row.path.as_str());
    (row.source, digest, path, row.occurrence, &row.version)
}

impl Whole<'_> {
    pub(super) fn records_fit(&self, cluster: ClusterId) -> bool {
        let mut sources = self.sources.iter();
        sources.all(|source| self.is_its_heads(source, cluster))
            && self.machines.iter().all(|of| {
                self.is_recorded(of, cluster) && self.is_traced(of) && self.is_as_declared(of)
            })
    }

    fn is_its_heads(&self, source: &ReleaseSourceRow, cluster: ClusterId) -> bool {
        let head = self.tables.head.heads.get(self.eye, &source.head);
        head.is_none_or(|head| {
            head.kind == source.kind
                && head.row.subject == source.subject
                && head.row.cluster == cluster
        })
    }

    /// The machine, its import base and its assignment are its own.
    fn is_recorded(&self, of: &MachineOfRelease, cluster: ClusterId) -> bool {
        let tables = self.tables;
        let machine = tables.machine.machines.get(self.eye, &of.new.machine);
        let base = tables.head.import_bases.get(self.eye, &of.new.import_base);
        let subject = of.new.machine.to_string();
        let assigned = self.named.get(&(HeadKind::Assignment, subject.as_str()));
        machine.is_none_or(|row| row.platform == of.new.platform && row.cluster == cluster)
            && base.is_none_or(|row| row.machine == of.new.machine)
            && (assigned.is_none() || of.new.assignment.is_some())
    }

    fn digest(&self, source: RevisionId) -> Option<Digest> {
        let tables = self.tables;
        let text = match source {
            RevisionId::ImportBase(id) => &tables.head.import_bases.get(self.eye, &id)?.document,
            RevisionId::Fragment(id) => &tables.head.fragments.get(self.eye, &id)?.row.document,
            RevisionId::Profile(_) | RevisionId::Assignment(_) => return None,
        };
        Some(Digest::of(text.as_bytes()))
    }

    /// Every reference of its sources is recorded as needed and as traced, and nothing else is.
    fn is_traced(&self, of: &MachineOfRelease) -> bool {
        let composed = self.composition(of);
        let places: BTreeSet<Place<'_>> = of.new.reproduction.iter().map(needed).collect();
        let named: BTreeSet<_> = places
            .iter()
            .map(|place| (place.0, &place.4.name))
            .collect();
        let declared = composed.iter().flat_map(|source| {
            let references = &self.tables.head.references;
            let rows = references.get(self.eye, source).into_iter();
            rows.flat_map(|of| of.rows.keys())
                .map(move |name| (*source, name))
        });
        let of_texts = places
            .iter()
            .all(|place| composed.contains(&place.0) && self.digest(place.0) == Some(place.1));
        let overriding = of.new.provenance.iter().all(|row| match &row.outcome {
            Outcome::Output(_) => true,
            Outcome::Overridden(by, digest) => {
                let by = RevisionId::Fragment(*by);
                composed.contains(&by) && self.digest(by) == Some(*digest)
            }
        });
        of_texts
            && overriding
            && declared.into_iter().all(|one| named.contains(&one))
            && places == of.new.provenance.iter().map(traced).collect()
    }

    /// Every member of each occurrence is there, with one outcome: one override, or output.
    fn is_as_declared(&self, of: &MachineOfRelease) -> bool {
        let mut members: BTreeMap<_, BTreeMap<Option<i32>, Vec<&Outcome>>> = BTreeMap::new();
        for row in &of.new.provenance {
            let references = self.tables.head.references.get(self.eye, &row.source);
            let declared = references.and_then(|of| of.rows.get(&row.version.name));
            let fits = declared.is_none_or(|declared| {
                let mapping = declared.declaration.kind == ReferenceKind::Mapping;
                declared.declaration.encoding == row.encoding && mapping == row.member.is_some()
            });
            if !fits {
                return false;
            }
            let of_occurrence = members.entry((row.source, row.occurrence)).or_default();
            let outcomes = of_occurrence.entry(row.member).or_default();
            outcomes.push(&row.outcome);
        }
        members.values().all(|members| {
            let last = members.keys().last().copied().flatten();
            let whole = last.is_none_or(|last| usize::try_from(last) == Ok(members.len() - 1));
            whole
                && members.values().all(|outcomes| {
                    let overridden = |one: &&Outcome| matches!(one, Outcome::Overridden(..));
                    outcomes.len() == 1 || !outcomes.iter().any(overridden)
                })
        })
    }
}

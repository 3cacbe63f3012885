//! A compiled machine as a release keeps it.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::release::TransitKey;
use bronzeward_machineconfig::compose::{Fate, Record, Report, Review};
use bronzeward_machineconfig::refusal::Origin;
use bronzeward_machineconfig::secret::reference::Version;
use bronzeward_observed::desired;
use bronzeward_words::ReferenceKind;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{FragmentRevisionId, RevisionId};

use crate::ports::provider::Ciphertext;
use crate::ports::store::{Dependency, NewReleaseMachine, Outcome, ProvenanceRow, ReproductionRow};
use crate::release::Stop;
use crate::release::compile::CompiledMachine;
use crate::release::pins::Pinnings;
use crate::release::reuse::Subject;
use crate::release::snapshot::{CoveredMachine, Snapshot, assignment_of, fault};

/// What stands in the place of a configuration that could not be redacted.
const WITHHELD: &str = "<withheld: the configuration could not be shown without a value>";

/// The compiled configuration is dropped, and wiped, here.
pub(super) fn machine(
    snapshot: &Snapshot,
    pinned: &Pinnings,
    subject: &Subject<'_>,
    compiled: CompiledMachine,
    (ciphertext, key): (Ciphertext, TransitKey),
) -> Result<NewReleaseMachine, Stop> {
    let machine = subject.machine;
    let records = Records {
        snapshot,
        machine,
        dependencies: &pinned.dependencies,
    };
    let mut desired = desired::kept(
        &compiled.report.values,
        compiled.machine_type,
        &compiled.renderer.kubernetes_version,
    );
    desired.shrink_to_fit();
    Ok(NewReleaseMachine {
        machine: machine.row.id,
        import_base: machine.covered.import_base,
        assignment: assignment_of(machine),
        machine_type: compiled.machine_type,
        platform: machine.row.platform,
        inputs: subject.inputs,
        configuration_digest: compiled.digest,
        ciphertext,
        key,
        review: review(&compiled.report)?,
        desired,
        validated_at: compiled.validated_at,
        observation: subject.reading.observation.started.id,
        observed: subject.reading.observed,
        provenance: records.provenance(&compiled)?,
        effective: records.effective(&compiled.report)?,
        reproduction: records.reproduction(&compiled.report)?,
        renderer: compiled.renderer,
    })
}

fn review(report: &Report) -> Result<Result<String, &'static str>, Stop> {
    match &report.review {
        Review::Shown(text) => Ok(Ok(text.clone())),
        Review::Withheld => Ok(Err(WITHHELD)),
        Review::NotComposed => Err(fault()),
    }
}

/// Whether each reference has one record or, for a mapping, one for each member. How many members
/// there are is stored nowhere, so the database cannot ask.
fn every_member(records: &[Record]) -> bool {
    let mut found: BTreeMap<_, BTreeSet<Option<usize>>> = BTreeMap::new();
    let mut once = true;
    for record in records {
        let members = found.entry((record.origin, record.position)).or_default();
        once &= members.insert(record.member);
    }
    let whole = |record: &Record| {
        let members = found.get(&(record.origin, record.position));
        let expected = match record.kind {
            ReferenceKind::Mapping => (0..record.members).map(Some).collect(),
            _ => BTreeSet::from([None]),
        };
        members == Some(&expected)
    };
    once && records.iter().all(whole)
}

/// A machine's records, by the sources of its composition.
struct Records<'a> {
    snapshot: &'a Snapshot,
    machine: &'a CoveredMachine,
    dependencies: &'a BTreeMap<Version, Dependency>,
}

fn position(number: usize) -> Result<i32, Stop> {
    i32::try_from(number).map_err(|_| fault())
}

impl Records<'_> {
    fn source(&self, origin: Origin) -> Result<RevisionId, Stop> {
        let position = match origin {
            Origin::Base => 0,
            Origin::Fragment(index) => index + 1,
        };
        self.machine.source(position).ok_or_else(fault)
    }

    fn fragment(&self, index: usize) -> Result<(FragmentRevisionId, Digest), Stop> {
        let id = *self.machine.fragments.get(index).ok_or_else(fault)?;
        let text = self.snapshot.texts.get(&RevisionId::Fragment(id));
        Ok((id, text.ok_or_else(fault)?.digest))
    }

    fn dependency(&self, version: &Version) -> Result<Dependency, Stop> {
        self.dependencies.get(version).cloned().ok_or_else(fault)
    }

    /// One record per leaf an occurrence reached, or one that names what overrode it.
    fn provenance(&self, compiled: &CompiledMachine) -> Result<Vec<ProvenanceRow>, Stop> {
        if !every_member(&compiled.report.provenance) {
            return Err(fault());
        }
        let mut rows = Vec::new();
        for record in &compiled.report.provenance {
            let outcomes = match &record.fate {
                Fate::Effective(paths) => paths
                    .iter()
                    .map(|path| Outcome::Output(path.as_str().to_owned()))
                    .collect(),
                Fate::Overridden(index) => {
                    let (by, digest) = self.fragment(*index)?;
                    vec![Outcome::Overridden(by, digest)]
                }
                Fate::NotComposed => Vec::new(),
            };
            // Every occurrence of what was composed has an outcome.
            if outcomes.is_empty() {
                return Err(fault());
            }
            for outcome in outcomes {
                rows.push(self.record(record, outcome)?);
            }
        }
        Ok(rows)
    }

    fn record(&self, record: &Record, outcome: Outcome) -> Result<ProvenanceRow, Stop> {
        Ok(ProvenanceRow {
            version: record.version.clone(),
            encoding: record.encoding,
            member: record.member.map(position).transpose()?,
            source: self.source(record.origin)?,
            source_digest: record.source_digest,
            path: record.path.as_str().to_owned(),
            occurrence: position(record.position)?,
            outcome,
        })
    }

    fn effective(&self, report: &Report) -> Result<Vec<(Version, Dependency)>, Stop> {
        let versions = report.effective.iter();
        versions
            .map(|version| Ok((version.clone(), self.dependency(version)?)))
            .collect()
    }

    fn reproduction(&self, report: &Report) -> Result<Vec<ReproductionRow>, Stop> {
        let occurrences = report.reproduction.iter();
        occurrences
            .map(|occurrence| {
                Ok(ReproductionRow {
                    version: occurrence.version.clone(),
                    dependency: self.dependency(&occurrence.version)?,
                    source: self.source(occurrence.origin)?,
                    source_digest: occurrence.source_digest,
                    path: occurrence.path.as_str().to_owned(),
                    occurrence: position(occurrence.position)?,
                })
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use bronzeward_machineconfig::secret::reference;

    use super::*;

    /// The records of a mapping of two members, and of a text beside it.
    fn records() -> Vec<Record> {
        let record = |kind, position, member| Record {
            version: Version {
                name: reference::Name::parse("a").expect("a name"),
                version: 1,
            },
            encoding: None,
            member,
            origin: Origin::Base,
            source_digest: Digest([0; 32]),
            path: bronzeward_machineconfig::redact::paths::withheld(),
            position,
            fate: Fate::Overridden(0),
            kind,
            members: 2 * usize::from(kind == ReferenceKind::Mapping),
        };
        vec![
            record(ReferenceKind::Mapping, 0, Some(0)),
            record(ReferenceKind::Mapping, 0, Some(1)),
            record(ReferenceKind::String, 1, None),
        ]
    }

    #[test]
    fn a_member_without_a_record_or_with_two_is_found() {
        assert!(every_member(&records()));
        for left_out in 0..2 {
            let mut fewer = records();
            fewer.remove(left_out);
            assert!(!every_member(&fewer), "{left_out}");
        }
        for twice in 0..3 {
            let mut more = records();
            more.push(more[twice].clone());
            assert!(!every_member(&more), "{twice}");
        }
    }
}

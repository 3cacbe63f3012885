//! Releases: the contract they are compiled under, what they cover, and what a
//! publication's commit compares.

pub mod kubernetes;
mod recheck;

pub use recheck::{Named, RecheckRefusal, StatusRow, recheck};

use bronzeward_words::AppliedSource;
use std::collections::{BTreeMap, BTreeSet};

use crate::revision::Revision;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{
    AssignmentRevisionId, DraftId, HeadId, ImportBaseRevisionId, MachineId, OperationId, ReleaseId,
};
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::talos::{Contract, KubernetesVersion};

/// A release's renderer and contract record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RendererRecord {
    pub contract: Contract,
    pub machinery_version: String,
    pub machinery_checksum: String,
    pub kubernetes_version: String,
}

impl RendererRecord {
    /// What a release says as a whole where its machines run several versions: the newest.
    pub fn newest<'a>(of: impl Iterator<Item = &'a Self>) -> Option<&'a Self> {
        of.max_by_key(|one| {
            let kubernetes = KubernetesVersion::parse(&one.kubernetes_version);
            (one.contract, kubernetes)
        })
    }
}

/// A Transit key version, told apart by its creation time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TransitKey {
    pub name: String,
    pub version: i64,
    /// Whole seconds since 1970, as the provider's key map gives them.
    pub created: i64,
}

/// A machine's Applied. It exists with its baseline revision or not at all.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Applied {
    pub release: ReleaseId,
    pub digest: ConfigDigest,
    pub source: AppliedSource,
    pub baseline: crate::revision::BaselineRevision,
}

/// Desired without Applied, or with another digest. Release identifiers are
/// never compared: an adopted machine can hold other bytes under the same name.
pub fn pending_convergence(desired: Option<ConfigDigest>, applied: Option<&Applied>) -> bool {
    match (desired, applied) {
        (None, _) => false,
        (Some(_), None) => true,
        (Some(desired), Some(applied)) => desired != applied.digest,
    }
}

/// Which of the releases of Applied and Desired an observed configuration is the artifact
/// of, Applied's first. None after an adoption: the node then holds the import base.
pub fn observed_release(
    observed: ConfigDigest,
    applied: Option<(ReleaseId, ConfigDigest)>,
    desired: Option<(ReleaseId, ConfigDigest)>,
) -> Option<ReleaseId> {
    let mut artifacts = applied.into_iter().chain(desired);
    let found = artifacts.find(|(_, artifact)| *artifact == observed);
    found.map(|(release, _)| release)
}

/// A machine of the cluster as a publication's snapshot reads it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// The import base of its Applied release, or none.
    pub applied_base: Option<ImportBaseRevisionId>,
    /// The base the draft carries for it, or none.
    pub draft_base: Option<ImportBaseRevisionId>,
    /// Its assignment after the draft: the proposed one, none for a removal or where it
    /// never had one.
    pub assignment: Option<AssignmentRevisionId>,
    /// Whether the draft changes or removes its assignment.
    pub assignment_changed: bool,
    pub retired: bool,
}

/// A machine a release covers, and what it is compiled on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Covered {
    pub import_base: ImportBaseRevisionId,
    pub from_draft: bool,
    pub assignment: Option<AssignmentRevisionId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CoverageRefusal {
    /// The draft changes the assignment of a machine nothing can be compiled for.
    AssignmentWithoutBase { machine: MachineId },
    /// No machine is covered; the body names the cluster.
    CoversNothing,
}

/// The machines a release covers: every one with an import base after the draft. One without an
/// assignment is compiled on its base alone.
pub fn coverage<R: Rules>(
    rules: &R,
    machines: &BTreeMap<MachineId, Candidate>,
) -> Result<BTreeMap<MachineId, Covered>, CoverageRefusal> {
    let mut covered = BTreeMap::new();
    for (machine, candidate) in machines.iter().filter(|(_, it)| !it.retired) {
        let untouched = candidate.draft_base.is_none() && !candidate.assignment_changed;
        if untouched && rules.when(Rule::ReleaseCoversCluster, machine).is_none() {
            continue;
        }
        let base = candidate.draft_base.or(candidate.applied_base);
        match base {
            Some(import_base) => {
                covered.insert(
                    *machine,
                    Covered {
                        import_base,
                        from_draft: candidate.draft_base.is_some(),
                        assignment: candidate.assignment,
                    },
                );
            }
            None if rules.holds(Rule::AssignmentNeedsBase, !candidate.assignment_changed) => {}
            None => return Err(CoverageRefusal::AssignmentWithoutBase { machine: *machine }),
        }
    }
    if covered.is_empty() {
        return Err(CoverageRefusal::CoversNothing);
    }
    Ok(covered)
}

/// One line of a `stale-input` problem; `None` is "absent".
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StaleInput {
    Head {
        head: HeadId,
        expected: Option<Revision>,
        actual: Option<Revision>,
    },
    Machine {
        machine: MachineId,
        expected: Option<ImportBaseRevisionId>,
        actual: Option<ImportBaseRevisionId>,
    },
    /// Publication evidence that no longer holds.
    Evidence { machine: MachineId },
}

/// A head the release depends on, as the publication's commit holds it locked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HeadCheck {
    pub head: HeadId,
    /// The draft's base for a changed head, the snapshot's revision for an unchanged one.
    pub expected: Revision,
    pub actual: Option<Revision>,
    pub changed: bool,
}

/// A machine of the cluster, as the publication's commit holds it locked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MachineCheck {
    pub machine: MachineId,
    /// The base the snapshot compiled it on, unless the draft carries one for it.
    pub compiled_on: Option<ImportBaseRevisionId>,
    /// The base of its Applied release now.
    pub actual: Option<ImportBaseRevisionId>,
    pub covered: bool,
    /// No renderer here is for the minor that it runs, and the release says so.
    pub left_out: bool,
    pub from_draft: bool,
    pub retired: bool,
    pub assignment_changed: bool,
    /// An operation that holds its scope.
    pub holder: Option<OperationId>,
    /// Recovery mode is in effect and its scope is not released in this epoch.
    pub recovery_closed: bool,
    pub evidence_holds: bool,
}

/// What stops a publication's commit, before anything is written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CommitRefusal {
    StaleInput(Vec<StaleInput>),
    ScopeBusy {
        machine: MachineId,
        operation: OperationId,
    },
    RecoveryModeActive {
        machine: MachineId,
    },
}

/// Compares every input of a publication under its commit's locks. Heads come in identifier
/// order, machines in theirs, so the list of conflicts is one list.
pub fn commit_checks<R: Rules>(
    rules: &R,
    heads: &[HeadCheck],
    machines: &[MachineCheck],
) -> Result<(), CommitRefusal> {
    let mut stale = Vec::new();
    for check in heads {
        let rule = if check.changed {
            Rule::ChangedHeadUnmoved
        } else {
            Rule::UnchangedHeadUnmoved
        };
        if !rules.holds(rule, check.actual == Some(check.expected)) {
            stale.push(StaleInput::Head {
                head: check.head,
                expected: Some(check.expected),
                actual: check.actual,
            });
        }
    }
    for check in machines.iter().filter(|check| !check.retired) {
        stale.extend(stale_machine(rules, check));
    }
    if !stale.is_empty() {
        return Err(CommitRefusal::StaleInput(stale));
    }
    for check in machines.iter().filter(|check| check.assignment_changed) {
        if let Some(operation) = check.holder
            && !rules.holds(Rule::AssignmentScopeFree, false)
        {
            return Err(CommitRefusal::ScopeBusy {
                machine: check.machine,
                operation,
            });
        }
        if !rules.holds(Rule::AssignmentScopeReleased, !check.recovery_closed) {
            return Err(CommitRefusal::RecoveryModeActive {
                machine: check.machine,
            });
        }
    }
    Ok(())
}

fn stale_machine<R: Rules>(rules: &R, check: &MachineCheck) -> Vec<StaleInput> {
    let moved = StaleInput::Machine {
        machine: check.machine,
        expected: check.compiled_on,
        actual: check.actual,
    };
    let mut stale = Vec::new();
    if check.covered {
        let kept = check.from_draft || check.actual == check.compiled_on;
        if !rules.holds(Rule::ImportBaseUnmoved, kept) {
            stale.push(moved);
        }
        if !check.evidence_holds {
            stale.push(StaleInput::Evidence {
                machine: check.machine,
            });
        }
    } else if !rules.holds(
        Rule::NotCoveredSince,
        check.left_out || check.actual.is_none(),
    ) {
        stale.push(StaleInput::Machine {
            machine: check.machine,
            expected: None,
            actual: check.actual,
        });
    }
    stale
}

/// What a second commit of one draft revision finds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExistingRelease {
    /// No release of this draft revision: the comparisons follow.
    Absent,
    /// This operation succeeded with it: nothing is written.
    Done(ReleaseId),
    /// The same content, and the operation has not succeeded yet.
    Finish(ReleaseId),
    /// Other content under the same natural key: 409 `conflict`.
    Differs(ReleaseId),
}

/// `existing` is the release of (draft, revision) with whether its content digest equals
/// this unit's.
pub fn existing_release<R: Rules>(
    rules: &R,
    existing: Option<(ReleaseId, bool)>,
    succeeded_with: Option<ReleaseId>,
) -> ExistingRelease {
    // A dropped rule passes the natural key over, and the index behind it refuses.
    match rules.when(Rule::OneReleasePerRevision, existing).flatten() {
        None => ExistingRelease::Absent,
        Some((release, false)) => ExistingRelease::Differs(release),
        Some((release, true)) if succeeded_with == Some(release) => ExistingRelease::Done(release),
        Some((release, true)) => ExistingRelease::Finish(release),
    }
}

/// The release a publication bound its operation to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct BoundDraft {
    pub draft: DraftId,
    pub revision: Revision,
}

/// The heads of `used` that no draft entry names: those the publication's commit holds unchanged.
pub fn unchanged_heads(used: &BTreeSet<HeadId>, changed: &BTreeSet<HeadId>) -> BTreeSet<HeadId> {
    used.difference(changed).copied().collect()
}

#[cfg(test)]
mod tests;

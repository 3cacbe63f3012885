//! The adoption record: an adopt plan's commitment, which sends nothing.
//!
//! What it admits is an operation created in `completed` and an Applied of the digest that the
//! node showed: the import base's own, or that of another text which means the same.

use crate::head::AssignmentAt;
use crate::node_observation::Observation;
use crate::operation::preflight::{Admission, Causes, NotAdmitted, Standing};
use crate::plan::{AnyPlan, Binding};
use crate::recovery::epoch::ProcessEpoch;
use crate::recovery::scope::Scope;
use crate::release::Applied;
use crate::revision::BaselineRevision;
use crate::time::DbTime;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{EpochId, ObservationId, OperationId, ReleaseId};
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::{AppliedSource, PreflightCause};

/// What an adoption compares.
#[derive(Clone, Copy, Debug)]
pub struct Facts<'a> {
    pub binding: &'a Binding,
    pub standing: Standing<'a>,
    pub now: DbTime,
    pub epoch: EpochId,
    pub recovery_mode: bool,
    pub process: ProcessEpoch,
    pub existing: Option<OperationId>,
    pub scope_holder: Option<OperationId>,
    pub scope: &'a Scope,
    pub assignment: Option<AssignmentAt>,
    pub desired: Option<ReleaseId>,
    pub applied: Option<&'a Applied>,
    /// The machine's recorded observations, of every purpose.
    pub observations: &'a [Observation],
    /// The digest of the imported configuration in the machinery's own encoding.
    pub imported: Option<ConfigDigest>,
    /// The same of what an observation showed, where its bytes are not the imported ones.
    pub encoded: Option<(ObservationId, ConfigDigest)>,
}

/// What an adoption record sets.
#[derive(Debug)]
#[must_use]
pub struct Adopted {
    pub admission: Admission,
    /// The observation relied on.
    pub observation: bronzeward_words::id::ObservationId,
    pub applied: Applied,
    /// Desired is confirmed, and the bound drift record closed as adopted.
    pub desired: ReleaseId,
    /// The machine is then pending convergence.
    pub pending_convergence: bool,
}

/// Decides an adoption.
pub fn adopt<R: Rules>(rules: &R, facts: &Facts<'_>) -> Result<Adopted, NotAdmitted> {
    let bound = facts.binding;
    let baseline = facts.applied.map(|applied| applied.baseline);
    let latest = facts
        .observations
        .iter()
        .max_by_key(|observation| observation.basis(rules));
    let relied_on = relied_on(rules, facts, latest);
    let mut causes = Causes::under(rules);
    causes.ask(
        Rule::NoOperationForPlan,
        facts.existing.is_none(),
        PreflightCause::CarriedOutAlready,
    );
    let standing = facts.standing;
    let authority = standing.against(rules, None, facts.epoch, facts.now);
    causes.ask_all(Rule::PlanAuthorises, authority);
    unmoved(&mut causes, facts, baseline);
    match relied_on {
        Some(observation) => observed(rules, &mut causes, facts, observation),
        None => causes.add([PreflightCause::NodeNotRead]),
    }
    causes.ask(
        Rule::ScopeFree,
        facts.scope_holder.is_none(),
        PreflightCause::MachineBusy,
    );
    let gate = facts.scope.gate(
        rules,
        facts.recovery_mode,
        facts.epoch,
        facts.scope.open_drift,
        true,
    );
    causes.ask_all(Rule::GateOpen, gate);
    let process = facts.process.admits(rules, facts.epoch);
    causes.add(process.err().map(|_| PreflightCause::EpochSuperseded));
    causes.refuse()?;
    let digest = relied_on
        .and_then(Observation::digest)
        .or(import_base_digest(bound));
    let (Some(observation), Some(digest)) = (relied_on, digest) else {
        return Err(NotAdmitted::new([PreflightCause::NodeNotRead]));
    };
    let (release, digest) = match (shown(facts, observation), facts.applied) {
        (Some(Shown::Applied), Some(applied)) => (applied.release, applied.digest),
        _ => (bound.release, digest),
    };
    Ok(Adopted {
        admission: Admission::of_adoption(),
        observation: observation.started.id,
        applied: Applied {
            release,
            digest,
            source: AppliedSource::Adoption,
            baseline: BaselineRevision::after(baseline),
        },
        desired: bound.release,
        pending_convergence: bound.artifact_digest != digest,
    })
}

/// Whether the machine is as it was when the adoption was planned.
fn unmoved<R: Rules>(
    causes: &mut Causes<'_, R>,
    facts: &Facts<'_>,
    baseline: Option<BaselineRevision>,
) {
    let bound = facts.binding;
    causes.ask(
        Rule::AssignmentUnchanged,
        facts.assignment == bound.assignment,
        PreflightCause::AssignmentChanged,
    );
    causes.ask(
        Rule::AdoptionBaseline,
        baseline == bound.baseline,
        PreflightCause::AppliedChanged,
    );
    causes.ask(
        Rule::AdoptionDesired,
        facts.desired == bound.desired,
        PreflightCause::DesiredChanged,
    );
    // A first adoption is planned for a machine without Applied.
    let first = bound.drift.is_some() || facts.applied.is_none() == bound.baseline.is_none();
    let same = facts.scope.open_drift == bound.drift;
    causes.ask(
        Rule::AdoptionDriftOpen,
        same && first,
        match same {
            true => PreflightCause::AppliedChanged,
            false => PreflightCause::DriftChanged,
        },
    );
}

/// Why what a machine showed can be adopted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Shown {
    /// The imported configuration, byte for byte or in other words.
    Imported,
    /// What was applied last, where only the import base is a new one: the next plan shows the
    /// whole change from there.
    Applied,
}

fn shown(facts: &Facts<'_>, observation: &Observation) -> Option<Shown> {
    let digest = observation.digest()?;
    let means = facts.encoded.is_some_and(|(of, encoded)| {
        of == observation.started.id && facts.imported == Some(encoded)
    });
    if means || Some(digest) == import_base_digest(facts.binding) {
        return Some(Shown::Imported);
    }
    let known = facts
        .applied
        .is_some_and(|applied| observation.runs(applied.digest));
    (known && facts.binding.drift.is_none()).then_some(Shown::Applied)
}

fn import_base_digest(binding: &Binding) -> Option<ConfigDigest> {
    binding.terms.adopts().map(|adopt| adopt.import_base_digest)
}

/// The reading an adoption rests on: the one with the highest basis, whatever its
/// purpose. Without that rule, the highest that shows what is wanted.
fn relied_on<'a, R: Rules>(
    rules: &R,
    facts: &Facts<'a>,
    latest: Option<&'a Observation>,
) -> Option<&'a Observation> {
    let highest = |one: &Observation| latest == Some(one);
    let wanted = import_base_digest(facts.binding);
    facts
        .observations
        .iter()
        .filter(|observation| rules.holds(Rule::AdoptionHighestBasis, highest(observation)))
        .filter(|observation| observation.digest() == wanted)
        .max_by_key(|observation| observation.basis(rules))
        .or(latest)
}

/// What the reading shows. A value that was not read is no other value.
fn observed<R: Rules>(
    rules: &R,
    causes: &mut Causes<'_, R>,
    facts: &Facts<'_>,
    observation: &Observation,
) {
    let bound = facts.binding;
    // Where nothing is approved the plan lacks its authority, and nothing can be after that.
    let after = match facts.standing.plan {
        AnyPlan::Approved(plan) => observation.began_after(rules, plan.state().approval.revision),
        AnyPlan::Proposed(_)
        | AnyPlan::Committed(_)
        | AnyPlan::Revoked(_)
        | AnyPlan::Cancelled(_)
        | AnyPlan::Expired(_) => true,
    };
    causes.ask(
        Rule::AdoptionAfterApproval,
        after,
        PreflightCause::ReadingBeforeApproval,
    );
    causes.ask(
        Rule::AdoptionFresh,
        facts.now - observation.started.started_at <= bound.max_observation_age,
        PreflightCause::ReadingTooOld,
    );
    let mismatch = observation.identity_mismatch(&bound.identity);
    causes.ask(
        Rule::IdentityMatches,
        matches!(mismatch, Ok(None)),
        match mismatch {
            Ok(_) => PreflightCause::AnotherMachine,
            Err(_) => PreflightCause::NodeNotRead,
        },
    );
    causes.ask(
        Rule::AdoptionDigest,
        shown(facts, observation).is_some(),
        match observation.digest() {
            Some(_) => PreflightCause::AnotherConfiguration,
            None => PreflightCause::NodeNotRead,
        },
    );
    causes.ask(
        Rule::AdoptionAssignment,
        observation.started.assignment == bound.assignment,
        PreflightCause::ReadingOfAnotherAssignment,
    );
}

#[cfg(test)]
mod tests;

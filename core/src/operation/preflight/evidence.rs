//! Whether what was gathered for a plan admits a request.

use std::collections::BTreeSet;

use super::causes::Causes;
use super::{ArtifactCheck, Evidence, Facts, Stage};
use crate::node_observation::{AccessVersion, Observation, Postconditions, Read};
use crate::operation::classify::proves_try;
use crate::operation::control_plane::{Objection, objections};
use crate::principal::Controller;
use bronzeward_words::rules::{Rule, Rules};
use bronzeward_words::{PreflightCause, Purpose};

/// What the evidence lacks, or shows of the node that the plan does not expect.
pub(super) fn against<R: Rules>(rules: &R, facts: &Facts<'_>) -> Vec<PreflightCause> {
    let Some(evidence) = facts.evidence else {
        return vec![PreflightCause::NodeNotRead];
    };
    let mut causes = Causes::under(rules);
    let bound = facts.binding;
    let started = &evidence.observation.started;
    let check = evidence.check;
    let by_this = |controller: &Controller| {
        controller.owner == facts.controller.owner && controller.epoch == facts.controller.epoch
    };
    let own = started.purpose == Purpose::Evidence
        && started.machine == bound.machine
        && started.plan == Some(bound.id)
        && by_this(&started.controller)
        && check.plan == bound.id
        && by_this(&check.controller);
    causes.ask(Rule::EvidenceIsOwn, own, PreflightCause::EvidenceOfAnother);
    let fresh = facts.now - started.started_at <= bound.max_observation_age;
    causes.ask(Rule::EvidenceFresh, fresh, PreflightCause::ReadingTooOld);
    let opened = check.artifact == ArtifactCheck::Matches;
    causes.ask(Rule::CheckValid, opened, PreflightCause::ArtifactNotOpened);
    let recent = facts.now - check.at <= bound.check_validity;
    causes.ask(
        Rule::CheckValid,
        recent,
        PreflightCause::ArtifactCheckTooOld,
    );
    let same = |read: &Read<AccessVersion>| {
        read.value()
            .is_some_and(|read| read.is(rules, evidence.access_used))
    };
    causes.ask(
        Rule::AccessVersionUsed,
        same(&evidence.observation.values.access) && same(&check.access),
        PreflightCause::TalosAccessChanged,
    );
    causes.ask(
        Rule::RouteBound,
        started.endpoint == bound.route,
        PreflightCause::AnotherEndpoint,
    );
    causes.ask(
        Rule::AssignmentUnchanged,
        started.assignment == bound.assignment,
        PreflightCause::ReadingOfAnotherAssignment,
    );
    node(&mut causes, facts, evidence.observation);
    causes.ask(
        Rule::NotContradicted,
        !contradicted(rules, facts, &evidence),
        PreflightCause::LaterReadingDiffers,
    );
    causes.found()
}

/// What the control planes hold against the plan. Its own machine counts by its latest reading,
/// which may be another plan's, and by the evidence too: the operation's end compares etcd's
/// members with those of the evidence, and would never come if that lacked them.
pub(super) fn of_control_planes<R: Rules>(rules: &R, facts: &Facts<'_>) -> BTreeSet<Objection> {
    let bound = facts.binding;
    let oldest = facts.now - bound.max_observation_age;
    let mut all = facts.control_planes.to_vec();
    let mut found = objections(rules, bound, &all, oldest);
    if let Some(own) = all.iter_mut().find(|one| one.machine == bound.machine) {
        own.reading = facts.evidence.map(|evidence| evidence.observation.clone());
        found.extend(objections(rules, bound, &all, oldest));
    }
    found
}

/// What the node is and runs. A value that was not read is no other value.
fn node<R: Rules>(causes: &mut Causes<'_, R>, facts: &Facts<'_>, observation: &Observation) {
    let bound = facts.binding;
    let values = &observation.values;
    let unread = |read: bool, differs| match read {
        true => differs,
        false => PreflightCause::NodeNotRead,
    };
    let identity = values.identity.value();
    causes.ask(
        Rule::IdentityMatches,
        identity.is_some_and(|seen| seen.mismatch(&bound.identity).is_none()),
        unread(identity.is_some(), PreflightCause::AnotherMachine),
    );
    let running = values.running_version.value();
    causes.ask(
        Rule::RunningMinor,
        running.is_some_and(|running| running.contract == bound.renderer.contract),
        unread(running.is_some(), PreflightCause::AnotherTalosMinor),
    );
    if let Some((from, before)) = facts.confirmation() {
        let proven = proves_try(causes.rules(), bound, from, before, observation);
        causes.ask(Rule::TryProven, proven, PreflightCause::TryNotProven);
        return;
    }
    // A node that tries the artifact twice goes back to the artifact.
    let repeatable = bound.delivery.mode.try_timeout().is_none();
    let retry = match facts.stage {
        Stage::Commitment { .. } => false,
        Stage::Attempt { attempts, .. } => repeatable && !attempts.is_empty(),
    };
    let digest = observation.digest();
    let artifact = digest == Some(bound.artifact_digest);
    let expected = observation.runs(bound.pre_dispatch_digest)
        || artifact && causes.rules().holds(Rule::ArtifactDigestOnRetryOnly, retry);
    let differs = match artifact {
        true => PreflightCause::ArtifactAlreadyThere,
        false => PreflightCause::AnotherConfiguration,
    };
    let cause = unread(digest.is_some(), differs);
    causes.ask(Rule::PreDispatchDigest, expected, cause);
}

fn contradicted<R: Rules>(rules: &R, facts: &Facts<'_>, evidence: &Evidence<'_>) -> bool {
    let Some(digest) = evidence.observation.digest() else {
        return false;
    };
    let shown = Postconditions {
        identity: facts.binding.identity.clone(),
        assignment: evidence.observation.started.assignment,
        digest,
    };
    shown.contradicted(rules, evidence.observation, evidence.recorded)
}

//! What the health of a node that runs the artifact makes of its operation.

use super::{Completion, Ended, Evidence, Undecided};
use crate::node_observation::Observation;
use crate::operation::control_plane::members_kept;
use crate::plan::delivery::Mode;
use crate::time::{DbTime, Span};
use bronzeward_words::Purpose;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::rules::{Rule, Rules};

/// None where the reading says nothing.
pub(super) fn judge<R: Rules>(
    rules: &R,
    evidence: &Evidence<'_>,
    observation: &Observation,
    digest: ConfigDigest,
) -> Option<Ended> {
    let bound = evidence.binding;
    let health = rules.when(Rule::CompletionHealth, &observation.values.health);
    let ready = match health {
        Some(health) => health.value()?.is_bound(),
        None => true,
    };
    if ready && members_kept(rules, bound, evidence.before, observation)? {
        if !rules.holds(Rule::ControlPlaneWatched, watched(evidence, observation)) {
            return Some(Ended::Blocked(Undecided::Unhealthy));
        }
        let observation = observation.started.id;
        return Some(Ended::Completed(Completion {
            observation,
            digest,
        }));
    }
    let deadline = deadline(rules, evidence)?;
    let in_time = |other: &Observation| other.started.started_at < deadline;
    let last = !evidence.observations.iter().any(|other| {
        other.started.purpose == Purpose::Completion
            && other.basis(rules) > observation.basis(rules)
            && in_time(other)
    });
    let last_word = match in_time(observation) {
        true => last && evidence.now >= deadline,
        // Bad health that is read late may have any cause, and its end completes the operation.
        // But other members stay other members, and a staged operation is read too seldom for that.
        false => ready || bound.delivery.mode == Mode::Staged,
    };
    match rules.holds(Rule::HealthFailsAtDeadlineOnly, last_word) {
        true => Some(Ended::contradicted_by(observation)),
        false => in_time(observation).then_some(Ended::Blocked(Undecided::Unhealthy)),
    }
}

/// A control plane restarts its pods after it has answered, and is ready with the old ones until
/// then. So its health counts once a tenth of the verification has gone by, or after a boot.
fn watched(evidence: &Evidence<'_>, observation: &Observation) -> bool {
    let delivery = evidence.binding.delivery;
    if !delivery.control_plane || delivery.mode == Mode::Staged {
        return true;
    }
    evidence.attempts.last().is_none_or(|last| {
        let answered = last.response.map_or(last.at, |answer| answer.at);
        let tenth = Span::micros((last.verification_deadline - last.at).as_micros() / 10);
        observation.started.started_at >= answered + tenth
    })
}

/// Until when the node may take to be healthy. For a staged configuration that counts from the
/// first reading that shows it in force.
fn deadline<R: Rules>(rules: &R, evidence: &Evidence<'_>) -> Option<DbTime> {
    let bound = evidence.binding;
    let at_once = bound.delivery.mode != Mode::Staged;
    if rules.holds(Rule::StagedVerifiedFromBoot, at_once) {
        return Some(evidence.attempts.last()?.verification_deadline);
    }
    let readings = evidence.observations.iter();
    let booted = readings.filter(|seen| seen.digest() == Some(bound.artifact_digest));
    Some(booted.map(|seen| seen.at).min()? + bound.deadlines()?.verification)
}

//! What a reading means where the configuration in force is not the saved one: after a request
//! that stages the artifact, or tries it.

use super::{Ended, Evidence, Saved, Undecided};
use crate::node_observation::{Observation, Read, Unread};
use crate::operation::control_plane::members_kept;
use crate::plan::Binding;
use crate::plan::delivery::{Mode, accepted};
use crate::time::DbTime;
use bronzeward_words::rules::{Rule, Rules};

/// A node that does not run the artifact contradicts the plan, unless it has it staged: whatever
/// it runs meanwhile, its next boot brings the artifact.
pub(super) fn not_in_force<R: Rules>(
    rules: &R,
    evidence: &Evidence<'_>,
    observation: &Observation,
) -> Option<Ended> {
    let bound = evidence.binding;
    if bound.delivery.mode != Mode::Staged {
        return Some(Ended::contradicted_by(observation));
    }
    let saved = match observation.values.saved {
        Read::Value(saved) => saved == bound.artifact_digest,
        Read::Unread(Unread::Absent) => false,
        Read::Unread(_) => return None,
    };
    Some(match rules.holds(Rule::StagedIsSaved, saved) {
        true => Ended::Staged(Saved {
            observation: observation.started.id,
        }),
        false => Ended::contradicted_by(observation),
    })
}

/// What follows where the node runs the artifact and is not known to keep it.
pub(super) fn not_kept<R: Rules>(
    rules: &R,
    evidence: &Evidence<'_>,
    observation: &Observation,
) -> Option<Ended> {
    let (bound, attempts) = (evidence.binding, evidence.attempts);
    let mode = bound.delivery.mode;
    let (timeout, last) = (mode.try_timeout()?, attempts.last()?);
    let confirmed = attempts.iter().filter(|one| accepted(one)).count() > 1;
    if rules.holds(Rule::TryConfirmed, confirmed) {
        return None;
    }
    // While the node's timer may run, the operation holds the machine: any request would stop it.
    let answered = last
        .response
        .filter(|answer| answer.class.accounts())
        .map(|answer| answer.at);
    let landed_by = answered.or(last.accounting.as_ref().map(|decided| decided.at));
    // Taking a configuration back is given as long as a request.
    let slack = last.transport_deadline - last.at;
    if landed_by.is_none_or(|at| observation.started.started_at < at + timeout + slack) {
        let proven = mode.confirmable_from(attempts).is_some_and(|from| {
            let proven = proves_try(rules, bound, from, evidence.before, observation);
            rules.holds(Rule::TryProven, proven)
        });
        return Some(Ended::Blocked(
            match proven && evidence.authorised && evidence.gate_open {
                true => Undecided::Unconfirmed,
                false => Undecided::Trying,
            },
        ));
    }
    // Something stopped the timer: a confirmation whose answer was lost, or a request that saved
    // nothing.
    let saved = match observation.values.saved {
        Read::Value(saved) => saved == bound.artifact_digest,
        Read::Unread(Unread::Absent) => evidence.before.and_then(boot) != boot(observation),
        Read::Unread(_) => return Some(Ended::Blocked(Undecided::NoReading)),
    };
    (!saved).then(|| Ended::contradicted_by(observation))
}

/// Tells one boot of a node from another.
fn boot(observation: &Observation) -> Option<&str> {
    Some(&observation.values.configuration.value()?.resource_created)
}

/// Whether a reading shows that the node works with the artifact that it tries.
pub(in crate::operation) fn proves_try<R: Rules>(
    rules: &R,
    bound: &Binding,
    from: DbTime,
    before: Option<&Observation>,
    observation: &Observation,
) -> bool {
    let health = observation.values.health.value();
    observation.started.started_at >= from
        && observation.digest() == Some(bound.artifact_digest)
        && health.is_some_and(|health| health.is_bound())
        && members_kept(rules, bound, before, observation) == Some(true)
}

//! The plan kind `apply-config`: it sends a release's artifact to its machine.

use super::Terms;
use crate::plan::{CreateFacts, CreateRefusal, Deadlines, ReleaseMachineFacts};
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::rules::{Rule, Rules};

/// Its terms, and what the node must show before the artifact is sent.
pub(super) fn terms<R: Rules>(
    rules: &R,
    facts: &CreateFacts<'_>,
    covered: &ReleaseMachineFacts,
    deadlines: Deadlines,
) -> Result<(Terms, ConfigDigest), CreateRefusal> {
    if !rules.holds(
        Rule::PlanReleaseIsDesired,
        facts.desired == Some(facts.release),
    ) {
        return Err(CreateRefusal::NotDesired {
            desired: facts.desired,
        });
    }
    if !rules.holds(Rule::AppliedOfThisSystem, !facts.installed_again) {
        return Err(CreateRefusal::InstalledAgain);
    }
    let applied = match facts.applied {
        Some(applied) => Some(applied.digest),
        None if rules.holds(Rule::PlanNeedsApplied, false) => None,
        None => return Err(CreateRefusal::NoApplied),
    };
    // With an open drift record the plan is a revert and expects what was observed.
    let expected = match facts.scope.open_drift {
        Some(_) => facts.drift_digest.or(applied),
        None => applied,
    };
    Ok((
        Terms::ApplyConfig(deadlines),
        expected.unwrap_or(covered.artifact_digest),
    ))
}

//! Observed state in a healed world: every input is final, and every decision has closed or waits
//! for what only a person can change.

use bronzeward_observed::decision::{Approval, Decision};
use bronzeward_words::observed::{DecisionState, Normalization};

use super::evidence::{Shown, current, is_paused, same_thing, shown_of};
use super::runs::{is_gated, rivals};
use super::{ensure, is_named};
use crate::judges::Verdict;
use crate::judges::case::SEEN;
use crate::sim::State;

pub fn look(state: &State) -> Verdict {
    let observed = &state.db.tables.observed;
    for input in observed.inputs.values(SEEN).map(|of| &of.input) {
        let ended = input.normalization != Normalization::Pending;
        ensure(ended, "an input is recorded", &input.submission_id)?;
    }
    for decision in observed.decisions.values(SEEN) {
        let said = format_args!("{} is {}", decision.id, decision.state);
        let rests = rests(state, decision);
        ensure(rests, "a decision closes or waits for a person", said)?;
    }
    Ok(())
}

fn rests(state: &State, decision: &Decision) -> bool {
    let (tables, terms) = (&state.db.tables, &decision.terms);
    let shown = shown_of(tables, terms, state.sched.now());
    let agrees = matches!(shown, Shown::Agrees { .. });
    match decision.state {
        DecisionState::ClosedAndRearmed => true,
        DecisionState::AwaitingApproval | DecisionState::Rejected => !agrees,
        DecisionState::Approved if matches!(shown, Shown::Differs { .. }) => {
            is_held(state, decision)
        }
        DecisionState::Approved => !agrees,
        DecisionState::Queued => false,
        // Nobody can say of a thing that is gone how it is now.
        DecisionState::Possible => !state.outside.cloud.things.contains_key(&terms.key),
        DecisionState::Finalized => decision.scope_closed_at.is_some() && !agrees,
    }
}

/// Whatever else holds its scope is judged by itself.
fn is_held(state: &State, decision: &Decision) -> bool {
    let (tables, terms) = (&state.db.tables, &decision.terms);
    let mut runs = tables.observed.runs.values(SEEN).map(|of| &of.run);
    let mut operations = tables.operation.operations.values(SEEN);
    let mut principals = tables.principal.principals.values(SEEN);
    let runs_it = |id| current(tables).is_some_and(|all| is_named(tables, id, &all.runners));
    let automatic = matches!(decision.approval, Approval::Automatic { .. });
    is_paused(tables, &terms.action)
        || is_gated(tables, terms)
        || (automatic && rivals(tables, decision).next().is_some())
        || runs.any(|run| run.closed_at.is_none() && same_thing(&run.terms, terms))
        || operations.any(|of| of.holds_scope() && Some(of.row.cluster) == terms.subject.cluster)
        || !principals.any(|row| row.revoked_at.is_none() && runs_it(row.id))
}

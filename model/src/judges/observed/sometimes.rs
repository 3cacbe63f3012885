//! What a sweep must see of observed state at least once.

use bronzeward_observed::decision::{Approval, Decision, Run};
use bronzeward_observed::value::Value;
use bronzeward_words::observed::{DecisionState, Normalization, Outcome};

use crate::change::{Change, Changed};
use crate::judges::case::Case;
use crate::ports::Seen;

/// Every property, by its words.
pub const SOMETIMES: &[&str] = &[
    "modules replaced",
    "an input applied",
    "an input failed",
    "an input overtaken",
    "an input replayed",
    "a receipt overwritten",
    "a row gone",
    "a value withheld",
    "a decision approved by a person",
    "a decision approved automatically",
    "a decision rejected",
    "an approval invalidated",
    "a decision closed without a run",
    "a decision closed after its run",
    "a run on a machine",
    "a run on an asset",
    "a run refused",
    "a run given back",
    "a run overdue",
    "a runner that died at work",
    "a reading that proved nothing",
    "a run that converged",
    "a run that diverged",
];

pub fn look(case: &Case<'_>, seen: &mut Seen) {
    for what in case.changes.iter().filter_map(shown) {
        seen.show(what);
    }
}

fn shown(change: &Change) -> Option<&'static str> {
    match change {
        Change::ObservedState(Changed { before, after }) => {
            let (before, after) = (before.as_ref()?.modules?, after.as_ref()?.modules?);
            (before != after).then_some("modules replaced")
        }
        Change::Input(Changed { before, after }) => {
            let (before, after) = (&before.as_ref()?.input, &after.as_ref()?.input);
            match after.normalization {
                _ if before.sequence != after.sequence => Some("a receipt overwritten"),
                _ if before.normalization != Normalization::Pending => None,
                Normalization::Applied => Some("an input applied"),
                Normalization::Failed => Some("an input failed"),
                Normalization::Superseded => Some("an input overtaken"),
                _ => None,
            }
        }
        Change::Resource(Changed { after, .. }) => {
            let kept = after.as_ref()?;
            let withheld = kept.row.values.values().any(|it| *it == Value::Withheld);
            let gone = kept.gone_at.map(|_| "a row gone");
            gone.or(withheld.then_some("a value withheld"))
        }
        Change::Decision(Changed { before, after }) => decision(before.as_deref(), after.as_ref()?),
        Change::Run(Changed { before, after }) => run(&before.as_ref()?.run, &after.as_ref()?.run),
        _ => None,
    }
}

fn decision(before: Option<&Decision>, after: &Decision) -> Option<&'static str> {
    let moved = before.is_none_or(|before| before.state != after.state);
    let anew = before.is_none_or(|before| before.approval != after.approval);
    Some(match (after.state, &after.approval) {
        (DecisionState::Rejected, _) if moved => "a decision rejected",
        (DecisionState::ClosedAndRearmed, _) if moved => match after.run {
            Some(_) => "a decision closed after its run",
            None => "a decision closed without a run",
        },
        (_, Approval::Person { .. }) if anew => "a decision approved by a person",
        (_, Approval::Automatic { .. }) if anew => "a decision approved automatically",
        (_, Approval::Invalidated) if anew => "an approval invalidated",
        _ => return None,
    })
}

fn run(before: &Run, after: &Run) -> Option<&'static str> {
    Some(match after.outcome {
        None if after.closed_at != before.closed_at => "a run given back",
        None if after.started_at != before.started_at => match after.terms.subject.machine {
            Some(_) => "a run on a machine",
            None => "a run on an asset",
        },
        None if after.overdue != before.overdue => "a run overdue",
        None if after.missing != before.missing => "a reading that proved nothing",
        Some(Outcome::Converged) if before.outcome.is_none() => "a run that converged",
        Some(Outcome::Diverged) if before.outcome.is_none() => "a run that diverged",
        _ => return None,
    })
}

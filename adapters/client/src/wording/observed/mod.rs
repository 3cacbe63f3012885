//! The words for what outside systems report, and for the decisions about it.
//!
//! Names, keys and values come from outside: they are shown through [`spelled`] or [`value`].

mod obstacles;
mod standing;
mod states;

use bronzeward_api::bodies::observed::{Comparison, Context, Difference, Pause, Value};
use bronzeward_words::observed::{ComparisonStatus, MatchState, Mode, ValueKind};

pub(super) use obstacles::refusal;
pub use obstacles::{check, conflict, held, hold, limit, unavailable};
pub use standing::{Needs, Standing, approval, run, standing};
pub use states::*;

use super::{count, place};

/// A text on one line, in which every character that does not show is spelled out.
pub fn spelled(text: &str) -> String {
    let shows = ['"', '\'', '\\'];
    let pieces = text.split_inclusive(shows).flat_map(|piece| {
        let (before, last) = piece.split_at(piece.trim_end_matches(shows).len());
        before.escape_debug().chain(last.chars())
    });
    pieces.collect()
}

/// As JSON, so that a text is told from a number, and with every digit.
pub fn value(value: &Value) -> String {
    match (&value.exact_json, value.kind) {
        (Some(exact), _) => spelled(exact),
        (None, ValueKind::Withheld) => "withheld".to_owned(),
        (None, _) => "absent".to_owned(),
    }
}

/// Where the wanted value of a comparison is set.
pub fn property(comparison: &Comparison) -> String {
    match comparison.property.starts_with("doc[0]/") {
        true => spelled(&place(&comparison.property)),
        false => spelled(&comparison.property),
    }
}

/// What is not equal, as `size: wanted "large", seen "small"`.
pub fn unequal(comparisons: &[Comparison]) -> Vec<String> {
    let said = |one: &Comparison| {
        let (wanted, seen) = (value(&one.desired), value(&one.observed));
        let both = format!("{}: wanted {wanted}, seen {seen}", spelled(&one.id));
        match one.status {
            ComparisonStatus::Equal => None,
            ComparisonStatus::Difference => Some(both),
            ComparisonStatus::Unknown => {
                Some(format!("{both} ({})", comparison(one.status, one.reason)))
            }
        }
    };
    comparisons.iter().filter_map(said).collect()
}

/// Why nothing was compared, where that is so.
pub fn unmatched(difference: &Difference) -> Option<String> {
    let found = &difference.matching;
    let why = matching(found.state, found.reason);
    match found.state {
        MatchState::Matched => None,
        MatchState::Ambiguous if !found.keys.is_empty() => {
            Some(format!("{why}: {}", spelled(&found.keys.join(", "))))
        }
        _ => Some(why.to_owned()),
    }
}

/// What a reader of any view has to know beside its items. Pauses are [`pauses`].
pub fn remarks(context: &Context) -> Vec<String> {
    let backlog = context.normalization;
    let waits = (backlog.pending > 0).then(|| {
        let inputs = count(backlog.pending.try_into().unwrap_or(usize::MAX), "input");
        let age = backlog.oldest_age.unwrap_or_default();
        format!("Not shown yet: {inputs}, of which the oldest has waited {age} s.")
    });
    let watches = (context.ceiling == Mode::Observe)
        .then(|| "This server only shows differences: no decision opens.".to_owned());
    waits.into_iter().chain(watches).collect()
}

/// That this action is paused; without one, that all are.
pub fn paused(action: Option<&str>) -> String {
    let what = action.map_or("Every action".to_owned(), spelled);
    format!("{what} is paused: no decision opens, is approved or runs.")
}

pub fn pauses(pause: &Pause) -> Vec<String> {
    let all = pause.workspace.then(|| paused(None));
    let each = pause.actions.iter().map(|action| paused(Some(action)));
    all.into_iter().chain(each).collect()
}

#[cfg(test)]
mod tests;

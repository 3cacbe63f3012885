//! The two readings on which a person may settle a lost request. The server checks them again.

use bronzeward_api::bodies::machine::Observation;
use bronzeward_api::bodies::operation::{Attempt, Operation};
use bronzeward_api::bodies::timeline::Event;
use bronzeward_words::id::AttemptId;
use bronzeward_words::{Purpose, TimelineKind};
use chrono::{DateTime, TimeDelta, Utc};
use serde_json::Value;

pub enum Settling<'a> {
    /// The machine was not read since the request's time ran out.
    Unread,
    /// A second reading has to begin after this time.
    From(DateTime<Utc>),
    Ready {
        start: &'a Observation,
        end: &'a Observation,
    },
}

/// The request that has neither an answer of the node nor a person's judgement.
pub fn lost(operation: &Operation) -> Option<&Attempt> {
    let mut attempts = operation.attempts.iter().flatten();
    attempts.find(|attempt| attempt.accounting.is_none())
}

/// `events` are the operation's, oldest first; `readings` are its machine's, in any order.
pub fn settling<'a>(
    attempt: AttemptId,
    events: &[Event],
    readings: &'a [Observation],
    settle_floor_seconds: u64,
) -> Settling<'a> {
    let Some(quiet) = quiet_from(attempt, events) else {
        return Settling::Unread;
    };
    // Times are served in whole seconds, so an equal one may be an earlier one.
    let fitting = readings.iter().filter(|one| {
        one.purpose == Purpose::Recovery
            && one.configuration_read
            && one.identity.is_some()
            && time(&one.started_at.0) > Some(quiet)
    });
    let start = fitting.clone().min_by_key(|one| one.basis);
    let Some((start, end)) = start.zip(fitting.max_by_key(|one| one.basis)) else {
        return Settling::Unread;
    };
    let floor = u32::try_from(settle_floor_seconds).unwrap_or(u32::MAX);
    let from = time(&start.at.0).unwrap_or(quiet) + TimeDelta::seconds(floor.into());
    match time(&end.started_at.0) > Some(from) {
        true => Settling::Ready { start, end },
        false => Settling::From(from),
    }
}

/// The later of the request's deadline and the stop of whoever sent it.
fn quiet_from(attempt: AttemptId, events: &[Event]) -> Option<DateTime<Utc>> {
    let names =
        |event: &Event| event.data.get("attempt").and_then(Value::as_str) == Some(attempt.as_str());
    let mut events = events.iter();
    let sent = events.find(|event| event.kind == TimelineKind::Attempt && names(event))?;
    let stops = [TimelineKind::Response, TimelineKind::OwnershipTransition];
    let stopped = events.find(|event| event.kind.is_one_of(&stops))?;
    time(sent.data.get("transportDeadline")?.as_str()?).max(time(&stopped.at.0))
}

fn time(text: &str) -> Option<DateTime<Utc>> {
    text.parse().ok()
}

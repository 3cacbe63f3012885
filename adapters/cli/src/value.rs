//! Values as people type and read them: texts of a fixed form, words, times and lengths of time.

use std::fmt::Display;
use std::io::Read;
use std::path::Path;
use std::time::Duration;

use bronzeward_client::api::{InputText, Text, TextForm, Timestamp, Whole, form};
use chrono::{DateTime, Local, SecondsFormat, Utc};
use clap::builder::{PossibleValuesParser, TypedValueParser};
use serde::de::DeserializeOwned;

use crate::failure::{Done, Failure};

pub fn text<F: TextForm>(place: &str, given: &str) -> Done<Text<F>> {
    Text::new(given).ok_or_else(|| Failure::usage(format!("{place} must be {}.", rule(F::RULE))))
}

pub fn optional<F: TextForm>(place: &str, given: Option<&str>) -> Done<Option<Text<F>>> {
    given.map(|given| text(place, given)).transpose()
}

/// The name of an app, a host or a region.
pub fn label(place: &str, given: &str) -> Done<String> {
    Ok(text::<form::SourceName>(place, given)?.as_str().to_owned())
}

pub fn reason(given: &str) -> Done<Text<form::Reason>> {
    text("--reason", given)
}

fn rule(name: &str) -> &'static str {
    match name {
        "cluster-endpoint-form" => "an address as https://HOST:6443",
        "machine-name-form" => "a host name in lower case",
        "reason-form" => "a text of 1 to 1024 bytes",
        "smbios-uuid-form" => "a UUID with hyphens",
        "source-name-form" => "1 to 63 of a-z, 0-9 and inner hyphens",
        "talos-cluster-id-form" => "the cluster id that `talosctl get info` prints",
        "talos-endpoint-form" => "written as 10.0.0.21 or 10.0.0.21:50000",
        "title-form" => "a text of 1 to 256 bytes",
        _ => "a short text of printable characters",
    }
}

/// One of the API's words.
pub fn word<T: DeserializeOwned + Clone + Send + Sync + 'static>(
    words: &'static [&'static str],
) -> impl TypedValueParser<Value = T> {
    PossibleValuesParser::new(words.iter().copied())
        .try_map(|word| serde_json::from_value::<T>(word.into()))
}

/// The server names a place that it does not find, and keeps that answer: a value must not get there.
pub fn place(given: &str) -> Result<String, &'static str> {
    let rooted = ["machine/", "cluster/", "doc[", "/"]
        .iter()
        .any(|root| given.starts_with(root));
    (rooted && !given.contains('='))
        .then(|| given.to_owned())
        .ok_or("name a place and no value, as machine/files/0/content or doc[1]/password")
}

/// Some editors begin a file with a byte order mark.
pub fn unmarked(text: &str) -> &str {
    text.trim_start_matches('\u{feff}')
}

/// Places of secrets. One that names no document is in the first.
pub fn places(given: &[String]) -> Option<Vec<InputText>> {
    let whole = |place: &String| match place.starts_with("doc[") {
        true => place.clone(),
        false => format!("doc[0]/{}", place.trim_start_matches('/')),
    };
    (!given.is_empty()).then(|| given.iter().map(whole).map(InputText::new).collect())
}

/// The text of a file; `-` is standard input.
pub fn file(path: &Path) -> Done<String> {
    let mut text = String::new();
    let read = match path.as_os_str() == "-" {
        true => std::io::stdin().read_to_string(&mut text).map(|_| text),
        false => std::fs::read_to_string(path),
    };
    read.map(|text| unmarked(&text).to_owned())
        .map_err(|error| Failure::file(path, &error))
}

pub fn length(given: &str) -> Result<Duration, &'static str> {
    let units = [('s', 1), ('m', 60), ('h', 3600), ('d', 86_400)];
    let seconds = units.into_iter().find_map(|(unit, seconds)| {
        given
            .strip_suffix(unit)?
            .parse::<u32>()
            .ok()?
            .checked_mul(seconds)
    });
    seconds
        .map(|seconds| Duration::from_secs(seconds.into()))
        .ok_or("write a length of time as 30s, 10m, 2h or 7d")
}

pub fn seconds<const LEAST: u64, const MOST: u64>(
    given: &str,
) -> Result<Whole<LEAST, MOST>, String> {
    Whole::new(length(given)?.as_secs())
        .ok_or_else(|| format!("it must be from {LEAST}s to {}h", MOST / 3600))
}

/// A time with its zone, `now`, or how long ago.
pub fn moment(given: &str) -> Result<Timestamp, &'static str> {
    let ago = if given == "now" {
        Ok(Duration::ZERO)
    } else {
        length(given)
    };
    let time = ago
        .map(|ago| Utc::now() - ago)
        .or_else(|_| given.parse::<DateTime<Utc>>())
        .or_else(|_| {
            DateTime::parse_from_str(given, "%Y-%m-%dT%H:%M%#z").map(|time| time.to_utc())
        });
    time.map(stamp)
        .map_err(|_| "write a time as 2026-11-30T03:00Z, as now, or how long ago as 2h")
}

pub fn stamp(time: DateTime<Utc>) -> Timestamp {
    Timestamp(time.to_rfc3339_opts(SecondsFormat::Secs, true))
}

/// A time in the reader's zone.
pub fn time(at: &Timestamp) -> String {
    let local = at.0.parse::<DateTime<Local>>();
    local.map_or_else(
        |_| at.0.clone(),
        |time| time.format("%Y-%m-%d %H:%M:%S").to_string(),
    )
}

/// `14 s ago`, or `in 23 h`.
pub fn relative(at: &Timestamp) -> String {
    let Ok(time) = at.0.parse::<DateTime<Utc>>() else {
        return at.0.clone();
    };
    let ahead = (time - Utc::now()).num_seconds();
    let length = match ahead.abs() {
        seconds @ ..120 => format!("{seconds} s"),
        seconds @ 120..7200 => format!("{} min", seconds / 60),
        seconds @ 7200..172_800 => format!("{} h", seconds / 3600),
        seconds => format!("{} days", seconds / 86_400),
    };
    if ahead > 0 {
        format!("in {length}")
    } else {
        format!("{length} ago")
    }
}

/// Values with commas between them; empty for none.
pub fn joined<T: Display>(values: impl IntoIterator<Item = T>) -> String {
    values
        .into_iter()
        .map(|value| value.to_string())
        .collect::<Vec<_>>()
        .join(", ")
}

/// A word as a shell takes it back.
pub fn quoted(word: &str) -> String {
    shlex::try_quote(word).unwrap_or_default().into_owned()
}

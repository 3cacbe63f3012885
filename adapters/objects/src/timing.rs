//! The lengths of time in the block `apps` of both configurations.

use std::time::Duration;

use bronzeward_custody::Timing;
use serde::de::{Deserialize, Deserializer, Error};

use crate::config::{Misconfigured, unless};

/// A whole number with a unit: `ms`, `s`, `m` or `h`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Length(pub Duration);

impl Length {
    pub fn parse(text: &str) -> Option<Self> {
        let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit())?);
        let units = [("ms", 1), ("s", 1_000), ("m", 60_000), ("h", 3_600_000)];
        let factor = units.iter().find(|(name, _)| *name == unit)?.1;
        let millis = number.parse::<u64>().ok()?.checked_mul(factor)?;
        Some(Self(Duration::from_millis(millis)))
    }
}

impl<'de> Deserialize<'de> for Length {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        Self::parse(&text).ok_or_else(|| D::Error::custom("not a duration"))
    }
}

/// Declares a block of a configuration with an optional key for each field of [`Timing`] beside its
/// own, and its method `timing`. With serde's `flatten`, a refusal would not name its key.
#[macro_export]
macro_rules! with_timing_keys {
    ($(#[$meta:meta])* $visible:vis struct $name:ident { $($own:tt)* }) => {
        $crate::with_timing_keys! {
            @lengths [
                signed_for request_most clocks window opening ready_within settle stop_grace
                restart_wait sync poll rest fresh_for unready_warning unready_abort way_back_most
                folder_interval full_file_interval patrol_interval aside_for
            ]
            $(#[$meta])* $visible struct $name { $($own)* }
        }
    };
    (
        @lengths [$($length:ident)*]
        $(#[$meta:meta])* $visible:vis struct $name:ident { $($own:tt)* }
    ) => {
        $(#[$meta])*
        $visible struct $name {
            $($own)*
            $(pub $length: Option<$crate::Length>,)*
        }

        impl $name {
            /// What it says, and the default for what it does not.
            pub fn timing(&self) -> Result<$crate::Timing, $crate::Misconfigured> {
                let usual = $crate::Timing::default();
                $crate::workable($crate::Timing {
                    $($length: self.$length.map_or(usual.$length, |said| said.0),)*
                })
            }
        }
    };
}

with_timing_keys! {
    /// A block of nothing else.
    #[derive(Clone, Debug, Default, PartialEq, Eq, serde::Deserialize)]
    #[serde(deny_unknown_fields, rename_all = "camelCase")]
    pub struct TimingKeys {}
}

/// Refuses lengths with which nothing could work.
pub fn workable(timing: Timing) -> Result<Timing, Misconfigured> {
    let (millis, seconds) = (Duration::from_millis, Duration::from_secs);
    let brief = (millis(10)..=seconds(3600), "is from 10ms to 1h");
    let long = (millis(10)..=seconds(8760 * 3600), "is from 10ms to 8760h");
    // A signature's time is cut to a whole second, and stores refuse one of a quarter of an hour.
    let signed = (seconds(2)..=seconds(900), "is from 2s to 15m");
    let clocks = (Duration::ZERO..=seconds(900), "is 15m at most");
    let window = (seconds(1)..=seconds(900), "is from 1s to 15m");
    for (key, length, (range, rule)) in [
        ("signedFor", timing.signed_for, &signed),
        ("requestMost", timing.request_most, &brief),
        ("clocks", timing.clocks, &clocks),
        ("window", timing.window, &window),
        ("opening", timing.opening, &brief),
        ("readyWithin", timing.ready_within, &brief),
        ("settle", timing.settle, &brief),
        ("stopGrace", timing.stop_grace, &brief),
        ("restartWait", timing.restart_wait, &brief),
        ("sync", timing.sync, &brief),
        ("poll", timing.poll, &brief),
        ("rest", timing.rest, &brief),
        ("freshFor", timing.fresh_for, &long),
        ("unreadyWarning", timing.unready_warning, &long),
        ("unreadyAbort", timing.unready_abort, &long),
        ("wayBackMost", timing.way_back_most, &long),
        ("folderInterval", timing.folder_interval, &long),
        ("fullFileInterval", timing.full_file_interval, &long),
        ("patrolInterval", timing.patrol_interval, &long),
        ("asideFor", timing.aside_for, &long),
    ] {
        unless(range.contains(&length), key, rule)?;
    }
    unless(
        timing.ready_within + timing.settle + timing.opening < timing.window,
        "window",
        "is longer than readyWithin, settle and opening together",
    )?;
    unless(timing.poll <= timing.rest, "poll", "is no longer than rest")?;
    Ok(timing)
}

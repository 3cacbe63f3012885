//! Whether a cutover fits its window, and how many tries it leaves the target.

use serde::{Deserialize, Serialize};

use crate::Timing;

pub const MIB: u64 = 1 << 20;
pub const TRIES_MOST: u32 = 3;
/// The windows that a move may ask for, in seconds.
pub const WINDOWS: std::ops::RangeInclusive<u32> = 30..=900;

/// For the program to end and the proof; and again for the handover to be written and noticed.
const STEP_S: f64 = 2.0;

/// A host's newest measurements in bytes a second, each `None` until it has made one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Measured {
    /// Between it and its region's bucket.
    pub bucket: Option<u64>,
    /// Into another region's.
    pub across: Option<u64>,
    /// Of packing and unpacking.
    pub packing: Option<u64>,
}

/// Sizes in bytes, rates in bytes a second.
#[derive(Clone, Copy, Debug)]
pub struct Load {
    pub database: u64,
    pub folder: u64,
    /// What is still to be copied.
    pub behind: u64,
    pub across_regions: bool,
    pub source: Measured,
    pub target: Measured,
}

impl Load {
    /// The slower host's, and a slow host's where neither has measured.
    fn rate(&self, of: fn(&Measured) -> Option<u64>, unmeasured_mib: u64) -> f64 {
        let measured = of(&self.source).into_iter().chain(of(&self.target)).min();
        measured.unwrap_or(unmeasured_mib * MIB).max(1) as f64
    }

    /// Seconds in which nobody is served, if each of so many tries takes as long as it may.
    pub fn needs(&self, timing: &Timing, tries: u32) -> f64 {
        let bucket = self.rate(|host| host.bucket, 30);
        let packing = self.rate(|host| host.packing, 40);
        let (database, folder) = (self.database as f64, self.folder as f64);
        let last = self.behind as f64 + folder;
        let copy = match self.across_regions {
            true => last / self.rate(|host| host.across, 10),
            false => 0.0,
        };
        let take = (database + folder) / bucket + database / packing;
        let first = database / packing;
        // The first file is stored while the app is tried.
        let trying = (timing.ready_within + timing.settle).as_secs_f64() * f64::from(tries);
        let trial = trying.max(database / bucket);
        2.0 * STEP_S + last / bucket + copy + take + first + trial + timing.opening.as_secs_f64()
    }

    /// The most that fit.
    pub fn tries(&self, timing: &Timing, window_s: u32) -> Option<u32> {
        let fits = |tries: &u32| self.needs(timing, *tries) <= f64::from(window_s);
        (1..=TRIES_MOST).rev().find(fits)
    }
}

//! Many seeds, on every core.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

use crate::seed::{Setting, run};
use crate::{End, Sometimes};

#[derive(Debug, Default)]
pub struct Report {
    pub seeds: u64,
    pub steps: u64,
    /// In how many seeds each was seen.
    pub seen: BTreeMap<Sometimes, u64>,
    pub failed: BTreeMap<u64, End>,
}

impl Report {
    pub fn never_seen(&self) -> Vec<Sometimes> {
        let all = Sometimes::ALL.iter().copied();
        all.filter(|one| !self.seen.contains_key(one)).collect()
    }
}

/// It takes no further seed once `enough` have failed.
pub fn sweep(seeds: Range<u64>, setting: &Setting, enough: usize) -> Report {
    let (next, report) = (AtomicU64::new(seeds.start), Mutex::new(Report::default()));
    let work = || {
        loop {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if !seeds.contains(&seed) {
                return;
            }
            let ran = run(seed, setting);
            let mut report = report.lock().unwrap_or_else(PoisonError::into_inner);
            report.seeds += 1;
            report.steps += ran.steps;
            for seen in ran.seen {
                *report.seen.entry(seen).or_default() += 1;
            }
            report.failed.extend(ran.end.err().map(|end| (seed, end)));
            if report.failed.len() >= enough {
                return;
            }
        }
    };
    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(work);
        }
    });
    report.into_inner().unwrap_or_else(PoisonError::into_inner)
}

//! What custody changes hands against. A time-out is neither proof.

use std::fmt;

use bronzeward_words::id::{HostId, PrincipalId};
use bronzeward_words::rules::{Rule, Rules};
use serde::{Deserialize, Serialize};

use crate::{Marks, Moment};

/// What a machine shows of an app's program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seen {
    /// This agent holds the app's lock, so that nobody else can launch it.
    pub locked: bool,
    /// In the namespace of the last launch, or below it.
    pub processes: usize,
    /// Those that have the database, its log or its shared memory open; the agent's own worker
    /// is not counted.
    pub holders: usize,
}

/// What a tenure has not had a bucket's answer for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Unstored {
    pub changes: usize,
    pub folder: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotProved {
    NotLocked,
    Processes(usize),
    Holders(usize),
    Unstored,
}

impl fmt::Display for NotProved {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotLocked => f.write_str("the agent does not hold the app's lock"),
            Self::Processes(count) => write!(f, "{count} of its processes still run"),
            Self::Holders(count) => write!(f, "{count} other processes have its database open"),
            Self::Unstored => f.write_str("its last writes are not stored"),
        }
    }
}

impl Seen {
    pub fn shows_it_stopped(&self, rules: &impl Rules) -> Result<(), NotProved> {
        if !self.locked {
            Err(NotProved::NotLocked)
        } else if !rules.holds(Rule::WholeTreeStopped, self.processes == 0) {
            Err(NotProved::Processes(self.processes))
        } else if !rules.holds(Rule::NoOpenFiles, self.holders == 0) {
            Err(NotProved::Holders(self.holders))
        } else {
            Ok(())
        }
    }
}

/// Nothing of an app runs on a host, and all that it wrote there is stored. It is taken from what
/// was seen:
///
/// ```
/// # use bronzeward_custody::{Seen, StopProof, Unstored};
/// # use bronzeward_words::rules::Enforced;
/// fn proof(seen: Seen, left: Unstored) -> Option<StopProof> {
///     StopProof::take(&Enforced, seen, left, Some(7)).ok()
/// }
/// ```
///
/// and cannot be claimed:
///
/// ```compile_fail
/// // covers: MOV-CUS-3 (giving an app away without a proof does not compile)
/// # use bronzeward_custody::{Seen, StopProof, Unstored};
/// fn proof(seen: Seen, left: Unstored) -> Option<StopProof> {
///     Some(StopProof { position: Some(7), continuable: None })
/// }
/// ```
#[derive(Debug)]
pub struct StopProof {
    position: Option<u64>,
    continuable: Option<Marks>,
}

impl StopProof {
    /// `position` is that of the last stored change; `None` where the host has no writes to give.
    pub fn take(
        rules: &impl Rules,
        seen: Seen,
        unstored: Unstored,
        position: Option<u64>,
    ) -> Result<StopProof, NotProved> {
        seen.shows_it_stopped(rules)?;
        match rules.holds(Rule::StoredBeforeClosed, unstored == Unstored::default()) {
            true => Ok(StopProof {
                position,
                continuable: None,
            }),
            false => Err(NotProved::Unstored),
        }
    }

    /// The lineage may be continued, unless some requests that change it are `unanswered`. That a
    /// repetition was answered says nothing of the first try.
    pub fn leaving(self, rules: &impl Rules, marks: Marks, unanswered: u64) -> StopProof {
        let heard = rules.holds(Rule::EveryAnswerHeard, unanswered == 0);
        StopProof {
            continuable: heard.then_some(marks),
            ..self
        }
    }

    pub(crate) fn continuable(&self) -> Option<Marks> {
        self.continuable.clone()
    }

    pub fn position(&self) -> Option<u64> {
        self.position
    }
}

/// A host's machine is off for good.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PowerOffProof {
    host: HostId,
    at: Moment,
    /// `None` where the server asked by itself.
    by: Option<PrincipalId>,
    program: String,
}

impl PowerOffProof {
    /// From the first line that the deployment's `program` printed, if it printed one in time.
    pub fn take(
        rules: &impl Rules,
        host: HostId,
        (program, answer): (&str, Option<&str>),
        by: Option<PrincipalId>,
        at: Moment,
    ) -> Option<PowerOffProof> {
        let off = rules.holds(Rule::PowerOffProved, answer == Some("off"));
        off.then(|| PowerOffProof {
            host,
            at,
            by,
            program: program.to_owned(),
        })
    }

    pub fn host(&self) -> HostId {
        self.host
    }

    pub fn at(&self) -> Moment {
        self.at
    }
}

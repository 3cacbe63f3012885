//! Publish and ingest jobs: queued, running, succeeded, failed.
//!
//! A publish job is claimed under a fence and may be run again; an ingest job is created running
//! with its staging claim, whose fence and lease are its own, and is never run again.

mod event;

pub use event::Event;

use crate::fence::{Fence, Generation, Owner, Stale};
use crate::principal::Signed;
use crate::problem::{Problem, ProblemCode};
use crate::refused::Refused;
use crate::release::BoundDraft;
use crate::time::{DbTime, Span};
use bronzeward_words::id::{EpochId, ImportBaseRevisionId, IngestionId, OperationId, ReleaseId};
use bronzeward_words::rules::{Rule, Rules};

/// A job's event number: its own order, and no other's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EventNumber(pub i64);

impl EventNumber {
    pub const FIRST: EventNumber = EventNumber(1);

    pub const fn next(self) -> Self {
        EventNumber(self.0 + 1)
    }
}

/// What every state of a job has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Common {
    pub id: OperationId,
    pub bound: BoundDraft,
    pub created_by: Signed,
    pub created_at: DbTime,
    pub last_event: EventNumber,
}

/// A running job's owner.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Running {
    pub fence: Fence,
    pub lease_until: DbTime,
}

/// A publish job as a store gives it back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PublishJob {
    Queued(Common),
    Running(Common, Running),
    Succeeded(Common, ReleaseId),
    Failed(Common, Problem),
}

/// An ingest job; it is never queued.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IngestJob {
    Running(Common, IngestionId, Running),
    /// The draft written is the bound one.
    Succeeded(Common, IngestionId, ImportBaseRevisionId),
    Failed(Common, IngestionId, Problem),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum JobState {
    Queued,
    Running,
    Succeeded,
    Failed,
}

impl JobState {
    pub const fn as_str(self) -> &'static str {
        match self {
            JobState::Queued => "queued",
            JobState::Running => "running",
            JobState::Succeeded => "succeeded",
            JobState::Failed => "failed",
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        match text {
            "queued" => Some(JobState::Queued),
            "running" => Some(JobState::Running),
            "succeeded" => Some(JobState::Succeeded),
            "failed" => Some(JobState::Failed),
            _ => None,
        }
    }

    pub const fn is_terminal(self) -> bool {
        match self {
            JobState::Queued | JobState::Running => false,
            JobState::Succeeded | JobState::Failed => true,
        }
    }
}

/// Why a job is not claimed, extended or ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum JobRefusal {
    /// Its lease is live.
    Leased,
    Terminal,
    NotRunning,
    Stale(Stale),
}

impl Common {
    /// The common part with its next event counted.
    #[must_use]
    fn with_event(mut self) -> Self {
        self.last_event = self.last_event.next();
        self
    }
}

impl PublishJob {
    /// As the request to publish writes it, with its first event.
    pub fn queued(
        id: OperationId,
        bound: BoundDraft,
        created_by: Signed,
        created_at: DbTime,
    ) -> (Self, Event) {
        let common = Common {
            id,
            bound,
            created_by,
            created_at,
            last_event: EventNumber::FIRST,
        };
        (PublishJob::Queued(common), Event::Queued)
    }

    pub const fn state(&self) -> JobState {
        match self {
            PublishJob::Queued(_) => JobState::Queued,
            PublishJob::Running(..) => JobState::Running,
            PublishJob::Succeeded(..) => JobState::Succeeded,
            PublishJob::Failed(..) => JobState::Failed,
        }
    }

    pub const fn common(&self) -> &Common {
        match self {
            PublishJob::Queued(common)
            | PublishJob::Running(common, _)
            | PublishJob::Succeeded(common, _)
            | PublishJob::Failed(common, _) => common,
        }
    }

    /// Whether a worker may claim it: queued, or running with a lapsed lease.
    pub fn eligible(&self, now: DbTime) -> bool {
        match self {
            PublishJob::Queued(_) => true,
            PublishJob::Running(_, running) => running.lease_until < now,
            PublishJob::Succeeded(..) | PublishJob::Failed(..) => false,
        }
    }

    /// A worker's claim. `queued_generation` is the generation a queued row holds: 0, for
    /// a job that nobody has claimed.
    pub fn claim<R: Rules>(
        self,
        rules: &R,
        owner: Owner,
        current: EpochId,
        now: DbTime,
        lease: Span,
    ) -> Result<(PublishJob, Event), Refused<PublishJob, JobRefusal>> {
        let eligible = self.eligible(now);
        let (common, generation) = match self {
            PublishJob::Queued(common) => (common, Generation::FIRST),
            PublishJob::Running(common, running) => {
                if !rules.holds(Rule::JobEligible, eligible) {
                    let job = PublishJob::Running(common, running);
                    return Err(Refused::new(job, JobRefusal::Leased));
                }
                (common, running.fence.generation.next())
            }
            job @ (PublishJob::Succeeded(..) | PublishJob::Failed(..)) => {
                return Err(Refused::new(job, JobRefusal::Terminal));
            }
        };
        let running = Running {
            fence: Fence {
                owner,
                generation,
                epoch: current,
            },
            lease_until: now + lease,
        };
        Ok((
            PublishJob::Running(common.with_event(), running),
            Event::Claimed { generation },
        ))
    }

    /// The running part, if `token` owns it and its lease is live at `now`.
    fn owned<R: Rules>(
        self,
        rules: &R,
        token: &Fence,
        current: EpochId,
        now: DbTime,
    ) -> Result<(Common, Running), Refused<PublishJob, JobRefusal>> {
        match self {
            PublishJob::Running(common, running) => {
                match running
                    .fence
                    .admits_live(rules, token, current, running.lease_until, now)
                {
                    Ok(()) => Ok((common, running)),
                    Err(stale) => Err(Refused::new(
                        PublishJob::Running(common, running),
                        JobRefusal::Stale(stale),
                    )),
                }
            }
            job @ (PublishJob::Queued(_) | PublishJob::Succeeded(..) | PublishJob::Failed(..)) => {
                Err(Refused::new(job, JobRefusal::NotRunning))
            }
        }
    }

    pub fn extend<R: Rules>(
        self,
        rules: &R,
        token: &Fence,
        current: EpochId,
        now: DbTime,
        lease: Span,
    ) -> Result<PublishJob, Refused<PublishJob, JobRefusal>> {
        let (common, running) = self.owned(rules, token, current, now)?;
        let running = Running {
            lease_until: now + lease,
            ..running
        };
        Ok(PublishJob::Running(common, running))
    }

    /// The end of the publication's commit. A lapsed owner never completes, even before another
    /// claim.
    pub fn succeed<R: Rules>(
        self,
        rules: &R,
        token: &Fence,
        current: EpochId,
        now: DbTime,
        release: ReleaseId,
    ) -> Result<(PublishJob, Event), Refused<PublishJob, JobRefusal>> {
        let (common, _) = self.owned(rules, token, current, now)?;
        let job = PublishJob::Succeeded(common.with_event(), release);
        Ok((job, Event::Published { release }))
    }

    /// The failure transaction's end, under the same terms.
    pub fn fail<R: Rules>(
        self,
        rules: &R,
        token: &Fence,
        current: EpochId,
        now: DbTime,
        problem: Problem,
    ) -> Result<(PublishJob, Event), Refused<PublishJob, JobRefusal>> {
        let (common, _) = self.owned(rules, token, current, now)?;
        let code = problem.code;
        let job = PublishJob::Failed(common.with_event(), problem);
        Ok((job, Event::Failed { code, cause: None }))
    }

    /// Recovery entry fails a job nobody may run any more.
    pub fn entered(self) -> Result<(PublishJob, Event), Refused<PublishJob, JobRefusal>> {
        let code = ProblemCode::RecoveryModeEntered;
        match self {
            PublishJob::Queued(common) | PublishJob::Running(common, _) => {
                let problem = Problem::new(code).say("Recovery mode was entered.");
                let job = PublishJob::Failed(common.with_event(), problem);
                Ok((job, Event::Failed { code, cause: None }))
            }
            job @ (PublishJob::Succeeded(..) | PublishJob::Failed(..)) => {
                Err(Refused::new(job, JobRefusal::Terminal))
            }
        }
    }
}

impl IngestJob {
    /// As ingestion start writes it, with its claim's fence and lease.
    pub fn started(
        id: OperationId,
        bound: BoundDraft,
        claim: IngestionId,
        running: Running,
        created_by: Signed,
        created_at: DbTime,
    ) -> (Self, Event) {
        let common = Common {
            id,
            bound,
            created_by,
            created_at,
            last_event: EventNumber::FIRST,
        };
        (IngestJob::Running(common, claim, running), Event::Started)
    }

    pub const fn state(&self) -> JobState {
        match self {
            IngestJob::Running(..) => JobState::Running,
            IngestJob::Succeeded(..) => JobState::Succeeded,
            IngestJob::Failed(..) => JobState::Failed,
        }
    }

    pub const fn common(&self) -> &Common {
        match self {
            IngestJob::Running(common, ..)
            | IngestJob::Succeeded(common, ..)
            | IngestJob::Failed(common, ..) => common,
        }
    }

    /// Its owner fields move with its claim's, in the same transaction.
    pub fn follow(self, claim: &crate::ingestion::Common) -> IngestJob {
        match self {
            IngestJob::Running(common, id, _) => IngestJob::Running(
                common.with_event(),
                id,
                Running {
                    fence: claim.fence.clone(),
                    lease_until: claim.lease_until,
                },
            ),
            job @ (IngestJob::Succeeded(..) | IngestJob::Failed(..)) => job,
        }
    }

    /// The draft transaction's end; the claim's release carries the fence.
    pub fn succeed(
        self,
        import_base: ImportBaseRevisionId,
    ) -> Result<(IngestJob, Event), Refused<IngestJob, JobRefusal>> {
        match self {
            IngestJob::Running(common, claim, _) => Ok((
                IngestJob::Succeeded(common.with_event(), claim, import_base),
                Event::Ingested { import_base },
            )),
            job @ (IngestJob::Succeeded(..) | IngestJob::Failed(..)) => {
                Err(Refused::new(job, JobRefusal::Terminal))
            }
        }
    }

    /// The end of every abandonment, with the refusal's problem or the abandonment's.
    pub fn fail(
        self,
        problem: Problem,
        cause: Option<&'static str>,
    ) -> Result<(IngestJob, Event), Refused<IngestJob, JobRefusal>> {
        match self {
            IngestJob::Running(common, claim, _) => {
                let code = problem.code;
                let job = IngestJob::Failed(common.with_event(), claim, problem);
                Ok((job, Event::Failed { code, cause }))
            }
            job @ (IngestJob::Succeeded(..) | IngestJob::Failed(..)) => {
                Err(Refused::new(job, JobRefusal::Terminal))
            }
        }
    }
}

#[cfg(test)]
mod tests;

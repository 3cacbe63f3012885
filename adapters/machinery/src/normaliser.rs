//! The normaliser port: one worker process, started when it is first needed and after it ended.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bronzeward_engine::ports::normaliser::{
    Evaluated, Evaluation, Normaliser, NormaliserError, NormaliserFlaw,
};
use bronzeward_engine::ports::renderer::Unavailable;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_wake::{Lease, Pool};
use prost::Message;
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::StartError;
use crate::confine::Cage;
use crate::pool::{describe, millis, wipe};
use crate::process::{CpuClock, Memory, Printed, Worker};
use crate::settings::{Confinement, NormaliserSettings};
use crate::wire::{self, request::Act, response::Outcome};

const REQUEST_BYTES: usize = 2 << 20;
/// Of all collections with their names. The worker holds the same number, and is not trusted.
const RESULT_BYTES: usize = 4 << 20;
/// What is not to be had for Go's heap: the runtime's tables, the program, and the room that
/// a collection needs until it has ended.
const RESERVED_BYTES: u64 = 864 << 20;
/// For a new process to say who it is.
const INTRODUCTION: Duration = Duration::from_secs(10);
/// After a start that failed, before the next is tried.
pub(crate) const PAUSE: Duration = Duration::from_secs(2);

/// go-jsonnet in a confined process of the renderer worker's program. Clones share the process,
/// which ends with [`stop`](Self::stop) or with the last of them.
#[derive(Clone)]
pub struct MachineryNormaliser {
    inner: Arc<Inner>,
}

struct Inner {
    settings: NormaliserSettings,
    slot: Pool<Evaluator>,
    known: Mutex<Known>,
    printed: Arc<Printed>,
}

struct Evaluator {
    worker: Worker,
    clock: CpuClock,
    stamp: String,
}

#[derive(Default)]
struct Known {
    /// Of the last process that started. It outlasts the program's file, so that what was
    /// recorded can be read while nothing can be evaluated.
    stamp: Option<String>,
    /// Why the last start failed, and when.
    failure: Option<(NormaliserError, Instant)>,
}

impl MachineryNormaliser {
    /// Starts nothing: a program that is missing shows in the answers.
    pub fn new(settings: NormaliserSettings) -> MachineryNormaliser {
        let inner = Inner {
            settings,
            slot: Pool::of_one_empty_slot(),
            known: Mutex::default(),
            printed: Arc::default(),
        };
        MachineryNormaliser {
            inner: Arc::new(inner),
        }
    }

    /// The number of the process, unless it is at work or there is none.
    pub fn idle_worker(&self) -> Option<u32> {
        self.inner.slot.idle(|idle| idle.worker.pid()).pop()
    }

    /// Waits for the request under way and ends the process. Later ones are
    /// [`NormaliserError::Unavailable`].
    pub async fn stop(&self) {
        for evaluator in self.inner.slot.stop().await {
            evaluator.worker.end().await;
        }
    }

    #[cfg(test)]
    pub(crate) fn printed(&self) -> Vec<u8> {
        self.inner.printed.kept()
    }

    /// The outcome, and the stamp of the process that gave it.
    async fn ask(&self, act: Act) -> Result<(Outcome, String), NormaliserError> {
        let request = wire::Request {
            deadline_ms: millis(self.inner.settings.wall_time),
            act: Some(act),
        };
        let frame = Zeroizing::new(request.encode_to_vec());
        wipe(request);
        if frame.len() > REQUEST_BYTES {
            return Err(NormaliserError::Overran);
        }
        self.leased(|inner, lease| async move { inner.run(&frame, lease).await })
            .await
    }

    /// The work runs to its end even if the caller stops waiting: a process in the middle of a
    /// request could answer nobody else.
    async fn leased<T: Send + 'static, F>(
        &self,
        work: impl FnOnce(Arc<Inner>, Lease<Evaluator>) -> F,
    ) -> Result<T, NormaliserError>
    where
        F: Future<Output = Result<T, NormaliserError>> + Send + 'static,
    {
        let lease = self.inner.slot.lease().await;
        let lease = lease.map_err(|_| NormaliserError::Unavailable)?;
        let done = tokio::spawn(work(Arc::clone(&self.inner), lease)).await;
        done.map_err(|_| NormaliserError::Unavailable)?
    }
}

impl Normaliser for MachineryNormaliser {
    async fn stamp(&self) -> Result<String, NormaliserError> {
        let started = if self.inner.lacks_a_process() {
            self.leased(|inner, lease| async move { inner.fill(lease).await })
                .await
        } else {
            Ok(())
        };
        let stamp = self.inner.known().stamp.clone();
        stamp.ok_or(started.err().unwrap_or(NormaliserError::Unavailable))
    }

    async fn check(&self, normaliser: &str) -> Result<Vec<NormaliserFlaw>, NormaliserError> {
        let act = Act::CheckNormaliser(wire::CheckNormaliser {
            normaliser: normaliser.to_owned(),
        });
        let (Outcome::Flaws(flaws), _) = self.ask(act).await? else {
            return Err(NormaliserError::Unavailable);
        };
        let syntax = flaws.syntax_line.into_iter();
        let syntax = syntax.map(|line| NormaliserFlaw::Syntax { line });
        let imports = flaws.import_lines.into_iter();
        let imports = imports.map(|line| NormaliserFlaw::Import { line });
        Ok(syntax.chain(imports).collect())
    }

    async fn normalise(&self, evaluation: &Evaluation) -> Result<Evaluated, NormaliserError> {
        let act = Act::Normalise(wire::Normalise {
            normaliser: evaluation.normaliser.clone(),
            payload: evaluation.payload.expose().to_owned(),
            params: evaluation.params.clone(),
            lookups: evaluation.lookups.clone(),
            context: evaluation.context.clone(),
        });
        let (Outcome::Normalised(result), stamp) = self.ask(act).await? else {
            return Err(NormaliserError::Unavailable);
        };
        Ok(Evaluated {
            stamp,
            collections: collections(result),
        })
    }
}

impl Inner {
    fn known(&self) -> MutexGuard<'_, Known> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The successor of a process that ended while idle may be of another build.
    fn lacks_a_process(&self) -> bool {
        let ended = self.slot.idle(|idle| idle.worker.resident().is_none());
        let known = self.known();
        known.stamp.is_none() || known.failure.is_some() || ended == [true]
    }

    async fn fill(&self, mut lease: Lease<Evaluator>) -> Result<(), NormaliserError> {
        let evaluator = self.ready(lease.take()).await?;
        lease.keep(evaluator);
        Ok(())
    }

    async fn run(
        &self,
        frame: &[u8],
        mut lease: Lease<Evaluator>,
    ) -> Result<(Outcome, String), NormaliserError> {
        let mut evaluator = self.ready(lease.take()).await?;
        match evaluator.answer(frame, &self.settings).await {
            Ok(outcome) => {
                let stamp = evaluator.stamp.clone();
                lease.keep(evaluator);
                Ok((outcome, stamp))
            }
            Err(why) => {
                tracing::warn!(?why, "the evaluator of normalisers was ended");
                evaluator.worker.end().await;
                // A failure leaves the slot empty and shows at the next request.
                let _ = self.fill(lease).await;
                Err(why)
            }
        }
    }

    /// The idle process, or a new one: one that ended while idle was asked nothing.
    async fn ready(&self, idle: Option<Evaluator>) -> Result<Evaluator, NormaliserError> {
        if let Some(mut evaluator) = idle {
            if evaluator.worker.lives() {
                return Ok(evaluator);
            }
            evaluator.worker.end().await;
        }
        let earlier = self.known().failure;
        if let Some((why, _)) = earlier.filter(|(_, at)| at.elapsed() < PAUSE) {
            return Err(why);
        }
        let started = self.start().await;
        let mut known = self.known();
        match started {
            Ok(evaluator) => {
                known.stamp = Some(evaluator.stamp.clone());
                known.failure = None;
                Ok(evaluator)
            }
            Err(error) => {
                let (why, reason) = not_started(&error);
                if earlier.is_none() {
                    let program = self.settings.worker.display();
                    tracing::warn!(%program, reason, "the evaluator of normalisers did not start");
                }
                known.failure = Some((why, Instant::now()));
                Err(why)
            }
        }
    }

    async fn start(&self) -> Result<Evaluator, StartError> {
        let NormaliserSettings {
            worker: program,
            address_space,
            ..
        } = &self.settings;
        // Each time anew: Landlock allows the file that is there now, which an upgrade replaces.
        let cage = Arc::new(Cage::prepare(program, Confinement::Required)?);
        let memory = Memory {
            heap: address_space.saturating_sub(RESERVED_BYTES),
            address_space: Some(*address_space),
        };
        let mut worker = Worker::start_with(program, memory, &cage, &self.printed)
            .map_err(|error| StartError::Spawn(error.kind()))?;
        let described = describe(&mut worker, INTRODUCTION, *address_space).await;
        let stamp = described.map(|description| description.evaluator_stamp);
        let error = match (stamp.filter(|stamp| !stamp.is_empty()), worker.cpu_clock()) {
            (Some(stamp), Some(clock)) => {
                return Ok(Evaluator {
                    worker,
                    clock,
                    stamp,
                });
            }
            (None, _) => StartError::NotAWorker,
            (_, None) => StartError::Confinement("the kernel does not tell its CPU time"),
        };
        worker.end().await;
        Err(error)
    }
}

impl Evaluator {
    /// After an error the process must be ended.
    async fn answer(
        &mut self,
        frame: &[u8],
        settings: &NormaliserSettings,
    ) -> Result<Outcome, NormaliserError> {
        let clock = self.clock;
        let before = clock.read().ok_or(NormaliserError::Unavailable)?;
        // A clock that can no longer be read limits nothing.
        let used = || clock.read().map_or(Duration::MAX, |now| now - before);
        let over = || (used() > settings.cpu_time).then_some(Unavailable::Deadline);
        let answer = self.worker.exchange_unless(frame, settings.wall_time, over);
        let answer = answer.await.map_err(|why| match why {
            Unavailable::Deadline => late(used(), settings.cpu_time),
            Unavailable::Protocol => NormaliserError::Unavailable,
            _ => NormaliserError::Overran,
        })?;
        match wire::Response::decode(answer.as_slice()).map(|response| response.outcome) {
            // The library panicked, and would again: the input must not wait for ever.
            Ok(Some(Outcome::Refusal(_))) => Err(NormaliserError::Overran),
            Ok(Some(outcome)) => Ok(outcome),
            Ok(None) | Err(_) => Err(NormaliserError::Unavailable),
        }
    }
}

/// Whose fault it is that the time ran out. One thread that never stops has had a little less
/// CPU time than wall time even on an idle machine, so the last tenth does not count as left.
pub(crate) fn late(used: Duration, cpu_time: Duration) -> NormaliserError {
    if used < cpu_time / 10 * 9 {
        NormaliserError::Busy
    } else {
        NormaliserError::Overran
    }
}

/// What callers are told, and what the log says. The renderer's own advice does not fit: this
/// process is never started with less confinement.
fn not_started(error: &StartError) -> (NormaliserError, &'static str) {
    let reason = match error {
        StartError::Confinement(lacking) => return (NormaliserError::Unconfined, lacking),
        StartError::Missing(_) => "the program is missing",
        StartError::Spawn(_) => "the program cannot be run",
        _ => "the program is no renderer worker with an evaluator",
    };
    (NormaliserError::Unavailable, reason)
}

fn collections(result: wire::Normalised) -> Option<BTreeMap<String, Option<Plaintext>>> {
    let length = |one: &wire::Collection| one.name.len() + one.json().len();
    let fits = result.collections.iter().map(length).sum::<usize>() <= RESULT_BYTES;
    let collections = result.collections.into_iter();
    let collections = collections.map(|one| (one.name, one.json.map(Plaintext::new)));
    let collections = collections.collect();
    (result.usable && fits).then_some(collections)
}

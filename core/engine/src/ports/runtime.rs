//! Time, randomness, wake-ups and alerts: what a workflow needs of the process it runs in.

use std::future::Future;
use std::time::Duration;

use bronzeward_core::drift::Cause;
pub use bronzeward_words::Wake;
use bronzeward_words::id::{DecisionId, MachineId, ObservationId, OperationId};

use super::store::{AppAlertRow, DependencyAlert};

/// 128 random bits at a time. Identifiers and ETag tokens are made of nothing else.
pub trait Entropy: Send + Sync + 'static {
    fn bits(&self) -> u128;
}

/// Monotonic waiting. It says how long, never what time it is: times that decide come
/// from the database.
pub trait Timer: Send + Sync + 'static {
    fn sleep(&self, length: Duration) -> impl Future<Output = ()> + Send;
}

/// Runs work beside its caller, until the work ends or the process does. Nothing depends
/// on it ending: what a process leaves behind is found by lease.
pub trait Tasks: Send + Sync + 'static {
    fn spawn(&self, work: impl Future<Output = ()> + Send + 'static);
}

/// Wake-ups inside the process. A lost one costs a polling interval, nothing else.
pub trait Notifier: Send + Sync + 'static {
    fn wake(&self, what: Wake);

    /// Returns at the next wake-up of `what`, or after `at_most`.
    fn wait(&self, what: Wake, at_most: Duration) -> impl Future<Output = ()> + Send;
}

/// What an operator is told at once. No alert carries a value or a digest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Alert {
    /// An observation differs from Applied while no operation holds the scope.
    DigestMismatch {
        machine: MachineId,
        observation: ObservationId,
        late_landing: Option<OperationId>,
        cause: Option<Cause>,
    },
    /// What releases depend on changed, or nobody looks at it. It may be told again, under its
    /// identifier.
    Dependency(Box<DependencyAlert>),
    /// A decision has begun to wait for a person's approval.
    DecisionWaits(DecisionId),
    /// No verification has shown the end of a run within its timeout.
    RunOverdue(OperationId),
    /// A difference gets no decision, because there are as many as the limit allows.
    DecisionsFull,
    /// Something about an app has begun, or has ended and no longer `stands`.
    App(Box<AppAlertRow>),
}

pub trait AlertSink: Send + Sync + 'static {
    fn raise(&self, alert: Alert);
}

//! The servers of a world, who asked what of them, and what an operator does with them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bronzeward_core::fence::Owner;
use bronzeward_core::principal::Roles;
use bronzeward_core::revision::Etag;
use bronzeward_words::id::{EpochId, RequestId, TokenId};

use super::Server;
use crate::sched::ProcessId;

/// The servers that are up, as a client finds them.
#[derive(Default)]
pub struct House {
    pub up: BTreeMap<ProcessId, Arc<Server>>,
    /// The owner string of every process there was.
    pub owners: BTreeMap<ProcessId, Owner>,
    /// Who asked for each request, and what they expected, for the judges.
    pub asked: BTreeMap<RequestId, Asking>,
    /// The key of everybody's latest request.
    pub keys: BTreeMap<&'static str, bronzeward_core::request::IdempotencyKey>,
    /// What a schedule written by hand has the next request carry.
    pub insisted: Insisted,
    /// The revision that each request named, for the judges.
    pub expected: BTreeMap<RequestId, Etag>,
    /// The epoch that each process read at its start, for the judges.
    pub began_in: BTreeMap<ProcessId, EpochId>,
    /// Whom the deployment denies; a process denies whom it was started with.
    pub denying: BTreeSet<&'static str>,
    pub denied: BTreeMap<ProcessId, BTreeSet<&'static str>>,
    pub last: u32,
    /// The processes that were started and not killed, whether they are up yet or not.
    pub alive: BTreeSet<ProcessId>,
    /// Those that were started for recovery.
    pub recovering: BTreeSet<ProcessId>,
    /// The operator keeps servers stopped: what is killed is not started again.
    pub closed: bool,
    /// What the operator asks of the machines that servers run on.
    pub orders: Vec<Order>,
}

/// Who asked for a request.
#[derive(Clone, Debug)]
pub struct Asking {
    pub name: &'static str,
    pub roles: Roles,
    /// The epoch that the request expected.
    pub epoch: Option<EpochId>,
    /// The automation's token that it presented.
    pub token: Option<TokenId>,
    pub at: bronzeward_core::time::DbTime,
}

/// A key and an expected epoch, each once.
#[derive(Clone, Debug, Default)]
pub struct Insisted {
    pub key: Option<bronzeward_core::request::IdempotencyKey>,
    pub expected: Option<EpochId>,
}

/// What an operator does with a process.
#[derive(Clone, Copy, Debug)]
pub enum Order {
    Start { id: ProcessId, recovery: bool },
    Kill(ProcessId),
    Pause(ProcessId, bronzeward_core::time::DbTime),
}

impl House {
    pub fn next_process(&mut self) -> ProcessId {
        self.last += 1;
        ProcessId(self.last)
    }
}

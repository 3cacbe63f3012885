//! The clients of the simulated nodes: readings, and the one request that changes a node.
//!
//! A request is on its own once it is sent: it travels, lands, is refused, held or lost whatever
//! becomes of its caller, who waits at most its deadline. Answers have the classes that
//! `adapters/talos` gives them.

mod fleet;
mod writer;

use std::time::Duration;

use bronzeward_core::machine::Endpoint;
use bronzeward_core::node_observation::{Health, RunningVersion};
use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::ports::node::{
    Asked, NodeCode, NodeConfiguration, NodeObservation, NodeReader, NotUsable, ReadLimits,
    Reading, TalosAccess, Unread, UnreadClass,
};
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_words::name::MachineName;

pub use fleet::{
    Node, Nodes, RUNNING, edit, edit_one, install, node_id_text, reboot, reboot_one, replace,
    replace_one, respell, save, switch_off, uuid_text,
};

use super::runtime::port;
use crate::faults::Fault;
use crate::planted::Defect;
use crate::sched::{Leaf, ProcessId, Wait};
use crate::sim::{Sim, State};

/// How long a message travels one way at most, where nothing slows it.
const TRAVEL: Span = Span::millis(50);

fn travel(state: &mut State) -> Span {
    Span::micros(state.rng.i64(1..TRAVEL.as_micros()))
}

port!(
    /// The read-only client.
    SimReader
);

/// What one call of a reading comes to, drawn when it is made.
enum Fate {
    Answered,
    Slow(Span),
    /// No answer: the caller's time-out ends it.
    Silent,
    Refused(Unread),
}

fn status(number: i32, class: UnreadClass) -> Fate {
    Fate::Refused(Unread {
        class,
        code: NodeCode::grpc(number),
    })
}

fn fate(state: &mut State, limit: Span) -> Fate {
    if state.strikes(Fault::NodeSilent) {
        return match state.rng.u8(0..10) {
            0 => status(7, UnreadClass::Denied),
            1 => status(13, UnreadClass::Failed),
            2 => status(5, UnreadClass::Absent),
            3 => Fate::Refused(Unread {
                class: UnreadClass::Malformed,
                code: NodeCode::MALFORMED,
            }),
            4 | 5 => status(14, UnreadClass::Unreachable),
            _ => Fate::Silent,
        };
    }
    if state.strikes(Fault::NodeSlow) {
        let most = limit.as_micros().saturating_mul(2).max(1);
        let length = Span::micros(state.rng.i64(0..most));
        return match length < limit {
            true => Fate::Slow(length),
            false => Fate::Silent,
        };
    }
    Fate::Answered
}

const fn unreachable(code: NodeCode) -> Unread {
    Unread {
        class: UnreadClass::Unreachable,
        code,
    }
}

/// One connection of a reading.
struct Connection<'s> {
    sim: &'s Sim,
    process: ProcessId,
    endpoint: Endpoint,
    /// Set by the first call that found the node unreachable: the rest is not called.
    lost: Option<Unread>,
    /// What a node that is not there ends a call with.
    absent: NodeCode,
}

impl Connection<'_> {
    async fn call<T>(
        &mut self,
        what: &'static str,
        limit: Duration,
        look: impl FnOnce(&Node, DbTime) -> Reading<T>,
    ) -> Reading<T> {
        if let Some(lost) = self.lost {
            return Err(lost);
        }
        let reading = self.called(what, Span::from(limit), look).await;
        if let Err(unread) = &reading
            && unread.class == UnreadClass::Unreachable
        {
            self.lost = Some(*unread);
        }
        self.absent = NodeCode::CONNECTION_LOST;
        reading
    }

    async fn called<T>(
        &self,
        what: &'static str,
        limit: Span,
        look: impl FnOnce(&Node, DbTime) -> Reading<T>,
    ) -> Reading<T> {
        Leaf::new(self.sim, Wait::Point).await;
        let (fate, now) = {
            let mut state = self.sim.state();
            state.trace(self.process, what);
            (fate(&mut state, limit), state.sched.now())
        };
        match fate {
            Fate::Answered => {}
            Fate::Slow(length) => Leaf::new(self.sim, Wait::Until(now + length)).await,
            Fate::Silent => {
                Leaf::new(self.sim, Wait::Until(now + limit)).await;
                return Err(unreachable(NodeCode::NO_ANSWER));
            }
            Fate::Refused(unread) => return Err(unread),
        }
        let state = self.sim.state();
        let now = state.sched.now();
        let node = state.outside.nodes.at(self.endpoint);
        let node = node.filter(|node| node.up(now));
        match node {
            Some(node) => look(node, now),
            None => Err(unreachable(self.absent)),
        }
    }
}

impl NodeReader for SimReader {
    /// Whatever an operator put there as an access; the simulated nodes accept it.
    fn access(&self, talosconfig: &[u8]) -> Result<TalosAccess, NotUsable> {
        match talosconfig.starts_with(b"talosconfig ") {
            true => Ok(TalosAccess::new(Vec::new(), Vec::new(), Vec::new())),
            false => Err(NotUsable {
                member: "document",
                rule: "is not a talosconfig",
            }),
        }
    }

    async fn observe(
        &self,
        _access: &TalosAccess,
        endpoint: Endpoint,
        asked: Asked,
        limits: ReadLimits,
    ) -> NodeObservation {
        let mut connection = Connection {
            sim: &self.sim,
            process: self.process,
            endpoint,
            lost: None,
            absent: NodeCode::DIAL_FAILED,
        };
        let dialled = connection.call("dials a node", limits.connect, |_, _| Ok(()));
        if let Err(unread) = dialled.await {
            // A status is nothing that a dial ends with.
            let code = match unread.class {
                UnreadClass::Unreachable if unread.code == NodeCode::NO_ANSWER => unread.code,
                _ => NodeCode::DIAL_FAILED,
            };
            return NodeObservation::unread(asked, unreachable(code));
        }
        let identity = connection.call("reads who a node is", limits.call, |node, _| {
            Ok(node.identity.clone())
        });
        let identity = identity.await;
        let version = connection.call("reads a node's version", limits.call, |node, _| {
            RunningVersion::parse(&node.running_version).ok_or(MALFORMED)
        });
        let version = version.await;
        let saved = match asked.saved {
            true => {
                let read = connection.call("reads what a node saved", limits.call, |node, _| {
                    node.saved().ok_or_else(absent)
                });
                Some(read.await)
            }
            false => None,
        };
        let configuration = match asked.configuration {
            true => {
                let what = "reads a node's configuration";
                let reused = self.sim.state().db.planted == Some(Defect::ReadingReused);
                let read = connection.call(what, limits.call, |node, _| {
                    let shown = match reused {
                        true => node.before(),
                        false => node.configuration(),
                    };
                    Ok(configuration(node, shown))
                });
                Some(read.await)
            }
            false => None,
        };
        let health = match asked.health {
            true => {
                let what = "reads a node's health";
                let read = connection.call(what, limits.call, |node, now| {
                    Ok(Health {
                        running: true,
                        ready: node.ready(now),
                    })
                });
                Some(read.await)
            }
            false => None,
        };
        let etcd = match asked.etcd {
            true => {
                let read = connection.call("asks a node about etcd", limits.call, |node, _| {
                    node.etcd.clone().ok_or_else(absent)
                });
                Some(read.await)
            }
            false => None,
        };
        let hostname = match asked.hostname {
            true => {
                let read = connection.call("reads a node's host name", limits.call, |node, _| {
                    Ok(MachineName::of_hostname(node.identity.node_id.as_str()))
                });
                read.await.ok().flatten()
            }
            false => None,
        };
        NodeObservation {
            identity,
            version,
            configuration,
            health,
            saved,
            etcd,
            hostname,
        }
    }
}

fn absent() -> Unread {
    Unread {
        class: UnreadClass::Absent,
        code: NodeCode::grpc(5),
    }
}

const MALFORMED: Unread = Unread {
    class: UnreadClass::Malformed,
    code: NodeCode::MALFORMED,
};

fn configuration(node: &Node, shown: &Plaintext) -> NodeConfiguration {
    NodeConfiguration::new(
        shown.expose().as_bytes().to_vec(),
        node.resource_version().to_string(),
        node.resource_created().to_owned(),
    )
}

port!(
    /// The mutating client.
    SimWriter
);

#[cfg(test)]
mod tests;

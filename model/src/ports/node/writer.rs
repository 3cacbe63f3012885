//! The one request that changes a simulated node: its way there, its landing, its answer.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bronzeward_core::machine::Endpoint;
use bronzeward_core::operation::attempt::{Recorded, ResponseClass};
use bronzeward_core::plan::delivery::Mode;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_engine::ports::node::{ApplyAnswer, ApplyReply, NodeCode, NodeWriter, TalosAccess};
use bronzeward_engine::world::Permit;
use bronzeward_machineconfig::secret::Plaintext;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::AttemptId;

use super::{SimWriter, fleet, travel};
use crate::change::Outside;
use crate::faults::Fault;
use crate::planted::Defect;
use crate::sched::{Leaf, LeafId, Wait};
use crate::sim::State;

/// A request on its way. It holds nothing of its caller but where the answer goes.
pub(super) struct Request {
    pub(super) endpoint: Endpoint,
    pub(super) attempt: AttemptId,
    pub(super) configuration: Plaintext,
    pub(super) mode: Mode,
    pub(super) until: DbTime,
    pub(super) answer: Arc<OnceLock<ApplyAnswer>>,
    pub(super) caller: LeafId,
    /// The answer is lost on its way back.
    pub(super) unanswered: bool,
    /// The connection ends before the answer.
    pub(super) reset: bool,
}

pub(super) const fn transport(code: NodeCode) -> ApplyAnswer {
    ApplyAnswer {
        class: ResponseClass::Transport,
        code,
    }
}

pub(super) fn answered(class: ResponseClass, number: i32) -> ApplyAnswer {
    ApplyAnswer {
        class,
        code: NodeCode::grpc(number),
    }
}

impl NodeWriter for SimWriter {
    type Permit = Permit;

    async fn apply(
        &self,
        permit: Permit,
        _access: &TalosAccess,
        endpoint: Endpoint,
        configuration: &[u8],
        mode: Mode,
        deadline: Duration,
    ) -> ApplyReply {
        let recorded = permit.into_inner();
        let attempt = recorded.attempt().id;
        let answer = self.asked(recorded, endpoint, configuration, mode, deadline);
        let answer = answer.await;
        let class = answer.class;
        let heard = Outside::Heard { attempt, class };
        self.sim.state().journal.outside(heard);
        answer.into()
    }
}

impl SimWriter {
    async fn asked(
        &self,
        recorded: Recorded,
        endpoint: Endpoint,
        configuration: &[u8],
        mode: Mode,
        deadline: Duration,
    ) -> ApplyAnswer {
        let until = self.sim.state().sched.now() + Span::from(deadline);
        Leaf::new(&self.sim, Wait::Point).await;
        let answer = Arc::new(OnceLock::new());
        let leaf = {
            let mut state = self.sim.state();
            state.trace(self.process, "sends a configuration");
            let now = state.sched.now();
            let node = state.outside.nodes.at(endpoint);
            if !node.is_some_and(|node| node.up(now)) {
                return transport(NodeCode::DIAL_FAILED);
            }
            let planted = state.db.planted;
            let other = node.filter(|_| planted == Some(Defect::OtherBytesSent));
            let other = other.map(|node| node.configuration().clone());
            let configuration = match &other {
                Some(other) => other.expose().as_bytes(),
                None => configuration,
            };
            let Ok(text) = std::str::from_utf8(configuration) else {
                return answered(ResponseClass::RefusedValidation, 3);
            };
            let attempt = recorded.attempt().id;
            for _ in 0..u8::from(planted == Some(Defect::SentTwice)) {
                state.journal.outside(Outside::Sent {
                    process: self.process,
                    machine: recorded.attempt().machine,
                    recorded: Box::new(recorded.clone()),
                    digest: ConfigDigest::of(configuration),
                });
            }
            state.journal.outside(Outside::Sent {
                process: self.process,
                machine: recorded.attempt().machine,
                recorded: Box::new(recorded),
                digest: ConfigDigest::of(configuration),
            });
            let (leaf, caller) = Leaf::until(&self.sim, &mut state.sched, until);
            let request = Request {
                endpoint,
                attempt,
                configuration: Plaintext::new(text.to_owned()),
                mode,
                until,
                answer: Arc::clone(&answer),
                caller,
                unanswered: false,
                reset: false,
            };
            send(&mut state, request);
            leaf
        };
        leaf.await;
        answer
            .get()
            .copied()
            .unwrap_or_else(|| transport(NodeCode::NO_ANSWER))
    }
}

/// Gives a request to the network, which decides when it lands and who hears of it.
pub(super) fn send(state: &mut State, mut request: Request) {
    let now = state.sched.now();
    let mut lands = now + travel(state);
    if let Some(length) = state.outside.nodes.held_for {
        lands = request.until.max(now) + length;
    } else if state.strikes(Fault::NodeHeld) {
        let most = state.outside.nodes.held_most.as_micros().max(1);
        lands = request.until.max(now) + Span::micros(state.rng.i64(0..most));
    } else if state.strikes(Fault::NodeSlow) {
        let left = request.until.as_micros() - now.as_micros();
        lands = now + Span::micros(state.rng.i64(0..left.max(1)));
    }
    request.unanswered = state.strikes(Fault::NodeAnswerLost);
    request.reset = state.strikes(Fault::NodeReset);
    if request.reset && state.rng.bool() {
        state.outside.seen.lost_requests += 1;
        return answer(state, request, transport(NodeCode::CONNECTION_LOST));
    }
    let land = move |state: &mut State| land(state, request);
    state.sched.at(lands, Box::new(land));
}

/// A request arrives at its node.
fn land(state: &mut State, request: Request) {
    let now = state.sched.now();
    let node = state.outside.nodes.at(request.endpoint);
    if !node.is_some_and(|node| node.up(now)) {
        state.outside.seen.lost_requests += 1;
        return answer(state, request, transport(NodeCode::CONNECTION_LOST));
    }
    if state.strikes(Fault::NodeRefuses) {
        state.outside.seen.refusals += 1;
        // Invalid content, a change that needs a boot, another apply under way, a failure.
        let refusal = match state.rng.u8(0..4) {
            0 => answered(ResponseClass::RefusedValidation, 3),
            1 => answered(ResponseClass::RefusedImmediate, 3),
            2 => answered(ResponseClass::Answered, 9),
            _ => answered(ResponseClass::Answered, 13),
        };
        return answer(state, request, refusal);
    }
    if now >= request.until {
        state.outside.seen.late_landings += 1;
    }
    let configuration = request.configuration.clone();
    fleet::take(
        state,
        request.endpoint,
        configuration,
        request.attempt,
        request.mode,
    );
    let accepted = answered(ResponseClass::Accepted, 0);
    answer(state, request, accepted);
}

/// The answer travels back, if it does. A caller that has gone or given up hears nothing.
pub(super) fn answer(state: &mut State, request: Request, mut given: ApplyAnswer) {
    if request.unanswered {
        return;
    }
    if request.reset {
        given = transport(NodeCode::CONNECTION_LOST);
    }
    let mut arrives = state.sched.now() + travel(state);
    if state.strikes(Fault::NodeSlow) {
        arrives = arrives + Span::micros(state.rng.i64(0..Span::seconds(10).as_micros()));
    }
    let Request { answer, caller, .. } = request;
    let hear = move |state: &mut State| {
        // Nobody gives one request two answers.
        let _first = answer.set(given);
        state.sched.wake(caller);
    };
    state.sched.at(arrives, Box::new(hear));
}

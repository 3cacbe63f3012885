//! A controller that stages a configuration or tries one, and what happens to the node meanwhile.

use std::sync::Arc;

use bronzeward_core::plan::delivery::Mode;
use bronzeward_core::time::Span;

use super::stage::{Stage, Step};
use super::steps::{Subject, failed};
use super::{Witness, rows};
use crate::pg::Eye;
use crate::ports::node::{self, Node};
use crate::server::Server;

const TRY: Mode = Mode::Try {
    timeout: Span::seconds(18),
};

impl Stage {
    /// Looks at the subject's node, or changes it.
    pub(super) fn on_node<T>(
        &mut self,
        subject: &Subject,
        act: impl FnOnce(&mut Node) -> T,
    ) -> Step<T> {
        let route = subject.binding.route;
        let done = self.outside(|state| state.outside.nodes.at_mut(route).map(act))?;
        done.ok_or_else(|| failed("no such node"))
    }

    /// Lets the world go on until the subject's operation is in this state.
    pub(super) fn until_state(&mut self, subject: &Subject, wanted: &str) -> Step {
        self.until(wanted, |state| {
            let mut all = state.db.tables.operation.operations.values(Eye::COMMITTED);
            all.any(|one| one.row.plan == Some(subject.plan) && one.row.state == wanted)
        })
    }
}

/// The node has accepted a request in this mode, and was not read since.
fn accepted(stage: &mut Stage, mode: Mode) -> Step<(Subject, Arc<Server>)> {
    let mut subject = stage.subject()?;
    stage.rebind(&mut subject, |bound| bound.delivery.mode = mode)?;
    let controller = stage.controller()?;
    stage.until_state(&subject, "verifying")?;
    Ok((subject, controller))
}

/// Somebody stages what the node ran before.
fn saved_over(stage: &mut Stage, mode: Mode) -> Step {
    let (subject, _) = accepted(stage, mode)?;
    let before = stage.on_node(&subject, |node| node.before().clone())?;
    stage.on_node(&subject, |node| node.ailing = true)?;
    stage.outside(|state| node::save(state, subject.binding.route, before))?;
    stage.until_state(&subject, "failed")
}

/// The reboot comes long after the request's own deadline, and under another owner. The node is
/// then slow to be ready, or never is.
fn rebooted_late(stage: &mut Stage, recovers: bool) -> Step {
    let (subject, first) = accepted(stage, Mode::Staged)?;
    stage.until_state(&subject, "staged")?;
    stage.kill(&first);
    stage.controller()?;
    stage.until_state(&subject, "unresolved")?;
    stage.until_state(&subject, "staged")?;
    stage.pass(Span::seconds(20))?;
    stage.on_node(&subject, |node| node.ailing = true)?;
    stage.outside(|state| node::reboot(state, subject.binding.route))?;
    stage.until("a reading after the boot", |state| {
        let mut all = state
            .db
            .tables
            .node_observation
            .observations
            .values(Eye::COMMITTED);
        all.any(|seen| seen.digest() == Some(subject.binding.artifact_digest))
    })?;
    stage.on_node(&subject, |node| node.ailing = !recovers)?;
    stage.until_state(&subject, if recovers { "completed" } else { "failed" })
}

/// The node is ready at first, and not once the change has taken effect.
fn ails_a_little_later(stage: &mut Stage) -> Step {
    let (subject, _) = accepted(stage, TRY)?;
    stage.pass(Span::seconds(2))?;
    stage.on_node(&subject, |node| node.ailing = true)?;
    stage.until_state(&subject, "failed")
}

fn confirmed(stage: &mut Stage) -> Step {
    let (subject, _) = accepted(stage, TRY)?;
    stage.until_state(&subject, "completed")
}

/// Whoever takes a try over does not confirm it.
fn left_alone(stage: &mut Stage) -> Step {
    let timeout = Span::seconds(90);
    let (subject, first) = accepted(stage, Mode::Try { timeout })?;
    stage.kill(&first);
    stage.controller()?;
    stage.until_state(&subject, "failed")
}

const GIVEN_TIME: &str = "a rebooted node is given its time";
const PROVEN: &str = "a try is confirmed once the node has worked with it";
const KEPT: &str = "what may be taken back completes nothing";

pub const WITNESSES: &[Witness] = rows! {
    "something else is staged", [StagedIsSaved], "what waits for a reboot is saved",
        |stage| saved_over(stage, Mode::Staged);
    "a late boot takes a while", [StagedVerifiedFromBoot], GIVEN_TIME,
        |stage| rebooted_late(stage, true);
    "a late boot never ends", [StagedVerifiedFromBoot], GIVEN_TIME,
        |stage| rebooted_late(stage, false);
    "a try does harm a little later", [TryProven], PROVEN, ails_a_little_later;
    "somebody stops the timer of a harmful try", [TryProven], PROVEN,
        |stage| saved_over(stage, TRY);
    "a try goes well", [TryConfirmed], KEPT, confirmed;
    "the owner of a try dies", [TryConfirmed], KEPT, left_alone;
};

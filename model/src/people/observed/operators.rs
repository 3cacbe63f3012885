//! Who brings modules in and upgrades, who approves and pauses, and who changes servers by hand.

use std::sync::Arc;

use bronzeward_engine::observed::PauseAsked;
use bronzeward_engine::ports::store::ObservedState;
use bronzeward_words::observed::DecisionState::{
    Approved, AwaitingApproval, Finalized, Possible, Queued, Rejected,
};
use bronzeward_words::observed::Mode;
use serde_json::json;

use super::SEEN;
use super::folder::{Edition, RESIZE, RIVAL};
use crate::people::hand::Hand;
use crate::ports::cloud::SECRETS;
use crate::ports::normaliser::stamp;

impl Hand {
    fn observed_state(&self) -> ObservedState {
        let state = self.sim.state();
        let row = state.db.tables.observed.state.get(SEEN, &());
        row.cloned().unwrap_or_default()
    }

    /// The build of the evaluator that checked the current modules.
    fn checked_by(&self) -> Option<u32> {
        let id = self.observed_state().modules?;
        let state = self.sim.state();
        let modules = state.db.tables.observed.modules.get(SEEN, &id)?;
        (0..2).find(|build| stamp(*build) == modules.row.evaluator)
    }

    /// Two automatic actions undo each other's work for as long as the modules have both.
    fn actions_take_turns(&self) -> bool {
        let id = self.observed_state().modules;
        let state = self.sim.state();
        let modules = id.and_then(|id| state.db.tables.observed.modules.get(SEEN, &id));
        let rival = modules.and_then(|of| of.definitions.subscribers.get(RIVAL));
        let trigger = rival.and_then(|rival| rival.trigger.as_ref());
        trigger.is_some_and(|trigger| trigger.mode == Mode::Auto)
    }

    /// After an upgrade the modules are brought in again, or the former evaluator is named.
    pub(super) async fn keeps_modules(self) {
        let mut edition = Edition::drawn(&mut self.sim.state().rng);
        loop {
            self.idle(3).await;
            let build = self.sim.state().outside.evaluator.0;
            match self.checked_by() {
                Some(former) if former != build && (self.rests() || self.slips(3)) => {
                    self.sim.state().install_evaluator(former);
                    continue;
                }
                Some(_) if self.rests() && self.actions_take_turns() => edition.rival = false,
                _ if self.rests() => continue,
                Some(former) if former == build && self.slips(100) => {
                    self.sim.state().install_evaluator(1 - build);
                    continue;
                }
                Some(former) if former == build && !self.slips(30) => continue,
                Some(_) => edition = Edition::drawn(&mut self.sim.state().rng),
                None => {}
            }
            self.put_modules(edition).await;
        }
    }

    pub(super) async fn decides(self) {
        while !self.rests() {
            self.idle(5).await;
            let ObservedState {
                pause,
                control_revision,
                ..
            } = self.observed_state();
            let paused = pause.workspace || !pause.actions.is_empty();
            if self.slips(if paused { 2 } else { 30 }) {
                let whole = if paused {
                    pause.workspace
                } else {
                    self.slips(2)
                };
                self.pause(PauseAsked {
                    expected_revision: control_revision,
                    paused: !paused,
                    action: (!whole).then(|| RESIZE.to_owned()),
                })
                .await;
            }
            if self.slips(30) {
                self.freeze_some().await;
            }
            let seen = match self.slips(10) {
                true => self.decision(&[Approved, Rejected, Queued, Possible, Finalized]),
                false => self.decision(&[AwaitingApproval]),
            };
            if let Some(seen) = seen {
                if self.slips(4) {
                    self.idle(6).await;
                }
                self.judge(seen, !self.slips(5)).await;
            }
        }
    }

    /// Changes servers by hand, looks at the differences, and at times posts a list as well.
    pub(super) async fn meddles(self) {
        for _ in 0..4 {
            self.by_hand();
        }
        while !self.rests() {
            self.idle(8).await;
            self.by_hand();
            match self.number(8) {
                0 => self.deliver(&Arc::new(self.list(None)), None).await,
                1..4 => self.view_differences().await,
                _ => {}
            }
        }
    }

    fn by_hand(&self) -> Option<()> {
        let stuck = self
            .decision(&[Rejected, Finalized])
            .filter(|_| self.slips(2));
        let (key, what) = (self.some_key()?, self.number(16));
        let cloud = &mut self.sim.state().outside.cloud;
        if let Some(terms) = stuck.map(|decision| decision.terms) {
            let compared = terms.comparisons.first()?;
            let desired = compared.desired.json()?.clone();
            cloud.change(&terms.key, &compared.observed_property, desired);
            return Some(());
        }
        match what {
            0 => cloud.change(&key, "password", json!(SECRETS[1])),
            1 => cloud.toggle("twin", "edge-1"),
            2 => cloud.toggle("lb-2", "edge-2"),
            _ => {
                let platform = ["metal", "aws", "gcp"][what as usize % 3];
                cloud.change(&key, "platform", json!(platform));
                cloud.change(&key, "size", json!(2 + what % 3));
            }
        }
        Some(())
    }
}

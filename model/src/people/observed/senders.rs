//! The collector: it reads slowly, and sends late, twice, out of order, in part and broken.

use std::sync::Arc;

use bronzeward_words::id::VerificationId;
use serde_json::json;

use super::SEEN;
use crate::call::send;
use crate::people::hand::Hand;
use crate::ports::cloud::Report;
use crate::ports::node::uuid_text;
use crate::sched::ProcessId;

impl Hand {
    pub(super) fn submission(&self) -> String {
        uuid_text(self.sim.state().rng.u128(..))
    }

    /// The list of servers as it is now, or one of them.
    pub fn list(&self, only: Option<&str>) -> Report {
        let (submission, state) = (self.submission(), self.sim.state());
        state
            .outside
            .cloud
            .list(submission, state.sched.now(), only)
    }

    pub(super) fn some_key(&self) -> Option<String> {
        let keys = Vec::from_iter(self.sim.state().outside.cloud.things.keys().cloned());
        self.pick(|_| keys)
    }

    /// Sends it again while no answer says what became of it.
    pub(super) async fn deliver(&self, report: &Arc<Report>, reading: Option<VerificationId>) {
        for _ in 0..3 {
            if self.post(report, reading).await {
                return;
            }
            self.idle(3).await;
        }
    }

    pub(super) async fn collects(self) {
        let mut sent: Vec<Arc<Report>> = Vec::new();
        loop {
            self.keep_token().await;
            self.idle(5).await;
            if self.rests() && self.has_backlog() {
                continue;
            }
            let earlier = self.pick(|_| sent.clone());
            let report = match earlier {
                Some(earlier) if self.slips(10) => earlier,
                _ => Arc::new(self.report(&sent)),
            };
            sent.push(Arc::clone(&report));
            if self.slips(20) {
                self.idle(16).await;
            }
            let hand = self.clone();
            send(&self.sim, ProcessId::WORLD, async move {
                if hand.slips(5) {
                    hand.idle(8).await;
                }
                hand.deliver(&report, None).await;
            });
        }
    }

    /// Whether an input waits. Lists that kept coming would leave a healed world no moment of rest.
    fn has_backlog(&self) -> bool {
        let state = self.sim.state();
        let mut inputs = state.db.tables.observed.inputs.values(SEEN);
        inputs.any(|of| of.input.is_pending())
    }

    fn report(&self, sent: &[Arc<Report>]) -> Report {
        let only = self.some_key().filter(|_| self.slips(5));
        let mut report = self.list(only.as_deref());
        let servers = &mut report.payload["servers"];
        if self.slips(16) {
            match self.number(3) {
                0 => *servers = json!("error"),
                1 => *servers = json!([servers[0], servers[0]]),
                _ => servers[0]["values"]["size"] = json!("2"),
            }
        }
        // Judges tell two reports under one submission apart by their times.
        let later = sent.iter().all(|sent| sent.read_at < report.read_at);
        if let Some(last) = sent.last().filter(|_| later && self.slips(20)) {
            report.submission.clone_from(&last.submission);
        }
        report
    }
}

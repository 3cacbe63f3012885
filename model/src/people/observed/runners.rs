//! Runners, which may die at any point of a run, and those who read whether its work has ended.

use std::sync::Arc;

use bronzeward_core::time::Span;
use bronzeward_words::id::{DecisionId, OperationId};
use bronzeward_words::observed::{DecisionState, Take};

use super::SEEN;
use super::folder::SETTLE;
use crate::change::Outside;
use crate::people::hand::Hand;
use crate::ports::cloud::{Report, Work};
use crate::sim::State;

/// The commands of a run begin. If they succeed, the end of the first task sets what is desired.
pub fn begin_work(state: &mut State, run: OperationId, work: Work, succeeds: bool) {
    state.journal.outside(Outside::Worked(run));
    state.outside.cloud.work.insert(run, work);
    let terms = state.db.tables.observed.runs.get(SEEN, &run);
    let terms = terms.map(|of| of.run.terms.clone()).filter(|_| succeeds);
    let (Some(terms), Some(end)) = (terms, work.root) else {
        return;
    };
    let set = move |state: &mut State| {
        for compared in &terms.comparisons {
            let desired = compared.desired.json().cloned().unwrap_or_default();
            (state.outside.cloud).change(&terms.key, &compared.observed_property, desired);
        }
    };
    state.sched.at(end, Box::new(set));
}

impl Hand {
    fn present(&self, run: OperationId, there: bool) {
        let mut state = self.sim.state();
        state.outside.cloud.work.entry(run).or_default().runner = there;
    }

    fn within(&self, seconds: i64) -> Span {
        Span::millis(self.sim.state().rng.i64(0..seconds * 1_000))
    }

    pub(super) async fn runs(self) {
        loop {
            self.keep_token().await;
            self.idle(3).await;
            let at_work = self.decision(&[DecisionState::Possible]);
            if let Some(maybe_its_own) = at_work.filter(|_| self.slips(8)) {
                self.verify(maybe_its_own.run).await;
            }
            // It asks only when there may be something, which saves the seed's steps.
            let Some(approved) = self.decision(&[DecisionState::Approved]) else {
                continue;
            };
            let due = match self.slips(6) {
                true => Some(approved.id),
                false => self
                    .due_work(Take::Actions)
                    .await
                    .pop()
                    .map(|due| due.decision),
            };
            if let Some(decision) = due {
                self.carry_out(decision).await;
            }
        }
    }

    async fn carry_out(&self, decision: DecisionId) -> Option<()> {
        let run = self.take_run(decision).await?;
        if self.slips(4) {
            self.idle(10).await;
        }
        if self.slips(8) {
            if self.slips(2) {
                self.end_run(run, None).await;
            }
            return None;
        }
        self.present(run, true);
        let asked = self.sim.state().sched.now();
        if !self.start_run(run).await {
            self.present(run, false);
            return None;
        }
        let now = self.sim.state().sched.now();
        // The modules' settling time is long enough for a follow-up to show.
        let follows = asked + self.within(SETTLE);
        let work = Work {
            runner: true,
            root: Some(now + self.within(3)),
            descendant: Some((follows, follows + self.within(10))).filter(|_| self.slips(2)),
            resumable: Some(now + self.within(16)).filter(|_| self.slips(3)),
        };
        let succeeds = !self.slips(3);
        begin_work(&mut self.sim.state(), run, work, succeeds);
        self.idle(4).await;
        self.present(run, false);
        match self.slips(3) {
            true => (self.sim.state().outside.seen).show("a runner that died at work"),
            false => self.end_run(run, Some(0)).await,
        }
        Some(())
    }

    pub(super) async fn reads(self) {
        loop {
            self.keep_token().await;
            self.idle(3).await;
            let Some(at_work) = self.decision(&[DecisionState::Possible]) else {
                continue;
            };
            let due = match self.slips(4) {
                true => at_work.run,
                false => self
                    .due_work(Take::Reads)
                    .await
                    .pop()
                    .and_then(|due| due.run),
            };
            self.verify(due).await;
        }
    }

    /// A person, for the runs that no reader has ended in their time.
    pub(super) async fn reads_overdue(self) {
        loop {
            self.idle(12).await;
            let overdue = self.pick(|view| {
                let runs = view.0.observed.runs.values(SEEN).map(|of| &of.run);
                let overdue = runs.filter(|run| run.overdue && run.outcome.is_none());
                overdue.map(|run| run.id).collect()
            });
            self.verify(overdue).await;
        }
    }

    /// How the work of a run stands now; none for a run that a restore has erased.
    pub fn end_of(&self, run: OperationId) -> Option<Arc<Report>> {
        let (submission, state) = (self.submission(), self.sim.state());
        let key = &state.db.tables.observed.runs.get(SEEN, &run)?.run.terms.key;
        let now = state.sched.now();
        Some(Arc::new(state.outside.cloud.end(submission, now, run, key)))
    }

    async fn verify(&self, run: Option<OperationId>) -> Option<()> {
        let reading = self.take_read(run?).await.filter(|_| !self.slips(10))?;
        for _ in 0..=u8::from(self.slips(8)) {
            let report = self.end_of(run?)?;
            if self.slips(6) {
                self.idle(8).await;
            }
            self.deliver(&report, Some(reading)).await;
        }
        Some(())
    }
}

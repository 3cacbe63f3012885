//! How a decision opens, follows what is reported, and closes, without anybody asking.

use bronzeward_core::time::Span;
use bronzeward_words::id::DecisionId;
use bronzeward_words::observed::{DecisionState, Mode, VertexStatus};
use bronzeward_words::rules::{Rule, Rules};

use super::{Approval, Decision, Facts, Record, Terms};
use crate::collection::Place;
use crate::limits::Limits;

/// A difference that has been read less often than `confirmations` asks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unconfirmed {
    pub action: String,
    pub vertex_kind: String,
    pub vertex_id: String,
    pub material: String,
    /// Of the last read that showed it.
    pub place: Place,
    /// 0 once it is gone or has its decision.
    pub reads: i64,
}

/// What becomes of a vertex that has no open decision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Opening {
    Nothing,
    /// Another count is to be kept.
    Count(Unconfirmed),
    /// A decision would open, and there are too many.
    Full,
    Open(Box<Terms>),
}

/// `room` is whether there are fewer decisions than the limit.
pub fn opening(
    rules: &impl Rules,
    facts: &Facts,
    counted: Option<&Unconfirmed>,
    confirmations: i64,
    room: bool,
) -> Opening {
    let source = facts.sight.as_ref().and_then(|sight| sight.source.as_ref());
    let (Some(terms), Some(source)) = (facts.difference(), source) else {
        // A read that has only grown old still waits for the next one to confirm it.
        let aged = |old: &Unconfirmed| {
            let unknown = facts
                .sight
                .as_ref()
                .is_some_and(|sight| sight.status == VertexStatus::Unknown);
            unknown && source.is_some_and(|source| source.place == old.place)
        };
        let over = counted.filter(|old| old.reads > 0 && !aged(old));
        return over.map_or(Opening::Nothing, |old| Opening::Count(old.forgotten()));
    };
    if facts.is_paused(rules) || facts.effective_mode(rules, terms.mode) == Mode::Observe {
        return Opening::Nothing;
    }
    let material = terms.material();
    let reads = match counted.filter(|old| old.reads > 0 && old.material == material) {
        Some(old) => old.reads + i64::from(source.place > old.place),
        None => 1,
    };
    if reads < confirmations {
        let count = Unconfirmed {
            action: terms.action.clone(),
            vertex_kind: terms.subject.kind.clone(),
            vertex_id: terms.subject.id.clone(),
            material,
            place: source.place,
            reads,
        };
        return match counted == Some(&count) {
            true => Opening::Nothing,
            false => Opening::Count(count),
        };
    }
    match rules.holds(Rule::DecisionsBounded, room) {
        true => Opening::Open(Box::new(terms.clone())),
        false => Opening::Full,
    }
}

impl Unconfirmed {
    #[must_use]
    pub fn forgotten(&self) -> Self {
        Self {
            reads: 0,
            ..self.clone()
        }
    }
}

impl Facts {
    fn automatic(&self, rules: &impl Rules, terms: &Terms) -> Option<Approval> {
        let allowed = self.effective_mode(rules, terms.mode) == Mode::Auto && !self.ran_lately;
        allowed.then_some(Approval::Automatic {
            at: self.now,
            epoch: self.epoch,
        })
    }
}

impl Record {
    pub fn open(
        rules: &impl Rules,
        facts: &Facts,
        terms: Terms,
        id: DecisionId,
        number: i64,
    ) -> Self {
        let automatic = facts.automatic(rules, &terms);
        let decision = Decision {
            id,
            number,
            state: match automatic {
                Some(_) => DecisionState::Approved,
                None => DecisionState::AwaitingApproval,
            },
            revision: 1,
            material: terms.material(),
            terms,
            approval: automatic.unwrap_or(Approval::None),
            run: None,
            scope_closed_at: None,
            converged_read_at: None,
            opened_at: facts.now,
            closed_at: None,
            archived: false,
        };
        Self {
            decision,
            run: None,
        }
    }

    /// Its next move; none where it is as it should be.
    pub fn next(&self, rules: &impl Rules, facts: &Facts, limits: &Limits) -> Option<Self> {
        let sight = facts.sight.as_ref();
        let read_at = sight.and_then(|sight| Some(sight.source.as_ref()?.place.read_at));
        let converged = sight.is_some_and(|sight| sight.status == VertexStatus::Converged);
        let close = || self.clone().close(facts, read_at);
        let run = self.run.as_ref();
        match self.decision.state {
            DecisionState::ClosedAndRearmed => None,
            DecisionState::AwaitingApproval
            | DecisionState::Approved
            | DecisionState::Rejected
            | DecisionState::Queued
                if converged =>
            {
                Some(close())
            }
            DecisionState::AwaitingApproval => self.renewed(facts),
            DecisionState::Rejected => match rules.when(Rule::RejectedStays, ()) {
                Some(()) => None,
                None => self.renewed(facts),
            },
            DecisionState::Approved => self.as_if_new(rules, facts),
            DecisionState::Queued => run?
                .has_lapsed(limits, facts.now)
                .then(|| self.clone().give_back(facts.now)),
            DecisionState::Possible if converged && rules.holds(Rule::RearmClosed, false) => {
                Some(close())
            }
            DecisionState::Possible => {
                let due = run?.started_at? + Span::seconds(self.decision.terms.finality.timeout);
                (!run?.overdue && facts.now >= due)
                    .then(|| self.clone().with_run(|run| run.overdue = true))
            }
            DecisionState::Finalized if self.decision.scope_closed_at.is_none() => {
                (!facts.logical_scope_held).then(|| self.clone().close_scope(facts))
            }
            DecisionState::Finalized => {
                let shown = converged && read_at > run?.proof_read_at;
                rules.holds(Rule::RearmConverged, shown).then(close)
            }
        }
    }

    /// With the terms of the difference that is there now, where they are others.
    fn renewed(&self, facts: &Facts) -> Option<Self> {
        let terms = facts.difference()?;
        let material = terms.material();
        (material != self.decision.material).then(|| {
            let mut next = self.clone().moved(DecisionState::AwaitingApproval);
            next.decision.terms = terms.clone();
            next.decision.material = material;
            next
        })
    }

    fn as_if_new(&self, rules: &impl Rules, facts: &Facts) -> Option<Self> {
        let decision = &self.decision;
        let terms_stand = facts.sight.is_none() || facts.terms_stand(rules, decision);
        if terms_stand && facts.approval_stands(rules, &decision.approval) {
            return None;
        }
        let may_approve = facts.difference().filter(|_| !facts.is_paused(rules));
        // Nobody's consent is left standing by waiting, and its run fails the same checks.
        if decision.approval.is_automatic() && may_approve.is_none() {
            return None;
        }
        let unchanged = || self.clone().moved(DecisionState::AwaitingApproval);
        let mut next = self.renewed(facts).unwrap_or_else(unchanged);
        next.decision.approval = Approval::Invalidated;
        if let Some(automatic) = may_approve.and_then(|terms| facts.automatic(rules, terms)) {
            next.decision.state = DecisionState::Approved;
            next.decision.approval = automatic;
        }
        Some(next)
    }

    fn close_scope(mut self, facts: &Facts) -> Self {
        self.decision.scope_closed_at = Some(facts.now);
        self.moved(DecisionState::Finalized)
            .with_run(|run| run.closed_at = Some(facts.now))
    }

    fn close(mut self, facts: &Facts, read_at: Option<i64>) -> Self {
        let decision = &mut self.decision;
        if decision.state == DecisionState::Queued {
            decision.run = None;
        }
        decision.scope_closed_at.get_or_insert(facts.now);
        decision.converged_read_at = read_at;
        decision.closed_at = Some(facts.now);
        self.moved(DecisionState::ClosedAndRearmed)
            .with_run(|run| run.closed_at = run.closed_at.or(Some(facts.now)))
    }
}

//! Runs: work outside begins after a committed start that rests on its approval, and nothing is
//! freed while it goes on.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::time::{DbTime, Span};
use bronzeward_observed::decision::{Approval, Decision, Run, Terms};
use bronzeward_observed::finality::Verification;
use bronzeward_observed::input::Input;
use bronzeward_words::CallerKind;
use bronzeward_words::id::{DecisionId, OperationId};
use bronzeward_words::observed::{DecisionState, Mode};

use super::decisions::{CEILING, PAUSED};
use super::evidence::{collection, current, is_paused, same_thing, stand};
use super::{ensure, is_named};
use crate::change::{Change, Changed};
use crate::judges::case::{Case, SEEN};
use crate::judges::{Verdict, violation};
use crate::pg::Tables;
use crate::ports::Outside;
use crate::store::job::holds;

const APPROVED: &str = "a run rests on its approval";
const NAMED: &str = "only whom the modules name runs and reads";
const PROVEN: &str = "a run is ended by a reading of its own";

#[derive(Clone, Debug, Default)]
pub struct Runs {
    /// Those whose start committed, whether a restore has erased it or not.
    started: BTreeSet<OperationId>,
    /// The authority epoch of a decision's collection when it was approved.
    approved_in: BTreeMap<DecisionId, Option<i64>>,
}

fn authority(tables: &Tables, terms: &Terms) -> Option<i64> {
    collection(tables, &terms.producer, &terms.collection).map(|of| of.authority_epoch)
}

/// Whether the vertex is frozen, or waits for recovery.
pub fn is_gated(tables: &Tables, terms: &Terms) -> bool {
    let machine = terms.subject.machine;
    let machine = machine.and_then(|id| tables.machine.machines.get(SEEN, &id));
    let released = machine.is_some_and(|of| matches!(of.scope, ScopeState::Released { .. }));
    let installation = tables.request.installation.get(SEEN, &());
    let recovering = installation.is_some_and(|row| row.recovery_mode);
    machine.is_some_and(|of| of.frozen) || (recovering && !released)
}

/// The other decisions that would have the same thing worked on without a person.
pub fn rivals<'t>(tables: &'t Tables, of: &'t Decision) -> impl Iterator<Item = &'t Decision> {
    let automatic = |one: &Decision| {
        let waits = matches!(one.state, DecisionState::Approved | DecisionState::Queued);
        waits && matches!(one.approval, Approval::Automatic { .. })
    };
    let others = tables.observed.decisions.values(SEEN);
    others.filter(move |other| {
        other.id != of.id
            && automatic(of)
            && automatic(other)
            && same_thing(&of.terms, &other.terms)
    })
}

impl Runs {
    pub fn restored(&mut self) {
        self.approved_in.clear();
    }

    pub fn worked(&self, run: OperationId) -> Verdict {
        let started = self.started.contains(&run);
        ensure(started, "no work outside without a committed start", run)
    }

    pub fn look(&mut self, case: &Case<'_>, outside: &Outside) -> Verdict {
        for change in case.changes {
            match change {
                Change::Decision(Changed {
                    before,
                    after: Some(after),
                }) if before
                    .as_ref()
                    .is_none_or(|was| was.approval != after.approval) =>
                {
                    let epoch = authority(case.tables, &after.terms);
                    self.approved_in.insert(after.id, epoch);
                }
                Change::Run(Changed {
                    before,
                    after: Some(after),
                }) => {
                    let before = before.as_ref().map(|of| &of.run);
                    self.run(case, before, &after.run, outside)?;
                }
                Change::Verification(Changed {
                    before: None,
                    after: Some(new),
                }) => {
                    given(case, new)?;
                }
                Change::Input(Changed {
                    before,
                    after: Some(after),
                }) if before
                    .as_ref()
                    .is_none_or(|was| was.input.sequence != after.input.sequence) =>
                {
                    posted(case, &after.input)?;
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn run(
        &mut self,
        case: &Case<'_>,
        before: Option<&Run>,
        run: &Run,
        outside: &Outside,
    ) -> Verdict {
        let id = run.id;
        let starts = before.is_some_and(|was| was.started_at != run.started_at);
        if before.is_none() || starts {
            self.authorised(case, run, outside)?;
        }
        if starts {
            self.started.insert(id);
        }
        if run.outcome.is_some() && before.is_none_or(|was| was.outcome.is_none()) {
            let work = outside.cloud.work.get(&id);
            let goes_on = work.is_some_and(|work| work.goes_on(case.now));
            ensure(!goes_on, "nothing is ended while its work goes on", id)?;
            let proves = |change: &Change| {
                let Change::Input(Changed {
                    after: Some(of), ..
                }) = change
                else {
                    return false;
                };
                let reading = of.input.verification;
                let reading =
                    reading.and_then(|id| case.tables.observed.verifications.get(SEEN, &id));
                reading.is_some_and(|reading| reading.run == id)
            };
            ensure(case.changes.iter().any(proves), PROVEN, id)?;
        }
        let open = run.closed_at.is_none();
        ensure(
            open || run.started_at.is_none() || run.outcome.is_some(),
            PROVEN,
            id,
        )?;
        let held = case.operation(id).map(|of| holds(&of.row.state));
        let due = run.terms.subject.cluster.map(|_| open);
        ensure(
            held == due,
            "a run holds its machine until it is closed",
            id,
        )
    }

    fn authorised(&self, case: &Case<'_>, run: &Run, outside: &Outside) -> Verdict {
        let (tables, terms, id) = (case.tables, &run.terms, run.id);
        let decision = tables.observed.decisions.get(SEEN, &run.decision);
        let Some(decision) = decision.filter(|of| of.run == Some(id) && of.terms == *terms) else {
            return violation(APPROVED, format!("{id} has no decision"));
        };
        let (epoch, needed) = match decision.approval {
            Approval::None | Approval::Invalidated => return violation(APPROVED, format!("{id}")),
            Approval::Automatic { epoch, .. } => (epoch, Mode::Auto),
            Approval::Person { by, epoch, .. } => {
                let stands = !super::is_revoked(tables, by);
                ensure(stands, "a revoked approver authorises nothing", id)?;
                (epoch, Mode::Approval)
            }
        };
        ensure(
            Some(epoch) == case.epoch(),
            "nothing from another epoch authorises",
            id,
        )?;
        let there = stand(tables, terms, case.held.began);
        ensure(there, "a run is for the difference that was approved", id)?;
        let approved_in = self.approved_in.get(&decision.id);
        let unbroken = approved_in.is_none_or(|then| *then == authority(tables, terms));
        ensure(
            unbroken,
            "no approval outlives a failure of its collection",
            id,
        )?;
        ensure(!is_paused(tables, &terms.action), PAUSED, id)?;
        ensure(outside.observing.ceiling >= needed, CEILING, id)?;
        ensure(
            !is_gated(tables, terms),
            "no mutation through a closed gate",
            id,
        )?;
        let rival = rivals(tables, decision).any(|other| stand(tables, &other.terms, case.now));
        ensure(
            !rival,
            "of two automatic actions on one thing neither runs",
            id,
        )?;
        let all = tables.observed.runs.values(SEEN).map(|of| &of.run);
        let open = all.filter(|one| one.closed_at.is_none() && same_thing(&one.terms, terms));
        ensure(open.count() == 1, "one run per thing", id)?;
        let named = current(tables).is_some_and(|all| is_named(tables, run.runner, &all.runners));
        ensure(named, NAMED, id)
    }
}

fn run_of<'t>(tables: &'t Tables, reading: &Verification) -> Option<&'t Run> {
    Some(&tables.observed.runs.get(SEEN, &reading.run)?.run)
}

/// A reading goes to a person or to a named reader, and never to the run's own runner.
fn given(case: &Case<'_>, reading: &Verification) -> Verdict {
    let (tables, reader) = (case.tables, reading.reader);
    let another = run_of(tables, reading).is_some_and(|run| run.runner != reader);
    ensure(another, "nobody attests to their own work", reading.id)?;
    let principal = tables.principal.principals.get(SEEN, &reader);
    let person = principal.is_some_and(|row| row.kind() == CallerKind::Human);
    let named = current(tables).is_some_and(|all| is_named(tables, reader, &all.readers));
    ensure(person || named, NAMED, reading.id)
}

/// An input that comes with a reading is its reader's, the only one, and read after it was given.
fn posted(case: &Case<'_>, input: &Input) -> Verdict {
    let Some(id) = input.verification else {
        return Ok(());
    };
    let first = case.changes.iter().find_map(|change| match change {
        Change::Verification(Changed {
            before: Some(was), ..
        }) if was.id == id => Some(was),
        _ => None,
    });
    let Some(reading) = first.filter(|was| !was.used) else {
        return violation("a reading is posted once", format!("{id}"));
    };
    ensure(reading.reader == input.sender, PROVEN, id)?;
    let most = run_of(case.tables, reading).map(|run| run.terms.finality.max_age);
    let until: Option<DbTime> = most.map(|most| reading.at + Span::seconds(most));
    let timely = Some(case.held.began) <= until && input.read_at >= reading.at.as_seconds();
    ensure(timely, "a reading is posted in its time", id)
}

//! Decisions: one opens on a difference that is there, is approved as somebody saw it, and closes
//! on convergence alone.

use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_observed::decision::{Approval, Decision};
use bronzeward_words::TimelineKind;
use bronzeward_words::observed::{DecisionState as State, MatchState, Mode, VertexStatus};

use super::ensure;
use super::evidence::{Shown, current, is_paused, shown, shown_of, stand, state};
use crate::change::{Change, Changed, Findings};
use crate::judges::case::{Case, SEEN};
use crate::judges::{Verdict, violation};
use crate::pg::Tables;
use crate::ports::Outside;

pub const PAUSED: &str = "a pause stops decisions, approvals and runs";
pub const CEILING: &str = "nothing goes beyond the ceiling";
const STATES: &str = "a decision's states";

pub fn look(case: &Case<'_>, outside: &Outside) -> Verdict {
    for change in case.changes {
        match change {
            Change::Decision(changed) => decision(case, changed, outside)?,
            Change::Verdict(Changed {
                before: Some(_), ..
            }) => {
                return violation(STATES, "a verdict was written again");
            }
            _ => {}
        }
    }
    Ok(())
}

fn decision(case: &Case<'_>, changed: &Changed<Decision>, outside: &Outside) -> Verdict {
    let Some(after) = changed.after.as_deref() else {
        return violation(STATES, "a decision is gone");
    };
    let before = changed.before.as_deref();
    match before {
        None => opened(case, after, outside)?,
        Some(before) => moved(case, before, after)?,
    }
    if before.is_none_or(|before| before.terms != after.terms) {
        let there = stand(case.tables, &after.terms, case.held.began);
        ensure(
            there,
            "a decision is about a difference that is there",
            after.id,
        )?;
    }
    if before.is_none_or(|before| before.approval != after.approval) {
        approved(case, after, outside)?;
    }
    let moves = before.is_none_or(|before| before.state != after.state);
    let machine = after.terms.subject.machine.filter(|_| moves);
    let told = machine.is_none_or(|of| case.appends(of, TimelineKind::Decision, |_| true));
    ensure(told, "what changes is in its machine's timeline", after.id)
}

fn opened(case: &Case<'_>, new: &Decision, outside: &Outside) -> Verdict {
    let all = || case.tables.observed.decisions.values(SEEN);
    let about = |of: &Decision| (of.terms.action.clone(), of.terms.subject.id.clone());
    let open = all().filter(|of| of.state != State::ClosedAndRearmed && about(of) == about(new));
    ensure(
        open.count() == 1,
        "one open decision per action and vertex",
        new.id,
    )?;
    let waits = matches!(new.state, State::AwaitingApproval | State::Approved);
    ensure(waits, STATES, new.id)?;
    ensure(!is_paused(case.tables, &new.terms.action), PAUSED, new.id)?;
    ensure(outside.observing.ceiling != Mode::Observe, CEILING, new.id)?;
    let bounded = all().count() as i64 <= outside.observing.limits.decisions;
    ensure(bounded, "decisions stay within their limit", new.id)
}

fn moved(case: &Case<'_>, before: &Decision, after: &Decision) -> Verdict {
    use State::{
        Approved, AwaitingApproval, ClosedAndRearmed, Finalized, Possible, Queued, Rejected,
    };
    let may: &[State] = match before.state {
        AwaitingApproval => &[AwaitingApproval, Approved, Rejected, ClosedAndRearmed],
        Approved => &[
            AwaitingApproval,
            Approved,
            Rejected,
            Queued,
            ClosedAndRearmed,
        ],
        Rejected => &[Rejected, ClosedAndRearmed],
        Queued => &[
            AwaitingApproval,
            Approved,
            Queued,
            Possible,
            ClosedAndRearmed,
        ],
        Possible => &[Possible, Finalized],
        Finalized => &[Finalized, ClosedAndRearmed],
        ClosedAndRearmed => &[ClosedAndRearmed],
    };
    let said = format!("{}: {} to {}", after.id, before.state, after.state);
    let renews = matches!(after.state, AwaitingApproval | Approved);
    let legal = may.contains(&after.state) && (renews || before.terms == after.terms);
    ensure(legal, STATES, &said)?;
    if before.state == after.state {
        return Ok(());
    }
    ensure(after.revision > before.revision, STATES, &said)?;
    if after.state == Rejected {
        ensure(
            verdict(case, after) == Some(false),
            "only a person rejects",
            &said,
        )?;
    }
    if after.state != ClosedAndRearmed {
        return Ok(());
    }
    let run = before
        .run
        .and_then(|id| case.tables.observed.runs.get(SEEN, &id));
    let proof = run.and_then(|of| of.run.proof_read_at);
    let shown = shown_of(case.tables, &after.terms, case.held.began);
    let converged = matches!(shown, Shown::Agrees { read_at } if Some(read_at) > proof);
    ensure(converged, "a decision closes on convergence alone", &said)
}

/// Whether this commit records that a person approved the decision, or rejected it.
fn verdict(case: &Case<'_>, of: &Decision) -> Option<bool> {
    case.changes.iter().find_map(|change| match change {
        Change::Verdict(Changed {
            after: Some(said), ..
        }) if said.decision == of.id => Some(said.approved),
        _ => None,
    })
}

fn approved(case: &Case<'_>, of: &Decision, outside: &Outside) -> Verdict {
    let terms = &of.terms;
    match of.approval {
        Approval::None | Approval::Invalidated => return Ok(()),
        Approval::Person { .. } => {
            let seen = outside.cloud.consents.contains(&(of.id, terms.clone()));
            let seen = seen && verdict(case, of) == Some(true);
            let there = stand(case.tables, terms, case.held.began);
            ensure(
                seen && there,
                "an approval is of what its approver saw",
                of.id,
            )?;
        }
        Approval::Automatic { .. } => {
            let action = current(case.tables).and_then(|all| all.subscribers.get(&terms.action));
            let mode = action.and_then(|action| Some(action.trigger.as_ref()?.mode));
            let both = mode == Some(Mode::Auto) && outside.observing.ceiling == Mode::Auto;
            ensure(both, CEILING, of.id)?;
        }
    }
    ensure(!is_paused(case.tables, &terms.action), PAUSED, of.id)
}

/// A view says of each vertex what the rows show. It is judged where they are still the same.
pub fn viewed(tables: &Tables, view: &Findings) -> Verdict {
    let now = state(tables);
    if (now.modules, now.observation_revision) != (view.modules, view.revision) {
        return Ok(());
    }
    for (action, finding) in &view.findings {
        // A machine may have been written off since.
        let there = |id| {
            tables
                .machine
                .machines
                .get(SEEN, &id)
                .is_some_and(|row| row.scope != ScopeState::Retired)
        };
        let Some(subject) = finding
            .subject
            .as_ref()
            .filter(|it| it.machine.is_none_or(there))
        else {
            continue;
        };
        let good = match shown(tables, action, &subject.id, view.as_of) {
            Shown::Differs { .. } => finding.status == VertexStatus::Difference,
            Shown::Agrees { .. } => finding.status == VertexStatus::Converged,
            Shown::Absent => finding.state == MatchState::DesiredOnly,
            Shown::Unknown => {
                let open = matches!(
                    finding.status,
                    VertexStatus::Unknown | VertexStatus::NotMatched
                );
                open && finding.state != MatchState::DesiredOnly
            }
        };
        ensure(
            good,
            "a view says what the rows show, and no more",
            &subject.name,
        )?;
    }
    Ok(())
}

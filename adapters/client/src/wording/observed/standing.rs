//! Where a decision stands: its state, what that means, and who can take it further.

use bronzeward_api::bodies::observed::Decision;
use bronzeward_words::observed::{ApprovalState, DecisionState as Is, Hold, Outcome};
use bronzeward_words::{Role, SelfApprovalReason};

use super::{decision_state, held, hold, statement};
use crate::deciding::bars_approval;
use crate::wording::{Advice, own_work};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Standing {
    pub state: &'static str,
    pub advice: Advice,
    pub needs: Needs,
}

/// Who has to act.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Needs {
    Role(Role),
    /// Somebody has to see to something outside Bronzeward.
    Hands,
    Nobody,
}

pub fn standing(decision: &Decision) -> Standing {
    let execution = &decision.execution;
    let stands = |why: &str, next: &str, needs| Standing {
        state: decision_state(decision.status),
        advice: Advice {
            why: why.to_owned(),
            next: next.to_owned(),
            command: None,
        },
        needs,
    };
    let by_itself = |why, next| stands(why, next, Needs::Nobody);
    let with = |mut standing: Standing, verb: &str| {
        standing.advice.command = Some(format!("bronzectl decision {verb}"));
        standing
    };
    let first_hold = || {
        decision
            .held
            .iter()
            .copied()
            .min_by_key(|one| needs(*one) == Needs::Nobody)
    };
    match decision.status {
        Is::AwaitingApproval => bars_approval(decision).map_or_else(
            || {
                let why = match decision.approval.state {
                    ApprovalState::Invalidated => "Its earlier approval no longer counts.",
                    _ => "What is reported differs from what is wanted.",
                };
                let next = "An approver can approve or reject the run that puts it right.";
                let verb = format!("approve {} --revision {}", decision.id, decision.revision);
                with(stands(why, next, Needs::Role(Role::Approver)), &verb)
            },
            on_hold,
        ),
        Is::Approved => first_hold().map_or_else(
            || {
                let next =
                    "A runner takes it at its next look. If none does, see its log: it may give it back.";
                by_itself("Nothing was run yet.", next)
            },
            on_hold,
        ),
        Is::Rejected => by_itself(
            "Nothing is run for this difference, whatever is reported.",
            "It closes when a report shows what is wanted.",
        ),
        Is::Queued => by_itself(
            "A runner prepares it, and has not started.",
            "It is free again if that takes five minutes.",
        ),
        Is::Possible if execution.overdue || decision.held.contains(&Hold::Reader) => {
            let stuck = stands(
                "Nobody has shown that its run has ended, so what it works on stays held.",
                "See to the reader, or have a recovery-admin verify the end by hand.",
                Needs::Role(Role::RecoveryAdmin),
            );
            Standing {
                state: if execution.overdue {
                    "overdue"
                } else {
                    hold(Hold::Reader)
                },
                ..with(stuck, &format!("verify {}", decision.id))
            }
        }
        Is::Possible => by_itself(
            "Its run has started. Neither an exit code nor equal values end it.",
            "A reader verifies that nothing of it goes on.",
        ),
        Is::Finalized if decision.held.contains(&Hold::Definition) => on_hold(Hold::Definition),
        Is::Finalized if execution.outcome == Some(Outcome::Diverged) => Standing {
            state: "run left the difference",
            ..stands(
                "Its run has ended without putting it right, and is not repeated.",
                "Put it right by hand. The next report that agrees closes the decision.",
                Needs::Hands,
            )
        },
        Is::Finalized => by_itself(
            "Its run has ended, and the reader saw what is wanted.",
            "The next report that agrees closes the decision.",
        ),
        Is::ClosedAndRearmed => by_itself(
            "A report showed what is wanted.",
            "A new difference opens a new decision.",
        ),
    }
}

fn on_hold(one: Hold) -> Standing {
    Standing {
        state: hold(one),
        advice: held(one),
        needs: needs(one),
    }
}

const fn needs(hold: Hold) -> Needs {
    match hold {
        Hold::Paused | Hold::Competing | Hold::Frozen => Needs::Role(Role::Approver),
        Hold::Runner | Hold::Reader | Hold::Definition => Needs::Role(Role::Publisher),
        Hold::Recovery => Needs::Role(Role::RecoveryAdmin),
        Hold::Ceiling | Hold::Evidence => Needs::Hands,
        Hold::Scope | Hold::Rollout => Needs::Nobody,
    }
}

/// `approver` is the name of who gave it. None before anybody has.
pub fn approval(decision: &Decision, approver: &str) -> Option<String> {
    let own: Vec<_> = decision
        .approval
        .self_approval
        .iter()
        .map(|reason| part(*reason))
        .collect();
    match decision.approval.state {
        ApprovalState::None => None,
        ApprovalState::Approved if own.is_empty() => Some(format!("by {approver}")),
        ApprovalState::Approved => Some(format!("by {approver}, as own work ({})", own.join(", "))),
        ApprovalState::Automatic => Some("automatic".to_owned()),
        ApprovalState::Invalidated => Some("no longer counts".to_owned()),
    }
}

/// What an approver had to do with a decision.
const fn part(reason: SelfApprovalReason) -> &'static str {
    match reason {
        SelfApprovalReason::Published => "brought the modules in",
        SelfApprovalReason::AuthoredChange => "posted the report",
        other => own_work(other),
    }
}

/// What the runner and the last verification have said of its run.
pub fn run(decision: &Decision) -> Vec<String> {
    let execution = &decision.execution;
    let ended = execution.ended_at.map(|_| match execution.exit_code {
        Some(code) => format!("The runner says that its commands exited with {code}."),
        None => "The runner does not know how its commands ended.".to_owned(),
    });
    let missing = execution.missing.iter();
    let missing =
        missing.map(|one| format!("The last verification did not show {}.", statement(*one)));
    ended.into_iter().chain(missing).collect()
}

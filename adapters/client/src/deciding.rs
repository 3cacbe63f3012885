//! Approving and rejecting a decision. Neither is sent twice: who has no answer reads the decision.

use bronzeward_api::bodies::observed::{Decision, Pause};
use bronzeward_words::id::PrincipalId;
use bronzeward_words::observed::{ApprovalState, DecisionState, Hold};

/// The states in which a decision waits for somebody, or its run does.
pub const UNDER_WAY: [DecisionState; 5] = [
    DecisionState::AwaitingApproval,
    DecisionState::Approved,
    DecisionState::Queued,
    DecisionState::Possible,
    DecisionState::Finalized,
];

/// No route gives one decision, and closed ones are most of a long list. So one is looked for on the
/// first page, then in each state under way, then everywhere: by `status`, and whether all pages.
pub fn searches() -> impl Iterator<Item = (&'static str, bool)> {
    let under_way = UNDER_WAY.map(|state| (state.as_str(), true));
    [("", false)]
        .into_iter()
        .chain(under_way)
        .chain([("", true)])
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    Approve,
    Reject,
}

impl Verdict {
    pub const fn past(self) -> &'static str {
        match self {
            Self::Approve => "approved",
            Self::Reject => "rejected",
        }
    }

    /// Whether it is worth offering. The server decides.
    pub fn is_open(self, decision: &Decision) -> bool {
        let waits = decision.status == DecisionState::AwaitingApproval;
        match self {
            Self::Approve => waits && bars_approval(decision).is_none(),
            Self::Reject => waits || decision.status == DecisionState::Approved,
        }
    }

    /// Whether the decision is as this person's verdict on that material leaves it.
    pub fn stands(self, decision: &Decision, material: &str, by: PrincipalId) -> bool {
        let approval = &decision.approval;
        let given = match self {
            Self::Approve => approval.state == ApprovalState::Approved && approval.by == Some(by),
            Self::Reject => decision.status == DecisionState::Rejected,
        };
        given && decision.material == material
    }
}

/// Other holds only keep the run waiting.
pub fn bars_approval(decision: &Decision) -> Option<Hold> {
    [
        Hold::Definition,
        Hold::Paused,
        Hold::Ceiling,
        Hold::Evidence,
    ]
    .into_iter()
    .find(|hold| decision.held.contains(hold))
}

/// Whether this action has a pause of its own; without one, whether everything is paused.
pub fn is_paused(pause: &Pause, action: Option<&str>) -> bool {
    action.map_or(pause.workspace, |action| {
        pause.actions.iter().any(|one| one == action)
    })
}

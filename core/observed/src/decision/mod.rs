//! Decisions: the record of acting on one vertex's difference, from first sight until it closes.
//!
//! What moves one by itself is in `pass.rs`, what people do in `command.rs`, what runners and
//! readers do in `run.rs`.

mod command;
mod facts;
mod pass;
mod run;

use bronzeward_core::time::DbTime;
use bronzeward_words::SelfApprovalReason;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{DecisionId, EpochId, ModuleSetId, OperationId, PrincipalId};
use bronzeward_words::observed::{ApprovalState, DecisionState, Mode};
use serde::{Deserialize, Serialize};

pub use command::Shown;
pub use facts::{Facts, Pause, Sight};
pub use pass::{Opening, Unconfirmed, opening};
pub use run::{EndRefused, Run, Taking};

use crate::compare::Comparison;
use crate::modules::Finality;
use crate::vertex::Subject;

/// Goes up when a check of a run or of its end changes its meaning, so that no approval from
/// before counts.
const POLICY: u32 = 1;

/// What an approval is about. No time of a read is in it, so equal reports have equal terms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Terms {
    pub configuration: ModuleSetId,
    pub action: String,
    pub subject: Subject,
    pub producer: String,
    pub collection: String,
    pub key: String,
    pub scope: String,
    pub comparisons: Vec<Comparison>,
    pub recipe: String,
    pub finality: Finality,
    pub finality_recipe: String,
    pub authority_epoch: i64,
    pub mode: Mode,
}

impl Terms {
    /// `sha256:…` over all of them.
    pub fn material(&self) -> String {
        let text = serde_json::to_vec(&(POLICY, self)).expect("terms have a JSON form");
        format!("sha256:{}", Digest::of(&text).hex())
    }

    /// The one thing outside that a run works on.
    pub fn logical_scope(&self) -> (&str, &str, &str) {
        (&self.scope, &self.collection, &self.key)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Approval {
    None,
    Person {
        by: PrincipalId,
        at: DbTime,
        epoch: EpochId,
        self_approval: Vec<SelfApprovalReason>,
    },
    Automatic {
        at: DbTime,
        epoch: EpochId,
    },
    Invalidated,
}

impl Approval {
    pub const fn state(&self) -> ApprovalState {
        match self {
            Self::None => ApprovalState::None,
            Self::Person { .. } => ApprovalState::Approved,
            Self::Automatic { .. } => ApprovalState::Automatic,
            Self::Invalidated => ApprovalState::Invalidated,
        }
    }

    pub const fn is_automatic(&self) -> bool {
        matches!(self, Self::Automatic { .. })
    }

    pub const fn person(&self) -> Option<PrincipalId> {
        match self {
            Self::Person { by, .. } => Some(*by),
            Self::None | Self::Automatic { .. } | Self::Invalidated => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decision {
    pub id: DecisionId,
    /// Counts the installation's decisions in the order of their opening.
    pub number: i64,
    pub state: DecisionState,
    pub revision: i64,
    /// Its action and vertex never change.
    pub terms: Terms,
    /// Of its terms, under the policy of that time.
    pub material: String,
    pub approval: Approval,
    /// None again once a run was given back.
    pub run: Option<OperationId>,
    pub scope_closed_at: Option<DbTime>,
    pub converged_read_at: Option<i64>,
    pub opened_at: DbTime,
    pub closed_at: Option<DbTime>,
    pub archived: bool,
}

impl Decision {
    /// Whether it keeps the next one of its action and vertex from opening.
    pub const fn is_open(&self) -> bool {
        self.closed_at.is_none() && !self.archived
    }

    /// Whether it would run without a person, and has not begun to.
    pub fn competes(&self) -> bool {
        let waits = matches!(self.state, DecisionState::Approved | DecisionState::Queued);
        waits && self.approval.is_automatic()
    }
}

/// A decision with its run. After a run was given back, that one is still here, to be written.
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub struct Record {
    pub decision: Decision,
    pub run: Option<Run>,
}

impl Record {
    fn moved(mut self, to: DecisionState) -> Self {
        self.decision.state = to;
        self.decision.revision += 1;
        self
    }

    fn with_run(mut self, change: impl FnOnce(&mut Run)) -> Self {
        if let Some(run) = &mut self.run {
            change(run);
        }
        self
    }

    /// Whether it may be set aside: it ended before that time, or nothing defines it any more.
    /// One whose run is open never may.
    pub fn may_archive(&self, facts: &Facts, before: DbTime) -> bool {
        match self.decision.closed_at {
            Some(closed) => closed < before,
            None => {
                let running = self.run.as_ref().is_some_and(Run::is_open);
                !facts.is_defined() && !running && self.decision.opened_at < before
            }
        }
    }
}

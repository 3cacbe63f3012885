//! What the checks before a dispatch look at.

use super::failure::EarlierFailure;
use crate::fence::{Fence, Generation};
use crate::head::AssignmentAt;
use crate::node_observation::{AccessVersion, Observation, Read};
use crate::operation::attempt::Attempt;
use crate::operation::control_plane::ControlPlane;
use crate::plan::{AnyPlan, Binding};
use crate::principal::Controller;
use crate::recovery::epoch::ProcessEpoch;
use crate::recovery::scope::Scope;
use crate::revision::{BaselineRevision, TimelineRevision};
use crate::time::DbTime;
use bronzeward_words::id::{EpochId, OperationId, PlanId, ReleaseId};

/// The use-time check: the executor decrypted the bound artifact under the bound key
/// version, and read the cluster's access.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UseTimeCheck {
    pub plan: PlanId,
    pub controller: Controller,
    pub revision: TimelineRevision,
    pub at: DbTime,
    pub access: Read<AccessVersion>,
    pub artifact: ArtifactCheck,
}

/// What decrypting the bound artifact under the bound key version gave.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ArtifactCheck {
    /// The plaintext hashes to the bound configuration digest.
    Matches,
    Differs,
    /// The key version has another creation time than the bound one.
    KeyChanged,
    /// The provider refused, did not answer, or the key version is gone.
    Unavailable,
    /// Nothing was decrypted: the access could not be read.
    NotTried,
}

impl ArtifactCheck {
    pub const ALL: [ArtifactCheck; 5] = [
        ArtifactCheck::Matches,
        ArtifactCheck::Differs,
        ArtifactCheck::KeyChanged,
        ArtifactCheck::Unavailable,
        ArtifactCheck::NotTried,
    ];

    pub const fn as_str(self) -> &'static str {
        match self {
            ArtifactCheck::Matches => "matches",
            ArtifactCheck::Differs => "differs",
            ArtifactCheck::KeyChanged => "key-changed",
            ArtifactCheck::Unavailable => "unavailable",
            ArtifactCheck::NotTried => "not-tried",
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|check| check.as_str() == text)
    }
}

/// Evidence gathered for one plan by one controller.
#[derive(Clone, Copy, Debug)]
pub struct Evidence<'a> {
    pub observation: &'a Observation,
    pub check: &'a UseTimeCheck,
    /// The version of the access this process would dial with.
    pub access_used: &'a AccessVersion,
    /// The machine's observations as recorded under its lock.
    pub recorded: &'a [Observation],
}

/// The plan's standing, read FOR SHARE.
#[derive(Clone, Copy, Debug)]
pub struct Standing<'a> {
    /// As its row has it; expiry and revocations are compared here.
    pub plan: &'a AnyPlan,
    /// Whether the approval it rests on has a revocation row.
    pub approval_revoked: bool,
    pub approver_revoked: bool,
}

/// The machine as it is now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Current {
    pub assignment: Option<AssignmentAt>,
    pub desired: Option<ReleaseId>,
    pub baseline: Option<BaselineRevision>,
    /// Applied was proven under another node id than the machine has now.
    pub installed_again: bool,
}

/// What is being admitted.
#[derive(Clone, Copy, Debug)]
pub enum Stage<'a> {
    Commitment {
        /// The plan's operation, if one exists.
        existing: Option<OperationId>,
        scope_holder: Option<OperationId>,
        rollout_holder: Option<OperationId>,
        /// Read after the holder: an operation that ends meanwhile is one or the other.
        earlier_failure: Option<EarlierFailure>,
        /// A control plane's plan of the same release that can still be carried out.
        control_plane_plan: Option<PlanId>,
    },
    Attempt {
        operation: OperationId,
        state: AttemptFrom<'a>,
        /// The operation's fence as its row holds it, and this owner's token.
        held: &'a Fence,
        token: &'a Fence,
        attempts: &'a [Attempt],
    },
}

/// The operation's state as far as an attempt asks for it.
#[derive(Clone, Copy, Debug)]
pub enum AttemptFrom<'a> {
    Committed,
    /// Unresolved, with the classification recorded last, and the revision of the latest
    /// response, ownership transition or classification of the operation.
    Unresolved {
        classified: Option<&'a SafeToRetryEntry>,
        latest: TimelineRevision,
    },
    /// The node has accepted. Only a configuration that it tries is sent again, to confirm it.
    Verifying {
        /// The reading that the accepted request was sent on.
        before: Option<&'a Observation>,
    },
    /// Every other state: nothing is sent from it.
    Other,
}

/// A recorded safe-to-retry classification.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SafeToRetryEntry {
    pub revision: TimelineRevision,
    /// The generation of the owner that classified.
    pub generation: Generation,
}

/// Everything that the checks look at.
#[derive(Clone, Copy, Debug)]
pub struct Facts<'a> {
    pub binding: &'a Binding,
    pub now: DbTime,
    /// The installation's epoch and mode, read FOR SHARE.
    pub epoch: EpochId,
    pub recovery_mode: bool,
    pub process: ProcessEpoch,
    pub controller: &'a Controller,
    pub standing: Standing<'a>,
    pub current: Current,
    /// None before any was gathered, and where there is no Talos access: then the node does not
    /// show what the plan expects.
    pub evidence: Option<Evidence<'a>>,
    pub scope: &'a Scope,
    /// Those of the cluster, where the plan is for one of them.
    pub control_planes: &'a [ControlPlane],
    pub stage: Stage<'a>,
}

impl Facts<'_> {
    /// Where a confirmation is being admitted: from when a reading can justify it, and the reading
    /// from before the try.
    pub(super) fn confirmation(&self) -> Option<(DbTime, Option<&Observation>)> {
        let Stage::Attempt {
            state: AttemptFrom::Verifying { before },
            attempts,
            ..
        } = self.stage
        else {
            return None;
        };
        let from = self.binding.delivery.mode.confirmable_from(attempts)?;
        Some((from, before))
    }
}

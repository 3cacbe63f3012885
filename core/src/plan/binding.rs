//! What a plan binds for good.

use super::Terms;
use super::delivery::Delivery;
use crate::head::AssignmentAt;
use crate::machine::{Endpoint, MachineIdentity};
use crate::principal::Signed;
use crate::release::{RendererRecord, TransitKey};
use crate::revision::{BaselineRevision, TimelineRevision};
use crate::time::{DbTime, Span};
use bronzeward_words::PlanMode;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{
    AssignmentRevisionId, ClusterId, EpochId, MachineId, PlanId, ReleaseId,
};

/// The bounds of one request that may be sent, and of what follows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Deadlines {
    pub transport: Span,
    pub verification: Span,
    pub max_attempts: u8,
}

/// Everything a plan names. It never changes; what it names may, and then the plan
/// cannot commit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Binding {
    pub id: PlanId,
    pub cluster: ClusterId,
    pub machine: MachineId,
    pub release: ReleaseId,
    pub terms: Terms,
    pub delivery: Delivery,
    /// The machine's artifact of the release.
    pub artifact_digest: ConfigDigest,
    pub renderer: RendererRecord,
    /// The key version the artifact was encrypted under.
    pub key: TransitKey,
    pub identity: MachineIdentity,
    /// The assignment head, and the revision the release was compiled from.
    pub assignment: Option<AssignmentAt>,
    pub assignment_revision: Option<AssignmentRevisionId>,
    /// None for a first adoption.
    pub baseline: Option<BaselineRevision>,
    pub desired: Option<ReleaseId>,
    /// The release of Applied at creation: what the plan's evidence compares with.
    pub applied_release: Option<ReleaseId>,
    /// What the node must show before anything is sent.
    pub pre_dispatch_digest: ConfigDigest,
    /// The open drift record, by its opening entry: an apply-config plan with one is a
    /// revert.
    pub drift: Option<TimelineRevision>,
    /// The machine's endpoint at creation; requests and observations dial it.
    pub route: Endpoint,
    pub max_observation_age: Span,
    pub check_validity: Span,
    pub created_by: Signed,
    pub epoch: EpochId,
    /// The revision of the plan's own entry.
    pub timeline_revision: TimelineRevision,
    pub created_at: DbTime,
    pub expires_at: DbTime,
}

impl Binding {
    /// How many machines of the cluster may change at once.
    pub const ROLLOUT_LIMIT: i64 = 1;
    pub const APPROVAL_POLICY: &'static str = "one-approver";

    pub const fn deadlines(&self) -> Option<Deadlines> {
        self.terms.deadlines()
    }

    /// Whether carrying it out overwrites a configuration no reviewer has seen.
    pub const fn is_revert(&self) -> bool {
        self.terms.kind().sends() && self.drift.is_some()
    }
}

/// What a request chooses, with durations in whole seconds; none takes the default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Requested {
    pub expires_in: Option<i64>,
    pub max_observation_age: Option<i64>,
    pub check_validity: Option<i64>,
    pub transport_deadline: Option<i64>,
    pub verification_deadline: Option<i64>,
    pub max_attempts: Option<i64>,
    pub mode: Option<PlanMode>,
    pub try_timeout: Option<i64>,
    pub allow_two_etcd_members: bool,
}

/// What a plan gets where its request leaves a value out: the configuration's
/// `execution.planDefaults`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlanDefaults {
    pub expires_in: i64,
    pub max_observation_age: i64,
    pub check_validity: i64,
    pub transport_deadline: i64,
    pub verification_deadline: i64,
    pub max_attempts: i64,
}

impl PlanDefaults {
    pub const CONTRACT: PlanDefaults = PlanDefaults {
        expires_in: 24 * 3_600,
        max_observation_age: 300,
        check_validity: 300,
        transport_deadline: 60,
        verification_deadline: 600,
        max_attempts: 3,
    };
}

/// The deployment's values a creation reads inside its transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlanLimits {
    pub defaults: PlanDefaults,
    /// The maximum transport deadline recovery counts on, in seconds. It is 0 in a process that is
    /// not told one, which plans nothing that would be sent.
    pub max_transport: i64,
}

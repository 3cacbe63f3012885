//! Every kind of act: its word, who may do it, and which worker has something to do after it.
//!
//! The API's routes and the simulator's people both take these from here.

use crate::Role;
use Wake::{App, Dispatch, Observed, Publication};

/// What a committed transaction makes worth looking at, for the loops of this process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Wake {
    /// A publication was queued.
    Publication,
    /// A plan may go on, an operation changed hands, or machines are to be observed.
    Dispatch,
    /// An input waits, or decisions are to be looked at.
    Observed,
    /// An instruction waits for the steward.
    App,
}

/// What an act does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Action {
    word: &'static str,
    /// It is recorded under the first of these that the principal holds.
    pub roles: &'static [Role],
    pub human_only: bool,
    pub wake: Option<Wake>,
}

impl Action {
    /// The word that the act is stored and listed with.
    pub const fn as_str(self) -> &'static str {
        self.word
    }

    const fn new(word: &'static str, roles: &'static [Role]) -> Self {
        Self {
            word,
            roles,
            human_only: false,
            wake: None,
        }
    }

    const fn humans_only(mut self) -> Self {
        self.human_only = true;
        self
    }

    const fn wakes(mut self, worker: Wake) -> Self {
        self.wake = Some(worker);
        self
    }
}

macro_rules! acts {
    ($($name:ident = $word:literal $(by $($role:ident)|+)? $(, $more:ident $(($of:expr))?)*;)+) => {
        impl Action {$(
            pub const $name: Self = Self::new($word, &[$($(Role::$role),+)?])$(.$more($($of)?))*;
        )+}
    };
}

acts! {
    CLUSTER_CREATED = "cluster-created" by Author, humans_only;
    TALOS_CLUSTER_REPLACED = "talos-cluster-replaced" by Author, humans_only;
    TALOS_ENDPOINTS_REPLACED = "talos-endpoints-replaced" by Author, humans_only;
    CONTRACT_RAISED = "contract-raised" by Author, humans_only;
    MACHINE_CREATED = "machine-created" by Author, humans_only;
    ENDPOINT_CHANGED = "endpoint-changed" by Author, humans_only;
    MACHINE_RENAMED = "machine-renamed" by Author, humans_only;
    MACHINE_DECOMMISSIONED = "machine-decommissioned"
        by RecoveryAdmin, humans_only, wakes(Dispatch);
    DRAFT_CREATED = "draft-created" by Author;
    DRAFT_UPDATED = "draft-updated" by Author;
    DRAFT_DISCARDED = "draft-discarded" by Author;
    DRAFT_UPDATE_REFUSED = "draft-update-refused" by Author;
    PREVIEW_REQUESTED = "preview-requested" by Author | Publisher;
    PUBLICATION_REQUESTED = "publication-requested" by Publisher, wakes(Publication);
    INGESTION_STARTED = "ingestion-started" by Author, humans_only;
    INGESTION_MARKED = "ingestion-marked" by Author, humans_only;
    INGESTION_CONTINUED = "ingestion-continued" by Author, humans_only;
    INGESTION_TAKEN_OVER = "ingestion-taken-over" by Author, humans_only;
    INGESTION_ABANDONED = "ingestion-abandoned" by Author, humans_only;
    PLAN_CREATED = "plan-created" by Publisher;
    PLAN_APPROVED = "plan-approved" by Approver, humans_only, wakes(Dispatch);
    PLAN_CANCELLED = "plan-cancelled" by Publisher | Approver | RecoveryAdmin;
    RELEASE_CONTINUED = "release-continued" by Approver, humans_only, wakes(Dispatch);
    APPROVAL_REVOKED = "approval-revoked" by Approver | RecoveryAdmin;
    IDENTITY_REVOKED = "identity-revoked" by RecoveryAdmin, humans_only;
    MACHINE_FROZEN = "machine-frozen" by Author | Publisher | Approver | RecoveryAdmin;
    MACHINE_UNFROZEN = "machine-unfrozen" by Approver, wakes(Dispatch);
    WORK_ANNOUNCED = "work-announced" by Publisher | Approver;
    RECOVERY_ENTERED = "recovery-entered" by RecoveryAdmin, humans_only, wakes(Dispatch);
    RECOVERY_EXITED = "recovery-exited" by RecoveryAdmin, humans_only, wakes(Dispatch);
    SCOPES_ACCOUNTED = "scopes-accounted" by RecoveryAdmin, humans_only;
    SCOPE_MARKED = "scope-marked" by RecoveryAdmin, humans_only;
    SCOPE_RELEASED = "scope-released" by RecoveryAdmin, humans_only, wakes(Dispatch);
    ATTEMPT_ACCOUNTED = "attempt-accounted" by RecoveryAdmin, humans_only, wakes(Dispatch);
    OPERATION_TAKEN_OVER = "operation-taken-over" by RecoveryAdmin, humans_only, wakes(Dispatch);
    OPERATION_RESOLVED = "operation-resolved" by RecoveryAdmin, humans_only, wakes(Dispatch);
    MODULES_CHANGED = "modules-changed" by Publisher, wakes(Observed);
    DECISION_APPROVED = "decision-approved" by Approver, humans_only, wakes(Observed);
    DECISION_REJECTED = "decision-rejected" by Approver, humans_only, wakes(Observed);
    OBSERVATIONS_PAUSED = "observations-paused" by Approver | Author | Publisher | RecoveryAdmin;
    OBSERVATIONS_RESUMED = "observations-resumed" by Approver, wakes(Observed);
    // Who may do these four is said by the modules' `runners` and `readers`.
    RUN_TAKEN = "run-taken" by Viewer | Author | Publisher;
    RUN_STARTED = "run-started" by Viewer | Author | Publisher;
    RUN_ENDED = "run-ended" by Viewer | Author | Publisher, wakes(Observed);
    READ_TAKEN = "read-taken" by RecoveryAdmin | Viewer | Author | Publisher;
    HOST_ENROLLED = "host-enrolled" by Author, humans_only;
    HOST_REPORTED_LOST = "host-reported-lost" by RecoveryAdmin, humans_only, wakes(App);
    APP_CREATED = "app-created" by Author, wakes(App);
    APP_SETTINGS_CHANGED = "app-settings-changed" by Author, wakes(App);
    APP_RESCUED = "app-rescued" by RecoveryAdmin, humans_only, wakes(App);
    APP_CLEARED = "app-cleared" by Publisher | Approver, wakes(App);
    APP_DELETED = "app-deleted" by Approver, humans_only, wakes(App);
    MOVE_REQUESTED = "move-requested" by Publisher, wakes(App);
    MOVE_APPROVED = "move-approved" by Approver, humans_only, wakes(App);
    MOVE_ABORTED = "move-aborted" by Publisher | Approver | RecoveryAdmin, wakes(App);
    // The token tool does these; no role may ask for them.
    TOKEN_ISSUED = "token-issued";
    TOKEN_ROTATED = "token-rotated";
    TOKEN_REVOKED = "token-revoked";
    SERVICE_IDENTITY_CREATED = "service-identity-created";
}

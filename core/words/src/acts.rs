//! Every kind of act: its word, how people read it, who may do it, and which worker it wakes.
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
    /// Stands behind the name of who acted, in the words of the pages and the command line.
    pub did: &'static str,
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

    const fn new(word: &'static str, did: &'static str, roles: &'static [Role]) -> Self {
        Self {
            word,
            did,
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
    ($(
        $name:ident = $word:literal, $did:literal
        $(by $($role:ident)|+)? $(, $more:ident $(($of:expr))?)*;
    )+) => {
        impl Action {
            pub const ALL: &[Self] = &[$(Self::$name),+];

            $(pub const $name: Self =
                Self::new($word, $did, &[$($(Role::$role),+)?])$(.$more($($of)?))*;)+
        }
    };
}

acts! {
    CLUSTER_CREATED = "cluster-created", "recorded a cluster" by Author, humans_only;
    TALOS_CLUSTER_REPLACED = "talos-cluster-replaced", "changed a cluster's Talos identity"
        by Author, humans_only;
    TALOS_ENDPOINTS_REPLACED = "talos-endpoints-replaced", "changed a cluster's Talos endpoints"
        by Author, humans_only;
    CONTRACT_RAISED = "contract-raised", "raised a cluster's Talos version" by Author, humans_only;
    MACHINE_CREATED = "machine-created", "recorded a machine" by Author, humans_only;
    ENDPOINT_CHANGED = "endpoint-changed", "changed a machine's address" by Author, humans_only;
    MACHINE_RENAMED = "machine-renamed", "renamed a machine" by Author, humans_only;
    MACHINE_DECOMMISSIONED = "machine-decommissioned", "decommissioned a machine"
        by RecoveryAdmin, humans_only, wakes(Dispatch);
    DRAFT_CREATED = "draft-created", "began a draft" by Author;
    DRAFT_UPDATED = "draft-updated", "changed a draft" by Author;
    DRAFT_DISCARDED = "draft-discarded", "discarded a draft" by Author;
    DRAFT_UPDATE_REFUSED = "draft-update-refused", "had a change of a draft refused" by Author;
    PREVIEW_REQUESTED = "preview-requested", "asked for a preview of a draft"
        by Author | Publisher;
    PUBLICATION_REQUESTED = "publication-requested", "asked to publish a draft"
        by Publisher, wakes(Publication);
    INGESTION_STARTED = "ingestion-started", "started an import" by Author, humans_only;
    INGESTION_MARKED = "ingestion-marked", "named a secret in an import" by Author, humans_only;
    INGESTION_CONTINUED = "ingestion-continued", "let an import go on" by Author, humans_only;
    INGESTION_TAKEN_OVER = "ingestion-taken-over", "took an import over" by Author, humans_only;
    INGESTION_ABANDONED = "ingestion-abandoned", "abandoned an import" by Author, humans_only;
    PLAN_CREATED = "plan-created", "made a plan" by Publisher;
    PLAN_APPROVED = "plan-approved", "approved a plan" by Approver, humans_only, wakes(Dispatch);
    PLAN_CANCELLED = "plan-cancelled", "cancelled a plan" by Publisher | Approver | RecoveryAdmin;
    RELEASE_CONTINUED = "release-continued", "let a release go on after a failure"
        by Approver, humans_only, wakes(Dispatch);
    APPROVAL_REVOKED = "approval-revoked", "revoked an approval" by Approver | RecoveryAdmin;
    IDENTITY_REVOKED = "identity-revoked", "revoked an identity" by RecoveryAdmin, humans_only;
    MACHINE_FROZEN = "machine-frozen", "froze changes to a machine"
        by Author | Publisher | Approver | RecoveryAdmin;
    MACHINE_UNFROZEN = "machine-unfrozen", "unfroze a machine" by Approver, wakes(Dispatch);
    WORK_ANNOUNCED = "work-announced", "announced work with another tool" by Publisher | Approver;
    RECOVERY_ENTERED = "recovery-entered", "began recovery"
        by RecoveryAdmin, humans_only, wakes(Dispatch);
    RECOVERY_EXITED = "recovery-exited", "ended recovery"
        by RecoveryAdmin, humans_only, wakes(Dispatch);
    SCOPES_ACCOUNTED = "scopes-accounted", "settled machines after a restore"
        by RecoveryAdmin, humans_only;
    SCOPE_MARKED = "scope-marked", "checked a machine after a restore"
        by RecoveryAdmin, humans_only;
    SCOPE_RELEASED = "scope-released", "released a machine after a restore"
        by RecoveryAdmin, humans_only, wakes(Dispatch);
    ATTEMPT_ACCOUNTED = "attempt-accounted", "settled a lost request"
        by RecoveryAdmin, humans_only, wakes(Dispatch);
    OPERATION_TAKEN_OVER = "operation-taken-over", "took an operation over"
        by RecoveryAdmin, humans_only, wakes(Dispatch);
    OPERATION_RESOLVED = "operation-resolved", "closed an operation"
        by RecoveryAdmin, humans_only, wakes(Dispatch);
    MODULES_CHANGED = "modules-changed", "brought modules in" by Publisher, wakes(Observed);
    DECISION_APPROVED = "decision-approved", "approved a decision"
        by Approver, humans_only, wakes(Observed);
    DECISION_REJECTED = "decision-rejected", "rejected a decision"
        by Approver, humans_only, wakes(Observed);
    OBSERVATIONS_PAUSED = "observations-paused", "paused decisions"
        by Approver | Author | Publisher | RecoveryAdmin;
    OBSERVATIONS_RESUMED = "observations-resumed", "ended a pause of decisions"
        by Approver, wakes(Observed);
    // Who may do these four is said by the modules' `runners` and `readers`.
    RUN_TAKEN = "run-taken", "took a run" by Viewer | Author | Publisher;
    RUN_STARTED = "run-started", "started a run" by Viewer | Author | Publisher;
    RUN_ENDED = "run-ended", "reported on a run's commands"
        by Viewer | Author | Publisher, wakes(Observed);
    READ_TAKEN = "read-taken", "began to verify a run's end"
        by RecoveryAdmin | Viewer | Author | Publisher;
    HOST_ENROLLED = "host-enrolled", "recorded a host" by Author, humans_only;
    HOST_REPORTED_LOST = "host-reported-lost", "reported a host lost"
        by RecoveryAdmin, humans_only, wakes(App);
    APP_CREATED = "app-created", "recorded an app" by Author, wakes(App);
    APP_SETTINGS_CHANGED = "app-settings-changed", "changed an app's settings"
        by Author, wakes(App);
    APP_RESCUED = "app-rescued", "gave a stranded app a host"
        by RecoveryAdmin, humans_only, wakes(App);
    APP_CLEARED = "app-cleared", "let an app be started again" by Publisher | Approver, wakes(App);
    APP_DELETED = "app-deleted", "deleted an app" by Approver, humans_only, wakes(App);
    MOVE_REQUESTED = "move-requested", "asked for a move" by Publisher, wakes(App);
    MOVE_APPROVED = "move-approved", "approved a cutover" by Approver, humans_only, wakes(App);
    MOVE_ABORTED = "move-aborted", "aborted a move"
        by Publisher | Approver | RecoveryAdmin, wakes(App);
    // The token tool does these; no role may ask for them.
    TOKEN_ISSUED = "token-issued", "issued an automation token";
    TOKEN_ROTATED = "token-rotated", "rotated an automation token";
    TOKEN_REVOKED = "token-revoked", "revoked an automation token";
    SERVICE_IDENTITY_CREATED = "service-identity-created", "created an identity for automation";
}

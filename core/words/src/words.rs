//! Words that stand in the API, in tables and in decisions: each is spelled here and nowhere else.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

macro_rules! words {
    ($($(#[$about:meta])* $name:ident { $($(#[$of:meta])* $word:ident = $text:literal,)+ })+) => {$(
        #[derive(
            Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
            JsonSchema,
        )]
        $(#[$about])*
        pub enum $name {
            $($(#[$of])* #[serde(rename = $text)] $word,)+
        }

        impl $name {
            pub const ALL: [$name; [$($text),+].len()] = [$($name::$word),+];
            pub const WORDS: &'static [&'static str] = &[$($text),+];

            pub const fn as_str(self) -> &'static str {
                match self {
                    $($name::$word => $text,)+
                }
            }

            pub fn parse(text: &str) -> Option<Self> {
                Self::ALL.into_iter().find(|word| word.as_str() == text)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(self.as_str())
            }
        }
    )+};
}

pub(crate) use words;

words! {
    /// What a principal may do, in the order in which an identity's roles are listed.
    Role {
        Viewer = "viewer",
        Author = "author",
        Publisher = "publisher",
        Approver = "approver",
        RecoveryAdmin = "recovery-admin",
    }

    /// Who calls: a person, or automation.
    CallerKind {
        Human = "human",
        Service = "service",
    }

    /// Why an approval is of the approver's own work.
    SelfApprovalReason {
        CreatedPlan = "created-plan",
        Published = "published",
        AuthoredChange = "authored-change",
        AuthoredReused = "authored-reused",
        OwnedAutomation = "owned-automation",
    }

    /// Why nothing happens with a plan or a machine yet. More conditions may be added.
    WaitingCondition {
        /// The plan was not approved yet.
        Approval = "approval",
        /// The plan was approved before a restore.
        EarlierEpoch = "earlier-epoch",
        /// Somebody froze the machine.
        Frozen = "frozen",
        /// The node shows another configuration than the one that was applied.
        ChangedOutside = "changed-outside",
        /// An operation has the machine.
        MachineBusy = "machine-busy",
        /// An operation changes another machine of the cluster.
        ClusterBusy = "cluster-busy",
        /// The machine is not released after a restore.
        Recovery = "recovery",
        /// The latest reading of the node gave nothing.
        NoReading = "no-reading",
        /// A node answers whose certificate is not from the cluster's authority, as after a reset.
        NotOfCluster = "not-of-cluster",
        /// Another machine answers at the endpoint.
        AnotherMachine = "another-machine",
        /// The machine has joined another cluster.
        AnotherCluster = "another-cluster",
        /// The machine has a new node id: what it runs has to be adopted.
        InstalledAgain = "installed-again",
        /// The cluster's Talos access could not be read.
        NoAccess = "no-access",
        /// The plan is of another release than the machine's newest: it needs a new plan.
        NewerRelease = "newer-release",
        /// An operation of the same release failed or was rejected after the approval.
        EarlierFailure = "earlier-failure",
        /// A control plane has a plan of the same release, which goes first.
        ControlPlanesFirst = "control-planes-first",
        /// The control planes or their etcd were not healthy when they were last read.
        ControlPlaneHealth = "control-plane-health",
        /// An operation has staged a configuration, and somebody has to reboot its machine.
        Reboot = "reboot",
    }

    /// Members of a layer, in composition order global to override.
    Layer {
        Global = "global",
        Site = "site",
        Cluster = "cluster",
        Role = "role",
        Workload = "workload",
        Override = "override",
    }

    /// The kinds of source that have a head.
    #[schemars(rename = "SourceKind")]
    HeadKind {
        Fragment = "fragment",
        Profile = "profile",
        Assignment = "assignment",
    }

    /// What a reference's value is.
    ReferenceKind {
        String = "string",
        Integer = "integer",
        Boolean = "boolean",
        Mapping = "mapping",
    }

    /// How a referenced string is placed.
    Encoding {
        Base64 = "base64",
    }

    /// The format of a document inside a string.
    EmbeddedFormat {
        Yaml = "yaml",
        Json = "json",
    }

    /// Why a place of a submitted text holds a secret.
    SecretReason {
        /// Talos marks the field secret.
        Schema = "schema",
        /// The request marked it.
        Mark = "mark",
        /// The cluster holds the value as a secret, or held one at this place.
        Known = "known",
        /// It is written like one; `notSecret` says that it is none.
        LooksLikeOne = "looks-like-one",
    }

    /// What an ingestion takes in.
    IngestionKind {
        Import = "import",
        DriftAdoption = "drift-adoption",
        DraftUpdate = "draft-update",
    }

    /// Where an ingestion's text comes from.
    IngestionSource {
        Machine = "machine",
        Document = "document",
    }

    /// Whether an ingestion's text is kept while it runs: transient, in the memory of one
    /// process, or encrypted, so that another process can go on.
    Staging {
        Transient = "transient",
        Encrypted = "encrypted",
    }

    IngestionState {
        Held = "held",
        Resumed = "resumed",
        Paused = "paused",
        Released = "released",
        Abandoned = "abandoned",
    }

    /// An operator's review of the staged change, where one was requested.
    Review {
        Pending = "pending",
        Continued = "continued",
    }

    /// The mode a machine's configuration is validated in, fixed when it is recorded.
    Platform {
        Metal = "metal",
        Container = "container",
        Cloud = "cloud",
    }

    /// What put a configuration on a machine.
    AppliedSource {
        Operation = "operation",
        Adoption = "adoption",
    }

    /// Why an observation was taken.
    Purpose {
        Publication = "publication",
        Evidence = "evidence",
        Completion = "completion",
        Recovery = "recovery",
        Drift = "drift",
        Restoration = "restoration",
    }

    /// What a plan does to its machine.
    #[schemars(rename = "PlanOperation")]
    PlanKind {
        // Sends the approved configuration.
        ApplyConfig = "apply-config",
        // Records what the machine runs as its baseline; sends nothing.
        Adopt = "adopt",
    }

    /// How a node takes a configuration: at once (`no-reboot`), at its next boot (`staged`), or at
    /// once and for good only if it is still healthy a while later (`try`).
    PlanMode {
        NoReboot = "no-reboot",
        Staged = "staged",
        Try = "try",
    }

    /// The plan's state as it reads, `expired` and `revoked` included.
    PlanState {
        Proposed = "proposed",
        Approved = "approved",
        Committed = "committed",
        Revoked = "revoked",
        Cancelled = "cancelled",
        Expired = "expired",
    }

    OperationKind {
        Publish = "publish",
        Ingest = "ingest",
        ApplyConfig = "apply-config",
        Adopt = "adopt",
        // The run of a decision about a machine or a cluster.
        Action = "action",
    }

    /// A job's state or a plan operation's, by the kind.
    OperationState {
        Queued = "queued",
        Running = "running",
        Succeeded = "succeeded",
        Failed = "failed",
        Committed = "committed",
        Sending = "sending",
        Verifying = "verifying",
        Completed = "completed",
        Rejected = "rejected",
        Cancelled = "cancelled",
        Unresolved = "unresolved",
        Staged = "staged",
    }

    /// What a restore brought back.
    BackupFamily {
        Database = "database",
        Provider = "provider",
        CredentialStore = "credential-store",
    }
}

impl Role {
    /// Whether a service identity may hold it.
    pub const fn automation_may_hold(self) -> bool {
        match self {
            Role::Viewer | Role::Author | Role::Publisher => true,
            Role::Approver | Role::RecoveryAdmin => false,
        }
    }
}

impl IngestionState {
    /// Nothing follows it.
    pub const fn is_terminal(self) -> bool {
        match self {
            Self::Held | Self::Paused | Self::Resumed => false,
            Self::Released | Self::Abandoned => true,
        }
    }

    /// A process works on the ingestion.
    pub const fn is_owned(self) -> bool {
        match self {
            Self::Held | Self::Resumed => true,
            Self::Paused | Self::Released | Self::Abandoned => false,
        }
    }
}

impl OperationState {
    /// Nothing follows it. An unresolved operation is still to be ended.
    pub const fn is_terminal(self) -> bool {
        match self {
            Self::Succeeded | Self::Failed | Self::Completed | Self::Rejected | Self::Cancelled => {
                true
            }
            Self::Queued
            | Self::Running
            | Self::Committed
            | Self::Sending
            | Self::Verifying
            | Self::Staged
            | Self::Unresolved => false,
        }
    }
}

impl PlanKind {
    /// Whether a request goes to the node. Such a plan starts from Applied, has deadlines and
    /// attempts, waits for its gate, and its operation holds the machine. One that sends nothing
    /// starts from its import base and is complete when it is committed.
    pub const fn sends(self) -> bool {
        match self {
            Self::ApplyConfig => true,
            Self::Adopt => false,
        }
    }
}

impl OperationKind {
    /// Whether it carries out a plan that sends.
    pub fn sends(self) -> bool {
        let mut kinds = PlanKind::ALL.into_iter();
        kinds.any(|kind| kind.sends() && self == kind.into())
    }
}

impl From<PlanKind> for OperationKind {
    fn from(kind: PlanKind) -> Self {
        match kind {
            PlanKind::ApplyConfig => Self::ApplyConfig,
            PlanKind::Adopt => Self::Adopt,
        }
    }
}

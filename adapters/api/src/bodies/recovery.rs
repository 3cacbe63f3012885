//! Recovery mode: entry, accounting, marks, releases, exit and the read.

use bronzeward_words::{Action, BackupFamily};
use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::{Acting, Facts};
use crate::bodies::machine::ScopeState;
use crate::bodies::timeline::TimelineEntry;
use crate::json::{BodyError, Checked};
use crate::routes::{Start, endpoints};
use crate::value::{Text, Timestamp, form};
use bronzeward_words::id::{ActId, EpochId, MachineId, ObservationId, OperationId};

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RestoredBackup {
    pub family: BackupFamily,
    pub backup: Text<form::Title>,
    pub taken_at: Timestamp,
}

/// At least one family, each at most once.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct EnterRecovery {
    #[schemars(length(min = 1, max = 3))]
    pub restored: Vec<RestoredBackup>,
    pub stopped_at: Timestamp,
    pub reason: Text<form::Reason>,
}

impl Checked for EnterRecovery {
    fn check(&self) -> Result<(), BodyError> {
        let families: std::collections::BTreeSet<_> =
            self.restored.iter().map(|backup| backup.family).collect();
        if self.restored.is_empty() || families.len() != self.restored.len() {
            return Err(BodyError::new("/restored", "each-family-once"));
        }
        Ok(())
    }
}

/// A decision that states facts only: a mark, a release or the exit.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RecoveryFacts {
    pub facts: Facts,
}

impl Checked for RecoveryFacts {
    fn check(&self) -> Result<(), BodyError> {
        self.facts.check()
    }
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AccountedScope {
    pub machine: MachineId,
    pub start: ObservationId,
    pub end: ObservationId,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AccountScopes {
    #[schemars(length(min = 1, max = 256))]
    pub scopes: Vec<AccountedScope>,
    pub facts: Facts,
}

impl Checked for AccountScopes {
    fn check(&self) -> Result<(), BodyError> {
        let machines: std::collections::BTreeSet<_> =
            self.scopes.iter().map(|scope| &scope.machine).collect();
        if !(1..=256).contains(&self.scopes.len()) {
            return Err(BodyError::new("/scopes", "list-length"));
        }
        if machines.len() != self.scopes.len() {
            return Err(BodyError::new("/scopes", "each-machine-once"));
        }
        self.facts.check()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RecoveryMode {
    Normal,
    Recovery,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ServedBackup {
    pub family: BackupFamily,
    pub backup: String,
    pub taken_at: Timestamp,
}

/// The entry that minted the current epoch.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RecoveryEntry {
    pub epoch: EpochId,
    pub by: Acting,
    pub at: Timestamp,
    pub reason: String,
    pub stopped_at: Timestamp,
    pub restored: Vec<ServedBackup>,
}

/// The exit that ended the epoch's recovery mode.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RecoveryExit {
    pub by: Acting,
    pub at: Timestamp,
    pub act: ActId,
    pub facts: Facts,
}

/// The request that comes next for a machine on its way out of recovery mode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ScopeStep {
    /// An accounting of what was sent to the machine before the restore.
    Account,
    /// The end of `operation`: by an accounting of its attempts, or a resolution.
    EndOperation,
    /// A mark. `missing` is what the latest one found.
    Mark,
    Release,
}

/// What stands between a machine and its release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ScopeLack {
    pub next: ScopeStep,
    /// Of `account`: the two observations that it can name, once both are there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub start: Option<ObservationId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<ObservationId>,
    /// Of `account`: when the second observation may begin.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_before: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operation: Option<OperationId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missing: Option<Vec<String>>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct MachineScope {
    pub machine: MachineId,
    pub state: ScopeState,
    /// Only in recovery mode, and of a machine that is not released.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lacks: Option<ScopeLack>,
}

/// `entry` is null in the installation's own epoch; `scopes` counts machines by
/// state and `machines` names each one's.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Recovery {
    pub mode: RecoveryMode,
    pub epoch: EpochId,
    pub entered_at: Option<Timestamp>,
    pub entry: Option<RecoveryEntry>,
    pub exit: Option<RecoveryExit>,
    pub scopes: BTreeMap<ScopeState, u64>,
    pub machines: Vec<MachineScope>,
}

/// What a mark or a release did to a scope.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ScopeChange {
    pub machine: MachineId,
    pub from: ScopeState,
    pub to: ScopeState,
    pub observation: Option<ObservationId>,
    pub missing: Vec<String>,
    pub entry: TimelineEntry,
}

/// What an accounting decision did, per scope.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ScopesAccounted {
    pub act: ActId,
    pub scopes: Vec<MachineScope>,
}

endpoints! { routes:
    /// Recovery mode and the state of every machine in it.
    ReadRecovery = Get "/api/v1/recovery" -> 200 Recovery;
}

// The document has these after the routes of identities.
endpoints! { acts:
    EnterRecovery = Post "/api/v1/recovery/entries" (EnterRecovery) -> 201 Recovery,
        does(Action::RECOVERY_ENTERED), located, start(Start::RecoveryStart);

    ExitRecovery = Post "/api/v1/recovery/exits" (RecoveryFacts) -> 201 Recovery,
        does(Action::RECOVERY_EXITED);

    /// Accounts for what was sent to machines before the restore.
    AccountScopes = Post "/api/v1/recovery/accountings" (AccountScopes) -> 201 ScopesAccounted,
        does(Action::SCOPES_ACCOUNTED);

    /// Marks a machine as ready to be released, or says what it lacks.
    MarkScope { machine: MachineId }
        = Post "/api/v1/recovery/scopes/{machine}/marks" (RecoveryFacts) -> 201 ScopeChange,
        does(Action::SCOPE_MARKED);

    ReleaseScope { machine: MachineId }
        = Post "/api/v1/recovery/scopes/{machine}/releases" (RecoveryFacts) -> 201 ScopeChange,
        does(Action::SCOPE_RELEASED);
}

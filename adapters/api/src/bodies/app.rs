//! Apps: where each stands, its settings and its timeline.

use std::collections::BTreeMap;

use bronzeward_words::Action;
use bronzeward_words::apps::{
    AppAlert, AppSettings, CustodyKind, CustodyStep, MoveState, Restart, TenureState,
};
use bronzeward_words::id::{AppId, AppSettingsId, ChoreId, HostId, MoveId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::bodies::common::{Acting, Nothing, Page};
use crate::bodies::instruction::Instruction;
use crate::bodies::moves::Move;
use crate::json::Checked;
use crate::routes::{BY_HOST, ORDER, Parameter, endpoints};
use crate::value::Timestamp;

// No Debug, as its settings have none.
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateApp {
    /// A DNS label that no other app has, unless that one is gone.
    pub name: String,
    pub host: HostId,
    pub settings: AppSettings,
}

impl Checked for CreateApp {}

impl Checked for AppSettings {}

/// An app, by the newest custody that the server has read.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct App {
    pub id: AppId,
    pub name: String,
    pub kind: CustodyKind,
    /// Of its custody; 0 while it has none.
    pub revision: u64,
    /// The one host that may run it.
    pub custodian: Option<HostId>,
    pub settings: AppSettingsId,
    /// The last one. An app that is `serving` or `moving` has traffic while this is `open` and its
    /// program has answered.
    pub tenure: Option<Tenure>,
    /// Whether that tenure's program has answered and not failed since, by its host's card, which
    /// is some seconds behind. Absent where no card says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answered: Option<bool>,
    /// The region of its stored copy; null where nothing is stored.
    pub stored_in: Option<String>,
    /// It was given up, and waits for a clearance.
    pub failed: Option<AppFailure>,
    /// The one that has not ended.
    #[serde(rename = "move")]
    pub moving: Option<Move>,
    pub last_move: Option<LastMove>,
    /// The newest 32, oldest first.
    pub losses: Vec<Loss>,
    pub chores: Vec<Chore>,
    /// Those that stand.
    pub alerts: Vec<StandingAlert>,
    /// The last ones, newest first.
    pub instructions: Vec<Instruction>,
    /// The database had lost it and learned of it from the control bucket.
    pub found: bool,
    /// Null where it was found.
    pub created_by: Option<Acting>,
    pub created_at: Timestamp,
}

/// One agent process's time as the app's only writer.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Tenure {
    pub number: u64,
    pub host: HostId,
    pub state: TenureState,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct AppFailure {
    pub at: Timestamp,
    pub tries: u32,
    pub say: String,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LastMove {
    pub id: MoveId,
    pub outcome: MoveState,
    pub from: HostId,
    pub to: HostId,
    pub at: Timestamp,
    /// How long nobody was served, where the app was stopped and serves again.
    pub offline_ms: Option<u64>,
    pub say: Option<String>,
}

/// A tenure whose last writes may be gone.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Loss {
    pub tenure: u64,
    pub host: HostId,
    /// The last of its changes that is kept; null where none is, or it is not known.
    pub position: Option<u64>,
    /// Its host has the database that it left.
    pub kept_aside: bool,
    pub at: Timestamp,
}

/// Clean-up that is owed: a prefix in a region's bucket, or a folder on a host.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Chore {
    pub id: ChoreId,
    pub region: Option<String>,
    pub prefix: Option<String>,
    pub host: Option<HostId>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct StandingAlert {
    pub alert: AppAlert,
    pub say: String,
    pub since: Timestamp,
}

/// Settings without the variables that were encrypted.
// No Debug: a variable may hold what its author should have encrypted.
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ShownSettings {
    pub id: AppSettingsId,
    pub app: AppId,
    pub program: ShownProgram,
    pub database: String,
    pub ready_path: String,
    pub listen: u32,
    pub environment: BTreeMap<String, String>,
    /// Whether they have encrypted variables.
    pub encrypted: bool,
    pub reach: Vec<String>,
    pub restart: Restart,
    /// Null where they were found.
    pub created_by: Option<Acting>,
    pub created_at: Timestamp,
}

#[derive(Clone, Serialize, Deserialize, JsonSchema)]
pub struct ShownProgram {
    pub path: String,
    pub sha256: String,
    pub arguments: Vec<String>,
}

/// One write of an app's custody.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AppEntry {
    pub revision: u64,
    #[serde(rename = "type")]
    pub step: CustodyStep,
    pub at: Timestamp,
    /// A host's name, or `steward`.
    pub by: String,
    /// The kinds before and after it.
    pub from: CustodyKind,
    pub to: CustodyKind,
    #[serde(rename = "move")]
    pub moving: Option<MoveId>,
    /// Since the entry before it; null for the first.
    pub took_ms: Option<u64>,
}

/// A page of an app's timeline. `tail` is a cursor in oldest order that names the newest entry,
/// absent while there is none.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct AppTimelinePage {
    pub items: Vec<AppEntry>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tail: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RescueApp {
    /// One of the region that has the stored copy.
    pub host: HostId,
}

impl Checked for RescueApp {}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DeleteApp {
    /// The app's name, to show that it is the one that is meant.
    pub name: String,
}

impl Checked for DeleteApp {}

endpoints! { routes:
    /// Those that are not gone, unless `kind` asks for these. `host` is the custodian.
    ListApps = Get "/api/v1/apps" -> 200 Page<App>,
        paged(&[
            Parameter::MachineName("name"), BY_HOST, Parameter::OneOf("kind", CustodyKind::WORDS),
            ORDER
        ]);

    ReadApp { app: AppId } = Get "/api/v1/apps/{app}" -> 200 App;

    ReadAppSettings { app: AppId, settings: AppSettingsId }
        = Get "/api/v1/apps/{app}/settings/{settings}" -> 200 ShownSettings;

    /// An app's timeline, with the cursor of its newest entry. It outlasts the app.
    ReadAppTimeline { app: AppId }
        = Get "/api/v1/apps/{app}/timeline" -> 200 AppTimelinePage, streamed, paged(&[ORDER]);

    CreateApp = Post "/api/v1/apps" (CreateApp) -> 202 App, does(Action::APP_CREATED), located;

    /// They are the app's once the instruction that names them is done.
    ChangeAppSettings { app: AppId }
        = Post "/api/v1/apps/{app}/settings" (AppSettings) -> 201 ShownSettings,
        does(Action::APP_SETTINGS_CHANGED), located;

    /// Gives a stranded app a host.
    RescueApp { app: AppId } = Post "/api/v1/apps/{app}/rescues" (RescueApp) -> 202 Instruction,
        does(Action::APP_RESCUED);

    /// Lets an app that was given up be started again.
    ClearApp { app: AppId } = Post "/api/v1/apps/{app}/clearances" (Nothing) -> 202 Instruction,
        does(Action::APP_CLEARED);

    DeleteApp { app: AppId } = Post "/api/v1/apps/{app}/deletions" (DeleteApp) -> 202 Instruction,
        does(Action::APP_DELETED);
}

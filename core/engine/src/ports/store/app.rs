//! What is stored of hosts, apps and moves. Every write is made under [`AppWrites::lock_apps`].
//!
//! These verbs are no part of [`super::Store`]: the simulator of machines has no apps, and that of
//! hosts no database.

use std::collections::BTreeSet;

use bronzeward_core::principal::Signed;
use bronzeward_core::time::DbTime;
use bronzeward_custody::{Card, Custody, Move, Region};
use bronzeward_words::apps::{
    AppAlert, AppRefusal, AppSettings, CustodyKind, CustodyStep, Cutover, InstructionKind,
    InstructionState, MoveState,
};
use bronzeward_words::id::{
    ActId, AppId, AppSettingsId, EpochId, HostId, InstructionId, MachineId, MoveId,
};

use crate::ports::store::{Find, Insert, List, Read, Reply, Set, StoreReads, Whole};

pub trait AppReads:
    Read<HostId, HostRow>
    + Find<HostFilter, HostRow>
    + List<HostFilter, HostId, HostRow>
    + Read<AppId, AppRow>
    + Find<AppFilter, AppRow>
    + List<AppFilter, AppId, AppRow>
    + Find<CopiedRevisions, (AppId, u64)>
    + Read<AppSettingsId, SettingsRow>
    + Read<MoveId, MoveRow>
    + Find<MoveFilter, MoveRow>
    + List<MoveFilter, MoveId, MoveRow>
    + Read<InstructionId, InstructionRow>
    + Find<Instructions, InstructionRow>
    + List<AppTimeline, u64, AppEntryRow>
    + Find<StandingAlerts, AppAlertRow>
    + Read<BeginningOf, (DbTime, bool)>
    + StoreReads
{
}

pub trait AppWrites:
    Set<Whole, HostRow>
    + Set<Whole, AppRow>
    + Insert<SettingsRow>
    + Set<Whole, MoveRow>
    + Set<Whole, InstructionRow>
    + Insert<AppEntryRow>
    + Set<Whole, AppAlertRow>
    + AppReads
{
    /// To the transaction's end.
    fn lock_apps(&mut self) -> impl Reply<()>;
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostRow {
    pub id: HostId,
    pub name: String,
    pub region: Region,
    pub machine: Option<MachineId>,
    /// `None` where it was found.
    pub by: Option<Signed>,
    pub at: DbTime,
    pub card: Option<Card>,
    pub lost_at: Option<DbTime>,
}

/// Those that are lost too.
#[derive(Clone, Debug, Default)]
pub struct HostFilter {
    pub name: Option<String>,
}

/// Until it has a custody, its fields say what was asked for; then they repeat that for filters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppRow {
    pub id: AppId,
    pub name: String,
    pub kind: CustodyKind,
    /// Its custodian, and since when where that was read.
    pub host: Option<HostId>,
    pub host_since: Option<DbTime>,
    pub settings: AppSettingsId,
    /// Another app may have its name.
    pub found: bool,
    pub by: Option<Signed>,
    pub at: DbTime,
    pub custody: Option<Custody>,
}

impl AppRow {
    pub fn revision(&self) -> u64 {
        self.custody.as_ref().map_or(0, |custody| custody.revision)
    }
}

/// Every given member must match.
#[derive(Clone, Debug, Default)]
pub struct AppFilter {
    /// Without it, all but `gone`.
    pub kind: Option<CustodyKind>,
    pub name: Option<String>,
    pub host: Option<HostId>,
}

/// Of each app that has a custody, also if it is gone.
pub struct CopiedRevisions;

#[derive(Clone)]
pub struct SettingsRow {
    pub id: AppSettingsId,
    pub app: AppId,
    pub settings: AppSettings,
    /// `None` where they were found.
    pub by: Option<Signed>,
    pub at: DbTime,
}

/// An app has one that has not ended: `Unique("app_move_open")`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MoveRow {
    pub id: MoveId,
    pub app: AppId,
    pub from: HostId,
    pub to: HostId,
    /// Both `None` where it was found after its end.
    pub cutover: Option<Cutover>,
    pub window_s: Option<u32>,
    /// `None` where it was found.
    pub by: Option<Signed>,
    pub at: DbTime,
    pub state: MoveState,
    /// What the custody held of it when it was last read there.
    pub record: Option<Move>,
    /// Its approver asked for it, or answers for the automation that did.
    pub self_approval: bool,
    pub ended_at: Option<DbTime>,
    pub offline_ms: Option<u64>,
    pub refusal: Option<AppRefusal>,
    pub say: Option<String>,
}

/// Every given member must match.
#[derive(Clone, Debug, Default)]
pub struct MoveFilter {
    pub app: Option<AppId>,
    /// The source or the target.
    pub host: Option<HostId>,
    pub state: Option<MoveState>,
    /// Those that have not ended.
    pub open: bool,
}

impl MoveFilter {
    pub fn open_of(app: AppId) -> Self {
        Self {
            app: Some(app),
            open: true,
            ..Self::default()
        }
    }
}

/// Only `state`, `refusal` and `say` ever change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InstructionRow {
    pub id: InstructionId,
    pub kind: InstructionKind,
    pub app: Option<AppId>,
    pub host: Option<HostId>,
    pub moving: Option<MoveId>,
    pub settings: Option<AppSettingsId>,
    /// The inputs of an approval, or the reason of an abort.
    pub words: Option<String>,
    /// The apps with which a host was reported lost.
    pub stakes: BTreeSet<AppId>,
    pub by: Signed,
    pub epoch: EpochId,
    pub act: ActId,
    pub at: DbTime,
    pub state: InstructionState,
    pub refusal: Option<AppRefusal>,
    pub say: Option<String>,
}

#[derive(Clone, Copy, Debug)]
pub enum Instructions {
    /// Oldest first.
    Open,
    /// So many at most, newest first.
    LastOfApp(AppId, u16),
    /// The same of the reports that it is lost.
    LastOfHost(HostId, u16),
}

/// One write of a custody.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppEntryRow {
    pub app: AppId,
    pub revision: u64,
    pub at: DbTime,
    pub by: String,
    pub what: CustodyStep,
    pub from: CustodyKind,
    pub to: CustodyKind,
    pub moving: Option<MoveId>,
    /// Since the write before it, where that was read.
    pub took_ms: Option<u64>,
}

/// An app's entries, by revision.
pub struct AppTimeline(pub AppId);

/// One for each app, alert and `about`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppAlertRow {
    pub app: AppId,
    pub alert: AppAlert,
    pub about: String,
    pub say: String,
    pub since: DbTime,
    pub stands: bool,
}

/// Of one app or of all, oldest first.
pub struct StandingAlerts(pub Option<AppId>);

/// When an epoch began, and whether by a recovery entry.
pub struct BeginningOf(pub EpochId);

//! The database as the steward sees it, and the program that knows whether a machine is off.

use std::collections::BTreeMap;
use std::future::Future;

use bronzeward_custody::{Card, Custody, Epoch, Moment, Region, Standing};
use bronzeward_words::apps::{AppRefusal, AppSettings, Cutover};
use bronzeward_words::id::{
    AppId, AppSettingsId, EpochId, HostId, InstructionId, MachineId, MoveId, PrincipalId,
};

use super::Fault;

/// What one snapshot of the database says.
pub struct Books {
    pub epoch: Epoch,
    /// The installation is in recovery mode: the steward gives no host up unasked.
    pub recovering: bool,
    /// Those that are open, oldest first.
    pub instructions: Vec<Instruction>,
    /// The highest revision that was copied, for each app that has one; also those that are gone.
    pub revisions: BTreeMap<AppId, u64>,
    /// Those that are lost too.
    pub hosts: BTreeMap<HostId, KnownHost>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KnownHost {
    pub name: String,
    pub region: Region,
    pub machine: Option<MachineId>,
}

#[derive(Clone)]
pub struct Instruction {
    pub id: InstructionId,
    pub by: PrincipalId,
    /// In which it was recorded.
    pub epoch: EpochId,
    pub order: Order,
}

#[derive(Clone)]
pub enum Order {
    Create {
        app: AppId,
        name: String,
        host: HostId,
        settings: (AppSettingsId, Box<AppSettings>),
    },
    Settings {
        app: AppId,
        settings: (AppSettingsId, Box<AppSettings>),
    },
    Move {
        app: AppId,
        id: MoveId,
        to: HostId,
        cutover: Cutover,
        window_s: u32,
    },
    Approve {
        app: AppId,
        id: MoveId,
        inputs: String,
    },
    Abort {
        app: AppId,
        id: MoveId,
        reason: String,
    },
    Clear {
        app: AppId,
    },
    Rescue {
        app: AppId,
        host: HostId,
    },
    Delete {
        app: AppId,
    },
    Lost {
        host: HostId,
        /// Those of which the person was shown that it is their custodian.
        apps: Vec<AppId>,
    },
}

impl Order {
    /// `None` for one about a host.
    pub fn app(&self) -> Option<AppId> {
        match self {
            Order::Create { app, .. }
            | Order::Settings { app, .. }
            | Order::Move { app, .. }
            | Order::Approve { app, .. }
            | Order::Abort { app, .. }
            | Order::Clear { app }
            | Order::Rescue { app, .. }
            | Order::Delete { app } => Some(*app),
            Order::Lost { .. } => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refused {
    pub why: AppRefusal,
    /// What a power check said.
    pub say: Option<String>,
}

pub type Outcome = Result<(), Refused>;

/// What the control bucket holds of a host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostSeen {
    pub host: HostId,
    pub card: Option<Card>,
    /// When the proof that it is off was written.
    pub lost_at: Option<Moment>,
}

/// Each method is one transaction, may be repeated, and may run in two processes at once.
pub trait Ledger: Send + Sync + 'static {
    /// `None` while this process may not act: it was started for a recovery that nobody has
    /// entered, or the database is in another epoch than its own.
    fn books(&self) -> impl Future<Output = Result<Option<Books>, Fault>> + Send;

    fn is_open(&self, id: InstructionId) -> impl Future<Output = Result<bool, Fault>> + Send;

    /// Ends an instruction that is still open. A move whose instruction is refused ends with it,
    /// and so does an app.
    fn settle(
        &self,
        id: InstructionId,
        outcome: Outcome,
    ) -> impl Future<Output = Result<(), Fault>> + Send;

    /// Takes over a custody of a higher revision than it has: the entries that it lacks, in order,
    /// and what they say of moves. An app, a move, a host or settings that it does not know are
    /// recorded as found. `settings` are those that the custody names, if they could be read.
    fn copy(
        &self,
        custody: &Custody,
        settings: Option<&AppSettings>,
    ) -> impl Future<Output = Result<(), Fault>> + Send;

    /// Of those that have changed. One that it does not know is recorded as found.
    fn see_hosts(&self, hosts: &[HostSeen]) -> impl Future<Output = Result<(), Fault>> + Send;

    /// All that stand now. One that is new begins, one that is missing ends, and each is told once.
    fn alert(&self, standing: &[Standing]) -> impl Future<Output = Result<(), Fault>> + Send;
}

/// The deployment's way to ask whether a machine is off.
pub trait PowerCheck: Send + Sync + 'static {
    /// For the proof.
    fn program(&self) -> &str;

    /// The first line that it prints. No line in time, a failure and no program are faults.
    fn ask(&self, host: &KnownHost) -> impl Future<Output = Result<String, Fault>> + Send;
}

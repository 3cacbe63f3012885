//! The object that says who may run an app, and what is owed.

use bronzeward_words::apps::{AppRefusal, CustodyKind, CustodyStep, TenureState};
use bronzeward_words::id::{
    AppId, AppSettingsId, ChoreId, EpochId, HostId, InstructionId, LineageId, MoveId, StayId,
};
use serde::{Deserialize, Serialize};

use crate::keys::{self, Extent, Region};
use crate::{LastMove, Moment, Move, Unknown};

/// The format that this version reads and writes.
pub(crate) const FORMAT: u32 = 1;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Custody {
    pub v: u32,
    pub app: AppId,
    /// For people, and for a database that has lost the app.
    pub name: String,
    /// One more with each write.
    pub revision: u64,
    /// Only a steward of this epoch writes it.
    pub epoch: EpochId,
    /// Epochs are random: this says which of two is the later.
    pub epoch_began: Moment,
    pub kind: CustodyKind,
    pub custodian: Option<HostId>,
    /// At most one on a host. One that has ended is a chore.
    pub stays: Vec<Stay>,
    /// `None` until a tenure has opened.
    pub data: Option<StoredCopy>,
    /// All that may hold objects and is no chore yet.
    pub prefixes: Vec<Extent>,
    /// The last one.
    pub tenure: Option<Tenure>,
    pub settings: AppSettingsId,
    pub failed: Option<Failed>,
    #[serde(rename = "move")]
    pub moving: Option<Move>,
    pub last_move: Option<LastMove>,
    pub chores: Vec<Chore>,
    /// The newest 32.
    pub losses: Vec<Loss>,
    /// The last one, by which a steward that died before it could record that knows it again.
    pub instruction: Option<Carried>,
    /// The newest 100 writes.
    pub log: Vec<Entry>,
    #[serde(flatten)]
    pub unknown: Unknown,
}

/// A steward's epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Epoch {
    pub id: EpochId,
    pub began: Moment,
    /// A recovery entry began it. An installation's first epoch takes no custody over.
    pub entered: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stay {
    pub id: StayId,
    pub host: HostId,
    pub region: Region,
}

/// The newest complete lineage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredCopy {
    pub lineage: LineageId,
    pub region: Region,
    /// The last one that wrote it.
    pub tenure: u64,
    /// Of its last change, once that tenure is closed.
    pub position: Option<u64>,
    /// That tenure was closed, and nothing that it sent can still land.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub continuable: Option<Marks>,
}

/// By which the next tenure knows that what it finds is what the lineage holds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marks {
    /// The number of the newest archive, and its digest.
    pub archive: u32,
    pub folder: String,
    /// The replicator's digest of the database that the files make.
    pub database: String,
}

impl StoredCopy {
    pub fn extent(&self, app: AppId) -> Extent {
        Extent {
            region: self.region.clone(),
            prefix: keys::lineage(app, self.lineage),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tenure {
    /// The revision that began it.
    pub number: u64,
    pub host: HostId,
    pub stay: StayId,
    pub lineage: LineageId,
    /// Random for each start, so that an agent knows its own write whose answer was lost.
    pub agent: String,
    pub state: TenureState,
    /// The tenure whose disk it took up; `None` where it began from the stored copy.
    pub kept: Option<u64>,
    /// Earlier tenures whose writes are on that disk alone.
    pub unsaved: Vec<u64>,
    /// Of its last change, once it is closed.
    pub position: Option<u64>,
    #[serde(flatten)]
    pub unknown: Unknown,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failed {
    pub at: Moment,
    pub tries: u32,
    pub say: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chore {
    pub id: ChoreId,
    #[serde(flatten)]
    pub owed: Owed,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Owed {
    /// Any host of the region parks what lies there.
    Parking {
        extent: Extent,
        /// After this nobody signs a request for the extent.
        evidence_at: Moment,
        wait_s: u64,
    },
    /// The host puts the stay's folder aside.
    Leaving { host: HostId, stay: StayId },
}

/// A tenure whose last writes may be gone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Loss {
    pub tenure: u64,
    pub host: HostId,
    /// The last of its changes that is kept; `None` where none is, or it is not known.
    pub position: Option<u64>,
    /// Its host has the database that it left.
    pub kept_aside: bool,
    pub at: Moment,
}

/// What became of an instruction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Carried {
    pub id: InstructionId,
    pub refused: Option<AppRefusal>,
}

/// One write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub revision: u64,
    /// When it was decided, which is when it was signed.
    pub at: Moment,
    /// A host's name, or `steward`.
    pub by: String,
    pub what: CustodyStep,
    /// The kinds before and after it.
    pub from: CustodyKind,
    pub to: CustodyKind,
    #[serde(rename = "move", default, skip_serializing_if = "Option::is_none")]
    pub moving: Option<MoveId>,
}

/// An object that is not this app's custody in a format that we know.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unreadable {
    pub revision: Option<u64>,
}

impl Custody {
    pub fn parse(app: AppId, bytes: &[u8]) -> Result<Custody, Unreadable> {
        let custody = serde_json::from_slice::<Custody>(bytes).ok();
        let known = custody.filter(|custody| custody.v == FORMAT && custody.app == app);
        known.ok_or_else(|| {
            let json = serde_json::from_slice::<serde_json::Value>(bytes).ok();
            Unreadable {
                revision: json.and_then(|json| json["revision"].as_u64()),
            }
        })
    }

    pub fn stay_on(&self, host: HostId) -> Option<&Stay> {
        self.stays.iter().find(|stay| stay.host == host)
    }

    /// The chores that this host may carry out.
    pub fn chores_of(&self, host: HostId, region: &Region) -> impl Iterator<Item = &Chore> {
        self.chores.iter().filter(move |chore| match &chore.owed {
            Owed::Parking { extent, .. } => extent.region == *region,
            Owed::Leaving { host: of, .. } => *of == host,
        })
    }

    /// Whether the host has, or is to have, something of the app on its disk.
    pub fn names_host(&self, host: HostId) -> bool {
        let leaves =
            |chore: &Chore| matches!(chore.owed, Owed::Leaving { host: of, .. } if of == host);
        self.custodian == Some(host)
            || self.stay_on(host).is_some()
            || self.chores.iter().any(leaves)
    }

    /// Whether the extent is in use, or a chore knows of it.
    pub fn names_extent(&self, wanted: &Extent) -> bool {
        let parks = |chore: &Chore| match &chore.owed {
            Owed::Parking { extent, .. } => {
                extent.region == wanted.region && extent.holds(&wanted.prefix)
            }
            Owed::Leaving { .. } => false,
        };
        self.prefixes.contains(wanted) || self.chores.iter().any(parks)
    }

    /// Whether it is worth reading often.
    pub fn is_under_way(&self) -> bool {
        use CustodyKind::{Gone, Serving, Stranded};
        !matches!(self.kind, Serving | Stranded | Gone)
    }

    /// The tenures that took writes which may be on one disk alone.
    pub fn at_stake(&self) -> Vec<u64> {
        let Some(tenure) = &self.tenure else {
            return Vec::new();
        };
        let running = (tenure.state != TenureState::Closed).then_some(tenure.number);
        tenure.unsaved.iter().copied().chain(running).collect()
    }
}

//! The judges: each is told what takes effect, and asks no decision of the code under test.

mod chores;
mod copies;
mod custody;
mod moves;
mod programs;
mod rest;
mod server;
mod sometimes;
mod table;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use bronzeward_apps::ports::{Fault, Instruction};
use bronzeward_custody::{Custody, Extent, Moment, keys};
use bronzeward_words::apps::{AppRefusal, CustodyKind, TenureState};
use bronzeward_words::id::{AppId, AppSettingsId, HostId, InstructionId};

use crate::bucket::Stored;
use crate::plan::Habit;
use crate::requests::Verb;
use crate::sched::Ms;
use crate::trace::note;
use crate::world::{CONTROL, World};
use crate::writes::{Content, Writes};
pub use sometimes::Sometimes;

macro_rules! invariants {
    ($($(#[$about:meta])+ $name:ident = $text:literal,)+) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Invariant {
            $($(#[$about])+ $name,)+
        }

        impl fmt::Display for Invariant {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(match self {
                    $(Invariant::$name => $text,)+
                })
            }
        }
    };
}

invariants! {
    /// Only the custodian has a process that can write the app's data.
    OneProgram = "one-program",
    /// No program writes on when its agent has gone.
    Attended = "attended",
    /// An acknowledged write is in the app's data, or a loss names its tenure.
    NoSilentLoss = "no-silent-loss",
    /// A loss is named once, and only where writes can be gone.
    TrueLosses = "true-losses",
    /// A healed world comes to rest: each app serves or waits for a person, and no chore is left.
    AppRests = "app-rests",
    /// A program is launched on its own app's data, undamaged, with all that was ever stored.
    OwnData = "own-data",
    /// Each copy that a custody names can be restored, and is no chore's.
    WholeCopy = "whole-copy",
    /// No client reaches a program on trial, or one whose tenure is not open.
    NoEarlyTraffic = "no-early-traffic",
    /// A cutover begins only if it fits its window, and is confirmed within it.
    InTheWindow = "in-the-window",
    /// When a cutover begins, the source has answered lately, and the target shown its key.
    WasReady = "was-ready",
    /// The proof against which an app or a host is given up is true.
    Proved = "proved",
    /// A trial is passed by two answers of the program itself, the first in time.
    Tried = "tried",
    /// Each write of a custody is a step that its writer may take from the revision before.
    ByTheTable = "by-the-table",
    /// A cutover is what a person has approved.
    CutoverApproved = "cutover-approved",
    /// No steward writes a custody that a later epoch has.
    StewardEpoch = "steward-epoch",
    /// The database says of custodies and instructions what has happened.
    TrueCopy = "true-copy",
    /// What lands in time is in use or a chore's, and at rest nothing else is left.
    NothingLeft = "nothing-left",
    /// What a chore deletes has a parked copy.
    ParkedWhole = "parked-whole",
    /// Nothing is parked or deleted that no chore's extent holds.
    WithinExtent = "within-extent",
    /// No agent sends a request that its credentials would not allow.
    WithinRights = "within-rights",
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub invariant: Invariant,
    pub say: String,
}

/// Says what is wrong unless the condition holds.
macro_rules! demand {
    ($world:expr, $invariant:ident, $holds:expr, $($say:tt)+) => {
        if !$holds {
            let say = format!($($say)+);
            $world.violated($crate::judges::Invariant::$invariant, say);
        }
    };
}

use demand;

/// A request as it takes effect.
pub struct Landing {
    pub actor: usize,
    pub bucket: usize,
    pub key: String,
    pub sent: Ms,
    pub signed: Moment,
    /// Within the time that a request may take.
    pub timely: bool,
}

#[derive(Default)]
pub struct Judges {
    /// The store is tried on its own.
    pub absent: bool,
    /// The first.
    pub violation: Option<Violation>,
    pub seen: BTreeSet<Sometimes>,
    pub asked: BTreeMap<InstructionId, Asked>,
    /// The versions that have a parked copy.
    parked: BTreeSet<u64>,
    /// Those whose power-off proof is written.
    pub proved_off: BTreeSet<usize>,
}

pub struct Asked {
    pub instruction: Instruction,
    pub at: Ms,
    /// The settings and the tries that an approver was shown.
    pub shown: Option<(AppSettingsId, u32)>,
    /// What a custody has said of it.
    pub carried: Option<Option<AppRefusal>>,
    /// Whether the database has called it done.
    pub settled: Option<bool>,
}

/// What is true of an app.
pub struct App {
    pub id: AppId,
    pub habit: Habit,
    /// Each revision, from the first.
    pub history: Vec<Arc<Custody>>,
    /// Since when its custodian is.
    held_since: Ms,
    /// How many writes it has acknowledged.
    pub written: usize,
    /// Those whose tenure no loss names.
    owed: Writes,
    /// Those that were stored: a loss does not excuse them.
    safe: Writes,
    /// What was safe at the last handover, and when the last packing list was written.
    handed: Writes,
    listed: Writes,
    tenures: BTreeMap<u64, Tenure>,
    /// Each that ever was a chore's.
    retired: Vec<Extent>,
    /// How often a chore has left work for another since something last landed there.
    repeated: BTreeMap<String, u32>,
    /// When its program last answered, on each host.
    answered: BTreeMap<usize, Ms>,
}

struct Tenure {
    host: usize,
    boot: u32,
    begun_in: CustodyKind,
    writes: Writes,
    opened: bool,
    closed: bool,
    tried: bool,
    passed: bool,
    lost: bool,
}

impl App {
    pub fn new(id: AppId, habit: Habit) -> App {
        App {
            id,
            habit,
            history: Vec::new(),
            held_since: 0,
            written: 0,
            owed: Writes::default(),
            safe: Writes::default(),
            handed: Writes::default(),
            listed: Writes::default(),
            tenures: BTreeMap::new(),
            retired: Vec::new(),
            repeated: BTreeMap::new(),
            answered: BTreeMap::new(),
        }
    }

    pub fn custody(&self) -> Option<&Arc<Custody>> {
        self.history.last()
    }

    /// The one to which what happens on this host belongs.
    pub fn tenure_on(&self, host: HostId) -> Option<u64> {
        let last = self.custody()?.tenure.as_ref()?;
        (last.host == host && last.state != TenureState::Closed).then_some(last.number)
    }

    pub fn acknowledge(&mut self, host: HostId) {
        let tenure = self.tenure_on(host);
        if let Some(tenure) = tenure.and_then(|number| self.tenures.get_mut(&number)) {
            tenure.writes.add(self.written);
        }
        self.owed.add(self.written);
        self.written += 1;
    }
}

impl World {
    pub fn violated(&mut self, invariant: Invariant, say: String) {
        note!(self, "judge", "{invariant}: {say}");
        if !self.judges.absent {
            (self.judges.violation).get_or_insert(Violation { invariant, say });
        }
    }

    pub fn saw(&mut self, what: Sometimes) {
        self.judges.seen.insert(what);
    }

    pub fn judge_rights(
        &mut self,
        actor: usize,
        bucket: usize,
        verb: Verb,
        key: &str,
    ) -> Result<(), Fault> {
        let below = |prefixes: &[&str]| prefixes.iter().any(|prefix| key.starts_with(prefix));
        let may = match self.host_of(actor).map(|host| &self.hosts[host]) {
            None => bucket == CONTROL,
            Some(host) if bucket == CONTROL => {
                let of_host = key.strip_prefix(keys::HOSTS);
                matches!(verb, Verb::Read | Verb::List)
                    || below(&[keys::CUSTODIES])
                    || of_host.is_some_and(|of| of.starts_with(host.id.as_str()))
            }
            Some(host) if bucket == host.region => below(&[keys::APPS, keys::LANES, "parked/"]),
            Some(_) => below(&[keys::LANES]) && matches!(verb, Verb::Push | Verb::Delete),
        };
        demand!(
            self,
            WithinRights,
            may,
            "{} sends {verb:?} {key}",
            self.actors[actor].name
        );
        match may {
            true => Ok(()),
            false => Err(Fault::Unfit("the store refuses access".to_owned())),
        }
    }

    pub fn judge_stored(&mut self, landing: &Landing, stored: &Stored) {
        let key = &landing.key;
        if let (Some(Content::Bytes(bytes)), CONTROL) = (&stored.content, landing.bucket)
            && let Some(app) = self
                .app_in(key)
                .filter(|_| key.starts_with(keys::CUSTODIES))
        {
            return self.judge_custody(landing, app, bytes);
        }
        if !key.starts_with(keys::HOSTS) {
            note!(
                self,
                self.actors[landing.actor].name,
                "stores {key}@{}",
                stored.number
            );
        }
        if let Some(host) = keys::named(keys::POWER, key) {
            self.judge_proof(self.host(host));
        } else if let Some(app) = self.app_in(key)
            && !key.starts_with("parked/")
        {
            if stored.content.is_some() {
                self.judge_arrival(landing, app);
            }
            self.judge_copies(app, self.actors[landing.actor].alive);
        }
    }

    pub fn judge_refused(&mut self, landing: &Landing) {
        if landing.key.starts_with(keys::CUSTODIES) && self.is_late(landing) {
            self.saw(Sometimes::LateCustodyWriteRefused);
        }
    }

    /// A patrol alone lists all of an app's lineages.
    pub fn count_listing(&mut self, prefix: &str) {
        let app = self.app_in(prefix).map(|app| &self.apps[app]);
        let patrolled = app.filter(|app| prefix == keys::lineages(app.id));
        let last = patrolled.and_then(|app| app.custody()?.tenure.as_ref());
        if last.is_some_and(|last| last.state == TenureState::Begun) {
            self.saw(Sometimes::PatrolBesideStart);
        }
    }

    fn is_late(&self, landing: &Landing) -> bool {
        self.now - landing.sent > 100
    }
}

//! The steps of a custody. Each is one conditional write, made of the revision that was read.

mod app;
mod chores;
mod cutover;
mod loss;
mod readiness;
mod tenure;

use std::cell::Cell;
use std::time::Duration;

use bronzeward_words::apps::{AppRefusal, CustodyKind, CustodyStep, MoveState};
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{ChoreId, HostId, InstructionId, MoveId};
use bronzeward_words::rules::{Rule, Rules};

use crate::keys::{self, Extent};
use crate::{Carried, Chore, Custody, Entry, LastMove, Moment, Move, Owed, Timing, Way};
pub use app::NewApp;
pub use readiness::MoveAsked;
pub use tenure::Begun;

const LOG_MOST: usize = 100;

/// What a step is decided with.
pub struct Deciding<'a, R> {
    pub rules: R,
    pub timing: &'a Timing,
    pub now: Moment,
    /// From which the identifiers of its chores are made.
    random: Cell<u128>,
}

impl<'a, R: Rules> Deciding<'a, R> {
    pub fn new(rules: R, timing: &'a Timing, now: Moment, random: u128) -> Self {
        Self {
            rules,
            timing,
            now,
            random: Cell::new(random),
        }
    }

    fn chore(&self, owed: Owed) -> Chore {
        let digest = Digest::of(&self.random.get().to_le_bytes());
        let (halves, _) = digest.0.as_chunks::<16>();
        self.random.set(u128::from_le_bytes(halves[0]));
        Chore {
            id: ChoreId::from_bits(u128::from_le_bytes(halves[1])),
            owed,
        }
    }

    fn parking(&self, extent: Extent, evidence_at: Moment) -> Chore {
        let wait = self.timing.horizon() + Duration::from_millis(999);
        self.chore(Owed::Parking {
            extent,
            evidence_at,
            wait_s: wait.as_secs(),
        })
    }
}

pub type Step = Result<Next, AppRefusal>;

/// The revision after the one that was read.
#[derive(Debug)]
#[must_use]
pub struct Next {
    custody: Custody,
    what: CustodyStep,
    from: CustodyKind,
    moved: Option<MoveId>,
    at: Moment,
}

impl Next {
    /// It carries this instruction out.
    pub fn carrying(mut self, id: InstructionId) -> Next {
        self.custody.instruction = Some(Carried { id, refused: None });
        self
    }

    /// When it was decided: the time that its request is signed with.
    pub fn at(&self) -> Moment {
        self.at
    }

    /// As it is written, with its line of the log.
    pub fn by(self, writer: &str) -> Custody {
        let mut custody = self.custody;
        let moving = custody.moving.as_ref().map(|moving| moving.id);
        custody.log.push(Entry {
            revision: custody.revision,
            at: self.at,
            by: writer.to_owned(),
            what: self.what,
            from: self.from,
            to: custody.kind,
            moving: self.moved.or(moving),
        });
        keep_newest(&mut custody.log, LOG_MOST);
        custody
    }

    fn turning(mut self, kind: CustodyKind) -> Next {
        self.custody.kind = kind;
        self
    }

    fn moving(&mut self) -> Result<&mut Move, AppRefusal> {
        self.custody.moving.as_mut().ok_or(AppRefusal::OtherMove)
    }
}

fn keep_newest<T>(list: &mut Vec<T>, most: usize) {
    list.drain(..list.len().saturating_sub(most));
}

fn must(condition: bool, or: AppRefusal) -> Result<(), AppRefusal> {
    condition.then_some(()).ok_or(or)
}

impl Custody {
    fn next<R: Rules>(&self, with: &Deciding<'_, R>, what: CustodyStep) -> Next {
        Next {
            custody: Custody {
                revision: self.revision + 1,
                ..self.clone()
            },
            what,
            from: self.kind,
            moved: self.moving.as_ref().map(|moving| moving.id),
            at: with.now,
        }
    }

    fn among<R: Rules>(
        &self,
        with: &Deciding<'_, R>,
        kinds: &[CustodyKind],
    ) -> Result<(), AppRefusal> {
        let among = kinds.contains(&self.kind);
        must(with.rules.holds(Rule::CustodyKind, among), AppRefusal::Kind)
    }

    fn held_by(&self, host: HostId) -> Result<(), AppRefusal> {
        must(self.custodian == Some(host), AppRefusal::NotCustodian)
    }

    fn move_of<R: Rules>(&self, with: &Deciding<'_, R>, id: MoveId) -> Result<&Move, AppRefusal> {
        let same = |moving: &&Move| with.rules.holds(Rule::CustodySameMove, moving.id == id);
        let moving = self.moving.as_ref().filter(same);
        moving.ok_or(AppRefusal::OtherMove)
    }

    /// Makes chores of the prefixes that are `dead`.
    fn park<R: Rules>(&mut self, with: &Deciding<'_, R>, dead: impl Fn(&Extent) -> bool) {
        let (dead, kept): (Vec<_>, _) = self.prefixes.drain(..).partition(dead);
        self.prefixes = kept;
        for extent in dead {
            let moving = self.moving.iter();
            let mut lanes =
                moving.flat_map(|moving| [Way::There, Way::Back].map(|way| moving.lane(way)));
            let lane = lanes.find_map(|lane| lane.filter(|lane| lane.extent == extent));
            let until = lane.and_then(|lane| with.rules.when(Rule::LaneEvidence, lane.until));
            let chore = with.parking(extent, until.unwrap_or(with.now));
            self.chores.push(chore);
        }
    }

    /// Makes chores of all stays but the custodian's.
    fn leave_other_hosts<R: Rules>(&mut self, with: &Deciding<'_, R>) {
        let custodian = self.custodian;
        let ended = self
            .stays
            .extract_if(.., |stay| Some(stay.host) != custodian);
        self.chores.extend(ended.map(|stay| {
            with.chore(Owed::Leaving {
                host: stay.host,
                stay: stay.id,
            })
        }));
    }

    /// Whether the prefix is the stored copy, or is being written.
    fn lives_in(&self) -> impl Fn(&Extent) -> bool + use<> {
        let data = self.data.as_ref().map(|data| data.extent(self.app));
        let written = self
            .tenure
            .as_ref()
            .filter(|last| Some(last.host) == self.custodian);
        let written = written.map(|last| keys::lineage(self.app, last.lineage));
        move |extent| Some(extent) == data.as_ref() || Some(&extent.prefix) == written.as_ref()
    }

    /// Whatever the move used, and the app does not need where it is now, becomes a chore.
    fn end_move<R: Rules>(&mut self, with: &Deciding<'_, R>, outcome: MoveState) {
        let lives = self.lives_in();
        self.park(with, |extent| !lives(extent));
        self.leave_other_hosts(with);
        let Some(moving) = self.moving.take() else {
            return;
        };
        let stopped = moving
            .stopped_from
            .filter(|_| outcome != MoveState::Stranded);
        self.last_move = Some(LastMove {
            id: moving.id,
            outcome,
            from: moving.from,
            to: moving.to,
            at: with.now,
            offline_ms: stopped.map(|from| with.now.since(from).as_millis() as u64),
            say: moving.say,
        });
    }
}

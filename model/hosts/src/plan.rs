//! What a seed is about, and all that it draws before its run: the weather, acts and strikes.

use bronzeward_custody::window::MIB;
use bronzeward_words::apps::{CustodyStep, Restart};
use fastrand::Rng;

use crate::machine::Conduct;
use crate::sched::{Ms, SECOND};
use crate::writes::Damage;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hazard {
    /// Many, in both directions, with faults at their steps.
    Moves,
    /// Restarts, freezes and losses of hosts, and restores of the database.
    Hosts,
}

impl Hazard {
    pub const ALL: [Hazard; 2] = [Hazard::Moves, Hazard::Hosts];

    pub fn name(self) -> &'static str {
        match self {
            Hazard::Moves => "moves",
            Hazard::Hosts => "hosts",
        }
    }
}

/// What holds for a whole run. Rates are in a thousand.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Weather {
    /// Of reads that suffer a fate; three times as many changes do.
    pub requests: u32,
    /// Of calls on one machine that are slow, and of those that fail.
    pub disks: u32,
    /// Of launches that misbehave.
    pub programs: u32,
    /// Of calls on one machine during which other tasks go on.
    pub yields: u32,
    /// The most by which a clock is off.
    pub skew: Ms,
    /// Entries in a page of a listing.
    pub page: usize,
    pub stewards: usize,
    pub power_automatic: bool,
}

impl Weather {
    pub const CALM: Weather = Weather {
        requests: 0,
        disks: 0,
        programs: 0,
        yields: 100,
        skew: 0,
        page: 1000,
        stewards: 1,
        power_automatic: false,
    };
}

/// How an app writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Habit {
    /// Between two writes, beside one at its start and one at its end. `None`: it never writes.
    pub pace: Option<Ms>,
    /// Of a thousand writes, so many go to the folder.
    pub files: u32,
    pub database_bytes: u64,
    pub restart: Restart,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    Create(Habit),
    Move,
    Abort,
    /// Of what was ready some time ago.
    ApproveLate,
    Settings,
    Clear,
    Rescue,
    Delete,
    /// Of any host, lost or not.
    ReportLost,
}

/// Each length is how long it lasts, or how long the next agent takes to come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Strike {
    KillAgent(Ms),
    EndAgent,
    /// So many of the newest writes had not reached the disk.
    Restart(Ms, usize),
    Freeze(Ms),
    CutOff(Ms),
    /// Off for good; whether it is switched on again once its proof is written.
    Burn(bool),
    Ail(Conduct, Ms),
    LoseKey(Ms),
    /// The apps' folders hold a socket.
    Unarchivable(Ms),
    Damage(Damage),
    Stray(Ms),
    KillProgram,
    HangProgram,
    /// The host's own bucket, and the control bucket.
    BucketAway(Ms),
    ControlAway(Ms),
    KillSteward(Ms),
    FreezeSteward(Ms),
    Backup,
    /// Whether a steward is forgotten and runs on.
    Restore(bool),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Whom {
    Custodian,
    /// Of a move, the host that is not the custodian.
    Other,
    Any,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    Act(Act),
    Strike(Strike, Whom),
}

/// An event that waits for a step of any custody, and then for a delay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cued {
    pub cue: Option<(CustodyStep, Ms)>,
    pub event: Event,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    pub hazard: Hazard,
    pub weather: Weather,
    /// Then the world is healed.
    pub length: Ms,
    pub events: Vec<(Ms, Cued)>,
}

fn one_of<T: Copy>(rng: &mut Rng, among: &[T]) -> T {
    among[rng.usize(..among.len())]
}

impl Plan {
    pub fn of(seed: u64, hazard: Option<Hazard>) -> Plan {
        let rng = &mut Rng::with_seed(!seed);
        let hazard = hazard.unwrap_or(Hazard::ALL[seed as usize % Hazard::ALL.len()]);
        let weather = Weather {
            requests: one_of(rng, &[0, 3, 10, 25, 50, 100]),
            disks: one_of(rng, &[0, 0, 3, 15, 60]),
            programs: one_of(rng, &[0, 0, 100, 400]),
            yields: one_of(rng, &[100, 100, 600]),
            skew: one_of(rng, &[0, 500]),
            page: one_of(rng, &[2, 5, 1000, 1000]),
            stewards: one_of(rng, &[1, 1, 2]),
            power_automatic: rng.u32(..4) == 0,
        };
        let length = rng.i64(60..=240) * SECOND;
        let mut events = Vec::new();
        let mut add = |at, cue, event| events.push((at, Cued { cue, event }));
        for first in [true, false].into_iter().take(one_of(rng, &[1, 1, 1, 2])) {
            let at = if first { 0 } else { rng.i64(0..length / 2) };
            add(at, None, Event::Act(Act::Create(habit(rng))));
        }
        let (moves, strikes) = match hazard {
            Hazard::Moves => (length / (15 * SECOND), rng.u32(0..=5)),
            Hazard::Hosts => (rng.i64(0..=6), rng.u32(2..=8)),
        };
        for _ in 0..moves {
            add(rng.i64(10 * SECOND..length), None, Event::Act(Act::Move));
        }
        for _ in 0..rng.u32(0..=3) {
            add(rng.i64(SECOND..length), cue(rng), Event::Act(act(rng)));
        }
        for _ in 0..strikes {
            let (mut at, mut cued) = (rng.i64(0..length * 3 / 4), cue(rng));
            let whom = one_of(
                rng,
                &[Whom::Custodian, Whom::Custodian, Whom::Other, Whom::Any],
            );
            // Misfortunes come in twos and threes, each into the repair of the last.
            for _ in 0..one_of(rng, &[1, 1, 1, 2, 3]) {
                add(at, cued, Event::Strike(strike(rng, hazard), whom));
                at += rng.i64(0..=8 * SECOND);
                cued = cued.and_then(|_| cue(rng));
            }
        }
        // What goes wrong after a way back has begun is seen only where targets fail.
        if rng.u32(..3) == 0 {
            for _ in 0..moves {
                let ails = Strike::Ail(Conduct::draw(rng), rng.i64(15..=60) * SECOND);
                let cue = Some((CustodyStep::Stopped, 0));
                add(rng.i64(0..length), cue, Event::Strike(ails, Whom::Other));
            }
        }
        // A storm: for a while, nearly each step is struck.
        if rng.u32(..3) == 0 {
            let from = rng.i64(0..length / 2);
            for _ in 0..rng.u32(8..=30) {
                let hazard = one_of(rng, &[hazard, Hazard::Hosts]);
                let event = match rng.u32(..8) {
                    0 => Event::Act(act(rng)),
                    1 | 2 => Event::Strike(brief(strike(rng, hazard)), Whom::Other),
                    _ => Event::Strike(brief(strike(rng, hazard)), Whom::Custodian),
                };
                add(rng.i64(from..length), Some(step(rng)), event);
            }
        }
        if hazard == Hazard::Hosts && rng.u32(..4) == 0 {
            let at = rng.i64(0..length * 3 / 4);
            add(at, None, Event::Strike(Strike::Backup, Whom::Any));
            let restore = Event::Strike(Strike::Restore(rng.bool()), Whom::Any);
            add(rng.i64(at + 1..length), None, restore);
        }
        events.sort_by_key(|(at, _)| *at);
        Plan {
            hazard,
            weather,
            length,
            events,
        }
    }
}

fn habit(rng: &mut Rng) -> Habit {
    let paces = [700, 2 * SECOND, 5 * SECOND, 5 * SECOND, 20 * SECOND];
    Habit {
        pace: (rng.u32(..20) > 0).then(|| one_of(rng, &paces)),
        files: one_of(rng, &[0, 200, 200, 500, 1000]),
        database_bytes: one_of(rng, &[1, 1, 1, 1, 1, 1, 60, 900]) * MIB,
        restart: one_of(rng, &Restart::ALL),
    }
}

fn cue(rng: &mut Rng) -> Option<(CustodyStep, Ms)> {
    (rng.u32(..3) > 0).then(|| step(rng))
}

fn step(rng: &mut Rng) -> (CustodyStep, Ms) {
    use CustodyStep::*;
    let steps = [
        MoveBegun,
        Stopped,
        Stopped,
        HandedOver,
        HandedOver,
        TenureBegun,
        TenureBegun,
        TenureOpened,
        TenureOpened,
        Retreating,
        Retreating,
        HandedBack,
        Reopening,
        Confirmed,
        Approved,
        HostLost,
        Deleting,
    ];
    let most = one_of(rng, &[5, 100, 1500, 8 * SECOND]);
    (one_of(rng, &steps), rng.i64(0..=most))
}

fn act(rng: &mut Rng) -> Act {
    use Act::*;
    let acts = [
        Abort,
        Abort,
        ApproveLate,
        Settings,
        Settings,
        Clear,
        Rescue,
        Delete,
        ReportLost,
    ];
    one_of(rng, &acts)
}

/// So that there is time for the next.
fn brief(strike: Strike) -> Strike {
    match strike {
        Strike::KillAgent(length) => Strike::KillAgent(length % (2 * SECOND)),
        Strike::Restart(length, lost) => Strike::Restart(length % (4 * SECOND), lost),
        Strike::Burn(true) => Strike::KillAgent(SECOND),
        other => other,
    }
}

fn strike(rng: &mut Rng, hazard: Hazard) -> Strike {
    let most = one_of(rng, &[2, 2, 15, 90]) * SECOND;
    let length = rng.i64(100..=most);
    let rolls = match hazard {
        Hazard::Moves => 0..26,
        Hazard::Hosts => 10..36,
    };
    match rng.u32(rolls) {
        0..7 | 10 => Strike::Ail(Conduct::draw(rng), rng.i64(5..=80) * SECOND),
        7 => Strike::LoseKey(length),
        8 => Strike::Stray(length),
        9 => Strike::HangProgram,
        11 if rng.bool() => Strike::Unarchivable(rng.i64(5..=90) * SECOND),
        11 => Strike::Damage(one_of(rng, &[Damage::Bit, Damage::Page])),
        12 => Strike::KillProgram,
        13 => Strike::BucketAway(length),
        14 => Strike::ControlAway(length),
        15 => Strike::KillSteward(length),
        16 => Strike::FreezeSteward(length),
        17 => Strike::EndAgent,
        18 | 26 => Strike::CutOff(length),
        19 | 27 | 28 => Strike::Freeze(length),
        20..24 | 29 => Strike::KillAgent(length),
        24 | 30..33 => Strike::Restart(length, one_of(rng, &[0, 1, 3, 50])),
        _ => Strike::Burn(rng.bool()),
    }
}

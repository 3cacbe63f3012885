//! What becomes of a request on its way to a bucket and back.

use crate::sched::{Ms, SECOND};
use crate::trace::note;
use crate::world::{TIMING, World, ms};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    Read,
    List,
    Write,
    Put,
    Push,
    Copy,
    Delete,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It reaches the store after this time, and its address may have expired by then.
    Slow(Ms),
    /// It is carried out at once, and its answer takes this long.
    SlowAnswer(Ms),
    /// It is not carried out, and its sender gives up after this time.
    Lost(Ms),
    /// It is accepted at once and carried out after this time; its sender is told of a fault.
    Late(Ms),
}

impl Fate {
    pub const FAILED: Fate = Fate::Lost(5);
    pub const UNANSWERED: Fate = Fate::Late(1);
}

/// A fate that a witness has decided on.
#[derive(Clone, Debug)]
pub struct Trap {
    /// Of a host, or `steward`.
    pub sender: &'static str,
    pub verb: Verb,
    /// The key has it, or the step that a custody's write takes is called so.
    pub part: String,
    pub fate: Fate,
    pub times: u32,
}

/// In milliseconds from its sending.
#[derive(Clone, Copy)]
pub struct Course {
    /// When the store accepts it, and when it carries it out.
    pub lands: Option<(Ms, Ms)>,
    pub returns: Ms,
    pub answered: bool,
}

impl World {
    pub fn course(&mut self, actor: usize, bucket: usize, verb: Verb, key: &str) -> Course {
        let (there, back) = (self.within(1..=12), self.within(1..=12));
        let answered = |lands, returns| Course {
            lands: Some((lands, lands)),
            returns,
            answered: true,
        };
        let Some(fate) = self.fate(actor, bucket, verb, key) else {
            return answered(there, there + back);
        };
        note!(self, self.actors[actor].name, "!! {verb:?} {key}: {fate:?}");
        match fate {
            Fate::Slow(delay) => answered(delay, delay + back),
            Fate::SlowAnswer(delay) => answered(there, there + delay),
            Fate::Lost(returns) => Course {
                lands: None,
                returns,
                answered: false,
            },
            Fate::Late(delay) => Course {
                lands: Some((there, there + delay)),
                returns: there + back + 1,
                answered: false,
            },
        }
    }

    fn fate(&mut self, actor: usize, bucket: usize, verb: Verb, key: &str) -> Option<Fate> {
        let sender = self.actors[actor].name;
        let set = |trap: &&mut Trap| {
            trap.times > 0 && (trap.sender, trap.verb) == (sender, verb) && key.contains(&trap.part)
        };
        if let Some(trap) = self.traps.iter_mut().find(set) {
            trap.times -= 1;
            return Some(trap.fate);
        }
        let cut_until = self.host_of(actor).map(|host| self.hosts[host].cut_until);
        if self.away_until[bucket].max(cut_until.unwrap_or(0)) > self.now {
            return Some(Fate::Lost(self.within(5..=2 * SECOND)));
        }
        let changes = !matches!(verb, Verb::Read | Verb::List);
        let rate = self.weather.requests * if changes { 3 } else { 1 };
        if !self.chance(rate) {
            return None;
        }
        let (most, horizon) = (ms(TIMING.request_most), ms(TIMING.horizon()));
        Some(match self.rng.u32(..100) {
            0..20 => Fate::FAILED,
            20..22 => Fate::Lost(most),
            22..35 => Fate::Slow(self.within(100..=4 * SECOND)),
            35..38 => Fate::Slow(self.within(100..=most - SECOND)),
            38..48 => Fate::SlowAnswer(self.within(100..=4 * SECOND)),
            48..50 => Fate::SlowAnswer(self.within(100..=most - SECOND)),
            50..65 => Fate::UNANSWERED,
            65..80 => Fate::Late(self.within(20..=3 * SECOND)),
            80..97 => Fate::Late(self.within(SECOND..=most - SECOND)),
            _ => Fate::Late(self.within(horizon..=3 * horizon)),
        })
    }
}

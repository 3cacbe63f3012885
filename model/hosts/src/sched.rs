//! The clock of a world, and what is due when: nothing else makes a task move.

use std::cmp::Ordering;
use std::collections::BinaryHeap;
use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};

use crate::world::World;

/// Milliseconds: since the world began, or of a length.
pub type Ms = i64;

pub const SECOND: Ms = 1000;

pub type Work = Pin<Box<dyn Future<Output = ()> + Send>>;
pub type Action = Box<dyn FnOnce(&mut World) + Send>;

pub enum Due {
    Poll(usize, Waker),
    /// It belongs to no task, and so outlasts who caused it.
    Do(Action),
}

struct Timed {
    when: (Ms, u64),
    due: Due,
}

impl Ord for Timed {
    fn cmp(&self, other: &Self) -> Ordering {
        other.when.cmp(&self.when)
    }
}

impl PartialOrd for Timed {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Timed {
    fn eq(&self, other: &Self) -> bool {
        self.when == other.when
    }
}

impl Eq for Timed {}

#[derive(Default)]
pub struct Sched {
    timers: BinaryHeap<Timed>,
    count: u64,
    /// The task that is being polled.
    pub task: usize,
}

impl Sched {
    pub fn at(&mut self, time: Ms, due: Due) {
        self.count += 1;
        let when = (time, self.count);
        self.timers.push(Timed { when, due });
    }

    pub fn next_by(&mut self, time: Ms) -> Option<(Ms, Due)> {
        self.timers.peek().filter(|next| next.when.0 <= time)?;
        self.timers.pop().map(|next| (next.when.0, next.due))
    }
}

/// A world as its tasks share it.
#[derive(Clone)]
pub struct Sim(Arc<Mutex<World>>);

impl Sim {
    pub fn new(world: World) -> Sim {
        Sim(Arc::new(Mutex::new(world)))
    }

    pub fn world(&self) -> MutexGuard<'_, World> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn sleep(&self, length: Ms) -> Sleep<'_> {
        Sleep {
            sim: self,
            length,
            until: None,
        }
    }
}

pub struct Sleep<'a> {
    sim: &'a Sim,
    length: Ms,
    until: Option<Ms>,
}

impl Future for Sleep<'_> {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let mut world = self.sim.world();
        match self.until {
            Some(until) if world.now >= until => return Poll::Ready(()),
            Some(_) => {}
            None => {
                let until = world.now.saturating_add(self.length.max(1));
                let due = Due::Poll(world.sched.task, context.waker().clone());
                world.sched.at(until, due);
                self.until = Some(until);
            }
        }
        Poll::Pending
    }
}

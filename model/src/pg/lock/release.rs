//! Locks that are given up, and the waiters that then go on.

use super::{Asked, Locks, On, Released, Step};
use crate::pg::TxId;
use crate::sched::LeafId;

impl Locks {
    /// Ends a transaction's waits and holds. Of those that may go on at once, `choose` says who
    /// does first.
    pub fn release(
        &mut self,
        tx: TxId,
        committed: bool,
        choose: impl FnMut(usize) -> usize,
    ) -> Released {
        let mut freed = Vec::new();
        self.open.remove(&tx);
        let waited = self.waiting.remove(&tx);
        if let Some(On::Queue(queue)) = waited.map(|waiting| waiting.on) {
            self.leave(tx, queue, &mut freed);
        }
        self.rows.end(tx, committed);
        for queue in self.taken.remove(&tx).unwrap_or_default() {
            self.leave(tx, queue, &mut freed);
        }
        let waiting = self.waiting.iter();
        let awaited = waiting.filter(|(_, waiting)| waiting.on == On::End(tx));
        freed.extend(awaited.map(|(waiter, _)| *waiter));
        self.go_on(freed, choose)
    }

    /// Goes on with a request for a row that was woken before it had looked at the row.
    pub fn resume(
        &mut self,
        tx: TxId,
        leaf: impl FnOnce() -> LeafId,
        choose: impl FnMut(usize) -> usize,
    ) -> (Asked, Released) {
        let mut freed = Vec::new();
        let Some(mut waiting) = self.waiting.remove(&tx) else {
            return (Asked::Granted, Released::default());
        };
        let mut asked = Asked::Granted;
        if let Some(request) = &mut waiting.row {
            loop {
                match self.advance(tx, waiting.mode, request, &mut freed) {
                    Step::Granted => break,
                    Step::Follows => {}
                    Step::Waits(on) => {
                        waiting.on = on;
                        waiting.leaf = leaf();
                        self.waiting.insert(tx, waiting);
                        asked = Asked::Waits;
                        break;
                    }
                }
            }
        }
        (asked, self.go_on(freed, choose))
    }

    /// Takes those that have been set free as far as they come.
    pub(super) fn go_on(
        &mut self,
        mut freed: Vec<TxId>,
        mut choose: impl FnMut(usize) -> usize,
    ) -> Released {
        let mut released = Released::default();
        while !freed.is_empty() {
            let tx = freed.swap_remove(choose(freed.len()));
            let Some(mut waiting) = self.waiting.remove(&tx) else {
                continue;
            };
            let Some(request) = &mut waiting.row else {
                released.woken.push(waiting.leaf);
                continue;
            };
            // It may look at its row only when it runs: others may come before it.
            if choose(2) == 0 {
                released.woken.push(waiting.leaf);
                waiting.on = On::Nothing;
                self.waiting.insert(tx, waiting);
                continue;
            }
            match self.advance(tx, waiting.mode, request, &mut freed) {
                Step::Granted => released.woken.push(waiting.leaf),
                Step::Waits(on) => {
                    waiting.on = on;
                    self.waiting.insert(tx, waiting);
                    released.moved.push(tx);
                }
                Step::Follows => {
                    waiting.on = On::Nothing;
                    self.waiting.insert(tx, waiting);
                    freed.push(tx);
                }
            }
        }
        released
    }
}

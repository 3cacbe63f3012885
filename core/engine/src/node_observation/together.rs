//! The readings of a publication: all begin in one transaction and end in one, with one Talos access.

use bronzeward_core::fence::Fence;
use bronzeward_core::node_observation::{Observation, Started, Values};
use bronzeward_words::Purpose;
use bronzeward_words::id::{ClusterId, MachineId, OperationId};
use futures::lock::Mutex;
use futures::stream::{self, StreamExt};

use super::{Accessed, Admitting, Begun, Observer, Refusal, Wanted};
use crate::ports::node::{Asked, NodeReader};
use crate::tx::Failure;
use crate::world::World;

/// How many nodes are read at once. Each takes a descriptor, and a silent one keeps its place
/// until its time is up.
const AT_ONCE: usize = 64;

impl<W: World> Observer<W> {
    /// Reads machines of one cluster for a publish job, and answers in their order.
    pub(crate) async fn for_publication(
        &self,
        cluster: ClusterId,
        machines: &[MachineId],
        operation: OperationId,
        fence: &Fence,
    ) -> Result<Vec<Observation>, Failure<Refusal>> {
        let purpose = Purpose::Publication;
        let admitting = Admitting {
            purpose,
            machines: machines.iter().copied().collect(),
            operation: Some(operation),
            fence: Some(fence),
        };
        let mut wanted = Vec::with_capacity(machines.len());
        for machine in machines {
            wanted.push(Wanted {
                operation: Some(operation),
                fence: Some(fence.clone()),
                ..Wanted::of_machine(self.db.mint(), *machine, purpose, Asked::CONFIGURATION)
            });
        }
        let begun = self.all_begun(&admitting, &wanted).await?;
        let values = match self.access(cluster).await {
            Ok(accessed) => self.read_all(&begun, &accessed).await,
            Err(values) => vec![*values; begun.len()],
        };
        let started = begun.into_iter().map(|(started, _)| started);
        let read: Vec<_> = started.zip(values).collect();
        self.all_completed(&admitting, &read).await
    }

    async fn read_all(&self, begun: &[(Started, Begun)], accessed: &Accessed) -> Vec<Values> {
        let database = &Mutex::new(());
        let mut work = Vec::with_capacity(begun.len());
        for (started, begun) in begun {
            work.push(async move {
                let (access, limits) = (&accessed.access, self.limits);
                let reading = self
                    .reader
                    .observe(access, started.endpoint, begun.asked, limits);
                // Only those that are under way have room for a connection.
                let mut seen = Box::pin(reading).await;
                // So many at once would take every session of the pool.
                let _turn = database.lock().await;
                Box::pin(self.make_use_of(started, &mut seen)).await;
                accessed.beside(seen)
            });
        }
        overtaking(work).await
    }
}

/// The results of `work` in its order. Whatever ends makes room for the next, though something
/// before it has not ended.
async fn overtaking<F: Future>(work: Vec<F>) -> Vec<F::Output> {
    let mut placed = Vec::with_capacity(work.len());
    for (place, one) in work.into_iter().enumerate() {
        placed.push(async move { (place, one.await) });
    }
    let mut ended: Vec<_> = stream::iter(placed)
        .buffer_unordered(AT_ONCE)
        .collect()
        .await;
    ended.sort_unstable_by_key(|(place, _)| *place);
    ended.into_iter().map(|(_, result)| result).collect()
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::pin::pin;

    use futures::FutureExt;
    use futures::channel::oneshot;

    use super::*;

    /// How many of 200 nodes are dialled while the first `silent` do not answer.
    fn dialled_beside(silent: usize) -> usize {
        let dialled = &Cell::new(0);
        let (time_is_up, waited) = oneshot::channel::<()>();
        let waited = &waited.shared();
        let work = (0..200).map(|node| async move {
            dialled.set(dialled.get() + 1);
            if node < silent {
                waited.clone().await.unwrap();
            }
            node
        });
        let mut all = pin!(overtaking(work.collect()));
        let mut go_on = || (0..1000).find_map(|_| all.as_mut().now_or_never());
        assert_eq!(go_on(), None);
        let meanwhile = dialled.get();
        time_is_up.send(()).unwrap();
        assert_eq!(go_on(), Some((0..200).collect()));
        meanwhile
    }

    #[test]
    fn silent_nodes_hold_up_no_other_until_they_have_every_place() {
        assert_eq!(dialled_beside(AT_ONCE - 1), 200);
        assert_eq!(dialled_beside(AT_ONCE), AT_ONCE);
    }
}

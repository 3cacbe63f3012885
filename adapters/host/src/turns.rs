//! Work on one stay happens one piece at a time, and is finished whether or not anybody waits for it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};

use bronzeward_apps::ports::Fault;
use tokio::sync::OwnedMutexGuard;

use crate::held;

type Queue = tokio::sync::Mutex<()>;

#[derive(Default)]
pub struct Turns(Mutex<BTreeMap<String, Weak<Queue>>>);

impl Turns {
    pub async fn run<T: Send + 'static>(
        &self,
        on: String,
        work: impl Future<Output = Result<T, Fault>> + Send + 'static,
    ) -> Result<T, Fault> {
        let turn = self.take(on).await;
        let task = tokio::spawn(async move {
            let _turn = turn;
            work.await
        });
        task.await.map_err(|_| broke_off())?
    }

    async fn take(&self, on: String) -> OwnedMutexGuard<()> {
        let queue = {
            let mut queues = held(&self.0);
            queues.retain(|_, queue| queue.strong_count() > 0);
            let queue = queues.get(&on).and_then(Weak::upgrade).unwrap_or_default();
            queues.insert(on, Arc::downgrade(&queue));
            queue
        };
        queue.lock_owned().await
    }
}

/// On a thread that may wait for the disk.
pub async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Fault> + Send + 'static,
) -> Result<T, Fault> {
    let task = tokio::task::spawn_blocking(work);
    task.await.map_err(|_| broke_off())?
}

fn broke_off() -> Fault {
    Fault::Away("work on this host broke off".into())
}

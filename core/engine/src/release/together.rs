//! The same step for many machines or versions, some of them at once.
//!
//! A publication waits for peers most of its time: for nodes, the provider and the renderer's
//! workers.

use std::future::Future;

use futures::stream::{self, StreamExt, TryStreamExt};

/// Runs all of `work` and gives its results in the order given. The first failure in that
/// order ends it, and what is under way then is left as by a process that ends.
pub(crate) async fn in_order<F, T, E>(at_once: usize, work: Vec<F>) -> Result<Vec<T>, E>
where
    F: Future<Output = Result<T, E>> + Send,
    T: Send,
    E: Send,
{
    stream::iter(work).buffered(at_once).try_collect().await
}

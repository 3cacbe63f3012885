//! Several loops in one task.

use std::future::{Future, poll_fn};
use std::pin::Pin;
use std::task::Poll;

use bronzeward_apps::ports::Fault;
use futures::future::join_all;

pub(crate) type Racer<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// The first to end, and of two at once the earlier in the list. The others are dropped.
pub(crate) async fn first_of<T, const N: usize>(mut racers: [Racer<'_, T>; N]) -> T {
    poll_fn(|context| {
        let mut polled = racers.iter_mut().map(|racer| racer.as_mut().poll(context));
        polled.find(Poll::is_ready).unwrap_or(Poll::Pending)
    })
    .await
}

/// Eight at a time, and no further ones after a fault.
pub(crate) async fn side_by_side<T, F>(requests: Vec<F>) -> Result<Vec<T>, Fault>
where
    F: Future<Output = Result<T, Fault>>,
{
    let mut answers = Vec::new();
    let mut requests = requests.into_iter();
    while requests.len() > 0 {
        for answer in join_all(requests.by_ref().take(8)).await {
            answers.push(answer?);
        }
    }
    Ok(answers)
}

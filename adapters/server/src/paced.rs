//! A look at a peer that is made once in an interval, however many ask, and never unasked.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bronzeward_wake::{Bounds, Cache};

/// While a look is under way others get the answer before, if it is younger than so many intervals.
const USABLE: i64 = 5;

type Look<V> = dyn Fn() -> Pin<Box<dyn Future<Output = V> + Send>> + Send + Sync;

pub(crate) struct Paced<V> {
    kept: Cache<V, Infallible>,
    look: Box<Look<V>>,
    began: Instant,
}

fn micros(length: Duration) -> i64 {
    i64::try_from(length.as_micros()).unwrap_or(i64::MAX)
}

impl<V> Paced<V> {
    pub(crate) fn new<F>(interval: Duration, look: impl Fn() -> F + Send + Sync + 'static) -> Self
    where
        F: Future<Output = V> + Send + 'static,
    {
        let fresh = micros(interval);
        let usable = fresh.saturating_mul(USABLE);
        Self {
            kept: Cache::new(Bounds {
                fresh,
                usable,
                burst: 0,
                refill: usable,
            }),
            look: Box::new(move || Box::pin(look())),
            began: Instant::now(),
        }
    }

    pub(crate) async fn value(&self) -> Arc<V> {
        let now = micros(self.began.elapsed());
        let look = || async { Ok((self.look)().await) };
        let Ok(found) = self.kept.value(now, look).await;
        found
    }
}

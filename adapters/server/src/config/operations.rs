//! The parts `operations` and `log`: how a server is watched.

use std::net::SocketAddr;
use std::time::Duration;

use serde::Deserialize;

use super::{Faults, Lasting};

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Operations {
    /// Where metrics and probes are served, without a credential.
    pub listen: Option<SocketAddr>,
    /// How long counts of records and answers of peers are kept.
    pub interval: Lasting,
    /// How long a server that was asked to stop still takes requests, while it is not ready.
    pub drain: Lasting,
}

impl Default for Operations {
    fn default() -> Self {
        Self {
            listen: None,
            interval: Lasting(Duration::from_secs(15)),
            drain: Lasting(Duration::ZERO),
        }
    }
}

impl Operations {
    pub(super) fn check(&self, faults: &mut Faults) {
        if self.interval.0.is_zero() || self.interval.0 > Duration::from_secs(3_600) {
            faults.add("operations.interval", "is from 1ms to 1h");
        }
        if self.drain.0 > Duration::from_secs(300) {
            faults.add("operations.drain", "is at most 5m");
        }
    }
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Log {
    /// Without it text for a terminal, and JSON for everything else.
    pub format: Option<LogFormat>,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    Json,
    Text,
}

//! The way to a node: to its own port, or through the first forwarder of its cluster that answers.
//!
//! The next forwarder is tried only here, while no call was written: none is ever made twice.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bronzeward_core::machine::{Endpoint, Forwarder};
use bronzeward_engine::ports::node::{NodeCode, TalosAccess};
use tokio::time::timeout;

use crate::connection::Connection;
use crate::dial::dial;

/// How long one forwarder may take to accept a connection.
const EACH: Duration = Duration::from_secs(4);

/// The least that a forwarded read is waited for: Talos tries its target for 20 seconds before it
/// says that there is none.
pub const FORWARDED_CALL: Duration = Duration::from_secs(25);

/// Of each list of forwarders, the position of the one that answered last. Both clients share it,
/// so that a request begins where the reading before it got through.
fn last_good() -> MutexGuard<'static, BTreeMap<Vec<Forwarder>, usize>> {
    static LAST_GOOD: Mutex<BTreeMap<Vec<Forwarder>, usize>> = Mutex::new(BTreeMap::new());
    LAST_GOOD.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A connection whose calls reach the node at `endpoint`. `limit` is for each peer that is dialled.
pub async fn connect(
    access: &TalosAccess,
    endpoint: Endpoint,
    allowed: &'static [&'static str],
    limit: Duration,
) -> Result<Connection, NodeCode> {
    if endpoint.direct {
        return within(limit, async {
            let stream = dial(access, &endpoint.address.to_string(), endpoint.port, limit).await?;
            Connection::open(stream, endpoint.socket().to_string(), None, allowed).await
        })
        .await;
    }
    let (forwarders, limit) = (access.forwarders(), limit.min(EACH));
    let first = last_good().get(forwarders).copied().unwrap_or(0);
    for position in (first..forwarders.len()).chain(0..first) {
        let forwarder = &forwarders[position];
        let connected = within(limit, async {
            let stream = dial(access, forwarder.name(), forwarder.port(), limit).await?;
            let itself = stream.get_ref().0.peer_addr().ok() == Some(endpoint.socket());
            let node = (!itself).then_some(endpoint.address);
            Connection::open(stream, forwarder.to_string(), node, allowed).await
        });
        match connected.await {
            Ok(connection) => {
                last_good().insert(forwarders.to_vec(), position);
                return Ok(connection);
            }
            // By its position: its name may be a text of the talosconfig.
            Err(code) => tracing::warn!(
                event = "talos-endpoint-unreachable",
                node = %endpoint.address,
                position,
                code = code.as_str(),
                "one of a cluster's Talos endpoints took no connection"
            ),
        }
    }
    Err(NodeCode::ENDPOINT_UNREACHABLE)
}

async fn within(
    limit: Duration,
    connecting: impl Future<Output = Result<Connection, NodeCode>>,
) -> Result<Connection, NodeCode> {
    // A handshake's state is large, and every workflow that reads a node would have room for it.
    let connected = timeout(limit, Box::pin(connecting)).await;
    connected.unwrap_or(Err(NodeCode::NO_ANSWER))
}

//! The second listener: `/livez`, `/readyz` and `/metrics`, without a credential.

use std::net::{Ipv4Addr, SocketAddr, SocketAddrV4};
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use bronzeward_api::bodies::server::Peers;
use bronzeward_http::app::{Asked, Unready};
use prometheus_client::encoding::prometheus_text;
use tokio::net::TcpListener;

use crate::metrics::Metrics;
use crate::run::{ServeError, part};

pub(crate) const USUAL: SocketAddr = SocketAddr::V4(SocketAddrV4::new(Ipv4Addr::LOCALHOST, 9464));

/// A silent peer must not make a probe fail, which Kubernetes gives a second.
const PEERS_DEADLINE: Duration = Duration::from_millis(500);

pub(crate) struct Monitoring {
    pub unready: Unready,
    pub peers: Asked<Peers>,
    pub metrics: Metrics,
}

impl Monitoring {
    /// Serves until the process ends, so that a stop can be watched too.
    pub(crate) async fn serve(self, named: Option<SocketAddr>) -> Result<(), ServeError> {
        let Some(listener) = bind(named, USUAL).await? else {
            return Ok(());
        };
        let address = listener.local_addr().map_err(|_| ServeError::Listener)?;
        tracing::info!(event = "monitoring", %address, "metrics and probes are served");
        let router = Router::new()
            .route("/livez", get(async || StatusCode::NO_CONTENT))
            .route("/readyz", get(ready))
            .route("/metrics", get(metrics))
            .with_state(Arc::new(self));
        tokio::spawn(axum::serve(listener, router).into_future());
        Ok(())
    }
}

/// An address that nobody asked for stops no start: another server of this host may have it.
async fn bind(
    named: Option<SocketAddr>,
    usual: SocketAddr,
) -> Result<Option<TcpListener>, ServeError> {
    match (TcpListener::bind(named.unwrap_or(usual)).await, named) {
        (Ok(listener), _) => Ok(Some(listener)),
        (Err(_), Some(_)) => Err(part("operations.listen", "cannot be bound")),
        (Err(_), None) => {
            tracing::warn!(
                event = "not-monitored",
                address = %usual,
                "the usual address of metrics cannot be bound: set operations.listen"
            );
            Ok(None)
        }
    }
}

async fn ready(State(monitoring): State<Arc<Monitoring>>) -> (StatusCode, String) {
    // In a task of its own the look goes on, and the next probe has its answer.
    let peers = tokio::time::timeout(PEERS_DEADLINE, tokio::spawn((monitoring.peers)()));
    let (unready, peers) = tokio::join!((monitoring.unready)(), peers);
    let (provider, identity_provider) = match &peers {
        Ok(Ok(peers)) => (peers.provider.as_str(), peers.identity_provider.as_str()),
        Ok(Err(_)) | Err(_) => ("unknown", "unknown"),
    };
    let (mut process, mut database) = ("ok", "ok");
    for name in &unready {
        match *name {
            "database" => database = "unreachable",
            "schema" | "read-only" => database = name,
            _ => process = name,
        }
    }
    let status = match unready.is_empty() {
        true => StatusCode::OK,
        false => StatusCode::SERVICE_UNAVAILABLE,
    };
    let lines = format!(
        "process {process}\ndatabase {database}\nprovider {provider}\n\
         identity-provider {identity_provider}\n"
    );
    (status, lines)
}

async fn metrics(State(monitoring): State<Arc<Monitoring>>) -> Response {
    let ready = (monitoring.unready)().await.is_empty();
    match monitoring.metrics.text(ready).await {
        Ok(text) => ([(CONTENT_TYPE, prometheus_text::CONTENT_TYPE)], text).into_response(),
        Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_second_server_of_a_host_starts_unless_it_was_told_the_firsts_address() {
        let free = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
        let first = bind(None, free).await.unwrap().unwrap();
        let taken = first.local_addr().unwrap();
        assert!(bind(None, taken).await.unwrap().is_none());
        assert!(bind(Some(free), taken).await.unwrap().is_some());
        let refused = bind(Some(taken), free).await.unwrap_err();
        assert_eq!(refused.to_string(), "operations.listen: cannot be bound");
    }
}

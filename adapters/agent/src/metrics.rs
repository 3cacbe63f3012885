//! What `GET /metrics` answers, without a credential.

use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use axum::Router;
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::routing::get;
use bronzeward_apps::ports::Runtime as _;
use bronzeward_custody::PROTOCOL;
use bronzeward_hosting::Agent;
use bronzeward_hosting::ports::HostWorld;
use bronzeward_objects::SystemRuntime;
use prometheus_client::encoding::prometheus_text;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use tokio::net::TcpListener;

use crate::run::Ended;

type Labels = Vec<(&'static str, String)>;
type Gauges = Family<Labels, Gauge<f64, AtomicU64>>;

/// Until the process ends.
pub(crate) async fn serve<W: HostWorld>(
    address: SocketAddr,
    agent: Arc<Agent<W>>,
) -> Result<(), Ended> {
    let listener = TcpListener::bind(address).await;
    let listener = listener.map_err(|_| Ended::System("metrics: cannot be bound"))?;
    let page = move || {
        let text = text(&agent).map_err(|_| StatusCode::INTERNAL_SERVER_ERROR);
        let typed = |text| ([(CONTENT_TYPE, prometheus_text::CONTENT_TYPE)], text);
        std::future::ready(text.map(typed))
    };
    let router = Router::new().route("/metrics", get(page));
    tokio::spawn(axum::serve(listener, router).into_future());
    Ok(())
}

fn text<W: HostWorld>(agent: &Agent<W>) -> Result<String, fmt::Error> {
    let [build, age, bytes, losses]: [Gauges; 4] = Default::default();
    let tenures = Family::<Labels, Counter>::default();
    let built = vec![
        ("version", env!("CARGO_PKG_VERSION").to_owned()),
        ("protocol", PROTOCOL.to_string()),
    ];
    build.get_or_create(&built).set(1.0);
    for (app, figures) in agent.figures() {
        let of = vec![("app", app.to_string())];
        if let Some(through) = figures.stored_through {
            let seconds = SystemRuntime.now().since(through).as_secs_f64();
            age.get_or_create(&of).set(seconds);
            bytes.get_or_create(&of).set(figures.stored_bytes as f64);
        }
        tenures.get_or_create(&of).inc_by(figures.tenures);
        losses.get_or_create(&of).set(figures.losses as f64);
    }
    let mut registry = Registry::with_prefix("bronzeward_agent");
    registry.register("build_info", "What runs", build);
    registry.register("stored_age_seconds", "Each older commit is stored", age);
    registry.register("stored_bytes", "Size of the app's lineage", bytes);
    registry.register("tenures", "Tenures that this process began", tenures);
    registry.register("losses", "Losses that the custody names", losses);
    let mut text = String::new();
    prometheus_text::encode(&mut text, &registry)?;
    Ok(text)
}

//! What `GET /metrics` answers. No series names a machine, a person or an address.

pub(crate) mod calls;
mod records;

use std::sync::atomic::AtomicU64;
use std::time::Duration;

use bronzeward_api::API_REVISION;
use bronzeward_postgres::census::Census;
use bronzeward_postgres::session::Pool;
use prometheus_client::encoding::prometheus_text::encode;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;

use self::calls::Calls;
use crate::paced::Paced;
use crate::peers::TokenEnds;
use crate::run::Starting;

/// Half of what Prometheus waits by default: the process's own metrics come without a database too.
const CENSUS_DEADLINE: Duration = Duration::from_secs(5);

type Labels = Vec<(&'static str, String)>;

pub(crate) struct Metrics {
    calls: Calls,
    pool: Pool,
    starting: Starting,
    census: Paced<Option<Census>>,
    tokens: TokenEnds,
}

impl Metrics {
    pub(crate) fn new(
        calls: Calls,
        pool: &Pool,
        starting: Starting,
        tokens: TokenEnds,
        interval: Duration,
    ) -> Self {
        let counted = pool.clone();
        let census = Paced::new(interval, move || {
            let pool = counted.clone();
            async move {
                let taken = tokio::time::timeout(CENSUS_DEADLINE, Census::take(&pool)).await;
                let taken = taken.ok().and_then(Result::ok);
                if taken.is_none() {
                    tracing::warn!(
                        event = "records-not-counted",
                        "metrics lack the database's part"
                    );
                }
                taken
            }
        });
        Self {
            calls,
            pool: pool.clone(),
            starting,
            census,
            tokens,
        }
    }

    /// In Prometheus's text format.
    pub(crate) async fn text(&self, ready: bool) -> Result<String, std::fmt::Error> {
        let (census, tokens) = tokio::join!(self.census.value(), self.tokens.value());
        let mut registry = Registry::with_prefix("bronzeward");
        self.of_the_process(&mut registry);
        let ready = gauge([(Vec::new(), f64::from(ready))]);
        registry.register("ready", "Whether /readyz answers 200", ready);
        self.calls.register(&mut registry);
        let ends = tokens
            .iter()
            .map(|(identity, end)| (vec![("identity", (*identity).to_owned())], *end as f64));
        let name = "provider_token_expiry_timestamp_seconds";
        registry.register(name, "End of the token in a file", gauge(ends));
        if let Some(census) = &*census {
            records::register(&mut registry, census, &self.calls.of_nodes());
        }
        let mut text = String::new();
        encode(&mut text, &registry)?;
        Ok(text)
    }

    fn of_the_process(&self, registry: &mut Registry) {
        let start_mode = match self.starting {
            Starting::Normal => "normal",
            Starting::Recovery => "recovery",
        };
        let build = vec![
            ("version", env!("CARGO_PKG_VERSION").to_owned()),
            ("api_revision", API_REVISION.to_string()),
            ("start_mode", start_mode.to_owned()),
        ];
        registry.register("build_info", "What runs", gauge([(build, 1.0)]));
        let (open, used) = self.pool.in_use();
        let sessions = [("used", used), ("idle", open - used)]
            .map(|(state, count)| (vec![("state", state.to_owned())], count as f64));
        registry.register("database_connections", "Pooled sessions", gauge(sessions));
    }
}

type Gauges = Family<Labels, Gauge<f64, AtomicU64>>;

fn gauge(series: impl IntoIterator<Item = (Labels, f64)>) -> Gauges {
    let family = Gauges::default();
    for (labels, value) in series {
        family.get_or_create(&labels).set(value);
    }
    family
}

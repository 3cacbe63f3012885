//! What this process has done since its start.
//!
//! Whoever makes a call tells of it by a `tracing` event of the target `call`: `of` says what was
//! called, `seconds` how long that took, and the other fields are words of closed sets. Such events
//! are counted here and never logged.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::{Arc, Mutex, PoisonError};

use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::histogram::Histogram;
use prometheus_client::registry::Registry;
use tracing::field::{Field, Visit};
use tracing::{Event, Level, Metadata, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;

use super::Labels;

pub(crate) const TARGET: &str = "call";

/// From a pooled session to a provider's deadline, in seconds.
const BUCKETS: [f64; 9] = [0.001, 0.005, 0.025, 0.1, 0.25, 0.5, 1.0, 2.5, 10.0];

/// Events that are counted from zero: Prometheus sees no rise in a series that begins at one.
const ALERTED: [&str; 4] = [
    "answer-lost",
    "dependency-alert",
    "digest-mismatch",
    "not-reloaded",
];

/// What is called, and the metric's name, labels and help.
type Declared = (
    &'static str,
    &'static str,
    &'static [&'static str],
    &'static str,
);

const COUNTERS: [Declared; 6] = [
    (
        "api",
        "http_requests",
        &["route", "method", "status"],
        "Requests answered",
    ),
    (
        "credential",
        "authentication_refusals",
        &["reason"],
        "Credentials refused",
    ),
    (
        "provider",
        "provider_calls",
        &["identity", "outcome"],
        "Calls of OpenBao",
    ),
    (
        "renderer",
        "renderer_requests",
        &["outcome"],
        "Requests to renderer workers",
    ),
    (
        "renderer-restart",
        "renderer_restarts",
        &["cause"],
        "Renderer workers replaced",
    ),
    (
        "log",
        "log_events",
        &["event"],
        "Log lines that name an event",
    ),
];

const HISTOGRAMS: [Declared; 3] = [
    (
        "api",
        "http_request_duration_seconds",
        &["route"],
        "Time until an answer begins",
    ),
    (
        "provider",
        "provider_call_duration_seconds",
        &["identity", "outcome"],
        "Time that OpenBao takes",
    ),
    (
        "database",
        "database_wait_seconds",
        &[],
        "Time until a connection is free",
    ),
];

#[derive(Clone)]
pub(crate) struct Calls {
    counters: [Family<Labels, Counter>; COUNTERS.len()],
    histograms: [Family<Labels, Histogram>; HISTOGRAMS.len()],
    /// By cluster, call and class. Only the database knows a cluster's name.
    nodes: Arc<Mutex<BTreeMap<[String; 3], u64>>>,
}

impl Calls {
    pub(crate) fn new() -> Self {
        let histogram: fn() -> Histogram = || Histogram::new(BUCKETS);
        let calls = Self {
            counters: COUNTERS.map(|_| Family::default()),
            histograms: HISTOGRAMS.map(|_| Family::new_with_constructor(histogram)),
            nodes: Arc::default(),
        };
        for event in ALERTED {
            let words = BTreeMap::from([("event", event.to_owned())]);
            calls.count(
                "log",
                &Told {
                    words,
                    seconds: 0.0,
                },
                0,
            );
        }
        calls
    }

    /// Whether events of this kind are counted, whatever the log lets through.
    pub(crate) fn counts(kind: &Metadata<'_>) -> bool {
        let named =
            kind.target().starts_with("bronzeward") && kind.fields().field("event").is_some();
        kind.is_event() && *kind.level() <= Level::INFO && (named || kind.target() == TARGET)
    }

    pub(super) fn register(&self, registry: &mut Registry) {
        for ((_, name, _, help), family) in COUNTERS.into_iter().zip(&self.counters) {
            registry.register(name, help, family.clone());
        }
        for ((_, name, _, help), family) in HISTOGRAMS.into_iter().zip(&self.histograms) {
            registry.register(name, help, family.clone());
        }
    }

    pub(super) fn of_nodes(&self) -> BTreeMap<[String; 3], u64> {
        self.nodes
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }

    fn count(&self, called: &str, told: &Told, times: u64) {
        for ((of, _, labels, _), family) in COUNTERS.into_iter().zip(&self.counters) {
            if of == called {
                family.get_or_create(&told.labels(labels)).inc_by(times);
            }
        }
    }

    fn time(&self, called: &str, told: &Told) {
        for ((of, _, labels, _), family) in HISTOGRAMS.into_iter().zip(&self.histograms) {
            if of == called {
                family
                    .get_or_create(&told.labels(labels))
                    .observe(told.seconds);
            }
        }
    }
}

impl<S: Subscriber> Layer<S> for Calls {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let mut told = Told::default();
        event.record(&mut told);
        match (event.metadata().target(), told.word("of")) {
            (TARGET, "node") => {
                let words = ["cluster", "call", "class"].map(|name| told.word(name).to_owned());
                let mut nodes = self.nodes.lock().unwrap_or_else(PoisonError::into_inner);
                *nodes.entry(words).or_default() += 1;
            }
            (TARGET, called) => {
                self.count(called, &told, 1);
                self.time(called, &told);
            }
            _ => self.count("log", &told, 1),
        }
    }
}

/// The fields of one event.
#[derive(Default)]
struct Told {
    words: BTreeMap<&'static str, String>,
    seconds: f64,
}

impl Told {
    fn word(&self, name: &str) -> &str {
        self.words.get(name).map_or("", String::as_str)
    }

    fn labels(&self, names: &[&'static str]) -> Labels {
        names
            .iter()
            .map(|name| (*name, self.word(name).to_owned()))
            .collect()
    }
}

impl Visit for Told {
    fn record_f64(&mut self, _: &Field, seconds: f64) {
        self.seconds = seconds;
    }

    fn record_str(&mut self, field: &Field, word: &str) {
        self.words.insert(field.name(), word.to_owned());
    }

    fn record_debug(&mut self, _: &Field, _: &dyn Debug) {}
}

//! The log on standard error.

use std::io::{IsTerminal as _, stderr};

use tracing::level_filters::LevelFilter;
use tracing_subscriber::filter::{FilterExt as _, filter_fn};
use tracing_subscriber::fmt::format::FmtSpan;
use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::util::SubscriberInitExt as _;
use tracing_subscriber::{EnvFilter, Layer as _};

use crate::config::LogFormat;
use crate::metrics::calls::{self, Calls};

/// Begins the log, once in a process, and the count of its calls.
pub(crate) fn begin(format: Option<LogFormat>) -> Calls {
    let terminal = stderr().is_terminal();
    let asked =
        EnvFilter::try_from_default_env().unwrap_or_else(|_| "info,tower=warn,hyper=warn".into());
    // How long a span took is for an operator who asks for the level debug.
    let spans = match asked.max_level_hint() >= Some(LevelFilter::DEBUG) {
        true => FmtSpan::CLOSE,
        false => FmtSpan::NONE,
    };
    let lines = tracing_subscriber::fmt::layer()
        .with_writer(stderr)
        .with_span_events(spans);
    let lines = match (format, terminal) {
        (Some(LogFormat::Text), _) | (None, true) => lines.with_ansi(terminal).boxed(),
        (Some(LogFormat::Json), _) | (None, false) => lines.json().with_span_list(false).boxed(),
    };
    let no_call =
        filter_fn(|kind| kind.target() != calls::TARGET).with_max_level_hint(LevelFilter::TRACE);
    let counted = filter_fn(Calls::counts).with_max_level_hint(LevelFilter::INFO);
    let calls = Calls::new();
    tracing_subscriber::registry()
        .with(lines.with_filter(asked.and(no_call)))
        .with(calls.clone().with_filter(counted))
        .init();
    calls
}

//! The log on standard error. Standard output is the apps' own.

use std::io::{IsTerminal as _, stderr};

use tracing_subscriber::EnvFilter;

use crate::config::LogFormat;

pub(crate) fn begin(format: Option<LogFormat>) {
    let terminal = stderr().is_terminal();
    let asked = EnvFilter::try_from_default_env().unwrap_or_else(|_| "info".into());
    let lines = tracing_subscriber::fmt()
        .with_env_filter(asked)
        .with_writer(stderr);
    match (format, terminal) {
        (Some(LogFormat::Text), _) | (None, true) => lines.with_ansi(terminal).init(),
        (Some(LogFormat::Json), _) | (None, false) => lines.json().with_span_list(false).init(),
    }
}

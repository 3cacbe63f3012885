//! The trace of a run: a line for each effect, and for what agents and stewards log.

use std::cell::RefCell;
use std::fmt::{self, Write as _};

use tracing::field::Field;
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Level, Metadata, Subscriber};

/// Adds a line, and formats nothing where no trace is kept.
macro_rules! note {
    ($world:expr, $who:expr, $($text:tt)+) => {
        if $world.trace.is_some() {
            let line = format!("{:>9.3} {:<9} {}\n", $world.now as f64 / 1e3, $who, format!($($text)+));
            $world.trace.get_or_insert_default().push_str(&$crate::trace::shortened(&line));
        }
    };
}

pub(crate) use note;

/// Each identifier is cut to four symbols, and each number of a file's name loses its zeros.
pub(crate) fn shortened(line: &str) -> String {
    let symbol = |letter: char| letter.is_ascii_alphanumeric();
    let mut short = String::new();
    for part in line.split_inclusive(|letter| !symbol(letter)) {
        let (word, end) = part.split_at(part.trim_end_matches(|letter| !symbol(letter)).len());
        short.push_str(match word.len() {
            26 if short.ends_with('_') => &word[..4],
            16 => word.trim_start_matches('0'),
            _ => word,
        });
        short.push_str(end);
    }
    short
}

thread_local! {
    static LOGGED: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// From now on, traces have the log too.
pub fn hear_logs() {
    let _heard_already = tracing::subscriber::set_global_default(Listener);
}

pub(crate) fn logged() -> Vec<String> {
    LOGGED.take()
}

struct Listener;

impl Subscriber for Listener {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        *metadata.level() <= Level::WARN
    }

    fn event(&self, event: &Event<'_>) {
        let mut line = String::from("logs:");
        event.record(&mut |field: &Field, value: &dyn fmt::Debug| {
            let _infallible = match field.name() {
                "message" => write!(line, " {value:?};"),
                name => write!(line, " {name}={value:?}"),
            };
        });
        LOGGED.with_borrow_mut(|lines| lines.push(line));
    }

    fn new_span(&self, _: &Attributes<'_>) -> Id {
        Id::from_u64(1)
    }

    fn record(&self, _: &Id, _: &Record<'_>) {}

    fn record_follows_from(&self, _: &Id, _: &Id) {}

    fn enter(&self, _: &Id) {}

    fn exit(&self, _: &Id) {}
}

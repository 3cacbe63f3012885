//! What the command line and the pages say for the words of the API, so that both say the same.
//!
//! All of it is plain text, and some of it was typed by other people: who shows it escapes it.

pub mod apps;
mod causes;
mod changes;
mod history;
pub mod observed;
mod problems;
mod states;
mod vocabulary;
mod waiting;

pub use causes::{cause, unread};
pub use changes::{Group, effect, effects, field, group, now, place, source, was};
pub use history::{act, entry, event, response};
pub use problems::{PROBLEMS, ProblemWords, problem};
pub use states::*;
pub use vocabulary::{API_WORDS, plain};
pub use waiting::{condition, waiting};

/// Why something did not happen, and what to do about it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice {
    pub why: String,
    /// A sentence that is whole without the command.
    pub next: String,
    /// A line for `bronzectl` that takes the next step or leads to it.
    pub command: Option<String>,
}

/// `1 machine`, `2 machines`.
pub fn count(number: usize, thing: &str) -> String {
    match number {
        1 => format!("1 {thing}"),
        _ => format!("{number} {thing}s"),
    }
}

fn capital(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).collect()
}

#[cfg(test)]
mod tests;

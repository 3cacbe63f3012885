//! What an operator uses beside a running server: its checks, its alerts and its documents.

mod alerts;
mod check_config;
mod documents;
mod reference;

use std::process::Command;

fn bronzeward(words: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_bronzeward"));
    command.args(words).env_remove("CREDENTIALS_DIRECTORY");
    command
}

/// A file of the checkout.
fn read(path: &str) -> String {
    std::fs::read_to_string(bronzeward_harness::tool::checkout().join(path)).unwrap()
}

/// The names with which the rows of a page's tables begin.
fn rows(page: &str) -> std::collections::BTreeSet<String> {
    let page = read(page);
    let names = page
        .lines()
        .filter_map(|line| line.strip_prefix("| `")?.split('`').next());
    names.map(str::to_owned).collect()
}

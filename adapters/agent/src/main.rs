//! The binary: the real ports and the enforced rules, and nothing that could name others.

use std::process::ExitCode;

fn main() -> ExitCode {
    bronzeward_agent::process(|real| real)
}

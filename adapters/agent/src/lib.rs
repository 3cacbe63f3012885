//! The program on the hosts: its configuration, and its parts put together.
//!
//! It is a library, so that tests can run the same agent with a rule dropped or with gates around
//! its ports.

mod check;
mod commands;
pub mod config;
mod log;
mod metrics;
mod notify;
mod run;

pub use commands::process;
pub use run::Real;

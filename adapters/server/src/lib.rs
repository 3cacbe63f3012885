//! The `bronzeward` server: configuration, composition and subcommands.
//!
//! It is a library, so that tests can run the same server with a rule dropped or with gates
//! before its ports; the binary names the enforced rules.

mod apps;
mod check_token;
pub mod commands;
pub mod config;
mod database;
mod dependency;
mod doctor;
mod execution;
mod identity;
mod ingestion;
mod log;
mod metrics;
mod monitoring;
mod notify;
mod observed;
mod orphans;
mod paced;
mod pages;
pub mod parts;
mod peers;
mod power;
mod provider;
mod publication;
mod readiness;
mod reload;
pub mod run;
pub mod secrets;
mod tokens;

//! The commands, a file for each noun.

pub mod access;
pub mod approve;
pub mod cluster;
pub mod common;
pub mod context;
pub mod dependency;
pub mod draft;
pub mod drift;
pub mod edit;
mod history;
pub mod import;
pub mod importing;
pub mod log;
pub mod login;
pub mod machine;
pub mod observed;
pub mod operation;
pub mod plan;
pub mod recovery;
pub mod release;
pub mod selection;
pub mod server;
pub mod shell;
pub mod sources;
pub mod status;
pub mod talosctl;
pub mod why;

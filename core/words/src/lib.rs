//! The words that every other crate shares: identifiers, digests, names, and the safety rules.

pub mod canonical;
pub mod digest;
pub mod id;
pub mod name;
mod preflight;
pub mod rules;
pub mod talos;
mod timeline;
mod words;

pub use preflight::{PreflightCause, PreflightCheck};
pub use timeline::{EventKind, JobEventKind, TimelineKind};
pub use words::*;

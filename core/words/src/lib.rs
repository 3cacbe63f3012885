//! The words that every other crate shares: identifiers, digests, names, and the safety rules.

mod acts;
pub mod apps;
pub mod canonical;
pub mod digest;
mod drift;
pub mod id;
pub mod name;
pub mod observed;
mod preflight;
pub mod rules;
pub mod talos;
mod timeline;
mod words;

pub use acts::{Action, Wake};
pub use drift::{DriftCause, DriftWarningCode};
pub use preflight::{PreflightCause, PreflightCheck};
pub use timeline::{EventKind, JobEventKind, TimelineKind};
pub use words::*;

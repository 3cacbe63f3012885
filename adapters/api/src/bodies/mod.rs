//! Request and response bodies with the routes that have them, one file per resource.
//!
//! Requests refuse unknown members; responses do not, since v1 only ever adds. No response
//! has the digest of a configuration, an artifact or a release, ciphertext, or the text
//! that a node answered. The paths of secret values at OpenBao stand in `dependency` alone.

pub mod act;
pub mod app;
pub mod approval;
pub mod cluster;
pub mod common;
pub mod dependency;
pub mod draft;
pub mod drift;
pub mod head;
pub mod host;
pub mod identity;
pub mod ingestion;
pub mod instruction;
pub mod machine;
pub mod moves;
pub mod observed;
pub mod operation;
pub mod plan;
pub mod preview;
pub mod problem;
pub mod recovery;
pub mod release;
pub mod server;
pub mod sign_in;
pub mod timeline;

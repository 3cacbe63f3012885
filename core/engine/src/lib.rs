//! Bronzeward's workflows, written once over ports.
//!
//! The server gives the ports PostgreSQL, OpenBao, Talos and a clock; the simulator gives them its
//! own. So nothing here has a runtime, a socket, a clock or randomness, and awaits nothing but a
//! port.

pub mod app;
pub mod decide;
pub mod dependency;
pub mod draft;
pub mod drift;
pub mod ingestion;
mod lease;
pub mod machine;
pub mod node_observation;
pub mod observed;
pub mod operation;
pub mod plan;
pub mod ports;
pub mod principal;
pub mod recovery;
pub mod release;
pub mod request;
pub mod rows;
mod talos_access;
mod timeline;
pub mod tx;
pub mod world;

//! The engine's store on PostgreSQL.
//!
//! No rule of the product is here: what a write may depend on arrives as values, and
//! becomes a WHERE clause.

mod adoption;
pub mod advisory;
mod app;
pub mod census;
pub mod closing;
mod continuation;
mod control_plane;
mod convert;
mod credential;
mod dependency;
mod draft;
mod drift;
mod freeze;
pub mod guard;
mod head;
mod head_writes;
mod ingestion;
mod job;
mod joins;
pub mod lock;
mod locks;
mod machine;
pub mod migrate;
mod node_observation;
mod observed;
mod operation;
mod page;
mod plan;
mod preview;
mod principal;
mod recovery;
mod release;
mod request;
mod token;
#[rustfmt::skip]
pub mod schema;
pub mod session;
mod sighting;
mod standing;
pub mod store;
mod stored;
mod text_difference;
pub mod time;
mod timeline;
pub mod tx;

#[cfg(test)]
mod tests;

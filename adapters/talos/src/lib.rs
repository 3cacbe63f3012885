//! Talos, over its own API: the read-only client behind [`NodeReader`] and the mutating
//! client behind [`NodeWriter`].
//!
//! A use opens one connection, to its node or to a control plane that forwards to it, and closes
//! it at its end; nothing is pooled, and no call is made again.
//! What a node answered leaves this crate as values, classes and codes: never as text, in
//! no error, no log and no Debug.
//!
//! [`NodeReader`]: bronzeward_engine::ports::node::NodeReader
//! [`NodeWriter`]: bronzeward_engine::ports::node::NodeWriter

mod access;
mod classify;
mod connection;
mod dial;
mod etcd;
mod organization;
mod reach;
mod reader;
mod wire;
mod writer;

pub use reader::ReadOnlyTalos;
pub use writer::MutatingTalos;

#[cfg(test)]
mod tests;

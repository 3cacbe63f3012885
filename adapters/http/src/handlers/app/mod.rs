//! Hosts, apps and moves.

mod bodies;
pub(super) mod reads;
pub(super) mod writes;

pub(super) use bodies::entry;

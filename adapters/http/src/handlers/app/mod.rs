//! Hosts, apps and moves.

mod bodies;
mod reads;
mod writes;

pub(super) use bodies::entry;
pub use reads::{host, hosts, list, moves, read, read_move, settings, stakes, timeline};
pub use writes::{
    abort, approve, change_settings, clear, create, delete, enrol, report_lost, request_move,
    rescue,
};

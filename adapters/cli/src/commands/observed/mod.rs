//! What outside systems report, and the decisions about it: a file for each noun.

pub mod decision;
mod folder;
pub mod input;
pub mod modules;
mod pause;
mod verdict;
pub mod views;
pub mod waiting;

use bronzeward_client::api::bodies::observed::Vertex;
use bronzeward_client::wording::observed::spelled;
use chrono::DateTime;

pub use verdict::Judged;

use crate::session::Session;
use crate::value;

/// What people call it. A machine without a host name has its identifier as its name.
fn called(s: &Session, vertex: &Vertex) -> String {
    match vertex.kind == "machine" && vertex.name == vertex.id {
        true => s.called(&vertex.id),
        false => spelled(&vertex.name),
    }
}

/// A Unix second in the reader's zone; empty for none.
fn time(at: Option<i64>) -> String {
    let at = at.and_then(|at| DateTime::from_timestamp(at, 0));
    value::joined(at.map(|at| value::time(&value::stamp(at))))
}

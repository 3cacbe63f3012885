//! What a Bronzeward server and its clients both speak: bodies, the route table, and the
//! OpenAPI document made of the two.
//!
//! It imports nothing of ours, so that a client links no server.

pub mod bodies;
mod json;
pub mod openapi;
pub mod routes;
mod sent_input;
mod tree;
mod value;
mod yaml;

pub use json::{BodyError, Checked, Json, MAX_BODY_BYTES, parse_body};
pub use sent_input::SentInput;
pub use value::{InputText, Text, TextForm, Timestamp, Whole, form};

/// The API's revision within v1, raised once for each release that adds to it.
/// `GET /api/v1/server` answers it.
pub const API_REVISION: u32 = 12;

#[cfg(test)]
mod tests;

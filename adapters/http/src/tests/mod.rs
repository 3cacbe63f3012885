//! Tests of what needs no engine.

mod answers;
mod authorisation;
mod bodies;
mod cursors;
mod fingerprints;
mod graphql;
mod headers;
mod problems;
mod queries;
mod sent;
mod served;

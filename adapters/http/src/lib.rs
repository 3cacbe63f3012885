//! The HTTP API of the server.
//!
//! A request is parsed, authorised, given to the engine and answered. No rule of the
//! product is here.

pub mod answer;
pub mod app;
pub mod authorise;
pub mod body;
pub mod call;
pub mod cursor;
pub mod fingerprint;
pub mod graphql;
mod handlers;
pub mod headers;
mod log;
pub mod problem;
pub mod query;
pub mod reply;
pub mod sent;

#[cfg(test)]
mod tests;

//! Tests of the schema and of the plumbing on a real PostgreSQL.

mod catalogue;
mod deferring;
mod dependency;
mod guards;
pub mod heads;
mod immutable;
mod inventory;
mod jobs;
mod observed;
mod release;
mod release_cost;
mod revisions;
pub mod support;
mod tokens;
pub mod world;

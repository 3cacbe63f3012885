//! Tests of the crate.

mod bodies;
mod document;
mod forms;
mod inputs;
mod released;
mod table;

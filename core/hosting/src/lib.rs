//! What an agent does: it runs the apps that their custodies give its host, stores their writes,
//! takes part in their moves and parks what they leave.
//!
//! An [`Agent`] has a `keeper` for each app that concerns its host, and a keeper at most one
//! `tenure`. All that is needed to go on after a kill is in the custody, in the stay's folder and in
//! what the machine shows.

mod agent;
mod keeper;
mod patrol;
pub mod ports;
mod race;
mod tenure;

pub use agent::{Agent, Figures, Identity, Ports, Room};

//! The simulator of apps: agents and stewards over simulated hosts and buckets.
//!
//! One seed is one run. `plan` draws what people do and what strikes, `run` polls the tasks,
//! `ports` is what they see of the `world`, and the `judges` are told each effect.

mod bucket;
mod judges;
mod ledger;
mod machine;
pub mod mutate;
mod people;
pub mod plan;
pub mod ports;
mod requests;
mod run;
mod sched;
pub mod seed;
mod strikes;
pub mod sweep;
pub mod trace;
pub mod witness;
mod world;
mod writes;

pub use judges::{Invariant, Sometimes, Violation};
pub use run::{End, Run};
pub use world::TIMING;

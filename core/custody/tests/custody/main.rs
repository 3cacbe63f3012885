//! The decisions about an app, each on custodies that its steps have made.

mod beginning;
mod lineage;
mod stage;
mod steps;
mod window;

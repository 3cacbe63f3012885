//! What outside systems say of machines and other things: how it is read, compared with what is
//! desired, decided on and put right. Decisions only; the workflows are the engine's `observed`.
//!
//! What a store keeps as one document has its JSON form here, and that form is a stored format.

pub mod collection;
pub mod compare;
pub mod decision;
pub mod desired;
pub mod finality;
pub mod input;
pub mod limits;
pub mod modules;
pub mod output;
pub mod secret;
pub mod value;
pub mod vertex;

#[cfg(test)]
mod tests;

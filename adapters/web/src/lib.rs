//! The pages, rendered from what the public API answers to the token of who asks.

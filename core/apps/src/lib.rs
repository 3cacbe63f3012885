//! What server and agents share of apps, which is the control bucket; and the steward, the server's
//! loop over it.

mod custodies;
pub mod ports;
pub mod steward;

pub use custodies::{Custodies, Read, Unchanged, Unread};

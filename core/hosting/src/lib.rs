//! What an agent does: it runs the apps that their custodies give its host, stores their writes,
//! takes part in their moves and parks what they leave.

pub mod ports;

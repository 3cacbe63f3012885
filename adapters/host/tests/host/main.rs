//! The host's ports on this machine's own folders, namespaces and sockets.

mod archives;
mod bench;
mod folders;
mod front;
mod keys;
mod launches;
mod stops;

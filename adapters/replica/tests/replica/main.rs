//! The replicator with its real worker, beside an app that has another build of SQLite.

mod alarms;
mod capturing;
mod litestream;
mod resuming;
mod stay;
mod unpacking;
mod workers;

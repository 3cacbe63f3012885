//! OpenBao behind the provider ports: one client type per identity.
//!
//! A client has the methods its policy grants, has a token of its own from a file or a login, and
//! gives typed outcomes. It follows no redirect, uses no proxy and sends no write twice;
//! the provider's text is in no error and no log.
//!
//! # What nothing here can guard against
//!
//! * A standby answers reads from an older state, with 200. The installation has one node; an
//!   operator with several sets `disable_standby_reads` on each.
//! * A key that is deleted and made again in the same second cannot be told from the first.
//!   Publication refuses a key version of the current second instead
//!   (`bronzeward_core::dependency::proven_created`).
//! * Tokens expire, and a restore brings revoked ones back. Both are the operator's to see to.

mod answer;
mod checkup;
mod compiler;
mod executor;
mod http;
mod ingestion;
mod kv;
mod login;
mod metadata;
mod nodes;
mod orphans;
mod own_token;
mod settings;
mod token;
mod transit;
mod transport;

pub use checkup::Grant;
pub use compiler::Compiler;
pub use executor::Executor;
pub use ingestion::{Ingestion, IngestionKeys};
pub use login::{Credential, Proof};
pub use metadata::Metadata;
pub use orphans::OrphanReport;
pub use own_token::OwnToken;
pub use settings::{Endpoint, Mounts, Settings, SettingsError};

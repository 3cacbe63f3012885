//! Buckets of an object store that speaks S3, and the keys and the clock that server and agent share.

mod answer;
mod bucket;
mod check;
mod config;
mod credentials;
mod listing;
mod ports;
mod request;
mod runtime;
mod timing;
mod transfer;

pub use bronzeward_custody::Timing;
pub use bronzeward_files::Modes;
pub use config::{BucketKeys, Misconfigured};
pub use ports::{ControlBucket, LaneBuckets, RegionBucket};
pub use runtime::SystemRuntime;
pub use timing::{Length, TimingKeys, workable};

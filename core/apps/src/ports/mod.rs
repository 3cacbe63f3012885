//! What steward and agents ask of the world.
//!
//! A future of a port may be dropped at any await. What it had begun may then still happen, as after
//! an answer that was lost.

mod ledger;
mod objects;

use std::fmt;
use std::future::Future;
use std::time::Duration;

use bronzeward_custody::Moment;
use bronzeward_words::id::{Id, Kind};

pub use ledger::{
    Books, HostSeen, Instruction, KnownHost, Ledger, Order, Outcome, PowerCheck, Refused,
};
pub use objects::{
    Condition, ControlObjects, Etag, Found, LaneObjects, LocalFile, Named, Page, RegionObjects,
    Versioned, Written, whole,
};

/// A clock, randomness and tasks. Unlike the server's other workflows, these cannot ask a database
/// for the time.
pub trait Runtime: Send + Sync + 'static {
    fn now(&self) -> Moment;

    fn sleep(&self, length: Duration) -> impl Future<Output = ()> + Send;

    /// 128 random bits.
    fn bits(&self) -> u128;

    /// Runs work beside its caller. If it panics, it is dropped and the others go on.
    fn spawn(&self, work: impl Future<Output = ()> + Send + 'static);

    fn mint<K: Kind>(&self) -> Id<K> {
        Id::from_bits(self.bits())
    }
}

/// Why a port did not do what was asked, in words of ours: never a setting, a signed address, a
/// peer's text or a file's content.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fault {
    /// It may or may not have happened, and may still. Another try may help.
    Away(String),
    /// It did not happen, and will not until somebody changes something.
    Unfit(String),
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Fault::Away(say) | Fault::Unfit(say)) = self;
        f.write_str(say)
    }
}

impl std::error::Error for Fault {}

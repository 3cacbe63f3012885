//! Who may run an app, and every decision about that: no async, no input or output, no clock.
//!
//! A [`Custody`] is one object in the control bucket. Each step of `steps` makes its next revision
//! from the one that was read, or refuses.

mod alerts;
mod beginning;
mod card;
mod custody;
pub mod keys;
mod lineage;
mod moment;
mod moving;
mod proof;
mod steps;
mod timing;
pub mod window;

pub use alerts::Standing;
pub use beginning::{Beginning, Origin, Tag};
pub use card::{Card, PROTOCOL, Protocol, Trouble};
pub use custody::{
    Carried, Chore, Custody, Entry, Epoch, Failed, Loss, Marks, Owed, Stay, StoredCopy, Tenure,
    Unreadable,
};
pub use keys::{Extent, Region, Version};
pub use lineage::{Incomplete, Level, Piece, Plan, Span, is_long};
pub use moment::Moment;
pub use moving::{
    Approval, Checks, Finding, Lane, LastMove, Listed, Move, PackingList, Ready, SourceReport,
    TargetReport, Way,
};
pub use proof::{NotProved, PowerOffProof, Seen, StopProof, Unstored};
pub use steps::{Begun, Deciding, MoveAsked, NewApp, Next, Step};
pub use timing::Timing;

/// Members that a later version added. Who writes an object again keeps them.
pub type Unknown = serde_json::Map<String, serde_json::Value>;

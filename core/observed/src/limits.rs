//! The numbers of the contract.

use bronzeward_core::time::Span;

const KIB: usize = 1024;
const MIB: usize = 1024 * KIB;

pub const BODY_BYTES: usize = MIB;
/// That one input names. Each gets a record that stays, also where it has no rows.
pub const COLLECTIONS: usize = 256;
pub const DEPTH: usize = 64;
/// The largest number that every reader of JSON keeps exactly.
pub const NUMBER: i64 = (1 << 53) - 1;
/// Of a filter, a key and a name.
pub const TEXT_BYTES: usize = 2 * KIB;
pub const MODULES_BYTES: usize = 3 * MIB;
/// Of a normaliser with its parameters and lookups.
pub const RECIPE_BYTES: usize = 960 * KIB;
pub const RESULT_BYTES: usize = 4 * MIB;
/// How far `read_at` may be ahead of the database.
pub const AHEAD_SECONDS: i64 = 60;
/// How long the `next` of a page works.
pub const PAGE_SECONDS: i64 = 300;

/// The limits that take long to reach. A server has the default; a simulated world has small ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Of a producer, in any `window`.
    pub requests: usize,
    pub window: Span,
    pub pending: usize,
    /// Of a producer.
    pub receipts: i64,
    /// Of a producer.
    pub bodies: usize,
    /// Of all producers.
    pub body_bytes: i64,
    pub body_age: Span,
    pub decisions: i64,
    /// From the taking of a run to its start.
    pub start_within: Span,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            requests: 60,
            window: Span::seconds(60),
            pending: 16,
            receipts: 1024,
            bodies: 16,
            body_bytes: 32 * MIB as i64,
            body_age: Span::seconds(24 * 3600),
            decisions: 10_000,
            start_within: Span::seconds(300),
        }
    }
}

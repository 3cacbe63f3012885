//! What stands for an app's data: the set of writes that a database, a folder or a file holds.

use std::fmt;
use std::ops::{BitOr, BitOrAssign, Sub};
use std::sync::Arc;

use bronzeward_custody::Span;
use bronzeward_words::id::AppId;

const WORDS: usize = 8;

/// The writes of one app are numbered from 0.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Writes([u64; WORDS]);

impl Writes {
    pub const MOST: usize = WORDS * 64;

    pub fn add(&mut self, write: usize) {
        self.0[write / 64] |= 1 << (write % 64);
    }

    pub fn is_empty(self) -> bool {
        self == Writes::default()
    }

    pub fn iter(self) -> impl DoubleEndedIterator<Item = usize> {
        (0..Writes::MOST).filter(move |write| self.0[write / 64] >> (write % 64) & 1 == 1)
    }

    /// Equal for equal sets.
    pub fn digest(self) -> String {
        format!("{:x?}", self.0)
    }

    pub fn newest(self, count: usize) -> Writes {
        let mut newest = Writes::default();
        for write in self.iter().rev().take(count) {
            newest.add(write);
        }
        newest
    }
}

impl BitOr for Writes {
    type Output = Writes;

    fn bitor(self, other: Writes) -> Writes {
        Writes(std::array::from_fn(|word| self.0[word] | other.0[word]))
    }
}

impl BitOrAssign for Writes {
    fn bitor_assign(&mut self, other: Writes) {
        *self = *self | other;
    }
}

impl Sub for Writes {
    type Output = Writes;

    fn sub(self, other: Writes) -> Writes {
        Writes(std::array::from_fn(|word| self.0[word] & !other.0[word]))
    }
}

impl fmt::Debug for Writes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

/// Of an object, or of a file in a spool.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    Bytes(Arc<[u8]>),
    Database(DatabaseFile),
    Archive { app: AppId, writes: Writes },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DatabaseFile {
    pub app: AppId,
    pub span: Span,
    /// Those that it adds; all that there are if it begins with the first transaction.
    pub writes: Writes,
    pub damage: Option<Damage>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Damage {
    /// The file's checksum shows it.
    Bit,
    /// Only a check of the whole database does.
    Page,
}

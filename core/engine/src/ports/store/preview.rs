//! Previews and their results, each written once.

use bronzeward_core::principal::Signed;
use bronzeward_core::problem::Member;
use bronzeward_core::revision::Revision;
use bronzeward_core::time::DbTime;
use bronzeward_words::id::{DraftId, PreviewId};

use crate::ports::store::{Insert, Read};

#[derive(Clone, Debug)]
pub struct PreviewRow {
    pub id: PreviewId,
    pub draft: DraftId,
    pub draft_revision: Revision,
    pub by: Signed,
    pub at: DbTime,
    /// Without a result by then it has failed.
    pub deadline: DbTime,
}

#[derive(Clone, Debug)]
pub struct PreviewResultRow {
    pub preview: PreviewId,
    pub succeeded: bool,
    /// `machines` and `leftOut` as they are served, or else the problem.
    pub body: Member,
    pub at: DbTime,
}

pub struct ResultOf(pub PreviewId);

pub trait PreviewReads: Read<PreviewId, PreviewRow> + Read<ResultOf, PreviewResultRow> {}

pub trait PreviewWrites: Insert<PreviewRow> + Insert<PreviewResultRow> {}

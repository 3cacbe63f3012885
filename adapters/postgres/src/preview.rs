//! Previews and their results.

use bronzeward_engine::ports::store::{
    Insert, PreviewReads, PreviewResultRow, PreviewRow, PreviewWrites, Read, ResultOf,
};
use bronzeward_words::id::PreviewId;
use diesel::prelude::*;

use crate::convert::Out;
use crate::schema::preview_result;
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::Encode;
use crate::stored::{Stored, insert, stored};

stored!(PreviewRow in preview {
    id,
    draft: draft_id,
    draft_revision,
    by: (principal_id, role),
    at,
    deadline,
} by PreviewId);

impl Insert<PreviewRow> for PgTx {
    async fn insert(&mut self, new: &PreviewRow) -> Out<()> {
        insert!(self, preview { [PreviewRow]: *new })
    }
}

stored!(PreviewResultRow in preview_result { preview: preview_id, succeeded, body, at });

impl<M: Access> Read<ResultOf, PreviewResultRow> for PgRows<M> {
    async fn read(&mut self, of: ResultOf) -> Out<Option<PreviewResultRow>> {
        let row = preview_result::table.find(of.0.raw());
        self.row(row.select(PreviewResultRow::COLUMNS)).await
    }
}

impl Insert<PreviewResultRow> for PgTx {
    async fn insert(&mut self, new: &PreviewResultRow) -> Out<()> {
        insert!(self, preview_result { [PreviewResultRow]: *new })
    }
}

impl<M: Access> PreviewReads for PgRows<M> {}

impl PreviewWrites for PgTx {}

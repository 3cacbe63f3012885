//! Previews and their results.

use bronzeward_engine::ports::store::{
    PreviewReads, PreviewResultRow, PreviewRow, PreviewWrites, Read, ResultOf,
};
use bronzeward_words::id::PreviewId;

use crate::pg::Row;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::store::kept::{Out, inserted, kept, read_by};

tables! {
    PreviewTables in preview {
        previews: PreviewId => PreviewRow,
        preview_results: PreviewId => PreviewResultRow,
    }
}

impl Row<PreviewId> for PreviewRow {}

kept!(PreviewRow as "preview", |_: PreviewId, row| {
    parents { draft_id: row.draft, principal_id: row.by.principal }
});

inserted!(PreviewRow, "insert preview", |new| new.id);

read_by!(PreviewId => PreviewRow, "read preview");

impl Row<PreviewId> for PreviewResultRow {}

kept!(PreviewResultRow as "preview_result", |_: PreviewId, row| {
    parents { preview_id: row.preview }
});

inserted!(PreviewResultRow, "insert preview result", |new| new.preview);

impl Read<ResultOf, PreviewResultRow> for Session {
    async fn read(&mut self, of: ResultOf) -> Out<Option<PreviewResultRow>> {
        self.query("read preview result", |tables, eye| {
            tables.preview.preview_results.get(eye, &of.0).cloned()
        })
        .await
    }
}

impl PreviewReads for Session {}

impl PreviewWrites for Session {}

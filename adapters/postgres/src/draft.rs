//! Drafts and their entries.

use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    DraftChange, DraftReads, DraftWrites, DraftsOf, EntriesOf, EntriesOfEach, EntryKind,
    EntryOfDraft, Find, Guard, InsertWith, List, NewDraft, Page, Paged, Save, Set, Written,
};
use bronzeward_engine::rows::{DraftRow, DraftStateRow};
use bronzeward_words::id::{DraftId, ReleaseId};
use diesel::prelude::*;

use crate::convert::Out;
use crate::page::begin;
use crate::schema::{draft, draft_entry};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Encode, raws};
use crate::stored::spelling::{spelled, texts};
use crate::stored::{Assigned, Stored, changes, insert, narrow, save, stored, values};

texts!(EntryKind);

spelled! {
    DraftStateRow as (String, Option<ReleaseId>), |it| match *it {
        Self::Open => ("open".to_owned(), None),
        Self::Published(release) => ("published".to_owned(), Some(release)),
        Self::Discarded => ("discarded".to_owned(), None),
    }, |(state, release)| match (state.as_str(), release) {
        ("open", None) => Some(Self::Open),
        ("published", Some(release)) => Some(Self::Published(release)),
        ("discarded", None) => Some(Self::Discarded),
        _ => None,
    };
}

stored!(DraftRow in draft {
    id,
    cluster: cluster_id,
    title,
    state: (state, release_id),
    etag: (revision, etag_token),
    created_by: (created_by, created_role),
    created_at,
} by DraftId);
stored!(EntryOfDraft in draft_entry {
    kind,
    subject,
    base: (head_id, base),
    revision: revision_id,
});

impl<M: Access> List<DraftsOf, DraftId, DraftRow> for PgRows<M> {
    async fn list(&mut self, of: &DraftsOf, page: &Page<DraftId>) -> Out<Paged<DraftRow>> {
        let mut query = draft::table.select(DraftRow::COLUMNS).into_boxed();
        narrow!(query, draft { cluster_id: of.0 });
        self.page(begin(query, page, "draft", "created_at"), page)
            .await
    }
}

impl<M: Access> Find<EntriesOf, EntryOfDraft> for PgRows<M> {
    async fn find(&mut self, of: &EntriesOf) -> Out<Vec<EntryOfDraft>> {
        let own = draft_entry::table.filter(draft_entry::draft_id.eq(of.0.raw()));
        let mut entries: Vec<EntryOfDraft> = self.rows(own.select(EntryOfDraft::COLUMNS)).await?;
        // The order of an answer, whatever the database's collation.
        entries.sort_by(|a, b| (a.kind, &a.subject).cmp(&(b.kind, &b.subject)));
        Ok(entries)
    }
}

impl<M: Access> Find<EntriesOfEach, (DraftId, EntryOfDraft)> for PgRows<M> {
    async fn find(&mut self, of: &EntriesOfEach) -> Out<Vec<(DraftId, EntryOfDraft)>> {
        let own = draft_entry::table.filter(draft_entry::draft_id.eq_any(raws(&of.0)));
        let own = own.select((draft_entry::draft_id, EntryOfDraft::COLUMNS));
        let mut entries: Vec<(DraftId, EntryOfDraft)> = self.rows(own).await?;
        entries.sort_by(|(x, a), (y, b)| (x, a.kind, &a.subject).cmp(&(y, b.kind, &b.subject)));
        Ok(entries)
    }
}

impl InsertWith<NewDraft, DbTime> for PgTx {
    async fn insert_with(&mut self, new: &NewDraft, at: &DbTime) -> Out<()> {
        insert!(self, draft { [DraftRow]: new.row(*at), epoch: new.epoch })
    }
}

impl Set<DraftId, EntryOfDraft> for PgTx {
    async fn set(&mut self, of: DraftId, entry: EntryOfDraft) -> Out<()> {
        let proposed =
            values!(draft_entry { (head_id, base): entry.base, revision_id: entry.revision });
        let upsert = diesel::insert_into(draft_entry::table)
            .values((draft_entry::draft_id.eq(of.raw()), entry.assigned()))
            .on_conflict((
                draft_entry::draft_id,
                draft_entry::kind,
                draft_entry::subject,
            ))
            .do_update()
            .set(proposed);
        self.post(upsert).await
    }
}

impl Save<DraftId, DraftChange> for PgTx {
    async fn save(&mut self, of: DraftId, guard: &Guard, change: DraftChange) -> Out<Written> {
        let next = (
            changes!(draft { (state, release_id): change.state }),
            draft::revision.eq(draft::revision + 1),
            draft::etag_token.eq(change.token.raw()),
        );
        save!(self, draft, of, guard, next)
    }
}

impl<M: Access> DraftReads for PgRows<M> {}

impl DraftWrites for PgTx {}

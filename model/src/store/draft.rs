//! Drafts and their entries.

use std::collections::BTreeSet;

use bronzeward_core::revision::Etag;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    DraftChange, DraftReads, DraftWrites, DraftsOf, EntriesOf, EntriesOfEach, EntryKind,
    EntryOfDraft, Find, Guard, InsertWith, List, Lock, LockMode, NewDraft, Page, Paged, Save, Set,
    Written,
};
use bronzeward_engine::rows::{DraftRow, DraftStateRow};
use bronzeward_words::id::{DraftId, MachineId, RevisionId};

use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::pg::{Eye, Tables};
use crate::store::guard::Columns;
use crate::store::kept::{Out, kept, read_by};
use crate::store::locks::digest;
use crate::store::statement::set;

tables! {
    DraftTables in draft {
        drafts: DraftId => DraftRow,
        draft_entries: (DraftId, EntryKind, String) => EntryOfDraft,
    }
}

kept!(DraftRow as "draft", |id: DraftId, row| {
    lock Draft(id.bits())
    parents {
        cluster_id: row.cluster,
        created_by: row.created_by.principal,
        release_id: match row.state {
            DraftStateRow::Published(release) => Some(release),
            DraftStateRow::Open | DraftStateRow::Discarded => None,
        },
    }
});

kept!(EntryOfDraft as "draft_entry", |key: (DraftId, EntryKind, String), row| {
    lock DraftEntry(digest(&[key.0.as_str(), key.1.as_str(), &key.2]))
    checks {
        "mch_id_check": !of_machine(row) || MachineId::parse(&row.subject).is_ok(),
        "draft_entry_import_base":
            row.kind != EntryKind::ImportBase || (row.base.is_none() && row.revision.is_some()),
    }
    parents {
        draft_id: key.0,
        head_id: row.base.map(|(head, _)| head),
        machine_id: MachineId::parse(&row.subject).ok().filter(|_| of_machine(row)),
    }
});

read_by!(DraftId => DraftRow, "read draft");

fn of_machine(entry: &EntryOfDraft) -> bool {
    matches!(entry.kind, EntryKind::ImportBase | EntryKind::Assignment)
}

/// What guards see of a draft.
fn columns(row: &DraftRow) -> Columns<'_> {
    Columns {
        revision: Some(row.etag.revision.0),
        state: Some(match row.state {
            DraftStateRow::Open => "open",
            DraftStateRow::Published(_) => "published",
            DraftStateRow::Discarded => "discarded",
        }),
        ..Columns::default()
    }
}

/// A draft's entries.
pub(crate) fn entries(
    tables: &Tables,
    eye: Eye,
    of: DraftId,
) -> impl Iterator<Item = &EntryOfDraft> {
    let first = (of, EntryKind::ImportBase, String::new());
    let rows = tables.draft.draft_entries.range(eye, first..);
    rows.take_while(move |((draft, ..), _)| *draft == of)
        .map(|(_, entry)| entry)
}

impl List<DraftsOf, DraftId, DraftRow> for Session {
    async fn list(&mut self, of: &DraftsOf, page: &Page<DraftId>) -> Out<Paged<DraftRow>> {
        let pick = |row: &DraftRow| of.0.is_none_or(|of| row.cluster == of).then(|| row.clone());
        self.page("read drafts", page, |row: &DraftRow| row.created_at, pick)
            .await
    }
}

impl Find<EntriesOf, EntryOfDraft> for Session {
    async fn find(&mut self, of: &EntriesOf) -> Out<Vec<EntryOfDraft>> {
        self.query("read draft entries", |tables, eye| {
            entries(tables, eye, of.0).cloned().collect()
        })
        .await
    }
}

impl Find<EntriesOfEach, (DraftId, EntryOfDraft)> for Session {
    async fn find(&mut self, of: &EntriesOfEach) -> Out<Vec<(DraftId, EntryOfDraft)>> {
        self.query("read drafts' entries", |tables, eye| {
            let each = |&draft| entries(tables, eye, draft).map(move |one| (draft, one.clone()));
            of.0.iter().flat_map(each).collect()
        })
        .await
    }
}

impl Lock<DraftId, DraftRow> for Session {
    async fn lock_rows(
        &mut self,
        ids: &BTreeSet<DraftId>,
        mode: Option<LockMode>,
    ) -> Out<Vec<DraftRow>> {
        self.locked("lock draft", ids, mode).await
    }
}

impl InsertWith<NewDraft, DbTime> for Session {
    async fn insert_with(&mut self, new: &NewDraft, at: &DbTime) -> Out<()> {
        self.add("insert draft", new.id, new.row(*at)).await
    }
}

impl Save<DraftId, DraftChange> for Session {
    async fn save(&mut self, of: DraftId, guard: &Guard, change: DraftChange) -> Out<Written> {
        let fits = |row: &DraftRow, now| columns(row).satisfy(guard, now);
        let next = |row: &mut DraftRow| {
            set(&mut row.state, change.state);
            row.etag = Etag::new(row.etag.revision.next(), change.token);
        };
        self.update_if("save draft", of, fits, next).await
    }
}

impl Set<DraftId, EntryOfDraft> for Session {
    async fn set(&mut self, draft: DraftId, entry: EntryOfDraft) -> Out<()> {
        self.statement("set draft entry").await?;
        self.passes(&entry)?;
        let key = (draft, entry.kind, entry.subject.clone());
        let taken = |tables: &Tables, me| tables.draft.draft_entries.key_taken(me, &key);
        if self.meets(taken).await? {
            let replace = |row: &mut EntryOfDraft| row.clone_from(&entry);
            self.change_row(key, |_, _| true, replace).await?;
        } else {
            self.keep(key, None, entry.clone()).await?;
        }
        let Some(revision) = entry.revision else {
            return Ok(());
        };
        let name = match entry.kind {
            EntryKind::ImportBase => "draft_entry_import_base_revision_id_fkey",
            EntryKind::Fragment => "draft_entry_fragment_revision_id_fkey",
            EntryKind::Profile => "draft_entry_profile_revision_id_fkey",
            EntryKind::Assignment => "draft_entry_assignment_revision_id_fkey",
        };
        let stands = self.look(|tables, eye| revision_stands(tables, eye, entry.kind, revision));
        self.check(name, stands)
    }
}

/// Whether a revision that an entry names is of its kind and stands.
fn revision_stands(tables: &Tables, eye: Eye, kind: EntryKind, of: RevisionId) -> bool {
    match (kind, of) {
        (EntryKind::ImportBase, RevisionId::ImportBase(id)) => {
            tables.head.import_bases.get(eye, &id).is_some()
        }
        (EntryKind::Fragment, RevisionId::Fragment(id)) => {
            tables.head.fragments.get(eye, &id).is_some()
        }
        (EntryKind::Profile, RevisionId::Profile(id)) => {
            tables.head.profiles.get(eye, &id).is_some()
        }
        (EntryKind::Assignment, RevisionId::Assignment(id)) => {
            tables.head.assignments.get(eye, &id).is_some()
        }
        _ => false,
    }
}

impl DraftReads for Session {}

impl DraftWrites for Session {}

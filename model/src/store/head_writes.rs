//! Source revisions, their references and heads, as they are written.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::revision::Etag;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AssignmentRevisionRow, Authorship, FragmentRevisionRow, Guard, HeadMove, ImportBaseRow, Insert,
    InsertWith, NewAssignment, NewFragment, NewHead, NewImportBase, NewProfile, NewReferences,
    ProfileRevisionRow, ReferenceRow, Save, StoreError, Written,
};
use bronzeward_machineconfig::secret::reference::Declarations;
use bronzeward_machineconfig::secret::sanitized::Sanitized;
use bronzeward_words::id::{
    AssignmentRevisionId, FragmentRevisionId, HeadId, ImportBaseRevisionId, MachineId,
    ProfileRevisionId, RevisionId,
};
use bronzeward_words::{HeadKind, ReferenceKind};

use crate::pg::session::Session;
use crate::pg::{Eye, Table};
use crate::store::guard::Columns;
use crate::store::head::{Fragment, Head, Import, References};
use crate::store::kept::{Out, kept};
use crate::store::parent::head_bits;
use crate::store::statement::set;

kept!(Fragment as "fragment_revision", |_: FragmentRevisionId, of| {
    parents {
        cluster_id: of.row.cluster,
        draft_id: of.draft,
        claim_id: of.claim,
        author_id: of.row.author.principal,
    }
});

kept!(ProfileRevisionRow as "profile_revision", |_: ProfileRevisionId, row| {
    parents { cluster_id: row.cluster }
});

kept!(ImportBaseRow as "import_base_revision", |_: ImportBaseRevisionId, _| {});
kept!(AssignmentRevisionRow as "assignment_revision", |_: AssignmentRevisionId, _| {});

kept!(Head as "head", |id: HeadId, head| {
    lock Head(head_bits(id))
    checks { "mch_id_check": head.kind != HeadKind::Assignment || assigned(head).is_some() }
    unique { "head_name_key": Some((head.kind, head.row.cluster, &head.row.subject)) }
    parents { machine_id: assigned(head) }
});

/// The machine of an assignment's head.
fn assigned(head: &Head) -> Option<MachineId> {
    let machine = MachineId::parse(&head.row.subject).ok();
    machine.filter(|_| head.kind == HeadKind::Assignment)
}

/// What a text declares but its references, which come as rows.
fn embedded(text: &Sanitized) -> Declarations {
    Declarations {
        references: BTreeMap::new(),
        embedded: text.declarations().embedded.clone(),
    }
}

fn declare(declarations: &mut Declarations, rows: &[ReferenceRow]) {
    let rows = rows.iter().map(|row| (row.name.clone(), row.declaration));
    declarations.references.extend(rows);
}

impl InsertWith<NewFragment, Sanitized> for Session {
    async fn insert_with(&mut self, new: &NewFragment, text: &Sanitized) -> Out<()> {
        self.statement("insert fragment revision").await?;
        let row = FragmentRevisionRow {
            id: new.id,
            cluster: new.written.cluster,
            name: new.name.clone(),
            layer: new.layer,
            document: text.document().to_owned(),
            declarations: embedded(text),
            author: new.written.by,
            created_at: new.written.at,
        };
        let fragment = Fragment {
            row,
            draft: new.written.draft,
            claim: new.claim,
        };
        self.add_row(new.id, fragment).await
    }
}

impl InsertWith<NewImportBase, Sanitized> for Session {
    async fn insert_with(&mut self, new: &NewImportBase, text: &Sanitized) -> Out<()> {
        self.statement("insert import base").await?;
        let written = &new.written;
        let row = ImportBaseRow {
            id: new.id,
            cluster: written.cluster,
            machine: new.machine,
            document: text.document().to_owned(),
            declarations: embedded(text),
            configuration_digest: *new.baseline.configuration_digest.as_bytes(),
            canonical: text.canonical_document().to_owned(),
            canonical_digest: text.canonical().map(|it| *it.digest.as_bytes()),
            author: written.by,
            created_at: written.at,
        };
        self.add_row(new.id, row).await?;
        let import = Import {
            draft: written.draft,
            claim: new.claim,
            adoption: new.adoption,
            baseline: new.baseline.clone(),
        };
        self.put(new.id, import)?;
        self.follow("import_base_revision_draft_id_fkey", written.draft.into())
            .await?;
        self.follow("import_base_revision_claim_id_fkey", new.claim.into())
            .await?;
        let author = written.by.principal;
        self.follow("import_base_revision_author_id_fkey", author.into())
            .await?;
        let name = "import_base_revision_cluster_id_machine_id_fkey";
        self.machine_of(written, new.machine, name).await
    }
}

impl Insert<NewProfile> for Session {
    async fn insert(&mut self, new: &NewProfile) -> Out<()> {
        self.statement("insert profile revision").await?;
        let written = &new.written;
        let row = ProfileRevisionRow {
            id: new.id,
            cluster: written.cluster,
            name: new.name.clone(),
            content: new.content.clone(),
            author: written.by,
            created_at: written.at,
        };
        self.add_row(new.id, row).await?;

        self.follow("profile_revision_draft_id_fkey", written.draft.into())
            .await?;
        let author = written.by.principal;
        self.follow("profile_revision_author_id_fkey", author.into())
            .await?;
        if new.content.fragments.is_empty() {
            return Ok(());
        }
        self.statement("insert profile pins").await?;
        for pin in &new.content.fragments {
            let name = "profile_pin_fragment_revision_id_fkey";
            self.check(name, self.version::<_, Fragment>(pin).is_some())?;
        }
        Ok(())
    }
}

impl Insert<NewAssignment> for Session {
    async fn insert(&mut self, new: &NewAssignment) -> Out<()> {
        self.statement("insert assignment revision").await?;
        let written = &new.written;
        let row = AssignmentRevisionRow {
            id: new.id,
            cluster: written.cluster,
            machine: new.machine,
            content: new.content.clone(),
            author: written.by,
            created_at: written.at,
        };
        self.add_row(new.id, row).await?;
        self.follow("assignment_revision_draft_id_fkey", written.draft.into())
            .await?;
        let author = written.by.principal;
        self.follow("assignment_revision_author_id_fkey", author.into())
            .await?;
        let name = "assignment_revision_cluster_id_machine_id_fkey";
        self.machine_of(written, new.machine, name).await?;
        let profiles = &new.content.profiles;
        if !profiles.is_empty() {
            self.statement("insert assigned profiles").await?;
            if profiles.iter().collect::<BTreeSet<_>>().len() < profiles.len() {
                let name = "assignment_profile_assignment_revision_id_name_key";
                return self.fail(StoreError::Unique(name));
            }
        }
        if new
            .content
            .fragments
            .values()
            .any(|names| !names.is_empty())
        {
            self.statement("insert assigned fragments").await?;
        }
        Ok(())
    }
}

impl Insert<NewReferences> for Session {
    async fn insert(&mut self, new: &NewReferences) -> Out<()> {
        let (revision, cluster, rows) = (new.revision, new.cluster, &new.rows);
        if rows.is_empty() {
            return Ok(());
        }
        self.statement("insert references").await?;
        self.declare_references(revision, rows)?;
        for row in rows {
            let string = row.declaration.kind == ReferenceKind::String;
            let encoding = row.declaration.encoding.is_none() || string;
            self.check("reference_row_encoding", encoding)?;
            let own = row.kept.generation.cluster == cluster;
            self.check("reference_row_path", own)?;
        }
        let before = self.look(|tables, eye| {
            let found = tables.head.references.get(eye, &revision);
            found.cloned()
        });
        let mut all = before.unwrap_or(References {
            cluster,
            rows: BTreeMap::new(),
        });
        for row in rows {
            if all.rows.insert(row.name.clone(), row.clone()).is_some() {
                return self.fail(StoreError::Unique("reference_row_pkey"));
            }
        }
        self.put(revision, all)
    }
}

impl InsertWith<Vec<NewHead>, DbTime> for Session {
    async fn insert_with(&mut self, heads: &Vec<NewHead>, at: &DbTime) -> Out<()> {
        for new in heads {
            let (row, kind) = (new.row(*at), new.kind);
            self.add("insert head", new.id, Head { row, kind }).await?;
        }
        Ok(())
    }
}

impl Save<HeadId, HeadMove> for Session {
    async fn save(&mut self, of: HeadId, guard: &Guard, to: HeadMove) -> Out<Written> {
        let fits = |head: &Head, now| {
            let columns = Columns {
                revision: Some(head.row.etag.revision.0),
                ..Columns::default()
            };
            columns.satisfy(guard, now)
        };
        let next = |Head { row, .. }: &mut Head| {
            row.revision = to.revision;
            set(&mut row.layer, to.layer);
            row.etag = Etag::new(row.etag.revision.next(), to.token);
        };
        self.update_if("advance head", of, fits, next).await
    }
}

impl Session {
    /// Completes a revision's row by its references, which its own transaction inserts and
    /// no other may.
    fn declare_references(&mut self, revision: RevisionId, rows: &[ReferenceRow]) -> Out<()> {
        const WRITER: &str = "reference_row_same_writer";
        match revision {
            RevisionId::Fragment(id) => {
                let own = self.look(|tables, eye| own(&tables.head.fragments, eye, &id));
                let Some(mut fragment) = own else {
                    return self.fail(StoreError::Integrity(WRITER));
                };
                declare(&mut fragment.row.declarations, rows);
                self.put(id, fragment)
            }
            RevisionId::ImportBase(id) => {
                let own = self.look(|tables, eye| own(&tables.head.import_bases, eye, &id));
                let Some(mut base) = own else {
                    return self.fail(StoreError::Integrity(WRITER));
                };
                declare(&mut base.declarations, rows);
                self.put(id, base)
            }
            RevisionId::Assignment(_) | RevisionId::Profile(_) => {
                self.fail(StoreError::Integrity(WRITER))
            }
        }
    }

    /// The foreign key to a machine of the revision's cluster.
    async fn machine_of(
        &mut self,
        written: &Authorship,
        machine: MachineId,
        constraint: &'static str,
    ) -> Out<()> {
        let here = self.look(|tables, eye| {
            let row = tables.machine.machines.get(eye, &machine);
            row.is_some_and(|row| row.cluster == written.cluster)
        });
        self.check(constraint, here)?;
        self.follow(constraint, machine.into()).await
    }
}

/// A row that the looking transaction has inserted itself.
fn own<K: Ord + Clone, V: Clone>(table: &Table<K, V>, eye: Eye, key: &K) -> Option<V> {
    let committed = table.get(Eye::COMMITTED, key);
    match committed {
        Some(_) => None,
        None => table.get(eye, key).cloned(),
    }
}

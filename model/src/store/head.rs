//! Source revisions, their references, and heads as they are read.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::head::AssignmentAt;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AssignmentOf, AssignmentRevisionRow, BaseText, DigestKeysOf, Find, FragmentRevisionRow,
    HeadReads, HeadWrites, HeadsNamed, HeadsOf, ImportBaseRow, List, Page, Paged,
    ProfileRevisionRow, Read, ReferenceFilter, ReferenceRow, RevisionsOf,
};
use bronzeward_engine::rows::HeadRow;
use bronzeward_machineconfig::secret::envelope::Baseline;
use bronzeward_machineconfig::secret::reference;
use bronzeward_words::HeadKind;
use bronzeward_words::canonical::DigestKey;
use bronzeward_words::id::{
    AssignmentRevisionId, ClusterId, DraftId, FragmentRevisionId, HeadId, ImportBaseRevisionId,
    IngestionId, MachineId, PrincipalId, ProfileRevisionId, RevisionId,
};

use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::pg::{Eye, Row, Table, Tables};
use crate::store::kept::{Out, read_by};
use crate::store::page::{begin, paged};

tables! {
    HeadTables in head {
        fragments: FragmentRevisionId => Fragment,
        import_bases: ImportBaseRevisionId => ImportBaseRow,
        imports: ImportBaseRevisionId => Import,
        profiles: ProfileRevisionId => ProfileRevisionRow,
        assignments: AssignmentRevisionId => AssignmentRevisionRow,
        references: RevisionId => References,
        heads: HeadId => Head,
    }
}

/// A fragment revision with whose it is. Its declarations are whole once its references are
/// inserted, which its own transaction does.
#[derive(Clone)]
pub struct Fragment {
    pub row: FragmentRevisionRow,
    pub draft: DraftId,
    pub claim: IngestionId,
}

/// What an import base's row does not show: whose it is, and its baseline.
#[derive(Clone)]
pub struct Import {
    pub draft: DraftId,
    pub claim: IngestionId,
    pub adoption: bool,
    pub baseline: Baseline,
}

/// The reference rows of a revision.
#[derive(Clone, Debug)]
pub struct References {
    pub cluster: ClusterId,
    pub rows: BTreeMap<reference::Name, ReferenceRow>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Head {
    pub row: HeadRow,
    pub kind: HeadKind,
}

impl Row<FragmentRevisionId> for Fragment {}
impl Row<ImportBaseRevisionId> for Import {}
impl Row<ProfileRevisionId> for ProfileRevisionRow {}
impl Row<AssignmentRevisionId> for AssignmentRevisionRow {}

read_by!(HeadId => HeadRow, "read head", |head: Head| head.row);

/// The rows of the given keys that exist, by key.
fn rows_of<K: Ord + Clone, V: Clone>(table: &Table<K, V>, eye: Eye, ids: &BTreeSet<K>) -> Vec<V> {
    let rows = ids.iter().filter_map(|id| table.get(eye, id));
    rows.cloned().collect()
}

/// Who wrote a revision, where it is there.
pub(crate) fn author(tables: &Tables, eye: Eye, of: RevisionId) -> Option<PrincipalId> {
    let signed = match of {
        RevisionId::Assignment(id) => tables.head.assignments.get(eye, &id)?.author,
        RevisionId::Fragment(id) => tables.head.fragments.get(eye, &id)?.row.author,
        RevisionId::ImportBase(id) => tables.head.import_bases.get(eye, &id)?.author,
        RevisionId::Profile(id) => tables.head.profiles.get(eye, &id)?.author,
    };
    Some(signed.principal)
}

impl Read<AssignmentOf, AssignmentAt> for Session {
    async fn read(&mut self, of: AssignmentOf) -> Out<Option<AssignmentAt>> {
        let own = |Head { row, .. }: &Head| match row.id {
            HeadId::Assignment(head) if row.subject == of.0.as_str() => Some(AssignmentAt {
                head,
                revision: row.etag.revision,
            }),
            _ => None,
        };
        Ok(self.select("read assignment head", own).await?.pop())
    }
}

impl List<HeadsOf, HeadId, HeadRow> for Session {
    async fn list(&mut self, of: &HeadsOf, page: &Page<HeadId>) -> Out<Paged<HeadRow>> {
        let pick = |Head { row, kind }: &Head| {
            (*kind == of.0 && of.1.is_none_or(|of| row.cluster == of)).then(|| row.clone())
        };
        self.page("read heads", page, |head: &Head| head.row.created_at, pick)
            .await
    }
}

impl Find<HeadsNamed, HeadRow> for Session {
    async fn find(&mut self, HeadsNamed(cluster, of, subjects): &HeadsNamed) -> Out<Vec<HeadRow>> {
        let pick = |Head { row, kind }: &Head| {
            let named = kind == of && row.cluster == *cluster && subjects.contains(&row.subject);
            named.then(|| row.clone())
        };
        self.select("read heads by subject", pick).await
    }
}

impl Find<BTreeSet<FragmentRevisionId>, FragmentRevisionRow> for Session {
    async fn find(&mut self, ids: &BTreeSet<FragmentRevisionId>) -> Out<Vec<FragmentRevisionRow>> {
        let rows: Vec<Fragment> = self
            .query("read fragment revisions", |tables, eye| {
                rows_of(&tables.head.fragments, eye, ids)
            })
            .await?;
        // A revision's references came with it, so that its row is whole.
        self.statement("read references").await?;
        Ok(rows.into_iter().map(|fragment| fragment.row).collect())
    }
}

impl Read<ImportBaseRevisionId, ImportBaseRow> for Session {
    async fn read(&mut self, id: ImportBaseRevisionId) -> Out<Option<ImportBaseRow>> {
        let row = self
            .query("read import base", |tables, eye| {
                tables.head.import_bases.get(eye, &id).cloned()
            })
            .await?;
        if row.is_some() {
            self.statement("read references").await?;
        }
        Ok(row)
    }
}

impl Find<BTreeSet<ImportBaseRevisionId>, BaseText> for Session {
    async fn find(&mut self, ids: &BTreeSet<ImportBaseRevisionId>) -> Out<Vec<BaseText>> {
        let rows: Vec<ImportBaseRow> = self
            .query("read import bases", |tables, eye| {
                rows_of(&tables.head.import_bases, eye, ids)
            })
            .await?;
        self.statement("read references").await?;
        let texts = rows.into_iter().map(|row| BaseText {
            id: row.id,
            document: row.document,
            declarations: row.declarations,
        });
        Ok(texts.collect())
    }
}

impl Find<BTreeSet<ProfileRevisionId>, ProfileRevisionRow> for Session {
    async fn find(&mut self, ids: &BTreeSet<ProfileRevisionId>) -> Out<Vec<ProfileRevisionRow>> {
        let rows = self
            .query("read profile revisions", |tables, eye| {
                rows_of(&tables.head.profiles, eye, ids)
            })
            .await?;
        self.statement("read profile pins").await?;
        Ok(rows)
    }
}

impl Find<BTreeSet<AssignmentRevisionId>, AssignmentRevisionRow> for Session {
    async fn find(
        &mut self,
        ids: &BTreeSet<AssignmentRevisionId>,
    ) -> Out<Vec<AssignmentRevisionRow>> {
        let rows = self
            .query("read assignment revisions", |tables, eye| {
                rows_of(&tables.head.assignments, eye, ids)
            })
            .await?;
        self.statement("read assigned profiles").await?;
        self.statement("read assigned fragments").await?;
        Ok(rows)
    }
}

impl List<RevisionsOf, RevisionId, RevisionId> for Session {
    async fn list(&mut self, of: &RevisionsOf, page: &Page<RevisionId>) -> Out<Paged<RevisionId>> {
        self.query("read revisions of head", |tables, eye| {
            let rows = begin(revisions(tables, eye, &of.0).into_iter(), page, |row| row.0);
            paged(rows.filter_map(|((_, id), own)| own.then_some(id)), page)
        })
        .await
    }
}

impl Find<ReferenceFilter, ReferenceRow> for Session {
    async fn find(&mut self, filter: &ReferenceFilter) -> Out<Vec<ReferenceRow>> {
        self.query("read references", |tables, eye| {
            let mut rows: Vec<&ReferenceRow> = match filter {
                ReferenceFilter::Of(revisions) => {
                    let references = &tables.head.references;
                    let found = revisions.iter().filter_map(|of| references.get(eye, of));
                    found.flat_map(|of| of.rows.values()).collect()
                }
                ReferenceFilter::Named(cluster, names) => rows_of_cluster(tables, eye, *cluster)
                    .filter(|row| names.contains(&row.name))
                    .collect(),
                ReferenceFilter::Digests(cluster, digests) => {
                    rows_of_cluster(tables, eye, *cluster)
                        .filter(|row| digests.contains(&row.kept.keyed_digest))
                        .collect()
                }
            };
            rows.sort_by_key(|row| &row.name);
            rows.into_iter().cloned().collect()
        })
        .await
    }
}

impl Find<DigestKeysOf, DigestKey> for Session {
    async fn find(&mut self, &DigestKeysOf(cluster): &DigestKeysOf) -> Out<Vec<DigestKey>> {
        self.query("read digest keys", |tables, eye| {
            let rows = rows_of_cluster(tables, eye, cluster);
            let keys = rows.map(|row| {
                (
                    row.kept.digest_key.name.clone(),
                    row.kept.digest_key.version,
                )
            });
            let keys: BTreeSet<(String, i64)> = keys.collect();
            let keys = keys.into_iter();
            keys.map(|(name, version)| DigestKey { name, version })
                .collect()
        })
        .await
    }
}

impl HeadReads for Session {}

fn rows_of_cluster(
    tables: &Tables,
    eye: Eye,
    cluster: ClusterId,
) -> impl Iterator<Item = &ReferenceRow> {
    let found = tables.head.references.values(eye);
    let found = found.filter(move |found| found.cluster == cluster);
    found.flat_map(|found| found.rows.values())
}

/// Every revision of the head's kind, with its time and whether it is the head's own.
fn revisions(tables: &Tables, eye: Eye, head: &HeadRow) -> Vec<((DbTime, RevisionId), bool)> {
    let named = |cluster, name: &str| cluster == head.cluster && name == head.subject;
    match head.id {
        HeadId::Fragment(_) => {
            let rows = tables
                .head
                .fragments
                .values(eye)
                .map(|fragment| &fragment.row);
            let told = rows.map(|row| {
                let place = (row.created_at, RevisionId::Fragment(row.id));
                (place, named(row.cluster, row.name.as_str()))
            });
            told.collect()
        }
        HeadId::Profile(_) => {
            let rows = tables.head.profiles.values(eye);
            let told = rows.map(|row| {
                let place = (row.created_at, RevisionId::Profile(row.id));
                (place, named(row.cluster, row.name.as_str()))
            });
            told.collect()
        }
        HeadId::Assignment(_) => {
            let machine = MachineId::parse(&head.subject).ok();
            let rows = tables.head.assignments.values(eye);
            let told = rows.map(|row| {
                let place = (row.created_at, RevisionId::Assignment(row.id));
                (place, Some(row.machine) == machine)
            });
            told.collect()
        }
    }
}

impl HeadWrites for Session {}

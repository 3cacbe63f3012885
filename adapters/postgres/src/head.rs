//! Heads, source revisions and references as they are read.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::head::{AssignmentAt, AssignmentContent, ProfileContent};
use bronzeward_engine::ports::store::{
    AssignmentOf, AssignmentRevisionRow, BaseText, DigestKeysOf, Find, FragmentRevisionRow,
    HeadReads, HeadWrites, HeadsNamed, HeadsOf, ImportBaseRow, List, Page, Paged,
    ProfileRevisionRow, Read, ReferenceFilter, ReferenceRow, RevisionsOf,
};
use bronzeward_engine::rows::HeadRow;
use bronzeward_machineconfig::secret::envelope::Kept;
use bronzeward_machineconfig::secret::generation::GenerationPath;
use bronzeward_machineconfig::secret::reference;
use bronzeward_machineconfig::secret::reference::{Declaration, Declarations};
use bronzeward_machineconfig::text::path::Path;
use bronzeward_words::canonical::DigestKey;
use bronzeward_words::id::{
    AssignmentRevisionId, FragmentRevisionId, HeadId, ImportBaseRevisionId, ProfileRevisionId,
    RevisionId,
};
use bronzeward_words::name::Name;
use bronzeward_words::{EmbeddedFormat, Encoding, Layer, ReferenceKind};
use diesel::prelude::*;

use crate::convert::{Out, fault};
use crate::page::begin;
use crate::schema::{
    assignment_fragment, assignment_profile, assignment_revision, fragment_revision, head,
    import_base_revision, profile_pin, profile_revision, reference_row,
};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Decode, Encode, raws};
use crate::stored::spelling::{parts, spelled, texts};
use crate::stored::{Loaded, Stored, loaded, narrow, stored};

texts!(Name, reference::Name, ReferenceKind, Encoding);

spelled! {
    GenerationPath as String, |it| it.to_string(), |text| Self::parse(&text);
    // The embedded documents, as `[{"path", "format"}]`; references are rows of their own.
    Declarations as serde_json::Value, |it| embedded_json(it), |json| {
        Some(Self { references: BTreeMap::new(), embedded: embedded(&json)? })
    };
}

parts!(Declaration { kind: ReferenceKind, version: u64, encoding: Option<Encoding> });
parts!(Kept {
    generation: GenerationPath,
    keyed_digest: [u8; 32],
    digest_key: DigestKey
});

stored!(HeadRow in head {
    id,
    cluster: cluster_id,
    subject,
    layer,
    revision: revision_id,
    etag: (head_revision, etag_token),
    created_at,
} by HeadId);
stored!(ReferenceRow in reference_row {
    name,
    declaration: (kind, version, encoding),
    kept: (generation_path, keyed_digest, digest_key),
});
loaded!(FragmentRevisionRow in fragment_revision {
    id,
    cluster: cluster_id,
    name,
    layer,
    document,
    declarations: embedded,
    author: (author_id, author_role),
    created_at,
});
loaded!(BaseText in import_base_revision { id, document, declarations: embedded });
loaded!(ImportBaseRow in import_base_revision {
    id,
    cluster: cluster_id,
    machine: machine_id,
    document,
    declarations: embedded,
    configuration_digest,
    canonical,
    canonical_digest,
    author: (author_id, author_role),
    created_at,
});
loaded!(ProfileRevisionRow in profile_revision {
    id,
    cluster: cluster_id,
    name,
    author: (author_id, author_role),
    created_at,
} beside (content: ProfileContent));
loaded!(AssignmentRevisionRow in assignment_revision {
    id,
    cluster: cluster_id,
    machine: machine_id,
    author: (author_id, author_role),
    created_at,
} beside (content: AssignmentContent));
fn embedded_json(declarations: &Declarations) -> serde_json::Value {
    declarations
        .embedded
        .iter()
        .map(
            |(path, format)| serde_json::json!({"path": path.written(), "format": format.as_str()}),
        )
        .collect()
}

fn embedded(json: &serde_json::Value) -> Out<BTreeMap<Path, EmbeddedFormat>> {
    let items = json.as_array().ok_or_else(fault)?;
    items
        .iter()
        .map(|item| {
            let text = |member: &str| {
                let value = item.get(member);
                value.and_then(serde_json::Value::as_str).ok_or_else(fault)
            };
            let path = Path::parse(text("path")?).map_err(|_| fault())?;
            Ok((
                path,
                EmbeddedFormat::parse(text("format")?).ok_or_else(fault)?,
            ))
        })
        .collect()
}

impl<M: Access> PgRows<M> {
    /// The references that each of these revisions declares.
    async fn declared(
        &mut self,
        revisions: Vec<String>,
    ) -> Out<BTreeMap<String, BTreeMap<reference::Name, Declaration>>> {
        let query = reference_row::table
            .filter(reference_row::revision_id.eq_any(revisions))
            .select((reference_row::revision_id, ReferenceRow::COLUMNS));
        let rows: Vec<(String, ReferenceRow)> = self.rows(query).await?;
        let mut found: BTreeMap<_, BTreeMap<_, _>> = BTreeMap::new();
        for (of, row) in rows {
            found
                .entry(of)
                .or_default()
                .insert(row.name, row.declaration);
        }
        Ok(found)
    }
}

impl<M: Access> Read<AssignmentOf, AssignmentAt> for PgRows<M> {
    async fn read(&mut self, of: AssignmentOf) -> Out<Option<AssignmentAt>> {
        let own = head::table.filter(head::machine_id.eq(of.0.raw()));
        self.row(own.select((head::id, head::head_revision))).await
    }
}

impl<M: Access> List<HeadsOf, HeadId, HeadRow> for PgRows<M> {
    async fn list(&mut self, of: &HeadsOf, page: &Page<HeadId>) -> Out<Paged<HeadRow>> {
        let of_kind = head::table.filter(head::kind.eq(of.0.raw()));
        let mut query = of_kind.select(HeadRow::COLUMNS).into_boxed();
        narrow!(query, head { cluster_id: of.1 });
        self.page(begin(query, page, "head", "created_at"), page)
            .await
    }
}

impl<M: Access> Find<HeadsNamed, HeadRow> for PgRows<M> {
    async fn find(
        &mut self,
        HeadsNamed(cluster, kind, subjects): &HeadsNamed,
    ) -> Out<Vec<HeadRow>> {
        let query = head::table
            .filter(head::kind.eq(kind.raw()))
            .filter(head::cluster_id.eq(cluster.raw()))
            .filter(head::subject.eq_any(raws(subjects)))
            .order(head::id);
        self.rows(query.select(HeadRow::COLUMNS)).await
    }
}

impl<M: Access> Find<BTreeSet<FragmentRevisionId>, FragmentRevisionRow> for PgRows<M> {
    async fn find(&mut self, ids: &BTreeSet<FragmentRevisionId>) -> Out<Vec<FragmentRevisionRow>> {
        let query = fragment_revision::table
            .filter(fragment_revision::id.eq_any(raws(ids)))
            .order(fragment_revision::id)
            .select(FragmentRevisionRow::COLUMNS);
        let mut rows: Vec<FragmentRevisionRow> = self.rows(query).await?;
        let mut declared = self.declared(raws(ids)).await?;
        for row in &mut rows {
            row.declarations.references = declared.remove(row.id.as_str()).unwrap_or_default();
        }
        Ok(rows)
    }
}

impl<M: Access> Read<ImportBaseRevisionId, ImportBaseRow> for PgRows<M> {
    async fn read(&mut self, of: ImportBaseRevisionId) -> Out<Option<ImportBaseRow>> {
        let row = import_base_revision::table.find(of.raw());
        let mut found: Option<ImportBaseRow> = self.row(row.select(ImportBaseRow::COLUMNS)).await?;
        if let Some(row) = &mut found {
            let mut declared = self.declared(vec![of.raw()]).await?;
            row.declarations.references = declared.remove(of.as_str()).unwrap_or_default();
        }
        Ok(found)
    }
}

impl<M: Access> Find<BTreeSet<ImportBaseRevisionId>, BaseText> for PgRows<M> {
    async fn find(&mut self, ids: &BTreeSet<ImportBaseRevisionId>) -> Out<Vec<BaseText>> {
        let query = import_base_revision::table.filter(import_base_revision::id.eq_any(raws(ids)));
        let mut rows: Vec<BaseText> = self.rows(query.select(BaseText::COLUMNS)).await?;
        // The server would sort them with their documents.
        rows.sort_by_key(|row| row.id);
        let mut declared = self.declared(raws(ids)).await?;
        for row in &mut rows {
            row.declarations.references = declared.remove(row.id.as_str()).unwrap_or_default();
        }
        Ok(rows)
    }
}

impl<M: Access> Find<BTreeSet<ProfileRevisionId>, ProfileRevisionRow> for PgRows<M> {
    async fn find(&mut self, ids: &BTreeSet<ProfileRevisionId>) -> Out<Vec<ProfileRevisionRow>> {
        let query = profile_revision::table
            .filter(profile_revision::id.eq_any(raws(ids)))
            .order(profile_revision::id)
            .select((profile_revision::id, ProfileRevisionRow::COLUMNS));
        let rows: Vec<(String, Loaded<ProfileRevisionRow>)> = self.load(query).await?;
        let of = profile_pin::profile_revision_id;
        let query = profile_pin::table
            .filter(of.eq_any(raws(ids)))
            .order(profile_pin::position)
            .select((of, profile_pin::fragment_revision_id));
        let mut pins: BTreeMap<String, Vec<FragmentRevisionId>> = BTreeMap::new();
        for (of, pin) in self.rows::<(String, FragmentRevisionId), _>(query).await? {
            pins.entry(of).or_default().push(pin);
        }
        let rows = rows.into_iter().map(|(revision, row)| {
            let fragments = pins.remove(&revision).unwrap_or_default();
            ProfileRevisionRow::decode((row, ProfileContent { fragments }))
        });
        rows.collect()
    }
}

impl<M: Access> Find<BTreeSet<AssignmentRevisionId>, AssignmentRevisionRow> for PgRows<M> {
    async fn find(
        &mut self,
        ids: &BTreeSet<AssignmentRevisionId>,
    ) -> Out<Vec<AssignmentRevisionRow>> {
        let query = assignment_revision::table
            .filter(assignment_revision::id.eq_any(raws(ids)))
            .order(assignment_revision::id)
            .select((assignment_revision::id, AssignmentRevisionRow::COLUMNS));
        let rows: Vec<(String, Loaded<AssignmentRevisionRow>)> = self.load(query).await?;
        let mut contents: BTreeMap<String, AssignmentContent> = BTreeMap::new();
        let of = assignment_profile::assignment_revision_id;
        let query = assignment_profile::table
            .filter(of.eq_any(raws(ids)))
            .order(assignment_profile::position)
            .select((of, assignment_profile::name));
        for (of, name) in self.rows::<(String, Name), _>(query).await? {
            contents.entry(of).or_default().profiles.push(name);
        }
        let of = assignment_fragment::assignment_revision_id;
        let query = assignment_fragment::table
            .filter(of.eq_any(raws(ids)))
            .order(assignment_fragment::position)
            .select((of, assignment_fragment::layer, assignment_fragment::name));
        for (of, layer, name) in self.rows::<(String, Layer, Name), _>(query).await? {
            let layers = &mut contents.entry(of).or_default().fragments;
            layers.entry(layer).or_default().push(name);
        }
        let rows = rows.into_iter().map(|(of, row)| {
            AssignmentRevisionRow::decode((row, contents.remove(&of).unwrap_or_default()))
        });
        rows.collect()
    }
}

impl<M: Access> List<RevisionsOf, RevisionId, RevisionId> for PgRows<M> {
    async fn list(
        &mut self,
        RevisionsOf(of): &RevisionsOf,
        page: &Page<RevisionId>,
    ) -> Out<Paged<RevisionId>> {
        macro_rules! revisions {
            ($table:ident.$subject:ident) => {{
                let own = $table::table
                    .filter($table::cluster_id.eq(of.cluster.raw()))
                    .filter($table::$subject.eq(of.subject.clone()));
                let query = own.select($table::id).into_boxed();
                let query = begin(query, page, stringify!($table), "created_at");
                self.page(query, page).await
            }};
        }
        match of.id {
            HeadId::Fragment(_) => revisions!(fragment_revision.name),
            HeadId::Profile(_) => revisions!(profile_revision.name),
            HeadId::Assignment(_) => revisions!(assignment_revision.machine_id),
        }
    }
}

impl<M: Access> Find<ReferenceFilter, ReferenceRow> for PgRows<M> {
    async fn find(&mut self, filter: &ReferenceFilter) -> Out<Vec<ReferenceRow>> {
        use reference_row::dsl;
        let all = reference_row::table
            .select(ReferenceRow::COLUMNS)
            .into_boxed();
        let query = match filter {
            ReferenceFilter::Of(revisions) => all.filter(dsl::revision_id.eq_any(raws(revisions))),
            ReferenceFilter::Named(cluster, names) => all
                .filter(dsl::cluster_id.eq(cluster.raw()))
                .filter(dsl::name.eq_any(raws(names))),
            ReferenceFilter::Digests(cluster, digests) => all
                .filter(dsl::cluster_id.eq(cluster.raw()))
                .filter(dsl::keyed_digest.eq_any(raws(digests)))
                .order((dsl::name, dsl::revision_id)),
        };
        let mut rows: Vec<ReferenceRow> = self.rows(query).await?;
        rows.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(rows)
    }
}

impl<M: Access> Find<DigestKeysOf, DigestKey> for PgRows<M> {
    async fn find(&mut self, &DigestKeysOf(cluster): &DigestKeysOf) -> Out<Vec<DigestKey>> {
        use reference_row::dsl;
        let query = dsl::reference_row
            .filter(dsl::cluster_id.eq(cluster.to_string()))
            .select(dsl::digest_key)
            .distinct()
            .order(dsl::digest_key);
        self.rows(query).await
    }
}

impl<M: Access> HeadReads for PgRows<M> {}

impl HeadWrites for PgTx {}

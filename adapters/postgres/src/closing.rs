//! Rewrites what earlier versions stored with secrets in clear.
//!
//! It runs with the service stopped. The rows are immutable for everybody else: their
//! triggers are off within this one transaction, and a release's bytes, digest and
//! dependencies stay as they are.

use bronzeward_engine::ports::provider::written_digest_key;
use bronzeward_engine::ports::store::{ReferenceRow, StoreError};
use bronzeward_machineconfig::secret::sanitized::Sanitized;
use bronzeward_machineconfig::secret::taken;
use bronzeward_machineconfig::secret::taken::Taken;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::IngestionId;
use bronzeward_words::id::RevisionId;
use diesel::prelude::*;
use diesel::sql_types::{BigInt, Binary, Jsonb, Nullable, Text};

use crate::convert::{fault, id};
use crate::session::{ConnectError, Limits, Session, Settings};
use crate::stored::raw::Decode;
use crate::tx::{Mode, Transaction};

/// A source of an earlier version, and the claim of its ingestion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Source {
    pub revision: RevisionId,
    pub claim: IngestionId,
}

/// What a source becomes.
pub struct Rewritten {
    pub source: Source,
    pub sanitized: Sanitized,
    pub references: Vec<ReferenceRow>,
    pub taken: Vec<Taken>,
}

/// Hides what was found in a text that was derived from sources; none where it holds none.
pub type Hide<'a> = &'a (dyn Fn(&str) -> Option<String> + Sync);

#[derive(QueryableByName)]
struct Found {
    #[diesel(sql_type = Text)]
    revision: String,
    #[diesel(sql_type = Text)]
    claim: String,
}

/// A text that was derived from sources, by the keys of its row.
#[derive(QueryableByName)]
struct Derived {
    #[diesel(sql_type = Text)]
    one: String,
    #[diesel(sql_type = Text)]
    other: String,
    #[diesel(sql_type = Text)]
    text: String,
}

/// The immutable tables that are rewritten, and the triggers that keep them so.
const TRIGGERS: &[(&str, &str)] = &[
    ("fragment_revision", "fragment_revision_immutable"),
    ("import_base_revision", "import_base_revision_immutable"),
    ("reference_row", "reference_row_same_writer"),
    ("provenance", "provenance_immutable"),
    (
        "dependency_reproduction",
        "dependency_reproduction_immutable",
    ),
    ("release_machine", "release_machine_immutable"),
    ("plan", "plan_immutable"),
    ("preview_result", "preview_result_immutable"),
    ("idempotency_record", "idempotency_record_immutable"),
];

/// Derived texts: what a row is called, how it is read and how it is written.
const DERIVED: &[(&str, &str, &str)] = &[
    (
        "review",
        "SELECT release_id::text AS one, machine_id::text AS other, review_configuration AS text \
         FROM release_machine WHERE review_configuration IS NOT NULL",
        // What is desired holds the same values, and the next publication compiles it again.
        "UPDATE release_machine SET review_configuration = $3, desired = NULL, \
         inputs_digest = NULL \
         WHERE release_id = $1 AND machine_id = $2",
    ),
    (
        "plan",
        "SELECT id::text AS one, machine_id::text AS other, evidence::text AS text FROM plan",
        "UPDATE plan SET evidence = $3::jsonb WHERE id = $1 AND machine_id = $2",
    ),
    (
        "preview",
        "SELECT preview_id::text AS one, '' AS other, body::text AS text FROM preview_result",
        "UPDATE preview_result SET body = $3::jsonb WHERE preview_id = $1 AND $2 = ''",
    ),
    (
        "answer",
        "SELECT principal_id::text AS one, key AS other, body AS text FROM idempotency_record",
        "UPDATE idempotency_record SET body = $3 WHERE principal_id = $1 AND key = $2",
    ),
];

pub struct Closing(Session);

impl Closing {
    pub async fn open(settings: &Settings) -> Result<Self, StoreError> {
        let limits = Limits {
            statement: std::time::Duration::ZERO,
            idle_in_transaction: std::time::Duration::ZERO,
            ..Limits::default()
        };
        let session = Session::connect(&settings.clone().limited(limits)).await;
        session.map(Self).map_err(ConnectError::outage)
    }

    /// The sources whose ingestion did not say what it took: earlier versions'.
    pub async fn sources(self) -> Result<(Self, Vec<Source>), StoreError> {
        let mut tx = self.0.begin(Mode::Write).await?;
        let found: Vec<Found> = tx
            .load(diesel::sql_query(
                "SELECT r.id::text AS revision, r.claim_id::text AS claim FROM (\
                 SELECT id::text AS id, claim_id FROM fragment_revision UNION ALL \
                 SELECT id::text, claim_id FROM import_base_revision) r \
                 JOIN ingestion c ON c.id = r.claim_id WHERE c.taken IS NULL ORDER BY r.id",
            ))
            .await?;
        let session = tx.commit_pinned().await?;
        let sources = found.iter().map(|row| {
            Ok(Source {
                revision: Decode::decode(row.revision.clone())?,
                claim: id(&row.claim)?,
            })
        });
        Ok((Self(session), sources.collect::<Result<_, StoreError>>()?))
    }

    /// Writes everything anew, or nothing. Gives the derived texts that held something.
    pub async fn close(self, all: &[Rewritten], hide: Hide<'_>) -> Result<Vec<String>, StoreError> {
        let mut tx = self.0.begin(Mode::Write).await?;
        switch(&mut tx, "DISABLE").await?;
        for one in all {
            source(&mut tx, one, hide).await?;
        }
        let mut changed = Vec::new();
        for (name, read, write) in DERIVED {
            let rows: Vec<Derived> = tx.load(diesel::sql_query(*read)).await?;
            for row in rows {
                let Some(text) = hide(&row.text) else {
                    continue;
                };
                let write = diesel::sql_query(*write)
                    .bind::<Text, _>(&row.one)
                    .bind::<Text, _>(&row.other)
                    .bind::<Text, _>(text);
                tx.execute(write).await?;
                // A key of a request is its client's own.
                let other = if *name == "answer" {
                    ""
                } else {
                    row.other.as_str()
                };
                changed.push(format!("{name} {} {other}", row.one).trim_end().to_owned());
            }
        }
        switch(&mut tx, "ENABLE").await?;
        tx.commit().await?;
        Ok(changed)
    }
}

async fn switch(tx: &mut Transaction, how: &str) -> Result<(), StoreError> {
    for (table, trigger) in TRIGGERS {
        tx.batch(&format!("ALTER TABLE {table} {how} TRIGGER {trigger}"))
            .await?;
    }
    Ok(())
}

async fn source(tx: &mut Transaction, one: &Rewritten, hide: Hide<'_>) -> Result<(), StoreError> {
    let revision = one.source.revision.to_string();
    let table = match one.source.revision {
        RevisionId::ImportBase(_) => "import_base_revision",
        _ => "fragment_revision",
    };
    #[derive(QueryableByName)]
    struct Canonical {
        #[diesel(sql_type = Text)]
        document: String,
        #[diesel(sql_type = Text)]
        canonical: String,
        #[diesel(sql_type = Text)]
        cluster: String,
    }
    let read = format!(
        "SELECT document, canonical, cluster_id::text AS cluster FROM {table} WHERE id = $1"
    );
    let row: Canonical = tx
        .one(diesel::sql_query(read).bind::<Text, _>(&revision))
        .await?;
    let document = one.sanitized.document();
    let canonical = match row.canonical == row.document {
        true => document.to_owned(),
        false => hide(&row.canonical).unwrap_or(row.canonical),
    };
    let write = format!(
        "UPDATE {table} SET document = $2, canonical = $3, \
         document_sha256 = sha256(convert_to($2, 'UTF8')) WHERE id = $1"
    );
    let write = diesel::sql_query(write)
        .bind::<Text, _>(&revision)
        .bind::<Text, _>(document)
        .bind::<Text, _>(canonical);
    tx.execute(write).await?;
    // A digest of the text as it was would confirm a guess of what stood in it.
    let digest = ConfigDigest::of(document.as_bytes()).as_bytes().to_vec();
    for write in [
        "UPDATE provenance SET source_digest = $2 WHERE source_revision_id = $1",
        "UPDATE provenance SET overridden_digest = $2 WHERE overridden_by = $1",
        "UPDATE dependency_reproduction SET source_digest = $2 WHERE source_revision_id = $1",
    ] {
        let write = diesel::sql_query(write)
            .bind::<Text, _>(&revision)
            .bind::<Binary, _>(&digest);
        tx.execute(write).await?;
    }
    for reference in &one.references {
        let declaration = reference.declaration;
        let version = i64::try_from(declaration.version).map_err(|_| fault())?;
        let insert = diesel::sql_query(
            "INSERT INTO reference_row (revision_id, name, kind, version, encoding, cluster_id, \
             generation_path, keyed_digest, digest_key) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) \
             ON CONFLICT (revision_id, name) DO NOTHING",
        )
        .bind::<Text, _>(&revision)
        .bind::<Text, _>(reference.name.as_str())
        .bind::<Text, _>(declaration.kind.as_str())
        .bind::<BigInt, _>(version)
        .bind::<Nullable<Text>, _>(declaration.encoding.map(|encoding| encoding.as_str()))
        .bind::<Text, _>(&row.cluster)
        .bind::<Text, _>(reference.kept.generation.to_string())
        .bind::<Binary, _>(reference.kept.keyed_digest.to_vec())
        .bind::<Text, _>(written_digest_key(&reference.kept.digest_key));
        tx.execute(insert).await?;
    }
    let write = diesel::sql_query("UPDATE ingestion SET taken = $2 WHERE id = $1")
        .bind::<Text, _>(one.source.claim.to_string())
        .bind::<Jsonb, _>(taken::to_json(&one.taken));
    tx.execute(write).await?;
    Ok(())
}

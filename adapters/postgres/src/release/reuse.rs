//! What a release takes over from earlier ones. The texts are copied inside the database.

use std::collections::BTreeMap;

use bronzeward_core::release::{RendererRecord, TransitKey};
use bronzeward_engine::ports::store::{CompiledIn, CompiledRow, Find, ReusedMachine};
use bronzeward_words::canonical::Digest;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{MachineId, ReleaseId};
use bronzeward_words::talos::MachineType;
use diesel::dsl::sql;
use diesel::prelude::*;
use diesel::sql_types::{Bool, Jsonb, Text};
use serde_json::{Value, json};

use crate::convert::{Out, fault};
use crate::schema::{dependency_encryption, release_machine};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::Encode;
use crate::stored::{Stored, loaded};

struct Compiled {
    machine: MachineId,
    inputs: Option<Digest>,
    machine_type: MachineType,
    configuration_digest: ConfigDigest,
    renderer: Option<RendererRecord>,
}

loaded!(Compiled in release_machine {
    machine: machine_id,
    inputs: inputs_digest,
    machine_type,
    configuration_digest,
    renderer: (contract, machinery_version, machinery_checksum, kubernetes_version),
});

/// Two statements: statistics do not know the newest release, and a join that they misjudge
/// compares each machine with every other.
impl<M: Access> Find<CompiledIn, CompiledRow> for PgRows<M> {
    async fn find(&mut self, of: &CompiledIn) -> Out<Vec<CompiledRow>> {
        use dependency_encryption::dsl;
        let keys = dsl::dependency_encryption
            .filter(dsl::release_id.eq(of.0.raw()))
            .select((
                dsl::machine_id,
                (dsl::provider_object, dsl::version, dsl::created),
            ));
        let keys: Vec<(MachineId, TransitKey)> = self.rows(keys).await?;
        let mut keys = BTreeMap::from_iter(keys);
        let own = release_machine::table
            .filter(release_machine::release_id.eq(of.0.raw()))
            .filter(release_machine::inputs_digest.is_not_null())
            .filter(sql::<Bool>(
                "sha256(convert_to(ciphertext, 'UTF8')) = ciphertext_digest",
            ))
            .order(release_machine::machine_id);
        let rows: Vec<Compiled> = self.rows(own.select(Compiled::COLUMNS)).await?;
        let rows = rows.into_iter().map(|row| {
            Ok(CompiledRow {
                machine: row.machine,
                inputs: row.inputs.ok_or_else(fault)?,
                machine_type: row.machine_type,
                configuration_digest: row.configuration_digest,
                key: keys.remove(&row.machine).ok_or_else(fault)?,
                renderer: row.renderer.ok_or_else(fault)?,
            })
        });
        rows.collect()
    }
}

/// Each table with the columns that are the new release's own, and those that are copied.
const TABLES: [(&str, &str, &str); 5] = [
    (
        "release_machine",
        "machine_id, assignment_head_id, assignment_revision_id, observation_id, observed",
        "import_base_revision_id, machine_type, platform, inputs_digest, configuration_digest, \
         ciphertext, ciphertext_digest, key_name, key_version, review_configuration, \
         review_notice, desired, validation_result, validated_at, contract, machinery_version, \
         machinery_checksum, kubernetes_version",
    ),
    (
        "dependency_encryption",
        "machine_id",
        "provider_object, version, created",
    ),
    (
        "provenance",
        "machine_id",
        "ordinal, reference, version, encoding, member, source_revision_id, source_digest, \
         source_path, occurrence, output, overridden_by, overridden_digest",
    ),
    (
        "dependency_reproduction",
        "machine_id",
        "source_revision_id, occurrence, source_digest, source_path, reference, version, \
         provider_object, created",
    ),
    (
        "dependency_effective",
        "machine_id",
        "reference, version, provider_object, created",
    ),
];

impl PgTx {
    pub(super) async fn take_over(&mut self, of: ReleaseId, all: &[ReusedMachine]) -> Out<()> {
        if all.is_empty() {
            return Ok(());
        }
        let machines: Value = all.iter().map(given).collect();
        for (table, own, copied) in TABLES {
            // OFFSET keeps it one probe of an index for each machine, however many releases there are.
            let copy = diesel::sql_query(format!(
                "INSERT INTO {table} (release_id, {own}, {copied}) SELECT $1, {own}, {copied} \
                 FROM jsonb_to_recordset($2) AS given (earlier text, machine_id text, \
                 assignment_head_id text, assignment_revision_id text, observation_id text, \
                 observed boolean), LATERAL (SELECT {copied} FROM {table} t \
                 WHERE t.release_id = given.earlier AND t.machine_id = given.machine_id OFFSET 0) kept"
            ));
            let copy = copy.bind::<Text, _>(of.raw());
            let rows = self
                .execute(copy.bind::<Jsonb, _>(machines.clone()))
                .await?;
            if table == "release_machine" && rows != all.len() {
                return Err(fault());
            }
        }
        Ok(())
    }
}

fn given(new: &ReusedMachine) -> Value {
    let (head, revision) = new.assignment.unzip();
    json!({
        "earlier": new.from.raw(),
        "machine_id": new.machine.raw(),
        "assignment_head_id": head.raw(),
        "assignment_revision_id": revision.flatten().raw(),
        "observation_id": new.observation.raw(),
        "observed": new.observed,
    })
}

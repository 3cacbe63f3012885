//! What planning and approving ask of a release, and which plans rest on an approver.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::plan::ReleaseMachineFacts;
use bronzeward_core::principal::authority::Contained;
use bronzeward_core::release::{RendererRecord, TransitKey};
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    OriginsOf, PlanReads, PlannedMachine, PlannedRelease, Read, ReleaseOrigins,
};
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{
    AssignmentId, AssignmentRevisionId, ImportBaseRevisionId, MachineId, PlanId, PrincipalId,
    ReleaseId,
};
use bronzeward_words::talos::MachineType;
use diesel::prelude::*;

use crate::convert::{Out, fault, id};
use crate::plan::HOLDING;
use crate::schema::{
    approval, assignment_revision, dependency_encryption, draft_entry, fragment_revision,
    import_base_revision, operation, plan, plan_state, profile_revision, release, release_machine,
    release_source,
};
use crate::store::{Access, PgRows};
use crate::stored::raw::{Decode, Encode};
use crate::stored::{Stored, loaded};
use crate::time::Stamp;

/// What planning reads of a release's machine.
struct Covered {
    import_base: ImportBaseRevisionId,
    head: Option<AssignmentId>,
    assignment: Option<AssignmentRevisionId>,
    machine_type: String,
    platform: String,
    digest: ConfigDigest,
    key: (String, i64),
    review: Option<String>,
    validation: String,
    validated_at: DbTime,
}

loaded!(Covered in release_machine {
    import_base: import_base_revision_id,
    head: assignment_head_id,
    assignment: assignment_revision_id,
    machine_type,
    platform,
    digest: configuration_digest,
    key: (key_name, key_version),
    review: review_configuration,
    validation: validation_result,
    validated_at,
});
impl<M: Access> PgRows<M> {
    /// Who wrote each revision.
    async fn authors(&mut self, revisions: &[String]) -> Out<BTreeMap<String, PrincipalId>> {
        let mut found = BTreeMap::new();
        macro_rules! from {
            ($($table:ident)+) => {$(
                let rows = $table::table.filter($table::id.eq_any(revisions.to_vec()));
                let query = rows.select(($table::id, $table::author_id));
                found.extend(self.rows::<(String, PrincipalId), _>(query).await?);
            )+};
        }
        from!(fragment_revision profile_revision assignment_revision import_base_revision);
        Ok(found)
    }

    async fn planned_machine(
        &mut self,
        of: ReleaseId,
        machine: MachineId,
    ) -> Out<Option<PlannedMachine>> {
        let query = release_machine::table
            .inner_join(import_base_revision::table)
            .filter(release_machine::release_id.eq(of.raw()))
            .filter(release_machine::machine_id.eq(machine.raw()))
            .select((Covered::COLUMNS, import_base_revision::configuration_digest));
        let found: Option<(Covered, ConfigDigest)> = self.row(query).await?;
        let Some((row, import_base_digest)) = found else {
            return Ok(None);
        };
        let key = dependency_encryption::table
            .filter(dependency_encryption::release_id.eq(of.raw()))
            .filter(dependency_encryption::machine_id.eq(machine.raw()));
        let created: String = self.one(key.select(dependency_encryption::created)).await?;
        Ok(Some(PlannedMachine {
            facts: ReleaseMachineFacts {
                artifact_digest: row.digest,
                machine_type: match row.machine_type.as_str() {
                    // The first control-plane machine, in Talos's own words.
                    "init" => MachineType::ControlPlane,
                    other => MachineType::parse(other).ok_or_else(fault)?,
                },
                key: TransitKey::decode((row.key.0, row.key.1, created))?,
                assignment: row.assignment,
                import_base: row.import_base,
                import_base_digest,
            },
            assignment_head: row.head,
            platform: row.platform,
            validation: row.validation,
            validated_at: row.validated_at,
            review: row.review,
        }))
    }
}

impl<M: Access> Read<OriginsOf, ReleaseOrigins> for PgRows<M> {
    async fn read(&mut self, OriginsOf(of): OriginsOf) -> Out<Option<ReleaseOrigins>> {
        let query = release::table
            .find(of.to_string())
            .select((release::published_by, release::draft_id));
        let found: Option<(String, String)> = self.optional(query).await?;
        let Some((publisher, draft)) = found else {
            return Ok(None);
        };
        let sources: Vec<Option<String>> = self
            .load(
                release_source::table
                    .filter(release_source::release_id.eq(of.to_string()))
                    .select(release_source::revision_id),
            )
            .await?;
        let bases: Vec<String> = self
            .load(
                release_machine::table
                    .filter(release_machine::release_id.eq(of.to_string()))
                    .select(release_machine::import_base_revision_id),
            )
            .await?;
        let entries: Vec<Option<String>> = self
            .load(
                draft_entry::table
                    .filter(draft_entry::draft_id.eq(&draft))
                    .select(draft_entry::revision_id),
            )
            .await?;
        let introduced: BTreeSet<String> = entries.into_iter().flatten().collect();
        let mut revisions: Vec<String> = sources.into_iter().flatten().collect();
        revisions.extend(bases);
        let contained = self
            .authors(&revisions)
            .await?
            .into_iter()
            .map(|(revision, author)| Contained {
                author,
                introduced: introduced.contains(&revision),
            })
            .collect();
        Ok(Some(ReleaseOrigins {
            publisher: id(&publisher)?,
            draft: id(&draft)?,
            contained,
        }))
    }
}

impl<M: Access> PlanReads for PgRows<M> {
    async fn planned_release(
        &mut self,
        of: ReleaseId,
        machine: MachineId,
    ) -> Out<Option<PlannedRelease>> {
        let Some(row) = self.read(of).await? else {
            return Ok(None);
        };
        let query = release_machine::table.find((of, machine).raw()).select((
            release_machine::contract,
            release_machine::machinery_version,
            release_machine::machinery_checksum,
            release_machine::kubernetes_version,
        ));
        let own: Option<Option<RendererRecord>> = self.row(query).await?;
        Ok(Some(PlannedRelease {
            id: row.id,
            cluster: row.cluster,
            renderer: own.flatten().unwrap_or(row.renderer),
            machine: self.planned_machine(of, machine).await?,
        }))
    }

    async fn live_plans_approved_by(
        &mut self,
        approver: PrincipalId,
        at: DbTime,
    ) -> Out<BTreeMap<MachineId, Vec<PlanId>>> {
        let holding = plan_state::operation_id.eq_any(
            operation::table
                .filter(operation::state.eq_any(HOLDING))
                .select(operation::id.nullable()),
        );
        let live = plan_state::state
            .eq("approved")
            .and(plan::expires_at.gt(Stamp(at)))
            .or(plan_state::state
                .eq("committed")
                .and(holding.assume_not_null()));
        let query = plan::table
            .inner_join(plan_state::table)
            .filter(
                plan::id.eq_any(
                    approval::table
                        .filter(approval::principal_id.eq(approver.to_string()))
                        .select(approval::plan_id),
                ),
            )
            .filter(live)
            .order(plan::id)
            .select((plan::machine_id, plan::id));
        let rows: Vec<(String, String)> = self.load(query).await?;
        let mut live: BTreeMap<MachineId, Vec<PlanId>> = BTreeMap::new();
        for (machine, plan) in rows {
            live.entry(id(&machine)?).or_default().push(id(&plan)?);
        }
        Ok(live)
    }
}

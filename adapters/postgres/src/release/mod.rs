//! Releases. That one is whole is checked by the schema, at the commit.

mod reuse;
mod write;

use bronzeward_core::node_observation::{Observation, Started};
use bronzeward_core::principal::Controller;
use bronzeward_core::release::BoundDraft;
use bronzeward_engine::ports::provider::Ciphertext;
use bronzeward_engine::ports::store::{
    AppliedBasesIn, CoveredRow, Find, LeftOut, LeftOutOf, List, MachinesOf, NamedSourcesOf,
    ObservedAfterEach, Outcome, Page, Paged, ProvenanceOf, ProvenanceRow, Read, ReleaseMachineRow,
    ReleaseReads, ReleaseRow, ReleaseSourceRow, ReleaseWrites, ReleasesOf, ScopeHoldersIn,
    SourcesOf,
};
use bronzeward_machineconfig::secret::reference::{Name, Version};
use bronzeward_words::HeadKind;
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{
    AssignmentRevisionId, FragmentRevisionId, HeadId, ImportBaseRevisionId, MachineId, OperationId,
    ReleaseId,
};
use bronzeward_words::talos::MachineType;
use diesel::prelude::*;
use diesel::sql_types::{Array, BigInt, Bool, Text};

use crate::convert::Out;
use crate::node_observation::Completed;
use crate::page::begin;
use crate::plan::HOLDING;
use crate::schema::{
    machine, machine_state, observation, observation_start, operation, provenance, release,
    release_left_out, release_machine, release_source,
};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Decode, Encode, raws};
use crate::stored::spelling::{parts, spelled, texts};
use crate::stored::{Loaded, Stored, loaded, narrow, stored};

texts!(MachineType, Ciphertext);

parts!(Version {
    name: Name,
    version: u64
});

spelled! {
    // A review, or the notice that stands for it.
    Result<String, String> as (Option<String>, Option<String>), |it| match it.clone() {
        Ok(review) => (Some(review), None),
        Err(notice) => (None, Some(notice)),
    }, |(review, notice)| review.map(Ok).xor(notice.map(Err));
    Outcome as (Option<String>, Option<FragmentRevisionId>, Option<Digest>), |it| match it.clone() {
        Self::Output(path) => (Some(path), None, None),
        Self::Overridden(by, digest) => (None, Some(by), Some(digest)),
    }, |columns| match columns {
        (Some(path), None, None) => Some(Self::Output(path)),
        (None, Some(by), Some(digest)) => Some(Self::Overridden(by, digest)),
        _ => None,
    };
}

stored!(ReleaseRow in release {
    id,
    cluster: cluster_id,
    draft: draft_id,
    draft_revision,
    operation: operation_id,
    digest,
    renderer: (contract, machinery_version, machinery_checksum, kubernetes_version),
    by: (published_by, published_role),
    at: published_at,
} by ReleaseId);
stored!(ReleaseMachineRow in release_machine {
    release: release_id,
    machine: machine_id,
    import_base: import_base_revision_id,
    machine_type,
    platform,
    configuration_digest,
    ciphertext,
    key_name,
    key_version,
    review: (review_configuration, review_notice),
    renderer: (contract, machinery_version, machinery_checksum, kubernetes_version),
    observation: observation_id,
    observed,
} beside (assignment: Option<(HeadId, Option<AssignmentRevisionId>)>));
loaded!(CoveredRow in release_machine {
    release: release_id,
    machine: machine_id,
    platform,
    renderer: (contract, machinery_version, machinery_checksum, kubernetes_version),
    observation: observation_id,
    observed,
});
stored!(ProvenanceRow in provenance {
    version: (reference, version),
    encoding,
    member,
    source: source_revision_id,
    source_digest,
    path: source_path,
    occurrence,
    outcome: (output, overridden_by, overridden_digest),
});
stored!(ReleaseSourceRow in release_source {
    head: head_id,
    kind,
    subject,
    revision: revision_id,
    head_revision,
});
stored!(LeftOut in release_left_out { machine: machine_id, minor });

impl<M: Access> Read<BoundDraft, ReleaseRow> for PgRows<M> {
    async fn read(&mut self, bound: BoundDraft) -> Out<Option<ReleaseRow>> {
        let row = release::table
            .filter(release::draft_id.eq(bound.draft.raw()))
            .filter(release::draft_revision.eq(bound.revision.0));
        self.row(row.select(ReleaseRow::COLUMNS)).await
    }
}

impl<M: Access> List<ReleasesOf, ReleaseId, ReleaseRow> for PgRows<M> {
    async fn list(&mut self, of: &ReleasesOf, page: &Page<ReleaseId>) -> Out<Paged<ReleaseRow>> {
        let mut query = release::table.select(ReleaseRow::COLUMNS).into_boxed();
        narrow!(query, release { cluster_id: of.0 });
        self.page(begin(query, page, "release", "published_at"), page)
            .await
    }
}

impl<M: Access> Read<(ReleaseId, MachineId), ReleaseMachineRow> for PgRows<M> {
    async fn read(&mut self, of: (ReleaseId, MachineId)) -> Out<Option<ReleaseMachineRow>> {
        use release_machine::dsl;
        let assignment = (dsl::assignment_head_id, dsl::assignment_revision_id);
        let row = dsl::release_machine.find(of.raw());
        let query = row.select((ReleaseMachineRow::COLUMNS, assignment));
        type Assignment = (Option<String>, Option<String>);
        let found: Option<(Loaded<ReleaseMachineRow>, Assignment)> = self.optional(query).await?;
        let found = found.map(|(row, (head, revision))| {
            let assignment = Decode::decode(head.map(|head| (head, revision)))?;
            ReleaseMachineRow::decode((row, assignment))
        });
        found.transpose()
    }
}

impl<M: Access> Find<MachinesOf, CoveredRow> for PgRows<M> {
    async fn find(&mut self, of: &MachinesOf) -> Out<Vec<CoveredRow>> {
        let own = release_machine::table
            .filter(release_machine::release_id.eq_any(raws(&of.0)))
            .order((release_machine::release_id, release_machine::machine_id));
        self.rows(own.select(CoveredRow::COLUMNS)).await
    }
}

impl<M: Access> Find<ObservedAfterEach, Observation> for PgRows<M> {
    async fn find(&mut self, ObservedAfterEach(each): &ObservedAfterEach) -> Out<Vec<Observation>> {
        // One probe of an index for each machine, however long their timelines are.
        let later = diesel::dsl::sql::<Bool>(
            "observation_start.id = ANY (ARRAY (SELECT later.id::text FROM unnest(",
        )
        .bind::<Array<Text>, _>(raws(each.keys()))
        .sql(", ")
        .bind::<Array<BigInt>, _>(raws(each.values()))
        .sql(
            ") own (machine, basis), LATERAL (SELECT s.id FROM observation_start s \
             WHERE s.machine_id = own.machine AND s.basis > own.basis OFFSET 0) later))",
        );
        let query = observation_start::table
            .inner_join(observation::table.on(observation::id.eq(observation_start::id)))
            .select((Started::COLUMNS, Controller::COLUMNS, Completed::COLUMNS))
            .into_boxed()
            .filter(later);
        let mut rows: Vec<Observation> = self.rows(query).await?;
        rows.sort_by_key(|seen| (seen.started.machine, seen.started.basis));
        Ok(rows)
    }
}

impl<M: Access> Find<SourcesOf, (ReleaseId, ReleaseSourceRow)> for PgRows<M> {
    async fn find(&mut self, of: &SourcesOf) -> Out<Vec<(ReleaseId, ReleaseSourceRow)>> {
        let own = release_source::table.filter(release_source::release_id.eq_any(raws(&of.0)));
        let own = own.select((release_source::release_id, ReleaseSourceRow::COLUMNS));
        let mut rows: Vec<(ReleaseId, ReleaseSourceRow)> = self.rows(own).await?;
        rows.sort_by(|(x, a), (y, b)| (x, a.kind, &a.subject).cmp(&(y, b.kind, &b.subject)));
        Ok(rows)
    }
}

impl<M: Access> Find<NamedSourcesOf, ReleaseSourceRow> for PgRows<M> {
    async fn find(&mut self, of: &NamedSourcesOf) -> Out<Vec<ReleaseSourceRow>> {
        let kinds = vec![HeadKind::Fragment.raw(), HeadKind::Profile.raw()];
        let own = release_source::table
            .filter(release_source::release_id.eq(of.0.raw()))
            .filter(release_source::kind.eq_any(kinds));
        self.rows(own.select(ReleaseSourceRow::COLUMNS)).await
    }
}

impl<M: Access> Find<LeftOutOf, (ReleaseId, LeftOut)> for PgRows<M> {
    async fn find(&mut self, of: &LeftOutOf) -> Out<Vec<(ReleaseId, LeftOut)>> {
        let own = release_left_out::table
            .filter(release_left_out::release_id.eq_any(raws(&of.0)))
            .order((release_left_out::release_id, release_left_out::machine_id));
        self.rows(own.select((release_left_out::release_id, LeftOut::COLUMNS)))
            .await
    }
}

impl<M: Access> Find<ProvenanceOf, ProvenanceRow> for PgRows<M> {
    async fn find(&mut self, ProvenanceOf(of, machine): &ProvenanceOf) -> Out<Vec<ProvenanceRow>> {
        let own = provenance::table
            .filter(provenance::release_id.eq(of.raw()))
            .filter(provenance::machine_id.eq(machine.raw()))
            .order(provenance::ordinal);
        self.rows(own.select(ProvenanceRow::COLUMNS)).await
    }
}

impl<M: Access> Find<AppliedBasesIn, (MachineId, ImportBaseRevisionId)> for PgRows<M> {
    async fn find(
        &mut self,
        &AppliedBasesIn(cluster): &AppliedBasesIn,
    ) -> Out<Vec<(MachineId, ImportBaseRevisionId)>> {
        let query = machine_state::table
            .inner_join(machine::table.on(machine::id.eq(machine_state::machine_id)))
            .inner_join(
                release_machine::table.on(release_machine::machine_id
                    .eq(machine_state::machine_id)
                    .and(
                        release_machine::release_id
                            .nullable()
                            .eq(machine_state::applied_release),
                    )),
            )
            .filter(machine::cluster_id.eq(cluster.to_string()))
            .order(machine_state::machine_id)
            .select((
                machine_state::machine_id,
                release_machine::import_base_revision_id,
            ));
        self.rows(query).await
    }
}

impl<M: Access> Find<ScopeHoldersIn, (MachineId, OperationId)> for PgRows<M> {
    async fn find(
        &mut self,
        &ScopeHoldersIn(cluster): &ScopeHoldersIn,
    ) -> Out<Vec<(MachineId, OperationId)>> {
        use operation::dsl;
        let query = dsl::operation
            .filter(dsl::cluster_id.eq(cluster.to_string()))
            .filter(dsl::machine_id.is_not_null())
            .filter(dsl::state.eq_any(HOLDING))
            .order(dsl::id)
            .select((dsl::machine_id.assume_not_null(), dsl::id));
        self.rows(query).await
    }
}

impl<M: Access> ReleaseReads for PgRows<M> {}

impl ReleaseWrites for PgTx {}

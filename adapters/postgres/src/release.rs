//! Releases. That one is whole is checked by the schema, at the commit.

use bronzeward_core::release::BoundDraft;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::provider::Ciphertext;
use bronzeward_engine::ports::store::{
    Find, InsertWith, LeftOut, LeftOutOf, List, MachinesOf, NewRelease, NewReleaseMachine, Outcome,
    Page, Paged, ProvenanceOf, ProvenanceRow, Read, ReleaseMachineRow, ReleaseReads, ReleaseRow,
    ReleaseSourceRow, ReleasesOf, SourcesOf,
};
use bronzeward_machineconfig::secret::reference::{Name, Version};
use bronzeward_words::canonical::Digest;
use bronzeward_words::id::{
    AssignmentRevisionId, ClusterId, FragmentRevisionId, HeadId, ImportBaseRevisionId, MachineId,
    OperationId, ReleaseId,
};
use bronzeward_words::talos::MachineType;
use diesel::prelude::*;

use crate::convert::Out;
use crate::page::begin;
use crate::plan::HOLDING;
use crate::schema::{
    machine, machine_state, operation, provenance, release, release_left_out, release_machine,
    release_source,
};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Decode, Encode};
use crate::stored::spelling::{parts, spelled, texts};
use crate::stored::{Loaded, Stored, insert, narrow, stored};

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

impl<M: Access> PgRows<M> {
    /// A release's machines, or one of them.
    async fn covered(
        &mut self,
        of: ReleaseId,
        only: Option<MachineId>,
    ) -> Out<Vec<ReleaseMachineRow>> {
        use release_machine::dsl;
        let assignment = (dsl::assignment_head_id, dsl::assignment_revision_id);
        let mut query = dsl::release_machine
            .filter(dsl::release_id.eq(of.raw()))
            .order(dsl::machine_id)
            .select((ReleaseMachineRow::COLUMNS, assignment))
            .into_boxed();
        narrow!(query, release_machine { machine_id: only });
        type Assignment = (Option<String>, Option<String>);
        let rows: Vec<(Loaded<ReleaseMachineRow>, Assignment)> = self.load(query).await?;
        let rows = rows.into_iter().map(|(row, (head, revision))| {
            let assignment = Decode::decode(head.map(|head| (head, revision)))?;
            ReleaseMachineRow::decode((row, assignment))
        });
        rows.collect()
    }
}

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
        Ok(self.covered(of.0, Some(of.1)).await?.pop())
    }
}

impl<M: Access> Find<MachinesOf, ReleaseMachineRow> for PgRows<M> {
    async fn find(&mut self, of: &MachinesOf) -> Out<Vec<ReleaseMachineRow>> {
        self.covered(of.0, None).await
    }
}

impl<M: Access> Find<SourcesOf, ReleaseSourceRow> for PgRows<M> {
    async fn find(&mut self, of: &SourcesOf) -> Out<Vec<ReleaseSourceRow>> {
        let own = release_source::table.filter(release_source::release_id.eq(of.0.raw()));
        let mut rows: Vec<ReleaseSourceRow> =
            self.rows(own.select(ReleaseSourceRow::COLUMNS)).await?;
        rows.sort_by(|a, b| (a.kind, &a.subject).cmp(&(b.kind, &b.subject)));
        Ok(rows)
    }
}

impl<M: Access> Find<LeftOutOf, LeftOut> for PgRows<M> {
    async fn find(&mut self, of: &LeftOutOf) -> Out<Vec<LeftOut>> {
        let own = release_left_out::table
            .filter(release_left_out::release_id.eq(of.0.raw()))
            .order(release_left_out::machine_id);
        self.rows(own.select(LeftOut::COLUMNS)).await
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

impl<M: Access> ReleaseReads for PgRows<M> {
    async fn applied_bases(
        &mut self,
        cluster: ClusterId,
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

    async fn scope_holders(&mut self, cluster: ClusterId) -> Out<Vec<(MachineId, OperationId)>> {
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

impl InsertWith<NewRelease, DbTime> for PgTx {
    async fn insert_with(&mut self, new: &NewRelease, at: &DbTime) -> Out<()> {
        insert!(self, release { [ReleaseRow]: new.row(*at), epoch: new.epoch })?;
        for machine in &new.machines {
            self.insert_machine_of(new.id, machine).await?;
        }
        for source in &new.sources {
            insert!(self, release_source { release_id: new.id, [ReleaseSourceRow]: *source })?;
        }
        insert!(self, release_left_out for left_out in &new.left_out => {
            release_id: new.id,
            [LeftOut]: *left_out,
        })?;
        for machine in &new.machines {
            self.insert_records_of(new.id, machine).await?;
        }
        Ok(())
    }
}

impl PgTx {
    async fn insert_machine_of(&mut self, of: ReleaseId, new: &NewReleaseMachine) -> Out<()> {
        let (head, revision) = new.assignment.unzip();
        insert!(self, release_machine {
            [ReleaseMachineRow]: new.row(of),
            assignment_head_id: head,
            assignment_revision_id: revision.flatten(),
            ciphertext_digest: Digest::of(new.ciphertext.as_str().as_bytes()),
            validation_result: "passed",
            validated_at: new.validated_at,
            desired: Some(new.desired.clone()),
        })?;
        insert!(self, dependency_encryption {
            (release_id, machine_id): (of, new.machine),
            (provider_object, version, created): new.encryption(),
        })
    }

    /// Provenance and both dependency records of a machine.
    async fn insert_records_of(&mut self, of: ReleaseId, new: &NewReleaseMachine) -> Out<()> {
        insert!(self, provenance for (ordinal, row) in (0_i32..).zip(&new.provenance) => {
            (release_id, machine_id): (of, new.machine),
            ordinal: ordinal,
            [ProvenanceRow]: *row,
        })?;
        insert!(self, dependency_reproduction for row in &new.reproduction => {
            (release_id, machine_id): (of, new.machine),
            source_revision_id: row.source,
            occurrence: row.occurrence,
            source_digest: row.source_digest,
            source_path: row.path,
            (reference, version): row.version,
            provider_object: row.dependency.object,
            created: row.dependency.created,
        })?;
        insert!(self, dependency_effective for (version, dependency) in &new.effective => {
            (release_id, machine_id): (of, new.machine),
            (reference, version): version,
            provider_object: dependency.object,
            created: dependency.created,
        })
    }
}

//! Releases and the heads they move.
//!
//! A machine of a release is one row with its provenance and its dependencies: they are
//! written by the same transaction and never change. That a release is whole is checked at
//! the commit.

mod write;

use std::collections::BTreeSet;

use bronzeward_core::release::{BoundDraft, StatusRow};
use bronzeward_engine::ports::store::{
    Dependency, DependencyRow, LeftOut, NewReleaseMachine, Page, Paged, ProvenanceRow,
    ReleaseMachineRow, ReleaseReads, ReleaseRow, ReleaseSourceRow,
};
use bronzeward_words::id::{
    ClusterId, DependencyId, EpochId, HeadId, ImportBaseRevisionId, MachineId, OperationId,
    ReleaseId,
};

use super::super::LEAST;
use super::statement::{kept, overfetch};
use super::{Out, holds};
use crate::change::watched;
use crate::pg::session::Session;
use crate::pg::{Eye, Row, Tables};
use crate::store::page::begin;

#[derive(Clone, Debug)]
pub struct Release {
    pub row: ReleaseRow,
    pub epoch: EpochId,
    /// A table of its own in PostgreSQL: written with the release, and never changed.
    pub left_out: Vec<LeftOut>,
}

/// A machine of a release with its provenance and its dependencies.
#[derive(Clone, Debug)]
pub struct MachineOfRelease {
    pub release: ReleaseId,
    pub new: NewReleaseMachine,
}

/// What a publication compares of a version.
fn compared(row: &DependencyRow) -> StatusRow {
    StatusRow {
        id: row.id,
        object: row.dependency.object.clone(),
        version: row.dependency.version,
        created: row.dependency.created.clone(),
        class: row.status.class,
        recorded_at: row.status.recorded_at,
    }
}

impl Row<(ReleaseId, MachineId)> for MachineOfRelease {}
impl Row<(ReleaseId, HeadId)> for ReleaseSourceRow {}
impl Row<Dependency> for DependencyId {}
watched!(Release, ReleaseId, Release);

kept!(
    Release, ReleaseId => execution.releases;
    MachineOfRelease, (ReleaseId, MachineId) => execution.release_machines;
    ReleaseSourceRow, (ReleaseId, HeadId) => execution.release_sources;
    DependencyRow, DependencyId => execution.statuses;
    DependencyId, Dependency => execution.versions;
);

/// The rows of one release, in the order of the second part of their keys.
pub(super) fn machines(
    tables: &Tables,
    eye: Eye,
    of: ReleaseId,
) -> impl Iterator<Item = &MachineOfRelease> {
    let first = (of, MachineId::from_bits(LEAST));
    let rows = tables.execution.release_machines.range(eye, first..);
    rows.take_while(move |((release, _), _)| *release == of)
        .map(|(_, row)| row)
}

pub(super) fn sources(
    tables: &Tables,
    eye: Eye,
    of: ReleaseId,
) -> impl Iterator<Item = &ReleaseSourceRow> {
    // Assignments are the first kind of heads.
    let first = (
        of,
        HeadId::Assignment(bronzeward_words::id::AssignmentId::from_bits(LEAST)),
    );
    let rows = tables.execution.release_sources.range(eye, first..);
    rows.take_while(move |((release, _), _)| *release == of)
        .map(|(_, row)| row)
}

/// The status rows of objects, by identifier.
fn of_objects(tables: &Tables, eye: Eye, objects: &BTreeSet<String>) -> Vec<DependencyId> {
    let mut ids: Vec<DependencyId> = Vec::new();
    for object in objects {
        let first = Dependency {
            object: object.clone(),
            version: i64::MIN,
            created: String::new(),
        };
        let versions = tables.execution.versions.range(eye, first..);
        let versions = versions.take_while(|(key, _)| key.object == *object);
        ids.extend(versions.map(|(_, id)| *id));
    }
    ids.sort();
    ids
}

fn machine_row(of: &MachineOfRelease) -> ReleaseMachineRow {
    let new = &of.new;
    ReleaseMachineRow {
        release: of.release,
        machine: new.machine,
        import_base: new.import_base,
        assignment: new.assignment,
        machine_type: new.machine_type,
        platform: new.platform,
        configuration_digest: new.configuration_digest,
        ciphertext: new.ciphertext.clone(),
        key_name: new.key.name.clone(),
        key_version: new.key.version,
        review: new.review.clone().map_err(str::to_owned),
        renderer: Some(new.renderer.clone()),
        observation: new.observation,
        observed: new.observed,
    }
}

impl ReleaseReads for Session {
    async fn left_out(&mut self, of: ReleaseId) -> Out<Vec<LeftOut>> {
        self.read("read left out machines", |tables, eye| {
            let found = tables.execution.releases.get(eye, &of);
            let mut rows = found.map_or_else(Vec::new, |release| release.left_out.clone());
            rows.sort_by_key(|left_out| left_out.machine);
            rows
        })
        .await
    }

    async fn release(&mut self, of: ReleaseId) -> Out<Option<ReleaseRow>> {
        self.read("read release", |tables, eye| {
            let found = tables.execution.releases.get(eye, &of);
            found.map(|release| release.row.clone())
        })
        .await
    }

    async fn releases(
        &mut self,
        cluster: Option<ClusterId>,
        page: &Page<ReleaseId>,
    ) -> Out<Paged<ReleaseRow>> {
        self.read("list releases", |tables, eye| {
            let rows = tables.execution.releases.values(eye).map(|of| &of.row);
            let rows = begin(rows, page, |row| (row.at, row.id));
            let rows = rows.filter(|row| cluster.is_none_or(|of| row.cluster == of));
            let rows = rows.take(overfetch(page)).cloned();
            Paged::from_overfetched(rows.collect(), page.limit)
        })
        .await
    }

    async fn release_sources(&mut self, of: ReleaseId) -> Out<Vec<ReleaseSourceRow>> {
        let mut rows: Vec<ReleaseSourceRow> = self
            .read("read release's sources", |tables, eye| {
                sources(tables, eye, of).cloned().collect()
            })
            .await?;
        rows.sort_by(|a, b| (a.kind, &a.subject).cmp(&(b.kind, &b.subject)));
        Ok(rows)
    }

    async fn release_machines(&mut self, of: ReleaseId) -> Out<Vec<ReleaseMachineRow>> {
        self.read("read release's machines", |tables, eye| {
            machines(tables, eye, of).map(machine_row).collect()
        })
        .await
    }

    async fn release_machine(
        &mut self,
        of: ReleaseId,
        machine: MachineId,
    ) -> Out<Option<ReleaseMachineRow>> {
        self.read("read release's machine", |tables, eye| {
            let rows = &tables.execution.release_machines;
            rows.get(eye, &(of, machine)).map(machine_row)
        })
        .await
    }

    async fn provenance(&mut self, of: ReleaseId, machine: MachineId) -> Out<Vec<ProvenanceRow>> {
        self.read("read provenance", |tables, eye| {
            let row = tables.execution.release_machines.get(eye, &(of, machine));
            row.map_or_else(Vec::new, |row| row.new.provenance.clone())
        })
        .await
    }

    async fn release_of(&mut self, bound: BoundDraft) -> Out<Option<ReleaseRow>> {
        self.read("read a draft's release", |tables, eye| {
            let mut rows = tables.execution.releases.values(eye);
            let found = rows
                .find(|of| of.row.draft == bound.draft && of.row.draft_revision == bound.revision);
            found.map(|of| of.row.clone())
        })
        .await
    }

    async fn applied_bases(
        &mut self,
        cluster: ClusterId,
    ) -> Out<Vec<(MachineId, ImportBaseRevisionId)>> {
        self.read("read applied bases", |tables, eye| {
            let machines = tables.authoring.machines.iter(eye);
            let machines = machines.filter(|(_, machine)| machine.cluster == cluster);
            let bases = machines.filter_map(|(id, _)| {
                let state = tables.authoring.machine_states.get(eye, id)?;
                let key = (state.applied?.release, *id);
                let of = tables.execution.release_machines.get(eye, &key)?;
                Some((*id, of.new.import_base))
            });
            bases.collect()
        })
        .await
    }

    async fn scope_holders(&mut self, cluster: ClusterId) -> Out<Vec<(MachineId, OperationId)>> {
        self.read("read scope holders", |tables, eye| {
            let rows = tables.execution.operations.values(eye);
            // A retired one is counted as the adapter counts it: by its state.
            let holding = rows.filter(|of| of.row.cluster == cluster && holds(&of.row.state));
            holding
                .filter_map(|of| Some((of.row.machine?, of.row.id)))
                .collect()
        })
        .await
    }

    async fn statuses(&mut self, objects: &BTreeSet<String>) -> Out<Vec<StatusRow>> {
        self.read("read statuses", |tables, eye| {
            let ids = of_objects(tables, eye, objects).into_iter();
            let rows = ids.filter_map(|id| tables.execution.statuses.get(eye, &id));
            rows.map(compared).collect()
        })
        .await
    }
}

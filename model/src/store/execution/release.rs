//! Releases.
//!
//! A machine of a release is one row with its provenance and its dependencies: they are
//! written by the same transaction and never change. That a release is whole is checked at
//! the commit.

use bronzeward_core::release::BoundDraft;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    Dependency, DesiredIn, Find, InsertWith, LeftOut, LeftOutOf, List, MachinesOf, NewRelease,
    NewReleaseMachine, Page, Paged, ProvenanceOf, ProvenanceRow, Read, ReleaseMachineRow,
    ReleaseReads, ReleaseRow, ReleaseSourceRow, ReleasesOf, SourcesOf,
};
use bronzeward_words::id::{
    ClusterId, EpochId, HeadId, ImportBaseRevisionId, MachineId, OperationId, ReleaseId,
};
use serde_json::Value as Json;

use crate::change::watched;
use crate::pg::session::Session;
use crate::pg::{Eye, Row, Tables};
use crate::store::LEAST;
use crate::store::execution::holds;
use crate::store::execution::release_check::complete;
use crate::store::kept::{Out, kept, read_by};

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

impl Row<(ReleaseId, MachineId)> for MachineOfRelease {}
impl Row<(ReleaseId, HeadId)> for ReleaseSourceRow {}
watched!(Release, ReleaseId, Release);

kept!(Release as "release", |_: ReleaseId, of| {
    unique { "release_draft_revision_key": Some((of.row.draft, of.row.draft_revision)) }
    parents {
        draft_id: of.row.draft,
        operation_id: of.row.operation,
        published_by: of.row.by.principal,
    }
});

kept!(MachineOfRelease as "release_machine", |_: (ReleaseId, MachineId), of| {
    parents { machine_id: of.new.machine, observation_id: of.new.observation }
});

kept!(ReleaseSourceRow as "release_source", |_: (ReleaseId, HeadId), _| {});

read_by!(ReleaseId => ReleaseRow, "read release", |of: Release| of.row);
read_by!(
    (ReleaseId, MachineId) => ReleaseMachineRow, "read release's machine",
    |of: MachineOfRelease| of.new.row(of.release)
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

impl Read<BoundDraft, ReleaseRow> for Session {
    async fn read(&mut self, bound: BoundDraft) -> Out<Option<ReleaseRow>> {
        self.query("read a draft's release", |tables, eye| {
            let mut rows = tables.execution.releases.values(eye);
            let found = rows
                .find(|of| of.row.draft == bound.draft && of.row.draft_revision == bound.revision);
            found.map(|of| of.row.clone())
        })
        .await
    }
}

impl List<ReleasesOf, ReleaseId, ReleaseRow> for Session {
    async fn list(&mut self, of: &ReleasesOf, page: &Page<ReleaseId>) -> Out<Paged<ReleaseRow>> {
        let pick = |Release { row, .. }: &Release| {
            of.0.is_none_or(|of| row.cluster == of).then(|| row.clone())
        };
        self.page("list releases", page, |of: &Release| of.row.at, pick)
            .await
    }
}

impl Find<LeftOutOf, LeftOut> for Session {
    async fn find(&mut self, &LeftOutOf(of): &LeftOutOf) -> Out<Vec<LeftOut>> {
        self.query("read left out machines", |tables, eye| {
            let found = tables.execution.releases.get(eye, &of);
            let mut rows = found.map_or_else(Vec::new, |release| release.left_out.clone());
            rows.sort_by_key(|left_out| left_out.machine);
            rows
        })
        .await
    }
}

impl Find<SourcesOf, ReleaseSourceRow> for Session {
    async fn find(&mut self, &SourcesOf(of): &SourcesOf) -> Out<Vec<ReleaseSourceRow>> {
        let mut rows: Vec<ReleaseSourceRow> = self
            .query("read release's sources", |tables, eye| {
                sources(tables, eye, of).cloned().collect()
            })
            .await?;
        rows.sort_by(|a, b| (a.kind, &a.subject).cmp(&(b.kind, &b.subject)));
        Ok(rows)
    }
}

impl Find<MachinesOf, ReleaseMachineRow> for Session {
    async fn find(&mut self, &MachinesOf(of): &MachinesOf) -> Out<Vec<ReleaseMachineRow>> {
        self.query("read release's machines", |tables, eye| {
            machines(tables, eye, of).map(|it| it.new.row(of)).collect()
        })
        .await
    }
}

impl Find<DesiredIn, (MachineId, Json)> for Session {
    async fn find(&mut self, &DesiredIn(of): &DesiredIn) -> Out<Vec<(MachineId, Json)>> {
        self.query("read what is desired", |tables, eye| {
            let json = |text| serde_json::from_str(text).expect("a publication keeps JSON");
            machines(tables, eye, of)
                .map(|it| (it.new.machine, json(&it.new.desired)))
                .collect()
        })
        .await
    }
}

impl Find<ProvenanceOf, ProvenanceRow> for Session {
    async fn find(&mut self, &ProvenanceOf(of, machine): &ProvenanceOf) -> Out<Vec<ProvenanceRow>> {
        self.query("read provenance", |tables, eye| {
            let row = tables.execution.release_machines.get(eye, &(of, machine));
            row.map_or_else(Vec::new, |row| row.new.provenance.clone())
        })
        .await
    }
}

impl ReleaseReads for Session {
    async fn applied_bases(
        &mut self,
        cluster: ClusterId,
    ) -> Out<Vec<(MachineId, ImportBaseRevisionId)>> {
        self.query("read applied bases", |tables, eye| {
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
        self.query("read scope holders", |tables, eye| {
            let rows = tables.execution.operations.values(eye);
            // A retired one is counted as the adapter counts it: by its state.
            let holding = rows.filter(|of| of.row.cluster == cluster && holds(&of.row.state));
            holding
                .filter_map(|of| Some((of.row.machine?, of.row.id)))
                .collect()
        })
        .await
    }
}

impl InsertWith<NewRelease, DbTime> for Session {
    async fn insert_with(&mut self, new: &NewRelease, at: &DbTime) -> Out<()> {
        let (id, operation) = (new.id, new.operation);
        let release = Release {
            row: new.row(*at),
            epoch: new.epoch,
            left_out: new.left_out.clone(),
        };
        self.add("insert release", id, release).await?;
        let whole = move |tables: &Tables, eye| complete(tables, eye, id, operation);
        self.write(|db, me, _| db.defer(me, whole))?;
        for machine in &new.machines {
            let (key, new) = ((id, machine.machine), machine.clone());
            let row = MachineOfRelease { release: id, new };
            self.add("insert release's machine", key, row).await?;
            self.statement("insert encryption dependency").await?;
            let name = "dependency_encryption_provider_object_version_created_fkey";
            self.depends(&machine.encryption(), name)?;
        }
        for source in &new.sources {
            self.add("insert release's source", (id, source.head), source.clone())
                .await?;
        }
        if !new.left_out.is_empty() {
            self.statement("insert left out machines").await?;
        }
        for machine in &new.machines {
            self.insert_records_of(machine).await?;
        }
        Ok(())
    }
}

impl Session {
    /// The foreign key of a dependency to its version's row.
    fn depends(&mut self, on: &Dependency, constraint: &'static str) -> Out<()> {
        let there = self.look(|tables, eye| tables.execution.versions.get(eye, on).is_some());
        self.check(constraint, there)
    }

    /// Provenance and both dependency records of a machine, which its row holds: the
    /// statements that the adapter sends for them, and their foreign keys.
    async fn insert_records_of(&mut self, new: &NewReleaseMachine) -> Out<()> {
        if !new.provenance.is_empty() {
            self.statement("insert provenance").await?;
        }
        if !new.reproduction.is_empty() {
            self.statement("insert reproduction dependencies").await?;
            let constraint = "dependency_reproduction_provider_object_version_created_fkey";
            for record in &new.reproduction {
                self.depends(&record.dependency, constraint)?;
            }
        }
        if !new.effective.is_empty() {
            self.statement("insert effective dependencies").await?;
            let constraint = "dependency_effective_provider_object_version_created_fkey";
            for (_, dependency) in &new.effective {
                self.depends(dependency, constraint)?;
            }
        }
        Ok(())
    }
}

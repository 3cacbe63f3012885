//! Releases.
//!
//! A machine of a release is one row with its provenance and its dependencies: they are
//! written by the same transaction and never change. That a release is whole is checked at
//! the commit.

use bronzeward_core::node_observation::Observation;
use bronzeward_core::release::BoundDraft;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AppliedBasesIn, CompiledIn, CompiledRow, CoveredRow, Dependency, DesiredIn, Find, InsertWith,
    LeftOut, LeftOutOf, List, MachinesOf, NamedSourcesOf, NewRelease, NewReleaseMachine,
    ObservedAfterEach, Page, Paged, ProvenanceOf, ProvenanceRow, Read, ReleaseMachineRow,
    ReleaseReads, ReleaseRow, ReleaseSourceRow, ReleaseWrites, ReleasesOf, ReusedMachine,
    ScopeHoldersIn, SourcesOf, StoreError,
};
use bronzeward_words::HeadKind;
use bronzeward_words::id::{
    EpochId, HeadId, ImportBaseRevisionId, MachineId, OperationId, ReleaseId,
};

use crate::change::watched;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::pg::{Eye, Row, Tables};
use crate::store::LEAST;
use crate::store::job::holds;
use crate::store::kept::{Out, kept, read_by};
use crate::store::node_observation::completed;
use crate::store::release_check::complete;

tables! {
    ReleaseTables in release {
        releases: ReleaseId => Release,
        release_machines: (ReleaseId, MachineId) => MachineOfRelease,
        release_sources: (ReleaseId, HeadId) => ReleaseSourceRow,
    }
}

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
    let rows = tables.release.release_machines.range(eye, first..);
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
    let rows = tables.release.release_sources.range(eye, first..);
    rows.take_while(move |((release, _), _)| *release == of)
        .map(|(_, row)| row)
}

impl Read<BoundDraft, ReleaseRow> for Session {
    async fn read(&mut self, bound: BoundDraft) -> Out<Option<ReleaseRow>> {
        self.query("read a draft's release", |tables, eye| {
            let mut rows = tables.release.releases.values(eye);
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

impl Find<LeftOutOf, (ReleaseId, LeftOut)> for Session {
    async fn find(&mut self, of: &LeftOutOf) -> Out<Vec<(ReleaseId, LeftOut)>> {
        self.query("read left out machines", |tables, eye| {
            let mut rows = Vec::new();
            for id in &of.0 {
                let found = tables.release.releases.get(eye, id);
                let left_out = found.map_or_else(Vec::new, |release| release.left_out.clone());
                rows.extend(left_out.into_iter().map(|one| (*id, one)));
            }
            rows.sort_by_key(|(release, left_out)| (*release, left_out.machine));
            rows
        })
        .await
    }
}

impl Find<SourcesOf, (ReleaseId, ReleaseSourceRow)> for Session {
    async fn find(&mut self, of: &SourcesOf) -> Out<Vec<(ReleaseId, ReleaseSourceRow)>> {
        let mut rows: Vec<(ReleaseId, ReleaseSourceRow)> = self
            .query("read release's sources", |tables, eye| {
                let each = |&id| sources(tables, eye, id).map(move |one| (id, one.clone()));
                of.0.iter().flat_map(each).collect()
            })
            .await?;
        rows.sort_by(|(x, a), (y, b)| (x, a.kind, &a.subject).cmp(&(y, b.kind, &b.subject)));
        Ok(rows)
    }
}

impl Find<NamedSourcesOf, ReleaseSourceRow> for Session {
    async fn find(&mut self, &NamedSourcesOf(of): &NamedSourcesOf) -> Out<Vec<ReleaseSourceRow>> {
        self.query("read release's sources", |tables, eye| {
            let named = sources(tables, eye, of).filter(|row| row.kind != HeadKind::Assignment);
            named.cloned().collect()
        })
        .await
    }
}

impl Find<MachinesOf, CoveredRow> for Session {
    async fn find(&mut self, of: &MachinesOf) -> Out<Vec<CoveredRow>> {
        self.query("read release's machines", |tables, eye| {
            let row = |release, MachineOfRelease { new, .. }: &MachineOfRelease| CoveredRow {
                release,
                machine: new.machine,
                platform: new.platform,
                renderer: Some(new.renderer.clone()),
                observation: new.observation,
                observed: new.observed,
            };
            let each = |&id| machines(tables, eye, id).map(move |one| row(id, one));
            of.0.iter().flat_map(each).collect()
        })
        .await
    }
}

impl Find<CompiledIn, CompiledRow> for Session {
    async fn find(&mut self, &CompiledIn(of): &CompiledIn) -> Out<Vec<CompiledRow>> {
        self.query("read what was compiled", |tables, eye| {
            machines(tables, eye, of)
                .map(|it| it.new.compiled())
                .collect()
        })
        .await
    }
}

impl Find<ObservedAfterEach, Observation> for Session {
    async fn find(&mut self, ObservedAfterEach(each): &ObservedAfterEach) -> Out<Vec<Observation>> {
        self.query("read observations", |tables, eye| {
            let later = each.iter();
            let later = later.flat_map(|(of, basis)| completed(tables, eye, *of, basis.0));
            later.cloned().collect()
        })
        .await
    }
}

impl Find<DesiredIn, (MachineId, String)> for Session {
    async fn find(&mut self, &DesiredIn(of): &DesiredIn) -> Out<Vec<(MachineId, String)>> {
        self.query("read what is desired", |tables, eye| {
            machines(tables, eye, of)
                .map(|it| (it.new.machine, it.new.desired.clone()))
                .collect()
        })
        .await
    }
}

impl Find<ProvenanceOf, ProvenanceRow> for Session {
    async fn find(&mut self, &ProvenanceOf(of, machine): &ProvenanceOf) -> Out<Vec<ProvenanceRow>> {
        self.query("read provenance", |tables, eye| {
            let row = tables.release.release_machines.get(eye, &(of, machine));
            row.map_or_else(Vec::new, |row| row.new.provenance.clone())
        })
        .await
    }
}

impl Find<AppliedBasesIn, (MachineId, ImportBaseRevisionId)> for Session {
    async fn find(
        &mut self,
        &AppliedBasesIn(cluster): &AppliedBasesIn,
    ) -> Out<Vec<(MachineId, ImportBaseRevisionId)>> {
        self.query("read applied bases", |tables, eye| {
            let machines = tables.machine.machines.iter(eye);
            let machines = machines.filter(|(_, machine)| machine.cluster == cluster);
            let bases = machines.filter_map(|(id, _)| {
                let state = tables.machine.machine_states.get(eye, id)?;
                let key = (state.applied?.release, *id);
                let of = tables.release.release_machines.get(eye, &key)?;
                Some((*id, of.new.import_base))
            });
            bases.collect()
        })
        .await
    }
}

impl Find<ScopeHoldersIn, (MachineId, OperationId)> for Session {
    async fn find(
        &mut self,
        &ScopeHoldersIn(cluster): &ScopeHoldersIn,
    ) -> Out<Vec<(MachineId, OperationId)>> {
        self.query("read scope holders", |tables, eye| {
            let rows = tables.operation.operations.values(eye);
            // A retired one is counted as the adapter counts it: by its state.
            let holding = rows.filter(|of| of.row.cluster == cluster && holds(&of.row.state));
            holding
                .filter_map(|of| Some((of.row.machine?, of.row.id)))
                .collect()
        })
        .await
    }
}

impl ReleaseReads for Session {}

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
        let mut machines = new.machines.clone();
        for reused in &new.reused {
            machines.push(self.taken_over(reused)?);
        }
        for machine in &machines {
            let (key, new) = ((id, machine.machine), machine.clone());
            let row = MachineOfRelease { release: id, new };
            self.add("insert release's machine", key, row).await?;
        }
        for source in &new.sources {
            self.add("insert release's source", (id, source.head), source.clone())
                .await?;
        }
        if !new.left_out.is_empty() {
            self.statement("insert left out machines").await?;
        }
        self.insert_records_of(&machines).await
    }
}

impl Session {
    /// The foreign key of a dependency to its version's row.
    fn depends(&mut self, on: &Dependency, constraint: &'static str) -> Out<()> {
        let there = self.look(|tables, eye| tables.dependency.versions.get(eye, on).is_some());
        self.check(constraint, there)
    }

    fn taken_over(&mut self, reused: &ReusedMachine) -> Out<NewReleaseMachine> {
        let key = (reused.from, reused.machine);
        let earlier = self.look(|tables, eye| {
            let found = tables.release.release_machines.get(eye, &key);
            found.map(|of| of.new.clone())
        });
        let Some(earlier) = earlier else {
            return self.fail(StoreError::Fault);
        };
        Ok(NewReleaseMachine {
            assignment: reused.assignment,
            observation: reused.observation,
            observed: reused.observed,
            ..earlier
        })
    }

    /// Provenance and dependency records, which the machines' rows hold: the statements that the
    /// adapter sends for them, and their foreign keys.
    async fn insert_records_of(&mut self, machines: &[NewReleaseMachine]) -> Out<()> {
        self.statement("insert encryption dependencies").await?;
        let constraint = "dependency_encryption_provider_object_version_created_fkey";
        for new in machines {
            self.depends(&new.encryption(), constraint)?;
        }
        self.statement("insert provenance").await?;
        self.statement("insert reproduction dependencies").await?;
        let constraint = "dependency_reproduction_provider_object_version_created_fkey";
        for record in machines.iter().flat_map(|new| &new.reproduction) {
            self.depends(&record.dependency, constraint)?;
        }
        self.statement("insert effective dependencies").await?;
        let constraint = "dependency_effective_provider_object_version_created_fkey";
        for (_, dependency) in machines.iter().flat_map(|new| &new.effective) {
            self.depends(dependency, constraint)?;
        }
        Ok(())
    }
}

impl ReleaseWrites for Session {}

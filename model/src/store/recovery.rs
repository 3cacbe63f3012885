//! Recovery mode and scopes in it, and what the orphan report reads.

use std::collections::BTreeSet;
use std::sync::Arc;

use bronzeward_core::recovery::Installation;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::EntryMark;
use bronzeward_engine::ports::store::{
    EntryInto, ExitFrom, Insert, LastMark, MarkRow, NewDecommission, NewScopeAccounting,
    NewScopeMark, NewScopeRelease, Read, Reading, RecoveryEntry, RecoveryExit, RecoveryReads,
    RecoveryWrites, ScopeAccountingOf, ScopeIn, Set,
};
use bronzeward_engine::rows::MachineRow;
use bronzeward_machineconfig::secret::generation::GenerationPath;
use bronzeward_words::id::{EpochId, MachineId};

use crate::pg::Row;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::store::job::{Operation, holds};
use crate::store::kept::{Out, inserted, kept};
use crate::store::page::owned;
use crate::store::parent::Parent;

tables! {
    RecoveryTables in recovery {
        entries: EpochId => Entry,
        exits: EpochId => RecoveryExit,
        scope_accountings: (MachineId, i64) => NewScopeAccounting,
        scope_marks: (MachineId, i64) => NewScopeMark,
        scope_releases: (MachineId, i64) => NewScopeRelease,
        decommissions: MachineId => NewDecommission,
    }
}

/// A recovery entry, by the epoch it minted.
#[derive(Clone, Debug)]
pub struct Entry(pub RecoveryEntry);

impl Row<EpochId> for Entry {}
impl Row<EpochId> for RecoveryExit {}
impl Row<(MachineId, i64)> for NewScopeAccounting {}
impl Row<(MachineId, i64)> for NewScopeMark {}
impl Row<(MachineId, i64)> for NewScopeRelease {}
impl Row<MachineId> for NewDecommission {}

kept!(Entry as "recovery_epoch", |_: EpochId, row| { parents { act_id: row.0.decided.act } });
kept!(RecoveryExit as "recovery_exit", |_: EpochId, row| { parents { act_id: row.decided.act } });

kept!(NewScopeAccounting as "scope_accounting", |_: (MachineId, i64), row| {
    parents { start_observation: row.start, end_observation: row.end, act_id: row.decided.act }
});

kept!(NewScopeMark as "scope_mark", |_: (MachineId, i64), row| {
    parents { observation_id: row.observation, act_id: row.decided.act }
});

kept!(NewScopeRelease as "scope_release", |_: (MachineId, i64), row| {
    parents {
        machine_id_mark_revision: Parent::Mark(row.machine, row.mark),
        act_id: row.decided.act,
    }
});

kept!(NewDecommission as "decommission", |_: MachineId, row| {
    parents { act_id: row.decided.act }
});

inserted!(NewScopeAccounting, "insert scope accounting", |new| (
    new.machine,
    new.revision.0
));
inserted!(NewScopeMark, "insert scope mark", |new| (
    new.machine,
    new.revision.0
));
inserted!(NewScopeRelease, "insert scope release", |new| (
    new.machine,
    new.revision.0
));

impl Read<EntryInto, RecoveryEntry> for Session {
    async fn read(&mut self, epoch: EntryInto) -> Out<Option<RecoveryEntry>> {
        self.statement("read recovery entry").await?;
        Ok(self.version::<_, Entry>(&epoch.0).map(|of| of.0.clone()))
    }
}

impl Read<ExitFrom, RecoveryExit> for Session {
    async fn read(&mut self, epoch: ExitFrom) -> Out<Option<RecoveryExit>> {
        self.statement("read recovery exit").await?;
        Ok(self.version(&epoch.0).map(Arc::unwrap_or_clone))
    }
}

impl Read<ScopeAccountingOf, TimelineRevision> for Session {
    async fn read(
        &mut self,
        ScopeAccountingOf(of, epoch): ScopeAccountingOf,
    ) -> Out<Option<TimelineRevision>> {
        self.query("read scope accounting", |tables, eye| {
            let rows = &tables.recovery.scope_accountings;
            let mut rows = owned(rows, eye, of, i64::MIN, i64::MAX).rev();
            let found = rows.find(|(_, row)| row.decided.epoch == epoch);
            found.map(|(revision, _)| TimelineRevision(revision))
        })
        .await
    }
}

impl Read<LastMark, MarkRow> for Session {
    async fn read(&mut self, LastMark(of): LastMark) -> Out<Option<MarkRow>> {
        self.query("read latest mark", |tables, eye| {
            let rows = &tables.recovery.scope_marks;
            let found = owned(rows, eye, of, i64::MIN, i64::MAX).next_back();
            found.map(|(revision, row)| MarkRow {
                revision: TimelineRevision(revision),
                epoch: row.decided.epoch,
                desired: row.desired,
                missing: row.marked.missing.clone(),
            })
        })
        .await
    }
}

impl RecoveryReads for Session {
    async fn readings_after(
        &mut self,
        of: MachineId,
        after: DbTime,
    ) -> Out<Option<(Reading, Reading)>> {
        self.query("read recovery readings", |tables, eye| {
            super::node_observation::readings(tables, eye, of, after)
        })
        .await
    }

    async fn operation_moved_after(
        &mut self,
        of: MachineId,
        revision: TimelineRevision,
    ) -> Out<bool> {
        self.query("read moves since", |tables, eye| {
            let timelines = &tables.timeline.timelines;
            let mut entries = owned(timelines, eye, of, revision.0 + 1, i64::MAX);
            entries.any(|(_, entry)| EntryMark::ChangesState.is_on(entry.kind))
        })
        .await
    }

    async fn referenced_generations(
        &mut self,
        paths: &BTreeSet<GenerationPath>,
    ) -> Out<BTreeSet<GenerationPath>> {
        self.query("read referenced generations", |tables, eye| {
            let references = tables.head.references.values(eye);
            let rows = references.flat_map(|of| of.rows.values());
            let named: BTreeSet<String> = rows.map(|row| row.kept.generation.to_string()).collect();
            let paths = paths.iter().copied();
            paths
                .filter(|path| named.contains(&path.to_string()))
                .collect()
        })
        .await
    }
}

impl Insert<RecoveryEntry> for Session {
    async fn insert(&mut self, new: &RecoveryEntry) -> Out<()> {
        let epoch = new.decided.epoch;
        self.add("insert recovery epoch", epoch, Entry(new.clone()))
            .await?;
        let next = |row: &mut Installation| (row.epoch, row.recovery_mode) = (epoch, true);
        self.update("enter recovery mode", (), next).await.map(drop)
    }
}

impl Insert<RecoveryExit> for Session {
    async fn insert(&mut self, new: &RecoveryExit) -> Out<()> {
        self.add("insert recovery exit", new.decided.epoch, new.clone())
            .await?;
        let next = |row: &mut Installation| row.recovery_mode = false;
        self.update("leave recovery mode", (), next).await.map(drop)
    }
}

impl Set<MachineId, ScopeIn> for Session {
    async fn set(&mut self, of: MachineId, scope: ScopeIn) -> Out<()> {
        let next = |row: &mut MachineRow| row.scope = scope.0;
        self.update("set scope", of, next).await.map(drop)
    }
}

impl Insert<NewDecommission> for Session {
    async fn insert(&mut self, new: &NewDecommission) -> Out<()> {
        self.add("insert decommission", new.machine, new.clone())
            .await?;
        let holding = |Operation { row, .. }: &Operation| {
            (row.machine == Some(new.machine) && holds(&row.state)).then_some(row.id)
        };
        for id in self.select("retire operations", holding).await? {
            let retire = |row: &mut Operation| row.retired = true;
            self.change_row(id, |_, _| true, retire).await?;
        }
        Ok(())
    }
}

impl RecoveryWrites for Session {}

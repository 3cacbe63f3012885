//! Recovery mode, scopes in it, and what the orphan report reads.

use std::collections::BTreeSet;

use bronzeward_core::principal::Signed;
use bronzeward_core::problem::Member;
use bronzeward_core::recovery::scope::Missing;
use bronzeward_core::recovery::{EntryRequest, RestoredBackup};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::EntryMark;
use bronzeward_engine::ports::store::{
    Decided, EntryInto, ExitFrom, Insert, LastMark, MarkRow, NewDecommission, NewScopeAccounting,
    NewScopeMark, NewScopeRelease, Read, Reading, RecoveryEntry, RecoveryExit, RecoveryReads,
    RecoveryWrites, ScopeAccountingOf, ScopeIn, Set,
};
use bronzeward_machineconfig::secret::generation::GenerationPath;
use bronzeward_words::id::{ActId, MachineId, ObservationId};
use bronzeward_words::{BackupFamily, Purpose};
use diesel::prelude::*;

use crate::convert::{Out, fault, one};
use crate::plan::HOLDING;
use crate::schema::{
    installation_state, observation, observation_start, operation, recovery_epoch, recovery_exit,
    reference_row, restored_backup, scope_accounting, scope_mark, timeline_event,
};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Encode, raws};
use crate::stored::spelling::{parts, spelled, texts};
use crate::stored::{Assigned, Stored, fact, insert, loaded, revise, stored, values};
use crate::time::Stamp;

texts!(BackupFamily);

spelled! {
    Vec<Missing> as Member, |it| Member::List(it.iter().map(Missing::member).collect()), |list| {
        let Member::List(missing) = list else { return Err(fault()) };
        missing.iter().map(Missing::from_member).collect()
    };
}

parts!(Reading {
    observation: ObservationId,
    started_at: DbTime,
    at: DbTime
});

stored!(RestoredBackup in restored_backup { family, backup, taken_at });
stored!(Decided in recovery_exit { by: (principal_id, role), epoch, act: act_id, at });
stored!(RecoveryExit in recovery_exit { facts, decided: [Decided] });
loaded!(MarkRow in scope_mark { revision, epoch, desired: desired_release, missing });

impl<M: Access> Read<EntryInto, RecoveryEntry> for PgRows<M> {
    async fn read(&mut self, EntryInto(epoch): EntryInto) -> Out<Option<RecoveryEntry>> {
        use recovery_epoch::dsl;
        let (by, asked) = (
            (dsl::principal_id, dsl::role),
            (dsl::reason, dsl::stopped_at, dsl::act_id),
        );
        let query = dsl::recovery_epoch
            .find(epoch.raw())
            .filter(dsl::origin.eq("entry"))
            .select((by, asked, dsl::entered_at));
        type Asked = Option<(String, DbTime, ActId)>;
        let found: Option<(Option<Signed>, Asked, DbTime)> = self.row(query).await?;
        let Some((by, asked, at)) = found else {
            return Ok(None);
        };
        let (by, (reason, stopped_at, act)) = by.zip(asked).ok_or_else(fault)?;
        let query = restored_backup::table
            .filter(restored_backup::epoch.eq(epoch.raw()))
            .order(restored_backup::family);
        let request = EntryRequest {
            restored: self.rows(query.select(RestoredBackup::COLUMNS)).await?,
            stopped_at,
            reason,
        };
        let decided = Decided { by, epoch, act, at };
        Ok(Some(RecoveryEntry { request, decided }))
    }
}

impl<M: Access> Read<ExitFrom, RecoveryExit> for PgRows<M> {
    async fn read(&mut self, epoch: ExitFrom) -> Out<Option<RecoveryExit>> {
        let row = recovery_exit::table.find(epoch.0.raw());
        self.row(row.select(RecoveryExit::COLUMNS)).await
    }
}

impl<M: Access> Read<ScopeAccountingOf, TimelineRevision> for PgRows<M> {
    async fn read(
        &mut self,
        ScopeAccountingOf(of, epoch): ScopeAccountingOf,
    ) -> Out<Option<TimelineRevision>> {
        use scope_accounting::dsl;
        let query = dsl::scope_accounting
            .filter(dsl::machine_id.eq(of.to_string()))
            .filter(dsl::epoch.eq(epoch.to_string()))
            .order(dsl::revision.desc())
            .limit(1)
            .select(dsl::revision);
        self.row(query).await
    }
}

impl<M: Access> Read<LastMark, MarkRow> for PgRows<M> {
    async fn read(&mut self, of: LastMark) -> Out<Option<MarkRow>> {
        let own = scope_mark::table.filter(scope_mark::machine_id.eq(of.0.raw()));
        let last = own.order(scope_mark::revision.desc()).limit(1);
        self.row(last.select(MarkRow::COLUMNS)).await
    }
}

impl<M: Access> RecoveryReads for PgRows<M> {
    async fn readings_after(
        &mut self,
        of: MachineId,
        after: DbTime,
    ) -> Out<Option<(Reading, Reading)>> {
        let readings = || {
            observation::table
                .inner_join(observation_start::table.on(observation_start::id.eq(observation::id)))
                .filter(observation::machine_id.eq(of.to_string()))
                .filter(observation_start::purpose.eq(Purpose::Recovery.as_str()))
                .filter(observation_start::started_at.gt(Stamp(after)))
                .filter(observation::configuration_digest.is_not_null())
                .filter(observation::talos_node_id.is_not_null())
                .limit(1)
                .select((
                    observation::id,
                    observation_start::started_at,
                    observation::recorded_at,
                ))
        };
        let first = readings().order(observation_start::started_at.asc());
        let last = readings().order(observation_start::started_at.desc());
        Ok(self.row(first).await?.zip(self.row(last).await?))
    }

    async fn operation_moved_after(
        &mut self,
        of: MachineId,
        revision: TimelineRevision,
    ) -> Out<bool> {
        use timeline_event::dsl;
        let query = dsl::timeline_event
            .filter(dsl::machine_id.eq(of.to_string()))
            .filter(dsl::number.gt(revision.0))
            .filter(dsl::kind.eq_any(EntryMark::ChangesState.words()))
            .count();
        let found: i64 = self.one(query).await?;
        Ok(found > 0)
    }

    async fn referenced_generations(
        &mut self,
        paths: &BTreeSet<GenerationPath>,
    ) -> Out<BTreeSet<GenerationPath>> {
        let query = reference_row::table
            .filter(reference_row::generation_path.eq_any(raws(paths)))
            .select(reference_row::generation_path)
            .distinct();
        Ok(self.rows(query).await?.into_iter().collect())
    }
}

impl Insert<RecoveryEntry> for PgTx {
    async fn insert(&mut self, RecoveryEntry { request, decided }: &RecoveryEntry) -> Out<()> {
        insert!(self, recovery_epoch {
            id: decided.epoch,
            origin: "entry",
            entered_at: decided.at,
            (principal_id, role): decided.by,
            reason: request.reason,
            stopped_at: request.stopped_at,
            act_id: decided.act,
        })?;
        for backup in &request.restored {
            insert!(self, restored_backup { epoch: decided.epoch, [RestoredBackup]: *backup })?;
        }
        let entered = values!(installation_state {
            current_epoch: decided.epoch,
            recovery_mode: true
        });
        let current = diesel::update(installation_state::table).set(entered);
        one(self.execute(current).await?)
    }
}

impl Insert<RecoveryExit> for PgTx {
    async fn insert(&mut self, new: &RecoveryExit) -> Out<()> {
        insert!(self, recovery_exit, new.assigned())?;
        let current = diesel::update(installation_state::table)
            .set(installation_state::recovery_mode.eq(false));
        one(self.execute(current).await?)
    }
}

impl Set<MachineId, ScopeIn> for PgTx {
    async fn set(&mut self, of: MachineId, scope: ScopeIn) -> Out<()> {
        one(revise!(self, machine[of] { (scope_state, scope_epoch): scope })?)
    }
}

impl Insert<NewScopeAccounting> for PgTx {
    async fn insert(&mut self, new: &NewScopeAccounting) -> Out<()> {
        fact!(self, new.decided, scope_accounting {
            (machine_id, revision): (new.machine, new.revision),
            start_observation: new.start,
            end_observation: new.end,
            facts: new.facts,
        })
    }
}

impl Insert<NewScopeMark> for PgTx {
    async fn insert(&mut self, new: &NewScopeMark) -> Out<()> {
        fact!(self, new.decided, scope_mark {
            (machine_id, revision): (new.machine, new.revision),
            from_state: new.marked.from.as_str(),
            to_state: new.marked.to.as_str(),
            observation_id: new.observation,
            desired_release: new.desired,
            missing: new.marked.missing,
            facts: new.facts,
        })
    }
}

impl Insert<NewScopeRelease> for PgTx {
    async fn insert(&mut self, new: &NewScopeRelease) -> Out<()> {
        fact!(self, new.decided, scope_release {
            (machine_id, revision): (new.machine, new.revision),
            mark_revision: new.mark,
            desired_release: new.desired,
            facts: new.facts,
        })
    }
}

impl Insert<NewDecommission> for PgTx {
    async fn insert(&mut self, new: &NewDecommission) -> Out<()> {
        fact!(self, new.decided, decommission {
            (machine_id, revision): (new.machine, new.revision),
            reason: new.reason,
        })?;
        let holding = operation::table
            .filter(operation::machine_id.eq(new.machine.raw()))
            .filter(operation::state.eq_any(HOLDING));
        let retired = diesel::update(holding).set(operation::retired.eq(true));
        self.execute(retired).await.map(drop)
    }
}

impl RecoveryWrites for PgTx {}

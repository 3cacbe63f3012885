//! Recovery mode, scopes in it, and what the orphan report reads.

use std::collections::{BTreeMap, BTreeSet};

use bronzeward_core::problem::Member;
use bronzeward_core::recovery::scope::{Missing, ScopeState};
use bronzeward_core::recovery::{EntryRequest, RestoredBackup};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::EntryMark;
use bronzeward_engine::ports::store::{
    Decided, MarkRow, NewDecommission, NewScopeAccounting, NewScopeMark, NewScopeRelease, Reading,
    RecoveryEntry, RecoveryExit, RecoveryReads, RecoveryWrites,
};
use bronzeward_engine::rows::ClaimRow;
use bronzeward_machineconfig::secret::generation::GenerationPath;
use bronzeward_words::id::{EpochId, IngestionId, MachineId, OperationId};
use bronzeward_words::{BackupFamily, Purpose};
use diesel::prelude::*;

use crate::convert::{Out, fault, id, json, member, opt_id, signed};
use crate::ingestion::LIVE;
use crate::locks::texts;
use crate::operation::one;
use crate::plan::HOLDING;
use crate::records::Claim;
use crate::schema::{
    decommission, installation_state, machine, observation, observation_start, operation,
    recovery_epoch, recovery_exit, reference_row, restored_backup, scope_accounting, scope_mark,
    scope_release, staging_claim, timeline_event,
};
use crate::store::{Access, PgRows, PgTx};
use crate::time::Stamp;

impl<M: Access> RecoveryReads for PgRows<M> {
    async fn unended_claims(&mut self) -> Out<Vec<IngestionId>> {
        let query = staging_claim::table
            .filter(staging_claim::state.eq_any(LIVE))
            .order(staging_claim::id)
            .select(staging_claim::id);
        let found: Vec<String> = self.load(query).await?;
        found.iter().map(|claim| id(claim)).collect()
    }

    async fn unended_jobs(&mut self) -> Out<Vec<OperationId>> {
        let query = operation::table
            .filter(operation::kind.eq_any(["publish", "ingest"]))
            .filter(operation::state.eq_any(["queued", "running"]))
            .order(operation::id)
            .select(operation::id);
        let found: Vec<String> = self.load(query).await?;
        found.iter().map(|job| id(job)).collect()
    }

    async fn recovery_entry(&mut self, epoch: EpochId) -> Out<Option<RecoveryEntry>> {
        use recovery_epoch::dsl;
        let query = dsl::recovery_epoch
            .find(epoch.to_string())
            .filter(dsl::origin.eq("entry"))
            .select((
                dsl::reason.assume_not_null(),
                dsl::stopped_at.assume_not_null(),
                dsl::principal_id.assume_not_null(),
                dsl::role.assume_not_null(),
                dsl::act_id.assume_not_null(),
                dsl::entered_at,
            ));
        let found: Option<(String, Stamp, String, String, String, Stamp)> =
            self.optional(query).await?;
        let Some((reason, stopped_at, principal, role, act, at)) = found else {
            return Ok(None);
        };
        let query = restored_backup::table
            .filter(restored_backup::epoch.eq(epoch.to_string()))
            .order(restored_backup::family)
            .select((
                restored_backup::family,
                restored_backup::backup,
                restored_backup::taken_at,
            ));
        let rows: Vec<(String, String, Stamp)> = self.load(query).await?;
        let restored = rows.into_iter().map(|(family, backup, taken_at)| {
            Ok(RestoredBackup {
                family: BackupFamily::parse(&family).ok_or_else(fault)?,
                backup,
                taken_at: taken_at.0,
            })
        });
        let request = EntryRequest {
            restored: restored.collect::<Out<_>>()?,
            stopped_at: stopped_at.0,
            reason,
        };
        let decided = Decided {
            by: signed(&principal, &role)?,
            epoch,
            act: id(&act)?,
            at: at.0,
        };
        Ok(Some(RecoveryEntry { request, decided }))
    }

    async fn recovery_exit(&mut self, epoch: EpochId) -> Out<Option<RecoveryExit>> {
        use recovery_exit::dsl;
        let query = dsl::recovery_exit.find(epoch.to_string()).select((
            dsl::principal_id,
            dsl::role,
            dsl::facts,
            dsl::act_id,
            dsl::at,
        ));
        let found: Option<(String, String, serde_json::Value, String, Stamp)> =
            self.optional(query).await?;
        let Some((principal, role, facts, act, at)) = found else {
            return Ok(None);
        };
        Ok(Some(RecoveryExit {
            facts: serde_json::from_value(facts).map_err(|_| fault())?,
            decided: Decided {
                by: signed(&principal, &role)?,
                epoch,
                act: id(&act)?,
                at: at.0,
            },
        }))
    }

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
        let reading = |(observation, started_at, at): (String, Stamp, Stamp)| {
            Ok(Reading {
                observation: id(&observation)?,
                started_at: started_at.0,
                at: at.0,
            })
        };
        let first = self.optional(first).await?.map(reading).transpose()?;
        let last = self.optional(last).await?.map(reading).transpose()?;
        Ok(first.zip(last))
    }

    async fn scope_accounted(
        &mut self,
        of: MachineId,
        epoch: EpochId,
    ) -> Out<Option<TimelineRevision>> {
        use scope_accounting::dsl;
        let query = dsl::scope_accounting
            .filter(dsl::machine_id.eq(of.to_string()))
            .filter(dsl::epoch.eq(epoch.to_string()))
            .order(dsl::revision.desc())
            .limit(1)
            .select(dsl::revision);
        let found: Option<i64> = self.optional(query).await?;
        Ok(found.map(TimelineRevision))
    }

    async fn latest_mark(&mut self, of: MachineId) -> Out<Option<MarkRow>> {
        use scope_mark::dsl;
        let query = dsl::scope_mark
            .filter(dsl::machine_id.eq(of.to_string()))
            .order(dsl::revision.desc())
            .limit(1)
            .select((
                dsl::revision,
                dsl::epoch,
                dsl::desired_release,
                dsl::missing,
            ));
        let found: Option<(i64, String, Option<String>, serde_json::Value)> =
            self.optional(query).await?;
        let Some((revision, epoch, desired, missing)) = found else {
            return Ok(None);
        };
        let Member::List(missing) = member(&missing)? else {
            return Err(fault());
        };
        let missing = missing.iter().map(Missing::from_member);
        Ok(Some(MarkRow {
            revision: TimelineRevision(revision),
            epoch: id(&epoch)?,
            desired: opt_id(desired.as_deref())?,
            missing: missing.collect::<Option<_>>().ok_or_else(fault)?,
        }))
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
            .filter(reference_row::generation_path.eq_any(texts(paths)))
            .select(reference_row::generation_path)
            .distinct();
        let found: Vec<String> = self.load(query).await?;
        found
            .iter()
            .map(|path| GenerationPath::parse(path).ok_or_else(fault))
            .collect()
    }

    async fn claim_rows(&mut self, claims: &BTreeSet<IngestionId>) -> Out<Vec<ClaimRow>> {
        let query = staging_claim::table
            .filter(staging_claim::id.eq_any(texts(claims)))
            .order(staging_claim::id)
            .select(Claim::as_select());
        let found: Vec<Claim> = self.load(query).await?;
        found.into_iter().map(ClaimRow::try_from).collect()
    }
}

fn stated(facts: &BTreeMap<String, String>) -> serde_json::Value {
    serde_json::Value::Object(
        facts
            .iter()
            .map(|(name, text)| (name.clone(), text.clone().into()))
            .collect(),
    )
}

impl RecoveryWrites for PgTx {
    async fn enter_recovery(&mut self, entry: &EntryRequest, decided: &Decided) -> Out<()> {
        use recovery_epoch::dsl;
        let epoch = decided.epoch.to_string();
        let minted = diesel::insert_into(dsl::recovery_epoch).values((
            dsl::id.eq(&epoch),
            dsl::origin.eq("entry"),
            dsl::entered_at.eq(Stamp(decided.at)),
            dsl::principal_id.eq(decided.by.principal.to_string()),
            dsl::role.eq(decided.by.role.as_str()),
            dsl::reason.eq(&entry.reason),
            dsl::stopped_at.eq(Stamp(entry.stopped_at)),
            dsl::act_id.eq(decided.act.to_string()),
        ));
        self.execute(minted).await?;
        for restored in &entry.restored {
            let backup = diesel::insert_into(restored_backup::table).values((
                restored_backup::epoch.eq(&epoch),
                restored_backup::family.eq(restored.family.as_str()),
                restored_backup::backup.eq(&restored.backup),
                restored_backup::taken_at.eq(Stamp(restored.taken_at)),
            ));
            self.execute(backup).await?;
        }
        let current = diesel::update(installation_state::table).set((
            installation_state::current_epoch.eq(&epoch),
            installation_state::recovery_mode.eq(true),
        ));
        one(self.execute(current).await?)
    }

    async fn exit_recovery(
        &mut self,
        facts: &BTreeMap<String, String>,
        decided: &Decided,
    ) -> Out<()> {
        use recovery_exit::dsl;
        let exit = diesel::insert_into(dsl::recovery_exit).values((
            dsl::epoch.eq(decided.epoch.to_string()),
            dsl::principal_id.eq(decided.by.principal.to_string()),
            dsl::role.eq(decided.by.role.as_str()),
            dsl::facts.eq(stated(facts)),
            dsl::act_id.eq(decided.act.to_string()),
            dsl::at.eq(Stamp(decided.at)),
        ));
        self.execute(exit).await?;
        let current = diesel::update(installation_state::table)
            .set(installation_state::recovery_mode.eq(false));
        one(self.execute(current).await?)
    }

    async fn set_scope(&mut self, of: MachineId, to: ScopeState, epoch: EpochId) -> Out<()> {
        let state = to.as_str();
        let since = (to != ScopeState::Normal).then(|| epoch.to_string());
        let update = diesel::update(machine::table.find(of.to_string())).set((
            machine::scope_state.eq(state),
            machine::scope_epoch.eq(since),
            machine::revision.eq(machine::revision + 1),
        ));
        one(self.execute(update).await?)
    }

    async fn insert_scope_accounting(&mut self, new: &NewScopeAccounting) -> Out<()> {
        use scope_accounting::dsl;
        let decided = &new.decided;
        let insert = diesel::insert_into(dsl::scope_accounting).values((
            dsl::machine_id.eq(new.machine.to_string()),
            dsl::revision.eq(new.revision.0),
            dsl::start_observation.eq(new.start.to_string()),
            dsl::end_observation.eq(new.end.to_string()),
            dsl::facts.eq(stated(&new.facts)),
            dsl::principal_id.eq(decided.by.principal.to_string()),
            dsl::role.eq(decided.by.role.as_str()),
            dsl::epoch.eq(decided.epoch.to_string()),
            dsl::act_id.eq(decided.act.to_string()),
            dsl::at.eq(Stamp(decided.at)),
        ));
        self.execute(insert).await.map(drop)
    }

    async fn insert_scope_mark(&mut self, new: &NewScopeMark) -> Out<()> {
        use scope_mark::dsl;
        let decided = &new.decided;
        let missing = new.marked.missing.iter().map(Missing::member);
        let insert = diesel::insert_into(dsl::scope_mark).values((
            dsl::machine_id.eq(new.machine.to_string()),
            dsl::revision.eq(new.revision.0),
            dsl::from_state.eq(new.marked.from.as_str()),
            dsl::to_state.eq(new.marked.to.as_str()),
            dsl::observation_id.eq(new.observation.to_string()),
            dsl::desired_release.eq(new.desired.map(|release| release.to_string())),
            dsl::missing.eq(json(&Member::List(missing.collect()))),
            dsl::facts.eq(stated(&new.facts)),
            dsl::principal_id.eq(decided.by.principal.to_string()),
            dsl::role.eq(decided.by.role.as_str()),
            dsl::epoch.eq(decided.epoch.to_string()),
            dsl::act_id.eq(decided.act.to_string()),
            dsl::at.eq(Stamp(decided.at)),
        ));
        self.execute(insert).await.map(drop)
    }

    async fn insert_scope_release(&mut self, new: &NewScopeRelease) -> Out<()> {
        use scope_release::dsl;
        let decided = &new.decided;
        let insert = diesel::insert_into(dsl::scope_release).values((
            dsl::machine_id.eq(new.machine.to_string()),
            dsl::revision.eq(new.revision.0),
            dsl::mark_revision.eq(new.mark.0),
            dsl::desired_release.eq(new.desired.map(|release| release.to_string())),
            dsl::facts.eq(stated(&new.facts)),
            dsl::principal_id.eq(decided.by.principal.to_string()),
            dsl::role.eq(decided.by.role.as_str()),
            dsl::epoch.eq(decided.epoch.to_string()),
            dsl::act_id.eq(decided.act.to_string()),
            dsl::at.eq(Stamp(decided.at)),
        ));
        self.execute(insert).await.map(drop)
    }

    async fn insert_decommission(&mut self, new: &NewDecommission) -> Out<()> {
        use decommission::dsl;
        let decided = &new.decided;
        let insert = diesel::insert_into(dsl::decommission).values((
            dsl::machine_id.eq(new.machine.to_string()),
            dsl::revision.eq(new.revision.0),
            dsl::principal_id.eq(decided.by.principal.to_string()),
            dsl::role.eq(decided.by.role.as_str()),
            dsl::reason.eq(&new.reason),
            dsl::epoch.eq(decided.epoch.to_string()),
            dsl::act_id.eq(decided.act.to_string()),
            dsl::at.eq(Stamp(decided.at)),
        ));
        self.execute(insert).await?;
        let holding = operation::table
            .filter(operation::machine_id.eq(new.machine.to_string()))
            .filter(operation::state.eq_any(HOLDING));
        let retired = diesel::update(holding).set(operation::retired.eq(true));
        self.execute(retired).await.map(drop)
    }
}

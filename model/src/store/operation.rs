//! Operations of plans, their attempts and what came of them.

use std::collections::BTreeMap;

use bronzeward_core::operation::attempt::{Accounting, Attempt};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::EntryMark;
use bronzeward_engine::ports::store::{
    AccountedOf, AccountedRow, AttemptsOf, CheckRecord, Find, Insert, InsertWith, Marks,
    NewAccounting, OperationExtras, OperationReads, OperationWrites, Read, ResponseRecord,
    StoreError,
};
use bronzeward_words::TimelineKind;
use bronzeward_words::id::{AttemptId, MachineId, OperationId};

use crate::change::watched;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::pg::{Eye, Row, Tables};
use crate::store::job::Operation;
use crate::store::kept::{Out, inserted, kept};
use crate::store::node_observation::first_read;
use crate::store::page::owned;
use crate::store::parent::Parent;
use crate::store::timeline::entries_of;

tables! {
    OperationTables in operation {
        operations: OperationId => Operation,
        checks: (MachineId, i64) => CheckRecord,
        attempts: AttemptId => AttemptRow,
        /// Attempts by operation and number.
        tries: (OperationId, u8) => AttemptId,
        /// By a sequence: one an attempt, where the schema has its key.
        responses: (AttemptId, i64) => ResponseRecord,
        accountings: AttemptId => NewAccounting,
    }
}

/// An attempt as it was recorded: without an answer, which is another row.
#[derive(Clone, Debug)]
pub struct AttemptRow {
    pub attempt: Attempt,
    pub check: TimelineRevision,
}

impl Row<(MachineId, i64)> for CheckRecord {}
impl Row<(OperationId, u8)> for AttemptId {}
watched!(AttemptRow, AttemptId, Attempt);
watched!(ResponseRecord, (AttemptId, i64), Response);
watched!(NewAccounting, AttemptId, Accounting);

kept!(CheckRecord as "use_time_check", |_: (MachineId, i64), row| {
    parents { machine_id: row.machine, operation_id: row.operation }
});

kept!(AttemptRow as "attempt", |_: AttemptId, row| {
    checks {
        "attempt_deadlines": row.attempt.transport_deadline > row.attempt.at
            && row.attempt.verification_deadline >= row.attempt.transport_deadline,
    }
    parents {
        operation_id: row.attempt.operation,
        machine_id: row.attempt.machine,
        observation_id: row.attempt.evidence,
        machine_id_check_revision: Parent::Check(row.attempt.machine, row.check),
    }
});

kept!(ResponseRecord as "response", |_: (AttemptId, i64), row| {
    unique { "response_attempt_key": Some(row.attempt) }
    parents { attempt_id: row.attempt, machine_id: row.machine }
});

kept!(NewAccounting as "accounting", |_: AttemptId, row| {
    parents {
        attempt_id: row.attempt,
        start_observation: row.start,
        end_observation: row.end,
        act_id: row.act,
        machine_id: row.machine,
        principal_id: row.by.principal,
    }
});

inserted!(CheckRecord, "insert check", |new| (
    new.machine,
    new.check.revision.0
));
inserted!(NewAccounting, "insert accounting", |new| new.attempt);

impl InsertWith<Attempt, TimelineRevision> for Session {
    async fn insert_with(&mut self, new: &Attempt, check: &TimelineRevision) -> Out<()> {
        self.statement("insert attempt").await?;
        let attempt = Attempt {
            response: None,
            accounting: None,
            ..new.clone()
        };
        let row = AttemptRow {
            attempt,
            check: *check,
        };
        self.passes(&row)?;
        self.free::<_, AttemptRow>(&new.id, "attempt_pkey").await?;
        let index = "attempt_operation_id_number_key";
        self.put_free((new.operation, new.number), new.id, index)
            .await?;
        self.add_row(new.id, row).await
    }
}

impl Insert<ResponseRecord> for Session {
    async fn insert(&mut self, new: &ResponseRecord) -> Out<()> {
        self.statement("insert response").await?;
        let place = self.next_number()?;
        self.add_row((new.attempt, place), new.clone()).await
    }
}

/// An attempt joined with its check, its answer and its accounting: a row per answer, which is
/// one where the schema has its key. None where the check read no access, of which there is
/// no attempt.
fn whole(tables: &Tables, eye: Eye, id: &AttemptId) -> Option<Vec<Attempt>> {
    let row = tables.operation.attempts.get(eye, id)?;
    let check = tables
        .operation
        .checks
        .get(eye, &(row.attempt.machine, row.check.0))?;
    let access = check.check.access.value()?;
    let accounting = tables
        .operation
        .accountings
        .get(eye, id)
        .map(|new| Accounting {
            by: new.by,
            start: new.start,
            end: new.end,
            facts: new.facts.clone(),
            revision: new.revision,
            at: new.at,
        });
    let joined = |response| Attempt {
        access: access.clone(),
        response,
        accounting: accounting.clone(),
        ..row.attempt.clone()
    };
    let answers = owned(&tables.operation.responses, eye, *id, 0, i64::MAX);
    let mut found: Vec<Attempt> = answers
        .map(|(_, answer)| joined(Some(answer.response)))
        .collect();
    if found.is_empty() {
        found.push(joined(None));
    }
    Some(found)
}

fn tries(tables: &Tables, eye: Eye, of: OperationId) -> Option<Vec<Attempt>> {
    let mut found = Vec::new();
    for (_, id) in tables.operation.tries.range(eye, (of, 0)..=(of, u8::MAX)) {
        found.extend(whole(tables, eye, id)?);
    }
    Some(found)
}

impl Session {
    async fn latest_entry(&mut self, of: OperationId, mark: EntryMark) -> Out<TimelineRevision> {
        self.query("read latest entry", |tables, eye| {
            let mut entries = entries_of(tables, eye, of, 0).rev();
            let latest = entries.find(|entry| mark.is_on(entry.kind));
            TimelineRevision(latest.map_or(0, |entry| entry.number))
        })
        .await
    }
}

impl Find<AttemptsOf, Attempt> for Session {
    async fn find(&mut self, &AttemptsOf(of): &AttemptsOf) -> Out<Vec<Attempt>> {
        let found = self
            .query("read attempts", |tables, eye| tries(tables, eye, of))
            .await?;
        found.ok_or(StoreError::Fault)
    }
}

impl Read<AccountedOf, AccountedRow> for Session {
    async fn read(&mut self, AccountedOf(of): AccountedOf) -> Out<Option<AccountedRow>> {
        let found = self
            .query("read accounted operation", |tables, eye| {
                let accounted = tables
                    .operation
                    .accountings
                    .values(eye)
                    .filter(|new| new.machine == of);
                let operations = accounted.filter_map(|new| {
                    let attempt = tables.operation.attempts.get(eye, &new.attempt)?;
                    tables
                        .operation
                        .operations
                        .get(eye, &attempt.attempt.operation)
                });
                let latest = operations.max_by_key(|operation| operation.seq)?;
                let plan = tables.plan.plans.get(eye, &latest.row.plan?)?;
                Some((latest.row.id, plan.binding.artifact_digest))
            })
            .await?;
        let Some((operation, artifact)) = found else {
            return Ok(None);
        };
        Ok(Some(AccountedRow {
            operation,
            artifact,
            attempts: self.find(&AttemptsOf(operation)).await?,
        }))
    }
}

impl OperationReads for Session {
    async fn operation_extras(
        &mut self,
        of: &[OperationId],
    ) -> Out<BTreeMap<OperationId, OperationExtras>> {
        let mut found: BTreeMap<OperationId, OperationExtras> = BTreeMap::new();
        self.statement("read attempts of operations").await?;
        for id in of {
            let attempts = self.look(|tables, eye| tries(tables, eye, *id));
            let attempts = attempts.ok_or(StoreError::Fault)?;
            if !attempts.is_empty() {
                found.entry(*id).or_default().attempts = attempts;
            }
        }
        self.statement("read last entries of operations").await?;
        for id in of {
            let last = self.look(|tables, eye| {
                let last = entries_of(tables, eye, *id, 0).next_back();
                last.map(|entry| entry.number)
            });
            if last.is_some() {
                found.entry(*id).or_default().last_entry = last;
            }
        }
        self.statement("read outcomes of operations").await?;
        for id in of {
            let outcome = self.look(|tables, eye| {
                let mut entries = entries_of(tables, eye, *id, 0);
                entries
                    .find(|entry| EntryMark::Completes.is_on(entry.kind))
                    .cloned()
            });
            if outcome.is_some() {
                found.entry(*id).or_default().outcome = outcome;
            }
        }
        Ok(found)
    }

    async fn operation_marks(&mut self, of: OperationId) -> Out<Marks> {
        Ok(Marks {
            since: self.latest_entry(of, EntryMark::Moves).await?,
            outdating: self.latest_entry(of, EntryMark::Outdates).await?,
        })
    }

    async fn scope_held_since(&mut self, of: MachineId, since: TimelineRevision) -> Out<bool> {
        self.query("read holders since", |tables, eye| {
            let mut operations = tables.operation.operations.values(eye);
            let held = operations.any(|one| one.carries_plan_on(of));
            let timelines = &tables.timeline.timelines;
            let mut entries = owned(timelines, eye, of, since.0, i64::MAX);
            // One that holds nothing any more ended by an entry since, or ended before.
            held || entries.any(|(_, entry)| EntryMark::Moves.is_on(entry.kind))
        })
        .await
    }

    async fn ownership_moved_after(
        &mut self,
        of: OperationId,
        after: TimelineRevision,
    ) -> Out<Option<DbTime>> {
        self.query("read ownership's move", |tables, eye| {
            let mut entries = entries_of(tables, eye, of, after.0.saturating_add(1));
            let moved = entries.find(|entry| entry.kind == TimelineKind::OwnershipTransition);
            moved.map(|entry| entry.at)
        })
        .await
    }

    async fn first_read_after(&mut self, of: MachineId, after: DbTime) -> Out<Option<DbTime>> {
        self.query("read first reading", |tables, eye| {
            first_read(tables, eye, of, after)
        })
        .await
    }
}

impl OperationWrites for Session {}

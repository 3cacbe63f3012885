//! Operations of plans, their attempts and what came of them.

mod write;

use std::collections::BTreeMap;

use bronzeward_core::node_observation::AccessVersion;
use bronzeward_core::operation::attempt::{Accounting, Attempt, Response, ResponseClass};
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_core::timeline::EntryMark;
use bronzeward_engine::ports::node::NodeCode;
use bronzeward_engine::ports::store::{
    AccountedOf, AccountedRow, AttemptsOf, EntryRow, Find, Marks, OperationExtras, OperationReads,
    OperationWrites, Read,
};
use bronzeward_words::TimelineKind;
use bronzeward_words::digest::ConfigDigest;
use bronzeward_words::id::{MachineId, OperationId};
use diesel::prelude::*;

use crate::convert::{Out, fault, id};
use crate::plan::HOLDING;
use crate::schema::{
    accounting, attempt, observation, observation_start, operation, plan, response, timeline_event,
    use_time_check,
};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::{Decode, Encode, raws};
use crate::stored::spelling::texts;
use crate::stored::{Loaded, Stored, loaded, stored};
use crate::time::Stamp;
use crate::timeline::ENTRY;

texts!(ResponseClass, NodeCode);

stored!(Attempt in attempt {
    id,
    operation: operation_id,
    machine: machine_id,
    number,
    fence: (owner, owner_gen, owner_epoch),
    route,
    evidence: observation_id,
    revision,
    at: recorded_at,
    transport_deadline,
    verification_deadline,
} beside (access: AccessVersion, response: Option<Response>, accounting: Option<Accounting>));
stored!(Response in response { class, revision, at } beside (code: &'static str));

loaded!(Accounting in accounting {
    by: (principal_id, role),
    start: start_observation,
    end: end_observation,
    facts,
    revision,
    at,
});
/// An attempt, the access that its check read, its answer and its accounting.
type Joined = (
    Loaded<Attempt>,
    <Option<AccessVersion> as Encode>::Raw,
    Option<(Loaded<Response>, String)>,
    Option<Loaded<Accounting>>,
);

fn whole((own, access, answer, accounting): Joined) -> Out<Attempt> {
    let access = Option::<AccessVersion>::decode(access)?.ok_or_else(fault)?;
    let answer =
        answer.map(|(row, code)| Response::decode((row, NodeCode::decode(code)?.as_str())));
    Attempt::decode((
        own,
        access,
        answer.transpose()?,
        Decode::decode(accounting)?,
    ))
}

impl<M: Access> PgRows<M> {
    /// The attempts of these operations, each operation's in their order.
    async fn attempts_of(&mut self, of: &[OperationId]) -> Out<Vec<Attempt>> {
        let query = attempt::table
            .inner_join(
                use_time_check::table.on(use_time_check::machine_id
                    .eq(attempt::machine_id)
                    .and(use_time_check::revision.eq(attempt::check_revision))),
            )
            .left_join(response::table)
            .left_join(accounting::table)
            .filter(attempt::operation_id.eq_any(raws(of)))
            .order((attempt::operation_id, attempt::number))
            .select((
                Attempt::COLUMNS,
                (
                    use_time_check::access_path,
                    use_time_check::access_version,
                    use_time_check::access_created,
                ),
                (Response::COLUMNS, response::code).nullable(),
                Accounting::COLUMNS.nullable(),
            ));
        let rows: Vec<Joined> = self.load(query).await?;
        rows.into_iter().map(whole).collect()
    }

    async fn latest_entry(&mut self, of: OperationId, mark: EntryMark) -> Out<TimelineRevision> {
        use timeline_event::dsl;
        let query = dsl::timeline_event
            .filter(dsl::operation_id.eq(of.to_string()))
            .filter(dsl::kind.eq_any(mark.words()))
            .select(diesel::dsl::max(dsl::number));
        let found: Option<i64> = self.one(query).await?;
        Ok(TimelineRevision(found.unwrap_or(0)))
    }
}

impl<M: Access> Find<AttemptsOf, Attempt> for PgRows<M> {
    async fn find(&mut self, of: &AttemptsOf) -> Out<Vec<Attempt>> {
        self.attempts_of(&[of.0]).await
    }
}

impl<M: Access> Read<AccountedOf, AccountedRow> for PgRows<M> {
    async fn read(&mut self, AccountedOf(of): AccountedOf) -> Out<Option<AccountedRow>> {
        let query = accounting::table
            .inner_join(attempt::table)
            .inner_join(operation::table.on(operation::id.eq(attempt::operation_id)))
            .inner_join(plan::table.on(plan::id.nullable().eq(operation::plan_id)))
            .filter(accounting::machine_id.eq(of.to_string()))
            .order(operation::seq.desc())
            .limit(1)
            .select((operation::id, plan::configuration_digest));
        let found: Option<(OperationId, ConfigDigest)> = self.row(query).await?;
        let Some((of, artifact)) = found else {
            return Ok(None);
        };
        Ok(Some(AccountedRow {
            operation: of,
            artifact,
            attempts: self.attempts_of(&[of]).await?,
        }))
    }
}

impl<M: Access> OperationReads for PgRows<M> {
    async fn operation_extras(
        &mut self,
        of: &[OperationId],
    ) -> Out<BTreeMap<OperationId, OperationExtras>> {
        use timeline_event::dsl;
        let mut found: BTreeMap<OperationId, OperationExtras> = BTreeMap::new();
        if of.is_empty() {
            return Ok(found);
        }
        for attempt in self.attempts_of(of).await? {
            let of_it = found.entry(attempt.operation).or_default();
            of_it.attempts.push(attempt);
        }
        let entries = dsl::timeline_event
            .filter(dsl::machine_id.is_not_null())
            .filter(dsl::operation_id.eq_any(raws(of)));
        let last = entries.clone().group_by(dsl::operation_id).select((
            dsl::operation_id.assume_not_null(),
            diesel::dsl::max(dsl::number),
        ));
        let last: Vec<(String, Option<i64>)> = self.load(last).await?;
        for (of, number) in last {
            found.entry(id(&of)?).or_default().last_entry = number;
        }
        let outcomes = entries
            .filter(dsl::kind.eq_any(EntryMark::Completes.words()))
            .order(dsl::number)
            .select((dsl::operation_id.assume_not_null(), ENTRY));
        let outcomes: Vec<(String, EntryRow)> = self.rows(outcomes).await?;
        for (of, entry) in outcomes {
            // An adoption's record comes before the change of Applied that it makes.
            let of_it = found.entry(id(&of)?).or_default();
            if of_it.outcome.is_none() {
                of_it.outcome = Some(entry);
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
        use timeline_event::dsl;
        let held = operation::table
            .filter(operation::machine_id.eq(of.to_string()))
            .filter(operation::plan_id.is_not_null())
            .filter(operation::state.eq_any(HOLDING))
            .filter(operation::retired.eq(false));
        // One that holds nothing any more ended by an entry since, or ended before.
        let moved = dsl::timeline_event
            .filter(dsl::machine_id.eq(of.to_string()))
            .filter(dsl::kind.eq_any(EntryMark::Moves.words()))
            .filter(dsl::number.ge(since.0));
        let query = diesel::select(diesel::dsl::exists(held).or(diesel::dsl::exists(moved)));
        self.one(query).await
    }

    async fn ownership_moved_after(
        &mut self,
        of: OperationId,
        after: TimelineRevision,
    ) -> Out<Option<DbTime>> {
        use timeline_event::dsl;
        let query = dsl::timeline_event
            .filter(dsl::operation_id.eq(of.to_string()))
            .filter(dsl::kind.eq(TimelineKind::OwnershipTransition.as_str()))
            .filter(dsl::number.gt(after.0))
            .order(dsl::number)
            .limit(1)
            .select(dsl::at);
        self.row(query).await
    }

    async fn first_read_after(&mut self, of: MachineId, after: DbTime) -> Out<Option<DbTime>> {
        let query = observation::table
            .inner_join(observation_start::table.on(observation_start::id.eq(observation::id)))
            .filter(observation::machine_id.eq(of.to_string()))
            .filter(observation_start::started_at.gt(Stamp(after)))
            .filter(observation::configuration_digest.is_not_null())
            .filter(observation::talos_node_id.is_not_null())
            .order(observation::recorded_at)
            .limit(1)
            .select(observation::recorded_at);
        self.row(query).await
    }
}

impl OperationWrites for PgTx {}

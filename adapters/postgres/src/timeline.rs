//! Timeline entries and events.

use std::collections::BTreeMap;

use bronzeward_core::fence::Owner;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_engine::ports::store::{
    ControllerRow, EntryRow, EventsOf, LastRefusal, List, NewEntry, Order, Page, Paged, Read,
    TimelinePage, TimelineReads, TimelineWrites,
};
use bronzeward_words::id::{MachineId, OperationId};
use bronzeward_words::{EventKind, TimelineKind};
use diesel::prelude::*;

use crate::convert::Out;
use crate::schema::{machine, operation, timeline_event};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::Loaded;
use crate::stored::listed::insert_all;
use crate::stored::raw::{Decode, raws};
use crate::stored::spelling::texts;
use crate::stored::{Stored, stored};

texts!(EventKind);

stored!(EntryRow in timeline_event {
    number,
    kind,
    operation: operation_id,
    plan: plan_id,
    actor: (principal_id, role),
    epoch,
    act: act_id,
    at,
    data,
} beside (controller: Option<ControllerRow>));

type Columns = (
    <EntryRow as Stored>::Columns,
    timeline_event::controller,
    timeline_event::owner_gen,
);

/// An entry with its controller, which has a generation only where it owned an operation.
pub(crate) const ENTRY: Columns = (
    EntryRow::COLUMNS,
    timeline_event::controller,
    timeline_event::owner_gen,
);

impl Decode<(Loaded<EntryRow>, Option<String>, Option<i64>)> for EntryRow {
    fn decode(
        (own, owner, generation): (Loaded<EntryRow>, Option<String>, Option<i64>),
    ) -> Out<Self> {
        let owner = Option::<Owner>::decode(owner)?;
        Self::decode((own, owner.map(|owner| ControllerRow { owner, generation })))
    }
}

impl<M: Access> TimelineReads for PgRows<M> {
    async fn machine_timeline(
        &mut self,
        of: MachineId,
        page: &Page<TimelineRevision>,
    ) -> Out<TimelinePage> {
        use timeline_event::dsl;
        // One snapshot for the page and its tail: the newest number is read in the page's own
        // statement, so a reader that follows `tail` misses no entry.
        let newest = diesel::dsl::sql::<diesel::sql_types::Nullable<diesel::sql_types::BigInt>>(
            "(SELECT max(t.number) FROM timeline_event t WHERE t.machine_id = ",
        )
        .bind::<diesel::sql_types::Text, _>(of.to_string())
        .sql(")");
        let mut query = dsl::timeline_event
            .filter(dsl::machine_id.eq(of.to_string()))
            .select((ENTRY, newest))
            .into_boxed();
        query = match (page.order, page.after) {
            (Order::Own | Order::Oldest, Some(after)) => query.filter(dsl::number.gt(after.0)),
            (Order::Newest, Some(after)) => query.filter(dsl::number.lt(after.0)),
            (_, None) => query,
        };
        query = match page.order {
            Order::Own | Order::Oldest => query.order(dsl::number.asc()),
            Order::Newest => query.order(dsl::number.desc()),
        };
        let rows: Vec<(EntryRow, Option<i64>)> =
            self.rows(query.limit(i64::from(page.limit) + 1)).await?;
        let tail = match rows.first() {
            Some((_, tail)) => *tail,
            // An empty page of a machine that has entries still has a tail.
            None => {
                let counted = dsl::timeline_event
                    .filter(dsl::machine_id.eq(of.to_string()))
                    .select(diesel::dsl::max(dsl::number));
                self.one(counted).await?
            }
        };
        let items = rows.into_iter().map(|(entry, _)| entry).collect();
        let paged = Paged::from_overfetched(items, page.limit);
        Ok(TimelinePage {
            items: paged.items,
            more: paged.more,
            tail: tail.map(TimelineRevision),
        })
    }
}

impl<M: Access> Read<LastRefusal, EntryRow> for PgRows<M> {
    async fn read(&mut self, LastRefusal(machine, plan): LastRefusal) -> Out<Option<EntryRow>> {
        use timeline_event::dsl;
        let query = dsl::timeline_event
            .filter(dsl::machine_id.eq(machine.to_string()))
            .filter(dsl::plan_id.eq(plan.to_string()))
            .filter(dsl::kind.eq(TimelineKind::Refusal.as_str()))
            .order(dsl::number.desc())
            .limit(1)
            .select(ENTRY);
        self.row(query).await
    }
}

impl<M: Access> List<EventsOf, i64, EntryRow> for PgRows<M> {
    async fn list(&mut self, EventsOf(of): &EventsOf, page: &Page<i64>) -> Out<Paged<EntryRow>> {
        use timeline_event::dsl;
        let mut query = dsl::timeline_event
            .filter(dsl::operation_id.eq(of.to_string()))
            .select(ENTRY)
            .into_boxed();
        if let Some(after) = page.after {
            query = query.filter(dsl::number.gt(after));
        }
        self.page(query.order(dsl::number.asc()), page).await
    }
}

impl PgTx {
    async fn insert_entries(&mut self, rows: &[(Option<MachineId>, EntryRow)]) -> Out<()> {
        insert_all!(self, timeline_event for (of, row) in rows => {
            machine_id: of,
            [EntryRow]: *row,
            controller: row.controller.as_ref().map(|by| &by.owner),
            owner_gen: row.controller.as_ref().and_then(|by| by.generation),
        })
    }
}

impl TimelineWrites for PgTx {
    async fn append_entries(
        &mut self,
        entries: &BTreeMap<MachineId, NewEntry>,
    ) -> Out<BTreeMap<MachineId, TimelineRevision>> {
        self.plan_for(entries.len()).await?;
        let next = diesel::update(machine::table.filter(machine::id.eq_any(raws(entries.keys()))))
            .set(machine::revision_counter.eq(machine::revision_counter + 1))
            .returning((machine::id, machine::revision_counter));
        let numbers: Vec<(String, i64)> = self.load(next).await?;
        let mut revisions = BTreeMap::new();
        for (of, number) in numbers {
            revisions.insert(MachineId::decode(of)?, TimelineRevision(number));
        }
        let mut rows = Vec::with_capacity(entries.len());
        for (of, entry) in entries {
            let Some(revision) = revisions.get(of) else {
                return Err(self.tx.fault("an entry of a machine that is not there"));
            };
            rows.push((Some(*of), EntryRow::of(*revision, entry)));
        }
        self.insert_entries(&rows).await?;
        Ok(revisions)
    }

    async fn append_event(&mut self, of: OperationId, entry: &NewEntry) -> Out<i64> {
        let next = diesel::update(operation::table.find(of.to_string()))
            .set(operation::last_event.eq(operation::last_event + 1))
            .returning(operation::last_event);
        let number: i64 = self.one(next).await?;
        let entry = NewEntry {
            operation: Some(of),
            ..entry.clone()
        };
        let row = EntryRow::of(TimelineRevision(number), &entry);
        self.insert_entries(&[(None, row)]).await?;
        Ok(number)
    }
}

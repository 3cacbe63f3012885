//! Timeline entries and events.

use std::collections::BTreeMap;
use std::sync::Arc;

use bronzeward_core::revision::TimelineRevision;
use bronzeward_engine::ports::store::{
    EntryRow, EventsOf, LastRefusal, List, NewEntry, Order, Page, Paged, Read, StoreError,
    TimelinePage, TimelineReads, TimelineWrites,
};
use bronzeward_engine::rows::MachineRow;
use bronzeward_words::TimelineKind;
use bronzeward_words::id::{MachineId, OperationId};

use crate::change::{Change, Changed};
use crate::journal::Journal;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::pg::{Eye, Row, Tables};
use crate::store::job::Operation;
use crate::store::kept::Out;
use crate::store::page::{owned, paged};

tables! {
    TimelineTables in timeline {
        timelines: (MachineId, i64) => EntryRow,
        events: (OperationId, i64) => EntryRow,
        /// The entries that name an operation: its own, or a machine's.
        named: (OperationId, i64, Option<MachineId>) => Named,
    }
}

/// That an operation is named by an entry.
#[derive(Clone, Copy, Debug)]
pub struct Named;

impl Row<(OperationId, i64, Option<MachineId>)> for Named {}

impl Row<(MachineId, i64)> for EntryRow {
    fn committed(
        key: &(MachineId, i64),
        _before: Option<&Arc<Self>>,
        after: Option<&Arc<Self>>,
        journal: &mut Journal,
    ) {
        // An entry is written once.
        let changed = Changed {
            before: None,
            after: after.cloned(),
        };
        journal.changed(Change::Entry(key.0, changed));
    }
}

impl Row<(OperationId, i64)> for EntryRow {}

/// The entries that name an operation, from a number on, in the order of their numbers.
pub(super) fn entries_of(
    tables: &Tables,
    eye: Eye,
    of: OperationId,
    from: i64,
) -> impl DoubleEndedIterator<Item = &EntryRow> {
    let of_it = (of, from, None)..=(of, i64::MAX, None);
    let named = tables.timeline.named.range(eye, of_it);
    named.filter_map(move |((_, number, machine), Named)| match machine {
        Some(machine) => tables.timeline.timelines.get(eye, &(*machine, *number)),
        None => tables.timeline.events.get(eye, &(of, *number)),
    })
}

impl TimelineReads for Session {
    async fn machine_timeline(
        &mut self,
        of: MachineId,
        page: &Page<TimelineRevision>,
    ) -> Out<TimelinePage> {
        let after = page.after.map(|after| after.0);
        let tail = |tables: &Tables, eye| {
            let newest = owned(&tables.timeline.timelines, eye, of, 0, i64::MAX).next_back();
            newest.map(|(number, _)| TimelineRevision(number))
        };
        let read = self.query("read timeline", |tables, eye| {
            let rows = &tables.timeline.timelines;
            let items: Vec<EntryRow> = match page.order {
                Order::Own | Order::Oldest => {
                    let from = after.map_or(0, |after| after.saturating_add(1));
                    let rows = owned(rows, eye, of, from, i64::MAX);
                    rows.take(usize::from(page.limit) + 1)
                        .map(|(_, entry)| entry.clone())
                        .collect()
                }
                Order::Newest => {
                    let to = after.map_or(i64::MAX, |after| after.saturating_sub(1));
                    let rows = owned(rows, eye, of, 0, to.max(0)).rev();
                    rows.take(usize::from(page.limit) + 1)
                        .map(|(_, entry)| entry.clone())
                        .collect()
                }
            };
            (items, tail(tables, eye))
        });
        let (items, mut newest) = read.await?;
        if items.is_empty() {
            // No row of the page carries it, so it is asked for.
            newest = self.query("read timeline's tail", tail).await?;
        }
        let paged = Paged::from_overfetched(items, page.limit);
        Ok(TimelinePage {
            items: paged.items,
            more: paged.more,
            tail: newest,
        })
    }
}

impl Read<LastRefusal, EntryRow> for Session {
    async fn read(&mut self, LastRefusal(machine, plan): LastRefusal) -> Out<Option<EntryRow>> {
        self.query("read last refusal", |tables, eye| {
            let mut entries = owned(&tables.timeline.timelines, eye, machine, 0, i64::MAX).rev();
            let last = entries
                .find(|(_, entry)| entry.kind == TimelineKind::Refusal && entry.plan == Some(plan));
            last.map(|(_, entry)| entry.clone())
        })
        .await
    }
}

impl List<EventsOf, i64, EntryRow> for Session {
    async fn list(&mut self, of: &EventsOf, page: &Page<i64>) -> Out<Paged<EntryRow>> {
        self.query("read events", |tables, eye| {
            let from = page.after.map_or(0, |after| after.saturating_add(1));
            paged(entries_of(tables, eye, of.0, from).cloned(), page)
        })
        .await
    }
}

impl Session {
    /// What an entry's foreign keys lock, and its place under its operation.
    async fn named_by(&mut self, of: Option<MachineId>, entry: &EntryRow) -> Out<()> {
        if let Some(operation) = entry.operation {
            self.put((operation, entry.number, of), Named)?;
        }
        let by = entry.actor.map(|by| by.principal);
        for (name, parent) in [
            ("timeline_event_act_id_fkey", entry.act.into()),
            ("timeline_event_machine_id_fkey", of.into()),
            ("timeline_event_operation_id_fkey", entry.operation.into()),
            ("timeline_event_principal_id_fkey", by.into()),
        ] {
            self.follow(name, parent).await?;
        }
        Ok(())
    }
}

impl TimelineWrites for Session {
    async fn append_entries(
        &mut self,
        entries: &BTreeMap<MachineId, NewEntry>,
    ) -> Out<BTreeMap<MachineId, TimelineRevision>> {
        self.statement("number entry").await?;
        let count = |row: &mut MachineRow| row.timeline = row.timeline.next();
        let mut rows = Vec::new();
        let mut revisions = BTreeMap::new();
        for (of, entry) in entries {
            let Some(machine) = self.change_row(*of, |_, _| true, count).await? else {
                return self.fail(StoreError::Fault);
            };
            rows.push((*of, EntryRow::of(machine.timeline, entry)));
            revisions.insert(*of, machine.timeline);
        }
        if let Some((_, first)) = rows.first() {
            self.statement(first.kind.as_str()).await?;
        }
        for (of, entry) in &rows {
            let key = (*of, entry.number);
            self.put_free(key, entry.clone(), "timeline_event_machine_key")
                .await?;
        }
        // Foreign keys are followed at the statement's end.
        for (of, entry) in &rows {
            self.named_by(Some(*of), entry).await?;
        }
        Ok(revisions)
    }

    async fn append_event(&mut self, of: OperationId, entry: &NewEntry) -> Out<i64> {
        let count = |of: &mut Operation| of.row.last_event += 1;
        let number = self.update("number event", of, count).await?.row.last_event;
        self.statement(entry.kind.as_str()).await?;
        let mut entry = EntryRow::of(TimelineRevision(number), entry);
        entry.operation = Some(of);
        let key = (of, number);
        self.put_free(key, entry.clone(), "timeline_event_job_key")
            .await?;
        self.named_by(None, &entry).await?;
        Ok(number)
    }
}

//! Drift records, announced work, and the machines that are due to be read for drift.

use bronzeward_core::drift::{OpenDrift, Resolution};
use bronzeward_core::recovery::scope::ScopeState;
use bronzeward_core::revision::TimelineRevision;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AnnouncementRow, DriftEnd, DriftOf, DriftRead, DriftReads, DriftWrites, InsertWith,
    LastAnnouncement, Read, Set, StoreError,
};
use bronzeward_words::Purpose;
use bronzeward_words::id::{ActId, MachineId};

use crate::change::watched;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::pg::{Eye, Row, Tables};
use crate::store::kept::{Out, inserted, kept};
use crate::store::page::owned;

tables! {
    DriftTables in drift {
        drifts: (MachineId, i64) => Drift,
        announcements: ActId => AnnouncementRow,
    }
}

#[derive(Clone, Copy, Debug)]
pub struct Closed {
    pub resolution: Resolution,
    pub revision: TimelineRevision,
    pub at: DbTime,
}

/// A drift record, open until it is closed.
#[derive(Clone, Debug)]
pub struct Drift {
    pub drift: OpenDrift,
    pub opened_at: DbTime,
    pub closed: Option<Closed>,
}

watched!(Drift, (MachineId, i64), Drift);

kept!(Drift as "drift_record", |key: (MachineId, i64), row| {
    lock Drift(key.0.bits() ^ u128::from(key.1.unsigned_abs()))
    unique { "drift_open": row.closed.is_none().then_some(row.drift.machine) }
    parents {
        machine_id: row.drift.machine,
        observation_id: row.drift.observation,
        last_observation_id: row.drift.last_observation,
        late_landing: row.drift.late_landing,
    }
});

/// The machine's open drift record.
pub(super) fn open_drift(tables: &Tables, eye: Eye, of: MachineId) -> Option<&Drift> {
    let mut rows = owned(&tables.drift.drifts, eye, of, i64::MIN, i64::MAX).rev();
    let open = rows.find(|(_, row)| row.closed.is_none());
    open.map(|(_, row)| row)
}

impl Read<DriftOf, OpenDrift> for Session {
    async fn read(&mut self, of: DriftOf) -> Out<Option<OpenDrift>> {
        self.query("read open drift", |tables, eye| {
            open_drift(tables, eye, of.0).map(|row| row.drift)
        })
        .await
    }
}

impl InsertWith<OpenDrift, DbTime> for Session {
    async fn insert_with(&mut self, new: &OpenDrift, at: &DbTime) -> Out<()> {
        let row = Drift {
            drift: *new,
            opened_at: *at,
            closed: None,
        };
        self.add("insert drift", (new.machine, new.revision.0), row)
            .await
    }
}

fn open(row: &Drift, _: DbTime) -> bool {
    row.closed.is_none()
}

impl Set<MachineId, OpenDrift> for Session {
    async fn set(&mut self, of: MachineId, seen: OpenDrift) -> Out<()> {
        self.statement("extend drift").await?;
        let next = |Drift { drift, .. }: &mut Drift| {
            drift.observed_digest = seen.observed_digest;
            drift.shown_since = seen.shown_since;
            drift.last_observation = seen.last_observation;
            drift.late_landing = seen.late_landing;
        };
        let row = self.change_row((of, seen.revision.0), open, next).await?;
        row.map(drop).ok_or(StoreError::Fault)
    }
}

impl Set<MachineId, DriftEnd> for Session {
    async fn set(&mut self, of: MachineId, end: DriftEnd) -> Out<()> {
        self.statement("close drift").await?;
        let closed = Closed {
            resolution: end.resolution,
            revision: end.revision,
            at: end.at,
        };
        let next = |row: &mut Drift| row.closed = Some(closed);
        let row = self.change_row((of, end.opened.0), open, next).await?;
        row.map(drop).ok_or(StoreError::Fault)
    }
}

impl Row<ActId> for AnnouncementRow {}

kept!(AnnouncementRow as "work_announcement", |_: ActId, row| {
    parents { act_id: row.act, cluster_id: row.cluster, principal_id: row.by.principal }
});

inserted!(AnnouncementRow, "insert announcement", |new| new.act);

impl Read<LastAnnouncement, AnnouncementRow> for Session {
    async fn read(&mut self, of: LastAnnouncement) -> Out<Option<AnnouncementRow>> {
        self.query("read last announcement", |tables, eye| {
            let all = tables.drift.announcements.values(eye);
            all.filter(|one| one.cluster == of.0)
                .max_by_key(|one| one.at)
                .cloned()
        })
        .await
    }
}

/// The earliest first, at most `limit`.
pub(super) fn due(tables: &Tables, eye: Eye, before: DbTime, limit: u16) -> Vec<DriftRead> {
    let machines = tables.machine.machines.values(eye);
    let due = machines.filter_map(|machine| {
        let state = tables.machine.machine_states.get(eye, &machine.id)?;
        let applied = state.applied?;
        let made = tables
            .operation
            .operations
            .get(eye, &applied.operation)?
            .row
            .created_at;
        let starts = tables.node_observation.starts.values(eye);
        let read = starts
            .filter(|one| one.machine == machine.id && one.purpose == Purpose::Drift)
            .map(|one| one.started_at)
            .max();
        let last = read.map_or(made, |read| read.max(made));
        let held = tables
            .operation
            .operations
            .values(eye)
            .any(|one| one.carries_plan_on(machine.id));
        let there = machine.scope != ScopeState::Retired && !held && last <= before;
        there.then_some(DriftRead {
            machine: machine.id,
            last,
        })
    });
    let mut due: Vec<DriftRead> = due.collect();
    due.sort_by_key(|one| (one.last, one.machine));
    due.truncate(usize::from(limit));
    due
}

impl DriftReads for Session {}

impl DriftWrites for Session {}

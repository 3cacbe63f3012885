//! Drift records, and announced work.

use bronzeward_core::drift::OpenDrift;
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AnnouncementRow, DriftEnd, DriftOf, DriftReads, DriftWrites, Insert, InsertWith,
    LastAnnouncement, Read, Set,
};
use bronzeward_words::id::MachineId;
use diesel::prelude::*;

use crate::convert::{Out, one};
use crate::schema::{drift_record, work_announcement};
use crate::store::{Access, PgRows, PgTx};
use crate::stored::raw::Encode;
use crate::stored::{Stored, insert, stored, values};

stored!(OpenDrift in drift_record {
    machine: machine_id,
    revision: opened_revision,
    applied_digest,
    observed_digest,
    shown_since,
    observation: observation_id,
    last_observation: last_observation_id,
    late_landing,
});
impl<M: Access> Read<DriftOf, OpenDrift> for PgRows<M> {
    async fn read(&mut self, of: DriftOf) -> Out<Option<OpenDrift>> {
        let open = drift_record::table
            .filter(drift_record::machine_id.eq(of.0.raw()))
            .filter(drift_record::state.eq("open"));
        self.row(open.select(OpenDrift::COLUMNS)).await
    }
}

impl InsertWith<OpenDrift, DbTime> for PgTx {
    async fn insert_with(&mut self, new: &OpenDrift, at: &DbTime) -> Out<()> {
        insert!(self, drift_record { [OpenDrift]: *new, state: "open", opened_at: at })
    }
}

impl Set<MachineId, OpenDrift> for PgTx {
    async fn set(&mut self, of: MachineId, drift: OpenDrift) -> Out<()> {
        let row = drift_record::table.find((of, drift.revision).raw());
        let open = diesel::update(row.filter(drift_record::state.eq("open")));
        let seen = values!(drift_record {
            observed_digest: drift.observed_digest,
            shown_since: drift.shown_since,
            last_observation_id: drift.last_observation,
            late_landing: drift.late_landing
        });
        one(self.execute(open.set(seen)).await?)
    }
}

impl Set<MachineId, DriftEnd> for PgTx {
    async fn set(&mut self, of: MachineId, end: DriftEnd) -> Out<()> {
        let row = drift_record::table.find((of, end.opened).raw());
        let open = diesel::update(row.filter(drift_record::state.eq("open")));
        let closed = values!(drift_record {
            state: "closed",
            resolution: end.resolution.as_str(),
            closed_revision: end.revision,
            closed_at: end.at
        });
        one(self.execute(open.set(closed)).await?)
    }
}

stored!(AnnouncementRow in work_announcement {
    act: act_id,
    cluster: cluster_id,
    expected_until,
    reason,
    by: (principal_id, role),
    at,
});

impl<M: Access> Read<LastAnnouncement, AnnouncementRow> for PgRows<M> {
    async fn read(&mut self, of: LastAnnouncement) -> Out<Option<AnnouncementRow>> {
        let last = work_announcement::table
            .filter(work_announcement::cluster_id.eq(of.0.raw()))
            .order(work_announcement::at.desc())
            .limit(1);
        self.row(last.select(AnnouncementRow::COLUMNS)).await
    }
}

impl Insert<AnnouncementRow> for PgTx {
    async fn insert(&mut self, new: &AnnouncementRow) -> Out<()> {
        insert!(self, work_announcement { [AnnouncementRow]: *new })
    }
}

impl<M: Access> DriftReads for PgRows<M> {}

impl DriftWrites for PgTx {}

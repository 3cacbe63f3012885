//! Observations and their beginnings.

use bronzeward_core::node_observation::{Observation, Started, Unread};
use bronzeward_core::time::DbTime;
use bronzeward_engine::ports::store::{
    AccessExpiryOf, DriftRead, Find, Insert, LastConfigurations, LastObservation, List,
    NodeObservationReads, NodeObservationWrites, ObservationsOf, ObservedAfter, Page, Paged, Read,
    Reading,
};
use bronzeward_words::Purpose;
use bronzeward_words::id::{MachineId, ObservationId};

use crate::change::watched;
use crate::pg::session::Session;
use crate::pg::tables::tables;
use crate::pg::{Eye, Row, Tables};
use crate::store::kept::{Out, kept, read_by};
use crate::store::page::{begin, owned, paged};
use crate::store::parent::Parent;

tables! {
    NodeObservationTables in node_observation {
        starts: ObservationId => Started,
        observations: ObservationId => Observation,
        /// Beginnings by basis.
        bases: (MachineId, i64) => ObservationId,
    }
}

watched!(Observation, ObservationId, Observation);
impl Row<ObservationId> for Started {}
impl Row<(MachineId, i64)> for ObservationId {}

kept!(Started as "observation_start", |_: ObservationId, row| {
    parents { machine_id: row.machine, operation_id: row.operation }
});

kept!(Observation as "observation", |id: ObservationId, _| {
    parents { id: Parent::Start(*id) }
});

read_by!(ObservationId => Observation, "read observation");

/// A machine's completed observations that began after a revision, in the order of their
/// beginnings.
pub(super) fn completed(
    tables: &Tables,
    eye: Eye,
    of: MachineId,
    after: i64,
) -> impl DoubleEndedIterator<Item = &Observation> {
    let from = after.saturating_add(1);
    let started = owned(&tables.node_observation.bases, eye, of, from, i64::MAX);
    started.filter_map(move |(_, id)| tables.node_observation.observations.get(eye, id))
}

/// The machine's completed observation that began last.
pub(super) fn latest(tables: &Tables, eye: Eye, of: MachineId) -> Option<&Observation> {
    completed(tables, eye, of, i64::MIN).next_back()
}

/// Of the machine's observations that read a configuration, the one that began last.
pub(super) fn latest_configuration(
    tables: &Tables,
    eye: Eye,
    of: MachineId,
) -> Option<&Observation> {
    let mut latest = completed(tables, eye, of, i64::MIN).rev();
    latest.find(|observation| observation.digest().is_some())
}

/// The completed observations whose reading began after a time, when they were recorded.
pub(super) fn first_read(
    tables: &Tables,
    eye: Eye,
    of: MachineId,
    after: DbTime,
) -> Option<DbTime> {
    let read = completed(tables, eye, of, i64::MIN).filter(|observation| {
        observation.started.started_at > after
            && observation.digest().is_some()
            && observation.values.identity.value().is_some()
    });
    read.map(|observation| observation.at).min()
}

/// The machine's recovery readings that began after a time: the first and the last.
pub(super) fn readings(
    tables: &Tables,
    eye: Eye,
    of: MachineId,
    after: DbTime,
) -> Option<(Reading, Reading)> {
    let read = completed(tables, eye, of, i64::MIN).filter(|observation| {
        observation.started.purpose == Purpose::Recovery
            && observation.started.started_at > after
            && observation.digest().is_some()
            && observation.values.identity.value().is_some()
    });
    let mut readings: Vec<Reading> = read
        .map(|observation| Reading {
            observation: observation.started.id,
            started_at: observation.started.started_at,
            at: observation.at,
        })
        .collect();
    readings.sort_by_key(|reading| reading.started_at);
    readings.first().copied().zip(readings.last().copied())
}

impl List<ObservationsOf, ObservationId, Observation> for Session {
    async fn list(
        &mut self,
        &ObservationsOf(of): &ObservationsOf,
        page: &Page<ObservationId>,
    ) -> Out<Paged<Observation>> {
        self.query("list observations", |tables, eye| {
            let starts = tables.node_observation.starts.values(eye);
            let starts = begin(starts, page, |start| (start.basis, start.id));
            let own = starts.filter(|start| start.machine == of);
            let found =
                own.filter_map(|start| tables.node_observation.observations.get(eye, &start.id));
            paged(found.cloned(), page)
        })
        .await
    }
}

impl Find<ObservedAfter, Observation> for Session {
    async fn find(&mut self, &ObservedAfter(of, basis): &ObservedAfter) -> Out<Vec<Observation>> {
        self.query("read observations", |tables, eye| {
            completed(tables, eye, of, basis.0).cloned().collect()
        })
        .await
    }
}

impl Read<LastObservation, Observation> for Session {
    async fn read(&mut self, which: LastObservation) -> Out<Option<Observation>> {
        self.query("read highest observation", |tables, eye| match which {
            LastObservation::Any(of) => latest(tables, eye, of).cloned(),
            LastObservation::OfConfiguration(of) => latest_configuration(tables, eye, of).cloned(),
            LastObservation::OfEtcd(of) => completed(tables, eye, of, i64::MIN)
                .rfind(|seen| seen.values.etcd.cause() != Some(Unread::NotAsked))
                .cloned(),
        })
        .await
    }
}

impl Find<LastConfigurations, Observation> for Session {
    async fn find(&mut self, LastConfigurations(of): &LastConfigurations) -> Out<Vec<Observation>> {
        self.query("read last configurations", |tables, eye| {
            let last = of
                .iter()
                .filter_map(|of| latest_configuration(tables, eye, *of));
            last.cloned().collect()
        })
        .await
    }
}

impl Read<AccessExpiryOf, DbTime> for Session {
    async fn read(&mut self, AccessExpiryOf(of): AccessExpiryOf) -> Out<Option<DbTime>> {
        self.query("read the end of the Talos access", |tables, eye| {
            let machines = tables.machine.machines.values(eye);
            let own = machines.filter(|machine| machine.cluster == of);
            let read = own.filter_map(|machine| {
                let mut latest = completed(tables, eye, machine.id, i64::MIN).rev();
                latest.find(|observation| observation.values.access_expires.is_some())
            });
            let latest = read.max_by_key(|observation| (observation.at, observation.started.id));
            latest.and_then(|observation| observation.values.access_expires)
        })
        .await
    }
}

impl NodeObservationReads for Session {
    async fn drift_reads(&mut self, before: DbTime, limit: u16) -> Out<Vec<DriftRead>> {
        self.query("read machines due for drift", |tables, eye| {
            crate::store::drift::due(tables, eye, before, limit)
        })
        .await
    }
}

impl Insert<Vec<Started>> for Session {
    async fn insert(&mut self, all: &Vec<Started>) -> Out<()> {
        self.statement("insert observation's start").await?;
        for new in all {
            self.free::<_, Started>(&new.id, "observation_start_pkey")
                .await?;
            let index = "observation_start_machine_id_basis_key";
            self.put_free((new.machine, new.basis.0), new.id, index)
                .await?;
            self.add_row(new.id, new.clone()).await?;
        }
        Ok(())
    }
}

impl Insert<Vec<Observation>> for Session {
    async fn insert(&mut self, all: &Vec<Observation>) -> Out<()> {
        self.statement("insert observation").await?;
        for new in all {
            self.add_row(new.started.id, new.clone()).await?;
        }
        Ok(())
    }
}

impl NodeObservationWrites for Session {}
